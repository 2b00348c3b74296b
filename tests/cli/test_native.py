"""``--native`` on one machine: real processes, and no browser."""

import asyncio
import contextlib
import http.server
import json
import os
import shutil
import signal
import sysconfig
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import quote

import httpx
import psutil
import pytest

import ftweb as library
from ftweb.app.disk.held_threads import STANDSTILL_SECONDS
from ftweb.bridge.base.layout import NATIVE_FOLDER
from ftweb.native.activity import ActivityFile
from ftweb.native.supervisor import IDLE_SECONDS
from tests.cli.checks.test_packages import registry
from tests.cli.conftest import SECONDS

__all__ = ["registry"]

HERE = ("--host", "127.0.0.1", "--no-mdns", "--json", "--native")
KEPT = ("--database", "notes.db", "--folder", "uploads")

COUNTER = """
import os, re, ftweb

server = ftweb.init_server("counter", state={"count": 0})

@server.on("add")
def add():
    with server.change() as state:
        state["count"] += 1
        return [state["count"], os.getpid()]

@server.on("hang")
def hang():
    re.match("(a+)+b", "a" * 99)  # in compiled code, which lets no other thread run
"""

DECLARES_LATE = """
import ftweb, website

app = website.with_worker()
server = ftweb.init_server("notes")
server.database("notes.db", atomic_requests=False)
server.mount(app, kind="wsgi")
"""


def until(condition):
    deadline = time.monotonic() + SECONDS
    while not (found := condition()):
        assert time.monotonic() < deadline
        time.sleep(0.02)  # other processes offer no event to wait for
    return found


def has_ended(pid):
    with contextlib.suppress(psutil.NoSuchProcess):
        return psutil.Process(pid).status() == psutil.STATUS_ZOMBIE
    return True


class Site:
    """A running bridge, and a visitor of it."""

    def __init__(self, ftweb, *arguments, port=0, **environment):
        self.process = ftweb.start(
            *arguments, *HERE, "--port", port, PYTHONWARNINGS="", **environment
        )
        self.info = ftweb.first_line(self.process)
        self.url = f"http://127.0.0.1:{self.info['port']}"
        until(lambda: self.health()["native"])

    def health(self):
        return httpx.get(f"{self.url}/healthz", verify=False).json()

    def is_listening(self):
        with contextlib.suppress(httpx.TransportError):
            return bool(self.health())
        return False

    def has_standby(self):
        health = self.health()
        return health["standbys"] == 1 and (health["spare"] == 1 or health.get("machines") == 2)

    def request(self, path, text=""):
        return httpx.post(f"{self.url}/{path}?{quote(text)}", timeout=SECONDS, verify=False)

    def __call__(self, path, text=""):
        response = self.request(path, text)
        assert response.status_code == 200, response.text
        return response.json()

    def end_host(self, number=signal.SIGKILL):
        """Signal the hosting process, and wait for another host."""
        node = self.health()["host"]
        pid = self("pid")
        activity = ActivityFile(Path(self.info["data"], NATIVE_FOLDER, "activity"))
        with contextlib.closing(activity):  # a view has a longer time limit than an idle process
            until(lambda: activity.read().handler is None)
        os.kill(pid, number)
        until(lambda: self.health()["host"] not in (None, node))
        return pid


@pytest.fixture
def project(ftweb):
    shutil.copy(Path(__file__).parent / "apps" / "threaded" / "website.py", ftweb.home)


