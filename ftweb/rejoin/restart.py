"""Prepares a bridge's storage for its start.

Without a bridge the tabs continue among themselves. The bridge's storage lacks what they
acknowledged meanwhile, so a new epoch would compete with theirs.

1. If the saved configuration has other voters, the bridge keeps its log and *listens*
   (:mod:`ftweb.rejoin.life`). It is a new node, which is in no configuration and has not voted.
   When a host finds it, upkeep makes it a member, and it catches up like any follower.
2. Otherwise it begins the next epoch, or the first one.
3. A bridge without the app and without a saved replica joins the epoch of the others.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Protocol

from ftweb.app import Machine
from ftweb.app.machine.lineage import OpenEpoch
from ftweb.protocol.frames import FinalPosition
from ftweb.raft import HardState, NodeId
from ftweb.rejoin.genesis import last_configurations, open_epoch_of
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


@dataclass(frozen=True, kw_only=True, slots=True)
class Startup:
    """The storage and identity with which a bridge starts, from :func:`prepare_startup`."""

    node_id: NodeId
    storage: SwitchableStorage
    records: Records
    keeper: Keeper
    listens: bool
    """The bridge first looks for a group that went on without it."""
    before: OpenEpoch | None
    """Where the saved log ended; None if nothing was saved."""


def prepare_startup(
    storage: Durable, records: Records, keeper: Keeper, *, has_app: bool
) -> Startup:
    """Decide whether the bridge listens or begins an epoch, and save its initial replica.

    Raises:
        StorageError: the saved replica cannot be trusted, or nothing can be saved.
        LimitError: the app's initial state is too large.
    """
    saved, node_id = storage.load(), records.new_node_id()
    listens = saved is not None and may_have_continued(saved)
    if saved is not None and listens:
        term = saved.hard_state.term if saved.hard_state is not None else 0
        storage.save(Saved(epoch=saved.epoch, hard_state=HardState(term=term, vote=None)))
    elif saved is not None or has_app:
        storage.save(records.build_next_epoch(node_id))
    return Startup(
        node_id=node_id,
        storage=SwitchableStorage(storage),
        records=records,
        keeper=keeper,
        listens=listens,
        before=open_epoch_of(saved) if saved else None,
    )


def may_have_continued(saved: Saved) -> bool:
    """Whether a group may have continued without the bridge that saved this."""
    return any(len(configuration.voters) > 1 for configuration in last_configurations(saved))
