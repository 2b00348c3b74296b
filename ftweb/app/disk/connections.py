"""What ``sqlite3.connect`` returns for a file in an app's directory.

- The journal is in memory, and nobody waits for a lock: the log makes the data last, and a tab has
  no other thread that could release one. Pragmas that would change this only report it.
- A transaction that is left open ends with its request.
- A cursor with unread rows holds a lock. So they are read into memory before anybody else runs.
- A connection is read-only, unless its caller is the workspace's user.
- In an app that declares no database or folder, it writes freely, and the app is warned.
"""

from __future__ import annotations

import os
import re
import sqlite3
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import cache
from itertools import islice
from typing import Any, Final, Self
from urllib.parse import unquote, urlsplit
from weakref import WeakSet

from ftweb.app.disk.path_list import PART_OF_APP, is_listed
from ftweb.app.disk.raw_connections import DROP_CACHES
from ftweb.app.disk.undeclared import advise_database
from ftweb.app.disk.workspace import READ_ONLY, Workspace, locate
from ftweb.limits import UNREAD_ROWS

_REAL_CONNECT: Final[Callable[..., Any]] = sqlite3.connect

_PARAMETERS: Final = (
    *("timeout", "detect_types", "isolation_level", "check_same_thread"),
    *("factory", "cached_statements", "uri"),
)

_OURS: Final = re.compile(
    r"""(pragma\s+(?:\S+\s*\.\s*)?["'`\[]?(?:journal_mode|locking_mode|busy_timeout|mmap_size)"""
    r"""["'`\]]?)\s*[=(][^;]*""",
    re.IGNORECASE,
)

OUR_PRAGMAS: Final = "PRAGMA journal_mode=MEMORY; PRAGMA synchronous=OFF"

TOO_MANY_UNREAD: Final = (
    f"A cursor had over {UNREAD_ROWS} unread rows when its request waited or ended."
)

_OR_LIST_IT: Final = f"\nIf the app only reads it, list it in {PART_OF_APP} instead."


def install() -> None:
    """Replace ``sqlite3.connect``. For all other files it does what it did."""
    sqlite3.connect = sqlite3.dbapi2.connect = connect


def connect(database: Any, *more: Any, **options: Any) -> Any:
    given = dict(zip(_PARAMETERS, more, strict=False)) | options
    if (found := locate(_path_of(database))) is None:
        return _REAL_CONNECT(database, *more, **options)
    # With autocommit=False a transaction would begin at once, and the pragmas fail in one.
    autocommit = given.pop("autocommit", sqlite3.LEGACY_TRANSACTION_CONTROL)
    factory = _mixed(given.get("factory", sqlite3.Connection), Connection)
    given |= {"timeout": 0, "check_same_thread": False, "factory": factory}
    connection = _REAL_CONNECT(database, **given)
    connection.ftweb_begin(*found)
    if autocommit != sqlite3.LEGACY_TRANSACTION_CONTROL:
        connection.autocommit = autocommit
    return connection


def _path_of(database: Any) -> str | None:
    path = os.fsdecode(database)
    if path.startswith("file:"):
        parts = urlsplit(path)
        path = "" if re.search("mode=memory|vfs=memdb", parts.query) else unquote(parts.path)
        path = re.sub("^/(?=[A-Za-z]:)", "", path)
    return None if path in ("", ":memory:") else path


@cache
def _mixed(theirs: Any, ours: type) -> Any:
    """A subclass of the app's class, whose calls to ``super()`` reach ours."""
    if not isinstance(theirs, type):
        raise TypeError(f"For a replicated database, factory must be a class, not {theirs!r}.")
    if issubclass(theirs, ours):
        return theirs
    return ours if issubclass(ours, theirs) else type(theirs.__name__, (theirs, ours), {})


def disarm_pragmas(sql: Any) -> Any:
    """Turn pragmas that would change ftweb's settings into ones that report them."""

    def query(found: re.Match[str]) -> str:
        is_quoted = not sqlite3.complete_statement(f"{sql[: found.start()]};")
        return found[0] if is_quoted else found[1]

    return _OURS.sub(query, sql) if isinstance(sql, str) and "pragma" in sql.lower() else sql


