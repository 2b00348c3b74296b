"""A state is typed for programs that ask for it, and for no others. Runs the real mypy."""

import os
import re
import subprocess
import sys

import pytest

import ftweb
from ftweb.testing import play
from tests.versions.releases import ROOT, unpack_app

START = """\
from typing import Any, TypedDict, assert_type

import ftweb

class State(TypedDict):
    ballots: dict[str, str]

START: State = {"ballots": {}}
"""

TYPED = """
server = ftweb.init_server("vote", state=START).typed_as(State)

def count(typed: ftweb.TypedServer[State]) -> int:
    return len(typed.get_state()["ballots"])

def get_name(bare: ftweb.Server) -> str:
    return bare.name

@server.on("vote")
def vote(source: ftweb.Source, choice: str) -> str:
    with server.change() as state:
        assert_type(state, State)
        state["ballots"][source.device_id] = choice
    return f"{get_name(server)}: {count(server)}"

def go_wrong() -> None:
    with server.change() as state:
        state["balots"]["ada"] = "A"  # fails
        state["ballots"]["ada"] = 1  # fails
    print(server.get_state()["balots"])  # fails
    print(server.initial_state["balots"])  # fails
    server.commit_state({"balots": {}})  # fails
"""

LOOSE = """
server = ftweb.init_server("vote", state=START)
plain = ftweb.init_server("vote", state={"ballots": {}})
direct: ftweb.Server = ftweb.Server("vote", state=START)

class OwnServer(ftweb.Server):
    def get_state(self) -> dict[str, int]:
        return {}

def take(state: dict[str, Any]) -> None: ...

def use_loosely(given: object) -> None:
    with server.change() as state:
        state["extra"] = 1
        del state["ballots"]
        take(state)
    assert_type(plain.get_state(), Any)
    direct.commit_state([])
    if isinstance(given, ftweb.Server):
        take(given.get_state())
"""


@pytest.fixture(scope="module")
def find_errors(tmp_path_factory):
    """Return a function that gives the line and code of each error in a folder's ``app.py``."""
    cache = tmp_path_factory.mktemp("mypy")

    def run_mypy(folder):
        options = ["--strict", "--follow-imports", "silent", "--cache-dir", cache]
        done = subprocess.run(
            [sys.executable, "-m", "mypy", *options, "app.py"],
            cwd=folder,
            env=os.environ | {"MYPYPATH": str(ROOT)},
            capture_output=True,
            text=True,
            check=False,
        )
        assert re.search(r"^(Success|Found .*checked)", done.stdout, re.M), done
        found = re.findall(r"^app.py:(\d+): error: .*\[(\S+)\]$", done.stdout, re.M)
        return [(int(line), code) for line, code in found]

    return run_mypy


def test_a_wrong_key_or_value_fails_if_the_type_is_named(tmp_path, find_errors):
    (tmp_path / "app.py").write_text(START + TYPED, "utf-8")
    lines = enumerate((START + TYPED).splitlines(), 1)
    marked = {number for number, line in lines if line.endswith("# fails")}
    assert {line for line, _ in find_errors(tmp_path)} == marked


def test_a_program_that_names_no_type_may_use_its_state_loosely(tmp_path, find_errors):
    (tmp_path / "app.py").write_text(START + LOOSE, "utf-8")
    assert find_errors(tmp_path) == []


@pytest.mark.parametrize("app,errors", [("hands-up", 3), ("quiz", 0), ("sketch", 0), ("voting", 0)])
def test_an_app_of_the_baseline_has_only_the_errors_that_it_had(find_errors, app, errors):
    assert len(find_errors(unpack_app(app))) == errors


def test_a_typed_app_runs(tmp_path):
    (tmp_path / "app.py").write_text(START + TYPED, "utf-8")
    with play(tmp_path) as room:
        assert room.join("ada").send({"type": "vote", "choice": "A"}) == "vote: 1"
    server = ftweb.init_server("vote")
    assert server.typed_as(dict) is server
