"""A lesson that students work through at their own speed.

1. All its polls are open at once, without timers, and none is ``current``. ``run["paced"]`` has
   their order. Each phone knows where its student is.
2. A long lesson does not fit into one change. So a presenter's page sends ``fill_paced`` until the
   phones have all of it, and again when the lesson is edited.
3. ``end_paced`` closes everything, after the page has collected what is filled in
   (``collecting.py``). Only then does it reveal the keys, one by one, and show the finale. Until
   the finale, any presenter's page can take over from there, unless the keys are ``withheld``.
4. Putting anything on the screen interrupts it (``lessons.present``). Its polls keep ``_paced``,
   also in the archive, and starting again continues.
5. Marked work runs on the teacher's devices (``hosting.py``).
"""

from __future__ import annotations

from typing import Any, Final

import hosting
import lessons
import msgspec
import runs
from people.roll import get_roll
from rules import capacity
from rules.rounds import can_open
from serving import Reply, ask, server

from ftweb import Refusal

FILL_BYTES: Final = 64 * 1024
"""The questions of one change. One more of the longest, and the order, still fit beside them."""
BOX_BYTES: Final = 300
"""What a poll adds to its question, with the operations that make it."""
BALLOT_BYTES: Final = 110
"""A choice and its time, each under its device's id."""
CLASS_SIZE: Final = 30
"""At least this many students are expected, since they may join after the start."""


@server.on("start_paced", presenter=True)
def start_paced(run: str | None = None, phones_host: bool = False) -> Reply:
    """Give the current lesson to the phones. ``left`` counts the steps that they still lack."""
    runs.make_room(server)
    with server.change() as state:
        runs.check_current(state, run)
        if "paced" not in state["run"]:
            _check(state)
            lessons.present(server, state, None)
            state["run"].pop("review", None)
            state["run"].pop("withheld", None)
            state["run"]["paced"] = {"order": []}
            state["lessons"][state["lesson"]]["quiz"] = True  # phones ask for a name
        if phones_host:
            hosting.let_phones_host(state)
    return _fill(FILL_BYTES // 2)  # sharing the longest lesson with phones takes the other half


@server.on("fill_paced", presenter=True)
@server.on("automatic:fill_paced", presenter=True)
def fill_paced() -> Reply:
    """Bring the phones' steps closer to the lesson's."""
    return _fill(FILL_BYTES)


def _fill(room: int) -> Reply:
    with server.change() as state:
        paced = state["run"].get("paced")
        if paced is None or "ended" in paced:
            return {"left": 0}
        steps, given = _steps(state), set(paced["order"])
        for poll_id in steps:
            if room > 0 and not (poll_id in given and poll_id in state["polls"]):
                room -= _size(state, poll_id)
                _open(state, poll_id)
                given.add(poll_id)
        paced["order"] = [one for one in steps if one in given]
        hosting.protect_paced_work(state)
        return {"left": len(steps) - len(paced["order"])}


@server.on("end_paced", presenter=True)
def end_paced(run: str | None = None, withhold: bool = False) -> None:
    """Close all questions at once. In the finale, phones can then look through them."""
    with server.change() as state:
        runs.check_current(state, run)
        if (paced := state["run"].get("paced")) is None:
            raise Refusal("not_paced", "This lesson is not self-paced now.")
        paced["ended"] = True
        if withhold:
            state["run"]["withheld"] = True
        state["run"]["review"] = list(paced["order"])
        for poll_id, poll in state["polls"].items():
            poll.pop("_paced", None)
            if poll_id != state["run"].get("kept_open"):
                poll["status"] = "closed"  # jobs renew the digests, which may not fit in here


@server.on("stop_paced", presenter=True)
def stop_paced(run: str | None = None) -> None:
    """Let the teacher lead again, without marks. Steps that nobody reached are unasked."""
    with server.change() as state:
        runs.check_current(state, run)
        if "paced" not in state["run"]:
            return
        order, polls = list(state["run"]["paced"]["order"]), state["polls"]
        lessons.present(server, state, None)
        for poll_id in reversed(order):
            if poll_id in polls and poll_id != state["run"].get("kept_open"):
                poll = polls[poll_id]
                if poll["voters"] or "first" in poll or _is_revealed(poll):
                    break
                del polls[poll_id]


def _steps(state: Any) -> list[str]:
    """Return what students go through, as in ``web/rules/paced.ts``.

    That is the latest round of each question. A quick poll was asked aloud, and is left out.
    """
    questions, lesson, latest = state["_questions"], state["lessons"][state["lesson"]], {}
    for poll_id in lesson["_order"]:
        first = questions[poll_id].get("first", poll_id)
        question = questions[first]
        is_held = "_flag" in question or ("page" in question and not lesson.get("_on_phones"))
        if not is_held and ("quick" not in question or "commitment" in question):
            latest[first] = poll_id
    return list(latest.values())


def _check(state: Any) -> None:
    """Refuse the teacher now, rather than her students halfway through."""
    questions, names = state["_questions"], get_roll(state)
    order = state["lessons"][state["lesson"]]["_order"]
    if any("_flag" in questions[one] for one in order):
        raise Refusal("flagged", "Look at this lesson's flagged questions first.")
    if not (steps := _steps(state)):
        raise Refusal("bad_question", "This lesson has nothing for the phones.")
    expected = max(CLASS_SIZE, len(names["_of"]), len(names.get("_students", ())))
    needed = 0
    for poll_id in steps:
        poll = state["polls"].get(poll_id, {})
        needed += 0 if poll else _size(state, poll_id)
        if questions[poll_id]["kind"] != "slide":
            needed += BALLOT_BYTES * max(0, expected - poll.get("voters", 0))
    if not capacity.has_room(server, needed):
        raise Refusal("no_room", "There is no room for all the answers. Delete a lesson.")


def _size(state: Any, poll_id: str) -> int:
    return len(msgspec.json.encode(state["_questions"][poll_id].copy())) + BOX_BYTES


def _is_revealed(poll: Any) -> bool:
    return "right" in poll or "explanation" in poll


def _open(state: Any, poll_id: str) -> None:
    """A question that was asked before keeps its ballots, but not their speed."""
    if poll := state["polls"].get(poll_id):
        if _is_revealed(poll) or not can_open(lessons.find_rounds(state, poll_id), poll_id):
            return
        poll.pop("_left", None)
        poll["shown"] = False
    ask(state, poll_id, timed=False)
    if state["polls"][poll_id]["kind"] != "slide":
        state["polls"][poll_id]["_paced"] = True
