"""Decides when a bridge begins a new epoch, and when it gives its own up to join another.

:class:`EpochLife` is a state machine, with clock and storage passed in. After each event it
*reviews* its phase: it compares its history with those that others report, and may move on. A
report from a tab is a *claim*, and is trusted less than one from a bridge.

=============  ===================================================================================
phase          what it waits for
=============  ===================================================================================
``Listening``  After a restart: a group that went on without this bridge. If the replica has not
               caught up with one in LISTEN_SECONDS, a new epoch begins. It waits longer for tabs
               that reach a majority, since they are about to elect a host.
``Running``    Nothing.
``NoQuorum``   The voters. A new epoch begins if they are silent and the app wants to continue, if a
               presenter says so, or if another epoch waits to join this one.
``Joining``    Another epoch survives (:mod:`ftweb.rejoin.survivor`). A new replica catches up with
               it in memory, while the old one stays on disk. Then the old one is copied, and one
               transaction replaces it with the new one and the old epoch's journal. If the other
               epoch cannot be reached for ARRIVE_SECONDS, a new epoch begins from the old replica.
               Until one or the other has happened, no request is answered.
``Replaying``  The requests of epochs that were given up (:mod:`ftweb.rejoin.replay`). Newer
               requests of the same clients wait, so that an old vote does not replace a newer one.
=============  ===================================================================================

A new epoch begins from this bridge's saved replica, with the bridge as the only voter. No request
that it acknowledged is lost, since it saves first. The epoch is provisional while others may be
running without it (:mod:`ftweb.app.machine.lineage`). Besides the cases above, one begins:

1. At once, when resignations prove that the old one is over (:mod:`ftweb.rejoin.resignation`) and
   the voters that are left do not answer. Those that do are asked to resign if that completes the
   proof. The same happens when three voters must shrink to one: two would survive no loss.
2. To *overrule* a leader that has sent a forged request or a disputed result. The tabs' claims for
   that epoch are ignored from then on. They follow the bridge, and their signed requests are
   replayed (:mod:`ftweb.rejoin.recall`).
3. To upgrade a history of an older version of the app, which this bridge has joined.
4. To replace false results, when a presenter says so (:mod:`ftweb.audit`).

Of several linked bridges only one begins, and the others join it.

A site's bridge (:mod:`ftweb.raft.site`) waits for its majority however long that takes. It begins
an epoch only on a presenter's word, to overrule a leader, or for a bridge that a presenter has let
go on and that now wants to join it. It follows no tab, and a join that fails leaves it as it was.
A bridge that was stopped before its group had become a site waits in the same way, until most of
those bridges are linked. The one with the longest log then begins an epoch.
"""

from __future__ import annotations

import asyncio
import logging
import math
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from typing import Final, Protocol

import msgspec

from ftweb.alarm import Alarm
from ftweb.app import Effect, Replied, Sent
from ftweb.app.host.provenance import ProofVerifier
from ftweb.app.machine.lineage import Replayable
from ftweb.epochs import Summary, common_ancestor
from ftweb.errors import FtwebError, StorageError
from ftweb.limits import (
    ARRIVE_SECONDS,
    LATE_SECONDS,
    LISTEN_LONGER_SECONDS,
    LISTEN_SECONDS,
    QUORUM_LOSS_SECONDS,
    SETTLE_SECONDS,
)
from ftweb.protocol import frames
from ftweb.rejoin import resignation
from ftweb.rejoin.departures import Departures
from ftweb.rejoin.genesis import unsent_messages
from ftweb.rejoin.history import ReplicaHistory
from ftweb.rejoin.recall import RecallSource, RequestRecovery
from ftweb.rejoin.replay import Replay
from ftweb.rejoin.restart import Startup, resume_node
from ftweb.rejoin.set_aside import Conflict, OwnWork
from ftweb.rejoin.survivor import (
    Verdict,
    choose_goal,
    is_awaited,
    is_behind,
    is_contained,
    is_plausible,
    is_taken_back,
    judge,
    own_work,
    should_begin_epoch,
)
from ftweb.replica.replica import Replica
from ftweb.replica.storage import Saved

_log = logging.getLogger(__name__)

REVIEW_SECONDS: Final = 0.1
"""How often a phase that waits is reviewed, if no event comes sooner."""

