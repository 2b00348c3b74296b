"""``play`` with routes, a database and a folder."""

from __future__ import annotations

import asyncio
import sqlite3
import subprocess
import sys

import httpx
import pytest

from ftweb import RequestError
from ftweb.app import load_app
from ftweb.flyweb.prepare import prepare_disk
from ftweb.testing import play

APP = """
import asyncio, hashlib, secrets, sqlite3, time
from contextlib import asynccontextmanager
from pathlib import Path
from starlette.applications import Starlette
from starlette.background import BackgroundTask
from starlette.responses import PlainTextResponse
from starlette.routing import Route
import ftweb

server = ftweb.init_server("notes")
server.database("notes.db", atomic_requests=True)
server.folder("files")
db = sqlite3.connect("notes.db", autocommit=True)

@asynccontextmanager
async def lifespan(app):
    db.execute("CREATE TABLE IF NOT EXISTS notes (text)")
    yield {"word": "noted"}

@server.on("add")
def add(text: str):
    db.execute("INSERT INTO notes VALUES (?)", (text,))
    Path("files", text).write_text("!")
    server.broadcast(text)
    if text == "hash":
        hashlib.pbkdf2_hmac("sha256", b"password", secrets.token_bytes(), 5000)

def note(request):
    add(text := request.path_params["text"])
    time.sleep(2 * (text == "block"))
    assert text != "fail", "planted"
    after = BackgroundTask(add, "second") if text == "first" else None
    return PlainTextResponse(request.state.word, 409 if text == "no" else 200, background=after)

async def never(request):
    await asyncio.Event().wait()

routes = [Route("/never", never), Route("/{text}", note, methods=["GET", "POST"])]
server.mount(Starlette(routes=routes, lifespan=lifespan))
"""


@pytest.fixture
def room(tmp_path):
    (tmp_path / "app.py").write_text(APP)
    with play(tmp_path) as room:
        yield room
    assert [path.name for path in tmp_path.iterdir()] == ["app.py"]


def notes(room):
    return [text for (text,) in room.sql("SELECT text FROM notes")]


def test_routes_and_handlers_share_what_outlives_the_host(room):
    page, visitor = room.join("ada"), room.visit()
    assert visitor.post("/first").text == "noted"
    for _ in range(2):
        assert visitor.post("/hash", headers={"Idempotency-Key": "once"}).text == "noted"
        room.change_host()
    page.send({"type": "add", "text": "hash"})
    visitor.get("/get")
    assert notes(room) == page.messages == ["first", "second", "hash", "hash", "get"]
    assert room.files == {f"files/{text}": b"!" for text in notes(room)}
    with pytest.raises(sqlite3.OperationalError, match="readonly"):
        room.sql("DELETE FROM notes")


def test_a_route_that_fails_changes_nothing(room, caplog):
    visitor = room.visit()
    assert [visitor.post(path).status_code for path in ("/no", "/fail")] == [409, 500]
    assert "planted" in caplog.text
    with pytest.raises(RequestError, match="did not finish"):
        visitor.post("/block")
    with pytest.raises(httpx.ReadTimeout):
        visitor.get("/never", timeout=0.01)
    visitor.post("/yes")
    assert (notes(room), list(room.files)) == (["yes"], ["files/yes"])


SLOW_TO_END = """
import asyncio, contextlib, os
from starlette.applications import Starlette
import ftweb

server = ftweb.init_server("notes")
server.database("notes.db")
assert len({os.getcwd() for _ in range(100_000)}) == 1, "the directory changed during the import"

@contextlib.asynccontextmanager
async def lifespan(app):
    try:
        yield
    finally:
        for _ in range(10_000):
            await asyncio.sleep(0)

server.mount(Starlette(lifespan=lifespan))
"""


def test_an_old_host_does_not_change_the_working_directory_under_the_next_import(tmp_path):
    (tmp_path / "app.py").write_text(SLOW_TO_END)
    with play(tmp_path) as room:
        assert room.visit().get("/").status_code == 404
        room.change_host()
        assert room.visit().get("/").status_code == 404


SWEEPS = """
import asyncio, contextlib, shutil
from starlette.applications import Starlette
import ftweb

server = ftweb.init_server("sweeps")
server.folder("uploads")

def sweep():
    with contextlib.suppress(OSError):
        shutil.rmtree("drafts")

async def sweep_hourly():
    try:
        while True:
            await asyncio.sleep(3600)
            sweep()
            print("task")
    finally:
        sweep()

@contextlib.asynccontextmanager
async def lifespan(app):
    task = asyncio.create_task(sweep_hourly())
    asyncio.get_running_loop().call_later(3600, lambda: (sweep(), print("callback")))
    try:
        yield
    finally:
        sweep()

server.mount(Starlette(lifespan=lifespan))
"""


@pytest.fixture
def draft(tmp_path, monkeypatch):
    """A file of the project, in the working directory, which the app tries to delete."""
    (tmp_path / "app.py").write_text(SWEEPS)
    (tmp_path / "drafts").mkdir()
    (tmp_path / "drafts/first.txt").write_text("mine")
    monkeypatch.chdir(tmp_path)
    return tmp_path / "drafts/first.txt"


def test_only_the_present_hosts_tasks_run_and_only_in_its_copy(draft, capsys):
    with play(".") as room:
        room.visit().get("/")
        room.change_host()
        room.visit().get("/")
        room.wait(3601)
    assert sorted(capsys.readouterr().out.split()) == ["callback", "task"]
    assert draft.exists()


def test_the_start_up_that_prepares_a_disk_ends_in_its_copy(draft):
    asyncio.run(prepare_disk(load_app(".")))
    assert draft.exists()


CLEANS_UP_LATE = """
import atexit, builtins, shutil, weakref
import ftweb

server = ftweb.init_server("late")
server.folder("uploads")
server.on("add")(lambda: None)
atexit.register(shutil.rmtree, "uploads")

class Cache:
    def __del__(self):
        shutil.rmtree("uploads")

builtins.caches.append(Cache())
weakref.finalize(server, shutil.rmtree, "uploads")
"""

PLAY = """
import builtins, pathlib
from ftweb.testing import play
builtins.caches = []
with play("."):
    pass
caches.clear()
pathlib.Path("uploads/by-the-test.txt").touch()
"""


def test_a_late_clean_up_does_not_reach_the_project(tmp_path):
    (tmp_path / "app.py").write_text(CLEANS_UP_LATE)
    (tmp_path / "uploads").mkdir()
    (tmp_path / "uploads/first.txt").touch()
    command = [sys.executable, "-c", PLAY]
    said = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=True).stderr
    assert "after its host has ended" in said
    assert {one.name for one in (tmp_path / "uploads").iterdir()} == {
        "first.txt",
        "by-the-test.txt",
    }


LOGS = """
import logging
import ftweb

server = ftweb.init_server("logs")
server.folder("logs")
log = logging.getLogger("app that logs")
if not log.handlers:
    log.addHandler(logging.FileHandler("logs/audit.log"))
server.on("note")(lambda: log.warning("noted"))
"""


def test_each_host_opens_its_own_log(tmp_path):
    (tmp_path / "app.py").write_text(LOGS)
    for _ in range(2):
        with play(tmp_path) as room:
            room.join("ada").send({"type": "note"})
            room.change_host()
            room.join("ada").send({"type": "note"})
            assert room.files["logs/audit.log"].split() == [b"noted", b"noted"]
