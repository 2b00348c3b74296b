"""The voting app's handlers for many classes: runs, the archive, claims and the lesson's end."""

import json
import runpy

import pytest

from ftweb.errors import RequestError
from ftweb.limits import STATE_BYTES
from ftweb.testing import play
from tests.examples.conftest import EXAMPLES, ada, refused, teacher
from tests.examples.test_voting_app import PLANETS, create, refused_vote, tally, vote
from tests.examples.test_voting_lessons import KEY, committed, do, name, order, scores

SECRETS = ("Lovelace", "Paris", '"right"')


def first_class(voting):
    """A revealed quiz question, an anonymous answer and a quick poll. Returns the first two."""
    ada(voting).send({"type": "set_name", "name": "Lovelace"})
    quiz = create(voting, key=committed())
    vote(voting, quiz, "1")
    do(voting, "reveal", poll_id=quiz, key=KEY)
    written = create(voting, kind="text", options=[], weight=0)
    vote(voting, written, "Paris")
    do(voting, "quick_poll", kind="rating", question="Was it hard?")
    return quiz, written


def untie(poll):
    """Return the anonymous poll of ``first_class`` as it is once its run has been paused."""
    return poll | {"_of": {"#0": "Paris"}, "_at": {"#0": 1}}


def secrets_in(state):
    return [secret for secret in SECRETS if secret in json.dumps(state)]


def reopen(voting, run_id):
    do(voting, "reopen_part", run_id=run_id, part=0, path=[], value=voting.archived[run_id])
    do(voting, "reopen_run", run_id=run_id, parts=1)


def test_the_next_class_gets_nothing_of_the_first_whose_results_are_archived(voting):
    do(voting, "rename_run", name="7a")
    quiz, written = first_class(voting)
    assert secrets_in(ada(voting).state) == list(SECRETS)
    polls = teacher(voting).state["polls"]
    date, class_id = voting.time, voting.state["run"]["_class"]
    voting.wait(3600)
    do(voting, "start_run", lesson_id="l0", name="7b")
    assert secrets_in(voting.state) == []
    assert voting.state["_archive"]["r1"]["about"] == {
        "lesson_id": "l0", "title": "", "name": "7a", "date": date, "students": 1, "questions": 3,
        "class_id": class_id,
    }  # fmt: skip
    run = voting.archived["r1"]
    assert (run["order"], run["polls"][written]) == (list(polls), untie(polls[written]))
    assert order(voting) == [quiz, written]

    do(voting, "open_poll", poll_id=quiz)
    late = {"type": "vote", "poll_id": quiz, "choice": "1", "run": "r1"}
    assert refused(ada(voting), late) == "poll_closed"
    ada(voting).send(late | {"run": ada(voting).state["run"]["id"]})


def test_a_restart_needs_a_name_or_a_tag_and_then_starts_a_class(voting):
    first_class(voting)
    before = voting.state
    with pytest.raises(RequestError, match="Send start_run") as caught:
        do(voting, "restart_lesson", lesson_id="l0")
    assert (caught.value.code, voting.state) == ("bad_message", before)

    do(voting, "restart_lesson", lesson_id="l0", name="7b")
    assert (list(voting.archived), voting.state["run"]["_name"]) == (["r1"], "7b")
    do(voting, "restart_lesson", lesson_id="l0", tag="nextyear")
    assert voting.state["run"]["id"] == "rnextyear"


def test_a_run_that_nobody_used_is_not_archived(voting):
    do(voting, "start_run", lesson_id="l0")
    assert voting.state["_archive"] == {}


