"""``examples/chat`` on several laptops of a LAN, with Python clients that remember what they said.

A *server* is a laptop with a bridge and, if it may host, a Chromium with the chat's page. The
clients all run in this process, but each has its sockets on a host of the LAN.
"""

from __future__ import annotations

import asyncio
import contextlib
import os
import secrets
import signal
import socket
import time
from collections.abc import AsyncIterator, Awaitable, Callable
from contextvars import ContextVar
from typing import Any

from playwright.async_api import Playwright, async_playwright

import ftweb
from shared import ROOT
from shared.experiment import Experiment
from tests.e2e.classroom import Bridge, FurtherBridge, Tab, until
from tests.lan.browsers import LAPTOP, Device
from tests.lan.lan import Host, Lan

PATIENCE = 60.0

_HOST: ContextVar[Host | None] = ContextVar("host", default=None)


class _LanLoop(asyncio.SelectorEventLoop):
    """Makes a task's connections from the host that its context names."""

    async def create_connection(self, factory: Any, *args: Any, **options: Any) -> Any:  # type: ignore[override]
        host = _HOST.get()
        if host is None:
            return await super().create_connection(factory, *args, **options)
        made = host.new_socket(protocol=socket.IPPROTO_TCP)
        made.setblocking(False)
        try:
            await self.sock_connect(made, args or (options["host"], options["port"]))
        except BaseException:
            made.close()
            raise
        return await super().create_connection(factory, sock=made)


class Server:
    """A laptop."""

    def __init__(self, bridge: Bridge, *, may_host: bool) -> None:
        self.bridge = bridge
        self.host = bridge.host
        self.origin = f"http://{self.host.address}:{bridge.port}"
        self.browser = Device(self.host, self.host.name, LAPTOP) if may_host else None
        self.tab: Tab | None = None
        self.running = False

    def kill(self) -> None:
        """Send SIGKILL to the bridge and the browser, without waiting for them to exit."""
        if self.running and self.bridge.process is not None:
            os.kill(self.bridge.process.pid, signal.SIGKILL)
        if self.browser is not None:
            self.browser.kill()
        self.running, self.tab = False, None


