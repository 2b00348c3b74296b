"""Manages a bridge's links to other bridges: sends frames over them, and notices their loss.

A link begins when both bridges have proved themselves, over any :class:`~ftweb.relay.wire.Wire`. It
carries four kinds of frames: ``link_state``, ``routed``, ``ping`` and ``pong``.

- A bridge sends its ``link_state`` to every neighbour, and each neighbour passes on what is new. A
  new neighbour gets everything that is known. Losses are reported at once, arrivals at most
  LINK_STATES_PER_SECOND times a second.
- A frame for a distant node or bridge takes the cheapest path (:mod:`ftweb.relay.routes`), over at
  most LINK_HOPS links. If the frame with its envelope is too large, it is dropped: no honest node
  sends such a frame, and it would end the link.
- Both ends ping. After LINK_SILENCE_SECONDS of silence a link is down, and bridges, nodes and
  clients without another path are reported lost at once. Time in which this bridge itself stood
  still, because of a slow disk or a paused process, does not count, since frames are then waiting
  to be read.
- Two bridges keep one link. If both open one at the same time, the one opened by the lower id
  stays. An older link from an earlier start, or opened by the same side, is replaced.
- If a node disappears from a bridge that can still be reached, it has died, unless that bridge sent
  ``node_down`` before. If it disappears together with its bridge, the request that it was handling
  is not to blame.

A hundred bridges have 4,950 links. So a group of more than FEW_BRIDGES saves messages:

- A report is passed on only to bridges that have no link with its author. While links are coming
  up, that waits for SETTLE_SECONDS: by then it is rarely needed.
- Paths are chosen by their number of links. Round trips vary with load, and would all be reported.
- Head counts are reported so that each bridge hears LINK_STATES_PER_SECOND of them in all.
- Requests that arrive in one turn of the loop go to the host in one frame.
- With more than LINKED_BRIDGES only links in use are watched this closely. Idle ones take turns,
  and are pinged at once when there is a sign of trouble.
"""

from __future__ import annotations

import asyncio
import logging
from collections import OrderedDict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Final, Protocol

import msgspec

from ftweb.alarm import Alarm
from ftweb.errors import FrameError
from ftweb.limits import (
    BATCH_BYTES,
    ENVELOPE_BYTES,
    FEW_BRIDGES,
    FRAME_BYTES,
    LINK_HOPS,
    LINK_PING_SECONDS,
    LINK_SILENCE_SECONDS,
    LINK_STATES_PER_SECOND,
    LINKED_BRIDGES,
    SLOW_READER_BYTES,
)
from ftweb.protocol import codec, frames
from ftweb.relay.connection import GOING_AWAY, REPLACED, SILENT
from ftweb.relay.routes import Remote, RoutingTable
from ftweb.relay.wire import Prepared, Wire

_log = logging.getLogger(__name__)

SETTLE_SECONDS: Final = 1.0
"""A new bridge has linked with all that it can reach by then."""

_SLOW: Final = 1013
_RTT_STEP: Final = 2.0
"""A round trip must change by this many milliseconds before routes are recomputed."""
_DEPARTURES_KEPT: Final = 256
"""How many announced departures are remembered until a report confirms them."""


@dataclass(frozen=True, kw_only=True, slots=True)
class Peer:
    """The authenticated bridge at the other end."""

    bridge: str
    start: int
    initiator: str
    """Id of the bridge that opened the link."""


@dataclass(kw_only=True, slots=True, eq=False)
class Link:
    """A link that is up."""

    peer: Peer
    wire: Wire
    heard_at: float
    rtt: float = 0.0
    """Milliseconds; smoothed, so that routes do not flap."""
    routed_rtt: float = 0.0
    """The round trip that the current routes are based on."""
    pinged_at: float = 0.0
    pings: int = 0
    asked: bool = False
    """Nothing has come since the last ping."""
    used_at: float = float("-inf")
    """When it last carried a routed frame."""
    owed: set[str] = field(default_factory=set)
    """Bridges whose reports wait to be passed on over it."""
    owed_since: float = 0.0

    def owe(self, bridges: Iterable[str], now: float) -> None:
        """Pass the reports of these bridges on later, if that is still needed then."""
        if not self.owed:
            self.owed_since = now
        self.owed.update(bridges)

    def write(self, prepared: Prepared) -> None:
        """Queue a frame; a peer that does not read is cut off."""
        backlog = self.wire.backlog
        if backlog and backlog + len(prepared) > SLOW_READER_BYTES:
            self.wire.close(_SLOW, "slow_reader")
        else:
            self.wire.write(prepared)


