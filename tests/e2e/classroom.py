"""A class on the LAN: a laptop with a bridge and the presenter's tab, and phones.

The laptop's tab is loaded from ``http://localhost``, the phones from the LAN address, which is an
insecure origin, as in a real class. Each device has its own browser process. All are Chromium,
except those given as ``others``.

Tests share classrooms through ``scenes.py``. They break things, so each one starts after
:meth:`Classroom.restore` and :meth:`Classroom.settled`.
"""

from __future__ import annotations

import asyncio
import contextlib
import json
import os
import shlex
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from pathlib import Path
from types import TracebackType
from typing import Any, Self

from playwright.async_api import Locator, Page, Playwright, async_playwright

from ftweb.raft import Settings
from tests.e2e.script import run_script
from tests.e2e.settling import LOOK, unsettled
from tests.lan.browsers import LAPTOP, PHONE, Device
from tests.lan.device import AnyDevice, AnyPage
from tests.lan.diagnosis import diagnosed, frames_of, last_lines, statuses
from tests.lan.lan import Host, Lan
from tests.lan.lock import only_class
from tests.lan.one_machine import make_lan
from tests.lan.playwright_browsers import other_browser
from tests.layout_guard import WATCHED

ROOT = Path(__file__).parents[2]
APPS = Path(__file__).parent / "apps"
VOTING = ROOT / "examples" / "voting"

PATIENCE = 30.0
"""The default timeout in seconds. It is generous, since several suites may share two cores."""

POLL_MS = 25
"""The polling interval. Playwright's default needs animation frames, which hidden pages lack."""


async def until(
    condition: Callable[[], Awaitable[Any]], timeout: float = PATIENCE, pause: float = 0.1
) -> None:
    """Poll until the condition holds. For things that emit no events, such as files."""
    async with asyncio.timeout(timeout):
        while not await condition():  # noqa: ASYNC110 (there is no event, see above)
            await asyncio.sleep(pause)


def with_code(app: Path, code: str, folder: Path) -> Path:
    """Copy an app into ``folder``, and add code to it."""
    copy = shutil.copytree(app, folder / app.name)
    with (copy / "app.py").open("a", encoding="utf-8") as file:
        file.write(f"\n{code}\n")
    return copy


def with_standbys(app: Path, standbys: int, folder: Path) -> Path:
    return with_code(app, f"server.standbys = {standbys}", folder)


def with_mode(app: Path, on_quorum_loss: str, folder: Path) -> Path:
    return with_code(app, f"server.on_quorum_loss = {on_quorum_loss!r}", folder / on_quorum_loss)


