"""``ftweb new``: a small app that works, under its own name."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from ftweb.bridge.base.bundle import make_bundle
from ftweb.cli.builtin import built_in_apps
from ftweb.cli.new import create_app


def test_it_can_be_run_and_its_handlers_pass_their_test(ftweb: Any) -> None:
    done = ftweb("new", "Fragen à gogo")
    assert done.returncode == 0
    assert "ftweb dev 'Fragen à gogo' " in done.stdout
    facts = json.loads(ftweb("check", "Fragen à gogo", "--json").stdout)
    assert (facts["name"], facts["simulation"]) == ("Fragen à gogo", True)
    assert facts["on_quorum_loss"] == "continue"
    command = [sys.executable, "-m", "pytest", "-k", "first_come", "-p", "no:cacheprovider"]
    tested = subprocess.run(
        [*command, "--disable-warnings", "-q"],
        cwd=ftweb.home / "Fragen à gogo",
        capture_output=True,
        text=True,
        env={key: value for key, value in os.environ.items() if not key.startswith("PYTEST")},
    )
    assert tested.returncode == 0, tested.stdout
    assert "1 passed" in tested.stdout


def test_with_typescript_only_the_pages_differ(ftweb: Any) -> None:
    for template in ("hands-up", "typescript"):
        assert ftweb("new", f"{template}/hands", "--template", template).returncode == 0
    plain, typed = (ftweb.home / template / "hands" for template in ("hands-up", "typescript"))
    for name in ("app.py", "simulation.py", "tests/test_app.py"):
        assert (plain / name).read_bytes() == (typed / name).read_bytes()


def test_a_new_site_with_a_database_waits_for_a_quorum(ftweb: Any) -> None:
    assert ftweb("new", "site", "--template", "flask").returncode == 0
    assert 'on_quorum_loss="wait"' in (ftweb.home / "site" / "app.py").read_text("utf-8")


@pytest.mark.parametrize("template", sorted(built_in_apps().keys() - {"flask"}))
def test_every_other_template_goes_on_without_sleeping_phones_and_says_why(template: str) -> None:
    code = "".join(path.read_text("utf-8") for path in built_in_apps()[template].glob("*.py"))
    assert 'on_quorum_loss="continue"' in code
    assert '# "continue": phones that sleep' in code


def test_the_server_is_named_in_whichever_module_makes_it(ftweb: Any) -> None:
    assert ftweb("new", "mine", "--template", "voting").returncode == 0
    source = (ftweb.home / "mine" / "initial.py").read_text("utf-8")
    assert 'init_server("mine",' in "".join(source.split())


@pytest.mark.parametrize("template", sorted(built_in_apps()))
def test_phones_get_the_template_and_new_modules_but_nothing_else(
    tmp_path: Path, template: str
) -> None:
    create_app(app := tmp_path / "mine", template)
    added = {"rules/cards.py": True, "pages/logo.png": True, "9a.csv": False, "old/marks": False}
    added |= {"pages/9a.csv": False, "static/9a.csv": False}
    for name in added:
        (app / name).parent.mkdir(exist_ok=True)
        (app / name).write_text("Ada")
    original = set(make_bundle(built_in_apps()[template]).selection.sent)
    assert "only:" in (app / "part-of-app.txt").read_text().split()
    wanted = original | {name for name in added if added[name]}
    assert set(make_bundle(app).selection.sent) == wanted


def test_it_never_overwrites_files(ftweb: Any) -> None:
    (ftweb.home / "mine").mkdir()
    (ftweb.home / "mine" / "thesis.txt").write_text("all of it")
    done = ftweb("new", "mine")
    assert done.returncode == 2
    assert "not empty" in done.stderr
    assert [path.name for path in (ftweb.home / "mine").iterdir()] == ["thesis.txt"]
    (ftweb.home / "empty").mkdir()
    assert ftweb("new", "empty").returncode == 0


def test_any_built_in_app_can_be_the_template(ftweb: Any) -> None:
    assert ftweb("new", "poll", "--template", "voting").returncode == 0
    assert json.loads(ftweb("check", "poll", "--json").stdout)["name"] == "poll"
    for name in ("pages/built/presenter.js", "pages/built/LICENSES.txt", "web/package.json"):
        assert (ftweb.home / "poll" / name).is_file()
    done = ftweb("new", "other", "--template", "nonsense")
    assert done.returncode == 2
    assert "queue" in done.stderr
    assert not (ftweb.home / "other").exists()
