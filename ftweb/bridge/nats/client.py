"""Keeps a connection to one NATS server. This is the only module that needs ``ftweb[campus]``.

Publishing never waits. What a server cannot take now is dropped, so that a slow or absent server
holds up no other. Streams repair the loss (:mod:`ftweb.bridge.nats.stream`).
"""

from __future__ import annotations

import asyncio
import contextlib
import logging
import random
import re
from collections import deque
from collections.abc import Callable, Sequence
from typing import Final

import nats.aio.client
import nats.errors
from nats.protocol import parser

from ftweb.bridge.nats.address import NatsAddress
from ftweb.bridge.nats.stream import PACKET_BYTES

_log = logging.getLogger(__name__)

RETRY_SECONDS: Final = 0.5
"""The longest pause between two attempts to connect."""

LEAVE_SECONDS: Final = 0.5
"""How long a server may take to accept our last packets."""

QUEUED_BYTES: Final = 4 * 1024 * 1024
"""The most that waits for one server."""


class _HardenedConnection(nats.aio.client.Client):
    """nats-py's client, hardened against other clients of the server.

    A server passes on any header and any reply subject, and nats-py stops reading at one that it
    cannot parse. We need neither. ``tests/attacks/test_nats.py`` fails if these overrides no longer
    fit the library.
    """

    def __init__(self, received: Callable[[bytes], None], wake: asyncio.Event) -> None:
        super().__init__()
        self._received = received
        self._wake = wake
        self.failure: Exception | None = None
        # The library also splits at form feeds and vertical tabs, which a subject may contain.
        head = rb"MSG ([^ ]+) (\d+) +(([^ \r\n]+) )?"
        parser.MSG_RE = re.compile(head + rb"(\d+)\r\n")
        parser.HMSG_RE = re.compile(b"H" + head + rb"(\d+) (\d+)\r\n")

    async def _process_msg(
        self, sid: int, subject: bytes, reply: bytes, data: bytes, headers: bytes
    ) -> None:
        self._received(data)

    async def _process_op_err(self, e: Exception) -> None:
        # The library would close here, and wait without limit for a server that does not read.
        self.failure = e
        self._wake.set()

    async def open(self, url: str, address: NatsAddress, login: str) -> None:
        def token() -> str:
            return address.user or (login if self._server_info.get("auth_required") else "")

        await self.connect(
            url,
            name="ftweb",
            user=address.user if address.password else None,
            password=address.password or None,
            token=None if address.password else token,
            error_cb=self._process_op_err,
            allow_reconnect=False,
            max_reconnect_attempts=1,
            reconnect_time_wait=0,
            ping_interval=1,
            max_outstanding_pings=3,
            pending_size=0,
            no_echo=True,
            skip_subject_validation=True,
        )
        self.failure = None
        if self.max_payload < PACKET_BYTES:
            raise nats.errors.Error(f"its max_payload must be at least {PACKET_BYTES}")

    async def leave(self) -> None:
        try:
            with contextlib.suppress(OSError):
                async with asyncio.timeout(LEAVE_SECONDS):
                    await self.close()
        finally:
            if writer := getattr(self._transport, "_io_writer", None):
                writer.transport.abort()


class NatsClient:
    """The connection to one server, which is reopened whenever it ends.

    Args:
        address: of the server.
        here: the address at which an embedded server listens.
        login: the token for a server that demands one, if ``address`` has no credentials.
        subjects: to subscribe to.
        received: gets each message.
        on_connected: called each time the subscriptions are made.
    """

    def __init__(
        self,
        address: NatsAddress,
        *,
        here: str,
        login: str,
        subjects: Sequence[str],
        received: Callable[[bytes], None],
        on_connected: Callable[[], None],
    ) -> None:
        self.connected = False
        self._address = address
        self._url = address.url(here)
        self._login = login
        self._subjects = subjects
        self._received = received
        self._on_connected = on_connected
        self._queue: deque[tuple[str, bytes]] = deque()
        self._wake = asyncio.Event()

    def publish(self, subject: str, data: bytes) -> None:
        """Send a message, or drop it."""
        if self.connected:
            self._queue.append((subject, data))
            self._wake.set()

    async def run(self) -> None:
        """Connect and reconnect until cancelled."""
        failures = -2 if self._address.embedded else 0  # it needs a moment to start
        while True:
            connection = _HardenedConnection(self._received, self._wake)
            try:
                await connection.open(self._url, self._address, self._login)
                level = logging.INFO if failures > 0 else logging.DEBUG
                _log.log(level, "Connected to the NATS server %s.", self._url)
                failures = 0
                await self._carry(connection)
            except Exception as error:  # whatever answers at that port must not end the bridge
                failures += 1
                if failures == 1:
                    why = str(connection.failure or error)[:200] or "no answer in time"
                    _log.warning("Cannot use the NATS server %s: %a. Retrying.", self._url, why)
            finally:
                await connection.leave()
            await asyncio.sleep(random.uniform(RETRY_SECONDS / 2, RETRY_SECONDS))

    async def _carry(self, connection: _HardenedConnection) -> None:
        for subject in self._subjects:
            await connection.subscribe(subject)
        self.connected = True
        try:
            self._on_connected()
            while connection.failure is None:
                self._wake.clear()
                await self._flush(connection)
                await self._wake.wait()
            raise connection.failure
        finally:
            self.connected = False
            with contextlib.suppress(nats.errors.Error, OSError):
                if connection.failure is None:
                    await self._flush(connection)  # the ends of our streams
            self._queue.clear()

    async def _flush(self, connection: _HardenedConnection) -> None:
        while self._queue:
            subject, data = self._queue.popleft()
            if connection.pending_data_size < QUEUED_BYTES:
                await connection.publish(subject, data)
