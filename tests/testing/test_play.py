"""An app's handlers in one process, as the tests of an app use them."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from ftweb import RequestError, Server, Source, init_server
from ftweb.errors import AppLoadError
from ftweb.testing import play

COUNTER = """
import ftweb

server = ftweb.init_server("counter", state={"count": 0, "_key": "C"})
here = []


@server.on("count")
def count(source):
    here.append(source)
    with server.change() as state:
        state["count"] += 1
    server.send(source.client_id, "only you")
    server.broadcast({"count": state["count"]})
    return len(here)
"""


@pytest.fixture
def counter(tmp_path: Path) -> Path:
    (tmp_path / "app.py").write_text(COUNTER, encoding="utf-8")
    return tmp_path


@pytest.fixture
def clock() -> Server:
    server = init_server("clock")

    @server.on("time")
    async def tell(source: Source) -> Any:
        return [source.presenter, server.time()]

    @server.on("fail")
    def fail() -> None:
        with server.change() as state:
            state["left"] = "over"
        raise ZeroDivisionError("by hand")

    return server


def test_pages_get_replies_and_messages(counter: Path) -> None:
    with play(counter) as room:
        ada, bo = room.join("ada"), room.join("bo")
        assert [ada.send({"type": "count"}), bo.send({"type": "count"})] == [1, 2]
        assert ada.messages == ["only you", {"count": 1}, {"count": 2}]
        assert bo.messages == [{"count": 1}, "only you", {"count": 2}]


def test_module_variables_are_lost_when_the_host_changes(counter: Path) -> None:
    with play(counter) as room:
        ada = room.join("ada")
        ada.send({"type": "count"})
        room.change_host()
        assert ada.send({"type": "count"}) == 1
        assert room.state["count"] == 2


def test_only_presenters_see_hidden_state(counter: Path) -> None:
    with play(counter, state={"count": 7, "_key": "D"}) as room:
        assert room.state == room.join("laptop", presenter=True).state == {"count": 7, "_key": "D"}
        assert room.join("ada").state == {"count": 7}


def test_a_name_is_a_device(clock: Server) -> None:
    with play(clock) as room:
        one, reloaded, other = room.join("ada"), room.join("ada"), room.join("bo")
        assert one.device_id == reloaded.device_id != other.device_id
        assert one.client_id != reloaded.client_id


def test_time_passes_when_the_test_says_so(clock: Server) -> None:
    with play(clock) as room:
        ada = room.join("ada", presenter=True)
        _, before = ada.send({"type": "time"})
        room.wait(90)
        assert ada.send({"type": "time"}) == [True, pytest.approx(before + 90)]


def test_a_failing_handler_changes_nothing_and_says_why(clock: Server) -> None:
    with play(clock) as room:
        with pytest.raises(RequestError, match="ZeroDivisionError: by hand") as caught:
            room.join("ada", presenter=True).send({"type": "fail"})
        assert caught.value.code == "handler_failed"
        assert room.state == {}


async def test_play_works_inside_a_running_event_loop(clock: Server) -> None:
    with play(clock) as room:
        assert room.join("ada").send({"type": "time"})[0] is False


def test_an_app_that_cannot_be_imported(tmp_path: Path) -> None:
    (tmp_path / "app.py").write_text("import ftweb\nx = 1 / 0\n", encoding="utf-8")
    with pytest.raises(AppLoadError, match=r"app\.py:2: ZeroDivisionError"), play(tmp_path):
        pass


def test_a_handler_is_told_whether_a_request_is_replayed() -> None:
    server = init_server("replays")

    @server.on("ask")
    def ask(source: Source) -> bool:
        return source.replayed

    with play(server) as room:
        ada = room.join("ada")
        assert ada.send({"type": "ask"}, replayed=True) is True
        assert ada.send({"type": "ask"}) is False
