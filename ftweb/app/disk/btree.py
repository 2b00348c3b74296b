"""Reads the records of a SQLite file's tables straight from its pages.

SQLite cannot say which rows differ between two files without reading all of both. The pages that a
request has changed lead to those rows directly, whichever library has written them. The format is
that of https://www.sqlite.org/fileformat2.html. A damaged file raises ``ValueError`` or
``LookupError``.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from ftweb.app.disk.image import BLOCK, HEADER_BYTES, FileChange

type Value = int | str | bytes | Real | None
type Record = tuple[int | None, bytes]
"""A rowid, or None in a table without rowids, and the encoded columns."""

SCHEMA_PAGE: Final = 1

_INDEX_INTERIOR: Final = 2
_TABLE_INTERIOR: Final = 5
_TABLE_LEAF: Final = 13
_INTERIOR: Final = (_INDEX_INTERIOR, _TABLE_INTERIOR)

_MAX_DEPTH: Final = 32

_INTEGER_BYTES: Final = {1: 1, 2: 2, 3: 3, 4: 4, 5: 6, 6: 8}
_REAL: Final = 7
_CONSTANTS: Final = {0: None, 8: 0, 9: 1}
_ENCODINGS: Final = {2: "utf-16-le", 3: "utf-16-be"}


class Real(bytes):
    """The eight bytes of a floating-point number. Values are only compared, never used."""


class DatabaseFile:
    """Reads the pages of a database, as they are or as they would be after a change.

    Attributes:
        overflow_pages: the overflow pages that :meth:`read_records` has visited.
    """

    def __init__(self, data: bytes | bytearray, change: FileChange | None = None) -> None:
        self._data = data
        self._blocks = {} if change is None else change.blocks
        size = len(data) if change is None else change.size or 0
        self._header = header = self._read(0, HEADER_BYTES)
        stated = int.from_bytes(header[16:18])
        self.page_size = 65536 if stated == 1 else stated or BLOCK
        self.page_count = size // self.page_size
        self._usable_size = self.page_size - header[20]
        self._encoding = _ENCODINGS.get(header[59], "utf-8")
        self.overflow_pages: set[int] = set()

    def read_page(self, number: int) -> bytes:
        if not 1 <= number <= self.page_count:
            raise ValueError(f"there is no page {number}")
        return self._read((number - 1) * self.page_size, self.page_size)

    def _read(self, start: int, length: int) -> bytes:
        numbers = range(start // BLOCK, (start + length - 1) // BLOCK + 1)
        blocks = (
            self._blocks.get(number) or self._data[number * BLOCK : (number + 1) * BLOCK]
            for number in numbers
        )
        return b"".join(blocks)[start % BLOCK :][:length].ljust(length, b"\0")

    def list_tree_pages(self, root: int) -> set[int]:
        """Return the pages of a b-tree, without its overflow pages."""
        pages, level = {root}, [root]
        # All leaves have the same depth, so only one of them needs to be read.
        while self._read_node(level[0])[0] in _INTERIOR:
            level = [child for number in level for child in self._list_children(number)]
            if not pages.isdisjoint(level):
                raise ValueError("a b-tree has a cycle")
            pages.update(level)
        return pages

    def list_free_pages(self) -> set[int]:
        """Return the pages of the freelist, which hold no data."""
        pages: set[int] = set()
        trunk = int.from_bytes(self._header[32:36])
        while trunk and trunk not in pages:
            page = self.read_page(trunk)
            leaves = page[8 : 8 + 4 * int.from_bytes(page[4:8])]
            pages |= {trunk, *(int.from_bytes(leaves[i : i + 4]) for i in range(0, len(leaves), 4))}
            trunk = int.from_bytes(page[:4])
        return pages

    def _read_node(self, number: int) -> tuple[int, bytes, int]:
        """Return a b-tree page's type, its bytes, and where its own header begins."""
        page, start = self.read_page(number), HEADER_BYTES if number == SCHEMA_PAGE else 0
        return page[start], page, start

    def _list_children(self, number: int) -> list[int]:
        _, page, start = self._read_node(number)
        offsets = [*_locate_cells(page, start), start + 8]
        return [int.from_bytes(page[offset : offset + 4]) for offset in offsets]

    def read_records(self, number: int) -> Iterator[Record]:
        """Yield the records on one page of a b-tree."""
        kind, page, start = self._read_node(number)
        if kind == _TABLE_INTERIOR:
            return
        for cell in _locate_cells(page, start):
            length, offset = _read_varint(page, cell + 4 * (kind == _INDEX_INTERIOR))
            rowid = None
            if kind == _TABLE_LEAF:
                rowid, offset = _read_rowid(page, offset)
            yield rowid, self._read_payload(page, offset, length, has_rowid=rowid is not None)

    def find_record(self, root: int, rowid: int) -> bytes | None:
        """Return the encoded columns of one row of a table that has rowids."""
        number = root
        for _ in range(_MAX_DEPTH):
            kind, page, start = self._read_node(number)
            if kind != _TABLE_INTERIOR:
                return dict(self.read_records(number)).get(rowid)
            # Each cell has a child, and the last rowid below it.
            cells = _locate_cells(page, start)
            offset = next((at for at in cells if _read_rowid(page, at + 4)[0] >= rowid), start + 8)
            number = int.from_bytes(page[offset : offset + 4])
        raise ValueError("a b-tree has a cycle")

    def _read_payload(self, page: bytes, offset: int, length: int, *, has_rowid: bool) -> bytes:
        """Return a cell's payload, including the part of it that is on overflow pages."""
        usable = self._usable_size
        max_local = usable - 35 if has_rowid else (usable - 12) * 64 // 255 - 23
        if length <= max_local:
            return page[offset : offset + length]
        min_local = (usable - 12) * 32 // 255 - 23
        local = min_local + (length - min_local) % (usable - 4)
        end = offset + (local if local <= max_local else min_local)
        payload, next_page = bytearray(page[offset:end]), int.from_bytes(page[end : end + 4])
        while len(payload) < min(length, self.page_count * usable):
            self.overflow_pages.add(next_page)
            page = self.read_page(next_page)
            payload += page[4:usable]
            next_page = int.from_bytes(page[:4])
        return bytes(payload[:length])

    def decode_columns(self, payload: bytes) -> list[Value]:
        """Return a record's values."""
        header_end, offset = _read_varint(payload, 0)
        values: list[Value] = []
        start = header_end
        while offset < header_end:
            serial_type, offset = _read_varint(payload, offset)
            if serial_type in _CONSTANTS:
                values.append(_CONSTANTS[serial_type])
                continue
            length = (
                _INTEGER_BYTES.get(serial_type, 8) if serial_type < 12 else serial_type // 2 - 6
            )
            raw, start = payload[start : start + length], start + length
            if serial_type == _REAL:
                values.append(Real(raw))
            elif serial_type < _REAL:
                values.append(int.from_bytes(raw, signed=True))
            else:
                values.append(raw.decode(self._encoding, "replace") if serial_type % 2 else raw)
        return values


def _locate_cells(page: bytes, start: int) -> list[int]:
    """Return the offsets of a page's cells. ``start`` is that of the page's header."""
    first = start + (12 if page[start] in _INTERIOR else 8)
    count = int.from_bytes(page[start + 3 : start + 5])
    return [page[offset] << 8 | page[offset + 1] for offset in range(first, first + 2 * count, 2)]


def _read_rowid(page: bytes, offset: int) -> tuple[int, int]:
    unsigned, offset = _read_varint(page, offset)
    return unsigned - (unsigned >> 63 << 64), offset


def _read_varint(data: bytes, offset: int) -> tuple[int, int]:
    """Return the variable-length integer at an offset, and the offset after it."""
    number = 0
    for at in range(offset, offset + 8):
        number = number << 7 | data[at] & 0x7F
        if data[at] < 0x80:
            return number, at + 1
    return number << 8 | data[offset + 8], offset + 9
