"""Runs the app's handlers while a replica leads, and proposes their results.

Hosting begins once the leader's whole log is applied, and its state is copied. Requests run one at
a time, and wait during a hand-over. With many bridges they run in rounds, so that they share their
messages.

Jobs and presence run between requests. A request waits for all that was due when its turn came, and
for nothing later, so a job that schedules itself cannot keep it waiting.

An HTTP route of this tab cannot wait when it first uses the state. So it runs only while the host
is idle, or when its place in the queue has come up, and then cuts in (:mod:`ftweb.flyweb.route`).
"""

from __future__ import annotations

import asyncio
import math
from collections import deque
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from ftweb.app import Host, Machine, Server, commands
from ftweb.app.api.transaction import Transaction
from ftweb.app.disk.head import DiskHead
from ftweb.app.host.state_copy import GradualCopy
from ftweb.app.machine.vault import PresenterKeys
from ftweb.errors import NotLeaderError
from ftweb.limits import CONNECTIONS, FEW_BRIDGES, ROUND_MS_PER_BRIDGE, RUNS_GIVEN_UP
from ftweb.protocol import frames
from ftweb.raft import Entry, Node, Role
from ftweb.replica.interface import Clock, Listener, Wakeups
from ftweb.replica.shared_clock import SharedClock

WAITING_REQUESTS: Final = 4 * CONNECTIONS
"""Length of the request queue, or one per session if that is more. Further requests are dropped,
and their clients retry."""

BUSY_REQUESTS: Final = 8
"""With so many requests waiting, a host is busy until it has caught up."""

NEW_HOST_MS: Final = 5_000
"""How long a host counts as new. In this time clients repeat the previous host's requests, one of
which may have brought that host down."""

GATHER_SECONDS: Final = 0.02
"""While further routes of an app with a database are in line, an entry waits this long for theirs.
Routes give way between steps, so each would otherwise cost a message and a save of its own."""

RECHECK_MS: Final = 1000
"""The longest wait before the runner looks for due jobs again. A job's time is on the wall clock,
which goes on while a sleeping device's timers stand still."""


@dataclass(slots=True)
class _Term:
    """One period of hosting."""

    host: Host
    node: Node
    epoch: int
    since: float
    computed: list[commands.Command] = field(default_factory=list)
    """The results of handlers that have run, while a hand-over holds them up."""
    cutoff: int | None = None
    """When the next request's turn came, by the shared clock."""
    first: frames.Forward | None = None
    """The request that has cut in."""


