"""Reports about nodes that are not behind the reporting socket, and removing untrusted nodes."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from types import SimpleNamespace
from typing import Any, cast

import pytest

from ftweb.protocol import frames
from ftweb.rejoin.life import NoEpochLife
from ftweb.relay.connection import Registry
from ftweb.relay.nodes import LEAVE_SECONDS, Nodes
from tests.relay.test_directory import tab

LEFT = frames.FinalPosition(node="gone", epoch=7, term=2, index=5, voters=["gone", "phone"])
DOWN = frames.NodeDown(node_id="gone", reason="leaving", left=[LEFT])


class Loop:
    """An event loop whose clock the test advances."""

    def __init__(self) -> None:
        self._now = 0.0
        self._timers: dict[object, tuple[float, Callable[[], None]]] = {}

    def time(self) -> float:
        return self._now

    def call_later(self, delay: float, call: Callable[..., None], *args: Any) -> Any:
        timer = object()
        self._timers[timer] = self._now + delay, partial(call, *args)
        return SimpleNamespace(cancel=lambda: self._timers.pop(timer))

    def passes(self, seconds: float) -> None:
        self._now += seconds
        for timer, (at, call) in list(self._timers.items()):
            if at <= self._now:
                del self._timers[timer]
                call()


class Bridge:
    """The surroundings of ``Nodes``. ``elsewhere`` holds the nodes behind other bridges."""

    def __init__(self) -> None:
        self.registry = Registry()
        self.elsewhere: set[str] = set()
        self.loop = Loop()
        self.machine = SimpleNamespace(
            guid="", lineage=SimpleNamespace(forks=[], wants=lambda left: True)
        )
        routes = SimpleNamespace(
            is_of_another=lambda node, client: node in self.elsewhere,
            bridges=[],
            known_in=lambda epoch: [],
            released_here=lambda node: None,
        )
        replica = SimpleNamespace(
            node_id="bridge",
            machine=self.machine,
            epoch=8,
            status=SimpleNamespace(leader_id=None, members=("phone",)),
        )
        self.nodes = Nodes(
            here=cast(
                Any,
                SimpleNamespace(
                    bridge="a bridge",
                    device_id="laptop",
                    helpers=None,
                    standbys=12,
                    sets_clock=False,
                ),
            ),
            replica=cast(Any, replica),
            registry=self.registry,
            links=cast(Any, SimpleNamespace(routes=routes, tell=lambda at_once: None)),
            loop=cast(Any, self.loop),
            requests=cast(Any, None),
            life=NoEpochLife(),
            to_own_node=lambda frame: None,
            changed=lambda: None,
        )
        self.departures = self.nodes.departures


@pytest.fixture
def bridge() -> Bridge:
    return Bridge()


def test_the_log_position_of_a_node_that_ended_offline_still_counts(bridge: Bridge) -> None:
    phone, _ = tab(bridge.registry, "phone", local=False)
    bridge.nodes.down(phone, DOWN)
    assert bridge.departures.wanted_local() == [LEFT]


@pytest.mark.parametrize("where", ["here", "elsewhere"])
def test_nobody_can_report_the_end_of_another_connected_node(bridge: Bridge, where: str) -> None:
    phone, _ = tab(bridge.registry, "phone", local=False)
    if where == "here":
        tab(bridge.registry, "gone", local=False)
    else:
        bridge.elsewhere.add("gone")
    bridge.nodes.down(phone, DOWN)
    assert bridge.departures.wanted_local() == []


@pytest.mark.parametrize(
    "ran_on, reported, resigned",
    [("device-phone", True, True), ("another device", False, False), (None, True, False)],
)
def test_only_a_nodes_own_device_can_resign_for_it(
    bridge: Bridge, ran_on: str | None, reported: bool, resigned: bool
) -> None:
    phone, _ = tab(bridge.registry, "phone", local=False)
    if ran_on is not None:
        bridge.departures.claim_node("gone", ran_on, members=())
    bridge.nodes.down(phone, DOWN)
    assert bridge.departures.wanted_local() == [LEFT] * reported
    assert bridge.departures.resigned(7) == [LEFT] * resigned


def test_a_recall_is_postponed_until_the_bridge_has_a_state(bridge: Bridge) -> None:
    phone, told = tab(bridge.registry, "phone", local=False)
    left = frames.FinalPosition(node="phone", epoch=7, term=2, index=5)
    update = frames.NodeUpdate(node_id="phone", visible=True, epoch=8, left=[left])
    bridge.nodes.update(phone, update)
    assert told.frames == []
    bridge.machine.guid = "known by now"
    bridge.nodes.recall()
    bridge.nodes.recall()
    assert told.frames == [frames.Recall(epoch=7, term=0, index=0)]


def test_a_node_removed_a_second_time_gets_the_full_time_to_leave(bridge: Bridge) -> None:
    """It may not have been replaced before then."""
    phone, told = tab(bridge.registry, "phone", local=False)
    trusted: list[Any] = []
    trust = SimpleNamespace(helpers=(), admits=lambda connection: connection in trusted)
    bridge.nodes.trust = cast(Any, trust)
    for now in ([], [phone], []):
        trusted[:] = now
        bridge.nodes.review()
        bridge.loop.passes(LEAVE_SECONDS * 0.4)
    bridge.loop.passes(LEAVE_SECONDS * 0.5)
    assert bridge.registry.nodes() == [phone]
    bridge.loop.passes(LEAVE_SECONDS * 0.2)
    assert bridge.registry.nodes() == []
    assert [one.code for one in told.frames if isinstance(one, frames.Error)] == ["not_trusted"]
