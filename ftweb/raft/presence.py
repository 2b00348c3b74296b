"""Tracks which nodes are reachable, using the directory and lost-hints from outside Raft.

- The directory is the bridges' list of all nodes that are reachable now, this one included. A new
  list replaces the old one. A lost-hint is faster and concerns one node. Both only decide who is
  asked, added or dropped, never what is committed.
- A member that is reported lost, or is missing from the directory, counts as dead after
  ``lost_grace`` unless it returns or sends a message.
- A member that has not answered for ``silence`` counts as dead even if it is listed, since frozen
  tabs keep their sockets. It is *shunned* until it shows a sign of life: a message, a new
  connection (``since``) or a change of visibility.
- A hint was wrong if the node sends a message later, or if the directory has not confirmed it
  within ``silence``. The node then counts as listed again. No new directory would say so, since
  nothing has changed for the bridges.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from collections.abc import Set as AbstractSet

from msgspec.structs import replace

from ftweb.limits import SITE_VOTERS
from ftweb.raft.settings import Settings
from ftweb.raft.slow_hosts import SlowHosts
from ftweb.raft.types import Milliseconds, NodeId, NodeKind, PeerInfo

NATIVE, FIRST_HOST, LOCAL_VISIBLE, LOCAL_HIDDEN = range(4)
PRESENTER, REMOTE_VISIBLE, REMOTE_HIDDEN, BRIDGE = range(4, 8)
"""Rank classes for choosing the host, best first."""


REMEMBERED_LOSSES = 64
"""Recent hints to keep: several times the number of members. Ids are never reused."""


def rank_class(info: PeerInfo, first_host: str = "") -> int:
    """Return how fit a node is to host, as a class of rank. Lower is better.

    A bridge runs no handlers, so it comes last, and a hidden phone is about to be frozen. Any
    leader can write ``first_host``, so it counts only for a device that a bridge vouches for.
    """
    if info.kind is NodeKind.BRIDGE:
        return BRIDGE
    if info.native:
        return NATIVE
    if info.device_id == first_host and info.visible and (info.local or info.presenter):
        return FIRST_HOST
    if info.local:
        return LOCAL_VISIBLE if info.visible else LOCAL_HIDDEN
    if not info.visible:
        return REMOTE_HIDDEN
    return PRESENTER if info.presenter else REMOTE_VISIBLE


def _sign_of_life(info: PeerInfo) -> tuple[Milliseconds, bool]:
    return info.since, info.visible


class PeerPresence:
    """One node's view of which others are listed, lost, dead or shunned."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self.infos: dict[NodeId, PeerInfo] = {}
        """The directory, without the nodes since reported lost."""
        self.tabs: set[NodeId] = set()
        self.site_machines = SITE_VOTERS
        """How many durable nodes make a site (:mod:`ftweb.raft.site`)."""
        self.known = False
        """Whether any directory has arrived."""
        self.lost_at: dict[NodeId, Milliseconds] = {}
        self.slow_hosts = SlowHosts()
        self._listed: dict[NodeId, PeerInfo] = {}
        """The directory as received."""
        self._class_since: dict[NodeId, tuple[int, Milliseconds]] = {}
        self._shunned: dict[NodeId, tuple[Milliseconds, bool] | None] = {}

    def update(self, infos: Sequence[PeerInfo], now: Milliseconds) -> None:
        """Replace the directory."""
        self.known = True
        self.infos = self._listed = {info.node_id: info for info in infos}
        self.tabs = {info.node_id for info in infos if info.kind is NodeKind.TAB}
        before, self._class_since = self._class_since, {}
        for node, info in self.infos.items():
            found = rank_class(info)
            earlier = before.get(node)
            same = earlier is not None and earlier[0] == found
            self._class_since[node] = earlier if earlier and same else (found, now)
            self.lost_at.pop(node, None)
        for node, life in list(self._shunned.items()):
            there = self.infos.get(node)
            if there is None or _sign_of_life(there) != life:
                del self._shunned[node]

    def drop_requests_for_lead(self, own: NodeId) -> None:
        """Forget which others ask for the lead. Only leaders get news, so that may be long over."""
        self.infos = {
            node: replace(info, wants_lead=False) if info.wants_lead and node != own else info
            for node, info in self.infos.items()
        }

    def report_lost(self, node: NodeId, now: Milliseconds) -> None:
        """Record a hint that a node has just gone."""
        self.lost_at.setdefault(node, now)
        while len(self.lost_at) > REMEMBERED_LOSSES:
            del self.lost_at[next(iter(self.lost_at))]
        if node in self.infos:  # a new dict: others may hold the old one
            self.infos = {known: info for known, info in self.infos.items() if known != node}
        self._class_since.pop(node, None)

    def record_message(self, node: NodeId, now: Milliseconds) -> None:
        """Record that a node is alive, unless its message was in flight when the hint arrived."""
        lost_at = self.lost_at.get(node)
        if lost_at is not None and now - lost_at >= self._settings.lost_grace / 2:
            self._mark_alive(node, now)
        if node in self._shunned:
            del self._shunned[node]

    def review(self, now: Milliseconds) -> None:
        """Drop hints that the directory has not confirmed."""
        for node, lost_at in list(self.lost_at.items()):
            if node in self._listed and now - lost_at >= self._settings.silence:
                self._mark_alive(node, now)

    def _mark_alive(self, node: NodeId, now: Milliseconds) -> None:
        del self.lost_at[node]
        info = self._listed.get(node)
        if info is not None and node not in self.infos:
            self.infos = {**self.infos, node: info}
            self._class_since[node] = rank_class(info), now

    def dead(
        self,
        members: Iterable[NodeId],
        *,
        silent: Callable[[NodeId], bool],
        now: Milliseconds,
    ) -> set[NodeId]:
        """Return the members to drop. Marks missing ones and shuns silent ones."""
        found = set()
        for node in members:
            if self.known and node not in self.infos:
                self.lost_at.setdefault(node, now)
            lost_at = self.lost_at.get(node)
            if lost_at is not None and now - lost_at >= self._settings.lost_grace:
                found.add(node)
            elif silent(node):
                found.add(node)
                info = self.infos.get(node)
                self._shunned.setdefault(node, _sign_of_life(info) if info else None)
        return found

    @property
    def shunned(self) -> AbstractSet[NodeId]:
        return self._shunned.keys()

    def settled_for(self, node: NodeId, now: Milliseconds) -> Milliseconds:
        """How long a node has been present in its current rank class."""
        found = self._class_since.get(node)
        return now - found[1] if found else 0.0
