"""Takes from phones the hidden counts and the leaders, which ftweb 1.4 and earlier sent them."""

from __future__ import annotations

from typing import Any, Final

import msgspec
import scores
from asking import digest

from migrations import state_upgrade

BYTES_PER_CHANGE: Final = 16 * 1024
"""One more poll, and a reopened run's other conversions, still fit into a state change."""
OPERATION_BYTES: Final = 300


def withhold_stored_counts(state: Any) -> None:
    """Convert the run in progress and the paused ones."""
    for run in (state, *state["_paused"].values()):
        for poll in run["polls"].values():
            digest.renew(poll)
    points = state["lessons"][state["lesson"]]["scores"]
    scores.put_leaders(points, points["leaders"])


def withhold_some_counts(polls: Any) -> bool:
    """Convert as many of an archived run's polls as fit into a change. Return if it is full."""
    room = BYTES_PER_CHANGE
    for poll in polls.values():
        is_converted = digest.is_on_phones(poll) or "_all" in poll or "_counts" in poll
        if is_converted or state_upgrade.has_huge_counts(poll):
            continue
        room -= len(msgspec.json.encode(poll["counts"].copy())) + OPERATION_BYTES
        digest.renew(poll)
        if room < 0:
            return True
    return False
