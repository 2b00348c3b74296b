"""A mark is its student's own: a name needs the teacher where it could be a theft."""

import pytest

from tests.examples.conftest import refused
from tests.examples.term.test_getting_in import cells, see
from tests.examples.term.test_late_votes import Outage
from tests.examples.test_voting_app import create, vote
from tests.examples.test_voting_claims import RIGHT, WRONG, quiz

HERE, THERE = "http://192.168.1.20:8765", "http://10.0.0.7:8765"
ADA, BEN, CEM = NAMES = ["Ada Lind", "Ben Roth", "Cem Kaya"]


@pytest.fixture
def known(school):
    """The second lesson of a class. Each student's phone is called as she is, and was right."""
    school.address = HERE
    school.page("add", "9a", NAMES)
    school.start("9a")
    for name in NAMES:
        school.tap(name, "set_name", name=name)
    quiz(school.room, **dict.fromkeys(NAMES, RIGHT))
    school.start("9a")
    return school


def get_name(school, phone):
    return see(school, phone).get("mine")


def get_claim(school, phone):
    return see(school, phone).get("claims", {}).get("mine")


def get_card(school, phone):
    return see(school, phone)["cards"].get("mine", {}).get("name")


def count_lessons(school, name):
    """In how many lessons a student counts as present."""
    return next(row[1] for row in school.page("term", "9a") if row[0] == name)


def decide(school, phone, allow=True, **members):
    device_id, name = school.phone(phone).device_id, get_claim(school, phone)
    school.do("answer_claim", device_id=device_id, name=name, allow=allow, **members)


def remove(school, phone, **members):
    school.do("remove_name", device_id=school.phone(phone).device_id, **members)


# --- answers that are already revealed ---


@pytest.mark.parametrize("name", [ADA, "Nemo"])
def test_nobody_chooses_his_answer_after_the_reveal(school, name):
    school.page("add", "9a", NAMES)
    school.start("9a")
    quiz(school.room, first=WRONG, second=RIGHT)
    school.tap("second", "set_name", name=name)
    assert (get_name(school, "second"), cells(school)) == (None, {})
    decide(school, "second")
    assert cells(school) == {name: [1]}
    assert see(school, "second")["cards"]["mine"].get("unlisted", False) == (name == "Nemo")


def test_a_name_before_the_reveal_needs_nobody(school):
    school.start("9a")
    vote(school.room, anonymous := create(school.room), "0", "ada")
    school.do("reveal", poll_id=anonymous)
    quiz(school.room, other=RIGHT)
    school.tap("ada", "set_name", name=ADA)
    assert get_name(school, "ada") == ADA


def test_nobody_chooses_between_two_of_her_own_devices_after_the_reveal(known):
    known.tap("laptop", "enter_code", code=known.code_of("9a", ADA))
    quiz(known.room, **{"laptop": WRONG, ADA: RIGHT})
    known.tap(ADA, "attend", take_over=True)
    assert (cells(known)[ADA], get_claim(known, ADA)) == ([1, 0], ADA)


@pytest.mark.parametrize("devices", [("one", "two"), ("two", "one")])
def test_a_further_phone_does_not_change_which_answer_counts(known, devices):
    first, second = devices
    code = known.code_of("9a", ADA)
    for device in devices:
        known.tap(device, "enter_code", code=code)
    known.start("9a")
    poll_id = create(known.room, key=known.page("makeKey", [False, True, False])["key"])
    vote(known.room, poll_id, RIGHT, first)
    vote(known.room, poll_id, WRONG, second)
    known.tap(second, "attend", take_over=True)
    before = cells(known)[ADA]
    known.tap("third", "enter_code", code=code)
    assert cells(known)[ADA] == before


def test_a_replayed_name_waits_too_and_its_later_votes_wait_with_it(known):
    quiz(known.room, window=RIGHT)
    phone, poll_id = known.phone("window"), create(known.room)
    phone.send({"type": "set_name", "name": "Nemo"}, replayed=True)
    ballot = {"type": "vote", "poll_id": poll_id, "choice": "0", "student": {"name": "Nemo"}}
    phone.send(ballot, replayed=True)
    assert (get_name(known, "window"), get_claim(known, "window")) == (None, "Nemo")


# --- a student whose own phone is known ---


@pytest.mark.parametrize("typed", [ADA, "lind ada"])
@pytest.mark.parametrize("phone", ["window", BEN])
def test_nobody_answers_as_an_absent_student(known, phone, typed):
    if phone == BEN:
        known.tap(BEN, "attend")
        known.tap(BEN, "not_me")
    known.tap(phone, "set_name", name=typed, ask=True)
    quiz(known.room, **{phone: WRONG, CEM: RIGHT})
    assert count_lessons(known, ADA) == 1
    assert get_claim(known, phone) == ADA
    decide(known, phone, allow=False)
    known.start("9a")
    assert (get_card(known, ADA), get_card(known, phone)) == (ADA, None)


