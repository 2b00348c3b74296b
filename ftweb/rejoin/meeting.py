"""Moves a bridge from its own epoch to another one that it has met.

Bridges that were apart may each have begun an epoch. When they can reach one another again, each
decides by itself what to do (:func:`ftweb.epochs.judge`), without any agreement. The same applies
to tabs that continued without a bridge: their host looks for a bridge and tells it about their
history. A bridge whose epoch does not survive takes these steps:

1. *Leave.* It joins the other epoch with a new replica and a new node id, since the old node had
   voted elsewhere. The new replica is kept in memory, and the old one stays on disk
   (:class:`ftweb.replica.storage.Switching`). Tabs whose nodes cannot follow start new ones. Nobody
   needs to end the old epoch: any bridge that stays in it has its own journal, with everything that
   it acknowledges.
2. *Arrive.* Once the new replica has caught up with the other bridge, one transaction replaces the
   old replica with the new one and the old epoch's journal. After a crash before this, the bridge
   has never left; after a later crash, the journal is still there. If the other epoch cannot be
   reached for ARRIVE_SECONDS, or does not accept the bridge, it returns to its own epoch. If a
   tab's claim led it there, it ignores such claims from then on. Tabs that continued without it
   follow it after a while, and hand in what they have (:mod:`ftweb.rejoin.recall`).
3. *Replay.* The requests in the journal go to the host in order, REPLAY_WINDOW at a time, with
   their clients' ids and serials. A request is done when the bridge's replica has its result and,
   if the result has changed, the client's new answer has been released. New requests of the same
   clients wait meanwhile, so that an old vote does not replace a newer one. Only requests with a
   valid proof are replayed (:mod:`ftweb.app.asked`).
4. *Done.* The bridge reports that it has finished, and the leader counts it as heard. Once all
   bridges have been heard, the epoch is firm.

A replay survives restarts and further meetings: the bridge takes the rest of it along. This module
uses no sockets. The relay passes it events, and the loop gives it the time.
"""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Callable, Sequence
from itertools import islice, takewhile
from typing import Protocol

import msgspec

from ftweb.app import Effect, Outcome, Replied, payload
from ftweb.app.asked import Verifier, who_asked
from ftweb.app.lineage import Replayable
from ftweb.epochs import Summary, Verdict, begins, is_awaited, judge, may_be
from ftweb.errors import FtwebError, LimitError, StorageError
from ftweb.limits import (
    ARRIVE_SECONDS,
    COMMAND_BYTES,
    PENDING_CHARS,
    REPLAY_SECONDS,
    REPLAY_WINDOW,
)
from ftweb.protocol import codec, frames
from ftweb.raft.types import NodeId
from ftweb.rejoin.backlog import Backlog
from ftweb.rejoin.recall import Connection
from ftweb.replica.replica import Replica
from ftweb.replica.storage import Saved, Switching

_log = logging.getLogger(__name__)

_LEAVES = (Verdict.JOIN, Verdict.ASIDE)

type _Key = tuple[str, int]
"""Client id and serial."""


class Relaying(Protocol):
    """What the relay does for a meeting (:class:`ftweb.relay.relay.Relay`)."""

    def histories(self) -> Sequence[Summary]:
        """The histories of the other reachable bridges, nearest first."""

    def claims(self) -> Sequence[Summary]:
        """The histories claimed by connected tabs that lead."""

    def has_quorum(self) -> bool:
        """Whether a majority of the voters is reachable."""

    def host_id(self) -> str | None:
        """The host's node id, if it is reachable."""

    def replay(self, forward: frames.Forward) -> bool:
        """Send a request to the present host; False if there is none."""

    def tell(self) -> None:
        """Send this bridge's updated state to the others."""

    def replace_nodes(self) -> None:
        """Make tabs start new nodes, unless theirs are already in this epoch."""

    def release(self) -> None:
        """Forward the requests that were held back."""


def summary_of(replica: Replica, *, bridge: str, quorum: bool) -> Summary:
    """Summarize a replica's history. ``bridge`` is the reporting bridge, or a tab's node."""
    node, lineage = replica.node, replica.machine.lineage
    return Summary(
        bridge=bridge,
        epoch=replica.epoch,
        lineage=list(lineage.forks),
        since=lineage.since,
        term=node.last_term,
        index=node.last_index,
        applied=node.applied_index,
        quorum=quorum,
    )


