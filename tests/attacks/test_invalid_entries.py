"""Log entries and snapshots that no replica could apply, sent by a member."""

from __future__ import annotations

import hashlib
from typing import Any

import pytest

from ftweb.app import Machine, commands
from tests.attacks.conftest import Room

FAR: Any = {"op": "add", "path": "/a" * 40, "value": 1}

REQUEST: Any = {
    "kind": "request",
    "at": 1,
    "client_id": "nobody",
    "session": 1,
    "serial": 1,
    "acknowledged": 0,
}


@pytest.mark.parametrize(
    "entry",
    [
        {"kind": "command", "data": {"kind": "nonsense", "at": 1}},
        {"kind": "command", "data": None},
        {"kind": "command", "data": {**REQUEST, "reply": 10**30}},
        {"kind": "command", "data": {**REQUEST, "change": [{"op": "add", "path": 1, "value": 1}]}},
        {"kind": "command", "data": {**REQUEST, "change": [FAR]}},
        {
            "kind": "command",
            "data": {
                "kind": "genesis",
                "at": 1,
                "guid": "g",
                "name": "n",
                "bundle": "b",
                "state": 0,
            },
        },
        {"kind": "noop", "data": 10**30},
        {"kind": "configuration", "data": {"voters": 1}},
        {"kind": "configuration", "data": {"voters": [], "learners": [], "successors": []}},
    ],
    ids=[
        *("unknown", "none", "number", "path", "deep", "genesis", "noop"),
        *("configuration", "no voter"),
    ],
)
async def test_an_entry_that_cannot_be_applied_is_not_saved(
    room: Room, entry: dict[str, Any]
) -> None:
    attacker = await room.attacker()
    await attacker.up()
    await attacker.wait_until_member()
    await attacker.append(entry, term=attacker.term + 1, after=room.end)
    code, reason = await attacker.ended()
    assert (code, reason in ("bad_frame", "bad_proof")) == (4400, True)
    await room.assert_healthy()


async def test_claiming_the_leaders_term_does_not_stop_the_leader(empty_room: Room) -> None:
    attacker = await empty_room.attacker()
    await attacker.up()
    await attacker.wait_until_member()
    await attacker.append(term=attacker.term)
    assert await attacker.ended() == (4400, "bad_frame")
    await empty_room.begin()
    await empty_room.assert_healthy()


async def test_acknowledging_unsent_entries_is_refused(empty_room: Room) -> None:
    attacker = await empty_room.attacker()
    await attacker.up()
    await attacker.wait_until_member()
    await attacker.consensus(
        "append_entries_response", term=attacker.term, success=True, match_index=10**9
    )
    assert await attacker.ended() == (4400, "bad_frame")
    await empty_room.begin()
    await empty_room.assert_healthy()


async def test_committed_entries_cannot_be_overwritten(room: Room) -> None:
    attacker = await room.attacker()
    await attacker.up()
    await attacker.wait_until_member()
    await attacker.append({"kind": "noop"}, term=attacker.term + 1, after=(1, 1))
    assert await attacker.ended() == (4400, "bad_frame")
    await room.assert_healthy()


def snapshot_with_unnumbered_session() -> str:
    """A snapshot that is valid except for a session without a number."""
    machine = Machine()
    machine.apply(1, commands.genesis(guid="g", name="n", bundle="b", state=None, at=1))
    machine.apply(2, commands.Open(client_id="ada", at=1))
    return machine.snapshot().replace('["ada",[2],', '["ada",[],')


@pytest.mark.parametrize(
    "text",
    ["no snapshot", '{"version":2}', snapshot_with_unnumbered_session()],
    ids=["none", "empty", "numberless"],
)
async def test_a_snapshot_that_cannot_be_restored_is_not_saved(room: Room, text: str) -> None:
    attacker = await room.attacker()
    await attacker.up()
    await attacker.wait_until_member()
    index, _ = room.end
    await attacker.consensus(
        "install_snapshot",
        term=attacker.term + 1,
        last_index=index + 100,
        last_term=attacker.term + 1,
        configuration={"voters": [attacker.node_id]},
        offset=0,
        total=len(text),
        data=text,
        checksum=hashlib.sha256(text.encode()).hexdigest(),
    )
    assert await attacker.ended() == (4400, "bad_frame")
    await room.assert_healthy()
