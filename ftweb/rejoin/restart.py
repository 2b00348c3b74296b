"""Prepares a bridge's storage for its start.

Without a bridge the tabs continue among themselves. The bridge's storage lacks what they
acknowledged meanwhile, so a new epoch would compete with theirs.

1. If the saved configuration has other voters, the bridge keeps its log and *listens*
   (:mod:`ftweb.rejoin.life`). It is a new node, which is in no configuration and has not voted.
   When a host finds it, upkeep makes it a member, and it catches up like any follower.
2. Otherwise it begins the next epoch, or the first one.
3. A bridge without the app and without a saved replica joins the epoch of the others.
4. A bridge that was stopped before it had caught up for the first time has only a part of the data.
   If its app waits, it listens until it has the rest.
5. A site's bridge listens too, but as the same node, with its vote (:mod:`ftweb.raft.site`).
6. Bridges that are enough for a site, but were stopped before they became one, are its *founders*.
   Hosts may have voted among them, so none knows whether it has every confirmed row. Each listens
   as a new node until it has met most of them.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Protocol

from ftweb.app import Machine
from ftweb.app.machine.lineage import OpenEpoch
from ftweb.limits import SITE_MACHINES
from ftweb.protocol.frames import FinalPosition
from ftweb.raft import HardState, NodeId
from ftweb.rejoin.genesis import (
    apply_log,
    is_site,
    last_configurations,
    list_configurations,
    open_epoch_of,
)
from ftweb.rejoin.set_aside import Keeper
from ftweb.replica.storage import Durable, Saved, SwitchableStorage


class Records(Protocol):
    """The bookkeeping that a bridge saves beside its replica: node ids and epoch numbers.

    Each method may raise ``StorageError``.
    """

    def new_node_id(self) -> NodeId:
        """Create and record a node id that was never used."""

    def own_nodes(self) -> list[str]:
        """Return this bridge's most recent node ids."""

    def find_own_member(self, saved: Saved) -> NodeId | None:
        """Return the latest of this bridge's node ids that is a member in a saved replica."""
        members = {one for found in last_configurations(saved) for one in found.members}
        return next((NodeId(one) for one in reversed(self.own_nodes()) if one in members), None)

    def reuse_node_id(self, node_id: NodeId) -> None:
        """Record that an earlier node id is the latest again, so that it is not forgotten."""
        return

    def ignored_epochs(self) -> set[int]:
        """Return the epochs from which nothing is recalled (:mod:`ftweb.rejoin.recall`)."""

    def save_ignored_epochs(self, epochs: set[int]) -> None: ...

    def build_next_epoch(
        self, node_id: NodeId, left: Iterable[FinalPosition] = (), *, running: bool = False
    ) -> Saved:
        """Build the start of the next epoch from the saved replica. Only its number is saved.

        Args:
            node_id: its first voter.
            left: nodes that are known to have left an epoch.
            running: the bridge has taken part in the saved epoch until now.
        """

    def is_outdated(self, machine: Machine) -> bool:
        """Whether the next epoch would upgrade this data."""
        return False

    def has_older_state(self, machine: Machine) -> bool:
        """Whether the state has the shape of an earlier version than this bridge's app."""
        return False

    def has_failed_upgrade(self) -> bool:
        """Whether an upgrade has failed since the start. It is not tried again."""
        return False


@dataclass(frozen=True, kw_only=True, slots=True)
class Startup:
    """The storage and identity with which a bridge starts, from :func:`prepare_startup`."""

    node_id: NodeId
    storage: SwitchableStorage
    records: Records
    keeper: Keeper
    listens: bool
    """The bridge first looks for a group that went on without it."""
    is_newcomer: bool = False
    """It has never been a member, so it must not begin an epoch by itself."""
    founders: frozenset[str] = frozenset()
    """The bridges of which it must meet a majority before it begins an epoch by itself."""
    before: OpenEpoch | None
    """Where the saved log ended; None if nothing was saved."""


def prepare_startup(
    storage: Durable, records: Records, keeper: Keeper, *, has_app: bool, continues: bool = False
) -> Startup:
    """Decide whether the bridge listens or begins an epoch, and save its initial replica.

    Args:
        continues: the app wants to continue without a quorum, so it has no site.

    Raises:
        StorageError: the saved replica cannot be trusted, or nothing can be saved.
        LimitError: the app's initial state is too large.
    """
    saved = storage.load()
    has_site = saved is not None and is_site(saved) and not continues
    is_newcomer = saved is not None and not (continues or has_app) and _is_partial(saved, records)
    founders = frozenset[str]()
    if saved is not None and not (continues or has_site or is_newcomer):
        founders = find_founders(apply_log(saved, Machine()))
    listens = has_site or is_newcomer or bool(founders)
    listens |= saved is not None and may_have_continued(saved)
    if saved is not None and has_site:
        node_id = resume_node(storage, saved, records)
    elif saved is not None and listens:
        node_id = _make_new_node(storage, saved, records)
    else:
        node_id = records.new_node_id()
        if has_app or (saved is not None and (saved.snapshot or saved.entries)):
            storage.save(records.build_next_epoch(node_id))
        elif saved is not None:
            storage.save(Saved(epoch=0))  # it was stopped before the first entry came
    return Startup(
        node_id=node_id,
        storage=SwitchableStorage(storage),
        records=records,
        keeper=keeper,
        listens=listens,
        is_newcomer=is_newcomer,
        founders=founders,
        before=open_epoch_of(saved) if saved else None,
    )


def find_founders(machine: Machine) -> frozenset[str]:
    """Return the bridges that share a database or a folder, if they are enough for a site.

    Those that this history has already gone on without do not count.
    """
    bridges = frozenset(machine.lineage.bridges).difference(machine.lineage.unheard)
    is_shared = machine.disk.prepared_for and len(bridges) >= SITE_MACHINES
    return bridges if is_shared else frozenset()


def resume_node(storage: Durable, saved: Saved, records: Records) -> NodeId:
    """Return the node id with which a site's bridge goes on from its saved replica.

    That is a new one if the replica is not its own, as after a restore onto an empty disk, or is
    not yet a site's.
    """
    if not is_site(saved) or (node_id := records.find_own_member(saved)) is None:
        return _make_new_node(storage, saved, records)
    records.reuse_node_id(node_id)
    return node_id


def _make_new_node(storage: Durable, saved: Saved, records: Records) -> NodeId:
    """Return a new node id for the saved log, and save that it has not voted."""
    node_id = records.new_node_id()
    term = saved.hard_state.term if saved.hard_state is not None else 0
    storage.save(Saved(epoch=saved.epoch, hard_state=HardState(term=term, vote=None)))
    return node_id


def _is_partial(saved: Saved, records: Records) -> bool:
    """Return whether a replica has entries, but none yet in which this bridge is a member."""
    members = {one for found in list_configurations(saved) for one in found.members}
    return bool(saved.snapshot or saved.entries) and members.isdisjoint(records.own_nodes())


def may_have_continued(saved: Saved) -> bool:
    """Whether a group may have continued without the bridge that saved this."""
    return any(len(configuration.voters) > 1 for configuration in last_configurations(saved))
