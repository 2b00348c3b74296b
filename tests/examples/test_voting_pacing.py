"""The handlers of a self-paced lesson."""

import hashlib
import json

from tests.examples.conftest import ada, changes_host, refused, teacher
from tests.examples.test_voting_pages import run
from tests.examples.test_voting_runs import reopen
from tests.examples.test_voting_slides import DECK, manifest, tag

KEY = "01:salt"
QUIZ = {
    "kind": "single",
    "options": ["No", "Yes"],
    "key": {"sealed": "secret", "commitment": hashlib.sha256(KEY.encode()).hexdigest()},
}
STEPS = """
    import { listPacedSteps } from "./web/rules/paced";
    console.log(JSON.stringify(listPacedSteps(given, given.lessons[given.lesson])));
"""


def do(room, kind, /, **members):
    return teacher(room).send({"type": kind, **members})


def add(room, **question):
    return do(room, "create_poll", **{"question": "Why?", "open": False} | question)["poll_id"]


def vote(poll_id, choice="1"):
    return {"type": "vote", "poll_id": poll_id, "choice": choice}


def order(room):
    return room.state["run"]["paced"]["order"]


def open_polls(room):
    return {key for key, poll in room.state["polls"].items() if poll["status"] == "open"}


@changes_host
def test_there_is_no_clock_and_marks_come_at_the_end(voting):
    timed = [add(voting, **QUIZ, seconds=5, explanation="secret") for _ in range(2)]
    ada(voting).send({"type": "set_name", "name": "Ada"})
    do(voting, "open_poll", poll_id=timed[0])
    voting.wait(3)
    ada(voting).send(vote(timed[0]))
    assert do(voting, "start_paced") == {"left": 0}
    voting.change_host()
    voting.wait(60)
    assert open_polls(voting) == set(timed)
    ada(voting).send(vote(timed[1]))
    assert "secret" not in json.dumps(ada(voting).state)
    assert not any(poll["counts"] for poll in ada(voting).state["polls"].values())

    for poll_id in timed:  # an ending that is cut short, and begun again
        do(voting, "end_paced")
        do(voting, "fill_paced")
        assert refused(ada(voting), vote(timed[1])) == "poll_closed"
        do(voting, "reveal", poll_id=poll_id, key=KEY, explanation="So.")
    do(voting, "show_finale")
    assert ada(voting).state["run"] == {"id": "r1", "finale": True, "review": timed}
    assert ada(voting).state["lessons"]["l0"]["scores"]["mine"]["points"] == 2000


def test_a_partly_asked_lesson_that_is_edited_meanwhile(voting, tmp_path):
    revealed, twice, doomed = (add(voting, **QUIZ) for _ in range(3))
    inbox = add(voting, kind="questions")
    do(voting, "keep_open", poll_id=inbox)
    do(voting, "open_poll", poll_id=revealed)
    do(voting, "reveal", poll_id=revealed, key=KEY)
    do(voting, "open_poll", poll_id=twice)
    again = do(voting, "ask_again", poll_id=twice)["poll_id"]
    do(voting, "quick_poll", kind="rating", question="Clear?")
    do(voting, "start_paced")
    assert open_polls(voting) == {again, doomed, inbox}

    ada(voting).send(vote(again))
    do(voting, "edit_poll", poll_id=twice, question="How?", **QUIZ)
    do(voting, "delete_poll", poll_id=doomed)
    added = add(voting, kind="rating")
    do(voting, "move_poll", poll_id=added, to=0)
    flagged = QUIZ | {"question": "Odd?", "tag": tag(0), "flag": "sealed"}
    do(voting, "add_polls", lesson_id="l0", questions=[flagged])
    do(voting, "fill_paced")
    assert order(voting) == [added, revealed, again, inbox] == run(tmp_path, STEPS, voting.state)
    assert ada(voting).state["polls"][again]["mine"] == "1"
    assert not voting.state["polls"][added]["named"]
    do(voting, "end_paced")
    assert open_polls(voting) == {inbox}


def test_it_goes_on_after_an_interruption(voting):
    polls = [add(voting, **QUIZ) for _ in range(3)]
    do(voting, "start_paced")
    ada(voting).send(vote(polls[1]))
    do(voting, "stop_paced")
    assert (list(voting.state["polls"]), open_polls(voting)) == (polls[:2], set())
    do(voting, "start_paced")
    do(voting, "select_lesson", **do(voting, "create_lesson"))
    assert refused(ada(voting), vote(polls[0])) == "poll_closed"
    do(voting, "select_lesson", lesson_id="l0")
    do(voting, "start_paced")
    do(voting, "start_run", lesson_id="l0")
    reopen(voting, "r1")
    do(voting, "start_paced")
    assert open_polls(voting) == set(polls)
    assert ada(voting).state["polls"][polls[1]]["mine"] == "1"


def test_what_is_refused(voting):
    start = {"type": "start_paced"}
    assert refused(teacher(voting), start) == "bad_question"
    assert refused(teacher(voting), start | {"run": "earlier"}) == "poll_closed"
    assert refused(teacher(voting), {"type": "end_paced"}) == "not_paced"
    flagged = QUIZ | {"question": "Odd?", "tag": tag(0), "flag": "sealed"}
    do(voting, "add_polls", lesson_id="l0", questions=[flagged])
    assert refused(teacher(voting), start) == "flagged"
    for verb in ("start", "fill", "stop", "end"):
        assert refused(ada(voting), {"type": f"{verb}_paced"}) == "presenters_only"


def add_longest(room, count):
    options = [chr(0x1F600 + at) * 300 for at in range(20)]
    return [add(room, kind="single", question="😀" * 2000, options=options) for _ in range(count)]


def test_the_longest_lesson_comes_in_parts(voting):
    do(voting, "add_deck", **DECK, name="A", key="", manifest=manifest("A"))
    slide = {"kind": "slide", "question": "Slide", "page": {"deck": DECK["tag"], "number": 1}}
    for first in range(0, 500, 50):
        pages = [slide | {"tag": tag(first + at)} for at in range(50)]
        do(voting, "add_polls", lesson_id="l0", questions=pages)
    questions = add_longest(voting, 50)
    assert do(voting, "start_paced")["left"]
    for on, wanted in ((False, questions), (True, voting.state["lessons"]["l0"]["_order"])):
        do(voting, "slides_on_phones", lesson_id="l0", on=on)
        while do(voting, "fill_paced")["left"]:
            pass
        assert order(voting) == wanted
    do(voting, "end_paced")
    do(voting, "stop_paced")

    add_to = do(voting, "create_lesson")
    do(voting, "select_lesson", **add_to)
    add_longest(voting, 50)
    students = {f"s{number}": {"name": f"Student {number}"} for number in range(800)}
    do(voting, "put_students", run=voting.state["run"]["id"], changes=students)
    assert refused(teacher(voting), {"type": "start_paced"}) == "no_room"
