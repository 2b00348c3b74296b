"""Running built-in apps by name, from any directory."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import httpx
import pytest

from ftweb.cli.builtin import built_in_apps, find_app
from ftweb.errors import AppLoadError
from tests.cli.conftest import GOOD_APP

ROOT = Path(__file__).parents[2]


def test_every_example_is_built_in() -> None:
    folders = {path.name for path in (ROOT / "examples").iterdir() if path.is_dir()}
    assert {"voting", "quiz", "chat", "files"} <= set(built_in_apps()) == folders


def test_it_runs_by_its_name(ftweb: Any, port: int) -> None:
    options = ("--host", "127.0.0.1", "--no-mdns", "--json", "--port", str(port))
    process = ftweb.start("run", "voting", *options)
    page = httpx.get(f"http://127.0.0.1:{ftweb.first_line(process)['port']}/presenter.html")
    assert page.text == (ROOT / "examples/voting/pages/presenter.html").read_text("utf-8")
    assert ftweb.stop(process)[0] == 0


def test_a_directory_of_that_name_wins(ftweb: Any) -> None:
    (ftweb.home / "quiz").mkdir()
    (ftweb.home / "quiz" / "app.py").write_text(GOOD_APP)
    assert json.loads(ftweb("check", "quiz", "--json").stdout)["name"] == "classroom vote"
    assert json.loads(ftweb("check", "hands-up", "--json").stdout)["simulation"]


def test_an_unknown_name_lists_the_built_in_apps(ftweb: Any) -> None:
    done = ftweb("run", "vote")
    assert (done.returncode, done.stdout) == (1, "")
    assert "no built-in app of that name" in done.stderr
    assert "files" in done.stderr
    assert "voting" in done.stderr
    assert done.stderr.endswith("(app_missing)\n")


def test_only_a_bare_name_is_looked_up(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    for path in (Path("apps/voting"), tmp_path / "voting"):
        assert find_app(path) == path
    Path("app.py").touch()
    assert find_app(Path("app.py")) == Path("app.py")
    with pytest.raises(AppLoadError):
        find_app(Path("app"))
