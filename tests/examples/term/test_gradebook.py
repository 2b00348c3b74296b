"""A gradebook's list goes into a class, and the term's marks go back."""

import json
import random

import pytest

from tests.examples.term.gradebooks import Gradebook, import_into_canvas, import_into_moodle
from tests.examples.test_voting_claims import RIGHT, WRONG, quiz

ZOE = {"id": "90051", "sisId": "0017001", "username": "zmuel", "email": "zm@s.example"}
JOSE = {"id": "90052", "sisId": "0027001", "username": "jnune", "email": "jn@s.example"}
AL = {"id": "90053", "sisId": "0037001", "username": "albo1", "email": "ab@s.example"}
ACCOUNTS = {"Zoë Müller": ZOE, "José Núñez": JOSE, "Al Bo": AL}
FROM_CANVAS = """Student,ID,SIS User ID,SIS Login ID,Section
    Points Possible,,,,
"Müller, Zoë",90051,0017001,zmuel,BIO-101
"Núñez, José",90052,0027001,jnune,BIO-101
"Bo, Al",90053,0037001,albo1,BIO-101"""
FROM_MOODLE = """First name,Last name,ID number,Email address
Zoë,Müller,0017001,zm@s.example
José Luis,Núñez,0027001,jn@s.example
Al,Bo,0037001,ab@s.example"""
NAMESAKES = "Name;Email\nJo Öz;jo1@s.example\nJo Öz;jo2@s.example"


def list_ids(school):
    return {one["name"]: one.get("gradebook") for one in school.page("list", "9a")}


def make_term(lessons, *students):
    """A lesson is (title, possible), and a student (name, ids, marks).

    A mark is None if she was absent, "EX" if she is excused, and "early" before she enrolled.
    """
    return {
        "columns": [
            {"run": {"title": title, "date": 1_772_442_000}, "possible": possible}
            for title, possible in lessons
        ],
        "list": {name: {"name": name, "gradebook": ids} for name, ids, _ in students},
        "lines": [
            {
                "id": name,
                "name": name,
                "cells": [
                    None if one in (None, "EX", "early") else {"marks": one} for one in marks
                ],
                "excused": [one in ("EX", "early") for one in marks],
                "early": [one == "early" for one in marks],
            }
            for name, _, marks in students
        ],
    }


def test_students_who_enrolled_themselves_get_their_ids_and_their_marks_go_back(school):
    school.start("9a")
    for phone, name in {"zoe": "muller zoe", "jose": "José Núñez", "sam": "Sam"}.items():
        school.tap(phone, "set_name", name=name)
    quiz(school.room, zoe=RIGHT, jose=WRONG, sam=RIGHT)
    school.start("9b")
    shown = school.page("pasteList", "9a", FROM_CANVAS)
    assert shown == {"remarks": ["new", "odd", "updated", "updated"]}
    assert school.page("pasteList", "9a", FROM_MOODLE) == {"remarks": ["updated"] * 3}
    section = {"section": "BIO-101"}
    assert list_ids(school) == {
        "muller zoe": ZOE | section,
        "José Núñez": JOSE | section,
        "Al Bo": AL | section,
        "Sam": None,
    }
    assert school.page("pasteList", "9a", FROM_MOODLE)["problem"] == "listNoneNew"

    expected = {"Zoë Müller": [1], "José Núñez": [0], "Al Bo": [None]}
    for field in ("email", "sisId", "username"):
        saved = school.page("saveGradebook", "9a", "moodle", {"field": field})
        assert import_into_moodle(saved["text"], ACCOUNTS)[1] == expected
        assert saved["withoutId"] == ["Sam"]
    saved = school.page("saveGradebook", "9a", "canvas", {})
    possible, marks = import_into_canvas(saved["text"], ACCOUNTS)
    assert (list(possible.values()), marks) == ([1], expected | {"?Sam": [1]})
    assert saved["withoutId"] == ["Sam"]


def test_no_id_is_in_the_state_unsealed(school):
    def find_ids():
        everything = json.dumps([school.room.state, school.room.archived])
        values = [value for ids in ACCOUNTS.values() for value in ids.values()]
        return [one for one in [*values, "BIO-101"] if f'"{one}"' in everything]

    school.page("pasteList", "9a", FROM_CANVAS)
    school.start("9a")
    school.tap("zoe", "set_name", name="Zoë Müller")
    assert "José Núñez" in json.dumps(school.room.state, ensure_ascii=False)
    assert find_ids() == []
    school.page("pasteList", "9a", FROM_MOODLE)  # in the middle of the lesson
    school.page("rename", "9a", "Al Bo", "Albert Bo")
    quiz(school.room, zoe=RIGHT)
    assert find_ids() == []
    for name in ("9a", "9b", "9a"):
        school.start(name)
        assert find_ids() == []
    school.restart()
    assert list_ids(school)["Albert Bo"] == AL | {"section": "BIO-101"}


