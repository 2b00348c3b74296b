"""Accept and Refuse are offered for every answer that counts, and reach all who typed it."""

import pytest

from tests.examples.term.test_kinds import answer, ask, points
from tests.examples.term.test_other_classes import edit, prepare, teach
from tests.examples.term.test_other_classes import points as points_in

CITY = {"kind": "short", "question": "Well?", "options": [], "accepted": ["Bogotá"]}


def go_on(school, first, poll_id, *choices):
    """Ask other students of the class in a further sitting."""
    school.room.wait(24 * 3600)
    run = school.page("goOn", first)
    school.do("open_poll", poll_id=poll_id)
    for at, choice in enumerate(choices):
        school.tap(f"late{at}", "set_name", name=f"t{at}")
        school.tap(f"late{at}", "vote", poll_id=poll_id, choice=choice)
    school.page("take", "next")
    return run


def test_an_earlier_round_is_listed_unless_the_student_answered_again(school):
    answer(school, first := ask(school, CITY), "Bogot", "bogota", "Bogotta", "Bogota", "Bogotta")
    second = school.do("ask_again", poll_id=first)["poll_id"]
    school.tap("s0", "vote", poll_id=second, choice="Bogotta")
    school.tap("s1", "vote", poll_id=second, choice="Bogota")
    school.page("take", "next")
    assert school.page("listOffers", "r1", first) == [[["Bogotta", 3, 0]], [["Bogota", 2, 1]]]
    school.page("pressOffers", "r1", first, ["Bogotta", "Bogota"])
    assert points(school) == [1000, 0, 1000, 0, 1000]
    assert school.page("listOffers", "r1", first) == [[["Bogotta", 3, 1]], [["Bogota", 2, 0]]]


@pytest.mark.parametrize("is_over", [False, True])
def test_sittings_with_different_keys_share_their_lists(school, is_over):
    poll_id = prepare(school, CITY)
    first = teach(school, "a", poll_id, "Bogotta", "Bogota", "Bogot")
    edit(school, poll_id, CITY | {"accepted": ["Bogotá", "~~ Bogotta", "~~ Bogota", "~~ Santafe"]})
    go_on(school, first, poll_id, "Bogotta", "Bogota", "Santafe")
    if is_over:
        school.start("")
    near, lenient = school.page("listOffers", first, poll_id)
    assert (near, lenient) == ([["Bogotta", 2, 0], ["Bogot", 1, 0]], [["Bogota", 1, 1]])
    school.page("pressOffers", first, poll_id, ["Bogotta", "Bogot", "Bogota"])
    assert points_in(school, first) == [1000, 0, 1000, 1000, 0, 1000]
    school.page("pressOffers", first, poll_id, ["Bogotta", "Bogota"])
    assert points_in(school, first) == [0, 1000, 1000, 0, 1000, 1000]


def test_a_sitting_that_had_another_question_keeps_its_key(school):
    poll_id = prepare(school, CITY)
    first = teach(school, "a", poll_id, "Bogot")
    edit(school, poll_id, CITY | {"question": "And of Peru?", "accepted": ["Lima"]})
    go_on(school, first, poll_id, "Bogot")
    school.page("pressOffers", first, poll_id, ["Bogot"])
    assert points_in(school, first) == [1000, 0]


def test_a_refused_spelling_of_an_accepted_answer_is_listed_once(school):
    answer(school, poll_id := ask(school, CITY | {"accepted": ["Łódź"]}), "Łòdź", "Łòdź", "łòdź")
    school.page("take", "next")
    school.page("pressOffers", "r1", poll_id, ["Łòdź"])
    school.page("pressOffers", "r1", poll_id, ["łòdź"])
    assert school.page("listOffers", "r1", poll_id) == [[["Łòdź", 2, 1]], [["łòdź", 1, 0]]]
