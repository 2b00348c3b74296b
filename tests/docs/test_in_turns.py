"""The comparison with an earlier commit must really run that commit, and compare it rightly."""

from __future__ import annotations

import importlib
import sys
from pathlib import Path
from types import ModuleType

import pytest

ASK_A_CHILD = """
import subprocess, sys
subprocess.run([sys.executable, "-c", "import ftweb; print(ftweb.RESULT)"], cwd="/", check=True)
"""


@pytest.fixture
def in_turns(monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    monkeypatch.syspath_prepend(Path(__file__).parents[2] / "benchmarks")
    return importlib.import_module("in_turns")


def test_what_a_measure_starts_imports_the_ftweb_of_its_tree(
    in_turns: ModuleType, tmp_path: Path
) -> None:
    (tmp_path / "benchmarks").mkdir()
    (tmp_path / "ftweb").mkdir()
    (tmp_path / "ftweb" / "__init__.py").write_text("RESULT = '{\"old\": true}'")
    assert in_turns.run_measure(tmp_path, [sys.executable, "-c", ASK_A_CHILD]) == {"old": True}
    assert in_turns.run_measure(tmp_path, [sys.executable, "-c", "print('{}'); exit(1)"]) is None


def test_the_ratio_is_of_the_medians_of_all_turns(in_turns: ModuleType) -> None:
    old, new = [{"ms": [1, 2, 9]}, {"ms": [4, 5]}], [{"ms": [6]}, {"ms": [10]}]
    assert in_turns.compare_turns(old, new) == {
        "ms": {"old": 4, "new": 8, "ratio": 2, "old_turns": [2, 4.5], "new_turns": [6, 10]}
    }
