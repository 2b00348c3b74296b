"""Lends the app's databases and folders to its threads, so that their writes are replicated too.

The files belong to the event loop, which gives them to one request at a time
(:mod:`ftweb.app.disk.head`). Another thread *borrows* them for the length of a SQL transaction, and
the loop waits meanwhile. A loan comes about in one of three ways:

1. A *job*, which is a function in a thread pool, borrows from the request that has submitted it.
   It may write files too, and then keeps the loan until it ends.
2. Any other thread gets a turn of its own, like a request. It waits for that until this machine
   hosts, and its commit returns once it is replicated.
3. If a view waits for the thread, no turn would ever come. So a thread joins a view that stands
   still, and its writes become that view's. Apps with atomic requests would undo them too readily.

If another machine has hosted while a thread waited for its turn, that turn is a dry run
(:mod:`ftweb.flyweb.dry_runs`). The loan then lasts until the thread pauses or its job ends.
"""

from __future__ import annotations

import asyncio
import contextvars
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor, wait
from dataclasses import dataclass, field
from functools import partial
from typing import Any, Final, Protocol

from ftweb.app.disk.held_threads import (
    STANDSTILL_SECONDS,
    ThreadPosition,
    watch_main_thread,
    watch_thread,
)
from ftweb.app.disk.workspace import CALLER, ManagedConnection, Sharing, Workspace
from ftweb.errors import FtwebError
from ftweb.flyweb.dry_runs import DRY_RUN, DryRun, find_dry_run, find_due_time
from ftweb.flyweb.reader import Reader
from ftweb.flyweb.route import Route
from ftweb.limits import HANDLER_SECONDS, VIEW_SECONDS
from ftweb.tab.node import TabNode

QUICK_POLL_SECONDS: Final = 0.002
QUICK_POLLS: Final = 50
SLOW_POLL_SECONDS: Final = 0.05

WAITING_SECONDS: Final = 0.02
"""A view that is at a lock for this long is taken to wait for a thread. Starting one is quicker."""

LOAN_SHARE: Final = 0.8
"""The share of a request's time limit that a loan may last."""

NO_FILES_ERROR: Final = (
    "%s cannot be changed by this thread, since nobody could tell when it is done. Give the work "
    "to a concurrent.futures.ThreadPoolExecutor."
)


class BorrowingConnection(ManagedConnection, Protocol):
    """A connection that threads may use (:mod:`ftweb.native.connections`)."""

    def ftweb_holds_transaction(self) -> bool:
        """Return whether a transaction is open that must not be cut short."""

    def ftweb_break_off(self) -> None:
        """Roll back, and have the app's next commit or statement say so."""


@dataclass(kw_only=True, slots=True, eq=False)
class _Loan:
    thread: threading.Thread = field(default_factory=threading.current_thread)
    due_at: float
    dry_run: DryRun | None = None
    places: Iterator[tuple[ThreadPosition, float]] | None = None
    has_begun: bool = False
    is_for_submitter: bool = False
    """The job's own request has the files, and may go on with a transaction that it leaves."""
    lasts_for_job: bool = False
    owner: object = None
    connections: list[BorrowingConnection] = field(default_factory=list)
    failure: Future[str] | None = None
    """In a turn of its own: why that was undone; empty once it is replicated."""


def _holds_transaction(loan: _Loan) -> bool:
    return any(one.ftweb_holds_transaction() for one in loan.connections)


def _is_idle(loan: _Loan) -> bool:
    """Return whether a dry run's thread stands still, as in a wait that no patch reports."""
    if loan.dry_run is None or _holds_transaction(loan):
        return False
    loan.places = loan.places or watch_thread(loan.thread)
    return next(loan.places)[1] > STANDSTILL_SECONDS


class _ThreadState(threading.local):
    loan: _Loan | None = None
    job: contextvars.Context | None = None
    """While a job runs: the context in which it was submitted."""
    due_at: float | None = None
    """Since when its next loan counts as due, if not from when it asks."""
    is_handed_on = False
    """Its work comes from a dry run, and it has not paused since."""