@pytest.mark.usefixtures("project")
def test_a_site_needs_no_tab_and_outlives_its_process(ftweb):
    site = Site(ftweb, "run", "website:wsgi", *KEPT)
    site("add", "first")
    assert (site("pragma", "journal_mode=WAL"), site("pragma", "synchronous=2")) == ("persist", 0)
    term = site.health()["term"]
    site("slow")
    assert (site.health()["term"], site.health()["clients"]) == (term, 0)
    site.end_host()
    site("add", "second")
    stopped = site.end_host(signal.SIGSTOP)
    assert has_ended(stopped)
    assert site("rows") == ["first", "second", "slow"]

    host = site("pid")
    site.process.kill()
    until(lambda: has_ended(host))
    said = site.process.communicate()[1]
    assert "The app's process was ended by signal 9. Starting it again." in said
    assert f"has not answered for {IDLE_SECONDS:g} s" in said

    again = Site(ftweb, "run", "website:wsgi", *KEPT)
    assert again("rows") == ["first", "second", "slow"]
    host = again("pid")
    assert ftweb.stop(again.process)[0] == 0
    assert has_ended(host)
    assert not list(Path(again.info["data"]).rglob("notes.db*"))
    saved = ftweb("backup", "../all.zip", "--app", ".")
    assert (saved.returncode, "Earlier data" in saved.stdout + saved.stderr) == (0, False)
    assert ftweb("restore", "../all.zip", "--data", "../restored").stdout.endswith(" --native\n")
    assert Site(ftweb, "run", "website:wsgi", *KEPT, "--data", "../restored")("rows")[0] == "first"


@pytest.mark.usefixtures("project")
def test_what_threads_write_is_replicated_or_refused(ftweb):
    site = Site(ftweb, "run", "website:wsgi", *KEPT)
    ways = ("add", "joined", "left_behind", "pooled_and_left", "locked", "locked_and_left")
    calls = [(way, f"{way}{number}") for number in range(15) for way in ways]
    with ThreadPoolExecutor(6) as visitors:
        list(visitors.map(lambda call: site(*call), calls))
    site("pooled", "job")
    site("pooled_file", "a")
    site("pooled_file_and_left", "b")
    site("program_file", "uploads/c")
    rows = sorted([text for _, text in calls] + [f"job{number}" for number in range(4)])
    files = {"a": "a", "b": "b", "c": "x"}

    def has_all():
        return (site("rows"), site("files")) == (rows, files)

    until(lambda: site("failures") or has_all())
    assert site("failures") == []

    site("thread_file", "d")
    site("forgetful", "never committed")
    site("commit")
    site("too_large")
    until(lambda: len(site("failures")) == 3)
    for error, words in zip(site("failures"), ("ThreadPool", "rolled back", "MiB"), strict=True):
        assert words in error
    refused = site.request("program_file", "beside.txt")
    assert (refused.status_code, "--folder" in refused.text) == (500, True)

    site.end_host()
    assert has_all()


@pytest.mark.usefixtures("project")
def test_a_thread_of_the_import_works_only_on_the_live_data(ftweb):
    app = ftweb.home / "app"
    app.mkdir()
    (ftweb.home / "website.py").rename(app / "website.py")
    (app / "app.py").write_text(DECLARES_LATE)
    site = Site(ftweb, "run", app, "--no-browser")
    until(lambda: site("rows") == ["worker"])
    site.end_host()
    until(lambda: site("rows") == ["worker"] * 2)
    assert (ftweb.home / ".mail").read_text().split() == ["0", "1"]


@pytest.mark.usefixtures("project")
def test_a_worker_outlives_a_views_program_that_holds_the_databases_lock(ftweb):
    site = Site(ftweb, "run", "website:with_ticker()", *KEPT)
    until(lambda: site("rows"))
    # A worker that joined the view would fail once sqlite3's default timeout had passed too.
    sqlite_timeout = 5
    site("slow_program", str(STANDSTILL_SECONDS + sqlite_timeout + 1))
    count = len(site("rows"))
    until(lambda: len(site("rows")) > count)


