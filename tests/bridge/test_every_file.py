"""Drives each feature that writes to a data directory: its files are the table's, no more or fewer.

Some files exist only for a moment, so the check after each test would miss them.
"""

import asyncio
import contextlib
import dataclasses

from ftweb.bridge.backups import restore as restoring
from ftweb.bridge.backups.copies import list_dated_copies
from ftweb.bridge.base.bundle import make_bundle
from ftweb.bridge.base.config import save_identity
from ftweb.bridge.base.layout import LAYOUT, NATIVE_FOLDER, USERS_BACKUP
from ftweb.bridge.data.hosting import restrict_hosting
from ftweb.bridge.data.label import Label, save_label
from ftweb.bridge.files.store import FileStore
from ftweb.bridge.group.join import Presenter, ask, join, remember_nats, save_bridges
from ftweb.bridge.http.journal import HttpJournal
from ftweb.bridge.http.tokens import TokenFilter
from ftweb.bridge.maintenance.check import load_keys
from ftweb.bridge.nats import embedded
from ftweb.bridge.notices.moved import Audience, MoveWatch
from ftweb.bridge.rescue.histories import read_history
from ftweb.bridge.rescue.takeover import take_over
from ftweb.cli import commands, network, standalone
from ftweb.cli.data import directory_migration
from ftweb.cli.data.audit import note_app
from ftweb.cli.remembered_network import remember_network
from ftweb.native.folder import HostFolder
from tests.bridge.conftest import eventually
from tests.bridge.data.test_classes import PICTURE, PIXELS, chunk, running, upload
from tests.bridge.http.test_journal import add
from tests.bridge.laptops import teacher_at
from tests.bridge.maintenance.test_upgrade import lesson, version_of
from tests.bridge.notices.test_notices import laptops, teach_apart, told
from tests.layout_guard import find_unnamed, list_files

__all__ = ["laptops"]

NOT_WRITTEN = {
    *("journal.json", "replica.given-up-*.sqlite3"),  # by earlier releases
    *("replica.sqlite3-shm", "replica.sqlite3-journal"),  # by SQLite, within one call
}


class Census:
    """Collects the names of the files that have existed."""

    def __init__(self):
        self.names = set()

    def take(self, data_dir):
        assert find_unnamed(data_dir) == []
        self.names.update(list_files(data_dir))

    def find_unused_patterns(self):
        single = (
            dataclasses.replace(row, names=(name,))
            for row in LAYOUT
            if row is not USERS_BACKUP
            for name in row.names
        )
        return {row.names[0] for row in single if not any(map(row.matches, self.names))}


async def part_and_choose(laptops, census):
    await teach_apart(laptops)
    async with teacher_at(laptops.first) as teacher:
        (conflict,) = await told(teacher, "conflict")
        teacher.answer_notice(conflict.id, conflict.choices[0].id)
        await told(teacher, "data")
    census.take(laptops.second.config.data_dir)
    await laptops.stop()


async def upgrade_and_audit(config, census):
    note_app(config.data_dir, config.app_dir)
    save_label(config.data_dir, Label(name="tests", app=str(config.app_dir), built_in=False))
    for version in (1, 2):
        await lesson(version_of(config, version), "grow")
    census.take(config.data_dir)


async def join_and_share(config, census):
    second = config.data_dir.with_name("joined")
    restrict_hosting(config.data_dir, on=True)
    async with running(dataclasses.replace(config, audits=True)) as bridge:
        presenter = Presenter(origin=bridge.origin, token=config.identity.presenter_token)
        await join(presenter, await ask(presenter), second)
        save_bridges(second, (bridge.origin,))
        remember_nats(second, "nats://127.0.0.1")
        census.take(second)
        await upload(bridge, PICTURE, PIXELS)
        HostFolder(config.data_dir / NATIVE_FOLDER).unpack(make_bundle(config.app_dir).tab_data)
        census.take(config.data_dir)


def damage_and_restore(data_dir, census, monkeypatch):
    chunk(data_dir, PICTURE).write_bytes(b"short")
    with contextlib.closing(FileStore(data_dir / "files").receive("0" * 64, 1)):
        census.take(data_dir)
    (data_dir / "identity.json").write_text("{")
    load_keys(data_dir)
    move_in = restoring._move_in
    monkeypatch.setattr(
        restoring, "_move_in", lambda *paths: (census.take(data_dir), move_in(*paths))
    )
    restoring.restore(list_dated_copies(data_dir)[0], data_dir)
    census.take(data_dir)


async def write_notes(data_dir, census, monkeypatch):
    add(HttpJournal(data_dir), 1)
    tokens = TokenFilter(None, None, None, data_dir, None)
    tokens._is_saved = False
    tokens._save()
    MoveWatch(data_dir).update(Audience("http://127.0.0.1", devices=3, at=1))
    remember_network(data_dir, network.NetworkOptions(host="::1", port=0, no_mdns=True))
    started = []

    async def run_once(*_):
        started.append(census.take(data_dir))
        await asyncio.Event().wait()

    monkeypatch.setattr(embedded, "find_program", lambda: "nats-server")
    monkeypatch.setattr(embedded, "_run_once", run_once)
    server = embedded.run_server(host="127.0.0.1", port=4222, login="x", data_dir=data_dir)
    task = asyncio.create_task(server)
    await eventually(lambda: started or (task.done() and task.result()))
    task.cancel()


def rescue(data_dir, identity, census):
    rescued = data_dir.with_name("rescued")
    take_over(read_history(data_dir), identity, rescued, {})
    census.take(rescued)


def double_click(data_dir, census, monkeypatch):
    monkeypatch.setattr(directory_migration, "find_data_dir", lambda *_: data_dir)
    monkeypatch.setattr(network, "free_port", lambda *_: 8765)
    monkeypatch.setattr(commands, "cli", lambda *_, **__: census.take(data_dir))
    standalone._vote()


async def test_the_features_write_exactly_the_files_of_the_table(config, laptops, monkeypatch):
    census = Census()
    await part_and_choose(laptops, census)
    config = dataclasses.replace(config, data_dir=config.data_dir.with_name("own"))
    save_identity(config.data_dir, config.identity)
    await upgrade_and_audit(config, census)
    await join_and_share(dataclasses.replace(config, version=2), census)
    damage_and_restore(config.data_dir, census, monkeypatch)
    rescue(config.data_dir, config.identity, census)
    await write_notes(config.data_dir, census, monkeypatch)
    double_click(config.data_dir, census, monkeypatch)
    assert census.find_unused_patterns() - NOT_WRITTEN == set(), "add the feature that writes it"
