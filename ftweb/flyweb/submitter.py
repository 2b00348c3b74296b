"""Sends HTTP requests through the log, like the requests of any client.

The hosting tab is its own client: it opens sessions and sends itself ``forward`` frames. So there
is only one way to use the head state, the log and the replies.

- Requests without a key share one session, which this node opens on first use. Their replies need
  not outlive this host.
- A request with an ``Idempotency-Key`` has its own session, named after the key. Its reply stays
  in the log, where any later host finds it.
- When this node stops hosting, requests that were not applied fail with
  :class:`HostingEndedError`, though they may still take effect. With a key the client can ask the
  next host; without one nobody can tell.
"""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Iterable
from typing import Any

from ftweb.app import Effect, Replied, SessionOpened
from ftweb.app.provenance import HTTP_DEVICE
from ftweb.app.server import HTTP_CLIENT
from ftweb.limits import HTTP_KEYS_PER_HOUR
from ftweb.protocol.frames import Forward, Source
from ftweb.raft.types import Json
from ftweb.replica.replica import Replica


class HostingEndedError(Exception):
    """This node no longer hosts; the request may or may not have been carried out."""


class TooManyKeysError(Exception):
    """The hourly limit on new keys is reached. Each key takes up a session."""


class Submitter:
    """Sends requests to the host in this same tab."""

    def __init__(self, replica: Replica) -> None:
        self._replica = replica
        self._shared = f"{HTTP_CLIENT}{replica.node_id}"
        self._serial = 0
        self._done = 0
        """All serials up to this one are answered."""
        self._answered: set[int] = set()
        self._openings: dict[str, list[asyncio.Future[int]]] = {}
        self._requests: dict[tuple[str, int], list[asyncio.Future[Replied]]] = {}
        self._keys: deque[float] = deque()

    @property
    def is_hosting(self) -> bool:
        """Whether this tab is the host."""
        return self._replica.status.hosting

    # --- events from the replica --------------------------------------------------------------

    def applied(self, effects: Iterable[Effect]) -> None:
        """Wake the tasks that wait for the effects of an applied entry."""
        if not (self._openings or self._requests):
            return
        for effect in effects:
            if isinstance(effect, Replied):
                for reply in self._requests.pop((effect.client_id, effect.serial), ()):
                    if not reply.done():
                        reply.set_result(effect)
            elif isinstance(effect, SessionOpened):
                for opening in self._openings.pop(effect.client_id, ()):
                    if not opening.done():
                        opening.set_result(effect.session)

    def hosting(self, hosting: bool) -> None:
        """Fail all waiting requests if this node no longer hosts."""
        if hosting:
            return
        waiting: list[asyncio.Future[Any]] = []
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

    async def submit(self, payload: Json) -> Replied:
        """Have the host handle a request without a key, and wait until that is committed.

        Raises:
            HostingEndedError: this node no longer hosts.
        """
        session = await self._session(self._shared)
        self._serial += 1
        serial = self._serial
        try:
            return await self._send(self._shared, session, serial, payload)
        finally:
            self._answered.add(serial)
            while self._done + 1 in self._answered:
                self._done += 1
                self._answered.discard(self._done)

    async def submit_once(self, key: str, payload: Json) -> Replied:
        """Have the host handle a request with a key, or find its reply.

        Args:
            key: the key's digest, as 32 hex digits.
            payload: the request.

        Raises:
            HostingEndedError: this node no longer hosts.
            TooManyKeysError: the hourly limit is reached.
        """
        client_id = f"{HTTP_CLIENT}key-{key}"
        if self._replica.machine.session_of(client_id) is None:
            self._count_key()
        session = await self._session(client_id)
        known = self._replica.machine.reply_for(client_id, session, 1)
        if known is not None:
            return known
        return await self._send(client_id, session, 1, payload)

    def _count_key(self) -> None:
        now = self._replica.clock.monotonic() / 1000
        while self._keys and self._keys[0] < now - 3600:
            self._keys.popleft()
        if len(self._keys) >= HTTP_KEYS_PER_HOUR:
            raise TooManyKeysError
        self._keys.append(now)

    async def _session(self, client_id: str) -> int:
        opened = self._replica.machine.session_of(client_id)
        if opened is not None:
            return opened.session
        future: asyncio.Future[int] = asyncio.get_running_loop().create_future()
        self._openings.setdefault(client_id, []).append(future)
        self._forward(client_id)
        return await future

    async def _send(self, client_id: str, session: int, serial: int, payload: Json) -> Replied:
        future: asyncio.Future[Replied] = asyncio.get_running_loop().create_future()
        waiting = self._requests.setdefault((client_id, serial), [])
        waiting.append(future)
        if len(waiting) == 1:
            self._forward(
                client_id,
                session=session,
                serial=serial,
                acknowledged=self._done if client_id == self._shared else 0,
                payload=payload,
            )
        return await future

    def _forward(self, client_id: str, **fields: Any) -> None:
        status = self._replica.status
        if not status.hosting:
            self.hosting(False)
            return
        source = Source(client_id=client_id, device_id=HTTP_DEVICE)
        self._replica.receive(
            Forward(epoch=status.epoch, term=status.term, source=source, **fields)
        )
