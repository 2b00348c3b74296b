"""Students get in without the teacher, and as themselves: spellings, tablets, codes and classes."""

import pytest

from tests.examples.conftest import refused
from tests.examples.test_voting_app import create, vote
from tests.examples.test_voting_claims import RIGHT, WRONG, quiz

LISTED = [
    "OKONBEL Idris", "TAVRIN Zoé", "Anna Berg", "Anna Kurz", "Jürgen Müller", "Łukasz O\u2019Neil",
    "Jean-Luc Søby", "مَريم أحمد", "王小明", "Алёна Иванова", "Ελένη Παππά", "राम शर्मा",
]  # fmt: skip
CODE = "BCD234"


@pytest.fixture
def listed(school):
    school.page("add", "9a", LISTED)
    school.start("9a")
    return school


def see(school, phone):
    return school.sees(phone)["names"]


def cells(school, group="9a"):
    """Each student's marks by lesson, without those who never came."""
    header, *rows = school.page("term", group)
    end = -1 if header[-1] == "Note" else None
    return {row[0]: row[8:end] for row in rows if row[1]}


def list_unlisted(school):
    return [one["name"] for one in school.page("list", "9a") if one.get("unlisted")]


def test_a_name_matches_in_any_order_and_without_accents(listed):
    typed = {
        "Idris Okonbel": "OKONBEL Idris",
        "Tavrin Zoe": "TAVRIN Zoé",
        "berg, anna": "Anna Berg",
        "Muller Jurgen": "Jürgen Müller",
        "lukasz oneil": "Łukasz O\u2019Neil",
        "Soby Jean Luc": "Jean-Luc Søby",
        "احمد مريم": "مَريم أحمد",
        "Иванова Алена": "Алёна Иванова",
        "ΠΑΠΠΑ ΕΛΕΝΗ": "Ελένη Παππά",
        "शर्मा राम": "राम शर्मा",
    }
    for spelling, name in typed.items():
        listed.tap(spelling, "set_name", name=spelling, ask=True)
        assert see(listed, spelling)["mine"] == name
        assert listed.page("foldName", spelling) == listed.page("foldName", name)
    assert len(listed.page("list", "9a")) == len(LISTED)


def test_a_near_match_is_asked_about(listed):
    offered = {
        "Idris": ["OKONBEL Idris"],
        "Alyona Ivanova": ["Алёна Иванова"],
        "Eleni Pappa": ["Ελένη Παππά"],
        "Anna": ["Anna Berg", "Anna Kurz"],
        "Anna K.": ["Anna Kurz"],
        "Juergen Mueller": ["Jürgen Müller"],
        "Zoey Tavrin": ["TAVRIN Zoé"],
        "小明": ["王小明"],
        "小明 王": ["王小明"],
        "Idris Ade Okonbel": ["OKONBEL Idris"],
        "JeanLuc Soby": ["Jean-Luc Søby"],
    }
    for typed, names in offered.items():
        listed.tap(typed, "set_name", name=typed, ask=True)
        assert "mine" not in see(listed, typed)
        assert see(listed, typed)["offers"]["mine"]["names"] == names
    assert len(listed.page("list", "9a")) == len(LISTED)
    assert "Idris" not in str(listed.phone("other").state)


def test_whoever_is_not_on_the_list_gets_in_and_is_pointed_out(listed):
    strangers = ["A", "Anna Schmidt", "Id", "रमा वर्मा"]
    for name in strangers:
        listed.tap(name, "set_name", name=name, ask=True)
        assert see(listed, name)["mine"] == name
        assert see(listed, name)["cards"]["mine"]["unlisted"]
    listed.tap("no, I am Idris", "set_name", name="Idris")
    listed.start("9a")
    assert list_unlisted(listed) == [*strangers, "Idris"]


def test_a_class_that_types_its_first_list_is_asked_nothing_and_nobody_is_pointed_out(school):
    school.start("9a")
    for name in ("Anna", "Anna K", "Anne", "Student 1", "Student 2"):
        school.tap(name, "set_name", name=name, ask=True)
        assert see(school, name)["mine"] == name
    assert list_unlisted(school) == []


def test_two_listed_names_that_differ_only_in_accents_are_not_guessed(school):
    school.page("add", "9a", ["Zoë Berg", "Zoé Berg"])
    school.start("9a")
    school.tap("first", "set_name", name="Zoe Berg", ask=True)
    assert see(school, "first")["offers"]["mine"]["names"] == ["Zoé Berg", "Zoë Berg"]


def test_a_name_that_fits_wholly_is_offered_before_a_similar_one(school):
    school.page("add", "9a", ["Mila Braun", "Mia"])
    school.start("9a")
    school.tap("mia", "set_name", name="Mia Braun", ask=True)
    assert see(school, "mia")["offers"]["mine"]["names"] == ["Mia", "Mila Braun"]