def test_a_name_that_was_merged_into_hers_is_hers_too(known):
    known.page("add", "9a", ["Addy"])
    known.page("merge", "9a", "Addy", ADA)
    known.tap("window", "set_name", name="Addy")
    assert get_name(known, "window") is None


def test_a_student_on_a_borrowed_phone_answers_meanwhile_and_keeps_her_own(known):
    known.tap("borrowed", "set_name", name=ADA)
    quiz(known.room, borrowed=RIGHT)
    decide(known, "borrowed")
    assert cells(known)[ADA] == [1, 1]
    known.start("9a")
    assert get_card(known, ADA) == ADA


def test_a_name_that_is_typed_before_the_list_comes_is_no_way_round(known):
    known.do("start_run", lesson_id="l0", name="9a")
    for phone, name in (("window", ADA), ("other window", "Roth Ben")):
        known.tap(phone, "set_name", name=name)
    known.page("sendList")
    quiz(known.room, **{"window": WRONG, "other window": WRONG})
    assert (get_name(known, "window"), get_claim(known, "window")) == (None, ADA)
    assert [one["name"] for one in known.page("list", "9a") if one.get("unlisted")] == ["Roth Ben"]
    assert [count_lessons(known, name) for name in (ADA, BEN)] == [1, 1]


def test_a_new_address_asks_nothing_and_each_address_keeps_its_phones(known):
    known.address = THERE
    known.start("9a")
    for name in (ADA, BEN):
        known.tap(f"{name} there", "set_name", name=name)
        assert get_name(known, f"{name} there") == name
    known.restart()
    known.start("9a")
    known.tap("window", "set_name", name=ADA)
    known.tap("cem there", "set_name", name=CEM)
    assert (get_name(known, "window"), get_name(known, "cem there")) == (None, CEM)
    known.address = HERE
    known.start("9a")
    known.tap("window", "set_name", name=BEN)
    assert (get_name(known, "window"), get_card(known, ADA)) == (None, ADA)


def test_no_phone_says_where_the_laptop_is(known):
    run = known.room.state["run"]["id"]
    for kind in ("set_address", "automatic:set_address"):
        message = {"type": kind, "run": run, "address": THERE}
        assert refused(known.phone("window"), message) == "presenters_only"


@pytest.mark.parametrize("is_recognised, name", [(True, None), (False, ADA)])
def test_phones_without_an_address_are_known_once_one_is_recognised(school, is_recognised, name):
    school.start("9a")
    for one in NAMES:
        school.tap(one, "set_name", name=one)
    school.address = HERE
    school.start("9a")
    if is_recognised:
        school.tap(BEN, "attend")
    school.tap("window", "set_name", name=ADA)
    assert get_name(school, "window") == name


def test_only_the_name_takes_it_from_whoever_had_typed_it_first(school):
    school.address = HERE
    school.start("9a")
    school.tap("thief", "set_name", name=ADA)
    school.start("9a")
    school.tap("ada", "set_name", name=ADA)
    decide(school, "ada", ballots=False)
    school.start("9a")
    assert (get_card(school, "ada"), get_card(school, "thief")) == (ADA, None)


# --- the class that has ended ---


@pytest.mark.parametrize("next_class", ["", "9b"])
def test_a_phone_of_an_ended_class_gets_no_name_in_the_next(known, next_class):
    known.tap(ADA, "attend")
    quiz(known.room, **{ADA: RIGHT, "nameless": RIGHT})
    known.do("start_run", lesson_id="l0")
    known.do("start_run", lesson_id="l0", name=next_class)
    known.tap("dan", "set_name", name="Dan")
    for phone in (ADA, BEN, "nameless"):
        for kind, name in (("set_name", ADA), ("claim_name", "Dan")):
            assert refused(known.phone(phone), {"type": kind, "name": name}) == "class_over"
    known.do("rename_run", name="9b")
    known.page("sendList")
    assert [one["name"] for one in known.page("list", "9b")] == ["Dan"]
    known.tap(BEN, "set_name", name="Eva")  # a school's tablet, which has scanned the new code
    assert get_name(known, BEN) == "Eva"


def test_a_further_question_after_the_end_lets_the_same_phones_in(known):
    known.do("start_run", lesson_id="l0")
    create(known.room)
    known.tap(ADA, "set_name", name=ADA)
    assert get_name(known, ADA) == ADA


# --- removed names and phones ---


