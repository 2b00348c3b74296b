"""Runs an app's handlers in one process.

The host, the state machine, the sessions and what each device may see are the real ones. There is
no network between them: what a handler did is committed at once.
"""

from __future__ import annotations

import asyncio
import hashlib
import time
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from unittest import mock

from ftweb.app import Effect, Host, Machine, Replied, Sent, Server, SessionOpened, commands
from ftweb.app.loader import load_app
from ftweb.app.payload import clone
from ftweb.app.view import view
from ftweb.protocol.frames import EarlierReply, Forward, Source


class Page:
    """One page of a device in the room. Made by :meth:`Room.join`.

    Attributes:
        client_id, device_id, presenter: as handlers see them in ``source``.
        messages: what handlers have sent to this page or to everybody, oldest first.
    """

    def __init__(self, room: Room, source: Source) -> None:
        self.client_id = source.client_id
        self.device_id = source.device_id
        self.presenter = source.presenter
        self.messages: list[Any] = []
        self._room = room
        self._source = source
        self._serial = 0
        opened = room.commit(Forward(epoch=1, term=1, source=source))
        assert isinstance(opened, SessionOpened)
        self._session = opened.session

    def send(self, message: Any, *, replayed: bool = False) -> Any:
        """Send a message to the app's handler, and return its reply.

        Args:
            message: any JSON value.
            replayed: treat it as accepted in another partition, and replayed after a merge.

        Raises:
            RequestError: it was refused, or the handler failed; ``code`` says why. Nothing has
                changed then. The traceback of a handler that failed is in the log.
        """
        self._serial += 1
        reply = self._room.commit(
            Forward(
                epoch=1,
                term=1,
                source=self._source,
                session=self._session,
                serial=self._serial,
                acknowledged=self._serial - 1,
                payload=message,
                replay=EarlierReply() if replayed else None,
            )
        )
        assert isinstance(reply, Replied)
        if reply.error is not None:
            raise reply.error.as_error()
        return clone(reply.payload)

    @property
    def state(self) -> Any:
        """The state as this page sees it: without what is hidden from it."""
        return view(self._room.state, self.device_id, presenter=self.presenter)


class Room:
    """An app and the pages that use it. Made by :func:`ftweb.testing.play`.

    Attributes:
        time: what ``time.time()`` returns in handlers. Only :meth:`wait` advances it.
    """

    def __init__(
        self, app: Path | str | Server, state: Any, loop: asyncio.AbstractEventLoop
    ) -> None:
        self.time = time.time()
        self._app = app
        self._loop = loop
        self._pages: list[Page] = []
        self._machine = Machine()
        server = self._import()
        genesis = commands.genesis(
            guid="play",
            name=server.name,
            bundle="play",
            state=server.initial_state if state is None else state,
            at=int(self.time * 1000),
        )
        self._machine.apply(1, genesis)
        self._host = self._begin(server)

    def _import(self) -> Server:
        server = self._app if isinstance(self._app, Server) else load_app(self._app)
        server.shows_errors = True
        return server

    def _begin(self, server: Server) -> Host:
        return Host(server, self._machine, clock=lambda: self.time * 1000)

    @property
    def state(self) -> Any:
        """A copy of the committed state, including hidden values."""
        return clone(self._machine.state)

    def join(self, name: str, *, presenter: bool = False) -> Page:
        """Open a page.

        Args:
            name: the device's name. Reusing a name opens another page on the same device, like a
                reload or a second tab.
            presenter: whether it has the presenter's link.
        """
        source = Source(
            client_id=_id(f"page {len(self._pages)}"), device_id=_id(name), presenter=presenter
        )
        page = Page(self, source)
        self._pages.append(page)
        return page

    def change_host(self) -> None:
        """Let another tab take over: it has the committed state, and imports ``app.py`` again.

        A server that was given as an object is not reimported, and keeps its module's variables.
        """
        snapshot = self._machine.snapshot()
        self._machine = Machine()
        self._machine.restore(snapshot)
        self._host = self._begin(self._import())

    def wait(self, seconds: float) -> None:
        """Advance the handlers' clock, without actually waiting."""
        self.time += seconds

    def commit(self, request: Forward) -> Effect:
        """Run a request, commit its effects and return its answer. Used by :class:`Page`."""
        with mock.patch("time.time", return_value=self.time):
            handled = asyncio.run_coroutine_threadsafe(self._host.run(request), self._loop)
            command = handled.result()
        assert command is not None, "a new request always has a command"
        index = self._machine.applied_index + 1
        *effects, answer = self._machine.apply(index, command)
        self._host.applied(index, command)
        for effect in effects:
            if isinstance(effect, Sent):
                for page in self._pages:
                    if effect.to is None or page.client_id in effect.to:
                        page.messages.append(clone(effect.payload))
        return answer


@contextmanager
def opened(app: Path | str | Server, state: Any) -> Iterator[Room]:
    """See :func:`ftweb.testing.play`."""
    with _loop() as loop:
        yield Room(app, state, loop)


@contextmanager
def _loop() -> Iterator[asyncio.AbstractEventLoop]:
    """Run an event loop in its own thread, since Playwright may be running one in the test's."""
    running: Future[asyncio.AbstractEventLoop] = Future()
    over = asyncio.Event()

    async def run() -> None:
        running.set_result(asyncio.get_running_loop())
        await over.wait()

    with ThreadPoolExecutor(1, "ftweb-handlers") as thread:
        thread.submit(asyncio.run, run())
        loop = running.result()
        try:
            yield loop
        finally:
            loop.call_soon_threadsafe(over.set)


def _id(text: str) -> str:
    """An id like those that bridges make; the same in each run."""
    return hashlib.sha256(text.encode()).hexdigest()[:32]
