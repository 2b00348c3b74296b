"""The result format of the experiments that ``evaluation.py`` runs and draws.

An experiment declares its ``FIGURES``, collects raw values in :class:`Measurements`, and prints
them under the key ``"figures"``.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Literal

from shared.results import say

type Series = dict[str, dict[str, list[float]]]
"""The raw values of one figure, by series and then by x."""


@dataclass(frozen=True)
class Figure:
    """Medians by series and by x, shown as a table or as a plot."""

    title: str
    unit: str
    """The unit of the values, such as "ms". Empty if each column names its own."""
    x: str = ""
    """What the columns count, such as "tabs"."""
    plot: Literal["lines", "bars"] | None = None
    """How to draw it in place of a table. Lines need numbers for x."""
    log: bool = False
    """Whether the plot's scale is logarithmic."""
    paper: Mapping[str, Mapping[str | int, float]] = field(default_factory=dict)
    """What the paper reports, by series and then by x, in the same unit. A lone series is ""."""


class Measurements(dict[str, Series]):
    """The raw values of all figures of an experiment."""

    def add(self, figure: str, series: str, x: str | int, *values: float) -> None:
        """Record values of one cell, and report them as progress."""
        rounded = [float(f"{value:.6g}") for value in values]
        self.setdefault(figure, {}).setdefault(series, {}).setdefault(str(x), []).extend(rounded)
        say(f"{figure}, {series}, {x}: {rounded[:10]}")
