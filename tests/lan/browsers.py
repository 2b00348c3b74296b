"""Chromium on a host of the LAN: one process, one profile, one device.

Playwright attaches to a browser that we start ourselves, over the DevTools protocol and without
its default overrides. Three things depend on that:

- we know the browser's process group, so "killed" means SIGKILL, as when the system runs out of
  memory or the laptop's power goes;
- tabs are hidden and shown as for a user: Playwright's focus emulation keeps every page visible
  and makes ``Page.setWebLifecycleState`` do nothing at all;
- timers are throttled as for a user, because we omit the flags that disable throttling.

The DevTools port is on the loopback of the host's namespace; a relay on our own loopback, one per
browser, carries Playwright's one connection there.
"""

from __future__ import annotations

import asyncio
import contextlib
import json
import os
import re
import shutil
import socket
import subprocess
from collections.abc import Sequence
from pathlib import Path

from playwright import sync_api
from playwright.async_api import Browser, BrowserContext, ConsoleMessage, Page, Playwright
from websockets.frames import Frame, Opcode
from websockets.utils import apply_mask

from tests.lan.device import LAPTOP, PHONE, BrowserProcess
from tests.lan.lan import Host, LanError, MissingError

__all__ = ["LAPTOP", "PHONE", "Device", "find_chromium"]

NO_EXTRAS = (
    "--disable-features=Translate,OptimizationHints,MediaRouter,DialMediaRouteProvider,"
    # The address bar's pop-ups are web pages. Loading them takes a second, even without a screen.
    "WebUIOmniboxPopup,WebUIOmniboxAimPopup,InitialWebUI,WebUIReloadButton,PreloadTopChromeWebUI,"
    "SpareRendererForSitePerProcess"
)

FLAGS = (
    "--headless=new",
    "--no-sandbox",
    "--disable-gpu",
    "--disable-quic",
    "--disable-dev-shm-usage",
    "--no-first-run",
    "--no-default-browser-check",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--disable-default-apps",
    "--disable-extensions",
    "--disable-search-engine-choice-screen",
    NO_EXTRAS,
    "--password-store=basic",
    "--use-mock-keychain",
    "--mute-audio",
    "--ignore-certificate-errors",  # the tests' proxies sign their own
    "--hide-scrollbars",
)

IS_TEST = "PYTEST_VERSION" in os.environ
"""Benchmarks share this harness, and measure the browser as users have it."""

CHEAP_FLAGS = (
    # In each tab, the optimizer would spend two seconds on Python's interpreter loop. The mask has
    # it compile only a module's first 32 functions, without which hashing is five times slower.
    "--js-flags=--no-wasm-tier-up --no-wasm-dynamic-tiering --wasm-tier-mask-for-testing=-1"
    " --wasm-lazy-validation",
    # Two processes fewer to start and to wake.
    "--in-process-gpu",
    "--enable-features=NetworkServiceInProcess2",
)
"""They save processor time, which all devices of a test share."""

LAUNCH_FLAGS = [
    *(CHEAP_FLAGS if IS_TEST else ()),
    # Chromium reads only the last such list, so this repeats what Playwright's own control needs.
    f"{NO_EXTRAS},AvoidUnnecessaryBeforeUnloadCheckSync,DestroyProfileOnBrowserClose,PaintHolding,"
    "HttpsUpgrades,HttpsFirstBalancedModeAutoEnable,ThirdPartyStoragePartitioning,LensOverlay,"
    "AvoidCorsURLLoaderRestartOnRedirect,NetworkTimeServiceQuerying,AimEnabled,PreconnectToSearch",
]
"""For a Chromium that Playwright starts."""

EXPECTED_CONSOLE = (
    # The browser logs each connection that fails (no bridge) or that it cuts (frozen page).
    re.compile(r"^WebSocket connection to 'wss?://[^']*/ftweb/socket[^']*' failed"),
    # Likewise for fetches, but only those that fail because the network is down.
    re.compile(r"^Failed to load resource: net::ERR_(CONNECTION|INTERNET|ADDRESS|NETWORK|TIMED)"),
    re.compile(r"^Failed to load resource: net::ERR_SOCKET_NOT_CONNECTED"),  # killed as it accepted
    re.compile(r"^Failed to load resource: net::ERR_NAME_(NOT_RESOLVED|RESOLUTION_FAILED)"),
)
"""Console errors that the browser writes, not the page."""


def find_chromium(playwright: Playwright | sync_api.Playwright | None = None) -> str:
    """Return the path of Playwright's Chromium or the system's, or raise :class:`MissingError`."""
    if playwright is not None and Path(playwright.chromium.executable_path).exists():
        return playwright.chromium.executable_path
    for name in ("chromium", "chromium-browser", "google-chrome"):
        if path := shutil.which(name):
            return path
    raise MissingError("The browser tests need Chromium (Debian and Ubuntu: apt install chromium).")


