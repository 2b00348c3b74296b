"""The browser's WebSocket as a :class:`ftweb.flyweb.port.HttpSocket`."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from typing import Any, Final

import js
from pyodide.ffi import create_proxy, to_js

from ftweb.flyweb.port import HttpSocket
from ftweb.flyweb.streams import Inbox

type SendBytes = Callable[[Any, bytes], None]
"""The worker's function that sends bytes on a WebSocket without copying them first."""

SMALL_BYTES: Final = 8192
"""Up to this size a copy is cheaper than a view of Python's memory (measured: 5 and 12 µs)."""


class BrowserSocket(HttpSocket):
    """An open WebSocket; made by :func:`open_socket`."""

    def __init__(self, socket: Any, send_bytes: SendBytes) -> None:
        self._socket = socket
        self._send_bytes = send_bytes
        self._inbox: Inbox[bytes | None] = Inbox()
        self.opened: asyncio.Future[bool] = asyncio.get_running_loop().create_future()
        # Set all handlers now: a message may arrive before the task that awaits `opened` resumes.
        handlers = self._on_open, self._on_message, self._on_close
        self._proxies = [create_proxy(handler) for handler in handlers]
        socket.onopen, socket.onmessage, socket.onclose = self._proxies

    def _on_open(self, _event: Any) -> None:
        self._settle(True)

    def _settle(self, opened: bool) -> None:
        if not self.opened.done():
            self.opened.set_result(opened)

    def _on_message(self, event: Any) -> None:
        data = event.data
        self._inbox.put(data.encode() if isinstance(data, str) else data.to_bytes())

    def _on_close(self, _event: Any) -> None:
        self._settle(False)
        self._inbox.put(None)

    def send(self, data: bytes | str) -> None:
        if self._socket.readyState != 1:
            return
        if isinstance(data, str):
            self._socket.send(data)
        elif len(data) <= SMALL_BYTES:
            self._socket.send(to_js(data))
        else:
            self._send_bytes(self._socket, data)

    async def receive(self) -> bytes | None:
        return await self._inbox.get()

    def close(self) -> None:
        if self._proxies:
            self._socket.onopen = self._socket.onmessage = self._socket.onclose = None
            for proxy in self._proxies:
                proxy.destroy()
            self._proxies.clear()
            self._inbox.put(None)
        self._socket.close()


async def open_socket(send_bytes: SendBytes, url: str) -> BrowserSocket:
    """Open a WebSocket.

    Args:
        send_bytes: see :data:`SendBytes`.
        url: its address.

    Raises:
        OSError: it cannot be opened; browsers do not say why.
    """
    socket = js.WebSocket.new(url)
    socket.binaryType = "arraybuffer"
    made = BrowserSocket(socket, send_bytes)
    opened = False
    try:
        opened = await made.opened
    finally:
        if not opened:
            made.close()
    if not opened:
        raise OSError(f"No WebSocket at {url}.")
    return made
