"""Tracks a history's ancestors, and who may be running a competing branch.

It is part of the replicated state and of every snapshot, so any bridge can take part when two
epochs meet, even after a restart.

- ``forks`` are the ancestors, each with the point at which this branch left it
  (:mod:`ftweb.epochs`).
- ``bridges`` are the bridges that hold this history; a log entry adds a bridge before it
  gets any other entry. ``unheard`` are those that were missing when this epoch began and are still
  missing: they may have an epoch of their own.
- ``open_epochs`` are earlier epochs that voters may be continuing among themselves, from tab to tab
  (:class:`OpenEpoch`).
- While a bridge is unheard, or an open epoch may commit, this epoch is *provisional*. The
  ``journal`` then holds every request that was run, with its reply, so that another branch can run
  them again.
- Requests that were in the saved log when the epoch began are in the journal too, since nobody
  knows which of them a quorum had accepted. Sessions filter out the duplicates. This applies even
  if an entry in that log had made the previous epoch firm.
- Once no bridge is unheard and no open epoch may commit, the epoch is firm and the journal is
  dropped.
- History *settles*: nobody is awaited for more than SETTLE_SECONDS. A bridge that is overdue is
  forgotten, and joins anew when it returns. Only bridges watch that time, since tabs without one
  have nothing but their journal.
- It settles at once when the journal is full, and when a value has been archived. That value must
  not change, and no later standby may get the requests that made it
  (:mod:`ftweb.app.machine.archive`).
- ``work`` is what people have done (:mod:`ftweb.epochs`). A message whose type begins with
  AUTOMATIC counts like a job instead. The mark is part of the signed message, so a host cannot add
  it.
"""

from __future__ import annotations

import copy
from collections.abc import Sequence
from typing import Annotated, Any, Final

import msgspec

from ftweb.app import commands
from ftweb.app.machine import archive, trust
from ftweb.app.state import payload
from ftweb.epochs import GAP, Fork, Position, Work, WorkMark, increment_count
from ftweb.limits import (
    JOURNAL_CHARS,
    JOURNAL_REQUESTS,
    KNOWN_BRIDGES,
    LINEAGE,
    OPEN_EPOCHS,
    SETTLE_SECONDS,
)
from ftweb.protocol.frames import Count, Failure, FinalPosition, Id, RequestId
from ftweb.protocol.stamps import Stamp
from ftweb.protocol.types import OwnProof
from ftweb.raft.types import Index, Json

AUTOMATIC: Final = "automatic:"


def is_automatic(request: object) -> bool:
    """Whether a message's type says that a page has sent it by itself."""
    message_type = request.get("type") if isinstance(request, dict) else None
    return isinstance(message_type, str) and message_type.startswith(AUTOMATIC)


