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
        empty = {one.filename for one in archive.infolist() if not one.file_size}
        stand_ins = {name for name in empty if name.endswith(".ftweb-unlisted")}
        return set(archive.namelist()) - stand_ins - {"app.py", "pages/index.html"}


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
"""These stay even in a folder that the app lists."""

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
        *((what, name) for what in ACCIDENTS for name in ("notes", "pages/logo.png")),
        *((what, "lists/a") for what in SECRETS),
    ],
)
def test_data_stays_whatever_it_is_called(tmp_path: Path, what: str, name: str) -> None:
    own = {"part-of-app.txt": "only:\n*\nlists", "lists/b": "one"}
    before = make_bundle(write_app(tmp_path, own))
    after = make_bundle(write_app(tmp_path, {name: ACCIDENTS[what]}))
    assert after == before
    assert [one.name for one in after.selection.withheld] == [name]
    write_app(tmp_path, {"part-of-app.txt": "lists"})
    assert list_members(make_bundle(tmp_path)) == set(own)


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
    own = {"part-of-app.txt": f"{folder}words.txt", f"{folder}words.txt": "one"}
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
def test_a_pattern_sends_other_files_whatever_they_are_called(
    tmp_path: Path, content: str | bytes
) -> None:
    files = dict.fromkeys(["backup.zip", "dump.sql", "identity.json", "files/a", "start"], content)
    files["part-of-app.txt"] = "*"
    assert list_members(make_bundle(write_app(tmp_path, files))) == set(files)


USUAL = [
    "store/models.py",
    "schema.sql",
    "index.html",
    "migrations/alembic.ini",
    "locale/de/LC_MESSAGES/django.mo",
    "blog/templates/blog/post.html",
    "templates/mail/reset.txt",
    "views/page.j2",
    "pages/lib/main.js",
    "pages/Logo.PNG",
    "pages/robots.txt",
    "blog/static/site.css",
    "static/site.css.gz",
    "assets/font.woff2",
]

CLASS_LISTS = [
    f"{folder}{name}"
    for folder in ("", "old/", "pages/", "static/", "blog/static/", "assets/")
    for name in ("9a.csv", "9a.txt", "9a.xlsx", "9a.json", "9a.pdf", "9a.md", "9a.zip", "9a")
] + ["9a.html", "photos/ada.jpg", "templates/9a.csv"]


@pytest.mark.parametrize("is_site", [False, True], ids=["app.py", "site"])
def test_an_app_without_a_list_sends_only_code_templates_and_pages(
    tmp_path: Path, is_site: bool
) -> None:
    files = dict.fromkeys(USUAL, "x") | dict.fromkeys(CLASS_LISTS, "Ada Alder")
    files |= dict.fromkeys(["pages/all.sql", "static/all.sql", "all.sql"], DUMP)
    files["app.py"] = f"open({CLASS_LISTS!r}); glob('*.sql'); os.listdir('old')"
    site = {".ftweb/web-app.json": '{"name": "a", "target": "app:app"}'} if is_site else {}
    bundle = make_bundle(write_app(tmp_path, files | site))
    assert list_members(bundle) - {WEB_APP_FILE} == set(USUAL)
    assert b"Ada Alder" not in bundle.data
    assert b"'ada'" not in bundle.data
    assert set(bundle.pages) <= {"index.html", "lib/main.js", "Logo.PNG", "robots.txt"}


@pytest.mark.parametrize(
    "lines, is_sent",
    [
        ("pages/*\nstatic/*", False),
        ("*", False),
        ("*.csv", True),
        ("pages\nstatic", True),
        ("pages/9a.csv\nstatic/9a.csv", True),
    ],
)
def test_a_table_is_served_only_by_its_type_its_folder_or_its_name(
    tmp_path: Path, lines: str, is_sent: bool
) -> None:
    tables = dict.fromkeys(["pages/9a.csv", "static/9a.csv"], "Ada Alder")
    listing = {"part-of-app.txt": f"only:\npages/index.html\n{lines}"}
    bundle = make_bundle(write_app(tmp_path, tables | listing))
    assert list_members(bundle) == {*listing, *(tables if is_sent else ())}
    assert ("9a.csv" in bundle.pages) == is_sent


def test_the_offered_lines_send_every_unlisted_file_and_no_data(tmp_path: Path) -> None:
    files = dict.fromkeys(["words.txt", "quiz/a.md", "quiz/b.md", "pages/a.json"], "x")
    others = {"README.md": "x", "Dockerfile": "x", "quiz/dump.md": DUMP}
    bundle = make_bundle(write_app(tmp_path, files | others))
    lines = ["pages/a.json", "quiz/*.md", "words.txt"]
    assert f": {', '.join(lines)}. Add each" in describe_data_files(bundle)[-1]
    write_app(tmp_path, {"part-of-app.txt": "\n".join(lines)})
    assert list_members(make_bundle(tmp_path)) == {*files, "part-of-app.txt"}


