"""The handlers with which a teacher prepares lessons and their questions."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from typing import Annotated, Any, Final

import lessons
import privacy
import runs
from lessons import lesson_of
from msgspec import Meta
from questions import Draft, Key, Page, Picture, Sealed, check
from rules.kinds import Kind
from rules.limits import LESSON_PAGES, LESSON_QUESTIONS, LESSONS, ROUNDS
from rules.setting_members import accept_settings
from serving import Reply, Tag, Title, bind_to_run, open_poll, server

from editing import corrections, versions
from ftweb import Refusal, Source

type Place = Annotated[int, Meta(ge=0, lt=2 * LESSON_QUESTIONS * ROUNDS + LESSON_PAGES)]

_PREPARED, _QUICK, _PAGES = "questions", "quick polls in one class", "pages of slides"
_MOST_OF_SORT: Final = {_PREPARED: LESSON_QUESTIONS, _QUICK: LESSON_QUESTIONS, _PAGES: LESSON_PAGES}


class Tagged(Draft):
    tag: Tag | None = None


@server.on("create_poll", presenter=True, sealed=True)
@accept_settings
def create_poll(
    kind: Kind,
    question: str,
    options: list[str] | None = None,
    key: Key | None = None,
    picture: Picture | None = None,
    replaces: str | None = None,
    lesson_id: str | None = None,
    open: bool = True,  # noqa: A002 - the field's name in messages
    tag: Tag | None = None,
    targets: list[str] | None = None,
    explanation: Sealed | None = None,
    flag: Sealed | None = None,
    page: Page | None = None,
    **settings: Any,
) -> Reply:
    """Add a question to a lesson, and ask it unless ``open`` is false.

    A replaced question gets a new id, so that no vote for the old wording can count for it.
    """
    basics = (kind, question, options, key, picture, targets, explanation, flag)
    checked = check(Draft(*basics, page, **settings))
    reply = _create(checked, tag, replaces, lesson_id, is_asked=open)
    with server.change() as state:
        gone = [versions.get_stem(replaces)] if replaces else []
        _note_edit(state, reply["poll_id"], gone + ([] if tag else [reply["poll_id"]]))
    return reply


def _create(
    checked: dict[str, Any],
    tag: str | None,
    replaces: str | None = None,
    lesson_id: str | None = None,
    *,
    is_asked: bool,
) -> Reply:
    runs.make_room(server)
    runs.check_room(server)
    with server.change() as state:
        lesson_id = (lesson_of(state, replaces) if replaces else lesson_id) or state["lesson"]
        lesson = lessons.find(state, lesson_id)
        order = lesson["_order"]
        place = len(order)
        if replaces is not None:
            place = order.index(replaces)
            lessons.remove(server, state, replaces)
        elif is_asked and state["current"] in order:
            place = order.index(lessons.rounds(state, state["current"])[-1]) + 1
        elif is_asked:
            asked = lessons.polls_of(state, lesson_id)
            place = next((at for at, one in enumerate(order) if one not in asked), place)
        [poll_id] = _insert(state, lesson_id, place, [(tag, checked)])
    if is_asked:
        open_poll(poll_id)
    return {"poll_id": poll_id}


@server.on("add_polls", presenter=True, sealed=True)
def add_polls(
    lesson_id: str,
    questions: Annotated[list[Tagged], Meta(max_length=LESSON_QUESTIONS)],
    at: Place | None = None,
) -> Reply:
    """Add several questions to a lesson, all or none."""
    checked = [(one.tag, check(one)) for one in questions]
    runs.make_room(server)
    runs.check_room(server)
    with server.change() as state:
        lesson = lessons.find(state, lesson_id)
        made = _insert(state, lesson_id, len(lesson["_order"]) if at is None else at, checked)
        if at is not None:
            lessons.gather_rounds(state, lesson)
        counted = [poll_id for poll_id, one in zip(made, questions, strict=True) if not one.tag]
        versions.note_edit(state, lesson_id, server.accepted_at(), counted)
    return {"poll_ids": made}


@server.on("clear_flags", presenter=True)
def clear_flags(poll_ids: list[str]) -> None:
    """Say that the teacher has seen these imported questions."""
    with server.change() as state:
        seen = [one for one in poll_ids if state["_questions"].get(one, {}).pop("_flag", None)]
        parts: dict[str, list[str]] = {}
        for one in seen:
            parts.setdefault(lesson_of(state, one), []).append(f"{versions.get_stem(one)} _flag")
        for lesson_id, cleared in parts.items():
            versions.note_edit(state, lesson_id, server.accepted_at(), cleared)


@server.on("edit_poll", presenter=True, sealed=True)
@accept_settings
def edit_poll(
    source: Source,
    poll_id: str,
    kind: Kind,
    question: str,
    options: list[str] | None = None,
    key: Key | None = None,
    picture: Picture | None = None,
    opened: str | None = None,
    targets: list[str] | None = None,
    explanation: Sealed | None = None,
    flag: Sealed | None = None,
    is_correction: bool = False,
    **settings: Any,
) -> Reply:
    """Correct a question, and keep its ballots. A revealed one needs its key ``opened``.

    ``is_correction`` says that it stays the same question, whatever changes in its texts.
    """
    basics = (kind, question, options, key, picture, targets, explanation, flag)
    checked = check(Draft(*basics, **settings))
    with server.change() as state:
        now = server.accepted_at()
        if source.replayed and not is_correction:
            corrections.check_unanswered(state, poll_id, checked)
        corrections.note_change(state, poll_id, checked, now, is_correction=is_correction)
        corrections.correct(state, poll_id, checked, opened or "")
        _tell_phones(state, lesson_of(state, poll_id), [poll_id])
    return {"poll_id": poll_id}


@server.on("quick_poll", presenter=True)
@bind_to_run
def quick_poll(
    kind: Kind, question: str, options: list[str] | None = None, tag: Tag | None = None
) -> Reply:
    """Ask a question on the spur of the moment. It belongs to this run only."""
    reply = _create(check(Draft(kind, question, options)) | {"quick": True}, tag, is_asked=True)
    with server.change() as state:
        del state["polls"][reply["poll_id"]]["quick"]  # only the question has this mark
    return reply


@server.on("move_poll", presenter=True)
def move_poll(poll_id: str, to: Place) -> None:
    """Move a question within its lesson."""
    with server.change() as state:
        lesson = state["lessons"][lesson_of(state, poll_id)]
        lesson["_order"].remove(poll_id)
        lesson["_order"].insert(to, poll_id)
        lessons.gather_rounds(state, lesson)
        _note_edit(state, poll_id, ["order"])


@server.on("delete_poll", presenter=True)
def delete_poll(poll_id: str) -> Reply:
    """Delete a question and its ballots. No other takes its place on the screen."""
    with server.change() as state:
        _note_edit(state, poll_id, [versions.get_stem(poll_id)])
        lessons.remove(server, state, poll_id)
    return {"poll_id": poll_id}


@server.on("create_lesson", presenter=True, sealed=True)
def create_lesson(title: Title = "", tag: Tag | None = None) -> Reply:
    """Add an empty lesson."""
    with server.change() as state:
        check_room_for_lesson(state)
        lesson_id = lessons.new_id(state, "l", tag)
        state["lessons"][lesson_id] = lessons.empty(title)
        versions.note_edit(state, lesson_id, server.accepted_at())
    return {"lesson_id": lesson_id}


@server.on("select_lesson", presenter=True)
def select_lesson(lesson_id: str) -> None:
    """Switch to a lesson. The run in progress is paused."""
    runs.switch(server, lesson_id)


@server.on("rename_lesson", presenter=True, sealed=True)
def rename_lesson(lesson_id: str, title: Title) -> None:
    """Change a lesson's title."""
    with server.change() as state:
        lessons.find(state, lesson_id)["_title"] = title
        versions.note_edit(state, lesson_id, server.accepted_at(), ["title"])


