"""What random terms leave out: pranks, limits, and classes of earlier versions."""

import pytest

from tests.examples.conftest import refused
from tests.examples.term.page import School
from tests.examples.test_voting_app import vote
from tests.examples.test_voting_claims import RIGHT, WRONG, quiz
from tests.examples.test_voting_lessons import name
from tests.versions.releases import read_scene

CODE = "BCD234"


@pytest.fixture
def second_week(school):
    """Anna was there last week."""
    school.start("9a")
    school.enrol("anna", "Anna", CODE)
    quiz(school.room, anna=RIGHT)
    school.start("9A")
    return school


def points(school, group="9a"):
    return {name: row["Points"] for name, row in school.table("term", group).items()}


def test_a_phone_sees_only_its_own_entry_and_cannot_take_one_that_is_in_use(second_week):
    assert second_week.sees("anna")["names"]["cards"]["mine"]["name"] == "Anna"
    stranger = second_week.phone("stranger")
    assert not [secret for secret in (CODE, "Anna") if secret in str(stranger.state)]
    quiz(second_week.room, anna=RIGHT)
    assert refused(stranger, {"type": "set_name", "name": "anna"}) == "name_taken"
    second_week.enrol("stranger", "Ben", CODE)
    assert second_week.code_of("9a", "Ben") is None


def test_typing_a_listed_name_does_not_show_its_code(school):
    school.page("add", "9a", ["Anna"])
    school.start("9a")
    school.tap("ben", "set_name", name="Anna")
    school.page("sendList")
    assert school.code_of("9a", "Anna") not in str(school.phone("ben").state)


def test_guessing_codes_ends_soon(second_week):
    for _ in range(5):
        assert second_week.tap("ben", "enter_code", code="BCD235") == {"accepted": False}
    right = {"type": "enter_code", "code": " bcd-٢٣٤"}
    assert refused(second_week.phone("ben"), right) == "too_many_guesses"
    assert second_week.phone("new").send(right) == {"accepted": True}


def test_a_code_adopts_no_answer_that_is_known_to_be_right(second_week):
    quiz(second_week.room, first=WRONG, second=RIGHT)
    second_week.tap("second", "enter_code", code=CODE)
    assert second_week.sees("second")["names"]["claims"]["mine"] == "Anna"
    assert points(second_week) == {"Anna": 1000}


def test_a_new_code_shuts_the_old_one_and_its_phones_out(second_week):
    second_week.page("renewCode", "9a", "Anna")
    for _ in range(2):
        second_week.tap("anna", "attend")
        assert second_week.tap("anna", "enter_code", code=CODE) == {"accepted": False}
        second_week.start("9a")


def test_a_typed_name_can_be_taken_back_once(second_week):
    second_week.tap("anna", "attend")
    for typed in ("Bne", "Ben"):
        second_week.tap("anna", "not_me")
        second_week.tap("anna", "set_name", name=typed)
    assert refused(second_week.phone("anna"), {"type": "not_me"}) == "bad_name"
    quiz(second_week.room, anna=WRONG)
    assert [row[-2:] for row in second_week.page("term", "9a")[1:]] == [
        [1, "absent"],
        ["not yet enrolled", 0],
    ]


def test_nobody_walks_away_from_a_wrong_answer(second_week):
    quiz(second_week.room, anna=WRONG)
    assert refused(second_week.phone("anna"), {"type": "not_me"}) == "bad_name"


def test_a_name_waits_for_approval_next_week_too_and_a_removed_one_is_not_listed(school):
    school.do("settings", moderated=True)
    school.start("9a")
    name(school.room, "rude", "ruder")
    school.do("remove_name", device_id=school.phone("ruder").device_id)
    for _ in range(2):
        quiz(school.room, rude=RIGHT)
        assert "Rude" not in str([school.phone("other").state, school.page("podium")])
        school.start("9a")
    quiz(school.room, rude=RIGHT)
    school.do("approve_name", device_id=school.phone("rude").device_id)
    assert school.room.state["lessons"]["l0"]["scores"]["_leaders"][0]["name"] == "Rude"
    assert points(school) == {"Rude": 3000}


