"""First content and migrations, as the laptop runs them."""

from __future__ import annotations

import sqlite3
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest

from ftweb.app import Machine, init_server, load_app
from ftweb.app.disk import schema
from ftweb.app.disk.image import DiskImage
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.maintenance.migrate import run_migrations
from ftweb.bridge.maintenance.upgrade import open_records
from ftweb.bridge.replica.sqlite import DATABASE_FILE, SqliteStorage
from ftweb.errors import AppLoadError
from ftweb.rejoin.genesis import apply_log
from tests.disk.conftest import add, rows

APP = """\
import sqlite3, ftweb
db = sqlite3.connect("notes.db")
db.executescript({!r})
server = ftweb.init_server("tests")
server.database("notes.db")
server.folder("uploads")
server.on("nothing")(lambda: None)
"""


def make(path: Path, script: str) -> Path:
    with closing(sqlite3.connect(path)) as db:
        db.executescript(f"CREATE TABLE notes (id INTEGER PRIMARY KEY, text); {script}")
    return path


def start(config: BridgeConfig, script: str) -> DiskImage:
    (config.app_dir / "app.py").write_text(APP.format(script), encoding="utf-8")
    with SqliteStorage(config.data_dir / DATABASE_FILE) as storage:
        open_records(storage, config, f"bundle{len(script):04}")
        return apply_log(storage.load(), Machine()).disk


def test_an_import_counts_once_after_a_copy_and_a_failing_one_not_at_all(
    config: BridgeConfig,
) -> None:
    seed = make(config.app_dir / "notes.db", "PRAGMA journal_mode=WAL")
    (config.app_dir / "uploads").mkdir()
    (logo := config.app_dir / "uploads" / "logo").write_bytes(b"first")
    with closing(sqlite3.connect(seed)) as db:
        db.executescript(add("only in the log"))
        assert rows(start(config, "")) == [["only in the log"]]
        db.executescript(add("too late"))
    logo.write_bytes(b"too late")
    own, step = seed.read_bytes(), "ALTER TABLE notes ADD n DEFAULT 0; UPDATE notes SET n = n + 1"
    for _ in range(2):
        disk = start(config, step)
        assert rows(disk, "SELECT text, n FROM notes") == [["only in the log", 1]]
    assert len(list(config.data_dir.glob("copies/before-*.zip"))) == 1
    with pytest.raises(AppLoadError, match=r"app\.py:3: .*duplicate column.*Nothing was changed"):
        start(config, "DELETE FROM notes; ALTER TABLE notes ADD n")
    assert start(config, step).files == disk.files
    assert (seed.read_bytes(), disk.read("uploads/logo")) == (own, b"first")


def test_saved_files_that_the_app_does_not_declare_are_kept_and_never_run(app_dir: Path) -> None:
    saved = DiskImage()
    saved.put("app.py", b"raise SystemExit")
    saved.databases = ["app.py"]
    assert list(run_migrations(app_dir, saved).files) == ["uploads/", "notes.db", "app.py"]


def test_an_app_that_drops_its_database_does_not_give_the_rows_to_any_phone(
    config: BridgeConfig,
) -> None:
    make(config.app_dir / "notes.db", add("a password"))
    before = start(config, "")
    (config.app_dir / "app.py").write_text(APP.partition("server.database")[0].format(""))
    with SqliteStorage(config.data_dir / DATABASE_FILE) as storage:
        with pytest.raises(AppLoadError, match=r'notes\.db.*hosting="trusted"'):
            open_records(storage, config, "without")
        open_records(storage, replace(config, helpers=()), "without")
        assert apply_log(storage.load(), Machine()).disk.files == before.files


def test_an_outline_has_no_rows_but_those_of_migrations(tmp_path: Path) -> None:
    script = f"""{add("secret")}; PRAGMA user_version=7;
        CREATE VIRTUAL TABLE found USING fts5(text); INSERT INTO found VALUES ('secret');
        CREATE TABLE django_migrations (name); INSERT INTO django_migrations VALUES ('it''s');
        VACUUM"""
    text = schema.make_outline(make(tmp_path / "a.db", script))
    assert "secret" not in text
    schema.write_outline(tmp_path / "b.db", text)
    with closing(sqlite3.connect(tmp_path / "b.db")) as db:
        assert db.execute("SELECT * FROM django_migrations, pragma_user_version").fetchall() == [
            ("it's", 7)
        ]
        assert db.execute("SELECT * FROM found('secret')").fetchall() == []


@pytest.mark.parametrize("call", ["concat(id, text)", "JSONB (text)", "json_valid(text, 6)"])
def test_a_schema_that_needs_a_newer_sqlite_is_refused(tmp_path: Path, call: str) -> None:
    schema.read_database(make(tmp_path / "a.db", f"CREATE VIEW v AS SELECT '{call}' AS a1_000"))
    with pytest.raises(AppLoadError, match=r"the view v uses .*SQLite 3\.39"):
        schema.read_database(make(tmp_path / "b.db", f"CREATE VIEW v AS SELECT {call} FROM notes"))


@pytest.mark.parametrize("length", [1, 50, 4096, 8000])
def test_a_file_that_was_cut_short_is_refused(tmp_path: Path, length: int) -> None:
    path = make(tmp_path / "a.db", add("a"))
    path.write_bytes(path.read_bytes()[:length])
    with pytest.raises(AppLoadError, match="cannot be read as a SQLite database"):
        schema.read_database(path)


@pytest.mark.parametrize(
    "line,why",
    [
        ('database("../a.db")', "inside the app's directory"),
        ('database(":memory:")', "inside the app's directory"),
        ('folder(".")', "inside the app's directory"),
        ('folder("pages/uploads")', "to everybody"),
        ('folder("app.py")', "it is a file"),
    ],
)
def test_what_cannot_be_kept_is_refused_with_its_line(tmp_path: Path, line: str, why: str) -> None:
    (tmp_path / "app.py").write_text(f"{APP.format('')}server.{line}", encoding="utf-8")
    with pytest.raises(AppLoadError, match=why) as caught:
        load_app(tmp_path)
    assert caught.value.message.startswith(f"{tmp_path / 'app.py'}:8")


def test_only_trusted_devices_hold_a_database_unless_the_app_says_otherwise() -> None:
    for given, expected in ((None, "trusted"), ("anyone", "anyone")):
        (server := init_server("a", hosting=given)).database("a.db")
        assert server.hosting == expected
    with pytest.raises(ValueError, match="passive"):
        init_server("a", replication="active").database("a.db")
