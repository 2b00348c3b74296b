"""Whose messages a node accepts. test_random.py shows that honest groups are unaffected."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from ftweb.errors import FrameError
from ftweb.limits import TERM_LEAP
from ftweb.raft.messages import AppendEntries, RequestVote
from ftweb.raft.node import Node
from ftweb.raft.settings import Settings
from ftweb.raft.types import Entry, Milliseconds, NodeId

A, B, STRANGER = NodeId("a"), NodeId("b"), NodeId("stranger")


def node(*entries: Entry) -> Node:
    return Node(node_id=A, settings=Settings(), jitter=lambda: 0.0, now=0.0, entries=entries)


def beat(sender: NodeId, term: int, now: Milliseconds = 0.0) -> AppendEntries:
    return AppendEntries(
        sender=sender,
        to=A,
        term=term,
        prev_log_index=0,
        prev_log_term=0,
        entries=(),
        commit_index=0,
        sent_at=now,
        election_timeout=1500.0,
    )


def ask(sender: NodeId, term: int) -> RequestVote:
    return RequestVote(
        sender=sender,
        to=A,
        term=term,
        last_log_index=99,
        last_log_term=9,
        pre_vote=False,
        transfer=True,
    )


def test_an_unknown_leader_is_accepted_only_when_no_leader_is_heard(
    first_entry: Callable[..., Entry],
) -> None:
    one = node(first_entry([A, B]))
    one.step(beat(B, 1), 0.0)
    one.step(beat(STRANGER, 2), 100.0)
    assert (one.term, one.leader_id) == (1, B)
    one.step(beat(STRANGER, 2), 1600.0)
    one.step(beat(STRANGER, 2), 1700.0)
    assert (one.term, one.leader_id) == (2, STRANGER)


def test_a_sole_voter_ignores_strangers(first_entry: Callable[..., Entry]) -> None:
    one = node(first_entry([A], [B]))
    one.step(beat(STRANGER, 2), 5000.0)
    one.step(ask(STRANGER, 2), 50_000.0)
    assert (one.term, one.leader_id) == (1, None)


def test_strangers_are_given_votes_only_after_several_elections_without_a_leader(
    first_entry: Callable[..., Entry],
) -> None:
    one = node(first_entry([A, B]))
    one.step(ask(STRANGER, 2), 5000.0)
    assert one.term == 1
    one.step(ask(STRANGER, 2), 7000.0)
    assert one.term == 2


def test_a_newcomer_gives_no_votes() -> None:
    one = node()
    one.step(ask(B, 2), 50_000.0)
    assert one.term == 0


def test_terms_do_not_leap(first_entry: Callable[..., Entry]) -> None:
    one = node(first_entry([A, B]))
    with pytest.raises(FrameError, match="further on"):
        one.step(beat(B, TERM_LEAP + 2), 0.0)
    one.step(beat(B, TERM_LEAP + 1), 0.0)
    assert one.term == TERM_LEAP + 1
