"""Queues the relays' reports of devices that come and go, until the host logs them.

- Presence is logged in batches, PRESENCE_SECONDS apart at least.
- A request from a device that has not joined waits for the next batch. So ``on_join`` always runs
  first, also for a request that is replayed from another epoch.
- A report that the table already agrees with is dropped, so relays may repeat theirs.
"""

from __future__ import annotations

from ftweb.app.commands import Run
from ftweb.app.machine.agenda import Agenda
from ftweb.limits import PRESENCE_SECONDS, PRESENT, REQUESTS_TRACKED
from ftweb.protocol.frames import Forward, Presence, Source


class Arrivals:
    """One host's pending ``on_join`` and ``on_leave`` runs. ``agenda`` is that of its head."""

    def __init__(self, agenda: Agenda) -> None:
        self._agenda = agenda
        self._runs: dict[str, Run] = {}
        """By device id."""
        self._held: dict[tuple[str, int], Forward] = {}
        self._next_batch = 0

    @property
    def due(self) -> int | None:
        """When the next batch may be logged, if there is one."""
        return self._next_batch if self._runs else None

    def report(self, report: Presence) -> None:
        for device_id in report.gone:
            if device_id in self._agenda.present:
                self._runs.setdefault(device_id, Run(kind="leave", key=device_id))
        for source in report.arrived:
            self._arrive(source)

    def hold_until_joined(self, forward: Forward) -> bool:
        """Hold a request back if its device has yet to join. Return whether it must wait."""
        if not self._arrive(forward.source):
            return False
        if len(self._held) < REQUESTS_TRACKED:  # or its client will retry
            self._held[forward.source.client_id, forward.serial] = forward
        return True

    def _arrive(self, source: Source) -> bool:
        device_id = source.device_id
        if not self._agenda.admits(device_id):
            return False
        if len(self._runs) < PRESENT:
            run = Run(
                kind="join", key=device_id, client_id=source.client_id, presenter=source.presenter
            )
            self._runs.setdefault(device_id, run)
        return True

    def take(self, at: int) -> Run | None:
        """Remove and return the next run of the batch, which ends when there is none."""
        while self._runs:
            run = self._runs.pop(next(iter(self._runs)))
            if not self._runs:
                self._next_batch = at + int(1000 * PRESENCE_SECONDS)
            if self._agenda.allows(run, at):
                return run
        return None

    def release(self) -> list[Forward]:
        """Remove and return the requests that need not wait any more."""
        free = [key for key, one in self._held.items() if one.source.device_id not in self._runs]
        return [self._held.pop(key) for key in free]

    def on_clock_put_back(self) -> None:
        self._next_batch = 0
