"""The evaluation page shows what was measured, and says how well it repeats."""

from __future__ import annotations

import importlib
import re
from pathlib import Path
from types import ModuleType

import pytest


@pytest.fixture
def evaluation(monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    monkeypatch.syspath_prepend(Path(__file__).parents[2] / "benchmarks")
    return importlib.import_module("evaluation")


def test_the_tables_match_the_saved_runs(evaluation: ModuleType) -> None:
    page = evaluation.PAGE.read_text("utf-8")
    assert evaluation.filled(page) == page, "run benchmarks/evaluation.py --draw"


def test_every_figure_is_on_the_page(evaluation: ModuleType) -> None:
    page = evaluation.PAGE.read_text("utf-8")
    for part in (*evaluation.PARTS, *evaluation.LONG_PARTS):
        for key in evaluation.figures_of(part):
            assert f"<!-- figure: {part}.{key} -->" in page
    shown = set(re.findall(r"\(evaluation/([^#]+)#", page))
    assert shown == {plot.name for plot in evaluation.PLOTS.glob("*.svg")}


def test_medians_that_do_not_repeat_become_a_range(evaluation: ModuleType) -> None:
    def row(*runs: dict[str, list[float]]) -> str:
        figure = evaluation.Figure("Waits", "ms")
        return evaluation.table(figure, [{"ours": run} for run in runs]).splitlines()[-1]

    latest = {"3": [1, 100, 900], "9": [100], "41": [0]}
    assert row(latest) == "| ours | 100 | 100 | 0 |"
    assert row(latest, {"3": [119], "41": [0]}) == "| ours | 100 | 100 | 0 |"
    assert row(latest, {"3": [119], "9": [120], "41": [2]}) == "| ours | 100 | 100–120 | 0–2 |"


def test_the_last_two_runs_are_kept(evaluation: ModuleType, tmp_path: Path) -> None:
    for run in range(3):
        evaluation.keep("part", {"values": [run, 1e-05]}, tmp_path)
    assert evaluation.runs_of("part", tmp_path) == [{"values": [2, 1e-05]}, {"values": [1, 1e-05]}]


def test_no_two_series_of_a_plot_share_a_colour(evaluation, tmp_path):
    figure = evaluation.Figure("Waits", "ms", plot="bars")
    seven = {name: {"3": [1]} for name in "abcdefg"}
    with pytest.raises(ValueError, match='"Waits" has 7 series, but a plot has only 6 colours'):
        evaluation.draw(figure, [seven], "light", tmp_path / "waits.svg")