def test_namesakes_are_told_apart_once(school):
    assert school.page("pasteList", "9a", NAMESAKES)["remarks"] == ["repeated"] * 2
    assert list_ids(school) == {}
    school.page("pasteList", "9a", NAMESAKES, {3: {"name": "Jo B. Öz"}})
    both = {"Jo Öz": {"email": "jo1@s.example"}, "Jo B. Öz": {"email": "jo2@s.example"}}
    assert list_ids(school) == both
    assert school.page("pasteList", "9a", NAMESAKES)["remarks"] == ["known"] * 2

    third = "Name;Email\nJo Öz;jo3@s.example"
    assert school.page("pasteList", "9a", third)["problem"] == "Jo Öz: list_namesake"
    assert list_ids(school) == both
    school.page("pasteList", "9a", third, {2: {"confirmed": True}})
    assert list_ids(school) == both | {"Jo Öz": {"email": "jo3@s.example"}}


def test_a_row_is_matched_only_if_it_has_no_rival(school):
    school.page("add", "9a", ["Jo Öz", "Li Wei"])
    assert school.page("pasteList", "9a", NAMESAKES)["remarks"] == ["repeated"] * 2
    school.page("pasteList", "9a", "Name;Student ID\nWei Li;71\nLi Wei;72")
    assert list_ids(school) == {"Jo Öz": None, "Li Wei": {"sisId": "72"}, "Wei Li": {"sisId": "71"}}


def test_twins_with_one_address_stay_two_and_are_left_out_of_moodles_file(school):
    school.page("pasteList", "9a", "Name;Email;Student ID\nAl Bo;bo@s.example;71")
    school.page("pasteList", "9a", "Name;Email;Student ID\nCy Bo;bo@s.example;72")
    twins = [(name, ids, [1]) for name, ids in list_ids(school).items()]
    term = make_term([("Cells", 1)], *twins, ("Zoë Müller", ZOE, [1]))
    assert school.page("moodleFields", term) == ["sisId", "email", "username"]
    saved = school.page("saveGradebook", term, "moodle", {"field": "email"})
    assert sorted(saved["sharingId"]) == ["Al Bo", "Cy Bo"]
    assert import_into_moodle(saved["text"], ACCOUNTS)[1] == {"Zoë Müller": [1]}


def test_a_merged_student_has_the_ids_of_either_entry(school):
    school.page("pasteList", "9a", FROM_MOODLE)
    school.start("9a")
    school.tap("zoe", "set_name", name="Zee")
    quiz(school.room, zoe=RIGHT)
    school.page("merge", "9a", "Zoë Müller", "Zee")
    saved = school.page("saveGradebook", "9a", "moodle", {"field": "email"})
    assert import_into_moodle(saved["text"], ACCOUNTS)[1]["Zoë Müller"] == [1]


def test_absences_fractions_and_lessons_without_marks(school):
    term = make_term(
        [("Cells", 4), ("A survey", 0), ("Genes", 2.5)],
        ("Zoë Müller", ZOE, [10 / 3, 0, "EX"]),
        ("Al Bo", AL, [None, 0, 2.5]),
    )

    def save(gradebook, **options):
        text = school.page("saveGradebook", term, gradebook, {"field": "email", **options})["text"]
        read = import_into_moodle if gradebook == "moodle" else import_into_canvas
        return list(read(text, ACCOUNTS)[1].values())

    assert save("moodle") == [[3.33, None], [None, 2.5]]
    assert save("moodle", absentIsZero=True, outOf=100) == [[83.33, None], [0, 100]]
    assert save("canvas") == [[3.33, "EX"], [None, 2.5]]
    assert save("canvas", absentIsZero=True) == [[3.33, "EX"], [0, 2.5]]


def export(school, term, book, **choices):
    """Import what the dialog saves if the teacher changes only ``choices``. Return the files."""
    texts = school.page("exportGradebook", term, book.kind, {"field": "email", **choices})["texts"]
    book.import_files(texts)
    return texts


@pytest.fixture(params=["moodle", "canvas"])
def book(request):
    return Gradebook(request.param, ACCOUNTS)


def test_a_new_item_gets_the_share_that_was_earned(school, book):
    export(school, make_term([("Cells", 4)], ("Al Bo", AL, [3.5])), book)
    assert book.marks["Cells"]["Al Bo"] / book.maxima["Cells"] == 3.5 / 4


