"""The program from ``make standalone``, alone in a directory, with no Python on the path."""

from __future__ import annotations

import asyncio
import contextlib
import json
import os
import pty
import select
import shutil
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import psutil  # type: ignore[import-untyped]  # it ships no types
import pytest
from playwright.async_api import async_playwright

from tests.e2e.classroom import ROOT, VOTING, Bridge, Tab, until
from tests.lan.browsers import LAPTOP, Device
from tests.lan.lan import Host
from tests.lan.one_machine import make_lan

SECONDS = 90

pytestmark = [pytest.mark.packaging, pytest.mark.lan, pytest.mark.release(part="standalone")]


class Desktop:
    """A teacher's laptop. Its only program is a browser command that records its arguments."""

    def __init__(self, program: Path, host: Host, home: Path) -> None:
        self.program, self.host, self.home = program, host, home
        for name in ("bin", "tmp"):
            (home / name).mkdir()
        self.install("xdg-open")

    def install(self, name: str) -> None:
        script = self.home / "bin" / name
        script.write_text(f'#!/bin/sh\necho "$* [$LD_LIBRARY_PATH]" >> "$HOME/{name}"\n')
        script.chmod(0o755)

    async def given_to(self, name: str) -> str:
        """The arguments with which that program is started next."""
        path = self.home / name
        await until(lambda: asyncio.to_thread(lambda: path.exists() and path.read_text()), SECONDS)
        arguments, libraries = path.read_text().rsplit(maxsplit=1)
        path.unlink()
        assert libraries == "[]", "other programs must not load our libraries"
        return arguments

    def command(self, *arguments: str | Path) -> list[str | Path]:
        home = self.home
        variables = (f"PATH={home}/bin", f"HOME={home}", f"TMPDIR={home}/tmp", "DISPLAY=:0")
        return ["env", "-i", "-C", self.program.parent, *variables, self.program, *arguments]

    def double_click(self) -> subprocess.Popen[str]:
        return self.host.popen(*self.command())


@pytest.fixture(scope="module")
def program(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("standalone")
    quick = {**os.environ, "PYINSTALLER_ZLIB_COMPRESSION_LEVEL": "1"}
    script = ROOT / "scripts" / "build_standalone.py"
    subprocess.run([sys.executable, script, folder], check=True, env=quick)
    (only,) = folder.iterdir()
    return only


@pytest.fixture
def desktop(program: Path, tmp_path: Path) -> Iterator[Desktop]:
    with make_lan() as lan:
        lan.demand_hosts()  # it listens on every network, and announces itself
        yield Desktop(program, lan.host("laptop"), tmp_path)
    assert list(program.parent.iterdir()) == [program]


@pytest.mark.browser
async def test_a_double_click_starts_the_vote(desktop: Desktop) -> None:
    first = desktop.double_click()
    url = await desktop.given_to("xdg-open")
    assert url.startswith("http://localhost:8765/presenter.html#presenter=")
    (unpacked,) = psutil.Process(first.pid).children()
    loaded = [one.path for one in unpacked.memory_maps() if "python" in one.path]
    assert loaded
    assert all(path.startswith(str(desktop.home)) for path in loaded), "not its own Python"
    async with async_playwright() as playwright:
        browser = Device(desktop.host, "laptop", LAPTOP)
        try:
            await browser.start(playwright)
            await Tab(browser, await browser.open(url)).until("s.hosting", SECONDS)
        finally:
            await browser.stop()
    assert browser.problems == []

    assert desktop.double_click().wait(SECONDS) == 0, "a second one only opens the page"
    assert await desktop.given_to("xdg-open") == url.partition("&")[0]

    os.killpg(first.pid, signal.SIGHUP)  # its window is closed
    assert first.wait(SECONDS) == 0
    stranger = Bridge(desktop.host, VOTING)  # same name, but it must not get the token
    await stranger.start()
    again = desktop.double_click()
    assert await desktop.given_to("xdg-open") == url.replace(":8765", ":8766"), "the same vote"
    await stranger.stop()
    os.killpg(again.pid, signal.SIGINT)
    assert again.wait(SECONDS) == 0
    assert len(list((desktop.home / ".local" / "share" / "ftweb").iterdir())) == 1
    assert list((desktop.home / "tmp").iterdir()) == []


async def test_from_a_file_manager_it_asks_for_a_terminal(desktop: Desktop) -> None:
    desktop.install("xterm")
    assert desktop.double_click().wait(SECONDS) == 0
    assert await desktop.given_to("xterm") == f"-e {desktop.program}"


def test_an_error_stays_until_enter_is_pressed(desktop: Desktop) -> None:
    (desktop.home / ".local").write_text("a file where the data should go")
    window, terminal = pty.openpty()
    command = desktop.host.argv(*desktop.command())
    process = subprocess.Popen(command, stdin=terminal, stdout=terminal, stderr=terminal)
    os.close(terminal)
    with os.fdopen(window, "r+b", buffering=0) as screen:
        shown = b""
        while b"Press Enter" not in shown:
            assert select.select([screen], [], [], SECONDS)[0], shown
            shown += screen.read(4096)
        assert b"cannot be used" in shown
        assert b"Traceback" not in shown
        assert process.poll() is None
        screen.write(b"\n")
        assert process.wait(SECONDS) == 1


def test_with_arguments_it_checks_an_app_of_several_modules(desktop: Desktop) -> None:
    app = shutil.copytree(ROOT / "examples" / "queue", desktop.home / "mine")
    (app / "helper.py").write_text(
        "import collections, csv, difflib, hashlib, json, math, re, statistics, unicodedata\n"
        "import ftweb.files, msgspec.structs, starlette.staticfiles\n"
    )
    with (app / "app.py").open("a") as source:
        source.write("import helper\n")
    assert "can be run" in desktop.host.run(*desktop.command("check", app), timeout=SECONDS)


async def test_it_runs_a_native_host_that_ends_with_it(desktop: Desktop) -> None:
    command = desktop.command("run", "voting", "--native", "--no-browser")
    process, bridge = desktop.host.popen(*command), Bridge(desktop.host, VOTING)

    async def hosts() -> bool:
        with contextlib.suppress(OSError):
            return bool((await bridge.healthz())["native"])
        return False

    await until(hosts, SECONDS)
    process.terminate()
    assert process.wait(SECONDS) == 0
    assert desktop.host.pids() == []
    assert list((desktop.home / "tmp").iterdir()) == []


def test_it_simulates_in_several_processes(desktop: Desktop) -> None:
    command = desktop.command("simulate", "--schedules", "20", "--jobs", "2", "--json")
    assert json.loads(desktop.host.run(*command, timeout=SECONDS))["schedules"] == 20


def test_it_carries_the_licences_of_what_is_inside(program: Path) -> None:
    text = subprocess.check_output([program, "--licenses"], encoding="utf-8", timeout=SECONDS)
    for name in ("ftweb", "pyodide", "Python", "pyinstaller", "zeroconf", "nats-py", "quickjs-ng"):
        assert f"\n##### {name} " in text
    assert "GNU LESSER GENERAL PUBLIC LICENSE" in text
    assert "##### pytest " not in text
