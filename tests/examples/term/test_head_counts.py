"""The archive counts a lesson's students as their class has them today."""

import pytest

from tests.examples.test_voting_claims import RIGHT, quiz


def hold_lesson(school, *nameless):
    run_id = school.start("9a")
    for name in ("Ada", "Ben", "Cleo"):
        school.tap(name, "set_name", name=name)
    quiz(school.room, **dict.fromkeys(["Ada", "Ben", "Cleo", *nameless], RIGHT))
    return run_id


@pytest.mark.parametrize("nameless", [(), ("a guest",)])
def test_a_deleted_student_counts_again_only_if_she_is_restored(school, nameless):
    run_id, came = hold_lesson(school, *nameless), 3 + len(nameless)
    school.start("")
    assert school.page("countInArchive", run_id) == came
    school.page("setDeleted", "9a", "Ada", True)
    assert school.page("countInArchive", run_id) == came - 1
    school.page("setDeleted", "9a", "Ada", False)
    assert school.page("countInArchive", run_id) == came


def test_a_student_who_was_deleted_during_the_lesson_does_not_count(school):
    run_id = hold_lesson(school)
    school.page("setDeleted", "9a", "Ada", True)
    school.start("")
    assert school.page("countInArchive", run_id) == 2


def test_merged_students_count_once(school):
    run_id = hold_lesson(school)
    school.start("")
    school.page("merge", "9a", "Ben", "Ada")
    assert school.page("countInArchive", run_id) == 2


def test_the_stored_number_loses_a_student_who_is_deleted_for_good(school):
    run_id = hold_lesson(school)
    school.start("")
    school.page("setDeleted", "9a", "Ada", True)
    school.page("erase", "9a", "Ada")
    assert school.room.state["_archive"][run_id]["about"]["students"] == 2
    assert school.page("countInArchive", run_id) == 2