class RequestRunner:
    """Queues requests, and runs them and the due jobs while this node hosts.

    ``server`` is the app. It is None on a bridge, which never hosts.

    Attributes:
        bundle: the hash of the app's bundle. It hosts no site that was migrated for a later one.
        time: the shared clock.
        given_up: the runs of jobs or presence that have brought a host down, by id, each with the
            error that hosts log instead of running it again.
        is_busy: requests have queued up at a host that is not new.
    """

    def __init__(
        self,
        server: Server | None,
        clock: Clock,
        listener: Listener,
        wakeups: Wakeups,
        keys: PresenterKeys | None = None,
    ) -> None:
        self._keys = keys
        self.server = server
        self.bundle = ""
        self._clock = clock
        self._listener = listener
        self._wakeups = wakeups
        self._term: _Term | None = None
        self._copy: GradualCopy | None = None
        self._requests: deque[frames.Forward | asyncio.Future[None]] = deque()
        self._round_at = -math.inf
        self._round_due = self._runs_due = math.inf
        self.time = SharedClock(clock)
        self.given_up: dict[str, frames.Failure] = {}
        self.is_busy = False
        self._gathering: asyncio.TimerHandle | None = None

    @property
    def next_deadline(self) -> float:
        """When :meth:`tick` has something to do, in monotonic milliseconds."""
        return min(self._round_due, self._runs_due)

    @property
    def hosting(self) -> bool:
        return self._term is not None

    @property
    def is_copying(self) -> bool:
        """Whether hosting waits for further calls of :meth:`review`."""
        return self._copy is not None

    @property
    def leads(self) -> bool:
        """Whether this node hosts and still leads. Unlike :attr:`hosting`, this turns false before
        a deposed host applies anything."""
        return self._term is not None and self._term.node.role is Role.LEADER

    @property
    def disk(self) -> DiskHead | None:
        """The host's disk, if the app has a database or a folder."""
        return None if self._term is None else self._term.host.disk

    @property
    def idle_host(self) -> Host | None:
        """The host, if a command from it could be proposed at once."""
        term = self._term
        return term.host if term and not (term.computed or term.node.transferring) else None

    def is_in_the_way(self, *, queued: bool) -> bool:
        """Whether other work must run before a route may cut in.

        ``queued`` means that the route's place in the queue has just come up.
        """
        if (term := self._term) is None:
            return False
        if self.idle_host is None or term.host.busy:
            return True
        due = term.host.due
        return not queued and (bool(self._requests) or (due is not None and due <= term.host.now()))

    def queue(self, place: asyncio.Future[None] | frames.Forward) -> None:
        """Append a request to the queue, or a future that holds a place in it.

        The future is completed when its turn comes or hosting stops, and its waiter then runs.
        """
        self._requests.append(place)
        self._wakeups.need_serving()

    def cut_in(self, forward: frames.Forward) -> Transaction | None:
        """Open a request's transaction now, and serve it next. None if the host is not free."""
        if self._term is None or self.is_in_the_way(queued=True):
            return None
        self._term.first = forward
        self._wakeups.need_serving()
        return self._term.host.reserve(forward)

    def reload_app(self, server: Server) -> None:
        """Run another version of the app from the next request on."""
        self.server = server
        if self._term is not None:
            self._term.host.reload_app(server)
            self._wakeups.need_serving()

    def clock_measured(self, ahead: int) -> None:
        """Record how far the page has found the shared clock to be ahead of the device's."""
        before = self.time.for_host()
        self.time.set_offset(ahead)
        if self._term is not None:
            self._term.host.clock_moved(round(self.time.for_host() - before))
            if self._term.host.due is not None:
                self._wakeups.need_serving()

    def give_up(self, runs: Mapping[str, frames.Failure]) -> None:
        """Add runs to :attr:`given_up`, so that they fail without being run."""
        self.given_up = dict([*self.given_up.items(), *runs.items()][-RUNS_GIVEN_UP:])

    def review(self, node: Node, machine: Machine, epoch: int) -> None:
        """Begin or stop hosting, as the node's role requires."""
        if self.server is None:
            return
        if node.role is not Role.LEADER:
            self.stop()
        elif self._term is None and has_applied_own_term(node):
            if node.configuration.site and machine.has_outgrown(self.bundle):
                return  # its bridge has the lead passed on
            if self._copy is None or not self._copy.is_of(machine):
                self._copy = GradualCopy(machine)
            if not self._copy.advance():
                self._wakeups.need_turn()
                return
            copy, self._copy = self._copy, None
            host = Host(
                self.server,
                machine,
                clock=self.time.for_host,
                chance=self._clock.jitter,
                on_begin=self._listener.handler_begins,
                on_end=self._listener.handler_ended,
                on_wait=self._listener.handler_begins,
                on_hashed=self.queue,
                copy=copy,
                keys=self._keys,
            )
            self._term = _Term(host, node, epoch, since=self._clock.monotonic())
            self._wakeups.need_serving()

    def stop(self) -> None:
        """Stop hosting, and drop the waiting requests."""
        if self.disk is not None:
            self.disk.close()
        self._term, self._copy, self.is_busy = None, None, False
        for waiting in self._requests:
            _wake_waiter(waiting)
        self._requests.clear()
        self._wakeups.need_serving()

    def on_applied(self, entry: Entry) -> None:
        """Tell the host of an applied command, and requeue the requests that waited for it."""
        if self._term is not None and (waited := self._term.host.applied(entry.index, entry.data)):
            self._requests.extendleft(reversed(waited))
            self._wakeups.need_serving()
        if self.given_up and type(command := commands.parse(entry.data)) is commands.Runs:
            for run in command.runs:
                self.given_up.pop(run.id, None)

    def add(self, forwards: Sequence[frames.Forward], *, sessions: int, bridges: int) -> None:
        """Queue requests, in a group with so many sessions and bridges."""
        room = max(WAITING_REQUESTS, sessions) - len(self._requests)
        if room <= 0:
            return
        self._requests += forwards[:room]
        if self._term is not None and len(self._requests) >= BUSY_REQUESTS:
            self.is_busy = self._clock.monotonic() - self._term.since >= NEW_HOST_MS
        if bridges > FEW_BRIDGES:
            self._round_due = self._round_at + bridges * ROUND_MS_PER_BRIDGE
        else:
            self._wakeups.need_serving()

    def tick(self, now: float) -> None:
        """Begin a round, or look for jobs, if it is time."""
        if now >= self._round_due:
            self._round_at, self._round_due = now, math.inf
            self._wakeups.need_serving()
        if now >= self._runs_due:
            self._runs_due = math.inf
            self._wakeups.need_serving()

    async def serve_one(self) -> bool:
        """Run what is due, or else handle the next queued request. Calls must not overlap.

        Suspends only where an asynchronous handler does.

        Returns:
            False if there is nothing to serve until the next wake-up.
        """
        term = self._term
        if term is None or term.node.transferring:
            return False
        more = True
        if not term.computed:
            if term.first is not None:
                first, term.first = term.first, None
                command = await term.host.run(first)
                term.computed = [] if command is None else [command]
            elif (until := self._due_until(term)) is not None:
                await self._run_due(term, until)
                more = False  # consensus first: runs may go on for long
            elif self._requests:
                await self._run_request(term)
            else:
                self.is_busy = False
                if self._gathering is not None:
                    self._send_entries()
                return False
        if self._term is term and term.computed and not term.node.transferring:
            self._propose(term)
        return more

    def _due_until(self, term: _Term) -> int | None:
        """Return the time up to which due jobs run before the next request; None if none is due."""
        if (due := term.host.due) is None:
            return None
        now = term.host.now()
        if self._requests and term.cutoff is None:
            term.cutoff = now
        until = now if term.cutoff is None else term.cutoff
        if due <= until:
            return until
        if not self._requests:
            self._look_again(min(due - now, RECHECK_MS))
        return None

    def _look_again(self, milliseconds: float) -> None:
        due = self._clock.monotonic() + milliseconds
        if due < self._runs_due:
            self._runs_due = due
            self._wakeups.need_turn()

    async def _run_due(self, term: _Term, until: int) -> None:
        term.computed = await term.host.run_due(until, self.given_up)
        if self._term is term:
            self._requests.extendleft(reversed(term.host.release_held_requests()))
            self._look_again(0)

    async def _run_request(self, term: _Term) -> None:
        forward, term.cutoff = self._requests.popleft(), None
        if not isinstance(forward, frames.Forward):
            _wake_waiter(forward)
            await asyncio.sleep(0)
            return
        if (forward.epoch, forward.term) != (term.epoch, term.node.term):
            return  # meant for another host; its client will retry
        command = await term.host.run(forward)
        term.computed = [] if command is None else [command]
        if term.host.needs_presenter:
            self._wakeups.need_turn()
        if self._term is term and (waited := term.host.next(forward)) is not None:
            self._requests.appendleft(waited)

    def _propose(self, term: _Term) -> None:
        computed, term.computed = term.computed, []
        try:
            for command in computed:
                for entry in commands.in_pieces(command):
                    term.node.propose(entry, self._clock.monotonic())
        except NotLeaderError:
            self.stop()
        following = self._requests[0] if term.host.disk and self._requests else None
        if not isinstance(following, asyncio.Future):
            self._send_entries()
        elif self._gathering is None:
            self._gathering = following.get_loop().call_later(GATHER_SECONDS, self._send_entries)

    def _send_entries(self) -> None:
        if self._gathering is not None:
            self._gathering.cancel()
            self._gathering = None
        self._wakeups.need_turn()


def _wake_waiter(waiting: frames.Forward | asyncio.Future[None]) -> None:
    if not isinstance(waiting, frames.Forward) and not waiting.done():
        waiting.set_result(None)


def has_applied_own_term(node: Node) -> bool:
    """Whether a leader has applied an entry of its own term, so that nothing older is pending."""
    return node.term_start is not None and node.applied_index >= node.term_start
