"""A real bridge in this process, clients on real sockets, and tabs without a browser.

A :class:`Tab` is what a browser's tab is to a bridge: a client with a replica behind it, running
the app's handlers, speaking the real protocol over a real WebSocket.
"""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import functools
import json
import random
import secrets
import time
from collections.abc import AsyncIterator, Callable, Iterator, Sequence
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import httpx
import msgspec
import pytest
from websockets.asyncio.client import ClientConnection

from ftweb.app import Effect, Server, init_server
from ftweb.bridge import BridgeConfig, Started, serve
from ftweb.bridge.base.bundle import Bundle, make_bundle
from ftweb.bridge.base.config import load_bridge_id
from ftweb.client.presenter_keys import TokenKeys
from ftweb.client.socket import ClientSocket, SocketClosedError
from ftweb.flyweb import wire as http_wire
from ftweb.flyweb.port import HttpPort
from ftweb.flyweb.service import Service
from ftweb.flyweb.submitter import Submitter
from ftweb.limits import SILENCE_SECONDS
from ftweb.protocol import codec, frames
from ftweb.protocol.proof import Prover
from ftweb.raft import NodeId, Role, Settings
from ftweb.replica.driver import drive
from ftweb.replica.interface import Clock, Listener, NodeStatus
from ftweb.replica.replica import Replica
from ftweb.replica.storage import MemoryStorage
from tests.bridge.binary import open_binary
from tests.lan.campus import NatsServer

PATIENCE = 30.0
"""How long to wait for what must happen; far more than it takes, since machines are busy."""

REPEAT_SECONDS = 3.0
"""How long a client waits for an answer before it resends."""

KEEPALIVE = 2**40
"""The number of the pings that only keep a socket open. Their pongs are not recorded."""

QUICK = Settings(settle=300.0)
"""Node settings that spare the tests some waiting."""

EXAMPLES = Path(__file__).resolve().parents[2] / "examples"

_bundle_example = functools.cache(make_bundle)


def bundle_app(app_dir: Path) -> Bundle:
    """Return an app's bundle. No test changes an example, so its megabytes are read only once."""
    return (_bundle_example if app_dir.parent == EXAMPLES else make_bundle)(app_dir)


async def eventually[T](read: Callable[[], T], *, patience: float = PATIENCE) -> T:
    """Wait until ``read`` returns a true value, and return it."""
    async with asyncio.timeout(patience):
        while not (value := read()):  # noqa: ASYNC110 - no event to wait for
            await asyncio.sleep(0.005)
        return value


def make_server() -> Server:
    """The app that the tabs of these tests host: it counts, talks, and fails on demand."""
    server = init_server("tests", state={"count": 0, "seen": []})

    @server.on_receive
    def receive(message: Any, source: Any) -> Any:
        match message:
            case {"add": amount}:
                with server.change() as state:
                    state["count"] += amount
                return {"count": server.get_state()["count"]}
            case {"say": text, "to": to}:
                server.send(to, {"said": text})
                return "sent"
            case {"say": text}:
                server.broadcast({"said": text})
                return "sent"
            case {"grow": size}:
                with server.change() as state:
                    state["seen"].append("x" * size)
                return None
            case {"restrict": on}:
                with server.change() as state:
                    state["_ftweb_hosting"] = "trusted" if on else None
                return None
            case "who":
                return {"client": source.client_id, "presenter": source.presenter}
            case "raise":
                raise RuntimeError("on purpose")
        return {"echo": message}

    return server


