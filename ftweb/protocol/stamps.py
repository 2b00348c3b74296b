"""What the log says about a write to an app's databases and folders, beside its bytes.

A web app's request names row 7 and user 1. After a split those may be another row and another user
on the other side. So each write gets a *stamp* with a unique id, and a merge uses the stamps to
decide what may run again (:mod:`ftweb.app.host.stamping`).
"""

from __future__ import annotations

from typing import Annotated, Final, Literal

import msgspec

from ftweb.limits import TOKENS_AT_ONCE

WriteId = Annotated[str, msgspec.Meta(pattern=r"^[0-9a-f-]{1,40}\.[0-9]{1,15}\Z")]
"""``WRITER.NUMBER``. A writer is one host's time in office, and numbers its writes from 1."""

TokenDigest = Annotated[str, msgspec.Meta(pattern=r"^[0-9a-f]{20}\Z")]
"""Stands for the value of an ``Authorization`` header."""

TokenNotes = Annotated[dict[TokenDigest, WriteId], msgspec.Meta(max_length=TOKENS_AT_ONCE)]
"""The last write before each of some tokens was first seen."""

type Key = int | str
"""A whole number as it is, or the digest of any other value."""

FILES: Final = ""
"""The table in which the files of the app's folders count as rows."""


class RowChange(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """One row or file that a request has written."""

    table: str
    """``DATABASE:TABLE``, or :data:`FILES`."""
    key: Key
    kind: Literal["insert", "update", "delete"] = "insert"
    before: list[int] = []
    """Checksums of its columns, to tell it from a later row with its key. 0 matches anything."""
    changed: list[int] = []
    """The columns that an update has changed."""
    is_increment: bool = False
    """The update has changed only numbers, or has appended to a file."""
    links: list[tuple[str, Key]] = []
    """The tables and keys that its new values refer to."""
    values: list[Key] = []
    """Its other new values. Each may be the key of a row in any other table."""
    targets: list[tuple[str, int, int]] = []
    """The table, id and checksum of the rows that it may point at, if their ids can be reused."""
    may_be_account: bool = False
    """It is new, and somebody may log in as it by its name."""
    may_move: bool = False
    """No later request refers to this new row, so a replay may give it another key."""


class Footprint(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """What a request has found and written. Hosts record it only in a provisional epoch."""

    parent: WriteId
    """The last write before it."""
    rows: list[RowChange] | None = None
    """None if they are too many, or cannot be told."""
    digest: str = ""
    """Of the bytes that it found and wrote. Set only if those bytes are its whole effect."""
    logins: list[WriteId] = []
    """The writes after which the request's cookies were set."""
    continues: str = ""
    """For a background task: ``CLIENT/SERIAL`` of the request whose replay repeats it."""


class Stamp(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """Names a request's write, and says how it relates to other histories."""

    id: WriteId | None = None
    """None if the request has written nothing."""
    merged: list[WriteId] = []
    """Its ids in histories that were given up. Up to those, all new rows have kept their keys."""
    moved: list[WriteId] = []
    """The same for histories of which a new row has got another key here, or is missing."""
    footprint: Footprint | None = None

    @property
    def ids(self) -> list[str]:
        """All ids of this write."""
        return [*([self.id] if self.id else []), *self.merged, *self.moved]
