"""Makes the catch-ups of ftweb 1.3 and 1.4 sittings of the lessons that were missed.

Their rolls keep ``_catch_up``. Only a presenter's page can read the missed lesson, and by that
member it knows which sittings to convert (``web/results/catch-up-upgrade.ts``).
"""

from __future__ import annotations

from typing import Any

from people.roll import ColumnLink, get_roll


def to_sittings(state: Any) -> None:
    """Link each catch-up to its lesson's column, wherever it is."""
    convert(get_roll(state), state["polls"])
    for run in state["_paused"].values():
        convert(run["names"], run["polls"])
    for item in state["_archive"].values():
        if missed := item["about"].pop("catch_up", None):
            item["about"]["column"] = _link_to(missed)


def convert(roll: Any, polls: Any) -> None:
    """Let a catch-up go on as any self-paced work. Another run stays as it is."""
    if "_catch_up" in roll:
        roll.setdefault("_column", _link_to(roll["_catch_up"]))
        for poll in polls.values():
            poll.pop("_never_revealed", None)


def _link_to(run_id: str) -> ColumnLink:
    """Return a link that yields to any that the teacher makes, on either laptop."""
    return ColumnLink(of=run_id, at=0)
