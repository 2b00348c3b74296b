"""The files app's handlers: every message, every refusal, who may do what."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from ftweb.files import describe, find_manifests
from ftweb.limits import FILE_CHUNKS, STATE_BYTES
from ftweb.simulation.schedule.runner import run_many
from ftweb.testing import play
from ftweb.testing.room import Room
from tests.examples.conftest import EXAMPLES, ada, refused, teacher

SLIDES = describe("slides.pdf", "application/pdf", [b"slides"], chunk_bytes=65536)
OTHER = describe("slides 2.pdf", "application/pdf", [b"other"], chunk_bytes=65536)


@pytest.fixture
def room() -> Iterator[Room]:
    with play(EXAMPLES / "files") as made:
        yield made


def add(room: Room, *, who: str = "ada", presenter: bool = False) -> str:
    reply = room.join(who, presenter=presenter).send({"type": "add", "manifest": SLIDES.to_dict()})
    key: str = reply["file"]
    return key


CHANGES = ["progress", "complete", "replace", "remove", "restore", "delete"]


def about(kind: str, key: str) -> dict[str, Any]:
    more: dict[str, Any] = {"progress": {"percent": 40}, "replace": {"manifest": OTHER.to_dict()}}
    return {"type": kind, "file": key, **more.get(kind, {})}


def stopped(room: Room, key: str) -> bool:
    return room.state["files"][key]["upload"]["job"] is None


def test_state_from_an_earlier_version_is_upgraded(room: Room) -> None:
    key = add(room)
    ada(room).send(about("complete", key))
    now = room.state["files"][key]
    old = {name: now[name] for name in ("manifest", "by", "by_presenter", "version")}
    files = {"f1": {**old, "complete": True, "holders": {}}}
    with play(EXAMPLES / "files", state={"added": 1, "everybody": True, "files": files}) as later:
        assert later.state["files"]["f1"] | {"at": now["at"]} == now


@pytest.mark.parametrize("release, percent", [("0.1", 0), ("1.0", 40)])
def test_an_upload_of_an_earlier_version_has_stopped_and_can_go_on(
    room: Room, release: str, percent: int
) -> None:
    key = add(room)
    with play(EXAMPLES / "files", state=room.state) as same:
        assert same.state == room.state
    old = room.state
    file = old["files"][key]
    file["upload"] = {"percent": 40, "at": 1.5}
    if release == "0.1":
        kept = {name: file[name] for name in ("manifest", "by", "by_presenter", "version")}
        old["files"][key] = {**kept, "complete": False, "holders": {}}
    with play(EXAMPLES / "files", state=old) as later:
        assert later.state["files"][key]["upload"] == {"percent": percent, "job": None}
        ada(later).send(about("progress", key))
        assert not stopped(later, key)


def test_everybody_sees_who_shared_what_and_when(room: Room) -> None:
    ada(room).send({"type": "add", "manifest": SLIDES.to_dict(), "name": " Ada\nL. "})
    assert [one.id for one in find_manifests(room.state)] == [SLIDES.id]
    room.wait(60)
    add(room, who="teacher", presenter=True)
    room.change_host()
    first, second = sorted(room.join("bob").state["files"].values(), key=lambda one: one["at"])
    assert (first["id"], first["by_name"], first["by_presenter"]) == (SLIDES.id, "Ada L.", False)
    assert second["by_presenter"]
    assert second["at"] - first["at"] >= 60


def test_two_halves_of_a_class_give_different_files_different_keys(room: Room) -> None:
    with play(EXAMPLES / "files") as apart:
        reply = ada(apart).send({"type": "add", "manifest": OTHER.to_dict()})
    assert add(room) != reply["file"]


def test_progress_shows_until_the_upload_is_complete(room: Room) -> None:
    key = add(room)
    ada(room).send(about("progress", key))
    before = room.state["files"][key]["upload"]
    assert before["percent"] == 40
    room.wait(3)
    ada(room).send(about("progress", key))
    assert room.state["files"][key]["upload"] != before
    ada(room).send(about("complete", key))
    ada(room).send(about("progress", key))
    assert room.state["files"][key]["upload"] is None


def test_an_upload_stops_ten_seconds_after_its_last_report(room: Room) -> None:
    key = add(room)
    for _ in range(3):
        room.wait(9)
        assert not stopped(room, key)
        ada(room).send(about("progress", key))
    room.change_host()
    room.wait(11)
    assert stopped(room, key)
    ada(room).send(about("progress", key))
    assert not stopped(room, key)


def test_an_upload_does_not_stop_because_nobody_hosted(room: Room) -> None:
    key = add(room)
    room.time += 60
    room.change_host()
    room.wait(3)
    assert not stopped(room, key)


@pytest.mark.parametrize("kind", ["complete", "replace", "delete"])
def test_the_end_of_an_upload_cancels_its_job(room: Room, kind: str) -> None:
    key = add(room)
    room.wait(7)
    ada(room).send(about(kind, key))
    before = room.state
    room.wait(60)
    assert (room.state, room.failures) == (before, [])


def test_a_new_version_is_from_whoever_shared_it(room: Room) -> None:
    key = add(room)
    ada(room).send({"type": "replace", "file": key, "manifest": SLIDES.to_dict()})
    assert room.state["files"][key]["version"] == 1
    teacher(room).send(about("replace", key))
    file = room.state["files"][key]
    assert (file["version"], file["id"], file["by_presenter"]) == (2, OTHER.id, True)


def test_a_removal_can_be_undone(room: Room) -> None:
    key = add(room)
    before = room.state
    ada(room).send(about("remove", key))
    assert room.state["files"][key]["removed"] == "sharer"
    assert list(find_manifests(room.state)) == [SLIDES], "so bridges keep it"
    room.change_host()
    ada(room).send(about("restore", key))
    assert room.state == before


def test_only_a_presenter_undoes_a_presenters_removal(room: Room) -> None:
    key = add(room)
    teacher(room).send(about("remove", key))
    ada(room).send(about("remove", key))
    assert refused(ada(room), about("restore", key)) == "removed"
    assert refused(ada(room), about("replace", key)) == "removed"
    teacher(room).send(about("restore", key))
    assert room.state["files"][key]["removed"] is None


@pytest.mark.parametrize("kind", CHANGES)
def test_who_may_change_a_file(room: Room, kind: str) -> None:
    key = add(room)
    assert refused(room.join("bob"), about(kind, key)) == "not_yours"
    teacher(room).send(about(kind, key))


@pytest.mark.parametrize("kind", ["replace", "restore"])
def test_an_old_file_cannot_bypass_closed_sharing(room: Room, kind: str) -> None:
    key = add(room)
    teacher(room).send({"type": "set_sharing", "everybody": False})
    assert refused(ada(room), about(kind, key)) == "not_shared"


def test_sharing_can_be_limited_to_presenters(room: Room) -> None:
    closed = {"type": "set_sharing", "everybody": False}
    assert refused(ada(room), closed) == "presenters_only"
    teacher(room).send(closed)
    add_it = {"type": "add", "manifest": SLIDES.to_dict()}
    assert refused(ada(room), add_it) == "not_shared"
    assert add(room, who="teacher", presenter=True) in room.state["files"]
    assert refused(teacher(room), {"type": "set_sharing", "everybody": 1}) == "bad_message"


@pytest.mark.parametrize("manifest", [{}, {**SLIDES.to_dict(), "name": "a/b"}])
def test_an_invalid_manifest_is_refused(room: Room, manifest: Any) -> None:
    assert refused(ada(room), {"type": "add", "manifest": manifest}) == "bad_file"


@pytest.mark.parametrize("kind", CHANGES)
@pytest.mark.parametrize("key", ["f2", "", "__proto__"])
def test_an_unknown_file_is_refused(room: Room, kind: str, key: str) -> None:
    add(room)
    assert refused(ada(room), about(kind, key)) == "unknown_file_key"


def test_a_full_list_of_the_largest_files_fits_in_the_state(room: Room) -> None:
    largest = {
        **SLIDES.to_dict(),
        "name": "x" * 200,
        "size": FILE_CHUNKS * 2**22,
        "chunk_bytes": 2**22,
        "chunks": ["0" * 64] * FILE_CHUNKS,
    }
    message = {"type": "add", "manifest": largest}
    for number in range(6):
        if number == 5:
            assert refused(ada(room), message) == "too_many_files", "the rest is the presenter's"
        page = room.join(f"device {number}", presenter=number == 5)
        for _ in range(10):
            page.send(message)
        assert refused(page, message) == "too_many_files"
    assert len(json.dumps(room.state)) < STATE_BYTES * 3 // 4


def test_the_list_holds_under_faults() -> None:
    assert not run_many(range(1, 5), app_dir=EXAMPLES / "files").violations


PAGES = Path(__file__).resolve().parents[2] / "examples" / "files" / "pages"
FORBIDDEN = ("innerHTML", "outerHTML", "insertAdjacentHTML", "document.write", "eval(", "http://")


@pytest.mark.parametrize(
    "path", [one for one in sorted(PAGES.rglob("*")) if one.suffix in (".js", ".html", ".css")],
    ids=lambda path: path.name,
)  # fmt: skip
def test_pages_load_nothing_from_elsewhere_and_write_text_only(path: Path) -> None:
    text = path.read_text(encoding="utf-8")
    assert not [word for word in FORBIDDEN if word in text.replace("http://www.w3.org", "")]
    if path.suffix == ".html":
        assert "<script>" not in text
        assert " style=" not in text
        assert 'lang="en"' in text
