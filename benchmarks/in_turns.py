"""Runs one measure in turns on an earlier commit and on the working tree.

A machine's speed varies too much to compare figures of different days. So the commit is unpacked
and built in ``build/commits``, where it stays for the next time. The order is old, new, new, old
and so on. Each side runs its own benchmark, on its own ftweb and browser runtime. Both use this
Python and its packages.

- ``lines``: ms until 100 lines in a row reach every tab (``papers/raft_paper.py``).
- ``bridge``: ms from a killed bridge until the next line is acknowledged (the same script).
- ``campus``: waits and processor times of ``campus.py``, without its killed servers.
- ``takeover``, ``throughput``: the figures of these scripts.
- ``class``: the waits of ``whole_class.py``, by default for 30 pages.
- ``load``: the figures of ``load.py``. Here both sides run today's script, since earlier ones
  measured something else.

ftweb 1.3 and earlier need ``pip install zopfli`` to build.

Options after ``--`` go to the measure. The first two take numbers of tabs:

    in_turns.py 5fa39e1 lines -- 3 9 21
    in_turns.py fef44afe takeover -- --mode kill-laptop --runs 5

A figure is the median of all turns, and its ratio is new to old. Baseline: the commit.
"""

from __future__ import annotations

import argparse
import json
import os
import shlex
import shutil
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from shared import ROOT
from shared.results import finish, machine, say

type Result = dict[str, Any]
type Values = dict[str, list[float]]

LINES = """
import sys
from papers import raft_paper as paper
paper.run("lines", [(paper.Setup(tabs=int(n)), [paper.propagate]) for n in sys.argv[1:] or (3, 9)])
"""

BRIDGE = """
import asyncio, sys
from papers import raft_paper as paper
paper.propagate = lambda *_: asyncio.sleep(0)  # the scene would go on to time data channels
scenes = [paper.bridge_killed] * 3
paper.run("bridge", [(paper.Setup(tabs=int(n)), scenes) for n in sys.argv[1:] or (41,)])
"""

FIND_TREE = "import ftweb, pathlib; print(pathlib.Path(ftweb.__file__).parents[1])"


def read_figures(result: Result) -> Values:
    return {
        f"{figure}, {name}, {x}": values
        for figure, series in result["figures"].items()
        for name, cells in series.items()
        for x, values in cells.items()
    }


def read_takeover(result: Result) -> Values:
    return {name: [value["median"]] for name, value in result.items() if name.endswith("_ms")}


def read_throughput(result: Result) -> Values:
    return {
        f"{load}, {name}": [value]
        for load in ("loaded", "alone")
        for name, value in result[load].items()
        if name.endswith(("_ms", "_a_second"))
    }


def read_class(result: Result) -> Values:
    classes = {name: one for name, one in result.items() if name.startswith("pages_")}
    return {
        f"{name}, {fault}, {figure}": [value if figure == "ratio" else value["median"]]
        for name, faults in classes.items()
        for fault in faults.keys() - {"problems"}
        for figure, value in faults[fault].items()
        if figure in ("usual_ms", "lost_ms", "elections", "ratio")
    }


def read_load(result: Result) -> Values:
    return {name: [value] for name, value in result["ftweb"].items()}


@dataclass(frozen=True)
class Measure:
    arguments: tuple[str, ...]
    """For Python, in a tree's ``benchmarks``."""
    read: Callable[[Result], Values]


MEASURES = {
    "lines": Measure(("-c", LINES), read_figures),
    "bridge": Measure(("-c", BRIDGE), read_figures),
    "campus": Measure(("campus.py", "--kills", "0"), read_figures),
    "takeover": Measure(("takeover.py", "--runs", "5"), read_takeover),
    "throughput": Measure(("throughput.py", "--runs", "2"), read_throughput),
    "class": Measure(("whole_class.py", "--pages", "30", "--lessons", "0"), read_class),
    "load": Measure(
        (str(ROOT / "benchmarks" / "load.py"), "--app", "../examples/voting"), read_load
    ),
}


def ask_git(*arguments: str) -> str:
    return subprocess.check_output(["git", *arguments], cwd=ROOT, text=True).strip()


