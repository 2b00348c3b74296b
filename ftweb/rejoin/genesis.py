"""Builds the replica with which an epoch starts. Nothing here touches the disk.

1. If nothing was saved, a new history begins. Entry 1 is the *genesis*, which names the app and its
   initial state. Entry 2 is the configuration in which this bridge is the only voter.
2. If a replica was saved, the new epoch continues it. The saved log is applied to its end, and the
   result becomes a snapshot in which this bridge is the only voter.
3. Log indexes continue after a gap. They number client sessions, and another epoch that begins from
   the same replica must not use the same numbers (:mod:`ftweb.epochs`).
4. Other bridges may continue the old epoch. So may tabs, over data channels, if enough voters are
   neither this bridge nor known to have left (:class:`ftweb.app.machine.lineage.OpenEpoch`). In
   that case all requests in the saved log go into the new epoch's journal, so that a merge can
   replay them (:mod:`ftweb.app.machine.lineage`). After SETTLE_SECONDS without an entry the old
   epoch is presumed dead, and a bridge that starts then awaits no other bridge either.
5. The first host stays preferred in the new epoch, unless the old epoch is dead: the next lesson
   may be given from another device.
6. The shared clock is put back if it is far ahead of this bridge's. Hosts only move it forward, so
   one with a wrong date would otherwise set the time for good.
7. A site (:mod:`ftweb.raft.site`) stays one unless it forgets its other bridges. Its data stays
   that of the same bundle.

:mod:`ftweb.bridge.replica.bootstrap` uses this, and explains why nothing is lost.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import dataclass
from typing import Any

import msgspec

from ftweb.app import Machine, Sent, commands
from ftweb.app.machine.lineage import OpenEpoch, Replayable
from ftweb.app.machine.machine import make_sent_effects
from ftweb.app.state.private import Places
from ftweb.epochs import Fork, first_index
from ftweb.errors import FtwebError, StorageError
from ftweb.limits import SESSION_SECONDS, SETTLE_SECONDS
from ftweb.protocol.frames import FinalPosition
from ftweb.raft import Configuration, Entry, EntryKind, HardState, NodeId, Snapshot
from ftweb.raft.configuration import from_data, to_data
from ftweb.raft.snapshot import build
from ftweb.replica.replica import Replica
from ftweb.replica.storage import Saved

_FIRST_TERM = 1


@dataclass(frozen=True, kw_only=True, slots=True)
class AppIdentity:
    """The app's identity and initial state, with which a history begins."""

    guid: str
    name: str
    bundle: str
    """SHA-256 of the app's bundle."""
    initial_state: Any
    bridge: str = ""
    """The persistent id of the bridge that begins; empty if a tab does."""
    version: int = 1
    """The app's version, which the initial state has."""


def build_epoch(
    saved: Saved | None,
    genesis: AppIdentity,
    *,
    epoch: int,
    node_id: NodeId,
    at: float | None,
    machine: Machine | None = None,
    own: Collection[str] = (),
    left: Iterable[FinalPosition] = (),
    earlier: Sequence[Replayable] = (),
    running: bool = False,
    upgrade: Callable[[Machine], None] | None = None,
) -> Saved:
    """Build a new epoch's initial replica, without side effects.

    Args:
        saved: the replica to continue from, if any.
        genesis: the app as it is now; the initial state counts only when nothing was saved.
        epoch: the new epoch's number.
        node_id: its only voter.
        at: wall clock, milliseconds since 1970; None to go on from the saved log's time.
        machine: an empty state machine.
        own: this bridge's earlier node ids.
        left: nodes that are known to have left an epoch.
        earlier: requests from before the saved snapshot, to be journaled too.
        running: the bridge has taken part in the saved epoch until now.
        upgrade: brings the saved state to the app's version.

    Raises:
        StorageError: the saved replica cannot be trusted.
        LimitError: the initial state is too large.
    """
    configuration = Configuration(voters=(node_id,), successors=(node_id,))
    machine = machine or Machine()
    if saved:
        apply_log(saved, machine, earlier)
    if at is None:
        at = machine.clock
    snapshot: Snapshot | None = None
    entries: tuple[Entry, ...] = ()
    if machine.guid:
        assert saved is not None
        machine.guid, machine.name = genesis.guid, genesis.name
        machine.bundle = machine.bundle if is_site(saved) else genesis.bundle
        if upgrade is not None:
            _upgrade_machine(machine, upgrade)
        term, index = end_of(saved)
        base = machine.applied_index = first_index(index, epoch)
        machine.sessions.reissue(range(index - len(saved.entries) + 1, index + 1), base + 1)
        is_dead = at - machine.clock > 1000 * SETTLE_SECONDS
        fork = Fork(epoch=saved.epoch, term=term, index=index, base=base, at=int(at))
        old = None if is_dead else open_epoch_of(saved, own=own, left=left)
        _record_fork(machine, fork, genesis.bridge, old, running=running)
        snapshot = build(
            last_index=base,
            last_term=_FIRST_TERM,
            configuration=_carry_over(configuration, saved, machine, is_dead=is_dead),
            data=machine.snapshot(),
        )
    else:
        entries = _build_first_entries(genesis, configuration, at)
    return Saved(
        epoch=epoch,
        hard_state=HardState(term=_FIRST_TERM, vote=None),
        snapshot=snapshot,
        entries=entries,
    )


