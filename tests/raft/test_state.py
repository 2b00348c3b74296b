from __future__ import annotations

import math
from collections.abc import Callable

import pytest

from ftweb.raft.settings import Settings
from ftweb.raft.state import RaftState
from ftweb.raft.types import Entry, HardState, NodeId, Role


@pytest.fixture
def make(first_entry: Callable[..., Entry]) -> Callable[[str], RaftState]:
    def made(node_id: str) -> RaftState:
        return RaftState(
            node_id=NodeId(node_id),
            settings=Settings(),
            jitter=lambda: 0.0,
            now=0.0,
            hard_state=HardState(term=3, vote=None),
            snapshot=None,
            entries=[first_entry(["v"], ["l"])],
        )

    return made


def test_the_passive_role_follows_from_the_configuration(make: Callable[[str], RaftState]) -> None:
    standings = [make(node).passive_role() for node in ("v", "l", "x")]
    assert standings == [Role.FOLLOWER, Role.LEARNER, Role.OBSERVER]


@pytest.mark.parametrize(
    "told, adopted",
    [(0.0, 1500.0), (2000.0, 2000.0), (1e12, 15_000.0), (math.inf, 1500.0), (math.nan, 1500.0)],
)
def test_no_message_can_switch_elections_off_or_make_them_storm(
    make: Callable[[str], RaftState], told: float, adopted: float
) -> None:
    state = make("v")
    state.adopt_election_timeout(told)
    assert state.election_timeout == adopted


def test_the_stagger_grows_with_the_election_timeout(make: Callable[[str], RaftState]) -> None:
    state = make("v")
    state.adopt_election_timeout(3000.0)
    assert state.stagger == 300.0


def test_a_term_in_the_log_is_never_entered_again(first_entry: Callable[..., Entry]) -> None:
    """Without a saved hard state: the log shows that the term was reached."""
    state = RaftState(
        node_id=NodeId("v"),
        settings=Settings(),
        jitter=lambda: 0.0,
        now=0.0,
        hard_state=None,
        snapshot=None,
        entries=[first_entry(["v"], term=4)],
    )
    assert state.term == 4
