"""Runs one HTTP request that may change the state, and decides when others must wait for it.

- It runs beside all others and without a time limit, until it first uses the state. Then it takes a
  *turn*: it becomes the host's current request, until its response is complete.
- ``server.change()`` cannot wait. So the route's tasks take a step only when the host is free.
- What it sends before its turn goes straight to the client. The rest waits for the commit.
- Its last ``send`` returns when the client has the response. A change after that, by a background
  task, is a turn of its own, which ends when the task next waits.
- Reading takes no turn after the response, nor before the end of a large body, which may be slow.
- The watchdog times each step, so it ends a route that blocks and never one that waits.
- With a database or a folder, every request is a route, and has the files during each step. It
  takes a turn if it has written by the time it sends or waits: the host has been free until then.
  Without a turn, what it sends waits until all that it may have read is committed.
- In an app without atomic requests, every request is a route too, called a *view*. It has
  VIEW_SECONDS.
- A *repeat* is a request that an earlier host was lost with. That one may have committed its
  writes, so without a key a repeat may only read. If it writes, that is undone and it gets 503.
"""

from __future__ import annotations

import asyncio
import dataclasses
import logging
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from pathlib import Path
from threading import get_ident
from typing import Final

from ftweb.app import Replied
from ftweb.app.api import hashing
from ftweb.app.api.folder import working_in
from ftweb.app.api.server import HTTP_ROUTE, HTTP_VIEW
from ftweb.app.api.transaction import ON_DEMAND, Transaction, Undone, Visit
from ftweb.app.disk.head import DiskHead
from ftweb.app.disk.workspace import CALLER
from ftweb.app.host.provenance import HTTP_CONTINUED
from ftweb.errors import FtwebError
from ftweb.flyweb.cookies import LOGINS
from ftweb.flyweb.exchange import (
    WITHHELD,
    App,
    Message,
    Receive,
    RetryOnAnotherHostError,
    Scope,
    Send,
)
from ftweb.flyweb.recorded import FAILED, Request, Response, has_effect
from ftweb.flyweb.steps import StepPermit, supervise
from ftweb.flyweb.submitter import HostingEndedError, Submitter, Ticket
from ftweb.flyweb.wire import Repeat, Withheld
from ftweb.limits import HANDLER_SECONDS, HTTP_REPLY_BYTES, REPLAY_PIECE_CHARS, VIEW_SECONDS
from ftweb.raft.types import Json

_log = logging.getLogger(__name__)

PATH_CHARS: Final = 1000
"""How much of its path names a request that is too large to be replayed."""

TOO_SLOW: Final = (
    f"%s was not done within {HANDLER_SECONDS:g} s of its first use of the state, while everybody "
    "waited. Nothing was changed. Wait before you use the state, or in a background task."
)

VIEW_TOO_SLOW: Final = (
    f"%s was not done within {VIEW_SECONDS:g} s of its first write. Nothing was changed."
)

IN_OTHER_THREAD: Final = "A thread cannot change the state. Let the route do it with the result."

MAY_BE_DONE: Final = "The host has changed. This may have been done, so it was not done again."


class UncertainTurnError(HostingEndedError):
    """This node no longer hosts, and the next one may have the route's writes."""


