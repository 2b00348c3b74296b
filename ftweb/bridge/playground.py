"""``ftweb dev``: pages take up what is saved, and a *playground* shows devices side by side.

1. Each device has an address of its own, ``http://phone1.ftweb.localhost:8765``. To a browser that
   is another origin with its own storage, so to ftweb it is another device. They share one site
   with the playground, since browsers may deny storage to frames of other sites.
2. Every page of the app also loads :data:`SCRIPT`. It hears of new versions and of mistakes, and
   tells the playground how its page is.
3. Sockets pass through :class:`Wire`. It notes requests, replies and messages, and holds everything
   while a device is *cut off*: to both ends that is a Wi-Fi that has failed.
4. Whoever reaches this may do everything, so the bridge has to listen on the loopback interface.
"""

from __future__ import annotations

import asyncio
import html
import io
import json
import re
import secrets
import zipfile
from collections import defaultdict
from collections.abc import AsyncIterator, Callable, MutableMapping
from dataclasses import replace
from typing import Any, Final

from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import HTMLResponse, RedirectResponse, Response, StreamingResponse
from starlette.routing import Route

from ftweb.app import Machine
from ftweb.bridge.base.bundle import Bundle
from ftweb.bridge.base.security import App, Receive, Scope, Send
from ftweb.bridge.pages.assets import Assets
from ftweb.bridge.sockets.websocket import EXTENSION, SocketWire
from ftweb.protocol import codec, frames
from ftweb.relay.wire import Prepared

PATH: Final = "/ftweb/dev"
SITE: Final = "ftweb.localhost"
_DEVICES: Final = ("presenter", *(f"phone{number}" for number in range(1, 13)))
NAMES: Final = (SITE, *(f"{one}.{site}" for one in _DEVICES for site in (SITE, "localhost")))
"""Host names. :mod:`ftweb.testing` uses the short ones: separate sites crash separately."""

SCRIPT: Final = b'<script type="module" src="/ftweb/dev-page.js"></script>'

LOOK_SECONDS: Final = 0.1
"""How often to look whether the state has changed, and whether a device can be reached again."""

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


class Device:
    """One of the playground's devices.

    Attributes:
        reached: whether it is not cut off.
        wires: its sockets.
    """

    def __init__(self) -> None:
        self.reached = True
        self.wires: set[Wire] = set()

    def cut(self, *, off: bool, dead: bool = False) -> None:
        """Hold everything on its way to and from the device, or let it go on.

        Args:
            off: hold it.
            dead: end its connections, as its system does for a browser that crashes.
        """
        if dead:
            for wire in self.wires:
                wire.abort()
        self.reached = not off
        for wire in self.wires:
            wire.flush()


class Wire:
    """A device's socket as the bridge sees it: the real one, and rule 3.

    Args:
        wire: the real one.
        device: whose it is.
        note: takes the text of each frame that goes to the device.
    """

    def __init__(self, wire: SocketWire, device: Device, note: Callable[[str], None]) -> None:
        self._wire = wire
        self._device = device
        self._note = note
        self._held: list[Prepared | bytes] = []

    def __getattr__(self, name: str) -> Any:
        return getattr(self._wire, name)

    def write(self, prepared: Prepared) -> None:
        """See :class:`~ftweb.bridge.sockets.websocket.SocketWire`."""
        self._held.append(prepared)
        self.flush()

    def write_binary(self, data: bytes) -> None:
        """See :class:`~ftweb.bridge.sockets.websocket.SocketWire`."""
        self._held.append(data)
        self.flush()

    def flush(self) -> None:
        """Send what is held, if the device can be reached."""
        if self._device.reached:
            held, self._held = self._held, []
            for one in held:
                if isinstance(one, bytes):
                    self._wire.write_binary(one)
                else:
                    self._note(one.text)
                    self._wire.write(one)


