"""A leader's duties besides replication: configuration changes, upkeep and hand-over.

- No change of the configuration before an entry of the leader's own term is committed, none
  while another is pending, and none during a hand-over (section 4.1, and the correction of
  2015: without the first, two leaders could each commit a change unknown to the other).
- A leader that is not in a committed configuration passes that commit on and steps down. One that
  is a learner continues to lead.
- Upkeep runs at every heartbeat, and at once when the directory changes, a node is reported lost,
  or a change is committed. Handing over to a better host comes first, because that host can repair
  the configuration too; see :mod:`ftweb.raft.transfer` and :mod:`ftweb.raft.upkeep`.
- A change of voters makes the group depend on those that remain. If one of them had died
  unnoticed, neither this change nor any other might be committed. So the leader calls the roll
  first, and relies only on nodes that answer.
- A leader that no bridge answers takes no new tab in its first ``settle``, as long as it has
  ENOUGH_TABS. A whole class is moving to it, and a newcomer's copy of the state would hold that up.
- Shunned nodes that are still listed are probed once per election timeout.
"""

from __future__ import annotations

from collections import deque
from typing import Final

import msgspec

from ftweb.limits import VOTERS
from ftweb.raft import configuration as configurations
from ftweb.raft.messages import TimeoutNow
from ftweb.raft.presence import PeerPresence
from ftweb.raft.replication import Replication
from ftweb.raft.rest import Rest
from ftweb.raft.speed import Speed
from ftweb.raft.state import RaftState
from ftweb.raft.transfer import LeadershipTransfer, better_host
from ftweb.raft.types import (
    Configuration,
    EntryKind,
    Index,
    Milliseconds,
    NodeId,
    NodeKind,
    PeerInfo,
)
from ftweb.raft.upkeep import Situation, next_configuration

ENOUGH_TABS: Final = 4
"""Three voters, and one that can replace any of them at once."""


