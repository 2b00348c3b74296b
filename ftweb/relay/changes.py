"""Keeps a state's recent changes, so that a client that is behind needs no whole state.

- A relay keeps up to CHANGES_KEPT_BYTES of them, encoded as clients see them, and a crowd's burst
  until it is sent.
- A tab has no relay until its first guest comes. Until then it only keeps references to the changes
  (:class:`EarlierChanges`), and the relay encodes as many as its guests lack. Aliases would need
  the state of that time, so a presenter who lacks a change from before the first one came gets the
  whole state.
"""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Iterable, Sequence
from typing import Any

import msgspec

from ftweb.app import Changed, Effect, Machine
from ftweb.app.state import aliases, cut, view
from ftweb.limits import CHANGES_KEPT_BYTES, EARLIER_CHANGES, ID_CHARS
from ftweb.raft.types import Record
from ftweb.relay.wire import Prepared

type Patch = list[dict[str, Any]]


class _Entry(Record, frozen=True):
    """What an entry of the log did to the state."""

    index: int
    seen: bytes
    """The public part: JSON operations, without the enclosing brackets."""
    size: int
    overwrites: tuple[str, ...] | None
    """The paths in ``seen``, if it only replaces their values with numbers."""
    patch: Patch | None = None
    """The full patch, if any of it is hidden."""
    owners: frozenset[str] = frozenset()
    """Devices whose view of it differs from the public one."""
    regrouped: tuple[str, ...] = ()
    expanded: Patch | None = None
    """The patch for presenters, if aliases make it another."""


class Changes:
    """The changes after an index, shared by all clients at that index."""

    def __init__(self, entries: list[_Entry]) -> None:
        self._entries = entries
        self._seen = {place: seen for place, seen in enumerate(_latest(entries)) if seen}
        self._hiding = [place for place, entry in enumerate(entries) if entry.patch is not None]
        self._of: defaultdict[str, list[int]] = defaultdict(list)
        for place in self._hiding:
            for device_id in entries[place].owners:
                self._of[device_id].append(place)
        self._regrouped = {device_id for entry in entries for device_id in entry.regrouped}
        self.seen = _patch(self._seen.values())
        """The public patch."""
        self.frames: dict[int, Prepared] = {}
        """Frames with the public patch, by the index that a client holds."""

    def can_update(self, device_id: str) -> bool:
        """Whether a device is to get these changes, rather than the whole state."""
        return device_id not in self._regrouped and len(self.seen) <= CHANGES_KEPT_BYTES

    def own(self, device_id: str, groups: view.Names, *, presenter: bool) -> bytes | None:
        """The patch for a presenter or a device; None if it is the public one.

        After a question to a class of 500, every device has a private part. So only the entries
        that differ are encoded again.
        """
        places = self._hiding if presenter else self._of.get(device_id)
        if not places:
            return None
        seen = self._seen.copy()
        for place in places:
            entry = self._entries[place]
            patch = entry.expanded if presenter and entry.expanded is not None else entry.patch
            patch = patch or []
            seen[place] = _encode(view.see_patch(patch, device_id, groups, presenter=presenter))
        return _patch(seen[place] for place in sorted(seen))


def _latest(entries: list[_Entry]) -> list[bytes]:
    """The public part of each entry; empty if a later entry overwrites it."""
    seen: list[bytes] = []
    later: set[tuple[str, ...]] = set()
    for entry in reversed(entries):
        seen.append(b"" if entry.overwrites in later else entry.seen)
        if entry.overwrites is None:
            later.clear()  # before this entry the same paths may have meant other places
        else:
            later.add(entry.overwrites)
    return seen[::-1]


def _overwrites(operations: Sequence[dict[str, Any]]) -> tuple[str, ...] | None:
    paths = []
    for operation in operations:
        if operation["op"] != "replace" or type(operation["value"]) not in (int, float):
            return None
        paths.append(operation["path"])
    return tuple(paths)


def _encode(operations: Sequence[dict[str, Any]]) -> bytes:
    return msgspec.json.encode(operations)[1:-1]


def _patch(encoded: Iterable[bytes]) -> bytes:
    return b"[" + b",".join(filter(None, encoded)) + b"]"


class EarlierChanges:
    """The last changes of a state, as the log has them. The first only marks where they begin."""

    def __init__(self, applied_index: int) -> None:
        self.changes = deque([Changed(index=applied_index, patch=[])], maxlen=EARLIER_CHANGES)

    def on_applied(self, effects: Sequence[Effect]) -> None:
        for effect in effects:
            if type(effect) is Changed:
                self.changes.append(effect)


