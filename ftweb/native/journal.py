"""Reads from SQLite's rollback journal which pages a commit has changed.

With ``journal_mode=PERSIST`` a commit only zeroes the journal's header. Its records stay, one for
each page that the transaction has overwritten (https://www.sqlite.org/fileformat2.html, section 3).
So the cost of a write does not grow with the database. Wherever the journal may not tell all, the
whole file is compared instead.
"""

from __future__ import annotations

import os
from contextlib import suppress
from typing import Final, NamedTuple

from ftweb.app.disk.image import HEADER_BYTES

JOURNAL_HEADER_BYTES: Final = 28

SECTORS: Final = (512, 4096)
"""The journal's header fills one sector. Which size that has was zeroed with it."""

_CHANGING: Final = slice(24, 40)
"""In a database's header: the change counter, the size, and the list of free pages."""
_FIRST_TRUNK: Final = slice(32, 36)
_VACUUM_ROOT: Final = slice(52, 56)
_VERSION_VALID_FOR: Final = 92


class Version(NamedTuple):
    """A database file's header and size. Every commit changes the header."""

    header: bytes
    size: int


def read_version(path: str) -> Version:
    """Return a database's present version; an empty one if the file is missing."""
    with suppress(OSError), open(path, "rb", buffering=0) as file:  # noqa: PTH123 (it is quicker)
        return Version(file.read(HEADER_BYTES), file.seek(0, os.SEEK_END))
    return Version(b"", 0)


def find_written_spans(path: str, old: Version, new: Version) -> list[tuple[int, int]] | None:
    """Return the ranges of bytes that the commit which has just ended may have changed.

    None if the journal does not tell them, or if more than that commit lies between the versions.
    """
    if not _is_one_plain_commit(old.header, new.header) or new.size < old.size:
        return None
    page_size = int.from_bytes(old.header[16:18])
    page_size = 65536 if page_size == 1 else page_size
    for sector in SECTORS:
        pages = _read_pages(f"{path}-journal", sector, page_size, old.header)
        # Free pages are reused without a record, but never without changing the first trunk.
        if pages and int.from_bytes(old.header[_FIRST_TRUNK]) not in pages:
            spans = [((number - 1) * page_size, number * page_size) for number in pages]
            return [*spans, (old.size, new.size)]
    return None


def _is_one_plain_commit(old: bytes, new: bytes) -> bool:
    """Return whether one commit lies between two headers, and has left the schema alone."""
    return (
        len(old) == len(new) == HEADER_BYTES
        and int.from_bytes(new[24:28]) == int.from_bytes(old[24:28]) + 1
        and old[: _CHANGING.start] == new[: _CHANGING.start]
        and old[_CHANGING.stop : _VERSION_VALID_FOR] == new[_CHANGING.stop : _VERSION_VALID_FOR]
        and not any(old[_VACUUM_ROOT])  # auto_vacuum takes free pages from any trunk
    )


def _read_pages(journal: str, sector: int, page_size: int, old_header: bytes) -> set[int]:
    """Return the page numbers of the journal's last transaction, if it began from this header.

    Records of earlier transactions may follow. They are told apart by their checksums, which start
    from a random number for each transaction.
    """
    pages: set[int] = set()
    nonce, has_header = None, False
    with suppress(OSError), open(journal, "rb", buffering=0) as file:  # noqa: PTH123
        file.seek(sector)
        while len(record := file.read(page_size + 8)) == page_size + 8:
            start = (int.from_bytes(record[-4:]) - sum(record[page_size - 196 : 4 : -200])) % 2**32
            if nonce not in (None, start):
                break
            nonce = start
            pages.add(number := int.from_bytes(record[:4]))
            has_header |= number == 1 and record.startswith(old_header, 4)
    return pages if has_header else set()
