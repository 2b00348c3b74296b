"""Adding from another laptop's backup: the cases that random weeks do not draw."""

import json

import pytest

from ftweb.errors import RequestError
from tests.examples.term.catch_ups import open_sample
from tests.examples.term.laptops import Laptop

FIVE = ["Ada", "Ben", "Cem", "Dina", "Emil"]


@pytest.fixture
def home(script, stack):
    return stack.enter_context(Laptop(script, key="aa"))


@pytest.fixture
def other(script, stack):
    """A separate installation."""
    laptop = stack.enter_context(Laptop(script, key="bb"))
    laptop.room.wait(86_400)
    return laptop


@pytest.fixture
def restore(script, stack):
    return lambda laptop: stack.enter_context(Laptop.restore(script, laptop))


def get_order(laptop, lesson_id):
    return laptop.room.state["lessons"][lesson_id]["_order"]


def test_a_lesson_comes_with_its_keys_pictures_slides_and_handouts(home, other):
    lesson_id = home.prepare("Cells", "abcdefgh", ())
    picture = home.upload("picture.jpg", "image/jpeg", b"\xff\xd8 a cell")
    deck, sheet = (home.upload(name, "application/pdf", name.encode()) for name in "ab")
    sealed = "aa" + json.dumps("Because.").encode().hex()
    shown = {"manifest": picture.to_dict(), "alt": "A cell"}
    home.add_question(lesson_id, "Why?", picture=shown, explanation=sealed, weight=2, seconds=30)
    material = {"lesson_id": lesson_id, "name": "Cells.pdf"}
    home.do("add_deck", **material, tag="deckdeck", key=sealed, manifest=deck.to_dict())
    page = {"kind": "slide", "question": "Page 1", "page": {"deck": "deckdeck", "number": 1}}
    home.do("add_polls", lesson_id=lesson_id, questions=[page], at=0)
    home.do("add_handout", **material, tag="handouts", manifest=sheet.to_dict())
    home.do("add_handout", **material, tag="linklink", url="https://example.org/")

    assert other.list_offers(home) == [("lesson", "Cells", "new", True)]
    assert other.add(home) is None

    def describe(laptop):
        state = laptop.room.state
        lesson = {"_on_phones": False} | state["lessons"][lesson_id]
        text = json.dumps([lesson, state["_questions"]], sort_keys=True)
        return text.replace(f'"{laptop.key}22', '"sealed22')

    assert describe(other) == describe(home)
    assert '"aa22' not in json.dumps(other.room.state)
    assert other.uploads == home.uploads
    other.teach("9a", lesson_id, {})  # no slide takes a vote
    before = other.room.state
    assert other.add(home) is None
    assert other.room.state == before


def test_a_lesson_is_replaced_only_by_one_that_has_all_its_edits(home, restore):
    lesson_id = home.prepare("Cells", "abcdefgh", ["One", "Two"])
    old, school = home.back_up(), restore(home)
    home.do("delete_poll", poll_id=get_order(home, lesson_id)[0])
    for number in range(40):
        home.add_question(lesson_id, f"Home {number}")
    assert school.list_offers(home) == [("lesson", "Cells", "newer", True)]
    assert school.add(home) is None
    assert school.list_lessons() == home.list_lessons()
    assert school.list_offers(old) == [("lesson", "Cells (2)", "older", False)]

    school.add_question(lesson_id, "At school")
    for _ in range(64):
        home.do("move_poll", poll_id=get_order(home, lesson_id)[0], to=1)
    home.add_question(lesson_id, "At home")
    assert school.list_offers(home) == [("lesson", "Cells (2)", "both", True)]
    assert school.add(home) is None
    ends = [(title, texts[-1]) for title, texts in school.list_lessons()]
    assert ends == [("Cells", "At school"), ("Cells (2)", "At home")]

    school.do("delete_lesson", lesson_id=f"{lesson_id}_2")
    assert school.list_offers(home) == [("lesson", "Cells (2)", "deleted", False)]


