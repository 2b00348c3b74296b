"""Who is told of a loss, and when."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any, cast

from ftweb.limits import LOSSES_KEPT
from ftweb.protocol import frames
from ftweb.relay.connection import Registry
from ftweb.relay.losses import LOST_BACK_SECONDS, Losses
from ftweb.relay.routes import RoutingTable
from tests.relay.test_directory import tab


def make_losses(
    registry: Registry,
    to_own_node: Callable[[frames.Frame], None] = lambda frame: None,
    *,
    members: tuple[str, ...] = (),
) -> Losses:
    status = SimpleNamespace(members=members)
    return Losses(
        replica=cast(Any, SimpleNamespace(epoch=1, status=status, receive=to_own_node)),
        registry=registry,
        routes=RoutingTable("a bridge"),
        loop=asyncio.get_running_loop(),
    )


async def test_members_are_told_at_once() -> None:
    registry = Registry()
    _, told = tab(registry, "leader", local=True)
    _, also_told = tab(registry, "phone", local=False)
    _, stranger = tab(registry, "stranger", local=False)
    own: list[frames.Frame] = []
    losses = make_losses(registry, own.append, members=("leader", "phone", "gone", "bridge"))
    losses.tell("gone")
    assert told.frames == also_told.frames == own == [frames.Lost(node_id="gone")]
    assert stranger.frames == []
    losses.close()


async def test_tabs_that_move_here_are_told_which_nodes_did_not() -> None:
    """A bridge is gone. Its tabs arrive here one by one, except for the leader."""
    registry = Registry()
    loop = asyncio.get_running_loop()
    losses = make_losses(registry)
    for node_id in ("leader", "one", "other"):
        losses.tell(node_id)
    lost_at = loop.time()
    one, told = tab(registry, "one", local=False)
    losses.came(one)
    await asyncio.sleep(LOST_BACK_SECONDS / 4)
    other, also_told = tab(registry, "other", local=False)
    losses.came(other)
    assert told.frames == also_told.frames == [], "the leader may be on its way"
    await asyncio.sleep(lost_at + LOST_BACK_SECONDS - loop.time() + 0.05)
    assert told.frames == also_told.frames == [frames.Lost(node_id="leader")]
    losses.close()


async def test_many_losses_cost_one_timer_per_arriving_node() -> None:
    """A phone whose replica keeps restarting must not burden the bridge."""
    registry = Registry()
    losses = make_losses(registry)
    for number in range(10 * LOSSES_KEPT):
        losses.tell(f"node-{number}")
    one, told = tab(registry, "one", local=False)
    for _ in range(100):
        losses.came(one)
    await asyncio.sleep(LOST_BACK_SECONDS + 0.05)
    last = [frames.Lost(node_id=f"node-{9 * LOSSES_KEPT + n}") for n in range(LOSSES_KEPT)]
    assert told.frames == last, "each once, and the latest only"
    losses.close()
