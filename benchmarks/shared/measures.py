"""Turns the results of our own measures into Markdown, by the texts in ``measures.toml``."""

from __future__ import annotations

import re
import tomllib
from typing import Any

from shared import ROOT
from shared.plots import number

MEASURES = tomllib.loads((ROOT / "benchmarks" / "measures.toml").read_text("utf-8"))
HEADS: dict[str, str] = MEASURES.pop("heads")
HEADLINES: dict[str, str] = MEASURES.pop("headlines")
FIELD = re.compile(r"\{([^{}/]+)(?:/([\d.e]+))?\}")


def values_at(path: str, result: dict[str, Any]) -> list[float]:
    found: list[Any] = [result]
    for escaped in re.split(r"(?<!\\)\.", path):
        step = escaped.replace("\\.", ".")
        if step == "*":
            groups = (one.values() if isinstance(one, dict) else one for one in found)
            found = [value for group in groups for value in group]
        else:
            found = [one[key] for one in found for key in step.split("|")]
    return found


def fill(text: str, result: dict[str, Any]) -> str:
    def shown(field: re.Match[str]) -> str:
        try:
            values = [value / float(field[2] or 1) for value in values_at(field[1], result)]
        except KeyError as error:
            error.add_note(f"The saved run has no {field[0]}. Mend measures.toml, then use --draw.")
            raise
        low, high = number(min(values)), number(max(values))
        return low if low == high else f"{low}–{high}"

    return FIELD.sub(shown, text)


def text_of(part: str, run: dict[str, Any]) -> str:
    """A run whose raw values were not saved has its finished lines instead."""
    if "transcribed" in run:
        return "\n".join(run["transcribed"])
    return fill(MEASURES[part]["text"], run)
