"""Converts what ftweb 1.4 and earlier left in the state, and told apart whenever they read it."""

from __future__ import annotations

import copy
from typing import Any, Final

import lessons
import msgspec
import runs
from asking import digest
from editing import versions
from people.roll import get_roll
from rules.kinds import BY_HAND, WRITTEN
from rules.limits import SPARE_BYTES, STATE_BYTES

from migrations import roll_upgrade

COPIED_BYTES: Final = 64 * 1024
"""The largest ``counts`` that a vote can copy to ``_all`` within one state change."""


def to_one_form(state: Any) -> None:
    """Leave each run once, in today's form, and put weights in the place of ``mark_written``."""
    for run in state["_paused"].values():
        # A plain restart_lesson archived a copy. Pages showed the paused run, which may be newer.
        state["_archive"].pop(run["id"], None)
    _replace_switch(state)
    lessons.note_maths(state)  # 1.1 saved lessons without the note
    if "_converting" in get_roll(state):
        roll_upgrade.convert_roll(get_roll(state), state["polls"])
    for run in (state, *state["_paused"].values()):
        for poll in run["polls"].values():
            note_anonymity(poll)
            if has_huge_counts(poll):
                poll.update(_all=poll["counts"], counts={})
                digest.begin(poll)
    for run in state["_paused"].values():
        for poll in run["polls"].values():
            digest.renew(poll)  # the earlier steps have counted some again
    _convert_paused_rolls(state)


def note_anonymity(poll: Any) -> None:
    """Say of a poll of ftweb 0.1 that it is anonymous, which 1.0 left out when it converted it."""
    poll.setdefault("named", False)


def has_huge_counts(poll: Any) -> bool:
    """Return whether a poll has more public answers than a vote could make a digest of.

    ftweb 1.1 and earlier had no digests. A smaller poll gets one with its next vote.
    """
    if poll["kind"] not in WRITTEN or "_all" in poll or "_counts" in poll:
        return False
    return len(msgspec.json.encode(poll["counts"].copy())) > COPIED_BYTES


def _replace_switch(state: Any) -> None:
    """Keep Text questions anonymous where ``mark_written`` was off, by leaving them unmarked.

    A poll keeps its own ``named`` and weight, so nothing changes for one that has been asked.
    Without the switch nobody had decided, and the first presenter's page would have turned it on.
    With ``names`` no question was anonymous, and the teacher could mark it, so it keeps its weight.
    """
    settings = state["settings"]
    if settings.pop("mark_written", True) or settings["names"]:
        return
    for lesson_id, lesson in state["lessons"].items():
        parts = []
        for poll_id in lesson["_order"]:
            question = state["_questions"][poll_id]
            is_prepared = "quick" not in question
            if is_prepared and question["kind"] in BY_HAND and question.get("weight") != 0:
                question["weight"] = 0
                parts.append(f"{versions.get_stem(poll_id)} weight")
        # Another laptop goes by the marks. This edit is dated just after the last, so equal copies
        # get the same mark. It is no correction, which would be offered to finished classes.
        if parts and "_unfinished" not in lesson:
            versions.note_edit(state, lesson_id, 0, parts)


def _convert_paused_rolls(state: Any) -> None:
    """Give the paused runs their seats. One for whose seats there is no room is archived."""
    room = STATE_BYTES - SPARE_BYTES - len(msgspec.json.encode(state))
    for lesson_id, run in list(state["_paused"].items()):
        saved = run["names"]
        if not roll_upgrade.needs_seats(saved):
            continue
        run["names"] = copy.deepcopy(saved)
        roll_upgrade.convert_roll(run["names"], run["polls"])
        growth = len(msgspec.json.encode(run["names"])) - len(msgspec.json.encode(saved))
        if growth <= room:
            room -= growth
            continue
        about = runs.complete(state, run)
        lessons.drop_passing(state, lesson_id)
        del state["_paused"][lesson_id]
        state["_archive"][run["id"]] = {"about": about, "waiting": run | {"names": saved}}
