"""The body of a client's request: read on demand, limited in size, and kept for a while.

- It has at most ``limit`` bytes, and a piece must arrive every HTTP_STALL_SECONDS.
- The first HTTP_REPLAY_BYTES are kept. If no more was read, the body can be read again from the
  start, for the next host.
- After the end, waiting for more means waiting for the client to leave.
"""

from __future__ import annotations

import asyncio
from typing import Final

from ftweb.bridge.access.security import Receive
from ftweb.limits import HTTP_REPLAY_BYTES, HTTP_STALL_SECONDS


class UploadError(Exception):
    """The body cannot be read. ``status`` is the HTTP answer, or GONE if the client has left."""

    def __init__(self, status: int) -> None:
        super().__init__(f"status {status}")
        self.status = status


GONE: Final = 0


class Upload:
    """A request's body, of at most ``limit`` bytes."""

    def __init__(self, receive: Receive, *, limit: int) -> None:
        self._receive = receive
        self._limit = limit
        self._kept: list[bytes] = []
        self._kept_whole = True
        self._position = 0
        self._read = 0
        self._ended = False

    @property
    def replayable(self) -> bool:
        """Whether it can be read again from the start."""
        return self._kept_whole

    def rewind(self) -> None:
        """Read again from the start."""
        assert self._kept_whole
        self._position = 0

    async def read(self) -> bytes | None:
        """The next piece; None at the end.

        Raises:
            UploadError: the body stalled, broke off, or is too large.
        """
        if self._position < len(self._kept):
            piece = self._kept[self._position]
            self._position += 1
            return piece
        while not self._ended:
            try:
                async with asyncio.timeout(HTTP_STALL_SECONDS):
                    message = await self._receive()
            except TimeoutError:
                raise UploadError(408) from None
            if message["type"] != "http.request":
                raise UploadError(GONE)
            self._ended = not message.get("more_body", False)
            piece = bytes(message.get("body", b""))
            if not piece:
                continue
            self._read += len(piece)
            if self._read > self._limit:
                raise UploadError(413)
            if self._kept_whole and self._read <= HTTP_REPLAY_BYTES:
                self._kept.append(piece)
                self._position += 1
            else:
                self._kept_whole = False
                self._kept.clear()
                self._position = 0
            return piece
        return None

    async def wait_until_gone(self) -> None:
        """Wait, after the end, until the client is gone or has its whole response."""
        while (await self._receive())["type"] == "http.request":
            pass