class Bridge:
    """``ftweb run`` on a host, as a user starts it."""

    def __init__(self, host: Host, app: Path, *, port: int = 8765, options: Sequence[str] = ()):
        self.host = host
        self.app = app
        self.port = port
        self.options = tuple(options)
        self.directory = Path(tempfile.mkdtemp(prefix="bridge-", dir=host.lan.directory))
        self.data = self.directory / "data"
        WATCHED.add(self.data)
        self.log = self.directory / "log"
        self.process: subprocess.Popen[str] | None = None
        self.info: dict[str, Any] = {}
        self.target: Sequence[str] = ()
        """For a web app: ``module:app`` and its options, which are given in its folder."""
        self.env: dict[str, str] = {}

    def command(self) -> list[str | Path]:
        """The ``ftweb`` subcommand and its arguments."""
        return ["run", *(self.target or [self.app]), "--no-browser"]

    async def start(self, patience: float = PATIENCE) -> None:
        """Start it, or restart it on the same data, and read its ``--json`` line."""
        out = self.directory / "out"
        with out.open("w") as stdout, self.log.open("a") as stderr:
            self.process = self.host.popen(
                *self.host.lan.ftweb,
                *(*self.command(), "--json", "--data", self.data),
                *("--port", str(self.port), *self.options),
                stdout=stdout.fileno(),
                stderr=stderr.fileno(),
                env={"BROWSER": "none", **self.env},
                cwd=self.app if self.target else self.directory,
            )
        async with asyncio.timeout(patience):
            while "\n" not in (text := await asyncio.to_thread(out.read_text)):
                if self.process.poll() is not None:
                    said = await asyncio.to_thread(self.log.read_text)
                    raise RuntimeError(f"ftweb ended with {self.process.returncode}: {said}")
                await asyncio.sleep(0.02)  # polling a file: there is no event to wait for
        self.info = json.loads(text.splitlines()[0])

    async def keep_running(self) -> None:
        if not self.running:
            await self.start()

    @property
    def running(self) -> bool:
        return self.process is not None and self.process.poll() is None

    @property
    def join_url(self) -> str:
        """The URL that a phone opens: the LAN address, with the token in the fragment."""
        if {"--public-url", "--certfile"} & set(self.options):
            return str(self.info["join_url"])
        has_pages = (self.app / "pages" / "index.html").is_file() and not self.target
        home = "" if has_pages else "ftweb/host"
        return f"http://{self.host.address}:{self.port}/{home}#join={self.info['join_token']}"

    @property
    def remote_url(self) -> str:
        """The URL that makes a phone the presenter's remote."""
        return self.presenter_url.replace("localhost", self.host.address, 1)

    @property
    def presenter_url(self) -> str:
        """The URL that the laptop opens."""
        url = str(self.info["presenter_url"])
        assert url.startswith(f"http://localhost:{self.port}/"), url
        return url

    async def healthz(self) -> dict[str, Any]:
        """Fetch ``/healthz`` from the bridge's own host."""

        def ask() -> dict[str, Any]:
            with self.host.connect("127.0.0.1", self.port) as connection:
                connection.sendall(
                    f"GET /healthz HTTP/1.1\r\nHost: localhost:{self.port}\r\n"
                    "Connection: close\r\n\r\n".encode()
                )
                said = b""
                while more := connection.recv(65536):
                    said += more
            got: dict[str, Any] = json.loads(said.partition(b"\r\n\r\n")[2])
            return got

        return await asyncio.to_thread(ask)

    async def stop(self, number: int = signal.SIGTERM, timeout: float = 10.0) -> int:
        """Send a signal, wait, and return the exit code."""
        assert self.process is not None
        if self.process.poll() is None:
            os.kill(self.process.pid, number)
        try:
            return await asyncio.to_thread(self.process.wait, timeout)
        except subprocess.TimeoutExpired:
            os.killpg(self.process.pid, signal.SIGKILL)
            raise

    def kill(self) -> None:
        """Send SIGKILL, to simulate a power cut."""
        if not self.running:
            return
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()


class FurtherBridge(Bridge):
    """``ftweb bridge`` on another laptop, with the command that the first one printed."""

    def __init__(self, host: Host, first: Bridge, *, options: Sequence[str] = ()) -> None:
        host.lan.demand_hosts()
        super().__init__(host, first.app, port=first.port, options=options)
        self.first = first

    def command(self) -> list[str | Path]:
        if self.info:
            return ["bridge"]  # a restart needs only --data
        return [*shlex.split(self.first.info["bridge_command"])[1:]]

    async def takes_part(self) -> None:
        """Wait until it reports the same epoch and host as the first bridge."""

        async def joined() -> bool:
            mine, its = await self.healthz(), await self.first.healthz()
            return bool(mine["epoch"] == its["epoch"] and mine["host"] == its["host"])

        await until(joined)


