"""Elections (sections 3.4, 4.2.3, 9.6): when to campaign, and whom to vote for.

- A vote goes to a candidate whose log is at least as up-to-date, once per term (3.4, 3.6.1).
- A campaign begins with a pre-vote, which changes nobody's term (9.6), unless the leader asked
  for it by TimeoutNow (3.10).
- A node that heard a leader within the election timeout leaves (pre-)votes unanswered (4.2.3),
  unless the campaign is a hand-over, or the candidate is that leader itself. It remembers the
  pre-votes and answers them as soon as the leader is reported lost.
- A report that the leader is lost ends that lease. Messages that were already under way do not
  renew it, but later ones from a leader that is still alive do.
- A heartbeat may announce a pause (:mod:`ftweb.raft.rest`), which prolongs timer and lease. A node
  that has reason to doubt the leader meanwhile wakes it, and gives it one election timeout.
- Only members campaign: voters, and learners among the successors. Members are those of the latest
  configuration known to be committed and of all after it: a node that is being removed may have
  the longest log, and then only its campaign can save the group (4.2.2). A learner
  votes too when it is asked, since the candidate may have a newer configuration. Who may ask is in
  :mod:`ftweb.raft.membership`.
- The i-th successor that is present waits i staggers longer than the first, plus less than one
  stagger of jitter. So rank decides who asks first, and the log decides who wins. After a reported
  loss the first asks at once.
- A leader that is refused for its term waits only two staggers. The newer term may have no leader,
  as when a hand-over was cut off, and its followers would not miss it for an election timeout.
- Messages get lost, so at every heartbeat a candidate asks the silent voters again, until the
  campaign ends. Pre-votes go to everybody again, to show that this node still seeks votes.
- If several nodes seek votes at once, the best one goes first: the longest log, then rank. A
  weaker candidate that hears its pre-vote grants it, and pauses for two staggers. All its pauses
  together last at most an election timeout, since the better candidate may not hear it. It then
  campaigns for an election timeout without yielding. Without this, when every remaining vote
  is needed and the nodes notice a loss one after the other, two candidates can grant one another's
  pre-vote at the same moment and enter the same term. Then everybody waits for an election
  timeout.
"""

from __future__ import annotations

import math
from collections.abc import Container
from dataclasses import dataclass, field

from ftweb.raft import quorum
from ftweb.raft.messages import RequestVote, RequestVoteResponse, Wake
from ftweb.raft.quorum import VoteResult
from ftweb.raft.state import RaftState
from ftweb.raft.types import Milliseconds, NodeId, Role, Term


@dataclass(kw_only=True, slots=True)
class Campaign:
    """One attempt to be elected. In a pre-vote, ``term`` is the term that the node would enter."""

    term: Term
    pre_vote: bool
    transfer: bool
    ask_again_at: Milliseconds
    votes: dict[NodeId, bool] = field(default_factory=dict)