class Client:
    """A page without a browser. It joins and records every frame that arrives.

    Attributes:
        hello: what it joins with, without the proof.
        said: the hello with its proof, as an eavesdropper sees it.
    """

    said: frames.Hello

    def __init__(self, url: str, hello: frames.Hello, prover: Prover) -> None:
        self.link = ClientSocket(url)
        self.address = urlsplit(url).netloc
        self.hello = hello
        self.prover = prover
        self.frames: list[frames.Frame] = []
        self.closed: SocketClosedError | None = None
        self.session = 0
        self.serial = 0
        self.muted = False
        """Frozen: no ping goes out, and a replica neither sends nor receives. The socket stays."""
        self._tasks: list[asyncio.Task[None]] = []
        self._news = asyncio.Event()

    async def open(self) -> None:
        await self.link.__aenter__()
        proof = self.prover.hello("socket", self.address, self.link.nonce)
        self.said = msgspec.structs.replace(self.hello, proof=proof)
        self.link.send(self.said)
        self._tasks += map(asyncio.create_task, (self._read(self.link), self._keep_alive()))

    async def _keep_alive(self) -> None:
        """Ping as pages do, or the bridge hangs up while a test waits for a slow browser."""
        while self.closed is None:
            await asyncio.sleep(SILENCE_SECONDS / 2)
            if not self.muted and self.closed is None:
                self.link.send(frames.Ping(n=KEEPALIVE))

    async def _read(self, link: ClientSocket) -> None:
        try:
            while True:
                frame = await link.receive()
                if isinstance(frame, frames.Pong) and frame.n == KEEPALIVE:
                    continue
                for each in frame.requests if isinstance(frame, frames.Forwards) else [frame]:
                    self.took(each)
        except SocketClosedError as closed:
            self.closed = closed
        self._news.set()

    def took(self, frame: frames.Frame) -> None:
        self.frames.append(frame)
        self._news.set()

    async def wait[F](self, kind: type[F], test: Callable[[F], bool] | None = None) -> F:
        """The first frame of a kind, past or to come, that passes a test."""
        async with asyncio.timeout(PATIENCE):
            while True:
                for frame in self.frames:
                    if isinstance(frame, kind) and (test is None or test(frame)):
                        return frame
                if self.closed is not None:
                    raise AssertionError(f"closed with {self.closed.close_code}: {self.closed}")
                self._news.clear()
                await self._news.wait()

    async def wait_closed(self) -> int:
        """Wait for the socket to close, and return the close code."""
        async with asyncio.timeout(PATIENCE):
            while self.closed is None:
                self._news.clear()
                await self._news.wait()
            return self.closed.close_code

    async def ask[F](
        self, frame: frames.Frame, kind: type[F], test: Callable[[F], bool] | None = None
    ) -> F:
        """Resend until answered, as pages do: on a busy machine the host may change."""
        async with asyncio.timeout(PATIENCE):
            while True:
                self.link.send(frame)
                with contextlib.suppress(TimeoutError):
                    async with asyncio.timeout(REPEAT_SECONDS):
                        return await self.wait(kind, test)

    async def open_session(self) -> int:
        self.session = (await self.ask(frames.OpenSession(), frames.Session)).session
        return self.session

    def send(self, payload: Any, *, serial: int | None = None) -> int:
        """Send a request; returns its serial."""
        if serial is None:
            self.serial += 1
            serial = self.serial
        self.link.send(self.signed(serial, payload))
        return serial

    @property
    def source(self) -> frames.Source:
        """The client's identity, according to its bridge."""
        welcome = self.of(frames.Welcome)[0]
        return frames.Source(client_id=welcome.client_id, device_id=welcome.device_id)

    def signed(self, serial: int, payload: Any) -> frames.Request:
        """A request, not sent yet."""
        said = {"session": self.session, "serial": serial, "payload": payload}
        proof = self.prover.request(guid=self.of(frames.Welcome)[0].guid, **said)
        return frames.Request(acknowledged=0, proof=proof, **said)

    async def request(self, payload: Any) -> frames.Reply:
        if not self.session:
            await self.open_session()
        self.serial += 1
        serial = self.serial
        return await self.ask(
            self.signed(serial, payload), frames.Reply, lambda reply: reply.serial == serial
        )

    def of[F](self, kind: type[F]) -> list[F]:
        """All frames of a kind so far."""
        return [frame for frame in self.frames if isinstance(frame, kind)]

    def state(self) -> Any:
        """The state as this client holds it now: the last whole one, and the changes since."""
        import jsonpatch

        value: Any = None
        index = -1
        for frame in list(self.frames):
            if isinstance(frame, frames.State):
                value, index = frame.value, frame.index
            elif isinstance(frame, frames.Change):
                assert frame.after == index, "changes must follow one another"
                value, index = jsonpatch.apply_patch(value, frame.patch), frame.index
        return value

    async def close(self) -> None:
        for task in self._tasks:
            task.cancel()
        await asyncio.gather(*self._tasks, return_exceptions=True)
        await self.link.close()


