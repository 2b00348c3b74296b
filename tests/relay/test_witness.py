"""When a bridge believes a leader's unproven requests. tests/attacks uses real sockets."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any, cast

import pytest
from ftweb.relay.witness import CATCH_UP_SECONDS, Witness

from ftweb.app import commands
from ftweb.errors import FrameError
from ftweb.protocol import codec, frames
from ftweb.raft import Entry, EntryKind, NodeId, Role
from ftweb.raft.messages import AppendEntries

INVENTED = commands.request(client_id="ada", session=2, serial=1, acknowledged=0, at=1)


class Nobody:
    """A verifier that rejects every proof."""

    def request(self, proof: str, **said: Any) -> frames.Source:
        raise FrameError("There is no proof of who sent this.", code="bad_proof")


class Bridge:
    """It follows a leader and has committed one entry."""

    def __init__(self) -> None:
        self.status = SimpleNamespace(role=Role.FOLLOWER, leader_id="first")
        self.now = 100.0
        self.witness = Witness(
            cast(Any, SimpleNamespace(status=self.status, node=SimpleNamespace(commit_index=1))),
            Nobody(),
            cast(Any, SimpleNamespace(time=lambda: self.now)),
        )

    def was_here(self) -> None:
        """Let the bridge lead for a moment, so that it has missed nothing."""
        self.status.role = Role.LEADER
        self.witness.sees(quorum=True)
        self.status.role = Role.FOLLOWER

    def believes(self, leader: str, *, index: int = 2) -> bool:
        """Whether it passes on an invented request that is said to be committed."""
        message = AppendEntries(
            sender=NodeId(leader),
            to=NodeId("phone"),
            term=1,
            prev_log_index=index - 1,
            prev_log_term=1,
            entries=(Entry(index=index, term=1, kind=EntryKind.COMMAND, data=INVENTED),),
            commit_index=index,
            sent_at=0.0,
            election_timeout=1500.0,
        )
        try:
            self.witness.check_log(codec.encode_message(message, epoch=1))
        except FrameError:
            return False
        return True


@pytest.fixture
def bridge() -> Bridge:
    return Bridge()


def test_entries_committed_here_are_passed_on_to_new_members(bridge: Bridge) -> None:
    bridge.was_here()
    assert bridge.believes("first", index=1)
    assert not bridge.believes("first", index=2)


def test_a_returning_bridge_believes_committed_entries_for_a_while(
    bridge: Bridge,
) -> None:
    bridge.was_here()
    bridge.witness.sees(quorum=False)
    bridge.now += 1_000
    assert bridge.believes("first")
    for _ in range(2):
        bridge.witness.sees(quorum=True)
        assert bridge.believes("first")
        bridge.now += CATCH_UP_SECONDS / 2
    assert not bridge.believes("first")


def test_an_entry_that_two_leaders_send_is_believed(bridge: Bridge) -> None:
    """Otherwise a class whose bridge froze for a second would lose one leader after another."""
    bridge.was_here()
    assert not bridge.believes("nobody's leader")
    assert not bridge.believes("first")
    assert not bridge.believes("first")
    bridge.status.leader_id = "second"
    assert bridge.believes("second")
    bridge.now += CATCH_UP_SECONDS
    assert not bridge.believes("second")


def test_refused_entries_are_not_remembered_as_checked(bridge: Bridge) -> None:
    bridge.was_here()
    assert not bridge.believes("first")
    assert not bridge.believes("first")
