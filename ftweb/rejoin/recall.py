"""Recovers requests from tabs that stayed in an epoch longer than this branch of the history.

A bridge that begins an epoch has the old epoch's log up to some entry. Tabs that it could not reach
may have committed and acknowledged more. While they have a leader, their epoch survives, and the
bridge joins it (:mod:`ftweb.rejoin.life`). But if they have lost their quorum too, they join the
bridge's epoch one by one, and must bring along what only they have:

- A node that has left an epoch reports how far its log went (``left``). If this branch has less, it
  asks the node for the missing requests (``recall``), and the node sends them in order
  (``recalled``). They are run again like those of a journal.
- A quorum may never have accepted some of them. Their clients asked for them all the same, and each
  is run at most once.
- The longest of these logs, by (term, index), has every acknowledged request that anybody still
  has; Raft's elections rely on the same fact. So nodes with nothing new are not asked. A log that
  began with a snapshot lacks earlier entries, and does not count as complete.
- If the epoch is not an ancestor of this branch, everything since the last common ancestor is
  missing here, and is requested with ``recall`` and index 0. A node cannot go back to an earlier
  epoch. So if this epoch is the earlier one, the node ends and hands in the same requests unasked
  (``left``). This happens to tabs whose bridge was killed in its own epoch and returns in another.
- Each piece of an answer is processed on arrival, and only requests that need replaying are kept
  (:meth:`ftweb.rejoin.replay.Replay.add_recalled`). Verifying their proofs blocks the bridge, so
  pieces are limited to RECALL_CHARS.
- Other nodes are still asked until a complete answer has arrived.
- Nothing is recalled from a history that a person has to keep or set aside. Its bridge has it,
  and a phone that changes sides must not carry it over, even after this bridge has restarted.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Protocol
from weakref import WeakKeyDictionary

import msgspec

from ftweb.app.machine.lineage import Replayable
from ftweb.app.machine.sessions import EXPIRED
from ftweb.errors import FrameError, LimitError
from ftweb.limits import RECALL_CHARS
from ftweb.protocol import frames
from ftweb.rejoin.restart import Records
from ftweb.replica.replica import Replica


class RecallSource(Protocol):
    """The part of a tab's :class:`ftweb.relay.connection.RelayConnection` that a recall uses."""

    def send(self, frame: frames.Frame) -> None: ...

    def may_open(self, sessions: int) -> bool: ...


@dataclass(frozen=True, slots=True)
class _PendingRecall:
    left: frames.FinalPosition
    unasked: bool = False
    """The node is handing in its requests as it ends."""


