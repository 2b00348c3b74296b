"""What may come into a replica's log: checked before anything is saved or acknowledged.

A replica cannot skip a committed entry, since it would differ from the others. So it accepts none
that it could not apply. As a majority of the voters has to accept an entry, none of those can ever
be committed.

1. All in an entry is JSON within the limits. A command is one that :mod:`ftweb.app.commands` knows.
   The genesis is entry 1, and nothing else is, since no command can be applied before it. Whether a
   change fits the state is not asked here: :mod:`ftweb.app.machine` has an answer for each case.
2. A configuration is in order (:mod:`ftweb.raft.configuration`).
3. A snapshot can be restored, and all in it is JSON within the limits. It belongs to where it
   claims to end, and does not leap. Its history is one that other bridges can be told
   (:mod:`ftweb.epochs`).
4. An honest node must be able to pass on what it accepts. So an entry fits in a frame however its
   sender wrote the numbers, and the members of a configuration fit in the frames that name them.
"""

from __future__ import annotations

from collections.abc import Iterable

import msgspec

from ftweb.app import Machine, commands, payload
from ftweb.epochs import ENTRIES, Summary
from ftweb.errors import FrameError, LimitError, StorageError
from ftweb.limits import COMMAND_BYTES, ENVELOPE_BYTES, ID_CHARS, JSON_DEPTH, MEMBERS, VOTERS
from ftweb.raft import Entry, EntryKind, Snapshot
from ftweb.raft import configuration as configurations
from ftweb.raft.types import Index, Json

_COMMAND_LEVELS = 3
"""Containers around an app's value in a command: the command, a list, its item."""

_SNAPSHOT_LEVELS = 6 + JSON_DEPTH
"""The same for a reply in a snapshot. The state may be as deep as a path and a value together."""


def check_entries(entries: Iterable[Entry]) -> None:
    """Rules 1, 2 and 4.

    Raises:
        FrameError: whoever appended one of them is defective or hostile.
    """
    for entry in entries:
        _check_json(entry.data, levels=_COMMAND_LEVELS)
        if payload.size(entry.data) > COMMAND_BYTES + ENVELOPE_BYTES:  # hosts add a few flags
            raise FrameError(f"Entry {entry.index} is too large to be passed on.")
        command = commands.parse(entry.data) if entry.kind is EntryKind.COMMAND else None
        if isinstance(command, commands.Genesis) != (entry.index == 1):
            raise FrameError(f"Entry {entry.index} is a genesis in the wrong place, or none.")
        if entry.kind is EntryKind.CONFIGURATION:
            _check_configuration(entry.data)


def check_snapshot(snapshot: Snapshot, *, after: Index, epoch: int) -> None:
    """Rules 2 to 4.

    Args:
        snapshot: has come whole.
        after: the last entry of the log that it would replace; 0 for a newcomer's.
        epoch: the one it is of: its ancestors are older.

    Raises:
        FrameError: whoever made it is defective or hostile.
    """
    _check_configuration(configurations.to_data(snapshot.configuration))
    if after and snapshot.last_index > after + ENTRIES:
        raise FrameError("The snapshot ends further on than any log could.")
    machine = Machine()
    try:
        machine.restore(snapshot.data)
    except StorageError as error:
        raise FrameError(error.message) from None
    _check_json(payload.decode(snapshot.data), levels=_SNAPSHOT_LEVELS)
    _check_history(machine.lineage.to_json(), epoch)
    if not machine.guid or machine.applied_index > snapshot.last_index:
        raise FrameError("The snapshot does not belong to where it claims to end.")


def is_node_id(text: str) -> bool:
    """Whether it may name a node. Control characters would take six times the room in JSON."""
    return 0 < len(text) <= ID_CHARS and text.isprintable()


def _check_configuration(data: Json) -> None:
    found = configurations.from_data(data)
    too_many = len(found.voters) > VOTERS or len(found.members) > MEMBERS
    if too_many or not all(map(is_node_id, found.members)):
        raise FrameError("A configuration has too many members, or a malformed id.")


def _check_history(lineage: dict[str, Json], epoch: int) -> None:
    """Whether other bridges would take what they are told of it."""
    known = {"lineage": lineage["forks"], "since": lineage["since"]}
    try:
        msgspec.convert({"bridge": "this", "epoch": epoch, **known}, Summary)
    except msgspec.ValidationError as error:
        raise FrameError(f"The snapshot is of no history: {error}.") from None


def _check_json(value: Json, *, levels: int) -> None:
    try:
        payload.plain(value, what="What came for the log", depth=-levels)
    except LimitError:
        raise
    except (TypeError, ValueError) as error:
        raise FrameError(str(error)) from None
