"""Statistics, progress on stderr, and the one JSON object that a benchmark prints on stdout."""

from __future__ import annotations

import json
import os
import platform
import statistics
import subprocess
import sys
from collections.abc import Sequence
from typing import Any

from tests.lan.lan import MissingError, check_possible


def summary(values: Sequence[float]) -> dict[str, float | int]:
    """Summary statistics for times in milliseconds."""
    ordered = sorted(values)
    return {
        "n": len(ordered),
        "median": round(statistics.median(ordered), 1),
        "p95": round(percentile(ordered, 95), 1),
        "min": round(ordered[0], 1),
        "max": round(ordered[-1], 1),
    }


def percentile(values: Sequence[float], percent: float) -> float:
    """Nearest rank: with 20 values, the 95th percentile is the 19th."""
    ordered = sorted(values)
    rank = -(-len(ordered) * percent // 100)  # ceil
    return ordered[max(0, int(rank) - 1)]


def machine() -> dict[str, Any]:
    """Describe this machine."""
    chromium = subprocess.run(
        ["chromium", "--version"], capture_output=True, text=True, check=False
    ).stdout.strip()
    return {
        "cpus": os.cpu_count(),
        "load_before": round(os.getloadavg()[0], 2),
        "python": platform.python_version(),
        "system": platform.system(),
        "chromium": chromium,
        "lan": "network namespaces" if has_namespaces() else "this machine alone",
    }


def has_namespaces() -> bool:
    """Without them all hosts are one (``tests/lan/one_machine.py``), and figures mean less."""
    try:
        check_possible()
    except MissingError:
        return False
    return True


def say(text: str) -> None:
    """Report progress."""
    print(text, file=sys.stderr, flush=True)


def count(tabs: int) -> None:
    """Report progress at every tenth tab."""
    if tabs % 10 == 0:
        say(f"{tabs} tabs")


def finish(result: dict[str, Any], *, ok: bool) -> None:
    """Print the result and exit."""
    print(json.dumps({**result, "ok": ok}, indent=2))
    sys.exit(0 if ok else 1)
