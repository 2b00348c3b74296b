"""Represents the clients that have joined a relay: one connection each, and their registry.

- A connection never waits. Data that cannot be written yet stays in the transport's buffer. Beyond
  SLOW_READER_BYTES the socket is closed, since the peer reads too slowly (1013). An empty buffer
  takes a frame of any size.
- A client that joins again with the same id replaces its older connection, which is left over from
  a change of network. Its replica moves to the new connection, so a host that changes its socket
  stays host.
- A node id belongs to one connection at a time; only its own client may take it over.
- Participants are counted as devices, since two tabs of one browser are one person.
- When there are too many client sessions, a new one evicts the one that has been idle longest. So
  each address may open only NEW_SESSIONS in an hour, and NEW_SESSIONS_IN_ALL at all bridges
  together.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field

from ftweb.errors import FrameError
from ftweb.limits import (
    CONNECTIONS,
    CONNECTIONS_PER_ADDRESS,
    NEW_SESSIONS,
    NEW_SESSIONS_IN_ALL,
    NEW_SESSIONS_SECONDS,
    NODES_PER_MINUTE,
    SLOW_READER_BYTES,
    STATE_BYTES,
)
from ftweb.protocol import codec
from ftweb.protocol.frames import Error, FinalPosition, Frame, Leads, Source
from ftweb.relay.bucket import TokenBuckets
from ftweb.relay.wire import Prepared, Wire

CLOSE_CODES = {
    "bad_frame": 4400,
    "too_large": 4400,
    "too_deep": 4400,
    "node_id_in_use": 4400,
    "bad_proof": 4400,
    "bad_token": 4401,
    "class_ended": 4401,
    "door_locked": 4401,
    "device_removed": 4401,
    "hello_timeout": 4408,
    "version_mismatch": 4409,
    "other_server": 4409,
    "same_bridge": 4409,
    "copied_bridge": 4409,
    "one_bridge_only": 4409,
    "rate_limited": 4429,
    "too_many_connections": 4503,
    "slow_reader": 1013,
}
"""Error code → WebSocket close code: HTTP's number with a 4 in front where there is one."""

GOING_AWAY = 1001
REPLACED = 4000
"""The same client has connected again. The older socket must not reconnect."""
MOVE = 4002
"""Reconnect to another bridge: this one has more than its share of clients."""
CLOSED = 1000
"""The page closed the socket itself. A page that crashes sends no close frame."""
SILENT = 4408
"""Nothing came for SILENCE_SECONDS."""


@dataclass(kw_only=True, slots=True)
class LocalNode:
    """The replica that runs behind a connection."""

    node_id: str
    visible: bool
    since: float
    epoch: int = 0
    """The epoch that it reported; 0 for none."""
    leads: Leads | None = None
    """Its claim to lead, which the bridge's own replica may not know yet."""
    sockets: int = 0
    """How often its client has changed sockets since it came up."""
    left: list[FinalPosition] = field(default_factory=list)
    """Its last position in each earlier epoch."""
    reaches: list[str] = field(default_factory=list)
    """The members to which it has a data channel."""
    channels: list[str] | None = None
    """All clients to which it has one; None until it knows that it is a member."""
    ways: list[str] = field(default_factory=list)
    """The clients that have a way back to it, asleep or not."""
    alone_since: float | None = None
    """Since when it has been a member without a channel beyond this laptop."""
    isolated: bool = False
    """That has lasted too long (:mod:`ftweb.relay.isolation`)."""
    vouched_at: float = float("-inf")
    """When the host last said that all members rest (:mod:`ftweb.relay.host_watch`)."""
    leave_by: float | None = None
    """When it must be gone, since its device may not host any more (:mod:`ftweb.relay.trust`)."""
    outdated: tuple[int, int, int] | None = None
    """Its :attr:`claim` when the bridge began an epoch, which it may repeat until it notices."""

    @property
    def claim(self) -> tuple[int, int, int] | None:
        """The epoch and term in which it says that it leads, and over which socket."""
        return None if self.leads is None else (self.leads.epoch, self.leads.term, self.sockets)


