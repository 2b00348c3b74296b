"""Personal codes stay in the two members of a roll, which phones need not hold."""

import json

import pytest

from ftweb.testing import play
from tests.examples.conftest import refused
from tests.examples.term.laptops import Laptop
from tests.examples.term.page import VERSION, VOTING, School, join_codes
from tests.examples.term.test_upgraded_terms import RECORDED
from tests.examples.test_voting_claims import RIGHT, WRONG, quiz
from tests.examples.test_voting_pages import run

CODE, OTHER = "BCD234", "XZW987"
PRIVATE = ("_classes", "_archive", "_paused", "_reopening")
SEALED = {"put_students", "add_late_seats", "reopen_part", "set_code", "enter_code"}
"""The only messages that may have a code."""


def get_roll(state):
    return state["lessons"][state["lesson"]]["names"]


def copy_shared_state(state):
    """Return a state without the places that only the teacher's devices hold."""
    shared = json.loads(json.dumps({key: state[key] for key in state if key not in PRIVATE}))
    for member in ("_codes", "codes"):
        get_roll(shared).pop(member, None)
    return shared


def list_codes(school, group="9a"):
    return {one["name"]: one.get("code") for one in school.page("list", group)}


def is_accepted(school, code):
    phone = f"trying {len(school._phones)}"
    return school.tap(phone, "enter_code", code=code)["accepted"] and (
        "mine" in school.sees(phone)["names"]
    )


def allow(school, phone, name):
    school.tap(phone, "claim_name", name=name)
    school.do("answer_claim", device_id=school.phone(phone).device_id, name=name, allow=True)


@pytest.fixture
def lesson(school):
    """Anna and Ben are on the list, and Cleo has just enrolled."""
    school.page("add", "9a", ["Anna", "Ben"])
    school.start("9a")
    school.enrol("cleo", "Cleo", CODE)
    return school


def test_no_step_puts_a_code_where_a_phone_could_get_it(school):
    school.page("add", "9a", ["Anna", "Ben"])
    codes, exchanged = {CODE, OTHER, *list_codes(school).values()}, []

    def note_message(message):
        if message["type"].removeprefix("automatic:") not in SEALED:
            exchanged.append(message)

    def check(reply=None):
        codes.update(filter(None, list_codes(school).values()))
        shared = json.dumps([copy_shared_state(school.room.state), reply, exchanged])
        assert [code for code in codes if code in shared] == []
        assert [code for code in codes if code in str(school.phone("bystander").state)] == []

    school.before_send = note_message
    first = school.start("9a")
    check()
    check(school.enrol("cleo", "Cleo", CODE))
    check(school.tap("anna", "enter_code", code=school.code_of("9a", "Anna")))
    check(school.tap("ben", "set_name", name="Ben"))
    check(quiz(school.room, anna=RIGHT, ben=WRONG, cleo=RIGHT))
    check(school.page("renewCode", "9a", "Ben"))
    check(school.page("add", "9a", ["Dan"]))
    check(school.page("merge", "9a", "Dan", "Ben"))
    check(school.do("select_lesson", **school.do("create_lesson")))
    check(school.do("select_lesson", lesson_id="l0"))
    assert school.read_own_code("cleo") == CODE
    check(school.do("show_finale"))
    check(school.start("9a"))
    check(school.tap("cleo", "attend"))
    check(school.page("reopen", first))
    check(school.page("sendList"))
    assert CODE not in str(school.phone("cleo").state)
    assert is_accepted(school, CODE)
    check(school.do("rename_run", name="9b"))
    assert not is_accepted(school, CODE)


def test_a_host_without_the_codes_runs_a_lesson_to_the_same_end(lesson):
    lesson.enrol("dan", "Dan", OTHER)
    whole = lesson.room.state
    private = {key: whole[key] for key in PRIVATE if key in whole}
    ends = []
    for state in (whole, copy_shared_state(whole) | private):
        with play(VOTING, state=state, version=VERSION) as room:
            teacher, phone = room.join("teacher", presenter=True), room.join("borrowed")
            room.join("dan").send({"type": "not_me"})
            room.join("eve").send({"type": "set_name", "name": "Eve"})
            quiz(room, cleo=RIGHT, eve=WRONG)
            phone.send({"type": "claim_name", "name": "Cleo"})
            claim = {"device_id": phone.device_id, "name": "Cleo", "allow": True, "ballots": False}
            teacher.send({"type": "answer_claim", **claim})
            teacher.send({"type": "remove_name", "device_id": room.join("eve").device_id})
            teacher.send({"type": "show_finale"})
            for member in ("_codes", "codes"):
                assert get_roll(room.state).get(member) == get_roll(state).get(member)
            ends.append(get_roll(copy_shared_state(room.state)))
    assert ends[0] == ends[1]


def test_a_name_cannot_bring_a_code(lesson):
    message = {"type": "set_name", "name": "Dan", "code": OTHER}
    assert refused(lesson.phone("dan"), message) == "bad_message"