def find_headless_shell(playwright: Playwright | sync_api.Playwright) -> str:
    """Return the path of Chromium without its user interface if that is installed, or of Chromium.

    The shell saves building a window for each context. But it hides no page, as a device must.
    """
    return shutil.which("chromium-headless-shell") or find_chromium(playwright)


class PlaywrightBrowser(BrowserProcess):
    """A browser that Playwright drives. It records its pages' errors."""

    expected: Sequence[re.Pattern[str]] = EXPECTED_CONSOLE

    def watch(self, page: Page) -> None:
        """Record a page's console output, errors and crashes."""

        def on_console(message: ConsoleMessage) -> None:
            self.log.append(f"{message.type}: {message.text}")
            if message.type == "error" and not any(p.search(message.text) for p in self.expected):
                self.problems.append(f"{self.name}: console: {message.text}")

        page.on("console", on_console)
        page.on(
            "pageerror",
            lambda error: self.problems.append(
                f"{self.name}: {error.message}\n{error.stack or ''}"
            ),
        )
        page.on("crash", lambda _: self.problems.append(f"{self.name}: the page crashed"))


class Device(PlaywrightBrowser):
    """Chromium on a host, standing in for one phone or laptop."""

    reports_network = True
    """Benchmarks that time votes turn this off: users' browsers copy no frames for a debugger."""

    wrapper: Sequence[str] = ()
    """A command that starts the browser."""

    def __init__(self, host: Host, name: str, size: tuple[int, int]) -> None:
        super().__init__(host, name, size)
        self._relay: asyncio.Server | None = None
        self._relay_port = 0
        self._pumps: set[asyncio.Task[None]] = set()
        self._browser: Browser | None = None
        self._playwright: Playwright | None = None

    async def start(self, playwright: Playwright) -> None:
        """Start the browser. A restart keeps the profile, so it is the same device."""
        self._playwright = playwright
        port_file = self.profile / "DevToolsActivePort"
        port_file.unlink(missing_ok=True)
        for lock in self.profile.glob("Singleton*"):  # left behind by a killed browser
            lock.unlink(missing_ok=True)
        width, height = self.size
        self.process = self.host.popen(
            *self.wrapper,
            find_chromium(playwright),
            *FLAGS,
            *(CHEAP_FLAGS if IS_TEST else ()),
            f"--user-data-dir={self.profile}",
            "--remote-debugging-port=0",
            f"--window-size={width},{height}",
            "about:blank",
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
        )
        self.running = True
        port = await self._debugging_port(port_file)
        relay, relay_port = await self._start_relay(port)
        self._relay, self._relay_port = relay, relay_port
        await self._attach(playwright)

    async def _attach(self, playwright: Playwright) -> None:
        self._browser = await playwright.chromium.connect_over_cdp(
            f"http://127.0.0.1:{self._relay_port}", no_defaults=True, is_local=True
        )
        for page in self.context.pages:
            self.watch(page)
        self.context.on("page", self.watch)

    async def _debugging_port(self, port_file: Path) -> int:
        async with asyncio.timeout(30):
            while True:
                assert self.process is not None
                if self.process.poll() is not None:
                    raise LanError(f"Chromium on {self.host.name} ended at once.")
                with contextlib.suppress(FileNotFoundError, IndexError, ValueError):
                    return int((await asyncio.to_thread(port_file.read_text)).splitlines()[0])
                await asyncio.sleep(0.02)  # polling a file: there is no event to wait for

    async def _start_relay(self, port: int) -> tuple[asyncio.Server, int]:
        async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            try:
                made = await asyncio.to_thread(self.host.connect, "127.0.0.1", port)
            except OSError:
                writer.close()
                return
            made.setblocking(False)
            far_reader, far_writer = await asyncio.open_connection(sock=made)
            events = _pump_events(far_reader, writer, far_writer)
            for pump in (_pump_commands(reader, far_writer), events):
                task = asyncio.create_task(pump)
                self._pumps.add(task)
                task.add_done_callback(self._pumps.discard)

        server = await asyncio.start_server(serve, "127.0.0.1", 0, family=socket.AF_INET)
        return server, server.sockets[0].getsockname()[1]

    @property
    def attached(self) -> bool:
        return self.running and self._browser is not None

    @property
    def context(self) -> BrowserContext:
        """The browser's own context: a normal profile, not a private window."""
        assert self._browser is not None, "start() first"
        return self._browser.contexts[0]

    @property
    def browser(self) -> Browser:
        """Playwright's handle, for additional contexts (private windows)."""
        assert self._browser is not None, "start() first"
        return self._browser

    # --- tabs -------------------------------------------------------------------------

    async def open(self, url: str) -> Page:
        """Open ``url`` in a new foreground tab."""
        page = await self.context.new_page()
        await page.set_viewport_size({"width": self.size[0], "height": self.size[1]})
        await page.goto(url, wait_until="domcontentloaded")
        return page

    async def set_lifecycle(self, page: Page, state: str) -> None:
        """Set a page to ``"frozen"`` or ``"active"``, as a phone does with background tabs."""
        session = await self.context.new_cdp_session(page)
        await session.send("Page.setWebLifecycleState", {"state": state})
        await session.detach()

    async def crash(self, page: Page) -> Page:
        """Crash the tab, as when a phone runs out of memory. Reload it and return the new page.

        Playwright cannot reuse a crashed page, so this reattaches to the browser. All earlier
        ``Page`` objects of this device become invalid.
        """
        assert self._playwright is not None, "start() first"
        url = page.url
        session = await self.context.new_cdp_session(page)
        async with page.expect_event("crash"):
            dying = asyncio.create_task(session.send("Page.crash"))
        self.problems = [one for one in self.problems if "the page crashed" not in one]
        await session.send("Page.reload")
        dying.cancel()
        before = self._browser
        await self._attach(self._playwright)
        if before is not None:
            await before.close()
        (again,) = [page for page in self.context.pages if page.url == url]
        return again

    # --- stopping ---------------------------------------------------------------------

    async def stop(self) -> None:
        """Kill the browser, whatever its state, and close the connection."""
        await self.killed()
        if self._relay is not None:
            self._relay.close()
            self._relay = None
        for task in list(self._pumps):
            task.cancel()
        if self._browser is not None:
            with contextlib.suppress(Exception):
                await self._browser.close()
            self._browser = None