@dataclass(kw_only=True, slots=True, eq=False, weakref_slot=True)
class RelayConnection:
    """A client that has joined, with its socket and perhaps its node."""

    wire: Wire
    client_id: str
    device_id: str
    presenter: bool
    local: bool
    """It comes from the bridge's own machine."""
    last_heard: float
    native: bool = False
    """It is a native host's, and no client (:mod:`ftweb.native.supervisor`)."""
    address: str = ""
    """The socket's remote address."""
    addresses: tuple[str, ...] = ()
    """The addresses at which other devices reach it, as far as this relay can tell."""
    stays: bool = False
    """It is never asked to move: it may be unable to reach another bridge."""
    began: int | None = None
    """The class into which a bridge has let it (:mod:`ftweb.app.machine.door`)."""
    ticket: str = ""
    vouchers: tuple[str, str] = ("", "")
    """For its welcome: one while it may not host, and one while it may."""
    out: str | None = None
    """Why it is shut out, as an error code (:mod:`ftweb.relay.door`)."""
    rtt: float = 0.0
    node: LocalNode | None = None
    renewing: str = ""
    """The id of the node that it has been told to replace, until it does."""
    nodes_since: float = 0.0
    nodes_up: int = 0
    """Replicas announced in the minute that began at ``nodes_since``."""
    sessions: TokenBuckets | None = None
    """Limits new sessions per address. The registry sets it."""
    leaving: bool = False
    """The client said ``bye``."""
    gave_up: bool = False
    """One side heard nothing and closed the socket: the network had failed, not the page."""
    state_epoch: int = -1
    state_index: int = 0
    """Which state the client holds; epoch -1 for none."""
    came_from: tuple[int, int] = (0, 0)
    """The epoch and index that its hello has named."""
    message_index: int = 0
    """The ``message_index`` of its hello."""
    seen_index: int = 0
    """It has been sent all that it may see up to this index. At least ``state_index``."""
    hidden: bool = False
    """It is a page that nobody looks at, so changes may be held back."""
    active_until: float = float("-inf")
    """Until then it gets them all the same."""
    resync_at: float = float("-inf")
    """The earliest time at which another ``resync`` is answered."""
    resync_waits: bool = False
    extra_backlog: int = 0
    """How much more may wait to be sent, since the client was sent a state beyond STATE_BYTES."""

    @property
    def source(self) -> Source:
        """Who its client is, as handlers see it."""
        return Source(client_id=self.client_id, device_id=self.device_id, presenter=self.presenter)

    @property
    def alive_at(self) -> float:
        """When it was last heard, or had no reason to speak because its node rests."""
        return max(self.last_heard, self.node.vouched_at) if self.node else self.last_heard

    def send(self, frame: Frame) -> None:
        """Encode and send one frame."""
        self.send_prepared(Prepared(codec.encode(frame)))

    def send_prepared(self, prepared: Prepared) -> None:
        """Send an encoded frame."""
        wire = self.wire
        backlog, size = wire.backlog, len(prepared)
        if size > STATE_BYTES:
            self.extra_backlog = size - STATE_BYTES
        if backlog and backlog + size > SLOW_READER_BYTES + self.extra_backlog:
            wire.close(CLOSE_CODES["slow_reader"], "slow_reader")
        else:
            wire.write(prepared)

    def count_node_start(self, now: float) -> None:
        """Count a newly announced replica.

        Raises:
            FrameError: ``rate_limited``.
        """
        if now - self.nodes_since >= 60.0:
            self.nodes_since, self.nodes_up = now, 0
        self.nodes_up += 1
        if self.nodes_up > NODES_PER_MINUTE:
            raise FrameError(
                f"At most {NODES_PER_MINUTE} replicas a minute may come up behind one socket.",
                code="rate_limited",
            )

    def may_open(self, sessions: int) -> bool:
        """Count new sessions against its address; False if that is over its limit. 0 only
        checks."""
        if self.sessions is None:
            return True
        return self.sessions.take(self.address, self.last_heard, cost=sessions)

    def fail(self, code: str, message: str) -> None:
        """Send the client a fatal error, then close."""
        fail(self.wire, code, message)


def fail(wire: Wire, code: str, message: str) -> None:
    """Send a fatal ``error`` frame and close with the matching close code."""
    wire.write(Prepared(codec.encode(Error(code=code, message=message))))
    wire.close(CLOSE_CODES[code], code)


