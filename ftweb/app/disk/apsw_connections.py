"""Makes apsw's connections follow the same rules as sqlite3's (:mod:`ftweb.app.disk.connections`).

FastHTML uses apsw, which has a SQLite of its own and asks for a write-ahead log. A connection's
cursors do the work, since ``Connection.execute`` and ``Connection.pragma`` go through them.
"""

from __future__ import annotations

import weakref
from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import islice
from typing import Any, Final, Self

import apsw

from ftweb.app.disk.connections import (
    OUR_PRAGMAS,
    TOO_MANY_UNREAD_ERROR,
    disarm_pragmas,
    raise_later,
)
from ftweb.app.disk.raw_connections import DROP_CACHES
from ftweb.app.disk.workspace import READ_ONLY_ERROR, Workspace, locate
from ftweb.limits import UNREAD_ROWS

_REAL_CURSOR: Final[Any] = apsw.Cursor


def install() -> None:
    """Take control of each new connection to an app's file, before other hooks see it."""
    if _adopt not in apsw.connection_hooks:
        apsw.connection_hooks.insert(0, _adopt)


def _adopt(connection: Any) -> None:
    if connection.filename and (found := locate(connection.filename)) is not None:
        workspace, name = found
        with suppress(apsw.Error):  # the app's first statement gets the error
            _REAL_CURSOR(connection).execute(OUR_PRAGMAS).fetchall()
        connection.cursor_factory = ConnectionGuard(connection, workspace, name)


class ConnectionGuard:
    """Applies a workspace's rules to one apsw connection.

    It is the connection's cursor factory, and the
    :class:`~ftweb.app.disk.workspace.ManagedConnection` that stands for it in the workspace.
    """

    def __init__(self, connection: Any, workspace: Workspace, name: str) -> None:
        self._connection = weakref.ref(connection)  # or it would not close when it is dropped
        self._workspace, self._name = workspace, name
        self._cursors: weakref.WeakSet[ApswCursor] = weakref.WeakSet()
        self._is_read_only = False

    def __call__(self, connection: Any) -> ApswCursor:
        cursor = ApswCursor(connection)
        cursor.guard = self
        return cursor

    def begin_statement(self, cursor: ApswCursor) -> str:
        """Prepare for a statement. Return why it must not write; empty if it may.

        Raises:
            apsw.BusyError: it may not even read.
        """
        workspace, refusal = self._workspace, ""
        if workspace.is_declared(self._name):  # other files are judged when the request ends
            if problem := workspace.why_unreadable(self._name):
                raise apsw.BusyError(problem)
            refusal = "" if workspace.may_write else READ_ONLY_ERROR % self._name
        for name in self._list_attached():
            workspace.prepare_to_create(name)  # SQLite makes no journal for a file that has moved
        self._set_read_only(is_read_only=bool(refusal))
        workspace.connections[id(self)] = self
        self._cursors.add(cursor)
        return refusal

    def _set_read_only(self, *, is_read_only: bool) -> None:
        if is_read_only != self._is_read_only:
            self._is_read_only = is_read_only
            self._execute(f"PRAGMA query_only={is_read_only}")

    def _execute(self, sql: str) -> None:
        if (connection := self._connection()) is not None:
            with suppress(apsw.ConnectionClosedError):
                _REAL_CURSOR(connection).execute(sql).fetchall()

    @property
    def in_transaction(self) -> bool:
        connection = self._connection()
        with suppress(apsw.ConnectionClosedError):
            return connection is not None and bool(connection.in_transaction)
        return False

    def commit(self) -> None:
        if self.in_transaction:
            self._execute("COMMIT")

    def ftweb_is_writing(self) -> bool:
        connection: Any = self._connection()
        return self.in_transaction and connection.txn_state() == apsw.SQLITE_TXN_WRITE

    def ftweb_read_ahead(self) -> None:
        while self._cursors:
            self._cursors.pop().read_ahead()

    def ftweb_end_transaction(self) -> None:
        self.ftweb_read_ahead()
        if self.in_transaction:
            self._execute("ROLLBACK")
        self._set_read_only(is_read_only=False)  # blobs and backups begin no statement
        # An undo gives only the declared databases new counters.
        if self._name not in self._workspace.databases or self._list_attached():
            for statement in DROP_CACHES:
                with suppress(apsw.Error):
                    self._execute(statement)

    def _list_attached(self) -> list[str]:
        """Return the names of the attached files that are in the app's directory."""
        paths = []
        if (connection := self._connection()) is not None:
            with suppress(apsw.ConnectionClosedError):
                paths = [connection.db_filename(schema) for schema in connection.db_names()[1:]]
        return [found[1] for path in paths if path and (found := locate(path))]


class ApswCursor(_REAL_CURSOR):  # type: ignore[misc]
    """A cursor that can read its rows ahead when its request waits or ends, to give up its lock."""

    guard: ConnectionGuard
    _buffered_rows: Iterator[Any] | None = None
    _description: Any = ()

    def read_ahead(self) -> None:
        """Buffer the remaining rows. An error is raised only when the app reads that far."""
        rows: list[Any] = []
        try:
            with suppress(apsw.ExecutionCompleteError):
                self._description = super().description
            rows.extend(islice(self, UNREAD_ROWS))
            if len(rows) == UNREAD_ROWS:
                raise apsw.TooBigError(TOO_MANY_UNREAD_ERROR)
            self._buffered_rows = iter(rows)
        except Exception as error:  # the app's functions and tracers may raise anything
            self._buffered_rows = raise_later(rows, error.with_traceback(None))
            with suppress(apsw.Error):
                super().execute("")

    def _run(self, method: Callable[..., Any], sql: str, *more: Any, **options: Any) -> Self:
        refusal, self._buffered_rows = self.guard.begin_statement(self), None
        try:
            method(disarm_pragmas(sql), *more, **options)
        except apsw.ReadOnlyError:
            if refusal:
                raise apsw.ReadOnlyError(refusal) from None
            raise
        return self

    def execute(self, statements: str, *more: Any, **options: Any) -> Self:
        return self._run(super().execute, statements, *more, **options)

    def executemany(self, statements: str, *more: Any, **options: Any) -> Self:
        return self._run(super().executemany, statements, *more, **options)

    def __next__(self) -> Any:
        return super().__next__() if self._buffered_rows is None else next(self._buffered_rows)

    def fetchone(self) -> Any:
        return next(self, None)

    @property
    def description(self) -> Any:
        return super().description if self._buffered_rows is None else self._description

    @property
    def get(self) -> Any:
        """The rows with the least structure, as apsw defines it."""
        if self._buffered_rows is None:
            return super().get
        rows = [row[0] if len(row) == 1 else row for row in self._buffered_rows]
        return rows if len(rows) > 1 else next(iter(rows), None)
