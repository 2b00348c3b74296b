"""The teacher's corrections of the term's cells: arithmetic, notes and undoing."""

import pytest

from tests.examples.term.page import School
from tests.examples.test_voting_claims import RIGHT, WRONG, quiz
from tests.examples.test_voting_lessons import name
from tests.versions.releases import read_scene

TOTALS = ("Attended", "Marks", "Possible marks", "Percent", "Percent when present", "Points")


def teach(school):
    """Of two marks, Anna earns both and Ben one. A nameless phone earns one, and Cleo is away."""
    run = school.start("9a")
    name(school.room, "anna", "ben")
    quiz(school.room, anna=RIGHT, ben=RIGHT, nameless=WRONG)
    quiz(school.room, anna=RIGHT, ben=WRONG, nameless=RIGHT)
    return run


@pytest.fixture(params=["in progress", "archived"])
def run(school, request):
    """The second of two lessons that went alike."""
    school.page("add", "9a", ["Anna", "Ben", "Cleo"])
    teach(school)
    second = teach(school)
    if request.param == "archived":
        school.start("")
    return second


def read_line(school, student):
    """Return a student's totals, the lessons' cells, and the note without its lessons' dates."""
    row = school.table("term", "9a")[student]
    cells = [cell for heading, cell in row.items() if heading[0].isdigit()]
    note = [entry.split(": ")[1] for entry in row.get("Note", "").split("; ") if entry]
    return [row[heading] for heading in TOTALS], cells, note


def set_marks(school, run, student, typed, **more):
    return school.page("saveCell", run, student, {"choice": "marks", "marks": typed, **more})


@pytest.mark.parametrize(
    "student, fields, totals, cells, note",
    [
        ("Ben", {"marks": "1,5"}, [2, 2.5, 4, 63, 63, 2000], [1, 1.5], "marks set by hand"),
        ("Cleo", {"marks": "0"}, [1, 0, 4, 0, 0, 0], ["absent", 0], "marks set by hand"),
        ("Ben", {"choice": "excused"}, [1, 1, 2, 50, 50, 1000], [1, "excused"], "excused"),
        ("Ben", {"choice": "absent"}, [1, 1, 4, 25, 50, 1000], [1, "absent"], "counted as absent"),
    ],
)
def test_a_correction_changes_one_line_and_can_be_undone(
    school, run, student, fields, totals, cells, note
):
    before, anna = school.page("term", "9a"), read_line(school, "Anna")
    assert "Note" not in before[0]
    assert school.page("saveCell", run, student, {"choice": "marks", **fields}) is None
    assert read_line(school, student) == (totals, cells, [note])
    assert read_line(school, "Anna") == anna
    assert school.page("term", "9a")[0] == [*before[0], "Note"]
    school.page("undoHandMark", run, student)
    assert school.page("term", "9a") == before


def test_typed_marks_are_checked(school):
    run = teach(school)
    problems = dict.fromkeys(["", "two", "1/2", "1,5,5"], "markNoNumber")
    problems |= {"-1": "markOutOfRange", "1e9": "markOutOfRange", "2.01": "markTooHigh"}
    assert {typed: set_marks(school, run, "Ben", typed) for typed in problems} == problems
    assert read_line(school, "Ben")[1:] == ([1], [])
    for typed, marks in {" 2 ": 2, "1,500": 1.5, "\u0661\u066b\u0662": 1.2, ".666": 0.67}.items():
        assert set_marks(school, run, "Ben", typed) is None
        assert read_line(school, "Ben")[1] == [marks]
    assert set_marks(school, run, "Ben", "3", bonus="on") is None
    assert read_line(school, "Ben")[0] == [1, 3, 2, 150, 150, 1000]


def test_a_nameless_phones_answers_replace_an_excuse(school, run):
    before, device = school.page("term", "9a"), school.phone("nameless").device_id
    school.page("saveCell", run, "Cleo", {"choice": "excused"})
    school.page("saveCell", run, "Cleo", {"choice": f"phone:{device}"})
    given = [1, 1, 4, 25, 50, 1000], ["absent", 1], ["given a phone's answers"]
    assert read_line(school, "Cleo") == given
    assert run not in dict(school.page("withNameless", "9a"))
    school.page("returnAnswers", run, [device])
    assert school.page("term", "9a") == before
    assert dict(school.page("withNameless", "9a"))[run] == 1


def test_a_students_own_answers_count_before_given_ones(school, run):
    school.page("giveAnswers", run, [school.phone("nameless").device_id], "Anna")
    assert read_line(school, "Anna")[1:] == ([2, 2], ["given a phone's answers"])


def test_answers_under_the_wrong_name_go_to_another_student_and_back(school, run):
    before, devices = school.page("term", "9a"), [school.phone("ben").device_id]
    school.page("giveAnswers", run, devices, "Cleo")
    assert read_line(school, "Ben")[1:] == ([1, "absent"], ["answers given to another student"])
    assert read_line(school, "Cleo")[1:] == (["absent", 1], ["given a phone's answers"])
    school.page("giveAnswers", run, devices, "Ben")
    assert school.page("term", "9a") == before


def test_a_correction_follows_a_merge_and_can_still_be_undone(school, run):
    set_marks(school, run, "Cleo", "0.5")
    school.page("merge", "9a", "Cleo", "Ben")
    assert read_line(school, "Ben")[1] == [1, 0.5]
    set_marks(school, run, "Ben", "2")
    assert read_line(school, "Ben")[1] == [1, 2]
    school.page("undoHandMark", run, "Ben")
    assert read_line(school, "Ben")[1:] == ([1, 1], [])


def test_a_lesson_of_nameless_phones_becomes_a_column_and_stays_one(school):
    school.page("add", "9a", ["Anna"])
    run = school.start("9a")
    quiz(school.room, nameless=RIGHT)
    school.start("")
    assert read_line(school, "Anna")[1] == []
    assert school.page("withNameless", "9a") == [[run, 1]]
    school.page("giveAnswers", run, [school.phone("nameless").device_id], "Anna")
    assert read_line(school, "Anna")[1] == [1]
    school.page("saveCell", run, "Anna", {"choice": "excused"})
    assert read_line(school, "Anna")[:2] == ([0, 0, 0, "", "", 0], ["excused"])


def test_corrections_outlast_the_class_a_restart_and_reopening(school):
    school.page("add", "9a", ["Anna", "Ben", "Cleo"])
    run = teach(school)
    set_marks(school, run, "Ben", "0.5")
    school.start("")
    school.page("giveAnswers", run, [school.phone("nameless").device_id], "Cleo")
    corrected = school.page("term", "9a")
    assert [read_line(school, student)[1] for student in ("Ben", "Cleo")] == [[0.5], [1]]
    school.restart()
    assert school.page("term", "9a") == corrected
    school.page("reopen", run)
    assert school.page("term", "9a") == corrected


def test_a_lesson_of_1_2_can_be_corrected(script):
    saved = read_scene("1.2-final", "a nameless phone")
    [run], device = saved.files, saved.result
    with School(script, saved.state, version=saved.version) as school:
        school.files |= saved.files
        set_marks(school, run, "Anna", "0.5")
        school.page("giveAnswers", run, [device], "Ben")
        assert [read_line(school, student)[1] for student in ("Anna", "Ben")] == [[0.5], [1]]
