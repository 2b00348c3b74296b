"""Runs: a lesson as it is given to one class, with that class's ballots and names.

1. One run is in progress. It has ``run``, ``polls``, and the ``names`` of the current lesson. No
   other run is in a part of the state that students' pages get.
2. Switching to another lesson *pauses* it: it moves to ``_paused``, from where it can be resumed.
   Its anonymous ballots are untied from their devices then (``records/untying.py``).
3. *Finishing* archives it, and all paused ones too. Both are private (``privacy.py``).
4. A presenter's page *reopens* an archived run by sending its contents back, in parts.

A run is far larger than one change may be, so it is moved, between ``change()`` blocks.
"""

from __future__ import annotations

from typing import Any, Final

import hosting
import lessons
import privacy
import scores
from asking import digest
from editing import versions
from people import classes, codes, departure, seats
from people.cards import publish_names
from people.roll import get_roll, list_attendees
from records import untying
from rules import capacity
from rules.limits import ARCHIVED_RUNS

from ftweb import Refusal, Server

_LESSON_PARTS: Final = ("names", "scores", "quiz", "maths", "gained", "handouts")


def make_room(server: Server) -> None:
    """Archive the oldest paused runs if the state is filling. No sooner: ``tally`` needs them."""
    for lesson_id in _paused_lessons(server):
        if not capacity.is_crowded(server) or not _archive(server, lesson_id):
            return


def check_room(server: Server) -> None:
    """Refuse the presenter before the state is so full that a student would be refused."""
    if not capacity.has_room(server):
        raise Refusal("no_room", "The storage is nearly full. End this class, or delete a lesson.")


def check_current(state: Any, run: str | None) -> None:
    """Refuse a request that a sleeping phone has kept since an earlier class."""
    if run not in (None, state["run"]["id"]):
        raise Refusal("poll_closed", "That class is over.")


def switch(server: Server, lesson_id: str) -> None:
    """Make a lesson the current one, with no question on the screen."""
    with server.change() as state:
        lessons.find(state, lesson_id)
        if state["lesson"] == lesson_id:
            lessons.present(server, state, None)
            return
    pause(server)
    resume(server, lesson_id)
    make_room(server)


def finish(server: Server) -> None:
    """Archive every run. :func:`resume` must follow."""
    pause(server)
    for lesson_id in _paused_lessons(server):
        if not _archive(server, lesson_id):
            raise archive_full()


def pause(server: Server) -> None:
    """Take the run in progress away from the students. :func:`resume` must follow."""
    with server.change() as state:
        lessons.keep_open(server, state, None)
        lessons.present(server, state, None)
        for poll in state["polls"].values():
            digest.renew(poll)  # its job will not find it
        departure.note_departure(state)
        lesson_id, run = state["lesson"], state["run"]
        lesson = state["lessons"][lesson_id]
        codes.apply_notes(lesson["names"])
        untying.untie_run({"polls": state["polls"], "names": lesson["names"]})
        # Even an unused list is archived, since only that takes its names out of the log.
        used = bool(state["polls"] or lesson["names"]["_of"] or lesson["names"].get("_students"))
        if used:
            label = paused(lesson_id, run["id"], run["_name"], run["_date"])
            state["_paused"][lesson_id] = label | {"class_id": run["_class"]}
    if used:
        server.move("/polls", f"/_paused/{lesson_id}/polls")
        server.move(f"/lessons/{lesson_id}/names", f"/_paused/{lesson_id}/names")
    with server.change() as state:
        state["polls"] = {}
        for part in _LESSON_PARTS:
            state["lessons"][lesson_id].pop(part, None)


def paused(lesson_id: str, run_id: str, name: str, date: float | None) -> dict[str, Any]:
    """Return a paused run, without its ``polls`` and ``names``."""
    return {"id": run_id, "lesson_id": lesson_id, "name": name, "date": date}


def resume(server: Server, lesson_id: str, name: str = "", tag: str | None = None) -> None:
    """Go on with a lesson's paused run, or else begin a new one."""
    with server.change() as state:
        lesson = lessons.find(state, lesson_id)
        state["lesson"] = lesson_id
        privacy.hide_lessons(state)
        lessons.announce(state)
        run = state["_paused"].get(lesson_id)
        if run is None:
            departed = departure.copy_departed(state)
            state["run"] = {"id": _new_id(state, tag), "_name": name, "_date": None, **departed}
            lesson.update(names={"_of": {}}, scores={"leaders": []})
            classes.apply_class(state)
            hosting.follow_run(state)
            return
        state["run"] = {"id": run["id"], "_name": run["name"], "_date": run["date"]}
    server.move(f"/_paused/{lesson_id}/polls", "/polls")
    server.move(f"/_paused/{lesson_id}/names", f"/lessons/{lesson_id}/names")
    with server.change() as state:
        del state["_paused"][lesson_id]
        if state["run"]["_date"] is not None:
            classes.note_activity(state, server.accepted_at())
        classes.apply_class(state)
        hosting.follow_run(state)
        scores.publish(state)
        if state["polls"]:
            privacy.share_lesson(state)


