"""For ``pytest``. README.md says what to install first."""

from pathlib import Path

import pytest
from playwright.sync_api import expect

from ftweb import RequestError
from ftweb.testing import play

APP = Path(__file__).parents[1]
ASK = {"type": "ask", "question": "What shall we drink?", "lines": "Tea\nCoffee"}
VOTE = {"type": "vote", "number": 1, "choice": "Tea"}
CLOSE = {"type": "close", "number": 1}

expect.set_options(timeout=30_000)  # three tabs start Python, which is slow on a busy machine


@pytest.fixture
def room():
    """The handlers without a browser, with the first question open."""
    with play(APP) as room:
        room.join("laptop", presenter=True).send(ASK)
        yield room


def test_a_phone_has_one_ballot_and_sees_no_other(room):
    ada, bob = room.join("ada"), room.join("bob")
    ada.send(VOTE)
    room.change_host()
    ada.send(VOTE | {"choice": "Coffee"})
    assert room.state["_of"] == {ada.device_id: "Coffee"}
    assert ada.state["mine"] == "Coffee"
    assert bob.state.keys() == {"number", "question", "options", "open"}


def test_a_late_message_does_not_touch_the_next_question(room):
    teacher, ada = room.join("laptop", presenter=True), room.join("ada")
    ada.send(VOTE)
    teacher.send(CLOSE)
    with pytest.raises(RequestError, match="is closed"):
        ada.send(VOTE)
    teacher.send(ASK)
    for sender, late in ((ada, VOTE), (teacher, CLOSE)):
        with pytest.raises(RequestError, match="is closed"):
            sender.send(late)
    assert room.state["_of"] == {}


@pytest.mark.parametrize(
    "presenter, message, code",
    [
        (False, ASK, "presenters_only"),
        (False, CLOSE, "presenters_only"),
        (False, VOTE | {"choice": "Milk"}, "bad_choice"),
        (False, VOTE | {"number": "one"}, "bad_message"),
        (True, ASK | {"question": " "}, "no_question"),
        (True, ASK | {"question": "?" * 301}, "bad_message"),
        (True, ASK | {"lines": "Tea\n\n"}, "bad_options"),
        (True, ASK | {"lines": "Tea\n Tea"}, "bad_options"),
        (True, ASK | {"lines": "\n".join("ABCDEFG")}, "bad_options"),
    ],
)
def test_bad_messages_are_refused(room, presenter, message, code):
    with pytest.raises(RequestError) as refused:
        room.join("eve", presenter=presenter).send(message)
    assert refused.value.code == code


def test_every_vote_counts_once_when_the_host_is_killed(classroom):
    """In real browsers. Watch it with ``pytest --headed``."""
    laptop = classroom.present()
    laptop.page.get_by_label("Question").fill("What shall we drink?")
    laptop.page.get_by_label("Options").fill("Tea\nCoffee")
    laptop.page.get_by_role("button", name="Ask").click()
    ada, bob = phones = classroom.join(), classroom.join()
    page_loads = [phone.status["clientId"] for phone in phones]

    ada.page.get_by_role("button", name="Tea").click()
    expect(ada.page.get_by_text("Your vote is counted: Tea")).to_be_visible()

    # Bob's Wi-Fi stalls, so his vote is still on its way when the host dies.
    bob.cut()
    bob.page.get_by_role("button", name="Coffee").click()
    classroom.until(lambda: bob.status["pending"])
    assert classroom.kill_host() in phones
    bob.reconnect()

    expect(bob.page.get_by_text("Your vote is counted: Coffee")).to_be_visible()
    rows = classroom.present().page.locator(".rows li")  # the killed page was the presenter's
    expect(rows).to_have_text(["Tea 1", "Coffee 1"])
    ada.page.get_by_role("button", name="Coffee").click()
    expect(rows).to_have_text(["Tea 0", "Coffee 2"])
    assert [phone.status["clientId"] for phone in phones] == page_loads, "a phone has reloaded"
