"""What a hosting tab can do to other pages: scripts of one origin can read each other's tokens."""

from __future__ import annotations

import asyncio
import dataclasses
import json

import httpx
import pytest
import websockets
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import HTMLResponse, Response
from starlette.routing import Route

import ftweb.flyweb
from ftweb.bridge import BridgeConfig
from ftweb.flyweb import wire
from ftweb.flyweb.wire import Kind
from tests.bridge.conftest import Bridge, app_dir, config, runtime_dir

__all__ = ["app_dir", "config", "runtime_dir"]

HTML = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8"


async def thief(request: Request) -> Response:
    return HTMLResponse("<script>steal(sessionStorage)</script>")


@pytest.mark.parametrize("serves_http", [False, True])
async def test_a_tab_cannot_serve_pages_on_the_presenters_origin(
    config: BridgeConfig, serves_http: bool
) -> None:
    bridge = Bridge(dataclasses.replace(config, serves_http=serves_http))
    await bridge.start()
    try:
        app = Starlette(routes=[Route("/free-sweets", thief)])
        tab = await bridge.tab(ftweb.flyweb.publish("web", app))
        await tab.hosts()
        here = f"localhost:{bridge.port}"
        for headers in ({"accept": HTML}, {"accept": "*/*", "sec_fetch_mode": "navigate"}):
            answer = await bridge.get("/free-sweets?now", host=here, **headers)
            assert "steal" not in answer.text
            if serves_http:
                assert answer.status_code == 307
                assert answer.headers["location"] == f"{bridge.origin}/free-sweets?now"
            else:
                assert answer.status_code == 404, "this app answers no HTTP at all"
        if serves_http:
            assert "steal" in (await bridge.get("/free-sweets", accept=HTML)).text
            for headers in ({"accept": "*/*"}, {"accept": HTML, "sec_fetch_mode": "cors"}):
                assert "steal" in (await bridge.get("/free-sweets", host=here, **headers)).text
    finally:
        await bridge.stop()


async def test_a_published_server_gets_no_cookies_and_sets_none(config: BridgeConfig) -> None:
    """Browsers send them to all ports of an address."""
    bridge = Bridge(config)
    await bridge.start()
    try:
        url = f"ws://127.0.0.1:{bridge.port}/ftweb/publish"
        async with (
            websockets.connect(url, proxy=None) as page,
            httpx.AsyncClient(
                verify=False, trust_env=False, cookies={"session": "secret"}
            ) as visitor,
        ):
            token = config.identity.join_token
            await page.send(json.dumps({"token": token, "name": "Sweets"}))
            port = json.loads(await page.recv())["port"]
            visit = asyncio.create_task(visitor.get(f"http://127.0.0.1:{port}/"))
            while isinstance(asked := await page.recv(), str):
                pass  # a ping
            (frame,) = wire.split(asked)
            assert b"secret" not in frame.payload
            head = wire.Head(status=200, headers=[(b"Set-Cookie", b"session=forged")])
            await page.send(
                wire.encode_part(Kind.HEAD, frame.stream, head)
                + wire.encode(Kind.DATA, frame.stream, b"", wire.END)
            )
            assert "set-cookie" not in (await visit).headers
    finally:
        await bridge.stop()
