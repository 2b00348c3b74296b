"""Replaces ``sqlite3.connect``, so that connections to an app's files follow a workspace's rules.

- The journal is in memory, since it is the replicated log that makes the data last. Nobody waits
  for a lock, since a tab has no other thread that could release one. Pragmas that would change
  these settings only report them.
- A transaction that the app leaves open is rolled back when its request ends.
- A cursor with unread rows holds a lock. So its rows are read into memory before another request
  runs, and before another connection writes: under a write-ahead log it would not be in the way.
- A connection is read-only unless its caller is the workspace's owner.
"""

from __future__ import annotations

import re
import sqlite3
import sys
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import cache
from itertools import islice
from typing import Any, ClassVar, Final, Self
from weakref import WeakSet

from ftweb.app.disk.aliases import redirect
from ftweb.app.disk.path_list import PART_OF_APP, is_listed
from ftweb.app.disk.paths import FILE_EVENT, find_database_file
from ftweb.app.disk.raw_connections import DROP_CACHES
from ftweb.app.disk.undeclared import advise_database
from ftweb.app.disk.workspace import READ_ONLY_ERROR, Workspace, locate
from ftweb.app.disk.writes import TOOL_FOLDERS
from ftweb.limits import UNREAD_ROWS

_REAL_CONNECT: Final[Callable[..., Any]] = sqlite3.connect

_PARAMETERS: Final = (
    *("timeout", "detect_types", "isolation_level", "check_same_thread"),
    *("factory", "cached_statements", "uri"),
)

MANAGED_PRAGMA: Final = re.compile(
    r"""(pragma\s+(?:\S+\s*\.\s*)?["'`\[]?(?:journal_mode|locking_mode|busy_timeout|mmap_size)"""
    r"""["'`\]]?)\s*[=(][^;]*""",
    re.IGNORECASE,
)

READING: Final = re.compile(r"\s*select\b[^;]*;?\s*\Z", re.IGNORECASE)

_NAMES_FILE: Final = re.compile(
    r"""(?:^|;)\s*(?:attach(?:\s+database)?|vacuum(?:\s+\S+)?\s+into)\s*"""
    r"""(?:(['"])((?:\1\1|(?!\1).)*)\1|\?|[:@$](\w+))""",
    re.IGNORECASE,
)

OUR_PRAGMAS: Final = "PRAGMA journal_mode=MEMORY; PRAGMA synchronous=OFF"

TOO_MANY_UNREAD_ERROR: Final = (
    f"A cursor had over {UNREAD_ROWS} unread rows when its request waited or ended."
)

_OR_LIST_IT: Final = f"\nIf the app only reads it, list it in {PART_OF_APP} instead."

before_use: Final[list[Callable[[], None]]] = []
"""Called before an app's database is opened or used (:mod:`ftweb.app.disk.held_threads`)."""


def install() -> None:
    """Replace ``sqlite3.connect``. It behaves as before for files outside an app's directory."""
    sqlite3.connect = sqlite3.dbapi2.connect = connect


def use_class(managed: type[Connection], pragmas: re.Pattern[str]) -> None:
    """Make new connections of a subclass, and disarm the pragmas that match another pattern."""
    global _managed_class, _managed_pragma
    _managed_class, _managed_pragma = managed, pragmas


def connect(database: Any, *more: Any, **options: Any) -> Any:
    """Open a database as ``sqlite3.connect`` does, and manage it if it is in a workspace."""
    arguments = dict(zip(_PARAMETERS, more, strict=False)) | options
    for wait in before_use:  # first: after an import, a relative path leads into the project
        wait()
    database = redirect(database)
    if (found := locate(find_database_file(database))) is None:
        return _REAL_CONNECT(database, *more, **options)
    if not isinstance(arguments.get("factory", object), type):
        # No class can be mixed into what a function makes. The file system still sees its writes.
        return _REAL_CONNECT(database, *more, **options)
    # With autocommit=False a transaction would begin at once, and the pragmas fail in one.
    autocommit = arguments.pop("autocommit", sqlite3.LEGACY_TRANSACTION_CONTROL)
    factory = _mix_classes(arguments.get("factory", sqlite3.Connection), _managed_class)
    arguments |= {"timeout": 0, "check_same_thread": False, "factory": factory}
    connection = _REAL_CONNECT(database, **arguments)
    try:
        connection.total_changes  # noqa: B018
    except sqlite3.ProgrammingError:  # its __init__ has not opened it, and a cursor would crash
        return connection
    connection.ftweb_register(*found)
    if autocommit != sqlite3.LEGACY_TRANSACTION_CONTROL:
        connection.autocommit = autocommit
    return connection


@cache
def _mix_classes(app_class: Any, our_class: type) -> Any:
    """Return a subclass of the app's class, whose calls to ``super()`` reach our class."""
    if issubclass(app_class, our_class):
        return app_class
    return (
        our_class
        if issubclass(our_class, app_class)
        else type(app_class.__name__, (app_class, our_class), {})
    )