def test_a_newcomer_does_not_inherit_from_a_deleted_namesake(second_week):
    second_week.page("setDeleted", "9a", "Anna", True)
    second_week.start("9a")
    assert "Anna" not in str(second_week.room.state)
    second_week.tap("another", "set_name", name="Anna")
    quiz(second_week.room, another=WRONG)
    assert points(second_week) == {"Anna": 0}


def test_a_class_that_was_left_open_ends_without_the_early_pupil(second_week):
    quiz(second_week.room, anna=RIGHT)
    second_week.do("end_idle_run")
    assert second_week.room.state["polls"]
    second_week.room.wait(4 * 3600)
    second_week.tap("early", "set_name", name="Ben")
    second_week.do("end_idle_run")
    assert "Anna" not in str(second_week.room.state)
    assert points(second_week) == {"Anna": 2000}


def test_a_lesson_is_filed_under_its_class_afterwards(second_week):
    second_week.page("add", "9b", ["Ben"])
    run = second_week.start("9b")
    second_week.tap("anna", "set_name", name="Anna")
    quiz(second_week.room, anna=RIGHT)
    second_week.start("")
    second_week.do("rename_run", run_id=run, name="9a")
    assert (points(second_week), points(second_week, "9b")) == ({"Anna": 2000}, {"Ben": 0})
    second_week.page("reopen", run)
    assert "Ben" not in str(second_week.room.state)
    assert refused(second_week.teacher, {"type": "delete_class", "name": "9a"}) == "bad_run"
    second_week.start("")
    second_week.do("delete_class", name="9a")
    assert (points(second_week), points(second_week, "9b")) == ({}, {"Ben": 0})


def test_edits_from_two_sides_of_a_split_leave_a_list_that_works(school):
    school.page("add", "9a", ["Anna", "Ben", "Cleo", "Dan"])
    school.page("merge", "9a", "Anna", "Ben")
    school.page("merge", "9a", "Ben", "Anna")
    school.page("rename", "9a", "Dan", "Cleo")
    school.start("9a")
    assert list(points(school)) == ["Ben", "Cleo", "Cleo 2"]


def test_page_and_server_give_a_name_the_same_id(school):
    school.start("9a")
    names = [
        "Weiß",
        "ᏣᎳᎩ",
        "ΟΔΥΣΣΕΑΣ",
        "I\u015f\u0131l İnce",
        "O\u2019Neil",
        "\uff2a\uff4f",
        "مريم\u200f",
        "😀",
    ]
    for one in names:
        school.tap(one, "set_name", name=one)
        assert school.sees(one)["names"]["cards"]["mine"]["id"] == school.page("idOf", one)


def test_the_largest_list_fits(school):
    school.page("add", "9a", [f"{number:03}{'名' * 27}" for number in range(1000)])
    school.start("9a")
    assert refused(school.phone("a"), {"type": "set_name", "name": "One more"}) == "too_many_names"
    quiz(school.room, a=RIGHT)
    school.start("9a")
    assert len(points(school)) == 1000


def test_classes_of_1_1_have_students_and_a_term(script):
    saved = read_scene("1.1-final", "one name on three phones")
    written = saved.result
    with School(script, saved.state, version=saved.version) as school:
        school.files |= saved.files
        vote(school.room, written, "6,90", "ben")
        assert school.do("tally", poll_id=written)["counts"] == {}
        school.page("rename", "9a", "Anna", "Anna B.")
        school.start("9a")
        quiz(school.room, second=RIGHT)
        assert points(school) == {"Anna B.": 4000}
        school.page("reopen", next(iter(saved.files)))
        school.page("sendList")
        assert school.sees("first")["names"]["mine"] == "Anna B."
        assert points(school) == {"Anna B.": 4000}


def test_a_class_that_was_started_by_mistake_leaves_through_the_archive(second_week):
    unused = second_week.room.state["run"]["id"]
    second_week.start("9b")
    assert "Anna" in str(second_week.room.archived[unused])
    quiz(second_week.room, ben=RIGHT)
    second_week.start("9a")
    assert unused not in second_week.room.state["_archive"]
    assert points(second_week) == {"Anna": 1000}