def test_a_listed_name_that_is_part_of_another_is_asked_about_until_that_one_is_in(school):
    school.page("add", "9a", ["Max", "Max Keller"])
    school.start("9a")
    school.tap("keller", "set_name", name="max", ask=True)
    assert see(school, "keller")["offers"]["mine"]["names"] == ["Max", "Max Keller"]
    school.tap("keller", "set_name", name="Max Keller")
    school.tap("max", "set_name", name="max", ask=True)
    assert see(school, "max")["mine"] == "Max"


def test_offers_do_not_show_a_prankster_the_whole_list(listed):
    for _ in range(11):
        listed.tap("prankster", "set_name", name="Anna", ask=True)
    assert see(listed, "prankster")["mine"] == "Anna"


def test_names_that_were_typed_before_the_list_came_find_their_students(school):
    school.page("add", "9a", ["Anna Berg", "Zoé Tavrin", "Ben"])
    school.page("rename", "9a", "Ben", "Ben Kurz")
    school.do("start_run", lesson_id="l0", name="9a")
    typed = ["anna berg", "Tavrin Zoe", "Ben Kurz", "Nemo"]
    for name in typed:
        school.enrol(name, name, CODE)
    quiz(school.room, **dict.fromkeys(typed, RIGHT))
    school.page("sendList")
    names = ["Anna Berg", "Zoé Tavrin", "Ben Kurz", "Nemo"]
    assert [see(school, name)["mine"] for name in typed] == names
    assert cells(school) == {name: [1] for name in names}
    assert list_unlisted(school) == ["Nemo"]
    for name, phone in zip(names[:3], typed, strict=False):
        assert school.code_of("9a", name) not in str(school.phone(phone).state)


def test_a_tablet_neither_replaces_nor_shows_the_last_pupils_answer_or_code(school):
    school.start("9a")
    school.enrol("tablet", "Anna", CODE)
    assert school.read_own_code("tablet") == CODE
    quiz(school.room, tablet=RIGHT)
    school.start("9a")
    assert CODE not in str(school.phone("tablet").state)
    school.tap("phone", "enter_code", code=CODE)
    anonymous = create(school.room)
    vote(school.room, anonymous, "0", "phone")
    vote(school.room, anonymous, "1", "tablet")
    assert (see(school, "phone")["mine"], see(school, "tablet").get("mine")) == ("Anna", None)
    assert school.do("tally", poll_id=anonymous)["counts"] == {"0": 1, "1": 1, "2": 0}
    school.tap("tablet", "not_me")
    assert "Anna" not in str(school.phone("tablet").state)


@pytest.mark.parametrize("held_by", ["Anna Berg", "Anna Kurz"])
def test_a_code_shows_no_answer_from_a_tablet_and_the_teacher_says_whose_they_are(listed, held_by):
    listed.tap("tablet", "set_name", name="Anna Berg")
    run = listed.start("9a")
    vote(listed.room, create(listed.room), "0", "tablet")
    quiz(listed.room, tablet=RIGHT)
    for phone in ("phone", "third phone"):
        listed.tap(phone, "enter_code", code=listed.code_of("9a", "Anna Berg"))
        assert see(listed, phone)["mine"] == "Anna Berg"
        assert not [one for one in listed.phone(phone).state["polls"].values() if "mine" in one]
    assert cells(listed) == {"Anna Berg": [1]}
    (doubt,) = listed.page("doubted")
    assert (doubt["student"]["name"], doubt["answers"]) == ("Anna Berg", 1)
    listed.page("amendRun", run, {"owners": {doubt["device"]: listed.page("idOf", held_by)}})
    assert listed.page("doubted") == []
    assert cells(listed) == {"Anna Berg": [0]} | {held_by: [1]}


def test_a_tablet_that_lay_open_is_pointed_out(listed):
    for name in ("Anna Berg", "Anna Kurz"):
        listed.tap(name, "set_name", name=name)
    run = listed.start("9a")
    for name in ("Anna Berg", "Anna Kurz"):
        listed.tap(name, "attend")
    listed.tap("listener", "set_name", name="Jürgen Müller")
    assert listed.page("silent") == []
    quiz(listed.room, **{"Anna Berg": RIGHT})
    assert listed.page("silent") == ["Anna Kurz"]
    listed.page("setHandMark", run, "Anna Kurz", "absent")
    assert listed.page("silent") == []


def test_a_lesson_of_the_wrong_class_takes_no_code_along_and_lets_no_phone_stay(listed):
    listed.page("add", "9b", ["Ben"])
    run = listed.room.state["run"]["id"]
    for name in ("Anna Berg", "Ben"):
        listed.tap(name, "set_name", name=name)
    quiz(listed.room, Ben=RIGHT)
    listed.start("")
    listed.page("fileRun", run, "9b")
    assert listed.code_of("9b", "Anna Berg") is None
    assert [one["name"] for one in listed.page("list", "9b") if one.get("unlisted")] == [
        "Anna Berg"
    ]
    assert listed.page("suggestCode", "9b", "same") == "shut"


