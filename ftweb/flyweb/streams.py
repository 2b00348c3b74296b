"""The parts that both ends of a stream use: flow control, an inbox and a batching sender.

- Each side sends only what the other side has granted. So the data that waits at a receiver never
  exceeds its window.
- Credit is returned after half a window, not for each piece.
- All frames from one turn of the event loop travel in one message, so a small response takes one
  message. A full message is sent at once.
"""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Callable
from typing import Final

from ftweb.flyweb import wire
from ftweb.flyweb.wire import Kind
from ftweb.limits import HTTP_FRAME_BYTES

TURN_BYTES: Final = wire.PIECE_BYTES
"""Bytes that a socket sends before it yields to the event loop: about 2 ms in a tab. Otherwise a
download would starve consensus, which runs in the same thread."""

LEAST_BYTES: Final = 2048
"""Each frame counts at least this much towards TURN_BYTES, since small frames take time too."""


class Credit:
    """How many bytes may still be sent on one stream."""

    def __init__(self, window: int) -> None:
        self._left = window
        self._waiter: asyncio.Future[None] | None = None

    async def ready(self) -> None:
        """Wait until something may be sent."""
        while self._left <= 0:
            self._waiter = asyncio.get_running_loop().create_future()
            try:
                await self._waiter
            finally:
                self._waiter = None

    def take(self, wanted: int) -> int:
        """Consume up to ``wanted`` bytes of credit, and return how many."""
        taken = max(0, min(wanted, self._left))
        self._left -= taken
        return taken

    def grant(self, count: int) -> None:
        """Add credit from the receiver."""
        self._left += count
        if self._waiter is not None and not self._waiter.done():
            self._waiter.set_result(None)


class Inbox[T]:
    """A queue with a single reader. The writer signals the end with a final item."""

    def __init__(self) -> None:
        self._items: deque[T] = deque()
        self._waiter: asyncio.Future[None] | None = None

    def __len__(self) -> int:
        return len(self._items)

    @property
    def last(self) -> T | None:
        """The newest item, if there is one."""
        return self._items[-1] if self._items else None

    def replace_last(self, item: T) -> None:
        self._items[-1] = item

    def clear(self) -> None:
        self._items.clear()

    def put(self, item: T) -> None:
        """Add an item; never blocks, since credit bounds what may come."""
        self._items.append(item)
        if self._waiter is not None and not self._waiter.done():
            self._waiter.set_result(None)

    async def get(self) -> T:
        """Wait for the oldest item and remove it."""
        while not self._items:
            self._waiter = asyncio.get_running_loop().create_future()
            try:
                await self._waiter
            finally:
                self._waiter = None
        return self._items.popleft()

    def get_nowait(self) -> T | None:
        """Remove the oldest item, if there is one."""
        return self._items.popleft() if self._items else None

    def peek(self) -> T | None:
        """Return the oldest item without removing it."""
        return self._items[0] if self._items else None


class Receipts:
    """Counts the consumed bytes of one stream, and returns them as credit after half a window."""

    def __init__(self, stream: int, window: int, sender: Sender) -> None:
        self._stream = stream
        self._half = max(1, window // 2)
        self._sender = sender
        self._taken = 0

    def took(self, count: int) -> None:
        """Record that ``count`` bytes were consumed."""
        self._taken += count
        if self._taken >= self._half:
            self._sender.send(wire.encode_credit(self._stream, self._taken))
            self._taken = 0


class Sender:
    """Batches frames into messages. ``post`` sends one message, and must not block."""

    def __init__(self, post: Callable[[bytes], None]) -> None:
        self._post = post
        self._loop = asyncio.get_running_loop()
        self._parts: list[bytes | memoryview] = []
        self._size = 0
        self._turn_bytes = 0
        self._turn: asyncio.Handle | None = None

    @property
    def full(self) -> bool:
        """Whether the caller should yield to the event loop before sending more."""
        return self._turn_bytes >= TURN_BYTES

    def _next_turn(self) -> None:
        self._turn = None
        self._turn_bytes = 0
        self.flush()

    def send(self, *parts: bytes | memoryview, now: bool = False) -> None:
        """Add a frame to the current batch.

        Args:
            parts: the frame; see :mod:`ftweb.flyweb.wire`.
            now: send the batch at once.
        """
        size = sum(map(len, parts))
        if self._size + size > HTTP_FRAME_BYTES:
            self.flush()
        self._parts += parts
        self._size += size
        self._turn_bytes += max(size, LEAST_BYTES)
        if self._turn is None:
            self._turn = self._loop.call_soon(self._next_turn)
        if now or self._size >= wire.PIECE_BYTES:
            self.flush()

    def flush(self) -> None:
        """Send the current batch."""
        if self._parts:
            message = b"".join(self._parts)
            self._parts.clear()
            self._size = 0
            self._post(message)

    async def send_data(
        self, stream: int, data: bytes | memoryview, credit: Credit, flags: int = 0
    ) -> None:
        """Send bytes as DATA frames, as the receiver's credit allows; END goes with the last."""
        rest = memoryview(data if isinstance(data, bytes) else bytes(data))  # copy if mutable
        while len(rest):
            count = credit.take(min(len(rest), wire.PIECE_BYTES))
            if not count:
                await credit.ready()
                continue
            piece, rest = rest[:count], rest[count:]
            last = flags if not len(rest) else flags & ~wire.END
            header = wire.encode_header(Kind.DATA, stream, count, last)
            self.send(header, piece, now=bool(last & wire.END))
        if not len(data) and flags & wire.END:
            self.send(wire.encode(Kind.DATA, stream, b"", flags), now=True)
