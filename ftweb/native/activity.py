"""Shows a bridge what its native host is running, in a file that both map into memory.

A message for each handler would wake the bridge, and cost more than many a handler. And no thread
of the child could report a hang in compiled code, which keeps all others from running.
"""

from __future__ import annotations

import mmap
import struct
from pathlib import Path
from typing import Final, NamedTuple

import msgspec

from ftweb.tab import messages

_BYTES: Final = 4096

_HEAD: Final = struct.Struct("=QQQ")
"""The counts of steps and of views, and the length of the handler's description that follows."""

type Handler = messages.HandlerBegan | messages.HandlersBegan

_HANDLER: Final[msgspec.json.Decoder[Handler]] = msgspec.json.Decoder(Handler.__value__)


class Activity(NamedTuple):
    """What a native host is doing.

    Attributes:
        steps: grows as long as it does not hang.
        views: how many views it has begun.
        handler: the one that runs, if any.
    """

    steps: int
    views: int
    handler: Handler | None


class ActivityFile:
    """One process's map of the file. The bridge creates it, and only the child writes to it."""

    def __init__(self, path: Path, *, creates: bool = False) -> None:
        if creates:
            path.write_bytes(bytes(_BYTES))
        with path.open("r+b") as file:
            self._memory = mmap.mmap(file.fileno(), _BYTES)
        self._steps = self._views = self._length = 0

    def begin(self, handler: Handler) -> None:
        """Record that a handler starts."""
        text = msgspec.json.encode(handler)
        self._length = len(text)
        self._memory[_HEAD.size : _HEAD.size + len(text)] = text
        self._views += type(handler) is messages.HandlerBegan and handler.view_ms > 0
        self.note_step()

    def end(self) -> None:
        """Record that the handler has returned."""
        self._length = 0
        self.note_step()

    def note_step(self) -> None:
        """Record that the event loop runs."""
        self._steps += 1
        _HEAD.pack_into(self._memory, 0, self._steps, self._views, self._length)

    def read(self) -> Activity:
        """Return the latest record."""
        steps, views, length = _HEAD.unpack_from(self._memory)
        try:
            handler = _HANDLER.decode(self._memory[_HEAD.size : _HEAD.size + length])
        except ValueError:  # none runs, or the next one is just being recorded
            handler = None
        return Activity(steps, views, handler)

    def close(self) -> None:
        self._memory.close()
