"""Which values of ``Authorization`` outlive an import or a restore."""

import asyncio
import dataclasses
import hashlib
import json
import sqlite3
import uuid
from contextlib import asynccontextmanager, closing

import httpx
import pytest

from ftweb.app import load_app
from ftweb.app.web_app import SAVED_WEB_APP
from ftweb.bridge.base.bundle import make_bundle
from ftweb.bridge.http.fixed_keys import is_in_code
from ftweb.cli.data.backup import DataOptions, back_up, restore_backup
from ftweb.cli.data.database import export_database, import_database
from tests.bridge.conftest import PATIENCE, Bridge

SERVES_HTTP = True

APP = """
import sqlite3, ftweb

db = sqlite3.connect("site.db", autocommit=True)
KEYS = {"s3cret", "sk.2027-a", "%s"}

def app(environ, start_response):
    token = environ.get("HTTP_AUTHORIZATION", "")
    if token:
        db.execute("INSERT INTO note VALUES (?)", [environ["QUERY_STRING"]])
    start_response("200 OK" if token else "401 Unauthorized", [("set-cookie", "user=1")])
    return []

server = ftweb.init_server("tests", state={"count": 0})
server.database("site.db")
server.mount(app)
"""

HASHED_IN_CODE, IN_ROW, HASHED_IN_ROW = (f"{letter}1b2c3d4e5f6a7b8c9d0" for letter in "xyz")
SIGNED = "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOjd9.c2lnbmF0dXJl"
FIXED = ["s3cret", "sk.2027-a", HASHED_IN_CODE, IN_ROW, HASHED_IN_ROW]
ISSUED = ["7", "3cret", "7-0a1b2c3d4e5f6a7b8c9d", SIGNED]


def hash_key(key):
    return hashlib.sha256(key.encode()).hexdigest()


@pytest.fixture
def app_dir(tmp_path):
    (folder := tmp_path / "app").mkdir()
    (folder / "app.py").write_text(APP % hash_key(HASHED_IN_CODE))
    with closing(sqlite3.connect(folder / "site.db", autocommit=True)) as db:
        db.execute("CREATE TABLE note (text)")
        db.executemany(
            "INSERT INTO note VALUES (?)", zip([IN_ROW, hash_key(HASHED_IN_ROW), SIGNED])
        )
    return folder


@asynccontextmanager
async def visit_site(config):
    """Start the site, and yield a client for it."""
    await (bridge := Bridge(config)).start()
    try:
        await (await bridge.tab(load_app(config.app_dir, outlined=True))).hosts()
        async with httpx.AsyncClient(
            base_url=bridge.origin, verify=False, trust_env=False, timeout=PATIENCE
        ) as http:
            yield http
    finally:
        await bridge.stop()


async def list_accepted(config, tokens, note=""):
    """Return the tokens that reach the app."""
    async with visit_site(config) as http:
        url = f"/?{note}"
        await http.post(url, headers={"authorization": "Basic YTpi"})  # a first write
        return [
            token
            for token in tokens
            if (await http.post(url, headers={"authorization": f"Bearer {token}"})).is_success
        ]


async def test_a_repeated_request_does_not_get_its_login_back_after_an_import(config, tmp_path):
    options = DataOptions(data=config.data_dir, app=config.app_dir, name=None)
    headers = {"authorization": "Basic YTpi", "idempotency-key": str(uuid.uuid4())}
    await list_accepted(config, [])
    await asyncio.to_thread(export_database, tmp_path / "before", options, of=None, force=False)
    async with visit_site(config) as http:
        assert (await http.post("/", headers=headers)).cookies["user"] == "1"
    await asyncio.to_thread(import_database, tmp_path / "before", options, of=None, force=True)
    async with visit_site(config) as http:
        again = await http.post("/", headers=headers)
    assert (again.status_code, dict(again.cookies)) == (409, {})
    assert "not run again" in again.text


@pytest.mark.parametrize("command", ["import", "restore"])
async def test_only_what_may_name_a_user_by_id_ends(config, tmp_path, capsys, caplog, command):
    options, file = DataOptions(data=config.data_dir, app=None, name=None), tmp_path / "saved"
    await list_accepted(config, [])
    if command == "restore":
        back_up(file, options, force=False)
    assert await list_accepted(config, FIXED + ISSUED) == FIXED + ISSUED
    if command == "import":
        export_database(file, options, of=None, force=False)
        with closing(sqlite3.connect(file, autocommit=True)) as db:
            db.execute("INSERT INTO note VALUES ('corrected')")
        with_app = dataclasses.replace(options, app=config.app_dir)
        await asyncio.to_thread(import_database, file, with_app, of=None)
    else:
        await asyncio.to_thread(restore_backup, file, options, force=True)

    # A visitor who writes an ended token into a row does not get it back.
    assert await list_accepted(config, FIXED + ISSUED * 2, note=ISSUED[2]) == FIXED
    assert caplog.text.count("The app gets the request without it") == len(ISSUED)
    assert ISSUED[2] not in caplog.text
    assert "have to log in again" in "".join(capsys.readouterr())

    (config.app_dir / "keys.py").write_text(f"MONITOR = {hash_key(SIGNED)!r}")
    assert await list_accepted(config, ISSUED) == [SIGNED]


def test_a_key_in_a_setting_is_fixed(tmp_path):
    described = {"name": "blog", "target": "blog:app", "environment": {"KEYS": "k/1=,k+2"}}
    (tmp_path / SAVED_WEB_APP).parent.mkdir()
    (tmp_path / SAVED_WEB_APP).write_text(json.dumps(described))
    (tmp_path / "blog.py").touch()
    bundle = make_bundle(tmp_path)
    assert [is_in_code(key, bundle) for key in (b"k/1=", b"k+2", b"k+3")] == [True, True, False]
