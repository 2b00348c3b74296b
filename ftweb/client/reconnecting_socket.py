"""Keeps a client connected: one socket at a time, reopened for as long as needed.

- ``async with`` begins once a bridge has said welcome, or raises :class:`ConnectError`. Until then
  nothing is tried twice, so a wrong address is reported at once.
- After that a lost socket is replaced, and requests wait meanwhile (:mod:`ftweb.client.session`).
  Full jitter spreads the return of a whole lecture hall over seconds. The last bridge is tried
  first, unless it was silent or asked the client to move. The others follow, one every
  NEXT_SECONDS, and the first to answer is taken. A client that was asked to move begins
  with the bridge that has the fewest clients, as :mod:`ftweb.relay.balance` expects.
- Meanwhile a bridge that uses mDNS is searched for (:mod:`ftweb.client.search`). One that speaks
  HTTPS is looked up again only if the script gave its name.
- An error that reconnecting cannot fix ends the connection. It cancels the body of the ``async
  with``, as a task group would, and is raised from it as :class:`ConnectError`.
- Leaving the block says goodbye, closes the socket, fails the requests that still wait with
  ``closed``, and leaves no task behind.
"""

from __future__ import annotations

import asyncio
import logging
import random
from types import TracebackType
from typing import Literal

from websockets.exceptions import InvalidStatus

from ftweb.client.address import Target, origin_of, socket_url
from ftweb.client.connection import Connection
from ftweb.client.lookup import find_server
from ftweb.client.sealing import KeyPair, derive_presenter_pairs
from ftweb.client.search import Wanted, find_again
from ftweb.client.session import FATAL_CODES
from ftweb.client.socket import ClientSocket, SocketClosedError
from ftweb.client.token import recognise
from ftweb.errors import CODES, ConnectError, FrameError
from ftweb.limits import PING_SECONDS
from ftweb.protocol.proof import Prover
from ftweb.timing import BUSY_MS, DIAL_NEXT_MS, RETRY_CAP_MS

_LOG = logging.getLogger("ftweb.client")

RECONNECT_FIRST = 0.25
RECONNECT_MOST = RETRY_CAP_MS / 1000
"""Seconds: the n-th attempt waits a random part of FIRST * 2**n, at most MOST, so that everybody
is back within five seconds of a bridge's return."""

NEXT_SECONDS = DIAL_NEXT_MS / 1000
"""Ten LAN round trips. A bridge that has not answered by then may have lost its network."""

BUSY = BUSY_MS / 1000
"""The minimum wait, in seconds, after a bridge has said that it is overloaded."""

LOOK_UP_AGAIN = 3
"""Failed attempts at an address before its name is looked up again."""

MOVE = 4002
"""The close code of a bridge that asks us to go to another one."""

_CLOSE_CODES = {
    4400: "bad_frame",
    4401: "bad_token",
    4408: "hello_timeout",
    4409: "version_mismatch",
    4429: "rate_limited",
    4503: "too_many_connections",
    1009: "too_large",
    1013: "slow_reader",
}
_BUSY_CODES = frozenset({"rate_limited", "too_many_connections", "slow_reader"})
_HTTP_CODES = {403: "bad_origin", 421: "bad_host", 503: "too_many_connections"}


