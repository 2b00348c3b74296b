"""A slightly changed value makes a small patch, which gives exactly that value everywhere."""

from __future__ import annotations

import copy
import json
from random import Random
from typing import Any

import jsonpatch
import pytest
from hypothesis import given
from hypothesis import strategies as st

from ftweb.app.api.transaction import Transaction
from ftweb.app.state import cut, patch, payload
from ftweb.app.state.diff import diff
from ftweb.app.state.view import see_patch, view
from ftweb.errors import FrameError, LimitError
from ftweb.limits import CHANGE_BYTES
from tests.app.strategies import VALUES

KEYS = ["a", "b", "a/b", "~", "", "_key", "_of", "ada", "bo", "mine"]


def recorded(state: Any, code: str) -> list[Any]:
    """Run code on a draft and on a plain copy. Replicas and rolling back must agree with that."""
    before, plain, replica = json.dumps(state), payload.clone(state), payload.clone(state)
    exec(code, {"state": plain})
    transaction = Transaction(state)
    with transaction.change() as draft:
        exec(code, {"state": draft})
    operations = transaction.finish().operations
    assert json.dumps(transaction.recorder.root) == json.dumps(plain)
    assert json.dumps(patch.apply(replica, operations)) == json.dumps(plain)
    transaction.abandon()
    assert json.dumps(transaction.recorder.root) == before
    return operations


def make(random: Random, depth: int = 3) -> Any:
    kind = random.random()
    if depth == 0 or kind < 0.2:
        return random.choice([0, 1, 1.0, True, None, "long enough to be worth keeping " * 3])
    if kind < 0.3:
        return [random.choice(["yes" * 20, "no" * 20, random.random()]) for _ in range(90)]
    if kind < 0.6:
        return [make(random, depth - 1) for _ in range(random.randrange(6))]
    return {key: make(random, depth - 1) for key in random.sample(KEYS, random.randrange(6))}


def vary(value: Any, random: Random) -> Any:
    if random.random() < 0.05:
        return make(random, 1)
    if not isinstance(value, dict | list) or random.random() < 0.2:
        return copy.deepcopy(value)
    pairs = list(value.items() if isinstance(value, dict) else enumerate(value))
    share = random.choice([0, 0.1, 0.5])
    pairs = [(key, vary(item, random)) for key, item in pairs if random.random() >= share]
    if pairs and random.random() < 0.3:
        pairs.insert(random.randrange(len(pairs)), pairs.pop())
    if random.random() < 0.3:
        pairs.insert(random.randint(0, len(pairs)), (random.choice(KEYS), make(random, 1)))
    return dict(pairs) if isinstance(value, dict) else [item for _, item in pairs]


@given(VALUES, VALUES)
def test_any_value_becomes_any_other(old: Any, new: Any) -> None:
    operations = diff(old, new, "")
    assert json.dumps(patch.apply(copy.deepcopy(old), operations)) == json.dumps(new)


@given(st.integers(0, 2**32))
def test_replicas_and_every_viewer_get_the_new_value(seed: int) -> None:
    random = Random(seed)
    old = {"it": make(random)}
    new = {"it": vary(old["it"], random)}
    operations = recorded(old, f"state['it'] = {new['it']!r}")
    assert payload.size(operations) <= payload.size(
        [{"op": "replace", "path": "/it", "value": new}]
    )
    plain = cut.expand_cuts(operations)
    assert {operation["op"] for operation in plain} <= patch.RECORDED
    assert json.dumps(jsonpatch.apply_patch(old, plain)) == json.dumps(new)
    for device, presenter in [(None, False), ("ada", False), ("bo", True)]:
        told = see_patch(plain, device, presenter=presenter)
        seen = jsonpatch.apply_patch(view(old, device, presenter=presenter), told)
        assert seen == view(new, device, presenter=presenter)


