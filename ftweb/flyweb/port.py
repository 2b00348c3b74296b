"""Keeps a tab's socket for HTTP open, while this node may have to serve.

- It is open while the node is a member of the cluster, not only while it hosts, so that the next
  host can answer at once. Observers have none, so a class of 500 needs only five.
- A closed socket is reopened after a pause that grows up to RETRY_CAP_SECONDS. The bridge may be
  restarting, or may not know this node yet.
- When the node goes to another bridge, the socket does too.
- The hello answers the bridge's challenge, so an eavesdropper cannot replay it.
"""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Awaitable, Callable
from typing import Final, Protocol

from ftweb.errors import FrameError
from ftweb.flyweb import wire
from ftweb.flyweb.service import Service
from ftweb.protocol import codec, frames

_log = logging.getLogger(__name__)

RETRY_BASE_SECONDS: Final = 0.1
RETRY_CAP_SECONDS: Final = 3.0


class HttpSocket(Protocol):
    """An open WebSocket."""

    def send(self, data: bytes | str) -> None:
        """Send a message; never blocks; dropped when the socket is closed."""

    async def receive(self) -> bytes | None:
        """The next message; None when it has closed."""

    def close(self) -> None:
        """Close it."""


type OpenSocket = Callable[[str], Awaitable[HttpSocket]]
"""Opens a WebSocket at an address.

Raises:
    OSError: it cannot be opened.
"""


type Greet = Callable[[str], Awaitable[wire.HttpHello]]
"""Makes the hello for a socket with this nonce."""


class HttpPort:
    """Connects a node's service to its bridge. :meth:`run` does the work."""

    def __init__(self, *, service: Service, open_socket: OpenSocket, greet: Greet) -> None:
        self._service = service
        self._open_socket = open_socket
        self._greet = greet
        self._url = ""
        self._wanted = False
        self._changed = asyncio.Event()
        self._socket: HttpSocket | None = None

    def at(self, url: str) -> None:
        """Set the bridge's address."""
        if url != self._url:
            self._url = url
            self._reconnect()

    def want(self, wanted: bool) -> None:
        """Set whether a socket is needed."""
        if wanted != self._wanted:
            self._wanted = wanted
            self._reconnect()

    def _reconnect(self) -> None:
        self._changed.set()
        if self._socket is not None:
            self._socket.close()

    async def run(self) -> None:
        """Keep the socket open until cancelled."""
        delay = RETRY_BASE_SECONDS
        try:
            while True:
                self._changed.clear()
                if not self._url or not self._wanted:
                    await self._changed.wait()
                    delay = RETRY_BASE_SECONDS
                    continue
                if await self._serve(self._url):
                    delay = RETRY_BASE_SECONDS
                try:
                    async with asyncio.timeout(delay):
                        await self._changed.wait()
                except TimeoutError:
                    delay = min(RETRY_CAP_SECONDS, 2 * delay)
        finally:
            await self._service.stop()

    async def _serve(self, url: str) -> bool:
        """Serve one socket until it closes. Return whether the bridge used it."""
        try:
            socket = await self._open_socket(url)
        except OSError as error:
            _log.debug("No socket for HTTP: %s", error)
            return False
        self._socket = socket
        used = False
        streams = self._service.attach(socket.send)
        try:
            if (first := await socket.receive()) is not None:
                socket.send(wire.encode_hello(await self._greet(_nonce(first))))
            while (message := await socket.receive()) is not None:
                used = True
                streams.on_message(message)
        except FrameError as error:
            _log.warning("The bridge broke the protocol of HTTP: %s", error)
        finally:
            self._socket = None
            streams.on_close()
            socket.close()
        return used


def _nonce(message: bytes) -> str:
    """Extract the nonce from the bridge's first message, or raise :class:`FrameError`."""
    frame = codec.decode(message)
    if not isinstance(frame, frames.Challenge):
        raise FrameError("The first frame must be a challenge.")
    return frame.nonce
