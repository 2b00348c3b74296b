"""Which files of an app's folder are in its bundle, and which are pages."""

from __future__ import annotations

import bz2
import gzip
import hashlib
import io
import json
import lzma
import sqlite3
import tarfile
import zipfile
from collections.abc import Mapping
from contextlib import closing
from pathlib import Path

import pytest

from ftweb.app.web_app import WEB_APP_FILE
from ftweb.bridge.base.bundle import Bundle, make_bundle, note_declared_data, read_bundle
from ftweb.bridge.base.selection.rules import select_files
from ftweb.bridge.dev.playground import server_part
from ftweb.cli.checks.sent_files import describe_data_files
from ftweb.errors import AppLoadError

VERSIONS = Path(__file__).parents[2] / "versions"

type Files = Mapping[str, str | bytes]

SCHEMA = "CREATE TABLE users (name);\nINSERT INTO users VALUES ('ada');\n"
ROWS = json.dumps([{"model": "auth.user", "pk": 1, "fields": {"username": "ada"}}], indent=2)
TOKEN = "Xr3vQ0c1d2e3f4a5b6c7-A"
LINK = f"http://localhost:8765/presenter.html#presenter={TOKEN}"
WITH_DISK = "server = ftweb.init_server('a')\nserver.database('own.db')\n"


def encoded(content: str | bytes) -> bytes:
    return content.encode() if isinstance(content, str) else content


def zipped(files: Files, compression: int = zipfile.ZIP_DEFLATED) -> bytes:
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w", compression) as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return buffer.getvalue()


def tarred(files: Files) -> bytes:
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w:gz") as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(encoded(content))
            archive.addfile(member, io.BytesIO(encoded(content)))
    return buffer.getvalue()


def make_database() -> tuple[bytes, str]:
    with closing(sqlite3.connect(":memory:")) as db:
        db.executescript(SCHEMA)
        return db.serialize(), "\n".join(db.iterdump())


def mark_encrypted(archive: bytes) -> bytes:
    flags = archive.index(b"PK\1\2") + 8
    return archive[:flags] + b"\1" + archive[flags + 1 :]


DATABASE, DUMP = make_database()
DATA = {path.name: path.read_bytes() for path in (VERSIONS / "0.1-late" / "data").iterdir()}
BACKUP = zipped({"ftweb-backup.json": '{"format":1}', **DATA})


def write_app(folder: Path, files: Files) -> Path:
    for name, content in {"app.py": "", "pages/index.html": "<p>", **files}.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(encoded(content))
    return folder


def list_members(bundle: Bundle) -> set[str]:
    """Also checks that a second laptop keeps the bundle as it is."""
    assert read_bundle(bundle.data, sha256=bundle.sha256) == bundle
    with zipfile.ZipFile(io.BytesIO(bundle.data)) as archive:
        return set(archive.namelist()) - {"app.py", "pages/index.html"}


SECRETS = {
    "backup": BACKUP,
    "backup cut short": BACKUP[:200],
    "backup zipped twice more": zipped({"a/b": zipped({"c": BACKUP})}),
    "backup in a tarball": tarred({"a": "text", "b": BACKUP}),
    "data directory in a zip": zipped({f"saved/{name}": DATA[name] for name in DATA}),
    "keys": DATA["identity.json"],
    "replica": DATA["replica.sqlite3"],
    "results of 0.1": "\ufeffPoll,Question,Kind,Status,Option,Answer,Votes,Percent,Voters\r\n",
    "marks saved by a spreadsheet": "Name;Points;Capital?;Right;Wrong;Not answered\r\nAda;3;Paris",
    "terminal's output": f"Run\n  ftweb bridge 'http://a:1/#presenter={TOKEN}'\n",
    "presenter's line": f"  Presenter    {LINK}&join=abc\n",
    "replaced token": f"{LINK}.{TOKEN}",
    "link late in a log": "GET /\n" * 20_000 + LINK,
    "link in a shortcut": f"[InternetShortcut]\r\nURL={LINK}\r\n".encode("utf-16"),
    "link appended by PowerShell": b"log\n" + LINK.encode("utf-16-le"),
    "link in a link": f"https://a/?url=http%3A%2F%2Fb%2F%23presenter%3D{TOKEN}",
    "batch file": f"ftweb.exe bridge 192.0.2.7:8765 ^\r\n  --token {TOKEN}\r\n",
    "token in a variable": f'TOKEN="{TOKEN}"\nftweb bridge a:1 --token "$TOKEN"',
    "output of --json": "Starting\n" + json.dumps({"presenter_token": TOKEN}),
    "environment": f"$env:FTWEB_TOKEN = '{TOKEN}'",
    "private key": f"-----BEGIN {'PRIVATE'} KEY-----\n{'A' * 64}\n",
}
"""These stay even in a folder that the app reads or serves."""

