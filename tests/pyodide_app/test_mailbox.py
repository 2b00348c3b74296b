"""Few posts, and the watchdog still knows of every handler before it runs."""

import json

import pytest

from ftweb.tab import messages
from pyodide_app.mailbox import Mailbox

BEGIN = messages.HandlerBegan(client_id="ada", session=2, serial=1)
GROUP = messages.HandlersBegan(milliseconds=50)
END = messages.HandlerEnded()
FRAME = messages.FrameOut(text="two\nlines")


class Desk:
    def __init__(self):
        self.now = 0.0
        self.posts = []
        self.mailbox = Mailbox(self._post, lambda: self.now)
        self.mailbox.holding = True

    def _post(self, text):
        self.posts.append([json.loads(line)["kind"] for line in text.split("\n")])

    def tell(self, *told):
        for message in told:
            self.mailbox.tell(message)


@pytest.fixture
def desk():
    return Desk()


def test_what_a_callback_says_goes_in_one_post(desk):
    desk.tell(FRAME, FRAME)
    assert desk.posts == []
    desk.mailbox.flush()
    desk.mailbox.flush()
    assert desk.posts == [["frame", "frame"]]


def test_outside_a_callback_nothing_waits(desk):
    desk.mailbox.holding = False
    desk.tell(FRAME)
    assert desk.posts == [["frame"]]


def test_a_handler_that_hangs_holds_nothing_back(desk):
    desk.tell(FRAME, BEGIN, END, BEGIN)
    assert desk.posts == [["frame", "begin"], ["begin"]]


def test_a_group_is_announced_again_when_its_time_is_over(desk):
    for desk.now in (0.0, 0.02, 0.049, 0.05, 0.09, 0.9):
        desk.tell(GROUP, END)
    assert desk.posts == [["group"]] * 3


def test_a_group_is_announced_again_after_the_watchdog_has_heard_something_else(desk):
    desk.tell(GROUP, END)
    desk.mailbox.flush()
    desk.tell(GROUP, END, BEGIN, END, GROUP)
    assert desk.posts == [["group"], ["end"], ["group"], ["begin"], ["group"]]