class NoMeeting:
    """The no-op meeting of a tab's relay, which never switches epochs on its own."""

    replaying = False

    def start(self, relay: Relaying) -> None: ...

    def notice(self) -> None: ...

    def applied(self, effects: Sequence[Effect]) -> None: ...

    def holds(self, client_id: str) -> bool:
        return False

    def recalled(self, connection: Connection, items: Sequence[Replayable]) -> bool:
        return False

    def summary(self) -> None:
        return None


class Meeting:
    """Carries out the steps above, once a relay has called :meth:`start`.

    Args:
        bridge: this bridge's own id.
        storage: the replica's storage.
        replica: this bridge's replica.
        verifier: checks who has sent the requests.
        loop: runs the timer.
        begin: begins a new epoch from what was saved, with a new node id.
        new_node_id: returns a fresh node id.
        keep_aside: backs up saved data that cannot be merged.
        on_quorum: called whenever the quorum may have been gained or lost.
        continues: the app wants to continue without a quorum.
    """

    _relay: Relaying

    def __init__(
        self,
        *,
        bridge: str,
        storage: Switching,
        replica: Replica,
        verifier: Verifier,
        loop: asyncio.AbstractEventLoop,
        begin: Callable[[], None],
        new_node_id: Callable[[], NodeId],
        keep_aside: Callable[[], object] = lambda: None,
        on_quorum: Callable[[bool], None] = lambda there: None,
        continues: bool = False,
    ) -> None:
        self._bridge = bridge
        self._storage = storage
        self._replica = replica
        self._verifier = verifier
        self._loop = loop
        self._begin = begin
        self._new_node_id = new_node_id
        self._keep_aside = keep_aside
        self._on_quorum = on_quorum
        self._continues = continues
        self._goal: Summary | None = None
        """The history that this bridge is joining (between rules 1 and 2)."""
        self._on_claim = False
        """The goal comes from a tab's claim."""
        self._misled = False
        """A tab's claim led nowhere, so further claims are ignored (rule 2)."""
        self._left_at = 0.0
        self._missed_since: float | None = None
        self._told_quorum = False
        self._pending = Backlog(storage.durable.replays())
        self._sent: dict[_Key, tuple[str, float]] = {}
        self._released: set[_Key] = set()
        """Requests whose outcome has been released."""
        self._timer: asyncio.TimerHandle | None = None
        self._timer_at = 0.0

    def start(self, relay: Relaying) -> None:
        """Attach the relay and schedule the first check."""
        self._relay = relay
        self.notice()

    def close(self) -> None:
        """Stop the timer."""
        if self._timer is not None:
            self._timer.cancel()

    # --- status -------------------------------------------------------------------------------

    @property
    def replaying(self) -> bool:
        """Whether this bridge is switching epochs or has requests left to replay."""
        return self._goal is not None or bool(self._pending)

    @property
    def pending(self) -> int:
        """How many requests are still to be replayed."""
        return len(self._pending)

    def holds(self, client_id: str) -> bool:
        """Whether a client's new requests have to wait (rule 3)."""
        return self._goal is not None or self._pending.has_some_of(client_id)

    def summary(self) -> Summary:
        """This bridge's history, now."""
        if self._goal is not None or not self._replica.machine.guid:
            return Summary(bridge=self._bridge, epoch=0)
        return summary_of(self._replica, bridge=self._bridge, quorum=self._has_quorum())

    def _has_quorum(self) -> bool:
        """Whether a majority is reachable and has a leader. Reachability alone is not enough: a
        bridge that missed membership changes may be counting former voters."""
        return self._relay.has_quorum() and self._replica.status.quorum

    def may_begin(self) -> bool:
        """Whether this bridge is the one to begin an epoch without the others."""
        mine = self.summary()
        wanted = self._continues or is_awaited(mine, self._relay.histories())
        return self._goal is None and wanted and begins(mine, self._others())

    def _others(self) -> list[Summary]:
        mine = self.summary()
        claims = () if self._misled else self._relay.claims()
        return [*self._relay.histories(), *(told for told in claims if may_be(told, mine))]

    # --- events -------------------------------------------------------------------------------

    def notice(self) -> None:
        """Schedule a check after a change in the other bridges, the host or our replica.

        The check may restart the replica, so it must not run during the replica's turn.
        """
        self._wake(0.0)

    def _consider(self) -> None:
        self._timer = None
        if self._replica.status.failed:
            return
        if self._goal is not None:
            self._under_way(self._goal)
        else:
            self._judge()
        quorum = self._has_quorum()
        self._on_quorum(quorum or self._goal is not None or not self._replica.machine.guid)
        if quorum != self._told_quorum:
            self._told_quorum = quorum
            self._relay.tell()  # others may be waiting for this change
        if self._goal is None and self._pending:
            self._replay()
        if self.replaying:
            self._wake(REPLAY_SECONDS / 2)

    def _wake(self, seconds: float) -> None:
        at = self._loop.time() + seconds
        if self._timer is not None:
            if self._timer_at <= at:
                return
            self._timer.cancel()
        self._timer_at = at
        self._timer = self._loop.call_later(seconds, self._consider)

    def applied(self, effects: Sequence[Effect]) -> None:
        """Called when our replica has applied an entry."""
        if not self.replaying:
            return
        for effect in effects:
            if isinstance(effect, Outcome):
                self._released.add((effect.client_id, effect.serial))
        if self._goal is not None or any(isinstance(effect, Replied) for effect in effects):
            self.notice()

    # --- leaving (rule 1) ---------------------------------------------------------------------

    def _judge(self) -> None:
        mine = self.summary()
        if not mine.epoch:
            return  # a newcomer joins the first leader that contacts it
        goals = [other for other in self._others() if judge(mine, other) in _LEAVES]
        if not goals:
            return
        best = [goal for goal in goals if not any(judge(goal, o) in _LEAVES for o in goals)]
        self._leave(mine, (best or goals)[0])

    def _leave(self, mine: Summary, goal: Summary) -> None:
        lineage = self._replica.machine.lineage
        if judge(mine, goal) is Verdict.ASIDE:
            _log.warning(
                "Others continued without this bridge, and its requests cannot be replayed there,"
                " so its saved data is set aside."
            )
            try:
                self._keep_aside()
            except StorageError as error:
                _log.error("%s This bridge stays apart.", error.message)
                return
        _log.info("Joining the epoch of %s; %d requests to replay.", goal.bridge,
                  len(self._pending) + len(lineage.journal))  # fmt: skip
        self._pending.add(lineage.journal)
        before = self._replica.epoch
        self._goal, self._missed_since = goal, None
        self._left_at = self._loop.time()
        self._on_claim = goal not in self._relay.histories()
        self._sent.clear()
        self._released.clear()
        self._storage.leave()
        self._replica.begin(Saved(epoch=goal.epoch), node_id=self._new_node_id())
        if goal.epoch <= before:
            self._relay.replace_nodes()
        self._relay.tell()

    def recalled(self, connection: Connection, items: Sequence[Replayable]) -> bool:
        """Queue requests that a tab recalls from an earlier epoch.

        A tab can invent clients, so each unknown client counts against its address's allowance of
        new sessions. So does each forged request, since verifying it takes time.

        Returns:
            Whether they were saved. If not, they must be recalled again.
        """
        new = [
            item
            for item in items
            if item not in self._pending and (self._goal is not None or not self._is_settled(item))
        ]
        if not new:
            return True
        if self._pending.weight + sum(item.weight for item in new) > PENDING_CHARS:
            _log.error("The replay backlog is full; the latest recalled requests were dropped.")
            return False
        if not connection.may_open(0):
            _log.warning("One address reports too many new clients: their requests are not run.")
            return False
        proven = [item for item in new if self._replay_frame(item) is not None]
        sessions, pending = self._replica.machine.sessions, self._pending
        clients = {item.client_id for item in proven}
        unknown = [one for one in clients if not (one in sessions or pending.has_some_of(one))]
        connection.may_open(len(unknown) + len(new) - len(proven))
        return not proven or self._remember(proven)

    def _remember(self, items: Sequence[Replayable]) -> bool:
        try:  # save with the old replica, in case we return to it
            self._storage.durable.remember([msgspec.json.encode(item).decode() for item in items])
        except StorageError as error:
            _log.error("%s", error.message)
            return False
        _log.info("Replaying %d requests that tabs remember.", len(items))
        self._pending.add(items)
        self.notice()
        self._relay.tell()
        return True

    # --- arriving (rule 2) --------------------------------------------------------------------

    def _under_way(self, goal: Summary) -> None:
        machine = self._replica.machine
        if (
            machine.guid
            and self._replica.epoch == goal.epoch
            and self._replica.node.applied_index >= goal.applied
        ):
            self._arrive()
            return
        now = self._loop.time()
        if now - self._left_at > ARRIVE_SECONDS * (1 if self._on_claim else 4):
            self._go_back()  # the other epoch has not accepted us
        elif any(other.epoch == goal.epoch for other in self._others()):
            self._missed_since = None
        elif self._missed_since is None:
            self._missed_since = now
        elif now - self._missed_since > ARRIVE_SECONDS:
            self._go_back()

    def _arrive(self) -> None:
        try:
            self._storage.arrive([msgspec.json.encode(item).decode() for item in self._pending])
        except StorageError as error:
            _log.error("%s", error.message)
            return  # the timer retries; the old replica stays until then
        self._goal = None
        self._relay.tell()
        if not self._pending:
            self._relay.release()

    def _go_back(self) -> None:
        _log.warning("The others are gone again; continuing from this bridge's own data.")
        self._storage.give_up()
        self._goal = None
        self._misled |= self._on_claim
        # Drop our own journal from the backlog: the restored machine has those requests.
        self._pending = Backlog(self._storage.durable.replays())
        try:
            self._begin()
        except FtwebError as error:
            _log.error("Could not begin a new epoch: %s", error)
        self._relay.replace_nodes()
        self._relay.release()
        self._relay.tell()

    # --- replaying (rules 3 and 4) --------------------------------------------------------------

    def _replay(self) -> None:
        done = sum(1 for _ in takewhile(self._is_done, self._pending))
        if done and (done >= REPLAY_WINDOW or done == len(self._pending)):
            self._finish(done)
            done = 0
        chain: list[frames.RequestId] = []
        for item in islice(self._pending, done, done + REPLAY_WINDOW):
            this = frames.RequestId(
                client_id=item.client_id, session=item.session, serial=item.serial
            )
            if this not in chain and not self._is_done(item):
                self._send(item, after=chain[-1] if chain else None)
                if self._replica.machine.settled(item.client_id, item.session, item.serial) is None:
                    chain.append(this)

    def _finish(self, done: int) -> None:
        try:
            self._storage.durable.replayed(done)
        except StorageError as error:
            _log.error("%s", error.message)
            return
        for item in self._pending.remove(done):
            self._sent.pop((item.client_id, item.serial), None)
        if not self._pending:
            self._sent.clear()
            self._released.clear()
            self._relay.release()
            self._relay.tell()

    def _is_done(self, item: Replayable) -> bool:
        return self._is_settled(item) or self._replay_frame(item) is None

    def _is_settled(self, item: Replayable) -> bool:
        """Whether the request has a result here, and its client has been told."""
        kept = self._replica.machine.settled(item.client_id, item.session, item.serial)
        if kept is None:
            return False
        if kept.error is not None and kept.error.ftweb_code == "serial_acknowledged":
            return True  # its client has an answer from this epoch
        same = (kept.payload, kept.error) == (item.reply, item.error)
        return same or (item.client_id, item.serial) in self._released

    def _replay_frame(self, item: Replayable) -> frames.Forward | None:
        """Build the frame that replays a request, without epoch and term. Returns None if the
        request is forged, invalid or too large, since it may come from a hostile host."""
        source = who_asked(item, self._verifier)
        if source is None:
            return None
        forward = frames.Forward(
            epoch=0,
            term=0,
            source=source,
            session=item.session,
            serial=item.serial,
            payload=item.request,
            proof=item.proof,
            refuse=item.error,
            replay=frames.Told(payload=item.reply, error=item.error),
        )
        try:
            payload.check(item.request)
        except (LimitError, ValueError):
            return None
        return forward if len(codec.encode(forward)) <= COMMAND_BYTES else None

    def _send(self, item: Replayable, *, after: frames.RequestId | None) -> None:
        """Frames can be lost or reordered, so each names the request that must run before it."""
        key, now = (item.client_id, item.serial), self._loop.time()
        host = self._relay.host_id()
        before, at = self._sent.get(key, ("", 0.0))
        if host is None or (before == host and now - at < REPLAY_SECONDS):
            return
        forward = self._replay_frame(item)
        if forward is not None:
            self._sent[key] = host, now
            self._relay.replay(msgspec.structs.replace(forward, after=after))
