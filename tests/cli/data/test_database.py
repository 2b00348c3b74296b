"""``ftweb database``, and what ``ftweb check`` says of an app's data."""

from __future__ import annotations

import json
import sqlite3
import zipfile
from contextlib import closing

import pytest

from ftweb.app.machine.ancestry import FIRST_CONTENT
from ftweb.bridge.backups.copies import list_dated_copies
from ftweb.bridge.base.bundle import make_bundle
from ftweb.bridge.data.database import read_database
from ftweb.cli.checks.data_mistakes import data_mistakes

APP = """
import ftweb, store
server = ftweb.init_server("notes")
server.database(store.PATH)
server.folder("files")
server.on("get")(lambda: None)
"""

STORE = """
import pathlib, sqlite3, sys
PATH = pathlib.Path(__file__).with_name("notes.db")
db = sqlite3.connect(PATH, autocommit=True)
db.execute("CREATE UNIQUE INDEX IF NOT EXISTS once ON notes (text)")
if __name__ == "__main__":
    db.execute("INSERT INTO notes VALUES (?)", sys.argv[1:])
    pathlib.Path("files/new").write_text(sys.argv[1])
    sys.exit(sys.argv[1] == "fail")
"""


def make(path, *texts):
    with closing(sqlite3.connect(path, autocommit=True)) as db:
        db.execute("CREATE TABLE notes (text)")
        db.executemany("INSERT INTO notes VALUES (?)", zip(texts))
    return path


def notes(path):
    with closing(sqlite3.connect(path)) as db:
        return [text for (text,) in db.execute("SELECT text FROM notes ORDER BY rowid")]


def exported(ftweb, *options):
    done = ftweb("database", "export", "out.db", "--force", *options)
    assert done.returncode == 0, done.stderr
    return notes(ftweb.home / "out.db")


@pytest.fixture
def app(make_app):
    folder = make_app(APP)
    (folder / "store.py").write_text(STORE)
    (folder / "files").mkdir()
    (folder / "files" / "old").write_text("private")
    make(folder / "notes.db", "private")
    yield folder
    assert notes(folder / "notes.db") == ["private"]


def test_what_a_program_adds_is_in_exports_backups_and_copies(ftweb, app):
    done = ftweb("database", "run", "--app", app, "--data", "data", app / "store.py", "--name")
    assert done.returncode == 0, done.stderr
    failed = ftweb("database", "run", "--data", "data", "-m", "store", "fail")
    assert "status 1. Nothing was changed" in failed.stderr
    here = "--host", "127.0.0.1", "--no-mdns", "--port", "0"
    ftweb.first_line(process := ftweb.start("run", app, "--data", "data", "--json", *here))
    assert exported(ftweb, "--data", "data") == ["private", "--name"]
    assert "Stop it first" in ftweb("database", "import", "out.db", "--data", "data").stderr
    ftweb("backup", "all.zip", "--data", "data")
    ftweb.stop(process)
    for data, backup in (("a", "all.zip"), ("b", list_dated_copies(ftweb.home / "data")[0])):
        ftweb("restore", backup, "--data", data)
        assert exported(ftweb, "--data", data) == ["private", "--name"]
    ftweb("database", "export", "files.zip", "--of", "files", "--data", "b")
    with zipfile.ZipFile(ftweb.home / "files.zip") as archive:
        assert [archive.read(name) for name in archive.namelist()] == [b"", b"--name", b"private"]


def test_an_import_keeps_a_copy_and_a_bad_one_changes_nothing(ftweb, app, tmp_path):
    ftweb("database", "import", make(tmp_path / "a.db", "a"), "--app", app)
    refused = ftweb("database", "import", make(tmp_path / "b.db", "b"))
    assert (refused.returncode, exported(ftweb)) == (1, ["a"])
    assert "other values: 1 in notes. Nothing was changed." in refused.stderr
    said = ftweb("database", "import", tmp_path / "b.db", "--force").stderr
    (tmp_path / "empty").touch()
    for file, reason in (
        (tmp_path / "empty", "is empty"),
        (app / "app.py", "another kind of file"),
        (make(tmp_path / "c.db", "c", "c"), "UNIQUE constraint failed"),
    ):
        done = ftweb("database", "import", file, "--force")
        assert (done.returncode, reason in done.stderr) == (1, True), done.stderr
    assert exported(ftweb) == ["b"]
    ftweb("restore", said.partition("is kept in ")[2].rstrip(".\n"), "--force")
    assert exported(ftweb) == ["a"]


def test_an_import_ends_all_logins_and_a_program_none(ftweb, app, tmp_path):
    def read_ancestry():
        with read_database(tmp_path / "saved") as saved:
            return saved.machine.ancestry

    where = "--app", app, "--data", tmp_path / "saved"
    assert ftweb("database", "run", *where, "store.py", "new").returncode == 0
    login = read_ancestry().latest
    assert login != FIRST_CONTENT
    assert read_ancestry().contains(FIRST_CONTENT)
    other = make(tmp_path / "other.db", "other")
    assert ftweb("database", "import", other, *where, "--force").returncode == 0
    after = read_ancestry()
    assert [after.contains(one) for one in (FIRST_CONTENT, login, after.latest)] == [
        False,
        False,
        True,
    ]