ACCIDENTS = SECRETS | {
    "database": DATABASE,
    "database in xz": lzma.compress(DATABASE),
    "write-ahead log": b"\x37\x7f\x06\x82" + bytes(28),
    "iterdump": DUMP,
    "sqlite3 .dump": f"PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\n{SCHEMA}COMMIT;\n",
    "rows after a long schema": "CREATE TABLE t (a);\n" * 9000 + SCHEMA,
    "dump in gzip": gzip.compress(DUMP.encode()),
    "dump from PowerShell": DUMP.replace("\n", "\r\n").encode("utf-16"),
    "both": bz2.compress(DUMP.encode("utf-16")),
    "pg_dump": "--\n-- dump\n\\restrict a\nSET a = 0;\nCOPY public.t (a) FROM stdin;\nada\n\\.\n",
    "pg_dump -Fc": b"PGDMP\1\x0e\0",
    "mysqldump": "-- MySQL\n/*!40101 SET a=1 */;\nINSERT INTO `t` VALUES (1);",
    "dumpdata": ROWS,
    "dumpdata from PowerShell": ROWS.encode("utf-16"),
    "dumpdata without keys": '{"model": "auth.user", "fields": {"username": "ada"}}\n',
    "dumpdata as YAML": "- model: auth.user\n  pk: 1\n  fields:\n    username: ada\n",
    "dumpdata as XML": '<?xml version="1.0"?>\n<django-objects version="1.0"><object model="a.b">',
    "SQL Server": "USE [a]\r\nGO\r\nINSERT [dbo].[u] ([id]) VALUES (1)\r\nGO".encode("utf-16"),
    "dumpdata after printed lines": f"Loading settings\r\n[INFO] ready\r\n{ROWS}",
    "dump after a printed line": f"Connecting to board.db\n{DUMP}",
    "zstd": b"\x28\xb5\x2f\xfd" + bytes(20),
    "7z": b"7z\xbc\xaf\x27\x1c" + bytes(20),
    "rar": b"Rar!\x1a\x07\x01\x00" + bytes(20),
    "zip with a password": mark_encrypted(zipped({"a": "text"})),
}


@pytest.mark.parametrize(
    "what, name",
    [
        *((what, "notes") for what in ACCIDENTS),
        *((what, name) for what in SECRETS for name in ("pages/logo.png", "lists/a")),
    ],
)
def test_data_stays_whatever_it_is_called(tmp_path: Path, what: str, name: str) -> None:
    code = {"app.py": "LISTS = 'lists'"}
    before = make_bundle(write_app(tmp_path, code))
    after = make_bundle(write_app(tmp_path, {**code, name: ACCIDENTS[what]}))
    assert after == before
    assert [one.name for one in after.selection.withheld] == [name]


def test_every_releases_data_and_backups_stay(tmp_path: Path) -> None:
    before = make_bundle(write_app(tmp_path, {}))
    for recording in VERSIONS.glob("[0-9]*/*.zip"):
        with zipfile.ZipFile(recording) as archive:
            names = [name for name in archive.namelist() if not name.endswith("/")]
            tops = tuple(n.removesuffix("identity.json") for n in names if "identity.json" in n)
            data = [name for name in names if name.startswith(tops) or name.endswith(".zip")]
            assert data, recording
            archive.extractall(tmp_path / f"{recording.parent.name}-{recording.stem}", data)
    assert make_bundle(tmp_path) == before


