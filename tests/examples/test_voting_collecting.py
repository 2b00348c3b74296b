"""Answers that a phone hands in by itself, answers that are taken back, and a student's mark."""

import pytest

from tests.examples.conftest import ada, refused, teacher
from tests.examples.test_voting_pacing import KEY, QUIZ, add, do, vote
from tests.examples.test_voting_pages import run

UNFINISHED = {"unfinished": True}
OWN_MARKS = """
    import { sumOwnMarks } from "./lib/own-marks.js";
    import "./lib/marks.js";
    console.log(JSON.stringify(given.map(({ polls }) => sumOwnMarks(polls, {}))));
"""


def count(room, poll_id):
    return {name: n for name, n in do(room, "tally", poll_id=poll_id)["counts"].items() if n}


def withdraw(poll_id):
    return {"type": "withdraw_vote", "poll_id": poll_id}


def test_unfinished_text_waits_for_the_teacher_or_for_its_student(voting):
    cloud = add(voting, kind="cloud", open=True)
    ada(voting).send(vote(cloud, ["sun"]))
    ada(voting).send(vote(cloud, ["sun", "mo"]) | UNFINISHED)
    voting.join("ben").send(vote(cloud, ["sta"]) | UNFINISHED)
    assert count(voting, cloud) == {"sun": 1}
    ada(voting).send(vote(cloud, ["sun", "moon"]))
    do(voting, "moderate", poll_id=cloud, answer="sta", show=True)
    assert count(voting, cloud) == {"sun": 1, "moon": 1, "sta": 1}


def test_an_answer_that_stays_public_counts_for_all_who_wait_with_it(voting):
    text = add(voting, kind="text", open=True)
    voting.join("ben").send(vote(text, "sun") | UNFINISHED)
    ada(voting).send(vote(text, "sun"))
    ada(voting).send(vote(text, "sunn") | UNFINISHED)
    assert count(voting, text) == {"sun": 1}
    voting.join("ben").send(withdraw(text))
    assert count(voting, text) == {}


def test_a_device_that_the_teacher_holds_back_stays_so(voting):
    text = add(voting, kind="text", open=True)
    ada(voting).send(vote(text, "rude"))
    do(voting, "moderate", poll_id=text, answer="rude", show=False)
    for message in (vote(text, "rud") | UNFINISHED, withdraw(text), vote(text, "ruder")):
        ada(voting).send(message)
    assert count(voting, text) == {}


@pytest.mark.parametrize(
    "kind, choice",
    [("single", "1"), ("multiple", ["0", "1"]), ("ranking", ["1", "0"]), ("text", "So")],
)
def test_a_ballot_can_be_taken_back_while_it_can_be_changed(voting, kind, choice):
    poll_id = add(voting, kind=kind, options=[] if kind == "text" else ["A", "B"], open=True)
    ben = voting.join("ben")
    ben.send(vote(poll_id, choice))
    before = teacher(voting).state["polls"][poll_id]
    for message in (vote(poll_id, choice), withdraw(poll_id), withdraw(poll_id)):
        ada(voting).send(message)
    after = teacher(voting).state["polls"][poll_id]
    assert after.pop("_history")[ada(voting).device_id][-1]["choice"] is None
    assert after == before
    assert refused(ben, withdraw(poll_id) | {"run": "earlier"}) == "poll_closed"
    do(voting, "close_poll", poll_id=poll_id)
    assert refused(ben, withdraw(poll_id)) == "poll_closed"


def test_only_a_presenter_collects_and_only_in_her_class(voting):
    assert refused(ada(voting), {"type": "collect"}) == "presenters_only"
    assert refused(teacher(voting), {"type": "collect_paced", "run": "earlier"}) == "poll_closed"


def test_a_phone_adds_up_the_questions_whose_key_was_shown(voting, tmp_path):
    ben = voting.join("ben")
    heavy, missed, skipped, secret, twice = (add(voting, **QUIZ, weight=n) for n in (3, 1, 1, 1, 2))
    for poll_id, page in ((heavy, ada(voting)), (missed, ben), (skipped, None)):
        do(voting, "open_poll", poll_id=poll_id)
        if page:
            page.send(vote(poll_id))
        do(voting, "reveal", poll_id=poll_id, key=KEY)
    for poll_id in (secret, twice):
        do(voting, "open_poll", poll_id=poll_id)
        ada(voting).send(vote(poll_id))
    again = do(voting, "ask_again", poll_id=twice)["poll_id"]
    ben.send(vote(again, "0"))
    do(voting, "reveal", poll_id=again, key=KEY)
    practice = do(voting, "ask_again", poll_id=twice)["poll_id"]
    ben.send(vote(practice))
    assert run(tmp_path, OWN_MARKS, [ada(voting).state, ben.state]) == [
        {"marks": 5, "possible": 7},
        {"marks": 1, "possible": 7},
    ]
