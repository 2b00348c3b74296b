"""``ftweb dev``: pages reload on save, and a *playground* shows devices side by side.

- Each device has an address of its own, ``http://phone1.ftweb.localhost:8765``. To a browser that
  is another origin with its own storage, so to ftweb it is another device. They share one site
  with the playground, since browsers may deny storage to frames of other sites.
- Every page of the app also loads :data:`SCRIPT`, which listens for new versions and errors, and
  reports the page's status to the playground and what Python prints to the terminal.
- Sockets pass through :class:`DeviceWire`. It logs requests, replies and messages, and holds all
  traffic while a device is *cut off*. To both ends that looks like a Wi-Fi failure.
- There is no access control, so the bridge must listen only on the loopback interface.
"""

from __future__ import annotations

import asyncio
import html
import io
import json
import re
import secrets
import time
import zipfile
from collections.abc import AsyncIterator, MutableMapping
from dataclasses import replace
from pathlib import Path
from typing import Any, Final

import msgspec
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import (
    HTMLResponse,
    JSONResponse,
    RedirectResponse,
    Response,
    StreamingResponse,
)
from starlette.routing import Route

from ftweb.app.machine.machine import Machine
from ftweb.bridge.access.security import App, Receive, Scope, Send
from ftweb.bridge.base.bundle import Bundle
from ftweb.bridge.base.printed import Printed
from ftweb.bridge.dev.repeats import RepeatWatch
from ftweb.bridge.pages import host_page
from ftweb.bridge.pages.assets import Assets
from ftweb.bridge.sockets.websocket import EXTENSION, SocketWire
from ftweb.limits import PRINTED_CHARS, PRINTED_LINES
from ftweb.protocol import codec, frames
from ftweb.relay.wire import Prepared
from ftweb.replica.replica import Replica

PATH: Final = "/ftweb/dev"
SITE: Final = "ftweb.localhost"
_DEVICES: Final = ("presenter", *(f"phone{number}" for number in range(1, 13)))
NAMES: Final = (SITE, *(f"{one}.{site}" for one in _DEVICES for site in (SITE, "localhost")))
"""Host names. :mod:`ftweb.testing` uses the short ones: separate sites crash separately."""

SCRIPT: Final = b'<script type="module" src="/ftweb/dev-page.js"></script>'

POLL_SECONDS: Final = 0.1
"""How often to poll the state, and whether a device is still cut off."""

_PRINTED_BYTES: Final = 8 * PRINTED_LINES * PRINTED_CHARS
"""JSON may take six bytes for a character, and pages send a little more than is shown."""

_SHOWN: Final = re.compile(r'\{"type":"(request|reply|message|outcome)"')
_NODE_UP: Final = '{"type":"node_up"'

_PAGE: Final = """<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{name} · playground</title>
<link rel="stylesheet" href="/ftweb/kit.css">
<link rel="stylesheet" href="/ftweb/playground.css">
<script type="module" src="/ftweb/playground.js"></script>
</head>
<body data-room="{room}"></body>
</html>
"""
_POLICY: Final = f"default-src 'self'; frame-src http://*.{SITE}:*; frame-ancestors 'none'"

type Event = dict[str, Any]


class VirtualDevice:
    """One of the playground's devices. ``reachable`` is False while it is cut off."""

    def __init__(self, name: str, playground: Playground) -> None:
        self._name = name
        self._playground = playground
        self.reachable = True
        self.wires: set[DeviceWire] = set()

    def log(self, text: str) -> None:
        """Show a frame in the playground, if it is of a kind that app authors care about."""
        if _SHOWN.match(text):
            event = {"event": "frame", "device": self._name, "frame": json.loads(text)}
            self._playground.broadcast(event)

    def cut(self, *, off: bool, dead: bool = False) -> None:
        """Hold or release the device's traffic. ``dead`` also ends its sockets, as a crash does."""
        if dead:
            for wire in self.wires:
                wire.abort()
        self.reachable = not off
        for wire in self.wires:
            wire.flush()


class DeviceWire:
    """Wraps a device's socket: logs its frames, and holds them while the device is cut off."""

    def __init__(self, wire: SocketWire, device: VirtualDevice) -> None:
        self._wire = wire
        self._device = device
        self._held: list[Prepared | bytes] = []

    def __getattr__(self, name: str) -> Any:
        return getattr(self._wire, name)

    def write(self, *prepared: Prepared) -> None:
        self._held.extend(prepared)
        self.flush()

    def write_binary(self, data: bytes) -> None:
        self._held.append(data)
        self.flush()

    def flush(self) -> None:
        """Send what is held, if the device can be reached."""
        if self._device.reachable:
            held, self._held = self._held, []
            for one in held:
                if isinstance(one, bytes):
                    self._wire.write_binary(one)
                else:
                    self._device.log(one.text)
                    self._wire.write(one)


