"""In a real tab a write is replicated or its request fails, whichever library makes it."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
from urllib.parse import quote

import pytest

from tests.disk import write_cases as cases
from tests.e2e.classroom import APPS, ROOT, until
from tests.e2e.scenes import LEDGER, scene
from tests.e2e.websites import Website, website

FETCH = "path => fetch(path).then(async got => [got.status, await got.text()])"

ASK_SOCKET = """([path, text]) => new Promise(resolve => {
    const socket = new WebSocket(`ws://${location.host}${path}`);
    socket.onopen = () => text && socket.send(text);
    socket.onmessage = event => resolve(event.data);
    socket.onclose = () => resolve("closed");
})"""

TODOS = [
    ("/add/a", 200, "a"),
    ("/add/undone?how=refused", 409, "undone"),
    ("/titles", 200, "a"),
    ("/add/b?how=unread", 200, "b"),
    ("/add/open?how=uncommitted", 200, "open"),
    ("/add/c", 200, "c"),
    ("/rest", 200, "a,b"),
    ("/copy", 500, 'server.database("data/copy.db")'),
    ("/titles", 200, "a,b,c"),
]
"""Requests to the FastHTML app, each with its status and how its text begins or ends."""


async def fetch(site: Website, path: str) -> tuple[int, str]:
    """Return the status and the text. A visitor is told no cause, so that is the terminal's."""

    async def list_new_causes(skipped):
        return re.findall(r"replicated: \S+ \S+ failed: (.*)", site.room.bridge.log.read_text())[
            skipped:
        ]

    earlier = len(await list_new_causes(0))
    status, text = await site.page.evaluate(FETCH, path)
    if text.endswith(hint := "ftweb's terminal has the cause."):
        await until(lambda: list_new_causes(earlier))
        text = text.removesuffix(hint) + (await list_new_causes(earlier))[0]
    return status, text


@pytest.mark.release(part="http")
async def test_fasthtml_keeps_its_rows():
    async with website(APPS / "fasthtml") as site:
        await site.go("/titles")
        for path, status, end in TODOS:
            got, text = await fetch(site, path)
            assert (got, text if got != 500 else text[-len(end) :]) == (status, end), path
        assert "not by a WebSocket" in await site.page.evaluate(ASK_SOCKET, ["/socket", ""])
        await site.kill_host()
        assert await fetch(site, "/add/d") == (200, "d")
        assert await fetch(site, "/titles") == (200, "a,b,c,d")
        status, text = await fetch(site, "/foreign")
        assert (status, "data/todos.db" in text, "journal_mode" in text) == (500, True, True)
        assert await fetch(site, "/titles") == (200, "a,b,c,d")


def test_fasthtml_in_an_authors_test_and_on_the_laptop(tmp_path):
    app = shutil.copytree(
        APPS / "fasthtml", tmp_path / "app", ignore=shutil.ignore_patterns("tabs")
    )
    code = f"""
from pathlib import Path
from ftweb.bridge.maintenance.migrate import run_migrations
from ftweb.testing import play

app = Path({str(app)!r})
with play(app) as room:
    for path, status, end in {TODOS!r}:
        got = room.visit().get(path)
        assert got.status_code == status and got.text.endswith(end), (path, got.text)
    room.change_host()
    assert room.visit().get("/titles").text == "a,b,c"
    saved = room._machine.disk

source = (app / "app.py").read_text().replace("title: str\\n", "title: str\\n    done: bool\\n")
(app / "app.py").write_text(source)
Path("migrated.db").write_bytes(run_migrations(app, saved).read("data/todos.db"))
import sqlite3
rows = sqlite3.connect("migrated.db").execute("SELECT title, done FROM todo").fetchall()
assert rows == [("a", None), ("b", None), ("c", None)], rows

with play(app) as room:
    got = room.visit().get("/foreign")
    assert got.status_code == 500 and "data/todos.db" in got.text, got.text
    assert "journal_mode" in got.text
    assert room.sql("SELECT * FROM todo") == []
    assert room.visit().get("/titles").status_code == 200
"""
    subprocess.run([sys.executable, "-c", code], check=True, cwd=tmp_path)
    assert not (app / "data").exists()