def test_a_second_version_of_an_untitled_lesson_is_shown_with_more_than_its_number(school):
    titles = [school.page("formatTitle", title) for title in ("", "(2)", "Cells (2)")]
    untitled = titles[0]
    assert untitled
    assert titles[1:] == [f"{untitled} (2)", "Cells (2)"]


def test_teaching_is_no_edit_of_a_lesson(home, restore):
    lesson_id = home.prepare("Cells", "abcdefgh")
    school = restore(home)
    school.begin("9a", lesson_id, ["Ada"])
    school.ask(first := get_order(school, lesson_id)[0], {"Ada": 0})
    school.do("ask_again", poll_id=first)
    quick = school.do("quick_poll", kind="single", question="Tired?", options=["Yes", "No"])
    school.do("delete_poll", **quick)
    home.add_question(lesson_id, "New")
    assert school.list_offers(home) == [("lesson", "Cells", "busy", False)]
    school.end()
    assert school.add(home) is None
    assert school.list_lessons() == [("Cells", ["Why?", "New"])]


def test_what_two_scripts_have_counted_alike_stays_apart(home, other):
    for laptop, text, name in ((home, "Rivers", "Ada"), (other, "Verbs", "Ben")):
        laptop.add_question("l0", text)
        laptop.teach("9a", "l0", {name: 0})
    assert home.add(other) is None
    assert [texts for _, texts in home.list_lessons()] == [["Rivers"], ["Verbs"]]
    assert home.list_marks("9a") == {"Ada": [1, "absent"], "Ben": ["absent", 1]}
    home.page("reopen", "r2_2")
    state = home.room.state
    assert [state["_questions"][one]["question"] for one in state["polls"]] == ["Verbs"]
    assert len(state["_questions"]) == 2
    other.prepare("More", questions=["a", "b", "c"])
    assert home.add(other) is None
    home.prepare("No id is in use", questions=["d", "e", "f"])


def test_what_she_has_deleted_is_not_ticked(home):
    lesson_id = home.prepare("Cells", "abcdefgh")
    home.teach("9a", lesson_id, {"Cem": 0})
    run = home.teach("9a", lesson_id, {"Ada": 0})
    home.teach("9b", lesson_id, {"Ben": 0})
    backup = home.back_up()
    home.do("delete_run", run_id=run)
    home.do("delete_class", name="9b")
    home.do("delete_lesson", lesson_id=lesson_id)
    assert set(home.list_offers(backup)) == {
        ("lesson", "Cells", "deleted", False),
        ("class", "9b", "deleted", False),
        ("run", "Cells", "deleted", False),
    }
    assert home.add(backup, [one["key"] for one in home.page("offers", backup)]) is None
    assert home.list_marks("9a") == {"Ada": ["absent", 1], "Cem": [1, "absent"]}
    assert home.list_marks("9b") == {"Ben": [1]}


@pytest.mark.parametrize("is_for_good", [False, True])
def test_a_deleted_student_does_not_come_back_nor_lend_her_marks(home, is_for_good):
    lesson_id = home.prepare("Cells")
    run = home.teach("9a", lesson_id, {"Zelda": 0, "Ben": 1})
    home.page("setHandMark", run, "Zelda", 5)
    backup = home.back_up()
    home.page("setDeleted", "9a", "Zelda", True)
    if is_for_good:
        home.page("erase", "9a", "Zelda")
    home.teach("9a", lesson_id, {"Ben": 0})
    assert home.list_offers(backup) == []
    assert not is_for_good or home.find("Zelda", home.page("idOf", "Zelda")) == []
    home.page("add", "9a", ["Zelda"])
    assert home.add(backup) is None
    assert home.list_marks("9a") == {"Ben": [0, 1], "Zelda": ["absent", "absent"]}