class Tab:
    """One page, with helpers for tests.

    ``holder`` and ``handle`` work in every browser. ``device`` and ``page`` are the same objects,
    typed with the features that only Chromium has.
    """

    def __init__(self, holder: AnyDevice, handle: AnyPage) -> None:
        self.holder = holder
        self.handle = handle

    @property
    def device(self) -> Device:
        assert isinstance(self.holder, Device), f"{self.holder.name} is no Chromium"
        return self.holder

    @property
    def page(self) -> Page:
        assert isinstance(self.handle, Page), f"{self.holder.name} is no Chromium"
        return self.handle

    async def evaluate(self, expression: str, argument: Any = None) -> Any:
        """Evaluate a JavaScript expression. A function is called with ``argument``."""
        return await self.handle.evaluate(expression, argument)

    async def status(self) -> dict[str, Any]:
        """Return ``ftweb.status()``, or ``{}`` until the runtime has loaded."""
        got: dict[str, Any] = await self.evaluate("globalThis.ftweb?.status ? ftweb.status() : {}")
        return got

    async def until(self, condition: str, timeout: float = PATIENCE, argument: Any = None) -> Any:
        """Wait for a JavaScript expression in which ``s`` is the status and ``x`` the argument."""
        script = f"x => {{ const s = globalThis.ftweb?.status?.(); return s && ({condition}); }}"
        try:
            handle = await self.handle.wait_for_function(
                script, arg=argument, timeout=timeout * 1000, polling=POLL_MS
            )
        except Exception as error:
            error.add_note(
                f"{self.holder.name} waited for {condition!r}, with x = {argument!r:.200}"
            )
            raise
        return await handle.json_value()

    async def is_hidden(self) -> bool:
        """Whether the page is open but not visible."""
        if self.handle.is_closed() or not self.holder.running:
            return False
        return bool(await self.evaluate("document.visibilityState === 'hidden'"))

    def get(self, test_id: str) -> Locator:
        """The element with that ``data-testid``."""
        return self.page.get_by_test_id(test_id)

    def option(self, option_id: str) -> Locator:
        return self.page.locator(f'[data-testid="option"][data-option-id="{option_id}"]')

    def tally(self, option_id: str, votes: int | None = None) -> Locator:
        wanted = "" if votes is None else f'[data-votes="{votes}"]'
        return self.page.locator(f'[data-testid="tally"][data-option-id="{option_id}"]{wanted}')

    async def send(self, message: Any) -> Any:
        """Send a message through the page's ``globalThis.connection``.

        Returns the reply, or ``{"error": code, "message": …}``.
        """
        return await self.evaluate(
            """async message => {
                try { return await connection.send(message); }
                catch (error) { return { error: error.code, message: error.message }; }
            }""",
            message,
        )


