"""The host: runs the app's handlers while this node leads.

A host begins when a new leader has applied its whole log, and ends when it stops leading. It keeps
a *head*: the state and the sessions as they will be once all the commands it has returned are
applied.

- Requests run one at a time, in the order of the calls to :meth:`Host.handle`. A client's requests
  run in serial order: one that arrives early waits (:meth:`Host.next`). Replayed requests keep
  their original order across clients, since each names its predecessor.
- A handler changes the head state in place, and a request that fails is undone there. The state is
  copied only once, when the host begins.
- The head sessions take the same steps as the replicas' will, with the same time stamps, so both
  decide alike about a request. That is why the commands from :meth:`Host.handle` must be proposed
  at once, in order, and without others between them. If that fails, or the node stops leading, the
  host is thrown away.
- Every answer goes through the log, errors included. For a request whose reply is already in the
  log :meth:`Host.handle` returns None: applying that entry releases the reply, and a replica that
  has applied it can look it up (:meth:`ftweb.app.machine.Machine.reply_for`).
- Once all commands are applied, the head equals the committed state (:meth:`Host.assert_in_step`).
"""

from __future__ import annotations

import asyncio
import inspect
import logging
import random
import time
from collections import deque
from collections.abc import Callable
from typing import Any, Final

import msgspec

from ftweb.app import commands, payload, trust
from ftweb.app.commands import Command
from ftweb.app.machine import Machine
from ftweb.app.messages import TYPE, Source
from ftweb.app.recorder import Recorded
from ftweb.app.server import HTTP_CLIENT, NOT_ASYNC, Server, handler_name
from ftweb.app.sessions import ACKNOWLEDGED, EXPIRED, CachedReply, RequestStatus
from ftweb.app.transaction import CURRENT, SEEDS, Transaction
from ftweb.errors import CODES, FtwebError, LimitError, Refusal
from ftweb.limits import EARLY_REQUESTS, HANDLER_SECONDS, ID_CHARS, STATE_BYTES
from ftweb.protocol.frames import Failure, Forward
from ftweb.raft.types import Index, Json

_log = logging.getLogger(__name__)

ERROR_CHARS: Final = 300
"""Longest text of an exception that is sent to a presenter; the whole traceback is in the log."""

_PLAIN: Final = frozenset({dict, list, str, int, bool, type(None)})
"""Common return types. They skip ``inspect.isawaitable``, which is slow when it returns False."""

_OWN_CODES: Final = frozenset({"bad_reply", "bad_change"})
"""Error codes that are preserved when a handler does not catch the error."""

FOR_PRESENTERS: Final = _OWN_CODES | {"handler_failed"}
"""Codes whose message may quote hidden state. Everybody but presenters gets a generic message."""


class _Failed(Exception):  # noqa: N818 - carries a failure through this module
    def __init__(self, code: str, message: str, *, refusal: bool = False) -> None:
        super().__init__(message)
        self.failure = Failure(code=code, message=message, refusal=refusal)


