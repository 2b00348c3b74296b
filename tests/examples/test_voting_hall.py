"""A large poll: phones get a digest and more on request, presenters and ``tally`` get all."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from ftweb.testing import play
from ftweb.testing.room import Room
from tests.examples.conftest import EXAMPLES, ada, changes_host, refused, teacher
from tests.examples.hall import most_bytes
from tests.examples.test_voting_app import create, vote
from tests.examples.test_voting_lessons import KEY, committed, do
from tests.examples.test_voting_results import archived, tables
from tests.examples.test_voting_runs import reopen
from tests.versions.releases import read_scene

VOTING = EXAMPLES / "voting"


def crowded(room: Room, kind: str = "text", students: int = 40, padding: str = "") -> str:
    poll_id = create(room, kind=kind, options=[])
    do(room, "show_results", poll_id=poll_id)
    for number in range(students):
        text = f"Answer {number}{padding}"
        vote(room, poll_id, text if kind == "text" else [text], f"student {number}")
    return poll_id


def seen(room: Room, poll_id: str) -> Any:
    return ada(room).state["polls"][poll_id]


def more(room: Room, poll_id: str, **members: int) -> Any:
    page, other = ada(room), room.join("ben")
    reply = page.send({"type": "answers", "poll_id": poll_id, **members})
    assert (reply, other.messages) == (None, [])
    return page.messages[-1]


@pytest.mark.sample(1)
@pytest.mark.parametrize("case", ["ranking", "questions"])
def test_a_student_in_a_hall_is_sent_little(case: str) -> None:
    assert 1_000 < most_bytes(VOTING, case, 500) <= 20_000


@changes_host
def test_a_phone_gets_the_top_answers_and_the_others_on_request(voting: Room) -> None:
    poll_id = crowded(voting)
    vote(voting, poll_id, "answer 39.")
    voting.change_host()
    voting.wait(1)
    poll = seen(voting, poll_id)
    assert poll["counts"] == {f"=Answer {number}": 1 for number in range(29)} | {"=Answer 39": 2}
    assert (poll["mine"], poll["voters"], poll["digest"]["answers"]) == ("answer 39.", 41, 40)
    assert more(voting, poll_id, start=30, count=2) == {
        "type": "answers", "poll_id": poll_id, "start": 30,
        "answers": [["Answer 29", 1], ["Answer 30", 1]], "own": [["Answer 39", 2]], "total": 40,
    }  # fmt: skip
    tally = ada(voting).send({"type": "tally", "poll_id": poll_id})
    assert tally["counts"] == dict(more(voting, poll_id)["answers"])


@pytest.mark.parametrize("quiz", [False, True])
def test_closing_gives_phones_the_exact_counts_but_none_of_a_quiz(voting: Room, quiz: bool) -> None:
    poll_id = create(voting, key=committed() if quiz else None)
    if not quiz:
        do(voting, "show_results", poll_id=poll_id)
    for number in range(70):
        vote(voting, poll_id, "1", f"student {number}")
    assert do(voting, "tally", poll_id=poll_id)["counts"]["1"] == (0 if quiz else 70)
    do(voting, "close_poll", poll_id=poll_id)
    assert seen(voting, poll_id)["counts"] == ({} if quiz else {"1": 70})
    assert refused(ada(voting), {"type": "answers", "poll_id": poll_id}) == "bad_question"
    do(voting, "reveal", poll_id=poll_id, key=KEY)
    assert seen(voting, poll_id)["counts"] == {"1": 70}


def test_a_hidden_answer_leaves_at_once_and_cannot_be_asked_for(voting: Room) -> None:
    poll_id = crowded(voting)
    for withdrawn, answer in enumerate(["Answer 12", "Answer 35"], 1):
        do(voting, "moderate", poll_id=poll_id, answer=answer, show=False)
        assert answer not in str([ada(voting).state, more(voting, poll_id)])
        assert seen(voting, poll_id)["digest"]["withdrawn"] == withdrawn
    do(voting, "settings", moderated=True)
    assert "Answer" not in str([ada(voting).state, more(voting, poll_id)])
    do(voting, "moderate", poll_id=poll_id, answer="Answer 38", show=True)
    voting.wait(1)
    assert seen(voting, poll_id)["counts"] == {"=Answer 38": 1}


def test_an_answered_question_makes_room_at_the_top(voting: Room) -> None:
    poll_id = crowded(voting, "questions")
    for answer in ("Answer 0", "Answer 39"):
        do(voting, "mark_answered", poll_id=poll_id, answer=answer)
    poll = seen(voting, poll_id)
    assert list(poll["counts"]) == [f"=Answer {number}" for number in range(1, 31)]
    assert poll["answered"] == ["answer 0", "answer 39"]


def test_a_paused_poll_is_not_for_students_and_comes_back_up_to_date(voting: Room) -> None:
    do(voting, "settings", moderated=True)
    poll_id = crowded(voting)
    create(voting)
    do(voting, "moderate", poll_id=poll_id, answer="Answer 38", show=True)
    do(voting, "select_lesson", **do(voting, "create_lesson"))
    voting.wait(5)
    assert refused(ada(voting), {"type": "answers", "poll_id": poll_id}) == "poll_closed"
    do(voting, "select_lesson", lesson_id="l0")
    assert (seen(voting, poll_id)["counts"], voting.failures) == ({"=Answer 38": 1}, [])


def test_exports_and_a_reopened_class_have_all_answers(voting: Room, tmp_path: Path) -> None:
    do(voting, "moderate", poll_id=crowded(voting), answer="Answer 35", show=False)
    saved_by_1_1 = read_scene("1.1-final", "an archived hall").files["r1"]
    assert tables(tmp_path, archived(voting)) == tables(tmp_path, saved_by_1_1)
    reopen(voting, "r1")
    assert more(voting, "p1")["total"] == 39


def test_a_presenter_finds_all_counts_of_a_large_choice(voting: Room) -> None:
    poll_id = create(voting)
    for student in range(70):
        vote(voting, poll_id, "1", f"student {student}")
    poll = teacher(voting).state["polls"][poll_id]
    assert poll["counts"] == poll["_all"] == {"1": 70}


def test_a_presenter_finds_all_counts_of_a_large_poll_wherever_it_is(voting: Room) -> None:
    poll_id = crowded(voting)
    expected = {f"=Answer {number}": 1 for number in range(40)}

    def check_counts(run: Any) -> None:
        assert run["polls"][poll_id]["counts"] == run["polls"][poll_id]["_all"] == expected

    check_counts(teacher(voting).state)
    do(voting, "close_poll", poll_id=poll_id)
    check_counts(teacher(voting).state)
    do(voting, "select_lesson", **do(voting, "create_lesson"))
    check_counts(teacher(voting).state["_paused"]["l0"])
    do(voting, "start_run", lesson_id="l0")
    check_counts(voting.archived["r1"])
    reopen(voting, "r1")
    check_counts(teacher(voting).state)
    assert len(seen(voting, poll_id)["counts"]) <= 30
    voting.wait(1)
    assert len(seen(voting, poll_id)["counts"]) == 30


@pytest.mark.parametrize("size, public", [("usual", 30), ("huge", 2)])
def test_a_poll_that_1_1_saved_goes_on(size: str, public: int) -> None:
    saved = read_scene("1.1-final", f"an open hall, {size}")
    poll_id = saved.result
    with play(VOTING, state=saved.state, version=saved.version) as room:
        do(room, "show_results", poll_id=poll_id)
        vote(room, poll_id, "One more")
        assert (len(seen(room, poll_id)["counts"]), more(room, poll_id)["total"]) == (public, 181)
