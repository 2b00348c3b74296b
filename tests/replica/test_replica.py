"""How a replica leaves an epoch, and begins to host. test_driver.py covers the rest."""

from __future__ import annotations

import random
from collections.abc import Sequence

import pytest

import ftweb
from ftweb.app import Effect
from ftweb.app.host.state_copy import STEP_MEMBERS
from ftweb.limits import LEFT_EPOCHS
from ftweb.protocol import codec, frames
from ftweb.raft import NodeId
from ftweb.raft.messages import AppendEntries
from ftweb.rejoin.genesis import AppIdentity, build_epoch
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


async def test_a_new_host_copies_a_large_state_over_several_turns(paper: Paper) -> None:
    def make_state():
        return {"rows": [{"marks": [number]} for number in range(STEP_MEMBERS)]}

    server = ftweb.init_server("test", state={})

    @server.on_receive
    def mark_all(message, source):
        with server.change() as state:
            for row in state["rows"][:: STEP_MEMBERS // 10]:
                row["marks"].append("seen")

    node_id = NodeId("n")
    app = AppIdentity(guid="a" * 32, name="test", bundle="b" * 64, initial_state=make_state())
    replica = Replica(
        node_id=node_id, storage=MemoryStorage(), clock=CLOCK, listener=paper, server=server
    )
    replica.begin(build_epoch(None, app, epoch=1, node_id=node_id, at=0))
    replica.turn()
    assert (replica.status.leader_id, replica.status.hosting) == ("n", False)
    source = frames.Source(client_id="c", device_id="d")
    replica.receive(frames.Forward(epoch=1, term=replica.status.term, source=source))
    for _ in range(10):
        replica.turn()
    assert replica.status.hosting
    assert await replica.runner.serve_one()
    replica.turn()
    session = replica.machine.session_of("c").session
    term = replica.status.term
    replica.receive(frames.Forward(epoch=1, term=term, source=source, session=session, serial=1))
    replica.turn()
    assert await replica.runner.serve_one()
    assert replica.machine.state == make_state(), "the handler has changed only the host's copy"
    replica.turn()
    assert replica.machine.state["rows"][0] == {"marks": [0, "seen"]}
