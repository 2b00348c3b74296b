"""The audit of the voting app under faults, and of what phones did while the bridge was away."""

from dataclasses import replace
from functools import cache

import pytest

from ftweb.audit.trail import FETCH_SECONDS
from ftweb.simulation.schedule.room import SimulatedRoom
from tests.examples.liars import LIES, change_a_ballot, load_liar
from tests.simulation.audited import Audit, Imports, VotingApp, run_honest_schedule
from tests.simulation.stage import CLASS, Stage

ROUTE_WITH_A_HOLE = 7400062

QUESTION = {"type": "create_poll", "kind": "single", "question": "Which?", "options": ["a", "b"]}


@pytest.fixture(scope="module")
def app():
    return VotingApp()


@pytest.mark.parametrize("seed", [*range(10), ROUTE_WITH_A_HOLE])
def test_an_honest_schedule_gives_no_alarm(app, seed):
    audits, _ = run_honest_schedule(seed, app)
    for audit in audits:
        assert audit.verdicts
        assert set(audit.verdicts) <= {"checked", "missed"}


@cache
class PhonesThatLie(VotingApp):
    """Every tab has the altered handlers. They show only when somebody votes."""

    def __init__(self, lie):
        super().__init__()
        self._liars = Imports(lambda: load_liar(lie))
        self.server = self._liars.take if lie else self.honest.take

    def start_over(self):
        super().start_over()
        self._liars.used = 0

    def request(self, person, draw):
        return {"type": "clock"}

    probe = request

    def watch(self, state):
        pass

    def judge(self, state, history):
        pass


class AuditedStage(Stage):
    """The teacher's page and five phones, which compact their logs all the time."""

    def __init__(self, lie, **options):
        small = {"compact_entries": 5, "trailing_entries": 2}
        plan = replace(CLASS, tabs=6, local=1, **small | options)
        (app := PhonesThatLie(lie)).start_over()
        SimulatedRoom.__init__(self, plan, app)
        self.audit = Audit(self, self.bridge)

    def until(self, what, holds, within=15_000.0):
        assert self.world.run(self.world.now + within, enough=holds), what

    def send(self, page, message):
        page.ask(message)
        self.until("it is answered", lambda: not page.pending, within=60_000)

    def begin_lesson(self):
        (teacher,) = [page for page in self.pages if page.presenter]
        self.phones = [page for page in self.pages if not page.presenter]
        self.send(teacher, QUESTION)
        for number, phone in enumerate(self.phones):
            self.send(phone, {"type": "set_name", "name": f"Student {'ABCDE'[number]}"})
        self.pause(3_000)
        assert self.read_verdict() == "checked"
        teacher.crash()

    def let_phones_vote(self):
        for phone in 3 * [page for page in self.phones if page.process.alive]:
            self.send(phone, {"type": "vote", "poll_id": "p1", "choice": "1"})

    def read_verdict(self):
        self.until("all is checked", self.audit.is_done, within=3_000 * FETCH_SECONDS)
        return self.audit.ledger.list_verdicts()["r1"]

    def await_return(self):
        self.until("it has the votes", lambda: self.count_ballots() > 0, within=60_000)

    def count_ballots(self):
        return len((self.bridge.state() or {"polls": {}})["polls"].get("p1", {}).get("_of", ()))


def kill_the_laptop(stage):
    stage.bridge.crash()
    stage.let_phones_vote()
    stage.bridge.start()


def kill_it_with_most_voters(stage):
    """The phones that are left begin an epoch of their own."""
    voters = stage.bridge.node.replica.status.voters
    for phone in [page for page in stage.phones if page.node_id in voters][:2]:
        phone.crash()
    epoch = stage.epoch
    stage.bridge.crash()
    stage.let_phones_vote()
    assert stage.host().epoch != epoch
    stage.bridge.start()


def cut_the_laptop_off(stage):
    """It begins an epoch, which it then gives up."""
    stage.cut_bridge_off()
    stage.let_phones_vote()
    stage.unite()


def cut_it_off_and_restart_it(stage):
    """It has forgotten the epoch in which the phones went on."""
    stage.cut_bridge_off()
    stage.let_phones_vote()
    stage.bridge.crash()
    stage.bridge.start()
    stage.unite()


def restart_it_twice_out_of_reach(stage):
    stage.cut_bridge_off()
    stage.let_phones_vote()
    for _ in range(2):
        before = stage.epoch
        stage.bridge.crash()
        stage.bridge.start()
        stage.pause(20_000)
        assert stage.epoch != before
    stage.unite()


RESTARTS = (cut_it_off_and_restart_it, restart_it_twice_out_of_reach)
ABSENCES = (kill_the_laptop, kill_it_with_most_voters, cut_the_laptop_off)


def play(lie, absence, **options):
    """Return the ledger after a lesson in which phones have voted without the bridge."""
    stage = AuditedStage(lie, **options)

    def script(stage):
        stage.begin_lesson()
        absence(stage)
        stage.await_return()
        stage.read_verdict()

    assert stage.play(script) is None
    return stage.audit


@pytest.mark.parametrize("absence", ABSENCES + RESTARTS)
def test_what_honest_phones_did_meanwhile_is_checked(absence):
    audit = play(None, absence)
    assert audit.fetches
    assert set(audit.verdicts) == {"checked"}


@pytest.mark.parametrize("absence", ABSENCES)
@pytest.mark.parametrize("lie", LIES)
def test_a_lie_while_the_bridge_is_away_is_found(lie, absence):
    ledger = play(lie, absence).ledger
    assert ledger.list_verdicts() == {"r1": "differing"}
    assert set(ledger.difference.signed.state["polls"]["p1"]["_of"].values()) == {"1"}
    assert len(ledger.barred) == 1


def test_a_lie_is_not_taken_for_checked_after_a_restart():
    ledger = play(change_a_ballot, cut_it_off_and_restart_it).ledger
    assert ledger.list_verdicts() == {"r1": "missed"}


def test_a_lie_is_found_in_entries_that_the_leader_still_has():
    audit = play(change_a_ballot, kill_the_laptop, compact_entries=1_000)
    assert not audit.fetches
    assert audit.ledger.list_verdicts() == {"r1": "differing"}


@pytest.mark.parametrize("lie", [None, change_a_ballot])
def test_a_state_without_its_entries_is_not_checked(lie, monkeypatch):
    monkeypatch.setattr("ftweb.replica.retained_log.REMEMBERED_CHARS", 0)
    ledger = play(lie, kill_the_laptop).ledger
    assert ledger.list_verdicts() == {"r1": "missed"}
    assert ledger.difference is None
