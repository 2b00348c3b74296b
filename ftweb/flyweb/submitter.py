"""Sends HTTP requests through the log, like the requests of any client.

The hosting tab is its own client: it opens sessions and sends itself ``forward`` frames. So there
is only one way to use the head state, the log and the replies.

- Requests without a key share one session, which this node opens on first use. Their replies need
  not outlive this host.
- A request with an ``Idempotency-Key`` has its own session, named after the key and its visitor
  (:mod:`ftweb.flyweb.visitors`). Its reply stays in the log, where any later host finds it.
- When this node stops hosting, requests that were not applied fail with
  :class:`HostingEndedError`, though they may still take effect. With a key the client can ask the
  next host; without one nobody can tell.
"""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any, Final

from ftweb.app import Effect, Replied
from ftweb.app.api.server import HTTP_CLIENT
from ftweb.app.api.transaction import Transaction
from ftweb.app.disk.head import DiskHead
from ftweb.app.host.provenance import HTTP_DEVICE
from ftweb.app.machine.ancestry import Ancestry
from ftweb.limits import HTTP_KEYS_PER_HOUR, ID_CHARS
from ftweb.protocol.frames import Forward, RequestId, Source
from ftweb.replica.replica import Replica

KEYED_CLIENT: Final = f"{HTTP_CLIENT}key-"


class HostingEndedError(Exception):
    """This node no longer hosts; the request may or may not have been carried out."""


class TooManyKeysError(Exception):
    """The hourly limit on new keys is reached. Each key takes up a session."""


@dataclass(frozen=True, kw_only=True, slots=True)
class Ticket:
    """Lets a request take turns at one host."""

    epoch: int
    term: int
    keyed: str | None
    """The client id that is named after the request's key."""


