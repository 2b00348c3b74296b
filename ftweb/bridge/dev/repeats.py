"""Tries each handler that runs under ``ftweb dev``, and reports those that are not repeatable.

The trials use the app's files as they are then. Only they are compared with each other, so a save
in between does no harm. No device is barred, and no notice covers a page that is being tested.
"""

from __future__ import annotations

import asyncio
from pathlib import Path
from typing import Final

from ftweb.app import Machine
from ftweb.audit.repeating.messages import TrialRequest
from ftweb.bridge.base.repeater import Repeater
from ftweb.bridge.base.unrepeatable import UnrepeatableHandlers
from ftweb.raft import Entry
from ftweb.replica.interface import Witness
from ftweb.replica.replica import Replica

ROUND_SECONDS: Final = 0.5


class RepeatWatch(Witness):
    """Collects what a replica applies, and has it tried in rounds."""

    def __init__(self, app_dir: Path) -> None:
        self._is_on = False
        self._app_dir = app_dir
        self._repeater = Repeater()
        self._lock = asyncio.Lock()
        self._machine = Machine()
        self._found = UnrepeatableHandlers()
        self._snapshot = ""
        self._entries: list[Entry] = []
        self._waiting: list[TrialRequest] = []

    def follow(self, replica: Replica) -> None:
        """Become the witness of a bridge's replica."""
        replica.witness, self._machine = self, replica.machine
        self._end_stretch()

    def switch(self, *, on: bool) -> None:
        """Say whether the present version of the app has its results checked in class."""
        self._is_on = on
        self._end_stretch()

    def on_applied(self, entry: Entry) -> None:
        if self._is_on:
            self._entries.append(entry)

    def on_leaving(self, epoch: int, unapplied: list[Entry]) -> None:
        pass

    def on_restored(self) -> None:
        self._end_stretch()

    def _end_stretch(self) -> None:
        if self._entries and self._is_on:
            entries = [(entry.index, entry.data) for entry in self._entries]
            self._waiting.append(TrialRequest(snapshot=self._snapshot, entries=entries))
        self._snapshot = self._machine.snapshot() if self._is_on and self._machine.guid else ""
        self._entries = []

    def forget_findings(self) -> None:
        """Begin anew, since the app's code has changed."""
        self._found.clear()

    async def list_findings(self) -> list[str]:
        """Try all that has been applied by now. Return the findings about this version."""
        async with self._lock:
            if self._entries:
                self._end_stretch()
            while self._waiting:
                asked = self._waiting.pop(0)
                self._found.add(
                    await asyncio.to_thread(self._repeater.run_trials, self._app_dir, asked)
                )
        return list(map(str, self._found.all.values()))

    async def run(self) -> None:
        """Do rounds until cancelled."""
        try:
            while True:
                await asyncio.sleep(ROUND_SECONDS)
                await asyncio.shield(self.list_findings())
        finally:
            self._waiting.clear()
            self._repeater.kill()
            async with self._lock:
                self._repeater.close()
