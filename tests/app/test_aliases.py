"""Presenters see an alias's source in its place, and nobody else does."""

import random
from typing import Any

import pytest

from ftweb.app.state import patch, payload
from ftweb.app.state.aliases import MARKER, expand
from ftweb.app.state.view import view
from tests.relay.test_stream import Room

ALIAS = {MARKER: ["counts", "_all"]}
POLL = {"counts": {"a": 2}, "_all": {"a": 2, "b": 1}} | ALIAS
NAMES = ["counts", "_all", "a/b", "0", "_of", "ada"]


def test_only_presenters_see_the_source() -> None:
    assert view({"poll": POLL}, presenter=True)["poll"]["counts"] == {"a": 2, "b": 1}
    assert view({"poll": POLL}, "ada") == {"poll": {"counts": {"a": 2}}}


@pytest.mark.parametrize(
    "state",
    [
        [POLL],
        {"_all": POLL, "counts": POLL} | ALIAS,
        *(POLL | {MARKER: odd} for odd in (7, "ab", ["counts"], [1, 2], ["_all", "_all"])),
    ],
)
def test_an_alias_that_is_malformed_nested_or_in_a_list_does_nothing(state: Any) -> None:
    assert expand(state) == state


def test_a_vote_and_a_new_alias_send_no_whole_state() -> None:
    room = Room({"poll": {"counts": {"a": 1}}, "other": "x" * 1000})
    room.change(
        {"op": "add", "path": "/poll/_all", "value": {"a": 1, "long": 1}},
        {"op": "add", "path": f"/poll/{MARKER}", "value": ALIAS[MARKER]},
    )
    room.flush()
    assert "xxx" not in room.pages[-1].written[-1].text
    room.change({"op": "replace", "path": "/poll/_all/a", "value": 2})
    room.flush()
    assert "long" not in room.pages[-1].written[-1].text
    assert room.pages[-1].held["poll"]["counts"] == {"a": 2, "long": 1}


def draw_value(draw: random.Random, depth: int = 3) -> Any:
    if depth == 0 or draw.random() < 0.25:
        return draw.randrange(9)
    if draw.random() < 0.15:
        return [draw_value(draw, depth - 1) for _ in range(2)]
    value = {name: draw_value(draw, depth - 1) for name in draw.sample(NAMES, 3)}
    return value | ({MARKER: draw.sample(NAMES[:3], 2)} if draw.random() < 0.3 else {})


def draw_operation(draw: random.Random, state: Any) -> dict[str, Any]:
    path, parent = "", state
    while True:
        is_list = isinstance(parent, list)
        key = draw.choice(range(len(parent) + 1) if is_list else [*NAMES, MARKER])
        path += "/" + str(key).replace("/", "~1")
        exists = key < len(parent) if is_list else key in parent
        if not (exists and isinstance(parent[key], dict | list) and draw.random() < 0.8):
            break
        parent = parent[key]
    if exists and draw.random() < 0.3:
        return {"op": "remove", "path": path}
    value = draw.sample(NAMES[:3], 2) if key == MARKER else draw_value(draw)
    return {"op": "replace" if exists else "add", "path": path, "value": value}


def test_every_page_holds_its_view_after_any_changes() -> None:
    for seed in range(100):
        draw = random.Random(seed)
        room = Room({name: draw_value(draw) for name in NAMES[:4]})
        for _ in range(12):
            state, operations = payload.clone(room.machine.state), []
            for _ in range(draw.randint(1, 4)):
                operations.append(draw_operation(draw, state))
                state = patch.apply(state, payload.clone(operations[-1:]))
            room.change(*operations)
            if draw.random() < 0.5:
                room.flush()
                room.check()
