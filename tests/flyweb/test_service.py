"""The ASGI app in its tab: lifespan and backpressure."""

from __future__ import annotations

import asyncio
import contextlib
from collections.abc import AsyncIterator
from types import SimpleNamespace

import httpx
import pytest
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import PlainTextResponse, Response, StreamingResponse
from starlette.routing import Route

import ftweb.flyweb
from ftweb.flyweb.service import Service
from tests.bridge.conftest import Bridge, app_dir, bridge, config, eventually, runtime_dir

SERVES_HTTP = True

__all__ = ["app_dir", "bridge", "config", "runtime_dir"]

PIECE = 64 * 1024

HELD_UP = 32 * 1024 * 1024
"""More than a stream's window, the bridge's buffer and those of two kernels' sockets together."""


def hosted(app: Starlette) -> Service:
    return Service(ftweb.flyweb.publish("test", app), SimpleNamespace(is_hosting=True))


async def test_the_lifespan_starts_once_for_concurrent_requests(bridge: Bridge) -> None:
    told: list[str] = []

    @contextlib.asynccontextmanager
    async def lifespan(app: Starlette) -> AsyncIterator[dict[str, str]]:
        told.append("startup")
        await asyncio.sleep(0)  # more requests arrive during startup
        yield {"greeting": "hello"}
        told.append("shutdown")

    async def greet(request: Request) -> Response:
        return PlainTextResponse(request.state.greeting)

    app = Starlette(routes=[Route("/greeting", greet)], lifespan=lifespan)
    tab = await bridge.tab(ftweb.flyweb.publish("web", app))
    await tab.hosts()
    url = f"http://127.0.0.1:{bridge.port}/greeting"
    async with httpx.AsyncClient(verify=False, trust_env=False, timeout=20) as client:
        answers = await asyncio.gather(*(client.get(url) for _ in range(10)))
        answers.append(await client.get(url))
    assert [answer.text for answer in answers] == ["hello"] * 11
    assert told == ["startup"]


async def test_stopping_the_service_shuts_the_app_down() -> None:
    told: list[str] = []

    @contextlib.asynccontextmanager
    async def lifespan(app: Starlette) -> AsyncIterator[None]:
        told.append("startup")
        yield
        told.append("shutdown")

    service = hosted(Starlette(lifespan=lifespan))
    await service.stop()
    assert told == [], "what never started is not stopped"
    await service._lifespan.start(service._app)
    await service.stop()
    assert told == ["startup", "shutdown"]


async def test_an_app_that_cannot_start_gets_no_request(
    bridge: Bridge, caplog: pytest.LogCaptureFixture
) -> None:
    reached: list[Request] = []

    @contextlib.asynccontextmanager
    async def lifespan(app: Starlette) -> AsyncIterator[None]:
        if app.routes:
            raise RuntimeError("no database")
        yield

    async def home(request: Request) -> Response:
        reached.append(request)
        return Response()

    app = Starlette(routes=[Route("/home", home)], lifespan=lifespan)
    await (await bridge.tab(ftweb.flyweb.publish("web", app))).hosts()
    async with httpx.AsyncClient(verify=False, trust_env=False, timeout=20) as client:
        for _ in range(2):
            answer = await client.get(f"http://127.0.0.1:{bridge.port}/home")
            assert (answer.status_code, "could not start" in answer.text) == (500, True)
    assert reached == []
    assert "no database" in caplog.text


async def test_a_client_that_does_not_read_stalls_only_its_own_download(bridge: Bridge) -> None:
    sent = 0

    async def endless() -> AsyncIterator[bytes]:
        nonlocal sent
        while True:
            sent += PIECE
            yield bytes(PIECE)

    async def download(request: Request) -> Response:
        return StreamingResponse(endless())

    async def other(request: Request) -> Response:
        return PlainTextResponse("here")

    app = Starlette(routes=[Route("/endless", download), Route("/other", other)])
    tab = await bridge.tab(ftweb.flyweb.publish("web", app))
    await tab.hosts()
    reader, writer = await asyncio.open_connection("127.0.0.1", bridge.port, limit=PIECE)
    writer.write(b"GET /endless HTTP/1.1\r\nHost: localhost:%d\r\n\r\n" % bridge.port)
    await eventually(lambda: sent > 0)
    before = -1
    while sent != before:  # until the download stalls; no event signals that
        before = sent
        await asyncio.sleep(0.3)
    assert sent < HELD_UP
    async with httpx.AsyncClient(verify=False, trust_env=False, timeout=20) as client:
        assert (await client.get(f"http://127.0.0.1:{bridge.port}/other")).text == "here"
    wanted = 2 * sent
    while sent < wanted:
        assert await reader.read(PIECE)
    writer.close()
