"""The real :class:`~ftweb.bridge.maintenance.site_editor.SiteEditor`, in virtual time."""

from __future__ import annotations

import types
from collections.abc import Callable, Coroutine, Generator
from typing import Any

from ftweb.bridge.maintenance.site_editor import SiteEditor
from ftweb.simulation.world.world import Process


@types.coroutine
def _yield_seconds(seconds: float) -> Generator[float]:
    yield seconds


class SimulatedEditor(SiteEditor):
    """Waits by yielding its seconds to :class:`Tasks`."""

    thread_seconds = 0.0

    async def _sleep(self, seconds: float) -> None:
        await _yield_seconds(seconds)

    async def _run_in_thread[R](self, function: Callable[[], R]) -> R:
        await self._sleep(self.thread_seconds)
        return function()


class Tasks:
    """Runs the coroutines of a :class:`SimulatedEditor`."""

    def __init__(self) -> None:
        self._running: list[Coroutine[float, None, Any]] = []

    def spawn(self, process: Process, coroutine: Coroutine[float, None, Any]) -> None:
        """Run a coroutine in a process."""

        def step() -> None:
            try:
                process.call_later(coroutine.send(None), step)
            except StopIteration:
                return

        self._running.append(coroutine)
        process.call_soon(step)

    def close(self) -> None:
        """End all coroutines, since their process has ended."""
        while self._running:
            self._running.pop().close()
