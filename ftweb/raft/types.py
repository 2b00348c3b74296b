"""The types of the core: identifiers, log entries, configurations, properties of a peer.

All of them are plain and immutable, so they can be compared, and :mod:`ftweb.protocol.codec` can
encode them.
"""

from __future__ import annotations

import enum
from typing import Annotated, Any, NewType

import msgspec

from ftweb.limits import ID_CHARS

NodeId = NewType("NodeId", str)
"""128 random bits as 32 hex digits, minted per page load or bridge start. Only a site's bridge
keeps its id, with its log: a node that lost its log is a new node, so that it never votes twice."""

DeviceId = NewType("DeviceId", str)
"""Shared by nodes that fail together: one phone, or one laptop with its bridge."""

Term = Annotated[int, msgspec.Meta(ge=0, le=2**53 - 1)]
Index = Annotated[int, msgspec.Meta(ge=0, le=2**53 - 1)]
"""Limited to JavaScript's safe integers. The codec rejects anything else."""

Milliseconds = float

type Json = Any
"""A JSON value as Python has it. ``Any`` because recursive aliases buy no checking here: what
comes from the wire is checked by the codec, what comes from handlers by the app layer."""


class Record(msgspec.Struct, frozen=True, kw_only=True, gc=False):
    """Base of the core's values. Structs are built and compared in C, whereas frozen dataclasses
    took a tenth of a replica's time. Values form no cycles, so the garbage collector skips them."""


class Role(enum.StrEnum):
    """What a node currently is. ``OBSERVER`` is a node outside the configuration."""

    OBSERVER = "observer"
    LEARNER = "learner"
    FOLLOWER = "follower"
    CANDIDATE = "candidate"
    LEADER = "leader"


class EntryKind(enum.StrEnum):
    """What a log entry carries."""

    NOOP = "noop"
    CONFIGURATION = "configuration"
    COMMAND = "command"


class Configuration(Record, frozen=True, kw_only=True):
    """Who takes part. Active from the moment it is appended (dissertation, section 4.1).

    Invariants: ``voters`` and ``learners`` are disjoint; ``successors`` holds members only,
    each once.
    """

    voters: tuple[NodeId, ...]
    """Whose acknowledgements and votes count. Consecutive configurations differ by at most
    one voter, so their majorities overlap."""

    learners: tuple[NodeId, ...] = ()
    """Receive the log and may lead, but do not count (see the package docstring)."""

    successors: tuple[NodeId, ...] = ()
    """The successorship list: who campaigns first when the host is gone. It decides order,
    never whose log may win."""

    first_host: Annotated[str, msgspec.Meta(max_length=ID_CHARS)] = ""
    """The id of the first presenter's device that could host; empty until there is one. It is
    preferred as host. Like ``successors``, it has no part in elections or commits."""

    site: bool = False
    """The voters are machines that come back (:mod:`ftweb.raft.site`)."""

    @property
    def members(self) -> tuple[NodeId, ...]:
        """Voters, then learners."""
        return self.voters + self.learners


class Entry(Record, frozen=True, kw_only=True):
    """One slot of the log. (term, index) identifies it within an epoch."""

    index: Index
    term: Term
    kind: EntryKind
    data: Json = None
    """COMMAND: the app layer's command. CONFIGURATION: ``{"voters", "learners",
    "successors"}``, lists of node ids, ``"first_host"`` and perhaps ``"site"``. NOOP: None."""


class HardState(Record, frozen=True, kw_only=True):
    """What must survive for a node id to stay the same node. Save before sending messages."""

    term: Term
    vote: NodeId | None


class Snapshot(Record, frozen=True, kw_only=True):
    """The state machine as of ``last_index``, replacing all entries up to it."""

    last_index: Index
    last_term: Term
    configuration: Configuration
    """The latest configuration at or before ``last_index``."""
    data: str
    """The state machine, encoded by the application; opaque here."""
    checksum: str
    """Verified by the receiver, which fetches the snapshot again on a mismatch."""


class NodeKind(enum.StrEnum):
    """Where a node runs. A bridge never hosts, so it leads only temporarily."""

    TAB = "tab"
    BRIDGE = "bridge"


class PeerInfo(Record, frozen=True, kw_only=True):
    """A bridge's description of a reachable node, used for upkeep and ranking."""

    node_id: NodeId
    device_id: DeviceId
    kind: NodeKind
    local: bool
    """On the laptop of a bridge, by loopback: the most dependable place for a host."""
    visible: bool
    since: Milliseconds
    """When it appeared, on the reporting bridge's clock. Lower means longer uptime."""
    rtt: Milliseconds = 0.0
    presenter: bool = False
    """Its page has proved to a bridge that it has the presenter token."""
    ready: bool = True
    """Whether it may be a member. If not, it stays only until it has been replaced."""
    isolated: bool = False
    """It reaches other devices only through its bridge, so others of its class come first."""
    native: bool = False
    """It is a process of its bridge, and needs no browser."""
    guest: bool = False
    """It is at the relay in this tab and at no bridge, so nodes at a bridge cannot reach it."""
    durable: bool = False
    """It is a bridge that can be a site's voter (:mod:`ftweb.raft.site`)."""
    wants_lead: bool = False
    """It is a bridge that is to lead in place of any host, so that the data stands still."""
