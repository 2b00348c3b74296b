"""Who gets the directory, and when."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any, cast

from ftweb.protocol import codec, frames
from ftweb.relay.connection import LocalNode, Registry, RelayConnection
from ftweb.relay.directory import DIRECTORY_SECONDS, NodeDirectory
from ftweb.relay.news import News
from ftweb.relay.routes import RoutingTable
from ftweb.relay.wire import Prepared, Wire
from ftweb.simulation.checks.workload import Votes
from ftweb.simulation.schedule.plan import Plan
from ftweb.simulation.schedule.room import SimulatedRoom
from ftweb.simulation.world.world import Process, World


class Paper:
    """A wire that keeps the frames written to it."""

    backlog = 0
    closing = False

    def __init__(self) -> None:
        self.frames: list[Any] = []

    def write(self, prepared: Prepared) -> None:
        self.frames.append(codec.decode(prepared.text))


def tab(registry: Registry, name: str, *, local: bool) -> tuple[RelayConnection, Paper]:
    paper = Paper()
    connection = RelayConnection(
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


def make_directory(registry: Registry, loop: Any, *, leader: str | None = None) -> NodeDirectory:
    status = SimpleNamespace(leader_id=leader, members=[leader])
    return NodeDirectory(
        info=cast(Any, SimpleNamespace(bridge="a bridge", device_id="laptop", sets_clock=False)),
        replica=cast(
            Any, SimpleNamespace(node_id="bridge", epoch=1, status=status, overdue=lambda: 0)
        ),
        registry=registry,
        routes=RoutingTable("a bridge"),
        loop=loop,
    )


def test_only_the_leader_gets_the_directory() -> None:
    registry = Registry()
    _, told = tab(registry, "leader", local=True)
    _, other = tab(registry, "phone", local=False)
    directory = make_directory(registry, SimpleNamespace(time=lambda: 0.0), leader="leader")
    sent = directory.send(directory.own(replaying=False), [])
    assert (told.frames, other.frames) == ([sent], [])
    devices = {info.node_id: info.device_id for info in sent.nodes}
    assert devices == {"bridge": "laptop", "leader": "laptop", "phone": "device-phone"}


def test_a_node_that_claims_to_lead_gets_the_directory_too() -> None:
    registry = Registry()
    directory = make_directory(registry, SimpleNamespace(time=lambda: 0.0))
    claimant, told = tab(registry, "claimant", local=False)
    _, other = tab(registry, "other", local=False)
    assert claimant.node is not None
    claimant.node.leads = frames.Leads(epoch=1, term=7)
    directory.send(directory.own(replaying=False), [])
    assert [info.node_id for info in told.frames[0].nodes] == ["bridge", "claimant", "other"]
    assert other.frames == []


def test_a_banned_device_is_left_out_for_a_while() -> None:
    registry, world = Registry(), World(0)
    tab(registry, "liar", local=False)
    tab(registry, "other", local=False)
    directory = make_directory(registry, Process(world, "bridge", lambda: None))
    directory.ban("device-liar", 5.0)
    for seconds, listed in ((4, ["other"]), (6, ["liar", "other"])):
        world.run(seconds * 1000)
        assert directory.end_bans() is (seconds > 5)
        assert [info.node_id for info in directory.send(None, []).nodes] == listed


def test_directories_are_sent_at_a_limited_rate() -> None:
    room = SimulatedRoom(Plan(seed=1), Votes())
    room.bridge.start()
    world, relay = room.world, room.bridge.relay
    claimant, told = tab(room.bridge.registry, "claimant", local=False)
    claimant.node.leads = frames.Leads(epoch=1, term=7)
    for _ in range(30):
        relay.announce(News.NODES)
        world.run(world.now + DIRECTORY_SECONDS * 1000 / 10)
    assert len([frame for frame in told.frames if type(frame) is frames.Directory]) in (3, 4)
