"""Counts the rows that an import would drop or change, so that its user can be asked first."""

from __future__ import annotations

import sqlite3
import tempfile
from collections import Counter
from contextlib import closing, suppress
from pathlib import Path
from typing import Final

_TABLES: Final = (
    "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT GLOB 'sqlite_*'"
    " AND sql NOT LIKE 'CREATE VIRTUAL %'"  # their rows are in other tables
)

type _Table = tuple[list[str], list[tuple[object, ...]]]
"""The names of a table's columns, and its rows."""


def count_replaced_rows(old: bytes | bytearray, new: bytes | bytearray) -> dict[str, int]:
    """Return how many rows of each table of the old database the new one lacks, or has changed.

    A table that cannot be read counts as empty, since the import may be what mends it.
    """
    kept, counts = _read_tables(new), {}
    for name, (columns, rows) in _read_tables(old).items():
        new_columns, new_rows = kept.get(name, ([], []))
        if count := (Counter(rows) - _arrange_rows(new_rows, new_columns, columns)).total():
            counts[name] = count
    return counts


def _arrange_rows(
    rows: list[tuple[object, ...]], columns: list[str], wanted: list[str]
) -> Counter[tuple[object, ...]]:
    """Return rows with the wanted columns. One that they lack is NULL."""
    named = (dict(zip(columns, row, strict=True)) for row in rows)
    return Counter(tuple(map(row.get, wanted)) for row in named)


def _read_tables(database: bytes | bytearray) -> dict[str, _Table]:
    tables: dict[str, _Table] = {}
    with tempfile.TemporaryDirectory(prefix="ftweb-") as folder, suppress(sqlite3.Error):
        (path := Path(folder, "copy")).write_bytes(database)
        with closing(sqlite3.connect(path)) as connection:
            connection.text_factory = lambda text: text.decode(errors="surrogateescape")
            for (name,) in connection.execute(_TABLES).fetchall():
                with suppress(sqlite3.Error):
                    quoted = name.replace('"', '""')
                    cursor = connection.execute(f'SELECT * FROM "{quoted}"')
                    tables[name] = [one[0] for one in cursor.description], cursor.fetchall()
    return tables
