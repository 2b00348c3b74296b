"""Holds the bytes of an app's databases and files, and encodes changes to them for the log.

Every replica has a :class:`DiskImage` in memory. Files are compared in blocks of
:data:`BLOCK` bytes. A :class:`FileChange` holds the blocks of one file that differ, and an
:class:`Edit` is its compressed form in a log entry.

The new blocks are deflated with the old blocks as the dictionary. This has two effects. Data that
SQLite only moves, within a page or when it splits one, costs just a few bytes. And zlib refuses an
edit that was made for other bytes.
"""

from __future__ import annotations

import binascii
import hashlib
import zlib
from collections.abc import Iterable, Mapping, Sequence
from itertools import batched
from typing import Annotated, Any, Final

import msgspec

from ftweb.app.disk.names import check_new_names
from ftweb.errors import FrameError, LimitError
from ftweb.limits import DISK_BYTES, DISK_CHANGE_BYTES, DISK_FILES, DISK_NAME_BYTES

BLOCK: Final = 1024

_BLOCKS_PER_GROUP: Final = 28
"""So many blocks are deflated together. Their old bytes must fit in deflate's window of 32 KiB."""

_SEGMENT_BYTES: Final = 64 * BLOCK
"""Files are hashed in segments of this size, so that a small write needs little hashing."""

MAGIC: Final = b"SQLite format 3\0"
HEADER_BYTES: Final = 100
COUNTERS: Final = (24, 40, 92)
"""The offsets of the change counters in a database's header. A SQLite connection trusts its cache
as long as these counters stay the same."""
FORMAT_VERSIONS: Final = slice(18, 20)
"""Where the header says whether the database has a write-ahead log: 2 if so, else 1."""

_Size = Annotated[int, msgspec.Meta(ge=0, le=DISK_BYTES)]
_Time = Annotated[int, msgspec.Meta(ge=0, le=2**42)]


class File(msgspec.Struct, array_like=True):
    """The content of one database or file. A folder is a file without content."""

    data: bytearray
    modified: _Time = 0
    """Milliseconds since 1970; 0 for a database or a folder."""


class Edit(msgspec.Struct, frozen=True, array_like=True):
    """A change to one file, as the log stores it."""

    name: str
    size: _Size | None = None
    """The file's new size. None removes the file."""
    modified: _Time = 0
    blocks: list[_Size] = []
    """The numbers of the changed blocks."""
    groups: list[bytes] = []
    """The new content of those blocks, deflated in groups."""


class FileChange(msgspec.Struct, frozen=True):
    """A change to one file, uncompressed."""

    size: int | None
    """The file's new size. None removes the file."""
    modified: int = 0
    blocks: dict[int, bytes] = {}
    """The new content of each changed block, by the block's number."""


type Changes = Mapping[str, FileChange]
"""The changes of one request or job, by the name of the file."""

_EDITS_DECODER: Final = msgspec.msgpack.Decoder(list[Edit])


class _SavedDisk(msgspec.Struct):
    """A disk as a snapshot stores it."""

    files: dict[str, File]
    databases: list[str]
    prepared_for: str


