"""The counts of today's voting app, as scripts and saved data of 1.1 and 1.2 know them."""

import itertools
from pathlib import Path
from typing import Any

import pytest

from ftweb.testing import play
from ftweb.testing.room import Room
from tests.examples.conftest import ada, teacher
from tests.examples.test_voting_app import create, vote
from tests.examples.test_voting_lessons import do
from tests.examples.test_voting_pages import run
from tests.examples.test_voting_runs import reopen
from tests.versions.releases import unpack_app
from tests.versions.test_voting_scripts import TODAY, compare

DATA_VERSIONS = {"1.1-final": 3, "1.2-final": 4}


def fill_cloud(room: Room) -> str:
    poll_id = create(room, kind="cloud", options=[])
    for student in range(25):
        vote(room, poll_id, [f"word {student} {word}" for word in "abc"], f"student {student}")
    return poll_id


def read_counts(page: Any, poll_id: str) -> dict[str, int]:
    return page.state["polls"][poll_id]["counts"]


def test_a_presenter_finds_all_counts_of_a_large_poll_as_in_1_1() -> None:
    def script(room: Room) -> list[Any]:
        choice = create(room)
        for student in range(70):
            vote(room, choice, "1", f"student {student}")
        found = [read_counts(teacher(room), choice)]
        cloud = fill_cloud(room)
        found.append(read_counts(teacher(room), cloud))
        do(room, "moderate", poll_id=cloud, answer="word 24 c", show=False)
        do(room, "close_poll", poll_id=cloud)
        found.append(read_counts(teacher(room), cloud))
        do(room, "select_lesson", **do(room, "create_lesson"))
        found.append(teacher(room).state["_paused"]["l0"]["polls"][cloud]["counts"])
        do(room, "start_run", lesson_id="l0")
        found.append(room.archived["r1"]["polls"][cloud]["counts"])
        reopen(room, "r1")
        return [*found, read_counts(teacher(room), cloud)]

    compare("1.1-final", script)


def test_all_counts_are_also_where_1_2_has_them() -> None:
    def script(room: Room) -> list[Any]:
        cloud = fill_cloud(room)
        do(room, "close_poll", poll_id=cloud)
        found = [teacher(room).state["polls"][cloud]["_all"], ada(room).state["polls"][cloud]]
        do(room, "start_run", lesson_id="l0")
        found.append(room.archived["r1"]["polls"][cloud]["_all"])
        reopen(room, "r1")
        assert len(read_counts(ada(room), cloud)) <= 30
        room.wait(1)
        return [*found, read_counts(ada(room), cloud)]

    compare("1.2-final", script)


def test_large_polls_that_1_2_saved_get_all_their_counts() -> None:
    with play(unpack_app("1.2-final", "voting")) as old:
        archived = fill_cloud(old)
        do(old, "start_run", lesson_id="l0")
        paused = fill_cloud(old)
        do(old, "select_lesson", **do(old, "create_lesson"))
        current = fill_cloud(old)
        state, files = old.state, old.archived
    with play(TODAY, state=state, version=4) as room:
        assert len(read_counts(teacher(room), current)) == 75
        assert len(read_counts(ada(room), current)) == 30
        assert len(teacher(room).state["_paused"]["l0"]["polls"][paused]["counts"]) == 75
        room.archived.update(files)
        reopen(room, "r1")
        assert len(read_counts(teacher(room), archived)) == 75


@pytest.mark.parametrize("kind", ["text", "cloud", "questions"])
def test_trailing_zeros_make_another_answer_as_in_1_1(kind: str) -> None:
    def script(room: Room) -> list[Any]:
        poll_id = create(room, kind=kind, options=[])
        for student, texts in enumerate([["3.10", "3.1"], ["3.1"], ["2.0", "2"], ["2"]]):
            vote(room, poll_id, texts[0] if kind == "text" else texts, f"student {student}")
        before = do(room, "tally", poll_id=poll_id)
        do(room, "moderate", poll_id=poll_id, answer="3.10", show=False)
        do(room, "mark_answered", poll_id=poll_id, answer="2.0")
        return [before, do(room, "tally", poll_id=poll_id), ada(room).state["polls"][poll_id]]

    compare("1.1-final", script)


@pytest.mark.parametrize("place", ["in progress", "paused", "archived"])
@pytest.mark.parametrize("release", DATA_VERSIONS)
def test_an_upgrade_neither_hides_nor_shows_an_answer(
    tmp_path: Path, release: str, place: str
) -> None:
    saved = []
    with play(unpack_app(release, "voting")) as old:
        for approved, judged in itertools.product([False, True], ["3.10", "3.1", "3,1"]):
            do(old, "settings", moderated=approved)
            poll_id = create(old, kind="text", options=[])
            for student, text in enumerate(["3.10", "3.1", "3,1", "Paris"] * 2):
                vote(old, poll_id, text, f"student {student}")
            do(old, "moderate", poll_id=poll_id, answer=judged, show=approved)
            do(old, "select_poll", poll_id=None)
            saved.append((poll_id, judged, approved, read_counts(ada(old), poll_id)))
        if place == "paused":
            do(old, "select_lesson", **do(old, "create_lesson"))
        elif place == "archived":
            do(old, "start_run", lesson_id="l0")
        state, files = old.state, old.archived
    with play(TODAY, state=state, version=DATA_VERSIONS[release]) as room:
        room.archived.update(files)
        if place == "archived":
            reopen(room, "r1")
        do(room, "select_lesson", lesson_id="l0")
        script = """import { rows } from "./lib/polls.js";
            console.log(JSON.stringify(given.map(poll => rows(poll).map(row => row.id))));"""
        on_pages = run(tmp_path, script, [room.state["polls"][one[0]] for one in saved])
        for (poll_id, judged, approved, public), rows in zip(saved, on_pages, strict=True):
            assert read_counts(ada(room), poll_id) == public
            assert rows == list(do(room, "tally", poll_id=poll_id)["counts"])
            do(room, "moderate", poll_id=poll_id, answer=judged, show=not approved)
            assert (f"={judged}" in read_counts(ada(room), poll_id)) != approved


def test_a_lone_answer_that_1_2_judged_keeps_its_verdict() -> None:
    with play(unpack_app("1.2-final", "voting")) as old:
        do(old, "settings", moderated=True)
        poll_id = create(old, kind="questions", options=[])
        vote(old, poll_id, ["3.10", "4.20"])
        do(old, "moderate", poll_id=poll_id, answer="3.10", show=False)
        do(old, "moderate", poll_id=poll_id, answer="4.20", show=True)
        do(old, "mark_answered", poll_id=poll_id, answer="4.20")
        state = old.state
    with play(TODAY, state=state, version=4) as room:
        poll = room.state["polls"][poll_id]
    assert "3.10" in poll["_hidden"]
    assert "4.20" in poll["answered"]
