"""Turns a figure's values into a Markdown table, and into plots for light and dark pages."""

from __future__ import annotations

import statistics
from pathlib import Path

import matplotlib as mpl
from matplotlib import figure as canvas
from matplotlib import ticker
from matplotlib.axes import Axes

from shared.figures import Figure, Series

type Medians = dict[str, dict[str, float]]

THEMES = {
    "light": ("#1f2328", ("#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9")),
    "dark": ("#e6edf3", ("#56b4e9", "#e69f00", "#2fc79b", "#e39cc4", "#f0e442", "#f0743a")),
}
"""The colour of text, and those of the series: after Okabe and Ito, for colour-blind readers."""

PAPER_GREY = "#8b949e"
MARKERS = "os^DvPX*"


def medians(series: Series) -> Medians:
    return {
        name: {x: statistics.median(values) for x, values in cells.items() if values}
        for name, cells in series.items()
    }


def number(value: float) -> str:
    """Three significant digits, but all digits before the point."""
    return f"{value:,.0f}" if abs(value) >= 100 else f"{value:.3g}"


def table(figure: Figure, series: Series) -> str:
    """Our medians and the paper's values. A table that would be wide is turned on its side."""
    rows, columns = _cells(figure, series)
    lines = [[figure.x, *columns]]
    for name, row in rows.items():
        lines.append([name, *(number(row[x]) if x in row else "" for x in columns)])
    if len("".join(columns)) > max(80, len("".join(rows))):
        lines = [list(line) for line in zip(*lines, strict=True)]
    lines.insert(1, ["---", *["--:"] * (len(lines[0]) - 1)])
    return "\n".join(f"| {' | '.join(line)} |" for line in lines)


def draw(figure: Figure, series: Series, theme: str, path: Path) -> None:
    """Write the plot as SVG. The same values always give the same file."""
    ink, palette = THEMES[theme]
    rows, columns = _cells(figure, series)
    colours = {name: palette[index % len(palette)] for index, name in enumerate(series)}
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


def _cells(figure: Figure, series: Series) -> tuple[Medians, list[str]]:
    """All rows, the paper's last, and the columns in their order."""
    rows = medians(series)
    for name, row in figure.paper.items():
        rows[f"paper, {name}" if name else "paper"] = {str(x): y for x, y in row.items()}
    columns = list(dict.fromkeys(x for row in rows.values() for x in row))
    return rows, sorted(columns, key=int) if all(map(str.isdigit, columns)) else columns


def _lines(
    axes: Axes, figure: Figure, rows: Medians, columns: list[str], colours: dict[str, str]
) -> None:
    for index, (name, row) in enumerate(rows.items()):
        xs = [x for x in columns if x in row]
        axes.plot(
            [float(x) for x in xs],
            [row[x] for x in xs],
            label=name,
            color=colours.get(name, PAPER_GREY),
            linestyle="-" if name in colours else "--",
            marker=MARKERS[index % len(MARKERS)],
            markersize=5,
        )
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
    axes: Axes, figure: Figure, rows: Medians, columns: list[str], colours: dict[str, str]
) -> None:
    cells = [(x, name) for x in columns for name in rows if x in rows[name]]
    place = {(x, name): index + columns.index(x) for index, (x, name) in enumerate(cells)}
    for index, (name, row) in enumerate(rows.items()):
        bars = axes.barh(
            [place[x, name] for x in row],
            list(row.values()),
            label=name,
            color=colours.get(name, PAPER_GREY),
            alpha=1 if name in colours else 0.6 ** (index - len(colours)),
        )
        axes.bar_label(bars, fmt=number, padding=3, size=9)
    middles = [statistics.mean(y for cell, y in place.items() if cell[0] == x) for x in columns]
    axes.set_yticks(middles, columns)
    axes.set(xlabel=figure.unit, ylabel=figure.x, xscale="log" if figure.log else "linear")
    axes.margins(x=0.12, y=0.02)
    axes.invert_yaxis()
    axes.xaxis.set_major_formatter(lambda value, _: number(value))
    axes.xaxis.set_minor_formatter(ticker.NullFormatter())
