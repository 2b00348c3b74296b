"""What the bridge needs of uvicorn beyond ASGI: the first test to look at after an upgrade."""

from __future__ import annotations

import asyncio
import contextlib
import socket
from typing import Any

import pytest
import uvicorn
from websockets.asyncio.client import connect

from ftweb.bridge.sockets import http_server
from ftweb.bridge.sockets.http_server import ABORT, run_http_server
from ftweb.bridge.sockets.listener import listen
from ftweb.bridge.sockets.websocket import EXTENSION
from ftweb.limits import CLOSE_SECONDS


async def app(scope: Any, receive: Any, send: Any) -> None:
    """Aborts an HTTP response. On a WebSocket it echoes a message and closes."""
    if scope["type"] == "http":
        await send({"type": "http.response.start", "status": 200, "headers": []})
        await send({"type": "http.response.body", "body": b"begun", "more_body": True})
        scope["extensions"][ABORT]()
        return
    await receive()
    await send({"type": "websocket.accept"})
    while (message := await receive())["type"] == "websocket.receive":
        await send({"type": "websocket.send", "text": message["text"]})
        scope["extensions"][EXTENSION].close(4000)


async def ask(port: int) -> None:
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    with contextlib.closing(writer):
        writer.write(b"GET / HTTP/1.1\r\nHost: x\r\n\r\n")
        assert (await reader.read()).endswith(b"\r\n\r\n5\r\nbegun\r\n")
    async with connect(f"ws://127.0.0.1:{port}", proxy=None) as opened:
        await opened.send("a word")
        assert await opened.recv() == "a word"
        await opened.wait_closed()
        assert opened.close_code == 4000


async def test_this_uvicorn_has_what_the_bridge_needs(caplog: pytest.LogCaptureFixture) -> None:
    try:
        async with asyncio.timeout(5):
            with listen("127.0.0.1", 0) as listener:
                async with run_http_server(app, listener):
                    await ask(listener.getsockname()[1])
        assert not caplog.records
    except Exception as error:
        pytest.fail(
            f"ftweb.bridge.sockets.http_server does not fit uvicorn {uvicorn.__version__}."
            f" What it uses of uvicorn is in docs/internals/architecture.md.\n{error!r}",
            pytrace=False,
        )


@pytest.mark.parametrize("begun", [False, True])
async def test_a_malformed_body_ends_the_connection(
    begun: bool, caplog: pytest.LogCaptureFixture
) -> None:
    """Before the response or within it: nothing is logged, since anybody may send that."""

    async def upload(scope: Any, receive: Any, send: Any) -> None:
        await send({"type": "http.response.start", "status": 200, "headers": []})
        await send({"type": "http.response.body", "body": b"begun", "more_body": True})
        while (await receive())["type"] != "http.disconnect":
            pass

    with listen("127.0.0.1", 0) as listener:
        async with asyncio.timeout(10), run_http_server(upload, listener):
            port = listener.getsockname()[1]
            reader, writer = await asyncio.open_connection("127.0.0.1", port)
            with contextlib.closing(writer):
                head = b"POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n"
                if begun:
                    writer.write(head)
                    await reader.readuntil(b"begun")
                    head = b""
                writer.write(head + b"no chunk\r\n")
                assert (b"HTTP/1.1 400" in await reader.read()) is not begun
    assert not caplog.records