class RequestRecovery:
    """Asks nodes for the requests that a bridge's replica lacks, and checks their answers."""

    def __init__(self, replica: Replica, records: Records) -> None:
        self._replica = replica
        self._records = records
        self._ignored = records.ignored_epochs()
        self._asked: WeakKeyDictionary[RecallSource, _PendingRecall] = WeakKeyDictionary()
        self._answered: WeakKeyDictionary[RecallSource, frames.FinalPosition] = WeakKeyDictionary()
        """For each connection, the last log that it has sent in full. It is not asked again."""
        self._recovered: dict[int, tuple[int, int]] = {}
        """For each epoch, the (term, index) up to which its requests have been recovered."""

    def ignore(self, epochs: Iterable[int]) -> None:
        """Recall nothing from these epochs. May raise ``StorageError``."""
        self._save_ignored(self._ignored.union(epochs))

    def stop_ignoring(self, epoch: int) -> None:
        """Undo :meth:`ignore` for the epoch that the bridge joins."""
        self._save_ignored(self._ignored - {epoch})
        self._recovered.pop(epoch, None)
        self._answered.clear()

    def _save_ignored(self, epochs: set[int]) -> None:
        if epochs != self._ignored:
            self._records.save_ignored_epochs(epochs)
            self._ignored = epochs

    def ask(self, connection: RecallSource, left: frames.FinalPosition) -> None:
        """Ask a node for its requests, if its log of the epoch that it last left has new ones."""
        shared = self._find_last_shared_entry(left)
        if shared is None or (left.term, left.index) <= shared or self._is_known(left):
            return
        if self._answered.get(connection) == left:
            return
        term, index = shared
        asked = self._asked.get(connection)
        if asked is not None and (asked.left == left or asked.unasked):
            return  # already asked, or in the middle of handing in
        self._asked[connection] = _PendingRecall(left)
        connection.send(frames.Recall(epoch=left.epoch, term=term, index=index))

    def _find_last_shared_entry(self, left: frames.FinalPosition) -> tuple[int, int] | None:
        """Return the (term, index) of this branch's last entry of the epoch that a node has left.

        That is (0, 0) if the epoch is not an ancestor, and None while the replica has no history.
        """
        machine = self._replica.machine
        if not machine.guid:
            return None
        here = (fork for fork in machine.lineage.forks if fork.epoch == left.epoch)
        return next(((fork.term, fork.index) for fork in here), (0, 0))

    def _may_have_bridge(self, epoch: int) -> bool:
        """Whether another bridge may have been in that epoch."""
        lineage = self._replica.machine.lineage
        before = [fork for fork in lineage.forks if fork.epoch <= epoch]
        return len(lineage.bridges) > 1 or any(fork.shared for fork in before[-1:])

    def _is_known(self, left: frames.FinalPosition) -> bool:
        """Whether a log that is at least as long has been recovered, or none is wanted."""
        recovered = self._recovered.get(left.epoch, (0, 0))
        return left.epoch in self._ignored or (left.term, left.index) <= recovered

    def read(self, connection: RecallSource, frame: frames.Recalled) -> list[Replayable] | None:
        """Return the requests in one piece of an answer. Call :meth:`finish` next.

        Returns None if the piece is not needed, or unexpected: it may answer a question that was
        asked on an earlier socket.

        Raises:
            FrameError: the piece is malformed or too large.
        """
        asked = self._asked.get(connection)
        if frame.left is not None:
            asked = self._asked[connection] = _PendingRecall(frame.left, unasked=True)
        if asked is None or asked.left.epoch != frame.epoch:
            return None
        left = asked.left
        if self._is_known(left) or (left.term, left.index) <= (
            self._find_last_shared_entry(left) or (0, 0)
        ):
            del self._asked[connection]  # another node has supplied it meanwhile
            return None
        settles = self._may_have_bridge(frame.epoch)
        return [msgspec.structs.replace(item, settles=settles) for item in read_items(frame.items)]

    def read_stored_requests(self, frame: frames.Kept) -> list[Replayable]:
        """Return the requests from a browser's storage that this branch may lack.

        Raises:
            FrameError: they are malformed or too many.
        """
        left, replica = frame.left, self._replica
        shared = self._find_last_shared_entry(left) or (0, 0)
        if left.epoch == replica.epoch:
            shared = replica.node.last_term, replica.node.last_index
        if left.epoch in self._ignored or (left.term, left.index) <= shared:
            return []
        settles, new = self._may_have_bridge(left.epoch), []
        for item in read_items(frame.items):
            result = replica.machine.cached_reply(item.client_id, item.session, item.serial)
            if item.proof and (result is None or result.error == EXPIRED):
                new.append(msgspec.structs.replace(item, settles=settles, stored=True))
        return new

    def finish(self, connection: RecallSource, frame: frames.Recalled, *, saved: bool) -> None:
        """Record whether a piece's requests were saved. If not, they are recalled again."""
        asked = self._asked[connection]
        left = asked.left
        if saved and not frame.last:
            return
        if saved and not asked.unasked:
            self._answered[connection] = left
        if saved and frame.whole and not asked.unasked:
            # An unasked piece can claim any epoch, so it must not stop us from asking other nodes.
            # Duplicate requests run only once.
            self._recovered[frame.epoch] = max(
                (left.term, left.index), self._recovered.get(frame.epoch, (0, 0))
            )
        del self._asked[connection]


def read_items(items: Sequence[object]) -> list[Replayable]:
    """Parse the requests of a ``recalled`` or ``kept`` frame, or raise ``FrameError``."""
    try:
        requests = msgspec.convert(items, list[Replayable])
    except msgspec.ValidationError as error:
        raise FrameError(f"A recalled request is malformed: {error}.") from None
    if sum(item.weight for item in requests[:-1]) >= RECALL_CHARS:
        raise LimitError("Too many recalled requests came at once.")
    return requests
