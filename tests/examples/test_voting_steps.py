"""What Next and Back do on the presenter's page, played against the server."""

import hashlib

import pytest

from ftweb.errors import RequestError
from tests.examples.conftest import ada, teacher
from tests.examples.test_voting_pages import run
from tests.examples.test_voting_slides import DECK, manifest

ACTIONS = """
    import { planActions, listUnmarkedPolls } from "./web/model/steps";
    const actions = planActions(given, given.lessons[given.lesson]);
    console.log(JSON.stringify([actions, listUnmarkedPolls(given)]));
"""
KEY = "01:salt"


class Lesson:
    """A teacher with the page's buttons, and one student."""

    def __init__(self, room, folder):
        self.teacher, self.student, self.folder = teacher(room), ada(room), folder
        self.student.send({"type": "set_name", "name": "Ada"})

    def add(self, kind, **more):
        message = {"type": "create_poll", "kind": kind, "question": "Why?", "open": False, **more}
        return self.teacher.send(message)["poll_id"]

    def add_as(self, tag, **question):
        questions = [{"question": "Why?", "tag": tag * 8, **question}]
        self.teacher.send({"type": "add_polls", "lesson_id": "l0", "questions": questions})
        return "p" + tag * 8

    def add_quiz(self):
        key = {"sealed": "", "commitment": hashlib.sha256(KEY.encode()).hexdigest()}
        return self.add("single", options=["No", "Yes"], key=key)

    def quick_poll(self):
        message = {"type": "quick_poll", "kind": "rating", "question": "Clear?"}
        return self.teacher.send(message)["poll_id"]

    def vote(self):
        self.student.send({"type": "vote", "poll_id": self.teacher.state["current"], "choice": "1"})

    def press(self, button):
        """Return what is on the screen afterwards, or None if there is no such button."""
        actions, unmarked = run(self.folder, ACTIONS, self.teacher.state)
        if button not in actions:
            return None
        extras = {
            "reveal": {"key": KEY, "explanation": "So."},
            "show_finale": {"keys": dict.fromkeys(unmarked, KEY)},
        }
        for message in actions[button]["messages"]:
            self.teacher.send(message | extras.get(message["type"], {}))
        state = self.teacher.state
        if "paced" in state["run"]:
            return "paced"
        if state["current"] is None:
            return "finale" if "finale" in state["run"] else "lobby"
        poll = state["polls"][state["current"]]
        return state["current"], "revealed" if poll["shown"] else poll["status"]


@pytest.fixture
def lesson(voting, tmp_path):
    return Lesson(voting, tmp_path)


def test_next_steps_through_slides_and_past_open_questions_to_the_finale(lesson):
    slide, asking, rating = map(lesson.add, ("slide", "questions", "rating"))
    lesson.teacher.send({"type": "keep_open", "poll_id": asking})
    assert [lesson.press("next") for _ in range(6)] == [
        (slide, "closed"),
        (asking, "open"),
        (rating, "open"),
        (rating, "revealed"),
        "finale",
        None,
    ]
    assert lesson.teacher.state["polls"][asking]["status"] == "open"
    assert lesson.press("previous") == (rating, "revealed")
    assert lesson.press("next") == "finale"
    late = lesson.add("rating")
    assert lesson.press("next") == (late, "open")


def test_a_step_too_far_is_taken_back(lesson):
    rating, quiz = lesson.add("rating"), lesson.add_quiz()
    lesson.press("next")
    lesson.vote()
    assert lesson.press("previous") == "lobby"
    assert lesson.press("next") == (rating, "open")
    assert lesson.press("next") == (rating, "revealed")
    assert lesson.press("undo") == (rating, "open")
    lesson.press("next")
    for too_far in (1, 2):
        for _ in range(too_far):
            lesson.press("next")
        assert lesson.press("previous") == (rating, "revealed")
        assert quiz not in lesson.teacher.state["polls"]
    assert lesson.press("next") == (quiz, "open")
    lesson.vote()
    lesson.press("previous")
    assert lesson.press("next") == (quiz, "open")
    assert lesson.teacher.state["polls"][quiz]["voters"] == 1


@pytest.mark.parametrize("status", ["open", "closed"])
def test_a_quick_poll_leads_back_to_the_quiz_question(lesson, status):
    first, second = lesson.add_quiz(), lesson.add_quiz()
    lesson.press("next")
    lesson.vote()
    if status == "closed":
        lesson.press("close")
    slip = lesson.quick_poll()
    assert lesson.press("previous") == (first, status)
    assert slip not in lesson.teacher.state["_questions"]
    lesson.quick_poll()
    quick = lesson.quick_poll()
    assert [lesson.press("next") for _ in range(4)] == [
        (quick, "revealed"),
        (first, status),
        (first, "revealed"),
        (second, "open"),
    ]


