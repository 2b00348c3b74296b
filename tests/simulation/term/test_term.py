"""Whole terms. ``ftweb simulate --terms`` runs as many as you like."""

from __future__ import annotations

import json
import os
import subprocess
import sys

import pytest
from click.testing import CliRunner

from ftweb.cli.commands import cli
from ftweb.simulation.schedule.runner import Totals
from ftweb.simulation.term.run import run_terms, story_of
from tests.simulation.planted.terms import rule_of_1_1


def sound(seeds: range) -> Totals:
    totals = run_terms(seeds)
    for result in totals.violations:
        pytest.fail(f"seed {result.seed}:\n{story_of(result.seed)}")
    return totals


def test_a_dozen_terms_have_everything_happen_and_break_no_promise() -> None:
    expected = {
        "on_quorum_loss is wait",
        "on_quorum_loss is continue",
        "a lesson ends: mid-vote",
        "a lesson ends: other finishes",
        "a return in mid-lesson",
        "an hour has passed",
        "an order for the door",
        "laptop is linked again",
        "laptop has a wrong clock",
        "laptop gets a new version of the app",
        "laptop is replaced, by backup and restore",
        "laptop meets its twin",
        "a choice is left open",
        "laptop is chosen",
        "requests replayed",
        "data set aside",
    }
    assert not expected - set(sound(range(12)).counts)


@pytest.mark.parametrize(
    "seed", [32, 145, 283], ids=["one starts alone", "an upgrade", "an old backup on a new disk"]
)
def test_three_laptops_that_wait_are_a_site(seed: int) -> None:
    assert sound(range(seed, seed + 1)).counts["on_quorum_loss is wait"] == 1


@pytest.mark.parametrize("first", range(12, 424, 50))
@pytest.mark.release(part="schedules")
def test_more_terms(first: int) -> None:
    sound(range(first, first + 50))


def test_a_seed_gives_the_same_term_in_another_process() -> None:
    done = subprocess.run(
        [sys.executable, "-m", "ftweb", "simulate", "--terms", "--schedules", "2", "--json"],
        env=os.environ | {"PYTHONHASHSEED": "7", "TZ": "Pacific/Auckland"},
        capture_output=True,
        check=True,
    )
    assert json.loads(done.stdout)["digest"] == run_terms(range(1, 3)).digest


def test_the_command_tells_the_story_of_a_violation(monkeypatch: pytest.MonkeyPatch) -> None:
    rule_of_1_1(monkeypatch)
    summary = CliRunner().invoke(cli, "simulate --terms --schedules 1 --seed 5")
    assert summary.exit_code == 1
    assert "day 0, 0:00: laptop-A starts" in summary.stdout
    replayed = CliRunner().invoke(cli, summary.stdout.rpartition("All of it: ftweb ")[2])
    assert replayed.exit_code == 1
    assert "VIOLATION settled is final" in replayed.stdout


@pytest.mark.parametrize("more", ["--timed", "--app .", "--campus 3 3", "--replay plan.json"])
def test_the_command_refuses_what_a_term_cannot_do(more: str) -> None:
    result = CliRunner().invoke(cli, f"simulate --terms {more}")
    assert result.exit_code == 2
    assert "--terms" in result.stderr