FIRM_SECONDS: Final = 2.0
"""How long requests wait for a new epoch to become firm, if the app wants final replies. Nodes that
can be reached report within a few round trips."""

WITHHOLD_SECONDS: Final = 10.0
"""How long newcomers may have to wait for the state while recalled requests are replayed. Without a
limit, one phone could keep them out by recalling its own requests without end."""

OVERRULED: Final = 8
"""How many claims a bridge answers in one epoch. Any phone can make them up, and each answer goes
to all pages. Other tabs follow the bridge after a few seconds."""

WATCH_SECONDS: Final = 1.0
"""How often a running bridge checks whether it has waited long enough for missing nodes, and
whether it has new work to report to other epochs."""


@dataclass(frozen=True, slots=True)
class Listening:
    """The bridge has restarted, and looks for a group that went on without it."""

    since: float


@dataclass(frozen=True, slots=True)
class Running:
    """The bridge waits for nothing, and has nothing left to replay."""


@dataclass(frozen=True, slots=True)
class NoQuorum:
    """The bridge's epoch has no leader that reaches a majority of the voters."""

    since: float


@dataclass(frozen=True, slots=True)
class Joining:
    """A new replica is catching up with the history ``goal``, which survives this bridge's."""

    goal: Summary
    claimed: bool
    """Only a tab has reported that history, and no bridge."""
    since: float
    seen: float
    """When the goal was last reachable."""
    copies: bool = False
    """The old replica has yet to be copied."""
    aside: OwnWork | None = None
    """The old replica's work, if it must be set aside because no journal has all of it."""
    replays: bool = True
    """The old replica's requests are to be replayed."""
    resumes: bool = False
    """If the join fails, the old replica goes on in its epoch."""


@dataclass(frozen=True, slots=True)
class Replaying:
    """The bridge is running the requests in its backlog again."""


type Phase = Listening | Running | NoQuorum | Joining | Replaying


class VoterView(Protocol):
    """What the state machine asks about the nodes (:class:`ftweb.relay.reach.Reach`)."""

    def host(self) -> str | None: ...
    def has_quorum(self) -> bool: ...
    def tabs_reach_majority(self) -> bool: ...
    def majority_is_silent(self, now: float) -> bool: ...
    def list_answering_voters(self) -> list[str]: ...
    def awake_devices(self) -> int: ...
    def describe_voters(self) -> str: ...
    def ask_to_resign(self, node_id: str, request: frames.Resign) -> None: ...


class EpochRelay(Protocol):
    """What a bridge's relay does for the state machine."""

    @property
    def reach(self) -> VoterView: ...

    @property
    def departures(self) -> Departures: ...

    def others(self) -> Sequence[frames.LinkState]:
        """Return the reports of the other reachable bridges, nearest first."""

    def claims(self) -> Sequence[Summary]:
        """Return the histories that connected tabs claim to lead."""

    def forget_claims(self) -> None:
        """Ignore the present claims from now on. A leader notices late that its quorum is gone."""

    def replay(self, forward: frames.Forward) -> None:
        """Send a request to the present host."""

    def announce_history(self) -> None:
        """Send this bridge's updated state to the others."""

    def replace_nodes(self, *, only_later: bool = False) -> None:
        """Make tabs in other epochs start new nodes, or only those that cannot follow."""

    def flush_held(self, messages: Sequence[Sent] = ()) -> None:
        """Forward the requests that were held back, and send these messages."""

    def withhold_state(self, behind: bool) -> None:
        """Set whether the replica's state is known to lack acknowledged requests."""

    def on_conflicts_changed(self) -> None:
        """Tell the presenters of :attr:`EpochLife.conflicts`."""


