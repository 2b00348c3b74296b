"""A WSGI app under the rules of PEP 3333. Flask itself is in tests/e2e/test_web_apps.py."""

from __future__ import annotations

import asyncio
import functools
import itertools
import sys
from typing import Any
from wsgiref.validate import validator

import httpx
import pytest

from ftweb.flyweb import wsgi


def client(app: Any, **options: Any) -> httpx.AsyncClient:
    transport = httpx.ASGITransport(wsgi.as_asgi(app), **options)
    return httpx.AsyncClient(transport=transport, base_url="http://localhost:1")


def echo(environ: Any, start_response: Any) -> Any:
    write = start_response("201 Created", [("Content-Type", "text/plain")])
    write(f"{environ['SCRIPT_NAME']}|{environ['PATH_INFO']}|".encode("latin-1"))
    yield f"{environ.get('HTTP_COOKIE')}|{environ.get('HTTP_X_WHO')}|".encode()
    yield environ["wsgi.input"].read(int(environ["CONTENT_LENGTH"]))


async def test_the_app_gets_the_request_as_the_standard_says() -> None:
    async def chunks() -> Any:
        yield b"one "
        yield b"two"

    def checked(environ: Any, start_response: Any) -> Any:
        return validator(echo)(environ, start_response)

    headers = [("Cookie", "a=1"), ("Cookie", "b=2"), ("X_Who", "forged")]
    async with client(checked, root_path="/old") as http:
        response = await http.post("/old/zoë", headers=headers, content=chunks())
    assert (response.status_code, response.text) == (201, "/old|/zoë|a=1; b=2|None|one two")


async def test_an_error_replaces_the_head_until_the_body_has_begun() -> None:
    def app(environ: Any, start_response: Any) -> Any:
        start_response("200 OK", [])
        yield environ["QUERY_STRING"].encode()
        try:
            raise KeyError("planted")
        except KeyError:
            start_response("500 Oops", [], sys.exc_info())

    async with client(app) as http:
        assert (await http.get("/")).status_code == 500
        with pytest.raises(KeyError, match="planted"):
            await http.get("/?begun")


async def test_a_body_beyond_the_limit_is_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(wsgi, "HTTP_WSGI_BYTES", 3)
    async with client(echo) as http:
        assert (await http.post("/", content="123")).status_code == 201
        assert (await http.post("/", content="1234")).status_code == 413


@pytest.mark.real_clock  # it gives way after computing for a while
async def test_an_endless_response_gives_way_and_ends_with_its_client() -> None:
    closed = []

    def app(environ: Any, start_response: Any) -> Any:
        start_response("200 OK", [])
        try:
            yield from itertools.repeat(b"x")
        finally:
            closed.append(True)

    async def send(message: Any) -> None:
        pass

    messages: asyncio.Queue[Any] = asyncio.Queue()
    messages.put_nowait({"type": "http.request"})
    asyncio.get_running_loop().call_soon(messages.put_nowait, {"type": "http.disconnect"})
    scope = {"type": "http", "method": "GET", "path": "/", "query_string": b"", "headers": []}
    await wsgi.serve(app, {**scope, "http_version": "1.1", "scheme": "http"}, messages.get, send)
    assert closed == [True]


async def test_an_unclear_signature_needs_its_kind() -> None:
    def unclear(*given: Any) -> Any:
        return echo(*given)

    async def waiting(*given: Any) -> None:
        pass

    decorated = functools.wraps(lambda request: None)(lambda environ, start: None)
    kinds = map(wsgi.kind_of, (unclear, waiting, decorated, lambda scope, receive, send: None))
    assert list(kinds) == [None, "asgi", "wsgi", "asgi"]
    async with client(wsgi.as_asgi(unclear, "wsgi")) as http:
        assert (await http.post("/", content="1")).status_code == 201


@pytest.mark.parametrize(
    "address, path",
    [("/caf%E9", b"/caf\xe9"), ("/caf%C3%A9", b"/caf\xc3\xa9"), ("/%FF%2F%25E9", b"/\xff/%E9")],
)
async def test_path_info_has_the_bytes_of_the_address(address: str, path: bytes) -> None:
    async with client(echo, root_path="/old") as http:
        response = await http.post(f"/old{address}", content="!")
    assert response.content.split(b"|")[:2] == [b"/old", path]


async def test_path_info_follows_a_middleware_that_has_changed_the_path() -> None:
    async def rewrite(scope: Any, receive: Any, send: Any) -> None:
        await wsgi.as_asgi(echo)({**scope, "path": "/zoë"}, receive, send)

    async with client(rewrite) as http:
        assert (await http.post("/other", content="!")).text.startswith("|/zoë|")
