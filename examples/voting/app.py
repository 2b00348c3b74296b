"""Classroom voting: the server. It runs in whichever browser tab hosts the class.

1. A *lesson* is an ordered list of *questions*. Only presenters see them (``_questions``).
2. Asking a question makes a *poll* of it, under the same id: a public copy with a ballot box.
3. One question is ``current``. The projector shows it, the phones follow, and no other is open.
4. A question with a time limit is closed by a job, whoever hosts and whichever pages are open.
5. No input is trusted. A bad request is refused with a code and a sentence, and changes nothing.

README.md lists the messages.
"""

from __future__ import annotations

from typing import Annotated, Any, Final

import questions
import scores
from ballots import Choice, adopt, cast, check_choice, count, judge, recount
from msgspec import Meta
from questions import WRITTEN, Key, Kind, Picture, Seconds, clean

import ftweb
from ftweb import Refusal, Source

type Title = Annotated[str, Meta(max_length=80)]
type Tag = Annotated[str, Meta(pattern=r"^[a-z]{8}\Z")]
type Reply = dict[str, Any]

LESSONS: Final = 30
POLLS: Final = 50
"""The most questions in a lesson. With 500 ballots each they fill a third of the state's limit."""
NAMES: Final = 1_000
"""The most names in a lesson. Everybody's points must fit into one state change."""
NAME_CHARS: Final = 30
GRACE_SECONDS: Final = 1.0
"""A vote that is cast just in time needs a moment to arrive."""


def empty_lesson(title: str) -> dict[str, Any]:
    """Return a lesson without questions."""
    return {"_title": title, "_order": [], "names": {"_of": {}}, "scores": {"leaders": []}}


START: Final = {
    "created": 0,
    "current": None,
    "polls": {},
    "_questions": {},
    "lesson": "l0",
    "lessons": {"l0": empty_lesson("")},
    "settings": {"names": False, "board": True, "moderated": False},
}

# "continue": phones that sleep or leave never stall the class, but a reply may be revised.
server = ftweb.init_server("classroom-vote", state=START, on_quorum_loss="continue", version=2)


# --- students -------------------------------------------------------------------------------


@server.on("vote")
def vote(source: Source, poll_id: str, choice: Choice) -> Reply:
    """Record a device's ballot, in place of its earlier one."""
    with server.change() as state:
        poll = find(state, poll_id)
        # The other part of a split class took this vote in time. But a replay can be forged, so
        # none counts once the right answer is known.
        in_time = source.replayed and "_timed_out" in poll and "right" not in poll
        if poll["status"] != "open" and not in_time:
            raise Refusal("poll_closed", "This poll is not open for votes.")
        cast(poll, source.device_id, check_choice(poll, choice))
        if "ends" in poll and "commitment" in poll:
            share = max(0, 1 - max(0, server.time() - poll["_asked"]) / poll["seconds"])
            poll.setdefault("_left", {})[source.device_id] = round(share, 3)
    return {"accepted": True}


@server.on("set_name")
def set_name(source: Source, name: str) -> None:
    """Give a device its name for this lesson. Only a presenter can take it away."""
    wanted = clean(name, NAME_CHARS)
    if wanted is None:
        raise Refusal("bad_name", f"Write a name of up to {NAME_CHARS} characters.")
    with server.change() as state:
        lesson = state["lessons"][state["lesson"]]
        names = lesson["names"]["_of"]
        if source.device_id in names:
            raise Refusal("bad_name", "You have a name already.")
        if len(names) >= NAMES:
            raise Refusal("too_many_names", "This lesson has no room for more names.")
        taken = [*names.copy().values(), *lesson["names"].get("_removed", ())]
        if wanted.casefold() in map(str.casefold, taken):
            raise Refusal("name_taken", "That name is taken.")
        names[source.device_id] = wanted
        if any(source.device_id in poll["_of"] for poll in scores.revealed(state, lesson)):
            scores.publish(state, lesson)


@server.on("tally")
def tally(poll_id: str) -> Reply:
    """Count a poll. Options without votes are listed too."""
    with server.change() as state:
        poll = find(state, poll_id)
        return {"poll_id": poll_id, "counts": count(poll), "voters": poll["voters"]}


@server.on("clock")
def clock() -> float:
    """Return the server's time, for scripts. Pages have ``connection.time()``."""
    return server.time()


# --- presenting -----------------------------------------------------------------------------


