"""Consensus: a sans-I/O Raft for groups of browser tabs and the bridges that serve them.

Nothing here does I/O, reads a clock, draws random numbers or waits. A :class:`Node` is told each
event with its time (``step``, ``tick``, ``propose``, ``peers``, ``lost``) and returns a
:class:`Ready`: what to save, then what to send, then what to apply. So the same code runs under
CPython, in a Pyodide worker and in a simulation.

Theory of operation
===================

Sections are those of Diego Ongaro's dissertation, "Consensus: Bridging Theory and Practice"
(Stanford, 2014). ``tests/raft/test_dissertation.py`` goes through them in this order.

- *Terms* (3.3). A node's term never decreases; it votes once per term and saves term and vote
  before it answers. A node that sees a higher term follows. A message of a lower term is answered
  with the higher one, so that its sender learns of it.
- *Elections* (3.4). A candidate needs the votes of a majority of the voters. A vote goes only
  to a log at least as up-to-date as the voter's own (3.6.1): the last term decides, then the
  length.
- *Replication* (3.5). Entries are accepted if their predecessor agrees; on conflict the
  follower's own are truncated. Refusals name the conflicting term, so the leader steps back a
  term at a time. Batches and pipelining as in 10.2.
- *Commitment* (3.6.2). A leader counts only entries of its own term; those before are
  committed with them. It appends an empty entry as soon as it leads (6.4).
- *Persistence* (3.8). What is in a ``Ready`` is saved before its messages are sent. A leader
  counts its own log only as far as it was handed out to be saved.
- *Hand-over* (3.10). The target is brought up to date, then told to campaign at once, past the
  voters' leases. One at a time, given up after one election timeout; writes pause, none is
  dropped.
- *Configurations* (4.1). Each adds or removes at most one voter. It takes effect when appended,
  and is reverted if truncated. None is allowed while another is pending, and none before the
  leader has committed an entry of its own term (the correction of 2015).
- *New members* (4.2.1) are learners until they are caught up. A leader that was removed steps
  down when that is committed (4.2.2). A node being removed may campaign until then. Any node
  votes when a member asks, even a learner that has not yet heard of its promotion.
- *Leases* (4.2.3, 9.6). Campaigns begin with a pre-vote, which changes no term. A node that
  heard a leader within the election timeout leaves votes unanswered, so a node that was cut
  off cannot disturb the rest when it returns.
- *CheckQuorum* (6.2). A leader steps down if no quorum has answered it for an election timeout.
  Every call checks this first, so a host that slept steps down before it can acknowledge
  anything. Without this rule pre-votes can deadlock when messages pass in one direction only.
- *Snapshots* (5) travel in chunks, are checked by SHA-256 and installed whole or not at all;
  never over entries that are committed beyond them. Some entries are kept behind a snapshot,
  so that a peer a moment behind needs none.
- *Identity*. A node that lost its log gets a new id, or it might vote twice in a term. So a
  reloaded tab is a new node.

Departures from Raft
====================

- *A leader need not be a voter.* A learner may campaign, and a leader made a learner keeps
  leading. Votes and acknowledgements are counted over the voters alone, so every majority argument
  holds as before. The reason is a single laptop with a bridge and a tab. If both voted, the loss
  of either would stop the group. With the bridge as the only voter the tab can come and go, and
  still host.
- *The number of voters is odd* (1, 3, 5): one more tolerates no further loss. Single changes pass
  through even numbers, for one round trip each; :mod:`ftweb.raft.upkeep` says in which order, and
  a leader calls the roll before each of them. Two cases remain, both between one voter and three.
  On the way up, the second voter may die just after it has answered the roll call. On the way
  down, the leader may be one of the last two, and die before it has removed itself. The quorum is
  then lost, and is treated as lost.
- *Successors.* The configuration lists who campaigns first. The list only decides the order: the
  i-th one present waits i staggers longer than the first. If its log is behind, the voters refuse
  it as usual, and the next one asks.
- *Lost-hints.* A bridge sees within milliseconds that a tab's socket has closed, and tells
  everybody. This hint ends the voters' leases and lets the first successor campaign at once. A
  wrong hint causes a needless election, and the nodes follow their leader again if it keeps
  sending. Nothing unsafe happens, since hints never count as votes.
- *The leader sets the election timeout*, ten times the measured round trip, in every
  AppendEntries; followers adopt it within bounds.
- *Upkeep and failback are the leader's own work*: it refills the voters from the bridges'
  directory of nodes (:mod:`ftweb.raft.upkeep`), drops the dead and the silent
  (:mod:`ftweb.raft.presence`), and hands over to a better or quicker host
  (:mod:`ftweb.raft.transfer`).
- *A new commit index is sent at once* to bridges, which need it to release replies. Tabs usually
  learn it from the next batch or heartbeat.
- *An idle group rests* (:mod:`ftweb.raft.rest`): tabs get a heartbeat only every few seconds, and
  rely on the bridges' hints. Only liveness depends on that, since leases never serve reads.
- *A bridge counts acknowledgements too*, since they pass through it (:mod:`ftweb.raft.tally`).
- *Only members are heard*, as far as a node knows them (:mod:`ftweb.raft.membership`). Anybody can
  open a tab and send Raft messages.

Modules, in dependency order::

    types          identifiers, log entries, configurations, properties of a peer
    messages       Raft's messages between nodes
    settings       timing and sizes, each with its reason
    configuration  configurations in log entries, and which one may follow another
    quorum         majorities: of votes, of acknowledged indexes, of times
    log            entries after a compacted prefix
    snapshot       snapshots in pieces
    progress       what a leader knows about a peer's log
    state          what the other parts of a node share
    slow_hosts     who gave up the lead because it was slow
    presence       which nodes are reachable, according to the bridges
    site           chooses the voters among machines that come back
    upkeep         chooses the next single change of the configuration
    speed          whether another tab would serve clearly better
    transfer       hands the lead over on purpose
    election       when to campaign, and whom to vote for
    membership     whose messages count
    follower       accepts the leader's entries
    tally          lets a follower count what is committed
    replication    sends entries to followers, and commits what a majority has saved
    rest           spares the tabs of an idle group most heartbeats
    leadership     a leader's other duties
    ready          what a node hands to its driver: to save, to send, to apply
    view           what a driver can read of a node
    node           one Raft node, behind the interface that drivers use
"""

# A process that only imports an app needs the types, and no node.
__lazy_modules__ = ["ftweb.raft.node", "ftweb.raft.ready"]

from ftweb.raft.node import Node
from ftweb.raft.ready import Ready
from ftweb.raft.settings import Settings
from ftweb.raft.types import (
    Configuration,
    DeviceId,
    Entry,
    EntryKind,
    HardState,
    NodeId,
    NodeKind,
    PeerInfo,
    Role,
    Snapshot,
)

__all__ = [
    "Configuration",
    "DeviceId",
    "Entry",
    "EntryKind",
    "HardState",
    "Node",
    "NodeId",
    "NodeKind",
    "PeerInfo",
    "Ready",
    "Role",
    "Settings",
    "Snapshot",
]