async def test_a_download_that_nobody_reads_is_cut_off(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(http_server, "HTTP_STALL_SECONDS", 0.2)
    ended = asyncio.Event()

    async def endless(scope: Any, receive: Any, send: Any) -> None:
        await send({"type": "http.response.start", "status": 200, "headers": []})
        for _ in range(100):
            await send({"type": "http.response.body", "body": bytes(1_000_000), "more_body": True})
        ended.set()

    with listen("127.0.0.1", 0) as listener, socket.socket() as client:
        async with asyncio.timeout(10), run_http_server(endless, listener):
            client.connect(listener.getsockname())
            client.sendall(b"GET / HTTP/1.1\r\nHost: x\r\n\r\n")
            await ended.wait()


async def test_the_rest_of_a_response_that_nobody_reads_is_dropped(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(http_server, "HTTP_STALL_SECONDS", 0.2)

    async def broken_off(scope: Any, receive: Any, send: Any) -> None:
        end_early = scope["extensions"][ABORT]
        await send({"type": "http.response.start", "status": 200, "headers": []})
        while not end_early.__self__.transport.get_write_buffer_size():
            await send({"type": "http.response.body", "body": bytes(10_000), "more_body": True})
        end_early()

    with listen("127.0.0.1", 0) as listener, socket.socket() as client:
        async with asyncio.timeout(10), run_http_server(broken_off, listener):
            before = count_tasks()
            client.connect(listener.getsockname())
            client.sendall(b"GET / HTTP/1.1\r\nHost: x\r\n\r\n")
            await tasks_come(before)
            await tasks_go(before)


async def test_a_visitor_who_comes_as_the_server_closes_is_cut_off_too() -> None:
    async def never_answer(scope: Any, receive: Any, send: Any) -> None:
        while (await receive())["type"] != "http.disconnect":
            pass

    with listen("127.0.0.1", 0) as listener, socket.socket() as client:
        async with asyncio.timeout(10):
            before = count_tasks()
            async with run_http_server(never_answer, listener):
                # Wait until the server accepts.
                while len(asyncio.all_tasks()) == count_tasks():  # noqa: ASYNC110 - no event
                    await asyncio.sleep(0)
                client.connect(listener.getsockname())
                client.sendall(b"GET / HTTP/1.1\r\nHost: x\r\n\r\n")
            client.setblocking(False)
            with contextlib.suppress(ConnectionResetError):
                assert await asyncio.get_running_loop().sock_recv(client, 1) == b""
            await tasks_go(before)


async def test_an_abandoned_handshake_leaves_no_task_behind() -> None:
    """Uvicorn refuses everybody once it has too many tasks."""
    handshake = (
        b"GET / HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
        b"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n"
    )
    with listen("127.0.0.1", 0) as listener:
        async with asyncio.timeout(10), run_http_server(app, listener):
            before = count_tasks()
            with socket.create_connection(listener.getsockname()) as client:
                client.sendall(handshake + b"Content-Length: 1\r\n\r\n")
                await tasks_come(before)
            await tasks_go(before)


async def tasks_come(before: int) -> None:
    while count_tasks() <= before:  # noqa: ASYNC110 - no event to wait for
        await asyncio.sleep(0.005)


def count_tasks() -> int:
    """Without the one that accepts, which starts a moment after the server."""
    return sum(task.get_name() != "accept" for task in asyncio.all_tasks())


async def tasks_go(before: int) -> None:
    while count_tasks() > before:  # noqa: ASYNC110 - no event to wait for
        await asyncio.sleep(0.005)


async def test_a_closed_socket_is_not_aborted_later(
    caplog: pytest.LogCaptureFixture,
) -> None:
    """The loop would log a traceback: asyncio's transports do not expect that."""

    async def talk(scope: Any, receive: Any, send: Any) -> None:
        await receive()
        await send({"type": "websocket.accept"})
        await send({"type": "websocket.send", "bytes": bytes(5_000_000)})

    with listen("127.0.0.1", 0) as listener:
        url = f"ws://127.0.0.1:{listener.getsockname()[1]}"
        async with (
            asyncio.timeout(10),
            run_http_server(talk, listener),
            connect(url, proxy=None, max_size=None) as opened,
        ):
            assert len(await opened.recv()) == 5_000_000
            await opened.wait_closed()
            await asyncio.sleep(CLOSE_SECONDS)  # until the abort would be due
    assert not caplog.records