def test_the_fasthtml_example_in_the_docs_stores_its_columns(tmp_path):
    app = shutil.copytree(
        APPS / "fasthtml", tmp_path / "app", ignore=shutil.ignore_patterns("tabs")
    )
    blocks = (ROOT / "docs" / "reference/databases.md").read_text().split("```")
    [example] = [block.removeprefix("python") for block in blocks if "fast_app(" in block]
    route = "@route('/add')\ndef add(): return todos.insert(Todo(task='write')).task\n"
    (app / "app.py").write_text(example + route)
    code = """
from ftweb.testing import play

with play("app") as room:
    assert room.visit().get("/add").text == "write"
    room.change_host()
    assert room.sql("SELECT id, task FROM items") == [(1, "write")]
"""
    subprocess.run([sys.executable, "-c", code], check=True, cwd=tmp_path)


def test_apsw_keeps_the_rows_of_files_in_a_folder(tmp_path):
    app = shutil.copytree(
        APPS / "fasthtml", tmp_path / "app", ignore=shutil.ignore_patterns("tabs")
    )
    shutil.copy(ROOT / "tests" / "disk" / "writers" / "app.py", app)
    code = """
from ftweb.testing import play

opened = "a, b = (apsw.Connection('files/main.db') for _ in 'ab'); a.pragma('journal_mode', 'wal')"
attached = "a, b = (apsw.Connection('notes.db') for _ in 'ab')"
attached += "; [one.execute('ATTACH ? AS h', ('files/h.db',)) for one in (a, b)]"
with play("app") as room:
    def run(code):
        return room.visit().get("/", params={"code": "import apsw\\n" + code}).text

    for opening, schema in ((opened, "main"), (attached, "h")):
        create = f"a.execute('CREATE TABLE IF NOT EXISTS {schema}.t (v)')"
        for step in (
            f"{opening}\\n{create}; raise ValueError",
            f"{create}; a.execute('INSERT INTO t VALUES (1)')",
            "a.execute('INSERT INTO t VALUES (2)'); raise ValueError",
            "b.execute('INSERT INTO t VALUES (3)')",
            "a.execute('INSERT INTO t VALUES (4)')",
        ):
            assert run(step) == "", step
        room.change_host()
        read = f"result = apsw.Connection('files/{schema}.db').execute('SELECT v FROM t').get"
        assert run(read) == "[1, 3, 4]"
"""
    subprocess.run([sys.executable, "-c", code], check=True, cwd=tmp_path)


@pytest.mark.release(part="http")
async def test_the_file_system_judges_every_write():
    async with website(ROOT / "tests" / "disk" / "writers") as site:

        async def run(code: str) -> tuple[int, str]:
            return await fetch(site, f"/?code={quote(code)}")

        await site.go("/?code=")
        for case in cases.LOST:
            await cases.check_lost(run, case)
        for case, code in cases.SCRATCH.items():
            assert await run(code) == (200, ""), case
        upload = "os.makedirs('../media', exist_ok=True); open('../media/a.txt', 'w')"
        status, text = await run(upload)
        assert (status, text.endswith('server.folder("media")')) == (409, True), text
        status, text = await run("db.execute(\"VACUUM INTO '/home/copy.db'\")")
        assert (status, "../home/copy.db" in text) == (500, True), text
        by_socket = cases.insert("raw", "socket") + "raw.commit()"
        assert "not by a WebSocket" in await site.page.evaluate(ASK_SOCKET, ["/", by_socket])
        await cases.write_through_handles_of_an_undone_request(run)
        for case in cases.OPEN_IN_FOLDER:
            await cases.write_to_sqlite_file_in_folder(run, case)
        expected = await cases.write_by_raw_connection(run)
        assert await run(cases.WRITE_TO_FOLDER) == (200, "")
        await site.kill_host()
        assert await run(cases.NOTES) == expected
        assert await run(cases.READ_FOLDER) == cases.IN_FOLDER
        assert await run(cases.READ_HANDLES_FILES) == cases.IN_HANDLES_FILES
        for case in cases.OPEN_IN_FOLDER:
            await cases.check_sqlite_file_in_folder(run, case)


OPTIONAL_CACHE = """
try:
    import sqlite3
except ImportError:  # as in tabs of ftweb 1.1
    sqlite3 = None

@server.on("cache")
def cache():
    with sqlite3.connect("cache.db") as db:
        db.execute("CREATE TABLE IF NOT EXISTS calls (x)")
        return db.execute("INSERT INTO calls VALUES (1)").lastrowid
"""


@pytest.mark.release(part="http")
@scene(LEDGER, code=OPTIONAL_CACHE, phones=0)
async def test_an_app_that_declares_nothing_is_told_what_to_add(classroom):
    for _ in range(2):
        reply = await classroom.presenter.send({"type": "cache"})
        assert reply["error"] == "not_replicated"
        assert reply["message"].endswith('server.database("cache.db")')