def make_environment(tree: Path) -> dict[str, str]:
    """Put the tree before the installed ftweb, also for the bridges that a benchmark starts."""
    return {**os.environ, "PYTHONPATH": str(tree)}


def unpack_commit(commit: str) -> Path:
    tree = (ROOT / "build" / "commits" / commit).resolve()
    if not tree.exists():
        tree.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=tree.parent) as folder:
            packed, fresh = Path(folder, "tree.tar"), Path(folder, "tree")
            ask_git("archive", "-o", str(packed), commit)
            shutil.unpack_archive(packed, fresh, filter="data")
            if (wheels := ROOT / "build" / "wheels").exists():  # filed by the hash of their pins
                shutil.copytree(wheels, fresh / "build" / "wheels")
            fresh.rename(tree)
    return tree


def build_tree(tree: Path, prefix: list[str]) -> None:
    """Build the tree's runtime, and check that a bridge would come from this tree.

    A bridge serves the runtime that lies beside its package.
    """
    environment = make_environment(tree)
    build = [*prefix, sys.executable, "scripts/build_dist.py"]
    subprocess.run(build, cwd=tree, env=environment, stdout=sys.stderr, check=True)
    find = [sys.executable, "-P", "-c", FIND_TREE]
    found = subprocess.check_output(find, env=environment, text=True).strip()
    if Path(found) != tree:
        sys.exit(f"A run in {tree} would import the ftweb of {found}.")


def run_measure(tree: Path, command: list[str]) -> Result | None:
    """Return the measure's result, or None if it failed."""
    folder, environment = tree / "benchmarks", make_environment(tree)
    done = subprocess.run(command, cwd=folder, env=environment, stdout=subprocess.PIPE, check=False)
    if done.returncode:
        say(done.stdout.decode())
        return None
    return json.loads(done.stdout)


def compare_turns(old: list[Values], new: list[Values]) -> Result:
    """Return each figure's medians and ratio, and each turn's median to show the noise."""
    figures: Result = {}
    for name in old[0] if old and new else ():
        sides = {"old": [turn[name] for turn in old], "new": [turn[name] for turn in new]}
        medians = {
            side: round(statistics.median(value for turn in turns for value in turn), 3)
            for side, turns in sides.items()
        }
        figures[name] = {
            **medians,
            "ratio": round(medians["new"] / medians["old"], 2) if medians["old"] else None,
            **{f"{side}_turns": list(map(statistics.median, sides[side])) for side in sides},
        }
    return figures


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("commit")
    parser.add_argument("measure", choices=MEASURES)
    parser.add_argument("options", nargs="*", help="for the measure")
    parser.add_argument("--turns", type=int, default=2, help="runs of each side; 0 only builds")
    parser.add_argument(
        "--prefix", type=shlex.split, default=[], help="starts each build and run, as 'flock FILE'"
    )
    asked = parser.parse_intermixed_args()
    commit = ask_git("rev-parse", "--short=8", f"{asked.commit}^{{commit}}")
    commits = {"old": commit, "new": ask_git("describe", "--always", "--dirty", "--exclude=*")}
    trees, measure = {"old": unpack_commit(commit), "new": ROOT}, MEASURES[asked.measure]
    for tree in trees.values():
        build_tree(tree, asked.prefix)
    command = [*asked.prefix, sys.executable, *measure.arguments, *asked.options]
    where, failed = machine(), []
    values: dict[str, list[Values]] = {"old": [], "new": []}
    for turn in range(1, asked.turns + 1):
        for side in ("old", "new") if turn % 2 else ("new", "old"):
            say(f"turn {turn}: {commits[side]}")
            if (result := run_measure(trees[side], command)) is None:
                failed.append(f"turn {turn}: {commits[side]}")
            else:
                values[side].append(measure.read(result))
    about = {"benchmark": "in_turns", "measure": asked.measure, "options": asked.options, **commits}
    figures = compare_turns(**values)
    finish({**about, "figures": figures, "failed_runs": failed, "machine": where}, ok=not failed)


if __name__ == "__main__":
    main()