class EpochLife:
    """Moves one bridge from epoch to epoch, from the call of :meth:`start` on.

    Args:
        bridge: this bridge's own id.
        startup: from :func:`ftweb.rejoin.restart.prepare_startup`.
        verifier: checks who has sent the requests.
        loop: the clock and the timer.
        continues: the app wants to continue without a quorum.
    """

    def __init__(
        self,
        *,
        bridge: str,
        startup: Startup,
        replica: Replica,
        relay: EpochRelay,
        verifier: ProofVerifier,
        loop: asyncio.AbstractEventLoop,
        continues: bool,
    ) -> None:
        self._bridge = bridge
        self._storage = startup.storage
        self._records = startup.records
        self._relay = relay
        self._replica = replica
        self._loop = loop
        self._continues = continues
        self._is_newcomer = startup.is_newcomer
        self._founders = startup.founders
        self.replay = Replay(self._storage.durable, replica, verifier, startup.keeper)
        self._keeper = startup.keeper
        self._history = ReplicaHistory(replica, bridge)
        self.conflicts: list[Conflict] = []
        """The other bridges' histories that stay apart from this one until a person decides."""
        self._decision = (0, 0)
        """A person's choice: an epoch of the history to keep, and one of that to set aside."""
        self._announced_work: tuple[object, int] = (None, 0)
        """The work that bridges in other epochs were last told of, and what was overdue then."""
        self.recovery = RequestRecovery(replica, startup.records)
        self.phase: Phase = Listening(loop.time()) if startup.listens else Running()
        self._distrusted_epochs: set[int] = set()
        """The epochs whose leaders this bridge does not believe."""
        self.overruled: list[int] = []
        """The epochs that tabs have claimed, and that give way to this bridge's."""
        self._forced_epoch = 0
        """The epoch in which a presenter has ended the wait."""
        self._ignores_claims = False
        """A tab's claim led nowhere, so further claims are ignored."""
        self._firm_by: float | None = None
        """Until when requests wait for the epoch to become firm; None if they do not."""
        self._withhold_until = math.inf
        self._announced_status = (False, False)
        """Whether there is a quorum and a replay, as the other bridges know it."""
        self._alarm = Alarm(loop, self._review)
        if startup.before is not None:
            earlier = [one for one in self._records.own_nodes() if one != startup.node_id]
            relay.departures.record_earlier_nodes(earlier, startup.before)

    def start(self) -> None:
        """Schedule the first review."""
        if not self.replay.backlog:
            self._keeper.release_database()  # the bridge may have stopped just before that
        self._set_phase(self.phase)
        self.review_soon()

    def close(self) -> None:
        """Stop the timer."""
        self._alarm.cancel()

    # --- what the relay asks ------------------------------------------------------------------

    @property
    def saves(self) -> bool:
        """Whether the replica is saved to disk. During a join it is only in memory."""
        return type(self.phase) is not Joining

    @property
    def is_site(self) -> bool:
        """Whether this bridge is one of a site's machines (:mod:`ftweb.raft.site`)."""
        return self._replica.node.configuration.site and not self._continues

    @property
    def machines(self) -> int:
        """Of how many machines this bridge needs a majority; 0 if it is not a site's."""
        if self.is_site:
            return len(self._replica.node.configuration.voters)
        return len(self._founders) if self._awaits_founders else 0

    @property
    def is_durable(self) -> bool:
        """Whether this bridge can be a site's voter."""
        # After a restart the log is not applied yet, so the list of bridges may be an old one.
        machine = self._replica.machine
        are_enough = len(machine.lineage.bridges) >= machine.site_machines
        are_enough |= self.is_site and isinstance(self.phase, Listening)
        return are_enough and self.saves and not self._continues

    @property
    def is_catching_up(self) -> bool:
        """Whether this bridge lacks a quorum only because it has yet to catch up with others."""
        epoch, histories = self._replica.epoch, self._bridge_histories()
        is_behind_others = any(one.quorum and epoch in (0, one.epoch) for one in histories)
        is_waiting = not self._relay.reach.has_quorum()
        is_meeting = isinstance(self.phase, Joining) or self._have_founders_met()
        return is_waiting and (is_behind_others or is_meeting)

    @property
    def cannot_upgrade(self) -> bool:
        """Whether this bridge has given up bringing the data to its version of the app."""
        return self._records.has_failed_upgrade()

    @property
    def lacks_upgrade(self) -> bool:
        """Whether the data has yet to be brought to this bridge's version of the app."""
        return self.cannot_upgrade or self._records.is_outdated(self._replica.machine)

    @property
    def replaying(self) -> bool:
        """Whether this bridge is joining an epoch or has requests left to replay."""
        return isinstance(self.phase, Joining) or bool(self.replay.backlog)

    def must_wait(self, client_id: str) -> bool:
        """Whether a client's new requests have to wait, for the epoch or for its older requests."""
        if self._firm_by is not None and self._replica.machine.lineage.provisional:
            return True
        return type(self.phase) is Joining or self.replay.backlog.has_client(client_id)

    def summary(self) -> Summary:
        """Summarize this bridge's present history. The epoch is 0 while it has none to offer."""
        has_history = isinstance(self.phase, Listening) or self._replica.machine.guid
        if isinstance(self.phase, Joining) or not has_history:
            return Summary(bridge=self._bridge, epoch=0)
        return self._history.summary(quorum=self._has_quorum(), site=self.is_site)

    # --- events -------------------------------------------------------------------------------

    def review_soon(self) -> None:
        """Schedule a review after a change in the other bridges, the nodes or the replica.

        A review may restart the replica, so it must not run during the replica's turn.
        """
        self._review_within(0.0)

    def on_applied(self, effects: Sequence[Effect]) -> None:
        """Tell the replay of the effects of an entry that the replica has applied."""
        if self.replaying:
            self.replay.on_applied(effects)
            if Replied in map(type, effects):
                self.review_soon()

    def on_recalled(self, connection: RecallSource, frame: frames.Recalled) -> None:
        """Queue the requests that a tab recalls.

        Raises:
            FrameError: they are malformed or too many.
        """
        if (items := self.recovery.read(connection, frame)) is not None:
            self.recovery.finish(connection, frame, saved=self._queue_requests(connection, items))

    def on_kept(self, connection: RecallSource, frame: frames.Kept) -> None:
        """Queue requests that a browser had stored. It gets a receipt once they are on disk.

        Raises:
            FrameError: they are malformed or too many.
        """
        has_replica = self.saves and self._replica.node.last_index > 0
        if has_replica and self._queue_requests(
            connection, self.recovery.read_stored_requests(frame)
        ):
            connection.send(frames.Pong(n=0, receipt=frame.receipt))

    def _queue_requests(self, connection: RecallSource, items: Sequence[Replayable]) -> bool:
        """Add a tab's requests to the backlog. Return whether they were saved."""
        if not self.replaying:
            self._withhold_until = self._loop.time() + WITHHOLD_SECONDS
        caught_up = not isinstance(self.phase, Joining)
        saved = self.replay.add_recalled(connection, items, caught_up=caught_up)
        self._set_phase(self.phase)
        self.review_soon()
        return saved

    def overrule(self) -> None:
        """Leave the present epoch, whose leader cannot be believed."""
        self._distrusted_epochs.add(self._replica.epoch)
        self.review_soon()

    def begin_revised_epoch(self, revise: Callable[[Saved], Saved]) -> None:
        """Overrule the present epoch at once, and begin the next with what ``revise`` returns.

        Raises:
            FtwebError: it cannot be saved.
        """
        self._distrusted_epochs.add(self._replica.epoch)
        self._set_phase(self._begin_epoch(hold=True, revise=revise))
        self.review_soon()

    def stop_waiting(self) -> None:
        """Continue without the voters that cannot be reached, because a presenter says so."""
        if not (self._relay.reach.has_quorum() or self.is_catching_up):
            self._forced_epoch = self._replica.epoch
            self.review_soon()

    def decide(self, *, keep: int, drop: int) -> None:
        """Record a person's choice between two histories, each named by one of its epochs."""
        self._decision = keep, drop
        self.review_soon()

    # --- transitions --------------------------------------------------------------------------

    def _review_within(self, seconds: float) -> None:
        self._alarm.set_by(self._loop.time() + seconds)

    def _review(self) -> None:
        """Move to the next phase if one is due, and schedule the next review."""
        if self._replica.status.failed:
            return
        now = self._loop.time()
        if now - self._alarm.due > LATE_SECONDS and not isinstance(self.phase, Running | Replaying):
            # This process has stalled, so the others' frames are still unread.
            self.phase = replace(self.phase, since=now)
        try:
            self._set_phase(self._advance_phase(self.phase, now))
        except FtwebError as error:
            _log.error("Could not change the epoch: %s", error)
            if self.cannot_upgrade:
                self._relay.announce_history()  # the others have paused for the upgrade
            self._alarm.set(QUORUM_LOSS_SECONDS)
            return
        if not isinstance(self.phase, Running) or self._firm_by is not None:
            self._review_within(REVIEW_SECONDS)

    def _watch_rivals(self, mine: Summary) -> None:
        """Announce this bridge's new work to other epochs, and update :attr:`conflicts`.

        Time and work can change a verdict without any event, so this also schedules a review.
        """
        rivals = [other for other in self._bridge_histories() if other.epoch not in (0, mine.epoch)]
        report = (mine.work, mine.since) if rivals else None
        before, self._announced_work = self._announced_work, (report, self._replica.overdue())
        if before != self._announced_work and any(self._announced_work):
            self._relay.announce_history()
        if rivals or self._replica.machine.lineage.provisional:
            self._review_within(WATCH_SECONDS)
        apart = [other for other in rivals if judge(mine, other) is Verdict.APART]
        for other in (*apart, *(one for one in rivals if is_taken_back(one, by=mine))):
            self.recovery.ignore(_list_own_epochs(other, mine))
        conflicts = [
            Conflict(
                bridge=other.bridge,
                epoch=other.epoch,
                mine=own_work(mine, other),
                theirs=own_work(other, mine),
            )
            for other in apart
        ]
        if conflicts != self.conflicts:
            self.conflicts = conflicts
            self._relay.on_conflicts_changed()

    def _advance_phase(self, phase: Phase, now: float) -> Phase:
        """Take the step that is due, and return the phase that follows. Earlier checks win."""
        if self._firm_by is not None and not isinstance(phase, Joining):
            self._review_hold(self._firm_by, now)
        if isinstance(phase, Joining):
            return self._continue_join(phase, now)
        mine = self.summary()
        if not mine.epoch:
            return Running()  # a newcomer joins the first leader that contacts it
        if mine.epoch in self._distrusted_epochs:
            self._replica.turn()  # it takes the entries that came before the refused one
            return self._begin_epoch(hold=True)
        others = self._credible_histories(mine)
        self._watch_rivals(mine)
        if (goal := choose_goal(mine, others) or self._find_chosen_history(mine)) is not None:
            return self._start_join(mine, goal, now)
        if self._must_upgrade():
            return self._begin_epoch()
        if (resigned := self._gather_resignations(mine, others)) is not None:
            _log.info("Enough voters have resigned; continuing in a new epoch.")
            return self._begin_epoch(resigned, hold=True)
        if self._should_give_up_on_voters(phase, mine, others, now):
            return self._begin_epoch()
        self._continue_replay(now)
        self._answer_claims(mine, others)
        if isinstance(phase, Listening) and not (mine.quorum and self._replica.node.is_current):
            return phase
        if not mine.quorum:
            return phase if isinstance(phase, NoQuorum) else NoQuorum(now)
        self._forced_epoch, self._is_newcomer = 0, False
        return Replaying() if self.replay.backlog else Running()

    def _must_upgrade(self) -> bool:
        """Whether to begin an epoch with upgraded data. A site is upgraded in its log instead."""
        machine = self._replica.machine
        is_free = not (self.is_site or self._awaits_founders)
        return bool(machine.guid) and is_free and self._records.is_outdated(machine)

    def _set_phase(self, phase: Phase) -> None:
        """Set the phase, and tell the relay and the other bridges what follows from it."""
        self.phase = phase
        if isinstance(phase, Joining) or not self.replaying:
            self._withhold_until = math.inf
        replays = self.replaying and self._loop.time() < self._withhold_until
        has_old_shape = self.is_site and self._records.has_older_state(self._replica.machine)
        self._relay.withhold_state(isinstance(phase, Listening) or replays or has_old_shape)
        before, self._announced_status = (
            self._announced_status,
            (self._has_quorum(), self.replaying),
        )
        if before != self._announced_status:
            self._relay.announce_history()  # others may be waiting for this change
        if before[1] and not self.replaying:
            self._relay.flush_held()

    def _has_quorum(self) -> bool:
        """Whether a majority is reachable and has a leader. Reachability alone is not enough: a
        bridge that missed membership changes may be counting former voters."""
        return self._relay.reach.has_quorum() and self._replica.status.quorum

    def _bridge_histories(self) -> list[Summary]:
        """Return the histories of the other bridges."""
        return [other.history for other in self._relay.others() if other.history is not None]

    def _credible_histories(self, mine: Summary) -> list[Summary]:
        """Return the histories of other bridges, and the tabs' claims that can be believed."""
        claims = [
            claim
            for claim in (() if self._ignores_claims or self.is_site else self._relay.claims())
            if is_plausible(claim, mine)
            and (
                claim.epoch == mine.epoch
                or common_ancestor(mine, claim) not in self._distrusted_epochs
            )
        ]
        return [*self._bridge_histories(), *claims]

    def _answer_claims(self, mine: Summary, believed: list[Summary]) -> None:
        """Announce which claims are overruled, so that their tabs stop waiting for this bridge."""
        overruled = {
            claim.epoch
            for claim in (self._relay.claims() if mine.quorum else ())
            if claim not in believed or judge(mine, claim) is Verdict.STAY
        }
        room = OVERRULED - len(self.overruled)
        if new := sorted(overruled - {mine.epoch, *self.overruled})[:room]:
            self.overruled = [*self.overruled, *new]
            self._relay.announce_history()

    def _continue_replay(self, now: float) -> None:
        if self.replay.backlog:
            for forward in self.replay.advance(self._relay.reach.host(), now):
                self._relay.replay(forward)

    def _review_hold(self, deadline: float, now: float) -> None:
        """Release the held requests once the epoch is firm, or the deadline has passed."""
        if now >= deadline or not self._replica.machine.lineage.provisional:
            self._firm_by = None
            self._relay.flush_held()

    # --- beginning an epoch -------------------------------------------------------------------

    @property
    def _waits_for_good(self) -> bool:
        return self.is_site or self._is_newcomer or self._awaits_founders

    @property
    def _awaits_founders(self) -> bool:
        return bool(self._founders) and isinstance(self.phase, Listening) and not self.is_site

    def _have_founders_met(self) -> bool:
        """Whether this bridge has waited for most of a site's founders, and they are linked."""
        linked = {self._bridge, *(one.bridge for one in self._bridge_histories() if one.epoch)}
        return self._awaits_founders and 2 * len(linked & self._founders) > len(self._founders)

    def _gather_resignations(
        self, mine: Summary, others: list[Summary]
    ) -> list[frames.FinalPosition] | None:
        """Return the resignations that let an epoch begin now, or None if they are too few.

        Asks the remaining voters to resign if that would complete the proof.
        """
        reach, own = self._relay.reach, self._replica.position()
        resigned = self._relay.departures.list_resignations(own.epoch)
        if self._waits_for_good or not any(left.node in own.voters for left in resigned):
            return None
        is_led = any(one.epoch == mine.epoch and one.quorum for one in others)
        if is_led and isinstance(self.phase, Listening):
            return None  # the tabs have gone on, and their leader is about to send its entries
        present = reach.list_answering_voters()
        if 2 * len(present) > len(own.voters):
            shrinks = len(own.voters) == 3 and reach.awake_devices() < 2
            alone = self._replica.machine.lineage.bridges == [self._bridge]
            return resignation.find_proof(own, resigned) if shrinks and alone else None
        known = {self._bridge, *(other.bridge for other in self._bridge_histories())}
        firm = known.issuperset(self._replica.machine.lineage.bridges)
        if not (firm or self._continues) or not self._should_begin_epoch(mine, others):
            return None
        proof = resignation.find_proof(own, resigned)
        if proof is None and resignation.would_prove(own, resigned, present):
            request = resignation.build_request(own, resigned, present)
            for node_id in present:
                reach.ask_to_resign(node_id, request)
            self._review_within(REVIEW_SECONDS)
        return proof

    def _should_give_up_on_voters(
        self, phase: Phase, mine: Summary, others: list[Summary], now: float
    ) -> bool:
        """Whether to begin an epoch although the voters may be continuing elsewhere."""
        reach = self._relay.reach
        if mine.quorum:
            return False
        if self._waits_for_good and mine.epoch != self._forced_epoch:
            since = phase.since if isinstance(phase, Listening | NoQuorum) else now
            is_due = now - since >= QUORUM_LOSS_SECONDS and not reach.has_quorum()
            is_wanted = is_awaited(mine, self._bridge_histories()) or self._have_founders_met()
            return is_due and is_wanted and self._should_begin_epoch(mine, others)
        if isinstance(phase, Listening):
            waits_longer = reach.tabs_reach_majority() or is_behind(mine, self._bridge_histories())
            patience = LISTEN_LONGER_SECONDS if waits_longer else LISTEN_SECONDS
            late = now - phase.since >= patience and not self._replica.status.quorum
            # Tabs that have begun an epoch which does not survive will never make it a member.
            stays = (Verdict.STAY, Verdict.APART)
            has_rival = any(judge(mine, one) in stays and one.quorum for one in others)
            has_rival &= not any(one.epoch == mine.epoch and one.quorum for one in others)
            return late or has_rival or mine.epoch == self._forced_epoch
        if mine.epoch != self._forced_epoch:
            leaderless = isinstance(phase, NoQuorum) and now - phase.since >= QUORUM_LOSS_SECONDS
            if not (leaderless or reach.majority_is_silent(now)):
                return False
            if not (self._continues or is_awaited(mine, self._bridge_histories())):
                return False
            if not self._should_begin_epoch(mine, others):
                return False
        _log.warning(
            "Most voters have gone; continuing without them, in a new epoch. %s",
            reach.describe_voters(),
        )
        return True

    def _should_begin_epoch(self, mine: Summary, others: list[Summary]) -> bool:
        """Whether this bridge should begin the epoch, rather than another bridge or group.

        A member that still claims to lead with a quorum does not count: it notices the loss later
        than this bridge.
        """
        members = self._replica.status.members
        rivals = [one for one in others if one.bridge not in members or one.epoch != mine.epoch]
        return should_begin_epoch(msgspec.structs.replace(mine, quorum=False), rivals)

    def _begin_epoch(
        self,
        left: Sequence[frames.FinalPosition] | None = None,
        *,
        hold: bool = False,
        revise: Callable[[Saved], Saved] = lambda first: first,
    ) -> Phase:
        """Begin an epoch from the saved replica.

        Args:
            left: the nodes that have left; by default all that are known.
            hold: the epoch should become firm at once, so requests may wait for that.
            revise: changes the epoch's start before it is saved.
        """
        replica, restarted = self._replica, isinstance(self.phase, Listening | Joining)
        node_id = self._records.new_node_id() if restarted else replica.node_id
        epoch, departed = replica.epoch, self._relay.departures.list_reports(self._relay.others())
        earlier = [one for one in departed if left is None or one.epoch != epoch]
        first = self._records.build_next_epoch(
            node_id, [*earlier, *(left or ())], running=not restarted
        )
        messages = [] if restarted else unsent_messages(replica)
        if hold and not self._continues and not replica.machine.lineage.provisional:
            self._firm_by = self._loop.time() + FIRM_SECONDS
        self.phase, self.overruled = Running(), sorted(self._distrusted_epochs & {epoch})
        replica.begin(revise(first), node_id=node_id)
        if not restarted:
            self._relay.forget_claims()
        self._relay.flush_held(messages)
        return NoQuorum(self._loop.time())  # until it has elected itself, in its next turn

    # --- joining another epoch ----------------------------------------------------------------

    def _find_chosen_history(self, mine: Summary) -> Summary | None:
        """Return the history that a person has chosen over this one, once it can be joined."""
        keep, drop = self._decision
        chosen = (
            other for other in self._bridge_histories() if keep in other.path and other.quorum
        )
        apart = (other for other in chosen if judge(mine, other) is Verdict.APART)
        return next(apart, None) if drop in mine.path else None

    def _start_join(self, mine: Summary, goal: Summary, now: float) -> Joining:
        """Start a new replica in the other epoch, and queue this epoch's requests for replay.

        The replica gets a new node id, since the old node has voted elsewhere.
        """
        verdict, work = judge(mine, goal), own_work(mine, goal)
        is_recent = abs(self._replica.clock.wall() - work.last) <= 1000 * SETTLE_SECONDS
        is_recent &= not (is_restore := is_taken_back(mine, by=goal))
        phase = Joining(
            goal,
            claimed=goal not in self._bridge_histories(),
            since=now,
            seen=now,
            copies=not is_contained(mine, goal),
            aside=None if verdict is Verdict.JOIN else work,
            replays=(verdict is Verdict.JOIN and not is_restore)
            or (verdict is Verdict.ASIDE and is_recent),
            resumes=self._waits_for_good,
        )
        node_id, backlog = self._records.new_node_id(), self.replay.backlog
        if verdict is Verdict.APART or is_restore:
            self.recovery.ignore(_list_own_epochs(mine, goal))
        self.recovery.stop_ignoring(goal.epoch)
        if phase.replays:
            logged = self._history.list_requests_since_split(goal) if phase.aside else []
            self.replay.add_own(self._history.journal() or logged, shared_until=work.after)
        _log.info("Joining the epoch of %s; %d requests to replay.", goal.bridge, len(backlog))
        self.replay.start_over()
        self._distrusted_epochs.discard(goal.epoch)  # another bridge vouches for it
        self.overruled = []
        self._set_phase(phase)
        self._storage.begin_switch()
        self._replica.begin(Saved(epoch=goal.epoch), node_id=node_id)
        if goal.epoch <= mine.epoch:
            self._relay.replace_nodes()
        self._relay.announce_history()
        return phase

    def _continue_join(self, phase: Joining, now: float) -> Phase:
        """Finish the join if the new replica has caught up, or abort it if it cannot."""
        replica, goal = self._replica, phase.goal
        if goal.epoch in self._distrusted_epochs:
            return self._abort_join(phase)
        if replica.machine.guid and replica.epoch == goal.epoch and replica.node.is_current:
            if phase.claimed and self.replay.has_forgery(replica.machine.lineage.journal):
                return self._abort_join(phase)  # it came in a snapshot, past the relay's check
            return self._finish_join(phase, now)
        if any(other.epoch == goal.epoch for other in self._credible_histories(self.summary())):
            phase = replace(phase, seen=now)
        patience = ARRIVE_SECONDS * (1 if phase.claimed else 4)
        if now - phase.since > patience or now - phase.seen > ARRIVE_SECONDS:
            return self._abort_join(phase)
        return phase

    def _finish_join(self, phase: Joining, now: float) -> Phase:
        """Copy or set aside the old replica, then replace it on disk with the new one."""
        try:
            if phase.copies and phase.aside is not None:
                self._keeper.set_aside(phase.aside, replayed=phase.replays)
            elif phase.copies:
                self._keeper.back_up_replica()
                if self.replay.backlog and self._replica.machine.disk.prepared_for:
                    self._keeper.hold_database()
            phase = replace(phase, copies=False)
            self._storage.commit_switch(self.replay.as_json())
        except StorageError as error:
            _log.error("%s", error.message)
            return phase  # the old replica stays until a later attempt succeeds
        if not (
            self._continues or self.replay.backlog or self._replica.machine.lineage.open_epochs
        ):
            self._firm_by = now + FIRM_SECONDS
        self.phase, self._decision = Replaying(), (0, 0)
        if self._must_upgrade():
            return self._begin_epoch()  # at once, so that no page is sent the old shape
        self._relay.announce_history()
        self.review_soon()
        return self.phase

    def _abort_join(self, phase: Joining) -> Phase:
        """Discard the new replica, and resume the old one or begin an epoch from it.

        Tabs that continued without this bridge follow it after a while, and hand in what they have.
        """
        _log.warning("The others cannot be joined; this bridge keeps its own data.")
        self._storage.abort_switch()
        self._ignores_claims |= phase.claimed
        self.replay.reload()  # the restored machine has the requests of its own journal
        following = self._resume_epoch() if phase.resumes else self._begin_epoch()
        # Tabs that went on by themselves have the only logs, and keep them if they follow.
        self._relay.replace_nodes(only_later=phase.claimed)
        self._relay.announce_history()
        return following

    def _resume_epoch(self) -> Phase:
        """Go on from the saved replica, as after a restart."""
        saved = self._storage.load()
        assert saved is not None
        node_id = resume_node(self._storage.durable, saved, self._records)
        self.phase = Listening(self._loop.time())
        self._replica.begin(self._storage.load() or saved, node_id=node_id)
        return self.phase


def _list_own_epochs(one: Summary, other: Summary) -> list[int]:
    """Return the epochs in which ``one`` may have entries that the other lacks."""
    ancestor = common_ancestor(one, other)
    return [epoch for epoch in one.path if epoch >= ancestor and epoch != other.epoch]