class Tab(Client):
    """A client with a replica behind it.

    Attributes:
        said_http: the hello that opened its socket for HTTP.
    """

    said_http: http_wire.HttpHello

    def __init__(
        self, url: str, hello: frames.Hello, prover: Prover, server: Server, keys: Any = None
    ) -> None:
        super().__init__(url, hello, prover)
        self.node_id = NodeId(secrets.token_hex(16))
        self.effects: list[Effect] = []
        loop = asyncio.get_running_loop()
        self.replica = Replica(
            node_id=self.node_id,
            storage=MemoryStorage(),
            clock=Clock(
                monotonic=lambda: loop.time() * 1000,
                wall=lambda: time.time() * 1000,
                jitter=random.random,
            ),
            server=server,
            listener=_Told(self),
            settings=QUICK,
            keys=keys,
        )
        self.submitter = Submitter(self.replica)
        self.port: HttpPort | None = None
        if server.web is not None:
            self.port = HttpPort(
                service=Service(server, self.submitter),
                open_socket=open_binary,
                greet=self._greet,
            )
            self.port.at(url.replace("/ftweb/socket", "/ftweb/http"))

    async def _greet(self, nonce: str) -> http_wire.HttpHello:
        proof = self.prover.hello("http", self.address, nonce)
        self.said_http = http_wire.HttpHello(
            node_id=self.node_id, proof=proof, token=self.hello.token
        )
        return self.said_http

    async def open(self) -> None:
        await super().open()
        await self.wait(frames.Welcome)
        self.link.send(frames.NodeUp(node_id=self.node_id, visible=True))
        self._tasks.append(asyncio.create_task(drive(self.replica)))
        if self.port is not None:
            self._tasks.append(asyncio.create_task(self.port.run()))

    def took(self, frame: frames.Frame) -> None:
        for_node = frames.Raft | frames.Directory | frames.Lost | frames.Forward
        wants_entries = isinstance(frame, frames.Recall) and frame.entries
        if (isinstance(frame, for_node) or wants_entries) and not self.muted:
            self.replica.receive(frame)
        super().took(frame)

    async def hosts(self) -> None:
        """Wait until this tab hosts and the bridge knows it."""
        await eventually(lambda: self.replica.status.hosting)
        await self.wait(frames.Status, lambda status: status.host == self.node_id)

    async def kill(self) -> None:
        """End like a killed browser: no goodbye, no close handshake."""
        for task in self._tasks:
            task.cancel()
        await asyncio.gather(*self._tasks, return_exceptions=True)
        assert self.link._socket is not None
        self.link._socket.transport.abort()
        await self.link.close()

    @property
    def role(self) -> Role:
        return self.replica.status.role


class _Told(Listener):
    """Connects a replica's output to its tab."""

    def __init__(self, tab: Tab) -> None:
        self._tab = tab

    def send(self, frame: frames.Frame) -> None:
        if not self._tab.muted:
            self._tab.link.send(frame)

    def on_applied(self, index: int, effects: Sequence[Effect]) -> None:
        self._tab.effects += effects
        self._tab.submitter.on_applied(effects)

    def on_restored(self) -> None:
        pass

    def status(self, status: NodeStatus) -> None:
        self._tab.submitter.on_hosting_changed(status.hosting)
        if self._tab.port is not None:
            self._tab.port.want(status.role is not Role.OBSERVER)


