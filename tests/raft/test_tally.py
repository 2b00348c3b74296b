"""A follower that sees the acknowledgements commits what the leader will, and nothing else."""

from ftweb.raft.messages import AppendEntriesResponse
from ftweb.raft.settings import Settings
from ftweb.raft.state import RaftState
from ftweb.raft.tally import Tally
from ftweb.raft.types import Entry, EntryKind
from tests.raft.conftest import configuration_entry


def bridge(voters, learners=()):
    """Node b follows h in term 3. Entries 2 and 3 are of term 2, and 4 to 6 of term 3."""
    terms = enumerate((2, 2, 3, 3, 3), 2)
    log = [Entry(index=index, term=term, kind=EntryKind.NOOP) for index, term in terms]
    state = RaftState(
        node_id="b",
        settings=Settings(),
        jitter=lambda: 0.0,
        now=0.0,
        hard_state=None,
        snapshot=None,
        entries=[configuration_entry(voters, learners), *log],
    )
    state.leader_id = "h"
    tally = Tally(state)

    def count(sender, match_index, **other):
        answer = {"to": "h", "term": 3, "success": True, **other}
        tally.count(AppendEntriesResponse(sender=sender, match_index=match_index, **answer))
        return state.commit_index

    return state, count


def test_with_three_voters_the_leader_and_this_node_are_enough():
    _, count = bridge("hbp")
    assert count("b", 5) == 5


def test_with_five_voters_it_waits_for_a_third_and_ignores_learners():
    _, count = bridge("hbpqr", "l")
    assert [count("b", 6), count("l", 6), count("p", 4), count("q", 5)] == [0, 0, 4, 5]


def test_a_leader_without_a_vote_does_not_count():
    _, count = bridge("bpq", "h")
    assert [count("b", 6), count("p", 6)] == [0, 6]


def test_it_commits_only_what_its_own_log_is_known_to_match():
    _, count = bridge("hpq", "b")
    assert [count("p", 99), count("q", 99), count("b", 4)] == [0, 0, 4]


def test_entries_of_earlier_terms_are_not_counted():
    _, count = bridge("hbp")
    assert [count("b", 3), count("b", 4)] == [0, 4]


def test_only_acknowledgements_to_this_terms_leader_count():
    _, count = bridge("hbpqr")
    count("b", 6)
    assert [count("p", 6, term=2), count("p", 6, to="q"), count("p", 6, success=False)] == [0] * 3


def test_a_new_term_forgets_the_count():
    state, count = bridge("hbpqr")
    count("p", 7)
    state.term = 4
    state.log.append(Entry(index=7, term=4, kind=EntryKind.NOOP))
    assert [count("b", 7, term=4), count("p", 7, term=4)] == [0, 7]
