"""An app that has declared nothing confirms no write that a restart would lose. Real processes."""

import os

import pytest

import ftweb as library
from tests.cli.test_native import Site
from tests.cli.test_strangers import club, get, new_project, project
from tests.web_projects import append

__all__ = ["club", "new_project", "project"]

NOTES = """
import json, os, sqlite3, tempfile
from urllib.parse import unquote
from contextlib import closing
from pathlib import Path

def add(text):
    with closing(sqlite3.connect("notes.db")) as db, db:
        db.execute("CREATE TABLE IF NOT EXISTS notes (text)")
        db.execute("INSERT INTO notes VALUES (?)", (text,))
        return db.execute("SELECT count(*) FROM notes").fetchone()[0]

def add_raw(text):
    with closing(sqlite3.Connection("raw.db")) as db:
        db.execute("CREATE TABLE IF NOT EXISTS notes (text)")

def upload(name):
    (path := Path(__file__).parent / name).parent.mkdir(exist_ok=True)
    path.write_text("x")

def scratch(text):
    with tempfile.TemporaryDirectory() as folder:
        return Path(folder, "a").write_text(text)

def exists(name):
    return os.path.exists(name)

def wsgi(environ, start_response):
    function = globals()[environ["PATH_INFO"][1:]]
    try:
        status, body = "200 OK", function(unquote(environ["QUERY_STRING"]))
    except (OSError, sqlite3.Error) as error:
        status, body = "500 Failed", str(error)
    start_response(status, [])
    return [json.dumps(body).encode()]
"""

WRITES = [
    ("add", "first", "database", "notes.db"),
    ("add_raw", "", "database", "raw.db"),
    ("upload", "uploads/a.txt", "folder", "uploads"),
    ("upload", "../media/a.txt", "folder", "media"),
]
"""A function, its argument, and what has to be declared."""

OWN_APP = """
import logging, ftweb, notes

server = ftweb.init_server("notes", state={"calls": 0}, audit=True)
opened = open("opened.txt", "a")
log = logging.Logger("app")
log.addHandler(logging.FileHandler("app.log"))
notes.by_handle = lambda text: print(text, file=opened, flush=True)

@server.on("call")
def call(name: str, text: str):
    with server.change() as state:
        state["calls"] += 1
        log.error("Called.")
        return [state["calls"], getattr(notes, name)(text)]

server.mount(notes.wsgi)
"""


def test_a_web_app_is_told_the_option_and_then_keeps_its_rows(ftweb):
    (ftweb.home / "notes.py").write_text(NOTES)
    site = Site(ftweb, "run", "notes:wsgi")
    for function, argument, kind, name in WRITES * 2:
        answer = site.request(function, argument)
        assert (answer.status_code, f"--{kind} {name}" in answer.text) == (500, True), answer.text
    assert site("scratch", "abc") == 3
    ftweb.stop(site.process)
    for count in (1, 2):
        site = Site(ftweb, "run", "notes:wsgi", "--database", "notes.db")
        assert site("add", "kept") == count
        ftweb.stop(site.process)


@pytest.fixture
def own_site(ftweb, make_app):
    app = make_app(OWN_APP)
    (app / "notes.py").write_text(NOTES)
    return Site(ftweb, "run", app, "--no-browser")


def test_a_route_of_an_app_for_ftweb_is_told_the_line(own_site):
    for function, argument, kind, name in WRITES * 2:
        answer = own_site.request(function, argument)
        assert answer.status_code == 500, function
        assert f'server.{kind}("{name}")' in answer.text
    assert not any(own_site("exists", name) for name in ("notes.db", "uploads/a.txt"))
    assert own_site("scratch", "abc") == 3


async def test_so_is_a_handler_and_its_host_is_believed(ftweb, own_site):
    host = own_site.health()["host"]
    async with library.connect(own_site.info["join_url"]) as client:
        for function, argument, kind, name in (*WRITES, ("by_handle", "x", "folder", "files")):
            with pytest.raises(library.RequestError) as raised:
                await client.send({"type": "call", "name": function, "text": argument})
            assert raised.value.code == "not_replicated"
            assert f'server.{kind}("{name}")' in str(raised.value)
        assert await client.send({"type": "call", "name": "scratch", "text": "abc"}) == [1, 3]
    assert own_site.health()["host"] == host
    ftweb.stop(own_site.process)


UPLOAD = """
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage

def upload(request):
    try:
        return HttpResponse(default_storage.save("2026/a.txt", ContentFile(b"x")))
    except OSError as error:
        return HttpResponse(str(error), status=500)

urlpatterns.append(path("upload", upload))
"""


@pytest.mark.parametrize("is_absolute", [False, True])
def test_an_upload_outside_a_django_project_fails(ftweb, club, tmp_path_factory, is_absolute):
    elsewhere = tmp_path_factory.mktemp("elsewhere") / "media"
    root = repr(str(elsewhere)) if is_absolute else 'BASE_DIR.parent / "media"'
    append(club, {"club/settings.py": f"\nMEDIA_ROOT = {root}\n", "club/urls.py": UPLOAD})
    status, text = get(Site(ftweb, "run", club).info["port"], "/upload")
    assert (status, "MEDIA_ROOT" in text, text.endswith("--folder media")) == (500, True, True)


