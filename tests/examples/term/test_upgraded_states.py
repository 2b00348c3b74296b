"""What the upgrade makes of the states of earlier releases, and reopening of their archives."""

import json

import pytest

from ftweb.testing import play
from tests.examples.conftest import ada, teacher
from tests.examples.term.laptops import Laptop
from tests.examples.term.page import VOTING
from tests.examples.test_voting_lessons import KEY, do, scores
from tests.examples.test_voting_runs import reopen
from tests.versions.releases import read_scene
from tests.versions.test_data import with_open_counts


@pytest.fixture
def open_scene(script, stack):
    """Starts a laptop on the data of a scene. It has the scene as ``saved``."""

    def start(release, name):
        saved = read_scene(release, name)
        laptop = stack.enter_context(Laptop(script, saved.state, version=saved.version))
        laptop.saved, laptop.files = saved, dict(saved.files)
        return laptop

    return start


def read_points(laptop):
    return {
        name: (row["Lessons"], row["Points"]) for name, row in laptop.table("term", "9a").items()
    }


# --- runs -----------------------------------------------------------------------------------


@pytest.mark.parametrize("release", ["1.2-final", "1.4"])
def test_a_paused_run_with_a_copy_in_the_archive_counts_once(open_scene, release):
    laptop = open_scene(release, "a restart")
    paused = laptop.saved.state["_paused"]["l0"]
    assert paused["id"] in laptop.saved.state["_archive"]
    assert laptop.room.state["_archive"] == {}
    assert read_points(laptop) == {"Ada": (1, 1000), "Ben": (1, 0)}

    laptop.do("select_lesson", lesson_id="l0")
    assert laptop.room.state["run"]["id"] == paused["id"]
    laptop.end()
    assert list(laptop.room.state["_archive"]) == [paused["id"]]
    assert laptop.read(paused["id"])["polls"] == paused["polls"]
    assert read_points(laptop) == {"Ada": (1, 1000), "Ben": (1, 0)}


def test_a_paused_run_of_1_2_has_its_seats_and_goes_on(open_scene):
    laptop = open_scene("1.2-final", "a paused quiz")
    roll = laptop.room.state["_paused"]["l0"]["names"]
    seated = {one: roll["_students"][seat["student"]] for one, seat in roll["_seats"].items()}
    names = {device: student["name"] for device, student in seated.items()}
    assert names == laptop.saved.state["_paused"]["l0"]["names"]["_of"]
    laptop.do("select_lesson", lesson_id="l0")
    assert laptop.sees("ada")["scores"]["mine"]["points"] == 1000


def test_a_paused_run_for_whose_seats_there_is_no_room_is_archived(script):
    saved = read_scene("1.2-final", "a paused quiz")
    saved.state["_filling"] = "x" * (12 * 1024 * 1024 - len(json.dumps(saved.state)) - 1000)
    paused = saved.state["_paused"]["l0"]
    with play(VOTING, state=saved.state, version=saved.version) as room:
        do(room, "clock")
        state, files = room.state, room.archived
    del state["_filling"]
    assert (state["_paused"], state["_archive"][paused["id"]]["about"]["students"]) == ({}, 2)
    with Laptop(script, state) as laptop:
        laptop.files |= files
        assert read_points(laptop) == {"Ada": (1, 1000), "Ben": (1, 0)}


def send_in_parts(room, run):
    """Reopen a file as a script does, which converts nothing. It may exceed one request."""
    parts = []

    def split(path, whole):
        for key, value in whole.items():
            is_large = len(json.dumps(value)) > 20_000
            parts.append({"path": path, "value": {key: {} if is_large else value}})
            if is_large:
                split([*path, key], value)

    split([], run)
    for number, part in enumerate(parts):
        do(room, "reopen_part", run_id=run["id"], part=number, **part)
    do(room, "reopen_run", run_id=run["id"], parts=len(parts))
    room.wait(10)
    assert (room.state["run"]["id"], room.failures) == (run["id"], [])


def test_a_script_reopens_a_class_of_1_2():
    saved = read_scene("1.2-final", "a nameless phone")
    (run_id,) = saved.files
    with play(VOTING, state=saved.state, version=saved.version) as room:
        room.archived.update(saved.files)
        reopen(room, run_id)
        assert scores(room, "anna")["mine"]["points"] == 0
        assert len(room.state["lessons"]["l0"]["names"]["_seats"]) == 2


