"""Defines what a replica needs from its owner, and what it reports to that owner.

The owner is a bridge, a tab's node or the simulator.
"""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Protocol

from ftweb.app import Effect
from ftweb.errors import FrameError
from ftweb.protocol import frames
from ftweb.raft.types import Entry, NodeId, Record, Role

_log = logging.getLogger(__name__)


class NodeStatus(Record, frozen=True, kw_only=True):
    """A node's view of itself and its cluster."""

    node_id: NodeId
    role: Role
    epoch: int
    term: int
    leader_id: NodeId | None
    voters: tuple[NodeId, ...]
    successors: tuple[NodeId, ...]
    hosting: bool
    """The app's handlers run here, now."""
    quorum: bool
    """A leader is known and, as far as this node can tell, heard by a quorum."""
    resting: bool = False
    """The group is idle, and this tab gets few heartbeats."""
    failed: bool = False
    """The replica has stopped: until it can be saved, or for good after another error."""

    @property
    def members(self) -> tuple[NodeId, ...]:
        """Voters, then successors. May contain duplicates."""
        return (*self.voters, *self.successors)


class Witness(Protocol):
    """Follows a replica's log entry by entry (:mod:`ftweb.audit.trail`). It must not block."""

    def on_applied(self, entry: Entry) -> None:
        """Take note of a command that the state machine has just applied."""

    def on_leaving(self, epoch: int, unapplied: list[Entry]) -> None:
        """Take note of the end of a log that is about to be dropped."""

    def on_restored(self) -> None:
        """Take note that a snapshot or a new epoch has replaced the whole state machine."""


class Listener(Protocol):
    """Receives a replica's output. Called in order during its turns, and must not block."""

    def send(self, frame: frames.Frame) -> None:
        """Send a frame to another node. Must not raise."""

    def on_applied(self, index: int, effects: Sequence[Effect]) -> None:
        """Release the effects of an applied entry. Called exactly once per index."""

    def on_restored(self) -> None:
        """Take note that a snapshot or a new epoch has replaced the whole state machine."""

    def status(self, status: NodeStatus) -> None:
        """Take note of a change in the node's view of itself and its group."""

    def on_forgotten(self) -> None:
        """Take note that the log was dropped, since it had what is now archived or private."""
        return

    def on_refused(self, sender: str, error: FrameError) -> None:
        """Report a node that sent what no honest node would. A relay should disconnect it."""
        _log.warning("Refused a message of node %s: %s", sender, error)

    def handler_begins(self, forward: frames.Forward) -> None:
        """Start a watchdog for a handler that is about to run, in case it does not return."""
        return

    def handler_ended(self) -> None:
        """Stop the watchdog, since the handler has returned."""
        return


class Wakeups:
    """Tells whoever drives a replica that it has something to do. A simulator overrides this."""

    def __init__(self) -> None:
        self.turn = asyncio.Event()
        self.requests = asyncio.Event()

    def need_turn(self) -> None:
        """Ask for a turn, since consensus has work."""
        self.turn.set()

    def need_serving(self) -> None:
        """Ask for the runner to be called, since there may be a request to run."""
        self.requests.set()


@dataclass(frozen=True, kw_only=True, slots=True)
class Clock:
    """Time and randomness, injected so that a simulator can replace them.

    Attributes:
        monotonic: milliseconds that never go back.
        wall: milliseconds since 1970.
        jitter: uniformly distributed in [0, 1).
        unpaused: like ``monotonic``, if that may stand still (:mod:`ftweb.tab.view_clock`).
    """

    monotonic: Callable[[], float]
    wall: Callable[[], float]
    jitter: Callable[[], float]
    unpaused: Callable[[], float] | None = None
