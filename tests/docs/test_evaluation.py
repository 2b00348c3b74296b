"""The evaluation page shows what was measured, and says how well it repeats."""

from __future__ import annotations

import importlib
import re
import subprocess
import sys
from pathlib import Path
from types import ModuleType

import pytest


@pytest.fixture
def evaluation(monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    monkeypatch.syspath_prepend(Path(__file__).parents[2] / "benchmarks")
    return importlib.import_module("evaluation")


def test_the_tables_match_the_saved_runs(evaluation: ModuleType) -> None:
    for path in (evaluation.PAGE, evaluation.README):
        page = path.read_text("utf-8")
        assert evaluation.PLACE.findall(page)[0][1:3] == ("measures", "headlines")
        assert evaluation.fill_page(page) == page, "run benchmarks/evaluation.py --draw"


def test_a_figure_that_is_no_table_has_one_part(evaluation: ModuleType) -> None:
    """Only a table's rows can each name a release."""
    places = {measure["place"] for measure in evaluation.MEASURES.values()} - set(evaluation.HEADS)
    assert places
    assert [place for place in places if len(evaluation.parts_at(place)) > 1] == []


def test_every_figure_is_on_the_page(evaluation: ModuleType) -> None:
    page = evaluation.PAGE.read_text("utf-8")
    for part in evaluation.EXPERIMENTS:
        for key in evaluation.figures_of(part):
            assert f"<!-- figure: {part}.{key} -->" in page
    for measure in evaluation.MEASURES.values():
        assert f"<!-- figure: measures.{measure['place']} -->" in page
    assert {path.stem for path in evaluation.DATA.iterdir()} <= set(evaluation.ALL_PARTS)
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


def test_the_last_two_runs_of_one_commit_are_shown(evaluation: ModuleType, tmp_path: Path) -> None:
    def shown_after(commit: str, value: int) -> list[int]:
        run = {"commit": commit, "ok": True, "values": [value, 1e-05]}
        evaluation.save_run("part", run, tmp_path)
        return [run["values"][0] for run in evaluation.shown_runs("part", tmp_path)]

    assert [shown_after("a", value) for value in range(3)] == [[0], [1, 0], [2, 1]]
    assert shown_after("b", 3) == [3]


def test_a_failed_run_is_reported_and_stops_no_other_part(
    evaluation: ModuleType, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    programs = {
        "peers": "raise SystemExit(3)",
        "campus": """print('{"problems": ["got [1 2]"]}'); raise SystemExit(1)""",
        "idle": "print('{}')",
    }
    for part in ("peers", "idle", "traffic"):
        evaluation.save_run(part, {"release": "1.1", "commit": "old", "ok": True}, tmp_path)
    run = evaluation.run
    monkeypatch.setattr(evaluation, "run", lambda part: run(part, tmp_path))
    monkeypatch.setattr(
        evaluation, "command_of", lambda part: [sys.executable, "-c", programs[part]]
    )
    monkeypatch.setattr(evaluation, "commit", lambda: "new")
    monkeypatch.setattr(evaluation, "read_release", lambda: "1.2")
    monkeypatch.setattr(evaluation, "publish", lambda: None)
    monkeypatch.setattr(sys, "argv", ["evaluation.py", *programs])
    with pytest.raises(SystemExit, match=r"peers, campus$"):
        evaluation.main()
    assert [evaluation.write_caption([part], tmp_path) for part in programs] == [
        "*Measured on ftweb 1.1.* **The latest run of `peers` failed**, on ftweb 1.2 (new).",
        "**The latest run of `campus` failed**, on ftweb 1.2 (new).",
        "*Measured on ftweb 1.2.*",
    ]
    assert evaluation.runs_of("campus", tmp_path)[0]["problems"] == ["got [1 2]"]

    evaluation.save_run("peers", {"release": "1.2", "commit": "mended", "ok": True}, tmp_path)
    assert evaluation.write_caption(["peers"], tmp_path) == "*Measured on ftweb 1.2.*"
    mixed = evaluation.write_caption(["peers", "traffic"], tmp_path)
    assert mixed == "*Measured on the release that each row names.*"


def test_every_figure_on_the_page_has_its_caption(
    evaluation: ModuleType, monkeypatch: pytest.MonkeyPatch
) -> None:
    runs_of = evaluation.runs_of
    saved = evaluation.PLACE.finditer(evaluation.fill_page(evaluation.PAGE.read_text("utf-8")))
    has_figures = ["Not measured yet. Run `make evaluation" not in place[0] for place in saved]
    failed = {"release": "9.9", "commit": "broken", "ok": False}
    monkeypatch.setattr(evaluation, "runs_of", lambda *where: [failed, *runs_of(*where)])
    page = evaluation.fill_page(evaluation.PAGE.read_text("utf-8"))
    blocks = [place[0] for place in evaluation.PLACE.finditer(page)]
    assert blocks
    for block, is_measured in zip(blocks, has_figures, strict=True):
        assert ("*Measured on " in block) == is_measured
        assert "failed**, on ftweb 9.9 (broken)." in block


def test_rows_name_their_releases_if_these_differ(evaluation: ModuleType, tmp_path: Path) -> None:
    def save_and_draw(part: str, release: str) -> list[str]:
        run = {"release": release, "commit": part, "ok": True, "transcribed": ["| a |", "| b |"]}
        evaluation.save_run(part, run, tmp_path)
        return evaluation.measures_table("costs", tmp_path).splitlines()

    assert save_and_draw("idle", "1.0")[2:] == ["| a |", "| b |"]
    head, rule, *rows = save_and_draw("term", "1.2")
    assert head.endswith("| command | release |")
    assert rule.count("|") == head.count("|")
    assert rows == ["| a | 1.0 |", "| b | 1.0 |", "| a | 1.2 |", "| b | 1.2 |"]


@pytest.mark.parametrize(
    "heading, release", [("Unreleased", "after 1.2"), ("1.2.1", "1.2.1"), ("2.0.0", "2.0")]
)
def test_a_run_takes_its_release_from_the_changelog(
    evaluation: ModuleType, tmp_path: Path, heading: str, release: str
) -> None:
    changelog = tmp_path / "CHANGELOG.md"
    changelog.write_text(f"# Changelog\n\n## {heading}\n\n### New\n\n## 1.2.0\n", "utf-8")
    assert evaluation.read_release(changelog) == release


def test_a_run_between_releases_is_named_for_the_next_once_that_exists(
    evaluation: ModuleType, tmp_path: Path
) -> None:
    changelog = tmp_path / "CHANGELOG.md"
    changelog.write_text("## Unreleased\n\n## 1.3.0\n\n## 1.2.0\n", "utf-8")
    saved = ["1.2", "after 1.2", "1.3", "after 1.3"]
    named = [evaluation.name_release({"release": release}, changelog) for release in saved]
    assert named == ["1.2", "1.3", "1.3", "after 1.3"]


def test_uncommitted_code_shows_in_the_commit(evaluation: ModuleType, tmp_path: Path) -> None:
    git = ["git", "-C", tmp_path, "-c", "user.name=A", "-c", "user.email=a@example.org"]
    subprocess.run([*git, "init", "-q"], check=True)
    subprocess.run([*git, "commit", "-qm", "Begin", "--allow-empty", "--no-gpg-sign"], check=True)
    (tmp_path / "docs").mkdir()
    (tmp_path / "docs" / "evaluation.md").touch()
    assert re.fullmatch(r"[0-9a-f]{8}", evaluation.commit(tmp_path))
    (tmp_path / "app.py").touch()
    assert evaluation.commit(tmp_path).endswith("-dirty")


def test_a_measure_is_drawn_from_its_result(evaluation: ModuleType) -> None:
    losses = importlib.import_module("shared.losses")
    run = losses.run_of(losses.Outcome(), 0, {"first_acknowledged_vote": 1234}, []) | {"quiet": [5]}
    row = evaluation.text_of("takeover_kill", losses.result_of([run]))
    assert "| 1,234 ms | 1,234 ms | 5 ms |" in row
    fill = importlib.import_module("shared.measures").fill
    result = {"all": [{"a": 1000, "b": 2500}, {"a": 1000, "b": 500}]}
    assert fill("{all.*.a}; {all.*.a|b/1e3}; {all.*.*}", result) == "1,000; 0.5–2.5; 500–2,500"


def test_no_two_series_of_a_plot_share_a_colour(evaluation, tmp_path):
    figure = evaluation.Figure("Waits", "ms", plot="bars")
    seven = {name: {"3": [1]} for name in "abcdefg"}
    with pytest.raises(ValueError, match='"Waits" has 7 series, but a plot has only 6 colours'):
        evaluation.draw(figure, [seven], "light", tmp_path / "waits.svg")
