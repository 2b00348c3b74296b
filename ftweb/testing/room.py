"""Runs an app's handlers in one process.

The host, the state machine, the sessions and what each device may see are the real ones. There is
no network between them: what a handler did is committed at once. What a tab or a bridge would
refuse is refused here too (:mod:`.tab`), and handlers are checked as in class (:mod:`.repeats`).
"""

from __future__ import annotations

import asyncio
import hashlib
import math
import sqlite3
import time
from collections.abc import Callable, Coroutine, Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

from msgspec.structs import replace

from ftweb.app import (
    Effect,
    Host,
    Machine,
    Ran,
    Replied,
    Sent,
    Server,
    SessionOpened,
    commands,
)
from ftweb.app.api.upgrade import upgrade_state
from ftweb.app.machine.agenda import GIVEN_UP
from ftweb.app.state.payload import SAFE_INTEGER, check, clone, digest, encode
from ftweb.app.state.view import view
from ftweb.errors import LimitError, RequestError
from ftweb.files import chunk_bytes_for, describe
from ftweb.flyweb.prepare import prepare_disk
from ftweb.protocol.frames import ArchiveFile, EarlierReply, Forward, Presence, Source
from ftweb.protocol.live import channel_of
from ftweb.relay.disputes import NOT_REPEATABLE
from ftweb.relay.live.table import LiveTable
from ftweb.testing.live import PlayedLive
from ftweb.testing.repeats import PlayedLog
from ftweb.testing.tab import Tab

if TYPE_CHECKING:
    import httpx

    from ftweb.testing.routes import Routes

_ROOM: Final = Source(client_id="room", device_id="room")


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

    def send(self, message: Any, *, replayed: bool = False, accepted_at: float = 0.0) -> Any:
        """Send a message to the app's handler, and return its reply.

        Args:
            message: any JSON value.
            replayed: treat it as accepted in another partition, and replayed after a merge.
            accepted_at: when that partition accepted it, for ``server.accepted_at()``.

        Raises:
            RequestError: it was refused, or the handler failed; ``code`` says why. Nothing has
                changed then. The traceback of a handler that failed is in the log.
        """
        self._check_open()
        try:
            message = check(message, what="The request")
        except (LimitError, TypeError, ValueError) as error:  # as a page and a bridge do
            code = error.code if isinstance(error, LimitError) else "bad_reply"
            raise RequestError(str(error), code=code) from None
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
                replay=EarlierReply(at=round(1000 * accepted_at))
                if replayed or accepted_at
                else None,
            )
        )
        assert isinstance(reply, Replied)
        if reply.error is not None:
            raise reply.error.as_error()
        return clone(reply.payload)

    def live(self, topic: str, value: Any, *, group: str | None = None) -> None:
        """Set this page's live value, as a connection does. The others have it at once.

        Raises:
            RequestError: a relay would refuse it; ``code`` says why.
        """
        self._check_open()
        self._room.live_of[self].set(channel_of(topic, group), value)
        self._room.pass_on_live()

    def on_live(
        self, topic: str, handler: Callable[[Any, str], object], *, group: str | None = None
    ) -> Callable[[], object]:
        """Call ``handler(value, device_id)`` with the others' current live values and each new one.
        Returns a function that unsubscribes."""
        self._check_open()
        return self._room.live_of[self].listen(channel_of(topic, group), handler)

    def _check_open(self) -> None:
        if self not in self._room.pages:
            raise RequestError("This page has left. Join again for a new one.", code="closed")

    def leave(self) -> None:
        """Close the page. With its last page the device is away, and has left once
        :meth:`Room.wait` has let ``leave_after`` seconds pass."""
        self._room.close(self)

    @property
    def state(self) -> Any:
        """The state as this page sees it: without what is hidden from it."""
        groups = self._room.groups_of(self.device_id)
        return view(self._room.state, self.device_id, groups, presenter=self.presenter)


