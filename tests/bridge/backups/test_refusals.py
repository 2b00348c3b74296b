"""Who may not read a backup, and what is not one. A refusal names its cause and changes nothing."""

import io
import json
import shutil
import sqlite3
import zipfile
from contextlib import closing
from types import SimpleNamespace

import pytest

from ftweb.app import Machine
from ftweb.bridge.backups import source
from ftweb.bridge.backups.backup import ABOUT_FILE, DATABASE_BYTES, FORMAT
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.base.proxy import Proxy
from ftweb.bridge.data.label import Label, save_label
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.raft.snapshot import build
from tests.bridge.backups.backups import BackupReader, take_backup
from tests.bridge.backups.conftest import list_copies
from tests.bridge.backups.test_backups import back_up, refused, repack
from tests.bridge.conftest import PATIENCE
from tests.bridge.data.test_classes import running
from tests.bridge.laptops import teacher_at
from tests.versions.releases import unpack_data

ACTIONS = ("begin", "list", "requests", "append", "open", "unseal", "read", "close")
APP = """import ftweb
server = ftweb.init_server("notes", state={"notes": [], "title": ""}, version=%d)
server.on("add")(lambda: None)
server.upgrade(2)(lambda state: {"notes": state["lines"], "title": ""})
"""


async def test_only_a_presenter_reads_a_backup(home, reader):
    content, used = await take_backup(home), await reader.make_proof()
    await reader.post("list", params=used)
    backup = await reader.open(content)
    async with BackupReader(home, token=home.config.identity.join_token) as pupil:
        for action in ACTIONS[:3]:
            for query in (used, {}, await pupil.make_proof()):
                with refused("presenters_only"):
                    await pupil.post(action, backup.handle, params=query | {"size": 1})
        for action in ACTIONS[3:-1]:
            with refused("backup_closed"):
                await pupil.post(action, "0" * 32, json=[])
    assert len(list_copies(home)) == 1


async def test_only_the_laptop_itself_reads_a_backup(install):
    config = install("home", proxy=Proxy(origin="https://vote.example.org"))
    async with (
        running(config) as bridge,
        BackupReader(bridge) as reader,
        BackupReader(bridge, headers={"X-Forwarded-For": "198.51.100.7"}) as phone,
    ):
        backup = await reader.open(await take_backup(bridge))
        for action in ACTIONS:
            with refused("not_local", "the laptop itself"):
                await phone.post(action, backup.handle, params=await reader.make_proof())
        assert await backup.unseal() == []


def read_member(content, name):
    with zipfile.ZipFile(io.BytesIO(content)) as archive:
        return archive.read(name)


def with_database(content, tmp_path, change):
    (path := tmp_path / "changed.sqlite3").write_bytes(read_member(content, DATABASE_FILE))
    change(path)
    return repack(content, {DATABASE_FILE: path.read_bytes()})


def run_sql(statement):
    def change(path):
        with closing(sqlite3.connect(path, isolation_level=None)) as database:
            database.executescript(statement)

    return change


def raise_snapshot_version(path):
    with SqliteStorage(path) as storage:
        data = json.dumps(json.loads(Machine().snapshot()) | {"version": 99})
        old = storage.load().snapshot
        storage.compact(
            build(
                last_index=old.last_index,
                last_term=old.last_term,
                configuration=old.configuration,
                data=data,
            )
        )


def make_bomb(content, size):
    packed = io.BytesIO(repack(content, {DATABASE_FILE: None}))
    with (
        zipfile.ZipFile(packed, "a", zipfile.ZIP_DEFLATED, compresslevel=1) as archive,
        archive.open(DATABASE_FILE, "w") as member,
    ):
        for _ in range(size >> 20):
            member.write(bytes(1 << 20))
    return packed.getvalue()


def flip_a_byte(content):
    content = repack(content, method=zipfile.ZIP_STORED)
    at = content.index(DATABASE_FILE.encode()) + 200
    return content[:at] + bytes([content[at] ^ 1]) + content[at + 1 :]


LONG_NAMES = {f"{number:060000}": b"" for number in range(300)}

