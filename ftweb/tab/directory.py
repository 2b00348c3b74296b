"""Merges the bridge's directory with that of the relay in this tab.

A node is reachable if either lists it: when a bridge returns, nodes move to it one by one.
"""

from __future__ import annotations

from typing import Final

from ftweb.protocol import frames
from ftweb.replica.replica import Replica

NOBODY: Final = frames.Directory(nodes=[])


class MergedDirectory:
    """Tells the tab's replica which nodes can be reached."""

    def __init__(self, replica: Replica) -> None:
        self._replica = replica
        self._bridge = NOBODY
        self._relay = NOBODY
        self.settled = False
        """The others have had time to join the relay, so its directory can be trusted."""

    def of_bridge(self, directory: frames.Directory) -> None:
        """Set the bridge's directory; ``NOBODY`` if the bridge is gone."""
        self._bridge = directory
        if directory.nodes or self.settled:
            self.tell(clock=directory.clock)

    def of_relay(self, directory: frames.Directory) -> None:
        """Set the directory of this tab's relay."""
        self._relay = directory
        if self.settled:
            self.tell()

    def tell(self, *, clock: int = 0) -> None:
        """Send the merged directory to the node. The bridge's ``clock`` counts only while new."""
        known = {info.node_id for info in self._bridge.nodes}
        others = [info for info in self._relay.nodes if info.node_id not in known]
        # The epoch is that of the bridges in the list, and a relay in a tab lists none.
        epoch = (self._bridge if known else self._relay).epoch
        nodes, left = self._bridge.nodes + others, self._bridge.left + self._relay.left
        self._replica.set_guests(frozenset(info.node_id for info in others))
        self._replica.receive(
            frames.Directory(
                nodes=nodes, epoch=epoch, left=left, clock=clock, settled=self._bridge.settled
            )
        )
