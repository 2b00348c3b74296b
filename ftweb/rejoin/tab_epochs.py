"""Lets tabs begin a provisional epoch when no bridge is left and most voters are gone.

Hidden phones are no voters, so a laptop that dies during a lull takes the quorum with it. An app
with ``on_quorum_loss="continue"`` then goes on like this:

1. A member without a leader tells the other members where its log ends (``stranded``). These frames
   travel over data channels only, which are used only while the bridge is silent.
2. The one with the longest log begins an epoch from it, if those that it hears could not elect a
   leader. It must hear another device: a phone that is alone has usually left the room.
3. It tells the others where it left the old epoch (``begun``). They follow unless their log is
   longer. Such a node hands its entries in to the new host (:mod:`ftweb.tab.merge`). So do the
   nodes of the lesser epoch, if two have begun at once.
4. The epoch misses every bridge, so it is provisional and keeps a journal. That reaches back to
   before the bridge was lost, since the tabs may have gone on without it. When a bridge returns,
   one of them joins the other (:mod:`ftweb.rejoin.verdict`).
"""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Callable
from typing import Final

import msgspec

from ftweb.alarm import Alarm
from ftweb.epochs import LEAP, SALTS, generation_of, next_epoch
from ftweb.limits import QUORUM_LOSS_SECONDS
from ftweb.protocol import frames
from ftweb.raft import Role, quorum
from ftweb.rejoin.genesis import AppIdentity, build_epoch
from ftweb.replica.replica import Replica
from ftweb.replica.storage import Saved, Storage

_log = logging.getLogger(__name__)

STRANDED: Final = "stranded"
BEGUN: Final = "begun"
KINDS: Final = (STRANDED, BEGUN)
"""The kinds of ``raft`` frames that are meant for this module. Relays drop them."""

REPORT_SECONDS: Final = 0.25
"""How often a node sends its report to the other members."""

HEAR_SECONDS: Final = 3 * REPORT_SECONDS
"""How long a report counts, and how long a node gathers reports before it acts on them."""

LEADERLESS_SECONDS: Final = 1.0
"""How long a node waits if the loss of any voter leaves no majority."""

UNNOTICED_ENTRIES: Final = 1_000
"""How many entries the tabs may commit in the five seconds before they notice a silent bridge."""


class LogEnd(msgspec.Struct, frozen=True, kw_only=True):
    """A node's report of where its log ends: the body of ``stranded`` and ``begun`` frames."""

    term: frames.Count
    index: frames.Count
    """The sender's last entry of the frame's epoch."""
    device_id: frames.Id
    next_epoch: frames.Count = 0
    """In a ``begun`` frame, the epoch that the sender has begun."""