def test_a_merge_keeps_a_new_students_code_unless_it_came_with_her_name(lesson):
    for phone, message in (
        ("dan", {"type": "set_name", "name": "Dan"}),
        ("dan", {"type": "set_code", "code": OTHER}),
        ("of 1.4", {"type": "set_name", "name": "Eve", "code": "KKK222"}),
    ):
        lesson.phone(phone).send(message, replayed=True, accepted_at=lesson.do("clock"))
    assert (lesson.read_own_code("dan"), lesson.code_of("9a", "Dan")) == (OTHER, OTHER)
    names = lesson.sees("of 1.4")["names"]
    assert (names["mine"], names["code_status"]["mine"]) == ("Eve", "due")
    assert "KKK222" not in str(lesson.room.state)


def test_only_a_new_student_sets_a_code_and_only_once(lesson):
    before = list_codes(lesson)
    lesson.tap("prankster", "set_name", name="Anna")
    for phone in ("prankster", "cleo", "nameless"):
        lesson.tap(phone, "set_code", code=OTHER)
    assert list_codes(lesson) == before
    assert [lesson.read_own_code(one) for one in ("prankster", "cleo")] == [None, CODE]


def test_set_code_is_no_way_to_try_many_codes(lesson):
    lesson.enrol("dan", "Dan", CODE)
    lesson.tap("dan", "set_code", code=OTHER)
    assert (lesson.read_own_code("dan"), lesson.code_of("9a", "Dan")) == (None, None)


def test_a_code_that_a_stranger_has_seen_stops_working_for_good(lesson):
    quiz(lesson.room, cleo=RIGHT, real=WRONG)
    quiz(lesson.room, cleo=RIGHT, real=WRONG)
    allow(lesson, "real", "Cleo")
    assert (lesson.read_own_code("cleo"), lesson.code_of("9a", "Cleo")) == (None, None)
    assert not is_accepted(lesson, CODE)
    lesson.start("9a")
    assert not is_accepted(lesson, CODE)
    assert is_accepted(lesson, lesson.code_of("9a", "Cleo"))


def test_a_name_that_was_taken_back_leaves_its_code_to_nobody(lesson):
    lesson.tap("cleo", "not_me")
    lesson.tap("real", "set_name", name="Cleo")
    assert not is_accepted(lesson, CODE)
    lesson.tap("real", "set_code", code=OTHER)
    assert (lesson.read_own_code("real"), lesson.code_of("9a", "Cleo")) == (OTHER, OTHER)
    assert CODE not in str(lesson.room.state)


def test_a_tablets_next_pupil_is_not_shown_the_last_ones_code(lesson):
    allow(lesson, "own phone", "Cleo")
    assert lesson.read_own_code("cleo") is None
    lesson.tap("cleo", "set_name", name="Dan")
    assert lesson.read_own_code("cleo") is None
    lesson.tap("cleo", "set_code", code=OTHER)
    assert CODE not in str(lesson.phone("cleo").state)
    assert (lesson.read_own_code("cleo"), lesson.code_of("9a", "Cleo")) == (OTHER, CODE)


def test_the_largest_class_is_reopened_with_its_codes(school):
    school.page("add", "9a", [f"Student {number}" for number in range(1000)])
    run_id, before = school.start("9a"), list_codes(school)
    quiz(school.room, a=RIGHT)
    school.start("")
    school.page("reopen", run_id)
    students = join_codes(get_roll(school.room.state)).values()
    assert {one["name"]: one["code"] for one in students} == before


@pytest.mark.parametrize("term, version", RECORDED[::3])
def test_the_upgrade_and_reopening_move_every_code_and_change_none(script, term, version):
    def read_saved(roll):
        return {key: one["code"] for key, one in roll.get("_students", {}).items() if "code" in one}

    def check(roll, saved):
        assert roll.get("_codes", {}) == read_saved(saved)
        rest = json.dumps({key: roll[key] for key in roll if key not in ("_codes", "codes")})
        assert [code for code in read_saved(saved).values() if code in rest] == []

    with School(script, term["state"], version=version) as school:
        school.files |= term["files"]
        state, saved = school.room.state, term["state"]
        check(get_roll(state), get_roll(saved))
        for lesson_id, paused in state["_paused"].items():
            check(paused["names"], saved["_paused"][lesson_id]["names"])
        cards = get_roll(saved).get("cards", {"_of": {}})["_of"] if version >= 6 else {}
        shown = {device: card["code"] for device, card in cards.items() if "code" in card}
        assert shown.items() <= get_roll(state).get("codes", {"_of": {}})["_of"].items()

        # A run that has moved to another class drops its list when it is reopened.
        labels = {key: item["about"] for key, item in state["_archive"].items()}
        run_id, file = next(
            (key, one | {"name": labels[key]["name"]})
            for key, one in term["files"].items()
            if read_saved(one["names"])
            if one["names"].get("_listed", {}).get("class") == labels[key]["class_id"]
        )
        school.do("reopen_part", run_id=run_id, part=0, path=[], value=file)
        school.do("reopen_run", run_id=run_id, parts=1)
        check(get_roll(school.room.state), file["names"])