ELSEWHERE = "/srv/no-such-folder"

ON_THE_MACHINE = """
import logging

def write(path):
    return Path(path).write_text("x")

def move(path):
    with tempfile.NamedTemporaryFile(delete=False) as file:
        os.rename(file.name, path)

def connect(path):
    sqlite3.connect(path, uri=True).close()

def log(path):
    logging.FileHandler(path).close()

def sql(text):
    with closing(sqlite3.connect("notes.db")) as db:
        statement, _, parameter = text.partition("|")
        db.execute(statement, [parameter] if parameter else [])

def keep_temporary(folder):
    tempfile.NamedTemporaryFile(dir=folder, delete=False).close()
"""


@pytest.mark.parametrize("kept", [(), ("--database", "notes.db")])
def test_a_native_host_saves_nothing_on_the_rest_of_its_disk(ftweb, kept):
    (ftweb.home / "notes.py").write_text(NOTES + ON_THE_MACHINE)
    setting = f"FTWEB_LOCAL_FOLDERS={ELSEWHERE}"

    def is_refused(function, path=f"{ELSEWHERE}/a"):
        """The folder is missing, so an attempt that is let through fails in another way."""
        answer = site.request(function, path)
        assert answer.status_code == 500
        return answer.json().endswith(f"--env {setting}")

    site = Site(ftweb, "run", "notes:wsgi", *kept)
    assert all(map(is_refused, ("write", "move", "connect")))
    for path in (f"{ELSEWHERE}/tmp/a", f"{ELSEWHERE}/Temp/a", "/run/media/no-such-disk/a"):
        assert "backups would not have" in site.request("write", path).text, path
    assert not is_refused("log")
    assert not is_refused("connect", f"file:{ELSEWHERE}/a?mode=ro")
    assert not is_refused("write", f"{ELSEWHERE}/.cache/a")
    assert (site("write", os.devnull), site("scratch", "abc")) == (1, 3)
    ftweb.stop(site.process)
    site = Site(ftweb, "run", "notes:wsgi", "--env", setting)
    assert not any(map(is_refused, ("write", "move", "connect")))


def test_nor_does_its_sql_or_a_temporary_file_beside_the_app(ftweb):
    (ftweb.home / "notes.py").write_text(NOTES + ON_THE_MACHINE)
    site = Site(ftweb, "run", "notes:wsgi", "--database", "notes.db", "--folder", "uploads")
    for function, text in (
        ("sql", f"ATTACH '{ELSEWHERE}/it''s' AS a"),
        ("sql", f"attach database ? as a|{ELSEWHERE}/a"),
        ("sql", f"VACUUM main INTO ?|{ELSEWHERE}/a"),
        ("sql", "VACUUM INTO '../a'"),
        ("keep_temporary", ".."),
    ):
        assert "other hosts and backups would not have" in site.request(function, text).text
    for text in ("VACUUM INTO 'uploads/a'", "ATTACH ':memory:' AS a", "ATTACH '' AS a"):
        assert site("sql", text) is None


@pytest.mark.parametrize("mode", ["--native", "--no-native"])
def test_the_import_may_not_open_a_database_outside_its_copy_of_the_project(ftweb, mode):
    """That is so for the original's own, which a setting may name by its full path."""
    original = ftweb.home / "notes.db"
    (ftweb.home / "notes.py").write_text(f"{NOTES}\ndb = sqlite3.connect({str(original)!r})")
    command = ("check", "notes:wsgi", "--database", "notes.db", mode)
    refused = ftweb(*command, PYTHONWARNINGS="")
    assert (refused.returncode, original.exists()) == (1, False)
    assert f"{original}, which other hosts and backups would not have" in refused.stderr
    setting = ("--env", f"FTWEB_LOCAL_FOLDERS={ftweb.home}")
    assert "use the relative path notes.db" in ftweb(*command, *setting).stderr
    allowed = ftweb("check", "notes:wsgi", mode, *setting, PYTHONWARNINGS="")
    assert allowed.returncode == 0, allowed.stderr


def test_the_full_path_of_declared_data_is_refused_in_a_setting_or_an_argument(ftweb):
    (ftweb.home / "notes.py").write_text(NOTES)
    ftweb.environment["PYTHONWARNINGS"] = ""
    kept = ("notes:wsgi", "--database", "notes.db", "--folder", "uploads")
    for value, name in (("{}/uploads/", "uploads"), ("sqlite:///{}/notes.db?x", "notes.db")):
        refused = ftweb("check", *kept, "--env", f"PLACE={value.format(ftweb.home)}").stderr
        assert ("The variable PLACE" in refused, f"Write it as {name}." in refused) == (True, True)
    assert ftweb("check", *kept, "--env", f"PLACE={ftweb.home}/uploads.txt").returncode == 0
    edit = ("database", "run", "--app", *kept, "-m", "sqlite3")
    assert "Write it as notes.db." in ftweb(*edit, ftweb.home / "notes.db", "VACUUM").stderr
    assert ftweb(*edit, "notes.db", "VACUUM").returncode == 0
