"""The first host's device hosts again when it returns, whatever kind it is."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING, Any

import msgspec
import pytest

from ftweb.raft.settings import Settings
from ftweb.raft.types import NodeKind

if TYPE_CHECKING:
    from tests.raft.conftest import Cluster

SETTINGS = Settings()
KINDS: dict[str, dict[str, Any]] = {
    "laptop": {"local": True, "presenter": True},
    "phone": {"presenter": True},
    "student": {},
}


@pytest.fixture
def room(make_cluster: type[Cluster], first_entry: Callable[..., Any]) -> Cluster:
    """A bridge, and students who came early and took every place for a tab."""
    cluster = make_cluster(SETTINGS)
    cluster.add("b", [first_entry(["b"])])
    cluster.info("b", "cupboard", kind=NodeKind.BRIDGE, local=True)
    for number in range(SETTINGS.max_tabs):
        arrive(cluster, f"s{number}", f"s{number}", "student")
    assert host(cluster) == "s0"
    return cluster


def arrive(cluster: Cluster, node: str, device: str, kind: str) -> None:
    cluster.add(node)
    cluster.info(node, device, **KINDS[kind])
    cluster.directory()
    cluster.advance(400.0)


def leave(cluster: Cluster, node: str) -> None:
    cluster.crash(node)
    cluster.lost(node)


def host(cluster: Cluster) -> str:
    """Who leads once everything has settled."""
    cluster.directory()
    cluster.advance(2 * SETTINGS.settle)
    leader = cluster.leader()
    assert leader is not None
    return leader.id


@pytest.mark.parametrize("first", ["laptop", "phone"])
@pytest.mark.parametrize("other", KINDS)
def test_the_first_host_hosts_again_when_it_returns(room: Cluster, first: str, other: str) -> None:
    arrive(room, "first", "mine", first)
    arrive(room, "other", "theirs", other)
    assert host(room) == "first"
    leave(room, "first")
    assert host(room) == ("s0" if other == "student" else "other")
    arrive(room, "again", "mine", first)
    assert host(room) == "again"


def test_the_first_host_does_not_host_while_it_is_hidden(room: Cluster) -> None:
    arrive(room, "first", "mine", "phone")
    assert host(room) == "first"
    room.info("first", "mine", presenter=True, visible=False)
    assert host(room) == "s0"
    room.info("first", "mine", presenter=True)
    assert host(room) == "first"


def test_a_student_who_claims_to_be_the_first_host_gains_nothing(room: Cluster) -> None:
    node = room.node("s0")
    forged = msgspec.structs.replace(node.configuration, first_host="s0")
    assert node.change_configuration(forged, room.now)
    arrive(room, "assistant", "mine", "phone")
    assert host(room) == "assistant"
