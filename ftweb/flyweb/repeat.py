"""Runs an HTTP request again once the password hash that it has asked for is ready.

:mod:`ftweb.app.api.hashing` has the reasons. The client gets nothing from an attempt that lacks its
hash. An attempt is the last once the client has got something, or has sent more than can be
buffered.
"""

from __future__ import annotations

import asyncio

from ftweb.app.api.hashing import Attempts, Hasher
from ftweb.errors import FtwebError
from ftweb.flyweb.exchange import App, Message, Receive, Scope, Send
from ftweb.flyweb.recorded import Response
from ftweb.limits import HTTP_WSGI_BYTES


async def run_with_hashes(
    app: App, hasher: Hasher, scope: Scope, receive: Receive, send: Send
) -> None:
    """Call an ASGI app, and again after each hash that it asks for has been computed."""
    attempts = Attempts(hasher, (scope.get("client") or [""])[0])
    client = _ReplayableClient(attempts, receive, send)
    while True:
        client.position = 0
        fresh = dict(scope)  # routers write to it
        if scope["type"] != "lifespan" and "state" in scope:
            fresh["state"] = dict(scope["state"])
        with attempts.attempt():
            await app(fresh, client.receive, client.send)
        if attempts.wanted is None:
            return
        try:
            if not await client.fetch_hash_unless_gone():
                return
        except FtwebError as error:
            if scope["type"] != "http":
                raise
            await Response.plain(429, error.message).send(send)
            return


class _ReplayableClient:
    """Buffers what a client has sent, so that each attempt can read it from the start.

    ``position`` is the number of messages that the current attempt has read.
    """

    def __init__(self, attempts: Attempts, receive: Receive, send: Send) -> None:
        self.position = 0
        self._attempts = attempts
        self._receive = receive
        self._send = send
        self._messages: list[Message] = []
        self._bytes = 0

    async def receive(self) -> Message:
        if self.position == len(self._messages):
            self._attempts.is_last |= self._bytes > HTTP_WSGI_BYTES
            if self._attempts.is_last:
                return await self._receive()
            await self._buffer_next()
        self.position += 1
        return self._messages[self.position - 1]

    async def send(self, message: Message) -> None:
        if self._attempts.wanted is None:
            self._attempts.is_last = True
            await self._send(message)

    async def fetch_hash_unless_gone(self) -> bool:
        """Wait for the hash. Return False if the client leaves first.

        The hash is then cancelled, so that nobody has to queue behind it.
        """
        fetching = asyncio.ensure_future(self._attempts.fetch())
        leaving = asyncio.ensure_future(self._wait_for_disconnect())
        try:
            await asyncio.wait([fetching, leaving], return_when=asyncio.FIRST_COMPLETED)
            if fetching.done():
                fetching.result()
            return fetching.done()
        finally:
            fetching.cancel()
            leaving.cancel()
            await asyncio.wait([leaving])

    async def _wait_for_disconnect(self) -> None:
        while not (await self._buffer_next())["type"].endswith("disconnect"):
            if self._bytes > HTTP_WSGI_BYTES:
                await asyncio.Event().wait()

    async def _buffer_next(self) -> Message:
        self._messages.append(message := await self._receive())
        self._bytes += len(message.get("body", b""))
        return message
