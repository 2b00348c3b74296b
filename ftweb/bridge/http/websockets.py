"""Passes a WebSocket to the hosting tab.

- It waits for a host like a request, and goes to the next one only if the tab has never seen it.
- If the tab dies, the client gets 1012 (service restart) and reconnects, to the next host.
- Messages are limited by FRAME_BYTES, like every other frame to a bridge, and by the receiver's
  credit.
- If a client leaves before it gets an answer, the tab is told, since the app might otherwise wait
  for ever.
- If a tab breaks the WebSocket protocol, with a wrong close code or header, the socket is closed,
  as under uvicorn.
"""

from __future__ import annotations

import asyncio
import contextlib
import logging
from collections.abc import MutableMapping
from typing import Any, Final

from websockets.exceptions import WebSocketException

from ftweb.bridge.access.security import Receive, Scope, Send
from ftweb.bridge.http.refusals import refuse
from ftweb.bridge.http.tabs import LOST, Hosts, TabStream, describe_request
from ftweb.errors import FrameError
from ftweb.flyweb import wire
from ftweb.flyweb.wire import Kind
from ftweb.limits import HTTP_HEAD_SECONDS, HTTP_HOST_SECONDS, HTTP_MESSAGE_BYTES

_log = logging.getLogger(__name__)

TOO_BIG: Final = 1009
SERVICE_RESTART: Final = 1012
RETRY_SECONDS: Final = 0.05
"""Pause before the next attempt, unless there is another host by then."""
_CLIENT: Final = -1
"""A pseudo frame kind: the client has gone."""
_SILENT: Final = -2
"""A pseudo frame kind: the tab did not answer in time."""


async def serve_websocket(
    channels: Hosts, scope: Scope, receive: Receive, send: Send, window: int
) -> None:
    """Serve a client's WebSocket. ``window`` is the tab's initial credit."""
    if (await receive())["type"] != "websocket.connect":
        return
    client = _ClientReader(receive)
    give_up_at = asyncio.get_running_loop().time() + 2 * HTTP_HOST_SECONDS
    while True:
        channel = await channels.host(HTTP_HOST_SECONDS)
        late = asyncio.get_running_loop().time() > give_up_at
        if channel is None or late:
            await refuse(scope, receive, send, 503)
            return
        stream = channel.open(describe_request(scope, window=window), ended=True)
        reading = asyncio.get_running_loop().create_task(client.read(stream))
        try:
            answer = await _answer(stream, channels)
            if answer is None:
                continue  # the tab refused before its app saw it
            if await _forward_handshake_answer(answer, stream, scope, receive, send):
                client.accepted.set()
                await _write(stream, send)
            return
        except OSError:  # the client has gone, and the reader may not have noticed
            await _cancel_task(reading)
            await client.leave(stream)
            return
        except (WebSocketException, RuntimeError, ValueError, FrameError) as error:
            # This also happens if the bridge has closed the socket of a client that misbehaved.
            _log.info("The app's side of the WebSocket %s has ended: %s", scope["path"], error)
            stream.cancel()
            return
        finally:
            await _cancel_task(reading)
            stream.end()


async def _cancel_task(task: asyncio.Task[None]) -> None:
    task.cancel()
    await asyncio.gather(task, return_exceptions=True)


class _ClientReader:
    """Reads the client's messages, across attempts at several hosts."""

    def __init__(self, receive: Receive) -> None:
        self.accepted = asyncio.Event()
        self._receive = receive
        self._held: MutableMapping[str, Any] | None = None
        """A message that has been read but not yet forwarded."""
        self._closed_stream: TabStream | None = None
        """The stream that has been told of the client's disconnect."""

    async def read(self, stream: TabStream) -> None:
        """Forward messages once the socket is accepted, and a disconnect at any time."""
        while True:
            if self._held is None:
                self._held = await self._receive()
            message = self._held
            if message["type"] != "websocket.receive":
                break
            await self.accepted.wait()
            await _forward(message, stream)
            self._held = None
        stream.inbox.put(wire.Frame(kind=_CLIENT, flags=0, stream=0, payload=b""))
        self._forward_close(message, stream)

    async def leave(self, stream: TabStream) -> None:
        """Tell the host at once that the client has gone, dropping any unsent messages.

        Otherwise an app that sends but never receives would wait for credit for ever.
        """
        while (message := self._held or await self._receive())["type"] == "websocket.receive":
            self._held = None
        self._forward_close(message, stream)

    def _forward_close(self, message: MutableMapping[str, Any], stream: TabStream) -> None:
        if self._closed_stream is not stream:
            self._closed_stream = stream
            code, reason = int(message.get("code") or 1005), str(message.get("reason") or "")
            stream.send_part(Kind.CLOSE, wire.Close(code=code, reason=reason))


