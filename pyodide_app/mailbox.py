"""Passes messages between a running node and its worker, and wakes the scheduler."""

from __future__ import annotations

import asyncio
import math
from collections.abc import Callable
from functools import partial
from typing import Any, Final

import js
from pyodide.ffi import create_proxy
from pyodide.webloop import scheduleCallback

from ftweb.tab import messages
from pyodide_app.scheduler import Scheduler

LONGEST_MS: Final = 2**31 - 1
"""A browser fires a longer timer at once."""


class Mailbox:
    """Takes over the scheduling of the running loop, for the rest of the worker's life.

    Args:
        post: posts a message to the net worker, as JSON text.
    """

    def __init__(self, post: Callable[[str], None]) -> None:
        self._post = post
        self._ended = False
        self._loop: Any = asyncio.get_running_loop()
        self._scheduler = Scheduler(self._loop, wake=self._wake, after_each=self._tell_end)
        self._run = create_proxy(partial(self._enter, self._scheduler.run))
        self._ring = create_proxy(partial(self._enter, self._scheduler.ring))
        self._timer: Any = None

    def receiver(self, receive: Callable[[str], None]) -> Callable[[str], None]:
        """Wrap ``receive`` so that the worker can call it from JavaScript."""
        return partial(self._enter, self._scheduler.deliver, receive)

    def tell(self, message: messages.Outgoing) -> None:
        """Post a message. In a batch, a handler's ``begin`` implies the previous ``end``."""
        if type(message) is messages.End:
            self._ended = True
            return
        if type(message) is messages.Begin:
            self._ended = False
        self._post(messages.encode(message))

    def _tell_end(self) -> None:
        if self._ended:
            self._ended = False
            self._post(messages.encode(messages.End()))

    def _enter(self, function: Callable[..., None], *args: Any) -> None:
        # Python keeps both for each thread state, and Pyodide has several of those.
        self._loop._install_running_loop()
        self._loop._install_asyncgen_hooks()
        function(*args)

    def _wake(self, seconds: float) -> None:
        if not seconds:
            scheduleCallback(self._run, 0)
            return
        js.clearTimeout(self._timer)
        self._timer = js.setTimeout(self._ring, min(math.ceil(seconds * 1000), LONGEST_MS))
