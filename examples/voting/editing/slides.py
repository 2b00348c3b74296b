"""A lesson's slides and handouts.

1. A *deck* is a PDF, kept as one shared file. It is encrypted, since slides give answers away and a
   phone that stands by can fetch any file. Each page is a question of the kind ``slide``.
2. If the teacher wants slides on the phones, a presenter's page draws those that are being shown.
   Only ``run`` names these pictures, so they never reach the archive, and the bridge drops them.
3. Students see ``handouts``, a copy of ``_handouts`` that only a started lesson has.
"""

from __future__ import annotations

import re
from typing import Annotated, Any, Final

import lessons
import privacy
import questions
import runs
from msgspec import Meta
from rules.limits import FILE_MB, FILE_NAME_CHARS, FILES, HANDOUTS, LINK_CHARS
from serving import Tag, server

from editing import versions
from ftweb import Refusal, files

_LINK: Final = re.compile(rf"https?://(?![/?#\\])[!-~]{{1,{LINK_CHARS}}}")

type Offset = Annotated[int, Meta(ge=0)]


@server.on("add_deck", presenter=True, sealed=True)
def add_deck(
    lesson_id: str,
    tag: Tag,
    name: str,
    key: Annotated[str, Meta(max_length=1_000)],
    manifest: dict[str, Any],
) -> None:
    """Give a lesson an encrypted PDF and its sealed key. ``add_polls`` then adds its pages."""
    runs.check_room(server)
    with server.change() as state:
        lesson = lessons.find(state, lesson_id)
        file = keep_file(state, lesson, tag, manifest)
        lesson.setdefault("_decks", {})[tag] = {"name": check_name(name), "key": key, "id": file.id}
        versions.note_edit(state, lesson_id, server.accepted_at())


@server.on("remove_deck", presenter=True)
def remove_deck(lesson_id: str, tag: Tag) -> None:
    """Remove a PDF and its slides. The questions between them stay."""
    with server.change() as state:
        lesson, stored = lessons.find(state, lesson_id), state["_questions"]
        if lesson.get("_decks", {}).pop(tag, None):
            del lesson["_files"][tag]
        order = list(lesson["_order"])
        gone = [one for one in order if stored[one].get("page", {}).get("deck") == tag]
        if state["current"] in gone:
            lessons.present(server, state, None)
        lesson["_order"] = [one for one in order if one not in gone]
        for poll_id in gone:
            del stored[poll_id]
            lessons.polls_of(state, lesson_id).pop(poll_id, None)
        versions.note_edit(state, lesson_id, server.accepted_at(), [tag])


@server.on("slides_on_phones", presenter=True)
def slides_on_phones(lesson_id: str, on: bool) -> None:
    """Say whether phones get the slides of a lesson."""
    with server.change() as state:
        lessons.find(state, lesson_id)["_on_phones"] = on
        if not on and lesson_id == state["lesson"]:
            state["run"].pop("pages", None)
            state["run"].pop("_pictures", None)


@server.on("show_pages", presenter=True)
@server.on("automatic:show_pages", presenter=True)
def show_pages(manifest: dict[str, Any], parts: dict[str, tuple[Offset, Offset, Offset]]) -> None:
    """Give the phones a file of slides, unless the lesson has moved on.

    ``parts`` says, by poll, where its JPEG begins, where its text begins, and where that ends.
    """
    file = files.check_manifest(manifest)
    with server.change() as state:
        run, polls = state["run"], state["polls"]
        shown = polls if "paced" in run else [state["current"]]
        is_due = all(one in shown and "page" in polls.get(one, ()) for one in parts)
        if not (is_due and state["lessons"][state["lesson"]].get("_on_phones")):
            return
        if "paced" not in run or "pages" not in run:
            run.update(pages={}, _pictures={})
        run["_pictures"][file.id] = file.to_dict()
        for poll_id, part in parts.items():
            page = polls[poll_id]["page"]
            run["pages"][f"{page['deck']}{page['number']}"] = [file.id, *part]


@server.on("add_handout", presenter=True, sealed=True)
def add_handout(
    lesson_id: str, tag: Tag, name: str, url: str = "", manifest: dict[str, Any] | None = None
) -> None:
    """Hand out a shared file, or else a link."""
    runs.check_room(server)
    with server.change() as state:
        lesson = lessons.find(state, lesson_id)
        before = [one.copy() for one in lesson.get("_handouts", ())]
        if len(before) >= HANDOUTS:
            raise Refusal("too_many_handouts", f"A lesson has up to {HANDOUTS} handouts.")
        if tag in lesson.get("_files", ()) or any(one["tag"] == tag for one in before):
            raise Refusal("bad_message", "That tag is in use.")
        file = None if manifest is None else keep_file(state, lesson, tag, manifest)
        for listed in _lists(state, lesson_id):
            listed.append(build_handout(tag, name, url, file))
        versions.note_edit(state, lesson_id, server.accepted_at())


@server.on("remove_handout", presenter=True)
def remove_handout(lesson_id: str, tag: Tag) -> None:
    """Stop handing something out."""
    with server.change() as state:
        for listed in _lists(state, lesson_id):
            if tag in (tags := [one["tag"] for one in listed]):
                del listed[tags.index(tag)]
                state["lessons"][lesson_id].get("_files", {}).pop(tag, None)
        versions.note_edit(state, lesson_id, server.accepted_at(), [tag])


def build_handout(tag: str, name: str, url: str, file: files.Manifest | None) -> dict[str, Any]:
    """Return a handout as it is stored: a file, or else a link."""
    handout: dict[str, Any] = {"tag": tag, "name": check_name(name)}
    if file is not None:
        return handout | {"id": file.id, "size": file.size}
    if not _LINK.fullmatch(url):
        raise Refusal(
            "bad_link", f"Give an http or https address of up to {LINK_CHARS:,} characters."
        )
    return handout | {"url": url}


def _lists(state: Any, lesson_id: str) -> list[Any]:
    """Return a lesson's handouts, and the students' copy if they have one."""
    is_shared = lesson_id == state["lesson"] and privacy.has_shared_handouts(state)
    names = ["_handouts", "handouts"] if is_shared else ["_handouts"]
    return [lessons.find(state, lesson_id).setdefault(name, []) for name in names]


def keep_file(state: Any, lesson: Any, tag: str, manifest: dict[str, Any]) -> files.Manifest:
    """Give a lesson the file of a deck or a handout, or refuse it."""
    file = files.check_manifest(manifest)
    if file.size > FILE_MB * 2**20:
        raise Refusal("bad_file", f"A file has up to {FILE_MB} MB.")
    if sum(len(one.get("_files", ())) for one in state["lessons"].values()) >= FILES:
        raise Refusal("too_many_files", f"The lessons have {FILES} files: remove an old one.")
    if tag in lesson.setdefault("_files", {}):
        raise Refusal("bad_message", "That tag is in use.")
    lesson["_files"][tag] = file.to_dict()
    return file


def check_name(text: str) -> str:
    """Return the name of a deck or a handout as it is stored, or refuse it."""
    if (name := questions.clean(text, FILE_NAME_CHARS)) is None:
        raise Refusal("bad_title", f"Give it a name of up to {FILE_NAME_CHARS} characters.")
    return name
