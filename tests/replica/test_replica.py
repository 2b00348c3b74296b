"""What a replica reports on leaving an epoch. test_driver.py covers the rest."""

from __future__ import annotations

import random
from collections.abc import Sequence

import pytest

from ftweb.app import Effect
from ftweb.limits import LEFT_EPOCHS
from ftweb.protocol import codec, frames
from ftweb.raft import NodeId
from ftweb.raft.messages import AppendEntries
from ftweb.replica.interface import Clock, Listener, NodeStatus
from ftweb.replica.replica import Replica
from ftweb.replica.storage import MemoryStorage, Saved

CLOCK = Clock(monotonic=lambda: 1000.0, wall=lambda: 0.0, jitter=random.Random(1).random)


class Paper(Listener):
    """Records the replica's frames and events."""

    def __init__(self) -> None:
        self.sent: list[frames.Frame] = []
        self.restorations = 0

    def send(self, frame: frames.Frame) -> None:
        self.sent.append(frame)

    def on_applied(self, index: int, effects: Sequence[Effect]) -> None:
        pass

    def on_restored(self) -> None:
        self.restorations += 1

    def status(self, status: NodeStatus) -> None:
        pass


@pytest.fixture
def paper() -> Paper:
    return Paper()


@pytest.fixture
def replica(paper: Paper) -> Replica:
    """An empty replica in epoch 1."""
    made = Replica(
        node_id=NodeId("n"),
        storage=MemoryStorage(),
        clock=CLOCK,
        listener=paper,
    )
    made.begin(Saved(epoch=1))
    return made


def enter(replica: Replica, epoch: int) -> None:
    replica.receive(frames.Enter(epoch=epoch))
    replica.turn()


def test_it_reports_the_last_epochs_that_it_left(replica: Replica) -> None:
    assert replica.retained.positions == []
    for epoch in range(2, LEFT_EPOCHS + 4):
        enter(replica, epoch)
    left = [(one.node, one.epoch) for one in replica.retained.positions]
    assert left == [("n", epoch) for epoch in range(3, LEFT_EPOCHS + 3)]


def test_it_never_returns_to_an_older_epoch(replica: Replica) -> None:
    enter(replica, 3)
    enter(replica, 2)
    assert replica.epoch == 3
    assert [one.epoch for one in replica.retained.positions] == [1]


def test_it_answers_recalls_only_for_the_previous_epoch(replica: Replica, paper: Paper) -> None:
    enter(replica, 3)
    replica.receive(frames.Recall(epoch=2, term=0, index=0))
    replica.receive(frames.Recall(epoch=1, term=0, index=0))
    replica.turn()
    (answer,) = (frame for frame in paper.sent if isinstance(frame, frames.Recalled))
    assert (answer.epoch, answer.items, answer.last, answer.left) == (1, [], True, None)


def test_an_ended_replica_ignores_new_epochs(replica: Replica, paper: Paper) -> None:
    assert list(replica.end()) == [], "it had nothing"
    told = paper.restorations
    enter(replica, 2)
    assert replica.epoch == 1
    assert paper.restorations == told


def test_a_restarted_replica_has_no_past_and_may_enter_an_older_epoch(replica: Replica) -> None:
    enter(replica, 5)
    list(replica.end())
    replica.restart(NodeId("new"))
    assert (replica.node_id, replica.epoch) == ("new", 0)
    heartbeat = AppendEntries(
        sender=NodeId("host"),
        to=replica.node_id,
        term=1,
        prev_log_index=0,
        prev_log_term=0,
        entries=(),
        commit_index=0,
        sent_at=0.0,
        election_timeout=1500.0,
    )
    replica.receive(codec.decode(codec.encode(codec.encode_message(heartbeat, epoch=3))))
    replica.turn()
    assert (replica.epoch, replica.status.failed, replica.retained.positions) == (3, False, [])
