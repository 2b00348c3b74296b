"""Runs as a native host: imports the app, and drives its node until the bridge is gone.

The bridge has a child call :func:`main` (:mod:`ftweb.bridge.native_host`).

The app keeps its threads. Two kinds of work still run in place, as in a tab, because one request
hands its transaction from call to call there: FastAPI's ``def`` routes and dependencies, which
anyio runs, and aiosqlite's statements.
"""

from __future__ import annotations

import asyncio
import errno
import faulthandler
import gc
import importlib
import logging
import os
import random
import secrets
import select
import shutil
import signal
import socket
import sys
import threading
import time
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any, Final, NoReturn

import msgspec

from ftweb.app import Server, load_app
from ftweb.app.api import threadless
from ftweb.app.api.loader import follows_gunicorn, uses_disk, watch_writes
from ftweb.app.disk import held_threads
from ftweb.app.disk.workspace import CALLER
from ftweb.app.web_app import read_web_app
from ftweb.client.presenter_keys import TokenKeys
from ftweb.errors import AppLoadError
from ftweb.flyweb.replicated import HOST_CHANGED
from ftweb.flyweb.route import Route
from ftweb.flyweb.streams import Inbox
from ftweb.flyweb.wsgi import WsgiApp, kind_of, replace_adapters
from ftweb.limits import DISK_CHANGE_BYTES, HTTP_STREAMS, VIEW_SECONDS
from ftweb.native import connections
from ftweb.native.activity import ActivityFile
from ftweb.native.folder import HostFolder
from ftweb.native.lending import Lender
from ftweb.native.link import HostHello, HostLink, HostOrders, MessageKind, encode
from ftweb.native.machine_files import MachineFileGuard
from ftweb.native.outside import shut_out_dry_runs
from ftweb.native.writes import WriteTracker
from ftweb.protocol import codec, frames
from ftweb.raft import NodeId
from ftweb.replica.interface import Clock
from ftweb.tab import messages
from ftweb.tab.node import TabNode
from ftweb.tab.patches import apply_patches

STEP_SECONDS: Final = 1.0
"""How often an idle event loop shows that it runs."""

SHUTDOWN_SECONDS: Final = 1.5


def main() -> None:
    """Run the host with the orders on standard input."""
    orders = msgspec.json.decode(sys.stdin.buffer.read(), type=HostOrders)
    signal.signal(signal.SIGINT, lambda *_: None)  # Ctrl-C reaches the bridge too, which ends this
    logging.getLogger("ftweb").addHandler(logging.StreamHandler())
    logging.getLogger("ftweb").propagate = False  # the root logger is the app's to set up
    threading.Thread(target=_end_with_bridge, args=[_connect(orders)], daemon=True).start()
    folder, loop = HostFolder(Path(orders.folder)), asyncio.new_event_loop()
    # A request that has the files may need a thread, while many others wait for them in theirs.
    loop.set_default_executor(ThreadPoolExecutor(HTTP_STREAMS))
    lender = Lender(loop, joins_any_view=follows_gunicorn(folder.app))
    shut_out_dry_runs(lender.is_dry, ("127.0.0.1", orders.port))
    guard = MachineFileGuard(folder, is_web_app=read_web_app(folder.app) is not None)
    try:
        server = _import_app(folder.app, loop, lender)
    except AppLoadError as error:
        print(error.message, file=sys.stderr)  # noqa: T201
        os._exit(1)
    guard.is_importing = False
    gc.freeze()  # or each full collection would walk through all of a framework
    loop.run_until_complete(_Host(orders, folder).run(server, lender))


def _connect(orders: HostOrders) -> socket.socket:
    lifeline = socket.create_connection(("127.0.0.1", orders.port))
    hello = HostHello(secret=orders.secret, purpose="lifeline", pid=os.getpid())
    lifeline.sendall(encode(MessageKind.HELLO, msgspec.json.encode(hello)))
    return lifeline


def _end_with_bridge(lifeline: socket.socket) -> NoReturn:
    """End the process when the bridge is gone, whatever the app is doing."""
    while not select.select([lifeline], [], [], VIEW_SECONDS / 3)[0]:
        # Compiled code that hangs would keep even this thread from running, but not that timer.
        faulthandler.dump_traceback_later(2 * VIEW_SECONDS, exit=True)
    time.sleep(SHUTDOWN_SECONDS)
    os._exit(0)


def _import_app(folder: Path, loop: asyncio.AbstractEventLoop, lender: Lender) -> Server:
    os.chdir(folder)
    apply_patches("native host", folder, loop)
    tracker = WriteTracker()
    if uses_disk(folder):
        connections.install(lender, tracker)
    server = load_app(folder, in_tab=True)
    server.directory = None  # it is the working directory for good
    assert server.workspace is not None
    watch_writes(server, tracker.watch(server.workspace))
    if server.has_disk:
        lender.manage(server.workspace)
    threading.excepthook = partial(_restart_if_cut_off, threading.excepthook)
    held_threads.release_threads()
    replace_adapters()
    if server.web is not None and _can_import("anyio._backends._asyncio"):
        is_web_app = read_web_app(folder) is not None
        threadless.run_anyio_in_place(_call_for_route if is_web_app else threadless.call_in_place)
    if server.has_disk and _can_import("aiosqlite"):
        importlib.import_module("aiosqlite").Connection._execute = _execute_in_place
    if read_web_app(folder) and (server.web_kind or kind_of(server.web)) == "wsgi":
        app: Any = server.web
        server.web, server.web_kind = partial(_call_without_loop, app), "wsgi"
    return server


