"""What a driver can read of a node."""

from __future__ import annotations

from ftweb.raft.types import Role


def test_only_a_leader_has_a_term_start_and_reading_causes_no_work(make_cluster):
    cluster = make_cluster().start("abc")
    cluster.advance_until(lambda: cluster.leader() is not None)
    a, b = cluster.node("a"), cluster.node("b")
    assert (a.role, a.term_start, a.quorum_active) == (Role.LEADER, a.last_index, True)
    assert (b.leader_id, b.term_start, b.quorum_active) == ("a", None, True)
    assert b.entries_after(1) == a.entries_after(1) != ()
    assert a.ready() is b.ready() is None
