"""Writes the values of the constants that docs/reference/limits.md names into their rows.

python scripts/generate_limits_docs.py

A row's last cell names a constant, and its second cell gets the value. Other rows stay as they are.
"""

from __future__ import annotations

import re
import runpy
from collections.abc import Mapping
from pathlib import Path

ROOT = Path(__file__).parents[1]
PAGE = ROOT / "docs" / "reference/limits.md"

SOURCES = {
    "ftweb/limits.py": "",
    "ftweb/timing.py": "",
    "examples/voting/rules/limits.py": "voting.",
}
"""The prefix of each file's names on the page. The voting app has a ``STATE_BYTES`` of its own."""

ROW = re.compile(r"^(\|[^|\n]*\|)[^|\n]*(\|.*\| *`([\w.]+)` *\|) *$", re.MULTILINE)
TABLE = re.compile(r"^\|.*\| constant \|\n(?:\|.*\n)*", re.MULTILINE)

DECIMAL = {"GB": 10**9, "MB": 10**6, "kB": 10**3}
BINARY = {"GiB": 2**30, "MiB": 2**20, "KiB": 2**10}
TIMES = {"day": 86_400, "hour": 3_600, "minute": 60}


def read_constants() -> dict[str, float]:
    return {
        prefix + name: value
        for path, prefix in SOURCES.items()
        for name, value in runpy.run_path(str(ROOT / path)).items()
        if isinstance(value, int | float)
    }


def format_number(value: float) -> str:
    return f"{value:,.10g}"


def format_count(value: float, unit: str) -> str:
    return f"{format_number(value)} {unit}{'' if value == 1 else 's'}"


def format_bytes(value: float) -> str:
    """Use the largest unit in which the size is exact with one decimal."""
    for unit, size in (BINARY if value % 1000 else DECIMAL).items():
        if value >= size and 10 * value % size == 0:
            return f"{format_number(value / size)} {unit}"
    return format_count(value, "byte")


def format_seconds(value: float) -> str:
    for unit, size in TIMES.items():
        if value >= size and value % size == 0:
            return format_count(value / size, unit)
    return format_count(value, "second")


def format_value(name: str, value: float) -> str:
    """Return the value in the unit that the name implies, as in ``STATE_BYTES_MOST``."""
    if name.endswith("_PER_SECOND"):
        return f"{format_value(name.removesuffix('_PER_SECOND'), value)} a second"
    words = re.split(r"[._]", name)
    # Whole KiB of characters are the size of some JSON, not the length of a text.
    if "BYTES" in words or ("CHARS" in words and value % 1024 == 0):
        return format_bytes(value)
    if "CHARS" in words:
        return format_count(value, "character")
    if "MB" in words:
        return format_bytes(value * 10**6)
    if "SECONDS" in words:
        return format_seconds(value)
    if "MS" in words:
        return format_seconds(value / 1000)
    return format_number(value)


def render_page(text: str, constants: Mapping[str, float]) -> str:
    """Return the page's text with these values in the place of those that it has."""

    def render_row(row: re.Match[str]) -> str:
        before, after, name = row.groups()
        if name not in constants:
            files = ", ".join(f"{path} (as {prefix}NAME)" for path, prefix in SOURCES.items())
            raise SystemExit(f"{PAGE.name} names {name}, which is in none of {files}.")
        return f"{before} {format_value(name, constants[name])} {after}"

    return TABLE.sub(lambda table: ROW.sub(render_row, table[0]), text)


if __name__ == "__main__":
    PAGE.write_text(render_page(PAGE.read_text("utf-8"), read_constants()), "utf-8", newline="\n")