class DiskImage:
    """One copy of an app's databases and files, in memory.

    Attributes:
        files: the files by name. A name is the path from the app's directory, with forward slashes.
            A folder's name ends in a slash.
        databases: the names of the files that are databases.
        prepared_for: the bundles whose import has run against this disk, latest first and separated
            by spaces. It is empty if the app has no disk.
        size: the total size of the files, in bytes.
        revision: counts the changes to this copy, including those before it was copied.
    """

    def __init__(self) -> None:
        self.files: dict[str, File] = {}
        self.databases: list[str] = []
        self.prepared_for = ""
        self.size = self.revision = 0
        self._checksums: dict[str, dict[int, bytes]] = {}

    def copy(self) -> DiskImage:
        other = DiskImage()
        vars(other).update(vars(self), databases=list(self.databases), _checksums={})
        other.files = {name: File(file.data[:], file.modified) for name, file in self.files.items()}
        return other

    def read(self, name: str) -> bytes | bytearray:
        """Return a file's content, or no bytes if it is missing. Do not modify the result."""
        return self.files[name].data if name in self.files else b""

    def checksum(self) -> bytes:
        """Return a SHA-256 over the names and contents of all files."""
        total = hashlib.sha256()
        for name, file in sorted(self.files.items()):
            total.update(f"{name}\0{len(file.data)}\0".encode())
            known = self._checksums.setdefault(name, {})
            for start in range(0, len(file.data), _SEGMENT_BYTES):
                if start not in known:
                    known[start] = hashlib.sha256(
                        file.data[start : start + _SEGMENT_BYTES]
                    ).digest()
                total.update(known[start])
        return total.digest()

    def _forget_checksums(self, name: str, change: FileChange) -> None:
        """Drop the cached checksums of the segments that a change will touch."""
        if (known := self._checksums.pop(name, None)) and change.size is not None:
            end = min(change.size, len(self.read(name)))
            touched = {
                number * BLOCK // _SEGMENT_BYTES * _SEGMENT_BYTES for number in change.blocks
            }
            self._checksums[name] = {
                start: checksum
                for start, checksum in known.items()
                if start + _SEGMENT_BYTES <= end and start not in touched
            }

    def put(self, name: str, data: bytes | bytearray, modified: int = 0) -> None:
        """Add or replace a whole file directly, without a log entry.

        Raises:
            LimitError: there is no room for the file, or its name is not allowed.
        """
        self.size = self._check_size_after({name: len(data)})
        self.files[name] = File(bytearray(data), modified)
        self._checksums.pop(name, None)

    def remove(self, name: str) -> None:
        """Remove a file directly, without a log entry."""
        self._checksums.pop(name, None)
        self.size -= len(self.read(name))
        self.files.pop(name, None)

    def encode(self, changes: Changes) -> str:
        """Compress changes to this disk into text for a log entry. They are not applied yet.

        Raises:
            LimitError: ``too_large`` or ``state_too_large``.
        """
        self._check_size_after({name: change.size for name, change in changes.items()})
        _check_write_limit(len(change.blocks) for change in changes.values())
        # Only here: a log or a snapshot may have such names from before.
        if new_names := [name for name in changes if name not in self.files]:
            removed = {name for name, change in changes.items() if change.size is None}
            check_new_names(new_names, self.files.keys() - removed)
        edits = []
        for name, change in changes.items():
            old, groups = self.read(name), []
            for numbers in batched(change.blocks, _BLOCKS_PER_GROUP):
                compressor = zlib.compressobj(zdict=_join_blocks(old, numbers))
                new = b"".join([change.blocks[number] for number in numbers])
                groups.append(compressor.compress(new) + compressor.flush())
            edits.append(Edit(name, change.size, change.modified, list(change.blocks), groups))
        return binascii.b2a_base64(msgspec.msgpack.encode(edits), newline=False).decode()

    def decode(self, text: str) -> Changes:
        """Return the changes that the text in a log entry stands for. They are not applied yet.

        Raises:
            FrameError: the text is malformed, too large, or was made for other bytes.
        """
        if not self.prepared_for:
            raise FrameError("It writes files, and the app has none.")
        try:
            edits = _EDITS_DECODER.decode(binascii.a2b_base64(text))
            self._check_size_after({edit.name: edit.size for edit in edits})
            _check_write_limit(len(edit.blocks) for edit in edits)
            return {edit.name: _inflate_edit(edit, self.read(edit.name)) for edit in edits}
        except (ValueError, RecursionError, zlib.error) as error:
            raise FrameError(f"Its writes do not fit the files: {error}.") from None

    def apply(self, changes: Changes) -> None:
        """Apply changes that :meth:`encode` has accepted or :meth:`decode` has returned."""
        self.revision += 1
        for name, change in changes.items():
            self._forget_checksums(name, change)
            self.size += (change.size or 0) - len(self.read(name))
            if change.size is None:
                self.files.pop(name, None)
                continue
            file = self.files.setdefault(name, File(bytearray()))
            file.modified = change.modified
            del file.data[change.size :]
            file.data += bytes(change.size - len(file.data))
            for number, block in change.blocks.items():
                file.data[number * BLOCK : number * BLOCK + len(block)] = block

    def _check_size_after(self, sizes: Mapping[str, int | None]) -> int:
        """Return the disk's size if these files had these sizes. None stands for a removal.

        Raises:
            LimitError: a new name is not allowed, or the disk would be too large.
        """
        size, count = self.size, len(self.files)
        for name, new in sizes.items():
            if name not in self.files and not is_valid_name(name):
                raise LimitError(
                    f"The file name {name!a:.80} cannot be kept. A path may have {DISK_NAME_BYTES} "
                    "bytes, and no backslash or control character. Nothing was changed."
                )
            size += (new or 0) - len(self.read(name))
            count += (new is not None) - (name in self.files)
        if size > DISK_BYTES or count > DISK_FILES:
            raise LimitError(
                f"The app's databases and folders would have {size} bytes in {count} files; at "
                f"most {DISK_BYTES >> 20} MiB in {DISK_FILES} are allowed. Nothing was changed. "
                "To make room, stop the app, and delete rows and VACUUM with `ftweb database run`.",
                code="state_too_large",
            )
        return size

    def to_json(self) -> Any:
        return msgspec.to_builtins(_SavedDisk(self.files, self.databases, self.prepared_for))

    @classmethod
    def load(cls, data: Any) -> DiskImage:
        """Load the output of :meth:`to_json`.

        Raises:
            ValueError: it is malformed, or too large.
        """
        saved, disk = msgspec.convert(data, _SavedDisk), cls()
        try:
            disk.size = disk._check_size_after(
                {name: len(file.data) for name, file in saved.files.items()}
            )
        except LimitError as error:
            raise ValueError(error.message) from None
        disk.files, disk.prepared_for = saved.files, saved.prepared_for
        disk.databases = saved.databases
        return disk