@server.on("open_poll", presenter=True)
@server.on("reopen_poll", presenter=True)
def open_poll(poll_id: str) -> Reply:
    """Put a question on the screen and let people vote."""
    with server.change() as state:
        return ask(state, poll_id)


@server.on("close_poll", presenter=True)
def close_poll(poll_id: str) -> Reply:
    """Stop accepting votes."""
    with server.change() as state:
        return update(state, poll_id, status="closed")


@server.job
def time_out(poll_id: str) -> None:
    """Close a poll whose time is up."""
    with server.change() as state:
        update(state, poll_id, status="closed", _timed_out=True)


@server.on("show_results", presenter=True)
def show_results(poll_id: str) -> Reply:
    """Show the results on the phones."""
    with server.change() as state:
        return update(state, poll_id, shown=True)


@server.on("hide_results", presenter=True)
def hide_results(poll_id: str) -> Reply:
    """Keep the results off the phones' screens."""
    with server.change() as state:
        return update(state, poll_id, shown=False)


@server.on("reveal", presenter=True)
def reveal(poll_id: str, key: str = "") -> Reply:
    """Close a poll and show its results. A quiz question needs its key, and awards points."""
    with server.change() as state:
        poll = find(state, poll_id)
        if "commitment" in poll:
            poll["right"] = scores.right_options(poll, key)
            scores.publish(state, state["lessons"][lesson_of(state, poll_id)])
        return update(state, poll_id, status="closed", shown=True)


@server.on("select_poll", presenter=True)
def select_poll(poll_id: str | None) -> Reply:
    """Put a question on the screen without opening it. None shows how to join."""
    with server.change() as state:
        present(state, poll_id)
        return standing(state, poll_id)


@server.on("moderate", presenter=True)
def moderate(poll_id: str, answer: Annotated[str, Meta(max_length=200)], show: bool) -> None:
    """Approve or hide a written answer."""
    with server.change() as state:
        poll = find(state, poll_id)
        if poll["kind"] not in WRITTEN:
            raise Refusal("bad_question", "This question has no written answers.")
        judge(poll, answer, show=show)


@server.on("remove_name", presenter=True)
def remove_name(device_id: str) -> None:
    """Take a name away. The student is asked for another, and keeps the points."""
    with server.change() as state:
        lesson = state["lessons"][state["lesson"]]
        if name := lesson["names"]["_of"].pop(device_id, None):
            lesson["names"].setdefault("_removed", []).append(name)
        scores.publish(state, lesson)


@server.on("settings", presenter=True)
def settings(
    names: bool | None = None, board: bool | None = None, moderated: bool | None = None
) -> None:
    """Switch names, the leaderboard, or the approval of answers on or off."""
    given = {"names": names, "board": board, "moderated": moderated}
    with server.change() as state:
        state["settings"].update({name: on for name, on in given.items() if on is not None})
        if board is not None:
            scores.publish(state, state["lessons"][state["lesson"]])
        if moderated and state["current"] in state["polls"]:
            apply_moderation(state, find(state, state["current"]))


# --- preparing ------------------------------------------------------------------------------


@server.on("create_poll", presenter=True)
def create_poll(
    kind: Kind,
    question: str,
    options: list[str] | None = None,
    key: Key | None = None,
    seconds: Seconds | None = None,
    picture: Picture | None = None,
    replaces: str | None = None,
    lesson_id: str | None = None,
    open: bool = True,  # noqa: A002 - the field's name in messages
    tag: Tag | None = None,
) -> Reply:
    """Add a question to a lesson, and ask it unless ``open`` is false.

    An edited question gets a new id, so that no vote for the old wording can count for it.
    """
    checked = questions.check(kind, question, options or [], key, seconds, picture)
    with server.change() as state:
        lesson_id = lesson_id if replaces is None else lesson_of(state, replaces)
        lesson = find_lesson(state, lesson_id or state["lesson"])
        if key is not None:
            lesson["quiz"] = True  # phones ask for a name before any timer runs
        order = lesson["_order"]
        place = len(order)
        if replaces is not None:
            place = order.index(replaces)
            remove(state, replaces)
        elif open and state["current"] in order:
            place = order.index(state["current"]) + 1
        elif open:
            place = next((at for at, one in enumerate(order) if one not in state["polls"]), place)
        if len(order) >= POLLS:
            raise Refusal("too_many_polls", f"A lesson has up to {POLLS} questions.")
        poll_id = new_id(state, "p", tag)
        state["_questions"][poll_id] = checked
        order.insert(place, poll_id)
        if open:
            ask(state, poll_id)
    return {"poll_id": poll_id}


