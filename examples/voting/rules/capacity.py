"""Says whether the state has room for more. ``limits.py`` has the numbers.

Two limits apply. The *runs* in progress and paused have a small one, since the phones load what is
public of them. The whole state has a large one, for the lessons of years, which only presenters and
standbys load. The teacher is refused before either is so near that a student would be.
"""

from __future__ import annotations

from typing import Final

import msgspec

from ftweb import Server
from rules.limits import RUNS_BYTES, SPARE_BYTES

PAUSED_MARGIN_BYTES: Final = 512 * 1024
"""Paused runs are archived this far before the state's limit, before a question is refused."""
CROWDED_BYTES: Final = 3 * 1024 * 1024
"""They are also archived beyond this size of all runs, since every standby has to load them."""


def has_room(server: Server, size: int = 0) -> bool:
    """Return whether the teacher may add so many bytes to the run in progress."""
    return _measure_runs(server) + size <= RUNS_BYTES and server.has_room(SPARE_BYTES + size)


def is_crowded(server: Server) -> bool:
    """Return whether a paused run should be archived, to make room for the one in progress."""
    if _measure_runs(server) > min(CROWDED_BYTES, RUNS_BYTES - PAUSED_MARGIN_BYTES):
        return True
    wanted = SPARE_BYTES + PAUSED_MARGIN_BYTES
    return not (server.has_room(wanted) or server.has_room(wanted - _measure_leaving(server)))


def _measure_runs(server: Server) -> int:
    return server.state_bytes("polls") + server.state_bytes("_paused")


def _measure_leaving(server: Server) -> int:
    """Return the bytes of the archived runs that no bridge has saved yet."""
    with server.change() as state:
        leaving = [item.copy() for item in state["_archive"].values() if "waiting" in item]
    return len(msgspec.json.encode(leaving))
