"""Lists the rows and files that a request has changed, so that a merge can check its replay.

After a split of the network, a request from one side may run again on the other. There the id 7 may
belong to another row. The list made here goes into the request's *footprint*
(:mod:`ftweb.protocol.stamps`), and :mod:`ftweb.app.host.stamping` compares the footprints of the
two runs. A row's *targets* are the rows that it refers to.
"""

from __future__ import annotations

import hashlib
import re
import zlib
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from itertools import zip_longest
from typing import Final

import msgspec
from msgspec.structs import replace

from ftweb.app.disk.btree import DatabaseFile, Real, Record, Value
from ftweb.app.disk.image import BLOCK, Changes, DiskImage, FileChange
from ftweb.app.disk.tables import TableSchema, find_target, may_hold_accounts, read_tables
from ftweb.limits import FOOTPRINT_CHARS, FOOTPRINT_PAGES
from ftweb.protocol.stamps import FILES, Key, RowChange

_KEY_CHARS: Final = 64
"""A longer text is not taken for the key of another row."""

_NUMBER_IN_NAME: Final = re.compile(r"(?i)(?<![a-z0-9])[a-z]*([0-9]+)(?![a-z0-9])")
"""As in ``7.jpg`` or ``note7.jpg``, but not within a random name such as ``9a71ba4f.jpg``."""

type _Tables = dict[str, tuple[int, TableSchema]]


def list_row_changes(
    disk: DiskImage, changes: Changes, mentioned: Collection[Key] = ()
) -> list[RowChange] | None:
    """Return the rows and files that these changes affect, on a disk that does not have them yet.

    Returns None if there are too many to list, or if they cannot be determined.

    Args:
        mentioned: the numbers that occur in the request. Without a declared foreign key, a value
            counts as a reference to the row's own table only if it is one of them.
    """
    rows: list[RowChange] = []
    size = 0
    try:
        for name, change in changes.items():
            if name in disk.databases:
                found = _compare_database(name, disk.read(name), change, mentioned)
            else:
                found = _compare_file(name, disk, change)
            for row in found:
                rows.append(row)
                if (size := size + len(msgspec.json.encode(row))) > FOOTPRINT_CHARS:
                    return None
    except ValueError, LookupError:
        return None
    return rows


def has_same_targets(disk: DiskImage, rows: list[RowChange]) -> bool:
    """Return whether the targets of these rows are on a disk, and are still the same rows."""
    databases: dict[str, tuple[DatabaseFile, _Tables]] = {}
    try:
        for table, key, checksum in {target for row in rows for target in row.targets}:
            database, _, name = table.partition(":")
            if database not in databases:
                file = DatabaseFile(disk.read(database))
                databases[database] = file, read_tables(file)
            if _checksum_target(*databases[database], name, key) != checksum:
                return False
    except ValueError, LookupError:
        return False
    return True


def _checksum_target(file: DatabaseFile, tables: _Tables, name: str, rowid: int) -> int:
    """Return a checksum that tells a row from a later one with its id. 0 if there is no such row,
    or its id is never reused."""
    root, table = tables.get(name, (0, None))
    if table is None or not table.reuses_keys or not (record := file.find_record(root, rowid)):
        return 0
    identifying = [
        value
        for column, value in enumerate(file.decode_columns(record))
        # Without a unique column, all count but numbers that may be counters.
        if column in table.unique
        or not (
            table.unique
            or (isinstance(value, int | Real) and not find_target(table, column, tables))
        )
    ]
    return zlib.crc32(ascii(identifying).encode()) or 1


def make_key(value: object) -> Key:
    """Normalize a row's key for a footprint. ``7`` and ``"7"`` name the same row."""
    if isinstance(value, str) and re.fullmatch("0|[1-9][0-9]{0,14}", value):
        return int(value)
    if isinstance(value, int) and abs(value) < 10**15:
        return value
    return hashlib.sha256(ascii(value).encode()).hexdigest()[:12]


def _compare_file(name: str, disk: DiskImage, change: FileChange) -> Iterator[RowChange]:
    """Yield the change to a file in a folder, described as if the file were a row."""
    if name.endswith("/"):
        return
    key, old = make_key(f"/{name}"), disk.read(name)
    numbers = [make_key(digits) for digits in _NUMBER_IN_NAME.findall(name)]
    if name not in disk.files:
        yield RowChange(table=FILES, key=key, values=numbers)
    elif change.size is None:
        yield RowChange(table=FILES, key=key, kind="delete", before=[zlib.crc32(old) or 1])
    else:
        is_appended = change.size > len(old) > 0 and all(
            block.startswith(old[number * BLOCK : (number + 1) * BLOCK])
            for number, block in change.blocks.items()
        )
        yield RowChange(
            table=FILES,
            key=key,
            kind="update",
            before=[zlib.crc32(old) or 1],
            changed=[0],
            is_increment=is_appended,
            values=numbers,
        )


