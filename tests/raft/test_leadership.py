"""Upkeep at work: over time, with what bridges report."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from ftweb.raft.settings import Settings
from ftweb.raft.types import NodeId, NodeKind, Role

if TYPE_CHECKING:
    from tests.raft.conftest import Cluster

SETTINGS = Settings()


@pytest.fixture
def classroom(make_cluster: type[Cluster], request: pytest.FixtureRequest) -> Cluster:
    """A bridge b, its tab t, phones p, q and r: five voters, led by t."""
    from collections.abc import Callable
    from typing import Any

    first_entry: Callable[..., Any] = request.getfixturevalue("first_entry")
    cluster = make_cluster(SETTINGS)
    cluster.add("b", [first_entry(["b"])])
    cluster.info("b", "laptop", kind=NodeKind.BRIDGE, local=True)
    cluster.directory()
    cluster.advance(100.0)
    for node, device in (("t", "laptop"), ("p", "p"), ("q", "q"), ("r", "r")):
        cluster.add(node)
        cluster.info(node, device, local=device == "laptop")
        cluster.directory()
        cluster.advance(400.0)
    leader = cluster.leader()
    assert leader is not None
    assert leader.id == "t"
    assert set(leader.node.configuration.voters) == {"b", "t", "p", "q", "r"}
    return cluster


def voters(cluster: Cluster) -> set[str]:
    leader = cluster.leader()
    assert leader is not None
    return set(leader.node.configuration.voters)


def members(cluster: Cluster) -> set[str]:
    leader = cluster.leader()
    assert leader is not None
    return set(leader.node.configuration.members)


def test_the_first_successor_leads_without_time_passing(classroom: Cluster) -> None:
    began = classroom.now
    classroom.crash("t")
    classroom.lost("t")
    classroom.stabilize()
    assert classroom.node("p").role is Role.LEADER
    assert classroom.now == began


def test_a_lost_member_keeps_its_place_for_the_grace_period(classroom: Cluster) -> None:
    classroom.crash("q")
    classroom.lost("q")
    classroom.advance(SETTINGS.lost_grace - SETTINGS.heartbeat)
    assert "q" in members(classroom)
    classroom.advance(3 * SETTINGS.heartbeat)
    assert "q" not in members(classroom)
    assert len(voters(classroom)) == 3


def _lose_with_observer(classroom: Cluster, *lost: str) -> None:
    """Add a fifth tab s and an observer o, and lose these nodes. Wait until they are dropped."""
    for node in ("s", "o"):
        classroom.add(node)
        classroom.info(node, node)
        classroom.directory()
        classroom.advance(400.0)
    assert members(classroom) == {"b", "t", "p", "q", "r", "s"}
    for node in lost:
        classroom.crash(node)
    for node in lost:
        classroom.lost(node)
    classroom.advance(2 * SETTINGS.lost_grace)


def test_a_new_leader_without_a_bridge_takes_a_new_tab_only_later(classroom: Cluster) -> None:
    _lose_with_observer(classroom, "b", "t")
    assert members(classroom) == {"p", "q", "r", "s"}
    assert classroom.node("o").last_index == 0
    classroom.advance(SETTINGS.settle)
    assert voters(classroom) == {"p", "q", "r", "s", "o"}


def test_a_new_leader_with_a_bridge_takes_a_new_tab_at_once(classroom: Cluster) -> None:
    _lose_with_observer(classroom, "t")
    assert "o" in members(classroom)


def test_a_new_leader_without_a_spare_takes_a_new_tab_at_once(classroom: Cluster) -> None:
    _lose_with_observer(classroom, "b", "t", "s")
    assert "o" in members(classroom)


def test_a_member_that_returns_within_the_grace_period_stays(classroom: Cluster) -> None:
    classroom.lost("q")
    classroom.advance(300.0)
    classroom.directory()
    classroom.advance(5000.0)
    assert voters(classroom) == {"b", "t", "p", "q", "r"}


def test_a_frozen_tab_is_dropped_and_comes_back_when_it_thaws(classroom: Cluster) -> None:
    """Its socket is open, so the directory lists it all the time."""
    classroom.members["q"].paused = True
    classroom.directory()
    classroom.advance(SETTINGS.silence + 600.0)
    assert "q" not in members(classroom)
    for _ in range(5):
        classroom.directory()
        classroom.advance(2000.0)
        assert "q" not in members(classroom)
    classroom.members["q"].paused = False
    took = classroom.advance_until(lambda: "q" in voters(classroom))
    assert took <= 2 * SETTINGS.election_timeout
    assert classroom.members["q"].applied == classroom.members["t"].applied


def test_a_frozen_host_is_replaced_and_follows_when_it_thaws(classroom: Cluster) -> None:
    classroom.members["t"].paused = True
    took = classroom.advance_until(lambda: classroom.node("p").role is Role.LEADER)
    assert took <= SETTINGS.election_timeout + 2 * SETTINGS.stagger
    classroom.directory()
    classroom.advance(6000.0)
    assert "t" not in members(classroom)
    classroom.members["t"].paused = False
    classroom.advance_until(lambda: classroom.node("t").role is Role.LEADER)
    classroom.advance(1000.0)
    assert voters(classroom) == {"b", "t", "p", "q", "r"}


def test_failback_waits_for_the_settling_time(classroom: Cluster) -> None:
    classroom.crash("t")
    classroom.lost("t")
    classroom.directory()
    classroom.advance(2000.0)
    classroom.add("t2")
    classroom.info("t2", "laptop", local=True)
    classroom.directory()
    took = classroom.advance_until(lambda: classroom.node("t2").role is Role.LEADER)
    assert SETTINGS.settle <= took <= SETTINGS.settle + 2 * SETTINGS.heartbeat


def test_a_hosting_phone_that_is_hidden_hands_over_at_once(classroom: Cluster) -> None:
    classroom.crash("t")
    classroom.lost("t")
    classroom.directory()
    classroom.advance(2000.0)
    assert classroom.node("p").role is Role.LEADER
    began = classroom.now
    classroom.info("p", "p", visible=False)
    classroom.directory()
    classroom.stabilize()
    assert classroom.node("q").role is Role.LEADER
    assert classroom.now == began
    classroom.directory()
    classroom.advance(1000.0)
    assert "p" in members(classroom)
    assert "p" not in voters(classroom)


def test_the_last_voting_phone_may_leave_while_another_is_catching_up(classroom: Cluster) -> None:
    for node in ("t", "r"):
        classroom.crash(node)
        classroom.lost(node)
        classroom.directory()
        classroom.advance(2000.0)
    assert voters(classroom) == {"b", "p", "q"}
    classroom.crash("q")  # reloaded: it comes back as s, on a slow link
    classroom.lost("q")
    classroom.add("s")
    classroom.info("s", "q")
    classroom.cut.add((NodeId("p"), NodeId("s")))
    classroom.directory()
    classroom.advance(1000.0)
    assert "s" in members(classroom)
    classroom.crash("p")
    classroom.lost("p")
    classroom.directory()
    classroom.advance_until(lambda: classroom.node("s").role is Role.LEADER)


def test_writes_continue_while_phones_come_and_go(classroom: Cluster) -> None:
    sent = 0
    for number in range(8):
        classroom.crash(["p", "q", "r", "s0", "s1", "s2", "s3", "s4"][number])
        classroom.lost(["p", "q", "r", "s0", "s1", "s2", "s3", "s4"][number])
        classroom.add(f"s{number}")
        classroom.info(f"s{number}", f"s{number}")
        classroom.directory()
        for _ in range(20):
            classroom.node("t").propose(sent, classroom.now)
            sent += 1
            classroom.advance(75.0)
    assert classroom.node("t").role is Role.LEADER
    assert classroom.members["b"].applied == list(range(sent))
    assert voters(classroom) == {"b", "t", "s5", "s6", "s7"}


def test_upkeep_changes_nothing_in_a_healthy_group(classroom: Cluster) -> None:
    last = classroom.node("t").last_index
    for _ in range(20):
        classroom.directory()
        classroom.advance(500.0)
    assert classroom.node("t").last_index == last


def test_a_change_relies_only_on_voters_that_answer_the_roll_call(classroom: Cluster) -> None:
    """q dies unnoticed. Hidden p must keep its vote for as long as silent q is a voter."""
    classroom.advance(1010.0)  # between two heartbeats
    classroom.crash("q")
    classroom.info("q", "q")  # still listed: nobody has noticed
    classroom.info("p", "p", visible=False)
    classroom.directory()
    classroom.advance(1000.0)
    assert voters(classroom) == {"b", "t", "p", "q", "r"}
    classroom.advance(SETTINGS.silence + 1000.0)
    assert voters(classroom) == {"b", "t", "r"}


@pytest.mark.parametrize("milliseconds", [0.0, 100.0, 300.0])
def test_the_dead_are_replaced_however_slow_and_busy_the_network_is(
    classroom: Cluster, milliseconds: float
) -> None:
    """Every message takes this long, and requests never pause."""
    classroom.policy = lambda message: (milliseconds,)
    classroom.advance(5000.0)
    classroom.crash("p")
    classroom.lost("p")
    classroom.add("s")
    classroom.info("s", "s")
    classroom.directory()
    for number in range(1500):
        classroom.node("t").propose(number, classroom.now)
        classroom.advance(5.0)
    assert classroom.node("t").role is Role.LEADER
    assert voters(classroom) == {"b", "t", "q", "r", "s"}


def test_a_minority_changes_nothing(classroom: Cluster) -> None:
    for one in ("t", "b"):
        for other in ("p", "q", "r"):
            classroom.cut |= {(one, other), (other, one)}
    classroom.advance(SETTINGS.silence + 3000.0)
    assert set(classroom.node("t").configuration.voters) == {"b", "t", "p", "q", "r"}
    assert classroom.node("t").role is not Role.LEADER
    leader = classroom.leader()
    assert leader is not None
    assert leader.id in {"p", "q", "r"}
    assert NodeId("b") not in leader.node.configuration.voters
    classroom.cut.clear()
    classroom.advance_until(lambda: len(voters(classroom)) == 5, 15_000.0)
    classroom.check_logs()