class Connection(sqlite3.Connection):
    """Its additions have a prefix, since it is mixed with the app's own class."""

    __workspace: Workspace | None = None
    __attached: tuple[str, ...] = ()

    def ftweb_begin(self, workspace: Workspace, name: str) -> None:
        self.__workspace, self.__name = workspace, name
        self.__cursors: WeakSet[Cursor] = WeakSet()
        self.__blobs: WeakSet[sqlite3.Blob] = WeakSet()
        self.__read_only = False
        self.__committed = self.__changes_seen = 0
        with suppress(sqlite3.DatabaseError):  # the app's first statement gets the error
            sqlite3.Cursor(self).executescript(OUR_PRAGMAS)

    def ftweb_use(self, cursor: Cursor | None) -> str:
        """Call this before each statement. Returns why it must not write, if so."""
        if (workspace := self.__workspace) is None:  # the app's __init__ is running
            return ""
        if not (workspace.importing or workspace.keeps_files):  # all its files are scratch
            return ""
        why = ""
        for name in (*self.__attached, self.__name):
            if workspace.importing or workspace.undeclared.is_temporary(name):
                continue
            if not workspace.keeps(name):
                if not is_listed(name, workspace.whole_files):  # tabs are sent none of its rows
                    raise sqlite3.OperationalError(f"{advise_database(name)}{_OR_LIST_IT}")
                # A write to an attached one is judged when the request ends.
                why = advise_database(name) if name == self.__name else why
                continue
            if closed := workspace.why_closed(name):
                raise sqlite3.OperationalError(closed)
            if not workspace.may_write:
                why = READ_ONLY % name
            elif name not in workspace.databases:
                workspace.prepare_to_create(name)  # SQLite refuses to write a file that has moved
        if bool(why) != self.__read_only:
            self.__read_only = bool(why)
            sqlite3.Cursor(self).execute(f"PRAGMA query_only={self.__read_only}")
        if not self.in_transaction:
            self.__committed = self.total_changes
        workspace.connections[id(self)] = self
        if cursor is not None:
            self.__cursors.add(cursor)
        return why

    def ftweb_warn_if_lost(self) -> None:
        """Call this after each statement, to warn an app that declares nothing of lost rows."""
        workspace = self.__workspace
        if workspace is None or workspace.keeps_files:
            return
        if self.total_changes != self.__changes_seen and not workspace.importing:
            workspace.warn_once(advise_database(self.__name))
        self.__changes_seen = self.total_changes

    def ftweb_note_attached(self) -> None:
        listed = sqlite3.Cursor(self).execute("PRAGMA database_list")
        self.__attached = tuple(found[1] for *_, path in listed if path and (found := locate(path)))

    def ftweb_is_writing(self) -> bool:
        return self.in_transaction and self.total_changes != self.__committed

    def ftweb_pause(self) -> None:
        while self.__cursors:
            self.__cursors.pop().ftweb_read_ahead()

    def ftweb_end(self) -> None:
        self.ftweb_pause()
        while self.__blobs:
            self.__blobs.pop().close()
        if self.in_transaction:
            sqlite3.Cursor(self).execute("ROLLBACK")
            if self.autocommit is False:
                sqlite3.Cursor(self).execute("BEGIN")
        if (workspace := self.__workspace) is not None and any(
            workspace.keeps(name) and name not in workspace.databases
            for name in (*self.__attached, self.__name)
        ):
            for statement in DROP_CACHES:  # an undo gives a folder's files no new counters
                with suppress(sqlite3.DatabaseError):
                    sqlite3.Cursor(self).execute(statement)
        self.__committed = self.total_changes

    def cursor(self, factory: Any = sqlite3.Cursor) -> Any:
        return sqlite3.Connection.cursor(self, _mixed(factory, Cursor))

    def execute(self, sql: str, parameters: Any = (), /) -> Any:
        return Connection.cursor(self).execute(sql, parameters)

    def executemany(self, sql: str, parameters: Any, /) -> Any:
        return Connection.cursor(self).executemany(sql, parameters)

    def executescript(self, script: str, /) -> Any:
        return Connection.cursor(self).executescript(script)

    def blobopen(self, *where: Any, **options: Any) -> sqlite3.Blob:
        self.ftweb_use(None)
        self.__blobs.add(blob := super().blobopen(*where, **options))
        return blob

    def commit(self) -> None:
        super().commit()
        self.__committed = self.total_changes

    def close(self) -> None:
        if self.__workspace is not None:
            self.__workspace.connections.pop(id(self), None)
            for cursor in self.__cursors:  # or SQLite would keep their locks
                with suppress(sqlite3.ProgrammingError):
                    sqlite3.Cursor.close(cursor)
        super().close()

    def __del__(self) -> None:
        """Without a ResourceWarning: a host ends without telling its app."""
        with suppress(sqlite3.ProgrammingError):
            super().close()


class Cursor(sqlite3.Cursor):
    __ahead: Iterator[Any] | None = None

    def ftweb_read_ahead(self) -> None:
        rows: list[Any] = []
        try:
            rows = sqlite3.Cursor.fetchmany(self, UNREAD_ROWS)
            if len(rows) == UNREAD_ROWS:
                raise sqlite3.OperationalError(TOO_MANY_UNREAD)
            self.__ahead = iter(rows)
        except Exception as error:  # the app's converters may raise anything
            self.__ahead = raise_later(rows, error.with_traceback(None))
            with suppress(sqlite3.ProgrammingError):
                sqlite3.Cursor.execute(self, "")

    def __run(self, method: Callable[..., Any], sql: str, *more: Any) -> Self:
        connection: Any = self.connection
        why, self.__ahead = connection.ftweb_use(self), None
        try:
            method(disarm_pragmas(sql), *more)
        except sqlite3.OperationalError as error:
            if why and getattr(error, "sqlite_errorcode", 0) == sqlite3.SQLITE_READONLY:
                raise sqlite3.OperationalError(why) from None
            raise
        if "tach" in sql.lower():  # ATTACH or DETACH
            connection.ftweb_note_attached()
        connection.ftweb_warn_if_lost()
        return self

    def execute(self, sql: str, parameters: Any = (), /) -> Self:
        return self.__run(super().execute, sql, parameters)

    def executemany(self, sql: str, parameters: Any, /) -> Self:
        return self.__run(super().executemany, sql, parameters)

    def executescript(self, script: str, /) -> Self:
        return self.__run(super().executescript, script)

    def __next__(self) -> Any:
        return super().__next__() if self.__ahead is None else next(self.__ahead)

    def fetchone(self) -> Any:
        return super().fetchone() if self.__ahead is None else next(self.__ahead, None)

    def fetchmany(self, size: int | None = None) -> list[Any]:
        size = self.arraysize if size is None else size
        return super().fetchmany(size) if self.__ahead is None else list(islice(self.__ahead, size))

    def fetchall(self) -> list[Any]:
        return super().fetchall() if self.__ahead is None else list(self.__ahead)


def raise_later(rows: list[Any], error: Exception) -> Iterator[Any]:
    """Yield the rows that a cursor has read ahead, then raise what stopped it."""
    yield from rows
    raise error
