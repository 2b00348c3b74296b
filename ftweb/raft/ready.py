"""The work that a node hands to its driver: the core's only output.

The driver takes it, carries out the fields in order, and repeats until there is no more. It must
finish what it takes: if saving fails, it stops the node for good.
"""

from __future__ import annotations

from ftweb.raft.messages import Message
from ftweb.raft.types import Entry, HardState, Record, Snapshot


class Ready(Record, frozen=True, kw_only=True):
    """One batch of work, in order of its fields."""

    hard_state: HardState | None
    """Save before sending the messages: a forgotten vote could be cast twice."""

    snapshot: Snapshot | None
    """Came from the leader. Save it and restore the state machine from it, in one transaction,
    before the entries. It replaces the whole log: every entry saved earlier is void."""

    entries: tuple[Entry, ...]
    """Save before sending the messages. They replace all saved entries from their first index."""

    messages: tuple[Message, ...]
    """Send after saving: an acknowledgement is a promise."""

    committed: tuple[Entry, ...]
    """Apply in order, exactly once, and only after saving: they may be among ``entries``."""

    changed: bool
    """The role, term, leader, configuration or hand-over state has changed."""
