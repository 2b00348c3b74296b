"""A bridge with a real data directory, wired as in :mod:`ftweb.bridge.server`."""

from __future__ import annotations

import asyncio
import json
import shutil
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any, cast

from ftweb.alarm import Alarm
from ftweb.app import Changed, Effect, Machine, Server
from ftweb.app.machine import archive
from ftweb.bridge.archivist import Archivist
from ftweb.bridge.backups.backup import write_backup
from ftweb.bridge.backups.restore import restore
from ftweb.bridge.backups.set_aside import FolderKeeper
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.data.database import read_database
from ftweb.bridge.files.store import FileStore
from ftweb.bridge.group.twins import renew_bridge_id
from ftweb.bridge.maintenance.check import check_database
from ftweb.bridge.maintenance.upgrade import open_records
from ftweb.bridge.member import Member
from ftweb.bridge.replica.bootstrap import next_start, own_nodes
from ftweb.bridge.replica.sqlite import DATABASE_FILE, SqliteStorage
from ftweb.files import Manifest, find_manifests
from ftweb.rejoin.genesis import apply_log
from ftweb.rejoin.restart import Startup, prepare_startup
from ftweb.relay.identity import RelayInfo
from ftweb.replica.replica import Replica
from ftweb.replica.storage import Saved
from ftweb.simulation.actors.bridge import Bridge
from ftweb.simulation.actors.node import Environment
from ftweb.simulation.actors.site_editor import SimulatedEditor, Tasks
from ftweb.simulation.term.quiz import Quiz
from ftweb.simulation.world.disk import Disk, MemoryDisk


class _Database(SqliteStorage, Disk):
    """Has ``look`` called before and after a merge replaces its content."""

    def __init__(self, path: Path, look: Callable[[], None]) -> None:
        super().__init__(path)
        self._look = look

    def replace(self, saved: Saved, replays: Sequence[str]) -> None:
        self._look()
        super().replace(saved, replays)
        self._look()


class Laptop(Bridge):
    """``look`` is called whenever its saved data is worth a check.

    Attributes:
        has_app: it runs ``ftweb run``, not ``ftweb bridge``.
        version: of the app that it serves from its next start on.
        folders: its data directory, after those of the laptops that it has replaced.
    """

    def __init__(
        self, setting: Environment, number: int, root: Path, look: Callable[[Laptop], None]
    ) -> None:
        super().__init__(setting, number, MemoryDisk)
        self.name = f"laptop-{'ABC'[number]}"
        self.folders = [root / self.name]
        self.has_app = not number
        self.version = 1
        self._look = partial(look, self)
        self._tasks = Tasks()

    @property
    def folder(self) -> Path:
        return self.folders[-1]

    @property
    def setting(self) -> Environment:
        """For its pages, which run its version of the app."""
        return self._setting

    @property
    def replica(self) -> Replica:
        return self.node.replica

    def saved_machine(self) -> Machine:
        """What it would start from."""
        saved = self.disk.load()
        return Machine() if saved is None else apply_log(saved, Machine())

    # --- while it runs ------------------------------------------------------------------------

    def start(self) -> None:
        super().start()
        self._store = FileStore(self.folder / "files", free=0)
        self._archivist = Archivist(cast(Member, self), self._store, "token")
        self._archiving = Alarm(cast(asyncio.AbstractEventLoop, self.process), self._archive)
        self._archiving.set(0)
        if self.has_app and not self._setting.continues:
            storage = cast(SqliteStorage, self.disk)
            editor = SimulatedEditor(
                self._config, "bundle", relay=self.relay, replica=self.replica, storage=storage
            )
            self._tasks.spawn(self.process, editor.deploy_app())
        self._look()

    def _prepare(self) -> Startup:
        self.world.running = self.process
        app, folder = Quiz(self.version), self.folder
        self._setting = replace(self._setting, app=app)
        self._config = config = BridgeConfig.create(
            name=app.name,
            app_dir=folder if self.has_app else None,
            data_dir=folder,
            initial_state=app.initial_state(),
            version=self.version,
            checks=app.server(),  # upgrades take the app from here
        )
        self.device, self.starts = config.bridge_id, next_start(folder)
        # Or pages would take a tab's relay for another server, and end their nodes.
        self._genesis = replace(self._genesis, guid=config.guid)
        self.shown.clear()
        self._inherited = own_nodes(folder)
        check_database(folder)
        self.disk = storage = _Database(folder / DATABASE_FILE, self._look)
        records = open_records(storage, config, "bundle")
        return prepare_startup(
            storage, records, FolderKeeper(storage, folder), has_app=self.has_app
        )

    def _info(self, server: Server) -> RelayInfo:
        return replace(super()._info(server), has_app=self.has_app, sets_clock=self.has_app)

    def on_applied(self, index: int, effects: Sequence[Effect]) -> None:
        super().on_applied(index, effects)
        if any(type(one) is Changed and archive.is_touched(one.patch) for one in effects):
            self._archiving.set(0)

    def on_restored(self) -> None:
        super().on_restored()
        self._archiving.set(0)

    def _archive(self) -> None:
        if (pause := self._archivist._round()) is not None:
            self._archiving.set(pause)

    def mirror(self, other: Laptop) -> None:
        """Fetch the files that it lacks, as :mod:`ftweb.bridge.files.mirror` does over HTTP."""
        for manifest in find_manifests(self.state()):
            if self._store.list_missing(manifest) and (data := _content(other.folder, manifest)):
                self.process.do(self._store.save, manifest, data)

    def crash(self) -> None:
        if self.process.alive:
            self._look()
            super().crash()
            self._tasks.close()
            self.disk.close()

    def take_new_id(self) -> None:
        """Stop, to start again as another bridge."""
        self.crash()
        renew_bridge_id(self.folder, self._inherited)

    # --- while it is off ----------------------------------------------------------------------

    def back_up(self, file: Path) -> None:
        self.world.running = self.process
        with read_database(self.folder) as found:
            write_backup(file, self.folder, database=found.copy, saves=found.saves, shared=True)

    def move(self) -> None:
        """Go on with a new laptop, by backup and restore."""
        new = self.folder.with_name(f"{self.name}-{len(self.folders)}")
        self.back_up(new.with_suffix(".zip"))
        restore(new.with_suffix(".zip"), new)
        self.folders.append(new)

    def copy(self, original: Laptop, backup: Path | None) -> None:
        """Begin with another laptop's app, and with its folder or a backup."""
        self.has_app, self.version = original.has_app, original.version
        if backup is None:
            shutil.copytree(original.folder, self.folder)
        else:
            restore(backup, self.folder)


def read_class(folder: Path, manifest: Manifest) -> Any:
    """An archived value from a data directory; None if its file is not there."""
    data = _content(folder, manifest)
    return json.loads(data.partition(b"\n")[2]) if data else None


def _content(folder: Path, manifest: Manifest) -> bytes:
    paths = [folder / "files" / "chunks" / name[:2] / name for name in manifest.chunks]
    return b"".join(map(Path.read_bytes, paths)) if all(map(Path.exists, paths)) else b""