def disarm_pragmas(sql: Any) -> Any:
    """Turn pragmas that would change ftweb's settings into ones that report them."""

    def query(found: re.Match[str]) -> str:
        is_quoted = not sqlite3.complete_statement(f"{sql[: found.start()]};")
        return found[0] if is_quoted else found[1]

    return (
        _managed_pragma.sub(query, sql) if isinstance(sql, str) and "pragma" in sql.lower() else sql
    )


def _announce_files(sql: str, parameters: Any = ()) -> None:
    """Raise :data:`FILE_EVENT` for ``ATTACH`` and ``VACUUM INTO``, which Python does not audit."""
    if "tach" not in (lowered := sql.lower()) and "vacuum" not in lowered:
        return
    for quote, literal, parameter in _NAMES_FILE.findall(sql):
        with suppress(LookupError, TypeError):  # SQLite says what is wrong with the parameters
            key = parameter if isinstance(parameters, dict) else 0
            sys.audit(FILE_EVENT, literal.replace(quote * 2, quote) if quote else parameters[key])


class Connection(sqlite3.Connection):
    """A connection that asks its workspace before each statement.

    It may be mixed with a class of the app's, so the methods that it adds have the prefix
    ``ftweb_``. It has the name of sqlite3's class, since apps see that name in errors and reprs.
    :class:`ftweb.app.disk.workspace.ManagedConnection` describes the methods that a workspace
    calls.
    """

    ftweb_cursor_class: ClassVar[type[Cursor]]

    __workspace: Workspace | None = None
    __attached: tuple[str, ...] = ()

    def ftweb_register(self, workspace: Workspace, name: str, pragmas: str = "") -> None:
        """Tie a new connection to its workspace and its file, and apply ftweb's settings."""
        self.__workspace, self.__name = workspace, name
        self.__cursors: WeakSet[Cursor] = WeakSet()
        self.__blobs: WeakSet[sqlite3.Blob] = WeakSet()
        self.__read_only = False
        self.__advice = "" if workspace.is_declared(name) else advise_database(workspace.root, name)
        self.__changes_at_commit = 0
        with suppress(sqlite3.DatabaseError):  # the app's first statement gets the error
            sqlite3.Cursor(self).executescript(pragmas or OUR_PRAGMAS)

    def ftweb_begin_statement(self, cursor: Cursor | None) -> str:
        """Prepare for a statement. Return why it must not write; empty if it may.

        Raises:
            sqlite3.OperationalError: it may not even read.
        """
        for wait in before_use:
            wait()
        if (workspace := self.__workspace) is None:  # the app's __init__ is running
            return ""
        if workspace.is_diskless:  # its writes are judged when the request ends
            return ""
        refusal = ""
        for name in (*self.__attached, self.__name):
            if workspace.importing or workspace.undeclared.is_temporary(name):
                continue
            if not workspace.is_declared(name):
                # Tabs are sent the rows of no other.
                if not is_listed(name, (*workspace.listed_paths, *TOOL_FOLDERS)):
                    raise sqlite3.OperationalError(
                        f"{advise_database(workspace.root, name)}{_OR_LIST_IT}"
                    )
                # A write to an attached one is judged when the request ends.
                refusal = self.__advice if name == self.__name else refusal
                continue
            if problem := workspace.why_unreadable(name):
                raise sqlite3.OperationalError(problem)
            if not workspace.may_write:
                refusal = READ_ONLY_ERROR % name
            elif name not in workspace.databases:
                workspace.prepare_to_create(name)  # SQLite refuses to write a file that has moved
        if bool(refusal) != self.__read_only:
            self.__read_only = bool(refusal)
            sqlite3.Cursor(self).execute(f"PRAGMA query_only={self.__read_only}")
        if not self.in_transaction:
            self.__changes_at_commit = self.total_changes
        workspace.connections[id(self)] = self
        if cursor is not None:
            self.__cursors.add(cursor)
        return refusal

    def ftweb_note_attached(self) -> None:
        """Record which files of the app's directory are attached to this connection."""
        with suppress(sqlite3.DatabaseError):  # the app's authorizer may forbid the pragma
            paths = [path for *_, path in sqlite3.Cursor(self).execute("PRAGMA database_list")]
            self.__attached = tuple(found[1] for path in paths if path and (found := locate(path)))

    def ftweb_release_readers(self) -> None:
        """Before a write, make the other connections to this file give up their cursors' locks."""
        if (workspace := self.__workspace) is not None and len(workspace.connections) > 1:
            for other in list(workspace.connections.values()):
                if (
                    other is not self
                    and isinstance(other, Connection)
                    and other.__name == self.__name
                ):
                    other.ftweb_read_ahead()

    def ftweb_is_writing(self) -> bool:
        return self.in_transaction and self.total_changes != self.__changes_at_commit

    def ftweb_read_ahead(self) -> None:
        while self.__cursors:
            self.__cursors.pop().ftweb_read_ahead()

    def ftweb_end_transaction(self) -> None:
        self.ftweb_read_ahead()
        while self.__blobs:
            self.__blobs.pop().close()
        if self.in_transaction:
            sqlite3.Cursor(self).execute("ROLLBACK")
            if self.autocommit is False:
                sqlite3.Cursor(self).execute("BEGIN")
        if (workspace := self.__workspace) is not None and any(
            workspace.is_declared(name) and name not in workspace.databases
            for name in (*self.__attached, self.__name)
        ):
            for statement in DROP_CACHES:  # an undo gives a folder's files no new counters
                with suppress(sqlite3.DatabaseError):
                    sqlite3.Cursor(self).execute(statement)
        self.__changes_at_commit = self.total_changes

    def cursor(self, factory: Any = sqlite3.Cursor) -> Any:
        if not isinstance(factory, type):
            self.ftweb_begin_statement(None)
            return sqlite3.Connection.cursor(self, factory)
        return sqlite3.Connection.cursor(self, _mix_classes(factory, self.ftweb_cursor_class))

    def execute(self, sql: str, parameters: Any = (), /) -> Any:
        return Connection.cursor(self).execute(sql, parameters)

    def executemany(self, sql: str, parameters: Any, /) -> Any:
        return Connection.cursor(self).executemany(sql, parameters)

    def executescript(self, script: str, /) -> Any:
        return Connection.cursor(self).executescript(script)

    def blobopen(self, *where: Any, **options: Any) -> sqlite3.Blob:
        self.ftweb_begin_statement(None)
        self.__blobs.add(blob := super().blobopen(*where, **options))
        return blob

    def commit(self) -> None:
        self.ftweb_release_readers()
        super().commit()
        self.__changes_at_commit = self.total_changes

    def __exit__(self, *error: Any) -> Any:
        self.ftweb_release_readers()  # it commits without calling commit()
        return super().__exit__(*error)

    def close(self) -> None:
        if self.__workspace is not None:
            self.__workspace.connections.pop(id(self), None)
            for cursor in self.__cursors:  # or SQLite would keep their locks
                with suppress(sqlite3.ProgrammingError):
                    sqlite3.Cursor.close(cursor)
        super().close()

    def __del__(self) -> None:
        """Close without a ResourceWarning, since a host ends without telling its app."""
        with suppress(sqlite3.ProgrammingError):
            super().close()