# --- renewing -------------------------------------------------------------------------------


def renew_codes(school):
    """Renew the codes of 9a, and return the old and the new ones by name."""
    old = list_codes(school)
    school.page("renewAllCodes", "9a")
    new = list_codes(school)
    assert (old.keys(), set(old.values()) & set(new.values())) == (new.keys(), set())
    return old, new


def check_renewed(school, old, new):
    assert list_codes(school) == new
    assert [name for name in old if is_accepted(school, old[name])] == []
    assert is_accepted(school, new["Anna"])


def test_renewing_during_a_lesson_holds_at_once_and_next_week(lesson):
    lesson.page("merge", "9a", "Ben", "Cleo")
    lesson.tap("thief", "enter_code", code=lesson.code_of("9a", "Anna"))
    old, new = renew_codes(lesson)
    assert [one for one in (CODE, new["Cleo"]) if one in str(lesson.phone("cleo").state)] == []
    check_renewed(lesson, old, new)
    lesson.start("9a")
    assert "mine" not in lesson.sees("thief")["names"]["cards"]
    check_renewed(lesson, old, new)


def test_a_student_who_is_brought_back_has_a_new_code_too(lesson):
    lesson.page("setDeleted", "9a", "Ben", True)
    old, new = renew_codes(lesson)
    lesson.page("setDeleted", "9a", "Ben", False)
    check_renewed(lesson, old, new)


@pytest.mark.parametrize("how", ["paused", "reopened", "sitting"])
def test_old_codes_do_not_come_back_with_an_earlier_lesson(lesson, how):
    quiz(lesson.room, cleo=RIGHT)
    run_id = lesson.room.state["run"]["id"]
    if how == "paused":
        lesson.do("select_lesson", **lesson.do("create_lesson"))
    else:
        lesson.start("")
    old, new = renew_codes(lesson)
    if how == "paused":
        lesson.do("select_lesson", lesson_id="l0")
    else:
        lesson.page("reopen" if how == "reopened" else "goOn", run_id)
    assert not is_accepted(lesson, old["Anna"])
    lesson.page("sendList")
    check_renewed(lesson, old, new)
    lesson.start("9a")
    check_renewed(lesson, old, new)


@pytest.mark.parametrize("renewed_first", [True, False])
def test_renewed_codes_win_over_those_of_a_laptop_that_taught_later(script, stack, renewed_first):
    school = stack.enter_context(Laptop(script))
    lesson_id = school.prepare("Waves")
    school.page("add", "9a", ["Anna", "Ben"])
    school.teach("9a", lesson_id, {"Anna": 0})
    home = stack.enter_context(Laptop.restore(script, school))
    old, new = renew_codes(school)
    home.room.wait(3600)
    home.teach("9a", home.prepare("Light", tag="homemade"), {"Ben": 0})
    school.room.wait(7200)
    laptops = (school, home) if renewed_first else (home, school)
    for one, other in (laptops, laptops[::-1]):
        assert one.add(other) is None
    for laptop in laptops:
        laptop.start("9a", lesson_id)
        check_renewed(laptop, old, new)


# --- the phone ------------------------------------------------------------------------------

PHONE = """
import { watchOwnCode } from "./lib/own-code.js";
const [sent, timers] = [[], []];
globalThis.setTimeout = (work) => timers.push(work);
let onState;
const connection = {
  onState: (listener) => (onState = listener),
  async send(message) {
    sent.at(-1).push(message);
    throw { code: "needs_presenter" };
  },
};
watchOwnCode(connection);
for (const state of given) {
  sent.push([]);
  if (state) onState((connection.state = state));
  else for (const work of timers.splice(0)) work();
  await new Promise(setImmediate);
}
console.log(JSON.stringify(sent));
"""


def test_a_phone_sends_the_same_code_until_it_is_stored_and_then_takes_it_away(lesson, tmp_path):
    phone, later = lesson.phone("tablet"), None
    nameless = phone.state
    lesson.tap("tablet", "set_name", name="Dan")
    due = phone.state
    lesson.tap("tablet", "set_code", code=OTHER)
    shown = phone.state
    allow(lesson, "own phone", "Dan")
    left = phone.state
    # In a merge she is nameless for a moment, and her name comes back before her code.
    steps = [nameless, due, due, later, shown, later, nameless, due, left]
    sent = run(tmp_path, PHONE, steps)
    assert [len(messages) for messages in sent] == [0, 1, 0, 1, 0, 0, 0, 1, 1]
    assert sent[1] == sent[3] == sent[7] != sent[8]
    assert OTHER in str(left)
    phone.send(sent[8][0])
    assert OTHER not in str(phone.state)
    assert lesson.code_of("9a", "Dan") == OTHER