class ReconnectingSocket:
    """The context manager that :func:`ftweb.connect` returns; it cannot be reused.

    Args:
        target: the server and the token.
        device_key: 32 hex digits.
        open_timeout: seconds for entering the block.
    """

    def __init__(self, target: Target, *, device_key: str, open_timeout: float) -> None:
        self._target = target
        self._device_key = device_key
        self._open_timeout = open_timeout
        self._url = target.url
        self._left_because: Literal["silent", "move"] | None = None
        """Why we left the last bridge."""
        self._wanted: Wanted | None = None
        """Set by a bridge that can be sought. It stays, so no later one can waive the proof."""
        self._search: asyncio.Task[str] | None = None

    async def __aenter__(self) -> Connection:
        self._connection = self._new_connection()
        parent = asyncio.current_task()
        assert parent is not None
        self._parent = parent
        self._inside = False
        self._interrupted = False
        self._cancels = parent.cancelling()
        self._welcomed = asyncio.Event()
        self._task = asyncio.create_task(self._run(), name="ftweb client")
        self._task.add_done_callback(self._on_task_done)
        welcomed = asyncio.create_task(self._welcomed.wait())
        try:
            async with asyncio.timeout(self._open_timeout):
                await asyncio.wait({welcomed, self._task}, return_when=asyncio.FIRST_COMPLETED)
        except TimeoutError:
            await self._stop()
            raise ConnectError(
                f"{self._target.url or self._target.name} did not answer within "
                f"{self._open_timeout:g} s. Is this device on the same network?"
            ) from None
        except BaseException:
            await self._stop()
            raise
        finally:
            welcomed.cancel()
        if self._task.done():
            raise self._task.exception() or ConnectError("The connection was closed.")
        self._inside = True
        return self._connection

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        self._inside = False
        failure = None if not self._task.done() else self._task.exception()
        if self._interrupted:
            still_cancelled = self._parent.uncancel() > self._cancels
            if not still_cancelled and (kind is None or issubclass(kind, asyncio.CancelledError)):
                assert failure is not None
                raise failure from error
        await self._stop()

    def _new_connection(self) -> Connection:
        device_key, presenter_token = self._device_key, self._target.presenter_token
        prover = Prover(device_key=device_key, presenter_token=presenter_token)
        keys = [KeyPair("device", device_key)]
        if presenter_token:
            keys += derive_presenter_pairs(presenter_token)
        return Connection(token=self._target.token, prover=prover, keys=keys)

    async def _stop(self) -> None:
        """Say bye and end the task, whatever it is doing."""
        self._connection.end(None)
        self._connection.session.leave()
        self._connection.flush()
        await asyncio.sleep(0)  # lets the socket's writer take the bye
        self._task.cancel()
        await asyncio.wait({self._task})

    def _on_task_done(self, task: asyncio.Task[None]) -> None:
        """Handle the end of the task. If it failed, interrupt the ``async with`` block."""
        failure = None if task.cancelled() else task.exception()
        self._connection.end(failure if isinstance(failure, ConnectError) else None)
        if failure is not None and self._inside:
            self._interrupted = True
            self._parent.cancel()

    async def _run(self) -> None:
        """Hold a socket open until cancelled.

        Raises:
            ConnectError: the first attempt failed, or reconnecting cannot fix the error.
        """
        try:
            await self._reconnect()
        finally:
            await self._end_search()

    async def _reconnect(self) -> None:
        failures = 0
        while True:
            try:
                self._url, socket = await self._dial(failures)
                try:
                    origin = origin_of(self._url)
                    if self._connection.session.welcome is None:
                        self._recognise_token(socket)
                    self._connection.session.origin = origin
                    error = await self._serve(socket)
                finally:
                    await socket.close()
            except ConnectError as refused:
                error = _explain(refused)
            if self._connection.session.welcome is None or error.code in FATAL_CODES:
                raise error
            if self._welcomed.is_set():
                self._welcomed.clear()
                failures = 0
            _LOG.info("connection lost (%s), trying again", error.message)
            await self._pause(error, failures)
            failures = min(failures + 1, 16)

    async def _dial(self, failures: int) -> tuple[str, ClientSocket]:
        name = self._target.name
        if self._url is None or (name and self._wanted is None and failures >= LOOK_UP_AGAIN):
            assert name is not None
            self._url = await find_server(name)
        urls = self._candidates(self._url)
        if self._search is not None and self._search.done():
            urls = list(dict.fromkeys([socket_url(self._search.result()), *urls]))
            self._search = None
        return await _open_one(urls, self._search)

    async def _pause(self, error: ConnectError, failures: int) -> None:
        """Wait for the next attempt, or until the bridge has been found."""
        seconds = random.uniform(0, min(RECONNECT_MOST, RECONNECT_FIRST * 2**failures))
        if error.code in _BUSY_CODES:
            await asyncio.sleep(random.uniform(BUSY, RECONNECT_MOST))
        elif self._wanted is None:
            await asyncio.sleep(seconds)
        else:
            if self._search is None:
                self._search = asyncio.create_task(find_again(self._wanted), name="ftweb search")
            await asyncio.wait({self._search}, timeout=seconds)

    async def _end_search(self) -> None:
        if self._search is not None:
            self._search.cancel()
            await asyncio.wait({self._search})
            self._search = None

    async def _note_welcome(self) -> None:
        self._welcomed.set()
        session = self._connection.session
        welcome = session.welcome
        assert welcome is not None
        # A certificate is for a name, which follows the bridge by itself.
        if welcome.names and session.origin.startswith("http:"):
            self._wanted = Wanted(name=welcome.name, guid=welcome.guid, key=welcome.sealing_key)
        await self._end_search()

    def _recognise_token(self, socket: ClientSocket) -> None:
        """Done before the first hello, when the script does not have the connection yet."""
        target = recognise(self._target, socket.challenge)
        if target != self._target:
            self._target = target
            self._connection = self._new_connection()

    def _candidates(self, present: str) -> list[str]:
        """Where to connect to, in order: the last bridge first, unless we had to leave it."""
        bridges = self._connection.session.elsewhere
        if bridges and self._left_because != "move":
            # All clients of the lost bridge see the same counts. Keep them from all picking one.
            bridges.insert(0, random.choice(bridges))
        others = [socket_url(origin) for bridge in bridges for origin in bridge.urls]
        others = [url for url in dict.fromkeys(others) if url != present]
        because, self._left_because = self._left_because, None
        return [*others, present] if because else [present, *others]

    async def _serve(self, socket: ClientSocket) -> ConnectError:
        """Exchange frames until the socket is closed; returns why it was."""
        connection = self._connection
        error: ConnectError | None = None
        try:
            async with asyncio.TaskGroup() as group:
                connection.attach(socket.send, socket.nonce)
                ticking = group.create_task(self._tick(socket))
                try:
                    error = await self._read(socket)
                finally:
                    ticking.cancel()
        finally:
            connection.detach(error)
        return error

    async def _read(self, socket: ClientSocket) -> ConnectError:
        refused = None
        try:
            while True:
                refused = self._connection.take(await socket.receive()) or refused
                if self._connection.session.connected and not self._welcomed.is_set():
                    await self._note_welcome()
        except SocketClosedError as closed:
            if closed.close_code == MOVE:
                self._left_because = "move"
            if refused is not None:
                return ConnectError(refused.message, code=refused.code)
            return ConnectError(
                closed.message, code=_CLOSE_CODES.get(closed.close_code, "connect_failed")
            )
        except FrameError as bad:
            return ConnectError(f"The server does not speak our protocol: {bad.message}")

    async def _tick(self, socket: ClientSocket) -> None:
        """Ping regularly; close the socket when nobody answers."""
        session = self._connection.session
        # Connections opened at the same moment do not ping at the same moment.
        wait = random.uniform(0, PING_SECONDS)
        while True:
            await asyncio.sleep(wait)
            wait = session.ping_seconds
            if not session.tick(asyncio.get_running_loop().time()):
                self._left_because = "silent"
                await socket.close()
                return
            self._connection.flush()