class ChangeLog:
    """The changes that lead to a machine's present state.

    Attributes:
        head: the index of the last entry that changed the state; 0 while there is none.
        base: the oldest state from which the encoded changes lead to the head.
    """

    def __init__(self, machine: Machine, earlier: EarlierChanges | None = None) -> None:
        self._machine = machine
        self._aliases = aliases.Tracker(machine.state) if earlier is None else None
        self._entries: deque[_Entry] = deque()
        self._bytes = 0
        self._earlier = [] if earlier is None else list(earlier.changes)
        self.head = machine.applied_index
        self.base = self._presenters_base = self._earlier[-1].index if self._earlier else self.head

    def begin(self, index: int) -> None:
        """Record that this entry has made the first state."""
        self.head = self.base = self._presenters_base = index
        self._earlier = []

    def expect_presenter(self) -> None:
        """Follow the aliases from now on. Finding them takes a walk through the whole state."""
        self._aliases = self._aliases or aliases.Tracker(self._machine.state)

    def add(self, change: Changed, *, burst_bytes: int = 0) -> int:
        """Add the change that the machine has just applied, and return its size in bytes.

        Args:
            burst_bytes: how much more than usual may be kept, until the next :meth:`trim`.
        """
        patch = _simplify(change.patch)
        whole, expanded = _is_whole(patch), patch
        if self._aliases is None:
            self._presenters_base = change.index
        elif whole:
            self._aliases = aliases.Tracker(self._machine.state)
        else:
            expanded = self._aliases.translate(patch, self._machine.state)
        entry = self._make_entry(change, patch, None if expanded == patch else expanded)
        self._entries.append(entry)
        self._bytes += entry.size
        # A patch that replaces everything is no smaller than the shared state frame.
        self._trim_to(-1 if whole else CHANGES_KEPT_BYTES + burst_bytes)
        self.head = change.index
        return entry.size

    def trim(self) -> None:
        """Drop what was kept only for a burst."""
        self._trim_to(CHANGES_KEPT_BYTES)

    def _trim_to(self, size: int) -> None:
        while self._entries and self._bytes > size:
            oldest = self._entries.popleft()
            self._bytes -= oldest.size
            self.base, self._earlier = oldest.index, []

    def reach_back(self, index: int, *, presenter: bool) -> bool:
        """Encode the earlier changes after an index. Return whether all from there on are kept."""
        if index > self.head or (presenter and index < self._presenters_base):
            return False
        earlier = self._earlier
        while earlier and earlier[0].index <= index < self.base:
            change = earlier.pop()
            patch = _simplify(change.patch)
            entry = self._make_entry(change, patch, None)
            if _is_whole(patch) or self._bytes + entry.size > CHANGES_KEPT_BYTES:
                earlier.clear()
            else:
                self._entries.appendleft(entry)
                self._bytes += entry.size
                self.base = earlier[-1].index
        return self.base <= index

    def list_after(self, index: int) -> Changes:
        """Return the changes after an index that is not before the base."""
        return Changes([entry for entry in self._entries if entry.index > index])

    def _make_entry(self, change: Changed, patch: Patch, expanded: Patch | None) -> _Entry:
        encoded = _encode(patch)
        if not (view.may_hide(encoded) or change.regrouped or expanded is not None):
            return _Entry(
                index=change.index, seen=encoded, size=len(encoded), overwrites=_overwrites(patch)
            )
        public, members = view.see_patch(patch), self._machine.agenda.groups.members
        size = len(encoded) + len(encoded if expanded is None else _encode(expanded))
        return _Entry(
            index=change.index,
            seen=_encode(public),
            overwrites=_overwrites(public),
            size=size + ID_CHARS * len(change.regrouped),
            expanded=expanded,
            patch=patch,
            owners=frozenset[str]().union(*(view.owners(one, members) for one in patch)),
            regrouped=change.regrouped,
        )


def _simplify(patch: Patch) -> Patch:
    """Return a logged patch with only the operations that clients know."""
    removals = cut.expanded_bytes(patch)
    # Too long to keep, or it may move what is hidden: everybody gets the whole state.
    if removals > CHANGES_KEPT_BYTES or any(one["op"] == "move" for one in patch):
        return [{"op": "replace", "path": "", "value": None}]
    return cut.expand_cuts(patch) if removals else patch


def _is_whole(patch: Patch) -> bool:
    return any(operation["path"] == "" for operation in patch)
