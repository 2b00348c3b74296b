"""Converts the replicas that earlier releases have saved, so that no other module knows their form.

:mod:`.sqlite` and :mod:`.audit_log` pass all that they read through here. Backups and set-aside
data are such databases too. The copies that pages offer also pass through here
(:mod:`ftweb.bridge.finding.collector`). A replica is converted in memory, and the next snapshot
saves the result. Today's data passes unchanged.

========  ==========================================================================================
up to     what is different
========  ==========================================================================================
0.1       Snapshot version 1 has no lineage, and sessions with one number and no holes. Requests
          name their device. They have no proof, so a merge sets them aside. HTTP requests are
          logged whole, with credentials and the client's address.
1.0       A replaced value was sent whole, so changes were refused as too large that fit today.
1.1       Work was not counted. Snapshots do not say whether the app archives, nor journals whether
          a request had an effect.
1.4       A snapshot has the lowest version that can hold it. ``work.unrecorded`` is the index up to
          which its history comes from 1.1 or earlier.
========  ==========================================================================================

Any entry whose work was not counted may be a vote. So each counts as a change, and as settled work:
a history that has one which another lacks is given up only if a person says so
(:mod:`ftweb.rejoin.survivor`).
"""

from __future__ import annotations

import dataclasses
import sqlite3
from collections.abc import Iterator, Sequence
from typing import Any, Final

import msgspec
from msgspec.structs import replace

from ftweb.app import commands
from ftweb.app.api.server import HTTP_CLIENT
from ftweb.app.machine import archive
from ftweb.app.machine.lineage import Lineage
from ftweb.app.machine.machine import SNAPSHOT_VERSION
from ftweb.app.state import payload
from ftweb.epochs import ENTRIES, GAP, Fork, Position, Work, WorkMark
from ftweb.raft import Entry, EntryKind, Snapshot
from ftweb.raft.snapshot import checksum, is_intact
from ftweb.replica.storage import Saved

_MALFORMED: Final = (AttributeError, KeyError, TypeError, ValueError, RecursionError)

_TOO_LARGE: Final = (": The change has ", "LimitError: The new state has ")

type _Object = dict[str, Any]


class _WorkOutline(msgspec.Struct):
    unrecorded: int = 0


class _LineageOutline(msgspec.Struct):
    work: _WorkOutline | None = None


class _SnapshotOutline(msgspec.Struct):
    """What tells a snapshot's age. Decoding it skips the state and the disk, which may be large."""

    version: int
    lineage: _LineageOutline = msgspec.field(default_factory=_LineageOutline)
    archives: bool | None = None

    @property
    def is_outdated(self) -> bool:
        if self.version != SNAPSHOT_VERSION:
            return 1 <= self.version < SNAPSHOT_VERSION
        work = self.lineage.work
        return self.archives is None or work is None or work.unrecorded > 0


def upgrade_tables(db: sqlite3.Connection) -> None:
    """Add the tables that a database lacks: ``replays`` up to 0.1, and ``saves`` up to 1.0."""
    db.execute(
        "CREATE TABLE IF NOT EXISTS replays"
        " (idx INTEGER PRIMARY KEY, value TEXT NOT NULL, checksum BLOB NOT NULL)"
    )
    db.execute("CREATE TABLE IF NOT EXISTS saves AS SELECT 0 AS count")


def upgrade_replica(saved: Saved) -> Saved:
    """Return a saved replica with its snapshot and its log in today's form."""
    snapshot = saved.snapshot and upgrade_snapshot(saved.snapshot, saved.epoch)
    entries = tuple(map(_upgrade_entry, saved.entries))
    return dataclasses.replace(saved, snapshot=snapshot, entries=entries)


def upgrade_snapshot(snapshot: Snapshot, epoch: int) -> Snapshot:
    """Return a snapshot of this epoch in today's form.

    One that is damaged or from a later release stays as it is, and restoring it says what is wrong.
    """
    try:
        outline = msgspec.json.decode(snapshot.data, type=_SnapshotOutline)
        if not (outline.is_outdated and is_intact(snapshot)):
            return snapshot
        content: Any = payload.decode(snapshot.data)
        _fill_in_members(content)
        _settle_uncounted_work(content, epoch, snapshot.last_term)
    except _MALFORMED:
        return snapshot
    data = payload.encode(content).decode()
    return replace(snapshot, data=data, checksum=checksum(data))


def upgrade_backlog_item(text: str) -> str:
    """Return the JSON of a request that awaits its replay, in today's form."""
    try:
        item = msgspec.json.decode(text, type=dict[str, Any])
        upgraded = _upgrade_journal_item(item)
    except _MALFORMED:
        return text
    return text if upgraded is item else msgspec.json.encode(upgraded).decode()


def may_have_been_too_large(command: commands.Command) -> bool:
    """Return whether 1.0 may have refused a request for the size of a change that fits today.

    A log does not say which release has written it, so an audit cannot check such a refusal.
    """
    error = command.error if type(command) is commands.Request else None
    if error is None or error.refusal:
        return False
    return any(text in error.message for text in _TOO_LARGE)


