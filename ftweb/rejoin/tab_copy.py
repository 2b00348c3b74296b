"""Writes and checks a copy of a tab's whole replica, with which a new laptop rescues a lesson.

The laptop saves it as its own, and starts as after any restart (:mod:`ftweb.rejoin.restart`). So it
joins the tabs if they still have a host, and recalls what others have beyond the copy.

The log's requests must be signed. The snapshot and all results cannot be checked, so that tab is
trusted for them, as it would be if it hosted.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace
from itertools import takewhile

import msgspec

from ftweb.app import Machine, commands
from ftweb.app.host.provenance import ProofVerifier, is_backed
from ftweb.app.machine.vault import PresenterKeys
from ftweb.epochs import Summary
from ftweb.errors import FrameError, StorageError
from ftweb.raft import Entry, HardState
from ftweb.raft.snapshot import is_intact
from ftweb.rejoin.genesis import apply_log, end_of, last_configurations
from ftweb.replica import admission
from ftweb.replica.locking import Locker
from ftweb.replica.storage import Saved


@dataclass(frozen=True, slots=True)
class TabCopy:
    """A tab's replica that has passed the checks of :func:`read_copy`."""

    saved: Saved
    machine: Machine
    """The state machine, with the whole log applied."""

    @property
    def summary(self) -> Summary:
        lineage, (term, index) = self.machine.lineage, end_of(self.saved)
        return Summary(
            bridge="copy",
            epoch=self.saved.epoch,
            lineage=list(lineage.forks),
            since=lineage.since,
            term=term,
            index=index,
            work=lineage.work,
        )

    @property
    def progress(self) -> tuple[int, ...]:
        """A sort key by which the most advanced copy is the greatest."""
        return (self.machine.lineage.work.last.count, self.saved.epoch, *end_of(self.saved))


def write_copy(saved: Saved | None, keys: PresenterKeys | None = None) -> str:
    """Encode a replica as JSON. Return an empty string if the node has no log."""
    if not (saved and end_of(saved)[1]):
        return ""
    locker = Locker(keys)
    snapshot = saved.snapshot and locker.lock_snapshot(saved.snapshot)
    locked = replace(saved, snapshot=snapshot, entries=locker.lock_entries(saved.entries))
    return msgspec.json.encode(locked).decode()


def read_copy(
    text: str,
    guid: str,
    verifier: ProofVerifier,
    upgrade: Callable[[Saved], Saved],
    keys: PresenterKeys | None = None,
) -> TabCopy:
    """Decode a copy, and check it like anything from a leader.

    The log is cut off before the first forged request.

    Args:
        upgrade: converts stored data to today's form. A page may outlast an upgrade of ftweb.
        keys: unlock the app's private data.

    Raises:
        FrameError: it is malformed, or of another server.
    """

    def is_signed(entry: Entry) -> bool:
        return type(entry.data) is not commands.Request or is_backed(entry.data, verifier)

    locker = Locker(keys)
    try:
        saved = upgrade(msgspec.json.decode(text, type=Saved))
        _check_order(saved)
        if saved.snapshot is not None:
            admission.check_snapshot(saved.snapshot, after=0, epoch=saved.epoch)
            saved = replace(saved, snapshot=locker.unlock_snapshot(saved.snapshot))
        entries = locker.unlock_entries(takewhile(is_signed, admission.read_entries(saved.entries)))
        hard_state = HardState(term=end_of(saved)[0], vote=None)
        saved = replace(saved, entries=entries, hard_state=hard_state)
        copy = TabCopy(saved, apply_log(saved, Machine()))
        msgspec.convert(msgspec.to_builtins(copy.summary), Summary)  # as other bridges will
    except (ValueError, RecursionError, StorageError) as error:
        raise FrameError(f"The copy is malformed: {error}") from None
    if copy.machine.guid != guid or not saved.epoch or not last_configurations(saved):
        raise FrameError("The copy is not of this class.")
    return copy


def _check_order(saved: Saved) -> None:
    if saved.snapshot is not None and not is_intact(saved.snapshot):
        raise ValueError("its snapshot is damaged")
    term, index = end_of(replace(saved, entries=()))
    for entry in saved.entries:
        if entry.index != index + 1 or entry.term < term:
            raise ValueError("its log is out of order")
        term, index = entry.term, entry.index
