"""For ``pytest``. README.md says what to install first."""

from pathlib import Path

import pytest
from playwright.sync_api import expect

from ftweb import RequestError
from ftweb.testing import play

APP = Path(__file__).parents[1]


def test_first_come_first_served():
    with play(APP) as room:
        ada, bob, teacher = room.join("ada"), room.join("bob"), room.join("laptop", presenter=True)
        ada.send({"type": "raise", "name": "Ada"})
        bob.send({"type": "raise", "name": "Bob"})
        with pytest.raises(RequestError, match="raised already"):
            ada.send({"type": "raise", "name": "Ada again"})
        assert "Ada" not in str(bob.state)
        room.change_host()
        with pytest.raises(RequestError, match="down already"):
            teacher.send({"type": "next", "device": "somebody who has left"})
        assert [teacher.send({"type": "next"}) for _ in range(2)] == ["Ada", "Bob"]


def test_a_hand_stays_up_when_the_host_is_killed(classroom):
    classroom.present()
    ada = classroom.join()
    ada.page.get_by_label("Your name").fill("Ada")
    ada.page.get_by_role("button", name="Raise your hand").click()
    classroom.kill_host()
    presenter = classroom.present()
    expect(presenter.page.locator("#hands li")).to_have_text(["Ada"])
