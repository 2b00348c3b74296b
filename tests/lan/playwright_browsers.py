"""Playwright's own Firefox and WebKit on a host of the LAN, from ``playwright install``.

They are patched builds that only Playwright can drive, and it must start them itself. So its
``executable_path`` is a script that records its pid and enters the host's namespace. Without them
the tests use the system's packages: :mod:`tests.lan.firefox`, :mod:`tests.lan.webkit`.
"""

from __future__ import annotations

import asyncio
import contextlib
import os
import shlex
import signal
from pathlib import Path

from playwright.async_api import BrowserContext, Page, Playwright

from tests.lan.browsers import EXPECTED_CONSOLE, PlaywrightBrowser
from tests.lan.device import AnyDevice
from tests.lan.firefox import EXPECTED_LOG, FirefoxDevice
from tests.lan.lan import Host
from tests.lan.webkit import WebKitDevice


def other_browser(
    playwright: Playwright, engine: str, host: Host, size: tuple[int, int]
) -> AnyDevice:
    """Return a ``"firefox"`` or ``"webkit"`` device, using Playwright's build if installed."""
    if Path(getattr(playwright, engine).executable_path).exists():
        return PlaywrightDevice(host, engine, size)
    return (FirefoxDevice if engine == "firefox" else WebKitDevice)(host, engine, size)


class PlaywrightDevice(PlaywrightBrowser):
    """A patched browser with its own profile. ``name`` must be the name of its engine."""

    expected = (*EXPECTED_CONSOLE, *EXPECTED_LOG)

    def __init__(self, host: Host, name: str, size: tuple[int, int]) -> None:
        super().__init__(host, name, size)
        self.downloads = self.profile / "downloads"
        self._context: BrowserContext | None = None
        self._pid_file = self.profile.with_suffix(".pid")

    async def start(self, playwright: Playwright, /) -> None:
        """Start the browser. A restart keeps the profile, so it is the same device."""
        kind = getattr(playwright, self.name)
        command = shlex.join(self.host.argv(kind.executable_path))
        script = self.profile.with_suffix(".sh")
        script.write_text(f'#!/bin/sh\necho $$ >{self._pid_file}\nexec {command} "$@"\n')
        script.chmod(0o755)
        width, height = self.size
        self._context = await kind.launch_persistent_context(
            self.profile,
            executable_path=script,
            viewport={"width": width, "height": height},
            downloads_path=self.downloads,
        )
        self.running = True

    async def open(self, url: str, /) -> Page:
        """Open ``url`` in a new foreground tab."""
        assert self._context is not None, "start() first"
        page = await self._context.new_page()
        self.watch(page)
        await page.goto(url, wait_until="domcontentloaded")
        return page

    def kill(self) -> None:
        """SIGKILL the whole browser. Playwright gives it its own process group."""
        if self.running:
            self.running = False
            with contextlib.suppress(ProcessLookupError):
                os.killpg(int(self._pid_file.read_text()), signal.SIGKILL)

    async def stop(self) -> None:
        """Kill the browser, whatever its state, and close the connection."""
        await asyncio.to_thread(self.kill)
        if self._context is not None:
            with contextlib.suppress(Exception):
                await self._context.close()
            self._context = None
