"""Settles the disputes of active replication at a bridge (:mod:`ftweb.replica.checker`).

Pages get only what the bridge's replica has applied, and that takes only entries that it has run
itself. So its log is the truth, whatever the tabs say: one phone can pose as a majority of them.

1. The bridge ends every dispute in the same way: it begins a new epoch from its own log. That
   deposes the host, and undoes any configuration or snapshot that it gave to others. Requests that
   only tabs have are run again (:mod:`ftweb.rejoin.recall`).
2. The device that disagreed cannot be a member for BENCH_SECONDS, unless there is no other tab. It
   is not blamed if the handler also differs between two runs on the laptop.
3. Such a request or job ends with ``not_repeatable``, and so does any that is disputed twice. It
   would depose one host after another.
4. The relay does nothing on a tab's word alone. It answers nothing early, never adopts the tabs'
   epoch, and reruns even the requests that tabs say were refused.
"""

from __future__ import annotations

import asyncio
import logging
from collections import deque
from typing import Final

from ftweb.alarm import Alarm
from ftweb.app import commands
from ftweb.errors import CODES
from ftweb.limits import BENCH_SECONDS, REQUESTS_TRACKED
from ftweb.protocol.frames import Failure
from ftweb.rejoin.life import EpochLife
from ftweb.relay.connection import Registry
from ftweb.relay.directory import NodeDirectory
from ftweb.relay.inflight import InFlight, Key
from ftweb.replica.checker import Arbiter, DisputeError
from ftweb.replica.replica import Replica

_log = logging.getLogger(__name__)

NOT_REPEATABLE: Final = Failure(code="not_repeatable", message=CODES["not_repeatable"])

OBJECTION_SECONDS: Final = 0.5
"""How long an objection waits: the bridge may yet refuse the same entry, and blame the host."""

_OBJECTION: Final = DisputeError("it refuses the host's entries")


class Disputes(Arbiter):
    """Settles disputes by overruling the epoch."""

    def __init__(
        self,
        *,
        replica: Replica,
        registry: Registry,
        directory: NodeDirectory,
        inflight: InFlight,
        loop: asyncio.AbstractEventLoop,
        life: EpochLife,
    ) -> None:
        self._replica = replica
        self._registry = registry
        self._directory = directory
        self._inflight = inflight
        self._loop = loop
        self._life = life
        self._disputed: deque[Key] = deque(maxlen=REQUESTS_TRACKED)
        self._alarm = Alarm(loop, self._settle)
        self._next: tuple[int, str, DisputeError]
        """The epoch, node and cause of the dispute that the alarm will settle."""

    def close(self) -> None:
        """Stop the timer."""
        self._alarm.cancel()

    def has_ordered(self, command: commands.Request | commands.Run) -> bool:
        if isinstance(command, commands.Run):
            return command.error == self._replica.runner.given_up.get(command.id)
        return command.error == self._inflight.refusal(_key(command))

    def dispute(self, node_id: str, error: DisputeError) -> None:
        self._plan(0.0, node_id, error)  # not in the middle of the replica's turn

    def objection(self, node_id: str) -> None:
        """Handle the objection of a tab that has refused an entry, and so cannot stay in this
        epoch."""
        if node_id in self._replica.node.configuration.members:
            self._plan(OBJECTION_SECONDS, node_id, _OBJECTION)

    def _plan(self, seconds: float, node_id: str, error: DisputeError) -> None:
        if not self._alarm.is_set or self._loop.time() + seconds < self._alarm.due:
            self._next = self._replica.epoch, node_id, error
            self._alarm.set(seconds)

    def _settle(self) -> None:
        epoch, node_id, error = self._next
        if epoch != self._replica.epoch:
            return
        checker = self._replica.checker
        assert checker is not None
        if not (error.is_apps_fault or (error is _OBJECTION and checker.has_run_unrepeatable())):
            _log.warning("Overruled node %a: %s.", node_id[:8], error)
            if (connection := self._registry.with_node(node_id)) is not None:
                self._directory.ban(connection.device_id, BENCH_SECONDS)
        if error.command is not None:
            command = error.command
            key = (command.id, 0, 0) if isinstance(command, commands.Run) else _key(command)
            if key in self._disputed and not error.is_apps_fault:
                _log.error(
                    "That request is refused: its handler seems not to be repeatable. Use "
                    "server.time() and server.random, and sort sets (docs/reference/strategies.md)."
                )
            if key in self._disputed or error.is_apps_fault:
                if isinstance(command, commands.Run):
                    self._replica.runner.give_up({command.id: NOT_REPEATABLE})
                else:
                    self._inflight.poison(key, NOT_REPEATABLE)
            self._disputed.append(key)
        self._life.overrule()


def _key(command: commands.Request) -> Key:
    return command.client_id, command.session, command.serial