def take_part(server: Server, run_id: str, part: int, path: list[str], value: Any) -> None:
    """Add members or items to the run that is being reopened. Part 0 starts over."""
    with server.change() as state:
        _archived(state, run_id)
        if part == 0:
            state.pop("_reopening", None)
            state["_reopening"] = {"run_id": run_id, "parts": 0, "run": {}}
        coming = _coming(state, run_id, part)
        coming["parts"] += 1
        found = codes.extract_codes(_nest(path, value).get("names"))
        try:
            place = coming["run"]
            for step in path:
                place = place[step]
            place.extend(value) if isinstance(value, list) else place.update(value)
            if found:
                coming["run"]["names"].setdefault("_codes", {}).update(found)
            if "_own_devices" in coming["run"].get("names", ()):
                hosting.restrict(state)  # a page sends this first, before any answer
        except KeyError, TypeError, AttributeError:
            raise Refusal("bad_run", "This part does not fit the earlier ones.") from None
    make_room(server)
    check_room(server)


def _nest(path: list[str], value: Any) -> Any:
    """Return the object that has nothing but ``value``, at ``path``."""
    for step in reversed(path):
        value = {step: value}
    return value if isinstance(value, dict) else {}


def get_sent_run(state: Any, run_id: str, parts: int) -> Any:
    """Return the archived run whose parts have all come, or refuse it."""
    run = _coming(state, run_id, parts)["run"]
    if run.get("id") != run_id or not {"lesson_id", "order", "polls", "names"} <= set(run):
        raise Refusal("bad_run", "These parts are not that class.")
    _archived(state, run_id)
    return run


def reopen(server: Server, run_id: str, parts: int) -> None:
    """Finish the run in progress, and go on with the one whose parts have come."""
    with server.change() as state:
        run = get_sent_run(state, run_id, parts)
        del state["_archive"][run_id]
        lesson_id = run["lesson_id"]
        run["class_id"] = classes.register_class(state, run["name"])
        for poll in run["polls"].values():
            digest.renew(poll)
    finish(server)
    server.move("/_reopening/run", f"/_paused/{lesson_id}")
    with server.change() as state:
        del state["_reopening"]
        lessons.bring_back(state, state["_paused"][lesson_id])
    resume(server, lesson_id)
    with server.change() as state:
        seats.begin_sitting(state)
        publish_names(get_roll(state))


def about_archived(state: Any, run_id: str) -> Any:
    _archived(state, run_id)
    return state["_archive"][run_id]["about"]


def delete(state: Any, run_id: str) -> None:
    """Delete a run that is paused or archived."""
    for lesson_id, run in state["_paused"].items():
        if run["id"] == run_id:
            versions.note_deleted_run(state, run_id, run["date"])
            del state["_paused"][lesson_id]
            lessons.drop_passing(state, lesson_id)
            break
    else:
        versions.note_deleted_run(state, run_id, about_archived(state, run_id)["date"])
        del state["_archive"][run_id]
    if state.get("_reopening", {}).get("run_id") == run_id:
        del state["_reopening"]


def _archive(server: Server, lesson_id: str) -> bool:
    """Archive a paused run. Return False if the archive is full."""
    with server.change() as state:
        run = state["_paused"][lesson_id]
        run_id = run["id"]
        for key, item in list(state["_archive"].items()):
            if "unused" in item["about"] and "file" in item:
                del state["_archive"][key]
        if len(state["_archive"]) >= ARCHIVED_RUNS:
            return False
        about = complete(state, run)
        lessons.drop_passing(state, lesson_id)
    server.archive(run_id, f"/_paused/{lesson_id}", about)
    return True


def complete(state: Any, run: Any) -> dict[str, Any]:
    """Make a run stand alone, since its lesson may be edited or deleted. Return its summary."""
    lesson, polls = state["lessons"][run["lesson_id"]], run["polls"]
    run.update(title=lesson["_title"], order=[one for one in lesson["_order"] if one in polls])
    numbers = {one: at for one, at in lessons.numbers(state, lesson).items() if one in polls}
    if max(numbers.values(), default=0) > len(numbers):
        run["numbers"] = numbers
    about = {name: run[name] for name in ("lesson_id", "title", "name", "date", "class_id")}
    if "_column" in run["names"]:
        about["column"] = run["names"]["_column"].copy()
    run["names"].pop("earlier", None)  # pages work it out again, and it names students
    codes.stop_showing(run["names"])
    if not (polls or run["names"]["_of"]):
        about["unused"] = True
    if untying.is_run_tied(run):
        about["tied"] = True
    voters = [poll["voters"] for poll in polls.values()]
    came = max([len(list_attendees(run["names"])), *voters])
    return about | {"students": came, "questions": len(numbers)}


def _paused_lessons(server: Server) -> list[str]:
    with server.change() as state:
        return list(state["_paused"])


def archive_full() -> Refusal:
    return Refusal("archive_full", f"The archive has {ARCHIVED_RUNS} classes: delete an old one.")


def _archived(state: Any, run_id: str) -> None:
    if run_id not in state["_archive"]:
        raise Refusal("unknown_run", "The archive has no such class; it may have been deleted.")


def _coming(state: Any, run_id: str, parts: int) -> Any:
    coming = state.get("_reopening")
    if coming is None or (coming["run_id"], coming["parts"]) != (run_id, parts):
        raise Refusal("bad_run", "Another page is reopening a class. Try again.")
    return coming


def _new_id(state: Any, tag: str | None) -> str:
    state["_runs"] += 1
    made = f"r{tag or state['_runs']}"
    if made in state["_archive"]:
        raise Refusal("bad_message", "That tag is in use.")
    return made