# --- requests ---------------------------------------------------------------------------------


def _upgrade_entry(entry: Entry) -> Entry:
    data = entry.data
    if entry.kind is not EntryKind.COMMAND or not isinstance(data, dict):
        return entry
    if not ("device_id" in data or "presenter" in data or _has_client_address(data)):
        return entry
    command = {name: data[name] for name in data if name not in ("device_id", "presenter")}
    if _has_client_address(command):
        del command["request"]
    return replace(entry, data=command)


def _upgrade_journal_item(item: _Object) -> _Object:
    """Blank an HTTP request of 0.1, and take any blank one up to 1.1 to have had an effect."""
    is_blank = item.get("request") is None and item["client_id"].startswith(HTTP_CLIENT)
    if _has_client_address(item) or (is_blank and not item.get("at")):
        return {name: item[name] for name in item if name != "request"} | {"withheld": True}
    return item


def _has_client_address(logged: _Object) -> bool:
    request = logged.get("request")
    is_http = str(logged.get("client_id")).startswith(HTTP_CLIENT)
    return is_http and isinstance(request, dict) and request.get("client") is not None


# --- snapshots --------------------------------------------------------------------------------


def _fill_in_members(content: _Object) -> None:
    """Add to a snapshot's content what it lacks, except for its work."""
    sessions = content["sessions"]
    sessions.setdefault("adopted", [])
    if content["version"] == 1:
        sessions["sessions"] = [
            [client_id, [number], used, floor, [], replies]
            for client_id, number, used, floor, replies in sessions["sessions"]
        ]
        content["lineage"] = Lineage().to_json()
        del content["lineage"]["work"]
    lineage = content["lineage"] = {"rests": [], "missing_since": {}} | content["lineage"]
    lineage["journal"] = list(map(_upgrade_journal_item, lineage["journal"]))
    # Up to 1.0 ``_archive`` was the app's own, and no snapshot had version 4.
    is_waiting = content["version"] > 3 and archive.list_waiting_values(content["state"])
    content.setdefault("archives", bool(is_waiting))
    content.setdefault("helpers", [])
    content["version"] = SNAPSHOT_VERSION


def _settle_uncounted_work(content: _Object, epoch: int, term: int) -> None:
    """Record the entries whose work was not counted as settled work, before all that was counted.

    Two histories that both have these entries get the same marks, so neither has more at stake.
    """
    lineage = content["lineage"]
    if "work" in lineage:
        work, index = msgspec.convert(lineage["work"], Work), lineage["work"].get("unrecorded", 0)
    else:
        work, index = Work(last=WorkMark(at=content["sessions"]["clock"])), content["applied_index"]
    forks = msgspec.convert(lineage["forks"], list[Fork])
    if marks := list(_mark_epoch_ends(forks, index, epoch, term)):
        # Until the first counted work, every mark has the time of the last uncounted entry.
        known = (mark.at for mark in (work.last, *(one.work for one in forks)) if not mark.count)
        settled = marks[-1] = replace(marks[-1], at=max(known, default=0))

        def recount(mark: WorkMark, within: int) -> WorkMark:
            """Return what becomes of the last mark that a history had in the epoch ``within``."""
            if mark.count:
                return _add_to_counts(mark, settled.count)
            return next((one for one in reversed(marks) if one.position[0] <= within), mark)

        forks = [replace(fork, work=recount(fork.work, fork.epoch)) for fork in forks]
        work = replace(work, last=recount(work.last, epoch), finished=recount(work.finished, epoch))
    lineage |= msgspec.to_builtins({"forks": forks, "work": work})


def _mark_epoch_ends(forks: Sequence[Fork], last: int, epoch: int, term: int) -> Iterator[WorkMark]:
    """Yield a mark for the end of each epoch's entries up to the index ``last``, counting them all.

    The term of entry ``last`` is unknown, so its mark has the epoch's last one. A term that is too
    high can only make another history seem to lack the entry.
    """
    ends: list[Position] = [(fork.epoch, fork.term, fork.index) for fork in forks]
    starts = [0, *(fork.base for fork in forks)]
    count = 0
    for start, (number, last_term, end) in zip(starts, [*ends, (epoch, term, last)], strict=True):
        if (index := min(end, last)) <= start:
            continue
        # A long lineage has dropped epochs, and with them the gaps that it has skipped.
        count += index - start if index - start < ENTRIES else (index - start) % GAP
        is_dropped = end - index >= ENTRIES
        position = (number - 1, 0, index) if is_dropped else (number, last_term, index)
        yield WorkMark(position, count=max(1, count))


def _add_to_counts(mark: WorkMark, more: int) -> WorkMark:
    earlier = tuple((term, index, at, count + more) for term, index, at, count in mark.earlier)
    return replace(mark, count=mark.count + more, earlier=earlier)
