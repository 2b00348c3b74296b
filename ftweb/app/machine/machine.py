"""The replicated state machine: the app's state, the client sessions and the agenda.

Every replica applies the same commands in the same order and reaches the same state, so nothing
here depends on time, chance, hash order or the machine.

Every entry that a replica accepts (:mod:`ftweb.replica.admission`) can be applied. A host that lies
may still append a change that does not fit the state: all replicas then answer that request with
``bad_change``, and it has no other effect.

It runs no handlers. The host has computed what a request does, and the command holds the result.
"""

from __future__ import annotations

import logging
import string
from contextlib import suppress
from typing import Any, Final

import msgspec

from ftweb.app import commands
from ftweb.app.disk.image import DiskImage
from ftweb.app.machine import archive, trust
from ftweb.app.machine.agenda import Agenda
from ftweb.app.machine.ancestry import Ancestry
from ftweb.app.machine.door import DoorState
from ftweb.app.machine.effects import (
    Changed,
    ChangedReply,
    Effect,
    Ran,
    Replied,
    Sent,
    SessionOpened,
)
from ftweb.app.machine.lineage import Lineage
from ftweb.app.machine.replacement import AppData, apply_difference
from ftweb.app.machine.sessions import ACKNOWLEDGED, EXPIRED, CachedReply, RequestStatus, Sessions
from ftweb.app.machine.vault import read_shared_change
from ftweb.app.state import patch, payload
from ftweb.app.state.private import Places
from ftweb.epochs import Position
from ftweb.errors import CODES, FrameError, StorageError
from ftweb.limits import REPLACEMENT_BYTES, SITE_MACHINES, SITE_VOTERS, WRITES_CHARS
from ftweb.protocol.frames import Failure, Helper
from ftweb.protocol.stamps import Stamp
from ftweb.raft.types import Index, Json

_log = logging.getLogger(__name__)

_BAD_CHANGE: Final = Failure(code="bad_change", message=CODES["bad_change"])

_BASE64: Final = f"{string.ascii_letters}{string.digits}+/=".encode()

_REPLACEMENT_CHARS: Final = REPLACEMENT_BYTES * 4 // 3

SNAPSHOT_VERSION: Final = 5
"""The form of snapshots. A change needs a step in :mod:`ftweb.bridge.replica.migration`."""


