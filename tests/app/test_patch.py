"""JSON Patches, both handwritten and from the log."""

from __future__ import annotations

import copy
import itertools
import json
from pathlib import Path
from typing import Any

import jsonpatch
import jsonpointer
import pytest
from hypothesis import given
from hypothesis import strategies as st

from ftweb.app.state import patch
from ftweb.app.state.draft import Scope
from ftweb.app.state.recorder import Recorder
from ftweb.errors import FrameError, FtwebError, LimitError
from ftweb.limits import CHANGE_BYTES, JSON_KEY_CHARS
from tests.app.strategies import CONTAINERS, VALUES


def carry_out(state: Any, operations: Any) -> Recorder:
    """Check a patch and apply it to a copy of the state."""
    recorder = Recorder(copy.deepcopy(state))
    patch.perform(patch.check(operations), Scope(recorder))
    return recorder


STEPS = st.sampled_from(["", "a", "b", "a~1b", "~0", "~01", "0", "1", "2", "-", "01", "-1", "é"])
POINTERS = st.lists(STEPS, max_size=3).map(lambda steps: "".join("/" + step for step in steps))
OPERATIONS = st.one_of(
    st.fixed_dictionaries(
        {"op": st.sampled_from(["add", "replace", "test"]), "path": POINTERS, "value": VALUES}
    ),
    st.fixed_dictionaries({"op": st.just("remove"), "path": POINTERS}),
    st.fixed_dictionaries(
        {"op": st.sampled_from(["move", "copy"]), "from": POINTERS, "path": POINTERS}
    ),
)


@given(CONTAINERS, st.lists(OPERATIONS, min_size=1, max_size=3))
def test_patches_agree_with_the_jsonpatch_library(state: Any, operations: Any) -> None:
    try:
        expected = jsonpatch.apply_patch(state, operations)
    except jsonpatch.JsonPatchException, jsonpointer.JsonPointerException:
        recorder = Recorder(copy.deepcopy(state))
        with pytest.raises(FtwebError) as caught:
            patch.perform(patch.check(operations), Scope(recorder))
        assert caught.value.code == "bad_change"
        assert json.dumps(recorder.root) == json.dumps(state)
        assert recorder.finish().operations == []
    else:
        recorder = carry_out(state, operations)
        assert recorder.root == expected
        recorded = recorder.finish().operations
        assert {operation["op"] for operation in recorded} <= patch.RECORDED
        assert json.dumps(patch.apply(copy.deepcopy(state), recorded)) == json.dumps(recorder.root)


LOGGED = OPERATIONS.filter(
    lambda operation: (
        operation["op"] in patch.RECORDED and (operation["op"], operation["path"]) != ("remove", "")
    )
)
"""Operations that a recorder may write. It never removes the root."""


@given(CONTAINERS, st.lists(LOGGED, min_size=1, max_size=4))
def test_patches_from_the_log_agree_with_the_jsonpatch_library(state: Any, operations: Any) -> None:
    try:
        expected = jsonpatch.apply_patch(state, operations)
    except jsonpatch.JsonPatchException, jsonpointer.JsonPointerException:
        before = json.dumps(state)
        with pytest.raises(FrameError) as caught:
            patch.apply(state, operations)
        assert caught.value.code == "bad_change"
        assert json.dumps(state) == before
    else:
        assert json.dumps(patch.apply(state, operations)) == json.dumps(expected)


VECTORS = json.loads(
    (Path(__file__).parents[1] / "vectors" / "patches.json").read_text(encoding="utf-8")
)


@pytest.mark.parametrize("vector", VECTORS, ids=lambda vector: vector["name"])
def test_vectors(vector: dict[str, Any]) -> None:
    """A patch means the same to an app as to its clients."""
    before, patches = vector["before"], vector["patch"]
    if "after" in vector:
        assert carry_out(before, patches).root == vector["after"]
    else:
        with pytest.raises(FtwebError) as caught:
            carry_out(before, patches)
        assert caught.value.code == "bad_change"


