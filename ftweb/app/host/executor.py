"""Runs one handler or job on a host's head state, and accepts or undoes what it did.

:mod:`ftweb.app.host.host` decides when a function runs, and whether it may.
"""

from __future__ import annotations

import copy
from collections.abc import Callable
from functools import partial
from typing import Any

from msgspec.structs import replace

from ftweb.app import commands
from ftweb.app.api import hashing
from ftweb.app.api.hooks import name_of
from ftweb.app.api.messages import Source
from ftweb.app.api.server import HTTP_CLIENT, Server
from ftweb.app.api.transaction import Transaction
from ftweb.app.commands import Job, Run
from ftweb.app.disk.head import DiskHead
from ftweb.app.host import results
from ftweb.app.host.calls import FOR_PRESENTERS, CallError, call
from ftweb.app.host.stamping import Stamper
from ftweb.app.host.state_copy import GradualCopy
from ftweb.app.machine import archive, door, trust
from ftweb.app.machine.machine import Machine
from ftweb.app.machine.vault import PresenterKeys, describe_private_change, lock_value
from ftweb.app.state import patch, payload
from ftweb.app.state.placeholder import PrivateDataNeeded, measure_whole
from ftweb.app.state.private import Places
from ftweb.errors import CODES, AppLoadError, FtwebError, LimitError
from ftweb.limits import COMMAND_BYTES, VIEW_SECONDS
from ftweb.protocol import frames
from ftweb.protocol.frames import Failure, Forward
from ftweb.protocol.sealed import is_sealed
from ftweb.raft.types import Json


