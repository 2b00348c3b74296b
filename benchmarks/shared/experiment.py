"""Runs an experiment's scenes so that one failure does not stop the rest."""

from __future__ import annotations

import asyncio
import contextlib
import time
import traceback
from collections.abc import AsyncIterator

from shared.figures import Measurements
from shared.results import finish, machine, say


class Experiment:
    """What has been measured, and what went wrong."""

    def __init__(self, name: str) -> None:
        self.figures = Measurements()
        self.problems: list[str] = []
        self._about = {"benchmark": name, "machine": machine()}

    @contextlib.asynccontextmanager
    async def scene(self, name: str, seconds: float = 70) -> AsyncIterator[None]:
        """An error in the block is noted as a problem, and so is a block that takes too long."""
        begin = time.perf_counter()
        try:
            async with asyncio.timeout(seconds):
                yield
        except Exception as error:
            traceback.print_exc()
            self.problems.append(f"{name}: {error!r}")
        say(f"{name} took {time.perf_counter() - begin:.0f} s")

    def finish(self, **more: object) -> None:
        """Print the result and end."""
        result = {**self._about, **more, "figures": self.figures, "problems": self.problems}
        finish(result, ok=not self.problems)