MIGRATING = """
import sqlite3
PATH = "notes.db"
db = sqlite3.connect(PATH, autocommit=True)
db.execute("CREATE TABLE IF NOT EXISTS django_migrations (app, name)")
db.execute("CREATE TABLE IF NOT EXISTS alembic_version (version_num)")
if "stars" not in db.execute("SELECT sql FROM sqlite_master WHERE name = 'notes'").fetchone()[0]:
    db.executescript("ALTER TABLE notes ADD stars DEFAULT 0; {forward}")
"""

RECORDS = {
    "django": (
        "INSERT INTO django_migrations VALUES ('notes', '0002')",
        "DELETE FROM django_migrations",
    ),
    "alembic": (
        "DELETE FROM alembic_version; INSERT INTO alembic_version VALUES ('b')",
        "UPDATE alembic_version SET version_num = 'a'",
    ),
    "pragma": ("PRAGMA user_version=2", "PRAGMA user_version=1"),
}


def run_sql(ftweb, app, sql):
    program = f"import sqlite3; sqlite3.connect('notes.db').executescript({sql!r})"
    return ftweb("database", "run", "--app", app, "--", "-c", program)


def read_stars(ftweb):
    exported(ftweb)
    with closing(sqlite3.connect(ftweb.home / "out.db")) as db:
        return [stars for (stars,) in db.execute("SELECT stars FROM notes")]


@pytest.mark.parametrize("tool", RECORDS)
def test_a_program_may_not_undo_a_migration_that_the_app_would_repeat(ftweb, app, tool):
    forward, backward = RECORDS[tool]
    (app / "store.py").write_text(MIGRATING.format(forward=forward))
    assert run_sql(ftweb, app, "UPDATE notes SET stars = 5").returncode == 0
    undo = f"ALTER TABLE notes DROP stars; {backward}"
    refused = run_sql(ftweb, app, undo)
    assert (refused.returncode, "a new migration" in refused.stderr) == (1, True), refused.stderr
    assert read_stars(ftweb) == [5]
    (app / "store.py").write_text("PATH = 'notes.db'")
    assert "Saved in" in run_sql(ftweb, app, undo).stderr


def test_an_import_says_when_it_has_migrated_the_file(ftweb, app, tmp_path):
    (app / "store.py").write_text(MIGRATING.format(forward=RECORDS["django"][0]))
    run_sql(ftweb, app, "UPDATE notes SET stars = 5")
    assert read_stars(ftweb) == [5]
    older = ftweb("database", "import", make(tmp_path / "older.db", "older"), "--force")
    assert (older.returncode, "migrations that the file lacked" in older.stderr) == (0, True)
    current = ftweb("database", "import", "out.db", "--force")
    assert (current.returncode, "migrations that the file lacked" in current.stderr) == (0, False)


def test_check_names_what_is_kept_and_none_of_it_travels_with_the_app(ftweb, app):
    (app / "more.py").write_text("import sqlite3\nsqlite3.connect('more.db')")
    (app / "venv").mkdir()
    (app / "venv" / "pyvenv.cfg").write_text("private")
    found = json.loads(ftweb("check", app, "--json").stdout)
    assert (found["databases"], found["folders"]) == (["notes.db"], ["files/"])
    (note,) = found["notes"]
    assert (note[:10], note.split()[-1]) == ("more.py:2:", 'server.database("more.db")')
    bundle = make_bundle(app).data
    assert (b"CREATE TABLE notes" in bundle, b"private" in bundle) == (True, False)
    (app / "store.py").write_text("import imaplib")
    assert "Tabs have no module 'imaplib'" in ftweb("check", app).stderr


@pytest.mark.parametrize(
    "code, line",
    [
        ("sqlite3.connect('a.db')", 'server.database("a.db")'),
        ("sqlite3.connect(config['DATABASE'])", "server.database(PATH)"),
        ("sqlite3.connect(config['memory'])", "server.database(PATH)"),
        ("create_engine('sqlite:///./a.db')", 'server.database("./a.db")'),
        ("create_engine(f'sqlite:///{name}')", "server.database(PATH)"),
        ("{'ENGINE': 'django.db.backends.sqlite3'}", "server.database(PATH)"),
        ("open(f'up/{name}', mode='wb')", 'server.folder("up")'),
        ("request.files['a'].save(path)", "server.folder(PATH)"),
        ("(UP / name).write_bytes(data)", "server.folder(PATH)"),
        ("models.FileField()", "server.folder(PATH)"),
        ("sqlite3.connect(':memory:'), open('w'), open(a, 'rb'), open('/tmp/a', 'w')", ""),
        ("form.save(False), door.open('wide')", ""),
    ],
)
def test_undeclared_data_is_told_its_line(code, line):
    source = f"def view():\n {code}".encode()
    assert [text.split()[-1] for _, text in data_mistakes(source, [], [])] == line.split()
    assert data_mistakes(source, ["instance/a.db"], ["up/"]) == []
