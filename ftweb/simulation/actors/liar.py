"""A malicious page: it sends any valid frame at any moment, and overhears all traffic.

- It has the join code. It sees what crosses the Wi-Fi in plain text: ids, terms, requests and
  replies. It has nobody else's keys.
- It replays overheard frames, or builds frames of any kind from overheard field values, sometimes
  slightly altered.
- With trusted hosting it may send anything. Where anyone may host, it announces no node: that node
  could vote and lead, and consensus does not tolerate lying members.
- It stays active to the end, and no invariant is relaxed for the other pages.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import cache
from typing import Any, Final

import msgspec
from msgspec import inspect

from ftweb.app.machine.lineage import Replayable
from ftweb.errors import FrameError
from ftweb.protocol import codec, frames
from ftweb.raft import messages
from ftweb.simulation.actors.bridge import Caller, Place
from ftweb.simulation.actors.node import Environment
from ftweb.simulation.actors.node_worker import NodeWorker
from ftweb.simulation.actors.proofs import ChecksumProver
from ftweb.simulation.checks.history import LIAR
from ftweb.simulation.world.network import End, NetworkPath, Socket
from ftweb.simulation.world.world import Process, World
from ftweb.tab.messages import Incoming, WireClosed, WireIn, WireOpen

PAUSE: Final = 0.01
"""The average number of seconds between lies."""

VISIT: Final = 100.0
"""Milliseconds that it stays at a tab."""

PAYLOADS: Final = (
    {"do": "lie"},
    {"ftweb": "offer", "device_id": LIAR},
    {"ftweb": "trust", "device_id": LIAR, "trusted": True},
)
"""Its own requests. None changes the app's state: such a change would be legitimate, but would make
the other clients' answers impossible to check."""

FROM_CLIENTS: Final = (
    frames.Raft,
    frames.NodeUp,
    frames.NodeUpdate,
    frames.NodeDown,
    frames.Recalled,
    frames.Signal,
    frames.OpenSession,
    frames.Request,
    frames.Resync,
    frames.Ping,
    frames.Pong,
)
"""Kinds that a client may send; the others come less often."""

OWN_NODE: Final = ("node_id", "sender", "node")
"""Fields in which it usually names its own node, since impersonation is nearly always rejected."""

NEARBY: Final = (0, 0, 0, 0, 0, 1, 1, 2, -1, 50)
"""Offsets added to overheard numbers. Most are small, since large ones are rejected at once."""

KINDS: Final[Sequence[type[Any]]] = frames.Frame.__value__.__args__
MESSAGES: Final[Sequence[type[Any]]] = messages.Message.__value__.__args__

_type_info: Final[Callable[[Any], inspect.Type]] = cache(inspect.type_info)
"""Cached, since msgspec evaluates all annotations at each call."""


class Liar(End):
    """The malicious page. ``places`` returns the relays that it can currently join."""

    client_id = device = LIAR
    presenter = local = False

    def __init__(self, setting: Environment, places: Callable[[], Sequence[Place]]) -> None:
        self.process = Process(setting.world, LIAR, lambda: None)
        self._world = setting.world
        self._trusted = setting.trusted
        self._places = places
        self._link = NetworkPath(setting.network, LIAR, local=False)
        self._socket: Socket | None = None
        self._lies = Lies(setting.world)
        self._prover = ChecksumProver(frames.Source(client_id=LIAR, device_id=LIAR))
        self._careful = self._has_node = False
        """For this connection: whether it avoids obvious lies, and has announced a node."""
        self._schedule_lie()

    def _schedule_lie(self) -> None:
        self.process.call_later(2 * PAUSE * self._world.random.random(), self._act)

    def _act(self) -> None:
        self._schedule_lie()
        if self._socket is None:
            self._join()
            return
        frame = self._lies.next()
        if frame is None or (self._careful and self._is_obvious(frame)):
            return
        if not self._trusted and isinstance(frame, frames.NodeUp):
            return
        self._has_node |= isinstance(frame, frames.NodeUp)
        if isinstance(frame, frames.Request):
            said = {"payload": self._world.random.choice(PAYLOADS)}
            proof = self._prover.request(
                guid="", session=frame.session, serial=frame.serial, **said
            )
            frame = msgspec.structs.replace(frame, proof=proof, **said)
        self._world.counts["lie"] += 1
        self._socket.to_bridge(codec.encode(frame))

    def _is_obvious(self, frame: frames.Frame) -> bool:
        """Whether the relay would close the connection at once."""
        if isinstance(frame, frames.Raft):
            return not self._has_node or frame.sender != LIAR
        if isinstance(frame, frames.NodeUp | frames.NodeUpdate):
            return not (self._has_node or isinstance(frame, frames.NodeUp)) or frame.node_id != LIAR
        return not isinstance(frame, FROM_CLIENTS)

    def _join(self) -> None:
        self._careful, self._has_node = self._world.random.random() < 0.5, False
        place = self._world.random.choice(self._places())
        socket = Socket(self._link, self, place)
        if place.accept(socket, self):
            self._socket = socket
            socket.to_bridge(codec.encode(frames.Hello(version=frames.PROTOCOL_VERSION)))

    def signer_of(self, hello: frames.Hello) -> str:
        return LIAR

    def took(self, socket: Socket, text: str) -> None:
        self._world.trace(text)

    def on_close(self, socket: Socket, code: int) -> None:
        if socket is self._socket:
            self._socket = None