@server.on("quick_poll", presenter=True)
def quick_poll(
    kind: Kind, question: str, options: list[str] | None = None, tag: Tag | None = None
) -> Reply:
    """Ask a question on the spur of the moment. It is dropped when the lesson is used again."""
    reply = create_poll(kind, question, options, tag=tag)
    with server.change() as state:
        state["_questions"][reply["poll_id"]]["quick"] = True
    return reply


@server.on("move_poll", presenter=True)
def move_poll(poll_id: str, to: Annotated[int, Meta(ge=0, lt=POLLS)]) -> None:
    """Move a question within its lesson."""
    with server.change() as state:
        order = state["lessons"][lesson_of(state, poll_id)]["_order"]
        order.remove(poll_id)
        order.insert(to, poll_id)


@server.on("delete_poll", presenter=True)
def delete_poll(poll_id: str) -> Reply:
    """Delete a question and its ballots. No other takes its place on the screen."""
    with server.change() as state:
        remove(state, poll_id)
    return {"poll_id": poll_id}


@server.on("create_lesson", presenter=True)
def create_lesson(title: Title = "", tag: Tag | None = None) -> Reply:
    """Add an empty lesson."""
    with server.change() as state:
        if len(state["lessons"]) >= LESSONS:
            raise Refusal("too_many_lessons", f"There are {LESSONS} lessons: delete an old one.")
        lesson_id = new_id(state, "l", tag)
        state["lessons"][lesson_id] = empty_lesson(title)
    return {"lesson_id": lesson_id}


@server.on("select_lesson", presenter=True)
def select_lesson(lesson_id: str) -> None:
    """Switch to a lesson."""
    with server.change() as state:
        switch(state, lesson_id)


@server.on("rename_lesson", presenter=True)
def rename_lesson(lesson_id: str, title: Title) -> None:
    """Change a lesson's title."""
    with server.change() as state:
        find_lesson(state, lesson_id)["_title"] = title


@server.on("restart_lesson", presenter=True)
def restart_lesson(lesson_id: str) -> None:
    """Make a lesson ready for another class: keep its questions, drop votes and names."""
    with server.change() as state:
        lesson = find_lesson(state, lesson_id)
        present(state, None)
        for poll_id in lesson["_order"].copy():
            state["polls"].pop(poll_id, None)
            if "quick" in state["_questions"][poll_id]:
                remove(state, poll_id)
        lesson["names"] = {"_of": {}}
        switch(state, lesson_id)


@server.on("delete_lesson", presenter=True)
def delete_lesson(lesson_id: str) -> None:
    """Delete a lesson with its questions, votes and names."""
    with server.change() as state:
        if state["lesson"] == lesson_id:
            present(state, None)
        for poll_id in find_lesson(state, lesson_id)["_order"]:
            del state["_questions"][poll_id]
            state["polls"].pop(poll_id, None)
        del state["lessons"][lesson_id]
        if not state["lessons"]:
            state["lessons"][new_id(state, "l")] = empty_lesson("")
        if state["lesson"] == lesson_id:
            switch(state, list(state["lessons"])[-1])


# --- helpers --------------------------------------------------------------------------------


def ask(state: Any, poll_id: str) -> Reply:
    """Open a question's poll, and start its timer."""
    present(state, poll_id)
    if poll_id not in state["polls"]:
        question = state["_questions"][poll_id].copy()
        # Fixed from here on: an anonymous poll never gets names afterwards.
        named = state["settings"]["names"] or "commitment" in question
        box = {"counts": {}, "voters": 0, "_of": {}}
        if "commitment" in question:
            box["_counts"] = {}
        state["polls"][poll_id] = {**question, **box, "named": named, "shown": False}
    poll = find(state, poll_id)
    if "right" in poll:
        raise Refusal("revealed", "The class has seen the right answer already.")
    if "seconds" in poll and poll.get("status") != "open":
        poll["ends"] = server.time() + poll["seconds"]
        poll.setdefault("_asked", server.time())  # points count from the first time
        poll["_job"] = server.after(poll["seconds"] + GRACE_SECONDS, time_out, poll_id=poll_id)
        poll.pop("_timed_out", None)
    apply_moderation(state, poll)
    return update(state, poll_id, status="open")