class Bridge:
    """A running bridge."""

    def __init__(self, config: BridgeConfig) -> None:
        self.config = config
        self.started: Started | None = None
        self._port: int | None = None
        self._task: asyncio.Task[None] | None = None
        self._clients: list[Client] = []

    async def start(self) -> None:
        await asyncio.sleep(0.002)  # or on the virtual clock, two could start in one millisecond
        ready: asyncio.Future[Started] = asyncio.get_running_loop().create_future()
        self._task = asyncio.create_task(serve(self.config, on_ready=ready.set_result))
        either: set[asyncio.Future[Any]] = {self._task, ready}
        await asyncio.wait(either, return_when=asyncio.FIRST_COMPLETED)
        if self._task.done():
            self._task.result()
        self.started = ready.result()

    async def stop(self) -> None:
        for client in self._clients:
            await client.close()
        self._clients.clear()
        await self.end()

    async def end(self) -> None:
        """Stop the bridge only."""
        if self._task is not None:
            self._task.cancel()
            await asyncio.gather(self._task, return_exceptions=True)
            self._task = None

    def at(self, port: int) -> None:
        """Point at a bridge with this configuration that runs in another process."""
        self._port = port

    @property
    def port(self) -> int:
        if self.started is not None:
            return self.started.port
        assert self._port is not None
        return self._port

    @property
    def socket_url(self) -> str:
        return f"ws://127.0.0.1:{self.port}/ftweb/socket"

    def prover(self, *, device_key: str = "", presenter: bool = False) -> Prover:
        """The identity of a new page."""
        token = self.config.identity.presenter_token if presenter else ""
        return Prover(device_key=device_key or secrets.token_hex(16), presenter_token=token)

    def hello(self, **fields: Any) -> frames.Hello:
        """What a client joins with, without the proof."""
        defaults: dict[str, Any] = {
            "version": frames.PROTOCOL_VERSION,
            "token": self.config.identity.join_token,
            "client": "python",
        }
        return frames.Hello(**{**defaults, **fields})

    async def answer(self, opened: ClientConnection, **fields: Any) -> str:
        """The hello for a socket that was opened by hand, once its challenge has come."""
        challenge = codec.decode(await opened.recv())
        assert isinstance(challenge, frames.Challenge)
        proof = self.prover().hello("socket", f"127.0.0.1:{self.port}", challenge.nonce)
        return codec.encode(self.hello(**{"proof": proof, **fields}))

    async def join(self, prover: Prover | None = None, **hello: Any) -> Client:
        """A client that has been welcomed."""
        prover = prover or self.prover()
        client = Client(self.socket_url, self.hello(**hello), prover)
        self._clients.append(client)
        await client.open()
        await client.wait(frames.Welcome)
        return client

    async def tab(
        self, server: Server | None = None, prover: Prover | None = None, *, whole: bool = True
    ) -> Tab:
        """A tab whose node is up. A ``whole`` one has the app's private data, whoever it is."""
        keys = TokenKeys(self.config.identity.presenter_token) if whole else None
        prover = prover or self.prover()
        tab = Tab(self.socket_url, self.hello(), prover, server or make_server(), keys)
        self._clients.append(tab)
        await tab.open()
        return tab

    @property
    def origin(self) -> str:
        return f"http://127.0.0.1:{self.port}"

    def another(self, name: str, *others: Bridge, **changes: Any) -> Bridge:
        """Another bridge of the same server, not yet started. It has only the app's bundle, and
        links to this bridge and ``others``."""
        assert self.config.app_dir is not None
        data_dir = self.config.data_dir.with_name(f"data-{name}")
        config = dataclasses.replace(
            self.config,
            app_dir=None,
            bundle=bundle_app(self.config.app_dir),
            data_dir=data_dir,
            bridge_id=load_bridge_id(data_dir),
            links=tuple(bridge.origin for bridge in (self, *others)),
            port=0,
        )
        return Bridge(dataclasses.replace(config, **changes))

    async def get(self, path: str, **headers: str) -> httpx.Response:
        async with httpx.AsyncClient(verify=False, trust_env=False) as client:
            sent = {name.replace("_", "-"): value for name, value in headers.items()}
            return await client.get(f"http://127.0.0.1:{self.port}{path}", headers=sent)

    async def health(self) -> dict[str, Any]:
        found: dict[str, Any] = (await self.get("/healthz")).json()
        return found

    async def clients(self, count: int) -> None:
        """Wait until exactly this many clients are connected."""
        async with asyncio.timeout(PATIENCE):
            while (await self.health())["clients"] != count:  # noqa: ASYNC110 - over HTTP
                await asyncio.sleep(0.02)