class LinkListener(Protocol):
    """Receives the events of all links (:mod:`ftweb.relay.bridge_relay`)."""

    def describe(self) -> frames.LinkState:
        """Build this bridge's report. :class:`Links` fills in ``seq`` and ``neighbours``."""

    def clock(self) -> float:
        """Return the time in milliseconds, on the clock to which ``since`` refers."""

    def on_routed(self, to: str, frame: frames.Frame, text: str) -> None:
        """Handle a routed frame for this bridge, or for a node behind it."""

    def on_nodes_lost(self, nodes: Mapping[str, bool]) -> None:
        """Handle the loss of remote nodes. Each value says whether the node died."""

    def on_node_moved(self, node_id: str) -> None:
        """Handle a node's move to another bridge. Any socket that it has here is stale."""

    def on_bridges_changed(self) -> None:
        """Handle a change in what is known about the other bridges."""


class Links:
    """This bridge's links. ``start`` is its start time, in milliseconds since 1970."""

    def __init__(
        self, *, bridge: str, start: int, loop: asyncio.AbstractEventLoop, listener: LinkListener
    ) -> None:
        self.bridge = bridge
        self.start = start
        self.routes = RoutingTable(bridge)
        self._loop = loop
        self._listener = listener
        self._links: dict[str, Link] = {}
        self._seq = 0
        self._told: frames.LinkState | None = None
        self._told_at = float("-inf")
        self._report_alarm = Alarm(loop, self._tell)
        self._heartbeat_alarm = Alarm(loop, self._heartbeat)
        self._left: OrderedDict[str, None] = OrderedDict()
        self._requests: dict[str, list[str]] = {}
        """Encoded requests that wait for the end of this turn, by host."""
        self._request_bytes = 0
        self._closed = False

    @property
    def many(self) -> bool:
        """Whether the group is large enough to save messages."""
        return self.routes.size > FEW_BRIDGES

    # --- links ------------------------------------------------------------------------------

    def up(self, peer: Peer, wire: Wire) -> Link | None:
        """Add a link. Closes it and returns None if it is a duplicate."""
        if self._closed:
            wire.close(GOING_AWAY, "the bridge is stopping")
            return None
        older = self._links.get(peer.bridge)
        if older is not None and not older.wire.closing:
            lower = min(self.bridge, peer.bridge)
            crossed = older.peer.initiator != peer.initiator
            if older.peer.start == peer.start and crossed and older.peer.initiator == lower:
                wire.close(REPLACED, "there is a link already")
                return None
        link = Link(peer=peer, wire=wire, heard_at=self._loop.time())
        self._links[peer.bridge] = link
        if older is not None:
            older.wire.close(REPLACED, "replaced by a newer link")
            link.rtt = older.rtt
        _log.debug("Linked with bridge %s.", peer.bridge)
        self._ping(link)
        if self.many:
            link.owe((state.bridge for state in self.routes.ever), link.heard_at)
        else:
            for state in self.routes.ever:
                link.write(Prepared(codec.encode(state)))
        self._rewire()
        self._told = None  # the new neighbour has to be told in any case
        if self.many:
            self.tell()
        else:
            self._tell()
        self._heartbeat_alarm.set_if_idle(LINK_PING_SECONDS)
        return link

    def down(self, link: Link) -> None:
        """Remove a link whose wire has ended."""
        if self._links.get(link.peer.bridge) is link:
            if len(self._links) == LINKED_BRIDGES:
                self._doubt(self._links)  # idle links stop taking turns, and were silent for long
            del self._links[link.peer.bridge]
            _log.debug("The link with bridge %s is down.", link.peer.bridge)
            self._rewire()
            self.tell(at_once=True)

    def close(self) -> None:
        """Stop the timers and close all links."""
        self._closed = True
        self._heartbeat_alarm.cancel()
        self._report_alarm.cancel()
        for link in list(self._links.values()):
            link.wire.close(GOING_AWAY, "the bridge is stopping")

    @property
    def direct(self) -> list[Link]:
        """The links that are up."""
        return list(self._links.values())

    def is_linked(self, bridge: str) -> bool:
        """Whether there is a direct link with a bridge."""
        return bridge in self._links

    def _rewire(self) -> None:
        before, many = self.routes.nodes, self.many
        for link in self._links.values():
            link.routed_rtt = 0.0 if many else link.rtt
        self.routes.links({bridge: link.routed_rtt for bridge, link in self._links.items()})
        self._compare(before, died_at=None)

    # --- heartbeats -------------------------------------------------------------------------

    def _heartbeat(self) -> None:
        now = self._loop.time()
        stood_still = max(0.0, now - self._heartbeat_alarm.due)
        for link in list(self._links.values()):
            link.heard_at = min(now, link.heard_at + stood_still)
            if link.owed and now - link.owed_since >= SETTLE_SECONDS:
                self._catch_up(link)
            in_use = now - link.used_at < 2 * LINK_SILENCE_SECONDS
            if not link.asked and self._takes_turns:
                if now - link.heard_at > LINK_PING_SECONDS * (1 if in_use else len(self._links)):
                    self._probe(link)
            elif now - link.heard_at > LINK_SILENCE_SECONDS:
                _log.info("Bridge %s has fallen silent.", link.peer.bridge)
                if in_use:
                    self._doubt(self._links)  # it may be this bridge that is cut off
                link.wire.close(SILENT, "nothing heard")
                self.down(link)
            else:
                self._ping(link)
        if self._links:
            self._heartbeat_alarm.set(LINK_PING_SECONDS)

    @property
    def _takes_turns(self) -> bool:
        """Whether there are so many links that idle ones are pinged in turns."""
        return len(self._links) >= LINKED_BRIDGES

    def _doubt(self, bridges: Iterable[str]) -> None:
        if self._takes_turns:
            for bridge in list(bridges):
                link = self._links.get(bridge)
                if link is not None and not link.asked:
                    self._probe(link)

    def _probe(self, link: Link) -> None:
        """Ping a link that had no reason to speak: its silence until now does not count."""
        link.heard_at = max(link.heard_at, self._loop.time() - LINK_PING_SECONDS)
        self._ping(link)

    def _ping(self, link: Link) -> None:
        link.asked = True
        link.pings += 1
        link.pinged_at = self._loop.time()
        link.write(Prepared(codec.encode(frames.Ping(n=link.pings, rtt=link.rtt))))

    def _pong(self, link: Link, frame: frames.Pong) -> None:
        if frame.n != link.pings:
            return
        measured = (self._loop.time() - link.pinged_at) * 1000
        link.rtt = measured if link.rtt == 0 else link.rtt * 0.8 + measured * 0.2
        if not self.many and abs(link.rtt - link.routed_rtt) > max(_RTT_STEP, link.routed_rtt / 2):
            self._rewire()
            self.tell()

    # --- in ---------------------------------------------------------------------------------

    def receive(self, link: Link, frame: frames.Frame, text: str) -> None:
        """Handle a frame that has come over a link.

        Raises:
            FrameError: links do not carry this kind of frame.
        """
        link.heard_at, link.asked = self._loop.time(), False
        match frame:
            case frames.Routed():
                link.used_at = link.heard_at
                self._handle_routed(frame)
            case frames.Ping():
                link.write(Prepared(codec.encode(frames.Pong(n=frame.n))))
            case frames.Pong():
                self._pong(link, frame)
            case frames.LinkState():
                self._state(link, frame, text)
            case _:
                tag = frame.__struct_config__.tag
                raise FrameError(f"A link does not carry a {tag} frame.")

    def _state(self, link: Link, state: frames.LinkState, text: str) -> None:
        before, had = self.routes.nodes, self.routes.neighbours_of(state.bridge)
        if not self.routes.update(state, self._listener.clock()):
            return
        has = self.routes.neighbours_of(state.bridge)
        self._spread(state.bridge, Prepared(text), came_by=link, settled=has <= had)
        self._doubt(sorted(had - has))
        if self.routes.nodes is before:  # as with most reports
            self._listener.on_bridges_changed()
            return
        for node_id, remote in self.routes.nodes.items():
            was = before.get(node_id)
            if was is None or was.bridge != remote.bridge:
                self._listener.on_node_moved(node_id)
        self._compare(before, died_at=state.bridge)

    def _spread(self, author: str, report: Prepared, *, came_by: Link, settled: bool) -> None:
        """Pass a report on to the neighbours that may lack it."""
        many = self.many
        have_it = {author, *self.routes.neighbours_of(author)} if many else ()
        for link in [link for bridge, link in self._links.items() if bridge not in have_it]:
            if link is came_by:
                continue
            if many and (author in link.owed or not settled):
                link.owe([author], came_by.heard_at)
            else:
                link.write(report)

    def _catch_up(self, link: Link) -> None:
        owed, link.owed = link.owed - {link.peer.bridge}, set()
        for author in sorted(owed):
            state = self.routes.state_of(author)
            linked = link.peer.bridge in self.routes.neighbours_of(author)
            if state is not None and not (linked and self.routes.next_hop(author)):
                link.write(Prepared(codec.encode(state)))

    def _compare(self, before: Mapping[str, Remote], *, died_at: str | None) -> None:
        """Report lost nodes. Those that left the bridge ``died_at`` unannounced have died."""
        nodes = self.routes.nodes
        reachable = died_at is not None and self.routes.next_hop(died_at) is not None
        gone: dict[str, bool] = {}
        for node_id, remote in before.items():
            if node_id in nodes:
                continue
            left = node_id in self._left
            self._left.pop(node_id, None)
            gone[node_id] = remote.bridge == died_at and reachable and not left
        if gone:
            self._listener.on_nodes_lost(gone)
        self._listener.on_bridges_changed()

    def mark_leaving(self, node_id: str) -> None:
        """Record that a remote node has said that it is leaving, so it will not count as dead."""
        self._left[node_id] = None
        if len(self._left) > _DEPARTURES_KEPT:
            self._left.popitem(last=False)

    # --- our reports --------------------------------------------------------------------------

    def tell(self, *, at_once: bool = False) -> None:
        """Report a change at this bridge to the others."""
        self._tell_after(0.0 if at_once else 1 / LINK_STATES_PER_SECOND)

    def tell_head_count(self) -> None:
        """Report to the other bridges that a client has come or gone."""
        self._tell_after((self.routes.size if self.many else 1) / LINK_STATES_PER_SECOND)

    def _tell_after(self, pause: float) -> None:
        if self._closed or not self._links:
            return  # a new link gets a report anyway
        # Never at once, so that one report covers a whole turn of the loop.
        self._report_alarm.set_by(max(self._loop.time(), self._told_at + pause))

    def _tell(self) -> None:
        self._report_alarm.cancel()
        neighbours = [
            frames.Neighbour(bridge=bridge, rtt=round(link.routed_rtt, 3))
            for bridge, link in self._links.items()
        ]
        state = msgspec.structs.replace(
            self._listener.describe(),
            seq=self._seq,
            neighbours=neighbours,
            now=self._told.now if self._told is not None else 0.0,
        )
        if state == self._told:
            return
        self._seq += 1
        self._told_at = self._loop.time()
        self._told = msgspec.structs.replace(state, seq=self._seq, now=self._listener.clock())
        prepared = Prepared(codec.encode(self._told))
        for link in list(self._links.values()):
            link.write(prepared)

    # --- routing ------------------------------------------------------------------------------

    def send(self, to: str, text: str) -> bool:
        """Send an encoded frame to a node behind another bridge, or to another bridge.

        Returns:
            False if no path leads there, or it is too large.
        """
        encoded = text.encode()
        if len(encoded) > FRAME_BYTES - ENVELOPE_BYTES:
            return False
        if not (self.many and text.startswith(codec.FORWARD)):
            return self._pass_on(frames.Routed(to=to, hops=1, frame=msgspec.Raw(encoded)))
        if self._request_bytes + len(encoded) > BATCH_BYTES:
            self._send_requests()
        if not self._requests:
            self._loop.call_soon(self._send_requests)
        self._requests.setdefault(to, []).append(text)
        self._request_bytes += len(encoded)
        return self.routes.next_hop(to) is not None

    def _send_requests(self) -> None:
        waiting, self._requests, self._request_bytes = self._requests, {}, 0
        for to, texts in waiting.items():
            self.send(to, codec.join_forwards(texts))

    def broadcast(self, frame: frames.Frame) -> None:
        """Send a frame to every other bridge that can be reached."""
        text = codec.encode(frame)
        for state in self.routes.bridges:
            self.send(state.bridge, text)

    def _handle_routed(self, routed: frames.Routed) -> None:
        if routed.to != self.bridge and self.routes.next_hop(routed.to) is not None:
            if routed.hops < LINK_HOPS:
                self._pass_on(msgspec.structs.replace(routed, hops=routed.hops + 1))
            return
        text = bytes(routed.frame).decode()
        self._listener.on_routed(routed.to, codec.decode(text), text)

    def _pass_on(self, routed: frames.Routed) -> bool:
        hop = self.routes.next_hop(routed.to)
        link = None if hop is None else self._links.get(hop)
        if link is None:
            return False
        link.used_at = self._loop.time()
        link.write(Prepared(codec.encode(routed)))
        return True