class Classroom:
    """The bridge, the laptop's browser and the phones' browsers."""

    def __init__(
        self,
        lan: Lan,
        playwright: Playwright,
        app: Path = VOTING,
        *,
        phones: int = 3,
        options: Sequence[str] = (),
        others: Sequence[str] = (),
        laptops: int = 1,
        port: int = 8765,
    ) -> None:
        self.lan = lan
        self.playwright = playwright
        self.bridge = Bridge(lan.host("laptop"), app, port=port, options=options)
        self.further = [
            FurtherBridge(lan.host(f"laptop{number}"), self.bridge)
            for number in range(2, laptops + 1)
        ]
        """The bridges of the other laptops, which have no tab."""
        self.laptop = Device(lan.host("laptop"), "laptop", LAPTOP)
        names = [f"phone{number}" for number in range(1, phones + 1)]
        self.phones = [Device(lan.host(name), name, PHONE) for name in names]
        self.others = [other_browser(playwright, name, lan.host(name), PHONE) for name in others]
        """Phones that run other browsers: "firefox", "webkit"."""
        self.tabs: dict[str, Tab] = {}

    @property
    def bridges(self) -> list[Bridge]:
        return [self.bridge, *self.further]

    @property
    def devices(self) -> list[AnyDevice]:
        return [self.laptop, *self.phones, *self.others]

    @property
    def presenter(self) -> Tab:
        return self.tabs["laptop"]

    @property
    def phone_tabs(self) -> list[Tab]:
        return [self.tabs[phone.name] for phone in self.phones]

    async def __aenter__(self) -> Self:
        async with contextlib.AsyncExitStack() as stack:
            stack.push_async_callback(self.close)
            await stack.enter_async_context(diagnosed(self.describe))
            await self.restore()
            self._stack = stack.pop_all()
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        await self._stack.__aexit__(kind, error, trace)

    async def close(self) -> None:
        await asyncio.gather(*(device.stop() for device in self.devices))
        for bridge in self.further:
            bridge.kill()
        if self.bridge.running:
            await self.bridge.stop()

    # --- tabs -------------------------------------------------------------------------

    def url_for(self, device: AnyDevice) -> str:
        return self.bridge.presenter_url if device is self.laptop else self.bridge.join_url

    async def _start(self, device: AnyDevice) -> None:
        if not device.running:
            self.tabs.pop(device.name, None)
            await device.stop()
            await device.start(self.playwright)

    async def open(self, device: AnyDevice) -> Tab:
        """Open the device's tab. Waits only for the page to load."""
        await self._start(device)
        tab = Tab(device, await device.open(self.url_for(device)))
        self.tabs[device.name] = tab
        return tab

    async def restore(self) -> None:
        """Start what is down, reopen closed or hidden tabs, and wait for :meth:`laptop_hosts`."""
        # All must have ended before an error closes the classroom.
        started = (self.bridge.keep_running(), *map(self._start, self.devices))
        for error in filter(None, await asyncio.gather(*started, return_exceptions=True)):
            raise error

        async def back(device: AnyDevice) -> None:
            tab = self.tabs.get(device.name)
            if tab is not None and await tab.is_hidden():
                await self.close_tab(tab)  # the freeze command leaves a page hidden for good
                tab = None
            if tab is None or tab.handle.is_closed():
                tab = await self.open(device)
            await tab.until("s.ready && s.hostId", 60)

        if not self.tabs:  # as in a class. A phone that came first would host for three seconds.
            await back(self.laptop)
        await asyncio.gather(*(back(device) for device in self.devices))
        await self.laptop_hosts()
        # Only now, since a bridge would send them pages that are not members yet.
        for bridge in self.further:
            await bridge.keep_running()

    async def settled(self, timeout: float = 60.0, *, channels: bool = True) -> None:
        """Wait until roles and state have settled, as ``settling.py`` defines it.

        Turn ``channels`` off on a network that keeps devices apart.
        """
        missing = ["nobody has answered"]

        async def nothing_missing() -> bool:
            looks = await asyncio.gather(
                *(
                    tab.evaluate(LOOK, channels and tab.holder.host.home)
                    for tab in self.tabs.values()
                )
            )
            bridges = {bridge.host.name: await bridge.healthz() for bridge in self.bridges}
            missing[:] = unsettled(dict(zip(self.tabs, looks, strict=True)), bridges)
            return not missing

        try:
            await until(nothing_missing, timeout)
        except TimeoutError:
            raise TimeoutError("\n".join(["The class has not settled:", *missing])) from None

    async def laptop_hosts(self, timeout: float = 60.0) -> None:
        """Wait until the laptop's tab hosts, and all tabs that have a place are successors."""
        await self.presenter.until("s.hosting && s.quorum", timeout)

        async def agreed() -> bool:
            """Reads the ids anew each time, since a tab may come back as a new node."""
            got = await asyncio.gather(*(tab.status() for tab in self.tabs.values()))
            host = got[list(self.tabs).index("laptop")].get("nodeId")
            nodes = {one.get("nodeId") for one in got}
            members = min(len(got), Settings().max_tabs)
            return all(
                one.get("ready")
                and one["hostId"] == host
                and len(nodes & set(one["successors"])) >= members
                for one in got
            )

        await until(agreed, timeout)

    async def can_lose(self, voters: int) -> None:
        """Wait until the quorum would survive losing this many voters at once."""

        async def spare() -> bool:
            return int((await self.bridge.healthz())["spare"]) >= voters

        try:
            await until(spare)
        except TimeoutError as error:
            error.add_note(f"{await self.bridge.healthz()}")
            raise

    # --- who hosts --------------------------------------------------------------------

    async def host_tab(self, *, besides: Sequence[Tab] = (), timeout: float = PATIENCE) -> Tab:
        """Wait until a tab that is not in ``besides`` hosts, and return it."""
        tabs = [tab for tab in self.tabs.values() if tab not in besides]
        waiting = {asyncio.create_task(tab.until("s.hosting", timeout)): tab for tab in tabs}
        try:
            missed: BaseException | None = None
            pending = set(waiting)
            while pending:
                done, pending = await asyncio.wait(pending, return_when=asyncio.FIRST_COMPLETED)
                for task in done:
                    missed = task.exception()  # one may have been killed; others may yet host
                    if missed is None:
                        return waiting[task]
            raise TimeoutError("No tab hosts.") from missed
        finally:
            for task in waiting:
                task.cancel()
            await asyncio.gather(*waiting, return_exceptions=True)

    async def kill_browser(self, tab: Tab) -> float:
        """SIGKILL the tab's whole browser. Return the time just before, in ms."""
        before = time.time() * 1000
        tab.holder.kill()
        del self.tabs[tab.holder.name]
        return before

    async def close_tab(self, tab: Tab) -> float:
        """Close the tab as a user does. Return the time just before, in ms."""
        del self.tabs[tab.holder.name]
        before = time.time() * 1000
        await tab.handle.close()
        return before

    async def cover_phones(self) -> dict[Tab, Page]:
        """Open a page behind each phone's tab. Bringing it to the front hides the tab at once."""
        covers = {}
        for tab in self.phone_tabs:
            covers[tab] = await tab.device.context.new_page()
            await tab.page.bring_to_front()
        return covers

    # --- checks -----------------------------------------------------------------------

    async def describe(self) -> str:
        """Each page's status, and the last lines of each console and each bridge."""
        devices = [*dict.fromkeys([*self.devices, *(tab.holder for tab in self.tabs.values())])]
        pages = [(name, tab.handle) for name, tab in self.tabs.items() if tab.holder in self.others]
        for device in devices:
            if isinstance(device, Device) and device.attached:
                pages += [(device.name, frame) for frame in frames_of(device.browser)]
        consoles = [f"console of {one.name}: {line}" for one in devices for line in one.log[-15:]]
        logs = [last_lines(bridge.host.name, bridge.log) for bridge in self.bridges]
        return "\n".join([*await statuses(pages), *consoles, *logs])

    def problems(self) -> list[str]:
        """Return and clear the errors that the pages have reported."""
        found = [problem for device in self.devices for problem in device.problems]
        for device in self.devices:
            device.problems.clear()
        return found

    async def script(
        self, *messages: Any, presenter: bool = False, at: Bridge | None = None
    ) -> dict[str, Any]:
        """Send messages from a new Python client. Return ``{"state": …, "replies": […]}``.

        The client runs on a separate host, or on the laptop if it is a presenter.
        """
        bridge = at or self.bridge
        host = bridge.host if presenter else self.lan.host("latecomer")
        url = bridge.presenter_url if presenter else bridge.join_url
        return await run_script(host, url, messages)


@contextlib.asynccontextmanager
async def classroom(
    app: Path = VOTING,
    *,
    phones: int = 3,
    options: Sequence[str] = (),
    others: Sequence[str] = (),
) -> AsyncIterator[Classroom]:
    """Set up a LAN, a bridge and browsers, and remove them on exit."""
    with only_class(), make_lan() as lan:
        async with (
            async_playwright() as playwright,
            Classroom(lan, playwright, app, phones=phones, options=options, others=others) as made,
        ):
            yield made


@contextlib.asynccontextmanager
async def two_laptops(
    app: Path = VOTING, *, phones: int = 3
) -> AsyncIterator[tuple[Classroom, FurtherBridge]]:
    """Set up a class with a second laptop, and wait until every tab knows both bridges."""
    async with classroom(app, phones=phones) as made:
        first = made.bridge
        second = FurtherBridge(made.lan.host("laptop2"), first)
        try:
            await second.start()
            for tab in made.tabs.values():
                await tab.until("s.bridges.length === 2")
                await tab.until("s.bridges.every(bridge => s.successors.includes(bridge))", 60)
            yield made, second
        finally:
            for bridge in (second, first):
                bridge.kill()