BAD_FILES = {
    "empty": (lambda good, _: b"", "not_a_backup", "not a backup"),
    "text": (lambda good, _: ABOUT_FILE.encode(), "not_a_backup", "not a backup"),
    "other zip": (lambda good, _: repack(good, {ABOUT_FILE: None}), "not_a_backup", "not a backup"),
    "two": (lambda good, _: repack(good, {f"b/{ABOUT_FILE}": b""}), "not_a_backup", "several"),
    "bzip2": (lambda good, _: repack(good, method=zipfile.ZIP_BZIP2), "not_a_backup", "unusual"),
    "cut off": (lambda good, _: good[:-30], "damaged", "its end is missing"),
    "middle lost": (lambda good, _: good[:200] + good[-100:], "damaged", "list of files"),
    "flipped": (lambda good, _: flip_a_byte(good), "damaged", DATABASE_FILE),
    "no keys": (lambda good, _: repack(good, {"identity.json": None}), "damaged", "identity"),
    "bad keys": (lambda good, _: repack(good, {"identity.json": b"[]"}), "damaged", "keys"),
    "bad about": (lambda good, _: repack(good, {ABOUT_FILE: b"[" * 9999}), "damaged", "be read"),
    "no data": (lambda good, _: repack(good, {DATABASE_FILE: b""}), "damaged", "is empty"),
    "up": (lambda good, _: repack(good, {"../../epoch": b"9"}), "damaged", "never puts"),
    "drive": (lambda good, _: repack(good, {"C:\\epoch": b"9"}), "damaged", "never puts"),
    "zeros": (lambda good, _: make_bomb(good, 100 << 20), "damaged", "no database"),
    "bomb": (lambda good, _: make_bomb(good, DATABASE_BYTES + 2**20), "too_large", "bytes"),
    "long list": (lambda good, _: repack(good, LONG_NAMES), "too_large", "more files"),
    "later format": (
        lambda good, _: repack(good, {ABOUT_FILE: json.dumps({"format": FORMAT + 1, "label": 1})}),
        "too_new",
        "Upgrade ftweb",
    ),
    **{
        name: (lambda good, folder, how=how: with_database(good, folder, how), code, words)
        for name, how, code, words in (
            ("edited", run_sql("UPDATE meta SET value = '7'"), "damaged", "database is damaged"),
            ("foreign", run_sql("PRAGMA application_id=1"), "damaged", "not ftweb's"),
            ("later schema", run_sql("PRAGMA user_version=9"), "too_new", "Upgrade ftweb"),
            ("later snapshot", raise_snapshot_version, "too_new", "Upgrade ftweb"),
        )
    },
}


async def test_a_bad_file_is_refused_with_its_cause(home, reader, tmp_path, subtests):
    good = await take_backup(home)
    before = {path.name for path in home.config.data_dir.iterdir()} | {"copies"}
    for name, (spoil, code, words) in BAD_FILES.items():
        with subtests.test(name):
            content = spoil(good, tmp_path)
            with refused(code, words):
                await reader.open(content)
            assert {path.name for path in home.config.data_dir.iterdir()} <= before


async def test_a_database_that_never_ends_is_given_up(home, reader, tmp_path, monkeypatch):
    monkeypatch.setattr(source, "LOAD_SECONDS", 3.0)
    endless = run_sql("""DROP TABLE saves; CREATE VIEW saves AS
        WITH RECURSIVE n(count) AS (SELECT 1 UNION ALL SELECT 1 FROM n) SELECT count FROM n""")
    with refused("damaged", "within 3 seconds"):
        await reader.open(with_database(await take_backup(home), tmp_path, endless))
    assert list_copies(home) == []


async def test_a_size_is_refused_before_the_file_is_sent(home, reader, monkeypatch):
    content = await take_backup(home)
    with refused("too_large", "has 900 GB"):
        await reader.ask("begin", content, size=900 * 10**9)
    with refused("bad_message"):
        await reader.ask("begin", content, size=-1)
    handle = (await reader.ask("begin", content, size=10))["handle"]
    with refused("too_large"):
        await reader.post("append", handle, content=content)
    with refused("damaged", "only a part"):
        await reader.post("open", handle)
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=2**30))
    with refused("no_room", "Free 1,464 MB"):
        await reader.ask("begin", content, size=2 * 10**9)
    assert list_copies(home) == []


@pytest.mark.sample(1)
@pytest.mark.parametrize("app", ["asgi", "chat", "files", "flask", "queue", "quiz"])
async def test_another_apps_backup_is_refused_without_a_label_too(app, reader, tmp_path):
    data = unpack_data("1.2-final", app, tmp_path)
    (data / "ftweb-app.json").unlink()
    with refused("other_app", "another app"):
        await reader.open(back_up(data, tmp_path))


async def test_built_in_apps_are_told_apart_by_their_labels(install, home, reader):
    save_label(home.config.data_dir, Label(name="home", app="voting", built_in=True))
    async with running(config := install("school")) as bridge:
        save_label(config.data_dir, Label(name="school", app="quiz", built_in=True))
        with refused("other_app", "ran as 'school'"):
            await reader.open(await take_backup(bridge))


async def test_an_authors_app_is_recognised_in_any_folder_and_version(install, tmp_path):
    async def run_version(written, name, **changes):
        (folder := tmp_path / f"app-{name}").mkdir()
        (folder / "app.py").write_text(APP % written)
        async with running(config := install(name, folder, **changes)) as bridge:
            async with teacher_at(bridge) as teacher:
                await teacher.wait_for(bool, PATIENCE)
            return config, await take_backup(bridge)

    home, _ = await run_version(2, "home")
    first = {"version": 1, "initial_state": {"lines": ["a"]}}
    async with running(home) as bridge, BackupReader(bridge) as reader:
        backup = await reader.open((await run_version(2, "older", **first))[1])
        assert backup.state == {"notes": ["a"], "title": ""}
        with refused("too_new", "later version of the app"):
            await reader.open((await run_version(3, "newer"))[1])
        with refused("upgrade_failed", "KeyError"):
            await reader.open((await run_version(2, "broken", version=1))[1])
