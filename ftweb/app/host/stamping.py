"""Stamps a host's writes to databases and folders, and keeps two histories of them from mixing.

A *stamp* gives a request's writes an id. While the epoch is provisional it also has a *footprint*:
the rows that the request has changed (:mod:`ftweb.protocol.stamps`).

When a history is given up, its HTTP requests come to the surviving host in order:

1. A request whose predecessor was not merged is set aside. So from the first doubt on, all are.
2. If the disk has the very bytes that the request found, and it did nothing but write, it gets the
   bytes that the request wrote. Even random ids, salts and times then stay as they were.
3. Otherwise the route runs again, and the two footprints are compared. If it may have hit another
   row, it is undone and set aside.

A page's message always runs again, since it was written for that. Its footprint only decides
whether the requests after it can be merged. Jobs are never replayed, so a job that adds a row ends
the merge at that point.
"""

from __future__ import annotations

import base64
import enum
import hashlib
import json
import re
from contextlib import suppress
from itertools import zip_longest
from typing import Any, Final

from msgspec.structs import replace

from ftweb.app.api.server import HTTP_CLIENT
from ftweb.app.api.transaction import Transaction
from ftweb.app.disk.head import DiskHead
from ftweb.app.disk.image import DiskImage
from ftweb.app.host.calls import CallError
from ftweb.app.machine.ancestry import name_writer
from ftweb.app.machine.machine import Machine
from ftweb.errors import CODES
from ftweb.protocol.frames import Forward
from ftweb.protocol.stamps import Footprint, RowChange, Stamp

SET_ASIDE: Final = "set_aside"
"""The error code of a request that was not merged."""

UPLOAD_CLIENT: Final = f"{HTTP_CLIENT}writes-"
"""With a footprint's digest, the client that sends long writes ahead of their request."""

_UPLOADS: Final = 4
"""How many bridges may be sending long writes at once."""

_EARLIER_IDS: Final = 8
"""How many merges a write remembers. Logins from before them end."""

_WHOLE_NUMBER: Final = re.compile(r"""(?:^|[/=\["\n]|(?:":|,)\ ?)([0-9]{1,15})(?![\w+%.\ -])""")
"""A number that is a whole part of a path, or a whole value in a form or in JSON."""


class Match(enum.Enum):
    """How a request's second run compares with its first."""

    SAME = enum.auto()
    MOVED = enum.auto()
    """New rows that nothing refers to have got other keys, or are missing."""
    DOUBT = enum.auto()
    """It may have hit another row, or a later request would."""


def digest_writes(disk: DiskImage, writes: str) -> str:
    """Return a footprint's ``digest``, for writes to a disk that does not have them yet."""
    return hashlib.sha256(disk.checksum() + writes.encode()).hexdigest()[:32]


def compare_runs(first: list[RowChange] | None, second: list[RowChange] | None) -> Match:
    """Compare the rows that a request wrote in a history that was given up, and in this one."""
    if first is None or second is None:
        return Match.DOUBT
    earlier = {(row.table, row.key): row for row in first}
    for row in second:
        if row.kind != "insert" and not _is_same_row(earlier.get((row.table, row.key)), row):
            return Match.DOUBT
    added_first, added_second = (
        {(row.table, row.key) for row in rows if row.kind == "insert"} for rows in (first, second)
    )
    # By table, since of several new rows one may have got the key of the next.
    shifted = {table for table, _ in added_first ^ added_second}
    if any(row.kind == "insert" and row.table in shifted and not row.may_move for row in first):
        return Match.DOUBT
    return Match.SAME if added_first <= added_second else Match.MOVED


def _is_same_row(first: RowChange | None, second: RowChange) -> bool:
    if first is None:
        return False
    if first.kind == "insert":
        return second.is_increment  # a counter that both sides have begun
    pairs = enumerate(zip_longest(first.before, second.before))
    differing = {column for column, (one, other) in pairs if one and one != other}
    # Unless both sides have only counted on, the key may now belong to a new row.
    return not differing or (first.is_increment and differing <= set(first.changed))


