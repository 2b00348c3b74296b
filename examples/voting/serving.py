"""The steps that the server's handlers share: showing, asking and closing a question."""

from __future__ import annotations

import functools
import inspect
from collections.abc import Callable
from typing import Annotated, Any, Final

import ballots
import lessons
import privacy
import runs
import upgrades
from asking import digest
from initial import server as server
from lessons import lesson_of
from migrations import catch_up_upgrade, roll_upgrade, state_upgrade
from msgspec import Meta
from people import classes
from rules.kinds import MODERATED, SOLVED
from rules.limits import ANSWER_CHARS, TITLE_CHARS
from rules.marking import get_rules

from ftweb import Refusal

type Title = Annotated[str, Meta(max_length=TITLE_CHARS)]
type Tag = Annotated[str, Meta(pattern=r"^[a-z]{8}\Z")]
type Answer = Annotated[str, Meta(max_length=ANSWER_CHARS)]
type Reply = dict[str, Any]

GRACE_SECONDS: Final = 1.0
"""A vote that is cast just in time needs a moment to arrive."""

server.upgrade(2)(upgrades.to_lessons)
server.upgrade(3)(upgrades.to_runs)
server.upgrade(4)(upgrades.to_numbers)
server.upgrade(5)(upgrades.to_aliases)
server.upgrade(6)(roll_upgrade.add_ids)
server.upgrade(7)(state_upgrade.to_one_form)
server.upgrade(8)(catch_up_upgrade.to_sittings)
server.upgrade(9)(upgrades.to_version_9)


def bind_to_run[R](handler: Callable[..., R]) -> Callable[..., R]:
    """Give a handler the optional member ``run``, and refuse its message in any other run.

    The next class has the same questions, and a remote may hand in its presses only then.
    """

    @functools.wraps(handler)
    def call(*arguments: Any, run: str | None = None, **members: Any) -> R:
        with server.change() as state:
            runs.check_current(state, run)
        return handler(*arguments, **members)

    signature = inspect.signature(handler)
    member = inspect.Parameter(
        "run", inspect.Parameter.KEYWORD_ONLY, default=None, annotation=str | None
    )
    parameters = [*signature.parameters.values(), member]
    call.__dict__["__signature__"] = signature.replace(parameters=parameters)
    return call


@server.on("open_poll", presenter=True)
@server.on("reopen_poll", presenter=True)
@bind_to_run
def open_poll(poll_id: str) -> Reply:
    """Put a question on the screen and let people vote."""
    select_poll(poll_id)
    runs.make_room(server)
    with server.change() as state:
        return ask(state, poll_id)


@server.on("select_poll", presenter=True)
@bind_to_run
def select_poll(poll_id: str | None) -> Reply:
    """Put a question on the screen without opening it. None shows how to join."""
    with server.change() as state:
        current = state["lesson"]
        lesson_id = current if poll_id is None else lesson_of(state, poll_id)
        check_seen(state, poll_id)
    if lesson_id != current:
        runs.switch(server, lesson_id)
    with server.change() as state:
        lessons.present(server, state, poll_id)
        poll = state["polls"].get(poll_id or "", {"status": "ready", "shown": False})
        return {"poll_id": poll_id, "status": poll["status"], "shown": poll["shown"]}


@server.job
def time_out(poll_id: str) -> None:
    """Close a poll whose time is up."""
    update(poll_id, status="closed", _timed_out=True)


@server.job
def renew_digest(poll_id: str) -> None:
    """Tell the phones about the latest votes of a large poll."""
    with server.change() as state:
        if poll_id in state["polls"]:
            digest.renew(state["polls"][poll_id])


def tell_soon(poll_id: str, poll: Any) -> None:
    """See to it that the phones learn of a change to a poll's counts."""
    if pause := digest.note_change(poll, server.time()):
        server.after(pause, renew_digest, poll_id=poll_id)


def reopen_run(run_id: str, parts: int) -> None:
    """Archive the results so far, and go on with the run whose parts have come."""
    runs.reopen(server, run_id, parts)
    with server.change() as state:
        for poll_id, poll in state["polls"].items():
            if digest.clear(poll):
                tell_soon(poll_id, poll)  # all digests together may not fit into this change


def check_seen(state: Any, poll_id: str | None) -> None:
    """Keep an imported question that may be misread from the class."""
    if poll_id and "_flag" in state["_questions"][poll_id]:
        raise Refusal("flagged", "This question was flagged when it was imported: check it first.")


def ask(state: Any, poll_id: str, *, timed: bool = True) -> Reply:
    """Open a question's poll, and start its timer. A slide takes no votes."""
    classes.note_activity(state, server.accepted_at())
    privacy.share_lesson(state)
    if poll_id not in state["polls"]:
        check_seen(state, poll_id)
        runs.check_room(server)
        state["polls"][poll_id] = make_poll(state, poll_id)
    poll = state["polls"][poll_id]
    if "right" in poll:
        raise Refusal("revealed", "The class has seen the right answer already.")
    poll.pop("explanation", None)
    if not timed:
        server.cancel(poll.pop("_job", None))
        for member in ("ends", "_timed_out"):
            poll.pop(member, None)
    elif "seconds" in poll and poll.get("status") != "open":
        poll["ends"] = server.accepted_at() + poll["seconds"]
        poll.setdefault("_asked", server.accepted_at())  # points count from the first time
        left = poll["seconds"] - (server.time() - server.accepted_at())
        poll["_job"] = server.after(left + GRACE_SECONDS, time_out, poll_id=poll_id)
        poll.pop("_timed_out", None)
    apply_moderation(state, poll)
    status = "closed" if poll["kind"] == "slide" else "open"
    return lessons.update(server, state, poll_id, status=status)


def make_poll(state: Any, poll_id: str) -> dict[str, Any]:
    """Return a question's poll, without ballots or a status, as ``web/rules/serving.ts`` does."""
    question = state["_questions"][poll_id].copy()
    # Fixed from here on: an anonymous poll never gets names afterwards.
    named = lessons.is_named(state, poll_id)
    box = {"counts": {}, "voters": 0, "_of": {}, **get_rules(question["kind"])}
    is_marked = "commitment" in question or lessons.is_marked_by_hand(state, poll_id)
    if is_marked or question["kind"] in SOLVED:
        box["_counts"] = {}
    poll = {**question, **box, "named": named, "shown": False, "given": True}
    digest.renew(poll)
    return poll


def apply_moderation(state: Any, poll: Any) -> None:
    """Hold a poll's answers back if the settings say so. Nothing releases them all at once."""
    if poll["kind"] in MODERATED and state["settings"]["moderated"]:
        poll["moderated"] = True
        ballots.recount(poll)
        digest.renew(poll)


def update(poll_id: str, **changes: Any) -> Reply:
    """Change a poll, and return its standing."""
    with server.change() as state:
        return lessons.update(server, state, poll_id, **changes)