@pytest.mark.usefixtures("project")
def test_a_worker_outlives_a_change_of_host_and_lets_a_migration_finish(ftweb):
    arguments = ("run", "website:with_ticker()", *KEPT)

    def goes_on(site):
        count = len(until(lambda: site.request("rows").is_success and site("rows")))
        until(
            lambda: (response := site.request("rows")).is_success and response.json()[count + 5 :]
        )

    first = Site(ftweb, *arguments)
    goes_on(first)
    host = psutil.Process(first("pid"))
    first.process.send_signal(signal.SIGSTOP)  # the host loses its only voter
    until(lambda: has_ended(host.pid))
    first.process.send_signal(signal.SIGCONT)
    goes_on(first)

    second = Site(ftweb, "bridge", first.info["presenter_url"], "--data", "second")
    Site(ftweb, "bridge", first.info["presenter_url"], "--data", "third")
    until(lambda: (health := first.health())["spare"] == 1 and health["standbys"] == 2)
    ftweb.stop(first.process)
    goes_on(second)
    with (ftweb.home / "website.py").open("a") as source:
        source.write('shared.execute("CREATE TABLE IF NOT EXISTS more (text)")\n')
    start = Path(second.info["data"], "start")
    started = start.read_text()
    first = Site(ftweb, *arguments, port=first.info["port"])
    until(lambda: start.read_text() != started and second.is_listening())  # with the new code
    until(
        lambda: first.health()["hosts_here"] and first.health()["epoch"] == second.health()["epoch"]
    )
    goes_on(second)
    rows = second("rows")
    assert rows == sorted(f"tick {number}" for number in range(len(rows)))
    assert second("pragma", "table_info(more)") == 0  # the number of its column
    assert ftweb.stop(first.process)[2].count("has changed its database") <= 3


@pytest.mark.usefixtures("project")
def test_an_async_app_writes_through_threads_and_aiosqlite(ftweb):
    site = Site(ftweb, "run", "website:with_background_task()", *KEPT)
    site("later")
    ways = ("add", "with_aiosqlite", "in_two_calls")
    calls = [(way, f"{way}{number}") for number in range(15) for way in ways]
    with ThreadPoolExecutor(6) as visitors:
        list(visitors.map(lambda call: site(*call), calls))
    site("file_in_two_calls", "a")
    site("go")
    until(lambda: "later" in site("rows"))
    site.end_host()
    assert site("rows") == sorted(["later", *(text for _, text in calls)])
    assert site("files") == {"a": "a"}


