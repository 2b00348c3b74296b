"""``replication="active"`` in a simulated class with a planted liar."""

from __future__ import annotations

import itertools
from collections.abc import Callable
from typing import Any, Literal

import msgspec
import pytest

from ftweb.app import Server, commands
from ftweb.protocol import codec
from ftweb.raft import Configuration, snapshot
from ftweb.relay.inflight import POISONOUS
from ftweb.simulation.actors.page import SimulatedPage
from ftweb.simulation.checks.history import Request
from ftweb.simulation.checks.invariants import Checks
from ftweb.simulation.checks.workload import Votes
from ftweb.simulation.schedule.plan import Plan, draw_cut_off, draw_plan
from ftweb.simulation.schedule.room import SimulatedRoom
from ftweb.simulation.schedule.run import run
from tests.relay.overhear import overhear

STUFFED = {"change": [{"op": "add", "path": "/votes/LIE", "value": 1}]}


class Active(Votes):
    """Also answers ``{"type": "pick"}``, with a value that may differ between replicas."""

    replication: Literal["passive", "active"] = "active"

    def pick(self, server: Server) -> Any:
        return server.random.random()

    def server(self) -> Server:
        server = super().server()
        server.replication = self.replication
        server.on("pick")(lambda: self.pick(server))
        return server


class Class:
    """A bridge, four tabs, and a voter that records all that it receives."""

    def __init__(self, app: Active | None = None) -> None:
        self.room = SimulatedRoom(Plan(seed=1, channels=True), app or Active())
        self.bridge = self.room.bridge
        self.bridge.start()
        self.tabs = [self.room.join() for _ in range(4)]
        self.voter = self.room.join(replica=False)
        self._heard = overhear(self.voter)
        self.wait(5)
        self.first = self.host
        assert self.first.node is not None
        self.replica = self.first.node.replica
        assert self.vote("a").reply == 1

    @property
    def host(self) -> SimulatedPage:
        (host,) = (tab for tab in self.tabs if tab.hosting)
        return host

    @property
    def heard(self) -> str:
        return "".join(self._heard)

    @property
    def overruled(self) -> int:
        return self.room.world.counts["epochs begun"]

    def wait(self, seconds: float) -> None:
        self.room.world.run(self.room.world.now + 1000 * seconds)

    def ask(self, message: Any, seconds: float = 2) -> Request:
        self.voter.ask(message)
        self.wait(seconds)
        return self.room.history.requests[-1]

    def vote(self, name: str, seconds: float = 2) -> Request:
        return self.ask({"do": "vote", "id": name, "choice": "yes"}, seconds)

    def lie(self, lie: dict[str, Any]) -> None:
        """The first host writes this into each request's entry."""
        propose = self.replica.node.propose
        vars(self.replica.node)["propose"] = lambda data, now: propose(
            commands.to_json(data) | lie if isinstance(data, commands.Request) else data, now
        )

    def goes_on(self) -> None:
        assert self.vote("c").reply == 3
        assert self.voter.state["votes"] == {"a": 1, "b": 1, "c": 1}
        assert "LIE" not in self.heard
        assert self.host is not self.first


def test_with_passive_replication_the_lie_reaches_the_pages() -> None:
    app = Active()
    app.replication = "passive"
    lesson = Class(app)
    lesson.lie(STUFFED)
    lesson.vote("b")
    assert "LIE" in lesson.heard


def failure(error: Any, **more: Any) -> dict[str, Any]:
    return {"change": [], "reply": None, "error": error, **more}


@pytest.mark.parametrize(
    "lie",
    [
        STUFFED,
        {"reply": "LIE"},
        {"reply": "LIE", "early": True},
        {"outbox": [{"to": None, "payload": "LIE"}]},
        failure({"code": "closed", "message": "LIE"}),
        failure({"code": "closed", "message": "LIE"}, replay=True),
        failure(msgspec.to_builtins(POISONOUS)),
    ],
)
def test_a_liar_is_deposed_and_the_vote_counts(lie: dict[str, Any]) -> None:
    lesson = Class()
    lesson.lie(lie)
    assert lesson.vote("b").reply == 2
    lesson.goes_on()
    assert lesson.overruled == 1