class Registry:
    """The clients and nodes of one relay. It admits up to ``places`` sockets."""

    def __init__(self, places: int = CONNECTIONS) -> None:
        self.places = places
        self._open: Counter[str] = Counter()
        self._clients: dict[str, RelayConnection] = {}
        self._nodes: dict[str, RelayConnection] = {}
        self._presenting: dict[str, str] = {}
        self._devices: dict[str, list[RelayConnection]] = {}
        self.sessions = TokenBuckets(rate=NEW_SESSIONS / NEW_SESSIONS_SECONDS, burst=NEW_SESSIONS)
        """Each address's allowance of new sessions."""

    # --- counting ---------------------------------------------------------------------------

    def admit(self, address: str) -> bool:
        """Count a new socket from an address; False if there are too many."""
        if self._open.total() >= self.places or self._open[address] >= CONNECTIONS_PER_ADDRESS:
            return False
        self._open[address] += 1
        return True

    def release(self, address: str) -> None:
        """Stop counting an admitted socket, which has ended."""
        self._open[address] -= 1
        if not self._open[address]:
            del self._open[address]

    def share_sessions(self, *, bridges: int) -> None:
        """Split each address's allowance of sessions among this many bridges."""
        self.sessions.price = max(1.0, bridges * NEW_SESSIONS / NEW_SESSIONS_IN_ALL)

    # --- clients ----------------------------------------------------------------------------

    def add(self, connection: RelayConnection) -> RelayConnection | None:
        """Add a connection. Returns the one that it replaces, if any."""
        older = self._clients.get(connection.client_id)
        if older is not None:
            self.remove(older)
        connection.sessions = self.sessions
        self._clients[connection.client_id] = connection
        self._devices.setdefault(connection.device_id, []).append(connection)
        if connection.presenter:
            self._presenting[connection.client_id] = connection.device_id
        if older is not None and older.node is not None:
            node, older.node = older.node, None
            node.sockets += 1
            self.add_node(connection, node)
        return older

    def remove(self, connection: RelayConnection) -> bool:
        """Remove a connection; False if it was not registered. It keeps its ``node``."""
        if self._clients.get(connection.client_id) is not connection:
            return False
        del self._clients[connection.client_id]
        self._presenting.pop(connection.client_id, None)
        self._devices[connection.device_id].remove(connection)
        if not self._devices[connection.device_id]:
            del self._devices[connection.device_id]
        self._release_node(connection)
        return True

    def client(self, client_id: str) -> RelayConnection | None:
        return self._clients.get(client_id)

    def of_device(self, device_id: str) -> list[RelayConnection]:
        return list(self._devices.get(device_id, ()))

    def __iter__(self) -> Iterator[RelayConnection]:
        """Iterate over a copy, so that the caller may close connections."""
        return iter(list(self._clients.values()))

    def __len__(self) -> int:
        return len(self._clients)

    @property
    def devices(self) -> Collection[str]:
        """The ids of the devices online."""
        return self._devices.keys()

    @property
    def participants(self) -> int:
        """Devices online."""
        return len(self._devices)

    @property
    def presenters(self) -> int:
        """Devices that have a presenter's page open."""
        return len(set(self._presenting.values()))

    # --- nodes ------------------------------------------------------------------------------

    def add_node(self, connection: RelayConnection, node: LocalNode) -> bool:
        """Register a connection's node; False if another client has that id."""
        holder = self._nodes.get(node.node_id)
        if holder is not None and holder is not connection:
            return False
        self.remove_node(connection)
        connection.node = node
        self._nodes[node.node_id] = connection
        return True

    def remove_node(self, connection: RelayConnection) -> None:
        """Unregister a connection's node, whose replica has ended."""
        self._release_node(connection)
        connection.node = None

    def _release_node(self, connection: RelayConnection) -> None:
        node = connection.node
        if node is not None and self._nodes.get(node.node_id) is connection:
            del self._nodes[node.node_id]

    def with_node(self, node_id: str | None) -> RelayConnection | None:
        """The connection behind which a node runs."""
        return None if node_id is None else self._nodes.get(node_id)

    def nodes(self) -> list[RelayConnection]:
        """All connections with a replica, longest up first."""
        return list(self._nodes.values())
