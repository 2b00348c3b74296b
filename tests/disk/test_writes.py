"""A write is replicated or its request fails, whichever library makes it."""

from __future__ import annotations

import shutil
import sqlite3
import sys
from contextlib import closing
from pathlib import Path

import pytest
from websockets.asyncio.client import connect

from ftweb import RequestError
from ftweb.cli.checks.data_mistakes import data_mistakes
from ftweb.testing import play
from tests.bridge.conftest import eventually
from tests.disk import write_cases as cases
from tests.disk.conftest import Room
from tests.disk.write_cases import NOTES, Run, insert, notes

SERVES_HTTP = True

WRITERS = Path(__file__).with_name("writers")


@pytest.fixture
def app_dir(tmp_path: Path) -> Path:
    return shutil.copytree(WRITERS, tmp_path / "app")


@pytest.fixture
def run(room: Room) -> Run:
    async def send(code: str) -> tuple[int, str]:
        answer = await room.http.get(f"{room.bridge.origin}/", params={"code": code})
        return answer.status_code, answer.text

    return send


@pytest.mark.parametrize("case", cases.LOST)
async def test_a_write_that_would_be_lost_fails_its_request(run: Run, case: str) -> None:
    await cases.check_lost(run, case)


async def test_scratch_files_work(run: Run) -> None:
    for case, code in cases.SCRATCH.items():
        assert await run(code) == (200, ""), case


async def test_a_shelf_is_refused_or_replicated(room: Room, run: Run) -> None:
    status, text = await run("with shelve.open('shelf') as shelf: shelf['a'] = 1")
    assert (status >= 400, "shelf" in text, "line to app.py" in text) == (True, True, True)
    store = "with shelve.Shelf(__import__('dbm.dumb').dumb.open('files/shelf')) as shelf: "
    assert await run(store + "shelf['a'] = 1") == (200, "")
    await room.replace_host()
    assert await run(store + "result = shelf['a']") == (200, "1")


async def test_writes_that_python_does_not_announce_are_replicated(room: Room, run: Run) -> None:
    expected = await cases.write_by_raw_connection(run)
    assert await run(cases.WRITE_TO_FOLDER) == (200, "")
    await room.replace_host()
    assert await run(NOTES) == expected
    assert await run(cases.READ_FOLDER) == cases.IN_FOLDER


@pytest.mark.parametrize("case", cases.OPEN_IN_FOLDER)
async def test_a_sqlite_file_in_a_folder_is_replicated(room: Room, run: Run, case: str) -> None:
    await cases.write_to_sqlite_file_in_folder(run, case)
    await room.replace_host()
    await cases.check_sqlite_file_in_folder(run, case)


async def test_handles_outlive_the_undoing_of_their_files(room: Room, run: Run) -> None:
    await cases.write_through_handles_of_an_undone_request(run)
    await room.replace_host()
    assert await run(cases.READ_HANDLES_FILES) == cases.IN_HANDLES_FILES


@pytest.mark.parametrize("folder", ["pages", ".cache", "code"])
def test_the_advice_names_a_folder_that_can_be_declared(app_dir: Path, folder: str) -> None:
    (app_dir / "code").mkdir()
    (app_dir / "code" / "views.py").touch()
    with play(app_dir) as room:
        text = room.visit().get("/", params={"code": f"open('{folder}/x.html', 'w')"}).text
    assert text.endswith('server.folder("files")'), text


async def test_two_raw_connections_that_stay_in_wal_mode(room: Room, run: Run) -> None:
    both = """
raw.execute('PRAGMA journal_mode=WAL')
db = connect_raw('notes.db', autocommit=True)
"""
    assert await run(both + insert("db", "kept") + NOTES) == notes("kept")
    assert (await run(insert("db", "undone") + NOTES + "\nraise ValueError"))[0] == 409
    third = "third = sqlite3.connect('notes.db', autocommit=True)\n"
    assert await run(third + insert("third", "next") + NOTES) == notes("kept", "next")
    await room.replace_host()
    assert await run(NOTES) == notes("kept", "next")