def test_another_lesson_shows_students_nothing_of_a_paused_one(voting):
    quiz, written = first_class(voting)
    before = ada(voting).state
    other = do(voting, "create_lesson", title="Next week")
    do(voting, "select_lesson", **other)
    assert secrets_in(ada(voting).state) == []
    assert ada(voting).state["lessons"]["l0"] == {}
    assert refused(ada(voting), {"type": "tally", "poll_id": written}) == "poll_closed"
    assert do(voting, "tally", poll_id=written)["counts"] == {"Paris": 1}
    do(voting, "select_poll", poll_id=quiz)
    del before["polls"][written]["mine"]  # it is anonymous
    assert ada(voting).state["polls"][written] == before["polls"][written]
    assert scores(voting)["mine"] == {"points": 1000, "place": 1}

    do(voting, "start_run", **other)
    assert (secrets_in(voting.state), list(voting.archived)) == ([], ["r1"])


@pytest.mark.parametrize("since", ["nothing", "edited", "deleted"])
def test_a_class_is_reopened_whole(voting, since):
    quiz, written = first_class(voting)
    do(voting, "select_poll", poll_id=None)
    before, asked = voting.state, order(voting)
    before["polls"][written] = untie(before["polls"][written])
    do(voting, "start_run", lesson_id="l0", name="7b")
    name(voting, "ben")
    if since == "edited":
        create(voting, replaces=quiz, open=False)
    elif since == "deleted":
        do(voting, "delete_lesson", lesson_id="l0")
    reopen(voting, "r1")
    assert (voting.state["polls"], voting.state["run"]) == (before["polls"], before["run"])
    assert [one for one in order(voting) if one in asked] == asked
    assert scores(voting)["mine"]["points"] == 1000
    assert list(voting.state["_archive"]) == ([] if since == "deleted" else ["r2"])

    do(voting, "start_run", lesson_id="l0")
    assert (quiz in order(voting)) == (since == "nothing")


def test_parts_that_do_not_fit_are_refused_and_the_archive_keeps_the_run(voting):
    first_class(voting)
    do(voting, "start_run", lesson_id="l0")
    part = {"type": "reopen_part", "run_id": "r1", "part": 0, "path": [], "value": {"id": "r1"}}
    teacher(voting).send(part)
    for wrong in ({"part": 2}, {"part": 1, "path": ["x"]}, {"part": 1, "value": []}):
        assert refused(teacher(voting), part | wrong) == "bad_run"
    assert refused(teacher(voting), {"type": "reopen_run", "run_id": "r1", "parts": 1}) == "bad_run"
    do(voting, "delete_run", run_id="r1")
    assert (voting.state["_archive"], "_reopening" in voting.state) == ({}, False)
    assert refused(teacher(voting), part) == "unknown_run"


def saved_by_1_0(lessons, students):
    """Lessons of ten asked questions each, as 1.0 kept them."""
    state = {"created": 999, "current": None, "polls": {}, "_questions": {}, "lessons": {}}
    state |= {"lesson": "l0", "settings": {"names": True, "board": True, "moderated": False}}
    devices = [f"{number:032}" for number in range(students)]
    for number in range(lessons):
        ids = [f"p{number}-{at}" for at in range(10)]
        names = {"_of": {device: f"Lovelace {device[-3:]}" for device in devices}}
        lesson = {"_title": str(number), "_order": ids, "names": names, "scores": {"leaders": []}}
        state["lessons"][f"l{number}"] = lesson
        for poll_id in ids:
            question = state["_questions"][poll_id] = {
                "kind": "single", "question": "Why?", "options": ["a", "b"],
            }  # fmt: skip
            state["polls"][poll_id] = question | {
                "counts": {"1": students}, "voters": students, "_of": dict.fromkeys(devices, "1"),
                "named": True, "shown": True, "status": "closed",
            }  # fmt: skip
    return state


