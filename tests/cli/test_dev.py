"""``ftweb dev`` without a browser. See also ``tests/e2e/test_playground.py``."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

from ftweb.cli.dev import clear_data


def test_a_broken_app_does_not_hang_a_script(ftweb: Any, make_app: Callable[[str], Path]) -> None:
    done = ftweb("dev", make_app("1 / 0"), "--json", "--port", "0")
    assert (done.returncode, done.stdout) == (1, "")
    assert "ZeroDivisionError" in done.stderr


def test_a_fresh_start_deletes_only_the_bridges_data(ftweb: Any, app: Path, tmp_path: Path) -> None:
    data = tmp_path / "documents"
    data.mkdir()
    (data / "thesis.txt").touch()
    process = ftweb.start("dev", app, "--json", "--port", "0", "--data", data)
    ftweb.first_line(process)
    ftweb.stop(process)
    clear_data(data)
    assert [path.name for path in data.iterdir()] == ["thesis.txt"]