async def _pump(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    """Carry bytes one way until either end closes."""
    while data := await reader.read(1 << 16):
        writer.write(data)
        await writer.drain()


async def _pump_commands(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    """Forward Playwright's commands. Drop its compression offer, which costs more than it saves."""
    with contextlib.suppress(OSError, EOFError, asyncio.CancelledError):
        head = await reader.readuntil(b"\r\n\r\n")
        writer.write(re.sub(rb"(?i)\r\nSec-WebSocket-Extensions:[^\r]*", b"", head))
        if b"websocket" not in head.lower():
            await _pump(reader, writer)
        while not reader.at_eof():
            frame = await _read_frame(reader)  # whole: we inject frames too
            writer.write(_override_parameters(*frame))
            await writer.drain()
    writer.close()


_OVERRIDES = {
    # By default the debugger's copies of responses add up to 200 MB to a tab.
    b'"method":"Network.enable"': {"maxTotalBufferSize": 1_000_000},
    # Playwright 1.66 switches this on even with ``no_defaults``.
    b'"method":"Emulation.setFocusEmulationEnabled"': {"enabled": False},
}


def _override_parameters(head: bytes, masked: bytes) -> bytes:
    """Return the frame of a command, with our parameters if it is one of ``_OVERRIDES``."""
    payload = apply_mask(masked, head[-4:])
    for method, parameters in _OVERRIDES.items():
        if method in payload:
            command = json.loads(payload) | {"params": parameters}
            return Frame(Opcode.TEXT, json.dumps(command).encode()).serialize(mask=True)
    return head + masked


async def _read_frame(reader: asyncio.StreamReader) -> tuple[bytes, bytes]:
    """Read the header and payload of a WebSocket frame (RFC 6455, section 5.2)."""
    head = await reader.readexactly(2)
    size = head[1] & 0x7F
    if size > 125:
        head += await reader.readexactly(2 if size == 126 else 8)
        size = int.from_bytes(head[2:])
    if head[1] & 0x80:
        head += await reader.readexactly(4)
    return head, await reader.readexactly(size)


def _retype_opened_window(event: bytes) -> bytes:
    """Call a window that a page has opened a page, in an event of the same length.

    Chromium 156 may announce a picture-in-picture window as "other", which Playwright ignores.
    """
    if event.startswith(b'{"method":"Target.attachedToTarget"') and b'"openerId"' in event:
        return event.replace(b'"type":"other"', b'"type": "page"')
    return event


async def _pump_events(
    reader: asyncio.StreamReader, writer: asyncio.StreamWriter, browser: asyncio.StreamWriter
) -> None:
    """Forward the browser's replies and events, except its copies of the pages' socket frames.

    Playwright subscribes to these copies, but no test reads them. While phones vote there are so
    many that a reply would wait behind them for seconds. If :attr:`Device.reports_network` is off,
    the first copy disables all network reports from its worker.
    """
    with contextlib.suppress(OSError, EOFError, asyncio.CancelledError):
        head = await reader.readuntil(b"\r\n\r\n")
        writer.write(head)
        if not head.startswith(b"HTTP/1.1 101"):
            await _pump(reader, writer)
        while not reader.at_eof():
            start, payload = await _read_frame(reader)
            if payload.startswith(b'{"method":"Network.webSocketFrame'):
                if not Device.reports_network:
                    session = json.loads(payload)["sessionId"]
                    stop = json.dumps({"id": 0, "method": "Network.disable", "sessionId": session})
                    browser.write(Frame(Opcode.TEXT, stop.encode()).serialize(mask=True))
            elif not payload.startswith(b'{"id":0,'):
                writer.write(start + _retype_opened_window(payload))
                await writer.drain()
    writer.close()
