"""Repeats the papers' experiments, and draws their figures into docs/evaluation.md.

Each part is a benchmark of its own. Its last two good runs are kept in docs/evaluation/data/.
The page shows the later one, and names every median that differs from the earlier by a fifth.
"""

from __future__ import annotations

import argparse
import importlib
import json
import re
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

from shared import ROOT
from shared.figures import Figure, Series
from shared.plots import THEMES, draw, medians, number, table
from shared.results import say

PAPERS = ("traffic", "raft_paper", "raft_future", "downloads", "server_tree", "two_faults")
PARTS = (*PAPERS, "peers", "campus")
LONG_PARTS = ("endurance", "churn")
"""These take an hour each, so they run only when they are named."""

PAGE = ROOT / "docs" / "evaluation.md"
PLOTS = ROOT / "docs" / "evaluation"
DATA = PLOTS / "data"
PLACE = re.compile(r"(<!-- figure: (\w+)\.(\w+) -->\n).*?(<!-- end -->)", re.DOTALL)


def module_of(part: str) -> str:
    return f"papers.{part}" if part in PAPERS else part


def figures_of(part: str) -> dict[str, Figure]:
    return importlib.import_module(module_of(part)).FIGURES


def runs_of(part: str, data: Path = DATA) -> list[dict[str, Any]]:
    """The kept runs of a part, the latest first."""
    path = data / f"{part}.json"
    return list(json.loads(path.read_text("utf-8"))) if path.exists() else []


def keep(part: str, result: dict[str, Any], data: Path = DATA) -> None:
    """Save a run with the one before it."""
    text = json.dumps([result, *runs_of(part, data)[:1]], indent=1, ensure_ascii=False)
    text = re.sub(r"\[[-+\d\s.,e]+\]", lambda values: json.dumps(json.loads(values[0])), text)
    (data / f"{part}.json").write_text(text + "\n", "utf-8")


def run(part: str) -> bool:
    """Run a part, and keep its result only if all its checks passed."""
    say(f"# {part}")
    began = time.monotonic()
    command = [sys.executable, "-m", module_of(part)]
    here = Path(__file__).parent
    done = subprocess.run(command, cwd=here, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode:
        say(done.stdout)
        return False
    when = {"date": time.strftime("%Y-%m-%d"), "seconds": round(time.monotonic() - began)}
    keep(part, json.loads(done.stdout) | when)
    return True


def repeatability(latest: Series, earlier: Series) -> str:
    """Say which medians differ between two runs by a fifth of the smaller one, or more."""
    before = medians(earlier)
    pairs = {
        f"{name}, {x}": (before[name][x], value)
        for name, row in medians(latest).items()
        for x, value in row.items()
        if x in before.get(name, {})
    }
    if not pairs:
        return "One run."
    apart = [
        f"{number(old)} instead of {number(new)} ({cell})"
        for cell, (old, new) in pairs.items()
        if old != new and abs(old - new) >= min(abs(old), abs(new)) / 5
    ]
    if not apart:
        return "Another run agreed within a fifth."
    return f"Another run differed by a fifth or more here: {'; '.join(apart)}."


def figure_of(part: str, key: str) -> tuple[Figure, Series, Series]:
    """A figure, with its values in the latest run and in the one before."""
    runs: list[Series] = [run["figures"].get(key, {}) for run in runs_of(part)]
    runs += [{}, {}]
    return figures_of(part)[key], runs[0], runs[1]


def block(part: str, key: str) -> str:
    """The Markdown of one figure: plot, table and command."""
    figure, latest, earlier = figure_of(part, key)
    heading = f"**{figure.title}**" + (f" ({figure.unit})" if figure.unit else "")
    if not latest:
        return f"\n{heading}: not measured yet. Run `make evaluation PARTS={part}`.\n\n"
    # GitHub and the documentation site both show only the picture for the reader's theme.
    plots = "\n".join(
        f"![{figure.title}](evaluation/{part}-{key}-{theme}.svg#gh-{theme}-mode-only)"
        for theme in THEMES
    )
    note = f"<small>`make evaluation PARTS={part}` · {repeatability(latest, earlier)}</small>"
    return f"\n{plots if figure.plot else heading}\n\n{table(figure, latest)}\n\n{note}\n\n"


def filled(page: str) -> str:
    """The page with every figure filled in from the saved runs."""
    return PLACE.sub(lambda place: place[1] + block(place[2], place[3]) + place[4], page)


def publish() -> None:
    """Bring the page and its plots up to date."""
    page = filled(PAGE.read_text("utf-8"))
    PAGE.write_text(page, "utf-8")
    for _, part, key, _ in PLACE.findall(page):
        figure, latest, _ = figure_of(part, key)
        for theme in THEMES if figure.plot and latest else ():
            draw(figure, latest, theme, PLOTS / f"{part}-{key}-{theme}.svg")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    known = (*PARTS, *LONG_PARTS)
    parser.add_argument("parts", nargs="*", default=PARTS, help=f"any of: {', '.join(known)}")
    parser.add_argument("--draw", action="store_true", help="only draw the runs that are kept")
    options = parser.parse_args()
    if unknown := [part for part in options.parts if part not in known]:
        parser.error(f"there is no part {unknown[0]}; choose from {', '.join(known)}")
    failed = [] if options.draw else [part for part in options.parts if not run(part)]
    publish()
    if failed:
        sys.exit(f"These parts failed, so the page keeps their old figures: {', '.join(failed)}")


if __name__ == "__main__":
    main()