class Cursor(sqlite3.Cursor):
    """A cursor that can read its rows ahead when its request waits or ends, to give up its lock."""

    __buffered_rows: Iterator[Any] | None = None

    def ftweb_read_ahead(self) -> None:
        """Buffer the remaining rows. An error is raised only when the app reads that far."""
        rows: list[Any] = []
        try:
            rows = sqlite3.Cursor.fetchmany(self, UNREAD_ROWS)
            if len(rows) == UNREAD_ROWS:
                raise sqlite3.OperationalError(TOO_MANY_UNREAD_ERROR)
            self.__buffered_rows = iter(rows)
        except Exception as error:  # the app's converters may raise anything
            self.__buffered_rows = raise_later(rows, error.with_traceback(None))
            with suppress(sqlite3.ProgrammingError):
                sqlite3.Cursor.execute(self, "")

    def __run(self, method: Callable[..., Any], sql: str, *more: Any) -> Self:
        connection: Any = self.connection
        refusal, self.__buffered_rows = connection.ftweb_begin_statement(self), None
        if not READING.match(str(sql)):
            connection.ftweb_release_readers()
            _announce_files(str(sql), *more)
        try:
            method(disarm_pragmas(sql), *more)
        except sqlite3.OperationalError as error:
            if refusal and getattr(error, "sqlite_errorcode", 0) == sqlite3.SQLITE_READONLY:
                raise sqlite3.OperationalError(refusal) from None
            raise
        if "tach" in sql.lower():  # ATTACH or DETACH
            connection.ftweb_note_attached()
        return self

    def execute(self, sql: str, parameters: Any = (), /) -> Self:
        return self.__run(super().execute, sql, parameters)

    def executemany(self, sql: str, parameters: Any, /) -> Self:
        return self.__run(super().executemany, sql, parameters)

    def executescript(self, script: str, /) -> Self:
        return self.__run(super().executescript, script)

    def __next__(self) -> Any:
        return super().__next__() if self.__buffered_rows is None else next(self.__buffered_rows)

    def fetchone(self) -> Any:
        return (
            super().fetchone() if self.__buffered_rows is None else next(self.__buffered_rows, None)
        )

    def fetchmany(self, size: int | None = None) -> list[Any]:
        size = self.arraysize if size is None else size
        return (
            super().fetchmany(size)
            if self.__buffered_rows is None
            else list(islice(self.__buffered_rows, size))
        )

    def fetchall(self) -> list[Any]:
        return super().fetchall() if self.__buffered_rows is None else list(self.__buffered_rows)


Connection.ftweb_cursor_class = Cursor

_managed_class, _managed_pragma = Connection, MANAGED_PRAGMA


def raise_later(rows: list[Any], error: Exception) -> Iterator[Any]:
    """Yield the rows that a cursor has read ahead, then raise what stopped it."""
    yield from rows
    raise error
