"""What tells this laptop's data from another's, when the two are joined (``web/merge``).

1. Each edit of a lesson adds a *mark* to its ``_versions``. If one lesson's last mark is among
   another's, the other has all of its edits. If neither's is, both were edited.
2. ``_edits`` says for each mark what was changed, so that both laptops' edits can be joined.
3. An edit that corrects a question names the runs that this laptop had. The teacher has decided
   about those. Any other run is offered the correction when the two meet.
4. Each deletion leaves a note in ``_deleted``, so that an old backup does not undo it.
5. The teacher's corrections of a run carry their time, and the later one wins.
"""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from typing import Any, Final, NotRequired, TypedDict

import msgspec
from questions import Sealed
from rules.kinds import Kind
from rules.limits import LESSON_VERSIONS
from rules.setting_members import ComparedSettings

MARK_CHARS: Final = 6
DELETIONS: Final = 1_500
"""How many deletions are remembered: two years of lessons and results, taken out at once."""
TICK: Final = 0.001
"""A correction is at least this much later than the one that it replaces, whatever clocks say."""


class Version(ComparedSettings):
    """What a correction compares or changes of a question."""

    kind: Kind
    question: str
    options: list[str]
    _sealed: NotRequired[Sealed]
    targets: NotRequired[list[str]]
    image: NotRequired[str]
    """The hash of its picture."""


class Correction(TypedDict):
    """A change that concerns the classes that have had a question."""

    id: str
    before: Version
    after: Version
    runs: list[str]


class Edit(TypedDict):
    """What one edit has changed."""

    at: float
    parts: list[str]
    """Each is ``title``, ``order``, a file's tag, a question's id, or that and a member's name.

    What is added under a random id needs none: no other laptop can have changed it. Joining two
    versions changes nothing, and has ``+`` and the last mark of each.
    """
    correction: NotRequired[Correction]


def note_edit(
    state: Any,
    lesson_id: str,
    now: float,
    parts: Sequence[str] = (),
    correction: Correction | None = None,
) -> None:
    """Give a lesson that has just been edited a new mark, and note what has changed."""
    lesson = state["lessons"][lesson_id]
    lesson.pop("_unfinished", None)
    marks = lesson.get("_versions", "")
    mark = make_mark([marks, now, lesson["_title"], list(lesson["_order"]), parts, correction])
    edits = lesson.setdefault("_edits", {})
    earliest = edits.get(marks[-MARK_CHARS:], {}).get("at", 0) + TICK
    if len(marks) >= LESSON_VERSIONS * MARK_CHARS:
        edits.pop(marks[MARK_CHARS : 2 * MARK_CHARS], None)
        marks = marks[:MARK_CHARS] + marks[2 * MARK_CHARS :]
    lesson["_versions"] = marks + mark
    edit = Edit(at=round(max(now, earliest), 3), parts=list(parts))
    if correction:
        edit["correction"] = correction
    edits[mark] = edit


def set_marks(lesson: Any, marks: str) -> None:
    """Give a lesson the marks of another laptop, and forget the edits that these do not name."""
    lesson["_versions"] = marks
    named = {marks[at : at + MARK_CHARS] for at in range(0, len(marks), MARK_CHARS)}
    for mark in sorted(set(lesson.get("_edits", ())) - named):
        del lesson["_edits"][mark]


def get_stem(key: str) -> str:
    """Return an id without the number that made it unique here."""
    return key.partition("_")[0]


def format_run_key(run_id: str, date: float | None) -> str:
    """Return what a run is known by on every laptop, since two may count to the same id."""
    return f"{get_stem(run_id)}@{int((date or 0) * 1000)}"


def note_deleted_lesson(state: Any, lesson_id: str) -> None:
    """Remember a lesson that is about to be deleted, by its first and its last mark."""
    marks = state["lessons"][lesson_id].get("_versions", "")
    note_deletion(state, lesson_id, marks[:MARK_CHARS], marks[-MARK_CHARS:])


def note_deleted_run(state: Any, run_id: str, date: float | None) -> None:
    """Remember a run that is deleted."""
    note_deletion(state, format_run_key(run_id, date))


def note_deletion(state: Any, key: str, *details: str) -> None:
    """Remember something that is deleted."""
    notes = state.setdefault("_deleted", [])
    notes.append("@".join([get_stem(key), *details]))
    if len(notes) > DELETIONS:
        del notes[0]


def stamp(times: Any, key: str, now: float) -> None:
    """Note when a correction was made."""
    times[key] = max(now, times.get(key, 0) + TICK)


def make_mark(value: object) -> str:
    """Return the mark that stands for a JSON value, on every laptop."""
    return hashlib.sha256(msgspec.json.encode(value, order="sorted")).hexdigest()[:MARK_CHARS]