@pytest.mark.usefixtures("project")
def test_a_view_calls_another_server_and_runs_an_event_loop(ftweb):
    class Service(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\nsunny")

    site = Site(ftweb, "run", "website:wsgi", *KEPT)
    with http.server.HTTPServer(("127.0.0.1", 0), Service) as service:
        threading.Thread(target=service.handle_request, daemon=True).start()
        assert site("fetched", f"http://127.0.0.1:{service.server_port}/") == "sunny"
    assert site("own_loop", "done") == "done"


async def test_a_handler_that_hangs_is_ended_and_given_up(ftweb, make_app):
    site = await asyncio.to_thread(Site, ftweb, "run", make_app(COUNTER), "--no-browser")
    async with asyncio.timeout(SECONDS), library.connect(site.info["join_url"]) as connection:
        count, first = await connection.send({"type": "add"})
        with pytest.raises(library.RequestError) as refused:
            await connection.send({"type": "hang"})
        next_count, second = await connection.send({"type": "add"})
    assert (count, next_count, refused.value.code) == (1, 2, "handler_timeout")
    assert first != second
    assert has_ended(first)


@pytest.mark.usefixtures("project")
def test_of_two_machines_the_survivor_goes_on_when_told(ftweb):
    first = Site(ftweb, "run", "website:wsgi", *KEPT)
    second = Site(ftweb, "bridge", first.info["presenter_url"], "--data", "second")
    until(first.has_standby)
    first("add", "before")
    assert "waits for nobody" in ftweb("continue", second.info["presenter_url"]).stdout
    first.process.kill()
    said = ftweb.until_it_says(second.process, "go on without it")
    assert not second.health()["quorum"]
    address = said.rpartition("ftweb continue ")[2].strip().strip("'")
    assert "bad_token" in ftweb("continue", f"{address}x").stderr
    assert "goes on without the others" in ftweb("continue", address).stdout
    second("add", "after")

    first = Site(ftweb, "run", "website:wsgi", *KEPT, port=first.info["port"])
    until(lambda: first.health()["epoch"] == second.health()["epoch"])
    assert first("rows") == ["after", "before"]


def go_on_alone(ftweb, site):
    until(lambda: not site.health()["quorum"])
    assert "goes on without the others" in ftweb("continue", site.info["presenter_url"]).stdout
    until(lambda: site.health()["hosts_here"])


def write_project(ftweb, package):
    (ftweb.home / "requirements.txt").write_text(f"{package}\n")
    (ftweb.home / "website.py").write_text(
        "def wsgi(environ, start_response):\n"
        f"    import {package}\n"
        "    start_response('200 OK', [])\n"
        f"    return [{package}.ANSWER]\n"
    )


@pytest.mark.release(part="variants")
def test_a_further_machine_gets_its_own_packages_and_yields_to_a_changed_app(ftweb, registry):
    system = sysconfig.get_platform().replace("-", "_").replace(".", "_")
    registry.wheel("pure", "ANSWER = b'1'")
    registry.wheel("compiled", "ANSWER = b'2'", tag=f"py3-none-{system}")
    no_index = registry.settings | {"UV_FIND_LINKS": str(ftweb.home)}
    write_project(ftweb, "pure")
    first = Site(ftweb, "run", "website:wsgi", **registry.settings)
    joining = ("bridge", first.info["presenter_url"], "--data", "second")
    second = Site(ftweb, *joining, **no_index)
    until(first.has_standby)
    ftweb.stop(first.process)
    go_on_alone(ftweb, second)
    assert second("") == 1

    write_project(ftweb, "compiled")
    first = Site(ftweb, "run", "website:wsgi", port=first.info["port"], **registry.settings)
    until(lambda: second.request("").text == "2")
    ftweb.stop(second.process)
    assert "reach the package index" in ftweb(*joining, *HERE, "--port", "0", **no_index).stderr
    second = Site(ftweb, *joining, **registry.settings)
    until(first.has_standby)
    said = ftweb.stop(first.process)[2]
    assert "Tabs cannot stand by. They lack compiled==1." in said
    go_on_alone(ftweb, second)
    assert second("") == 2


@pytest.mark.usefixtures("project")
def test_check_suggests_native_and_says_what_the_site_survives(ftweb, app):
    website = ftweb.home / "website.py"
    website.write_text(website.read_text().replace("import aiosqlite", ""))
    refused = ftweb("check", "website:with_worker()", *KEPT)
    assert (refused.returncode, "`ftweb run --native` runs it" in refused.stderr) == (1, True)
    said = ftweb("check", "website:with_worker()", *KEPT, "--native").stdout
    assert "--folder uploads --native\n" in said
    assert "Tabs cannot stand by. website.py:" in said
    assert "in a tab" not in said
    assert "with two more by itself" in said
    found = json.loads(ftweb("check", app, "--native", "--json").stdout)
    assert found["runs_in_tabs"]
    assert "Tabs stand by as usual" in found["notes"][-1]
    assert not (app / ".ftweb").exists()


CONNECTS_IN_PROJECT = """
import sqlite3, threading

sqlite3.connect("notes.db").close()
# A check imports a copy of the project. After that, a relative path would lead here too.
thread = threading.Thread(target=sqlite3.connect, args=[{path!r}], daemon=True)
thread.start()
thread.join({seconds})  # ends at once unless the thread is held

def wsgi(environ, start_response):
    start_response("200 OK", [])
    return []
"""


def test_a_thread_leaves_no_database_in_the_project_which_would_count_as_new_code(ftweb):
    database = ftweb.home / "notes.db"
    source = CONNECTS_IN_PROJECT.format(path=str(database), seconds=STANDSTILL_SECONDS / 4)
    (ftweb.home / "website.py").write_text(source)
    assert ftweb("check", "website:wsgi", "--database", "notes.db", "--native").returncode == 0
    assert not database.exists()
