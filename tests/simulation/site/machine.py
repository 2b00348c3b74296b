"""One machine of a shop: the real bridge, data directory and native host, in virtual time.

Only the app's import is a stand-in, since it would need a process: see `migrate`.
"""

import shutil
from collections import Counter
from dataclasses import dataclass, replace

from ftweb.app import init_server
from ftweb.bridge.backups.backup import write_backup
from ftweb.bridge.backups.set_aside import FolderKeeper
from ftweb.bridge.base.config import BridgeConfig, save_identity
from ftweb.bridge.data.database import read_database
from ftweb.bridge.maintenance.check import check_database
from ftweb.bridge.maintenance.upgrade import open_records
from ftweb.bridge.replica.bootstrap import next_start
from ftweb.bridge.replica.sqlite import DATABASE_FILE, SqliteStorage
from ftweb.errors import AppLoadError
from ftweb.rejoin.restart import prepare_startup
from ftweb.simulation.actors.bridge import Bridge
from ftweb.simulation.actors.native_host import NativeHost
from ftweb.simulation.actors.site_editor import SimulatedEditor, Tasks
from ftweb.simulation.checks.workload import Workload
from ftweb.simulation.world.disk import Disk, MemoryDisk


@dataclass
class Release(Workload):
    """One version of the shop. Its migration writes its number into the file `schema`."""

    number: int = 1
    version: int = 1
    is_broken: bool = False

    @property
    def bundle(self):
        return f"release-{self.number:03}" + "-broken" * self.is_broken

    def initial_state(self):
        return {"orders": []}

    def server(self):
        server = init_server(self.name, state=self.initial_state(), version=self.version)
        for version in range(2, self.version + 1):
            server.upgrade(version)(lambda state, version=version: state.update(shape=version))

        @server.on_receive
        def order(name):
            with server.change() as state:
                state["orders"].append(name)
            return self.bundle

        return server


def migrate(failures: Counter, app_dir, disk):
    if app_dir.name.endswith("broken"):
        failures[app_dir.name] += 1
        raise AppLoadError("The migration has failed.", code="upgrade_failed")
    disk = disk.copy()
    disk.put("schema", app_dir.name.encode())
    return disk


class Database(SqliteStorage, Disk):
    pass


class Machine(Bridge):
    def __init__(self, setting, number, root):
        super().__init__(setting, number, MemoryDisk)
        self.name = "ABC"[number]
        self.folder = root / self.name
        self.has_app = not number
        self.release = Release()
        self.is_editing = False
        """It runs for `ftweb database`, so it has no host and serves nobody."""
        self.on_order = lambda machine, replied: None
        self.host = NativeHost(setting, self)
        self.on_start = self._start_tasks
        self._tasks = Tasks()

    @property
    def replica(self):
        return self.node.replica

    @property
    def is_serving(self):
        return self.running and not self.is_editing

    def _prepare(self):
        self.world.running = self.process
        self.host.setting = self._setting = replace(self._setting, app=self.release)
        has_app = self.has_app or self.is_editing
        self.config = config = BridgeConfig.create(
            name=self.release.name,
            app_dir=self.folder.with_name(self.release.bundle) if has_app else None,
            data_dir=self.folder,
            initial_state=self.release.initial_state(),
            version=self.release.version,
            checks=self.release.server(),  # upgrades take the app from here
        )
        self.device, self.starts = config.bridge_id, next_start(self.folder)
        self.shown.clear()
        check_database(self.folder)
        self.disk = storage = Database(self.folder / DATABASE_FILE)
        records = open_records(storage, config, self.release.bundle)
        return prepare_startup(
            storage, records, FolderKeeper(storage, self.folder), has_app=has_app
        )

    def _info(self, server):
        bundle, has_app = self.release.bundle, self.has_app and not self.is_editing
        return replace(
            super()._info(server),
            bundle=bundle,
            whole_bundle=bundle,
            has_app=has_app,
            sets_clock=has_app,
            serves_http=True,
        )

    def _start_tasks(self):
        self.editor = SimulatedEditor(
            self.config,
            self.release.bundle,
            relay=self.relay,
            replica=self.replica,
            storage=self.disk,
        )
        self.editor.thread_seconds = self.world.random.choice((0.05, 0.5, 3.0))
        if not self.is_editing:
            self.host.start()
            if self.has_app:
                self.spawn(self.editor.deploy_app())

    def spawn(self, coroutine):
        """Run a coroutine in this machine's process."""
        self._tasks.spawn(self.process, coroutine)

    def on_applied(self, index, effects):
        super().on_applied(index, effects)
        for effect in effects:
            self.on_order(self, effect)

    def crash(self):
        if self.process.alive:
            super().crash()
            self._tasks.close()
            self.disk.close()
            self.is_editing = False

    def read_saved(self):
        """Return its state machine with the whole saved log applied, or None."""
        self.world.running = self.process
        with read_database(self.folder) as found:
            return found.machine

    def back_up(self, file):
        self.world.running = self.process
        with read_database(self.folder) as found:
            write_backup(file, self.folder, database=found.copy, saves=found.saves, shared=True)

    def join(self, other):
        """Do what `ftweb bridge ADDRESS` does on an empty disk."""
        shutil.rmtree(self.folder, ignore_errors=True)
        save_identity(self.folder, other.config.identity)
        self.release, self.has_app = other.release, False