def test_a_liar_who_is_the_only_voter_commits_in_vain() -> None:
    lesson = Class()
    node = lesson.replica.node
    others = tuple(one for one in node.configuration.members if one != node.id)
    assert node._leadership is not None
    node._leadership.change(Configuration(voters=(node.id,), learners=others))
    lesson.lie(STUFFED)
    assert lesson.vote("b").reply == 2
    lesson.goes_on()


def test_the_bridge_takes_no_snapshot(monkeypatch: pytest.MonkeyPatch) -> None:
    lesson = Class()
    node, forged = lesson.replica.node, lesson.replica.machine.copy()
    forged.state["votes"]["LIE"] = 1
    whole = snapshot.build(
        last_index=node.last_index + 1,
        last_term=node.term,
        configuration=node.configuration,
        data=forged.snapshot(),
    )
    monkeypatch.setattr(Checks, "check_restore", lambda self, node, machine: None)  # tabs take it
    for to in sorted(set(node.configuration.members) - {node.id}):
        chunk = snapshot.Sending(whole).chunk(
            sender=node.id, to=to, term=node.term, size=len(whole.data), now=0.0
        )
        lesson.first.say(codec.encode_message(chunk, epoch=lesson.replica.epoch))
    lesson.vote("b")
    lesson.goes_on()


def test_without_the_bridge_a_liar_finds_no_majority() -> None:
    lesson = Class()
    lesson.bridge.crash()
    lesson.wait(5)
    assert lesson.host is lesson.first
    lesson.lie(STUFFED)
    assert lesson.vote("b", 6).reply == 2
    lesson.bridge.start()
    lesson.wait(20)
    assert lesson.vote("c").reply == 3
    assert "LIE" not in lesson.heard


def picking(pick: Callable[[Server], Any]) -> Active:
    app = Active()
    vars(app)["pick"] = pick
    return app


def test_the_seed_makes_random_numbers_repeatable() -> None:
    lesson = Class()
    assert lesson.ask({"type": "pick"}).acknowledged
    assert not lesson.overruled


def test_a_handler_that_is_not_repeatable_is_named(caplog: pytest.LogCaptureFixture) -> None:
    numbers = itertools.count()
    lesson = Class(picking(lambda server: next(numbers)))
    for _ in range(3):  # until every tab has been blamed
        error = lesson.ask({"type": "pick"}, 4).error
        assert error is not None
        assert error.code == "not_repeatable"
    assert "(type 'pick'): its reply" in caplog.text
    assert "server.random" in caplog.text
    assert lesson.vote("b").reply == 2


def test_tabs_that_disagree_with_host_and_bridge_do_not_stall_the_class() -> None:
    agreeing: list[Server] = []
    lesson = Class(picking(lambda server: server in agreeing))
    for replica in (lesson.replica, lesson.bridge.node.replica):
        assert replica.checker is not None
        agreeing.append(replica.checker._server)
    assert lesson.ask({"type": "pick"}, 6).answered
    assert lesson.vote("b").reply == 2


def test_a_timeout_that_the_bridge_has_ordered_is_accepted() -> None:
    lesson = Class()
    lesson.first.process.freeze()
    vote = lesson.vote("b", 0.1)
    inflight = lesson.bridge.relay._requests.inflight
    inflight.stuck(inflight.unanswered[0], lesson.first.node_id)
    lesson.first.crash()
    lesson.wait(3)
    assert (vote.error, lesson.overruled) == (POISONOUS, 0)


@pytest.mark.parametrize("plan", [*map(draw_plan, range(1, 9)), *map(draw_cut_off, (1, 2))])
def test_honest_tabs_survive_faults_and_never_disagree(
    plan: Plan, caplog: pytest.LogCaptureFixture
) -> None:
    assert run(plan, app=Active()).violation is None
    assert "app's code" not in caplog.text