@pytest.mark.parametrize("folder", ["saved/", "pages/saved/", ""])
def test_a_data_directory_stays_but_the_apps_files_in_it_do_not(
    tmp_path: Path, folder: str
) -> None:
    own = {"app.py": "open(HERE / 'words.txt')", f"{folder}words.txt": "one"}
    before = make_bundle(write_app(tmp_path, own))
    inside = {
        **DATA,
        f"files/chunks/ab/{'ab' * 32}": "a shared file",
        "audit/00000001.json": "{}",
        "http-journal.jsonl": "{}",
        "set-aside/a/requests.jsonl": "{}",
        "replaced-2026-01-01-1200-a/epoch": "1",
    }
    write_app(tmp_path, own | {folder + name: inside[name] for name in inside})
    assert make_bundle(tmp_path) == before
    assert f"{folder}words.txt" in list_members(before)


def test_what_is_left_in_or_taken_from_a_data_directory_stays(tmp_path: Path) -> None:
    files = {
        "old/bridge-id": DATA["bridge-id"],
        "old/class list.txt": "Ada",
        "case/notice.json": '{"kind":"requests","made":1}',
        "case/requests.jsonl": "{}",
    }
    assert not list_members(make_bundle(write_app(tmp_path, files)))


@pytest.mark.parametrize(
    "content",
    [
        "CREATE TABLE users (name);",
        "# Notes\n\n## Usage\n- [x] done\nRun it, and INSERT INTO t VALUES (1).\n",
        '{"model": "large", "fields": {}}',
        "ftweb bridge 'http://a:1/#presenter=TOKEN' --token YOUR_TOKEN_FROM_THE_TERMINAL",
        "connect({presenterToken: tokenFromTheAddressBar})",
        f"http://a:1/#join={TOKEN}",
        f"A fixture:\n```json\n{ROWS}\n```\n",
        f"// Sample\nconst rows =\n{ROWS};",
        "Name,Capital\nFrance,Paris\n",
        "Name,Points\nAce,11\n",
        "# Europe\n\n## Capital?\n- [x] Paris\n- Rome\n",
        zipped({"words/": "", "words/en.txt": "one"}),
        gzip.compress(b"words", mtime=0),  # the bytes are in the test's id, so they must not vary
        b"PK\3\4 and no more",
        b"\x1f\x8b and no more",
        b"",
    ],
)
def test_other_files_are_sent_whatever_they_are_called(
    tmp_path: Path, content: str | bytes
) -> None:
    files = dict.fromkeys(["backup.zip", "dump.sql", "identity.json", "files/a", "start"], content)
    assert list_members(make_bundle(write_app(tmp_path, files))) == set(files)