def _upgrade_machine(machine: Machine, upgrade: Callable[[Machine], None]) -> None:
    """Upgrade the state. If that makes places private, earlier requests may have their texts."""
    had_places = bool(Places(machine.state))
    upgrade(machine)
    if Places(machine.state) and not had_places:
        machine.lineage.mark_journal_private()


def _carry_over(
    first: Configuration, saved: Saved, machine: Machine, *, is_dead: bool
) -> Configuration:
    """Return an epoch's first configuration, with what it inherits from the saved one."""
    before = last_configurations(saved)
    return msgspec.structs.replace(
        first,
        first_host=before[-1].first_host if before and not is_dead else "",
        site=is_site(saved) and len(machine.lineage.bridges) >= machine.site_machines,
    )


def _record_fork(
    machine: Machine, fork: Fork, bridge: str, old: OpenEpoch | None, *, running: bool
) -> None:
    """Record the fork in the lineage, and drop the journal and replies that have expired."""
    lineage = machine.lineage
    # A running bridge was not away, even if its clock is far ahead of the host's.
    away = 0 if running else (fork.at - machine.clock) / 1000
    machine.correct_clock(fork.at)
    if bridge:
        lineage.settle(lineage.overdue(fork.at))
    lineage.fork(fork, bridge, old)
    if away > SETTLE_SECONDS:
        lineage.settle(fork.epoch)
    if away > SESSION_SECONDS:
        machine.sessions.forget_replies(before=lineage.work.last.at)


def _build_first_entries(
    genesis: AppIdentity, configuration: Configuration, at: float
) -> tuple[Entry, Entry]:
    """Build the first two entries of a new history."""
    command = commands.genesis(
        guid=genesis.guid,
        name=genesis.name,
        bundle=genesis.bundle,
        state=genesis.initial_state,
        at=at,
        bridge=genesis.bridge,
        version=genesis.version,
    )
    return (
        Entry(index=1, term=_FIRST_TERM, kind=EntryKind.COMMAND, data=command),
        Entry(
            index=2,
            term=_FIRST_TERM,
            kind=EntryKind.CONFIGURATION,
            data=to_data(configuration),
        ),
    )


def apply_log(saved: Saved, machine: Machine, earlier: Sequence[Replayable] = ()) -> Machine:
    """Apply the whole saved log to an empty machine, journal its requests, and return it.

    Raises:
        StorageError: the saved replica cannot be trusted.
    """
    try:
        if saved.snapshot is not None:
            machine.restore(saved.snapshot.data)
        machine.lineage.start_journal(saved.epoch, earlier)
        for entry in saved.entries:
            if entry.kind is EntryKind.COMMAND:
                machine.apply(entry.index, entry.data, epoch=saved.epoch, term=entry.term)
    except FtwebError as error:
        raise StorageError(
            f"The saved replica cannot be loaded: {error}", code="storage_untrusted"
        ) from error
    return machine


def unsent_messages(replica: Replica) -> list[Sent]:
    """Return the app's messages in the entries that are not applied yet.

    A new epoch counts those entries as committed, but applies them without sending anything.
    """
    unsent: list[Sent] = []
    for entry in replica.node.entries_after(replica.node.applied_index):
        if entry.kind is EntryKind.COMMAND:
            before = len(unsent)
            for result in commands.results(commands.parse(entry.data)):
                unsent += make_sent_effects(entry.index, result, len(unsent) - before)
    return unsent


def last_configurations(saved: Saved) -> list[Configuration]:
    """Return the last two configurations, since the newest may never be committed."""
    return list_configurations(saved)[-2:]


def list_configurations(saved: Saved) -> list[Configuration]:
    """Return the configurations of the snapshot and the log, oldest first."""
    found = [saved.snapshot.configuration] if saved.snapshot is not None else []
    found += [
        from_data(entry.data) for entry in saved.entries if entry.kind is EntryKind.CONFIGURATION
    ]
    return found


def is_site(saved: Saved) -> bool:
    """Return whether a replica is that of a site (:mod:`ftweb.raft.site`)."""
    return any(configuration.site for configuration in last_configurations(saved)[-1:])


def open_epoch_of(
    saved: Saved, *, own: Collection[str] = (), left: Iterable[FinalPosition] = ()
) -> OpenEpoch:
    """Work out who may still be running the saved epoch."""
    term, index = end_of(saved)
    old = OpenEpoch(
        epoch=saved.epoch,
        term=term,
        index=index,
        voters=[voter for found in last_configurations(saved)[-1:] for voter in found.voters],
        gone=list(own),
    )
    for one in left:
        old = old.without(one)
    return old


def end_of(saved: Saved) -> tuple[int, int]:
    """Return the term and index of the last saved entry, or (0, 0) if there is none."""
    if saved.entries:
        return saved.entries[-1].term, saved.entries[-1].index
    if saved.snapshot is not None:
        return saved.snapshot.last_term, saved.snapshot.last_index
    return 0, 0
