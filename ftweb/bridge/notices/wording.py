"""Words the notices about merges. Teachers read them, on pages and in terminals alike.

Each key is translated in ``static/src/words/*/notices.ts``. Keys are public, since apps add
languages by them, so a sentence is put together from the keys that there are.
"""

from __future__ import annotations

import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Final

from ftweb.app.api.phrases import Day, Phrase
from ftweb.bridge.backups.set_aside import CHANGED_DAYS, SetAsideRecord
from ftweb.rejoin.set_aside import OwnWork

_CONFLICT: Final = (
    Phrase("The laptops were used apart, and have different results."),
    Phrase("Nothing changes until you choose which to keep, and you can teach meanwhile."),
    Phrase("The other results are set aside, not deleted."),
)


def describe_conflict(advice: Phrase | None) -> Phrase:
    """Ask for a choice between laptops. ``advice`` is the app's."""
    return _join_words(*_CONFLICT, advice)


def describe_choice(laptop: str, work: OwnWork, contents: Phrase | None, *, is_own: bool) -> Phrase:
    """Describe one side of a conflict. ``contents`` is as for :func:`describe_set_aside`."""
    if is_own:
        return _describe_holdings(Phrase("This laptop, {}, has", laptop), work, contents)
    return _describe_holdings(Phrase("Another laptop, {}, has", laptop), work, contents)


def describe_other_app(laptop: str, source: str) -> Phrase:
    """Say that ``laptop`` has another version of the app than the laptop ``source``."""
    both = laptop, source
    return _join_words(
        Phrase("{} has another version of the app than {}, so its pages may not work.", *both),
        Phrase(
            "Stop ftweb on {}, and start it with the `ftweb bridge` command that {} shows.", *both
        ),
        Phrase("No data is lost."),
    )


# --- what was set aside -----------------------------------------------------------------------


def describe_set_aside(
    record: SetAsideRecord,
    laptop: str,
    exports: Sequence[Path] = (),
    *,
    contents: Phrase | None = None,
    advice: Phrase | None = None,
) -> Phrase:
    """Describe what was set aside.

    Args:
        exports: its SQLite files and the zip of its uploads.
        contents: what only that data has, in the app's words; None if the app has none.
        advice: the app's sentence on how to get it back.
    """
    if record.kind == "database":
        return _describe_database(record, laptop, exports)
    if record.kind == "requests":
        return _describe_requests(record, laptop)
    event = Phrase("The data of {} was set aside. It has", laptop)
    if record.from_phones:
        event = Phrase(
            "Phones had a class that {} lacks, so it was set aside there. It has", laptop
        )
    work = OwnWork(changes=record.left_out, after=record.first, last=record.last)
    fate = Phrase("They are not in the present results.")
    if contents:
        fate = _join_words(Phrase("That is not in the present results."), advice)
    elif contents is not None:
        fate = Phrase("The app finds nothing in it that the present results lack.")
    elif record.replayed:
        fate = Phrase("They were added to the present results as far as possible.")
    first, last = _split_paths(exports)
    place = Phrase("Its database and uploads are on that laptop, in {}.", last)
    if first:
        place = Phrase("Its database and uploads are on that laptop, in {} and {}.", first, last)
    return _join_words(_describe_holdings(event, work, contents), fate, place if exports else None)


def _describe_database(record: SetAsideRecord, laptop: str, exports: Sequence[Path]) -> Phrase:
    count, (first, last) = record.left_out, _split_paths(exports)
    lost = Phrase("{n} changes from the side of {} could not be merged safely", count, laptop)
    if count == 1:
        lost = Phrase("1 change from the side of {} could not be merged safely", laptop)
    place = Phrase("That side's data is on that laptop, in {}.", last)
    if first:
        place = Phrase("That side's data is on that laptop, in {} and {}.", first, last)
    return _join_words(
        Phrase("The network was split, and both sides went on."),
        Phrase("{} ({}).", lost, _describe_days(record)),
        Phrase("People who logged in there may have to log in or sign up again."),
        place,
    )


def _describe_requests(record: SetAsideRecord, laptop: str) -> Phrase:
    counts = _join_words(_count_left_out(record.left_out), _count_changed(record))
    unsaved = Phrase("There was no room to list {n} more.", record.unsaved)
    kept = Phrase(
        "The list is kept on {}, until {n} days after you dismiss this.", laptop, CHANGED_DAYS
    )
    return _join_words(
        Phrase("When devices met again,"),
        Phrase("{} ({}).", counts, _describe_days(record)),
        unsaved if record.unsaved else None,
        Phrase("The list is kept on {}.", laptop) if record.left_out else kept,
    )


def _count_left_out(count: int) -> Phrase | None:
    if count == 1:
        return Phrase("1 request could not be added to the results")
    return Phrase("{n} requests could not be added to the results", count) if count else None


def _count_changed(record: SetAsideRecord) -> Phrase | None:
    match record.changed, bool(record.left_out):
        case 0, _:
            return None
        case 1, False:
            return Phrase("1 request got a different answer")
        case 1, True:
            return Phrase("and 1 request got a different answer")
        case _, False:
            return Phrase("{n} requests got a different answer", record.changed)
        case _:
            return Phrase("and {n} requests got a different answer", record.changed)


def _split_paths(paths: Sequence[Path]) -> tuple[Phrase, str]:
    """Return a list of all paths but the last, and the last."""
    return Phrase.join(", ", map(str, paths[:-1])), str(paths[-1]) if paths else ""


# --- work and its times -----------------------------------------------------------------------


def _describe_holdings(owner: Phrase, work: OwnWork, contents: Phrase | None) -> Phrase:
    """End a sentence such as "This laptop has", in the app's words if there are any."""
    if contents:
        return Phrase("{}: {}.", owner, contents)
    return Phrase("{} {}.", owner, describe_work(work))


def describe_work(work: OwnWork) -> Phrase:
    """Describe the changes that only one history has: "3 changes of its own since …"."""
    words = Phrase("{n} changes of its own", work.changes)
    if work.changes <= 1:
        words = Phrase("1 change of its own") if work.changes else Phrase("changes of its own")
    if work.after:
        day, hour = _split_moment(work.after)
        words = Phrase.join(", ", [_join_words(words, Phrase("since {d}", day)), hour])
    if work.last:
        day, hour = _split_moment(work.last)
        words = Phrase.join(", ", [words, Phrase("the last on {d}", day), hour])
    return words


def _describe_days(record: SetAsideRecord) -> Phrase:
    """Say on which days a record's requests were sent."""
    first, last = (_split_moment(at)[0] for at in (record.first, record.last or record.made))
    if not record.first:
        return Phrase("sent on {d} or earlier", last)
    if first == last:
        return Phrase("sent on {d}", last)
    return Phrase("sent from {d} to {d}", first, last)


def format_moment(at: int) -> str:
    """Format milliseconds since 1970 for a terminal: "Tue 04 Mar 2025, 10:15"."""
    return str(Phrase.join(", ", _split_moment(at)))


def _split_moment(at: int) -> tuple[Day, str]:
    """Return a moment's day and time of day. Any number is safe: a phone may have made it up."""
    if at:
        with suppress(OverflowError, OSError, ValueError):
            local = time.localtime(at / 1000)
            text = time.strftime("%a %d %b %Y", local)
            day = Day(text, local.tm_mday, local.tm_mon, local.tm_year)
            return day, time.strftime("%H:%M", local)
    return Day("an unknown day"), ""


def _join_words(*phrases: Phrase | None) -> Phrase:
    return Phrase.join(" ", phrases)
