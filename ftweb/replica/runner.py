"""Runs the app's handlers while a replica leads, and proposes their results.

Hosting begins once the leader's whole log is applied. Requests run one at a time, and wait during
a hand-over. With many bridges they run in rounds, so that they share their messages.
"""

from __future__ import annotations

import math
from collections import deque
from dataclasses import dataclass
from typing import Final

from ftweb.app import Host, Machine, Server, commands
from ftweb.errors import NotLeaderError
from ftweb.limits import CONNECTIONS, FEW_BRIDGES, ROUND_MS_PER_BRIDGE
from ftweb.protocol import frames
from ftweb.raft import Entry, Node, Role
from ftweb.replica.interface import Clock, Listener, Wakeups

WAITING_REQUESTS: Final = 4 * CONNECTIONS
"""Length of the request queue, or one per session if that is more. Further requests are dropped,
and their clients retry."""


@dataclass(slots=True)
class _Term:
    """One period of hosting."""

    host: Host
    node: Node
    epoch: int
    computed: commands.Command | None = None
    """The result of a handler that has run, while a hand-over holds it up."""


class RequestRunner:
    """``server`` is the app; None on a bridge, which never hosts.

    Attributes:
        round_due: when the next round begins, in monotonic milliseconds.
    """

    def __init__(
        self, server: Server | None, clock: Clock, listener: Listener, wakeups: Wakeups
    ) -> None:
        self.server = server
        self._clock = clock
        self._listener = listener
        self._wakeups = wakeups
        self._term: _Term | None = None
        self._requests: deque[frames.Forward] = deque()
        self._round_at = -math.inf
        self.round_due = math.inf

    @property
    def hosting(self) -> bool:
        return self._term is not None

    @property
    def idle_host(self) -> Host | None:
        """The host, if a command from it could be proposed at once."""
        term = self._term
        return term.host if term and term.computed is None and not term.node.transferring else None

    def reload_app(self, server: Server) -> None:
        """Run another version of the app from the next request on."""
        self.server = server
        if self._term is not None:
            self._term.host.reload_app(server)

    def review(self, node: Node, machine: Machine, epoch: int) -> None:
        """Begin or stop hosting, as the node's role requires."""
        if self.server is None:
            return
        if node.role is not Role.LEADER:
            self.stop()
        elif self._term is None and has_applied_own_term(node):
            host = Host(
                self.server,
                machine,
                clock=self._clock.wall,
                chance=self._clock.jitter,
                on_begin=self._listener.handler_begins,
                on_end=self._listener.handler_ended,
            )
            self._term = _Term(host, node, epoch)
            self._wakeups.need_serving()

    def stop(self) -> None:
        """Stop hosting, and drop the waiting requests."""
        self._term = None
        self._requests.clear()
        self._wakeups.need_serving()

    def applied(self, entry: Entry) -> None:
        """The state machine has applied a command."""
        if self._term is not None:
            self._term.host.applied(entry.index, entry.data)

    def add(self, forward: frames.Forward, *, sessions: int, bridges: int) -> None:
        """Queue a request, in a group with so many sessions and bridges."""
        if len(self._requests) >= max(WAITING_REQUESTS, sessions):
            return
        self._requests.append(forward)
        if bridges > FEW_BRIDGES:
            self.round_due = self._round_at + bridges * ROUND_MS_PER_BRIDGE
        else:
            self._wakeups.need_serving()

    def tick(self, now: float) -> None:
        """Begin a round if one is due."""
        if now >= self.round_due:
            self._round_at, self.round_due = now, math.inf
            self._wakeups.need_serving()

    async def serve_one(self) -> bool:
        """Handle the next queued request. Calls must not overlap.

        Suspends only where an asynchronous handler does.

        Returns:
            False if there is nothing to serve until the next wake-up.
        """
        term = self._term
        if term is None or term.node.transferring or (term.computed is None and not self._requests):
            return False
        if term.computed is None:
            forward = self._requests.popleft()
            if (forward.epoch, forward.term) != (term.epoch, term.node.term):
                return True  # meant for another host; its client will retry
            term.computed = await term.host.run(forward)
            if self._term is not term:
                return True  # no longer the host, so discard the result
            if (waited := term.host.next(forward)) is not None:
                self._requests.appendleft(waited)
            if term.computed is None or term.node.transferring:
                return True
        command, term.computed = term.computed, None
        try:
            term.node.propose(command, self._clock.monotonic())
        except NotLeaderError:
            self.stop()
        self._wakeups.need_turn()
        return True


def has_applied_own_term(node: Node) -> bool:
    """Whether a leader has applied an entry of its own term, so that nothing older is pending."""
    return node.term_start is not None and node.applied_index >= node.term_start
