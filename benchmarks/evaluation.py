"""Runs the experiments whose figures docs/evaluation.md shows, and draws them into that page.

Each part is a benchmark of its own. Its last two good runs are kept in docs/evaluation/data/.
The page shows the later one's medians, or a range where the two differ by a fifth or more.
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
from shared.plots import THEMES, draw, table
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


def figure_of(part: str, key: str) -> tuple[Figure, list[Series]]:
    """A figure, with its values in each run that has them, the latest first."""
    runs = [run["figures"][key] for run in runs_of(part) if key in run["figures"]]
    return figures_of(part)[key], runs


def block(part: str, key: str) -> str:
    """The Markdown of one figure: its plot if it has one, or else its table."""
    figure, runs = figure_of(part, key)
    heading = f"**{figure.title}**" + (f" ({figure.unit})" if figure.unit else "")
    if not runs:
        return f"\n{heading}: not measured yet. Run `make evaluation PARTS={part}`.\n\n"
    if not figure.plot:
        return f"\n{heading}\n\n{table(figure, runs)}\n\n"
    # GitHub and the documentation site both show only the picture for the reader's theme.
    plots = "\n".join(
        f"![{figure.title}](evaluation/{part}-{key}-{theme}.svg#gh-{theme}-mode-only)"
        for theme in THEMES
    )
    return f"\n{plots}\n\n"


def filled(page: str) -> str:
    """The page with every figure filled in from the saved runs."""
    return PLACE.sub(lambda place: place[1] + block(place[2], place[3]) + place[4], page)


def publish() -> None:
    """Bring the page and its plots up to date."""
    page = filled(PAGE.read_text("utf-8"))
    PAGE.write_text(page, "utf-8")
    for _, part, key, _ in PLACE.findall(page):
        figure, runs = figure_of(part, key)
        for theme in THEMES if figure.plot and runs else ():
            draw(figure, runs, theme, PLOTS / f"{part}-{key}-{theme}.svg")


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
