"""Finds and resets *raw* connections: those that bypass ``sqlite3.connect``.

``sqlite3.Connection(path)`` makes one, for example. There is no list of them, so they are searched
for among all of Python's objects. That is done only when there is a sign of one, such as a journal
or a write-ahead log beside a database.
"""

from __future__ import annotations

import gc
import sqlite3
from contextlib import suppress
from pathlib import Path
from typing import Final

DROP_CACHES: Final = ("PRAGMA writable_schema=RESET", "PRAGMA shrink_memory")
"""Statements that make a connection read its schemas and pages again, even if the change counters
in the header are the same."""


def reset_connections(database: Path) -> None:
    """Roll back all open transactions on a database, and move its log's commits into its file.

    Its connections also drop their caches, since the file may be restored next.
    """
    connections = _list_connections()
    # Even a pragma can draw a connection into the log, so ftweb's own are asked last.
    _reset([one for one in connections if not hasattr(one, "ftweb_end_transaction")], database)
    if Path(f"{database}-wal").exists():
        _reset([one for one in connections if hasattr(one, "ftweb_end_transaction")], database)


def prepare_for_removal(databases: list[Path]) -> None:
    """Prepare the connections to these databases for the removal of their files.

    SQLite cannot make a journal beside a file that has moved, so each connection is switched to a
    journal in memory. No connection can leave a write-ahead log while another has it open. Those
    that are stuck in this way are closed.
    """
    connections = _list_connections()
    found = [
        (connection, schema)
        for database in databases
        for connection in connections
        for schema in _find_schemas(connection, database)
    ]
    stuck = [
        connection
        for connection, schema in found
        if _execute(connection, f"{_pragma_prefix(schema)}journal_mode=MEMORY") != [("memory",)]
        and _execute(connection, f"{_pragma_prefix(schema)}journal_mode") == [("wal",)]
    ]
    for connection in stuck:
        connection.close()
    for connection, _ in found:
        for statement in DROP_CACHES:
            _execute(connection, statement)


def _pragma_prefix(schema: str) -> str:
    return 'PRAGMA "{}".'.format(schema.replace('"', '""'))


def _list_connections() -> list[sqlite3.Connection]:
    # isinstance() would wake lazy proxies.
    return [one for one in gc.get_objects() if issubclass(type(one), sqlite3.Connection)]


def _reset(connections: list[sqlite3.Connection], database: Path) -> None:
    found = [(one, schema) for one in connections for schema in _find_schemas(one, database)]
    for connection, _ in found:
        _execute(connection, "PRAGMA busy_timeout=0")  # no other thread could release a lock
        if connection.in_transaction:
            _execute(connection, "ROLLBACK")
    for connection, schema in found:
        pragma = _pragma_prefix(schema)
        if _execute(connection, f"{pragma}journal_mode") == [("wal",)]:
            _execute(connection, f"{pragma}wal_checkpoint(TRUNCATE)")
            _execute(connection, f"{pragma}journal_mode=MEMORY")  # only the log's last user can
    for connection, _ in found:
        for statement in DROP_CACHES:
            _execute(connection, statement)
        if connection.autocommit is False and not connection.in_transaction:
            _execute(connection, "BEGIN")


def _find_schemas(connection: sqlite3.Connection, database: Path) -> list[str]:
    """Return the names under which a connection has a database open."""
    rows = _execute(connection, "PRAGMA database_list")
    return [schema for _, schema, path in rows if path and Path(path) == database]


def _execute(connection: sqlite3.Connection, sql: str) -> list[tuple[str, ...]]:
    """Run a statement if the connection can: it may be closed, locked, or another thread's."""
    with suppress(sqlite3.Error):
        rows = sqlite3.Cursor(connection).execute(sql)
        # The app may have set text_factory=bytes.
        return [tuple(one.decode() if type(one) is bytes else one for one in row) for row in rows]
    return []