class Lender(Sharing):
    """Shares one workspace between the event loop, in the main thread, and other threads.

    Args:
        joins_any_view: the app has no atomic requests.

    Attributes:
        lock: held during each call into SQLite, by any thread.
    """

    def __init__(self, loop: asyncio.AbstractEventLoop, *, joins_any_view: bool) -> None:
        self.lock = threading.RLock()
        self._changed = threading.Condition(self.lock)
        self._loop, self._loop_thread = loop, threading.get_ident()
        self._joins_any_view = joins_any_view
        self._seconds = LOAN_SHARE * (VIEW_SECONDS if joins_any_view else HANDLER_SECONDS)
        self._workspace: Workspace | None = None
        self._node: asyncio.Future[TabNode] = loop.create_future()
        self._own = _ThreadState()
        self._loan: _Loan | None = None
        self._is_offered = False
        """The loop's thread runs the code of the files' owner."""
        self._joined_at: ThreadPosition | None = None
        self._tasks: set[asyncio.Task[None]] = set()

    def manage(self, workspace: Workspace) -> None:
        """Take charge of a workspace whose app has been imported."""
        self._workspace, workspace.sharing = workspace, self
        submit = ThreadPoolExecutor.submit

        def submit_job(pool: Any, function: Any, /, *arguments: Any, **options: Any) -> Any:
            job = partial(function, *arguments, **options)
            context = self._own.job or contextvars.copy_context()
            return submit(pool, self._run_job, context, find_due_time(), job)

        ThreadPoolExecutor.submit = submit_job  # type: ignore[method-assign]

    def serve(self, node: TabNode) -> None:
        """Give threads their turns at this node."""
        self._node.set_result(node)

    def is_other_thread(self) -> bool:
        return threading.get_ident() != self._loop_thread

    # --- in the loop's thread -----------------------------------------------------------------

    def offer(self) -> None:
        self._is_offered = True

    def reclaim(self) -> None:
        if self._is_offered and not self.is_other_thread():
            with self.lock:
                self._is_offered, self._joined_at = False, None
                self.wait_for_return()

    def wait_for_return(self, connection: BorrowingConnection | None = None) -> None:
        """With the lock held, wait until no thread has a loan, unless it shares this connection."""
        deadline = time.monotonic() + self._seconds
        while (loan := self._loan) and connection not in loan.connections:
            if time.monotonic() > deadline or not loan.thread.is_alive() or _is_idle(loan):
                loan.is_for_submitter = False
                self._end_loan(loan)
            elif not self._end_loan_if_done(loan):
                self._changed.wait(SLOW_POLL_SECONDS)

    def _start(self, work: Any, context: contextvars.Context) -> None:
        task = self._loop.create_task(work, context=context)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    async def _lend_for_submitter(self, loan: _Loan) -> None:
        """Lend the files if the request in whose context this runs still has them."""
        if self._workspace is not None and self._is_owner(CALLER.get()):
            self._lend(loan, is_for_submitter=True)
        else:
            self._start(self._lend_in_turn(loan), contextvars.Context())

    async def _lend_in_turn(self, loan: _Loan) -> None:
        node, failure = await self._node, Future[str]()
        while not loan.has_begun:
            result = "Its turn has failed."
            try:
                result = await node.run_function(
                    loan.thread.name, partial(self._lend, loan, failure=failure), loan.due_at
                )
            finally:
                if loan.failure is failure:
                    failure.set_result(result)
            if not loan.has_begun:  # this machine does not host
                await asyncio.sleep(SLOW_POLL_SECONDS)

    def _lend(
        self, loan: _Loan, *, is_for_submitter: bool = False, failure: Future[str] | None = None
    ) -> None:
        """Let a thread go on, and block until it has returned the files."""
        self.reclaim()
        with self.lock:
            if not loan.has_begun:  # it may have joined a view meanwhile
                loan.is_for_submitter, loan.failure = is_for_submitter, failure
                loan.dry_run = None if is_for_submitter else find_dry_run()
                self._begin_loan(loan)
                self.wait_for_return()

    # --- in any thread, with the lock held ----------------------------------------------------

    def _is_owner(self, caller: object) -> bool:
        """Return whether a request has the files. A start-up does not count: it is undone."""
        owner = self._workspace and self._workspace.owner
        return owner is not None and caller is owner and not isinstance(owner, Reader)

    def _begin_loan(self, loan: _Loan) -> None:
        self._loan, loan.has_begun = loan, True
        loan.owner = self._workspace and self._workspace.owner
        self._changed.notify_all()

    def _end_loan_if_done(self, loan: _Loan) -> bool:
        is_done = bool(loan.connections) and not (
            loan.lasts_for_job or loan.dry_run or _holds_transaction(loan)
        )
        if is_done:
            self._end_loan(loan)
        return is_done

    def _end_loan(self, loan: _Loan) -> None:
        if loan.dry_run is not None:
            loan.dry_run.is_over = True
        for connection in loan.connections:
            if not connection.ftweb_holds_transaction():
                connection.ftweb_end_transaction()
                if self._workspace is not None:  # its thread may close it at any time
                    self._workspace.connections.pop(id(connection), None)
            elif loan.is_for_submitter:
                connection.ftweb_read_ahead()
            else:
                connection.ftweb_break_off()
        self._loan = None
        self._changed.notify_all()

    # --- in other threads ---------------------------------------------------------------------

    def call_with_files[T](self, connection: BorrowingConnection, function: Callable[[], T]) -> T:
        """Call a function that uses a connection, under a loan.

        Raises:
            FtwebError: ``not_replicated``: the thread's turn was undone.
        """
        try:
            with self.lock:
                loan = self._borrow()
                if connection not in loan.connections:
                    loan.connections.append(connection)
                try:
                    return function()
                finally:
                    self._end_loan_if_done(loan)
        finally:
            self._settle()

    def borrow_for_file(self, name: str) -> None:
        if self._own.job is None:
            raise PermissionError(NO_FILES_ERROR % name)
        with self.lock:
            self._borrow().lasts_for_job = True

    def take_on_work(self, giver: DryRun | None) -> None:
        """Note that this thread begins some work, which is overdue if it comes from a dry run."""
        self._own.is_handed_on = giver is not None
        if giver is not None:
            self._own.due_at = giver.due_at

    def is_dry(self) -> bool:
        """Return whether the calling code is part of a dry run, or works for one."""
        return self._own.is_handed_on or find_dry_run() is not None

    def find_own_dry_run(self) -> DryRun | None:
        """Return the dry run for which this thread has the files, if any."""
        loan = self._own.loan
        return loan.dry_run if loan is not None and loan is self._loan else None

    def is_overdue(self) -> bool:
        """Return whether this thread's work may be overdue, so that a pause matters."""
        own = self._own
        return own.is_handed_on or own.due_at is not None or self.find_own_dry_run() is not None

    def skip_pause(self, seconds: float) -> bool:
        """Return whether this thread's dry run goes on at once, in place of a pause."""
        return (dry_run := self.find_own_dry_run()) is not None and dry_run.skip_pause(seconds)

    def note_pause(self) -> None:
        """Take what this thread does next for new work, unless it pauses inside a transaction."""
        self._own.due_at, self._own.is_handed_on = None, False
        if self.find_own_dry_run() is not None:
            with self.lock:
                if (loan := self._own.loan) is not None and not _holds_transaction(loan):
                    self.end_dry_run()

    def end_dry_run(self) -> None:
        """Return the files, if this thread has them for a dry run."""
        self._own.is_handed_on = False
        with self.lock:
            if (loan := self._own.loan) is not None and self.find_own_dry_run() is not None:
                for connection in loan.connections:
                    connection.ftweb_end_transaction()
                self._end_loan(loan)
                self._own.loan = None
                CALLER.set(None)

    def _run_job(
        self, submitted_in: contextvars.Context, due_at: float, job: Callable[[], Any]
    ) -> Any:
        self._own.job, self._own.due_at = submitted_in, due_at
        try:
            return job()
        finally:
            self._own.job = self._own.due_at = None
            if (loan := self._own.loan) is not None:
                with self.lock:
                    if loan is self._loan:
                        self._end_loan(loan)
                self._settle()

    def _settle(self) -> None:
        """If the thread's loan has ended, wait until what it has read and written is replicated.

        Not so if a view seems to wait for this thread, which may be holding a lock of the app's.
        """
        if (loan := self._own.loan) is None or loan is self._loan:
            return
        self._own.loan = None
        CALLER.set(None)
        if loan.failure is None:
            return
        for place, still_for in watch_main_thread():
            if wait([loan.failure], WAITING_SECONDS).done:
                break
            patience = WAITING_SECONDS if place.is_waiting else STANDSTILL_SECONDS
            if self._is_offered and still_for > patience:
                return
        if failure := loan.failure.result():
            raise FtwebError(failure, code="not_replicated")

    def _borrow(self) -> _Loan:
        """With the lock held, return this thread's loan. Wait for a new one if it has none."""
        while (loan := self._own.loan) is None or loan is not self._loan:
            loan = self._own.loan = _Loan(due_at=self._own.due_at or time.monotonic())
            self._own.due_at = None
            self._wait_for_loan(loan, self._own.job or contextvars.Context())
        CALLER.set(loan.owner)
        DRY_RUN.set(loan.dry_run)
        return loan

    def _wait_for_loan(self, loan: _Loan, context: contextvars.Context) -> None:
        submitter = context.get(CALLER)
        for count, (place, still_for) in enumerate(watch_main_thread()):
            if loan.has_begun:
                return
            if self._may_join(submitter, place, still_for):
                loan.is_for_submitter, self._joined_at = self._is_owner(submitter), place
                self._begin_loan(loan)
            elif count == 0:
                work = self._lend_for_submitter(loan)
                self._loop.call_soon_threadsafe(self._start, work, context.copy())
            else:
                self._changed.wait(QUICK_POLL_SECONDS if count < QUICK_POLLS else SLOW_POLL_SECONDS)

    def _may_join(self, submitter: object, place: ThreadPosition, still_for: float) -> bool:
        """Return whether a thread may take the files from the code that the loop is running."""
        if not self._is_offered or self._loan is not None:
            return False
        is_awaited = place.is_waiting and (still_for > WAITING_SECONDS or place == self._joined_at)
        if self._is_owner(submitter):
            return is_awaited or not self._is_in_transaction()
        if self._workspace is not None and isinstance(self._workspace.owner, Reader):
            # A start-up, whose writes have taken effect on the laptop and are undone here.
            return still_for > STANDSTILL_SECONDS or (place.is_waiting and place == self._joined_at)
        if not self._joins_any_view or place.awaits_program:  # which may hold SQLite's lock
            return False
        has_own_request = isinstance(submitter, Route) and submitter.is_running
        return (is_awaited and not has_own_request) or (
            still_for > STANDSTILL_SECONDS and not self._is_in_transaction()
        )

    def _is_in_transaction(self) -> bool:
        """Return whether the owner has a transaction open, which would lock a thread out."""
        used = () if self._workspace is None else self._workspace.connections.valuerefs()
        return any((one := each()) is not None and one.ftweb_is_writing() for each in used)
