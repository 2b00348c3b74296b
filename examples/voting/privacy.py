"""Says what a phone that stands by or hosts may hold: the running lesson, and nothing else.

1. ``PLACES`` are private: only the laptop and the teacher's pages can read them. A request that
   reads or changes one waits for such a page, so the steps of a lesson must do without.
2. Merely choosing a lesson, as the teacher does to edit it, shares only its roll. Starting a class
   shares its name and handouts once the last class's phones are out. Showing the first question
   shares the others.
3. Only questions that are added in the same request are shared later. A host that lies could have
   put another lesson's into the order.
4. A message with a text for one of these places is declared with ``sealed=True``.
5. The ballots of the run in progress belong to phones, whose students this or an earlier run may
   name. So a backup unties them (``describing.py``), and dated copies go once the run has ended.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Final

RULE: Final = "_ftweb_private"

_RUN_NAME: Final = "/run/_name"
_OF_LESSON: Final = ("_title", "_order", "_handouts", "_decks", "_files", "_versions", "_edits")
PLACES: Final = (
    *("/_questions/*", "/lessons/*", *(f"/lessons/*/{member}" for member in _OF_LESSON)),
    *("/lessons/*/names/_codes", "/lessons/*/names/codes", "/run/_locked", _RUN_NAME),
    *("/_paused/*", "/_archive/*", "/_classes", "/_deleted", "/_reopening", "/_erasing"),
)


def make_rule(lesson_id: str) -> dict[str, Any]:
    """Return the state's rule for a lesson that has been chosen, and not begun."""
    return {
        "places": list(PLACES),
        "except": {f"/lessons/{lesson_id}": True, _RUN_NAME: True},
        "transient": "/polls/*/_of/*",
    }


def hide_lessons(state: Any) -> None:
    """Make all private again but the roll of the current lesson."""
    state[RULE]["except"] = make_rule(state["lesson"])["except"]


def hide_run_name(state: Any) -> None:
    """Keep the new class's name from the last one's phones, until handouts are shared."""
    del state[RULE]["except"][_RUN_NAME]


def has_shared_handouts(state: Any) -> bool:
    """Return whether the class has been given the current lesson's handouts."""
    return _point_at(state, "_handouts") in state[RULE]["except"]


def share_handouts(state: Any) -> None:
    """Give the class the current lesson's handouts, or bring its copy up to date."""
    lesson = state["lessons"][state["lesson"]]
    state[RULE]["except"].update({_point_at(state, "_handouts"): True, _RUN_NAME: True})
    if "_handouts" in lesson:
        lesson["handouts"] = lesson["_handouts"].copy()


def share_lesson(state: Any) -> None:
    """Let phones go on with the current lesson by themselves."""
    if (order := _point_at(state, "_order")) not in state[RULE]["except"]:
        state[RULE]["except"][order] = True
        share_handouts(state)
        share_questions(state, state["lesson"], state["lessons"][state["lesson"]]["_order"])


def share_questions(state: Any, lesson_id: str, poll_ids: Iterable[str]) -> None:
    """Share questions that have just been added to a lesson, if that is running."""
    exceptions = state[RULE]["except"]
    if f"/lessons/{lesson_id}/_order" in exceptions:
        exceptions.update({f"/_questions/{poll_id}": True for poll_id in poll_ids})


def _point_at(state: Any, member: str) -> str:
    return f"/lessons/{state['lesson']}/{member}"
