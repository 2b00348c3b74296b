"""The interface to which a relay writes: a bridge's WebSocket, a tab's data channel, or a simulated
socket.

A wire never waits. Data that the network does not take at once stays in the wire's buffer.
:attr:`Wire.backlog` says how full it is, and the caller sets the limit.
"""

from __future__ import annotations

from typing import Protocol


class Prepared:
    """A frame's text, to be written to any number of wires.

    Attributes:
        text: the frame, encoded.
        framed: a cache for wires that wrap the text, so that they do so only once.
    """

    __slots__ = ("framed", "text")

    def __init__(self, text: str) -> None:
        self.text = text
        self.framed: bytes | None = None

    def __len__(self) -> int:
        """The size in characters, which limits are checked against."""
        return len(self.text)


class Wire(Protocol):
    """The sending side of one link."""

    @property
    def backlog(self) -> int:
        """Bytes written but not yet taken by the network."""

    @property
    def closing(self) -> bool:
        """Nothing more can be sent."""

    def write(self, prepared: Prepared) -> None:
        """Queue a frame. Never blocks; dropped when the wire is closing."""

    def close(self, code: int, reason: str = "") -> None:
        """Start closing. A peer that does not answer is cut off."""
