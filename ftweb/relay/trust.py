"""Decides who may run a node (:mod:`ftweb.app.machine.trust`).

Any device may, unless it has been caught with a false result, or the decision is the presenter's.
The app's settings, its state and an order to the door can each make it hers, and none undoes
another. Then:

- Presenters' pages may run a node, and so may devices that a presenter has let in. Node frames from
  anyone else are dropped, so no leader hears of such a node or makes it a member.
- The end of the replica's log decides, since a bridge that has just returned has applied little.
- The replica has no log while the bridge is new or is switching epochs. Then the last known list
  applies: those devices may be the group's only way to reach this bridge.
- A device is out as soon as this relay sees the presenter's request to remove it. Waiting for the
  log would not do: the device may be the host, which writes the log.

The state restricts hosting while it has ``"_ftweb_hosting": "trusted"``. Being state, that begins
and ends with the data that it protects, on every relay and after every restart. The data comes in
requests, so these wait until the other devices' nodes have gone (:mod:`ftweb.relay.relay`).
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Any, Final

import msgspec

from ftweb.app import commands
from ftweb.app.machine import trust
from ftweb.protocol.frames import Helper, NodeInfo
from ftweb.raft import EntryKind
from ftweb.relay.connection import RelayConnection
from ftweb.replica.replica import Replica

STATE_MEMBER: Final = "_ftweb_hosting"


class Trust:
    """Tracks which devices may run a node.

    ``helpers`` lists the devices that may run a node at the start; None if the app lets any.

    Attributes:
        is_required: the app itself restricts hosting.
        is_ordered: a presenter has restricted it.
        is_requested: the app's state restricts it.
        barred: devices that have computed a false result (:mod:`ftweb.audit`).
    """

    def __init__(self, helpers: Sequence[Helper] | None, replica: Replica) -> None:
        self.is_required = helpers is not None
        self.is_ordered = self.is_requested = False
        self.barred: Collection[str] = ()
        self._helpers = helpers or ()
        self._replica = replica
        self._removed: set[str] = set()
        """Removed devices that the log still lists."""
        self._requested_at_index = 0
        """The last entry that named STATE_MEMBER when the log was loaded."""

    @property
    def is_restricted(self) -> bool:
        """Whether the presenter decides who may host."""
        return self.is_required or self.is_ordered or self.is_requested

    def follow_log(self) -> bool:
        """Look ahead in a newly loaded log. Returns whether ``is_requested`` has changed."""
        node, path = self._replica.node, f'"path":"/{STATE_MEMBER}"'.encode()
        unapplied = node.entries_after(node.applied_index)
        naming = (entry.index for entry in unapplied if path in msgspec.json.encode(entry.data))
        self._requested_at_index = max(naming, default=0)
        return self.follow_state()

    def follow_state(self) -> bool:
        """Read the state's restriction. Returns whether ``is_requested`` has changed."""
        before, machine = self.is_requested, self._replica.machine
        if self._replica.node.last_index:
            is_set = type(machine.state) is dict and machine.state.get(STATE_MEMBER) == "trusted"
            self.is_requested = is_set or machine.applied_index < self._requested_at_index
        return self.is_requested != before

    @property
    def helpers(self) -> Sequence[Helper] | None:
        """The devices that are let in or offer to help; None if any device may host."""
        if not self.is_restricted:
            return None
        if self._replica.node.last_index:
            known = self._at_end_of_log()
            self._helpers = list(known.values())
            self._removed.intersection_update(known)
        return self._helpers

    def _at_end_of_log(self) -> trust.Helpers:
        helpers, node = self._replica.machine.helpers, self._replica.node
        for entry in node.entries_after(node.applied_index):
            command = commands.parse(entry.data) if entry.kind is EntryKind.COMMAND else None
            if type(command) is commands.Request:
                helpers = trust.after(helpers, command)
        return helpers

    def admits(self, connection: RelayConnection) -> bool:
        """Whether this client may run a node."""
        if connection.out:
            return False
        return connection.presenter or self.admits_device(connection.device_id)

    def admits_device(self, device_id: str) -> bool:
        """Whether a device that is no presenter's may run a node."""
        if device_id in self.barred:
            return False
        return not self.is_restricted or self._is_let_in(device_id)

    def admits_elsewhere(self, node: NodeInfo) -> bool:
        """Whether a node at another bridge may stay while hosting is restricted."""
        return (
            node.kind == "bridge" or node.local or node.presenter or self._is_let_in(node.device_id)
        )

    def _is_let_in(self, device_id: str) -> bool:
        trusted = any(one.trusted and one.device_id == device_id for one in self.helpers or ())
        return trusted and device_id not in self._removed

    def decides(self, payload: Any) -> bool:
        """Note a presenter's request. Returns whether it decides who may host."""
        asked = trust.read(payload)
        if type(asked) is not trust.TrustDecision:
            return False
        if asked.trusted:
            self._removed.discard(asked.device_id)
        else:
            self._removed.add(asked.device_id)
        return True
