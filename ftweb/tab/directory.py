"""Merges the bridge's directory with that of the relay in this tab.

A node is reachable if either lists it: when a bridge returns, nodes move to it one by one.
"""

from __future__ import annotations

from typing import Final

from msgspec.structs import replace

from ftweb.protocol import frames
from ftweb.replica.replica import Replica

NOBODY: Final = frames.Directory(nodes=[])


class MergedDirectory:
    """Tells the tab's replica which nodes can be reached."""

    def __init__(self, replica: Replica) -> None:
        self._replica = replica
        self._bridge = NOBODY
        self._relay = NOBODY
        self._told = NOBODY
        """The node keeps this until the next one, even if its source has gone."""
        self.settled = False
        """The others have had time to join the relay, so its directory can be trusted."""

    def of_bridge(self, directory: frames.Directory) -> None:
        """Set the bridge's directory; ``NOBODY`` if the bridge is gone."""
        self._bridge = directory
        if directory.nodes or self.settled:
            self.tell(clock=directory.clock)
        else:
            self._withdraw_hidden_entry()

    def of_relay(self, directory: frames.Directory) -> None:
        """Set the directory of this tab's relay."""
        self._relay = directory
        if self.settled:
            self.tell()

    def forget_relay(self) -> None:
        """Forget this tab's relay, which has closed."""
        self._relay, self.settled = NOBODY, False
        if not self._bridge.nodes:
            self._withdraw_hidden_entry()

    def _withdraw_hidden_entry(self) -> None:
        """Take back that this tab is hidden, since nobody is left to say when it is shown again.

        Its node would give up every lead at once, before a new relay has settled.
        """
        own = self._replica.node_id
        nodes = [info for info in self._told.nodes if info.visible or info.node_id != own]
        if len(nodes) < len(self._told.nodes):
            self._told = replace(self._told, nodes=nodes, clock=0)
            self._replica.receive(self._told)

    def tell(self, *, clock: int = 0) -> None:
        """Send the merged directory to the node. The bridge's ``clock`` counts only while new."""
        known = {info.node_id for info in self._bridge.nodes}
        others = [info for info in self._relay.nodes if info.node_id not in known]
        # The epoch is that of the bridges in the list, and a relay in a tab lists none.
        epoch = (self._bridge if known else self._relay).epoch
        nodes, left = self._bridge.nodes + others, self._bridge.left + self._relay.left
        self._replica.set_guests(frozenset(info.node_id for info in others))
        self._told = frames.Directory(
            nodes=nodes, epoch=epoch, left=left, clock=clock, settled=self._bridge.settled
        )
        self._replica.receive(self._told)
