"""The state copy and its JSON Patches."""

from __future__ import annotations

import copy
import json
from pathlib import Path
from typing import Any

import jsonpatch
import pytest
from hypothesis import given
from hypothesis import strategies as st

from ftweb.client.state import PatchError, apply_patch

JSON = st.recursive(
    st.none() | st.booleans() | st.integers(-9, 9) | st.sampled_from(["", "a", "b/c", "~d"]),
    lambda inner: (
        st.lists(inner, max_size=4)
        | st.dictionaries(st.sampled_from(["", "a", "b", "b/c", "~d", "0"]), inner, max_size=4)
    ),
    max_leaves=12,
)


@given(before=JSON, after=JSON)
def test_a_recorded_patch_leads_to_the_new_value_and_leaves_the_old_alone(
    before: Any, after: Any
) -> None:
    patch = jsonpatch.make_patch(before, after).patch
    kept = copy.deepcopy(before)
    result = apply_patch(before, patch)
    assert repr(before) == repr(kept)
    assert result == after


def test_untouched_parts_are_shared() -> None:
    before = {"polls": {"1": {"question": "?"}}, "ballots": {"a": 1}}
    after = apply_patch(before, [{"op": "add", "path": "/ballots/b", "value": 2}])
    assert after == {"polls": {"1": {"question": "?"}}, "ballots": {"a": 1, "b": 2}}
    assert after["polls"] is before["polls"]
    assert before["ballots"] == {"a": 1}


def test_applying_a_patch_does_not_mutate_it() -> None:
    value: dict[str, Any] = {"deep": {}}
    patch: list[dict[str, Any]] = [
        {"op": "add", "path": "/a", "value": value},
        {"op": "add", "path": "/a/deep/x", "value": 1},
    ]
    assert apply_patch({}, patch) == {"a": {"deep": {"x": 1}}}
    assert value == {"deep": {}}


VECTORS = json.loads(
    (Path(__file__).parents[1] / "vectors" / "patches.json").read_text(encoding="utf-8")
)


@pytest.mark.parametrize("vector", VECTORS, ids=lambda vector: vector["name"])
def test_vectors(vector: dict[str, Any]) -> None:
    before = vector["before"]
    kept = json.dumps(before)
    if "after" in vector:
        assert json.dumps(apply_patch(before, vector["patch"])) == json.dumps(vector["after"])
    else:
        with pytest.raises(PatchError):
            apply_patch(before, vector["patch"])
    assert json.dumps(before) == kept
