"""A bridge: the real relay, registry, stream, links and epochs, behind simulated sockets.

Only the layer below :mod:`ftweb.relay.bridge_relay` is simulated: the wire, the loop's timers, and
the few lines with which :mod:`ftweb.bridge.sockets.clients` joins a client and reads its frames.
Tokens and rates are not checked here; they have their own tests.

It starts as a real one does (:mod:`ftweb.rejoin.restart`). Its disk, its node ids and the number of
its last epoch survive a restart.
"""

from __future__ import annotations

import asyncio
import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from typing import Any, Final, Protocol, cast

from ftweb.app import Changed, Effect, Ran, Server
from ftweb.app.machine.lineage import Replayable
from ftweb.epochs import SALTS, generation_of, next_epoch
from ftweb.errors import FrameError, StorageError
from ftweb.protocol import codec, frames
from ftweb.raft import NodeId
from ftweb.rejoin.genesis import AppIdentity
from ftweb.rejoin.restart import Records, Startup, prepare_startup
from ftweb.rejoin.set_aside import Keeper, OwnWork, Reason
from ftweb.rejoin.tab_copy import TabCopy
from ftweb.relay.bridge_relay import BridgeRelay
from ftweb.relay.connection import Registry, RelayConnection
from ftweb.relay.identity import RelayInfo
from ftweb.relay.news import News
from ftweb.relay.wire import Prepared, Wire
from ftweb.replica.interface import Listener, NodeStatus
from ftweb.replica.storage import Durable, Saved, SwitchableStorage
from ftweb.simulation.actors.node import Environment, SimulatedNode, build_checked_epoch, clock_of
from ftweb.simulation.actors.proofs import ChecksumVerifier
from ftweb.simulation.actors.storage import at_once
from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.world.disk import Disk
from ftweb.simulation.world.network import End, Socket
from ftweb.simulation.world.world import Crashed, Process

LAPTOP: Final = "laptop"
"""The device of the first bridge and of the pages on its machine."""

ALIAS: Final = "alias.local"
KEY: Final = "key"

EVERYBODY: Final = 1_000
"""More places for standbys than any schedule has tabs."""

_CHALLENGE: Final = codec.encode(
    frames.Challenge(nonce="0" * 32, join="0" * 32, presenter="0" * 32)
)
_STATE: Final = re.compile(r'{"type":"(state|change)","epoch":(\d+),(?:"after":\d+,)?"index":(\d+)')


class Caller(Protocol):
    """A page, as far as a bridge knows it."""

    client_id: str
    device: str
    presenter: bool
    local: bool
    process: Process

    def signer_of(self, hello: frames.Hello) -> str:
        """The client whose proof this is. A page also speaks for earlier loads of its tab."""


class Place(End, Protocol):
    """Where a page can join."""

    def accept(self, socket: Socket, page: Caller) -> bool:
        """Accept a page's connection; False if nobody is listening."""


class SimulatedWire(Wire):
    """The wire to a page. Frames in flight count as backlog only while the link is blocked."""

    def __init__(self, socket: Socket, bridge: Bridge) -> None:
        self._socket = socket
        self._bridge = bridge
        self._shown = bridge.shown
        self._closing = False

    @property
    def backlog(self) -> int:
        way = self._socket.link.down
        return self._socket.unread if way.blocked else 0

    @property
    def closing(self) -> bool:
        return self._closing or not self._socket.open

    def write(self, prepared: Prepared) -> None:
        if self._closing:
            return
        if found := _STATE.match(prepared.text):
            epoch, index = int(found[2]), int(found[3])
            if found[1] == "change":
                self._shown[epoch] = index
            elif index < self._shown.get(epoch, 0):
                what = f"a state of entry {index} was sent after entry {self._shown[epoch]}"
                raise Violation("current state", what)
        self._socket.to_page(prepared.text)

    def close(self, code: int, reason: str = "") -> None:
        if not self.closing:
            self._closing = True
            self._socket.close_bridge(code)
            self._bridge.process.call_later(0, self._bridge.forget, self._socket)


