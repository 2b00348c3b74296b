"""Forged requests that entered an honest host's log while no bridge could check them."""

from __future__ import annotations

import math

import pytest
from ftweb.relay.witness import Witness

from ftweb.protocol import frames
from tests.attacks.conftest import Room
from tests.bridge.conftest import eventually


async def slip_in(room: Room, monkeypatch: pytest.MonkeyPatch) -> None:
    """Commit a forged vote as if no bridge were there to check it."""
    voter, status = await room.vote(), room.host.replica.status
    invented = frames.Forward(
        epoch=status.epoch,
        term=status.term,
        source=voter.source,
        session=voter.session,
        serial=2,
        payload={"add": 1},
    )
    with monkeypatch.context() as away:
        away.setattr(Witness, "check_log", lambda self, frame: None)
        room.host.replica.receive(invented)
        room.votes += 1
        await room.vote()


async def test_a_host_is_not_shut_out_for_sending_them_to_new_members(
    room: Room, monkeypatch: pytest.MonkeyPatch
) -> None:
    await slip_in(room, monkeypatch)
    phone = await room.bridge.tab()
    await eventually(lambda: phone.replica.machine.state == room.host.replica.machine.state)
    assert room.host.closed is None
    await room.stands()


async def test_a_new_bridge_learns_them_from_the_one_that_believed_them(
    room: Room, monkeypatch: pytest.MonkeyPatch
) -> None:
    await slip_in(room, monkeypatch)

    def believe_nobody(witness: Witness, *, quorum: bool) -> None:
        witness._believes_until = -math.inf

    monkeypatch.setattr(Witness, "sees", believe_nobody)
    other = room.bridge.another("other")
    await other.start()
    voter = await other.join()
    room.votes += 1
    assert (await voter.request({"add": 1})).payload == {"count": room.votes}
    await other.stop()
    await room.stands()