def test_an_anonymous_answer_ends_not_me_too(listed):
    listed.tap("tablet", "set_name", name="Anna Berg")
    assert see(listed, "tablet")["cards"]["mine"]["canDisown"]
    vote(listed.room, create(listed.room), "0", "tablet")
    assert "canDisown" not in see(listed, "tablet")["cards"]["mine"]
    assert refused(listed.phone("tablet"), {"type": "not_me"}) == "bad_name"


def test_continuing_without_a_code_shows_no_answer_but_counts_once(listed):
    listed.tap("tablet", "set_name", name="Anna Berg")
    listed.tap("phone", "enter_code", code=listed.code_of("9a", "Anna Berg"))
    listed.tap("laptop", "enter_code", code=listed.code_of("9a", "Anna Berg"))
    quiz(listed.room, laptop=RIGHT)
    vote(listed.room, poll := create(listed.room), "0", "laptop")
    listed.tap("phone", "attend", take_over=True)
    for device in ("phone", "laptop"):
        assert not [one for one in listed.phone(device).state["polls"].values() if "mine" in one]
    vote(listed.room, poll, "1", "phone")
    assert listed.do("tally", poll_id=poll)["counts"] == {"0": 0, "1": 1, "2": 0}
    assert cells(listed) == {"Anna Berg": [1]}


def test_where_codes_are_required_neither_a_name_nor_a_device_is_enough(listed):
    listed.tap("anna", "set_name", name="Anna Berg")
    listed.do("require_codes", name="9A", on=True)
    assert see(listed, "anna")["mine"] == "Anna Berg"
    listed.do("rename_class", name="9a", to="10a")
    listed.start("10a")
    listed.tap("anna", "attend")
    assert see(listed, "anna") == {"codes_required": True, "cards": {}}
    assert (
        refused(listed.phone("anna"), {"type": "set_name", "name": "Anna Berg"}) == "code_required"
    )
    listed.tap("anna", "enter_code", code=listed.code_of("10a", "Anna Berg"))
    assert see(listed, "anna")["mine"] == "Anna Berg"
    listed.tap("zoe", "claim_name", name="zoe tavrin")
    assert see(listed, "zoe")["claims"]["mine"] == "TAVRIN Zoé"
    listed.start("9a")
    listed.tap("anna", "set_name", name="Anybody")


def test_a_class_cannot_take_the_name_of_another(listed):
    listed.page("add", "9b", ["Ben"])
    rename = {"type": "rename_class", "name": "9a"}
    assert refused(listed.teacher, rename | {"to": "9B"}) == "name_taken"
    assert refused(listed.teacher, rename | {"to": " "}) == "bad_name"
    listed.do("rename_class", name="9a", to="9A")
    assert listed.room.state["run"]["_name"] == "9A"


def teach_two_students_under_five_names(school, start):
    runs = []
    for names in (["Sam", "Bea", "Prank"], ["Samuel", "Beatrix"]):
        runs.append(start())
        for name in names:
            school.tap(name, "set_name", name=name)
        quiz(school.room, **{names[0]: RIGHT, names[1]: WRONG})
    return runs


@pytest.mark.parametrize("step", [1, -1])
def test_lessons_take_their_renamed_merged_and_deleted_students_to_another_class(school, step):
    runs = teach_two_students_under_five_names(school, lambda: school.start("9a"))
    school.start("")
    school.page("merge", "9a", "Sam", "Samuel")
    school.page("merge", "9a", "Beatrix", "Bea")
    school.page("rename", "9a", "Bea", "Beatrix K.")
    school.page("setDeleted", "9a", "Prank", True)
    school.page("setHandMark", runs[0], "Beatrix K.", 0.5)
    before = school.page("term", "9a")
    assert cells(school) == {"Beatrix K.": [0.5, 0], "Samuel": [1, 1]}
    for run in runs[::step]:
        school.page("fileRun", run, "10a")
    assert school.page("term", "10a") == before
    school.do("delete_class", name="9a")
    school.page("reopen", runs[0])
    school.page("sendList")
    assert school.page("term", "10a") == before


def test_a_lesson_without_a_class_finds_its_students_when_it_is_filed(listed):
    run = listed.start("")
    for name in ("Zoe Tavrin", "Nemo"):
        listed.tap(name, "set_name", name=name)
    quiz(listed.room, **{"Zoe Tavrin": RIGHT, "Nemo": WRONG})
    listed.start("")
    listed.page("fileRun", run, "9a")
    assert cells(listed) == {"Nemo": [0], "TAVRIN Zoé": [1]}
    assert list_unlisted(listed) == ["Nemo"]