class Route:
    """The app's run for one request.

    Args:
        request: what the log may keep; None if the body is too large for that.
        on_turn: called when it has taken a turn. The host's handler must then await :meth:`hold`.
        reads: it is a route only because of the files. It reads the committed state, and the
            watchdog does not time it.
        directory: the working directory for its steps, if it has the files.
        undone: what it loses if it fails. It is a view if that is nothing.
        repeat: how far it had come at an earlier host, if it is a repeat without a key.

    Attributes:
        name: the method and the path.
        response: all of the response that has not been sent.
        started: a part of the response has been sent.
        is_refused: it is a repeat that has tried to write.
        too_slow: the error text for a timeout, with a place for the name.
    """

    def __init__(
        self,
        scope: Scope,
        request: Request | None,
        submitter: Submitter,
        ticket: Ticket,
        on_turn: Callable[[Route], None],
        *,
        reads: bool = False,
        directory: Path | None = None,
        undone: Undone = "everything",
        repeat: Repeat | None = None,
    ) -> None:
        self.name = f"{scope['method']} {scope['raw_path'].decode('latin-1')}"
        self.response = Response()
        self.started = self._has_taken_turn = self.is_refused = False
        self._undone, self._atomic, self._repeat = undone, undone != "nothing", repeat
        self.too_slow = TOO_SLOW if self._atomic else VIEW_TOO_SLOW
        self._thread = get_ident()
        self._scope = scope
        self._request = request
        self._has_body = request is not None
        self._submitter = submitter
        self._ticket = ticket
        self._on_turn = on_turn
        self._reads, self._directory = reads, directory
        self._disk = submitter.disk
        self._read_revision: int | None = None
        """The revision of the disk that must be committed before it sends more."""
        self._use_count = 0
        self._attempts = hashing.current()
        self._turn: Transaction | None = None
        self._reply: asyncio.Future[Replied] | None = None
        """The reply to the turn that the response waits for."""
        self._permits: set[StepPermit] = set()
        self._stepped = asyncio.Event()
        self._answered = asyncio.Event()
        self._returned = self._over = self._turn_has_key = False
        self._first_effect = ""
        """``CLIENT/SERIAL`` of its first turn that had an effect."""

    # --- for the middleware -------------------------------------------------------------------

    def start(self, app: App, receive: Receive, send: Send) -> asyncio.Task[None]:
        """Run the app. The caller must :meth:`end` the route in any case."""
        self._client_receive, self._client_send = receive, send
        self._task = supervise(self._run(app), self)
        return self._task

    async def wait_for_reply(self) -> Replied | None:
        """Wait for the turn's reply. None if the app has responded or returned without a turn.

        Raises:
            HostingEndedError: this node no longer hosts.
        """
        await self._wait_until(
            lambda: bool(self._reply is not None or self._answered.is_set() or self._returned)
        )
        try:
            return None if self._reply is None else await self._reply
        except HostingEndedError:
            if self.started:
                raise RuntimeError("The host has changed in the middle of a response.") from None
            if self._has_taken_turn:
                raise UncertainTurnError from None
            raise

    @property
    def is_running(self) -> bool:
        """Whether the app has yet to return."""
        return not (self._returned or self._over)

    def mark_answered(self) -> None:
        """Record that the client has its response, which lets the app go on."""
        self._answered.set()

    def end(self) -> None:
        """Cancel the app if it still runs. Tasks that it leaves behind are free, and cannot
        write."""
        self._over = True
        self._task.cancel()
        self._stepped.set()
        self._release_permits()

    def _release_permits(self) -> None:
        for permit in self._permits:
            if not permit.done():
                permit.set_result(None)

    async def hold(self) -> Json:
        """Wait, as the host's handler, until the route is done with its turn. Return the reply."""
        turn = self._turn
        assert turn is not None
        try:
            await self._wait_until(
                lambda: self._returned or (self.response.complete and not turn.changing)
            )
        except asyncio.CancelledError:
            self.end()
            raise
        finally:
            self._turn = None
        attempts = self._attempts
        if attempts is not None and attempts.wanted is not None:
            self._submitter.give_back(self._turn_id, hashing.HashWanted())
            raise hashing.HashWanted
        if self._repeat is not None and has_effect(turn):
            self._undo_repeat(turn)
            return None
        request, response = self._request, self.response
        has_failed = not (response.complete and response.status < 400)
        if has_failed and request and self._undone != "everything":
            request = {**request, FAILED: True}
        reply = response.prepare_log_entry(
            turn, request, keyed=self._turn_has_key, undone=self._undone
        )
        if attempts is not None:
            attempts.is_last = True
            if attempts.has_password:  # a registration may well come without a cookie
                turn.request = None
        logins = self._scope.get(LOGINS, ())
        turn.visit = Visit(request=self._request, logins=logins, continues=self._first_effect)
        if self._first_effect:
            turn.request = None
            return HTTP_CONTINUED
        if has_effect(turn):
            self._first_effect = f"{self._turn_id.client_id}/{self._turn_id.serial}"
            if turn.request is None and self._submitter.is_provisional:
                await self._send_to_journal(turn, request)
        return reply

    def _undo_repeat(self, turn: Transaction) -> None:
        """Undo a repeat's turn, and refuse the request unless an earlier host has confirmed it."""
        turn.undo()
        turn.request = None
        if self._attempts is not None:
            self._attempts.is_last = True
        if self._answered.is_set():
            _log.warning("A background task of %s was undone: an earlier host had it.", self.name)
        elif self._repeat == "unanswered" or self.started:
            self.response, self.is_refused = Response.plain(503, MAY_BE_DONE), True

    async def _send_to_journal(self, turn: Transaction, request: Request | None) -> None:
        """Give the bridge what a replay needs and the log lacks: the request, and its writes."""
        name = {"method": self._scope["method"], "path": self._scope["path"][:PATH_CHARS]}
        parts, writes = [request or name], ""
        with suppress(FtwebError):  # the host refuses such writes in a moment
            writes = "" if turn.has_other_effects else turn.writes()
        for start in range(0, len(writes), REPLAY_PIECE_CHARS):
            parts.append({"piece": writes[start : start + REPLAY_PIECE_CHARS]})
        for part in parts:
            withheld = Withheld(id=self._turn_id, request=part)
            await self._client_send({"type": WITHHELD, "part": withheld})

    async def _wait_until(self, condition: Callable[[], bool]) -> None:
        while not (self._over or condition()):
            self._stepped.clear()
            await self._stepped.wait()

    # --- for the app's tasks ------------------------------------------------------------------

    def delay(self, *, waited: bool) -> StepPermit | None:
        if self._over or (self._turn is not None and self._turn.running):
            return None
        if not self._submitter.wait_in_line(permit := StepPermit(), queued=waited):
            return None
        self._permits.add(permit)
        permit.add_done_callback(self._permits.discard)
        return permit

    def step(self) -> AbstractContextManager[None]:
        return nullcontext() if self._over else self._step()

    @contextmanager
    def _step(self) -> Iterator[None]:
        is_timed = not (self._reads and self._atomic)
        prefix = HTTP_ROUTE if self._atomic else HTTP_VIEW
        try:
            with (
                self._submitter.watch_route(prefix + self.name) if is_timed else nullcontext(),
                nullcontext() if self._disk is None else self._use_files(self._disk),
            ):
                yield
        finally:
            self._stepped.set()

    @contextmanager
    def _use_files(self, disk: DiskHead) -> Iterator[None]:
        """Give the route the files for one step, and free them unless it has taken a turn."""
        if disk.owner is self:
            disk.workspace.sharing.offer()
        elif disk.owner is None and not self._returned:  # after that, no write would be kept
            disk.enter(self)
        self._use_count = disk.workspace.use_count
        try:
            with working_in(self._directory):
                yield
        finally:
            self._review_disk(waits=not self.response.complete)
            if disk.owner is self and not (self._turn and self._turn.running):
                disk.leave()

    def _review_disk(self, *, waits: bool = False) -> None:
        """Take a turn if the route has written, and note what it may have read."""
        if (disk := self._disk) is None or self._turn or self._returned or self._over:
            return
        if disk.workspace.use_count != self._use_count:
            self._read_revision, self._use_count = disk.disk.revision, disk.workspace.use_count
        if disk.owner is self and disk.must_hold_files(for_reading=waits):
            self._take_turn()

    async def _await_what_was_read(self, disk: DiskHead) -> None:
        # Nothing reports a look at a file's name or size, so the head always waits.
        seen, self._read_revision = (
            self._read_revision if self.started else disk.disk.revision,
            None,
        )
        if seen is None or self._reply is not None:
            return
        try:
            await self._submitter.wait_for_commit(disk, seen)
        except HostingEndedError as error:
            if self._reply is None:
                self._reply = asyncio.get_running_loop().create_future()
                self._reply.set_exception(error)

    async def _run(self, app: App) -> None:
        ON_DEMAND.set(self._provide_transaction)
        CALLER.set(self)
        if self._disk is not None and not self._disk.is_open:  # it has waited through a hand-over
            self._returned = True
            raise RetryOnAnotherHostError
        try:
            with hashing.suppress_void_errors():
                await app(self._scope, self._receive, self._send)
            self._review_disk()
        except Exception:
            if self._undone != "everything":
                self._review_disk()
            if self._disk and self._turn and not self._answered.is_set():
                self.response.complete = False  # a commit() after the response may have failed
            raise
        finally:
            if self._ticket.keyed and self._reply is None and not self._over:
                self._take_turn()  # the log keeps a failure too
            self._returned = True

    def _provide_transaction(self, writes: bool) -> Transaction | None:
        """Return the route's transaction when it uses the state, taking a turn if it needs one."""
        if self._over or self._returned:
            return None
        if self._turn is not None:
            return self._turn if self._turn.running else None
        if not writes and (self.response.complete or not self._has_body or self._reads):
            return None
        if get_ident() != self._thread:
            if writes:
                raise FtwebError(IN_OTHER_THREAD, code="not_replicated")
            return None
        if self._take_turn() is None:
            raise FtwebError("This tab cannot change the state now.", code="not_leader")
        return self._turn

    def _take_turn(self) -> Transaction | None:
        first = self._reply is None and not self._answered.is_set()
        ticket = self._ticket if first else dataclasses.replace(self._ticket, keyed=None)
        self._turn_has_key = ticket.keyed is not None
        try:
            self._turn_id, self._turn, reply = self._submitter.take_turn(ticket)
            self._has_taken_turn = True
            self._on_turn(self)
            self._release_permits()  # its other tasks would wait in line behind their own turn
        except HostingEndedError as error:
            reply = asyncio.get_running_loop().create_future()
            reply.set_exception(error)
        if first:
            self._reply = reply
        else:
            reply.add_done_callback(self._log_background_failure)
        self._stepped.set()
        return self._turn

    def _log_background_failure(self, reply: asyncio.Future[Replied]) -> None:
        """Log the error of a background task's turn, since nobody waits for its reply."""
        if reply.exception() is not None:
            _log.error("The host has changed during a background task of %s.", self.name)
        elif (failure := reply.result().error) is None:
            return
        elif failure.ftweb_code == "handler_timeout":
            _log.error(self.too_slow, f"A background task of {self.name}")
        else:
            _log.error("A background task of %s has failed: %s", self.name, failure.message)

    async def _receive(self) -> Message:
        message = await self._client_receive()
        if message["type"] == "http.request" and not message.get("more_body", False):
            self._has_body = True
        if message["type"] == "http.disconnect" and (self.response.complete or self._ticket.keyed):
            # Frameworks cancel a route on this news. One with a key must go on, for a retry.
            await self._answered.wait()
            await asyncio.sleep(0)
        return message

    async def _send(self, message: Message) -> None:
        response = self.response
        if self._disk is not None:
            self._review_disk()
            await self._await_what_was_read(self._disk)
        if self._reply is None and not self._ticket.keyed:
            response.take(message, buffer=False)
            self.started = True
            if response.complete:
                self.mark_answered()
            await self._client_send(message)
            return
        response.take(message)
        if self._ticket.keyed and len(response.body) > HTTP_REPLY_BYTES:
            response.complete = True
        if not response.complete:
            if message["type"] == "http.response.body":
                await asyncio.sleep(0)  # an endless stream must run into the time limit
            return
        if self._reply is None:
            self._take_turn()
        if self._turn is None or not self._turn.changing:  # FastAPI ends dependencies after this
            await self._answered.wait()
