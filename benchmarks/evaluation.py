"""Runs the experiments of docs/reference/evaluation.md, and draws their figures into that page.

Each part is a benchmark of its own, whose results are saved in evaluation/data/ beside the page. It
shows the latest good run, names its release, and says so if the latest run failed. If an experiment
has two good runs on the same commit, the page shows a range where they differ by a fifth or more.
The README gets the headline figures.
"""

from __future__ import annotations

import argparse
import importlib
import json
import re
import statistics
import subprocess
import sys
import time
from itertools import pairwise
from pathlib import Path
from typing import Any

from shared import ROOT
from shared.figures import Figure, Series
from shared.measures import HEADLINES, HEADS, MEASURES, fill, text_of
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

CHANGELOG = ROOT / "CHANGELOG.md"
README = ROOT / "README.md"
PAGE = ROOT / "docs" / "reference/evaluation.md"
PLOTS = PAGE.with_suffix("")
DATA = PLOTS / "data"
PLACE = re.compile(r"(<!-- figure: (\w+)\.(\w+) -->\n).*?(<!-- end -->)", re.DOTALL)


def module_of(part: str) -> str:
    return f"papers.{part}" if part in PAPERS else part


def figures_of(part: str) -> dict[str, Figure]:
    return importlib.import_module(module_of(part)).FIGURES


def runs_of(part: str, data: Path = DATA) -> list[dict[str, Any]]:
    """Return the saved runs of a part, the latest first."""
    path = data / f"{part}.json"
    return list(json.loads(path.read_text("utf-8"))) if path.exists() else []


def shown_runs(part: str, data: Path = DATA) -> list[dict[str, Any]]:
    """Return the good runs whose values the page shows, the latest first."""
    good = [run for run in runs_of(part, data) if run["ok"]]
    return good[:1] if part in MEASURES else good


def save_run(part: str, result: dict[str, Any], data: Path = DATA) -> None:
    """Save a run. A good one replaces all others, except the last good one of the same commit."""
    earlier = [run for run in runs_of(part, data) if run["ok"]]
    if result["ok"]:
        earlier = [run for run in earlier[:1] if run["commit"] == result["commit"]]
    text = json.dumps([result, *earlier], indent=1, ensure_ascii=False)
    text = re.sub(r"\[\n[-+\d\s.,e]+\]", lambda values: json.dumps(json.loads(values[0])), text)
    (data / f"{part}.json").write_text(text + "\n", "utf-8")


def commit(checkout: Path = ROOT) -> str:
    """Changes to the docs do not make it "dirty", since each part writes there."""

    def git(*arguments: str) -> str:
        return subprocess.check_output(["git", *arguments], cwd=checkout, text=True).strip()

    dirty = git("status", "--porcelain", "--", ":!docs", ":!README.md")
    return git("rev-parse", "--short=8", "HEAD") + ("-dirty" if dirty else "")


def list_releases(changelog: Path) -> list[str]:
    """Return the changelog's releases, the newest first. The first may be "Unreleased"."""
    headings = re.findall(r"^## (\S+)", changelog.read_text("utf-8"), re.MULTILINE)
    return [heading.removesuffix(".0") for heading in headings]


def read_release(changelog: Path = CHANGELOG) -> str:
    """Name the checkout's release: "1.2", or "after 1.2" if it has unreleased changes."""
    releases = list_releases(changelog)
    return f"after {releases[1]}" if releases[0] == "Unreleased" else releases[0]


def name_release(run: dict[str, Any], changelog: Path = CHANGELOG) -> str:
    """Name the release that a run led up to: "after 1.2" becomes "1.3" once that is released."""
    releases = [release for release in list_releases(changelog) if release != "Unreleased"]
    following = {f"after {older}": newer for newer, older in pairwise(releases)}
    return str(following.get(run["release"], run["release"]))


def command_of(part: str) -> list[str]:
    words = MEASURES[part]["command"].split() if part in MEASURES else ["-m", module_of(part)]
    return [sys.executable, *words]


def run(part: str, data: Path = DATA) -> bool:
    """Run a part, and save its result whether it passed or not."""
    say(f"# {part}")
    stamp = {"release": read_release(), "commit": commit(), "date": time.strftime("%Y-%m-%d")}
    began = time.monotonic()
    here = Path(__file__).parent
    done = subprocess.run(command_of(part), cwd=here, stdout=subprocess.PIPE, text=True)
    try:
        result = json.loads(done.stdout) | {"ok": done.returncode == 0}
    except ValueError:
        result = {"ok": False, "problems": [f"exit status {done.returncode}, and no result"]}
    if not result["ok"]:
        say(done.stdout)
    save_run(part, stamp | {"seconds": round(time.monotonic() - began)} | result, data)
    return bool(result["ok"])


