"""Stores the lessons, classes and runs that a presenter's page adds from elsewhere.

Only that page can open what is sealed, so it decides what is new (``web/merge``). Each message
can be sent again, and a lesson gets its marks last. So an interruption is mended by adding again.
"""

from __future__ import annotations

from typing import Annotated, Any, Final, NotRequired, TypedDict

import lessons
import privacy
import runs
from editing import preparing, slides, versions
from msgspec import Meta
from people import classes
from people.roll import ColumnLink, Id, SchoolClass, normalize_name
from questions import Draft, Sealed, check
from rules.limits import (
    ARCHIVED_RUNS,
    HANDOUTS,
    LARGEST_COUNT,
    LESSON_PAGES,
    LESSON_QUESTIONS,
    LESSON_VERSIONS,
)
from serving import Tag, Title, server

from ftweb import Refusal, files

type Key = Annotated[str, Meta(pattern=r"^[a-z0-9-]{1,40}(_[0-9]{1,6})?\Z")]
type Mark = Annotated[str, Meta(pattern=r"^[0-9a-f]{6}\Z")]
type Marks = Annotated[
    str, Meta(pattern=r"^([0-9a-f]{6})*\Z", max_length=LESSON_VERSIONS * versions.MARK_CHARS)
]
type Count = Annotated[int, Meta(ge=0, le=LARGEST_COUNT)]

_UNFINISHED_QUESTIONS: Final = 2 * (LESSON_QUESTIONS + LESSON_PAGES)
"""While a lesson is being replaced, it has its old questions beside the new."""

_VERDICTS: Final = ("checked", "earlier", "missed", "failed", "mended", "differing")
"""The verdicts of an archived run, from the best to the worst (docs/reference/checking.md)."""


class Deck(TypedDict):
    """A PDF's name and its sealed key."""

    name: str
    key: Annotated[str, Meta(max_length=1_000)]


class Handout(TypedDict):
    """A link, or else the file that the lesson has under this tag."""

    tag: Tag
    name: str
    url: NotRequired[str]


class Summary(TypedDict):
    """What the state says about an archived run."""

    lesson_id: Key
    title: Title
    class_id: Id
    date: float | None
    students: Count
    questions: Count
    column: NotRequired[ColumnLink]
    verdict: NotRequired[Annotated[str, Meta(max_length=40)]]
    """What the laptop that it comes from has found when it checked the run."""


@server.on("reserve_ids", presenter=True)
def reserve_ids(up_to: Count) -> int:
    """Count on from beyond the numbers that ids from elsewhere have. Return the count."""
    with server.change() as state:
        for counter in ("created", "_runs"):
            state[counter] = max(state[counter], up_to)
        return int(state["created"])


@server.on("put_questions", presenter=True, sealed=True)
def put_questions(lesson_id: Key, basis: str, title: Title, questions: dict[Key, Draft]) -> None:
    """Add or replace questions by their ids. If there is no such lesson, it is begun."""
    checked = {poll_id: check(draft) for poll_id, draft in questions.items()}
    runs.make_room(server)
    runs.check_room(server)
    with server.change() as state:
        if lesson_id not in state["lessons"]:
            preparing.check_room_for_lesson(state)
            state["lessons"][lesson_id] = lessons.empty(title)
        lesson = _find_unchanged(state, lesson_id, basis)
        if not basis:
            lesson["_unfinished"] = True
        own = set(lesson["_order"])
        for poll_id, question in checked.items():
            if poll_id not in own:
                if poll_id in state["_questions"]:
                    raise _overtaken()
                lesson["_order"].append(poll_id)
                privacy.share_questions(state, lesson_id, [poll_id])
            state["_questions"][poll_id] = question
        if len(lesson["_order"]) > _UNFINISHED_QUESTIONS:
            raise Refusal("too_many_polls", f"A lesson has up to {LESSON_QUESTIONS} questions.")


@server.on("put_file", presenter=True, sealed=True)
def put_file(lesson_id: str, basis: str, tag: Tag, manifest: dict[str, Any]) -> None:
    """Give a lesson the file of a PDF or a handout, which ``finish_lesson`` then names."""
    runs.check_room(server)
    with server.change() as state:
        lesson = _find_unchanged(state, lesson_id, basis)
        lesson.get("_files", {}).pop(tag, None)
        slides.keep_file(state, lesson, tag, manifest)


@server.on("put_edits", presenter=True, sealed=True)
def put_edits(lesson_id: str, basis: str, edits: dict[Mark, versions.Edit]) -> None:
    """Give a lesson what was changed with each of the marks that ``finish_lesson`` then names."""
    runs.check_room(server)
    with server.change() as state:
        _find_unchanged(state, lesson_id, basis).setdefault("_edits", {}).update(edits)


@server.on("finish_lesson", presenter=True, sealed=True)
def finish_lesson(
    lesson_id: str,
    basis: str,
    title: Title,
    order: list[str],
    decks: dict[Tag, Deck],
    handouts: Annotated[list[Handout], Meta(max_length=HANDOUTS)],
    on_phones: bool,
    marks: Marks,
) -> None:
    """Say what a lesson has of all that was put into it. The rest is dropped."""
    with server.change() as state:
        lesson = _find_unchanged(state, lesson_id, basis)
        _set_order(state, lesson, order)
        _set_material(lesson, decks, handouts)
        lesson.update(_title=title, _on_phones=on_phones)
        versions.set_marks(lesson, marks)
        lesson.pop("_unfinished", None)
        if not marks:
            versions.note_edit(state, lesson_id, server.accepted_at())
        if lesson_id == state["lesson"]:
            lessons.announce(state)