def apply_moderation(state: Any, poll: Any) -> None:
    """Hold a poll's answers back if the settings say so. Nothing releases them all at once."""
    if poll["kind"] in WRITTEN and state["settings"]["moderated"]:
        poll["moderated"] = True
        recount(poll)


def present(state: Any, poll_id: str | None) -> None:
    """Make a question the current one, and close the previous one."""
    if poll_id is not None and (lesson_id := lesson_of(state, poll_id)) != state["lesson"]:
        switch(state, lesson_id)
    if state["current"] != poll_id and state["current"] in state["polls"]:
        update(state, state["current"], status="closed")
    state["current"] = poll_id


def switch(state: Any, lesson_id: str) -> None:
    """Make a lesson the current one, with no question on the screen."""
    present(state, None)
    scores.publish(state, find_lesson(state, lesson_id))
    state["lesson"] = lesson_id


def remove(state: Any, poll_id: str) -> None:
    """Remove a question from its lesson, with its ballots and points."""
    lesson = state["lessons"][lesson_of(state, poll_id)]
    if state["current"] == poll_id:
        present(state, None)
    lesson["_order"].remove(poll_id)
    del state["_questions"][poll_id]
    if "right" in state["polls"].pop(poll_id, ()):
        scores.publish(state, lesson)


def update(state: Any, poll_id: str, **changes: Any) -> Reply:
    """Change a poll, and return its status. Closing it stops its timer."""
    poll = find(state, poll_id)
    poll.update(changes)
    if poll["status"] == "closed":
        server.cancel(poll.pop("_job", None))
    if poll["shown"] and "_counts" in poll:
        poll["counts"] = poll.pop("_counts")
    return standing(state, poll_id)


def standing(state: Any, poll_id: str | None) -> Reply:
    """Return a poll's status. A question that has not been asked is ``ready``."""
    poll = state["polls"].get(poll_id or "", {"status": "ready", "shown": False})
    return {"poll_id": poll_id, "status": poll["status"], "shown": poll["shown"]}


def new_id(state: Any, prefix: str, tag: str | None = None) -> str:
    """Return a new id, made of the sender's random tag or else of a counter.

    Pages send a tag. During a network split both parts would count to the same id, and the votes
    of one part would later land in the other's poll.
    """
    state["created"] += 1
    made = f"{prefix}{tag or state['created']}"
    if made in state["_questions"] or made in state["lessons"]:
        raise Refusal("bad_message", "That tag is in use.")
    return made


def find(state: Any, poll_id: str) -> Any:
    """Return the poll that a message is about."""
    if poll_id not in state["polls"]:
        lesson_of(state, poll_id)
        raise Refusal("poll_closed", "This question has not been asked yet.")
    return state["polls"][poll_id]


def find_lesson(state: Any, lesson_id: str) -> Any:
    """Return the lesson that a message is about."""
    if lesson_id not in state["lessons"]:
        raise Refusal("unknown_lesson", "There is no such lesson; it may have been deleted.")
    return state["lessons"][lesson_id]


def lesson_of(state: Any, poll_id: str) -> str:
    """Return the id of the lesson that holds a question."""
    for lesson_id, lesson in state["lessons"].items():
        if poll_id in lesson["_order"]:
            return str(lesson_id)
    raise Refusal("unknown_poll", "There is no such poll; it may have been deleted.")


# --- saved data -----------------------------------------------------------------------------


@server.upgrade(2)
def upgrade(state: dict[str, Any]) -> None:
    """Version 1 is what ftweb 0.1 or 1.0 saved, or the first partly converted by the second."""
    if "lessons" not in state:
        make_first_lesson(state)
    for poll in state["polls"].values():
        if "ballots" in poll:
            adopt(poll, poll.pop("ballots"))
            poll.setdefault("named", False)
        if poll["status"] == "open" and "ends" in poll and "_job" not in poll:
            poll.update(status="closed", _timed_out=True)  # an upgrade cannot schedule its job


def make_first_lesson(state: dict[str, Any]) -> None:
    """Make a lesson of loose polls, of which several may be open, and some not yet asked."""
    state.update(server.initial_state | state)
    for poll_id, poll in list(state["polls"].items()):
        state["lessons"]["l0"]["_order"].append(poll_id)
        kept = ("kind", "question", "options")
        state["_questions"][poll_id] = {name: poll[name] for name in kept}
        if poll["status"] == "ready":
            del state["polls"][poll_id]
        elif poll_id != state["current"]:
            poll["status"] = "closed"
