"""The files in ``tests/vectors/hard-lessons``, each of which invites a silent misread."""

import json

import pytest

from tests.examples.term.test_kinds import ask, points
from tests.versions.releases import ROOT

FOLDER = ROOT / "tests" / "vectors" / "hard-lessons"
EXPECTED = json.loads((FOLDER / "expected.json").read_text("utf-8"))


def read_drafts(school, name):
    return school.page("readQuestionFile", name, list((FOLDER / name).read_bytes()))


def list_right_answers(draft):
    if draft["kind"] == "number":
        return [f"{float(one):g}" for one in draft["accepted"]]
    ticked = [
        one["text"] for one in draft["options"] if one["right"] or draft["kind"] == "ordering"
    ]
    return draft.get("accepted", ticked)


def answer_each(school, drafts, answers):
    """Ask the questions, and return the points that one student earns with these answers."""
    school.tap("Ada", "set_name", name="Ada")
    for draft, text in zip(drafts, answers, strict=True):
        assert draft.pop("flags") == []
        (choice,) = school.page("typeNumerals", [text], "") if draft["kind"] == "number" else [text]
        school.tap("Ada", "vote", poll_id=ask(school, draft), choice=choice)
        school.page("take", "next")
    (earned,) = points(school)
    return earned


@pytest.mark.parametrize("name", EXPECTED)
def test_a_file_is_read_as_its_author_meant_it(school, name):
    drafts = read_drafts(school, name)
    flags = ["instruction"] if name == "instruction-lost.txt" else []
    assert [draft["flags"] for draft in drafts] == [flags] * len(drafts)
    for draft, wanted in zip(drafts, EXPECTED[name]["questions"], strict=True):
        found = {
            "text": draft["question"],
            "begins": draft["question"][: len(wanted.get("begins", ""))],
            "options": sorted(one["text"] for one in draft["options"]),
            "right": list_right_answers(draft),
        }
        if "options" in wanted:
            wanted["options"].sort()
        assert {key: found[key] for key in wanted} == wanted


def test_an_answer_that_is_copied_from_its_question_earns_nothing(school):
    drafts = read_drafts(school, "copied-answers.txt")
    assert answer_each(school, drafts, ["3/8", "Mutter", "bb"]) == 0


def test_those_questions_take_their_own_answers(school):
    drafts = read_drafts(school, "copied-answers.txt")
    assert answer_each(school, drafts, ["0,375", "Mütter", "Bb"]) == 3000


def test_answers_count_as_a_phone_types_them(school):
    drafts = read_drafts(school, "phone-answers.txt")
    typed = ["St Petersburg", "m/s2", "£4.5", "القاهره", "徳川 家康"]
    assert answer_each(school, drafts, typed) == 5000


@pytest.mark.parametrize(
    "name, students",
    [
        ("list-two-blocks.csv", ["Idris Okonbel", "Lise Tavrin", "Paul Wendrick", "Zoe Varnholt"]),
        ("phone-list.csv", ["Noor Halvick"]),
    ],
)
def test_a_class_list_has_all_its_students(school, name, students):
    school.page("pasteList", "9a", (FOLDER / name).read_text("utf-8"))
    school.start("9a")
    school.tap("phone", "set_name", name=students[0])
    assert sorted(one["name"] for one in school.page("list", "9a")) == students
