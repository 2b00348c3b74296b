from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest

from ftweb.raft.presence import PeerPresence
from ftweb.raft.settings import Settings
from ftweb.raft.transfer import better_host
from ftweb.raft.types import DeviceId, NodeId, NodeKind, PeerInfo

SETTINGS = Settings()
NOW = 100_000.0

LOCAL: dict[str, Any] = {"local": True}
LOCAL_HIDDEN: dict[str, Any] = {"local": True, "visible": False}
PHONE: dict[str, Any] = {}
PHONE_HIDDEN: dict[str, Any] = {"visible": False}
BRIDGE: dict[str, Any] = {"kind": NodeKind.BRIDGE, "local": True}


def info(node: str, since: float = 0.0, **fields: Any) -> PeerInfo:
    values: dict[str, Any] = {"kind": NodeKind.TAB, "local": False, "visible": True} | fields
    return PeerInfo(node_id=NodeId(node), device_id=DeviceId("d"), since=since, **values)


def choose(
    *infos: PeerInfo,
    settled: float = SETTINGS.settle,
    leader: str = "leader",
    caught_up: Callable[[NodeId], bool] = lambda node: True,
    tried: dict[NodeId, float] | None = None,
    voters: list[str] | None = None,
) -> NodeId | None:
    presence = PeerPresence(SETTINGS)
    presence.update(infos, NOW - settled)
    return better_host(
        leader=NodeId(leader),
        members=[i.node_id for i in infos if i.node_id != "stranger"],
        voters=voters or [i.node_id for i in infos if i.node_id != "stranger"],
        first_host="",
        presence=presence,
        caught_up=caught_up,
        tried=tried or {},
        settings=SETTINGS,
        now=NOW,
    )


@pytest.mark.parametrize(
    "leader, other, taken",
    [
        (PHONE, LOCAL, True),
        (PHONE, LOCAL_HIDDEN, True),
        (LOCAL_HIDDEN, LOCAL, True),
        (PHONE_HIDDEN, PHONE, True),
        (BRIDGE, PHONE_HIDDEN, True),
        (LOCAL, LOCAL, False),
        (PHONE, PHONE, False),
        (LOCAL, PHONE, False),
        (PHONE_HIDDEN, BRIDGE, False),
        (BRIDGE, BRIDGE, False),
        (LOCAL_HIDDEN, PHONE, False),
    ],
)
def test_only_a_strictly_better_class_takes_the_lead(
    leader: dict[str, Any], other: dict[str, Any], *, taken: bool
) -> None:
    found = choose(info("leader", since=50.0, **leader), info("other", since=1.0, **other))
    assert (found == "other") is taken


@pytest.mark.parametrize(
    "leader, waits", [(PHONE, True), (LOCAL_HIDDEN, True), (PHONE_HIDDEN, False), (BRIDGE, False)]
)
def test_a_leader_that_cannot_continue_skips_the_settling_time(
    leader: dict[str, Any], *, waits: bool
) -> None:
    found = choose(info("leader", **leader), info("other", **LOCAL), settled=0.0)
    assert (found is None) is waits


@pytest.mark.parametrize("other", [PHONE, PHONE_HIDDEN, BRIDGE])
def test_a_leader_that_has_to_go_hands_over_to_anybody_at_once(other: dict[str, Any]) -> None:
    leader = info("leader", ready=False, **LOCAL)
    assert choose(leader, info("other", **other), settled=0.0) == "other"


def test_the_best_class_wins_then_the_longest_uptime() -> None:
    infos = [
        info("leader", **BRIDGE),
        info("phone", since=1.0),
        info("younger", since=9.0, **LOCAL),
        info("older", since=5.0, **LOCAL),
    ]
    assert choose(*infos) == "older"


def test_unready_lagging_and_non_member_nodes_are_passed_over() -> None:
    infos = [
        info("leader", **BRIDGE),
        info("booting", ready=False, **LOCAL),
        info("behind", **LOCAL),
        info("stranger", **LOCAL),
        info("phone"),
    ]
    assert choose(*infos, caught_up=lambda node: node != "behind") == "phone"


def test_a_failed_target_is_not_retried_for_a_while() -> None:
    infos = [info("leader"), info("other", **LOCAL)]
    other = NodeId("other")
    assert choose(*infos, tried={other: NOW - SETTINGS.transfer_retry + 1}) is None
    assert choose(*infos, tried={other: NOW - SETTINGS.transfer_retry}) == "other"


def test_without_knowing_the_leaders_class_nothing_happens() -> None:
    assert choose(info("other", **LOCAL)) is None


@pytest.mark.parametrize("guests, target", [("ab", None), ("a", "laptop"), ("", "laptop")])
def test_a_target_must_be_at_the_same_relay_as_most_voters(guests: str, target: str | None) -> None:
    phones = [info(node, guest=node in guests) for node in "ab"]
    voters = ["leader", "laptop", "a", "b", "former bridge"]
    assert choose(info("leader"), info("laptop", **LOCAL), *phones, voters=voters) == target


def test_a_hidden_leader_hands_over_among_its_guests_if_they_are_the_majority() -> None:
    phones = [info(node, guest=True) for node in "ab"]
    assert choose(info("leader", **PHONE_HIDDEN), info("laptop", **LOCAL), *phones) == "a"
