"""Sends a client's replies, and a host's requests, together.

Each write costs the bridge a system call, and each message costs a browser several hops between its
threads. So both kinds wait until the event loop has dealt with all that has arrived. No timer is
involved: a single vote is not delayed. Other frames go at once, and take the waiting ones along.
"""

from __future__ import annotations

import asyncio
import itertools
from typing import Final

from ftweb.bridge.sockets.websocket import SocketWire
from ftweb.limits import BATCH_BYTES
from ftweb.protocol.codec import FORWARD, join_forwards
from ftweb.relay.wire import Prepared, Wire

_WAITING: Final = (FORWARD, '{"type":"reply"')


class BatchingWire(Wire):
    """A client's socket. Frames keep their order."""

    def __init__(self, socket: SocketWire) -> None:
        self._socket = socket
        self._loop = asyncio.get_running_loop()
        self._waiting: list[Prepared] = []
        self._chars = 0

    @property
    def backlog(self) -> int:
        return self._socket.backlog

    @property
    def closing(self) -> bool:
        return self._socket.closing

    def write(self, prepared: Prepared) -> None:
        text = prepared.text
        if not (self._waiting or text.startswith(_WAITING)):
            self._socket.write(prepared)
            return
        if self._chars + len(text) > BATCH_BYTES:
            self._flush()
        self._waiting.append(prepared)
        self._chars += len(text)
        if not text.startswith(_WAITING):
            self._flush()
        elif len(self._waiting) == 1:
            self._loop.call_soon(self._flush)

    def close(self, code: int, reason: str = "") -> None:
        self._flush()
        self._socket.close(code, reason)

    def _flush(self) -> None:
        waiting, self._waiting, self._chars = self._waiting, [], 0
        if waiting:
            self._socket.write(*(_merge_forwards(waiting) if len(waiting) > 1 else waiting))


def _merge_forwards(waiting: list[Prepared]) -> list[Prepared]:
    """The same frames, with one ``forwards`` for each run of ``forward``."""
    joined: list[Prepared] = []
    for forward, group in itertools.groupby(waiting, lambda one: one.text.startswith(FORWARD)):
        run = list(group)
        if forward and len(run) > 1:
            run = [Prepared(join_forwards(one.text for one in run))]
        joined += run
    return joined