async def test_a_websocket_cannot_confirm_a_write(room: Room, run: Run) -> None:
    async with connect(f"ws://127.0.0.1:{room.bridge.port}/", proxy=None) as socket:
        for code, told in (
            (insert("raw", "socket") + "raw.commit()", "notes.db can be changed only by"),
            ("declared.write(b'socket')", "files/votes.txt can be changed only by"),
            (cases.LOST["handle"][0], "The app changes the file votes.txt"),
            (cases.SCRATCH["log"], "done"),
        ):
            await socket.send(code)
            assert (await socket.recv()).startswith(told)
    assert await run(NOTES) == notes()
    assert await run("result = Path('files/votes.txt').read_text()") == (200, "")


async def test_a_write_by_a_task_that_was_left_behind_is_undone_and_reported(
    room: Room, run: Run, caplog: pytest.LogCaptureFixture
) -> None:
    task = f"""
async def later():
    await server.go.wait()
    {insert("raw", "late")}    raw.commit(); server.go.clear()
server.go = asyncio.Event(); task = asyncio.create_task(later())
"""
    page = await room.bridge.join()
    assert not (await page.request({"type": "run", "code": task})).error
    room.server.go.set()
    await eventually(lambda: not room.server.go.is_set())
    assert await run(insert("db", "next") + NOTES) == notes("next")
    assert "notes.db can be changed only by" in caplog.text


def test_an_authors_test_fails_where_a_tab_would() -> None:
    with play(WRITERS) as room:
        with pytest.raises(RequestError, match=r'server.database\("copy.db"\)') as raised:
            room.join("ada").send({"type": "run", "code": cases.LOST["vacuum"][0]})
        assert raised.value.code == "not_replicated"


def test_an_author_gets_the_error_that_a_visitor_would() -> None:
    with play(WRITERS) as room:
        answer = room.visit().get("/", params={"code": cases.LOST["vacuum"][0]})
    assert answer.text.startswith("not_replicated: The app uses the database copy.db")


def test_a_relative_path_is_resolved_once(app_dir: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(app_dir.parent)
    with play(app_dir.name) as room:
        monkeypatch.chdir(app_dir)
        room.change_host()
        assert room.visit().get("/", params={"code": "result = 1"}).text == "1"


def test_the_old_hosts_tasks_end_before_the_next_import() -> None:
    task = """
import sys, time
async def linger():
    try:
        await asyncio.Event().wait()
    finally:
        until = time.monotonic() + 0.2
        while time.monotonic() < until: pass
        server.overlapped = sys.modules['ftweb_app'].__dict__.get('server') is not server
task = asyncio.create_task(linger())
"""
    with play(WRITERS) as room:
        room.join("ada").send({"type": "run", "code": task})
        old_server = sys.modules["ftweb_app"].server
        room.change_host()
    assert not old_server.overlapped


@pytest.mark.parametrize("mode", ["DELETE", "WAL"])
def test_a_listed_database_can_be_read_but_not_changed(app_dir: Path, mode: str) -> None:
    for name in ("words.db", "unlisted.db"):
        with closing(sqlite3.connect(app_dir / name, autocommit=True)) as db:
            db.executescript(f"PRAGMA journal_mode={mode}; CREATE TABLE w AS SELECT 'word'")
    (app_dir / "part-of-app.txt").write_text("words.db\n")
    ask = "result = sqlite3.connect('{}').execute({!r}).fetchall()".format
    attach = """db.execute("ATTACH 'words.db' AS words")
db.execute("INSERT INTO notes SELECT * FROM w")"""
    with play(app_dir) as room:
        visitor = room.visit()

        def run(code: str) -> str:
            return visitor.get("/", params={"code": code}).text

        assert run(ask("words.db", "SELECT * FROM w")) == "[('word',)]"
        assert 'server.database("words.db")' in run(ask("words.db", "DELETE FROM w"))
        assert "list it in part-of-app.txt" in run(ask("unlisted.db", "SELECT * FROM w"))
        assert run(attach) == ""
        assert room.sql("SELECT text FROM notes") == [("word",)]


@pytest.mark.parametrize(
    "line, warning",
    [
        ("shelve.open('files/shelf')", "needs dbm"),
        ("from shelve import open", "needs dbm"),
        ("open('pages/x.html', 'w')", 'server.folder("files")'),
        ("sqlite3.connect('files/x.db')", None),
        ("sqlite3.connect(f'files/{name}.db')", None),
    ],
)
def test_check_agrees_with_a_tab(line: str, warning: str | None) -> None:
    found = data_mistakes(f"def route():\n    {line}".encode(), [], ["files/"])
    assert [warning in text for _, text in found] == ([True] if warning else [])
