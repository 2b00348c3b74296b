"""A timer that is either set or not, so that its owner keeps no handle."""

from __future__ import annotations

import asyncio
import math
from collections.abc import Callable


class Alarm:
    """Calls ``callback`` once each time that it is set and runs out.

    Attributes:
        due: when it runs out, or last ran out, by the loop's clock.
    """

    __slots__ = ("_callback", "_handle", "_loop", "due")

    def __init__(self, loop: asyncio.AbstractEventLoop, callback: Callable[[], object]) -> None:
        self._loop = loop
        self._callback = callback
        self._handle: asyncio.TimerHandle | None = None
        self.due = math.inf

    @property
    def is_set(self) -> bool:
        """False again by the time the callback runs."""
        return self._handle is not None

    def set(self, seconds: float) -> None:
        """Run out after this time, whatever was set before. A negative time counts as 0."""
        self.cancel()
        seconds = max(0.0, seconds)
        self.due = self._loop.time() + seconds
        self._handle = self._loop.call_later(seconds, self._ring)

    def set_if_idle(self, seconds: float) -> None:
        """The same, unless it is set already."""
        if self._handle is None:
            self.set(seconds)

    def set_by(self, due: float) -> None:
        """Run out at this time of the loop's clock, unless it is set to do so by then."""
        if self._handle is None or due < self.due:
            self.set(due - self._loop.time())
            self.due = due

    def cancel(self) -> None:
        if self._handle is not None:
            self._handle.cancel()
            self._handle = None

    def _ring(self) -> None:
        self._handle = None
        self._callback()