async def _open_one(
    urls: list[str], search: asyncio.Task[str] | None = None
) -> tuple[str, ClientSocket]:
    """Open a socket at the first of several addresses that answers.

    What ``search`` finds meanwhile is tried too, since a dead address takes long to fail.

    Raises:
        ConnectError: all attempts failed; this is the first failure.
    """
    attempts: dict[asyncio.Task[ClientSocket], str] = {}
    failures: list[ConnectError] = []
    waiting = list(urls)
    try:
        while waiting or attempts:
            if waiting:
                url = waiting.pop(0)
                attempts[asyncio.create_task(_open(url))] = url
            await asyncio.wait(
                [*attempts, search] if search else attempts,
                timeout=NEXT_SECONDS if waiting else None,
                return_when=asyncio.FIRST_COMPLETED,
            )
            if search is not None and search.done():
                if (found := socket_url(search.result())) not in attempts.values():
                    waiting.insert(0, found)
                search = None
            for task in [task for task in attempts if task.done()]:
                url = attempts.pop(task)
                error = task.exception()
                if error is None:
                    return url, task.result()
                if not isinstance(error, ConnectError):
                    raise error
                failures.append(error)
        raise failures[0]
    finally:
        for task in attempts:
            task.cancel()
        for left in await asyncio.gather(*attempts, return_exceptions=True):
            if isinstance(left, ClientSocket):  # it opened at the same time
                await left.close()


async def _open(url: str) -> ClientSocket:
    socket = ClientSocket(url)
    await socket.__aenter__()
    return socket


def _explain(error: ConnectError) -> ConnectError:
    """Give a refused handshake the error code that matches its HTTP status."""
    cause = error.__cause__
    if isinstance(cause, InvalidStatus):
        code = _HTTP_CODES.get(cause.response.status_code)
        if code is not None:
            return ConnectError(f"{error.message} {CODES[code]}", code=code)
    return error
