"""``ftweb simulate``: summary, JSON, replay, and reports of violations."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner

from ftweb.cli.commands import cli
from tests.simulation.planted.every import BUGS


def simulate(*arguments: str) -> Any:
    return CliRunner().invoke(cli, ["simulate", *arguments])


def test_it_prints_a_summary() -> None:
    done = simulate("--schedules", "4", "--seed", "1")
    assert done.exit_code == 0, done.output
    assert "4 schedules (seeds 1 to 4)" in done.stdout
    assert "violations            0   (95 %: at most 0.75 of all schedules)" in done.stdout
    said = re.search(r"acknowledged +(\d+) +\(requests; ([\d.]+) a schedule\)", done.stdout)
    assert said
    assert said[2] == f"{int(said[1]) / 4:.1f}"


@pytest.mark.release(part="variants")
def test_the_json_report_does_not_depend_on_the_number_of_jobs() -> None:
    reports = []
    for jobs in ("1", "2"):
        done = simulate("--schedules", "20", "--json", "--jobs", jobs)
        assert done.exit_code == 0, done.output
        reports.append(json.loads(done.stdout))
    for report in reports:
        for timing in ("seconds", "cpu_seconds", "schedules_per_cpu_second", "virtual_seconds"):
            del report[timing]
    assert reports[0] == reports[1]
    assert reports[0]["violations"] == []
    assert reports[0]["votes_acknowledged"] >= 50 * 15


def test_a_replay_is_the_same_every_time() -> None:
    one, other = simulate("--replay", "7"), simulate("--replay", "7")
    assert one.exit_code == 0
    assert one.stdout == other.stdout
    assert "trace digest" in one.stdout
    assert "bridge-1 starts, epoch 1" in one.stdout
    told = json.loads(simulate("--replay", "7", "--json").stdout)
    assert told["digest"] in one.stdout
    assert told["transcript"]


def test_a_violation_is_named_shrunk_and_replayed(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr("ftweb.simulation.schedule.shrink.BUDGET", 40)
    BUGS["repeated_requests_run_again"].plant(monkeypatch)
    done = simulate("--schedules", "12", "--seed", "0", "--jobs", "1", "--json")
    assert done.exit_code == 1
    report = json.loads(done.stdout)
    assert report["violations"][0]["invariant"] == "exactly once"
    smallest = tmp_path / "smallest.json"
    smallest.write_text(json.dumps(report["smallest"]), encoding="utf-8")
    again = simulate("--replay", str(smallest))
    assert again.exit_code == 1
    assert "violation             exactly once" in again.stdout


@pytest.mark.parametrize("what", ["nonsense", "{}", "[1"])
def test_a_bad_replay_file_is_a_usage_error(what: str, tmp_path: Path) -> None:
    path = tmp_path / "schedule.json"
    if what != "nonsense":
        path.write_text(what, encoding="utf-8")
    done = simulate("--replay", str(path))
    assert done.exit_code == 2
    assert "--replay" in done.output


def test_an_app_without_simulation_says_what_to_do(tmp_path: Path) -> None:
    (tmp_path / "app.py").write_text(
        "import ftweb\nserver = ftweb.init_server('a')\n"
        "@server.on_receive\ndef receive(message):\n    return 1\n",
        encoding="utf-8",
    )
    done = simulate("--app", str(tmp_path))
    assert done.exit_code == 1
    assert "@requests" in str(done.exception)


def test_a_run_that_acknowledges_nothing_fails(tmp_path: Path) -> None:
    (tmp_path / "app.py").write_text(
        "import ftweb\nserver = ftweb.init_server('a')\n"
        "@server.on_receive\ndef receive(message):\n    return message['x']\n",
        encoding="utf-8",
    )
    (tmp_path / "simulation.py").write_text(
        "from ftweb.simulation.checks.authors_app import requests\n"
        "@requests\ndef ask(person, draw):\n    return {}\n",
        encoding="utf-8",
    )
    done = simulate("--app", str(tmp_path), "--schedules", "2", "--jobs", "1")
    assert done.exit_code == 1
    assert "handler_failed" in done.stdout
    assert "receive raised KeyError: 'x'" in done.stdout
    assert "No request was acknowledged" in done.stderr


def test_a_bug_can_be_planted_from_the_command_line() -> None:
    """Runs in a separate process, to check the exit status."""
    done = subprocess.run(
        [
            *(sys.executable, "-m", "tests.simulation.planted", "applies_before_commit"),
            *("--schedules", "10", "--seed", "1", "--json"),
        ],
        cwd=Path(__file__).parents[2],
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 1, done.stderr
    found = json.loads(done.stdout)["violations"][0]["invariant"]
    assert found in BUGS["applies_before_commit"].caught_by


def test_a_campus_acknowledges_every_vote() -> None:
    done = simulate("--campus", "5", "20", "--json")
    assert done.exit_code == 0, done.output
    assert json.loads(done.stdout)["votes_acknowledged"] == 20


def test_a_campus_shows_a_planted_bug(monkeypatch: pytest.MonkeyPatch) -> None:
    BUGS["applies_before_commit"].plant(monkeypatch)
    done = simulate("--campus", "5", "20")
    assert done.exit_code == 1, done.output
    assert "commit needs a quorum" in done.stdout


def test_a_whole_class_is_replayed_and_goes_with_no_other_kind() -> None:
    report = json.loads(simulate("--whole-class", "--replay", "31", "--json").stdout)
    assert report["violation"] is None
    assert report["counts"]["laptop is unplugged"] == 1
    assert any("has won, at slowness" in line for line in report["transcript"])
    assert simulate("--whole-class", "--failover").exit_code == 2