@server.on("put_class", presenter=True, sealed=True)
def put_class(class_id: Id, name: Title, codes_required: bool, changed_at: float) -> None:
    """Add a class under this id, or give it a later name and setting. Its list comes as edits."""
    with server.change() as state:
        if not normalize_name(name) or class_id == classes.NO_CLASS:
            raise Refusal("bad_name", "Give the class a name.")
        state["_classes"].setdefault(class_id, SchoolClass(name="", edits=[]))
        classes.rename(state, class_id, name)
        state["_classes"][class_id].update(codes_required=codes_required, changed_at=changed_at)
        if state["run"]["_class"] == class_id:
            classes.apply_class(state)


@server.on("put_run", presenter=True, sealed=True)
def put_run(
    run_id: Key, basis: str, about: Summary, manifest: dict[str, Any], keep: list[str]
) -> None:
    """Archive a sealed file, in place of the run's earlier one and the amendments beside that.

    Of the corrected keys beside it, those in ``keep`` stay. Its verdict never gets better.
    """
    file = files.check_manifest(manifest)
    runs.check_room(server)
    with server.change() as state:
        if run_id in [one["id"] for one in (state["run"], *state["_paused"].values())]:
            raise _overtaken()
        before = state["_archive"].get(run_id, {"about": {}}).copy()
        entry = state["_classes"].get(about["class_id"])
        if _describe_item(before) != basis or not (entry or about["class_id"] == classes.NO_CLASS):
            raise _overtaken()
        if not basis and len(state["_archive"]) >= ARCHIVED_RUNS:
            raise runs.archive_full()
        label: dict[str, object] = {**about, "name": entry["name"] if entry else ""}
        label["verdict"] = _choose_verdict(about.get("verdict"), before["about"].get("verdict"))
        if links := [one["column"] for one in (before["about"], about) if "column" in one]:
            label["column"] = max(links, key=lambda link: link["at"])
        for member in ("corrections", "corrected_at"):
            if kept := {k: v for k, v in before["about"].get(member, {}).items() if k in keep}:
                label[member] = kept
        state["_archive"][run_id] = {"about": label, "file": file.to_dict()}


@server.on("put_correction", presenter=True)
def put_correction(run_id: str, poll_id: Title, sealed: Sealed, at: float) -> None:
    """Keep a corrected key from elsewhere beside an archived run, unless that has a later one."""
    runs.check_room(server)
    with server.change() as state:
        about = runs.about_archived(state, run_id)
        if at >= about.setdefault("corrected_at", {}).get(poll_id, 0):
            about["corrected_at"][poll_id] = at
            about.setdefault("corrections", {})[poll_id] = sealed


@server.on("leave_out_run", presenter=True)
def leave_out_run(run_id: str, marks: list[Mark]) -> None:
    """Note that an archived run is not to get the corrections that its lesson has under these."""
    with server.change() as state:
        about = runs.about_archived(state, run_id)
        key = versions.format_run_key(run_id, about["date"])
        edits = state["lessons"].get(about["lesson_id"], {}).get("_edits", {})
        for mark in marks:
            correction = edits.get(mark, {}).get("correction")
            if correction and key not in correction["runs"]:
                correction["runs"].append(key)


def _find_unchanged(state: Any, lesson_id: str, basis: str) -> Any:
    """Return a lesson that no class is in, and whose last mark is the one that the page saw."""
    lesson = lessons.find(state, lesson_id)
    last = lesson.get("_versions", "")[-versions.MARK_CHARS :]
    if lessons.polls_of(state, lesson_id) or last != basis:
        raise _overtaken()
    return lesson


def _set_order(state: Any, lesson: Any, order: list[str]) -> None:
    own, wanted = set(lesson["_order"]), set(order)
    if len(wanted) < len(order) or not wanted <= own:
        raise Refusal("bad_message", "The order must list the lesson's questions, each once.")
    if state["current"] in own - wanted:
        lessons.present(server, state, None)
    for poll_id in sorted(own - wanted):
        del state["_questions"][poll_id]
    lesson["_order"] = order
    preparing.check_size(state, lesson)


def _set_material(lesson: Any, decks: dict[str, Deck], handouts: list[Handout]) -> None:
    stored = lesson.get("_files", {}).copy()
    tags = [*decks, *(one["tag"] for one in handouts if "url" not in one)]
    if not set(tags) <= set(stored):
        raise Refusal("bad_file", "A file of this lesson has not come.")
    kept = {tag: files.check_manifest(stored[tag]) for tag in tags}
    lesson["_files"] = {tag: stored[tag] for tag in tags}
    lesson["_decks"] = {
        tag: {"name": slides.check_name(deck["name"]), "key": deck["key"], "id": kept[tag].id}
        for tag, deck in decks.items()
    }
    lesson["_handouts"] = [
        slides.build_handout(one["tag"], one["name"], one.get("url", ""), kept.get(one["tag"]))
        for one in handouts
    ]


def _choose_verdict(given: str | None, stored: str | None) -> str:
    """Return the worse of the two. One that is not given, or is not final, is ``earlier``."""
    both = [given] if stored is None else [given, stored]
    return max((one if one in _VERDICTS else "earlier" for one in both), key=_VERDICTS.index)


def _describe_item(item: dict[str, Any]) -> str:
    """Return what changes with an archived run's file or amendments. Empty if there is no run."""
    if not item["about"]:
        return ""
    return f"{item.get('file', {}).get('sha256')} {len(item['about'].get('amendments', ()))}"


def _overtaken() -> Refusal:
    return Refusal("adding_overtaken", "Something changed meanwhile. Add the file again.")