class Chat:
    """The servers, the clients, and the ids of all posts in the order they were sent."""

    def __init__(self, lan: Lan, playwright: Playwright) -> None:
        self.lan = lan
        self.servers: list[Server] = []
        self.clients: list[ftweb.Connection] = []
        self._playwright = playwright
        self._exits: dict[ftweb.Connection, contextlib.AsyncExitStack] = {}
        self._sent: list[str] = []
        self._acknowledged: set[str] = set()
        self._at_fault: set[str] = set()

    # --- servers --------------------------------------------------------------------------

    @property
    def running(self) -> list[Server]:
        return [server for server in self.servers if server.running]

    def add(self, parent: Server | None, *, may_host: bool = True) -> Server:
        """Add a laptop without starting it. It knows only its parent's address."""
        host = self.lan.host(f"server{len(self.servers) + 1}")
        app = ROOT / "examples" / "chat"
        bridge = FurtherBridge(host, parent.bridge) if parent else Bridge(host, app)
        self.servers.append(Server(bridge, may_host=may_host))
        return self.servers[-1]

    async def start(self, *servers: Server) -> None:
        """Start any that are not running, with their saved data."""

        async def start(server: Server) -> None:
            if server.bridge.process is not None:
                await server.bridge.stop(signal.SIGKILL)
            await server.bridge.start()
            server.running = True
            if browser := server.browser:
                await browser.stop()
                await browser.start(self._playwright)
                server.tab = Tab(browser, await browser.open(self.servers[0].bridge.presenter_url))

        await asyncio.gather(*(start(server) for server in servers if not server.running))

    async def settled(self) -> None:
        """Wait until exactly the running bridges and tabs are members, and the best one hosts."""
        tabs = [server.tab for server in self.running if server.tab]
        nodes = len(tabs) + len(self.running)
        condition = (
            "s.ready && s.quorum && s.successors.length === x && s.successors[0] === s.hostId"
            " && [s.nodeId, ...s.bridges].every(node => s.successors.includes(node))"
        )
        for tab in tabs:
            await tab.until(condition, PATIENCE, nodes)

        async def enough_voters() -> bool:
            return int((await self.running[0].bridge.healthz())["spare"]) >= min(
                2, (nodes - 1) // 2
            )

        await until(enough_voters)

    # --- clients --------------------------------------------------------------------------

    async def connect(self, host: Host, server: Server, key: str | None = None) -> ftweb.Connection:
        """A new client on a host. ``key`` makes it a device that has been here before."""
        stack = contextlib.AsyncExitStack()
        origin = f"http://127.0.0.1:{server.bridge.port}" if host is server.host else server.origin
        token = self.servers[0].bridge.info["join_token"]
        before = _HOST.set(host)
        try:
            client = await stack.enter_async_context(
                ftweb.connect(origin, token=token, device_key=key)
            )
        finally:
            _HOST.reset(before)
        self._exits[client] = stack
        self.clients.append(client)
        return client

    async def join(self, host: Host, server: Server, key: str | None = None) -> ftweb.Connection:
        """A new client that has registered."""
        client = await self.connect(host, server, key)
        await register(client, client.device_id[:20])
        return client

    async def leave(self, *clients: ftweb.Connection) -> None:
        for client in clients:
            self.clients.remove(client)
            await self._exits.pop(client).aclose()

    async def post(self, client: ftweb.Connection, since: float | None = None) -> float:
        """Post a message and return the milliseconds until it is acknowledged."""
        since = since or time.perf_counter()
        nonce = str(len(self._sent))
        self._sent.append(key := f"{client.device_id}:{nonce}")
        await client.send({"type": "post", "nonce": nonce, "at": time.time(), "text": "Hello!"})
        self._acknowledged.add(key)
        return (time.perf_counter() - since) * 1000

    async def all_post(self, since: float | None = None) -> list[float]:
        """Every client posts at once."""
        since = since or time.perf_counter()
        return await asyncio.gather(*(self.post(client, since) for client in self.clients))

    async def suffer(self, *faults: Callable[[], object]) -> list[float]:
        """Cause faults while posts are in flight. Return each client's wait for its next post."""
        earlier = len(self._sent)
        under_way = [asyncio.create_task(self.post(client)) for client in self.clients[::4]]
        await asyncio.wait(under_way, return_when=asyncio.FIRST_COMPLETED)
        self._at_fault = set(self._sent[earlier:])
        since = time.perf_counter()
        for fault in faults:
            fault()
        waits = await self.all_post(since)
        await asyncio.gather(*under_way)
        return waits

    async def agreed(self, *, majority_away: bool = False) -> None:
        """Wait until every client has every acknowledged post, and all have the same log.

        Checks that no post was doubled or invented, and that each sender's are in order.

        Args:
            majority_away: the last fault took most voters. The posts of its last moment may be on
                those alone, so they are due only once these have returned.
        """
        due = self._acknowledged - self._at_fault if majority_away else self._acknowledged

        async def same() -> bool:
            first, *others = [client.state and client.state["log"] for client in self.clients]
            return due <= set(first or ()) and all(log == first for log in others)

        await until(same, PATIENCE)
        state = self.clients[0].state
        assert state["count"] == len(state["log"]), "a post was doubled"
        assert set(state["log"]) <= set(self._sent), "a post was invented"
        last: dict[str, int] = {}
        for post in (state["log"][key] for key in self._sent if key in state["log"]):
            assert post["number"] > last.get(post["by"], 0), "a post overtook an earlier one"
            last[post["by"]] = post["number"]


async def register(client: ftweb.Connection, name: str) -> None:
    await client.send(
        {"type": "register", "name": name, "key": client.sealing_key, "at": time.time()}
    )


@contextlib.asynccontextmanager
async def absentee(chat: Chat, host: Host) -> AsyncIterator[None]:
    """Send private messages to an absent user, who must receive them after the block."""
    key, sender = secrets.token_hex(16), chat.clients[0]
    away = await chat.join(host, chat.running[-1], key)
    await chat.leave(away)
    texts = [secrets.token_hex(6) for _ in range(5)]
    for text in texts:
        sealed, copy = (
            sender.seal(text, device_id=one.device_id, key=one.sealing_key)
            for one in (away, sender)
        )
        message = {"to": away.device_id, "sealed": sealed, "copy": copy}
        await sender.send({"type": "whisper", "nonce": text, "at": time.time(), **message})
    yield
    back = await chat.connect(host, chat.running[0], key)
    await chat.post(back)  # refused unless its account is there
    await chat.agreed()
    got = [back.open(message["sealed"]) for message in back.state["mine"].values()]
    assert got == texts, "the queued messages are not those that were sent"
    await chat.leave(back)


def run(name: str, play: Callable[[Chat, Experiment], Awaitable[None]]) -> None:
    """Run an experiment on a new LAN, and print its result."""
    Device.reports_network = False
    experiment = Experiment(name)

    async def main(lan: Lan) -> None:
        async with async_playwright() as playwright:
            chat = Chat(lan, playwright)
            async with experiment.scene(name, 360):
                await play(chat, experiment)
            await chat.leave(*chat.clients)
            for server in chat.servers:
                server.kill()
                if server.browser is not None:
                    experiment.problems += server.browser.problems
                    await server.browser.stop()

    with Lan() as lan:
        asyncio.run(main(lan), loop_factory=_LanLoop)
    experiment.finish()