def test_a_deletion_for_good_takes_no_mark_from_the_other_laptop(home, restore):
    lesson_id = home.prepare("Cells")
    run = home.teach("9a", lesson_id, {"Zelda": 0, "Ben": 1, "Yusuf": 0})
    school = restore(home)
    for laptop, name in ((home, "Zelda"), (school, "Yusuf")):
        laptop.room.wait(60)
        laptop.page("setDeleted", "9a", name, True)
        laptop.page("erase", "9a", name)
        assert (home.list_offers(school), school.list_offers(home))[laptop is home] == []
    home.page("setHandMark", run, "Ben", 2)
    assert (school.add(home), home.add(school)) == (None, None)
    assert school.list_marks("9a") == {"Ben": [2], "Zelda": [1]}
    assert home.list_marks("9a") == {"Ben": [2], "Yusuf": [1]}
    assert (home.find("Zelda"), school.find("Yusuf")) == ([], [])


def test_corrections_of_one_question_on_both_laptops_are_joined(home, other):
    lesson_id = home.prepare("Forces")
    key = home.page("makeKey", ["force"])["key"]
    typed = home.add_question(lesson_id, "What?", kind="short", options=[], key=key)
    chosen = get_order(home, lesson_id)[0]
    run = home.begin("9a", lesson_id, ["Ada", "Ben", "Cem"])
    home.ask(chosen, {"Ada": 1, "Ben": 0})
    home.ask(typed, {"Ada": "sila", "Ben": "Kraft", "Cem": "force"})
    home.end()
    assert other.add(home) is None

    def correct(laptop, right, weight):
        form = [("question", "Why?"), ("weight", weight), (f"right{right}", "on")]
        laptop.page("correct", run, chosen, form + [("option", one) for one in "ABC"])

    correct(home, 1, 1)
    home.page("accept", run, typed, ["sila"], True)
    correct(other, 0, 4)
    other.page("accept", run, typed, ["Kraft"], True)
    earlier = home.back_up()
    assert (home.add(other), other.add(earlier)) == (None, None)
    assert home.list_marks("9a") == other.list_marks("9a") == {"Ada": [5], "Ben": [1], "Cem": [1]}
    assert home.list_offers(other) == other.list_offers(home) == other.list_offers(earlier) == []

    home.page("accept", run, typed, ["Kraft"], False)
    assert (home.add(other), other.add(home)) == (None, None)
    assert home.list_marks("9a") == other.list_marks("9a") == {"Ada": [5], "Ben": [0], "Cem": [1]}


def test_students_are_matched_by_name_where_ids_differ(home, other):
    home.teach("9a", home.prepare("A"), {"Max": 0, "Zoë Park": 0, "Addda": 0})
    home.page("rename", "9a", "Max", "Max Berg")
    home.page("rename", "9a", "Addda", "Ada")
    other.desks = {}
    other.teach("9A", other.prepare("B"), {"Max": 1, "park zoe": 1, "Ada": 1})
    other.page("rename", "9a", "Max", "Max Kern")
    for laptop in (home, other):
        assert laptop.add(other if laptop is home else home) is None
        marks = laptop.list_marks("9a")
        assert marks.pop("Max Berg") == [1, "absent"]
        assert marks.pop("Max Kern") == ["absent", 0]
        assert list(marks.values()) == [[1, 0], [1, 0]]
    assert home.list_marks("9a") == other.list_marks("9a")
    assert home.list_offers(other) == other.list_offers(home) == []


def test_last_years_class_of_the_same_name_stays_apart(home, other):
    other.teach("9a", other.prepare("Old"), dict.fromkeys(["Uma", "Vic", "Wes", "Xia", "Yan"], 0))
    home.teach("9a", home.prepare("New"), dict.fromkeys(FIVE, 0))
    assert home.add(other) is None
    assert list(home.list_marks("9a")) == FIVE
    assert home.list_marks("9a (2)") == other.list_marks("9a")
    assert home.list_offers(other) == []


@pytest.mark.parametrize("first, second", [(0, 1), (1, 0)])
@pytest.mark.parametrize("is_quiz", [True, False])
def test_an_answer_that_was_changed_after_the_copy_counts(home, restore, first, second, is_quiz):
    lesson_id = home.prepare("Cells", questions=[])
    asked = home.add_question(lesson_id, "One", **({} if is_quiz else {"key": None}))
    run = home.begin("9a", lesson_id, ["Ada"])
    home.ask(asked, {})
    home.tap(home.desks["Ada"], "vote", poll_id=asked, choice=str(first), ticket="abcdefgh.1")
    older = restore(home)
    older.end()
    home.room.wait(5)
    home.tap(home.desks["Ada"], "vote", poll_id=asked, choice=str(second), ticket="abcdefgh.2")
    assert older.add(home) is None
    home.end()
    assert home.list_offers(older) == []
    assert list(older.read(run)["polls"][asked]["_of"].values()) == [str(second)]