@pytest.fixture(autouse=True, scope="module")
def _examples_are_bundled_once() -> Iterator[None]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("ftweb.bridge.server.make_bundle", bundle_app)
        yield


@pytest.fixture
def runtime_dir(tmp_path: Path) -> Path:
    """A stand-in for the built browser runtime: none of these tests has a browser."""
    folder = tmp_path / "dist"
    folder.mkdir()
    (folder / "manifest.json").write_text(json.dumps({"build": "testbuild"}), encoding="utf-8")
    (folder / "client.js").write_text("export {};\n" * 200, encoding="utf-8")
    (folder / "files.js").write_text("export {};\n", encoding="utf-8")
    (folder / "net-worker.js").write_text("// worker\n", encoding="utf-8")
    return folder


@pytest.fixture
def app_dir(tmp_path: Path) -> Path:
    folder = tmp_path / "app"
    (folder / "pages").mkdir(parents=True)
    (folder / "app.py").write_text("# hosted by the tests' own tabs\n", encoding="utf-8")
    (folder / "pages" / "index.html").write_text(
        "<!doctype html><title>vote</title>" + "<p>vote</p>" * 100, encoding="utf-8"
    )
    return folder


@pytest.fixture(params=["direct", "nats"])
async def nats(request: pytest.FixtureRequest) -> AsyncIterator[str]:
    """The value of ``--nats``, for tests that both kinds of link must pass."""
    if request.param == "direct":
        yield ""
        return
    async with NatsServer() as one, NatsServer() as other:
        yield f"{one.url},{other.url}"


@pytest.fixture
def config(
    tmp_path: Path, runtime_dir: Path, app_dir: Path, request: pytest.FixtureRequest
) -> BridgeConfig:
    """A module whose apps answer HTTP says ``SERVES_HTTP = True``."""
    return BridgeConfig.create(
        name="tests",
        app_dir=app_dir,
        data_dir=tmp_path / "data",
        initial_state=make_server().initial_state,
        host="127.0.0.1",
        port=0,
        mdns=False,
        runtime_dir=runtime_dir,
        settings=QUICK,
        serves_http=getattr(request.module, "SERVES_HTTP", False),
    )


@pytest.fixture
async def bridge(config: BridgeConfig) -> AsyncIterator[Bridge]:
    """A running bridge without tabs."""
    running = Bridge(config)
    await running.start()
    try:
        yield running
    finally:
        await running.stop()


@pytest.fixture
async def hosted(bridge: Bridge) -> tuple[Bridge, Tab]:
    """A bridge with a tab that hosts."""
    tab = await bridge.tab()
    await tab.hosts()
    return bridge, tab


@pytest.fixture
async def pair(hosted: tuple[Bridge, Tab]) -> AsyncIterator[tuple[Bridge, Bridge]]:
    """Two bridges that are linked, the first with a tab that hosts; both replicas take part."""
    first, tab = hosted
    second = first.another("second")
    await second.start()
    try:
        await eventually(lambda: len(tab.replica.node.configuration.members) == 3)
        yield first, second
    finally:
        await second.stop()
