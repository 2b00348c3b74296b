"""Decides whether a result that differs is the app's fault, and not the host's.

Each result is judged by itself. So an unrepeatable handler excuses no other request, not even
another one for the same function, and no other job in its entry. Nor does it excuse a forged
signature or a false time.
"""

from __future__ import annotations

from collections.abc import Callable

from ftweb.app import commands
from ftweb.app.host.rerun import Rerun, UnconfirmedResult
from ftweb.audit.repeating.messages import TrialRequest, UnrepeatableHandler, split_steps

type RunTrials = Callable[[TrialRequest], list[UnrepeatableHandler]]


async def find_apps_faults(
    rerun: Rerun, command: commands.Command, finding: UnconfirmedResult, run_trials: RunTrials
) -> list[UnrepeatableHandler]:
    """Return the handlers that account for all that differs in a command. Empty: the host's fault.

    Args:
        rerun: has made the finding, and has not applied the command yet.
    """
    faults: list[UnrepeatableHandler] = []
    for machine, step in split_steps(rerun.machine, command) if finding.own else ():
        index = machine.applied_index + 1
        if faults:
            found = await rerun.with_machine(machine).check(index, step)
        else:  # the runs before the finding's are confirmed
            found = finding if commands.results(step)[0] is finding.command else None
        if found is None:
            continue
        if found.own is None:
            return []
        own = found.own
        asked = TrialRequest(
            snapshot=machine.snapshot(),
            entries=[(index, step)],
            own=commands.Runs(at=step.at, runs=[own]) if isinstance(own, commands.Run) else own,
        )
        if not (handlers := run_trials(asked)):
            return []
        faults += handlers
    return faults