class Executor:
    """Runs the app's functions for one host, and holds its head state.

    ``at`` is the time at which the host begins. The other arguments are those of
    :class:`ftweb.app.host.host.Host`.

    Attributes:
        state: the head state.
        disk: the head of the databases and files, if the app has any.
        stamper: stamps the writes to them.
        bytes: an upper bound on the state's size; measured again when it reaches the limit.
    """

    def __init__(
        self,
        server: Server,
        machine: Machine,
        *,
        on_begin: Callable[[Forward], None] | None,
        on_end: Callable[[], None] | None,
        on_wait: Callable[[Forward], None] | None,
        seconds: float,
        state_bytes: int | None,
        at: int,
        copy: GradualCopy | None = None,
        keys: PresenterKeys | None = None,
    ) -> None:
        self.server = server
        self._keys = keys
        self._machine = machine
        self._on_begin = on_begin
        self._on_end = on_end
        self._on_wait = on_wait
        self._seconds = seconds
        self._state_bytes = state_bytes
        self.state: Json = payload.clone(machine.state) if copy is None else copy.value
        self._is_partial = bool(machine.vault)
        self.bytes = measure_whole(self.state, is_partial=self._is_partial)
        self.disk: DiskHead | None = None
        self.stamper = Stamper(machine, at)

    def use(self, server: Server) -> None:
        """Run this version of the app.

        Raises:
            AppLoadError: it has a database or a folder, and the data has none.
        """
        self.server = server
        if not server.has_disk:
            return
        if server.workspace is None or not self._machine.disk.prepared_for:
            raise AppLoadError(
                "The app's database or folder has not been set up. Start it with `ftweb run`, or "
                "give play() the app's directory."
            )
        self.disk = DiskHead(server.workspace, (self.disk or self._machine).disk)

    async def request(
        self, forward: Forward, at: int, transaction: Transaction
    ) -> commands.Request:
        """Run the handler, and build a command from its result or its error.

        Raises:
            PrivateDataNeeded: only a host with the whole state can run it. Nothing was changed.
        """
        try:
            return await self._run_handler(forward, at, transaction)
        except BaseException as error:
            self.undo(transaction)
            if not isinstance(error, CallError):
                raise
            failure = self._redact_failure(error.failure, presenter=forward.source.presenter)
            return results.refusal(forward, at, failure, transaction.seed)

    def undo(self, transaction: Transaction) -> None:
        transaction.abandon()
        self.state = transaction.recorder.root

    def archive(self, saved: frames.ArchiveFile, at: int) -> commands.Archived | None:
        """Replace a waiting value by its saved file. Return None if that value is not waiting."""
        if not archive.is_current(self.state, saved):
            return None
        places, change = Places(self.state), archive.change(self.state, saved)
        self.state = patch.apply(self.state, change)
        self.bytes = measure_whole(self.state, is_partial=self._is_partial)
        command = commands.Archived(at=at, saved=saved)
        return replace(command, **self._describe_privacy(places, change, self.state))

    async def _run_handler(
        self, forward: Forward, at: int, transaction: Transaction
    ) -> commands.Request:
        if (given := forward.refuse) is not None:
            raise results.error_of(given)
        if self._is_built_in(forward):
            transaction.close()
            return results.answer(forward, at=at, request=transaction.request)
        if (repeated := self._repeat_writes(forward, at)) is not None:
            transaction.close()
            return repeated
        handler = self.server.handler_for(forward.source.client_id, forward.payload)
        if handler is None:
            raise CallError("no_handler", results.describe_missing_handler(forward.payload))
        try:
            sent = transaction.opened if is_sealed(forward.payload) else forward.payload
            if sent is None and forward.payload is not None:
                raise CallError("bad_seal", CODES["bad_seal"])
            message = payload.check(sent, what="The request")
        except LimitError as error:
            raise CallError(error.code, error.message) from None
        except (TypeError, ValueError) as error:
            raise CallError("bad_frame", str(error)) from None
        name, sender = f"Handler {name_of(handler)}", forward.source
        source = Source(
            client_id=sender.client_id,
            device_id=sender.device_id,
            presenter=sender.presenter,
            replayed=forward.replay is not None,
        )
        function = partial(self.server.call, message, source, forward.serial)
        result = await self._call(forward, transaction, name, function)
        try:
            reply = payload.check(result, what=f"The reply of handler {name_of(handler)}")
        except (TypeError, ValueError, LimitError) as error:
            raise CallError("bad_reply", str(error)) from None
        early = self.server.ack == "leader" and forward.replay is None
        build = partial(results.answer, forward, at=at, request=transaction.request)
        return self._build_result(
            transaction, name, partial(build, reply=reply, early=early), forward
        )

    def _repeat_writes(self, forward: Forward, at: int) -> commands.Request | None:
        """Merge an HTTP request of another history by repeating its writes.

        Returns its command, or None if its route has to run.

        Raises:
            CallError: the route must not run either.
        """
        is_http = forward.source.client_id.startswith(HTTP_CLIENT)
        if self.disk is None or forward.replay is None or not is_http:
            return None
        if self.stamper.store_piece(forward):
            return results.answer(forward, at=at)
        if (repeated := self.stamper.repeat_writes(forward, self.disk)) is None:
            return None
        writes, stamp = repeated
        self.stamper.record_stamp(stamp)
        reply = forward.replay.payload
        return results.answer(forward, at=at, reply=reply, writes=writes, stamp=stamp)

    def _is_built_in(self, forward: Forward) -> bool:
        """Whether a request bypasses the app.

        Raises:
            CallError: it does, and is refused.
        """
        if door.is_refused(forward.payload, forward.source):
            raise CallError("presenters_only", CODES["presenters_only"])
        if (asked := trust.read(forward.payload)) is None:
            return door.read(forward.payload) is not None
        if (refusal := trust.refusal(asked, self._machine.helpers, forward.source)) is not None:
            raise CallError(refusal, CODES[refusal])
        return True

    async def _call(
        self, watched: Forward, transaction: Transaction, name: str, function: Callable[[], Any]
    ) -> Any:
        if transaction.recorder.root is self.state:  # a dry run has another, whose size is unknown
            transaction.bytes_before = self.bytes
        transaction.recorder.is_partial = self._is_partial
        is_http = watched.source.client_id.startswith(HTTP_CLIENT)
        seconds = VIEW_SECONDS if is_http and not self.server.atomic_requests else self._seconds
        if self.disk is not None and self.disk.owner not in (None, transaction):
            # A route has the files, and reports its own steps to the watchdog.
            return await call(self.server, transaction, name, function, seconds)
        if self.disk is not None and transaction.disk is None:
            transaction.disk = self.disk
            self.disk.enter(transaction)
        if self._on_begin is not None:
            self._on_begin(watched)
        try:
            waits = self._on_wait and partial(self._on_wait, watched)
            if (guard := self.server.guard) is None:
                return await call(self.server, transaction, name, function, seconds, waits)
            with guard.watch_request() as find_loss:
                result = await call(self.server, transaction, name, function, seconds, waits)
                if loss := find_loss():
                    raise CallError("not_replicated", f"{name}: {loss}")
            return result
        finally:
            if self._on_end is not None:
                self._on_end()
            if hashing.is_void():
                raise hashing.HashWanted  # the app may have caught it

    async def _call_with_hashes(
        self, watched: Forward, transaction: Transaction, name: str, function: partial[Any]
    ) -> None:
        """Call a run's function again and again, until it has all its password hashes.

        Unlike a request, a run cannot be postponed, so everybody waits meanwhile.
        """
        assert self.server.hasher is not None
        attempts = hashing.Attempts(self.server.hasher, watched.source.client_id)
        while True:
            with attempts.attempt():
                fresh_call = partial(function, **copy.deepcopy(function.keywords))
                await self._call(watched, transaction, name, fresh_call)
            if attempts.wanted is None:
                return
            transaction.undo()
            await attempts.fetch()

    def _build_result[R: (commands.Request, Run)](
        self,
        transaction: Transaction,
        name: str,
        build: Callable[..., R],
        forward: Forward | None = None,
    ) -> R:
        """Close a transaction, and return its result as ``build`` makes it from its parts.
        ``forward`` is its request, unless it is a run.

        Raises:
            CallError: the result, or the state, would be too large; or a merge sets it aside.
        """
        try:
            writes = transaction.writes()
            stamp = self.stamper.make_stamp(transaction, forward)
            recorded = transaction.finish()
            result = build(
                change=recorded.operations,
                outbox=transaction.outbox,
                regrouped=transaction.regrouped,
                writes=writes,
                stamp=stamp,
                seed=transaction.seed,
                **transaction.jobs,
            )
            result = self._mark_if_private(result, transaction)
        except FtwebError as error:
            raise CallError(error.code, f"{name}: {error.message}") from None
        bound, limit = self.bytes + recorded.size, self._state_bytes or self.server.state_limit
        if bound > limit:  # the state is measured only when it may be too large
            bound = transaction.recorder.measure(transaction.recorder.root)
            if bound > limit:
                raise CallError(
                    "state_too_large",
                    f"{name} would make the state {bound} bytes large; at most "
                    f"{limit} are allowed. Nothing was changed.",
                )
        self.bytes = bound
        self.stamper.record_stamp(stamp)
        transaction.close()
        self.state = transaction.recorder.root
        return result

    def _mark_if_private[R: (commands.Request, Run)](
        self, result: R, transaction: Transaction
    ) -> R:
        """Add what other replicas need to know of a result that concerns a private place.

        Raises:
            LimitError: it would not fit into a log entry once it is locked.
        """
        root, change = transaction.recorder.root, result.change
        if not (members := self._describe_privacy(transaction.places, change, root)):
            return result
        if self._keys is not None and payload.size(result) > COMMAND_BYTES // 2:
            commands.check_size(replace(result, change=[], locked=lock_value(change, self._keys)))
        if isinstance(result, commands.Request):
            members["archives"] = archive.is_used(change)
        return replace(result, **members)

    def _describe_privacy(self, before: Places, change: patch.Patch, state: Json) -> dict[str, Any]:
        """Return the members that a private change adds to its command; none for any other."""
        if not before.is_touched(change) or not (before or Places(state)):
            return {}
        if self._is_partial:
            raise PrivateDataNeeded
        if self._keys is None:
            return {"private": True}  # a test or a check, whose results go to no phone
        shared, hides = describe_private_change(before, change, state, self._keys)
        return {"private": True, "shared": shared, "hides": hides}

    async def perform(self, run: Run, transaction: Transaction, give_up: Failure | None) -> Run:
        """Call a run's function, and apply the result to the transaction's state and agenda."""
        agenda, at = transaction.agenda, transaction.at
        subject = agenda.begin(run, at)
        try:
            if give_up is not None:
                raise results.error_of(give_up)
            name, function = self._function_for(run, subject)
            if function is not None:
                source = frames.Source(client_id=run.id, device_id=run.key)
                call_function = self._call if self.server.hasher is None else self._call_with_hashes
                await call_function(
                    Forward(epoch=0, term=0, source=source), transaction, name, function
                )
            result = self._build_result(transaction, name, partial(results.with_result, run))
        except BaseException as error:
            self.undo(transaction)
            if isinstance(error, PrivateDataNeeded):  # to wait would hold up all later jobs
                failure = results.NEEDS_PRESENTER
            elif isinstance(error, CallError):
                failure = self._redact_failure(error.failure, presenter=True)
            else:
                raise
            result = results.with_result(run, error=failure, seed=transaction.seed)
        agenda.end(result, at)
        return result

    def _function_for(
        self, run: Run, subject: Job | frames.Source
    ) -> tuple[str, partial[Any] | None]:
        hooks = self.server.hooks
        if isinstance(subject, Job):
            if (job := hooks.jobs.get(subject.name)) is None:
                raise CallError("no_handler", f"The app has no job named {subject.name} any more.")
            arguments: Any = payload.clone(subject.arguments)
            return f"Job {subject.name}", partial(job, **arguments)
        if (handler := hooks.presence.get(run.kind)) is None:
            return "", None
        source = Source(
            client_id=subject.client_id, device_id=subject.device_id, presenter=subject.presenter
        )
        return f"Handler {name_of(handler)}", partial(handler, source)

    def _redact_failure(self, failure: Failure, *, presenter: bool) -> Failure:
        """Return a failure without the details that the request's sender may not see."""
        details = presenter or self.server.shows_errors
        # Other replicas could not confirm the details: they vary with the version of Python.
        generic = not details or self.server.replication == "active"
        if generic and failure.ftweb_code in FOR_PRESENTERS:
            return Failure(code=failure.code, message=CODES[failure.code])
        return failure