@pytest.mark.parametrize(
    "code, name, content",
    [
        ("db.executescript(open('schema.sql').read())", "schema.sql", SCHEMA),
        ("def f():\n  app.open_resource('schema.sql')", "blog/schema.sql", SCHEMA),
        ("Path(__file__).with_name('Words.db')", "words.db", DATABASE),
        ("connect(f'file:{HERE}/words.db?mode=ro', uri=True)", "words.db", DATABASE),
        ("create_engine('sqlite:///words.db')", "instance/words.db", DATABASE),
        ("db.execute(\"ATTACH 'words.db' AS w\")", "words.db", DATABASE),
        ("connect(Path(__file__).with_suffix('.db'))", "app.db", DATABASE),
        ("connect(os.path.join(HERE, 'lang', code + '.db'))", "lang/en.db", DATABASE),
        ("connect('lang/%s.db' % code)", "lang/en.db", DATABASE),
        ("SQL = HERE / 'sql'\nsorted(SQL.glob('*.sql'))", "sql/01.sql", SCHEMA),
        ("for name in os.listdir('seeds'): pass", "seeds/users", SCHEMA),
        ("for n in ('a', 'b'): open('{}.sql'.format(n))", "a.sql", SCHEMA),
        ("call_command('loaddata', 'users')", "polls/fixtures/users.json", ROWS),
        ("call_command('loaddata', *names)", "polls/fixtures/users.json", ROWS),
        ("ZipFile('seed.zip')", "seed.zip", zipped({"seed.sql": SCHEMA})),
        ("import store", "seed.sql", SCHEMA),
        ("json.load(open('config.json'))", "atlas.db", DATABASE),
        ("", "pages/map.db", DATABASE),
        ("open('settings.ini')", "atlas.db", DATABASE),
        ("send_file('words.db', download_name='words.db')", "words.db", DATABASE),
        ("url_for('static', filename='words.db')", "static/words.db", DATABASE),
        ("name = 'a'\ndef f(name): send_from_directory(HERE / 'dl', name)", "dl/1.db", DATABASE),
        ("flask.send_from_directory(directory='dl', path=name)", "dl/1.db", DATABASE),
        ("redirect('/dl/week%202.db')", "pages/dl/week 2.db", DATABASE),
        ("PAGE = '<a href=/static/a.db>Get it</a>'", "static/a.db", DATABASE),
        ("open('words.zst', 'rb')", "words.zst", ACCIDENTS["zstd"]),
    ],
)
def test_what_an_app_reads_is_sent_and_a_dump_elsewhere_is_not(
    tmp_path: Path, code: str, name: str, content: str | bytes
) -> None:
    others = {
        "store.py": "SEED = 'seed.sql'",
        "config.json": '{"database": "atlas.db"}',
        "settings.ini": "[app]\ndatabase = atlas.db\n",
        "pages/main.js": "fetch('./map.db')",
    }
    write_app(tmp_path, {"app.py": code, name: content, "old/all.dump": DUMP, **others})
    assert list_members(make_bundle(tmp_path)) == {name, *others}


@pytest.mark.parametrize(
    "files",
    [
        {"app.py": '"""dump.sql"""\n# dump.sql'},
        {"app.py": "if __name__ == '__main__':\n  run('dump.sql')"},
        {"app.py": "OUT = HERE / 'dump.sql'\nopen(OUT, 'w')"},
        {"app.py": "(HERE / 'sql').glob('*.sql'); open('sql/' + name); f'd{n}'; HERE / name"},
        {"backup.py": "run('dump.sql')", "scripts/load.py": "open('dump.sql')"},
        {"app.py": "send_file(buffer, download_name='dump.sql')"},
        {"app.py": "FileResponse(path, filename=f'{day}.sql')"},
        {"pages/a.html": '<a href="/export" download="dump.sql"><a download=dump.sql>'},
        {"pages/a.html": '<p class="a">Run sqlite3 x .dump > dump.sql</p><p class="b">'},
        {"pages/a.js": 'a.download = "dump.sql"; a.setAttribute("download", `${day}.sql`)'},
        {"pages/a.js": 'f("a"); return dump.sql; pick("*.sql"); fetch(`/rows/${id}`)'},
        {"app.py": "@server.on('old')\ndef f(a): return {'old': a['old'] or a.get('old')}"},
        {"app.py": "@app.route('/old/<name>')\ndef f(name): return redirect(f'/old/{name}')"},
        {"app.py": "send({'type': 'old'}), mode == 'old', f'{count}d', name.endswith('.sql')"},
        {"README.md": "dump.sql", "compose.yml": "- ./dump.sql:/init"},
    ],
)
@pytest.mark.parametrize("name", ["dump.sql", "old/dump.sql"])
def test_a_mere_mention_does_not_send_a_dump(tmp_path: Path, files: Files, name: str) -> None:
    write_app(tmp_path, {name: DUMP, **files})
    assert name not in list_members(make_bundle(tmp_path))


