"""Describes a database's tables: what identifies a row, and which columns refer to other rows."""

from __future__ import annotations

import re
import sqlite3
from collections.abc import Collection, Mapping
from contextlib import closing
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Final

from ftweb.app.disk.btree import SCHEMA_PAGE, DatabaseFile


@dataclass(frozen=True, kw_only=True, slots=True)
class TableSchema:
    """The columns and keys of one table. Columns are numbered in the order of a stored record."""

    columns: tuple[str, ...] = ()
    primary_key: tuple[int, ...] = ()
    """The columns of the primary key. Empty if rows are identified by their rowid."""
    rowid_column: int | None = None
    """An ``INTEGER PRIMARY KEY``, which a record stores as NULL."""
    reuses_keys: bool = True
    """Whether SQLite may give a deleted row's id to a new row."""
    unique: frozenset[int] = frozenset()
    """The columns in a ``UNIQUE`` constraint, or in a primary key other than the rowid."""
    foreign_keys: Mapping[int, str] = field(default_factory=dict)
    """The table that each column is declared to refer to, in lower case."""


_ACCOUNT: Final = re.compile(
    r"(?i)user(?!_?id)|account(?!_?id)|member(?!_?id)|login|pass|pw|hash|mail|token"
)


def may_hold_accounts(name: str, table: TableSchema) -> bool:
    """Guess whether a table holds accounts: it has a unique column, or its names suggest logins."""
    return bool(
        table.unique or table.primary_key or _ACCOUNT.search(" ".join((name, *table.columns)))
    )


def find_target(table: TableSchema, column: int, names: Collection[str]) -> str | None:
    """Return the table that a column refers to, by its declaration or a name like ``user_id``."""
    if column in table.foreign_keys or column >= len(table.columns):
        return table.foreign_keys.get(column)
    stem, _, end = table.columns[column].lower().rpartition("_")
    named = [name for name in (stem, f"{stem}s") if end == "id" and name in names]
    return named[0] if len(named) == 1 else None


def read_tables(file: DatabaseFile) -> dict[str, tuple[int, TableSchema]]:
    """Return the root page and description of each table that has the app's rows, by its name in
    lower case. SQLite's own tables and the indexes of virtual tables are left out."""
    if not file.page_count:
        return {}
    found = {}
    for page in file.list_tree_pages(SCHEMA_PAGE):
        for _, payload in file.read_records(page):
            kind, name, _, root, sql = file.decode_columns(payload)
            if kind == "table" and isinstance(root, int):
                found[str(name).lower()] = root, str(sql)
    internal = ("sqlite_", *(f"{name}_" for name, (root, _) in found.items() if not root))
    shadow = re.compile(r".*_(data|idx|docsize|config|segdir|segments|stat|node|parent)|sqlite_.*")
    return {
        name: (root, describe_table(sql))
        for name, (root, sql) in found.items()
        if root and not (name.startswith(internal) and shadow.fullmatch(name))
    }


@lru_cache(512)
def describe_table(sql: str) -> TableSchema:
    """Return the schema that a ``CREATE TABLE`` statement defines, by having SQLite run it."""
    with closing(sqlite3.Connection(":memory:")) as db:
        try:
            db.execute(sql)
        except sqlite3.Error:  # it needs a function or collation of the app's
            return TableSchema()
        name, has_no_rowid = db.execute(
            "SELECT name, wr FROM pragma_table_list WHERE name NOT GLOB 'sqlite_*'"
        ).fetchone()
        stored = db.execute(
            "SELECT name, pk FROM pragma_table_xinfo(?) WHERE hidden != 2", (name,)
        ).fetchall()
        indexed = db.execute(
            "SELECT origin, info.name FROM pragma_index_list(?) AS list,"
            " pragma_index_info(list.name) AS info",
            (name,),
        ).fetchall()
        targets = db.execute(
            'SELECT "from", lower("table") FROM pragma_foreign_key_list(?)', (name,)
        ).fetchall()
    if has_no_rowid:
        stored.sort(key=lambda column: (not column[1], column[1]))  # the key is stored first
    columns = tuple(column for column, _ in stored)
    key = tuple(number for number, (_, place) in enumerate(stored) if place)
    # A primary key has an index, unless it is another name for the rowid.
    is_natural = has_no_rowid or any(origin == "pk" for origin, _ in indexed)
    return TableSchema(
        columns=columns,
        primary_key=key if is_natural else (),
        rowid_column=key[0] if key and not is_natural else None,
        reuses_keys=not (is_natural or re.search(r"(?i)\bautoincrement\b", sql)),
        unique=frozenset(columns.index(column) for _, column in indexed if column in columns),
        foreign_keys={columns.index(column): to for column, to in targets if column in columns},
    )