def test_the_answers_of_a_phone_that_was_shut_out_go_to_nobody(school):
    school.page("add", "9a", NAMES)
    run = school.start("9a")
    school.tap("troll", "set_name", name=ADA)
    quiz(school.room, troll=WRONG)
    remove(school, "troll", shut_out=True)
    assert school.page("namelessPhones") == []
    school.tap("ada", "set_name", name=ADA)
    decide(school, "ada")
    assert not [one for one in school.phone("ada").state["polls"].values() if "mine" in one]
    school.start("")
    assert school.page("offeredPhones", run) == []
    school.page("goOn", run)
    assert school.page("offeredPhones", run) == []


@pytest.mark.parametrize("shut_out, rows", [(False, ["Ada Lind", "Troll"]), (True, ["Ada Lind"])])
def test_a_phone_that_was_shut_out_has_no_row_in_the_results(school, shut_out, rows):
    run = school.start("9a")
    for name in (ADA, "Troll"):
        school.tap(name, "set_name", name=name)
    quiz(school.room, **{ADA: RIGHT, "Troll": RIGHT})
    remove(school, "Troll", shut_out=shut_out)
    school.start("")
    assert [row[0] for row in school.page("byStudent", run)[1:]] == rows


def test_a_removed_name_comes_back_with_one_press(known):
    quiz(known.room, **{ADA: RIGHT})
    remove(known, ADA)
    known.tap(ADA, "set_name", name=ADA.lower())
    assert get_name(known, ADA) is None
    decide(known, ADA)
    assert cells(known)[ADA] == [1, 1]
    known.start("9a")
    assert get_card(known, ADA) == ADA


# --- late votes ---


def test_late_votes_under_a_name_that_would_have_waited_are_not_ticked(school):
    school.address = HERE
    school.page("add", "9a", ["Dan", "Eva"])
    school.start("9a")
    school.tap("dan", "set_name", name="Dan")
    outage = Outage(school)
    school.tap("troll", "set_name", name="Troll")
    remove(school, "troll", shut_out=True)
    outage.note("window", "set_name", name="Dan")
    outage.vote(outage.one, window=WRONG, troll=WRONG, cem=RIGHT, eva=RIGHT)
    outage.note("cem", "set_name", name="Cem", reply={"waits": True})
    outage.note("eva", "set_name", name="Eva", reply={"waits": True})
    outage.note("remote", "answer_claim", device_id=outage.device("eva"), name="Eva", allow=True)
    assert outage.list_doubts() == [("Cem", "needsConsent"), ("Dan", "needsConsent"), ("Eva", None)]
    outage.add()
    assert [count_lessons(school, name) for name in ("Cem", "Dan", "Eva")] == [0, 0, 1]


def test_a_late_name_does_not_take_a_revealed_answer_along_by_itself(school):
    outage = Outage(school)
    school.tap("window", "vote", poll_id=outage.one, choice=RIGHT)
    school.do("reveal", poll_id=outage.one, key=outage.key)
    outage.note("window", "set_name", name="Cem")
    assert outage.list_doubts() == [("Cem", "needsConsent")]


# --- tablets ---


def take_tablet(school, name):
    """Start a lesson in which a student has the tablet. Return whom that was taken for."""
    school.start("9a")
    if taken_for := get_card(school, "tablet"):
        school.tap("tablet", "attend")
    if taken_for not in (None, name):
        school.tap("tablet", "not_me")
    if taken_for != name:
        school.tap("tablet", "set_name", name=name)
    assert get_name(school, "tablet") == name
    return taken_for


def test_a_tablet_that_two_students_have_used_asks_who_has_it(school):
    school.address = HERE
    school.page("add", "9a", NAMES)
    assert [take_tablet(school, name) for name in (ADA, BEN, CEM, ADA)] == [None, ADA, None, None]
    school.start("9a")
    quiz(school.room, tablet=WRONG)
    assert get_name(school, "tablet") is None


def test_a_phone_that_was_lent_once_becomes_its_owners_again(school):
    users = [ADA, BEN, *[ADA] * 5]
    assert [take_tablet(school, name) for name in users] == [None, ADA, *[None] * 4, ADA]


def test_a_mistyped_name_makes_no_phone_a_shared_one(school):
    school.page("add", "9a", NAMES)
    school.start("9a")
    school.tap("phone", "set_name", name=BEN)
    school.tap("phone", "not_me")
    school.tap("phone", "set_name", name=ADA)
    school.start("9a")
    assert get_card(school, "phone") == ADA


def test_a_tablet_that_changes_hands_before_the_start_is_shared_too(school):
    school.address = HERE
    take_tablet(school, ADA)
    school.start("9b")
    school.do("start_run", lesson_id="l0", name="9a")
    school.tap("tablet", "set_name", name=BEN)
    school.page("sendList")
    assert take_tablet(school, CEM) is None