def _can_import(module: str) -> bool:
    """Return whether a module imports. If not, the app cannot use it, so it needs no patch.

    One that is installed beside ftweb gets the project's versions of what it depends on, and may
    fail with those in any way.
    """
    try:
        importlib.import_module(module)
    except Exception:
        return False
    return True


def _restart_if_cut_off(report: Callable[[Any], object], ended: threading.ExceptHookArgs) -> None:
    """End the process if a change of host or a full disk has ended a thread, which it would lack.

    After a full disk that waits until there is room, since the process still serves reads.
    """
    report(ended)
    cause = str(ended.exc_value)
    was_full = "disk is full" in cause or os.strerror(errno.ENOSPC) in cause
    while was_full and shutil.disk_usage(".").free < DISK_CHANGE_BYTES:
        time.sleep(STEP_SECONDS)
    if was_full or HOST_CHANGED in cause:
        os._exit(1)


async def _call_for_route(func: Callable[..., Any], args: tuple[Any, ...], **_: Any) -> Any:
    """Call a function that anyio was given: in place, unless it is a background task."""
    if isinstance(route := CALLER.get(), Route) and route.response.complete:
        return await asyncio.to_thread(func, *args)
    return func(*args)


async def _execute_in_place(
    connection: Any, function: Callable[..., Any], *arguments: Any, **options: Any
) -> Any:
    """Stand in for the method by which aiosqlite hands a call to its thread."""
    if not (connection._running and connection._connection):
        raise ValueError("Connection closed")
    return function(*arguments, **options)


def _call_without_loop(
    app: WsgiApp, environ: dict[str, Any], start_response: Callable[..., Any]
) -> Iterable[bytes]:
    """Call a WSGI app with no event loop in sight, so that a view can run one of its own."""
    # The current task belongs to the thread, so it would keep another loop's tasks from running.
    loop, task = asyncio.get_running_loop(), asyncio.current_task()
    if task is not None:
        asyncio._leave_task(loop, task)
    asyncio._set_running_loop(None)
    try:
        return app(environ, start_response)
    finally:
        asyncio._set_running_loop(loop)
        if task is not None:
            asyncio._enter_task(loop, task)


class _Host:
    """Connects the node with the bridge."""

    def __init__(self, orders: HostOrders, folder: HostFolder) -> None:
        self._orders = orders
        self._activity = ActivityFile(folder.activity)
        self._node_id = secrets.token_hex(16)

    async def run(self, server: Server, lender: Lender) -> None:
        """Drive the node until the bridge closes its link."""
        self._link, is_closed = HostLink(), asyncio.Event()
        self._node = node = TabNode(
            node_id=NodeId(self._node_id),
            server=server,
            clock=Clock(
                monotonic=lambda: time.monotonic() * 1000,
                wall=lambda: time.time() * 1000,
                jitter=random.Random().random,  # the app may seed the shared generator
            ),
            loop=asyncio.get_running_loop(),
            welcome=self._orders.welcome,
            tell=self._tell,
            http_url="bridge",
            open_socket=self._open_http,
            keys=TokenKeys(self._orders.presenter_token),
        )
        lender.serve(node)
        self._link.on_message, self._link.on_close = self._take, is_closed.set
        await self._open(self._link, HostHello(secret=self._orders.secret, purpose="node"))
        node.start()
        stepping = asyncio.create_task(self._note_steps())
        await is_closed.wait()
        stepping.cancel()
        await node.stop()

    async def _note_steps(self) -> None:
        while True:
            self._activity.note_step()
            await asyncio.sleep(STEP_SECONDS)

    async def _open(self, link: HostLink, hello: HostHello) -> None:
        loop = asyncio.get_running_loop()
        await loop.create_connection(lambda: link, "127.0.0.1", self._orders.port)
        link.send(MessageKind.HELLO, msgspec.json.encode(hello))

    async def _open_http(self, _: str) -> _HttpSocket:
        opened = _HttpSocket()
        hello = HostHello(secret=self._orders.secret, purpose="http", node_id=self._node_id)
        await self._open(opened.link, hello)
        return opened

    def _take(self, kind: int, data: bytes) -> None:
        if kind == MessageKind.FRAME:
            self._node.take(messages.FrameIn(text=data.decode()))
        else:
            self._node.receive(data.decode())

    def _tell(self, message: messages.Outgoing) -> None:
        if type(message) is messages.FrameOut:
            self._link.send(MessageKind.FRAME, message.text.encode())
        elif type(message) is messages.HandlerEnded:
            self._activity.end()
        elif type(message) is messages.HandlerBegan or type(message) is messages.HandlersBegan:
            self._link.flush()  # it may take long
            self._activity.begin(message)
        elif type(message) is messages.Challenged:
            self._node.take(messages.Access(proof="", token=""))
        else:
            if type(message) is messages.Up:
                self._node_id = message.node_id
            self._link.send(MessageKind.MESSAGE, msgspec.json.encode(message))


class _HttpSocket:
    """A link in the role of a tab's socket for HTTP. Its hello stands for a tab's handshake."""

    def __init__(self) -> None:
        self.link = HostLink()
        self._inbox: Inbox[bytes | None] = Inbox()
        challenge = frames.Challenge(nonce="0" * 32, join="0" * 32, presenter="0" * 32)
        self._inbox.put(codec.encode(challenge).encode())
        self.link.on_message = lambda _, data: self._inbox.put(data)
        self.link.on_close = partial(self._inbox.put, None)

    def send(self, data: bytes | str) -> None:
        if isinstance(data, bytes):
            self.link.write_binary(data)

    async def receive(self) -> bytes | None:
        if (message := await self._inbox.get()) is None:
            self._inbox.put(None)  # for the next call
        return message

    def close(self) -> None:
        self.link.close()
