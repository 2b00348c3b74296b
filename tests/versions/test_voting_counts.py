"""The counts and verdicts that the voting apps of 1.1 and 1.2 saved (``scenes.py``)."""

from pathlib import Path
from typing import Any

import pytest

from ftweb.testing import play
from tests.examples.conftest import EXAMPLES, ada, teacher
from tests.examples.test_voting_lessons import do
from tests.examples.test_voting_pages import run
from tests.examples.test_voting_runs import reopen
from tests.versions.releases import read_scene
from tests.versions.scenes import PLACES

VOTING = EXAMPLES / "voting"


def read_counts(page: Any, poll_id: str) -> dict[str, int]:
    return page.state["polls"][poll_id]["counts"]


def test_large_polls_that_1_2_saved_get_all_their_counts() -> None:
    saved = read_scene("1.2-final", "three clouds")
    archived, paused, current = saved.result
    with play(VOTING, state=saved.state, version=saved.version) as room:
        assert len(read_counts(teacher(room), current)) == 75
        assert read_counts(ada(room), current) == {}
        do(room, "show_results", poll_id=current)
        assert len(read_counts(ada(room), current)) == 30
        assert len(teacher(room).state["_paused"]["l0"]["polls"][paused]["counts"]) == 75
        room.archived.update(saved.files)
        reopen(room, "r1")
        assert len(read_counts(teacher(room), archived)) == 75


@pytest.mark.parametrize("place", PLACES)
@pytest.mark.parametrize("release", ["1.1-final", "1.2-final"])
def test_an_upgrade_neither_hides_nor_shows_an_answer(
    tmp_path: Path, release: str, place: str
) -> None:
    saved = read_scene(release, f"moderated numbers, {place}")
    polls = saved.result
    with play(VOTING, state=saved.state, version=saved.version) as room:
        room.archived.update(saved.files)
        if place == "archived":
            reopen(room, "r1")
        do(room, "select_lesson", lesson_id="l0")
        script = """import { rows } from "./lib/polls.js";
            console.log(JSON.stringify(given.map(poll => rows(poll).map(row => row.id))));"""
        on_pages = run(tmp_path, script, [room.state["polls"][one[0]] for one in polls])
        for (poll_id, judged, approved, public), rows in zip(polls, on_pages, strict=True):
            do(room, "show_results", poll_id=poll_id)
            assert read_counts(ada(room), poll_id) == public
            assert rows == list(do(room, "tally", poll_id=poll_id)["counts"])
            do(room, "moderate", poll_id=poll_id, answer=judged, show=not approved)
            assert (f"={judged}" in read_counts(ada(room), poll_id)) != approved


def test_a_lone_answer_that_1_2_judged_keeps_its_verdict() -> None:
    saved = read_scene("1.2-final", "lone numbers")
    with play(VOTING, state=saved.state, version=saved.version) as room:
        poll = room.state["polls"][saved.result]
    assert "3.10" in poll["_hidden"]
    assert "4.20" in poll["answered"]