def test_code_with_the_presenter_token_is_sent_only_by_its_name(tmp_path: Path) -> None:
    files = {"ask.py": f"connect(presenter_token='{TOKEN}')", "pages/index.html": LINK}
    assert TOKEN.encode() not in make_bundle(write_app(tmp_path, files)).data
    with pytest.raises(AppLoadError, match=r"presenter token.*add this line.*: app\.py"):
        make_bundle(write_app(tmp_path, {"app.py": f"LINK = '{LINK}'"}))
    (tmp_path / "part-of-app.txt").write_text("app.py\nask.py")
    assert list_members(make_bundle(tmp_path)) == {"ask.py", "part-of-app.txt"}


def test_notes_begin_with_missing_pages(tmp_path: Path) -> None:
    files = dict.fromkeys((f"a{n}" for n in range(30)), DATABASE)
    files["pages/week.csv"] = encoded(ACCIDENTS["results of 0.1"])
    notes = describe_data_files(make_bundle(write_app(tmp_path, {"pages/term": BACKUP, **files})))
    assert [note.split()[0] for note in notes[:2]] == ["pages/week.csv", "pages/term"]
    assert notes[-1].startswith("And 12 more")


def test_saving_results_in_the_folder_does_not_change_an_app_without_a_list(tmp_path: Path) -> None:
    before = make_bundle(write_app(tmp_path, {}))
    files = {"marks.csv": ACCIDENTS["results of 0.1"], "term.zip": BACKUP}
    assert make_bundle(write_app(tmp_path, files)) == before


@pytest.mark.parametrize("name", ["prod.env", "config/prod.env.bak", "pages/prod.env"])
def test_environment_files_stay_unless_the_list_names_them(tmp_path: Path, name: str) -> None:
    files = {"part-of-app.txt": "*\nconfig\npages", "config/a": "", "pages/app.env.js": ""}
    assert list_members(make_bundle(write_app(tmp_path, {name: "KEY=a", **files}))) == set(files)
    assert name in list_members(make_bundle(write_app(tmp_path, {"part-of-app.txt": name})))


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
    assert notes[-1].startswith("These files stay on this laptop: class list.txt. Add each")
    assert b"class list" not in bundle.data


def test_a_listed_name_fits_however_its_accents_are_stored(tmp_path: Path) -> None:
    files = {"U\u0308bung.db": DATABASE, "U\u0308bung/a": "", "U\u0308bung.txt": ""}
    listing = {"part-of-app.txt": "only:\npages/*\nÜbung.db\nÜbung\nÜ*.txt"}
    assert list_members(make_bundle(write_app(tmp_path, files | listing))) == {*files, *listing}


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


def test_a_bundle_of_an_earlier_release_loses_its_data(tmp_path: Path) -> None:
    own = {"app.py": "", "pages/index.html": "<p>", "9a.csv": "Ada", "dump": DUMP}
    data = {"pages/term.zip": BACKUP} | {f"saved/{n}": DATA[n] for n in DATA}
    old = zipped(dict(sorted((own | data).items())), zipfile.ZIP_STORED)
    read = read_bundle(old, sha256=hashlib.sha256(old).hexdigest())
    assert read == make_bundle(write_app(tmp_path, own))
    assert not list_members(read)
    assert {one.name for one in read.selection.withheld} == {"pages/term.zip", "dump", "saved/"}


@pytest.mark.parametrize("sign", [{"pages/__init__.py": ""}, {}])
def test_a_package_called_pages_goes_to_tabs_but_is_not_served(tmp_path: Path, sign: Files) -> None:
    source = ["views.py", "migrations/0001.py", "templates/pages/a.html", "base.html"]
    files = {f"pages/{name}": "x = '{% block %}'" for name in source}
    others = {"pages/style.css": "", "pages/views.py~": "x", "part-of-app.txt": "pages"}
    bundle = make_bundle(write_app(tmp_path, {**files, **sign, **others}))
    assert set(bundle.pages) == {"index.html", "style.css"}
    assert list_members(bundle) >= set(files)
    assert "pages/views.py" in server_part(bundle), "ftweb dev must reload it as code"


def test_a_script_among_the_pages_is_served_if_the_list_names_it(tmp_path: Path) -> None:
    files = dict.fromkeys(["pages/exercise.py", "pages/solution.py", "pages/lib/__init__.py"], "")
    bundle = make_bundle(write_app(tmp_path, {**files, "part-of-app.txt": "pages/exercise.py"}))
    assert set(bundle.pages) == {"index.html", "exercise.py"}
