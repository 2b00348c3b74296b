"""Converts an archived run when it is reopened. No upgrade can, since its file is sealed.

The run is converted where its parts have come, so the class never gets a half-converted one.
"""

from __future__ import annotations

from typing import Final

import runs
import serving
from asking import digest
from initial import server

from migrations import (
    catch_up_upgrade,
    counts_upgrade,
    moderation_upgrade,
    roll_upgrade,
    state_upgrade,
)

SEATS_PER_CHANGE: Final = 300
"""More might not fit into one state change, so a job converts the rest."""


@server.job
def convert_and_reopen(run_id: str, parts: int) -> None:
    """Convert the run whose parts have come, and go on with it. One of today stays as it is."""
    with server.change() as state:
        run = runs.get_sent_run(state, run_id, parts)
        roll = run["names"]
        is_large = roll_upgrade.needs_seats(roll) and len(roll["_of"]) > SEATS_PER_CHANGE
        roll_upgrade.add_seats(roll, run["polls"], SEATS_PER_CHANGE)
        if is_large:  # the points need a change of their own, after the last seats
            server.after(0, convert_and_reopen, run_id=run_id, parts=parts)
            return
        catch_up_upgrade.convert(roll, run["polls"])
        for poll in run["polls"].values():
            moderation_upgrade.convert(poll)
            state_upgrade.note_anonymity(poll)
            digest.add_alias(poll)
        if counts_upgrade.withhold_some_counts(run["polls"]):
            server.after(0, convert_and_reopen, run_id=run_id, parts=parts)
            return
        huge = [key for key, poll in run["polls"].items() if state_upgrade.has_huge_counts(poll)]
    for poll_id in huge:
        path = f"/_reopening/run/polls/{poll_id}"
        server.move(f"{path}/counts", f"{path}/_all")
        with server.change() as state:
            poll = state["_reopening"]["run"]["polls"][poll_id]
            poll["counts"] = {}
            digest.begin(poll)
    serving.reopen_run(run_id, parts)
