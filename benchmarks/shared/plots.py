"""Turns a figure's runs into a Markdown table, or into plots for light and dark pages."""

from __future__ import annotations

import statistics
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

import matplotlib as mpl
from matplotlib import figure as canvas
from matplotlib import ticker
from matplotlib.axes import Axes

from shared.figures import Figure, Series

type Rows = dict[str, dict[str, Cell]]

THEMES = {
    "light": ("#1f2328", ("#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9")),
    "dark": ("#e6edf3", ("#56b4e9", "#e69f00", "#2fc79b", "#e39cc4", "#f0e442", "#f0743a")),
}
"""The colour of text, and those of the series: after Okabe and Ito, for colour-blind readers."""

PAPER_GREY = "#8b949e"
MARKERS = "os^DvPX*"


@dataclass(frozen=True)
class Cell:
    """The latest run's median, and the range of all runs' medians."""

    latest: float
    low: float
    high: float

    @classmethod
    def of(cls, medians: Sequence[float]) -> Cell:
        """From medians with the latest first. Runs that agree within a fifth make no range."""
        latest, low, high = medians[0], min(medians), max(medians)
        if high - low < min(abs(low), abs(high)) / 5:
            low = high = latest
        return cls(latest, low, high)

    def __str__(self) -> str:
        if self.low == self.high:
            return number(self.latest)
        return f"{number(self.low)}–{number(self.high)}"


def number(value: float) -> str:
    """Three significant digits, but all digits before the point."""
    return f"{value:,.0f}" if abs(value) >= 100 else f"{value:.3g}"


def table(figure: Figure, runs: Sequence[Series]) -> str:
    """Our medians and the paper's values. A table that would be wide is turned on its side."""
    rows, columns = _cells(figure, runs)
    lines = [[figure.x, *columns]]
    for name, row in rows.items():
        lines.append([name, *(str(row.get(x, "")) for x in columns)])
    if len("".join(columns)) > max(80, len("".join(rows))):
        lines = [list(line) for line in zip(*lines, strict=True)]
    head, *body = (f"| {' | '.join(line)} |" for line in lines)
    return "\n".join([head, "|---|" + "--:|" * (len(lines[0]) - 1), *body])


def draw(figure: Figure, runs: Sequence[Series], theme: str, path: Path) -> None:
    """Write the plot as SVG. The same values always give the same file."""
    ink, palette = THEMES[theme]
    if len(runs[0]) > len(palette):
        raise ValueError(
            f'"{figure.title}" has {len(runs[0])} series, but a plot has only {len(palette)} '
            "colours. Show it as a table."
        )
    rows, columns = _cells(figure, runs)
    colours = dict(zip(runs[0], palette, strict=False))
    with mpl.rc_context({"svg.hashsalt": "ftweb", "svg.fonttype": "none", "text.color": ink}):
        bars = sum(map(len, rows.values())) + len(columns)
        height = 3.4 if figure.plot == "lines" else 1.1 + 0.19 * bars
        sheet = canvas.Figure((7.2, height + 0.11 * len(rows)), layout="constrained")
        axes = sheet.subplots()
        (_lines if figure.plot == "lines" else _bars)(axes, figure, rows, columns, colours)
        for axis in (axes.xaxis, axes.yaxis):
            axis.label.set_color(ink)
        axes.tick_params(which="both", colors=ink)
        axes.spines[["top", "right"]].set_visible(False)
        axes.spines[:].set_color(PAPER_GREY)
        sheet.suptitle(figure.title, x=0.01, ha="left", size=11, weight="bold", wrap=True)
        across = 2 if max(map(len, rows)) < 42 else 1
        sheet.legend(loc="outside lower left", ncols=across, frameon=False)
        sheet.savefig(path, transparent=True, metadata={"Date": None, "Creator": None})


def _cells(figure: Figure, runs: Sequence[Series]) -> tuple[Rows, list[str]]:
    """All rows, the paper's last, and the columns in their order. The latest run comes first."""

    def cell(name: str, x: str) -> Cell:
        samples = (run.get(name, {}).get(x) for run in runs)
        return Cell.of([statistics.median(values) for values in samples if values])

    rows = {name: {x: cell(name, x) for x in row if row[x]} for name, row in runs[0].items()}
    for name, row in figure.paper.items():
        rows[f"paper, {name}" if name else "paper"] = {str(x): Cell.of([y]) for x, y in row.items()}
    columns = list(dict.fromkeys(x for row in rows.values() for x in row))
    return rows, sorted(columns, key=int) if all(map(str.isdigit, columns)) else columns


def _lines(
    axes: Axes, figure: Figure, rows: Rows, columns: list[str], colours: dict[str, str]
) -> None:
    for index, (name, row) in enumerate(rows.items()):
        xs = [x for x in columns if x in row]
        axes.plot(
            [float(x) for x in xs],
            [row[x].latest for x in xs],
            label=name,
            color=colours.get(name, PAPER_GREY),
            linestyle="-" if name in colours else "--",
            marker=MARKERS[index % len(MARKERS)],
            markersize=5,
        )
        for x in xs:
            if row[x].low < row[x].high:
                axes.plot([float(x)] * 2, [row[x].low, row[x].high], "_-", color=colours[name])
    axes.set(xlabel=figure.x, ylabel=figure.unit, yscale="log" if figure.log else "linear")
    if figure.log:
        axes.yaxis.set_major_locator(ticker.LogLocator(subs=(1, 2, 5)))
    else:
        axes.set_ylim(0, axes.get_ylim()[1] * 1.05)
    axes.xaxis.set_major_locator(ticker.MaxNLocator(integer=True))
    axes.yaxis.set_major_formatter(lambda value, _: number(value))
    axes.yaxis.set_minor_formatter(ticker.NullFormatter())
    axes.grid(axis="y", color=PAPER_GREY, alpha=0.25)


def _bars(
    axes: Axes, figure: Figure, rows: Rows, columns: list[str], colours: dict[str, str]
) -> None:
    cells = [(x, name) for x in columns for name in rows if x in rows[name]]
    place = {(x, name): index + columns.index(x) for index, (x, name) in enumerate(cells)}
    for index, (name, row) in enumerate(rows.items()):
        places, colour = [place[x, name] for x in row], colours.get(name, PAPER_GREY)
        alpha = 1 if name in colours else 0.6 ** (index - len(colours))
        axes.barh(
            places, [cell.low for cell in row.values()], label=name, color=colour, alpha=alpha
        )
        ranges = axes.barh(
            places, [cell.high for cell in row.values()], color=colour, alpha=alpha / 3
        )
        axes.bar_label(ranges, [str(cell) for cell in row.values()], padding=3, size=9)
    middles = [statistics.mean(y for cell, y in place.items() if cell[0] == x) for x in columns]
    axes.set_yticks(middles, columns)
    axes.set(xlabel=figure.unit, ylabel=figure.x, xscale="log" if figure.log else "linear")
    axes.margins(x=0.18, y=0.02)
    axes.invert_yaxis()
    axes.xaxis.set_major_formatter(lambda value, _: number(value))
    axes.xaxis.set_minor_formatter(ticker.NullFormatter())
