"""Classroom voting: the server. It runs in whichever browser tab hosts the class.

1. A *lesson* is an ordered list of *questions*. Only presenters see them (``_questions``).
2. Asking a question makes a *poll* of it, under the same id: a public copy with a ballot box.
3. One question is ``current``. The projector shows it, and the phones follow. No other is open,
   except one for questions from the class.
4. A question with a time limit is closed by a job, whoever hosts and whichever pages are open.
5. Polls and names belong to one *run* of a lesson. Finished runs leave the state (``runs.py``).
6. No input is trusted. A bad request is refused with a code and a sentence, and changes nothing.

ftweb's docs/reference/voting-api.md lists the messages.
"""

from __future__ import annotations

from typing import Annotated, Any

# The modules that are unused here have further handlers.
import ballots
import lessons
import runs
import scores
import starting  # noqa: F401
from asking import ahead, collecting, digest, paced  # noqa: F401
from asking.casting import Voter, note_reveal, read_key, take_press
from ballots import Choice
from editing import corrections, preparing, slides  # noqa: F401
from lessons import find_poll, lesson_of
from migrations import archive_upgrade
from msgspec import Meta
from people import attending, classes, erasing  # noqa: F401
from questions import Explanation
from records import adding, awaiting, filing, late_votes, lost_questions, sittings  # noqa: F401
from rules import numerals
from rules.anonymity import Ticket
from rules.kinds import BY_HAND, WRITTEN
from rules.limits import ANSWERS_PER_PAGE
from rules.union import Ballot, Version
from serving import (
    Answer,
    Reply,
    Tag,
    apply_moderation,
    ask,
    bind_to_run,
    open_poll,
    server,
    tell_soon,
    update,
)

from ftweb import Refusal, Source

# --- students -------------------------------------------------------------------------------


@server.on("vote")
def vote(
    source: Source,
    poll_id: str,
    choice: Choice,
    run: str | None = None,
    unfinished: bool = False,
    version: Version | None = None,
    student: Voter | None = None,
    ticket: Ticket | None = None,
) -> Reply:
    """Record a device's ballot, in place of its earlier one.

    One that is ``unfinished`` was sent by the phone, while its student may have been typing.
    """
    ballot = Ballot(choice=choice, at=server.accepted_at())
    if unfinished:
        ballot["unfinished"] = True
    with server.change() as state:
        take_press(
            state, source, poll_id, ballot, run=run, version=version, student=student, ticket=ticket
        )
    return {"accepted": True}


@server.on("withdraw_vote")
def withdraw_vote(
    source: Source,
    poll_id: str,
    run: str | None = None,
    student: Voter | None = None,
    ticket: Ticket | None = None,
) -> None:
    """Take a device's ballot back, for as long as it could be changed."""
    ballot = Ballot(choice=None, at=server.accepted_at())
    with server.change() as state:
        take_press(state, source, poll_id, ballot, run=run, student=student, ticket=ticket)


@server.on("tally")
def tally(source: Source, poll_id: str) -> Reply:
    """Count a poll, for a student as far as phones show it. Options without votes are listed."""
    with server.change() as state:
        poll = find_poll(state, poll_id, presenter=source.presenter)
        poll = digest.limit_counts(poll, presenter=source.presenter)
        counts = ballots.count(poll, with_secret=poll["kind"] in BY_HAND)
        if poll["kind"] == "number":
            counts = numerals.count_decimals(counts)
        return {"poll_id": poll_id, "counts": counts, "voters": poll["voters"]}


@server.on("answers")
def answers(
    source: Source,
    poll_id: str,
    start: Annotated[int, Meta(ge=0)] = 0,
    count: Annotated[int, Meta(ge=0, le=ANSWERS_PER_PAGE)] = ANSWERS_PER_PAGE,
) -> None:
    """Send written answers to a phone that shows more than the top ones.

    A reply would fill the journal of a split class, and be reported as changed after the merge.
    """
    with server.change() as state:
        poll = written(state, poll_id, presenter=source.presenter)
        poll = digest.limit_counts(poll, presenter=source.presenter)
        page = digest.page(poll, source.device_id, start, count)
    server.send(source.client_id, {"type": "answers", "poll_id": poll_id, "start": start, **page})


@server.on("clock")
def clock() -> float:
    """Return the server's time, for scripts. Pages have ``connection.time()``."""
    return server.time()


# --- presenting -----------------------------------------------------------------------------


@server.on("ask_again", presenter=True)
@bind_to_run
def ask_again(poll_id: str, tag: Tag | None = None) -> Reply:
    """Open a further round of a question. The earlier ones keep their ballots."""
    with server.change() as state:
        made = lessons.add_round(state, poll_id, tag)
        for earlier in lessons.rounds(state, made)[:-1]:
            lessons.update(server, state, earlier, status="closed")
        hidden = list(state["polls"][earlier].get("_hidden", ()))
    open_poll(made)
    if hidden:
        update(made, _hidden=hidden, _approved=[])
    return {"poll_id": made}


@server.on("take_back", presenter=True)
@bind_to_run
def take_back(poll_id: str) -> None:
    """Undo asking a question that nobody has answered."""
    with server.change() as state:
        lessons.take_back(server, state, poll_id)


@server.on("close_poll", presenter=True)
@bind_to_run
def close_poll(poll_id: str) -> Reply:
    """Stop accepting votes."""
    return update(poll_id, status="closed")


