"""Keeps the answers of marked self-paced work off the students' phones.

1. A phone that stands by has every ballot, and such work has all questions open for a long time.
   So only the teacher's devices run it, unless she chooses otherwise at its start.
2. The run's roll notes that in ``_own_devices``. The answers are in the state while the run is in
   progress, also after the work has ended, and again when the class goes on with it.
3. ftweb enforces it while the state has ``_ftweb_hosting``. The teacher's switch is apart from it.
4. A stored run with undated ballots does not say whether it was self-paced. If these are marked,
   it counts as such when the class goes on with it.
"""

from __future__ import annotations

from typing import Any

from people.roll import get_roll
from rules.kinds import BY_HAND


def is_marked(poll: Any) -> bool:
    """Return whether a poll's answers can earn marks, as in ``web/model/hosting.ts``."""
    is_written = poll["kind"] in BY_HAND and poll["named"] and poll.get("weight") != 0
    return bool("commitment" in poll or is_written)


def protect_paced_work(state: Any) -> None:
    """Take the phones out if self-paced work has a marked question, unless they are to stay."""
    paced, polls = state["run"].get("paced"), state["polls"]
    if paced is not None and any(is_marked(polls[one]) for one in paced["order"] if one in polls):
        keep_on_own_devices(state)


def keep_on_own_devices(state: Any) -> None:
    """Take the phones out of the run in progress, unless the teacher has let them stay."""
    if "_phones_host" not in state["run"].get("paced", ()):
        get_roll(state)["_own_devices"] = True
        follow_run(state)


def let_phones_host(state: Any) -> None:
    """Let the phones stand by during the self-paced work in progress."""
    state["run"]["paced"]["_phones_host"] = True
    get_roll(state).pop("_own_devices", None)
    follow_run(state)


def follow_run(state: Any) -> None:
    """Restrict hosting if the run in progress needs it, and else end that."""
    if "_own_devices" in get_roll(state):
        restrict(state)
    else:
        state.pop("_ftweb_hosting", None)


def restrict(state: Any) -> None:
    """Restrict hosting until the next :func:`follow_run`."""
    state["_ftweb_hosting"] = "trusted"