class Machine:
    """One replica's copy.

    Args:
        sessions: an empty table; tests pass one with small limits, the same on all replicas.
        lineage: an empty lineage; tests pass one with small limits too.

    Attributes:
        state: the app's committed state. Read-only.
        vault: the locked changes that add up to its private part, if this replica is partial
            (:mod:`ftweb.app.machine.vault`).
        disk: its committed databases and files.
        ancestry: the writes that they contain.
        written: the characters of all writes to them that this object has applied.
        guid, name, bundle: identify the app; empty before the first command.
        applied_index: the index of the last command applied.
        sessions: the client sessions.
        version: the version of the app whose shape the state has.
        agenda: the jobs, and who is present.
        lineage: this history's ancestors and journal.
        helpers: who may host, and who offers to (:mod:`ftweb.app.machine.trust`).
        door: who gets in (:mod:`ftweb.app.machine.door`).
    """

    def __init__(self, *, sessions: Sessions | None = None, lineage: Lineage | None = None) -> None:
        self.state: Json = None
        self.vault: list[str] = []
        self.disk = DiskImage()
        self.ancestry = Ancestry()
        self.written = 0
        self._pieces = bytearray()
        self.guid = ""
        self.name = ""
        self.bundle = ""
        self.version = 1
        self.agenda = Agenda()
        self.applied_index: Index = 0
        self.sessions = Sessions() if sessions is None else sessions
        self.lineage = Lineage() if lineage is None else lineage
        self.helpers: trust.Helpers = {}
        self.door = DoorState()
        self._archives = False

    @property
    def clock(self) -> int:
        """Milliseconds since 1970, as stamped by leaders; goes back only to correct it."""
        return self.sessions.clock

    @property
    def data(self) -> AppData:
        """The state, its version and the disk. They are not copied."""
        return AppData(state=self.state, version=self.version, disk=self.disk)

    @data.setter
    def data(self, new: AppData) -> None:
        self.state, self.version, self.disk = new.state, new.version, new.disk

    @property
    def site_machines(self) -> int:
        """How many bridges make the app a site, if it waits (:mod:`ftweb.raft.site`)."""
        return SITE_MACHINES if self.disk.prepared_for else SITE_VOTERS

    def has_outgrown(self, bundle: str) -> bool:
        """Return whether the disk was migrated for this bundle, and since then for another."""
        prepared = self.disk.prepared_for.split()
        return bundle in prepared and bundle != prepared[0]

    # --- applying -----------------------------------------------------------------------------

    def apply(
        self, index: Index, data: commands.Command | Json, *, epoch: int = 0, term: int = 0
    ) -> list[Effect]:
        """Apply the command of a committed log entry.

        Args:
            index: the entry's index, higher than the last one applied.
            data: the entry's data. The caller must not modify it afterwards.
            epoch, term: the entry's, if this history may be compared with another.

        Returns:
            The effects to release to clients.

        Raises:
            FrameError: it is not a command, or does not belong there; nothing has changed.
        """
        if index <= self.applied_index:
            raise FrameError(f"Entry {index} was applied before (up to {self.applied_index}).")
        command = commands.parse(data)
        if (type(command) is commands.Genesis) == bool(self.guid):
            raise FrameError(
                f"Entry {index} is a second genesis."
                if self.guid
                else f"Entry {index} comes before the genesis."
            )
        match command:
            case commands.Request():  # the most common case
                effects = self._apply_request(command, (epoch, term, index))
            case commands.Genesis():
                effects = self._apply_genesis(index, command)
            case commands.Open():
                self.sessions.advance(command.at)
                number = self.sessions.open(command.client_id, index)
                effects = [SessionOpened(client_id=command.client_id, session=number)]
            case commands.Runs():
                effects = self._apply_runs(index, command)
            case commands.Piece():
                self._add_piece(command)
                effects = []
            case commands.Replace():
                self._replace_data(index, command)
                effects = []
            case commands.Setup():
                self.sessions.advance(command.at)
                self.agenda.set_up(command)
                effects = []
            case commands.Bridges():
                self.sessions.advance(command.at)
                effects = []
            case commands.SetClock():
                self.correct_clock(command.at)
                effects = []
            case commands.Archived():
                effects = self._apply_archived(index, command)
            case commands.Tokens():
                self.sessions.advance(command.at)
                self.ancestry.add_tokens(command.seen)
                effects = []
        if self._pieces and type(command) is not commands.Piece:
            self._pieces.clear()
        if type(command) is not commands.Request:
            self.lineage.apply(command, (epoch, term, index))
        self.applied_index = index
        return effects

    def correct_clock(self, at: int) -> None:
        """Put the clock back if it is too far ahead of this time, and the jobs with it."""
        before = self.clock
        if self.sessions.correct_clock(at):
            self.agenda.put_back(before - self.clock)

    def _apply_genesis(self, index: Index, command: commands.Genesis) -> list[Effect]:
        self.guid, self.name, self.bundle = command.guid, command.name, command.bundle
        self.state, self.version = payload.clone(command.state), command.version
        if command.locked:
            self.vault = [command.locked]
        self.sessions.advance(command.at)
        whole = {"op": "replace", "path": "", "value": command.state}
        return [Changed(index=index, patch=[whole])]

    def _apply_request(self, command: commands.Request, position: Position) -> list[Effect]:
        index = position[2]
        effects: list[Effect] = []
        status = self.status_of(command)
        if status is RequestStatus.NEW:
            command = self._change_state(index, command)
            if command.regrouped:
                self.agenda.groups.apply(command.regrouped)
                effects.append(_make_changed(index, command.change, command.regrouped))
            elif command.change:
                effects.append(Changed(index=index, patch=command.change))
            if command.outbox:
                effects += make_sent_effects(index, command)
            if command.scheduled or command.cancelled:
                self.agenda.schedule(command.scheduled, command.cancelled)
        answer = self.sessions.answer(
            client_id=command.client_id,
            session=command.session,
            serial=command.serial,
            acknowledged=command.acknowledged,
            at=command.at,
            cached=CachedReply(payload=command.reply, error=command.error),
            adopt=command.adopt,
            replay=command.replay,
        )
        if status is RequestStatus.NEW:
            self.lineage.apply(command, position)
            self.helpers = trust.after(self.helpers, command)
            self.door = self.door.after(command)
        if command.outcome:
            effects.append(
                ChangedReply(
                    index=index,
                    client_id=command.client_id,
                    serial=command.serial,
                    payload=answer.payload,
                    error=answer.error,
                )
            )
        effects.append(_make_replied(command.client_id, command.session, command.serial, answer))
        return effects

    def _apply_runs(self, index: Index, command: commands.Runs) -> list[Effect]:
        self.sessions.advance(command.at)
        change: list[dict[str, Json]] = []
        messages: list[Sent] = []
        ran: list[Ran] = []
        regrouped: list[commands.Regrouping] = []
        for logged in command.runs:
            if not self.agenda.allows(logged, command.at):
                _log.error("A faulty host appended entry %d: it has a run that is not due.", index)
                continue
            subject = self.agenda.begin(logged, command.at)
            run = self._change_state(index, logged)
            self.agenda.end(run, command.at)
            change += run.change
            regrouped += run.regrouped
            messages += make_sent_effects(index, run, len(messages))
            name = subject.name if isinstance(subject, commands.Job) else f"on_{run.kind}"
            ran.append(Ran(run_id=run.id, name=name, error=run.error))
        changed = [_make_changed(index, change, regrouped)] if change or regrouped else []
        return [*changed, *messages, *ran]

    def _add_piece(self, piece: commands.Piece) -> None:
        del self._pieces[piece.offset :]
        room = _REPLACEMENT_CHARS if piece.replaces else WRITES_CHARS * bool(self.disk.prepared_for)
        fits = len(self._pieces) + len(piece.text) <= room
        if fits and not piece.text.encode().translate(None, _BASE64):
            self._pieces += piece.text.encode()

    def _replace_data(self, index: Index, command: commands.Replace) -> None:
        self.sessions.advance(command.at)
        self.written += len(self._pieces)
        try:
            self.data = apply_difference(self.data, self._pieces)
        except FrameError as error:
            _log.error("Entry %d replaces nothing: %s", index, error)
            return
        self.bundle = command.bundle
        if command.stamp is not None:
            self.note_edit(command.stamp, ends_logins=command.ends_logins)

    def note_edit(self, stamp: Stamp, *, ends_logins: bool) -> None:
        """Record that a person has changed the disk.

        Args:
            ends_logins: it is another database, in which the same ids may name other users.
        """
        if ends_logins:
            self.ancestry = Ancestry(exact={}, tokens=self.ancestry.tokens)
            self.sessions.forget_replies()  # a repeated request would get its login back
        self.ancestry.add_stamp(stamp)

    def _apply_archived(self, index: Index, command: commands.Archived) -> list[Effect]:
        self.sessions.advance(command.at)
        if command.locked:
            with suppress(FrameError):
                self._apply_shared_change(command.shared)
            return []
        if not (change := archive.change(self.state, command.saved)):
            return []
        self.state = patch.apply(self.state, change)
        return [Changed(index=index, patch=change)]

    def _change_state[R: (commands.Request, commands.Run)](self, index: Index, result: R) -> R:
        """Apply a result's change. If it does not fit, return a result that has no effect."""
        if (writes := result.writes) == commands.IN_PIECES:
            writes, self._pieces = self._pieces.decode(), bytearray()
        try:
            changes = self.disk.decode(writes) if result.writes else None
            if result.locked:
                self._apply_shared_change(result.shared)
            elif not result.private and _is_private(self.state, result.change):
                raise FrameError("It concerns private data, which its host does not have.")
            else:
                self.state = patch.apply(self.state, result.change)
        except FrameError as error:
            _log.error("A faulty host appended entry %d: %s", index, error)
            nothing: dict[str, Any] = {"change": [], "outbox": [], "scheduled": [], "cancelled": []}
            if isinstance(result, commands.Request):
                nothing["reply"] = None
            return msgspec.structs.replace(
                result, **nothing, regrouped=[], writes="", stamp=None, error=_BAD_CHANGE
            )
        if changes is not None:
            self.disk.apply(changes)
            self.written += len(writes)
        if result.stamp is not None:
            self.ancestry.add_stamp(result.stamp)
        if result.private and isinstance(result, commands.Request):
            self._archives |= result.archives
        self._archives = self._archives or archive.is_used(result.change)
        return result

    def _apply_shared_change(self, text: str) -> None:
        """Follow a private change that this replica cannot read, or raise ``FrameError``."""
        change = read_shared_change(self._pieces.decode() if text == commands.IN_PIECES else text)
        self.state = patch.apply(self.state, change.operations)
        self.vault.append(change.box)

    # --- reading ------------------------------------------------------------------------------

    def to_archive(self) -> dict[str, Json]:
        """Return the values that a bridge has yet to save, by key.

        There are none if the app has never archived anything, since ``_archive`` is then its own.
        """
        return archive.list_waiting_values(self.state) if self._archives else {}

    def status_of(self, command: commands.Request) -> RequestStatus:
        """Classify a logged request. Only a new one takes effect."""
        return self.sessions.classify(
            command.client_id,
            command.session,
            command.serial,
            at=command.at,
            adopt=command.adopt,
            replay=command.replay,
        )

    def reply_for(self, client_id: str, session: Index, serial: int) -> Replied | None:
        """The final answer to a request, if this replica has it.

        That is the cached reply, or the error for one that can never be run any more. None means
        that the request is new as far as this replica knows: a host has to see it.
        """
        status = self.sessions.classify(client_id, session, serial)
        if status is RequestStatus.NEW:
            return None
        if status is RequestStatus.EXPIRED:
            if session > self.applied_index or self.lineage.is_foreign(session, self.applied_index):
                return None  # opened in another epoch, or by an entry that has not come here yet
            cached = CachedReply(error=EXPIRED)
        elif status is RequestStatus.ACKNOWLEDGED:
            cached = CachedReply(error=ACKNOWLEDGED)
        else:
            cached = self.sessions.cached_reply(client_id, serial)
        return _make_replied(client_id, session, serial, cached)

    def cached_reply(self, client_id: str, session: Index, serial: int) -> CachedReply | None:
        """Return the reply that this history has for another epoch's request.

        None means that the request has yet to run here. One that can never run gets an error.
        """
        foreign = self.lineage.is_foreign(session, self.applied_index)
        status = self.sessions.classify(client_id, session, serial, adopt=foreign, replay=True)
        if status is RequestStatus.NEW:
            return None
        if status is RequestStatus.REPLIED:
            return self.sessions.cached_reply(client_id, serial)
        return CachedReply(error=EXPIRED if status is RequestStatus.EXPIRED else ACKNOWLEDGED)

    def session_of(self, client_id: str) -> SessionOpened | None:
        """The client's existing session, as the answer to a repeated ``open_session``."""
        number = self.sessions.number_of(client_id)
        return None if number is None else SessionOpened(client_id=client_id, session=number)

    # --- snapshots ----------------------------------------------------------------------------

    def snapshot(self) -> str:
        """Serialize the machine for :meth:`restore`."""
        saved = {
            "version": SNAPSHOT_VERSION,
            "applied_index": self.applied_index,
            "archives": self._archives,
            **self._content(),
        }
        if self.vault:
            saved["vault"] = self.vault
        return payload.encode(saved).decode()

    def restore(self, text: str) -> None:
        """Replace the machine's content with a snapshot, atomically.

        Raises:
            StorageError: ``storage_untrusted``: the snapshot is invalid or its version unknown.
        """
        try:
            content: Any = payload.decode(text)
            if content["version"] != SNAPSHOT_VERSION:
                raise ValueError(f"version {content['version']!r}, expected {SNAPSHOT_VERSION}")
            sessions = self.sessions.empty()
            sessions.load(content["sessions"])
            lineage = self.lineage.empty()
            lineage.load(content["lineage"])
            agenda, version = Agenda(), 1
            if "agenda" in content:
                agenda.load(content["agenda"])
                version = msgspec.convert(content["app_version"], commands.Positive)
            helpers = msgspec.convert(content["helpers"], list[Helper])
            door = DoorState.load(content.get("door", []))
            state: Json = content["state"]
            disk = DiskImage.load(content["disk"]) if "disk" in content else DiskImage()
            ancestry = msgspec.convert(content.get("ancestry", {}), Ancestry)
            vault = msgspec.convert(content.get("vault", []), list[str])
            pieces = bytearray(content.get("pieces", ""), "ascii")
            index, archives = int(content["applied_index"]), bool(content["archives"])
            if any(helper.number > index for helper in helpers):
                raise ValueError("more devices have offered to help than there were requests")
            guid, name, bundle = (str(content[key]) for key in ("guid", "name", "bundle"))
        except (KeyError, TypeError, ValueError, msgspec.MsgspecError, RecursionError) as error:
            raise StorageError(
                f"The snapshot cannot be read: {type(error).__name__}: {error}.",
                code="storage_untrusted",
            ) from error
        self.guid, self.name, self.bundle = guid, name, bundle
        self.state, self.sessions, self.applied_index = state, sessions, index
        self.lineage, self.agenda, self.version = lineage, agenda, version
        self.helpers = {one.device_id: one for one in helpers}
        self.door, self.disk, self.ancestry, self._pieces = door, disk, ancestry, pieces
        self._archives, self.vault = archives, vault

    def empty(self) -> Machine:
        """Return a new machine with the same limits."""
        return Machine(sessions=self.sessions.empty(), lineage=self.lineage.empty())

    def copy(self) -> Machine:
        """Return an independent copy."""
        other = Machine.empty(self)
        other.restore(self.snapshot())
        return other

    def digest(self) -> str:
        """SHA-256 over all content: equal on all replicas that applied the same commands."""
        return payload.digest(self._content())

    def _content(self) -> dict[str, Json]:
        content: dict[str, Json] = {
            "guid": self.guid,
            "name": self.name,
            "bundle": self.bundle,
            "state": self.state,
            "sessions": self.sessions.to_json(),
            "lineage": self.lineage.to_json(),
            "helpers": msgspec.to_builtins(list(self.helpers.values())),
        }
        if self.door.latest:
            content["door"] = self.door.to_json()
        if self.disk.prepared_for:
            content |= {"disk": self.disk.to_json(), "pieces": self._pieces.decode()}
            content["ancestry"] = msgspec.to_builtins(self.ancestry)
        elif self._pieces:
            content["pieces"] = self._pieces.decode()
        if self.agenda or self.version > 1 or self.door.latest or self.disk.prepared_for:
            content |= {"agenda": self.agenda.to_json(), "app_version": self.version}
        return content


def _is_private(state: Json, change: patch.Patch) -> bool:
    return bool(change and (places := Places(state)) and places.is_touched(change))


def _make_changed(
    index: Index, change: patch.Patch, regrouped: list[commands.Regrouping]
) -> Changed:
    return Changed(index=index, patch=change, regrouped=tuple(device for _, device, _ in regrouped))


def make_sent_effects(
    index: Index, result: commands.Request | commands.Run, first: int = 0
) -> list[Sent]:
    """Return the effects for a result's messages. ``first`` is their position in the entry."""
    return [
        Sent(
            index=index,
            position=position,
            to=None if message.to is None else tuple(message.to),
            payload=message.payload,
        )
        for position, message in enumerate(result.outbox, first)
    ]


def _make_replied(client_id: str, session: Index, serial: int, cached: CachedReply) -> Replied:
    return Replied(
        client_id=client_id,
        session=session,
        serial=serial,
        payload=cached.payload,
        error=cached.error,
    )
