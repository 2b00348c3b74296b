"""Words the notices about merges. Teachers read them, on pages and in terminals alike.

Pages translate them from this English, so change ``static/src/client/notice-words.ts`` with them.
"""

from __future__ import annotations

import time
from collections.abc import Sequence
from pathlib import Path
from typing import Final

from ftweb.bridge.backups.set_aside import CHANGED_DAYS, SetAsideRecord
from ftweb.rejoin.set_aside import OwnWork

_CONFLICT: Final = (
    "The laptops were used apart, and have different results. Nothing changes until you choose "
    "which to keep, and you can teach meanwhile. The other results are set aside, not deleted."
)


def describe_conflict(advice: str) -> str:
    """Ask for a choice between laptops. ``advice`` is the app's, and may be empty."""
    return f"{_CONFLICT} {advice}".rstrip()


def describe_choice(laptop: str, holdings: str, *, is_own: bool) -> str:
    """Describe one side of a conflict. ``holdings`` is from :func:`describe_holdings`."""
    return f"{'This' if is_own else 'Another'} laptop, {laptop}, {holdings}."


def describe_set_aside(
    record: SetAsideRecord,
    laptop: str,
    exports: Sequence[Path] = (),
    *,
    contents: str | None = None,
    advice: str = "",
) -> str:
    """Describe what was set aside.

    Args:
        exports: its SQLite files and the zip of its uploads.
        contents: what only that data has, in the app's words; None if the app has none.
        advice: the app's sentence on how to get it back.
    """
    files = " and ".join(map(str, exports))
    if record.kind == "database":
        return (
            "The network was split, and both sides went on. "
            f"{_format_count(record.left_out, 'change')} from the side of {laptop} could not be "
            f"merged safely (sent {_format_days(record)}). People who logged in there may have to "
            f"log in or sign up again. That side's data is on that laptop, in {files}."
        )
    if record.kind == "data":
        work = OwnWork(changes=record.left_out, after=record.first, last=record.last)
        fate = "They are not in the present results."
        if contents:
            fate = f"That is not in the present results. {advice}".rstrip()
        elif contents is not None:
            fate = "The app finds nothing in it that the present results lack."
        elif record.replayed:
            fate = "They were added to the present results as far as possible."
        if exports:
            fate += f" Its database and uploads are on that laptop, in {files}."
        event = f"The data of {laptop} was set aside."
        if record.from_phones:
            event = f"Phones had a class that {laptop} lacks, so it was set aside there."
        return f"{event} It {describe_holdings(work, contents)}. {fate}"
    parts = []
    if record.left_out:
        parts.append(
            f"{_format_count(record.left_out, 'request')} could not be added to the results"
        )
    if record.changed:
        parts.append(f"{_format_count(record.changed, 'request')} got a different answer")
    text = f"When devices met again, {' and '.join(parts)} (sent {_format_days(record)})."
    if record.unsaved:
        text += f" There was no room to list {record.unsaved:,} more."
    until = "" if record.left_out else f", until {CHANGED_DAYS} days after you dismiss this"
    return f"{text} The list is kept on {laptop}{until}."


def describe_holdings(work: OwnWork, contents: str | None) -> str:
    """Say what only one history has, in the app's words if there are any: "has: …"."""
    return f"has: {contents}" if contents else f"has {describe_work(work)}"


def describe_work(work: OwnWork) -> str:
    """Describe the changes that only one history has: "3 changes of its own since …"."""
    text = f"{_format_count(work.changes, 'change') if work.changes else 'changes'} of its own"
    if work.after:
        text += f" since {format_moment(work.after)}"
    return f"{text}, the last on {format_moment(work.last)}" if work.last else text


def describe_other_app(laptop: str, source: str) -> str:
    """Say that ``laptop`` has another version of the app than the laptop ``source``."""
    return (
        f"{laptop} has another version of the app than {source}, so its pages may not work. Stop "
        f"ftweb on {laptop}, and start it with the `ftweb bridge` command that {source} shows. "
        "No data is lost."
    )


def describe_old_release(laptop: str) -> str:
    """Describe a conflict that cannot be decided until ``laptop`` has this release."""
    return f"{_CONFLICT} To choose, first install this release of ftweb on {laptop}."


def format_moment(at: int, form: str = "%a %d %b %Y, %H:%M") -> str:
    """Format milliseconds since 1970. Any number is safe, since a phone may have made it up."""
    try:
        return time.strftime(form, time.localtime(at / 1000)) if at else "an unknown day"
    except (OverflowError, OSError, ValueError):
        return "an unknown day"


def _format_days(record: SetAsideRecord) -> str:
    """Say on which days a record's requests were sent."""
    times = (record.first, record.last or record.made)
    first, last = (format_moment(at, "%a %d %b %Y") for at in times)
    if not record.first:
        return f"on {last} or earlier"
    return f"on {last}" if first == last else f"from {first} to {last}"


def _format_count(number: int, thing: str) -> str:
    return f"1 {thing}" if number == 1 else f"{number:,} {thing}s"