@pytest.mark.parametrize(
    "operations, says",
    [
        ({"op": "add"}, "not a list of operations"),
        ([5], "Operation 0 .*not an object"),
        ([{"op": "add", "path": "/a"}], "no value"),
        ([{"op": "increment", "path": "/a"}], "no operation 'increment'"),
        ([{"path": "/a"}], "no operation None"),
        ([{"op": "remove"}], "a path must be a string"),
        ([{"op": "remove", "path": "a"}], "does not start with /"),
        ([{"op": "remove", "path": "/~2"}], "neither 0 nor 1"),
        ([{"op": "move", "path": "/a"}], "a path must be a string"),
        ([{"op": "remove", "path": "/none"}], r"nothing at \['none'\]"),
        ([{"op": "add", "path": "/list/9", "value": 1}], "nothing at"),
        ([{"op": "add", "path": "/list/01", "value": 1}], "nothing at"),
        ([{"op": "replace", "path": "/list/-", "value": 1}], "nothing at"),
        ([{"op": "add", "path": "/n/x", "value": 1}], "nothing at"),
        ([{"op": "remove", "path": ""}], "whole state cannot be removed"),
        ([{"op": "move", "from": "/o", "path": "/o/p"}], "into itself"),
        ([{"op": "test", "path": "/n", "value": True}], "the test of '/n' failed"),
        (
            [{"op": "add", "path": "/x", "value": 1}, {"op": "test", "path": "/n", "value": 2}],
            "Operation 1",
        ),
    ],
)
def test_invalid_patches_say_why_and_change_nothing(operations: Any, says: str) -> None:
    state = {"n": 1, "list": [1], "o": {"p": 1}}
    recorder = Recorder(copy.deepcopy(state))
    with pytest.raises(FtwebError, match=says) as caught:
        patch.perform(patch.check(operations), Scope(recorder))
    assert caught.value.code == "bad_change"
    assert recorder.root == state


def test_exponential_copying_is_stopped_in_time() -> None:
    recorder = Recorder({"list": ["x" * 100]})
    doubling = [{"op": "copy", "from": "/list", "path": "/list/-"}] * 30  # 2**30 strings
    with pytest.raises(LimitError) as caught:
        patch.perform(patch.check(doubling), Scope(recorder))
    assert caught.value.code == "too_large"
    assert recorder.root == {"list": ["x" * 100]}


def test_patches_are_bounded() -> None:
    with pytest.raises(LimitError) as caught:
        patch.check([{"op": "add", "path": "/a", "value": "x" * CHANGE_BYTES}])
    assert caught.value.code == "too_large"
    with pytest.raises(TypeError):
        patch.check([{"op": "add", "path": "/a", "value": {1}}])


@pytest.mark.parametrize("parent", ["abc", 5, 0.5, True, None])
def test_a_patch_from_the_log_cannot_reach_into_a_scalar(parent: Any) -> None:
    state = {"x": parent}
    for op, step in itertools.product(sorted(patch.RECORDED), ("-", "0", "a")):
        operations: Any = [
            {"op": "add", "path": "/y", "value": 1},
            {"op": op, "path": f"/x/{step}", "value": 1},
        ]
        with pytest.raises(FrameError) as caught:
            patch.apply(state, operations)
        assert caught.value.code == "bad_change"
        assert state == {"x": parent}


def test_a_patch_from_the_log_adds_no_key_that_is_too_long() -> None:
    """No replica would accept a snapshot with such a key."""
    for chars in (JSON_KEY_CHARS, JSON_KEY_CHARS + 1):
        operations: Any = [{"op": "add", "path": f"/{'k' * chars}", "value": 1}]
        if chars == JSON_KEY_CHARS:
            assert patch.apply({}, operations) == {"k" * chars: 1}
        else:
            with pytest.raises(FrameError):
                patch.apply({}, operations)


def test_a_patch_from_the_log_applies_as_a_whole_or_not_at_all() -> None:
    state = {"b": 1, "a": 2}
    operations: Any = [
        {"op": "remove", "path": "/b"},
        {"op": "add", "path": "/c", "value": [1]},
        {"op": "remove", "path": "/none"},
    ]
    with pytest.raises(FrameError) as caught:
        patch.apply(state, operations)
    assert caught.value.code == "bad_change"
    assert "none" not in str(caught.value), "it may be about what is hidden, and is logged"
    assert json.dumps(state) == '{"b": 1, "a": 2}'
    applied = patch.apply(state, operations[:2])
    assert applied == {"a": 2, "c": [1]}
    operations[1]["value"].append(2)
    assert applied == {"a": 2, "c": [1]}, "values are copied"