def test_a_full_semester_of_1_0_opens_whole_and_then_leaves_for_the_archive():
    saved = saved_by_1_0(lessons=23, students=400)
    assert 0.9 < len(json.dumps(saved, separators=(",", ":"))) / STATE_BYTES < 1
    with play(EXAMPLES / "voting", state=saved) as room:
        assert list(ada(room).state["polls"]) == saved["lessons"]["l0"]["_order"]
        assert do(room, "tally", poll_id="p7-3")["counts"] == {"0": 0, "1": 400}
        assert "poll_id" in teacher(room).send({**PLANETS, "open": False})
        do(room, "start_run", lesson_id="l0")
        assert len(json.dumps(room.state)) < 50_000
        runs = room.archived.values()
        assert {key: poll for run in runs for key, poll in run["polls"].items()} == saved["polls"]
        for run in runs:
            assert run["names"]["_of"] == saved["lessons"][run["lesson_id"]]["names"]["_of"]


@pytest.mark.parametrize("spare", [20_000, 2_000_000])
def test_the_largest_classes_of_1_0_are_resumed_with_all_their_names(spare):
    saved = saved_by_1_0(lessons=2, students=1000)
    for poll in saved["polls"].values():
        poll["commitment"] = committed()["commitment"]
    size = len(json.dumps(saved, separators=(",", ":")))
    saved["lessons"]["l0"]["_title"] = "x" * (STATE_BYTES - size - spare)
    with play(EXAMPLES / "voting", state=saved) as room:
        assert room.state["lessons"]["l0"]["names"]["_of"] == saved["lessons"]["l0"]["names"]["_of"]
        do(room, "rename_lesson", lesson_id="l0", title="")
        for lesson_id, poll_id in (("l1", "p1-0"), ("l0", "p0-0")):
            do(room, "select_poll", poll_id=poll_id)
            room.wait(1)
            do(room, "reveal", poll_id=poll_id, key=KEY)
            lesson = room.state["lessons"][lesson_id]
            assert lesson["names"]["_of"] == saved["lessons"][lesson_id]["names"]["_of"]
            assert [one["points"] for one in lesson["scores"]["_of"].values()] == [1000] * 1000


def test_a_script_that_only_switches_lessons_never_fills_the_state():
    with play(EXAMPLES / "voting", state=saved_by_1_0(lessons=23, students=400)) as room:
        do(room, "select_lesson", lesson_id="l1")
        assert len(json.dumps(room.state, separators=(",", ":"))) < STATE_BYTES * 0.76
        assert len(room.archived) + len(room.state["_paused"]) == 22
        assert do(room, "tally", poll_id="p0-0")["voters"] == 400


def test_paused_runs_make_room_for_the_lesson_in_progress():
    with play(EXAMPLES / "voting", state=saved_by_1_0(lessons=15, students=400)) as room:
        create(room)
        assert list(room.archived) == ["r2", "r3"]


# --- a student on another device ------------------------------------------------------------


@pytest.mark.parametrize("removed", [False, True])
def test_a_student_gets_name_and_points_back_if_the_teacher_agrees(voting, removed):
    quiz, written = first_class(voting)
    if removed:
        do(voting, "remove_name", device_id=ada(voting).device_id)
    do(voting, "reopen_poll", poll_id=written)
    again = voting.join("ada again")
    vote(voting, written, "Rome", "ada again")
    if removed:
        assert again.send({"type": "set_name", "name": "lovelace"}) == {"waits": True}
    else:
        assert refused(again, {"type": "set_name", "name": "lovelace"}) == "name_taken"
    assert refused(again, {"type": "claim_name", "name": "Nobody"}) == "bad_name"
    decision = {"type": "answer_claim", "device_id": again.device_id, "name": "Lovelace"}

    again.send({"type": "claim_name", "name": "lovelace"})
    assert again.state["lessons"]["l0"]["names"] == {"claims": {"mine": "Lovelace"}}
    assert refused(teacher(voting), decision | {"name": "Ben", "allow": True}) == "bad_name"
    teacher(voting).send(decision | {"allow": False})
    assert again.state["lessons"]["l0"]["names"] == {"claims": {}}

    again.send({"type": "claim_name", "name": "Lovelace"})
    teacher(voting).send(decision | {"allow": True})
    assert again.state["lessons"]["l0"]["names"]["mine"] == "Lovelace"
    assert scores(voting, "ada again")["mine"] == {"points": 1000, "place": 1}
    assert (tally(voting, written), tally(voting, quiz)["1"]) == ({"Paris": 1}, 1)
    assert voting.state["polls"][written]["voters"] == 1
    assert ada(voting).device_id not in str(voting.state)


