"""A request that is under way at a takeover writes once, whatever its method."""

from __future__ import annotations

import asyncio

import pytest

from ftweb.flyweb import replicated
from tests.bridge.conftest import eventually
from tests.disk.conftest import ALL, Room, add, rows

SERVES_HTTP = True


@pytest.fixture
def unanswered(monkeypatch: pytest.MonkeyPatch) -> list[object]:
    """Withholds the first response that follows a commit, as if the host died just before it."""
    respond, routes = replicated._respond, []

    async def respond_unless_first(route, *more, **options):
        routes.append(route)
        if len(routes) == 1:
            await asyncio.Event().wait()
        await respond(route, *more, **options)

    monkeypatch.setattr(replicated, "_respond", respond_unless_first)
    return routes


@pytest.mark.parametrize("method", ["GET", "PUT", "DELETE"])
async def test_a_committed_request_does_not_write_again(room: Room, unanswered, method):
    asked = asyncio.create_task(room.ask(method, add("once"), "commit", "count"))
    await eventually(lambda: unanswered)
    await room.replace_host()
    answer = await asked
    assert await room.do(ALL, "count") == [["once"], 2]
    assert (answer.status_code, "may have been done" in answer.text) == (503, True)


async def test_with_a_key_it_gets_its_response_too(room: Room, unanswered):
    key = {"Idempotency-Key": "k"}
    asked = asyncio.create_task(room.ask("GET", add("once"), "commit", ALL, **key))
    await eventually(lambda: unanswered)
    await room.replace_host()
    assert (await asked).json() == await room.do(ALL) == [["once"]]


async def test_a_host_that_steps_down_does_not_pass_on_a_get_that_has_written(room: Room):
    await room.do(ALL)
    host = room.host
    host.muted = True
    asked = asyncio.create_task(room.ask("GET", add("once"), "commit"))
    await eventually(lambda: rows(host.replica.runner.disk.disk))
    host.submitter.on_hosting_changed(False)
    host.muted = False
    assert (await asked).status_code == 503
    assert await room.do(ALL) == [["once"]]


async def test_a_resumed_download_is_counted_once(room: Room, monkeypatch):
    respond = replicated._respond

    async def send_half(route, replied, request, send, **options):
        monkeypatch.setattr(replicated, "_respond", respond)
        route.response.body = route.response.body[:500]

        async def send_without_end(message):
            await send({**message, "more_body": True})

        await respond(route, replied, request, send_without_end, **options)
        await asyncio.Event().wait()

    await room.do(["write", "uploads/file", "0123456789" * 100])
    monkeypatch.setattr(replicated, "_respond", send_half)
    received = b""
    async with room.http.stream("GET", f"{room.bridge.origin}/download") as response:
        async for piece in response.aiter_raw():
            if not received:
                await room.replace_host()
            received += piece
    assert received == b"0123456789" * 100
    assert await room.do(ALL) == [["downloaded"]]


async def test_a_client_cannot_have_its_writes_undone_by_the_bridges_mark(room: Room):
    await room.ask("GET", add("counted"), "commit", **{"Ftweb-Repeat": "resumed"})
    assert await room.do(ALL) == [["counted"]]


async def test_a_browser_is_not_told_to_repeat_it_when_no_host_follows(room: Room, unanswered):
    asked = asyncio.create_task(room.ask("GET", add("once"), "commit", accept="text/html"))
    await eventually(lambda: unanswered)
    await room.tabs.pop().kill()
    answer = await asked
    assert (answer.status_code, "refresh" in answer.headers) == (503, False)
