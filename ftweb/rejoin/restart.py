"""Lets a restarted bridge check whether the group has continued without it.

Without a bridge the tabs continue among themselves. The bridge's storage lacks what they
acknowledged meanwhile, so a new epoch would compete with theirs. Rules:

1. If the saved configuration has other voters, the bridge does not begin an epoch at first. It
   continues with its replica as a new node, which is in no configuration yet: it has part of that
   epoch's log, but has not voted in it.
2. Tabs look for bridges at their known addresses. When a host finds this one, upkeep makes it a
   member, and it receives the missing entries like any follower. So the epoch continues.
3. If no host appears within LISTEN_SECONDS, a new epoch begins as usual. A group that cannot reach
   this bridge may still exist. So the epoch is provisional until enough of the old voters have been
   heard (:mod:`ftweb.rejoin.genesis`). If the group appears later, the two epochs meet
   (:mod:`ftweb.rejoin.meeting`).
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable

from ftweb.limits import LISTEN_SECONDS
from ftweb.raft import HardState
from ftweb.rejoin.genesis import last_configurations
from ftweb.replica.storage import Saved, Storage


def may_live_on(saved: Saved | None) -> bool:
    """Whether a group may have continued without the bridge that saved this (rule 1)."""
    if saved is None:
        return False
    return any(len(configuration.voters) > 1 for configuration in last_configurations(saved))


def take_up(storage: Storage, saved: Saved) -> None:
    """Keep the log for a new node, which has voted for nobody."""
    term = saved.hard_state.term if saved.hard_state is not None else 0
    storage.save(Saved(epoch=saved.epoch, hard_state=HardState(term=term, vote=None)))


class Returning:
    """Calls ``begin`` to start a new epoch unless a host appears within ``seconds`` (rule 3)."""

    def __init__(
        self,
        *,
        loop: asyncio.AbstractEventLoop,
        begin: Callable[[], None],
        seconds: float = LISTEN_SECONDS,
    ) -> None:
        self._begin = begin
        self._timer: asyncio.TimerHandle | None = loop.call_later(seconds, self._give_up)

    @property
    def listening(self) -> bool:
        """Whether the bridge is still waiting for a host."""
        return self._timer is not None

    def hosted(self) -> None:
        """Report that a host is reachable (rule 2)."""
        self.close()

    def close(self) -> None:
        """Stop waiting."""
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None

    def _give_up(self) -> None:
        self._timer = None
        self._begin()