class TabEpochs:
    """Exchanges reports with other tabs that lack a leader, and begins or follows a new epoch.

    ``build`` is :func:`ftweb.rejoin.genesis.build_epoch`, or a simulator's replacement.
    """

    def __init__(
        self,
        *,
        replica: Replica,
        storage: Storage,
        loop: asyncio.AbstractEventLoop,
        device_id: str,
        build: Callable[..., Saved] = build_epoch,
    ) -> None:
        self._replica = replica
        self._storage = storage
        self._loop = loop
        self._device_id = device_id
        self._build = build
        self._alarm = Alarm(loop, self._tick)
        self._leaderless_since: float | None = None
        self._reports: dict[str, tuple[LogEnd, float]] = {}
        """Each member's latest report, and when it arrived."""
        self._first_report_at = 0.0
        self._unlinked_at: int | None = None
        """The commit index when the bridge was lost."""
        self._begun: tuple[int, tuple[str, ...], LogEnd] | None = None
        """The epoch that this node has left for its own, its members, and the report for them."""

    def set_linked(self, bridge: bool) -> None:
        """Record that the page has found or lost its bridge."""
        if bridge:
            self._unlinked_at = None
        elif self._unlinked_at is None:
            self._unlinked_at = self._replica.node.commit_index

    def on_status_changed(self) -> None:
        """Start or stop the reports, depending on whether the replica has a leader."""
        status = self._replica.status
        if status.quorum or status.role is Role.OBSERVER or status.failed:
            self._leaderless_since = None
            self._reports.clear()
        elif self._leaderless_since is None:
            self._leaderless_since = self._loop.time()
            self._alarm.set_if_idle(REPORT_SECONDS)

    def receive_report(self, frame: frames.Raft) -> None:
        """Handle a frame of one of the :data:`KINDS`."""
        replica, now = self._replica, self._loop.time()
        if self._leaderless_since is None or frame.epoch != replica.epoch:
            return
        if frame.sender not in replica.status.members:
            return
        try:
            report = msgspec.json.decode(frame.body, type=LogEnd)
        except msgspec.MsgspecError as error:
            _log.warning("Dropped a frame: %s", error)
            return
        if frame.kind == STRANDED:
            if not self._recent_reports(now):
                self._first_report_at = now
            self._reports[frame.sender] = report, now
            return
        has_it_all = (report.term, report.index) >= (
            replica.node.last_term,
            replica.node.last_index,
        )
        if has_it_all and generation_of(report.next_epoch) <= generation_of(replica.epoch) + LEAP:
            replica.receive(frames.Enter(epoch=report.next_epoch))

    def _tick(self) -> None:
        replica, now = self._replica, self._loop.time()
        if self._leaderless_since is not None:
            if self._should_begin_epoch(now - self._leaderless_since, now):
                self._begin_epoch()
            else:
                self._send_report(
                    STRANDED, replica.epoch, replica.status.members, self._build_report()
                )
        if self._begun is not None:
            epoch, members, report = self._begun
            if report.next_epoch == replica.epoch and replica.machine.lineage.unheard:
                self._send_report(BEGUN, epoch, members, report)
            else:
                self._begun = None
        if self._leaderless_since is not None or self._begun is not None:
            self._alarm.set_if_idle(REPORT_SECONDS)

    @property
    def _answer_seconds(self) -> float:
        """How long a voter that is only busy may take to miss its leader, and to say so."""
        return self._replica.node.election_timeout / 1000 + 2 * REPORT_SECONDS

    def _recent_reports(self, now: float) -> dict[str, LogEnd]:
        """Return the reports that are recent enough to count, by node."""
        return {node: one for node, (one, at) in self._reports.items() if now - at <= HEAR_SECONDS}

    def _should_begin_epoch(self, leaderless: float, now: float) -> bool:
        """Whether this node should begin an epoch now, after so many seconds without a leader."""
        present, node = self._recent_reports(now), self._replica.node
        if all(report.device_id == self._device_id for report in present.values()):
            return False
        voters = node.configuration.voters
        lately = (one for one, (_, at) in self._reports.items() if now - at <= self._answer_seconds)
        could_elect = quorum.holds(voters, {node.id, *lately})
        # Until something is committed without it, the lost bridge is one of the voters.
        tabs = len(voters) - (self._unlinked_at == node.commit_index)
        patience = self._answer_seconds if tabs > 2 else LEADERLESS_SECONDS
        if leaderless < (max(QUORUM_LOSS_SECONDS, patience) if could_elect else patience):
            return False
        best = max((report.term, report.index, other) for other, report in present.items())
        gathered = now - self._first_report_at >= HEAR_SECONDS
        return gathered and (node.last_term, node.last_index, node.id) > best

    def _begin_epoch(self) -> None:
        replica, machine = self._replica, self._replica.machine
        if not machine.guid:
            return
        _log.warning("No bridge is left, and most voters have gone; continuing in a new epoch.")
        epoch = next_epoch(replica.epoch, int(replica.clock.jitter() * SALTS))
        self._begun = replica.epoch, replica.status.members, self._build_report(epoch)
        genesis = AppIdentity(
            guid=machine.guid, name=machine.name, bundle=machine.bundle, initial_state=None
        )
        lost_at = replica.node.commit_index if self._unlinked_at is None else self._unlinked_at
        # Only the log knows the time: a phone's clock may be wrong, and entries may be unapplied.
        first = self._build(
            self._storage.load(),
            genesis,
            epoch=epoch,
            node_id=replica.node_id,
            at=None,
            own=[replica.node_id],
            earlier=replica.compacted_requests(after=lost_at - UNNOTICED_ENTRIES),
        )
        self._leaderless_since = None
        self._reports.clear()
        replica.begin(first, retain=True)

    def _build_report(self, following: int = 0) -> LogEnd:
        node = self._replica.node
        return LogEnd(
            term=node.last_term,
            index=node.last_index,
            device_id=self._device_id,
            next_epoch=following,
        )

    def _send_report(self, kind: str, epoch: int, members: tuple[str, ...], report: LogEnd) -> None:
        own, body = self._replica.node_id, msgspec.Raw(msgspec.json.encode(report))
        for member in dict.fromkeys(members):
            if member != own:
                frame = frames.Raft(epoch=epoch, sender=own, to=member, kind=kind, body=body)
                self._replica.listener.send(frame)
