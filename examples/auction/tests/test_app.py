"""For ``pytest``, after ``pip install "ftweb[testing]"``."""

from pathlib import Path

import pytest

from ftweb import RequestError
from ftweb.testing import play

APP = Path(__file__).parents[1]


def test_the_highest_bid_wins_whoever_hosts():
    with play(APP) as room:
        teacher, ada, bob = room.join("laptop", presenter=True), room.join("ada"), room.join("bob")
        teacher.send({"type": "offer", "item": "Vase", "seconds": 30})
        ada.send({"type": "bid", "item": "Vase", "amount": 10})
        bob.send({"type": "bid", "item": "Vase", "amount": 25})
        room.change_host()
        room.wait(30)
        assert room.state["lot"] is None
        assert [page.state["mine"]["coins"] for page in (ada, bob)] == [100, 75]
        assert "_of" not in ada.state


def test_bids_that_are_low_uncovered_or_late_are_refused():
    with play(APP) as room:
        teacher, ada = room.join("laptop", presenter=True), room.join("ada")
        teacher.send({"type": "offer", "item": "Vase", "seconds": 30})
        for amount in (0, 101):
            with pytest.raises(RequestError, match="Bid more than 0"):
                ada.send({"type": "bid", "item": "Vase", "amount": amount})
        room.wait(30)
        teacher.send({"type": "offer", "item": "Globe", "seconds": 30})
        with pytest.raises(RequestError, match="has closed"):
            ada.send({"type": "bid", "item": "Vase", "amount": 5})


def test_a_bidder_who_returns_keeps_their_name():
    with play(APP) as room:
        room.join("ada").leave()
        room.join("bob")
        room.wait(30)
        assert list(room.state["online"].values()) == ["Bidder 2"]
        assert room.join("ada").state["mine"]["name"] == "Bidder 1"


def test_the_data_of_version_1_opens():
    saved = {"lot": None, "online": {}, "_of": {"a": {"name": "Bidder 1", "coins": 60}}}
    with play(APP, state=saved, version=1) as room:
        assert room.state == {**saved, "sold": []}