@server.on("show_results", presenter=True)
@bind_to_run
def show_results(poll_id: str) -> Reply:
    """Show the results on the phones."""
    return update(poll_id, shown=True)


@server.on("hide_results", presenter=True)
@bind_to_run
def hide_results(poll_id: str) -> Reply:
    """Keep the results off the phones' screens."""
    return update(poll_id, shown=False)


@server.on("reveal", presenter=True)
@bind_to_run
def reveal(source: Source, poll_id: str, key: str = "", explanation: Explanation = "") -> Reply:
    """Close a poll and show its results. A quiz question needs its key, and awards points."""
    with server.change() as state:
        poll = find_poll(state, poll_id)
        if "commitment" in poll and read_key(source, poll, key) is None:
            note_reveal(state, poll_id)
            scores.publish(state)
            return lessons.update(server, state, poll_id, status="closed")
        if explanation:
            poll["explanation"] = explanation
        if "commitment" in poll:
            poll["right"] = scores.right_options(poll, key)
            poll.pop("_skipped", None)
            note_reveal(state, poll_id)
            scores.publish(state)
    return update(poll_id, status="closed", shown=True)


@server.on("show_finale", presenter=True)
@bind_to_run
def show_finale(source: Source, keys: dict[str, str] | None = None) -> None:
    """End on the podium. Selecting a question goes back.

    ``keys`` are those of questions that were never revealed, which count in the exports too.
    Without that member, the keys of a self-paced lesson stay withheld if they are.
    """
    with server.change() as state:
        lessons.present(server, state, None)
        if keys is not None:
            state["run"].pop("withheld", None)
        for poll_id, key in (keys or {}).items():
            if "commitment" in (poll := find_poll(state, poll_id, presenter=False)):
                note_reveal(state, poll_id)
                if (right := read_key(source, poll, key)) is None:
                    continue
                if "right" not in poll:
                    poll["_skipped"] = True  # the projector keeps its key hidden
                lessons.update(server, state, poll_id, status="closed", shown=True, right=right)
        state["run"]["finale"] = True
        scores.publish(state)


@server.on("keep_open", presenter=True)
@bind_to_run
def keep_open(poll_id: str | None) -> None:
    """Take questions from the class during the whole lesson. None stops that."""
    runs.make_room(server)
    with server.change() as state:
        if poll_id is not None:
            if lesson_of(state, poll_id) != state["lesson"]:
                raise Refusal("bad_question", "This question belongs to another lesson.")
            if state["_questions"][poll_id]["kind"] != "questions":
                raise Refusal("bad_question", "Only questions from the class can stay open.")
            ask(state, poll_id)
        lessons.keep_open(server, state, poll_id)


@server.on("moderate", presenter=True)
@bind_to_run
def moderate(poll_id: str, answer: Answer, show: bool) -> None:
    """Approve or hide a written answer."""
    with server.change() as state:
        ballots.judge(poll := written(state, poll_id), answer, show=show)
        tell_soon(poll_id, poll)
        if not show or poll_id not in state["polls"]:  # approvals come by the hundred
            digest.renew(poll)


@server.on("mark_answered", presenter=True)
@bind_to_run
def mark_answered(poll_id: str, answer: Answer, answered: bool = True) -> None:
    """Mark a question from the class as answered."""
    with server.change() as state:
        ballots.mark_answered(poll := written(state, poll_id), answer, answered=answered)
        tell_soon(poll_id, poll)
        digest.renew(poll)


@server.on("settings", presenter=True)
def settings(
    names: bool | None = None,
    board: bool | None = None,
    moderated: bool | None = None,
    points: bool | None = None,
    at_end: bool | None = None,
    mark_written: bool | None = None,
) -> None:
    """Switch names, points, the leaderboard, or the approval of answers on or off."""
    if mark_written is not None:  # ignoring it would put names to answers meant to be anonymous
        raise Refusal(
            "bad_message",
            "There is no switch mark_written. A text question in a quiz has its students' names, "
            "unless you give it weight: 0.",
        )
    given = {"names": names, "board": board, "moderated": moderated}
    given |= {"points": points, "at_end": at_end}
    with server.change() as state:
        state["settings"].update({name: on for name, on in given.items() if on is not None})
        if (board, points, at_end) != (None, None, None):
            scores.publish(state)
        for poll_id, poll in state["polls"].items() if moderated else ():
            if poll_id == state["current"] or poll["status"] == "open":
                apply_moderation(state, poll)


# --- classes --------------------------------------------------------------------------------


@server.on("reopen_part", presenter=True, sealed=True)
def reopen_part(run_id: str, part: int, path: list[str], value: dict[str, Any] | list[Any]) -> None:
    """Take a part of an archived run, which only a presenter's page can read."""
    runs.take_part(server, run_id, part, path, value)


@server.on("reopen_run", presenter=True)
def reopen_run(run_id: str, parts: int) -> None:
    """Archive the results so far, and go on with an earlier class."""
    archive_upgrade.convert_and_reopen(run_id, parts)


@server.on("delete_run", presenter=True)
def delete_run(run_id: str) -> None:
    """Delete an earlier class's results."""
    with server.change() as state:
        runs.delete(state, run_id)
        classes.drop_empty_classes(state)


# --- helpers --------------------------------------------------------------------------------


def written(state: Any, poll_id: str, *, presenter: bool = True) -> Any:
    """Return a poll that has written answers."""
    poll = find_poll(state, poll_id, presenter=presenter)
    if poll["kind"] not in WRITTEN:
        raise Refusal("bad_question", "This question has no written answers.")
    return poll