@server.on("delete_lesson", presenter=True)
def delete_lesson(lesson_id: str) -> None:
    """Delete a lesson with its questions, votes and names. Its archived runs stay."""
    with server.change() as state:
        lessons.find(state, lesson_id)
        current = state["lesson"] == lesson_id
    if current:
        runs.pause(server)
    with server.change() as state:
        versions.note_deleted_lesson(state, lesson_id)
        for poll_id in state["lessons"].pop(lesson_id)["_order"]:
            del state["_questions"][poll_id]
        if run := state["_paused"].pop(lesson_id, None):
            versions.note_deleted_run(state, run["id"], run["date"])
        if not state["lessons"]:
            state["lessons"][lessons.new_id(state, "l")] = lessons.empty("")
        last = list(state["lessons"])[-1]
    if current:
        runs.resume(server, last)


def check_room_for_lesson(state: Any) -> None:
    """Refuse a further lesson if there are as many as fit."""
    if len(state["lessons"]) >= LESSONS:
        raise Refusal("too_many_lessons", f"There are {LESSONS} lessons: delete an old one.")


def check_size(state: Any, lesson: Any, added: Iterable[str] | None = None) -> None:
    """Refuse a lesson that has too many questions, quick polls or pages.

    Only the sorts of those just ``added`` count. So a lesson that was made under a higher limit
    still takes quick polls.
    """
    questions, order = state["_questions"], lesson["_order"]
    if len(order) <= min(LESSON_QUESTIONS, LESSON_PAGES):
        return
    sorts = {one: _find_sort(questions[one]) for one in order}
    counts = Counter(sorts.values())
    grown = counts.keys() if added is None else {sorts[one] for one in added}
    for sort, most in _MOST_OF_SORT.items():
        if sort in grown and counts[sort] > most:
            raise Refusal("too_many_polls", f"A lesson has up to {most} {sort}.")


def _find_sort(question: Any) -> str | None:
    """Return which limit a question counts towards. A further round counts towards none."""
    if "page" in question:
        return _PAGES
    if "first" in question:
        return None
    return _QUICK if "quick" in question else _PREPARED


def _insert(
    state: Any, lesson_id: str, place: int, added: list[tuple[str | None, dict[str, Any]]]
) -> list[str]:
    """Put checked questions, each with its tag, into a lesson. Return their ids."""
    order, stored = state["lessons"][lesson_id]["_order"], state["_questions"]
    made: list[str] = []
    for tag, question in added:
        made.append(lessons.new_id(state, "p", tag))
        stored[made[-1]] = question
        order.insert(place + len(made) - 1, made[-1])
    privacy.share_questions(state, lesson_id, made)
    check_size(state, state["lessons"][lesson_id], made)
    _tell_phones(state, lesson_id, made)
    return made


def _note_edit(state: Any, poll_id: str, parts: list[str]) -> None:
    """Mark a question's lesson as edited, unless the question belongs to one run only."""
    lesson_id = lesson_of(state, poll_id)
    if "quick" not in state["_questions"][poll_id]:
        versions.note_edit(state, lesson_id, server.accepted_at(), parts)


def _tell_phones(state: Any, lesson_id: str, poll_ids: list[str]) -> None:
    """Phones load the code for maths, and ask for a name, before any timer runs."""
    if lesson_id == state["lesson"]:
        lessons.note_maths(state, poll_ids)
        if any("commitment" in state["_questions"][one] for one in poll_ids):
            state["lessons"][lesson_id]["quiz"] = True