@pytest.mark.parametrize(
    "code",
    [
        "state['xs'] = [x for x in state['xs'] if x['id'] != 7000]",
        "state['xs'] = [x for x in state['xs'] if x['id'] % 200]",
        "del state['xs'][:10000]",
        "del state['xs'][:3000]",
        "del state['xs'][::-100]",
        "state['xs'] = state['xs'][-5000:]",
        "state['xs'] = (state['xs'] + ['new'])[-5000:]",
        "state['xs'][:] = state['xs'][1:]",
        "state['xs'][1:] = state['xs'][2:]",
        "state['xs'][10:5000] = ['instead']",
        "for _ in range(5000): state['xs'].pop(0)",
        "state['xs'].append({'id': 5.5}); state['xs'].sort(key=lambda x: x['id'])",
        "state['xs'] = [{**x, 'up': True} if x['id'] in (5, 9000) else x for x in state['xs']]",
        "state['by'] = {key: x for key, x in state['by'].items() if key != '7'}",
        "state['by'] = state['by'] | {'7': 'changed', 'new': 1}",
    ],
)
def test_a_small_change_of_a_large_value_is_a_small_patch(code: str) -> None:
    items = [{"id": number, "name": f"student {number}"} for number in range(15_000)]
    state = {"xs": items} if "xs" in code else {"by": {str(x["id"]): x for x in items}}
    assert payload.size(state) > 3 * CHANGE_BYTES
    assert payload.size(recorded(state, code)) < 1000


@pytest.mark.parametrize("kinds", [1, 2, 10])
@pytest.mark.parametrize(
    "code",
    [
        "state['xs'] = (state['xs'] + [7, 8, 9])[-20000:]",
        "state['xs'] = [11] + state['xs'][:-1]",
        "xs = state['xs'].copy(); xs[5] = xs[9000] = xs[-5] = 11; state['xs'] = xs",
        "state['xs'] = [x for i, x in enumerate(state['xs']) if i % 5000 != 9]",
    ],
)
def test_lists_of_few_different_values_are_aligned_too(code: str, kinds: int) -> None:
    state = {"xs": Random(1).choices(range(kinds), k=20_000)}
    assert payload.size(recorded(state, code)) < 500


def test_a_new_item_that_changes_after_a_sort_is_changed_once() -> None:
    code = "xs = state['xs']; xs.append([5.5]); new = xs[-1]; xs.sort(); new.append(0)"
    assert payload.size(recorded({"xs": [[number] for number in range(500)]}, code)) < 300


def test_a_short_rest_is_sent_instead_of_many_removals() -> None:
    operations = recorded({"xs": list(range(2000))}, "state['xs'] = state['xs'][-100:]")
    assert operations == [{"op": "replace", "path": "/xs", "value": list(range(1900, 2000))}]


def test_committing_a_large_state_sends_the_difference() -> None:
    state = {"n": 0, "polls": {"one": {"ballots": list(range(50_000))}}}
    transaction, new = Transaction(state), payload.clone(state)
    del new["polls"]["one"]["ballots"][7]
    transaction.commit_state(new)
    assert transaction.finish().operations == [{"op": "remove", "path": "/polls/one/ballots/7"}]
    assert transaction.recorder.root == new


def test_a_change_that_is_really_large_is_refused_and_undone() -> None:
    transaction = Transaction({"xs": list(range(50_000))})
    with transaction.change() as state:
        state["xs"].reverse()
    with pytest.raises(LimitError, match="The change has"):
        transaction.finish()
    transaction.abandon()
    assert transaction.recorder.root == {"xs": list(range(50_000))}


@pytest.mark.parametrize(
    "wrong",
    [{"runs": runs} for runs in ([1], [0, 3], [-1, 1], [0, True], [0, 1.0], "ab", None)]
    + [{"path": path} for path in ("", "/none", "xs", "/xs/0")],
)
def test_a_cut_that_does_not_fit_changes_nothing(wrong: dict[str, Any]) -> None:
    state, good = {"xs": [1, 2, 3]}, {"op": "cut", "path": "/xs", "runs": [1, 1]}
    with pytest.raises(FrameError):
        patch.apply(state, [good, good | wrong])
    assert state == {"xs": [1, 2, 3]}