class Stamper:
    """Stamps the results of one host. ``at`` is the time at which it begins.

    Attributes:
        ancestry: as it will be once the host's commands are applied.
    """

    def __init__(self, machine: Machine, at: int) -> None:
        self._machine = machine
        self.ancestry = machine.ancestry.copy()
        self._writer = name_writer(at, machine.applied_index)
        self._writes = 0
        self._uploads: dict[str, list[str]] = {}

    def record_stamp(self, stamp: Stamp | None) -> None:
        """Note that a result with this stamp will be logged."""
        if stamp is not None:
            self.ancestry.add_stamp(stamp)
            self._writes += stamp.id is not None

    def make_stamp(self, transaction: Transaction, forward: Forward | None) -> Stamp | None:
        """Return the stamp for a request that has just run, or for a job if there is no request.

        Raises:
            CallError: it is an HTTP request of another history, and must be set aside.
        """
        if transaction.disk is None:
            return None
        if forward is None:
            return self._stamp_job(transaction.disk)
        return self._stamp_request(forward, transaction, transaction.disk)

    def _stamp_job(self, head: DiskHead) -> Stamp | None:
        if not head.finish():
            return None
        if self._machine.lineage.provisional:
            rows = _list_rows(head, None)
            if rows is not None and all(row.kind != "insert" for row in rows):
                return None  # it has made no key that a request could refer to
        return Stamp(id=self._next_id)

    def _stamp_request(
        self, forward: Forward, transaction: Transaction, head: DiskHead
    ) -> Stamp | None:
        is_http, has_written = forward.source.client_id.startswith(HTTP_CLIENT), bool(head.finish())
        stamp = Stamp(id=self._next_id if has_written else None)
        earlier = forward.replay.stamp if forward.replay else None
        first = earlier.footprint if earlier else None
        is_provisional, visit = self._machine.lineage.provisional, transaction.visit
        needs_rows = is_provisional or first is not None
        rows = _list_rows(head, visit.request or forward.payload) if needs_rows else None
        if earlier is not None and first is not None:
            match = compare_runs(first.rows, rows)
            if rows and first.rows and not _has_same_targets(head, first.rows):
                match = Match.DOUBT
            if match is not Match.DOUBT and self.ancestry.has_merged(first.parent):
                stamp = self._inherit_ids(stamp, earlier, is_same=match is Match.SAME)
            elif is_http:
                raise _set_aside()
        elif forward.replay is not None and is_http and has_written:
            raise _set_aside()  # nobody knows what it wrote the first time
        if is_provisional and (has_written or (is_http and transaction.has_other_effects)):
            is_plain = is_http and not (
                forward.replay or visit.continues or transaction.has_other_effects
            )
            footprint = Footprint(
                parent=self.ancestry.latest,
                rows=rows,
                digest=digest_writes(head.disk, transaction.writes()) if is_plain else "",
                logins=first.logins if first else list(visit.logins),
                continues=visit.continues,
            )
            stamp = replace(stamp, footprint=footprint)
        return stamp if stamp.ids or stamp.footprint else None

    def store_piece(self, forward: Forward) -> bool:
        """Store a piece of long writes for the request that follows. Return False if it is none."""
        client_id = forward.source.client_id
        if forward.replay is None or not client_id.startswith(UPLOAD_CLIENT):
            return False
        self._uploads.setdefault(client_id, []).append(forward.replay.writes)
        self._uploads = dict(list(self._uploads.items())[-_UPLOADS:])
        return True

    def repeat_writes(self, forward: Forward, head: DiskHead) -> tuple[str, Stamp] | None:
        """Apply the very bytes that an HTTP request wrote in another history, if possible.

        That needs the disk to be exactly as the request found it. Returns the writes with their
        stamp, or None if the route has to run again.

        Raises:
            CallError: the request comes after one that was not merged.
        """
        if forward.replay is None or (earlier := forward.replay.stamp) is None:
            return None
        if (first := earlier.footprint) is None:
            return None
        writes = "".join(
            [*self._uploads.pop(UPLOAD_CLIENT + first.digest, []), forward.replay.writes]
        )
        if not self.ancestry.has_merged(first.parent):
            raise _set_aside()
        if not (writes and first.digest) or digest_writes(head.disk, writes) != first.digest:
            return None
        stamp = self._inherit_ids(Stamp(id=self._next_id), earlier, is_same=True)
        if self._machine.lineage.provisional:
            stamp = replace(stamp, footprint=replace(first, parent=self.ancestry.latest))
        head.disk.apply(head.disk.decode(writes))
        head.workspace.check_out(head.disk)
        return writes, stamp

    @property
    def _next_id(self) -> str:
        return f"{self._writer}.{self._writes + 1}"

    def _inherit_ids(self, stamp: Stamp, earlier: Stamp, *, is_same: bool) -> Stamp:
        """Add the ids that a merged request had in other histories."""
        assert earlier.footprint is not None
        ids = earlier.ids[:_EARLIER_IDS]
        is_exact = is_same and self.ancestry.contains(earlier.footprint.parent)
        merged = [one for one in ids if is_exact and one not in earlier.moved]
        return replace(stamp, merged=merged, moved=[one for one in ids if one not in merged])


def _set_aside() -> CallError:
    return CallError(SET_ASIDE, CODES[SET_ASIDE])


def _list_rows(head: DiskHead, request: Any) -> list[RowChange] | None:
    if not (changes := head.finish()):
        return []
    from ftweb.app.disk.rows import list_row_changes  # late, since most tabs have no sqlite3

    return list_row_changes(head.disk, changes, _find_numbers(request))


def _has_same_targets(head: DiskHead, rows: list[RowChange]) -> bool:
    from ftweb.app.disk.rows import has_same_targets  # late, as above

    return has_same_targets(head.disk, rows)


def _find_numbers(request: Any) -> set[int]:
    """Return the numbers by which an HTTP request or a message may name a row."""
    text = json.dumps(request)
    if isinstance(request, dict) and "raw_path" in request:
        with suppress(KeyError, TypeError, ValueError):
            body = base64.b64decode(request["body"]).decode("latin-1")
            text = f"{request['raw_path']}?{request['query']}\n{body}"
    return {int(digits) for digits in _WHOLE_NUMBER.findall(text)}