def is_valid_name(name: str) -> bool:
    """Return whether a name is a short, portable path that stays inside the app's directory."""
    return (
        not any(char < " " or char == "\\" or "\ud800" <= char <= "\udfff" for char in name)
        and len(name.encode()) <= DISK_NAME_BYTES
        and {"", ".", ".."}.isdisjoint(name.removesuffix("/").split("/"))
    )


def with_counters(start: bytes | bytearray, count: int = 1) -> bytes:
    """Return the first bytes of a database with a normalized header.

    Two copies with the same content may differ in their change counters, their journal mode and
    their version of SQLite. The counters are set to ``count``, and the others to fixed values.
    """
    header = bytearray(start[:HEADER_BYTES])
    if len(header) == HEADER_BYTES:
        for offset in COUNTERS:
            header[offset : offset + 4] = count.to_bytes(4)
        header[FORMAT_VERSIONS] = b"\1\1"  # no write-ahead log
        header[96:100] = (3_039_000).to_bytes(4)  # the version of SQLite that wrote last
    return bytes(header) + start[HEADER_BYTES:]


def changed_blocks(old: bytes | bytearray, new: bytes, start: int = 0) -> dict[int, bytes]:
    """Return the blocks of ``new`` that differ from the ``old`` content of a file, by number.

    ``new`` may be a part of the file. It begins at the offset ``start``, which is that of a block.
    """
    found = {}
    for outer in range(0, len(new), 64 * BLOCK):
        if not old.startswith(part := new[outer : outer + 64 * BLOCK], start + outer):
            for at in range(outer, outer + len(part), BLOCK):
                if not old.startswith(block := new[at : at + BLOCK], start + at):
                    found[(start + at) // BLOCK] = block
    return found


def _check_write_limit(blocks: Iterable[int]) -> None:
    """Raise ``LimitError`` if one request writes too much. ``blocks`` has a count for each file."""
    if (amount := BLOCK * sum(max(1, count) for count in blocks)) > DISK_CHANGE_BYTES:
        raise LimitError(
            f"One request may write {DISK_CHANGE_BYTES >> 20} MiB to databases and files, and this "
            f"one wrote {amount} bytes. Nothing was changed. Upload smaller files, and write or "
            "delete in smaller steps. For VACUUM or a large change, stop the app and use "
            "`ftweb database run`."
        )


def _join_blocks(data: bytes | bytearray, numbers: Sequence[int]) -> bytes:
    return b"".join([data[number * BLOCK : (number + 1) * BLOCK] for number in numbers])


def _inflate_edit(edit: Edit, old: bytes | bytearray) -> FileChange:
    """Decompress an edit, given the content of the file that it was made for."""
    blocks = {}
    for numbers, packed in zip(batched(edit.blocks, _BLOCKS_PER_GROUP), edit.groups, strict=True):
        decompressor = zlib.decompressobj(zdict=_join_blocks(old, numbers))
        new = decompressor.decompress(packed, _BLOCKS_PER_GROUP * BLOCK + 1)
        for place, number in enumerate(numbers):
            block = blocks[number] = new[place * BLOCK : (place + 1) * BLOCK]
            if not decompressor.eof or len(block) != min(BLOCK, (edit.size or 0) - number * BLOCK):
                raise ValueError(f"block {number} has the wrong length")
    return FileChange(edit.size, edit.modified, blocks)
