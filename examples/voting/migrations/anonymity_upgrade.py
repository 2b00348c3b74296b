"""Unties the anonymous ballots that ftweb 1.4 and earlier have stored by device."""

from __future__ import annotations

import math
from typing import Any

from records.untying import untie_run


def untie_stored_runs(state: Any) -> None:
    """Untie the runs that the state holds, and ask a presenter's page to rewrite the sealed ones.

    The run in progress follows when it ends, as any does.
    """
    for run in state["_paused"].values():
        untie_run(run, math.inf)
    for item in state["_archive"].values():
        if "waiting" in item:
            untie_run(item["waiting"], math.inf)
        elif not item["about"].get("unused"):
            item["about"]["tied"] = True