# --- a lesson's course ----------------------------------------------------------------------


def test_questions_from_the_class_stay_open_and_are_marked_as_answered(voting):
    asking = create(voting, kind="questions", options=[], open=False)
    quiz = create(voting, key=committed())
    assert refused(teacher(voting), {"type": "keep_open", "poll_id": quiz}) == "bad_question"
    do(voting, "keep_open", poll_id=asking)
    vote(voting, quiz, "1")
    for current in (asking, quiz, None):
        do(voting, "select_poll", poll_id=current)
        vote(voting, asking, ["Why?", "Rude?"], "ben")
    for answer in ("Why?", "Rude?", "Nobody asked this"):
        do(voting, "mark_answered", poll_id=asking, answer=answer)
    do(voting, "moderate", poll_id=asking, answer="Rude?", show=False)
    assert len(ada(voting).state["polls"][asking]["answered"]) == 1
    assert "rude" not in str(ada(voting).state).lower()
    do(voting, "keep_open", poll_id=None)
    assert refused_vote(voting, asking, []) == "poll_closed"


def test_a_slide_takes_no_votes(voting):
    slide = create(voting, kind="slide", options=[])
    assert ada(voting).state["polls"][slide]["kind"] == "slide"
    assert refused_vote(voting, slide, "0") == "poll_closed"


def test_the_finale_follows_the_points_of_the_last_question(voting):
    name(voting, "ada", "ben")
    quiz = create(voting, key=committed())
    vote(voting, quiz, "1")
    do(voting, "reveal", poll_id=quiz, key=KEY)
    gained = [voting.join(who).state["lessons"]["l0"]["gained"] for who in ("ada", "ben")]
    assert gained == [{"poll_id": quiz, "mine": 1000}, {"poll_id": quiz}]
    do(voting, "show_finale")
    assert (ada(voting).state["run"], voting.state["current"]) == (
        {"id": "r1", "finale": True},
        None,
    )
    do(voting, "select_poll", poll_id=quiz)
    assert "finale" not in voting.state["run"]


def test_the_largest_class_can_be_scored_and_archived():
    saved = saved_by_1_0(lessons=1, students=1000)
    for at, poll in enumerate(saved["polls"].values()):
        left = {
            device: (number * 37 + at) % 1000 / 1000 for number, device in enumerate(poll["_of"])
        }
        poll.update(commitment=committed()["commitment"], _left=left)
    with play(EXAMPLES / "voting", state=saved) as room:
        for poll_id in ("p0-0", "p0-1"):
            do(room, "select_poll", poll_id=poll_id)
            do(room, "reveal", poll_id=poll_id, key=KEY)
        assert len(room.state["lessons"]["l0"]["gained"]["_of"]) == 1000
        do(room, "select_lesson", **do(room, "create_lesson"))
        do(room, "select_lesson", lesson_id="l0")
        do(room, "start_run", lesson_id="l0")
        assert len(room.archived["r1"]["names"]["_of"]) == 1000


def test_five_hundred_students_fit_with_fifty_timed_questions(voting):
    """One question is played, in which every fifth student changes her mind."""
    question = {"kind": "multiple", "options": [*"abcd"], "seconds": 60}
    poll_id = create(voting, **question, key=committed("0101:salt"))
    for number in [*range(500), *range(0, 500, 5)]:
        voting.wait(0.037)
        vote(voting, poll_id, ["1", "3"], f"student {number}")
    size = len(json.dumps(voting.state["polls"][poll_id], separators=(",", ":")))
    assert 50 * size < runpy.run_path(EXAMPLES / "voting/rules/limits.py")["RUNS_BYTES"]
