"""Marks the HTTP responses that a merge may change, and delays requests during a replay.

- The bridge alone decides whether a response has ``Ftweb-Provisional: true``.
- A write waits for a replay, so that an older one does not replace it. So does a request whose
  login may depend on one. Each waits HTTP_HOST_SECONDS at most, since a phone can keep a replay
  going.
- The journal lasts until the epoch is firm and nothing is left to replay.
"""

from __future__ import annotations

import asyncio
from typing import Final

from ftweb.bridge.access.security import App, Receive, Scope, Send
from ftweb.bridge.http.journal import HttpJournal
from ftweb.flyweb.cookies import COMPANION
from ftweb.flyweb.exchange import Message
from ftweb.flyweb.replicated import CHANGING
from ftweb.limits import HTTP_HOST_SECONDS
from ftweb.rejoin.life import REVIEW_SECONDS, WATCH_SECONDS
from ftweb.relay.bridge_relay import BridgeRelay
from ftweb.replica.replica import Replica

HEADER: Final = b"ftweb-provisional"


class Provisional:
    """ASGI middleware around the ``app`` that passes requests to the host."""

    def __init__(
        self, app: App, replica: Replica, relay: BridgeRelay, journal: HttpJournal
    ) -> None:
        self._app = app
        self._replica = replica
        self._relay, self._life = relay, relay.life
        self._journal = journal
        self._tidy()

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if self._is_replaying and (scope.get("method") in CHANGING or _has_login(scope)):
            await self._wait_for_replay()
        epoch, was_firm = self._replica.epoch, self._is_firm

        async def send_marked(message: Message) -> None:
            if message["type"] == "http.response.start":
                headers = [one for one in message["headers"] if not _interferes(*one)]
                # The host of an epoch that was just given up may still answer.
                if not (self._is_firm and (was_firm or epoch == self._replica.epoch)):
                    headers.append((HEADER, b"true"))
                message = {**message, "headers": headers}
            await send(message)

        await self._app(scope, receive, send_marked)

    async def run(self) -> None:
        """Delete the journal whenever it is needless, until cancelled."""
        try:
            while True:
                await asyncio.sleep(WATCH_SECONDS)
                if self._journal.exists:
                    self._tidy()
        finally:
            self._tidy()

    @property
    def _is_firm(self) -> bool:
        machine = self._replica.machine
        return self._life.saves and bool(machine.guid) and not machine.lineage.provisional

    @property
    def _is_replaying(self) -> bool:
        """Whether this bridge replays, or another one of its epoch."""
        others = (one for one in self._relay.others() if one.epoch == self._replica.epoch)
        return self._life.replaying or any(node.replaying for one in others for node in one.nodes)

    def _tidy(self) -> None:
        if self._is_firm and not self._life.replaying:
            self._journal.delete()

    async def _wait_for_replay(self) -> None:
        for _ in range(round(HTTP_HOST_SECONDS / REVIEW_SECONDS)):
            if self._is_replaying:
                await asyncio.sleep(REVIEW_SECONDS)


def _has_login(scope: Scope) -> bool:
    return any(name == b"cookie" and COMPANION in value for name, value in scope["headers"])


def _interferes(name: bytes, value: bytes) -> bool:
    """Return whether an app's header could fake or remove the mark.

    A proxy drops the headers that ``Connection`` names.
    """
    return name.lower() == HEADER or (name.lower() == b"connection" and HEADER in value.lower())
