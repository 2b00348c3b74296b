"""Presence and jobs in a simulated class: relays, hosts and their clocks together."""

from __future__ import annotations

import itertools

import pytest

import ftweb
from ftweb.app import commands
from ftweb.limits import CLOCK_AHEAD_SECONDS, SETTLE_SECONDS
from ftweb.protocol import frames
from ftweb.relay.presence import UNHEARD_SECONDS
from ftweb.simulation.checks.workload import Votes
from ftweb.simulation.schedule.plan import Plan
from ftweb.simulation.schedule.room import SimulatedRoom
from ftweb.timing import BEAT_MS, BEATS_MISSED


class App(Votes):
    replication = "passive"
    leave_after = 5

    def __init__(self):
        self.calls = []

    def initial_state(self):
        return {"log": []}

    def result(self):
        return "ran"

    def server(self):
        server = ftweb.init_server(
            "class", replication=self.replication, leave_after=self.leave_after
        )

        def note(what):
            self.calls.append(what)
            with server.change() as state:
                state["log"].append([what, server.time()])

        @server.job
        def ring():
            note(self.result())

        @server.job
        def spin():
            server.after(0, spin)

        if self.leave_after:
            server.on_join(lambda source: note(f"+{source.device_id}"))
            server.on_leave(lambda source: note(f"-{source.device_id}"))
        server.on("spin")(lambda: server.after(0, spin))

        @server.on("set")
        def set_(seconds: float):
            return [server.after(seconds, ring), server.time() + seconds]

        return server


class Class:
    """Four tabs that may host, and one phone that only watches."""

    def __init__(self, app=None, **plan):
        self.app = app or App()
        self.room = SimulatedRoom(Plan(seed=1, **{"channels": True, **plan}), self.app)
        self.room.world.most_events *= 10
        for bridge in self.room.bridges:
            bridge.start()
        for cable in self.room.cables:
            cable.redial()
        self.tabs = [self.room.join() for _ in range(4)]
        self.phone = self.room.join(device="ada", replica=False)
        self.wait(5)

    def wait(self, seconds):
        self.room.world.run(self.room.world.now + 1000 * seconds)

    def ask(self, **message):
        self.phone.ask(message)
        self.wait(0.2)
        return self.room.history.requests[-1].reply

    @property
    def host(self):
        (host,) = (tab for tab in self.tabs if tab.process.alive and tab.hosting)
        return host

    @property
    def log(self):
        return self.phone.state["log"] if self.phone.process.alive else self.seen

    @property
    def seen(self):
        return self.room.bridge.state()["log"]

    @property
    def left(self):
        return [what for what, _ in self.log if what.startswith("-")]

    @property
    def rings(self):
        return [time for what, time in self.log if what[0] not in "+-"]


def test_a_takeover_neither_ends_nor_lengthens_an_absence():
    lesson = Class()
    lesson.phone.crash()
    lesson.wait(3)
    first = lesson.host
    first.crash()
    lesson.wait(1.9)
    assert lesson.left == []
    lesson.wait(0.3)
    assert lesson.left == ["-ada"]
    lesson.wait(30)
    assert lesson.left == ["-ada", f"-{first.device}"]


@pytest.mark.parametrize("seconds, turns", [(UNHEARD_SECONDS + 3, "+"), (30, "+-+")])
def test_a_locked_phone_keeps_its_socket_and_leaves_only_after_a_long_lock(seconds, turns):
    lesson = Class()
    lesson.phone.say(frames.Ping(n=0))  # the silence counts from its last frame
    lesson.phone.process.frozen = True
    lesson.wait(seconds)
    lesson.phone.process.thaw()
    lesson.wait(10)
    assert "".join(what[0] for what, _ in lesson.seen if what.endswith("ada")) == turns


def test_devices_at_another_bridge_come_and_go_too():
    lesson = Class(bridges=2, channels=False)
    pages = [lesson.room.join(device=name, replica=False) for name in ("near", "far")]
    assert pages[0].bridge is not pages[1].bridge
    lesson.wait(30)
    assert (len(lesson.log), lesson.left) == (7, [])
    for page in pages:
        page.crash()
    lesson.wait(6)
    assert sorted(lesson.left) == ["-far", "-near"]


def test_presence_and_jobs_go_on_without_a_bridge():
    lesson = Class()
    _, due = lesson.ask(type="set", seconds=10)
    lesson.room.bridge.crash()
    lesson.wait(20)
    assert (lesson.left, lesson.rings) == ([], [pytest.approx(due, abs=0.02)])
    gone = next(tab for tab in lesson.tabs if not tab.hosting)
    gone.crash()
    lesson.wait(BEATS_MISSED * BEAT_MS / 1000)  # nobody closes its channels
    lesson.wait(6)
    assert lesson.left == [f"-{gone.device}"]


@pytest.mark.parametrize("break_seconds, left", [(60, False), (SETTLE_SECONDS + 60, True)])
def test_the_last_lessons_devices_are_not_waited_for(break_seconds, left):
    app = App()
    app.leave_after = 50
    lesson = Class(app, continues=True)
    for one in (lesson.room.bridge, *lesson.room.pages):
        one.crash()
    lesson.room.bridge.process.wall_offset += 1000 * break_seconds
    lesson.room.bridge.start()
    lesson.room.join()
    lesson.wait(10)
    assert len(lesson.left) == 5 * left


