"""Keeps from the phones what ftweb 1.4 and earlier gave to every standby."""

from __future__ import annotations

from typing import Any

import privacy


def add_private_places(state: Any) -> None:
    """Make all private but the lesson that is running."""
    state[privacy.RULE] = privacy.make_rule(state["lesson"])
    state["lessons"][state["lesson"]].pop("handouts", None)
    if state["polls"] or state["current"]:
        privacy.share_lesson(state)
    elif state["run"]["_name"]:
        privacy.share_handouts(state)
