"""An author's own app under simulation: handlers, requests, invariants."""

from __future__ import annotations

import textwrap
from collections.abc import Callable
from pathlib import Path

import pytest

from ftweb.errors import AppLoadError
from ftweb.simulation.checks.authors_app import AuthorsApp
from ftweb.simulation.schedule.runner import run_many

GOOD = """
    import ftweb
    server = ftweb.init_server("polls", state={"ballots": {}})

    @server.on_receive
    def receive(message, source):
        with server.change() as state:
            state["ballots"][source.device_id] = message["choice"]
            return len(state["ballots"])
"""

FORGETFUL = """
    import ftweb
    server = ftweb.init_server("polls", state={"ballots": {}, "total": 0})
    total = 0

    @server.on_receive
    def receive(message, source):
        global total
        total += 1
        with server.change() as state:
            state["ballots"][source.device_id] = message["choice"]
            state["total"] = total
"""

SIMULATION = """
    from ftweb.simulation.checks.authors_app import invariant, requests

    @requests
    def ask(person, draw):
        if person.state is None:
            return None
        return {"choice": draw.choice(["yes", "no"])}

    @invariant
    def choices_are_choices(state):
        assert set(state["ballots"].values()) <= {"yes", "no"}

    @invariant
    def no_vote_is_lost(state, history):
        for request in history:
            if request.acknowledged:
                assert request.device in state["ballots"], request.device

    @invariant
    def nothing_is_forgotten(state, history):
        if "total" in state:
            assert state["total"] >= sum(request.acknowledged for request in history)
"""


@pytest.fixture
def make_app(tmp_path: Path) -> Callable[..., Path]:
    def make(app: str, simulation: str = SIMULATION, where: str = "simulation.py") -> Path:
        (tmp_path / "app.py").write_text(textwrap.dedent(app), encoding="utf-8")
        path = tmp_path / where
        path.parent.mkdir(exist_ok=True)
        path.write_text(textwrap.dedent(simulation), encoding="utf-8")
        return tmp_path

    return make


@pytest.mark.parametrize("where", ["simulation.py", "tests/test_app.py"])
def test_a_good_app_has_no_violations(make_app: Callable[..., Path], where: str) -> None:
    summary = run_many(range(5), app_dir=make_app(GOOD, where=where))
    assert [str(found.violation) for found in summary.violations] == []
    assert summary.votes > 100


def test_an_app_that_keeps_something_outside_of_its_state_is_found(
    make_app: Callable[..., Path],
) -> None:
    summary = run_many(range(12), app_dir=make_app(FORGETFUL))
    assert summary.violations
    violation = summary.violations[0].violation
    assert violation is not None
    assert violation.invariant == "nothing_is_forgotten"


def test_an_invariant_is_checked_after_every_change(make_app: Callable[..., Path]) -> None:
    never = SIMULATION.replace('<= {"yes", "no"}', '<= {"yes"}')
    summary = run_many(range(1), app_dir=make_app(GOOD, never))
    violation = summary.violations[0].violation
    assert violation is not None
    assert violation.invariant == "choices_are_choices"
    assert summary.votes < 20


def test_an_app_may_repeat_a_broadcast(make_app: Callable[..., Path]) -> None:
    chatty = GOOD.replace("return len(", 'server.broadcast("voted")\n            return len(')
    summary = run_many(range(5), app_dir=make_app(chatty))
    assert [str(found.violation) for found in summary.violations] == []


def test_a_simulation_needs_a_requests_function(make_app: Callable[..., Path]) -> None:
    with pytest.raises(AppLoadError, match="@requests"):
        AuthorsApp(make_app(GOOD, SIMULATION.replace("@requests", "")))


def test_errors_in_the_simulation_are_reported(make_app: Callable[..., Path]) -> None:
    with pytest.raises(AppLoadError, match=r"simulation\.py: ZeroDivisionError"):
        AuthorsApp(make_app(GOOD, "import ftweb.simulation\n1 / 0"))