def _compare_database(
    name: str, data: bytes | bytearray, change: FileChange, mentioned: Collection[Key]
) -> Iterator[RowChange]:
    """Yield a database's changed rows. Raises ``ValueError`` if they cannot be determined."""
    old, new = DatabaseFile(data), DatabaseFile(data, change)
    written = {
        start // new.page_size + 1
        for number in change.blocks
        for start in (number * BLOCK, (number + 1) * BLOCK - 1)
    }
    old_tables, new_tables = read_tables(old), read_tables(new)
    for table_name, (_, table) in (old_tables | new_tables).items():
        old_pages, new_pages = (
            file.list_tree_pages(known[table_name][0]) if table_name in known else set()
            for file, known in ((old, old_tables), (new, new_tables))
        )
        unchanged = (old_pages & new_pages) - written
        before, after = (
            _read_pages(old, old_pages - unchanged),
            _read_pages(new, new_pages - unchanged),
        )
        old_rows = _decode_rows(old, table, before - after)
        new_rows = _decode_rows(new, table, after - before)
        describer = _RowDescriber(name, table_name, table, old, old_tables, mentioned)
        for key in old_rows | new_rows:
            if old_rows.get(key) != new_rows.get(key):  # VACUUM may change only the rowid
                yield describer.describe_change(key, old_rows.get(key), new_rows.get(key))
    _check_overflow_pages(old, new, written)


def _read_pages(file: DatabaseFile, pages: set[int]) -> set[Record]:
    if len(pages) > FOOTPRINT_PAGES:
        raise ValueError("too many pages have changed")
    return {record for page in pages for record in file.read_records(page)}


def _decode_rows(
    file: DatabaseFile, table: TableSchema, records: set[Record]
) -> dict[Key, list[Value]]:
    rows = {}
    for rowid, encoded in sorted(records):
        values = file.decode_columns(encoded)
        parts = [values[column] for column in table.primary_key]
        if table.rowid_column is not None:
            values[table.rowid_column] = rowid
        if not parts:
            rows[make_key(encoded if rowid is None else rowid)] = values
        else:
            rows[make_key(parts[0] if len(parts) == 1 else parts)] = values
    return rows


def _check_overflow_pages(old: DatabaseFile, new: DatabaseFile, written: set[int]) -> None:
    """Raise ``ValueError`` if a long value was overwritten in place. Its row is then unknown, since
    no changed page leads to it."""
    last = min(old.page_count, new.page_count)
    unexplained = set()
    for number in written - old.overflow_pages - new.overflow_pages:
        if number <= last:
            before, after = old.read_page(number), new.read_page(number)
            if before != after and before[0] == after[0] == 0:  # a b-tree's page begins otherwise
                unexplained.add(number)
    if unexplained and unexplained - old.list_free_pages() - new.list_free_pages():
        raise ValueError("an overflow page of an unknown row has changed")


@dataclass(frozen=True, slots=True)
class _RowDescriber:
    """Describes the changed rows of one table."""

    database: str
    name: str
    table: TableSchema
    old_file: DatabaseFile
    old_tables: _Tables
    mentioned: Collection[Key]

    def describe_change(
        self, key: Key, old: list[Value] | None, new: list[Value] | None
    ) -> RowChange:
        """Describe one row's change. ``old`` is None for an insert, ``new`` for a delete."""
        table = self._qualify(self.name)
        if new is None:
            return RowChange(
                table=table, key=key, kind="delete", before=self._checksum_columns(old or [])
            )
        pairs = list(zip_longest(old or [], new))
        changed = [column for column, (one, other) in enumerate(pairs) if one != other]
        links, values = self._find_references([(column, pairs[column][1]) for column in changed])
        row = RowChange(
            table=table,
            key=key,
            links=links,
            values=values,
            targets=self._find_targets(links, values),
        )
        if old is None:
            return replace(row, may_be_account=may_hold_accounts(self.name, self.table))
        return replace(
            row,
            kind="update",
            before=self._checksum_columns(old),
            changed=changed,
            is_increment=all(
                isinstance(value, int | Real) for column in changed for value in pairs[column]
            ),
        )

    def _checksum_columns(self, values: list[Value]) -> list[int]:
        """Return the checksums that tell a row from a later one with the same id."""
        table = self.table
        if not table.reuses_keys:
            return []
        identifying = table.unique or set(range(len(values))) - {table.rowid_column}
        return [
            (zlib.crc32(ascii(value).encode()) or 1) if column in identifying else 0
            for column, value in enumerate(values)
        ]

    def _find_references(
        self, written: Sequence[tuple[int, Value]]
    ) -> tuple[list[tuple[str, Key]], list[Key]]:
        """Return a row's ``links`` (keys in a known table) and ``values`` (other possible keys)."""
        links, values = [], []
        for column, value in written:
            is_short = isinstance(value, str | bytes) and 0 < len(value) <= _KEY_CHARS
            if isinstance(value, Real) or not (is_short or isinstance(value, int)):
                continue
            key = make_key(value)
            if target := find_target(self.table, column, self.old_tables):
                links.append((self._qualify(target), key))
            elif column != self.table.rowid_column:
                values.append(key)
                if key in self.mentioned:
                    links.append((self._qualify(self.name), key))
        return links, values

    def _find_targets(
        self, links: list[tuple[str, Key]], values: list[Key]
    ) -> list[tuple[str, int, int]]:
        """Return a row's ``targets``. A number that is no link may still be a user's id."""
        accounts = [
            name
            for name, (_, table) in self.old_tables.items()
            if name != self.name and may_hold_accounts(name, table)
        ]
        rows = [(table.partition(":")[2], key) for table, key in links]
        rows += [(name, value) for name in accounts for value in values]
        return [
            (self._qualify(name), key, checksum)
            for name, key in dict.fromkeys(rows)
            if isinstance(key, int)
            and (checksum := _checksum_target(self.old_file, self.old_tables, name, key))
        ]

    def _qualify(self, table: str) -> str:
        return f"{self.database}:{table}"