class Playground:
    """Wraps the bridge's ASGI application during development.

    Args:
        stop: set when the bridge has to stop. The playground sets it to ask for a restart.
        app_dir: where the files are that tracebacks name.
    """

    def __init__(self, *, stop: asyncio.Event, app_dir: Path) -> None:
        self.room: dict[str, str] = {}
        """For the playground's page: ``name``, and ``presenter`` and ``join`` as paths."""
        self.wants_restart = False
        self.restart_state: Any = None
        """The state to restart from, with fresh data; None for the app's initial one."""
        self.repeats = RepeatWatch(app_dir)
        self._stop = stop
        self._printed = Printed(app_dir)
        self._run = secrets.token_hex(8)
        self._devices: dict[str, VirtualDevice] = {}
        self._listeners: set[asyncio.Queue[Event]] = set()
        self._error = ""
        self._bundle: Bundle | None = None
        self._machine: Machine | None = None
        self._own = Starlette(
            routes=[
                Route(PATH, self._page),
                Route(f"{PATH}/news", self._news),
                Route(f"{PATH}/cut", self._cut, methods=["POST"]),
                Route(f"{PATH}/printed", self._print, methods=["POST"]),
                Route(f"{PATH}/restart", self._restart_fresh, methods=["POST"]),
                Route(f"{PATH}/unrepeatable", self._list_unrepeatable),
            ]
        )

    def wrap(self, app: App, assets: Assets, replica: Replica) -> App:
        """Become middleware around the bridge's application."""
        self._app, self._assets, self._machine = app, assets, replica.machine
        self.repeats.follow(replica)
        assets.replace_host_page(_with_script(host_page.FILES["host.html"].encode()))
        return self

    def get_state(self) -> Any:
        """Return the app's committed state, read-only; None until the bridge runs."""
        return None if self._machine is None else self._machine.state

    def join_at(self, path: str) -> None:
        """Phones that are added from now on open this path: the join code may be new."""
        self.room["join"] = path
        self.broadcast({"event": "join", "path": path})

    # --- new versions ---------------------------------------------------------------------------

    def prepare(self, bundle: Bundle) -> Bundle:
        """Make this the current version, and add :data:`SCRIPT` to its pages."""
        self._bundle = bundle
        pages = {
            name: _with_script(content) if name.endswith(".html") else content
            for name, content in bundle.pages.items()
        }
        return replace(bundle, pages=pages)

    def reload_app(self, bundle: Bundle, saved: str) -> None:
        """Serve and run a new version, keeping the state. ``saved`` names the changed files.

        Raises:
            AppLoadError: a page would hide one of the runtime's own addresses.
        """
        before = self._bundle
        assert before is not None
        self._assets.reload_app(self.prepare(bundle))
        self._error = ""
        if server_part(before) != server_part(bundle):
            self.repeats.forget_findings()
            for device in self._devices.values():
                for wire in device.wires:
                    self._send_new_app(wire)
        names = before.pages.keys() | bundle.pages.keys()
        changed = [name for name in names if before.pages.get(name) != bundle.pages.get(name)]
        self.broadcast({"event": "version", "saved": saved, "pages": sorted(changed)})

    def refuse(self, error: str) -> None:
        """Report an error in the saved version. The previous version keeps running."""
        self._error = error
        self.broadcast({"event": "mistake", "message": error})

    def _send_new_app(self, wire: DeviceWire) -> None:
        assert self._bundle is not None
        wire.write(Prepared(codec.encode(frames.NewApp(bundle=self._bundle.tab_sha256))))

    # --- middleware -------------------------------------------------------------------------------

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if f"{scope['path']}/".startswith(f"{PATH}/"):
            await self._own(scope, receive, send)
            return
        host = dict(scope["headers"])[b"host"].decode().lower()
        device = self._device(host.partition(":")[0])
        await self._wait_until_reachable(device)
        if scope["type"] == "websocket":
            await self._socket(scope, receive, send, device)
            return

        async def send_framed(message: MutableMapping[str, Any]) -> None:
            """Let the playground, and nobody else, show the page in a frame."""
            await self._wait_until_reachable(device)
            if message["type"] == "http.response.start":
                ours = f"frame-ancestors http://{SITE}:{host.partition(':')[2]}".encode()
                message["headers"] = [
                    (key, value.replace(b"frame-ancestors 'none'", ours))
                    for key, value in message["headers"]
                ]
                source = f"{self._assets.runtime_url}{scope['path'].rpartition('/')[2]}.map"
                if self._assets.find(source) is not None:
                    message["headers"].append((b"sourcemap", source.encode()))
            await send(message)

        await self._app(scope, receive, send_framed)

    def _device(self, host_name: str) -> VirtualDevice:
        if host_name not in self._devices:
            self._devices[host_name] = VirtualDevice(host_name.partition(".")[0], self)
        return self._devices[host_name]

    async def _wait_until_reachable(self, device: VirtualDevice) -> None:
        """Wait while a device is cut off, unless the bridge is stopping."""
        while not (device.reachable or self._stop.is_set()):  # noqa: ASYNC110 (two of them)
            await asyncio.sleep(POLL_SECONDS)

    async def _socket(
        self, scope: Scope, receive: Receive, send: Send, device: VirtualDevice
    ) -> None:
        async def receive_logged() -> MutableMapping[str, Any]:
            message = await receive()
            await self._wait_until_reachable(device)
            text = message.get("text") or ""
            device.log(text)
            if text.startswith(_NODE_UP):
                self._send_new_app(wire)
            return message

        wire = DeviceWire(scope["extensions"][EXTENSION], device)
        scope["extensions"][EXTENSION] = wire
        device.wires.add(wire)
        try:
            await self._app(scope, receive_logged, send)
        finally:
            device.wires.discard(wire)

    # --- the playground's own addresses -----------------------------------------------------------

    async def _page(self, request: Request) -> Response:
        if request.url.hostname != SITE:
            return RedirectResponse(request.url.replace(hostname=SITE))
        page = _PAGE.format(
            name=html.escape(self.room["name"]), room=html.escape(json.dumps(self.room))
        )
        return HTMLResponse(page, headers={"content-security-policy": _POLICY})

    async def _cut(self, request: Request) -> Response:
        asked = await request.json()
        self._device(asked["device"]).cut(off=asked["off"], dead=asked["dead"])
        return Response(status_code=204)

    async def _print(self, request: Request) -> Response:
        body = b""
        async for chunk in request.stream():
            body += chunk
            if len(body) > _PRINTED_BYTES:
                return Response("Too much at once.", status_code=413)
        try:
            lines = msgspec.json.decode(body, type=list[str])
        except msgspec.DecodeError, UnicodeDecodeError:
            return Response("Expected a JSON list of lines.", status_code=400)
        device = (request.url.hostname or "").partition(".")[0]
        self._printed.show(device if device in _DEVICES else "host", lines, time.monotonic())
        return Response(status_code=204)

    async def _restart_fresh(self, request: Request) -> Response:
        self.restart_state = await request.json()
        self.wants_restart = True
        self._stop.set()
        return Response(status_code=202)

    async def _list_unrepeatable(self, request: Request) -> Response:
        return JSONResponse(await self.repeats.list_findings())

    async def _news(self, request: Request) -> Response:
        """Server-sent events. With ``?state`` they include the app's state."""
        return StreamingResponse(
            self._events(with_state="state" in request.query_params),
            media_type="text/event-stream",
            headers={"cache-control": "no-store"},
        )

    async def _events(self, *, with_state: bool) -> AsyncIterator[str]:
        queue: asyncio.Queue[Event] = asyncio.Queue()
        self._listeners.add(queue)
        assert self._machine is not None
        shown = -1
        try:
            yield _event({"event": "run", "run": self._run})
            yield _event({"event": "mistake", "message": self._error})
            while not self._stop.is_set():
                if with_state and self._machine.applied_index != shown:
                    shown = self._machine.applied_index
                    yield _event({"event": "state", "index": shown, "state": self._machine.state})
                try:
                    async with asyncio.timeout(POLL_SECONDS):
                        news = await queue.get()
                except TimeoutError:
                    continue
                yield _event(news)
        finally:
            self._listeners.discard(queue)

    def broadcast(self, event: Event) -> None:
        """Send an event to every page that listens."""
        for queue in self._listeners:
            queue.put_nowait(event)


def _with_script(page: bytes) -> bytes:
    """Insert :data:`SCRIPT` into a page.

    ``<head>`` is optional in HTML, and nothing may come before the doctype.
    """
    tags = (re.search(rb"<%b(\s[^>]*)?>" % tag, page, re.I) for tag in (b"head", b"!doctype"))
    end = next((found.end() for found in tags if found), len(page))
    return page[:end] + SCRIPT + page[end:]


def _event(event: Event) -> str:
    return f"data: {json.dumps(event)}\n\n"


def server_part(bundle: Bundle) -> dict[str, int]:
    """The name and checksum of every file except the pages."""
    pages = {f"pages/{name}" for name in bundle.pages}
    with zipfile.ZipFile(io.BytesIO(bundle.data)) as archive:
        return {
            info.filename: info.CRC for info in archive.infolist() if info.filename not in pages
        }