class Room:
    """An app and the pages that use it. Made by :func:`ftweb.testing.play`.

    Attributes:
        time: what ``time.time()`` returns in handlers. Only :meth:`wait` advances it.
        pages: those that are open.
        failures: the errors of jobs, ``on_join``, ``on_leave`` and tasks that handlers have left
            behind, which nobody else gets.
        archived: the values that have left the state for the archive, by key.
    """

    def __init__(self, tab: Tab, state: Any, version: int) -> None:
        self.time = round(time.time(), 3)
        self.pages: list[Page] = []
        self.failures: list[RequestError] = tab.failures
        self.archived: dict[str, Any] = {}
        self.live_of: dict[Page, PlayedLive] = {}
        """Used by :class:`Page`."""
        self._live = LiveTable()
        self._tab = tab
        self._opened = 0
        self._leaves_at: dict[str, int] = {}
        """When each device that is away has left."""
        self._machine = Machine()
        self._routes: Routes | None = None
        self._hashed: asyncio.Queue[Forward] = asyncio.Queue()
        server = self._import(outlined=False)
        genesis = commands.genesis(
            guid="play",
            name=server.name,
            bundle="play",
            state=server.initial_state,
            at=self._now(),
            version=server.version,
        )
        self._machine.apply(1, genesis)
        if state is not None:
            saved = check(state, what="The saved state", limit=server.state_limit)
            self._machine.state = upgrade_state(server, saved, version)
        if server.has_disk:
            self._machine.disk = self._await(prepare_disk(server))
            server = self._import()
        self._log = PlayedLog(tab.app, server, self._machine)
        self._begin(server)

    def _now(self) -> int:
        return round(self.time * 1000)

    def _import(self, *, outlined: bool = True) -> Server:
        server = self._tab.load(outlined=outlined)
        self._replica: Server | None = None
        """Under active replication, a second import of the app that checks each request."""
        if server.replication == "active" and (again := self._tab.load()) is not server:
            self._replica, server = server, again
        server.shows_errors = True
        return server

    def _begin(self, server: Server) -> None:
        self._server = server
        self._host = self._host_for(server)
        self._run_due()

    def _host_for(self, server: Server) -> Host:
        watch = self._tab.stopwatch
        return Host(
            server,
            self._machine,
            clock=self._now,
            on_begin=watch.begin,
            on_end=watch.end,
            on_hashed=self._hashed.put_nowait,
            seconds=math.inf,
        )

    @property
    def state(self) -> Any:
        """A copy of the committed state, including hidden values."""
        return clone(self._machine.state)

    def groups_of(self, device_id: str) -> list[str]:
        """The names of a device's groups, sorted."""
        return sorted(self._machine.agenda.groups.of(device_id))

    def join(self, name: str, *, presenter: bool = False) -> Page:
        """Open a page.

        Args:
            name: the device's name. Reusing a name opens another page on the same device, like a
                reload or a second tab.
            presenter: whether it has the presenter's link.
        """
        source = Source(
            client_id=_id(f"page {self._opened}"), device_id=_id(name), presenter=presenter
        )
        self._log.add_sender(source)
        page = Page(self, source)
        self.pages.append(page)
        self.live_of[page] = PlayedLive(source, self._live, lambda: self._machine.agenda)
        self.live_of[page].catch_up()
        self._opened += 1
        self._leaves_at.pop(source.device_id, None)
        self._report(Presence(arrived=[source]))
        return page

    def visit(self) -> httpx.Client:
        """A new visitor of the mounted web app. It keeps its cookies, and follows redirects.

        A request returns when its background tasks have ended. It raises ``RequestError`` with
        ``handler_timeout`` if the route blocks for so long that it would cost the host.
        """
        from ftweb.testing import routes  # late: only ftweb[testing] brings httpx

        if self._server.web is None:
            raise ValueError("The app has no routes: it does not call server.mount().")

        def answer(request: httpx.Request) -> httpx.Response:
            self._routes = self._routes or routes.Routes(
                self._server, self._host, self._machine, self._apply, self._tab.stopwatch
            )
            self._run_due()
            response = self._await(self._routes.answer(request))
            self._archive()
            return response

        return routes.visitor(answer)

    def sql(self, query: str, parameters: Any = (), *, of: str | None = None) -> list[Any]:
        """The rows that a query finds in the committed database. It cannot write.

        Args:
            query: one statement.
            parameters: for its placeholders.
            of: the database's path in the app's directory, if there are several.
        """
        disk = self._machine.disk
        names = [name for name in disk.databases if of in (None, name)]
        if len(names) != 1:
            raise ValueError(f"Give of= one of the app's databases: {disk.databases}.")
        with closing(sqlite3.connect(":memory:")) as database:
            database.deserialize(disk.read(names[0]))
            database.execute("PRAGMA query_only=ON")
            return database.execute(query, parameters).fetchall()

    @property
    def files(self) -> dict[str, bytes]:
        """The committed files of the app's folders, by their paths in its directory."""
        disk = self._machine.disk
        names = (name for name in disk.files if name[-1] != "/" and name not in disk.databases)
        return {name: bytes(disk.read(name)) for name in names}

    def close(self, page: Page) -> None:
        """Used by :class:`Page`."""
        if page in self.pages:
            self.pages.remove(page)
            del self.live_of[page]
            self._live.withdraw(page.client_id)
            self.pass_on_live()
            leave_after = self._machine.agenda.leave_after
            if leave_after and all(other.device_id != page.device_id for other in self.pages):
                self._leaves_at[page.device_id] = self._now() + leave_after

    def pass_on_live(self) -> None:
        """Used by :class:`Page`."""
        pages = list(self.live_of.values()) if self._machine.agenda.topics else []
        for page in pages:
            page.leave_groups()
        for page in pages:
            page.catch_up()

    def change_host(self) -> None:
        """Let another tab take over: it has the committed state, and imports ``app.py`` again.

        A server that was given as an object is not reimported, and keeps its module's variables.
        """
        self._routes = None
        snapshot = self._machine.snapshot()
        self._machine = Machine()
        self._machine.restore(snapshot)
        self._begin(self._import())

    def wait(self, seconds: float) -> None:
        """Advance the handlers' clock, without actually waiting.

        Jobs and ``on_leave`` run on the way, each at its own time.
        """
        end = self.time + seconds
        last = max(round(end * 1000), self._now() + 1)  # "at once" takes a job one millisecond
        while (due := min([self._host.due or math.inf, *self._leaves_at.values()])) <= last:
            self.time = max(self.time, due / 1000)
            end = max(end, self.time)
            gone = [device for device, at in self._leaves_at.items() if at <= due]
            for device in gone:
                del self._leaves_at[device]
            self._report(Presence(gone=gone))
        self.time = end
        self._tab.advance(seconds, self.time)

    def commit(self, request: Forward) -> Effect:
        """Run a request, commit its effects and return its answer. Used by :class:`Page`."""
        self._run_due()
        command = self._await(self._host.run(request))
        while command is None and self._server.hasher is not None:
            command = self._await(self._host.run(self._await(self._hashed.get())))
        assert command is not None, "a new request always has a command"
        if isinstance(command, commands.Request) and not self._is_repeatable(request, command):
            self._host = self._host_for(self._server)
            return self.commit(replace(request, refuse=NOT_REPEATABLE))
        answer = self._apply(command)[-1]
        self._archive()
        return answer

    def _is_repeatable(self, request: Forward, done: commands.Request) -> bool:
        if self._replica is None or (done.error and done.error.ftweb_code in GIVEN_UP):
            return True
        again = self._host_for(self._replica).dry_run(request, at=done.at, seed=done.seed or 0)
        own = self._tab.run(again, self.time + 0.001)  # no two devices have the same time.time()
        parts = ("change", "outbox", "scheduled", "cancelled", "regrouped", "reply", "error")
        return all(encode(getattr(own, part)) == encode(getattr(done, part)) for part in parts)

    def _report(self, presence: Presence) -> None:
        self._await(self._host.run(Forward(epoch=1, term=1, source=_ROOM, presence=presence)))
        self._run_due()

    def _run_due(self) -> None:
        while self._host.due is not None:
            if not (made := self._await(self._host.run_due(SAFE_INTEGER, {}))):
                return
            for command in made:
                self._apply(command)
            self._archive()

    def _archive(self) -> None:
        """Do what a bridge does, without the seal and the disk."""
        for key, value in self._machine.to_archive().items():
            self.archived[key], data = clone(value), encode(value)
            file = describe("archive", "text/plain", [data], chunk_bytes=chunk_bytes_for(len(data)))
            saved = ArchiveFile(key=key, digest=digest(value), manifest=file.to_dict(), index=0)
            command = self._await(
                self._host.run(Forward(epoch=1, term=1, source=_ROOM, saved=saved))
            )
            assert command is not None
            self._apply(command)

    def _await[T](self, work: Coroutine[Any, Any, T]) -> T:
        return self._tab.run(work, self.time)

    def _apply(self, command: commands.Command) -> list[Effect]:
        index = self._machine.applied_index + 1
        self._log.add_entry(index, command)
        effects = self._machine.apply(index, command)
        self._host.applied(index, command)
        for effect in effects:
            if isinstance(effect, Sent):
                for page in self.pages:
                    if effect.to is None or {page.client_id, page.device_id} & set(effect.to):
                        page.messages.append(clone(effect.payload))
            elif isinstance(effect, Ran) and effect.error is not None:
                self.failures.append(effect.error.as_error())
        self.pass_on_live()
        return effects


@contextmanager
def open_room(app: Path | str | Server, state: Any, version: int) -> Iterator[Room]:
    """See :func:`ftweb.testing.play`."""
    __tracebackhide__ = True
    with closing(Tab(app)) as tab:
        yield (room := Room(tab, state, version))
    room._log.check()


def _id(text: str) -> str:
    """An id like those that bridges make; the same in each run."""
    return hashlib.sha256(text.encode()).hexdigest()[:32]
