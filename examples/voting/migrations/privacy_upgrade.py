"""Keeps from the phones what ftweb 1.4 and earlier gave to every standby."""

from __future__ import annotations

from typing import Any

import hosting
import privacy


def add_private_places(state: Any) -> None:
    """Make all private but the lesson that is running."""
    state[privacy.RULE] = privacy.make_rule(state["lesson"])
    state["lessons"][state["lesson"]].pop("handouts", None)
    if state["polls"] or state["current"]:
        privacy.share_lesson(state)
    elif state["run"]["_name"]:
        privacy.share_handouts(state)


def protect_stored_work(state: Any) -> None:
    """Keep marked answers on the teacher's devices (``hosting.py``). A page sees to the archive."""
    hosting.protect_paced_work(state)
    for run in state["_paused"].values():
        if any(hosting.is_marked(poll) and poll["_of"] for poll in run["polls"].values()):
            run["names"]["_own_devices"] = True
