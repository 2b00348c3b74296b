"""Runs the experiments whose figures docs/evaluation.md shows, and draws them into that page.

Each part is a benchmark of its own. docs/evaluation/data/ lists all its runs, failed ones too, each
with its commit. The page shows the latest good run. If an experiment has two on the same commit, it
shows a range where they differ by a fifth or more.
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
from shared.measures import HEADS, MEASURES, text_of
from shared.plots import THEMES, draw, table
from shared.results import say

PAPERS = ("traffic", "raft_paper", "raft_future", "downloads", "server_tree", "two_faults")
PARTS = (*PAPERS, "peers", "campus")
LONG_PARTS = ("chaos", "churn")
"""These take 20 and 80 minutes, so they run only when they are named."""
EXPERIMENTS = (*PARTS, "churn")
"""These declare their own figures. The other parts are in measures.toml."""
BENCH = tuple(part for part in MEASURES if part not in LONG_PARTS)
ALL_PARTS = (*MEASURES, *EXPERIMENTS)

STAMP = ("commit", "inferred", "date", "ok")
"""What stays of a good run when another replaces it."""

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


def shown_runs(part: str, data: Path = DATA) -> list[dict[str, Any]]:
    """The good runs that have not been replaced, the latest first."""
    return [run for run in runs_of(part, data) if run["ok"] and run.keys() - STAMP]


def keep(part: str, result: dict[str, Any], data: Path = DATA) -> None:
    """Save a run. A good one replaces the values of earlier ones, except one of the same commit."""
    runs = runs_of(part, data)
    if result["ok"]:
        good = [run for run in runs if run["ok"]]
        repeated = good and good[0]["commit"] == result["commit"]
        for replaced in good[1:] if repeated else good:
            for key in replaced.keys() - STAMP:
                del replaced[key]
    text = json.dumps([result, *runs], indent=1, ensure_ascii=False)
    text = re.sub(r"\[\n[-+\d\s.,e]+\]", lambda values: json.dumps(json.loads(values[0])), text)
    (data / f"{part}.json").write_text(text + "\n", "utf-8")


def commit(checkout: Path = ROOT) -> str:
    """Changes to the docs do not make it "dirty", since each part writes there."""

    def git(*arguments: str) -> str:
        return subprocess.check_output(["git", *arguments], cwd=checkout, text=True).strip()

    dirty = git("status", "--porcelain", "--", ":!docs")
    return git("rev-parse", "--short=8", "HEAD") + ("-dirty" if dirty else "")


def command_of(part: str) -> list[str]:
    words = MEASURES[part]["command"].split() if part in MEASURES else ["-m", module_of(part)]
    return [sys.executable, *words]


def run(part: str, data: Path = DATA) -> bool:
    """Run a part, and save its result whether it passed or not."""
    say(f"# {part}")
    stamp = {"commit": commit(), "date": time.strftime("%Y-%m-%d")}
    began = time.monotonic()
    here = Path(__file__).parent
    done = subprocess.run(command_of(part), cwd=here, stdout=subprocess.PIPE, text=True)
    try:
        result = json.loads(done.stdout) | {"ok": done.returncode == 0}
    except ValueError:
        result = {"ok": False, "problems": [f"exit status {done.returncode}, and no result"]}
    if not result["ok"]:
        say(done.stdout)
    keep(part, stamp | {"seconds": round(time.monotonic() - began)} | result, data)
    return bool(result["ok"])


def commits_table(data: Path = DATA) -> str:
    """Which commits the figures of each part belong to."""
    parts: dict[str, list[str]] = {}
    for part in ALL_PARTS:
        if commits := dict.fromkeys(run["commit"] for run in shown_runs(part, data)):
            parts.setdefault(", ".join(commits), []).append(part)
    rows = [f"| {commits} | {', '.join(names)} |" for commits, names in parts.items()]
    return "\n".join(["| measured on | parts |", "|---|---|", *rows])


def failures_table(data: Path = DATA) -> str:
    rows = ["| part | failed runs | failed on |", "|---|--:|---|"]
    for part in ALL_PARTS:
        runs = runs_of(part, data)
        if failed := [run["commit"] for run in runs if not run["ok"]]:
            rows.append(f"| {part} | {len(failed)} of {len(runs)} | {', '.join(failed)} |")
    return "\n".join(rows)


def measures_table(place: str) -> str:
    texts = [
        text_of(part, run)
        for part, measure in MEASURES.items()
        if measure["place"] == place
        for run in shown_runs(part)[:1]
    ]
    return "\n".join([HEADS.get(place, ""), *texts]).strip()


def figure_of(part: str, key: str) -> tuple[Figure, list[Series]]:
    """A figure, with its values in each run that has them, the latest first."""
    runs = [run["figures"][key] for run in shown_runs(part) if key in run["figures"]]
    return figures_of(part)[key], runs


def block(part: str, key: str) -> str:
    """The Markdown of one figure: its plot if it has one, or else its table."""
    if part == "runs":
        return f"\n{commits_table()}\n\n{failures_table()}\n\n"
    if part == "measures":
        return f"\n{measures_table(key)}\n\n"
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
        if part not in EXPERIMENTS:
            continue
        figure, runs = figure_of(part, key)
        for theme in THEMES if figure.plot and runs else ():
            draw(figure, runs, theme, PLOTS / f"{part}-{key}-{theme}.svg")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    known = ", ".join(ALL_PARTS)
    parser.add_argument("parts", nargs="*", help=f"any of: {known}")
    parser.add_argument("--bench", action="store_true", help="by default, run our own measures")
    parser.add_argument("--draw", action="store_true", help="only draw the runs that are kept")
    options = parser.parse_args()
    if unknown := [part for part in options.parts if part not in ALL_PARTS]:
        parser.error(f"there is no part {unknown[0]}; choose from {known}")
    parts = options.parts or (BENCH if options.bench else PARTS)
    failed = [] if options.draw else [part for part in parts if not run(part)]
    publish()
    if failed:
        sys.exit(
            f"These parts failed, and keep the figures of their last good run: {', '.join(failed)}"
        )


if __name__ == "__main__":
    main()
