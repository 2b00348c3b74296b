"""An app that needs a file which hosts do not get fails, and is told the line to add."""

from __future__ import annotations

import sqlite3
from contextlib import closing

import httpx
import pytest

from ftweb.cli.checks.check import check_app
from ftweb.errors import AppLoadError, RequestError
from ftweb.testing import play
from tests.cli.test_native import Site

pytestmark = pytest.mark.usefixtures("forked_children")

APP = """
import configparser, contextlib, os, sqlite3
from pathlib import Path
import ftweb

HERE = Path(__file__).resolve().parent
server = ftweb.init_server("files")

def read():
    {code}

@server.on("read")
def on_read():
    return read()
"""

READERS = {
    "words.txt": "return os.path.exists(path := HERE / 'words.txt') and path.read_text()",
    "quiz/one.md": "return [path.read_text() for path in HERE.glob('quiz/*.md')][0]",
    "my.ini": "(c := configparser.ConfigParser()).read(HERE / 'my.ini'); return c['a']['b']",
    "words.db": "with contextlib.closing(sqlite3.connect(HERE / 'words.db')) as db:\n"
    "        return db.execute('SELECT * FROM w').fetchone()[0]",
}

SITE = """
import os

def app(environ, start_response):
    name = environ["PATH_INFO"][1:]
    if not os.path.isfile(name):
        start_response("404 Not Found", [])
        return [b""]
    with open(name, "rb") as file:
        content = file.read()
    start_response("200 OK", [])
    return [content]
"""


def write_app(folder, code, more=""):
    files = {"words.txt": "one", "quiz/one.md": "one", "my.ini": "[a]\nb = one"}
    for name, text in {"app.py": APP.format(code=code) + more, **files}.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)
    with closing(sqlite3.connect(folder / "words.db")) as db:
        db.executescript("CREATE TABLE w AS SELECT 'one'")
    return folder


@pytest.mark.parametrize("name", READERS)
def test_a_handler_that_reads_an_unlisted_file_fails_until_it_is_listed(tmp_path, name):
    app = write_app(tmp_path, READERS[name])
    with play(app) as room, pytest.raises(RequestError, match=f"part-of-app.txt.*: {name}"):
        room.join("ada").send({"type": "read"})
    (app / "part-of-app.txt").write_text(name)
    with play(app) as room:
        assert room.join("ada").send({"type": "read"}) == "one"


@pytest.mark.parametrize("name", READERS)
def test_an_import_that_hides_the_error_is_refused(tmp_path, name):
    app = write_app(tmp_path, READERS[name], "with contextlib.suppress(Exception):\n    read()")
    with pytest.raises(AppLoadError, match=f"add this line to part-of-app.txt.*: {name}"):
        check_app(app)


def test_a_declared_folder_has_no_stand_ins_even_at_the_first_check(tmp_path):
    more = "server.folder('quiz')\nassert {p.read_text() for p in HERE.glob('quiz/*')} <= {'one'}"
    app = write_app(tmp_path, "pass", more)
    for _ in range(2):
        assert check_app(app).folders == ["quiz/"]


def test_an_old_log_may_be_appended_to(tmp_path):
    check_app(write_app(tmp_path, "pass", "open(HERE / 'words.txt', 'a').close()"))


def test_a_native_host_gives_nobody_a_class_list_in_static_and_names_the_line(ftweb):
    (ftweb.home / "static").mkdir()
    files = {"club.py": SITE, "static/9a.csv": "Ada Alder", "static/a.css": "p {}"}
    for name, text in files.items():
        (ftweb.home / name).write_text(text)
    options = "--native", "--host", "127.0.0.1", "--no-mdns", "--port", "0", "--json"
    info = ftweb.first_line(process := ftweb.start("run", "club:app", *options))
    with httpx.Client(base_url=info["urls"][0], trust_env=False, timeout=60) as visitor:
        assert visitor.get("/static/a.css").text == "p {}"
        answer = visitor.get("/static/9a.csv")
    assert answer.status_code == 500
    assert "Ada" not in answer.text
    assert "in the app's folder: static/9a.csv" in ftweb.stop(process)[2]


IN_THREADS = """
import asyncio, anyio.to_thread
from starlette.responses import PlainTextResponse

async def app(scope, receive, send):
    if scope["type"] == "http":
        run = anyio.to_thread.run_sync if scope["path"] == "/anyio" else asyncio.to_thread
        with await run(open, "manual.pdf") as file:
            await PlainTextResponse(file.read())(scope, receive, send)
"""


@pytest.mark.parametrize("kept", [(), ("--folder", "uploads")])
def test_a_stand_in_that_a_thread_opens_is_not_served_as_the_file(ftweb, kept):
    (ftweb.home / "shop.py").write_text(IN_THREADS)
    (ftweb.home / "manual.pdf").write_text("%PDF-1.4")
    site = Site(ftweb, "run", "shop:app", *kept)
    assert [site.request(path).status_code for path in ("anyio", "asyncio")] == [500, 500]
    ftweb.until_it_says(site.process, "in the app's folder: manual.pdf")


WITH_LOG = """
import json, logging, os

logging.FileHandler("var/logs/a")

def app(environ, start_response):
    start_response("200 OK", [])
    return [json.dumps(os.listdir("var/logs")).encode()]
"""


def test_a_host_has_the_empty_folders_that_the_check_had(ftweb):
    (ftweb.home / "shop.py").write_text(WITH_LOG)
    (ftweb.home / "var" / "logs").mkdir(parents=True)
    (ftweb.home / "var" / "logs" / ".gitkeep").touch()
    site = Site(ftweb, "run", "shop:app")
    assert site("") == ["a"]
    ftweb.stop(site.process)
    (listed := ftweb.home / "part-of-app.txt").write_text("only:\n*.py\n")
    assert "Tabs do not get var/logs/" in ftweb("check", "shop:app", PYTHONWARNINGS="").stderr
    listed.write_text("only:\n*.py\nvar/logs\n")
    assert Site(ftweb, "run", "shop:app")("") == ["a"]
