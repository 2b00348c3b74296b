"""Lets tabs begin a provisional epoch when no bridge is left and most voters are gone.

Hidden phones are no voters, so a laptop that dies during a lull takes the quorum with it. An app
with ``on_quorum_loss="continue"`` then goes on like this:

1. A member without a leader tells the other members where its log ends (``stranded``). These frames
   travel over data channels only, which are used only while the bridge is silent.
2. The one with the longest log begins an epoch from it, if those that it hears could not elect a
   leader. A phone that is alone has usually left the room. So it must hear another device's report,
   or be *sought*: its page says that somebody needs a host (``static/src/failover/seeker.ts``).
   If all members have resigned, a former one that is sought begins from the log that it has kept,
   even if the bridge has led it into a next epoch of which nothing has arrived.
3. The others' pages join the new host. Their nodes follow unless their log is longer. Such a node
   hands its entries in (:mod:`ftweb.tab.merge`). So do the nodes of the lesser epoch, if two have
   begun at once.
4. The epoch misses every bridge, so it is provisional and keeps a journal. That reaches back to
   before the bridge was lost, since the tabs may have gone on without it. When a bridge returns,
   one of them joins the other (:mod:`ftweb.rejoin.survivor`).
"""

from __future__ import annotations

import asyncio
import logging
import math
from collections.abc import Callable, Iterable
from typing import Final

import msgspec

from ftweb.alarm import Alarm
from ftweb.app import Machine
from ftweb.epochs import LEAP, SALTS, generation_of, next_epoch
from ftweb.limits import QUORUM_LOSS_SECONDS
from ftweb.protocol import frames
from ftweb.raft import Role, quorum
from ftweb.rejoin.genesis import AppIdentity, apply_log, build_epoch
from ftweb.replica.replica import Replica
from ftweb.replica.storage import Saved

_log = logging.getLogger(__name__)

STRANDED: Final = "stranded"
"""The kind of ``raft`` frames that are not for consensus, and that relays drop."""

REPORT_SECONDS: Final = 0.25
"""How often a node sends its report to the other members."""

HEAR_SECONDS: Final = 3 * REPORT_SECONDS
"""How long a report counts, and how long a node gathers reports before it acts on them."""

LEADERLESS_SECONDS: Final = 1.0
"""How long a node waits if the loss of any voter leaves no majority."""

SOUGHT_SECONDS: Final = 2.5
"""How long it counts that a node was sought: long enough for it to miss its leader."""

UNNOTICED_ENTRIES: Final = 1_000
"""How many entries the tabs may commit in the five seconds before they notice a silent bridge."""


class LogEnd(msgspec.Struct, frozen=True, kw_only=True):
    """A node's report of where its log ends: the body of a ``stranded`` frame."""

    term: frames.Count
    index: frames.Count
    """The sender's last entry of the frame's epoch."""
    device_id: frames.Id


class TabEpochs:
    """Exchanges reports with other tabs that lack a leader, and begins or follows a new epoch.

    ``build`` is :func:`ftweb.rejoin.genesis.build_epoch`, or a simulator's replacement.
    """

    def __init__(
        self,
        *,
        replica: Replica,
        load_copy: Callable[[], Saved | None],
        loop: asyncio.AbstractEventLoop,
        device_id: str,
        build: Callable[..., Saved] = build_epoch,
    ) -> None:
        self._replica = replica
        self._load_copy = load_copy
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
        self._sought_at = -math.inf

    def set_linked(self, bridge: bool) -> None:
        """Record that the page has found or lost its bridge."""
        if bridge:
            self._unlinked_at = None
            # The bridge would join a lone tab's epoch, and keep the rest of the class waiting.
            self._sought_at = -math.inf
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

    def on_sought(self) -> None:
        """Begin an epoch for a page that needs a host, now or as soon as that is due."""
        status = self._replica.status
        self._sought_at = self._loop.time()
        if status.role is Role.OBSERVER and not status.failed:
            self._begin_epoch()
        elif self._leaderless_since is not None:
            self._alarm.set(0.0)

    def follow(self, epoch: int, forks: Iterable[tuple[int, int, int]]) -> None:
        """Enter a later epoch, if its ``forks`` (epoch, term, index) include this node's log."""
        replica = self._replica
        own = replica.node.last_term, replica.node.last_index
        has_it_all = any(fork[0] == replica.epoch and fork[1:] >= own for fork in forks)
        if has_it_all and generation_of(epoch) <= generation_of(replica.epoch) + LEAP:
            replica.receive(frames.Enter(epoch=epoch))

    def receive_report(self, frame: frames.Raft) -> None:
        """Handle a frame of the kind :data:`STRANDED`."""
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
        if not self._recent_reports(now):
            self._first_report_at = now
        self._reports[frame.sender] = report, now

    def _tick(self) -> None:
        if self._leaderless_since is None:
            return
        now = self._loop.time()
        self._alarm.set_if_idle(REPORT_SECONDS)
        if self._should_begin_epoch(now - self._leaderless_since, now):
            self._begin_epoch()
        else:
            self._send_report()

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
        is_alone = all(report.device_id == self._device_id for report in present.values())
        if is_alone and now - self._sought_at > SOUGHT_SECONDS:
            return False
        voters = node.configuration.voters
        lately = (one for one, (_, at) in self._reports.items() if now - at <= self._answer_seconds)
        could_elect = quorum.holds(voters, {node.id, *lately})
        # Until something is committed without it, the lost bridge is one of the voters.
        tabs = len(voters) - (self._unlinked_at == node.commit_index)
        patience = self._answer_seconds if tabs > 2 else LEADERLESS_SECONDS
        if leaderless < (max(QUORUM_LOSS_SECONDS, patience) if could_elect else patience):
            return False
        if not present:
            return True
        best = max((report.term, report.index, other) for other, report in present.items())
        gathered = now - self._first_report_at >= HEAR_SECONDS
        return gathered and (node.last_term, node.last_index, node.id) > best

    def _begin_epoch(self) -> None:
        replica, machine, saved = self._replica, self._replica.machine, self._load_copy()
        if saved is not None and saved.epoch != replica.epoch:
            machine = apply_log(saved, Machine())
        if not machine.guid:
            return
        _log.warning("No bridge is left, and most voters have gone; continuing in a new epoch.")
        epoch = next_epoch(replica.epoch, int(replica.clock.jitter() * SALTS))
        genesis = AppIdentity(
            guid=machine.guid, name=machine.name, bundle=machine.bundle, initial_state=None
        )
        lost_at = replica.node.commit_index if self._unlinked_at is None else self._unlinked_at
        # Only the log knows the time: a phone's clock may be wrong, and entries may be unapplied.
        first = self._build(
            saved,
            genesis,
            epoch=epoch,
            node_id=replica.node_id,
            at=None,
            own=[replica.node_id],
            earlier=replica.compacted_requests(after=lost_at - UNNOTICED_ENTRIES),
        )
        self._leaderless_since = None
        self._sought_at = -math.inf
        self._reports.clear()
        replica.begin(first, retain=True)

    def _send_report(self) -> None:
        replica, node = self._replica, self._replica.node
        report = LogEnd(term=node.last_term, index=node.last_index, device_id=self._device_id)
        own, body = replica.node_id, msgspec.Raw(msgspec.json.encode(report))
        for member in dict.fromkeys(replica.status.members):
            if member != own:
                replica.listener.send(
                    frames.Raft(
                        epoch=replica.epoch, sender=own, to=member, kind=STRANDED, body=body
                    )
                )
