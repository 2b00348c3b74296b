"""White space that HTTP ignores in a header's value does not cost the response."""

from typing import Any

import httpx
import pytest

from ftweb.app import init_server
from tests.bridge.conftest import PATIENCE, Bridge, app_dir, bridge, config, runtime_dir

SERVES_HTTP = True

__all__ = ["app_dir", "bridge", "config", "runtime_dir"]

HEADERS = [
    ("set-cookie", " a=1; Path=/", "a=1; Path=/"),  # as Django 5.2 gives it
    ("x-padded", "\ta  b \t", "a  b"),
    ("x-blank", " ", ""),
    ("x-line", "a\n", "a"),
    ("x-folded", "a;\r\n\tb;\n  x-more: c", "a; b; x-more: c"),
    ("content-length", " 2 ", "2"),
]


def wsgi(environ: Any, start_response: Any) -> list[bytes]:
    start_response("200 OK", [(name, given) for name, given, _ in HEADERS])
    return [b"ok"]


async def asgi(scope: Any, receive: Any, send: Any) -> None:
    headers = [(name.encode(), given.encode()) for name, given, _ in HEADERS]
    if scope["type"] == "http":
        await send({"type": "http.response.start", "status": 200, "headers": headers})
        await send({"type": "http.response.body", "body": b"ok"})


@pytest.mark.parametrize("app", [wsgi, asgi])
async def test_a_padded_or_folded_value_reaches_the_client(bridge: Bridge, app: Any) -> None:
    server = init_server("headers")
    server.mount(app)
    await (await bridge.tab(server)).hosts()
    async with httpx.AsyncClient(verify=False, trust_env=False, timeout=PATIENCE) as http:
        for method in ("GET", "POST", "POST"):  # the last is answered from the log
            url = f"http://127.0.0.1:{bridge.port}/any"
            response = await http.request(method, url, headers={"idempotency-key": "k"})
            assert response.text == "ok"
            for name, _, expected in HEADERS:
                assert response.headers[name] == expected