class TabDoor(Place):
    """The liar's way into a tab's relay, as if it had a data channel there."""

    def __init__(self, worker: NodeWorker) -> None:
        self._worker = worker

    def accept(self, socket: Socket, page: Caller) -> bool:
        self._post(WireOpen(link=LIAR, client_id=LIAR, device_id=LIAR, presenter=False))
        socket.link.network.world.after(VISIT, socket.sever)
        return True

    def took(self, socket: Socket, text: str) -> None:
        self._post(WireIn(link=LIAR, text=text))

    def on_close(self, socket: Socket, code: int) -> None:
        self._post(WireClosed(link=LIAR, lost=True))

    def _post(self, message: Incoming) -> None:
        self._worker.send(msgspec.json.encode(message).decode())


class Lies:
    """Builds frames from overheard traffic."""

    def __init__(self, world: World) -> None:
        self._said = world.said
        self._draw = world.random
        self._known: dict[str, Any] = {}
        """The last value overheard for each field name."""
        self._names: list[str] = [LIAR]
        """Strings that may be ids."""

    def next(self) -> frames.Frame | None:
        """The next lie; None if the result is not a valid frame."""
        draw = self._draw
        try:
            text = draw.choice(self._said or [""])
            self._learn(msgspec.json.decode(text))
            heard = codec.decode(text)
            if draw.random() < 0.4:
                return self._in_own_name(heard) if draw.random() < 0.8 else heard
            kind = draw.choice(FROM_CLIENTS if draw.random() < 0.95 else KINDS)
            if kind is not frames.Raft:
                return msgspec.convert(self._make(_type_info(kind)), kind)
            kind = draw.choice(MESSAGES)
            message = msgspec.convert(self._make(_type_info(kind)), kind)
            return codec.encode_message(message, epoch=self._number("epoch"))
        except FrameError, msgspec.MsgspecError:
            return None

    def _in_own_name(self, heard: frames.Frame) -> frames.Frame:
        """Resend another node's consensus message as the liar's own, with a nearby term."""
        if not isinstance(heard, frames.Raft):
            return heard
        said = codec.decode_message(heard)
        message = msgspec.structs.replace(said, sender=LIAR, term=self._number("term"))
        return codec.encode_message(message, epoch=heard.epoch)

    def _learn(self, value: Any, name: str = "") -> None:
        if isinstance(value, dict):
            for key, item in value.items():
                self._learn(item, key)
        elif isinstance(value, list):
            for item in value:
                self._learn(item, name)
        elif isinstance(value, str) and len(value) < 20:
            self._names = [*self._names[-50:], value]
        self._known[name] = value

    def _number(self, name: str) -> int:
        known = self._known.get(name)
        about = known if type(known) is int else self._draw.randrange(9)
        if self._draw.random() < 0.02:
            return int(2**50 * self._draw.random())
        return max(0, about + self._draw.choice(NEARBY))

    def _make(self, wanted: inspect.Type, name: str = "") -> Any:
        """A JSON value of a type, for a field of that name."""
        draw = self._draw
        match wanted:
            case inspect.StructType(tag_field=tag_field):
                fields = [one for one in wanted.fields if one.required or draw.random() < 0.7]
                made = {one.encode_name: self._make(one.type, one.encode_name) for one in fields}
                return made if tag_field is None else {tag_field: wanted.tag, **made}
            case inspect.UnionType():
                return self._make(draw.choice(wanted.types), name)
            case inspect.ListType(item_type=item) | inspect.VarTupleType(item_type=item):
                return [self._make(item, name) for _ in range(draw.randrange(4))]
            case inspect.IntType():
                return self._number(name)
            case inspect.FloatType():
                return 2_000 * draw.random()
            case inspect.BoolType():
                return draw.random() < 0.5
            case inspect.LiteralType():
                return draw.choice(wanted.values)
            case inspect.EnumType():
                return draw.choice([one.value for one in wanted.cls])
            case inspect.AnyType() if name == "items":
                return self._make(_type_info(Replayable))
            case inspect.StrType() if name in OWN_NODE and draw.random() < 0.7:
                return LIAR
            case inspect.StrType() if name not in self._known or draw.random() < 0.5:
                return draw.choice(self._names)
            case _:
                return self._known.get(name)