class Replayable(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """A journaled request, with the answer that its client got."""

    client_id: Id
    session: Count
    serial: Annotated[int, msgspec.Meta(ge=1, le=payload.SAFE_INTEGER)]
    request: Any = None
    proof: OwnProof = ""
    """The sender's proof, without which it is not replayed (:mod:`ftweb.app.host.provenance`)."""
    reply: Any = None
    error: Failure | None = None
    at: Count = 0
    """When it was first accepted, in milliseconds since 1970; 0 if that is unknown."""
    withheld: bool = False
    """An HTTP request that had an effect, but that the log could not keep."""
    archives: bool = False
    """It has archived a value."""
    settles: bool = False
    """A tab has brought it from an epoch in which another bridge may have kept it for good. Tabs
    that never had a bridge may hand in requests of any age."""
    stored: bool = False
    """A browser has brought it from its storage, so it belongs to a visit that is over."""
    private: bool = False
    """It is from before the app had private places, so its message may be about one."""
    stamp: Stamp | None = None
    """What it did to the app's databases and folders."""

    @classmethod
    def of(cls, command: commands.Request) -> Replayable:
        return cls(
            client_id=command.client_id,
            session=command.session,
            serial=command.serial,
            request=command.request,
            proof=command.proof,
            reply=command.reply,
            error=command.error,
            at=command.accepted or command.at,
            archives=_archives(command),
            stamp=command.stamp,
            withheld=(
                command.request is None
                and not command.proof
                and bool(command.outbox or _is_work(command))
            ),
        )

    @property
    def id(self) -> RequestId:
        return RequestId(client_id=self.client_id, session=self.session, serial=self.serial)

    @property
    def weight(self) -> int:
        """Its length as JSON."""
        return payload.weight(msgspec.to_builtins(self))


def _archives(command: commands.Request) -> bool:
    return command.archives or archive.is_used(command.change)


def _is_work(command: commands.Request) -> bool:
    """Whether a request leaves something behind. Orders for the door and for helpers do."""
    if command.change or command.private or command.writes or command.regrouped:
        return True
    if command.scheduled or command.cancelled:
        return True
    request = command.request
    is_built_in = type(request) is dict and "ftweb" in request
    return (
        is_built_in and command.error is None and type(trust.read(request)) is not trust.HelpOffer
    )


class OpenEpoch(msgspec.Struct, frozen=True, kw_only=True):
    """An epoch that this branch has left, and in which others may still be committing.

    1. The nodes in ``gone`` have left it and accept no more entries there. ``term`` and ``index``
       mark the end of the longest of their logs; ``voters`` is that log's last configuration.
    2. A group that continues there has committed an entry that none of these logs has. At least
       half of ``voters`` accepted the first such entry. Normally a majority did. If the leader has
       since added or removed a voter, the new majority still includes half of them. If its log
       lacks that last configuration, the same holds for a majority of the previous one, since a
       leader must commit an entry of its own term before it changes the voters.
    3. A node that accepted the entry has a longer log, by (term, index), so it is not in ``gone``.
       Hence nobody can continue once more than half of the voters are gone.
    """

    epoch: int
    term: int
    index: int
    voters: list[str]
    gone: list[str] = []

    @property
    def may_commit(self) -> bool:
        """Whether others may still be committing."""
        return bool(self.voters) and 2 * len(self.unaccounted) >= len(self.voters)

    @property
    def unaccounted(self) -> set[str]:
        """The voters that are not known to have left."""
        return {voter for voter in self.voters if voter not in self.gone}

    def without(self, left: FinalPosition) -> OpenEpoch:
        """Return a copy that records this node's departure."""
        if left.epoch != self.epoch or left.node in self.gone:
            return self
        gone = [*self.gone, left.node]
        if (left.term, left.index) <= (self.term, self.index):
            return msgspec.structs.replace(self, gone=gone)
        if not left.voters:
            return self
        return OpenEpoch(
            epoch=self.epoch, term=left.term, index=left.index, voters=left.voters, gone=gone
        )


class Lineage:
    """This history's ancestors, its missing members and its journal. Change it only in log order.

    Args:
        most, chars: the journal's limits; tests pass small ones.
    """

    def __init__(self, *, most: int = JOURNAL_REQUESTS, chars: int = JOURNAL_CHARS) -> None:
        self._most = most
        self._most_chars = chars
        self._chars = 0
        self.forks: list[Fork] = []
        self.bridges: list[str] = []
        self.unheard: list[str] = []
        self.open_epochs: list[OpenEpoch] = []
        self.since = 0
        """The journal holds everything since this epoch was left; 0: there is none."""
        self.journal: list[Replayable] = []
        self.work = Work()
        self._missing_since: dict[str, int] = {}
        """The last epoch in which each unheard bridge was heard."""
        self._tail: tuple[int, list[Replayable]] | None = None
        """The epoch and requests of a saved log, while that log is being applied."""

    def empty(self) -> Lineage:
        """Return a new lineage with the same limits."""
        return Lineage(most=self._most, chars=self._most_chars)

    def copy(self) -> Lineage:
        """An independent copy."""
        other = self.empty()
        vars(other).update({name: copy.copy(value) for name, value in vars(self).items()})
        return other

    # --- reading ------------------------------------------------------------------------------

    @property
    def provisional(self) -> bool:
        """Whether missing members of the group may have committed something else."""
        return bool(self.unheard or self.open_epochs)

    def overdue(self, now: float) -> int:
        """Return the last epoch whose members have been awaited long enough; 0 if there is none.

        A clock that was put back must not prolong the wait, so the future counts like the past.
        """
        forks = (fork for fork in self.forks if fork.epoch >= self.since and self.provisional)
        late = (fork.epoch for fork in forks if abs(now - fork.at) > 1000 * SETTLE_SECONDS)
        return max(late, default=0)

    def wants(self, left: FinalPosition) -> bool:
        """Whether this report comes from a voter that is still unaccounted for."""
        return any(
            left.epoch == epoch.epoch and left.node in epoch.unaccounted
            for epoch in self.open_epochs
        )

    def is_foreign(self, number: Index, applied: Index) -> bool:
        """Return whether another branch has issued a session number.

        Such a number lies in a gap between epochs, or far ahead of the log. A number that is
        slightly ahead may just mean that this replica lags.
        """
        if number > applied + GAP:
            return True
        return any(fork.index < number <= fork.base for fork in self.forks)

    # --- in log order -------------------------------------------------------------------------

    def start_journal(self, epoch: int, earlier: Sequence[Replayable] = ()) -> None:
        """Start collecting requests for the journal, because ``epoch`` is about to be left.

        What is applied from here on may be missing elsewhere, and so may the ``earlier`` requests.
        """
        self._tail = epoch, list(earlier)

    def mark_journal_private(self) -> None:
        """Keep the requests that have been journaled so far from partial replicas."""

        def mark(items: list[Replayable]) -> list[Replayable]:
            return [msgspec.structs.replace(item, private=True) for item in items]

        self.journal = mark(self.journal)
        self._chars = sum(item.weight for item in self.journal)
        self._tail = self._tail and (self._tail[0], mark(self._tail[1]))

    def fork(self, fork: Fork, bridge: str, old: OpenEpoch | None = None) -> None:
        """Record that a bridge begins a new epoch. ``old`` describes the one before."""
        self._join(bridge)
        self._missing_since = {
            other: self._missing_since.get(other, 0) if other in self.unheard else fork.epoch
            for other in self.bridges
            if other != bridge
        }
        self.unheard = list(self._missing_since)
        shared = fork.epoch in self._missing_since.values()
        self.forks.append(msgspec.structs.replace(fork, work=self.work.last, shared=shared))
        if len(self.forks) > LINEAGE:
            # A bridge that returns after months must still find where it parted.
            self.forks.remove(min(self.forks[: LINEAGE // 2], key=lambda one: one.shared))
        if old is not None and old.may_commit:
            self.open_epochs.append(old)
            del self.open_epochs[:-OPEN_EPOCHS]
        tail, self._tail = self._tail, None
        if not self.provisional:
            self._become_firm()
        elif not self.since and tail is not None:
            self.since, self.journal = tail
            self._chars = sum(item.weight for item in self.journal)
            self._drop_journal_if_full()

    def apply(self, command: commands.Command, position: Position) -> None:
        """Update the lineage for a command that has taken effect."""
        work, replace = self.work, msgspec.structs.replace
        match command:
            case commands.Request() if is_automatic(command.request):
                self.record(command)
                if _archives(command):
                    work = replace(work, archived_at=command.accepted or command.at)
                if _is_work(command):
                    self.work = replace(work, runs=increment_count(work.runs))
            case commands.Request():
                self.record(command)
                if _is_work(command):
                    at = max(command.accepted, work.last.at) if command.accepted else command.at
                    last = work.last.followed_by(position, at)
                    finished = last if _archives(command) else work.finished
                    self.work = replace(work, last=last, finished=finished)
            case commands.Runs() if any(
                run.change or run.private or run.writes for run in command.runs
            ):
                self.work = replace(work, runs=increment_count(work.runs))
            case commands.Replace() if command.stamp is not None:
                last = work.last.followed_by(position, command.at)
                self.work = replace(work, last=last, finished=last)  # no merge could replay it
            case commands.Genesis():
                self.work = Work(last=WorkMark(position, command.at))
                self.apply_bridges(command.bridges, [])
            case commands.Bridges():
                self.apply_bridges(command.joined, command.heard, command.left)
                self.settle(command.settled)
            case commands.Archived():
                self.settle(position[0])
                self._tail = self._tail and (self._tail[0], [])

    def record(self, command: commands.Request) -> None:
        """Add a request to the journal, if one is being kept."""
        if not self.since and self._tail is None:
            return
        item = Replayable.of(command)
        if self._tail is not None:
            self._tail[1].append(item)
        if self.since:
            self.journal.append(item)
            self._chars += item.weight
            self._drop_journal_if_full()

    def settle(self, through: int) -> None:
        """Stop awaiting whoever went missing when epoch ``through`` was left, or before."""
        if not through:
            return
        gone = {one for one in self.unheard if self._missing_since.get(one, 0) <= through}
        self.bridges = [bridge for bridge in self.bridges if bridge not in gone]
        self.unheard = [bridge for bridge in self.unheard if bridge not in gone]
        self.open_epochs = [old for old in self.open_epochs if old.epoch > through]
        later = [fork.epoch for fork in self.forks if fork.epoch > through]
        if self.provisional and later:
            self.since = max(self.since, later[0])
        else:
            self._become_firm()

    def _drop_journal_if_full(self) -> None:
        """Drop a full journal, which makes the epoch firm."""
        if len(self.journal) > self._most or self._chars > self._most_chars:
            self._become_firm()

    def apply_bridges(
        self, joined: list[str], heard: list[str], left: Sequence[FinalPosition] = ()
    ) -> None:
        """Apply a ``bridges`` command: record who has joined, has returned or has left for good."""
        for bridge in joined:
            self._join(bridge)
        if not (self.unheard or self.open_epochs):
            return
        self.unheard = [bridge for bridge in self.unheard if bridge not in heard]
        for one in left:
            self.open_epochs = [epoch.without(one) for epoch in self.open_epochs]
        self.open_epochs = [epoch for epoch in self.open_epochs if epoch.may_commit]
        if not self.provisional:
            self._become_firm()

    def _join(self, bridge: str) -> None:
        if not bridge or bridge in self.bridges:
            return
        self.bridges.append(bridge)
        if len(self.bridges) > KNOWN_BRIDGES:
            firm = [other for other in self.bridges if other not in self.unheard]
            self.bridges.remove(firm[0] if firm else self.bridges[0])

    def _become_firm(self) -> None:
        self._missing_since = {}
        self.unheard = []
        self.open_epochs = []
        self.since = 0
        self.journal = []
        self._chars = 0

    # --- snapshots ----------------------------------------------------------------------------

    def to_json(self) -> dict[str, Json]:
        """Return the lineage as JSON, for snapshots and digests."""
        content: dict[str, Json] = msgspec.to_builtins(
            {
                "forks": self.forks,
                "bridges": self.bridges,
                "unheard": self.unheard,
                "rests": self.open_epochs,
                "since": self.since,
                "journal": self.journal,
                "missing_since": self._missing_since,
                "work": self.work,
            }
        )
        return content

    def load(self, data: Any) -> None:
        """Load the output of :meth:`to_json`.

        Raises:
            Exception: the data is malformed. The type varies, and the caller wraps it.
        """
        forks = msgspec.convert(data["forks"], list[Fork])
        bridges = msgspec.convert(data["bridges"], list[str])
        unheard = msgspec.convert(data["unheard"], list[str])
        open_epochs = msgspec.convert(data["rests"], list[OpenEpoch])
        journal = msgspec.convert(data["journal"], list[Replayable])
        self.since, self.open_epochs = int(data["since"]), open_epochs
        self.forks, self.bridges, self.unheard, self.journal = forks, bridges, unheard, journal
        self._missing_since = msgspec.convert(data["missing_since"], dict[str, Count])
        self.work = msgspec.convert(data["work"], Work)
        self._chars = sum(item.weight for item in journal)
