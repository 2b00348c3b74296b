"""How long a bridge waits before it gives up on silent voters."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ftweb.limits import QUIET_VOTER_SECONDS, QUORUM_LOSS_SECONDS, SILENT_VOTER_SECONDS
from ftweb.relay.reach import Reach
from ftweb.timing import ELECTION_MS

STEP = 0.01


class Voters:
    """A bridge and four tabs, of which ``a`` leads."""

    def __init__(self, election_timeout: float = ELECTION_MS) -> None:
        self.now = 100.0
        self.sockets = {name: SimpleNamespace(alive_at=self.now) for name in "abcd"}
        voters = ("bridge", *self.sockets)
        self.replica = replica = SimpleNamespace(
            node_id="bridge",
            epoch=1,
            node=SimpleNamespace(election_timeout=election_timeout),
            status=SimpleNamespace(voters=voters, members=voters, leader_id="a"),
        )
        registry = SimpleNamespace(with_node=self.sockets.get)
        self.reach = Reach(replica=replica, registry=registry, links=None)
        self.reach.check_silence(self.now)

    def given_up_after(self, *, answering: str) -> float | None:
        began = self.now
        while self.now - began < 2 * QUORUM_LOSS_SECONDS:
            self.now += STEP
            for name in answering:
                self.sockets[name].alive_at = self.now
            self.reach.check_silence(self.now)
            if self.reach.majority_is_silent(self.now):
                return self.now - began
        return None


def about(seconds: float) -> object:
    return pytest.approx(seconds, abs=2 * STEP)


def test_phones_that_fall_asleep_under_a_living_host_get_no_extra_time() -> None:
    assert Voters().given_up_after(answering="a") == about(SILENT_VOTER_SECONDS)


@pytest.mark.parametrize("timeout", [ELECTION_MS, 4 * ELECTION_MS])
@pytest.mark.parametrize("closed, answering", [("a", ""), ("", "b"), ("b", "a")])
def test_after_a_loss_the_others_get_an_election_timeout(
    timeout: float, closed: str, answering: str
) -> None:
    voters = Voters(timeout)
    voters.sockets.pop(closed, None)
    assert voters.given_up_after(answering=answering) == about(timeout / 1000 + QUIET_VOTER_SECONDS)


def test_voters_without_a_socket_get_no_extra_time() -> None:
    voters = Voters()
    for name in "abc":
        del voters.sockets[name]
    assert voters.given_up_after(answering="d") == about(SILENT_VOTER_SECONDS)


def test_the_extra_time_ends_once_the_group_has_recovered() -> None:
    voters = Voters()
    assert voters.given_up_after(answering="bc") is None
    assert voters.given_up_after(answering="abcd") is None
    assert voters.given_up_after(answering="a") == about(SILENT_VOTER_SECONDS)


def test_a_host_that_is_lost_as_it_hands_over_counts_as_a_loss() -> None:
    voters = Voters()
    voters.replica.status.leader_id = "b"
    assert voters.given_up_after(answering="b") == about(ELECTION_MS / 1000 + QUIET_VOTER_SECONDS)