def test_an_older_backup_with_more_answers_undoes_no_change(home):
    lesson_id = home.prepare("Cells")
    (asked,) = get_order(home, lesson_id)
    home.begin("9a", lesson_id, ["Ada", "Ben"])
    home.ask(asked, {"Ada": 1, "Ben": 1})
    older = home.back_up()
    home.room.wait(5)
    home.tap(home.desks["Ada"], "vote", poll_id=asked, choice="0")
    home.tap(home.desks["Ben"], "withdraw_vote", poll_id=asked)
    home.end()
    assert home.add(older) is None
    assert home.list_marks("9a")["Ada"] == [1]


def part_during_a_question(home, restore, answers):
    """Return a second laptop with which a class goes on too, the run, and its open question."""
    lesson_id = home.prepare("Cells")
    (asked,) = get_order(home, lesson_id)
    run = home.begin("9a", lesson_id, answers)
    home.ask(asked, answers)
    school = restore(home)
    school.desks = home.desks
    return school, run, asked


def change(laptop, seconds, poll_id, **answers):
    laptop.room.wait(seconds)
    for name, choice in answers.items():
        members = (
            {"type": "withdraw_vote"} if choice is None else {"type": "vote", "choice": choice}
        )
        laptop.phone(laptop.desks[name]).send({"poll_id": poll_id, **members})


def exchange(home, school):
    """End the class on both laptops, and let each add the other's results."""
    home.end()
    school.end()
    earlier = home.back_up()
    assert (home.add(school), school.add(earlier)) == (None, None)
    assert home.list_offers(school) == school.list_offers(home) == []
    assert home.list_marks("9a") == school.list_marks("9a")
    return home.list_marks("9a")


def test_answers_that_were_changed_in_both_copies_all_count(home, restore):
    school, _, asked = part_during_a_question(home, restore, {"Ada": 1, "Ben": 1, "Cem": 0})
    change(home, 5, asked, Ada="0", Cem=None)
    change(school, 10, asked, Ben="0")
    assert exchange(home, school) == {"Ada": [1], "Ben": [1], "Cem": [0]}


def test_the_earlier_reveal_of_two_copies_holds(home, restore):
    school, _, asked = part_during_a_question(home, restore, {"Ada": 1, "Ben": 1})
    change(school, 2, asked, Ada="0")
    home.room.wait(5)
    key = bytes.fromhex(home.room.state["_questions"][asked]["_sealed"][2:]).decode()
    home.do("reveal", poll_id=asked, key=json.loads(key))
    change(school, 10, asked, Ben="0")
    assert exchange(home, school) == {"Ada": [1], "Ben": [0]}


@pytest.mark.parametrize("is_taken_back", [False, True])
def test_a_reveal_before_any_answer_holds_unless_it_was_taken_back(home, restore, is_taken_back):
    school, _, asked = part_during_a_question(home, restore, {"Ada": 1})
    key = home.page("openKey", asked)
    change(home, 1, asked, Ada=None)
    home.do("reveal", poll_id=asked, key=key)
    if is_taken_back:
        school = restore(home)
        school.desks = home.desks
        school.do("take_back", poll_id=asked)
        school.do("open_poll", poll_id=asked)
    change(school, 10, asked, Ada="0")
    school.do("reveal", poll_id=asked, key=key)
    assert exchange(home, school) == {"Ada": [int(is_taken_back)]}


