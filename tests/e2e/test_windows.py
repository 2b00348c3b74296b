"""A class whose laptop runs the wheel on Windows' CPython, under Wine."""

import asyncio
import contextlib
import http.client
import json
import os
import shutil
import signal
import socket
import struct
import subprocess
import sys
import zipfile

import psutil
import pytest
import pytest_asyncio
from playwright.async_api import async_playwright

from tests.e2e.classroom import APPS, ROOT, Bridge, Classroom, until
from tests.e2e.ledger import voting
from tests.lan.lan import Lan, MissingError

pytestmark = [pytest.mark.asyncio(loop_scope="module"), pytest.mark.release(part="windows")]

PYTHON = ROOT / "build" / "windows"
FIREWALL = r"HKLM\SYSTEM\CurrentControlSet\Services\SharedAccess\Parameters\FirewallPolicy"


def on_windows(path):
    return "Z:" + str(path).replace("/", "\\")


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def made(tmp_path_factory):
    if not ((PYTHON / ".ftweb").exists() and shutil.which("wine")):
        raise MissingError("These tests need Wine and Windows' Python: scripts/setup release.")
    home = tmp_path_factory.mktemp("windows") / "Jürgens Übungen 7b"
    build = [sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", home]
    await asyncio.to_thread(subprocess.run, build, cwd=ROOT, check=True)
    with zipfile.ZipFile(next(home.glob("*.whl"))) as wheel:
        wheel.extractall(home / "site")
    app = shutil.copytree(APPS / "ledger", home / "Wahl für alle")
    with Lan() as lan:
        wine = (
            # Python under Wine cannot use a Linux file as a standard stream, only a pipe.
            *("bash", "-c", 'exec "$@" < <(:) > >(cat) 2> >(cat >&2)', "-"),
            *("env", "-u", "DISPLAY", "LC_ALL=C.UTF-8", f"WINEPREFIX={home.parent / 'wine'}"),
            *("WINEDEBUG=-all", "WINEDLLOVERRIDES=mscoree,mshtml,winemenubuilder.exe="),
            f"WINEPATH={on_windows(PYTHON)};{on_windows(PYTHON / 'Library' / 'bin')}",
            *(f"PYTHONPATH={on_windows(home / 'site')}", "wine"),
        )
        lan.ftweb = (*wine, str(PYTHON / "python.exe"), "-m", "ftweb")
        laptop = lan.host("laptop")
        # Wine's server has to be on the laptop, since it makes the sockets.
        quiet = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
        await asyncio.to_thread(laptop.popen(*wine, "winecfg", "-v", "win10", **quiet).wait, 180)
        async with async_playwright() as playwright:
            classroom = Classroom(lan, playwright, app, phones=2)
            classroom.bridge.data = home / "Gespeichert äöü"
            async with classroom:
                await classroom.settled()
                yield classroom
                classroom.bridge.kill()


async def run(made, *command):
    """Run a command on the laptop. Returns its status and output."""
    process = made.bridge.host.popen(*command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    process.stdout.reconfigure(errors="replace")
    said, _ = await asyncio.to_thread(process.communicate, timeout=90)
    return process.returncode, said


async def goes_on(made):
    for tab in made.phone_tabs:
        cast = await tab.evaluate("votes.report().cast")
        await tab.until("votes.acknowledged.length > x", 60, argument=cast)


async def test_votes_survive_a_takeover_resets_and_a_restart(made):
    assert made.bridge.info["join_url"] == made.bridge.join_url
    async with voting(made, made.phone_tabs, interval=100) as outcome:
        await made.kill_browser(made.presenter)
        await goes_on(made)
        await made.restore()
        os.kill(made.bridge.process.pid, signal.SIGSTOP)  # so that nothing is accepted meanwhile
        for _ in range(20):
            with made.lan.host("prankster").connect(made.bridge.host.address, 8765) as reset:
                reset.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        os.kill(made.bridge.process.pid, signal.SIGCONT)
        assert (await made.script())["state"]["counted"]
        made.bridge.kill()
        await made.restore()
        await goes_on(made)
    outcome.assert_exactly_once()
    assert "Traceback" not in made.bridge.log.read_text(errors="replace")


async def test_a_backup_of_the_running_class_is_restored(made):
    await made.restore()
    await made.script({"type": "ballot", "choice": "größer"})
    data, ftweb = made.bridge.data, made.lan.ftweb
    backup = on_windows(data.with_name("Sicherung März.zip"))
    status, said = await run(made, *ftweb, "backup", backup, "--data", on_windows(data))
    assert status == 0, said
    for tab in list(made.tabs.values()):
        await made.close_tab(tab)
    made.bridge.kill()
    made.bridge.data = data.with_name("Zurück geholt")
    status, said = await run(
        made, *ftweb, "restore", backup, "--data", on_windows(made.bridge.data)
    )
    assert status == 0, said
    await made.restore()
    assert list((await made.script())["state"]["ballots"].values()) == ["größer"]


async def test_a_native_host_serves_and_is_started_again(made):
    project = made.bridge.data.with_name("Notizen für alle")
    project.mkdir()
    source = (ROOT / "tests" / "cli" / "apps" / "threaded" / "website.py").read_text()
    (project / "website.py").write_text(source.replace("import aiosqlite", ""))
    bridge = Bridge(made.bridge.host, project, port=8801, options=["--native", "--no-mdns"])
    bridge.target = ["website:wsgi", "--database", "notes.db", "--folder", "uploads"]
    bridge.data = project.with_name("Daten der Notizen")

    def ask(path):
        with contextlib.closing(http.client.HTTPConnection("localhost", bridge.port)) as visitor:
            visitor.sock = bridge.host.connect("127.0.0.1", bridge.port, 60)
            visitor.request("POST", path)
            response = visitor.getresponse()
            return json.load(response) if response.status == 200 else response.status

    async def wait_for_host(besides=None):
        async def has_host():
            return (await bridge.healthz())["host"] not in (None, besides)

        await until(has_host, 90)
        return (await bridge.healthz())["host"]

    def list_hosts():
        processes = map(psutil.Process, bridge.host.pids())
        return [one for one in processes if "ftweb.native.host" in one.cmdline()]

    await bridge.start(120)
    try:
        first = await wait_for_host()
        for path in ("/add?one", "/joined?two", "/pooled_file?a"):
            assert await asyncio.to_thread(ask, path) is None
        assert await asyncio.to_thread(ask, "/program_file?beside.txt") == 500
        (host,) = list_hosts()
        host.suspend()
        await wait_for_host(besides=first)
        assert await asyncio.to_thread(ask, "/rows") == ["one", "two"]
        assert await asyncio.to_thread(ask, "/files") == {"a": "a"}
        assert len(list_hosts()) == 1
        os.kill(bridge.process.pid, signal.SIGKILL)  # the bridge alone

        async def has_ended():
            return not list_hosts()

        await until(has_ended)
    finally:
        bridge.kill()
    assert "Traceback" not in bridge.log.read_text(errors="replace")


async def test_the_doctor_reads_windows_firewall(made):
    wine, python = made.lan.ftweb[:-3], on_windows(PYTHON / "python.exe")
    rule = f"v2.30|Action=Block|Active=TRUE|Dir=In|Protocol=6|App={python}|"
    await run(made, *wine, "reg", "add", rf"{FIREWALL}\FirewallRules", "/v", "a", "/d", rule, "/f")
    status, said = await run(made, *made.lan.ftweb, "doctor", "--json")
    found = json.loads(said)
    assert (status, found["firewall"]["status"]) == (1, "problem")
    assert f'program="{python}"' in found["firewall"]["command"]
    assert found["addresses"]["text"].startswith(made.bridge.host.address)
    assert "ftweb is running 'ledger'" in found["port"]["text"]


async def test_a_port_that_loopback_has_is_not_taken_over(made):
    with made.bridge.host.new_socket() as dev:
        dev.bind(("127.0.0.1", 8800))
        dev.listen()
        status, said = await run(made, *made.lan.ftweb, "run", "voting", "--port", "8800")
    assert (status, "port_in_use" in said) == (1, True), said