class Host:
    """Runs the app on the leader.

    Args:
        server: the app, with a handler.
        machine: this node's state machine, with the whole log applied.
        clock: wall clock, milliseconds since 1970.
        chance: returns numbers in [0, 1), for the seeds of ``server.random``.
        on_begin, on_end: called around each handler run, so that a watchdog can end it.
        seconds: the timeout for asynchronous handlers. Only a watchdog can end synchronous ones.
        state_bytes: the largest state; tests pass a small one.
    """

    def __init__(
        self,
        server: Server,
        machine: Machine,
        *,
        clock: Callable[[], float],
        chance: Callable[[], float] = random.random,
        on_begin: Callable[[Forward], None] | None = None,
        on_end: Callable[[], None] | None = None,
        seconds: float = HANDLER_SECONDS,
        state_bytes: int = STATE_BYTES,
    ) -> None:
        self._machine = machine
        self._clock = clock
        self._chance = chance
        self._on_begin = on_begin
        self._on_end = on_end
        self._seconds = seconds
        self._state_bytes = state_bytes
        self._state: Json = payload.clone(machine.state)
        self._bytes = payload.size(self._state)
        """Upper bound on the head state's size; measured again when it reaches the limit."""
        self._sessions = machine.sessions.copy()
        self._pending: deque[Command] = deque()
        """Commands that were handed out and are not yet applied."""
        self._placeholder: Index = 0
        """A new session has a negative number until its log index is known."""
        self._opening: deque[Index] = deque()
        """These numbers, one for each pending ``open``."""
        self._early: dict[tuple[str, int], Forward] = {}
        """Early requests, keyed by the client id and serial that they wait for."""
        self._lock = asyncio.Lock()
        self._ahead = max(0, machine.clock - int(clock()))
        """How far an earlier host's clock was ahead of ours. Added to every time stamp."""
        self.reload_app(server)

    def reload_app(self, server: Server) -> None:
        """Run this version of the app from the next request on."""
        self._server = server
        server.follow(lambda: self._machine.state, self._stamp)

    @property
    def pending(self) -> int:
        """Commands handed out and not yet applied."""
        return len(self._pending)

    async def handle(self, forward: Forward) -> dict[str, Any] | None:
        """Handle a request, or the opening of a session (``serial`` 0).

        Returns:
            The command to propose, at once; None if the log holds it already, or if it has to wait.
        """
        command = await self.run(forward)
        return None if command is None else commands.to_json(command)

    async def run(self, forward: Forward) -> Command | None:
        """The same as :meth:`handle`, without turning the command into JSON."""
        async with self._lock:
            if forward.serial == 0:
                return self._open(forward.source.client_id)
            return await self._request(forward)

    async def dry_run(self, forward: Forward, *, at: int, seed: int) -> commands.Request:
        """Compute a request's result on the machine's state, then undo its changes.

        For :mod:`ftweb.app.rerun`. A host that does this has no head, and must not handle requests.
        """
        state = self._machine.state
        transaction = Transaction(state, forward.payload, at=at, chance=lambda: seed / SEEDS)
        try:
            return await self._run(forward, at, transaction)
        except _Failed as failed:
            return _refuse(forward, at, self._shown(failed.failure, forward))
        finally:
            transaction.recorder.rollback()
            transaction.close()

    def next(self, handled: Forward) -> Forward | None:
        """Return the request that was waiting for this one, if any."""
        key = handled.source.client_id, handled.serial
        waiting = self._early.get(key)
        if waiting is not None and waiting.after is not None and self._awaited(waiting):
            return None  # otherwise two requests that name each other would loop forever
        return self._early.pop(key, None)

    def applied(self, index: Index, data: Command | Json) -> None:
        """Call this for each command, after ``Machine.apply``.

        Raises:
            FtwebError: it is not the next command that this host produced. Somebody else has
                appended to the log, so the host must be discarded.
        """
        command = commands.parse(data)
        expected = self._pending.popleft() if self._pending else None
        if expected is None or _identify(expected) != _identify(command):
            raise FtwebError(
                f"Entry {index} ({command.__struct_config__.tag}) is not what this host handed out"
                " next.",
                code="not_leader",
            )
        if type(command) is commands.Open:
            number = self._opening.popleft()
            if self._sessions.number_of(command.client_id) == number:
                self._sessions.renumber(command.client_id, index)

    def assert_in_step(self) -> None:
        """With nothing pending, head and committed copy must be equal. For tests: it is slow.

        Raises:
            AssertionError: they are not.
        """
        assert not self._pending, f"{len(self._pending)} commands are pending"
        committed = payload.encode(self._machine.state)
        assert payload.encode(self._state) == committed, "head state differs"
        assert self._sessions.to_json() == self._machine.sessions.to_json(), "sessions differ"
        assert self._bytes >= len(committed), "the bound of the state's size is too low"

    def stamp(self, command: commands.Bridges) -> commands.Bridges:
        """Give a ``bridges`` command its time. The result must be proposed at once."""
        command = msgspec.structs.replace(command, at=self._stamp())
        self._sessions.advance(command.at)
        self._pending.append(command)
        return command

    def correct_clock(self, at: int) -> commands.SetClock | None:
        """Build a ``clock`` command to propose at once, if the shared clock is far ahead."""
        if not self._sessions.correct_clock(at):
            return None
        self._ahead = max(0, at - int(self._clock()))
        self._pending.append(command := commands.SetClock(at=at))
        return command

    # --- sessions -----------------------------------------------------------------------------

    def _open(self, client_id: str) -> commands.Open | None:
        if client_id in self._sessions:
            return None
        command = commands.Open(client_id=client_id, at=self._stamp())
        self._placeholder -= 1
        self._sessions.advance(command.at)
        self._sessions.open(client_id, self._placeholder)
        self._opening.append(self._placeholder)
        self._pending.append(command)
        return command

    def _stamp(self) -> int:
        now = max(int(self._clock()) + self._ahead, self._sessions.clock)
        return min(now, payload.SAFE_INTEGER)  # a host that lied may have gone right up to it

    # --- requests -----------------------------------------------------------------------------

    async def _request(self, forward: Forward) -> commands.Request | None:
        client_id, session, serial = forward.source.client_id, forward.session, forward.serial
        number = self._sessions.number_of(client_id)
        if number is not None and number < 0 and session > self._machine.applied_index:
            return None  # the session has no number yet, so the client is guessing
        adopt = not self._sessions.knows(client_id, session) and self._machine.lineage.is_foreign(
            session, self._machine.applied_index
        )
        replay = forward.replay is not None
        looked = self._sessions.classify(client_id, session, serial, adopt=adopt, replay=replay)
        if looked is RequestStatus.REPLIED and not (adopt or self._reply_has_changed(forward)):
            return None
        at = self._stamp()
        status = self._sessions.classify(
            client_id, session, serial, at=at, adopt=adopt, replay=replay
        )
        if status is not RequestStatus.NEW:
            if (commands.Request, client_id, session, serial) in map(_identify, self._pending):
                return None  # its refusal is already pending
            error = EXPIRED if status is RequestStatus.EXPIRED else ACKNOWLEDGED
            command = _refuse(forward, at, error)
            return self._record_pending(forward, command, adopt=adopt, status=status)
        if (awaited := self._awaited(forward)) is not None:
            self._early[awaited] = forward
            if len(self._early) > EARLY_REQUESTS:
                del self._early[next(iter(self._early))]  # its client will retry
            return None
        transaction = Transaction(self._state, forward.payload, at=at, chance=self._chance)
        try:
            command = await self._run(forward, at, transaction)
        except _Failed as failed:
            transaction.abandon()
            self._state = transaction.recorder.root
            command = _refuse(forward, at, self._shown(failed.failure, forward), transaction.seed)
        except BaseException:
            transaction.abandon()
            self._state = transaction.recorder.root
            raise
        return self._record_pending(forward, command, adopt=adopt, status=status)

    def _shown(self, failure: Failure, forward: Forward) -> Failure:
        """The failure, without the details that its sender may not see."""
        details = forward.source.presenter or self._server.shows_errors
        # Other replicas could not confirm the details: they vary with the version of Python.
        generic = not details or self._server.replication == "active"
        if generic and failure.ftweb_code in FOR_PRESENTERS:
            return Failure(code=failure.code, message=CODES[failure.code])
        return failure

    def _awaited(self, forward: Forward) -> tuple[str, int] | None:
        """Client id and serial of the request that has yet to run before this one."""
        client_id, serial, after = forward.source.client_id, forward.serial, forward.after
        if forward.replay is None:
            follows = self._sessions.follows(client_id, serial, forward.acknowledged)
            return None if follows else (client_id, serial - 1)
        if after is None:
            return None
        foreign = self._machine.lineage.is_foreign(after.session, self._machine.applied_index)
        status = self._sessions.classify(
            after.client_id, after.session, after.serial, adopt=foreign, replay=True
        )
        return (after.client_id, after.serial) if status is RequestStatus.NEW else None

    def _reply_has_changed(self, forward: Forward) -> bool:
        """Whether the cached reply differs from the one given in the other epoch."""
        kept = self._sessions.cached_reply(forward.source.client_id, forward.serial)
        return _differs(forward, kept)

    def _record_pending(
        self, forward: Forward, command: commands.Request, *, adopt: bool, status: RequestStatus
    ) -> commands.Request:
        """Update the head's sessions as applying the command will, and mark it as pending."""
        replay = forward.replay is not None
        if adopt or replay:
            command = msgspec.structs.replace(command, adopt=adopt, replay=replay)
        answer = self._sessions.answer(
            client_id=command.client_id,
            session=command.session,
            serial=command.serial,
            acknowledged=command.acknowledged,
            at=command.at,
            kept=CachedReply(payload=command.reply, error=command.error),
            adopt=adopt,
            replay=replay,
        )
        if status is not RequestStatus.ACKNOWLEDGED and _differs(forward, answer):
            command = msgspec.structs.replace(command, outcome=True)
        self._pending.append(command)
        return command

    async def _run(self, forward: Forward, at: int, transaction: Transaction) -> commands.Request:
        """Run the handler and build a command from its result.

        Raises:
            _Failed: the request is answered with an error; the caller undoes the rest.
        """
        if (given := forward.refuse) is not None:
            text = _unicode(given.message[:ERROR_CHARS])
            raise _Failed(given.code[:ID_CHARS], text, refusal=given.refusal)
        asked = trust.read(forward.payload)
        if asked is not None:
            refusal = trust.refusal(asked, self._machine.helpers, forward.source)
            if refusal is not None:
                raise _Failed(refusal, CODES[refusal])
            transaction.close()
            return _command(forward, at=at, request=transaction.request)
        handler = self._server.handler_for(forward.source.client_id, forward.payload)
        if handler is None:
            raise _Failed("no_handler", _nobody_answers(forward.payload))
        try:
            message = payload.check(forward.payload, what="The request")
        except LimitError as error:
            raise _Failed(error.code, error.message) from None
        except (TypeError, ValueError) as error:
            raise _Failed("bad_frame", str(error)) from None
        name = handler_name(handler)
        result = await self._call(forward, message, transaction, name)
        try:
            reply = payload.check(result, what=f"The reply of handler {name}")
        except (TypeError, ValueError, LimitError) as error:
            raise _Failed("bad_reply", str(error)) from None
        try:
            recorded = transaction.finish()
            command = _command(
                forward,
                at=at,
                request=transaction.request,
                change=recorded.operations,
                outbox=transaction.outbox,
                reply=reply,
                seed=transaction.seed,
                early=self._server.ack == "leader" and forward.replay is None,
            )
        except FtwebError as error:
            raise _Failed(error.code, f"Handler {name}: {error.message}") from None
        self._check_growth(transaction, recorded, name)
        transaction.close()
        self._state = transaction.recorder.root
        return command

    async def _call(
        self, forward: Forward, message: Json, transaction: Transaction, name: str
    ) -> Any:
        source = Source(
            client_id=forward.source.client_id,
            device_id=forward.source.device_id,
            presenter=forward.source.presenter,
            replayed=forward.replay is not None,
        )
        token = CURRENT.set((self._server, transaction))
        started = time.monotonic()
        if self._on_begin is not None:
            self._on_begin(forward)
        try:
            result = self._server.call(message, source, forward.serial)
            if type(result) not in _PLAIN and inspect.isawaitable(result):
                if self._server.replication == "active":
                    raise TypeError(NOT_ASYNC)
                limit = asyncio.timeout(self._seconds)
                try:
                    async with limit:
                        result = await result
                except TimeoutError:
                    if not limit.expired():
                        raise
                    raise _Failed(
                        "handler_timeout",
                        f"Handler {name} took longer than {self._seconds:g} s. Nothing was "
                        "changed.",
                    ) from None
            return result
        except Refusal as refusal:
            raise self._refused(refusal, name) from None
        except (Exception, SystemExit, asyncio.CancelledError) as error:
            if isinstance(error, _Failed) or _is_cancelled(error):
                raise
            _log.exception("Handler %s failed on a request of %s.", name, source.client_id)
            code = "handler_failed"
            if isinstance(error, FtwebError) and error.code in _OWN_CODES:
                code = error.code
            raise _Failed(
                code,
                f"Handler {name} raised {_describe(error)}. Nothing was changed.",
            ) from None
        finally:
            CURRENT.reset(token)
            if self._on_end is not None:
                self._on_end()
            took = time.monotonic() - started
            if took > self._seconds:
                _log.warning("Handler %s took %.1f s; others wait meanwhile.", name, took)

    def _refused(self, refusal: Refusal, name: str) -> _Failed:
        code: object = refusal.code
        if not isinstance(code, str) or not 0 < len(code) <= ID_CHARS or not code.isprintable():
            return _Failed(
                "handler_failed",
                f"Handler {name} raised a Refusal whose code is not a short string. Nothing was "
                "changed.",
            )
        return _Failed(_unicode(code), _text(refusal), refusal=True)

    def _check_growth(self, transaction: Transaction, recorded: Recorded, name: str) -> None:
        """Enforce the state's size limit. The state is measured only when it may be too large."""
        bound = self._bytes + recorded.size
        if bound > self._state_bytes:
            bound = payload.size(transaction.recorder.root)
            if bound > self._state_bytes:
                raise _Failed(
                    "state_too_large",
                    f"Handler {name} would make the state {bound} bytes large; at most "
                    f"{self._state_bytes} are allowed. Nothing was changed.",
                )
        self._bytes = bound