@pytest.mark.parametrize("out_of, marks", [(20, [17.5, 10]), (None, [3.5, 0.17])])
def test_marks_are_scaled_to_the_chosen_maximum(school, book, out_of, marks):
    term = make_term([("Cells", 4), ("Genes", 1 / 3)], ("Al Bo", AL, [3.5, 1 / 6]))
    (text,) = export(school, term, book, lessons=[0, 1], outOf=out_of)
    assert [one["Al Bo"] for one in book.marks.values()] == marks
    stated = f"Cells (max. {out_of or 4})" if book.kind == "moodle" else f",,,,,{out_of or 4},"
    assert stated in text


def test_a_file_has_only_the_lessons_that_were_picked(school, book):
    term = make_term([("Cells", 4), ("Survey", 0), ("Genes", 2)], ("Al Bo", AL, [3, 0, 1]))
    assert export(school, term, book) == []
    export(school, term, book, lessons=[2], outOf=2)
    assert book.marks == {"Genes": {"Al Bo": 1}}


def test_canvas_finds_a_lesson_again_whichever_others_are_picked(school):
    term = make_term([("Cells", 4), ("Cells", 4)], ("Al Bo", AL, [3, 1]))
    book = Gradebook("canvas", ACCOUNTS)
    export(school, term, book, lessons=[0])
    export(school, term, book, lessons=[1])
    assert list(book.marks.values()) == [{"Al Bo": 3}, {"Al Bo": 1}]


@pytest.mark.parametrize("gap", [None, "early"])
def test_a_student_without_a_mark_keeps_the_one_in_the_gradebook(school, book, gap):
    term = make_term([("Cells", 4)], ("Al Bo", AL, [gap]), ("Zoë Müller", ZOE, [3]))
    book.marks["Cells"] = {"Al Bo": 80}
    export(school, term, book, outOf=100)
    assert book.marks["Cells"] == {"Al Bo": 80, "Zoë Müller": 75}

    export(school, term, book, outOf=100, erases=True)
    is_excused = gap == "early" and book.kind == "canvas"
    assert book.marks["Cells"].get("Al Bo") == ("EX" if is_excused else None)


def test_random_terms_arrive_whole_in_the_fewest_files_and_erase_nothing(school, book):
    chance, titles = random.Random(1), ["Cells", "Genes", "Waves", "Atoms", "Stars"]
    for _ in range(50):
        cells = {
            name: chance.choices([0, 1, 4, None, "EX", "early"], k=len(titles)) for name in ACCOUNTS
        }
        students = [(name, ids, cells[name]) for name, ids in ACCOUNTS.items()]
        picked = chance.sample(range(len(titles)), chance.randint(1, len(titles)))
        book.marks = {title: dict.fromkeys(ACCOUNTS, 99) for title in titles}
        term = make_term([(title, 4) for title in titles], *students)
        texts = export(school, term, book, lessons=picked, outOf=100)

        written = {0: 0, 1: 25, 4: 100} | ({"EX": "EX"} if book.kind == "canvas" else {})
        for at, title in enumerate(titles):
            new = written if at in picked else {}
            assert book.marks[title] == {name: new.get(cells[name][at], 99) for name in ACCOUNTS}
        marked = {frozenset(one for one in ACCOUNTS if cells[one][at] in written) for at in picked}
        assert len(texts) == len(marked - {frozenset()})


def test_no_title_or_name_is_taken_for_something_else(school):
    titles = ["Quiz (2)", "Quiz (2)", "Final Score", 'Say "a"; b,\nc', "𠮷" * 300, "𠮷" * 301]
    names = ["Points Possible", '=HYPERLINK("x")', "＠SUM(1)", 'Al "B", Jr.']
    term = make_term(
        [(title, 2) for title in titles],
        *[(name, {"sisId": f"00{at}"}, [1] * len(titles)) for at, name in enumerate(names)],
    )
    accounts = {name: one["gradebook"] for name, one in term["list"].items()}
    expected = {name: [1] * len(titles) for name in names}
    for_canvas = school.page("saveGradebook", term, "canvas", {})["text"]
    possible, marks = import_into_canvas(for_canvas, accounts)
    assert (list(possible.values()), marks) == ([2] * len(titles), expected)
    for_moodle = school.page("saveGradebook", term, "moodle", {"field": "sisId"})["text"]
    assert import_into_moodle(for_moodle, accounts)[1] == expected
    for text in (for_canvas, for_moodle):
        assert "'=HYPERLINK" in text
        assert "'＠SUM" in text
