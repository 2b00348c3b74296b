"""Extends the managed SQLite connections (:mod:`ftweb.app.disk.connections`) for a native host.

- Calls from other threads borrow the files (:mod:`ftweb.native.lending`).
- A declared database keeps its journal, which names the pages of each commit
  (:mod:`ftweb.native.journal`).
- Nothing is synced to the disk, whatever the app asks for. It is the log that makes data last.
"""

from __future__ import annotations

import re
import sqlite3
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Any, ClassVar, Final

from ftweb.app.disk import connections, held_threads
from ftweb.app.disk.workspace import Workspace
from ftweb.errors import FtwebError
from ftweb.flyweb.replicated import HOST_CHANGED
from ftweb.native.lending import Lender
from ftweb.native.pauses import watch_pauses
from ftweb.native.writes import WriteTracker

BROKEN_OFF_ERROR: Final = (
    "This thread's transaction was rolled back, since it stayed open for too long or beyond its "
    "function. All requests wait for it, so commit soon after a write."
)

_LASTING_JOURNAL: Final = (
    "PRAGMA journal_mode=PERSIST; PRAGMA journal_size_limit=-1; PRAGMA synchronous=OFF"
)

_SYNC_PRAGMA: Final = re.compile(
    connections.MANAGED_PRAGMA.pattern.replace(
        "mmap_size", "mmap_size|synchronous|journal_size_limit"
    ),
    re.IGNORECASE,
)


def install(lender: Lender, tracker: WriteTracker) -> None:
    """Make the app's new connections of this kind. Call it before the import."""
    Connection.ftweb_lender, Connection.ftweb_tracker = lender, tracker
    connections.use_class(Connection, _SYNC_PRAGMA)
    watch_pauses(lender)


class Cursor(connections.Cursor):
    """A cursor whose calls go through its :class:`Connection`."""

    def __call(self, method: Callable[..., Any], sql: str, *more: Any) -> Any:
        connection: Any = self.connection
        is_reading = bool(connections.READING.match(str(sql)))
        return connection.ftweb_call(partial(method, sql, *more), is_reading=is_reading)

    def execute(self, sql: str, parameters: Any = (), /) -> Any:
        return self.__call(super().execute, sql, parameters)

    def executemany(self, sql: str, parameters: Any, /) -> Any:
        return self.__call(super().executemany, sql, parameters)

    def executescript(self, script: str, /) -> Any:
        return self.__call(super().executescript, script)

    # Another thread may be reading these rows ahead.

    def __next__(self) -> Any:
        with Connection.ftweb_lender.lock:
            return super().__next__()

    def fetchone(self) -> Any:
        with Connection.ftweb_lender.lock:
            return super().fetchone()

    def fetchmany(self, size: int | None = None) -> list[Any]:
        with Connection.ftweb_lender.lock:
            return super().fetchmany(size)

    def fetchall(self) -> list[Any]:
        with Connection.ftweb_lender.lock:
            return super().fetchall()


class Connection(connections.Connection):
    """A connection that any thread may use. See :class:`.lending.BorrowingConnection`."""

    ftweb_cursor_class = Cursor
    ftweb_lender: ClassVar[Lender]
    ftweb_tracker: ClassVar[WriteTracker]

    __place: tuple[Workspace, str] | None = None
    __keeps_journal = __has_written = __is_broken_off = __is_closed = False
    __changes_noted = 0

    def ftweb_register(self, workspace: Workspace, name: str, pragmas: str = "") -> None:
        self.__place, self.__keeps_journal = (workspace, name), name in workspace.databases
        with self.ftweb_lender.lock:
            super().ftweb_register(workspace, name, _LASTING_JOURNAL * self.__keeps_journal)

    def ftweb_call(self, function: Callable[[], Any], *, is_reading: bool = False) -> Any:
        """Call a function that runs SQL, when this thread may.

        Raises:
            sqlite3.OperationalError: its writes, or earlier ones of its transaction, are undone.
        """
        held_threads.wait_if_held()
        lender, place = self.ftweb_lender, self.__place
        if place is None or place[0].importing or self.__is_closed:
            return function()
        if not place[0].is_declared(place[1]):
            return function()
        if not lender.is_other_thread():
            with lender.lock:
                lender.wait_for_return(self)
                return self.__run(function, is_reading)
        while True:
            try:
                return lender.call_with_files(self, partial(self.__run, function, is_reading))
            except FtwebError as error:
                if not (is_reading and error.message == HOST_CHANGED):  # a query can be repeated
                    raise sqlite3.OperationalError(error.message) from None

    def __run(self, function: Callable[[], Any], is_reading: bool) -> Any:
        if self.__is_broken_off:
            self.__is_broken_off = False
            raise sqlite3.OperationalError(BROKEN_OFF_ERROR)
        if not (is_reading or self.__keeps_journal or self.in_transaction):
            self.__begin_journal()
        self.__has_written |= not is_reading
        try:
            return function()
        finally:
            if not is_reading and self.__keeps_journal and self.__place is not None:
                self.__note_commit(self.__place[1])

    def __begin_journal(self) -> None:
        """Keep the journal from now on if the file was declared only after it was opened."""
        if self.__place is not None and self.__place[1] in self.__place[0].databases:
            with suppress(sqlite3.DatabaseError):  # the app's statement gets the error
                sqlite3.Cursor(self).executescript(_LASTING_JOURNAL)
                self.__keeps_journal = True

    def __note_commit(self, name: str) -> None:
        """Have the journal read if rows may have been committed, before it is used again."""
        if self.__is_closed or self.total_changes == self.__changes_noted:
            return
        if not self.in_transaction:
            self.__changes_noted = self.total_changes
        if not self.in_transaction or self.autocommit is False:
            self.ftweb_tracker.note_commit(name)

    def __end(self, function: Callable[[], Any], *, commits: bool) -> Any:
        """Call a function that ends the transaction. Without one, there is no need to wait."""

        def end() -> Any:
            result = function()
            self.__has_written = False
            return result

        held_threads.wait_if_held()
        self.__is_broken_off &= commits
        if self.__is_broken_off or self.ftweb_holds_transaction():
            return self.ftweb_call(end)
        with self.ftweb_lender.lock:
            return end()

    def ftweb_holds_transaction(self) -> bool:
        with suppress(sqlite3.ProgrammingError):  # it is closed
            # With autocommit=False one is always open.
            return self.in_transaction and (self.autocommit is not False or self.__has_written)
        return False

    def ftweb_break_off(self) -> None:
        self.ftweb_end_transaction()
        self.__is_broken_off = True

    def ftweb_end_transaction(self) -> None:
        with self.ftweb_lender.lock:
            if not self.__is_closed:
                super().ftweb_end_transaction()
            self.__has_written = False

    def commit(self) -> None:
        self.__end(super().commit, commits=True)

    def rollback(self) -> None:
        self.__end(super().rollback, commits=False)

    def __exit__(self, *error: Any) -> Any:
        return self.__end(partial(super().__exit__, *error), commits=error[0] is None)

    def close(self) -> None:
        def close() -> None:
            connections.Connection.close(self)
            self.__is_closed = True

        self.__end(close, commits=False)

    def backup(self, *arguments: Any, **options: Any) -> None:
        self.ftweb_call(partial(super().backup, *arguments, **options), is_reading=True)
