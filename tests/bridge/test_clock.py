"""A wrong clock does not outlast its correction by more than a restart."""

import time

import pytest

import ftweb
from ftweb.bridge.replica.bootstrap import next_start
from ftweb.testing import play
from tests.examples.conftest import EXAMPLES

YEAR = 365 * 24 * 3600


async def time_of_a_run(bridge):
    server = ftweb.init_server("tests")
    server.on_receive(lambda message: server.time())
    await bridge.stop()
    await bridge.start()
    await (await bridge.tab(server)).hosts()
    return (await (await bridge.join()).request(None)).payload


@pytest.mark.parametrize("ahead, after", [(YEAR, 0), (200, 200)])
async def test_a_restart_corrects_a_date_but_not_a_few_minutes(bridge, monkeypatch, ahead, after):
    real = time.time
    with monkeypatch.context() as patch:
        patch.setattr(time, "time", lambda: real() + ahead)
        assert await time_of_a_run(bridge) == pytest.approx(real() + ahead, abs=30)
    assert await time_of_a_run(bridge) == pytest.approx(real() + after, abs=30)


def test_a_start_is_later_than_the_one_before(tmp_path, monkeypatch):
    real = time.time_ns
    with monkeypatch.context() as patch:
        patch.setattr(time, "time_ns", lambda: real() + YEAR * 10**9)
        wrong = next_start(tmp_path)
    assert next_start(tmp_path) > wrong


def a_year_later(app, use):
    with play(EXAMPLES / app) as room:
        room.wait(YEAR)
        use(room)
        return room.state


def test_people_can_chat_after_the_clock_was_put_back():
    def post(room, nonce):
        room.join("ada").send({"type": "post", "nonce": nonce, "at": 1, "text": "Hello"})

    def use(room):
        room.join("ada").send({"type": "register", "name": "Ada", "key": "0" * 64, "at": 1})
        post(room, "a")

    with play(EXAMPLES / "chat", state=a_year_later("chat", use), version=2) as room:
        post(room, "b")
        assert room.state["count"] == 2


def test_an_open_quiz_gives_no_extra_points_after_the_clock_was_put_back():
    def use(room):
        key = {"sealed": "00", "commitment": "0" * 64}
        question = {"kind": "single", "question": "?", "options": ["a", "b"], "seconds": 20}
        room.join("teacher", presenter=True).send({"type": "create_poll", **question, "key": key})

    with play(EXAMPLES / "voting", state=a_year_later("voting", use)) as room:
        room.join("ada").send({"type": "vote", "poll_id": "p1", "choice": "0"})
        assert list(room.state["polls"]["p1"]["_left"].values()) == [1]