@pytest.mark.parametrize(
    "markup, name",
    [
        ('<a href="dl/week%202.zip">', "dl/week 2.zip"),
        ('<a href="dl/week 2.zip" download="week 2.zip">', "dl/week 2.zip"),
        ("<a href='/dl/%C3%9Cbung%201.db?v=2#top'>", "dl/Übung 1.db"),
        ("<a href=dl/&Uuml;bung.db download>", "dl/U\u0308bung.db"),
        ('<a href="dl/Ada\'s (1).db">', "dl/Ada's (1).db"),
        ("<a href=\"{% static 'dl/a.db' %}\">", "dl/a.db"),
        ('<a href="dl/w{{ n }}.db">', "dl/w1.db"),
        ("fetch(`dl/w${n}.db`)", "dl/w1.db"),
        ("fetch('/dl/w' + (n + 1) + '.db')", "dl/w1.db"),
        ('fetch("dl/" + name)', "dl/w1.db"),
    ],
)
def test_an_app_with_a_database_serves_only_linked_ones(
    tmp_path: Path, markup: str, name: str
) -> None:
    files = {"pages/index.html": markup, f"pages/{name}": DATABASE, "pages/all.db": DATABASE}
    bundle = make_bundle(write_app(tmp_path, {**files, "dl/w2.db": DATABASE, "app.py": WITH_DISK}))
    assert list_members(bundle) == {f"pages/{name}", "dl/w2.db.ftweb-outline"}
    assert name in bundle.pages


@pytest.mark.parametrize(
    "files, noted",
    [
        ({"app.py": "open('a.sql')", "a.sql": DUMP}, ["a.sql"]),
        ({"app.py": "open('a.sql')", "a.sql": f"-- MySQL dump\n{SCHEMA}"}, ["a.sql"]),
        ({"app.py": "open('a.sql')", "a.sql": SCHEMA * 1000}, ["a.sql"]),
        ({"app.py": "open(f'{name}.sql')", "a.sql": SCHEMA}, ["a.sql"]),
        ({"app.py": "connect('a.db')", "a.db": DATABASE}, ["a.db"]),
        ({"pages/a.js": "saveAs(blob, 'a.sql')", "pages/a.sql": SCHEMA}, ["pages/a.sql"]),
        ({"app.py": f"LINK = '{LINK}'"}, ["app.py"]),
        ({"ask.py": f"connect(presenter_token='{TOKEN}')"}, ["ask.py"]),
        ({"pages/index.html": f"<a href='{LINK}'>"}, ["pages/index.html"]),
        ({"app.py": "open('a.sql')", "a.sql": f"-- Seeds\n{SCHEMA}"}, []),
        ({"app.py": "open('a.sql')", "a.sql": DUMP, "part-of-app.txt": "a.sql"}, []),
    ],
)
def test_data_that_is_sent_gets_a_note(tmp_path: Path, files: Files, noted: list[str]) -> None:
    bundle = make_bundle(write_app(tmp_path, files))
    notes = describe_data_files(bundle)
    assert set(files) <= set(bundle.selection.sent)
    assert [note.split()[0] for note in notes] == noted
    assert all("phones get it" in note for note in notes)


def test_notes_begin_with_what_is_sent_and_with_missing_pages(tmp_path: Path) -> None:
    sent = [f"words/{number:02}.db" for number in range(25)]
    files = dict.fromkeys([*sent, *(f"a{n}" for n in range(30))], DATABASE)
    files["pages/week.csv"] = encoded(ACCIDENTS["results of 0.1"])
    write_app(tmp_path, {"app.py": "glob('words/*')", "pages/term": BACKUP, **files})
    notes = describe_data_files(make_bundle(tmp_path))
    assert [note.split()[0] for note in notes[:27]] == [*sent, "pages/week.csv", "pages/term"]
    assert notes[-1].startswith("And 12 more")


def test_a_copy_with_the_same_name_is_not_what_the_app_reads(tmp_path: Path) -> None:
    code = "connect(HERE / 'words.db'); open('sql/seed.sql'); request['rows']"
    meant = {"words.db": DATABASE, "sql/seed.sql": SCHEMA, "pages/map.db": DATABASE}
    copies = dict.fromkeys(["old/words.db", "seed.sql", "old/map.db", "rows"], DATABASE)
    write_app(tmp_path, {"app.py": code, "pages/index.html": "<a href=map.db>", **meant, **copies})
    assert list_members(make_bundle(tmp_path)) == set(meant)