def test_a_student_who_changed_phones_in_one_copy_has_one_answer(home, restore):
    school, run, asked = part_during_a_question(home, restore, {"Ada": 1, "Ben": 1})
    school.tap("her own", "claim_name", name="Ada")
    school.do("answer_claim", device_id=school.phone("her own").device_id, name="Ada", allow=True)
    school.desks = {"Ada": "her own"}
    change(school, 5, asked, Ada="0")
    change(home, 10, asked, Ben="0")
    assert exchange(home, school) == {"Ada": [1], "Ben": [1]}
    assert home.read(run)["polls"][asked]["_counts"] == {"0": 2}


@pytest.mark.parametrize("options, marks", [("BAC", 1), ("BXC", 0)])
def test_an_answer_to_other_options_counts_only_for_its_own(home, restore, options, marks):
    lesson_id = home.prepare("Cells")
    (asked,) = get_order(home, lesson_id)
    home.begin("9a", lesson_id, ["Ada", "Ben"])
    school = restore(home)
    school.desks = home.desks
    home.ask(asked, {"Ada": 0})
    key = school.page("makeKey", [False, True, False])["key"]
    school.do(
        "edit_poll", poll_id=asked, kind="single", question="Why?", options=[*options], key=key
    )
    school.room.wait(10)
    school.ask(asked, {"Ben": 1})
    assert exchange(home, school) == {"Ada": [marks], "Ben": [1]}


def test_a_class_that_went_on_on_both_laptops_has_the_answers_of_both(home, restore):
    lesson_id = home.prepare("Cells", questions=["One", "Two", "Three"])
    one, two, three = get_order(home, lesson_id)
    home.begin("9a", lesson_id, ["Ada", "Ben"])
    home.ask(one, {"Ada": 0})
    school = restore(home)
    school.desks = {**home.desks, "Cem": "his phone"}
    home.ask(one, {"Ben": 0})
    home.ask(two, {"Ada": 0})
    school.tap("his phone", "set_name", name="Cem")
    school.ask(one, {"Cem": 0})
    school.ask(three, {"Ben": 0, "Cem": 1})
    assert ("run", "Cells", "busy", False) in home.list_offers(school)
    home.end()
    school.end()
    earlier = home.back_up()
    assert (home.add(school), school.add(earlier)) == (None, None)
    for laptop in (home, school):
        assert laptop.list_marks("9a") == {"Ada": [2], "Ben": [2], "Cem": [1]}
        polls = laptop.read("r2")["polls"]
        assert [polls[key]["voters"] for key in (one, two, three)] == [3, 1, 2]
        assert (polls[one]["_counts"], polls[three]["_counts"]) == ({"0": 3}, {"0": 1, "1": 1})
    assert home.list_offers(school) == school.list_offers(home) == []


def test_merges_filings_and_catch_ups_travel(script, stack):
    home, school = (stack.enter_context(open_sample(script, one)) for one in ("home", "school"))
    first, lesson_id = home.notes.first, school.room.state["lesson"]
    home.page("setHandMark", home.notes.stray, "Yan", 0.5)
    school.tap("late phone", "set_name", name="Cem")
    school.tap("late phone", "vote", poll_id=get_order(school, lesson_id)[0], choice="0")
    school.do("end_paced")
    school.end()
    home.page("setHandMark", first, "Cem", "excused")
    earlier = home.back_up()
    assert (home.add(school), school.add(earlier)) == (None, None)
    for laptop in (home, school):
        marks = laptop.list_marks("9a")
        assert marks == {"Ada": [1, 1], "Ben": [1, 1], "Cem": ["excused", 1]}
        assert laptop.list_marks("9b") == {"Xia": [1], "Yan": [0.5]}
    assert home.list_offers(school) == school.list_offers(home) == []


def test_edits_that_clash_give_both_laptops_the_same_list(home, restore):
    home.page("add", "9a", FIVE)
    school = restore(home)
    home.page("rename", "9a", "Ada", "Sam")
    home.page("merge", "9a", "Ben", "Cem")
    school.room.wait(60)
    school.page("add", "9a", ["Sam"])
    school.page("merge", "9a", "Cem", "Ben")
    school.page("renewCode", "9a", "Dina")
    code, earlier = school.code_of("9a", "Dina"), home.back_up()
    assert (home.add(school), school.add(earlier)) == (None, None)
    for laptop in (home, school):
        assert list(laptop.list_marks("9a")) == ["Ben", "Dina", "Emil", "Sam", "Sam 2"]
        assert laptop.code_of("9a", "Dina") == code
    assert home.code_of("9a", "Sam") == school.code_of("9a", "Sam")
    assert home.list_offers(school) == school.list_offers(home) == []


