"""An ordered stream of bytes, over packets that may be lost, repeated or reordered.

NATS delivers at most once, and each packet travels over every server. So:

- Segments are numbered from 1. The first copy counts. One that comes early waits for its turn.
- Every segment says how many its sender has read. A segment numbered 0 says only that.
- At most WINDOW segments are unacknowledged. They are sent again after RESEND_SECONDS without
  progress, then after twice as long. The stream ends after RESENDS attempts.
- What is written in one turn of the event loop travels together.
- A numbered segment without data ends the stream, in both directions.
"""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Callable
from typing import Final

from ftweb.alarm import Alarm

PACKET_BYTES: Final = 16 * 1024
"""The largest NATS message. Servers allow 1 MiB by default."""

SEGMENT_BYTES: Final = PACKET_BYTES - 256
"""Leaves room for addresses, numbers and the encryption."""

WINDOW: Final = 64

ACK_SECONDS: Final = 0.3
"""How long an acknowledgement waits for data to travel with, such as the link's next ping."""

RESEND_SECONDS: Final = 0.5
"""Short enough to repair a loss before the link is given up as silent."""

RESENDS: Final = 3


class NatsStream:
    """One end of a stream. A link uses it as it would a WebSocket.

    Args:
        send: sends a segment: its number, the count of segments read, and its data.
        ended: called once, when nothing more will be sent.
    """

    def __init__(self, send: Callable[[int, int, bytes], None], ended: Callable[[], object]):
        self._loop = asyncio.get_running_loop()
        self._send = send
        self._on_ended = ended
        self._unsent = bytearray()
        self._unacknowledged: deque[bytes] = deque()
        self._acknowledged = 0
        self._arrived: dict[int, bytes] = {}
        self._read = 0
        self._read_acknowledged = 0
        self._readable = asyncio.Event()
        self._flushing: asyncio.Handle | None = None
        self._acking = Alarm(self._loop, lambda: self._transmit(0, b""))
        self._resending = Alarm(self._loop, self._resend)
        self._resends = 0
        self._closing = False
        self._sent_all = False
        self._ended = False

    @property
    def backlog(self) -> int:
        return len(self._unsent)

    @property
    def closing(self) -> bool:
        return self._closing

    def write_binary(self, data: bytes) -> None:
        if not self._closing:
            self._unsent += data
            self._flushing = self._flushing or self._loop.call_soon(self._flush)

    def close(self, code: int = 0, reason: str = "") -> None:
        """Stop reading. What was written is still delivered."""
        self._closing = True
        self._readable.set()
        self._flush()

    def abort(self) -> None:
        """End at once, and send nothing more."""
        if self._ended:
            return
        self._closing = self._sent_all = self._ended = True
        self._readable.set()
        self._acking.cancel()
        self._resending.cancel()
        self._on_ended()

    async def receive(self) -> bytes | None:
        """The next bytes; None when the stream has ended."""
        while not self._closing:
            data = self._arrived.pop(self._read + 1, None)
            if data is None:
                self._readable.clear()
                await self._readable.wait()
                continue
            self._read += 1
            if not data or self._read - self._read_acknowledged >= WINDOW // 4:
                self._transmit(0, b"")
            else:
                self._acking.set_if_idle(ACK_SECONDS)
            if data:
                return data
            self.abort()
        return None

    def on_segment(self, number: int, read: int, data: bytes) -> None:
        """Take a segment from the other end."""
        if self._ended:
            return
        if self._read < number <= self._read + WINDOW:
            self._arrived[number] = data
            self._readable.set()
        elif number:
            self._acking.set_if_idle(ACK_SECONDS)  # our acknowledgement may have been lost
        if 0 < read - self._acknowledged <= len(self._unacknowledged):
            for _ in range(read - self._acknowledged):
                self._unacknowledged.popleft()
            self._acknowledged = read
            self._resending.cancel()
            self._resends = 0
            self._flush()

    def _flush(self) -> None:
        self._flushing = None
        waiting = self._unacknowledged
        while (self._unsent or self._closing) and not self._sent_all and len(waiting) < WINDOW:
            data = bytes(self._unsent[:SEGMENT_BYTES])
            del self._unsent[:SEGMENT_BYTES]
            self._sent_all = not data
            waiting.append(data)
            self._transmit(self._acknowledged + len(waiting), data)
        if waiting and not self._ended:
            self._resending.set_if_idle(RESEND_SECONDS)
        elif self._sent_all:
            self.abort()

    def _resend(self) -> None:
        self._resends += 1
        if self._resends > RESENDS:
            self.abort()
            return
        self._resending.set(RESEND_SECONDS * 2**self._resends)
        for number, data in enumerate(self._unacknowledged, self._acknowledged + 1):
            self._transmit(number, data)

    def _transmit(self, number: int, data: bytes) -> None:
        self._acking.cancel()
        self._read_acknowledged = self._read
        self._send(number, self._read, data)
