"""Carries the messages of a socket for HTTP between two bridges, inside ``link_http`` frames.

Links may lose frames when their path changes, and consensus shares them. So:

- Frames are numbered. A gap ends the tunnel, as the loss of a socket would.
- Each end sends at least one numbered frame a second, so a lost last frame is noticed too.
- At most WINDOW_BYTES are unacknowledged, so a download cannot fill a link.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable
from typing import Any, Final

from ftweb.flyweb.streams import Inbox
from ftweb.protocol import frames

PIECE_BYTES: Final = 64 * 1024

WINDOW_BYTES: Final = 8 * PIECE_BYTES

TICK_SECONDS: Final = 1.0
"""How often :meth:`Tunnel.tick` is to be called."""

SILENT_TICKS: Final = 6
"""After so many ticks without a frame, the other end is gone."""


class Tunnel:
    """One end of a tunnel to the tab with the id ``node``.

    Args:
        bridge: this bridge's id.
        name: the tunnel's, chosen by the bridge that opens it.
        send: sends a frame to the other bridge.

    Attributes:
        inbox: the other end's messages, and None after the last.
    """

    def __init__(
        self, *, bridge: str, name: str, node: str, send: Callable[[frames.LinkHttp], object]
    ) -> None:
        self.inbox: Inbox[bytes | None] = Inbox()
        self.is_closed = False
        self._bridge, self._name, self._node, self._send = bridge, name, node, send
        self._waiting: deque[tuple[bytes, bool]] = deque()
        """Pieces, each with whether its message goes on."""
        self._unacknowledged: deque[int] = deque()
        self._bytes_under_way = self._sent = self._seen = self._silent_ticks = 0
        self._partial = bytearray()
        self._is_closing = False

    def write_binary(self, data: bytes) -> None:
        """Queue a message. Never blocks."""
        if not (self.is_closed or self._is_closing):
            for start in range(0, len(data) or 1, PIECE_BYTES):
                end = start + PIECE_BYTES
                self._waiting.append((data[start:end], end < len(data)))
            self._flush()

    def close(self, code: int = 0, reason: str = "") -> None:
        """Close the tunnel once all that is queued has been sent."""
        self._is_closing = True
        self._flush()

    def receive(self, frame: frames.LinkHttp) -> None:
        """Handle a frame from the other end."""
        if frame.closed or frame.n not in (0, self._seen + 1):
            self._end()
            return
        self._silent_ticks = 0
        while self._unacknowledged and self._sent - len(self._unacknowledged) < frame.seen:
            self._bytes_under_way -= self._unacknowledged.popleft()
        if frame.n:
            self._seen = frame.n
            self._partial += frame.data
            if self._partial and not frame.more:
                self.inbox.put(bytes(self._partial))
                self._partial.clear()
        if not self._flush() and frame.data:
            self._send_frame()

    def tick(self) -> None:
        """Show that this end is there, and end the tunnel if the other is not."""
        self._silent_ticks += 1
        if self._silent_ticks > SILENT_TICKS:
            self._end()
        elif not self.is_closed:
            self._send_piece(b"", more=True)  # it may fall between the pieces of a message

    def _flush(self) -> bool:
        """Send what the window allows. Return whether anything was sent."""
        before = self._sent
        while self._waiting and self._bytes_under_way < WINDOW_BYTES and not self.is_closed:
            data, more = self._waiting.popleft()
            self._send_piece(data, more=more)
        if self._is_closing and not self._waiting:
            self._end()
        return self._sent != before

    def _send_piece(self, data: bytes, *, more: bool) -> None:
        self._sent += 1
        self._unacknowledged.append(len(data))
        self._bytes_under_way += len(data)
        self._send_frame(n=self._sent, data=data, more=more)

    def _send_frame(self, **fields: Any) -> None:
        self._send(
            frames.LinkHttp(
                bridge=self._bridge, tunnel=self._name, node=self._node, seen=self._seen, **fields
            )
        )

    def _end(self) -> None:
        if not self.is_closed:
            self.is_closed = True
            self._waiting.clear()
            self._send_frame(closed=True)
            self.inbox.put(None)
