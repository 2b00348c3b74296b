"""What tells this laptop's data from another's, when the two are joined (``web/exchange``).

1. Each edit of a lesson adds a *mark* to its ``_versions``. If one lesson's last mark is among
   another's, the other has all of its edits. If neither's is, both were edited.
2. Each deletion leaves a note in ``_deleted``, so that an old backup does not undo it.
3. The teacher's corrections carry their time, and the later one wins.
"""

from __future__ import annotations

import hashlib
from typing import Any, Final

import msgspec

MARK_CHARS: Final = 6
MARKS: Final = 64
"""A lesson keeps its first mark and the latest. One that is further behind is kept twice."""
DELETIONS: Final = 1_500
"""How many deletions are remembered: two years of lessons and results, taken out at once."""
TICK: Final = 0.001
"""A correction is at least this much later than the one that it replaces, whatever clocks say."""


def note_edit(state: Any, lesson_id: str, now: float) -> None:
    """Give a lesson that has just been edited a new mark."""
    lesson = state["lessons"][lesson_id]
    lesson.pop("_unfinished", None)
    marks = lesson.get("_versions", "")
    mark = _make_mark([marks, now, lesson["_title"], list(lesson["_order"])])
    if len(marks) >= MARKS * MARK_CHARS:
        marks = marks[:MARK_CHARS] + marks[2 * MARK_CHARS :]
    lesson["_versions"] = marks + mark


def add_first_marks(state: Any) -> None:
    """Mark the lessons of an earlier release by their content, so that equal copies agree."""
    for lesson in state["lessons"].values():
        questions = [state["_questions"][one] for one in lesson["_order"]]
        prepared = [question for question in questions if "quick" not in question]
        material = [lesson.get(member) for member in ("_title", "_decks", "_handouts")]
        if prepared or any(material):
            lesson.setdefault("_versions", _make_mark([prepared, material]))


def note_deleted_lesson(state: Any, lesson_id: str) -> None:
    """Remember a lesson that is about to be deleted, by its first and its last mark."""
    marks = state["lessons"][lesson_id].get("_versions", "")
    note_deletion(state, lesson_id, marks[:MARK_CHARS], marks[-MARK_CHARS:])


def note_deleted_run(state: Any, run_id: str, date: float | None) -> None:
    """Remember a run with its date, since two laptops may count to the same id."""
    note_deletion(state, run_id, str(int((date or 0) * 1000)))


def note_deletion(state: Any, key: str, *details: str) -> None:
    """Remember something that is deleted. A number that made its id unique here is left out."""
    notes = state.setdefault("_deleted", [])
    notes.append("@".join([key.partition("_")[0], *details]))
    if len(notes) > DELETIONS:
        del notes[0]


def stamp(times: Any, key: str, now: float) -> None:
    """Note when a correction was made."""
    times[key] = max(now, times.get(key, 0) + TICK)


def _make_mark(value: object) -> str:
    return hashlib.sha256(msgspec.json.encode(value, order="sorted")).hexdigest()[:MARK_CHARS]
