"""``ack="leader"`` in a simulated class: what is gained, and what can be lost."""

from __future__ import annotations

from typing import Any, Literal

import msgspec
import pytest

from ftweb.app import Server
from ftweb.protocol import codec
from ftweb.raft import Entry, EntryKind, NodeId
from ftweb.raft.messages import AppendEntries
from ftweb.simulation.checks.history import Request
from ftweb.simulation.checks.invariants import Checks
from ftweb.simulation.checks.workload import Workload
from ftweb.simulation.schedule.plan import Plan
from ftweb.simulation.schedule.room import SimulatedRoom


class Class(Workload):
    """A bridge, four tabs, and a voter without a replica."""

    def __init__(self, ack: Literal["quorum", "leader"]) -> None:
        self.ack = ack
        self.room = SimulatedRoom(Plan(seed=1), self)
        self.bridge = self.room.bridge
        self.bridge.start()
        self.tabs = [self.room.join() for _ in range(4)]
        self.voter = self.room.join(replica=False)
        self.wait(5_000)
        (self.host,) = (tab for tab in self.tabs if tab.hosting)
        self.tabs.remove(self.host)

    def server(self) -> Server:
        server = super().server()
        server.ack = self.ack
        return server

    def wait(self, milliseconds: float) -> None:
        self.room.world.run(self.room.world.now + milliseconds)

    def vote(self, name: str) -> Request:
        self.voter.ask({"do": "vote", "id": name, "choice": "yes"})
        self.wait(100)
        return self.room.history.requests[-1]

    def cut_off_the_tabs(self) -> None:
        """Only the bridge hears the host, and for a while the others elect without the bridge."""
        ends = (self.host.node_id, self.bridge.node_id)
        self.room.sever({(end, tab.node_id) for end in ends for tab in self.tabs}, 4_000)

    @property
    def report(self) -> Any:
        return self.bridge.relay.early.report()


@pytest.fixture(autouse=True)
def replies_may_come_early(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Checks, "check_reply", lambda self, client, reply: None)


def test_the_reply_comes_sooner_and_the_window_is_measured() -> None:
    safe, lazy = Class("quorum"), Class("leader")
    votes = [[one.vote(str(number)) for number in range(20)] for one in (safe, lazy)]
    slow, fast = (sum(vote.answered_at - vote.asked_at for vote in some) for some in votes)
    assert fast < slow
    assert [vote.reply for vote in votes[1]] == list(range(1, 21))
    assert safe.report is None
    assert (lazy.report["answered"], lazy.report["open"], lazy.report["lost"]) == (20, 0, 0)
    assert 0 < lazy.report["window_median_ms"] <= lazy.report["window_max_ms"] < 100


@pytest.mark.parametrize("ack,kept", [("quorum", ["a", "b", "c"]), ("leader", ["a", "c"])])
def test_a_host_that_dies_in_the_window_can_lose_an_answered_vote(
    ack: Literal["quorum", "leader"], kept: list[str]
) -> None:
    lesson = Class(ack)
    lesson.vote("a")
    lesson.cut_off_the_tabs()
    assert lesson.vote("b").acknowledged is (ack == "leader")
    assert list(lesson.voter.state["votes"]) == ["a"]
    lesson.host.crash()
    lesson.wait(10_000)
    assert lesson.vote("c").reply == len(kept), "nothing waits for the lost one"
    assert list(lesson.bridge.state()["votes"]) == kept
    if ack == "leader":
        assert (lesson.report["open"], lesson.report["lost"]) == (0, 1)


@pytest.mark.parametrize("leads", [False, True])
def test_only_the_leader_is_believed(leads: bool) -> None:
    lesson = Class("leader")
    assert lesson.host.node is not None
    vars(lesson.host.node.replica.runner.server)["ack"] = (
        "quorum"  # so only the copy below is marked
    )
    lesson.cut_off_the_tabs()
    vote, replica = lesson.vote("a"), lesson.bridge.node.replica
    (logged,) = replica.node.entries_after(replica.node.commit_index)
    data = msgspec.structs.replace(logged.data, early=True)
    sender = lesson.host if leads else lesson.tabs[0]
    message = AppendEntries(
        sender=NodeId(sender.node_id),
        to=replica.node_id,
        term=logged.term,
        prev_log_index=logged.index - 1,
        prev_log_term=logged.term,
        entries=(Entry(index=logged.index, term=logged.term, kind=EntryKind.COMMAND, data=data),),
        commit_index=0,
        sent_at=0.0,
        election_timeout=1500.0,
    )
    sender.say(codec.encode_message(message, epoch=replica.epoch))
    lesson.wait(100)
    assert vote.answered is leads
