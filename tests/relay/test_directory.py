"""Who gets the directory, and when."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any, cast

from ftweb.protocol import codec, frames
from ftweb.rejoin.departures import Departures
from ftweb.rejoin.life import NoEpochLife
from ftweb.relay.connection import Connection, LocalNode, Registry
from ftweb.relay.directory import DIRECTORY_SECONDS, NodeDirectory
from ftweb.relay.routes import Routes
from ftweb.relay.wire import Prepared, Wire


class Paper:
    """A wire that keeps the frames written to it."""

    backlog = 0
    closing = False

    def __init__(self) -> None:
        self.frames: list[Any] = []

    def write(self, prepared: Prepared) -> None:
        self.frames.append(codec.decode(prepared.text))


def tab(registry: Registry, name: str, *, local: bool) -> tuple[Connection, Paper]:
    paper = Paper()
    connection = Connection(
        wire=cast(Wire, paper),
        client_id=f"client-{name}",
        device_id=f"device-{name}",
        presenter=False,
        local=local,
        last_heard=0.0,
    )
    registry.add(connection)
    registry.add_node(connection, LocalNode(node_id=name, visible=True, since=1.0))
    return connection, paper


def make_directory(
    registry: Registry,
    to_own_node: Callable[[frames.Frame], None] = lambda frame: None,
    *,
    leader: str | None = None,
) -> NodeDirectory:
    status = SimpleNamespace(leader_id=leader, members=[leader])
    return NodeDirectory(
        here=cast(Any, SimpleNamespace(bridge="a bridge", device_id="laptop", sets_clock=False)),
        replica=cast(Any, SimpleNamespace(node_id="bridge", epoch=1, status=status)),
        registry=registry,
        routes=Routes("a bridge"),
        loop=asyncio.get_running_loop(),
        to_own_node=to_own_node,
        departures=Departures(wants=lambda left: True),
        life=NoEpochLife(),
    )


async def test_the_leader_gets_the_directory_at_a_limited_rate() -> None:
    registry = Registry()
    _, told = tab(registry, "leader", local=True)
    _, other = tab(registry, "phone", local=False)
    own: list[frames.Frame] = []
    loop = asyncio.get_running_loop()
    directory = make_directory(registry, own.append, leader="leader")
    begun = loop.time()
    for _ in range(30):
        directory.changed()
        await asyncio.sleep(DIRECTORY_SECONDS / 10)
    took = loop.time() - begun
    directories = told.frames
    assert 1 <= len(directories) <= took / DIRECTORY_SECONDS + 2
    assert other.frames == [], "only the leader gets the directory"
    devices = {info.node_id: info.device_id for info in directories[-1].nodes}
    assert devices == {"bridge": "laptop", "leader": "laptop", "phone": "device-phone"}
    assert own[-1] == directories[-1]
    directory.close()


async def test_a_node_that_claims_to_lead_gets_the_directory_too() -> None:
    registry = Registry()
    directory = make_directory(registry)
    claimant, told = tab(registry, "claimant", local=False)
    _, other = tab(registry, "other", local=False)
    assert claimant.node is not None
    claimant.node.leads = frames.Leads(epoch=1, term=7)
    directory.changed()
    await asyncio.sleep(0)
    while not told.frames:  # noqa: ASYNC110 - no event to wait for
        await asyncio.sleep(0.01)
    assert [info.node_id for info in told.frames[0].nodes] == ["bridge", "claimant", "other"]
    assert other.frames == []
    directory.close()
