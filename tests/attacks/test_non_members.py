"""Consensus messages from non-members, and impossibly high terms."""

from __future__ import annotations

from ftweb.protocol import frames
from tests.attacks.conftest import Room


async def test_a_non_member_gets_no_vote(room: Room) -> None:
    """Even if it claims the longest log and a handover from the leader."""
    attacker = await room.attacker()
    await attacker.up()
    await attacker.consensus(
        "request_vote",
        term=attacker.term + 1,
        last_log_index=10**9,
        last_log_term=10**9,
        pre_vote=False,
        transfer=True,
    )
    await room.vote()
    assert "request_vote_response" not in await attacker.heard()
    await room.assert_healthy()


async def test_a_non_member_cannot_pose_as_leader_to_newcomers(room: Room) -> None:
    phone = await room.bridge.tab()
    attacker = await room.attacker()
    await attacker.up()
    await attacker.append(term=attacker.term + 1, to=phone.node_id)
    await attacker.heard()
    await phone.request("anything")
    assert attacker.node_id not in [frame.sender for frame in phone.of(frames.Raft)]
    await room.assert_healthy()


async def test_an_impossibly_high_term_is_refused(empty_room: Room) -> None:
    attacker = await empty_room.attacker()
    await attacker.up()
    await attacker.wait_until_member()
    await attacker.consensus(
        "append_entries_response", term=2**53 - 1, success=False, match_index=0
    )
    assert await attacker.ended() == (4400, "bad_frame")
    await empty_room.begin()
    await empty_room.assert_healthy()
