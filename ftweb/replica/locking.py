"""Locks the private data in all that a whole replica sends, and unlocks it in what arrives.

Bridges and presenters' tabs have the presenter token, and so whole replicas
(:mod:`ftweb.app.state.private`). Their logs, snapshots and disks have plain data, like those of an
app without private places. Whatever leaves them is locked, whoever it is for. So no node has to
know whom it may trust, and a phone that asks to be a member gets what any standby gets.

- A private result travels without its change, which is in ``locked`` instead.
- A snapshot and the genesis travel with placeholders and a vault.
- A locked change names its request or run, so no host can give it to another.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from msgspec.structs import replace

from ftweb.app import commands
from ftweb.app.machine.vault import (
    PresenterKeys,
    lock_state,
    lock_value,
    unlock_state,
    unlock_value,
)
from ftweb.app.state import payload
from ftweb.app.state.private import RULE, Places
from ftweb.errors import FrameError
from ftweb.protocol.sealed import is_sealed, open_message
from ftweb.raft import Entry, EntryKind, Snapshot
from ftweb.raft.messages import AppendEntries, Message
from ftweb.raft.snapshot import checksum

type _Result = commands.Request | commands.Run | commands.Archived


class Locker:
    """Converts entries and snapshots at a replica's edge. Without keys it changes nothing."""

    def __init__(self, keys: PresenterKeys | None) -> None:
        self.keys = keys
        self._last_locked: tuple[str, Snapshot] | None = None
        """A snapshot's checksum and its locked form: a class's standbys arrive together."""

    def lock_message(self, message: Message) -> Message:
        """Return a consensus message as it may be sent."""
        if self.keys is None or type(message) is not AppendEntries or not message.entries:
            return message
        return replace(message, entries=self.lock_entries(message.entries))

    def unlock_message(self, message: Message) -> Message:
        """Undo :meth:`lock_message`, or raise ``FrameError``."""
        if self.keys is None or type(message) is not AppendEntries or not message.entries:
            return message
        return replace(message, entries=self.unlock_entries(message.entries))

    def lock_entries(self, entries: Iterable[Entry]) -> tuple[Entry, ...]:
        """Return entries as they may be sent."""
        keys = self.keys
        return tuple(entries if keys is None else [_lock_entry(one, keys) for one in entries])

    def unlock_entries(self, entries: Iterable[Entry]) -> tuple[Entry, ...]:
        """Undo :meth:`lock_entries`, and open sealed requests. Raises ``FrameError``."""
        keys = self.keys
        return tuple(entries if keys is None else [_unlock_entry(one, keys) for one in entries])

    def lock_snapshot(self, snapshot: Snapshot) -> Snapshot:
        """Return a snapshot as it may be sent."""
        if self.keys is None or RULE not in snapshot.data:
            return snapshot
        if self._last_locked is None or self._last_locked[0] != snapshot.checksum:
            content: Any = payload.decode(snapshot.data)
            if not Places(content["state"]):
                return snapshot
            content["state"], box = lock_state(content["state"], self.keys)
            content["vault"] = [box]
            for item in content["lineage"]["journal"]:
                if item.get("private"):
                    item["request"] = lock_value(item.get("request"), self.keys)
            self._last_locked = snapshot.checksum, _with_content(snapshot, content)
        locked = self._last_locked[1]
        return replace(snapshot, data=locked.data, checksum=locked.checksum)

    def unlock_snapshot(self, snapshot: Snapshot) -> Snapshot:
        """Undo :meth:`lock_snapshot` for a snapshot that was admitted, or raise ``FrameError``."""
        if self.keys is None or '"vault":' not in snapshot.data:
            return snapshot
        content: Any = payload.decode(snapshot.data)
        if "vault" not in content:
            return snapshot
        content["state"] = unlock_state(content["state"], content.pop("vault"), self.keys)
        for item in content["lineage"]["journal"]:
            if item.get("private"):
                item["request"] = unlock_value(item.get("request"), self.keys, object)
        return _with_content(snapshot, content)


def _with_content(snapshot: Snapshot, content: object) -> Snapshot:
    data = payload.encode(content).decode()
    return replace(snapshot, data=data, checksum=checksum(data))


def _lock_entry(entry: Entry, keys: PresenterKeys) -> Entry:
    if entry.kind is not EntryKind.COMMAND:
        return entry
    command = commands.parse(entry.data)
    if type(command) is commands.Request:
        if command.private:
            command = _lock_result(command, keys)
        elif command.opened is None:
            return entry  # the common case
        command = replace(command, opened=None)
    elif type(command) is commands.Runs:
        runs = [_lock_result(run, keys) if run.private else run for run in command.runs]
        command = replace(command, runs=runs)
    elif type(command) is commands.Archived and command.private:
        command = _lock_result(command, keys)
    elif type(command) is commands.Genesis and Places(command.state):
        state, box = lock_state(command.state, keys)
        command = replace(command, state=state, locked=box)
    return replace(entry, data=command)


def _unlock_entry(entry: Entry, keys: PresenterKeys) -> Entry:
    if entry.kind is not EntryKind.COMMAND:
        return entry
    command = commands.parse(entry.data)
    if type(command) is commands.Request:
        opened = None
        if is_sealed(command.request):
            opened = open_message(command.request, command.client_id, keys.open_request)
        elif not (command.private or command.locked) and command.opened is None:
            return entry  # the common case
        command = replace(_unlock_result(command, keys), opened=opened)
    elif type(command) is commands.Runs:
        command = replace(command, runs=[_unlock_result(run, keys) for run in command.runs])
    elif type(command) is commands.Archived:
        command = _unlock_result(command, keys)
    elif type(command) is commands.Genesis and command.locked:
        state = unlock_state(payload.clone(command.state), [command.locked], keys)
        command = replace(command, state=state, locked="")
    return replace(entry, data=command)


def _identify(result: _Result) -> str:
    if isinstance(result, commands.Request):
        return f"{result.client_id} {result.session} {result.serial}"
    return result.id if isinstance(result, commands.Run) else result.saved.digest


def _lock_result[R: (commands.Request, commands.Run, commands.Archived)](
    result: R, keys: PresenterKeys
) -> R:
    if isinstance(result, commands.Archived):
        return replace(result, locked=lock_value((_identify(result), []), keys))
    return replace(result, change=[], locked=lock_value((_identify(result), result.change), keys))


def _unlock_result[R: (commands.Request, commands.Run, commands.Archived)](
    result: R, keys: PresenterKeys
) -> R:
    if not (result.private or result.locked):
        return result
    name, change = unlock_value(result.locked, keys, tuple[str, list[dict[str, Any]]])
    if name != _identify(result) or not result.private:
        raise FrameError("An entry has the private change of another.")
    if isinstance(result, commands.Archived):
        return replace(result, locked="")
    return replace(result, change=change, locked="")
