"""The commands' help texts and usage errors."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

import ftweb as package
from ftweb.cli.commands import cli

ROOT = Path(__file__).parents[2]


def test_version(ftweb: Any) -> None:
    done = ftweb("--version")
    assert (done.returncode, done.stdout) == (0, f"ftweb {package.__version__}\n")


def test_the_list_of_commands() -> None:
    wanted = "audit backup bridge browse check continue database dev doctor keep new open rescue"
    assert " ".join(sorted(cli.commands)) == f"{wanted} restore run simulate types"


def test_without_arguments_it_says_what_to_do_first(ftweb: Any) -> None:
    done = ftweb()
    assert (done.returncode, done.stderr) == (0, "")
    vote, write, more = (line.partition(":")[2].split() for line in done.stdout.splitlines())
    assert vote == ["ftweb", "run", "voting"]
    assert write == ["ftweb", "new", "my_app"]
    assert more == ["ftweb", "--help"]


@pytest.mark.parametrize("argument", ["--help", "-h"])
def test_help(ftweb: Any, argument: str) -> None:
    done = ftweb(argument)
    assert done.returncode == 0
    assert "ftweb run voting" in done.stdout
    assert "Run a web app" in done.stdout
    assert done.stderr == ""


@pytest.mark.parametrize(
    "command,words",
    [
        ("run", ["APP_DIR", "--name", "--host", "--port", "8765", "--data", "--no-browser",
                 "--no-mdns", "--json", "BROWSER=none", "presenter_token"]),
        ("browse", ["--timeout", "3.0", "--json", "epoch", "addresses"]),
    ],
)  # fmt: skip
def test_command_help_lists_options_and_examples(
    ftweb: Any, command: str, words: list[str]
) -> None:
    done = ftweb(command, "--help")
    assert done.returncode == 0
    for word in words:
        assert word in done.stdout
    assert "Examples:" in done.stdout


@pytest.mark.parametrize(
    "arguments,said",
    [
        (("run",), "Missing argument 'APP_DIR'"),
        (("run", "app", "--port", "many"), "--port"),
        (("run", "app", "--port", "65536"), "65536"),
        (("run", "app", "--colour"), "--colour"),
        (("run", "app", "again"), "again"),
        (("browse", "--timeout", "0"), "--timeout"),
        (("dance",), "dance"),
        (("--dance",), "--dance"),
    ],
)
def test_a_usage_error_takes_one_line(ftweb: Any, arguments: tuple[str, ...], said: str) -> None:
    done = ftweb(*arguments)
    assert done.returncode == 2
    assert done.stdout == ""
    assert len(done.stderr.splitlines()) == 1
    assert done.stderr.startswith("error: ")
    assert said in done.stderr
    assert "--help" in done.stderr


def test_the_documentation_matches_the_help() -> None:
    script = ROOT / "scripts" / "generate_cli_docs.py"
    check = subprocess.run(
        [sys.executable, script, "--check"], capture_output=True, text=True, check=False
    )
    assert check.returncode == 0, check.stdout + check.stderr
