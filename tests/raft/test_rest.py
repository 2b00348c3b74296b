"""An idle group rests, and is as good as ever afterwards."""

from __future__ import annotations

from collections import Counter

import pytest

from ftweb.raft.messages import AppendEntries
from ftweb.raft.settings import Settings
from ftweb.raft.types import NodeKind, Role

USUAL = Settings()
PHONES = ("p1", "p2", "p3")


def settled(make_cluster, *, bridge=True):
    """The laptop's tab leads three phones, and nothing has happened for a while."""
    cluster = make_cluster().start(["host", *PHONES, "b"])
    cluster.info("b", "laptop" if bridge else "b", kind=NodeKind.BRIDGE if bridge else NodeKind.TAB)
    cluster.info("host", "laptop", local=True)
    for phone in PHONES:
        cluster.info(phone, phone)
    cluster.directory()
    cluster.advance(2 * USUAL.election_timeout + USUAL.rest_after)
    assert cluster.leader().id == "host"
    return cluster


@pytest.fixture
def cluster(make_cluster):
    made = settled(make_cluster)
    assert resting(made) == set(PHONES)
    return made


def resting(cluster):
    return {member.id for member in cluster.live() if member.node.resting}


def heartbeats(cluster, duration):
    counted = Counter()

    def count(message):
        counted[message.to] += type(message) is AppendEntries
        return (0.0,)

    cluster.policy = count
    cluster.advance(duration)
    return counted


def test_tabs_get_few_heartbeats_and_nothing_changes(cluster):
    host = cluster.node("host")
    before = host.term, host.last_index
    counted = heartbeats(cluster, 60_000)
    assert counted["b"] == 400
    assert {counted[phone] for phone in PHONES} <= {12, 13}
    assert (host.role, host.term, host.last_index) == (Role.LEADER, *before)
    assert all(member.node.quorum_active for member in cluster.live())


def test_a_group_without_a_bridge_does_not_rest(make_cluster):
    assert heartbeats(settled(make_cluster, bridge=False), 6_000)["p1"] == 40


def test_the_first_entry_is_committed_at_once_and_ends_the_rest(cluster):
    cluster.advance(USUAL.rest / 2)
    index = cluster.node("host").propose("vote", cluster.now)
    cluster.stabilize()
    assert (cluster.node("host").commit_index, resting(cluster)) == (index, set())
    cluster.advance(USUAL.rest_after + 2 * USUAL.heartbeat)
    assert resting(cluster) == set(PHONES)
    assert cluster.members["p1"].applied == ["vote"]


def test_a_stall_after_a_lull_is_forgiven_like_any_other(cluster):
    host = cluster.node("host")
    cluster.advance(USUAL.rest / 2)
    cluster.cut = {(one, other) for one in PHONES for other in ("host", "b")}
    index, term = host.propose("vote", cluster.now), host.term
    cluster.advance(1_200)
    cluster.cut = set()
    cluster.advance(2 * USUAL.heartbeat)
    assert (host.role, host.term, host.commit_index) == (Role.LEADER, term, index)


def test_a_silent_tab_is_found_and_dropped(cluster):
    cluster.members["p1"].paused = True
    host = cluster.node("host")
    waited = cluster.advance_until(lambda: "p1" not in host.configuration.members)
    assert waited <= USUAL.rest + USUAL.silence + 3 * USUAL.heartbeat


def test_a_silent_bridge_ends_the_rest(cluster):
    cluster.members["b"].paused = True
    assert cluster.advance_until(lambda: not resting(cluster)) <= 3 * USUAL.heartbeat + 10


def test_a_false_alarm_only_brings_heartbeats(cluster):
    term = cluster.node("host").term
    cluster.node("p1").wake(cluster.now)
    assert heartbeats(cluster, 1_500)["p2"] >= 10
    cluster.advance(USUAL.rest_after)
    assert (resting(cluster), cluster.leader().node.term) == (set(PHONES), term)


def test_a_tab_that_was_cut_off_deposes_nobody(cluster):
    term = cluster.node("host").term
    cluster.advance(USUAL.rest / 2)
    cluster.node("p1").report_lost("host", cluster.now)
    cluster.advance(2 * USUAL.rest)
    assert (cluster.leader().id, cluster.leader().node.term) == ("host", term)


@pytest.mark.parametrize("woken", [True, False])
def test_tabs_replace_a_laptop_that_has_silently_gone(cluster, woken):
    cluster.crash("host")
    cluster.crash("b")
    for phone in PHONES if woken else ():
        cluster.node(phone).wake(cluster.now)
    waited = cluster.advance_until(lambda: cluster.leader() is not None)
    assert waited <= USUAL.election_timeout + (0 if woken else USUAL.rest)


def test_no_leader_can_put_tabs_to_rest_for_good(cluster):
    p1, host = cluster.node("p1"), cluster.node("host")
    endless = AppendEntries(
        sender=host.id,
        to=p1.id,
        term=host.term,
        prev_log_index=0,
        prev_log_term=0,
        entries=(),
        commit_index=0,
        sent_at=cluster.now,
        election_timeout=USUAL.election_timeout,
        pause=1e300,
    )
    p1.step(endless, cluster.now)
    assert p1.next_deadline() <= cluster.now + USUAL.rest + USUAL.election_timeout
