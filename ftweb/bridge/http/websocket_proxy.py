"""Forwards a WebSocket to another bridge, message by message, if the host is there.

This is for bridges of ftweb 1.2 or earlier, which have no tunnels (:mod:`.remote_hosts`). Requests
are redirected to them with 307, but browsers do not follow that for a WebSocket.

- The other bridge acts as an ordinary WebSocket server: it checks the request, waits for the host,
  and asks the tab. The client gets its answer to the handshake.
- A handshake is forwarded only once, and ``Via`` (RFC 9110, section 7.6.3) marks it. Otherwise two
  bridges that each expect the host at the other would forward it for ever.
- Each side waits for the other, so only one message is under way in each direction, apart from the
  sockets' buffers.
- If the other bridge goes away, the client gets 1012 (service restart) and reconnects, as if the
  tab had gone.
"""

from __future__ import annotations

import asyncio
import contextlib
from typing import Final

from websockets.asyncio.client import ClientConnection, connect
from websockets.exceptions import (
    ConnectionClosed,
    InvalidHandshake,
    InvalidStatus,
    InvalidURI,
    WebSocketException,
)
from websockets.http11 import Response
from websockets.typing import Subprotocol

from ftweb.bridge.access.security import Receive, Scope, Send
from ftweb.limits import CLOSE_SECONDS, HTTP_HEAD_SECONDS, HTTP_HOST_SECONDS, HTTP_MESSAGE_BYTES

SERVICE_RESTART: Final = 1012

_VIA: Final = "1.1 ftweb"

_HANDSHAKE: Final = frozenset({"host", "origin", "connection", "upgrade", "via"})
"""Hop-by-hop headers, which are not copied. Nor are ``sec-websocket-*`` headers."""

_NO_CLOSE_FRAME: Final = (1005, 1006)


def was_proxied(scope: Scope) -> bool:
    """Whether another bridge has passed this handshake on."""
    return any(name == b"via" and b"ftweb" in value for name, value in scope["headers"])


async def proxy_to(origin: str, scope: Scope, receive: Receive, send: Send) -> bool:
    """Proxy a WebSocket that is not yet accepted to the bridge at ``origin``.

    Returns:
        False if that bridge cannot be reached, and the client was told nothing.
    """
    query = scope["query_string"].decode("latin-1")
    url = "ws" + origin.removeprefix("http") + scope["raw_path"].decode("latin-1")
    try:
        socket = await connect(
            f"{url}?{query}" if query else url,
            additional_headers=_headers(scope, origin),
            subprotocols=[Subprotocol(name) for name in scope.get("subprotocols", ())] or None,
            user_agent_header=None,
            max_size=HTTP_MESSAGE_BYTES,
            max_queue=1,
            open_timeout=HTTP_HEAD_SECONDS + 2 * HTTP_HOST_SECONDS,
            close_timeout=CLOSE_SECONDS,
            compression=None,
            proxy=None,
            ping_interval=None,
        )
    except InvalidStatus as refused:
        await _deny(refused.response, send)
        return True
    except (OSError, TimeoutError, InvalidHandshake, InvalidURI):
        return False
    assert socket.response is not None
    await send(
        {
            "type": "websocket.accept",
            "subprotocol": socket.subprotocol,
            "headers": _filter_app_headers(socket.response),
        }
    )
    try:
        await _talk(socket, receive, send)
    finally:
        socket.transport.abort()
    return True


def _headers(scope: Scope, origin: str) -> list[tuple[str, str]]:
    """The client's headers, rewritten for the other bridge."""
    headers = [("Via", _VIA)]
    for name, value in scope["headers"]:
        text = name.decode("latin-1")
        if text == "origin":  # it was checked here; the other bridge expects its own
            headers.append(("Origin", origin))
        elif text not in _HANDSHAKE and not text.startswith("sec-websocket-"):
            headers.append((text, value.decode("latin-1")))
    return headers


def _filter_app_headers(response: Response) -> list[tuple[bytes, bytes]]:
    """The app's own headers in a handshake response."""
    return [
        (name.encode("latin-1"), value.encode("latin-1"))
        for name, value in response.headers.raw_items()
        if name.lower() not in (*_HANDSHAKE, "date")
        and not name.lower().startswith("sec-websocket-")
    ]


async def _deny(response: Response, send: Send) -> None:
    """Forward a refusal of the handshake."""
    await send(
        {
            "type": "websocket.http.response.start",
            "status": response.status_code,
            "headers": _filter_app_headers(response),
        }
    )
    await send({"type": "websocket.http.response.body", "body": bytes(response.body)})


async def _talk(socket: ClientConnection, receive: Receive, send: Send) -> None:
    """Pass on messages both ways until one side ends."""

    async def up() -> None:
        while (message := await receive())["type"] == "websocket.receive":
            text = message.get("text")
            with contextlib.suppress(ConnectionClosed):  # down() reports it
                await socket.send(message.get("bytes") or b"" if text is None else text)
        code = int(message.get("code") or 1005)
        if code in _NO_CLOSE_FRAME:
            socket.transport.abort()
        else:
            await socket.close(code, str(message.get("reason") or ""))

    async def down() -> None:
        try:
            while True:
                data = await socket.recv()
                kind = "text" if isinstance(data, str) else "bytes"
                await send({"type": "websocket.send", kind: data})
        except ConnectionClosed as closed:
            got = closed.rcvd
        code, reason = (got.code, got.reason) if got is not None else (SERVICE_RESTART, "")
        with contextlib.suppress(RuntimeError):  # the client was first
            await send({"type": "websocket.close", "code": code, "reason": reason})

    reading = asyncio.get_running_loop().create_task(up())
    try:
        # The client has gone or misbehaved, or the other bridge broke the protocol.
        with contextlib.suppress(OSError, RuntimeError, ValueError, WebSocketException):
            await down()
    finally:
        reading.cancel()
        await asyncio.gather(reading, return_exceptions=True)
