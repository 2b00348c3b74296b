"""Brings saved data to the present shape. Each step leaves data alone that has it already."""

from __future__ import annotations

from typing import Any

import runs
from asking import digest
from ballots import adopt
from migrations import (
    anonymity_upgrade,
    code_upgrade,
    counts_upgrade,
    moderation_upgrade,
    privacy_upgrade,
)


def to_lessons(state: dict[str, Any]) -> None:
    """Version 1 is what ftweb 0.1 or 1.0 saved, or the first partly converted by the second."""
    if "lessons" not in state:
        _make_first_lesson(state)
    for poll in state["polls"].values():
        if "ballots" in poll:
            adopt(poll, poll.pop("ballots"))
            poll.setdefault("named", False)
        if poll["status"] == "open" and "ends" in poll and "_job" not in poll:
            poll.update(status="closed", _timed_out=True)  # an upgrade cannot schedule its job


def _make_first_lesson(state: dict[str, Any]) -> None:
    """Make a lesson of loose polls, of which several may be open, and some not yet asked."""
    order = list(state["polls"])
    lesson = {"_title": "", "_order": order, "names": {"_of": {}}, "scores": {"leaders": []}}
    settings = {"names": False, "board": True, "moderated": False}
    usual = {"created": 0, "current": None, "lesson": "l0", "settings": settings}
    state.update(usual | state, lessons={"l0": lesson}, _questions={})
    for poll_id, poll in list(state["polls"].items()):
        kept = ("kind", "question", "options")
        state["_questions"][poll_id] = {name: poll[name] for name in kept}
        if poll["status"] == "ready":
            del state["polls"][poll_id]
        elif poll_id != state["current"]:
            poll["status"] = "closed"


def to_runs(state: dict[str, Any]) -> None:
    """Each lesson's results become a run: in progress for the current lesson, or else paused."""
    if "run" in state:
        return
    for poll in state["polls"].values():
        moderation_upgrade.convert(poll)
    state.update(_paused={}, _archive={}, _runs=len(state["lessons"]))
    for number, (lesson_id, lesson) in enumerate(state["lessons"].items(), 1):
        polls = {one: state["polls"][one] for one in lesson["_order"] if one in state["polls"]}
        date = min((poll["_asked"] for poll in polls.values() if "_asked" in poll), default=None)
        if lesson_id == state["lesson"]:
            state["run"] = {"id": f"r{number}", "_name": "", "_date": date}
            continue
        for poll_id in polls:
            del state["polls"][poll_id]
        names = lesson.pop("names")
        del lesson["scores"]  # they follow from the ballots
        lesson.pop("quiz", None)
        if polls or names["_of"]:
            run = runs.paused(lesson_id, f"r{number}", "", date)
            state["_paused"][lesson_id] = run | {"polls": polls, "names": names}


def to_numbers(state: dict[str, Any]) -> None:
    """``9,81`` and ``9.81`` become one answer. Other runs follow when they are resumed."""
    for poll in state["polls"].values():
        moderation_upgrade.convert(poll)


def to_aliases(state: dict[str, Any]) -> None:
    """Presenters get all ``counts`` of large polls, and ``3.10`` is no longer ``3.1``."""
    waiting = [item["waiting"] for item in state["_archive"].values() if "waiting" in item]
    for run in (state, *state["_paused"].values(), *waiting):
        for poll in run["polls"].values():
            moderation_upgrade.convert(poll)
            digest.add_alias(poll)


def to_version_9(state: dict[str, Any]) -> None:
    """Put what students' phones must not get where it can be kept from them."""
    code_upgrade.move_codes_apart(state)
    privacy_upgrade.add_private_places(state)
    privacy_upgrade.protect_stored_work(state)
    anonymity_upgrade.untie_stored_runs(state)
    counts_upgrade.withhold_stored_counts(state)
