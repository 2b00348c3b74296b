"""Rerunning a log confirms honest entries and reports each kind of false one."""

from __future__ import annotations

import asyncio
import subprocess
import sys
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest

from ftweb import Refusal
from ftweb.app import Machine, Server, commands, init_server
from ftweb.app.host import rerun
from ftweb.app.host.rerun import Rerun, UnconfirmedResult
from ftweb.errors import FrameError, FtwebError
from ftweb.protocol.senders import Unverified
from ftweb.simulation.actors.proofs import ChecksumProver, ChecksumVerifier
from tests.app.rig import Rig, forward

MANY = 10**9
"""Enough steps to outlast the limit. Finite, so that a missed limit fails instead of hanging."""


class Litter:
    def __del__(self) -> None:
        for _ in range(1_000):
            pass


class Lingerer:
    def __del__(self) -> None:
        spin()


def spin() -> None:
    for _ in range(MANY):
        pass
    raise AssertionError("The limit did not end this loop.")


def make_server() -> Server:
    server = init_server("test", state={"drawn": []})

    @server.on("draw")
    def draw() -> float:
        with server.change() as state:
            state["drawn"] += [server.random.random(), server.random.random()]
        server.broadcast("drawn")
        return server.time()

    @server.on("refuse")
    def refuse() -> None:
        raise Refusal("unlucky", str(server.random.random()))

    @server.on("clear", presenter=True)
    def clear() -> None:
        server.commit_state({"drawn": []})

    @server.on("count")
    async def count() -> int:
        await asyncio.sleep(0)
        return len(server.get_state()["drawn"])

    @server.on("hang")
    def hang() -> None:
        draw()
        while True:
            pass

    @server.on("litter")
    def litter() -> None:
        for _ in range(MANY // 1_000):
            Litter()

    @server.on("search")
    def search() -> None:
        any(map(lambda n: n < 0, range(MANY)))  # noqa: C417 - the loop must run in C

    @server.on("retry")
    def retry() -> None:
        for _ in range(2):
            with suppress(BaseException):
                spin()

    @server.on("shrug")
    def shrug() -> None:
        with suppress(BaseException):
            spin()

    @server.on("tidy")
    def tidy() -> None:
        try:
            spin()
        finally:
            spin()

    @server.on("dawdle")
    async def dawdle() -> None:
        await asyncio.sleep(0.05)
        spin()

    @server.on("delegate")
    async def delegate() -> None:
        async def helper() -> None:
            search()

        await asyncio.gather(helper())

    @server.on("persist")
    def persist() -> None:
        def attempt(_: int) -> None:
            try:
                spin()
            except BaseException:
                return

        list(map(attempt, range(MANY)))

    @server.on("linger")
    def linger() -> None:
        Lingerer()
        spin()

    return server


def signed(serial: int, kind: str) -> dict[str, Any]:
    said: dict[str, Any] = {"session": 2, "serial": serial, "payload": {"type": kind}}
    return {**said, "proof": ChecksumProver(forward("ann").source).request(guid="", **said)}


async def log_of(*kinds: str) -> dict[int, Any]:
    """A log with one request of each given kind, starting at entry 3."""
    rig = Rig(make_server())
    await rig.open("ann")
    for serial, kind in enumerate(kinds, 1):
        rig.time += 1000
        await rig.give(forward("ann", **signed(serial, kind)))
    rig.commit()
    return rig.log


async def findings(log: dict[int, Any], server: Server | None = None) -> list[UnconfirmedResult]:
    again = Rerun(server or make_server(), Machine(), ChecksumVerifier(lies=True))
    return [found for index, data in log.items() if (found := await again.apply(index, data))]


async def test_time_and_random_numbers_are_reproduced() -> None:
    assert await findings(await log_of("draw", "refuse", "count", "clear", "draw", "what")) == []


async def test_only_runs_that_use_random_get_a_seed_and_each_gets_its_own() -> None:
    log = await log_of("draw", "draw", "count")
    assert log[3]["seed"] != log[4]["seed"]
    assert "seed" not in log[5]
    with pytest.raises(FtwebError, match="only while the handler"):
        make_server().random.random()


@pytest.mark.parametrize(
    "lie,reason",
    [
        ({"change": []}, "its change"),
        ({"seed": 1}, "its change"),
        ({"outbox": []}, "its outbox"),
        ({"reply": 0}, "its reply"),
        ({"at": 1}, "goes back"),
        ({"adopt": True}, "reopens"),
        ({"request": {"type": "clear"}}, "never signed"),
        ({"error": {"code": "handler_timeout", "message": ""}}, "has an effect"),
    ],
)
async def test_only_the_false_entry_is_reported(lie: dict[str, Any], reason: str) -> None:
    log = await log_of("draw", "refuse")
    log[3] |= lie
    (found,) = await findings(log)
    assert (found.index, found.wrong) == (3, True)
    assert reason in str(found)


async def test_a_host_cannot_make_a_presenter() -> None:
    log = await log_of("clear")
    log[3] |= {"error": None}
    assert [found.wrong for found in await findings(log)] == [True]
    log[3] |= {"presenter": True}
    with pytest.raises(FrameError, match="unknown field `presenter`"):
        await findings(log)


async def test_a_timeout_is_not_confirmed() -> None:
    log = await log_of("refuse")
    log[3]["error"] = {"code": "handler_timeout", "message": "Too slow."}
    assert [found.wrong for found in await findings(log)] == [False]


async def test_a_refusal_is_checked_whatever_its_code() -> None:
    log = await log_of("refuse")
    log[3]["error"]["code"] = "handler_timeout"
    assert [found.wrong for found in await findings(log)] == [True]


async def test_a_refusal_in_a_log_of_1_0_is_confirmed() -> None:
    log = await log_of("refuse")
    del log[3]["error"]["refusal"]
    assert await findings(log) == []


async def test_http_is_an_excuse_only_if_the_app_has_routes() -> None:
    log = await log_of("draw")
    log[2]["client_id"] = log[3]["client_id"] = "http-1"
    assert [found.wrong for found in await findings(log)] == [True]
    server = make_server()
    server.mount(print)
    assert [found.wrong for found in await findings(log, server)] == [False]


async def reason_for_a_forged(kind: str) -> str:
    """The only finding in a log whose first request is of that kind, and whose second is honest."""
    log = await log_of("count", "count")
    log[3] |= {"request": {"type": kind}, "proof": signed(1, kind)["proof"]}
    (found,) = await findings(log)
    return found.reason


HANGING = ["hang", "litter", "search", "retry", "shrug", "tidy", "delegate", "persist"]

WITH_A_WATCHER = """
import asyncio, sys
from ftweb.app.host import rerun, time_limit
from tests.app.test_rerun import findings, log_of, reason_for_a_forged

async def main():
    time_limit.start_watcher()
    assert await findings(await log_of("draw", "count")) == []
    assert not any(map(sys.monitoring.get_tool, range(3, 6))), "an honest handler was slowed"
    rerun.RERUN_SECONDS = 0.3
    for kind in sys.argv[1:]:
        assert "does not return" in await reason_for_a_forged(kind), kind
        assert sys.monitoring.get_events(time_limit._tool()) == 0

asyncio.run(main())
"""


def test_with_a_watcher_only_handlers_that_hang_are_monitored() -> None:
    command = [sys.executable, "-c", WITH_A_WATCHER, *HANGING]
    subprocess.run(command, cwd=Path(__file__).parents[2], check=True, timeout=120)


@pytest.fixture
def short_limit(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(rerun, "RERUN_SECONDS", 0.5)


@pytest.mark.usefixtures("short_limit")
@pytest.mark.parametrize("kind", HANGING)
async def test_a_handler_that_hangs_is_ended_and_undone(kind: str) -> None:
    assert "does not return" in await reason_for_a_forged(kind)
    (tool,) = (one for one in range(6) if sys.monitoring.get_tool(one) == "ftweb time limit")
    assert sys.monitoring.get_events(tool) == 0, "later code must run at full speed"


@pytest.mark.usefixtures("short_limit")
async def test_the_limit_holds_after_a_finalizer_swallowed_it(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    swallowed = []
    monkeypatch.setattr(sys, "unraisablehook", lambda what: swallowed.append(what.err_msg))
    assert "does not return" in await reason_for_a_forged("linger")
    assert ["Lingerer.__del__" in message for message in swallowed] == [True]


@pytest.mark.usefixtures("short_limit")
async def test_a_rerun_that_ends_leaves_another_its_limit() -> None:
    honest = await log_of("count")
    reason, none = await asyncio.gather(reason_for_a_forged("dawdle"), findings(honest))
    assert ("does not return" in reason, none) == (True, [])


async def test_under_active_replication_no_host_puts_the_clock_back() -> None:
    server = init_server("active", replication="active")
    with pytest.raises(FrameError, match="puts the clock back"):
        await Rerun(server, Machine(), Unverified()).apply(2, commands.SetClock(at=1))


async def test_another_patch_with_the_same_effect_is_confirmed() -> None:
    log = await log_of("draw", "draw")
    drawn = [operation["value"] for index in (3, 4) for operation in log[index]["change"]]
    log[4]["change"] = [{"op": "replace", "path": "/drawn", "value": drawn}]
    assert await findings(log) == []
    drawn.reverse()
    assert [found.wrong for found in await findings(log)] == [True]


async def test_a_patch_that_would_mislead_only_pages_is_reported() -> None:
    log = await log_of("draw")
    detour = [{"op": "add", "path": "/mine", "value": 1}, {"op": "remove", "path": "/mine"}]
    log[3]["change"] += detour
    assert [found.wrong for found in await findings(log)] == [True]


async def test_a_host_cannot_refuse_a_change_as_too_large_if_it_fits() -> None:
    log = await log_of("draw")
    error = {"code": "too_large", "message": "Handler draw: The change has 200000 bytes; …"}
    log[3] |= {"change": [], "outbox": [], "reply": None, "error": error}
    assert [found.wrong for found in await findings(log)] == [True]
