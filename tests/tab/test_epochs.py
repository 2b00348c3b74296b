"""A tab's node begins and follows epochs without a bridge."""

from __future__ import annotations

import asyncio
import json

import pytest

import ftweb
from ftweb.epochs import LEAP, SALTS, next_epoch
from ftweb.limits import QUORUM_LOSS_SECONDS
from ftweb.raft import Role
from tests.bridge.conftest import eventually
from tests.tab.bridge import Bridge
from tests.tab.test_node import together


def create_server(on_quorum_loss="continue"):
    return ftweb.init_server("test", state={"sum": 0}, on_quorum_loss=on_quorum_loss)


def tell(node, **message):
    node.receive(json.dumps(message))
    node._replica.turn()


async def test_a_node_follows_only_an_epoch_that_has_its_whole_log(tmp_path):
    async with together(Bridge(tmp_path, state={"sum": 0}), create_server()) as (node, _):
        own = node._replica.position()
        later = next_epoch(own.epoch, 0)

        def follow(epoch, *fork):
            tell(node, kind="follow", epoch=epoch, branch={"since": 0, "forks": [fork]})
            return node._replica.epoch

        assert follow(later, own.epoch, own.term, own.index - 1) == own.epoch
        assert follow(later, own.epoch, own.term - 1, own.index + 99) == own.epoch
        assert follow(later, own.epoch + 1, own.term, own.index + 99) == own.epoch
        assert follow(later + SALTS * LEAP, own.epoch, own.term, own.index + 99) == own.epoch
        assert follow(later, own.epoch, own.term, own.index + 99) == later


async def test_a_node_that_has_a_leader_begins_no_epoch_when_it_is_sought(tmp_path):
    bridge = Bridge(tmp_path, state={"sum": 0})
    async with together(bridge, create_server()) as (node, _):
        epoch = node._replica.epoch
        tell(node, kind="sought")
        node._epochs._tick()
        assert node._replica.epoch == epoch


@pytest.mark.parametrize("bridge_is_back", [False, True])
async def test_a_lone_member_that_was_sought_leaves_the_epoch_to_its_returned_bridge(
    tmp_path, bridge_is_back
):
    async with together(Bridge(tmp_path, state={"sum": 0}), create_server()) as (node, _):
        tell(node, kind="linked", bridge=False)
        tell(node, kind="sought")
        tell(node, kind="linked", bridge=bridge_is_back)
        now = asyncio.get_running_loop().time()
        assert node._epochs._should_begin_epoch(QUORUM_LOSS_SECONDS, now) is not bridge_is_back


@pytest.mark.parametrize("on_quorum_loss", ["continue", "wait"])
async def test_a_former_member_that_is_sought_goes_on_from_its_log(tmp_path, on_quorum_loss):
    bridge = Bridge(tmp_path, state={"sum": 7})
    async with together(bridge, create_server(on_quorum_loss)) as (node, _):
        replica, epoch = node._replica, node._replica.epoch
        bridge.to_tab = lambda _: None
        tell(node, kind="resigned", nodeId="e" * 32)
        tell(node, kind="linked", bridge=False)
        assert replica.status.role is Role.OBSERVER
        tell(node, kind="sought")
        if on_quorum_loss == "wait":
            assert replica.epoch == epoch
            return
        await eventually(lambda: replica.status.hosting)
        assert replica.epoch > epoch
        assert (replica.machine.state, replica.machine.lineage.provisional) == ({"sum": 7}, True)


@pytest.mark.parametrize("steps, goes_on", [(1, True), (2, False)])
async def test_a_former_member_keeps_its_copy_in_the_next_epoch_while_that_is_empty(
    tmp_path, steps, goes_on
):
    bridge = Bridge(tmp_path, state={"sum": 7})
    async with together(bridge, create_server()) as (node, _):
        replica, epoch = node._replica, node._replica.epoch
        bridge.to_tab = lambda _: None
        tell(node, kind="resigned", nodeId="e" * 32)
        empty = epoch + steps * SALTS
        tell(node, kind="frame", text=json.dumps({"type": "enter", "epoch": empty}))
        assert (replica.epoch, replica.node.last_index) == (empty, 0)
        tell(node, kind="linked", bridge=False)
        tell(node, kind="sought")
        if not goes_on:
            assert replica.epoch == empty
            return
        await eventually(lambda: replica.status.hosting)
        assert replica.epoch > empty
        assert replica.machine.state == {"sum": 7}
        assert replica.machine.lineage.forks[-1].epoch == epoch