class _CrashingStorage(SwitchableStorage):
    """The real storage switch, with a crash point at every step."""

    def __init__(self, durable: Durable, process: Process) -> None:
        super().__init__(durable)
        self._process = process

    def begin_switch(self) -> None:
        self._process.reach("leave")
        super().begin_switch()
        self._process.reach("left")

    def commit_switch(self, replays: Sequence[str]) -> None:
        self._process.reach("arrive")
        super().commit_switch(replays)
        self._process.reach("arrived")


class Bridge(Listener, Place, Records, Keeper):
    """A bridge across all its restarts. Number 0 begins the history, and the others join it."""

    def __init__(self, setting: Environment, number: int, new_disk: Callable[[], Disk]) -> None:
        self.world = setting.world
        self.name = f"bridge{number or ''}"
        self.device = f"{LAPTOP}{number or ''}"
        self.address = self.name
        """Where it listens. Its former addresses are silent."""
        self.collected: list[TabCopy] | None = None
        """What tabs have offered, while a new laptop waits to take this one's place."""
        self.process = Process(self.world, self.name, self.crash)
        self.process.alive = False
        self.sockets: dict[Socket, RelayConnection] = {}
        self.cables: list[Socket] = []
        """The sockets to other bridges."""
        self.hosts: list[tuple[int, int, str]] = []
        """(epoch, term, host) in the order in which they were seen."""
        self.starts = 0
        self.on_start: Callable[[], None] = lambda: None
        self.on_crash: Callable[[], None] = lambda: None
        self.damage_next = False
        """The next start finds a damaged disk."""
        self.disk = new_disk()
        self._new_disk = new_disk
        self._setting = setting
        self._verifier = ChecksumVerifier(lies=setting.liar)
        self._genesis = AppIdentity(
            guid="guid",
            name=setting.app.name,
            bundle="bundle",
            initial_state=setting.app.initial_state(),
            bridge=self.device,
            version=setting.app.server().version,
        )
        self._number = number
        self._epoch = self._ids = 0
        self._ignored_epochs: set[int] = set()
        self.shown: dict[int, int] = {}
        """By epoch: the index of the last change that this bridge has sent to anybody."""
        self._pages: dict[Socket, Caller] = {}

    # --- life -----------------------------------------------------------------------------

    def start(self) -> None:
        """Begin an epoch, or join one, and listen."""
        world, setting = self.world, self._setting
        wall_offset = self.process.wall_offset
        start = self._prepare()
        node_id = start.node_id
        process = self.process = Process(world, node_id, self.crash)
        process.wall_offset = wall_offset
        if (saved := self.disk.load()) is not None:
            setting.checks.check_save(node_id, saved)
        storage = _CrashingStorage(self.disk, process)
        server = setting.app.server()
        self.node = SimulatedNode(
            setting,
            process,
            node_id=node_id,
            storage=storage,
            clock=clock_of(process),
            listener=self,
            checks=server if server.replication == "active" else None,
        )
        self.registry = Registry()
        self.relay = BridgeRelay(
            info=self._info(server),
            replica=self.node.replica,
            registry=self.registry,
            loop=cast(asyncio.AbstractEventLoop, process),
            startup=replace(start, storage=storage),
            verifier=self._verifier,
            on_news=self._on_news,
        )
        self.node.need_turn()
        self.on_start()
        world.say(f"{node_id} starts, epoch {generation_of(self.node.replica.epoch)}")

    def _prepare(self) -> Startup:
        self.starts += 1
        self._load()
        continues = self._setting.continues
        return prepare_startup(self.disk, self, self, has_app=not self._number, continues=continues)

    def _info(self, server: Server) -> RelayInfo:
        setting = self._setting
        return RelayInfo(
            device_id=self.device,
            name=self._genesis.name,
            guid=self._genesis.guid,
            bundle=self._genesis.bundle,
            runtime_url="/ftweb/runtime/",
            join_url="",
            bridge=self.device,
            start=self.starts,
            helpers=() if setting.trusted else None,
            standbys=setting.standbys or EVERYBODY,
            urls=(f"http://{self.address}",),
            names=(f"http://{ALIAS}",),
            sealing_key=KEY,
            ack=server.ack,
            continues=setting.continues,
        )

    def move(self) -> None:
        """Take a new address. The phones' sockets fall silent, without a word."""
        self.address += "x"
        self.world.say(f"{self.name} is at {self.address} now")
        for socket in [*self.sockets, *self._pages]:
            if not socket.link.local:
                socket.fall_silent()
        if self.process.alive:
            self.relay.move(urls=(f"http://{self.address}",), join_url="", join_code="")

    def replace_laptop(self, saved: Saved) -> None:
        """Start as another laptop, which has nothing but this copy."""
        self.name, self.device = f"{self.name}-new", f"{self.device}-new"
        self._genesis = replace(self._genesis, bridge=self.device)
        self._epoch = self._ids = 0
        self.collected, self.shown = None, {}
        self.disk.replace(saved, [])
        self.start()

    @property
    def node_id(self) -> str:
        """The current id of its replica."""
        return self.node.id

    # --- its records ------------------------------------------------------------------------

    def new_node_id(self) -> NodeId:
        self._ids += 1
        return NodeId(f"{self.name}-{self._ids}")

    def ignored_epochs(self) -> set[int]:
        return self._ignored_epochs

    def save_ignored_epochs(self, epochs: set[int]) -> None:
        self._ignored_epochs = epochs

    def own_nodes(self) -> list[str]:
        return [f"{self.name}-{number + 1}" for number in range(self._ids)]

    def build_next_epoch(
        self, node_id: NodeId, left: Iterable[frames.FinalPosition] = (), *, running: bool = False
    ) -> Saved:
        if self.process.alive and self.node.storage.full:
            raise StorageError("The disk is full.")
        saved = self.disk.load()
        before = max(self._epoch, saved.epoch if saved else 0)
        self._epoch = next_epoch(before, self.world.random.randrange(SALTS))
        self.world.say(f"{self.name} begins an epoch")
        if self.process.alive:
            self.world.counts["epochs begun"] += 1
        return build_checked_epoch(
            self._setting,
            saved,
            self._genesis,
            epoch=self._epoch,
            node_id=node_id,
            at=self.process.wall(),
            own=self.own_nodes(),
            left=left,
            running=running,
        )

    def back_up_replica(self) -> None:
        self.world.counts["epochs given up"] += 1

    def set_aside(self, work: OwnWork, *, replayed: bool) -> None:
        self.world.counts["data set aside"] += 1

    def set_aside_requests(self, reason: Reason, requests: Sequence[Replayable]) -> None:
        self.world.counts[f"requests kept: {reason}"] += len(requests)

    # --- the disk ---------------------------------------------------------------------------

    def _load(self) -> None:
        """Check that any planned damage to the saved replica is detected."""
        disk = self.disk
        if not self.damage_next:
            return
        self.damage_next = False
        before, replays = disk.load(), disk.load_backlog()
        if before is None or not (how := disk.damage(self.world.random.random)):
            return
        self.world.counts[how] += 1
        try:
            after = disk.load()
        except StorageError:
            # The damage was detected. Assume that the teacher restores a backup.
            disk.close()
            self.disk = self._new_disk()
            self.disk.replace(before, replays)
            return
        if after != before:
            raise Violation("storage trust", "a damaged replica was loaded as if it were sound")

    def lose_power(self, saves: int) -> None:
        """The power fails in the middle of the ``saves``-th save from now on."""
        left = saves

        def last(write: Callable[[], None]) -> None:
            nonlocal left
            left -= 1
            if left > 0:
                write()
                return
            before = self.disk.load()
            try:
                torn = self.disk.tear(write, self.world.random.random)
                after = self.disk.load()
            except StorageError as error:
                raise Violation("storage trust", f"lost in a power cut: {error}") from error
            self.world.counts["save torn" if torn else "power cut after a save"] += 1
            if torn and after != before:
                raise Violation("storage trust", "a part of a save was there after a power cut")
            self.world.say(f"{self.node_id} loses its power while it saves")
            raise Crashed

        self.node.storage.write = last

    # --- the end ----------------------------------------------------------------------------

    def spare(self) -> None:
        """Cancel planned crashes and power cuts."""
        self.process.spare()
        self.node.storage.write = at_once

    def crash(self) -> None:
        """Kill the process, which breaks every socket."""
        if not self.process.alive:
            return
        self.world.say(f"{self.node_id} is killed")
        self.process.end()
        self.on_crash()
        for socket in list(self.sockets):
            socket.close_bridge(1006)
        self.sockets.clear()
        for cable in self.cables:
            cable.sever()
        self.cables.clear()

    @property
    def running(self) -> bool:
        """It listens, and its replica works."""
        return self.process.alive and not self.node.replica.status.failed

    def state(self) -> Any:
        """The app's state, as the bridge's replica has it."""
        return self.node.replica.machine.state

    # --- the replica's listener: the relay, and whoever watches the state ---------------------

    def send(self, frame: frames.Frame) -> None:
        self.relay.send(frame)

    def on_applied(self, index: int, effects: Sequence[Effect]) -> None:
        self.relay.on_applied(index, effects)
        for effect in effects:
            if type(effect) is Ran and not self._number:
                failed = "" if effect.error is None else f", and failed ({effect.error.code})"
                self.world.counts[f"{effect.name} has run{failed}"] += 1
        if Changed in map(type, effects):
            self._setting.app.watch(self.state())

    def on_restored(self) -> None:
        self.relay.on_restored()

    def status(self, status: NodeStatus) -> None:
        self.relay.status(status)

    def _on_news(self, news: News) -> None:
        hosting = self.relay.hosting
        if hosting.host is None:
            return
        seen = (hosting.epoch, hosting.term, hosting.host)
        if not self.hosts or self.hosts[-1] != seen:
            self.hosts.append(seen)
            epoch = generation_of(hosting.epoch)
            self.world.say(f"{hosting.host} hosts, epoch {epoch}, term {hosting.term}")

    # --- sockets --------------------------------------------------------------------------

    def accept(self, socket: Socket, page: Caller) -> bool:
        if not self.process.alive:
            return False
        self._pages[socket] = page
        socket.to_page(_CHALLENGE)
        return True

    def took(self, socket: Socket, text: str) -> None:
        self.process.do(self._take, socket, text)

    def on_close(self, socket: Socket, code: int) -> None:
        self.process.do(self.forget, socket)

    def _take(self, socket: Socket, text: str) -> None:
        connection = self.sockets.get(socket)
        if connection is None:
            self._join(socket, text)
            return
        if socket.closed_by_bridge:
            return
        self.world.trace(text)
        connection.last_heard = self.process.time()
        try:
            frame = codec.decode(text)
            if type(frame) is frames.Raft and not socket.link.network.passes(
                frame.sender, frame.to
            ):
                return
            self.relay.receive(connection, frame, text)
        except FrameError as error:
            connection.fail(error.code, error.message)

    def _join(self, socket: Socket, text: str) -> None:
        page = self._pages.pop(socket, None)
        if page is None:
            return
        try:
            hello = codec.decode(text)
        except FrameError:
            hello = None
        if not isinstance(hello, frames.Hello):
            socket.close_bridge(4400)
            return
        connection = RelayConnection(
            wire=SimulatedWire(socket, self),
            client_id=page.signer_of(hello),
            device_id=page.device,
            presenter=page.presenter,
            local=page.local,
            vouchers=("voucher", "voucher"),
            last_heard=self.process.time(),
        )
        self.sockets[socket] = connection
        self.relay.join(connection, hello)

    def forget(self, socket: Socket) -> None:
        self._pages.pop(socket, None)
        connection = self.sockets.pop(socket, None)
        if connection is not None:
            self.relay.leave(connection)