class Election:
    """Timers, leases and ballots of one node."""

    __slots__ = (
        "_gone",
        "_lease_until",
        "_lost_leader",
        "_renew_after",
        "_slack",
        "_state",
        "_unanswered",
        "_way_given_since",
        "campaign",
        "deadline",
        "rested_at",
        "resting",
    )

    def __init__(self, state: RaftState, gone: Container[NodeId]) -> None:
        self._state = state
        self._gone = gone
        """Nodes reported lost, which are skipped in the succession."""
        self.campaign: Campaign | None = None
        self._lease_until = -math.inf
        self._lost_leader: NodeId | None = None
        self._renew_after = -math.inf
        self._slack: Milliseconds = 0.0
        self._unanswered: dict[NodeId, RequestVote] = {}
        self._way_given_since: Milliseconds | None = None
        self.resting = False
        """The leader has announced a pause in its heartbeats."""
        self.rested_at = -math.inf
        """When a leader last said that the group rests."""
        self.deadline: Milliseconds = 0.0
        """When to campaign, or to try again; infinite for a node that may not."""
        self.rearm()
        if state.configuration.voters == (state.node_id,):
            self.deadline = state.now  # the only voter need not wait

    # --- timers ---------------------------------------------------------------------------

    def next_deadline(self) -> Milliseconds:
        """When to campaign, or to ask the voters again."""
        if self.campaign is None:
            return self.deadline
        return min(self.deadline, self.campaign.ask_again_at)

    def may_campaign(self) -> bool:
        """Whether this node is a voter or a successor in a configuration that may still count."""
        state = self._state
        return any(
            state.node_id in configuration.voters or state.node_id in configuration.successors
            for configuration in state.log.configurations_since(state.commit_index)
        )

    def position(self) -> int:
        """The number of successors ahead of this node, excluding the leader and lost nodes."""
        state = self._state
        place = 0
        for node in state.configuration.successors:
            if node == state.node_id:
                break
            if node not in self._gone and node not in (state.leader_id, self._lost_leader):
                place += 1
        return place

    def rearm(self) -> None:
        """Restart the election timer with new jitter."""
        state = self._state
        self._slack = (self.position() + state.jitter()) * state.stagger
        self.deadline = state.now + state.election_timeout + self._slack

    def heard_leader(
        self, leader: NodeId, sent_at: Milliseconds, pause: Milliseconds = 0.0
    ) -> None:
        """Handle a valid message from this term's leader."""
        state = self._state
        if leader == self._lost_leader:
            if sent_at < self._renew_after:
                return  # under way before the loss was reported: the election continues
            self._lost_leader = None
        self.campaign = None
        self._way_given_since = None
        state.role = state.passive_role()
        if state.leader_id != leader:
            state.leader_id = leader
            self.rearm()
        else:
            self.deadline = state.now + state.election_timeout + self._slack
        self._renew_after = sent_at + 2 * state.settings.heartbeat
        state.led_at = state.now
        self._lease_until = state.now + state.election_timeout
        self.resting = pause > state.settings.heartbeat
        if pause > 0:
            self.rested_at = state.now
        if self.resting:
            longer = min(pause, state.settings.rest) - state.settings.heartbeat
            self.deadline += longer
            self._lease_until += longer
        if self._unanswered:
            self._unanswered.clear()

    def end_rest(self) -> None:
        """Expect heartbeats again, as if one were due now, and tell the leader so."""
        state = self._state
        if not self.resting or state.leader_id is None:
            return
        self._stop_resting()
        until = state.now + state.election_timeout - state.settings.heartbeat
        self._lease_until = min(self._lease_until, until)
        self.deadline = min(self.deadline, until + self._slack)
        state.outbox.append(Wake(sender=state.node_id, to=state.leader_id, term=state.term))

    def _stop_resting(self) -> None:
        if self.resting:
            self.resting = False
            self._renew_after += self._state.now - self._state.led_at  # the leader's clock ran on

    def leader_lost(self) -> list[RequestVote]:
        """Handle a hint that the leader is gone. Returns pre-votes to answer."""
        state = self._state
        self._lost_leader = state.leader_id
        self._end_lease()
        self.shorten_wait()
        unanswered = list(self._unanswered.values())
        self._unanswered.clear()
        return unanswered

    def shorten_wait(self) -> None:
        """Shorten the wait to match our place in the succession, after a node was lost."""
        state = self._state
        place = self.position()
        wait = (place + state.jitter() / 2) * state.stagger if place else 0.0
        self.deadline = min(self.deadline, state.now + wait)

    def on_deposed(self) -> None:
        """Campaign soon, unless a leader of the newer term is heard first."""
        self.deadline = self._state.now + 2 * self._state.stagger

    def gave_up_leader(self) -> None:
        """Handle an election timeout on a node that may not campaign."""
        self._end_lease()
        self.deadline = math.inf

    def _end_lease(self) -> None:
        self._stop_resting()
        self._state.leader_id = None
        self._lease_until = -math.inf

    def new_term(self) -> None:
        """Forget the previous term's leader."""
        self._end_lease()
        self._lost_leader = None
        self._renew_after = -math.inf
        self._unanswered.clear()
        self._way_given_since = None

    def holds_lease(self) -> bool:
        """Whether a leader was heard from within the election timeout."""
        return self._state.now < self._lease_until

    def is_long_without_leader(self) -> bool:
        """Whether there has been no leader for several elections."""
        return self._state.now - self._state.led_at > 4 * self._state.election_timeout

    # --- campaigning ----------------------------------------------------------------------

    def start(self, *, pre_vote: bool, transfer: bool = False) -> VoteResult:
        """Start a campaign. The caller acts on the outcome."""
        state = self._state
        if pre_vote:
            self._end_lease()
        else:
            state.term += 1
            state.vote = state.node_id
            self.new_term()
        state.role = Role.CANDIDATE
        self.campaign = Campaign(
            term=state.term + 1 if pre_vote else state.term,
            pre_vote=pre_vote,
            transfer=transfer,
            ask_again_at=state.now + state.settings.heartbeat,
        )
        self.campaign.votes[state.node_id] = True
        self.rearm()
        outcome = self._count()
        if outcome is VoteResult.PENDING:
            self._ask()
        return outcome

    def ask_again(self) -> None:
        """Repeat the campaign's requests once per heartbeat."""
        campaign = self.campaign
        if campaign is not None and self._state.now >= campaign.ask_again_at:
            campaign.ask_again_at = self._state.now + self._state.settings.heartbeat
            self._ask()

    def _ask(self) -> None:
        state, campaign = self._state, self.campaign
        if campaign is None:
            return
        for voter in state.configuration.voters:
            if voter not in campaign.votes or (campaign.pre_vote and voter != state.node_id):
                state.outbox.append(
                    RequestVote(
                        sender=state.node_id,
                        to=voter,
                        term=campaign.term,
                        last_log_index=state.log.last_index,
                        last_log_term=state.log.last_term,
                        pre_vote=campaign.pre_vote,
                        transfer=campaign.transfer,
                    )
                )

    def count_vote(self, message: RequestVoteResponse) -> VoteResult:
        """Count an answer, unless it belongs to another campaign. A refused pre-vote carries the
        voter's term; all other answers carry the campaign's."""
        campaign = self.campaign
        if campaign is None or message.pre_vote != campaign.pre_vote:
            return VoteResult.PENDING
        own_term = campaign.pre_vote and not message.granted
        if message.term != campaign.term and not own_term:
            return VoteResult.PENDING
        campaign.votes[message.sender] = message.granted
        return self._count()

    def _count(self) -> VoteResult:
        campaign = self.campaign
        if campaign is None:
            return VoteResult.PENDING
        return quorum.tally(self._state.configuration.voters, campaign.votes)

    # --- voting ---------------------------------------------------------------------------

    def must_wait(self, message: RequestVote, *, leads: bool) -> bool:
        """Whether to leave this unanswered for now, because a leader is still heard."""
        state = self._state
        if message.transfer or message.term < state.term:
            return False
        if leads:
            return True
        if not self.holds_lease() or message.sender == state.leader_id:
            return False
        if message.pre_vote and message.sender in state.configuration.members:
            self._unanswered[message.sender] = message
        return True

    def answer(self, message: RequestVote) -> None:
        """Grant or refuse a vote. A higher term is adopted already, unless it is a pre-vote."""
        state = self._state
        log = state.log
        current = (message.last_log_term, message.last_log_index) >= (log.last_term, log.last_index)
        if message.pre_vote:
            granted = current and message.term > state.term
            if granted and self._is_better_candidate(message):
                self._give_way()
        else:
            free = state.vote is None or state.vote == message.sender
            granted = current and message.term == state.term and free
            if granted:
                state.vote = message.sender
                self.rearm()
        state.outbox.append(
            RequestVoteResponse(
                sender=state.node_id,
                to=message.sender,
                term=message.term if granted else state.term,
                pre_vote=message.pre_vote,
                granted=granted,
            )
        )

    def _is_better_candidate(self, message: RequestVote) -> bool:
        """Whether the sender should go before this node: by log, then by rank."""
        state = self._state
        if message.sender not in state.configuration.members:
            return False
        theirs = message.last_log_term, message.last_log_index
        own = state.log.last_term, state.log.last_index
        if theirs != own:
            return theirs > own
        return self._rank(message.sender) < self._rank(state.node_id)

    def _rank(self, node: NodeId) -> tuple[int, NodeId]:
        successors = self._state.configuration.successors
        return (successors.index(node) if node in successors else len(successors)), node

    def _give_way(self) -> None:
        """Yield to a better candidate, unless we are already past the pre-vote."""
        state = self._state
        if not self.may_campaign() or (self.campaign is not None and not self.campaign.pre_vote):
            return
        since = self._way_given_since
        if since is None or state.now - since >= 2 * state.election_timeout:
            since = self._way_given_since = state.now
        if state.now - since >= state.election_timeout:
            return
        if self.campaign is not None:
            self.campaign = None
            state.role = state.passive_role()
        self.deadline = state.now + (self.position() + 2 + state.jitter() / 2) * state.stagger
