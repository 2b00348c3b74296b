"""Which browsers are asked to keep a copy of a file."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest

from ftweb.bridge.files.keepers import GRACE_SECONDS, Assignment, FileReport, Keepers
from ftweb.errors import FileError
from ftweb.files import Manifest, describe
from ftweb.limits import (
    CONNECTIONS,
    FILE_COPY_BYTES,
    FILE_COPY_SECONDS,
    FILES_COPIED_BYTES,
    FILES_KEPT,
    FILES_TOLD_LEASE_SECONDS,
    FILES_TOLD_SECONDS,
)

SLIDES = describe("slides.pdf", "application/pdf", [b"slides"], chunk_bytes=65536)
PHOTO = describe("photo.jpg", "image/jpeg", [b"photo"], chunk_bytes=65536)


class Room:
    """A bridge and some named browsers. Each has one tab unless ``tab`` names another."""

    def __init__(self, *files: Manifest) -> None:
        self.now = 0.0
        self.files = {one.id: one for one in files}
        self.lacking: set[str] = set()
        store = SimpleNamespace(list_missing=lambda one: [0] if one.id in self.lacking else [])
        self.keepers = Keepers(store)

    def report(
        self,
        browser: str,
        *held: Manifest,
        tab: str = "",
        local: bool = False,
        most: int = FILE_COPY_BYTES,
        room: int = FILES_COPIED_BYTES,
    ) -> Assignment:
        report = FileReport(browser, tab or browser, most, room, frozenset(one.id for one in held))
        return self.keepers.record(report, self.files, self.now, local=local)

    def after_grace(self) -> None:
        """Skip the grace period in which browsers report their files."""
        self.now += GRACE_SECONDS

    def later(self, seconds: float, **held: tuple[Manifest, ...]) -> None:
        """Let time pass while these browsers keep reporting."""
        end = self.now + seconds
        while self.now < end:
            for browser, files in held.items():
                self.report(browser, *files)
            self.now = min(end, self.now + FILES_TOLD_SECONDS)


@pytest.fixture
def room() -> Room:
    return Room(SLIDES)


def test_one_more_browser_is_asked_and_no_third(room: Room) -> None:
    room.report("ada", SLIDES)
    room.after_grace()
    assert room.report("bob").copy == SLIDES.id
    assert room.report("eve").copy is None, "bob is at it"
    assert room.report("bob").copy == SLIDES.id, "still"
    assert room.report("bob", SLIDES) == Assignment(None, (), (SLIDES.id,))
    assert room.report("eve").copy is None
    assert room.keepers.browsers(SLIDES.id, room.now) == 2


def test_nobody_is_asked_before_all_have_had_time_to_report(room: Room) -> None:
    """After a restart of the bridge, enough browsers may already have the file."""
    assert room.report("eve").copy is None
    room.report("ada", SLIDES)
    room.now += GRACE_SECONDS - 1
    room.report("bob", SLIDES)
    assert room.report("eve").copy is None
    room.now += 1
    assert room.report("eve").copy is None


def test_the_grace_period_restarts_after_a_long_silence(room: Room) -> None:
    room.report("ada", SLIDES)
    room.now += 100 * FILES_TOLD_LEASE_SECONDS
    assert room.report("eve").copy is None
    room.after_grace()
    assert room.report("eve").copy == SLIDES.id


@pytest.mark.parametrize("fetching", [True, False])
def test_a_browser_that_leaves_is_replaced(room: Room, fetching: bool) -> None:
    room.report("ada", SLIDES)
    room.after_grace()
    assert room.report("bob").copy == SLIDES.id
    if not fetching:
        room.report("bob", SLIDES)
    room.later(FILES_TOLD_LEASE_SECONDS - 1, ada=(SLIDES,))
    assert room.report("eve").copy is None
    room.now += 1
    assert room.report("eve").copy == SLIDES.id


def test_tabs_of_one_browser_count_as_one(room: Room) -> None:
    room.report("ada", SLIDES)
    room.report("ada", SLIDES, tab="another")
    room.after_grace()
    assert room.keepers.browsers(SLIDES.id, room.now) == 1
    assert room.report("ada", tab="third").copy is None, "its browser has it"
    assert room.report("bob", tab="one").copy == SLIDES.id
    assert room.report("bob", tab="other").copy is None, "its other tab is at it"


def test_a_browser_counts_while_any_of_its_tabs_is_open(room: Room) -> None:
    for tab in ("one", "two"):
        room.report("ada", SLIDES, tab=tab)
    room.now += FILES_TOLD_LEASE_SECONDS - 1
    room.report("ada", SLIDES, tab="two")
    room.now += 1
    assert room.keepers.browsers(SLIDES.id, room.now) == 1
    room.now += FILES_TOLD_LEASE_SECONDS
    assert room.keepers.browsers(SLIDES.id, room.now) == 0


@pytest.mark.parametrize(
    "most, space",
    [(SLIDES.size - 1, SLIDES.size), (SLIDES.size, SLIDES.size - 1), (0, SLIDES.size)],
)
def test_a_browser_without_room_is_not_asked(room: Room, most: int, space: int) -> None:
    room.report("ada", SLIDES)
    room.after_grace()
    assert room.report("bob", most=most, room=space).copy is None
    assert room.report("eve", most=SLIDES.size, room=SLIDES.size).copy == SLIDES.id


def test_nobody_is_asked_for_two_at_a_time() -> None:
    room = Room(SLIDES, PHOTO)
    room.report("ada", SLIDES, PHOTO)
    room.after_grace()
    first = room.report("bob").copy
    assert room.report("bob").copy == first
    second = room.report("eve").copy
    assert {first, second} == {SLIDES.id, PHOTO.id}


def test_a_browser_on_this_machine_is_asked_only_if_no_other_can_be(room: Room) -> None:
    room.report("ada", SLIDES)
    room.report("bob", most=0)
    room.after_grace()
    room.report("eve")
    assert room.report("laptop", local=True).copy is None, "eve can"
    room.now += FILES_TOLD_LEASE_SECONDS
    room.report("ada", SLIDES)
    room.report("bob", most=0)
    room.now += GRACE_SECONDS
    assert room.report("laptop", local=True).copy == SLIDES.id, "eve has left"


def test_a_browser_that_takes_too_long_is_replaced(room: Room) -> None:
    room.report("ada", SLIDES)
    room.after_grace()
    assert room.report("bob").copy == SLIDES.id
    room.later(FILE_COPY_SECONDS, ada=(SLIDES,), bob=())
    assert room.report("bob").copy is None
    assert room.report("eve").copy == SLIDES.id


def test_a_browser_that_cannot_save_the_file_is_replaced_at_once(room: Room) -> None:
    room.report("ada", SLIDES)
    room.after_grace()
    assert room.report("bob").copy == SLIDES.id
    assert room.report("bob", most=0, room=0).copy is None
    assert room.report("bob").copy is None, "it is let alone for a while"
    assert room.report("eve").copy == SLIDES.id


def test_a_file_the_bridge_lacks_is_requested_from_one_tab_and_not_copied(room: Room) -> None:
    room.lacking.add(SLIDES.id)
    assert room.report("ada", SLIDES).give == (SLIDES.id,)
    assert room.report("bob", SLIDES).give == ()
    assert room.report("ada", SLIDES).give == (SLIDES.id,)
    room.after_grace()
    assert room.report("eve").copy is None
    room.now += FILES_TOLD_LEASE_SECONDS
    assert room.report("bob", SLIDES).give == (SLIDES.id,), "ada has left"
    room.lacking.clear()
    assert room.report("bob", SLIDES).give == ()


def test_files_that_the_state_does_not_name_are_ignored(room: Room) -> None:
    assert room.report("ada", PHOTO, SLIDES).named == (SLIDES.id,)
    assert room.keepers.browsers(PHOTO.id, room.now) == 0
    room.after_grace()
    assert room.report("bob").copy == SLIDES.id
    room.files.clear()
    assert room.report("bob") == Assignment()


def test_the_number_of_tabs_is_bounded(room: Room) -> None:
    for number in range(CONNECTIONS):
        room.report(f"phone {number}")
    assert room.report("one more", SLIDES) == Assignment()
    assert room.keepers.browsers(SLIDES.id, room.now) == 0
    assert room.report("phone 0", SLIDES).named == (SLIDES.id,)


GOOD: dict[str, Any] = {"browser": "0" * 32, "tab": "f" * 32, "most": 0, "room": 1, "files": []}


@pytest.mark.parametrize(
    "change",
    [
        {"browser": "x"},
        {"tab": None},
        {"most": -1},
        {"room": True},
        {"room": 1.5},
        {"files": None},
        {"files": ["x"]},
        {"files": [["0" * 64]]},
        {"files": ["0" * 64] * (FILES_KEPT + 1)},
    ],
)
def test_a_malformed_report_is_refused(change: dict[str, Any]) -> None:
    assert FileReport.parse(GOOD).room == 1
    with pytest.raises(FileError) as refused:
        FileReport.parse({**GOOD, **change})
    assert refused.value.code == "bad_manifest"


def test_counts_leave_out_browsers_that_have_gone(room: Room) -> None:
    room.report("ada", SLIDES, PHOTO)
    room.report("ada", SLIDES, tab="second")
    room.report("bob", SLIDES)
    assert room.keepers.counts(room.files, room.now) == {SLIDES.id: 2}
    assert room.keepers.counts({}, room.now) == {}, "the id of a hidden file is its key"
    room.later(FILES_TOLD_LEASE_SECONDS, bob=(SLIDES,))
    assert room.keepers.counts(room.files, room.now) == {SLIDES.id: 1}
