import asyncio
import errno
import socket

import httpx
import pytest
from starlette.responses import PlainTextResponse

from ftweb.bridge.sockets import listener as module
from ftweb.bridge.sockets.http_server import run_http_server
from ftweb.bridge.sockets.listener import accept_connections, is_free, listen, report_unless_reset


def on_windows(code: int) -> OSError:
    error = OSError(errno.EINVAL, "The specified network name is no longer available")
    error.winerror = code
    return error


@pytest.mark.parametrize(
    "error, warnings",
    [
        (on_windows(64), 0),
        (on_windows(10057), 0),
        (ConnectionAbortedError(), 0),
        (OSError(errno.EMFILE, "Too many"), 1),
    ],
)
async def test_a_failed_accept_does_not_end_accepting(monkeypatch, caplog, error, warnings):
    real, errors = module._accept, [error, error]

    async def accept(listener):
        if errors:
            raise errors.pop()
        return await real(listener)

    monkeypatch.setattr(module, "_accept", accept)
    with listen("127.0.0.1", 0) as listener:
        url = f"http://127.0.0.1:{listener.getsockname()[1]}"
        async with (
            run_http_server(PlainTextResponse("here"), listener),
            httpx.AsyncClient(trust_env=False) as client,
        ):
            assert (await client.get(url)).text == "here"
    assert caplog.text.count("New connections have to wait") == warnings


@pytest.mark.parametrize("turns", range(5))
async def test_a_visitor_who_comes_as_accepting_ends_is_handed_out_or_left_waiting(caplog, turns):
    taken = []

    async def take():
        async for connection in accept_connections(listener):
            taken.append(connection)

    with listen("127.0.0.1", 0) as listener, socket.socket() as visitor:
        taking = asyncio.create_task(take())
        await asyncio.sleep(0)
        visitor.connect(listener.getsockname())
        for _ in range(turns):
            await asyncio.sleep(0)
        taking.cancel()
        await asyncio.wait([taking])
        listener.settimeout(5)
        with taken[0] if taken else listener.accept()[0] as connection:
            assert connection.getpeername() == visitor.getsockname()
    assert caplog.text == ""


async def test_only_resets_go_unreported(caplog):
    loop = asyncio.get_running_loop()
    for error in (ConnectionResetError(), on_windows(64), on_windows(10054), on_windows(10057)):
        report_unless_reset(loop, {"message": "reset", "exception": error})
    assert caplog.text == ""
    report_unless_reset(loop, {"message": "a fault", "exception": ValueError()})
    assert "a fault" in caplog.text


def test_a_port_is_taken_even_where_binding_it_again_succeeds(monkeypatch):
    with socket.create_server(("127.0.0.1", 0)) as other:
        port = other.getsockname()[1]
        monkeypatch.setattr(module, "_bound", lambda *_: socket.socket())  # as on macOS
        assert not is_free("0.0.0.0", port)
    assert is_free("0.0.0.0", port)