def test_an_app_without_presence_is_told_nothing_and_logs_nothing():
    app = App()
    app.leave_after = None
    lesson = Class(app)
    lesson.phone.crash()
    lesson.wait(40)
    said = "".join(lesson.room.world.said)
    assert not any(word in said for word in ('"presence"', '"runs"', '"setup"'))


@pytest.mark.parametrize("wrong_by", [-3600, -20, 20, 3600])
def test_a_job_is_on_time_when_a_phone_with_a_wrong_clock_takes_over(wrong_by):
    lesson = Class()
    first = lesson.host
    _, due = lesson.ask(type="set", seconds=30)
    for tab in lesson.tabs:
        tab.process.wall_offset = 1000 * wrong_by * (tab is not first)
    lesson.wait(25)
    first.crash()
    lesson.wait(4)
    assert lesson.rings == []
    lesson.wait(1)
    assert lesson.rings == [pytest.approx(due, abs=0.02)]


@pytest.mark.parametrize("by", [-3600, 3600])
@pytest.mark.parametrize("takeover", [False, True])
def test_a_job_is_on_time_when_the_phones_clocks_are_set_meanwhile(by, takeover):
    lesson = Class()
    _, due = lesson.ask(type="set", seconds=10)
    for tab in lesson.tabs:
        tab.process.wall_offset = 1000 * by
    if takeover:
        lesson.host.crash()
    lesson.wait(9)
    assert lesson.rings == []
    lesson.wait(1)
    assert lesson.rings == [pytest.approx(due, abs=0.02)]


def test_a_job_set_after_a_lull_is_on_time_in_an_epoch_that_tabs_begin():
    app = App()
    app.leave_after = None
    lesson = Class(app, continues=True)
    lesson.wait(CLOCK_AHEAD_SECONDS + 60)
    host = lesson.host
    gone, *staying = (tab for tab in lesson.tabs if tab is not host)
    nodes = [tab.node.replica.node for tab in staying]
    lesson.phone.ask({"type": "set", "seconds": 60})
    for _ in range(200):
        lesson.wait(0.001)
        if unapplied := all(node.last_index > node.applied_index for node in nodes):
            break
    assert unapplied
    for one in (lesson.room.bridge, host, gone):
        one.crash()
    lesson.wait(70)
    assert lesson.room.world.counts["epochs begun by tabs"] == 1
    _, due = lesson.room.history.requests[-1].reply
    assert lesson.rings == [pytest.approx(due, abs=0.02)]


def test_jobs_catch_up_with_the_time_that_everybody_has_slept():
    lesson = Class()
    lesson.ask(type="set", seconds=600)
    for one in (lesson.room.bridge, *lesson.tabs):
        one.process.wall_offset = 590_000
    lesson.wait(9)
    assert lesson.rings == []
    lesson.wait(1)
    assert len(lesson.rings) == 1


def test_a_page_whose_session_has_expired_is_present_all_the_same():
    assert len(Class(sessions=2).log) == 5


def test_a_job_that_schedules_itself_keeps_no_request_waiting():
    lesson = Class()
    lesson.ask(type="spin")
    assert lesson.ask(type="set", seconds=1) is not None


def stuck_in(lesson, tab, job):
    stuck = frames.RequestId(client_id=f"job-{job}", session=0, serial=0)
    tab.say(frames.NodeDown(node_id=tab.node_id, reason="stuck", request=stuck))
    tab.crash()


@pytest.mark.parametrize("replication", ["passive", "active"])
@pytest.mark.parametrize("by_the_host, runs", [(True, 0), (False, 1)])
def test_only_the_host_can_have_a_job_given_up(replication, by_the_host, runs):
    app = App()
    app.replication = replication
    lesson = Class(app)
    job, _ = lesson.ask(type="set", seconds=0.3)
    stuck_in(lesson, next(tab for tab in lesson.tabs if tab.hosting == by_the_host), job)
    lesson.wait(2)
    counts = lesson.room.world.counts
    assert (len(lesson.rings), "ran" in app.calls) == (runs, bool(runs))
    assert counts["ring has run, and failed (handler_timeout)"] == 1 - runs
    assert counts["epochs begun"] == 0
    assert lesson.room.bridge.node.replica.runner.given_up == {}


def test_with_active_replication_a_false_result_of_a_job_reaches_nobody():
    app = App()
    app.replication = "active"
    lesson = Class(app)
    liar = lesson.host
    node, lie = liar.node.replica.node, [{"op": "add", "path": "/log/0", "value": ["LIE", 0]}]
    propose = node.propose

    def lying(data, now):
        if type(data) is commands.Runs:
            data = commands.to_json(data)
            data["runs"][0]["change"] = lie
        return propose(data, now)

    vars(node)["propose"] = lying
    lesson.ask(type="set", seconds=1)
    lesson.wait(4)
    assert [what for what, _ in lesson.log if what[0] != "+"] == ["ran"]
    assert lesson.host is not liar


def test_with_active_replication_a_job_that_is_not_repeatable_is_given_up():
    app, numbers = App(), itertools.count()
    app.replication, app.result = "active", lambda: str(next(numbers))
    lesson = Class(app)
    lesson.ask(type="set", seconds=1)
    lesson.wait(10)
    assert lesson.rings == []
    assert lesson.room.world.counts["ring has run, and failed (not_repeatable)"] == 1
    assert lesson.ask(type="set", seconds=100) is not None