def test_a_mistake_in_the_simulation_names_function_file_and_line(
    make_app: Callable[..., Path],
) -> None:
    wrong = SIMULATION.replace('set(state["ballots"].values())', 'set(state["votes"])')
    (found,) = run_many(range(1), app_dir=make_app(GOOD, wrong)).violations
    line = wrong.splitlines().index('        assert set(state["votes"]) <= {"yes", "no"}') + 1
    assert str(found.violation) == (
        f"choices_are_choices: it raised KeyError: 'votes' (simulation.py:{line})"
    )
    wrong = SIMULATION.replace("person.state", "person.stat")
    (found,) = run_many(range(1), app_dir=make_app(GOOD, wrong)).violations
    assert "ask: it raised AttributeError: 'Person' object has no" in str(found.violation)


def test_error_replies_are_counted_with_an_example(make_app: Callable[..., Path]) -> None:
    choosy = GOOD.replace(
        "with server.change()",
        'if message["choice"] == "no": raise KeyError("no")\n        with server.change()',
    )
    summary = run_many(range(3), app_dir=make_app(choosy))
    assert [str(found.violation) for found in summary.violations] == []
    assert summary.votes
    assert summary.errors["handler_failed"] > 10
    seed, example = summary.examples["handler_failed"]
    assert seed == 0
    assert "receive raised KeyError: 'no'" in example


VOTING = Path(__file__).parents[3] / "examples" / "voting"


def test_the_voting_apps_invariants_hold() -> None:
    summary = run_many(range(1, 23), app_dir=VOTING)
    assert [str(found.violation) for found in summary.violations] == []
    assert summary.votes >= 22 * 30
    assert summary.with_host_change >= 10


@pytest.mark.parametrize(
    "line, broken, invariant",
    [
        (
            "ballots.cast(poll, key,",
            'key in poll["_of"] or ballots.cast(poll, key,',
            "the_last_ballot_counts",
        ),
        (
            "ballots.cast(poll, key,",
            'ballots.cast(poll, f"x{key}",',
            "every_ballot_was_cast",
        ),
        (
            'update(server, state, before, status="closed", _interrupted=True)',
            "pass",
            "only_the_current_poll_is_open",
        ),
        (
            "None)\n            note_reveal(state, poll_id)\n            scores.publish(state)",
            "None)\n            note_reveal(state, poll_id)",
            "points_follow_from_the_ballots",
        ),
    ],
)
@pytest.mark.release(part="planted")
def test_a_broken_example_is_found(line: str, broken: str, invariant: str, tmp_path: Path) -> None:
    sources = {path.relative_to(VOTING): path.read_text("utf-8") for path in VOTING.rglob("*.py")}
    assert any(line in text for text in sources.values())
    for name, text in sources.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text.replace(line, broken), encoding="utf-8")
    summary = run_many(range(1, 21), app_dir=tmp_path)
    found = {result.violation.invariant for result in summary.violations if result.violation}
    assert invariant in found


TIMED = """
    import ftweb
    server = ftweb.init_server("polls", state={"ballots": {}, "ticks": 0}, version=2)
    server.upgrade(2)(lambda state: None)

    @server.job
    def expire(device):
        with server.change() as state:
            state["ballots"].pop(device, None)

    @server.every(0.05)
    def tick():
        with server.change() as state:
            state["ticks"] += 1

    @server.on_receive
    def receive(message, source):
        server.after(600, expire, device=source.device_id)
        with server.change() as state:
            state["ballots"][source.device_id] = message["choice"]
"""


def test_an_apps_distant_jobs_run_before_the_end_and_a_fast_timer_does_no_harm(make_app):
    summary = run_many(range(3), app_dir=make_app(TIMED))
    assert [result.violation.invariant for result in summary.violations] == ["no_vote_is_lost"] * 3
    assert summary.counts["expire has run"] > 100