def test_adding_during_a_class_shows_its_phones_nothing_of_another(home, other):
    other.teach("9b", other.prepare("Secret"), {"Xiaoling": 0})
    other.teach("9a", other.prepare("Earlier"), {"Benedikt": 0})
    lesson_id = home.prepare("Cells")
    home.begin("9a", lesson_id, ["Ada"])
    home.ask(get_order(home, lesson_id)[0], {"Ada": 0})
    assert home.add(other) is None
    assert "Xiaoling" not in json.dumps(home.room.state)
    assert home.list_marks("9a") == {"Ada": [1, "absent"], "Benedikt": ["absent", 1]}


def test_a_class_with_an_unreadable_lesson_is_left_out(home, other):
    lesson_id = other.prepare("Cells")
    lost = other.teach("9a", lesson_id, {"Ada": 0})
    other.teach("9a", lesson_id, {"Ada": 0})
    other.teach("9b", lesson_id, {"Ben": 0})
    backup = other.back_up()
    del backup["files"][backup["state"]["_archive"][lost]["file"]["sha256"]]
    home.page("explainErrors")
    assert "file_missing" in home.add(backup)
    assert [one["about"]["name"] for one in home.room.state["_archive"].values()] == ["9b"]


def test_the_backup_of_a_rescuing_laptop_needs_no_file_that_the_first_one_has(home, restore):
    lesson_id = home.prepare("Cells")
    first = home.teach("9a", lesson_id, {"Addda": 0, "Ben": 1})
    home.page("rename", "9a", "Addda", "Ada Lovelace")
    home.teach("9a", lesson_id, {"Ben": 0})
    rescuer = restore(home)
    rescuer.room.wait(60)
    rescuer.do("start_run", lesson_id=lesson_id, name="9a")
    rescuer.do("await_list", run=rescuer.room.state["run"]["id"])
    rescuer.desks = {name: name for name in ("lovelace ada", "Cem")}
    for name in rescuer.desks:
        rescuer.tap(name, "set_name", name=name)
    rescuer.ask(get_order(home, lesson_id)[0], dict.fromkeys(rescuer.desks, 0))
    backup = rescuer.back_up()
    del backup["files"][backup["state"]["_archive"][first]["file"]["sha256"]]
    assert home.add(backup) is None
    assert home.list_marks("9a") == {
        "Ada Lovelace": [1, "absent", 1],
        "Ben": [0, 1, "absent"],
        "Cem": ["absent", "absent", 1],
    }
    assert home.list_offers(backup) == []


@pytest.mark.parametrize("kind", ["put_questions", "put_run"])
def test_nothing_is_replaced_that_has_changed_since_the_comparison(home, restore, kind):
    lesson_id = home.prepare("Cells", "abcdefgh")
    run = home.teach("9a", lesson_id, {"Ada": 0})
    school = restore(home)
    school.add_question(lesson_id, "At school")
    school.page("setHandMark", run, "Ada", 3)

    def interfere(message):
        if message["type"] == kind == "put_run":
            home.do("amend_run", run_id=run, sealed="aa" + b"{}".hex())
        elif message["type"] == kind:
            home.do("rename_lesson", lesson_id=lesson_id, title="Tissues")

    home.before_send = interfere
    home.page("explainErrors")
    assert "adding_overtaken" in home.add(school)
    is_updated = len(get_order(home, lesson_id)) == 2
    assert (is_updated, home.list_marks("9a")["Ada"]) == (
        (True, [1]) if kind == "put_run" else (False, [3])
    )


def test_a_phone_cannot_add(home):
    with pytest.raises(RequestError, match="presenter"):
        home.tap("phone", "put_questions", lesson_id="l9", basis="", title="", questions={})