class Leadership:
    """The duties of a leader, for as long as this node leads in this term."""

    __slots__ = (
        "_began",
        "_first_members",
        "_presence",
        "_present",
        "_probe_at",
        "_roll_call",
        "_seen_commit",
        "_speed",
        "_state",
        "_tried",
        "_upkeep_cache",
        "replication",
        "rest",
        "transfer",
    )

    def __init__(self, state: RaftState, presence: PeerPresence) -> None:
        self._state = state
        self._presence = presence
        self._began = state.now
        self._first_members = state.configuration.members
        """They have the log, so one that was dropped meanwhile costs little to take back."""
        self.replication = Replication(state)
        self.rest = Rest(state, presence, self.replication)
        self._speed = Speed(state, presence)
        self.transfer: LeadershipTransfer | None = None
        self._tried: dict[NodeId, Milliseconds] = {}
        """When a hand-over to each node was last attempted."""
        self._seen_commit: Index = state.commit_index
        self._probe_at = state.now
        self._roll_call: Milliseconds | None = None
        """When the pending roll call began."""
        self._present: set[NodeId] = set()
        """The nodes that had answered it at the last check."""
        self._upkeep_cache: deque[tuple[Situation, Configuration | None]] = deque(maxlen=2)
        """Cached results of upkeep, a leader's most expensive computation. The situation rarely
        changes. There are two slots because a roll call evaluates a second situation."""

    def next_deadline(self) -> Milliseconds:
        beat = self.replication.heartbeat_at
        return beat if self.transfer is None else min(beat, self.transfer.deadline)

    def tick(self) -> None:
        state = self._state
        if self.transfer is not None and state.now >= self.transfer.deadline:
            self.transfer = None
        if state.now >= self.replication.heartbeat_at:
            state.led_at = state.now
            if self.transfer is not None:
                self.rest.end()
            pauses = self.rest.pauses()
            if not self.replication.postpone_heartbeat():
                self.replication.heartbeat(pauses)
            self.maintain()
            self._probe_shunned()

    def on_response(self, node: NodeId) -> None:
        """Act on a response from ``node``, after replication has processed it."""
        self._continue_transfer(node)
        if self._roll_call is not None and node not in self._present:
            progress = self.replication.peers.get(node)
            if progress is not None and progress.answered_at >= self._roll_call:
                self.maintain()

    def must_step_down(self) -> bool:
        """Act on newly committed entries. Returns whether this node must step down."""
        state = self._state
        seen, self._seen_commit = self._seen_commit, state.commit_index
        if not seen < self.replication.last_transition_index <= state.commit_index:
            return False
        self.replication.notify_removed()
        if state.node_id not in state.configuration.members:
            self.replication.flush()
            return True
        self.maintain()
        return False

    def report_lost(self, node: NodeId) -> None:
        """Handle a hint that a node is gone."""
        if self.transfer is not None and self.transfer.target == node:
            self.transfer = None
        self.rest.end()
        self.maintain()

    # --- configuration --------------------------------------------------------------------

    def may_change(self) -> bool:
        """Whether a change of the configuration is safe now."""
        state = self._state
        return (
            self.transfer is None
            and state.commit_index >= self.replication.term_start
            and state.commit_index >= state.log.configuration_index
        )

    def change(self, configuration: Configuration) -> None:
        """Append a configuration, which takes effect at once."""
        self.replication.append(EntryKind.CONFIGURATION, configurations.to_data(configuration))
        self.replication.configure()

    # --- hand-over ------------------------------------------------------------------------

    def begin_transfer(self, to: NodeId, *, slow: bool = False) -> bool:
        """Start a hand-over. Return False if one is in progress or ``to`` is not another member.

        ``slow`` says that this node gives way because it is slow.
        """
        if self.transfer is not None or to not in self.replication.peers:
            return False
        state = self._state
        held = [state.node_id] * slow + self._presence.slow_hosts.list_held(state.now)
        self.transfer = LeadershipTransfer(
            target=to,
            deadline=state.now + state.election_timeout,
            slow=tuple(node for node in held if node != to)[:VOTERS],
        )
        self._tried[to] = state.now
        self._continue_transfer(to)
        return True

    def _continue_transfer(self, answered: NodeId) -> None:
        """Sends TimeoutNow as soon as the target has everything."""
        if self.transfer is None or self.transfer.target != answered:
            return
        state = self._state
        progress = self.replication.peers.get(answered)
        if progress is not None and progress.match_index == state.log.last_index:
            state.outbox.append(
                TimeoutNow(
                    sender=state.node_id, to=answered, term=state.term, slow=self.transfer.slow
                )
            )

    # --- upkeep ---------------------------------------------------------------------------

    def maintain(self) -> None:
        """Hand over to a better host, or else make the next change of the configuration."""
        state, presence, replication = self._state, self._presence, self.replication
        if not state.settings.upkeep:
            return
        self._speed.measure(replication.peers)
        if not self.may_change():
            return
        presence.review(state.now)
        members = state.configuration.members
        quicker = self._speed.clearly_quicker()
        target = better_host(
            leader=state.node_id,
            members=members,
            voters=state.configuration.voters,
            first_host=state.configuration.first_host,
            presence=presence,
            caught_up=replication.is_caught_up,
            tried=self._tried,
            settings=state.settings,
            now=state.now,
            quick_enough=self._speed.is_quick_enough,
            clearly_quicker=quicker,
        )
        if target is not None:
            self.begin_transfer(target, slow=target in quicker)
            return
        dead = presence.dead(replication.peers, silent=self._is_silent, now=state.now)
        caught_up = {node for node in replication.peers if replication.is_caught_up(node)}
        old = state.configuration
        situation = Situation(
            configuration=old,
            leader=state.node_id,
            infos=self._list_eligible(dead),
            dead=frozenset(dead),
            shunned=frozenset(presence.shunned),
            caught_up=frozenset(caught_up | {state.node_id}),
            alive=frozenset(node for node in members if replication.is_answering(node)),
            settings=state.settings,
            site_machines=presence.site_machines,
        )
        new = self._next_configuration(situation)
        if new is None:
            return
        if set(new.voters) == set(old.voters):
            self.change(new)
        else:
            self._change_voters(situation)

    def _list_eligible(self, dead: set[NodeId]) -> dict[NodeId, PeerInfo]:
        """Return the nodes of the directory that may be members now."""
        state, infos = self._state, self._presence.infos
        if state.now - self._began >= state.settings.settle:
            return infos
        bridges = {node for node, info in infos.items() if info.kind is NodeKind.BRIDGE}
        tabs = (infos.keys() & {*state.configuration.members, *self._first_members}) - bridges
        if len(tabs - dead) < ENOUGH_TABS or any(map(self.replication.is_answering, bridges)):
            return infos
        return {node: info for node, info in infos.items() if node in tabs or node in bridges}

    def _next_configuration(self, situation: Situation) -> Configuration | None:
        """A cached :func:`next_configuration`."""
        for known, wanted in self._upkeep_cache:
            if known == situation:
                return wanted
        wanted = next_configuration(situation)
        self._upkeep_cache.append((situation, wanted))
        return wanted

    def _change_voters(self, situation: Situation) -> None:
        """Call the roll, and change the voters once enough have answered."""
        state = self._state
        # Allow two heartbeats or two round trips, whichever is longer, so answers arrive in time.
        patience = 2 * max(state.settings.heartbeat, state.election_timeout / 10)
        if self._roll_call is None or state.now - self._roll_call > patience:
            self._roll_call = state.now
            self.rest.end()
            self.replication.heartbeat()
        peers = self.replication.peers
        present = {node for node in peers if peers[node].answered_at >= self._roll_call}
        self._present = present
        alive = frozenset(present | {state.node_id})
        new = self._next_configuration(msgspec.structs.replace(situation, alive=alive))
        if new is None:
            return
        if set(new.voters) != set(situation.configuration.voters):
            self._roll_call = None
            self.change(new)
        elif state.now - self._roll_call >= state.settings.heartbeat:
            self.change(new)  # the voters must wait, but learners and successors need not

    def _is_silent(self, node: NodeId) -> bool:
        state, settings = self._state, self._state.settings
        patience = settings.silence * state.election_timeout / settings.election_timeout
        progress = self.replication.peers.get(node)
        return progress is not None and state.now - progress.heard_at > patience

    def _probe_shunned(self) -> None:
        """Ask shunned nodes for a sign of life, once per election timeout."""
        state, presence = self._state, self._presence
        if state.now >= self._probe_at:
            self._probe_at = state.now + state.election_timeout
            self.replication.probe([node for node in presence.shunned if node in presence.infos])
