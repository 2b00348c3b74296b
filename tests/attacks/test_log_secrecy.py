"""What the log reveals, given that other people's phones hold it too."""

from __future__ import annotations

from base64 import b64encode

import httpx
import pytest
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import PlainTextResponse, Response
from starlette.routing import Route

from ftweb.app import init_server
from tests.bridge.conftest import Bridge, app_dir, bridge, config, runtime_dir

SERVES_HTTP = True

__all__ = ["app_dir", "bridge", "config", "runtime_dir"]


@pytest.mark.parametrize(
    "path, headers, kept",
    [
        ("/count", {"Cookie": "session=of-ada"}, False),
        ("/count", {"Authorization": "Basic of-ada"}, False),
        ("/login", {}, False),
        ("/nothing", {}, False),
        ("/count", {}, True),
    ],
)
async def test_the_log_holds_no_credentials(
    bridge: Bridge, path: str, headers: dict[str, str], kept: bool
) -> None:
    server = init_server("web", state={"count": 0})

    async def answer(request: Request) -> Response:
        if path != "/nothing":
            with server.change() as state:
                state["count"] += 1
        response = PlainTextResponse("done")
        if path == "/login":
            response.set_cookie("session", "of-ada")
        return response

    server.mount(Starlette(routes=[Route(path, answer, methods=["POST"])]))
    tab = await bridge.tab(server)
    await tab.hosts()
    form = b"name=ada&password=lovelace"
    async with httpx.AsyncClient(verify=False, trust_env=False, base_url=bridge.origin) as client:
        assert (await client.post(path, content=form, headers=headers)).text == "done"
    log = b"".join(path.read_bytes() for path in bridge.config.data_dir.glob("replica.sqlite3*"))
    assert (b64encode(form) in log) is kept
    assert b"of-ada" not in log
    assert tab.replica.machine.state["count"] == (path != "/nothing")
