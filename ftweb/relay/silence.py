"""Notices members that have gone silent. A locked phone keeps its socket open for a long time.

Only time in which this process ran counts. After a stall, as on a sleeping laptop or a slow disk,
there are frames left to read, so the wait starts again.
"""

from __future__ import annotations

from typing import Final

from ftweb.limits import QUIET_VOTER_SECONDS, SILENT_VOTER_SECONDS

CHECK_SECONDS: Final = 0.1
"""How often :meth:`Silence.check` is to be called."""

STALL_SECONDS: Final = QUIET_VOTER_SECONDS + CHECK_SECONDS
"""A longer gap between two checks is a stall."""


class Silence:
    """The members that have not been heard, as of the last check."""

    def __init__(self) -> None:
        self.quiet: frozenset[str] = frozenset()
        """For QUIET_VOTER_SECONDS."""
        self.silent: frozenset[str] = frozenset()
        """For SILENT_VOTER_SECONDS."""
        self._heard: dict[str, float] = {}
        self._checked = 0.0

    def longer_than(self, seconds: float) -> frozenset[str]:
        return frozenset(
            one for one, heard in self._heard.items() if self._checked - heard > seconds
        )

    def check(self, members: dict[str, float | None], now: float) -> None:
        """Update the sets. ``members`` says when each was last heard; None if it has no socket."""
        stalled = now - self._checked > STALL_SECONDS
        before, self._checked = self._heard, now
        self._heard = {
            member: max(heard or 0.0, before.get(member, now)) for member, heard in members.items()
        }
        if stalled:  # those that were silent before it stay so until they are heard
            self._heard.update({member: now for member in members if member not in self.silent})
        self.quiet = self.longer_than(QUIET_VOTER_SECONDS)
        self.silent = self.longer_than(SILENT_VOTER_SECONDS)