async def _answer(stream: TabStream, channels: Hosts) -> wire.Frame | None:
    """The tab's answer to the handshake; None to try the next host."""
    try:
        async with asyncio.timeout(HTTP_HEAD_SECONDS):
            frame = await stream.inbox.get()
    except TimeoutError:
        return wire.Frame(kind=_SILENT, flags=0, stream=0, payload=b"")
    if frame.kind == Kind.RESET and wire.decode_part(frame, wire.Reset).why == "refused":
        await _wait_for_new_host(channels)
        return None
    return frame


async def _wait_for_new_host(channels: Hosts) -> None:
    """Wait briefly for a new host."""
    with contextlib.suppress(TimeoutError):
        async with asyncio.timeout(RETRY_SECONDS):
            await channels.changes()


async def _forward_handshake_answer(
    answer: wire.Frame, stream: TabStream, scope: Scope, receive: Receive, send: Send
) -> bool:
    """Forward the tab's answer to the handshake. Returns whether it accepted."""
    match answer.kind:
        case Kind.ACCEPT:
            accept = wire.decode_part(answer, wire.Accept)
            await send(
                {
                    "type": "websocket.accept",
                    "subprotocol": accept.subprotocol,
                    "headers": accept.headers,
                }
            )
            return True
        case Kind.CLOSE:
            await send({"type": "websocket.close"})
        case Kind.HEAD:
            await _deny(wire.decode_part(answer, wire.Head), stream, send)
        case -1:  # see _CLIENT
            pass
        case -2:  # see _SILENT
            stream.cancel()
            await refuse(scope, receive, send, 504)
        case _ if answer is LOST:
            await refuse(scope, receive, send, 503)
        case _:
            await refuse(scope, receive, send, 502)
    return False


async def _deny(head: wire.Head, stream: TabStream, send: Send) -> None:
    """Forward the app's own refusal. If it breaks off, the client gets none of it."""
    await send(
        {
            "type": "websocket.http.response.start",
            "status": head.status,
            "headers": head.headers,
        }
    )
    more = True
    while more:
        frame = await stream.inbox.get()
        if frame.kind != Kind.DATA:
            return
        more = not frame.flags & wire.END
        stream.return_credit(len(frame.payload))
        body = frame.payload
        await send({"type": "websocket.http.response.body", "body": body, "more_body": more})


async def _forward(message: MutableMapping[str, Any], stream: TabStream) -> None:
    text = message.get("text")
    if text is None:
        await stream.send_data(message.get("bytes") or b"", wire.END)
    else:
        await stream.send_data(text.encode(), wire.END | wire.TEXT)


async def _write(stream: TabStream, send: Send) -> None:
    """Forward the tab's messages until either side ends."""
    pieces = bytearray()
    while True:
        frame = await stream.inbox.get()
        match frame.kind:
            case Kind.DATA:
                pieces += frame.payload
                if len(pieces) > HTTP_MESSAGE_BYTES:
                    stream.cancel()
                    await send({"type": "websocket.close", "code": TOO_BIG})
                    return
                if not frame.flags & wire.END:
                    stream.return_credit(
                        len(frame.payload)
                    )  # a message may be larger than the window
                    continue
                data = bytes(pieces)
                pieces.clear()
                if frame.flags & wire.TEXT:
                    await send({"type": "websocket.send", "text": data.decode()})
                else:
                    await send({"type": "websocket.send", "bytes": data})
                stream.return_credit(len(frame.payload))
            case Kind.CLOSE:
                close = wire.decode_part(frame, wire.Close)
                await send({"type": "websocket.close", "code": close.code, "reason": close.reason})
                return
            case Kind.RESET:  # the app failed: an end without a close frame, as under uvicorn
                return
            case _ if frame is LOST:
                await send({"type": "websocket.close", "code": SERVICE_RESTART})
                return
            case _:  # the client has gone
                return
