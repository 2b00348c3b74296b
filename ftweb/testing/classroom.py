"""An app's pages in real browsers: ``ftweb dev`` runs it, Playwright opens the pages."""

from __future__ import annotations

import json
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from playwright.sync_api import BrowserContext, Error, Page

SECONDS = 30.0
"""The default timeout. It is long because a tab has to boot Python first."""

STATUS = "globalThis.ftweb ? ftweb.status() : {}"


class Device:
    """A laptop or phone with the app's page open. Made by :class:`Classroom`.

    Attributes:
        name: ``laptop``, ``phone1``, ``phone2`` and so on.
        page: the Playwright page.
    """

    def __init__(self, room: Classroom, name: str, host: str, page: Page) -> None:
        self.name = name
        self.page = page
        self._room = room
        self._host = host
        page.on("pageerror", lambda error: room.errors.append(f"{name}: {error}"))

    @property
    def status(self) -> dict[str, Any]:
        """``ftweb.status()`` of the page."""
        status: dict[str, Any] = self.page.evaluate(STATUS)
        return status

    def cut(self) -> None:
        """Cut this device off from the others, as if its Wi-Fi had failed."""
        self._room.reach(self._host, off=True)

    def reconnect(self) -> None:
        """Restore the connection after :meth:`cut`."""
        self._room.reach(self._host, off=False)

    def leave(self) -> None:
        """Close the page, as a person does."""
        self._room.devices.remove(self)
        self.page.close(run_before_unload=True)

    def kill(self) -> None:
        """End the page without a goodbye, as in a crash."""
        self._room.devices.remove(self)
        self._room.reach(self._host, off=True, dead=True)
        self.page.close()
        self._room.reach(self._host, off=False)


class Classroom:
    """A running app and the devices that have it open. The ``classroom`` fixture provides it.

    Attributes:
        devices: the devices whose page is open.
        errors: the pages' uncaught errors. The fixture fails a test that leaves any here.
    """

    def __init__(self, context: BrowserContext, started: dict[str, Any]) -> None:
        self.devices: list[Device] = []
        self.errors: list[str] = []
        self._context = context
        self._started = started
        self._phones = 0

    def present(self) -> Device:
        """Open the presenter's page, and wait until somebody hosts."""
        return self._open("laptop", "localhost", self._started["presenter"])

    def join(self) -> Device:
        """Open the page on another phone, and wait until somebody hosts."""
        self._phones += 1
        name = f"phone{self._phones}"
        return self._open(name, f"{name}.localhost", self._started["join"])

    def visit(self, path: str = "/") -> Page:
        """Open a page of the mounted web app, as a new visitor who does not stand by."""
        self._phones += 1
        page = self._context.new_page()
        page.on("pageerror", lambda error: self.errors.append(f"a visitor: {error}"))
        page.goto(f"http://phone{self._phones}.localhost:{self._started['port']}{path}")
        return page

    def let_in(self, phone: Device) -> None:
        """Let a phone host an app with ``hosting="trusted"``.

        Its page and the presenter's must show ftweb's panel for that, as ``/ftweb/host`` does.
        """
        laptop = next((device for device in self.devices if device.name == "laptop"), None)
        if laptop is None:
            raise RuntimeError("Only the presenter lets phones in. Call present() first.")
        phone.page.get_by_test_id("offer").click()
        number = self.until(phone.page.get_by_test_id("helper-number").text_content)
        laptop.page.get_by_role("button", name=f"Let in: Phone {number}", exact=True).click()

    def _open(self, name: str, host: str, path: str) -> Device:
        device = Device(self, name, host, self._context.new_page())
        self.devices.append(device)
        device.page.goto(f"http://{host}:{self._started['port']}{path}")
        self.until(lambda: device.status.get("hostId"))
        return device

    def reach(self, host: str, *, off: bool, dead: bool = False) -> None:
        """Cut or restore a device's network. Used by :class:`Device`."""
        url = f"http://localhost:{self._started['port']}/ftweb/dev/cut"
        self._context.request.post(url, data={"device": host, "off": off, "dead": dead})

    def _fetch_unrepeatable(self) -> list[str]:
        """Ask ``ftweb dev`` which of the handlers that have run are not repeatable."""
        url = f"http://localhost:{self._started['port']}/ftweb/dev/unrepeatable"
        findings: list[str] = []
        with suppress(Error):  # the test may have closed the browser
            findings = self._context.request.get(url, timeout=0).json()
        return findings

    # --- who hosts ------------------------------------------------------------------------------

    def host(self) -> Device:
        """The device whose page runs the server; waits until there is one."""
        return self.until(lambda: next((d for d in self.devices if d.status.get("hosting")), None))

    def kill_host(self) -> Device:
        """Wait until another device can take over, crash the host, and return the new host."""
        before = self.host()
        others = [device for device in self.devices if device is not before]
        self.until(lambda: any(_can_take_over(device.status) for device in others))
        before.kill()
        return self.host()

    def until[T](self, condition: Callable[[], T | None], *, seconds: float = SECONDS) -> T:
        """Poll a condition until its result is truthy, and return that result.

        Args:
            condition: the function to poll.
            seconds: the timeout.

        Raises:
            TimeoutError: the condition was not met in time.
        """
        end = time.monotonic() + seconds
        while not (value := condition()):
            if time.monotonic() > end:
                told = {device.name: device.status for device in self.devices}
                raise TimeoutError(f"That did not happen in {seconds:g} s. Devices: {told}")
            self.devices[0].page.wait_for_timeout(50)
        return value


def _can_take_over(status: dict[str, Any]) -> bool:
    return bool(status.get("ready")) and status["nodeId"] in status["successors"]


@contextmanager
def open_classroom(app: Path, data: Path, context: BrowserContext) -> Iterator[Classroom]:
    """Run the app in the directory ``app`` for a test, with its state in ``data``."""
    command = [sys.executable, "-m", "ftweb", "dev", str(app), "--json"]
    command += ["--port", "0", "--data", str(data)]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout is not None
            line = process.stdout.readline()
            if not line:
                raise RuntimeError("The app could not be started; see the error on stderr.")
            yield Classroom(context, json.loads(line))
        finally:
            process.terminate()