class Playground:
    """What answers at the bridge's port while an app is being written.

    Args:
        stop: set when the bridge has to stop.
        restart: starts it anew without what was saved: from this state, or the app's initial one.
    """

    def __init__(self, *, stop: asyncio.Event, restart: Callable[[Any], None]) -> None:
        self.room: dict[str, str] = {}
        """For the playground's page: ``name``, and ``presenter`` and ``join`` as paths."""
        self._stop = stop
        self._restart = restart
        self._run = secrets.token_hex(8)
        self._devices: defaultdict[str, Device] = defaultdict(Device)
        self._listeners: set[asyncio.Queue[Event]] = set()
        self._mistake = ""
        self._bundle: Bundle | None = None
        self._own = Starlette(
            routes=[
                Route(PATH, self._page),
                Route(f"{PATH}/news", self._news),
                Route(f"{PATH}/cut", self._cut, methods=["POST"]),
                Route(f"{PATH}/restart", self._start_anew, methods=["POST"]),
            ]
        )

    def around(self, app: App, assets: Assets, machine: Machine) -> App:
        """See :data:`ftweb.bridge.server.Around`."""
        self._app, self._assets, self._machine = app, assets, machine
        return self

    # --- new versions ---------------------------------------------------------------------------

    def prepare(self, bundle: Bundle) -> Bundle:
        """The first version, as the bridge is to serve it (rule 2)."""
        self._bundle = bundle
        pages = {
            name: content.replace(b"<head>", b"<head>" + SCRIPT, 1)
            if name.endswith(".html")
            else content
            for name, content in bundle.pages.items()
        }
        return replace(bundle, pages=pages)

    def take_up(self, bundle: Bundle, saved: str) -> None:
        """Serve and run another version; the state stays.

        Args:
            bundle: the version.
            saved: the names of the files that are new in it, for people.

        Raises:
            AppLoadError: a page would hide one of the runtime's own addresses.
        """
        before = self._bundle
        assert before is not None
        self._assets.take_up(self.prepare(bundle))
        self._mistake = ""
        if server_part(before) != server_part(bundle):
            for device in self._devices.values():
                for wire in device.wires:
                    self._tell_node(wire)
        names = before.pages.keys() | bundle.pages.keys()
        changed = [name for name in names if before.pages.get(name) != bundle.pages.get(name)]
        self._tell({"event": "version", "saved": saved, "pages": sorted(changed)})

    def refuse(self, mistake: str) -> None:
        """Say what is wrong with the version that was saved; the one before it goes on."""
        self._mistake = mistake
        self._tell({"event": "mistake", "message": mistake})

    def _tell_node(self, wire: Wire) -> None:
        assert self._bundle is not None
        wire.write(Prepared(codec.encode(frames.NewApp(bundle=self._bundle.sha256))))

    # --- in the place of what answers -------------------------------------------------------------

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """ASGI 3."""
        if f"{scope['path']}/".startswith(f"{PATH}/"):
            await self._own(scope, receive, send)
            return
        host = dict(scope["headers"])[b"host"].decode().lower()
        name = host.partition(":")[0]
        device = self._devices[name]
        await self._reach(device)
        if scope["type"] == "websocket":
            await self._socket(scope, receive, send, name.partition(".")[0], device)
            return

        async def send_framed(message: MutableMapping[str, Any]) -> None:
            """Let the playground, and nobody else, show the page in a frame."""
            await self._reach(device)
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

    async def _reach(self, device: Device) -> None:
        """Wait while a device is cut off, but not when everything ends."""
        while not (device.reached or self._stop.is_set()):  # noqa: ASYNC110 (two of them)
            await asyncio.sleep(LOOK_SECONDS)

    async def _socket(
        self, scope: Scope, receive: Receive, send: Send, name: str, device: Device
    ) -> None:
        def note(text: str) -> None:
            if _SHOWN.match(text):
                self._tell({"event": "frame", "device": name, "frame": json.loads(text)})

        async def receive_noted() -> MutableMapping[str, Any]:
            message = await receive()
            await self._reach(device)
            text = message.get("text") or ""
            note(text)
            if text.startswith(_NODE_UP):
                self._tell_node(wire)
            return message

        wire = Wire(scope["extensions"][EXTENSION], device, note)
        scope["extensions"][EXTENSION] = wire
        device.wires.add(wire)
        try:
            await self._app(scope, receive_noted, send)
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
        self._devices[asked["device"]].cut(off=asked["off"], dead=asked["dead"])
        return Response(status_code=204)

    async def _start_anew(self, request: Request) -> Response:
        self._restart(await request.json())
        return Response(status_code=202)

    async def _news(self, request: Request) -> Response:
        """Server-sent events. With ``?state`` each state is among them."""
        return StreamingResponse(
            self._events(with_state="state" in request.query_params),
            media_type="text/event-stream",
            headers={"cache-control": "no-store"},
        )

    async def _events(self, *, with_state: bool) -> AsyncIterator[str]:
        queue: asyncio.Queue[Event] = asyncio.Queue()
        self._listeners.add(queue)
        shown = -1
        try:
            yield _event({"event": "run", "run": self._run})
            yield _event({"event": "mistake", "message": self._mistake})
            while not self._stop.is_set():
                if with_state and self._machine.applied_index != shown:
                    shown = self._machine.applied_index
                    yield _event({"event": "state", "index": shown, "state": self._machine.state})
                try:
                    async with asyncio.timeout(LOOK_SECONDS):
                        news = await queue.get()
                except TimeoutError:
                    continue
                yield _event(news)
        finally:
            self._listeners.discard(queue)

    def _tell(self, event: Event) -> None:
        for queue in self._listeners:
            queue.put_nowait(event)


def _event(event: Event) -> str:
    return f"data: {json.dumps(event)}\n\n"


def server_part(bundle: Bundle) -> dict[str, int]:
    """Name and checksum of each file but the pages."""
    with zipfile.ZipFile(io.BytesIO(bundle.data)) as archive:
        return {
            info.filename: info.CRC
            for info in archive.infolist()
            if not info.filename.startswith("pages/")
        }
