"""Encodes a migration or an edit of a site's data for the log.

A single machine begins an epoch with its changed data. A site must not, since only a majority knows
what is current. So one of its bridges leads, and logs what is new: the files that differ, and the
state. That goes ahead of a ``replace`` command, in pieces.
"""

from __future__ import annotations

import binascii
import zlib
from dataclasses import dataclass
from typing import Any

import msgspec

from ftweb.app.commands import Positive
from ftweb.app.disk.image import DiskImage, File
from ftweb.app.state import payload
from ftweb.errors import FrameError, LimitError
from ftweb.limits import REPLACEMENT_BYTES


@dataclass(kw_only=True, slots=True)
class AppData:
    """The part of a history that belongs to the app."""

    state: Any
    version: int
    disk: DiskImage

    def copy(self) -> AppData:
        return AppData(state=payload.clone(self.state), version=self.version, disk=self.disk.copy())


class _Difference(msgspec.Struct, frozen=True, kw_only=True):
    state: bytes
    """As JSON; empty if it is the same."""
    version: Positive
    files: dict[str, File | None]
    databases: list[str]
    prepared_for: str


def encode_difference(old: AppData, new: AppData) -> str:
    """Return the text from which :func:`apply_difference` makes ``new``."""
    before, after = old.disk.files, new.disk.files
    files: dict[str, File | None] = dict.fromkeys(name for name in before if name not in after)
    files |= {name: file for name, file in after.items() if before.get(name) != file}
    state = payload.encode(new.state)
    difference = _Difference(
        state=b"" if state == payload.encode(old.state) else state,
        version=new.version,
        files=files,
        databases=new.disk.databases,
        prepared_for=new.disk.prepared_for,
    )
    packed = zlib.compress(msgspec.msgpack.encode(difference), level=1)
    return binascii.b2a_base64(packed, newline=False).decode()


def apply_difference(old: AppData, text: bytes | bytearray) -> AppData:
    """Return the data that a text of :func:`encode_difference` makes of ``old``.

    Raises:
        FrameError: the text is malformed or incomplete, or the result is too large.
    """
    disk, state = old.disk.copy(), old.state
    try:
        inflater = zlib.decompressobj()
        data = inflater.decompress(binascii.a2b_base64(text), REPLACEMENT_BYTES)
        if not inflater.eof:
            raise ValueError("it is cut off")
        difference = msgspec.msgpack.decode(data, type=_Difference)
        for name in difference.files:  # first, to make room
            disk.remove(name)
        for name, file in difference.files.items():
            if file is not None:
                disk.put(name, file.data, file.modified)
        if difference.state:
            state = payload.plain(payload.decode(difference.state), what="The new state")
    except (ValueError, TypeError, RecursionError, LimitError, zlib.error) as error:
        raise FrameError(f"Its data cannot be read: {error}.") from None
    if disk.files and not difference.prepared_for:
        raise FrameError("It writes files, and the app has none.")
    disk.databases, disk.prepared_for = difference.databases, difference.prepared_for
    disk.revision += 1
    return AppData(state=state, version=difference.version, disk=disk)