def _nobody_answers(message: Json) -> str:
    if isinstance(message, dict) and isinstance(message.get(TYPE), str):
        return _unicode(
            f"The app has no handler for messages of type {message[TYPE]!r:.{ID_CHARS}}."
        )
    return (
        f"The app has no handler for this message. One for it would be an object with a `{TYPE}`."
    )


def _command(forward: Forward, **result: Any) -> commands.Request:
    """A request with its result.

    Raises:
        LimitError: ``too_large``: the command does not fit in a log entry.
    """
    return commands.check_size(
        commands.Request(
            client_id=forward.source.client_id,
            session=forward.session,
            serial=forward.serial,
            acknowledged=forward.acknowledged,
            proof=forward.proof,
            **result,
        )
    )


def _identify(command: Command) -> tuple[object, ...]:
    """What tells a command from the other pending ones."""
    if type(command) is commands.Request:
        return commands.Request, command.client_id, command.session, command.serial
    return type(command), getattr(command, "client_id", None)


def _differs(forward: Forward, kept: CachedReply) -> bool:
    told = forward.replay
    return told is not None and (told.payload, told.error) != (kept.payload, kept.error)


def _refuse(
    forward: Forward, at: int, failure: Failure, seed: int | None = None
) -> commands.Request:
    """Build an error command. It includes the request, so that the proof can be verified. An HTTP
    request is omitted: it has no proof and may contain a password."""
    request = None if forward.source.client_id.startswith(HTTP_CLIENT) else forward.payload
    return _command(forward, at=at, request=request, error=failure, seed=seed)


def _is_cancelled(error: BaseException) -> bool:
    """Whether our own task is being cancelled, rather than one that the handler awaited."""
    if not isinstance(error, asyncio.CancelledError):
        return False  # checked first, since the simulator has no running event loop
    task = asyncio.current_task()
    return bool(task and task.cancelling())


def _text(error: BaseException) -> str:
    """An exception's message, truncated and safe to encode."""
    try:
        text = str(error)
    except Exception:
        text = ""
    return _unicode(text[:ERROR_CHARS])


def _describe(error: BaseException) -> str:
    text = _text(error).rstrip(".")
    return f"{type(error).__name__}: {text}" if text else type(error).__name__


def _unicode(text: str) -> str:
    return text.encode(errors="replace").decode()