QUIZ = "# Europe\n\n## Capital?\n- [x] Paris\n- Rome\n"
STARTER = zipped({"main.py": "", "shop.db": DATABASE})
CONSTANT = "class Words:\n    HOME = Path(__file__).parent / 'words'\nopen(Words.HOME / name)"
SERVING = "Mount('/get', StaticFiles(directory=Path(__file__).parent / 'handouts'))"
RESOURCES = "import importlib.resources, atlas\nimportlib.resources.files(atlas).joinpath(name)"
INDEX = {"pages/index.html": "<script>fetch('index.json')</script>", "pages/index.json": "[]"}


@pytest.mark.parametrize(
    "files, name, content",
    [
        ({"app.py": CONSTANT}, "words/en.db", DATABASE),
        (
            {"app.py": "import settings\nsettings.QUIZZES", "settings.py": "QUIZZES = 'quizzes'"},
            "quizzes/Europe.md",
            QUIZ,
        ),
        ({"app.py": RESOURCES, "atlas/__init__.py": ""}, "atlas/world.db", DATABASE),
        ({"app.py": SERVING}, "handouts/shop.db", DATABASE),
        ({"app.py": SERVING}, "handouts/week 1/starter.zip", STARTER),
        ({"app.py": SERVING}, "handouts/cards.csv", "Name,Points\nAce,11\n"),
        (INDEX, "pages/week/shop.db", DATABASE),
        (INDEX, "pages/exercise.sql", DUMP),
        (INDEX, "pages/Europe.md", QUIZ),
        ({**INDEX, "app.py": WITH_DISK, "pages/index.json": '["a.db"]'}, "pages/a.db", DATABASE),
        ({"app.py": f"{WITH_DISK}state = {{'files': ['a.db']}}"}, "pages/dl/a.db", DATABASE),
        ({"app.py": "read(os.environ.get('WORDS', 'words'))"}, "words/en", DATABASE),
        ({"app.py": "def read(folder='words'): pass"}, "words/en", DATABASE),
        ({"app.py": "os.listdir(HERE + '/words')"}, "words/en", DATABASE),
        ({"app.py": "[n for n in os.listdir() if n.endswith('.db')]"}, "en.db", DATABASE),
        ({"app.py": "open('a.toml')", "a.toml": "folder = 'words'"}, "words/en", DATABASE),
        ({"app.py": "import a.b", "a/b.py": "HERE / 'words'"}, "a/words/en", DATABASE),
        ({"app.py": "StaticFiles(directory='dumps')"}, "dumps/shop.sql", DUMP),
        ({"app.py": "os.listdir('part' + str(n))"}, "part1/a.sql", DUMP),
        ({"app.py": "open(f'unit{n}/{n}.sql')"}, "unit1/a.sql", DUMP),
        ({"app.py": "[one.iterdir() for one in HERE.glob('unit*')]"}, "unit2/a", DUMP),
        ({"app.py": "open('sets' + os.sep + name)"}, "sets/a", DUMP),
        ({"app.py": "HERE.glob('*/*.sql')", "b.sql": ""}, "x/a.sql", DUMP),
        ({"app.py": "HERE.rglob('*.sql')", "b.sql": ""}, "x/y/a.sql", DUMP),
        ({"app.py": "glob('**/*.sql', recursive=True)", "b.sql": ""}, "x/a.sql", DUMP),
        ({"app.py": "os.walk(HERE), name.endswith('.sql')", "b.sql": ""}, "x/a.sql", DUMP),
        ({"app.py": "HERE.glob('chap[0-9].db')"}, "chap1.db", DATABASE),
        ({"app.py": "HERE.glob('chap?.db')"}, "chap1.db", DATABASE),
        ({"app.py": "(HERE / 'a').with_suffix('.db'), 'x'", "x/b.db": ""}, "a.db", DATABASE),
        ({"app.py": "open('index.csv')", "index.csv": "old;a.db"}, "a.db", DATABASE),
        ({"app.py": "open('quiz.md')", "quiz.md": "The old [shop](a.zip)"}, "a.zip", STARTER),
        ({"app.py": "Flask(__name__)"}, "static/en.db", DATABASE),
    ],
)
def test_an_app_without_a_list_gets_the_folders_that_it_reads_or_serves(
    tmp_path: Path, files: Files, name: str, content: str | bytes
) -> None:
    dumps = dict.fromkeys(["all.dump", "old/all.dump"], DUMP)
    bundle = make_bundle(write_app(tmp_path, {**files, name: content, **dumps}))
    assert list_members(bundle) == {name, *files} - {"app.py", "pages/index.html"}
    named = {
        note.partition(" looks like ")[0].partition(" is ")[0]
        for note in describe_data_files(bundle)
    }
    assert named == {*dumps, *[name] * (not name.endswith(".csv"))}