def test_a_script_reopens_a_hall_of_1_2_whose_seats_need_several_changes():
    saved = read_scene("1.2-final", "the quiz of a hall")
    with play(VOTING, state=saved.state, version=saved.version) as room:
        send_in_parts(room, saved.files["r1"])
        roll = room.state["lessons"]["l0"]["names"]
        assert (len(roll["_seats"]), roll["_of"]) == (650, saved.files["r1"]["names"]["_of"])
        assert scores(room, "student 649")["mine"]["points"] == 1000


def test_a_huge_poll_of_1_1_gets_a_digest_when_it_is_reopened():
    saved = read_scene("1.1-final", "an archived hall, huge")
    with play(VOTING, state=saved.state, version=saved.version) as room:
        send_in_parts(room, saved.files["r1"])
        assert (
            teacher(room).state["polls"]["p1"]["counts"]
            == (saved.files["r1"]["polls"]["p1"]["counts"])
        )
        do(room, "reopen_poll", poll_id="p1")
        do(room, "show_results", poll_id="p1")
        ada(room).send({"type": "vote", "poll_id": "p1", "choice": "One more"})
        room.wait(10)
        assert ada(room).state["polls"]["p1"]["digest"]["answers"] == 181


def test_phones_hear_of_a_formula_that_1_1_saved():
    saved = read_scene("1.1-final", "a formula")
    assert "maths" not in saved.state["lessons"]["l0"]
    with play(VOTING, state=saved.state, version=saved.version) as room:
        assert ada(room).state["lessons"]["l0"]["maths"]


# --- the switch mark_written ----------------------------------------------------------------


@pytest.mark.parametrize(
    "switch, was_named, is_named, weight",
    [
        ("on", True, True, 2),
        ("never set", False, True, 2),
        ("off", False, False, 0),
        ("off, with names", True, True, 2),
    ],
)
def test_what_was_anonymous_stays_so(open_scene, switch, was_named, is_named, weight):
    laptop = open_scene("1.4", f"mark_written {switch}")
    asked, prepared = laptop.saved.result
    state = laptop.room.state
    assert "mark_written" not in state["settings"]
    assert with_open_counts(teacher(laptop.room).state)["polls"] == laptop.saved.state["polls"]
    assert state["_questions"][prepared]["weight"] == weight

    laptop.do("reopen_poll", poll_id=asked)
    again = laptop.do("ask_again", poll_id=asked)["poll_id"]
    laptop.do("open_poll", poll_id=prepared)
    polls = laptop.phone("ada").state["polls"]
    named = [polls[one]["named"] for one in (asked, again, prepared)]
    assert named == [was_named, was_named, is_named]
    assert ("It spins" in json.dumps(laptop.page("byStudent", state["run"]["id"]))) == was_named


def test_a_poll_of_0_1_that_1_0_has_converted_stays_anonymous_in_a_quiz():
    saved = read_scene("1.4", "mark_written never set")
    asked, _ = saved.result
    del saved.state["polls"][asked]["named"]  # no later release has added it
    with play(VOTING, state=saved.state, version=saved.version) as room:
        again = do(room, "ask_again", poll_id=asked)["poll_id"]
        assert [ada(room).state["polls"][one]["named"] for one in (asked, again)] == [False, False]


def list_weights(laptop):
    questions = laptop.room.state["_questions"].values()
    return {one["question"]: one.get("weight", 1) for one in questions if one["kind"] == "text"}


def test_two_laptops_with_the_switch_off_have_the_same_lesson(open_scene):
    one, other = (open_scene("1.4", "mark_written off") for _ in range(2))
    before = one.saved.state["lessons"]["l0"]["_versions"]
    marks, others = (laptop.room.state["lessons"]["l0"]["_versions"] for laptop in (one, other))
    assert (marks[:-6], others) == (before, marks)


def test_questions_stay_anonymous_when_the_lesson_is_joined_with_another_laptops(script, stack):
    saved = read_scene("1.4", "mark_written off")
    # The scene's key is a mere text, but the page opens it to seal it for the other laptop.
    saved.state["_questions"]["p1"]["_sealed"] = json.dumps(KEY).encode().hex()
    school = stack.enter_context(Laptop(script, saved.state, version=saved.version))
    saved.state["settings"]["mark_written"] = True
    home = stack.enter_context(Laptop(script, saved.state, version=saved.version))
    home.room.wait(600)
    home.do("edit_poll", poll_id=saved.result[1], kind="text", question="How so?", weight=2)
    for laptop in (school, home):
        laptop.end()
    before = home.page("term", "9a")
    assert (school.add(home), home.add(school)) == (None, None)
    assert list_weights(school) == list_weights(home) == {"Why?": 0, "How so?": 0}
    assert len(school.list_lessons()) == len(home.list_lessons()) == 1
    assert school.page("term", "9a") == home.page("term", "9a") == before
