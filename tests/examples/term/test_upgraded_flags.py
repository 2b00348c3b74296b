"""The flags that ftweb 1.1 stored in the browser go to the server once."""

import json

import pytest

from ftweb.errors import RequestError
from tests.examples.term.test_late_votes import ask


def test_a_flag_is_sent_and_forgotten_and_its_question_is_otherwise_the_same(school):
    poll_id, _ = ask(school, "One", seconds=30, weight=2, explanation="sealed")
    before = dict(school.room.state["_questions"][poll_id])
    assert school.page("upgradeFlags", json.dumps({poll_id: "A guess"})) is None
    assert school.page("readFlag", poll_id) == "A guess"
    school.do("clear_flags", poll_ids=[poll_id])
    assert school.room.state["_questions"][poll_id] == before


def test_a_revealed_question_keeps_its_votes(school):
    poll_id, key = ask(school, "One", open=True)
    school.tap("ada", "vote", poll_id=poll_id, choice="1")
    school.do("reveal", poll_id=poll_id, key=key)
    assert school.page("upgradeFlags", json.dumps({poll_id: "A guess"})) is None
    poll = school.room.state["polls"][poll_id]
    assert (poll["voters"], poll["right"]) == (1, ["1"])
    assert school.page("readFlag", poll_id) == "A guess"


def test_a_flag_on_the_server_is_not_replaced(school):
    poll_id, _ = ask(school, "One", flag=b'"Newer"'.hex())
    assert school.page("upgradeFlags", json.dumps({poll_id: "A guess"})) is None
    assert school.page("readFlag", poll_id) == "Newer"


def test_a_flag_waits_if_it_is_refused_or_its_question_is_elsewhere(school):
    def refuse_one(message):
        if message.get("question") == "One":
            raise RequestError("Not now.", code="bad_question")

    (one, _), (two, _) = ask(school, "One"), ask(school, "Two")
    school.before_send = refuse_one
    left = school.page("upgradeFlags", json.dumps({one: "a", "elsewhere": "b", two: "c"}))
    assert json.loads(left) == {one: "a", "elsewhere": "b"}
    assert school.page("readFlag", two) == "c"


@pytest.mark.parametrize("stored", ["{", "null", '{"p1": 1}'])
def test_damaged_storage_flags_nothing(school, stored):
    poll_id, _ = ask(school, "One")
    assert school.page("upgradeFlags", stored.replace("p1", poll_id))
    assert school.page("readFlag", poll_id) == ""