def test_a_web_apps_packages_and_backups_are_no_folders_that_it_reads() -> None:
    settings = "INSTALLED_APPS = ['polls']\nBACKUPS = BASE / 'backups'\nSEEDS = BASE / 'seeds'"
    files = {
        WEB_APP_FILE: '{"target": "site_:app"}',
        "site_.py": settings,
        "polls/__init__.py": "",
        **dict.fromkeys(["polls/a", "polls/fixtures/a", "backups/a", "pages/a", "seeds/a"], ROWS),
    }
    selection = select_files(files, lambda name: io.BytesIO(encoded(files[name])))
    assert [one.name for one in selection.admitted] == ["seeds/a"]


@pytest.mark.parametrize("name", ["prod.env", "config/prod.env.bak", "pages/prod.env"])
def test_environment_files_stay_unless_the_app_names_them(tmp_path: Path, name: str) -> None:
    files = {"app.py": "HERE / 'config'", name: "SECRET_KEY=a\n", "pages/app.env.js": ""}
    assert list_members(make_bundle(write_app(tmp_path, files))) == {"pages/app.env.js"}
    assert name in list_members(make_bundle(write_app(tmp_path, {"app.py": f"load({name!r})"})))


def test_a_complete_list_sends_nothing_else_and_guesses_nothing(tmp_path: Path) -> None:
    sent = {
        "part-of-app.txt": "only:\n*.py\npages/*\nunbuilt/*\nwords\npages/map.db\nlast.csv",
        "rules/cards.py": "",
        "pages/lib/main.js": "fetch('all.db')",
        "pages/map.db": DATABASE,
        "words/en.db": DATABASE,
        "words/en.txt": "one",
        "last.csv": ACCIDENTS["results of 0.1"],
    }
    staying = {
        "class list.txt": "Ada",
        "README.md": "",
        "seed.sql": SCHEMA,
        "pages/all.db": DATABASE,
        "words/marks.csv": ACCIDENTS["results of 0.1"],
    }
    bundle = make_bundle(write_app(tmp_path, {"app.py": "open('seed.sql')", **sent, **staying}))
    assert list_members(bundle) == set(sent)
    notes = describe_data_files(bundle)
    assert [note.split()[0] for note in notes[:-1]] == [
        "pages/all.db",
        "seed.sql",
        "words/marks.csv",
    ]
    assert notes[-1] == "Phones do not get what part-of-app.txt does not list: class list.txt."


def test_a_listed_name_fits_however_its_accents_are_stored(tmp_path: Path) -> None:
    files = {"U\u0308bung.db": DATABASE, "U\u0308bung/a": "", "U\u0308bung.txt": ""}
    listing = {"part-of-app.txt": "only:\npages/*\nÜbung.db\nÜbung\nÜ*.txt"}
    assert list_members(make_bundle(write_app(tmp_path, files | listing))) == {*files, *listing}


def test_an_exported_lesson_in_a_listed_folder_gets_a_note(tmp_path: Path) -> None:
    files = {"part-of-app.txt": "quiz", "quiz/a": "// ftweb title: A", "quiz/b": DATABASE}
    (note,) = describe_data_files(make_bundle(write_app(tmp_path, files)))
    assert note.startswith("quiz/a is an export of a lesson, and phones get it")


