"""What a request that fails keeps, and corners of ``sqlite3`` that apps rely on."""

from __future__ import annotations

import json
import sqlite3
from contextlib import closing
from urllib.parse import quote

import pytest

from ftweb.app import load_app
from ftweb.app.disk import schema
from ftweb.errors import AppLoadError
from tests.bridge.conftest import eventually
from tests.disk.conftest import ALL, add, rows
from tests.disk.test_merge import notes_app
from tests.flyweb.test_merge import kept, post
from tests.flyweb.test_merge import room as split_room

SERVES_HTTP = True

__all__ = ["notes_app", "split_room"]


@pytest.fixture(params=["", ", atomic_requests=False"])
def not_atomic(app_dir, request):
    """The app with the default rule, and with gunicorn's."""
    source = (app_dir / "app.py").read_text()
    (app_dir / "app.py").write_text(source.replace(", atomic_requests=True", request.param))
    return request.param


async def test_a_commit_outlives_its_failed_request_and_its_host(not_atomic, room):
    await room.do(
        add("kept"), "commit", ["write", "uploads/a", "a"], add("open"), "fail", status=409
    )
    assert (await room.ask("POST", add("crash"), "commit", ["no such step"])).status_code == 500
    await room.replace_host()
    assert await room.do(ALL, ["list"]) == [["kept"], ["crash"], ["uploads/a"]]


async def test_a_failed_requests_commit_outlives_a_merge(not_atomic, split_room):
    room = split_room
    await room.part()
    steps = quote(json.dumps([add("counted"), "commit", "count", "fail"]))
    assert (await post(room.bridge, f"/steps?steps={steps}", {})).status_code == 409
    await room.restart()
    await room.meet(room.bridge)
    await eventually(lambda: room.host and rows(room.host.replica.machine.disk))
    assert (rows(room.host.replica.machine.disk), kept(room.bridge)) == ([["counted"]], [])


async def test_a_failed_request_changes_the_state_only_by_gunicorns_rule(not_atomic, room):
    await room.do(add("counted"), "commit", "count", "fail", status=409)
    assert await room.do(ALL, "count") == [["counted"], 2 if not_atomic else 1]


async def test_a_write_that_is_too_large_names_the_way_out(room):
    text = await room.do(["noise", "uploads/a", 7 * 2**20], status=413)
    assert "smaller steps" in text
    assert "ftweb database run" in text


@pytest.fixture
def database(app_dir):
    """The path of a declared database, which may be written as during an import."""
    server = load_app(app_dir)
    server.workspace.importing = True
    yield server.workspace.root / "notes.db"
    del server


@pytest.mark.parametrize("ending", ["commit", "with", "autocommit"])
def test_a_reader_does_not_block_a_writer(database, ending):
    options = {"isolation_level": None} if ending == "autocommit" else {}
    reader, writer = sqlite3.connect(database), sqlite3.connect(database, **options)
    writer.executescript(f"{add('a')}; {add('b')}; {add('c')}")
    for (text,) in reader.execute(ALL):
        writer.execute(add(text.upper()))
        if ending == "with":
            with writer:
                pass
        writer.commit()
    assert "".join(text for (text,) in reader.execute(ALL)) == "abcABC"


def test_factories_and_authorizers_work_as_in_plain_sqlite(database):
    with closing(
        sqlite3.connect(database, factory=lambda *a, **k: sqlite3.Connection(*a, **k))
    ) as db:
        assert db.execute("SELECT 1").fetchone() == (1,)

    class Unopened(sqlite3.Connection):
        def __init__(self, *given, **named):
            pass

    with pytest.raises(sqlite3.ProgrammingError, match="__init__ not called"):
        sqlite3.connect(database, factory=Unopened).execute("SELECT 1")
    db = sqlite3.connect(database)
    assert db.cursor(lambda db: sqlite3.Cursor(db)).execute("SELECT 2").fetchone() == (2,)
    reading = (sqlite3.SQLITE_SELECT, sqlite3.SQLITE_READ)
    db.set_authorizer(lambda action, *_: sqlite3.SQLITE_DENY * (action not in reading))
    assert db.execute("SELECT text AS attachment FROM notes").fetchall() == []
    db.set_authorizer(None)


def make(path, script):
    with closing(sqlite3.Connection(path)) as db:
        db.executescript(script)
    return path


@pytest.mark.parametrize(
    "default",
    ["unixepoch('subsec')", "strftime('%F %T')", "date(trim('now'), '+1 month', 'floor')"],
)
def test_a_newer_date_format_is_refused_unless_it_is_saved_already(tmp_path, default):
    path = make(tmp_path / "a.db", f"CREATE TABLE log (at DEFAULT ({default}))")
    with pytest.raises(AppLoadError, match=r"the table log uses .*SQLite 3\.39"):
        schema.read_database(path)
    assert schema.read_database(path, "a.db", path.read_bytes())


def test_names_and_texts_are_not_taken_for_newer_features(tmp_path):
    script = """
        CREATE TABLE percentiles (a, at DEFAULT (strftime('%Y-%m-%d %%F')), b DEFAULT 'floor');
        CREATE INDEX i ON percentiles(a);
        CREATE TABLE median (a REFERENCES
            percentiles(a));
        CREATE UNIQUE INDEX j ON  median (a);
        CREATE VIEW concat (a) AS WITH timediff(a) AS (SELECT 1) SELECT a FROM timediff;
    """
    assert schema.read_database(make(tmp_path / "a.db", script))


@pytest.mark.parametrize(
    "columns, is_sent", [("id, filename, ran_on", True), ("id, species, destination", False)]
)
def test_a_table_named_migrations_may_hold_the_apps_own_data(tmp_path, columns, is_sent):
    script = f"CREATE TABLE migrations ({columns}); INSERT INTO migrations VALUES (1, 'tern', 2)"
    assert ("tern" in schema.make_outline(make(tmp_path / "a.db", script))) == is_sent
