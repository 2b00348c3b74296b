"""Postpones requests that wait for a password's hash, so that others can run meanwhile.

See :mod:`ftweb.app.api.hashing`.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable

from msgspec.structs import replace

from ftweb.app import commands
from ftweb.app.api.hashing import Attempts, HashWanted
from ftweb.app.api.transaction import Transaction
from ftweb.app.host.executor import Executor
from ftweb.errors import FtwebError
from ftweb.protocol.frames import Failure, Forward


class Postponed:
    """The requests that wait for a hash. ``on_ready`` is called with each that can run again."""

    def __init__(self, executor: Executor, on_ready: Callable[[Forward], None]) -> None:
        self._executor = executor
        self._on_ready = on_ready
        self._waiting: dict[
            tuple[str, int, int], tuple[Attempts, asyncio.Task[Failure | None]]
        ] = {}

    async def request(
        self, forward: Forward, at: int, transaction: Transaction
    ) -> commands.Request | None:
        """Run a request as :meth:`Executor.request` does, or postpone it and return None."""
        hasher = self._executor.server.hasher
        assert hasher is not None
        key = forward.source.client_id, forward.session, forward.serial
        attempts = Attempts(hasher, forward.source.device_id)
        if key in self._waiting:
            attempts, fetching = self._waiting[key]
            if not fetching.done():
                return None  # its client has repeated it
            del self._waiting[key]
            forward = replace(forward, refuse=forward.refuse or fetching.result())
        command = None
        try:
            with attempts.attempt():
                command = await self._executor.request(forward, at, transaction)
        except HashWanted:
            return None  # a route's turn: the route fetches its hash itself
        if attempts.wanted is not None:
            fetching = asyncio.create_task(_fetch(attempts))
            fetching.add_done_callback(lambda _: self._on_ready(forward))
            self._waiting[key] = attempts, fetching
        return command


async def _fetch(attempts: Attempts) -> Failure | None:
    try:
        await attempts.fetch()
    except FtwebError as error:
        attempts.wanted = None
        return Failure(code=error.code, message=error.message)
    return None