def test_the_finale_marks_what_was_given_but_never_revealed(lesson):
    answered, skipped, slide = lesson.add_quiz(), lesson.add_quiz(), lesson.add("slide")
    assert lesson.press("next") == (answered, "open")
    lesson.vote()
    for poll_id in (skipped, slide):
        lesson.teacher.send({"type": "open_poll", "poll_id": poll_id})
    assert lesson.press("next") == "finale"
    assert lesson.student.state["lessons"]["l0"]["scores"]["mine"]["points"] == 1000
    blank = lesson.teacher.state["polls"][skipped]
    assert (blank["right"], blank["_skipped"]) == (["1"], True)


def test_no_step_after_the_finale_shows_a_key_that_was_skipped(lesson):
    first, second, third, last = (lesson.add_quiz() for _ in range(4))
    for poll_id in (first, second, third, last):
        lesson.teacher.send({"type": "open_poll", "poll_id": poll_id})
        lesson.vote()
        if poll_id in (first, third):
            lesson.press("next")
    lesson.teacher.send({"type": "show_finale", "keys": {second: KEY, last: KEY}})
    assert lesson.press("next") is None
    assert [lesson.press(button) for button in ("previous", "previous", "next", "next")] == [
        (third, "revealed"),
        (first, "revealed"),
        (third, "revealed"),
        "finale",
    ]


def test_a_lesson_whose_keys_were_all_skipped_leads_back_to_its_finale(lesson):
    quiz = lesson.add_quiz()
    lesson.press("next")
    lesson.vote()
    lesson.teacher.send({"type": "show_finale", "keys": {quiz: KEY}})
    assert [lesson.press(button) for button in ("previous", "next")] == ["lobby", "finale"]


def test_rounds_are_one_question(lesson):
    quiz, rating = lesson.add_quiz(), lesson.add("rating")
    lesson.press("next")
    assert lesson.press("again") is None
    lesson.vote()
    lesson.press("close")
    empty, _ = lesson.press("again")
    assert lesson.press("previous") == (quiz, "closed")
    assert empty not in lesson.teacher.state["_questions"]
    second, _ = lesson.press("again")
    lesson.vote()
    assert lesson.press("previous") == "lobby"
    assert lesson.press("next") == (second, "open")
    assert lesson.press("next") == (second, "revealed")
    assert lesson.press("next") == (rating, "open")
    assert lesson.press("previous") == (second, "revealed")
    assert lesson.teacher.state["polls"][quiz]["voters"] == 1


def test_a_flagged_question_can_be_skipped(lesson):
    lesson.add_as("a", kind="rating", flag="sealed")
    sound = lesson.add("rating")
    with pytest.raises(RequestError, match="flagged"):
        lesson.press("next")
    assert lesson.press("skip") == (sound, "open")
    assert lesson.press("skip") is None


def test_an_explanation_waits_for_its_reveal(lesson):
    estimate = lesson.add("number", explanation="sealed")
    lesson.press("next")
    assert lesson.press("show") is None
    for kind in ("close_poll", "show_results"):
        lesson.teacher.send({"type": kind, "poll_id": estimate})
    assert [lesson.press("next") for _ in range(2)] == [(estimate, "revealed"), "finale"]


def test_each_page_of_a_pdf_is_one_press_away(lesson):
    lesson.teacher.send(
        {"type": "add_deck", **DECK, "name": "A", "key": "", "manifest": manifest("A")}
    )
    pages = [
        lesson.add_as(tag, kind="slide", page={"deck": DECK["tag"], "number": 1}) for tag in "abcd"
    ]
    lesson.teacher.send({"type": "select_poll", "poll_id": pages[2]})
    presses = ("next", "previous", "previous", "next")
    assert [pages.index(lesson.press(button)[0]) for button in presses] == [3, 2, 1, 2]


def test_next_never_ends_a_self_paced_lesson_and_leads_back_to_it(lesson):
    quiz = lesson.add_quiz()
    lesson.teacher.send({"type": "start_paced"})
    lesson.student.send({"type": "vote", "poll_id": quiz, "choice": "1"})
    assert lesson.press("next") is lesson.press("previous") is None
    quick = lesson.quick_poll()
    assert [lesson.press("next") for _ in range(2)] == [(quick, "revealed"), "paced"]
    lesson.teacher.send({"type": "stop_paced"})
    assert lesson.press("next") == "paced"