def write_caption(parts: list[str], data: Path = DATA) -> str:
    """Say which release a figure's parts measured, and which of them failed their latest run."""
    releases = {name_release(run) for part in parts for run in shown_runs(part, data)}
    where = "the release that each row names" if len(releases) > 1 else f"ftweb {''.join(releases)}"
    sentences = [f"*Measured on {where}.*"] if releases else []
    sentences += [
        f"**The latest run of `{part}` failed**, on ftweb {run['release']} ({run['commit']})."
        for part in parts
        for run in runs_of(part, data)[:1]
        if not run["ok"]
    ]
    return " ".join(sentences)


def parts_at(place: str) -> list[str]:
    return [part for part, measure in MEASURES.items() if measure["place"] == place]


def measures_table(place: str, data: Path = DATA) -> str:
    """Join the texts of a place's measures."""
    runs = {part: run for part in parts_at(place) for run in shown_runs(part, data)}
    texts = [text_of(part, run) for part, run in runs.items()]
    return join_rows(HEADS.get(place, ""), texts, list(runs.values()))


def render_headlines() -> str:
    """Return the table of headline figures, from the latest good run of each of their parts."""
    runs = {part: shown_runs(part)[0] for part in HEADLINES}
    texts = [
        fill(HEADLINES[part], take_medians(run["figures"]) if part in EXPERIMENTS else run)
        for part, run in runs.items()
    ]
    return join_rows(HEADS["headlines"], texts, list(runs.values()))


def take_medians(values: dict[str, Any] | list[float]) -> Any:
    """Replace each list of raw values in an experiment's figures by its median."""
    if isinstance(values, dict):
        return {key: take_medians(inner) for key, inner in values.items()}
    return statistics.median(values)


def join_rows(head: str, texts: list[str], runs: list[dict[str, Any]]) -> str:
    """Put each run's text below a head. If their releases differ, each row names its own."""
    releases = [name_release(run) for run in runs]
    if head and len(set(releases)) > 1:
        head = head.replace("\n", " release |\n") + "---|"
        texts = [
            "\n".join(f"{row} {release} |" for row in text.splitlines())
            for text, release in zip(texts, releases, strict=True)
        ]
    return "\n".join([head, *texts]).strip()


def figure_of(part: str, key: str) -> tuple[Figure, list[Series]]:
    """A figure, with its values in each run that has them, the latest first."""
    runs = [run["figures"][key] for run in shown_runs(part) if key in run["figures"]]
    return figures_of(part)[key], runs


def render_figure(part: str, key: str) -> str:
    """Return the Markdown of an experiment's figure: its plot if it has one, or else its table."""
    figure, runs = figure_of(part, key)
    heading = f"**{figure.title}**" + (f" ({figure.unit})" if figure.unit else "")
    if not runs:
        return f"{heading}: not measured yet. Run `make evaluation PARTS={part}`."
    if not figure.plot:
        return f"{heading}\n\n{table(figure, runs)}"
    # GitHub and the documentation site both show only the picture for the reader's theme.
    return "\n".join(
        f"![{figure.title}](evaluation/{part}-{key}-{theme}.svg#gh-{theme}-mode-only)"
        for theme in THEMES
    )


def render_block(part: str, key: str) -> str:
    """Return what stands between the markers of one place: a figure and its caption."""
    if (part, key) == ("measures", "headlines"):
        return f"\n{render_headlines()}\n\n{write_caption(list(HEADLINES))}\n\n"
    if part == "measures" and not any(map(runs_of, parts_at(key))):
        return f'\nNot measured yet. Run `make evaluation PARTS="{" ".join(parts_at(key))}"`.\n\n'
    if part == "measures":
        return f"\n{measures_table(key)}\n\n{write_caption(parts_at(key))}\n\n"
    return f"\n{render_figure(part, key)}\n\n{write_caption([part])}\n\n"


def fill_page(page: str) -> str:
    """Return the page with every figure filled in from the saved runs."""
    return PLACE.sub(lambda place: place[1] + render_block(place[2], place[3]) + place[4], page)


def publish() -> None:
    """Bring the page, its plots and the README up to date."""
    README.write_text(fill_page(README.read_text("utf-8")), "utf-8")
    page = fill_page(PAGE.read_text("utf-8"))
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
