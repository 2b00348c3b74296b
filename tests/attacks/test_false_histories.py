"""Tabs that claim to lead a group with another history."""

from __future__ import annotations

import asyncio
from typing import Any

import pytest

from ftweb.epochs import GAP, SALTS
from ftweb.limits import ARRIVE_SECONDS
from tests.attacks.conftest import Attacker, Room
from tests.bridge.conftest import eventually

MOST = 2**53 - 1


async def claim(attacker: Attacker, epoch: int, **history: Any) -> None:
    told = {"bridge": attacker.node_id, "epoch": epoch, "quorum": True, **history}
    leads = {"epoch": epoch, "term": 1, "history": told}
    await attacker.up(epoch=epoch, leads=leads)


async def assert_epoch_kept(room: Room, epoch: int) -> None:
    """Check that the bridge stayed in its epoch and set no replica aside."""
    await room.vote()
    assert (await room.bridge.health())["epoch"] == epoch
    assert list(room.bridge.config.data_dir.glob("*given-up*")) == []
    await room.assert_healthy()


@pytest.mark.parametrize("epoch", [MOST, 2 * SALTS])
async def test_a_history_without_a_common_ancestor_is_ignored(room: Room, epoch: int) -> None:
    attacker = await room.attacker()
    await claim(attacker, epoch, since=epoch)
    await assert_epoch_kept(room, attacker.epoch)


async def test_an_impossible_branch_is_ignored(room: Room) -> None:
    """It claims to fork from the epoch before the bridge's restart, with the longest log."""
    before = (await room.attacker()).epoch
    await room.assert_healthy()
    attacker = await room.attacker()
    fork = {"epoch": before, "term": MOST, "index": MOST - GAP, "base": MOST}
    await claim(attacker, attacker.epoch + SALTS, lineage=[fork], term=1, index=MOST)
    await assert_epoch_kept(room, attacker.epoch)


async def test_a_history_whose_epochs_do_not_increase_is_refused(room: Room) -> None:
    attacker = await room.attacker()
    fork = {"epoch": attacker.epoch, "term": 1, "index": 1, "base": 1}
    await claim(attacker, attacker.epoch, lineage=[fork])
    assert await attacker.ended() == (4400, "bad_frame")
    await room.assert_healthy()


async def test_a_plausible_branch_is_tried_only_once(room: Room) -> None:
    """Another bridge is missing and may have continued alone, so the claim could be true."""
    other = room.bridge.another("other")
    await other.start()
    await eventually(lambda: len(room.host.replica.node.configuration.members) == 3)
    await other.stop()
    before = (await room.attacker()).epoch
    await room.assert_healthy()
    attacker = await room.attacker()
    assert attacker.provisional
    fork = {"epoch": before, "term": MOST, "index": MOST - GAP, "base": MOST}
    invented = attacker.epoch + SALTS
    await claim(attacker, invented, lineage=[fork], term=1, index=MOST)
    async with asyncio.timeout(4 * ARRIVE_SECONDS):
        while (await room.bridge.health())["epoch"] in (attacker.epoch, invented):  # noqa: ASYNC110
            await asyncio.sleep(0.05)
    await room.host.close()
    await room.begin()
    again = await room.attacker()
    await claim(again, again.epoch + SALTS, lineage=[fork], term=1, index=MOST)
    await assert_epoch_kept(room, again.epoch)