def test_an_export_under_the_name_of_the_apps_database_stays(tmp_path: Path) -> None:
    write_app(tmp_path, {"app.py": f"{WITH_DISK}connect('own.db')", "pages/own.db": DATABASE})
    note_declared_data(tmp_path, databases=["own.db"], folders=[])
    assert not list_members(make_bundle(tmp_path))


def test_a_list_sends_data_but_never_the_keys(tmp_path: Path) -> None:
    files = {"seed/a": DUMP, "seed/b": DATABASE, "seed/term": BACKUP, "seed2": DUMP}
    listing = "# Seeds\r\n.\\seed\\\r\n".encode("utf-16")
    code = f"{WITH_DISK}open('seed/term')"
    write_app(tmp_path, {"app.py": code, "part-of-app.txt": listing, **files})
    assert list_members(make_bundle(tmp_path)) == {"part-of-app.txt", "seed/a", "seed/b"}
    write_app(tmp_path, {"part-of-app.txt": "sede"})
    with pytest.raises(AppLoadError, match="names 'sede'"):
        make_bundle(tmp_path)


def test_an_app_with_a_database_sends_no_rows_of_a_copy(tmp_path: Path) -> None:
    copies = {"own.db": DATABASE, "own.db-shm": "a", "own.bak": DATABASE, "pages/a": DATABASE}
    bundle = make_bundle(write_app(tmp_path, {"app.py": WITH_DISK, **copies}))
    assert list_members(bundle) == {"own.db.ftweb-outline", "own.bak.ftweb-outline"}
    assert b"ada" not in bundle.data


def test_an_export_in_pages_does_not_pass_for_the_apps_database(tmp_path: Path) -> None:
    code = f"{WITH_DISK}connect(HERE / 'pages' / 'map.db'); redirect(f'/old/{{name}}')"
    files = {"pages/own.db": DATABASE, "pages/map.db": DATABASE, "old/dump": DUMP}
    bundle = make_bundle(write_app(tmp_path, {"app.py": code, **files}))
    assert list_members(bundle) == {"pages/map.db"}


def test_a_bundle_of_an_earlier_release_loses_its_data(tmp_path: Path) -> None:
    own = {"app.py": "open('schema.sql')", "pages/index.html": "<p>", "schema.sql": SCHEMA}
    data = {"pages/term.zip": BACKUP, "dump": DUMP} | {f"saved/{n}": DATA[n] for n in DATA}
    old = zipped(dict(sorted((own | data).items())), zipfile.ZIP_STORED)
    read = read_bundle(old, sha256=hashlib.sha256(old).hexdigest())
    assert read == make_bundle(write_app(tmp_path, own))
    assert {one.name for one in read.selection.withheld} == {"pages/term.zip", "dump", "saved/"}


@pytest.mark.parametrize(
    "sign",
    [
        {"pages/__init__.py": ""},
        {"app.py": "from pages import views"},
        {"app.py": "import site_.urls", "site_/urls.py": "include('pages.urls')"},
    ],
)
def test_a_package_called_pages_goes_to_tabs_but_is_not_served(tmp_path: Path, sign: Files) -> None:
    source = ["views.py", "views.py~", "migrations/0001.py", "templates/pages/a.html", "base.html"]
    files = {f"pages/{name}": "x = '{% block %}'" for name in source}
    bundle = make_bundle(write_app(tmp_path, {**files, **sign, "pages/style.css": ""}))
    assert set(bundle.pages) == {"index.html", "style.css"}
    assert list_members(bundle) >= set(files)
    assert "pages/views.py" in server_part(bundle), "ftweb dev must reload it as code"


def test_a_script_among_the_pages_is_still_served(tmp_path: Path) -> None:
    files = {"pages/exercise.py": "", "pages/lib/__init__.py": "", "pages/lib/secret.py": ""}
    assert set(make_bundle(write_app(tmp_path, files)).pages) == {"index.html", "exercise.py"}