class Submitter:
    """Sends requests to the host in this same tab."""

    def __init__(self, replica: Replica) -> None:
        self._replica = replica
        self._shared = f"{HTTP_CLIENT}{replica.node_id}"
        self._serial = 0
        self._acknowledged = 0
        """All serials up to this one are answered."""
        self._answered: set[int] = set()
        self._openings: dict[str, list[asyncio.Future[int]]] = {}
        self._requests: dict[tuple[str, int], list[asyncio.Future[Replied]]] = {}
        self._on_reply: Callable[[object], None] = lambda _: None
        """Acknowledges the latest serial."""
        self._readers: list[tuple[int, asyncio.Future[None]]] = []
        self._keys: deque[float] = deque()

    @property
    def is_hosting(self) -> bool:
        """Whether this tab is the host."""
        return self._replica.status.hosting

    @property
    def other_leader(self) -> str | None:
        """The node that this one follows, if any."""
        leader = self._replica.status.leader_id
        return None if leader == self._replica.node_id else leader

    def has_hosted(self, node: str) -> bool:
        """Return whether a node has run a view, a timer or a thread's turn.

        Its session shows that. Leading alone does not, since a bridge leads until a host is ready.
        """
        return self._replica.machine.session_of(f"{HTTP_CLIENT}{node}") is not None

    @property
    def app_versions(self) -> str:
        """The versions of the app that the data has been migrated for."""
        return self._replica.machine.disk.prepared_for

    @property
    def is_provisional(self) -> bool:
        """Whether what this tab commits may have to be replayed."""
        return self._replica.machine.lineage.provisional

    def read_ancestry(self) -> Ancestry:
        """Return which writes the committed databases contain."""
        return self._replica.machine.ancestry

    @property
    def disk(self) -> DiskHead | None:
        """The host's databases and files, if the app has any."""
        return self._replica.runner.disk

    async def wait_for_commit(self, head: DiskHead, revision: int) -> None:
        """Wait until what was read from a head is committed.

        Raises:
            HostingEndedError: it may never be.
        """
        if head is not self.disk:
            raise HostingEndedError
        if self._replica.machine.disk.revision < revision:
            self._readers.append((revision, done := asyncio.get_running_loop().create_future()))
            await done

    # --- events from the replica --------------------------------------------------------------

    def on_applied(self, effects: Iterable[Effect]) -> None:
        """Wake the tasks that wait for the effects of an applied entry."""
        if self._readers:
            self._wake_readers()
        if not (self._openings or self._requests):
            return
        for effect in effects:
            if isinstance(effect, Replied):
                for reply in self._requests.pop((effect.client_id, effect.serial), ()):
                    if not reply.done():
                        reply.set_result(effect)
        # Look sessions up, since one that a replayed request adopts has no SessionOpened effect.
        for client_id in list(self._openings):
            if (opened := self._replica.machine.session_of(client_id)) is not None:
                for opening in self._openings.pop(client_id):
                    if not opening.done():
                        opening.set_result(opened.session)

    def _wake_readers(self) -> None:
        if not self._replica.runner.leads:
            return  # the entry may be another host's
        reached = self._replica.machine.disk.revision
        for revision, done in self._readers:
            if revision <= reached and not done.done():
                done.set_result(None)
        self._readers = [one for one in self._readers if not one[1].done()]

    def on_hosting_changed(self, hosting: bool) -> None:
        """Fail all waiting requests if this node no longer hosts."""
        if hosting:
            return
        waiting: list[asyncio.Future[Any]] = [done for _, done in self._readers]
        self._readers.clear()
        for openings in self._openings.values():
            waiting += openings
        for requests in self._requests.values():
            waiting += requests
        self._openings.clear()
        self._requests.clear()
        for future in waiting:
            if not future.done():
                future.set_exception(HostingEndedError())

    # --- submitting ---------------------------------------------------------------------------

    async def open(self, key: str | None) -> Ticket:
        """Open the sessions that a request needs in order to take turns.

        Args:
            key: the digest of its key, with its visitor's suffix, if it has one.

        Raises:
            HostingEndedError: this node no longer hosts.
            TooManyKeysError: the hourly limit is reached.
        """
        status = self._replica.status
        client_id = None if key is None else f"{KEYED_CLIENT}{key}"
        if client_id is not None:
            if self._replica.machine.session_of(client_id) is None:
                self._count_key()
            await self._open(client_id)
        await self._open(self._shared)
        if (current := f"{HTTP_CLIENT}{self._replica.node_id}") != self._shared:
            await self._open(current)  # the node was renamed, and has_hosted looks for this
        return Ticket(epoch=status.epoch, term=status.term, keyed=client_id)

    def known_reply(self, ticket: Ticket) -> Replied | None:
        """The reply in the log to an earlier request with the same key."""
        machine = self._replica.machine
        if ticket.keyed is None or (opened := machine.session_of(ticket.keyed)) is None:
            return None
        return machine.reply_for(ticket.keyed, opened.session, 1)

    def list_replies(self, key_digest: str) -> dict[str, Replied]:
        """Return all visitors' replies for a key, each by the ``key`` that :meth:`open` takes."""
        machine, replies = self._replica.machine, {}
        for client_id in machine.sessions.list_clients(f"{KEYED_CLIENT}{key_digest}"):
            session = machine.sessions.number_of(client_id)
            if session is not None and (reply := machine.reply_for(client_id, session, 1)):
                replies[client_id.removeprefix(KEYED_CLIENT)] = reply
        return replies

    def take_turn(self, ticket: Ticket) -> tuple[RequestId, Transaction, asyncio.Future[Replied]]:
        """Begin a request at once. The host then calls the server's ``http_handler`` for it.

        Returns:
            Its id, its transaction, and its reply once that is committed.

        Raises:
            HostingEndedError: the host that issued the ticket is gone, or is not free.
        """
        status, client_id = self._replica.status, ticket.keyed or self._shared
        opened = self._replica.machine.session_of(client_id)
        same_host = (status.epoch, status.term) == (ticket.epoch, ticket.term)
        if opened is None or not same_host or self.known_reply(ticket):
            raise HostingEndedError
        serial, done = (1, 0) if ticket.keyed else (self._serial + 1, self._acknowledged)
        forward = self._forward(client_id, session=opened.session, serial=serial, acknowledged=done)
        if (transaction := self._replica.runner.cut_in(forward)) is None:
            raise HostingEndedError
        reply: asyncio.Future[Replied] = asyncio.get_running_loop().create_future()
        self._requests.setdefault((client_id, serial), []).append(reply)
        if not ticket.keyed:
            self._serial = serial
            self._on_reply = lambda _: self._acknowledge(serial)
            reply.add_done_callback(self._on_reply)
        named = RequestId(client_id=client_id, session=opened.session, serial=serial)
        return named, transaction, reply

    def give_back(self, turn: RequestId, reason: BaseException) -> None:
        """Withdraw the open turn, which will not be logged. Its reply raises ``reason``."""
        for reply in self._requests.pop((turn.client_id, turn.serial), ()):
            if reply.remove_done_callback(self._on_reply):
                self._serial -= 1
            if not reply.done():
                reply.set_exception(reason)

    def wait_in_line(self, permit: asyncio.Future[None], *, queued: bool) -> bool:
        """Queue ``permit``, unless a turn could be taken now. Return whether it was queued."""
        if waits := self._replica.runner.is_in_the_way(queued=queued):
            self._replica.runner.queue(permit)
        return waits

    @contextmanager
    def watch_route(self, route: str) -> Iterator[None]:
        """Have the watchdog end this tab's Python, and name the route, if the block hangs.

        ``route`` begins with ``HTTP_ROUTE`` or ``HTTP_VIEW``, which decides how long it may take.
        """
        self._replica.listener.handler_begins(self._forward(route[:ID_CHARS]))
        try:
            yield
        finally:
            self._replica.listener.handler_ended()

    def _acknowledge(self, serial: int) -> None:
        self._answered.add(serial)
        while self._acknowledged + 1 in self._answered:
            self._acknowledged += 1
            self._answered.discard(self._acknowledged)

    def _count_key(self) -> None:
        now = self._replica.clock.monotonic() / 1000
        while self._keys and self._keys[0] < now - 3600:
            self._keys.popleft()
        if len(self._keys) >= HTTP_KEYS_PER_HOUR:
            raise TooManyKeysError
        self._keys.append(now)

    async def _open(self, client_id: str) -> None:
        if not self.is_hosting:
            raise HostingEndedError
        if self._replica.machine.session_of(client_id) is None:
            future: asyncio.Future[int] = asyncio.get_running_loop().create_future()
            self._openings.setdefault(client_id, []).append(future)
            self._replica.receive(self._forward(client_id))
            await future

    def _forward(self, client_id: str, **fields: Any) -> Forward:
        status = self._replica.status
        source = Source(client_id=client_id, device_id=HTTP_DEVICE)
        return Forward(epoch=status.epoch, term=status.term, source=source, **fields)
