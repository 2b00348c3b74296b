"""Two histories of the app in ``accounts``, without sockets or elections.

Hosts, routes, the HTTP journal, the replay and what is set aside are the real ones. Only the
decisions to split and to give way are made by the test, so a merge takes milliseconds.
"""

import asyncio
import shutil
import sqlite3
import time
from contextlib import closing
from contextvars import Context
from pathlib import Path
from types import SimpleNamespace

import httpx

from ftweb.app import Host, Machine, commands, load_app
from ftweb.app.disk.image import DiskImage
from ftweb.bridge.backups.set_aside import FolderKeeper, list_exports, read_set_aside_records
from ftweb.bridge.http.journal import HttpJournal
from ftweb.bridge.maintenance.migrate import run_migrations
from ftweb.epochs import Fork, first_index
from ftweb.flyweb.exchange import WITHHELD
from ftweb.raft import Configuration
from ftweb.raft.snapshot import build
from ftweb.rejoin.replay import Replay
from ftweb.replica.storage import Saved
from ftweb.testing.routes import Routes

ACCOUNTS = Path(__file__).with_name("accounts")

UNTIMED = SimpleNamespace(begin=lambda forward: None, end=lambda: None)


def select(data, sql):
    """What plain SQLite finds in a database's bytes, which must be intact."""
    with closing(sqlite3.connect(":memory:")) as db:
        db.deserialize(data)
        assert db.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        return db.execute(sql).fetchall()


def list_told_files(data_dir):
    """The files that the presenter's notices name."""
    cases = read_set_aside_records(data_dir).items()
    return [path for folder, case in cases if case.is_unread for path in list_exports(folder)]


def make_first_machine():
    machine = Machine()
    machine.apply(1, commands.genesis(guid="g", name="tests", bundle="b", state={}, at=0))
    machine.disk = run_migrations(ACCOUNTS, DiskImage())
    return machine


class Side:
    """A bridge and its host. It is the replay's replica and storage too."""

    def __init__(self, data_dir):
        self.data_dir = data_dir
        self.server = load_app(ACCOUNTS, outlined=True)
        self.node, self.clock = SimpleNamespace(is_current=True), self
        self.replay = None

    def begin(self, machine):
        shutil.rmtree(self.data_dir, ignore_errors=True)
        self.data_dir.mkdir()
        self.journal, self.backlog = HttpJournal(self.data_dir), []
        self.start_host(machine)

    def start_host(self, machine):
        """Start afresh, from nothing but a snapshot and the files."""
        self.machine = machine.copy()
        self.journal.save()
        self.journal = HttpJournal(self.data_dir)
        self.host = Host(self.server, self.machine, clock=self.wall)
        self.routes = Routes(self.server, self.host, self.machine, self.apply, UNTIMED)
        self.routes._alone.late = asyncio.get_running_loop().create_future()

    def fork(self, epoch):
        """Go on in a provisional epoch."""
        machine, index = self.machine, self.machine.applied_index
        machine.applied_index = base = first_index(index, epoch)
        machine.lineage.bridges = ["this", "other"]
        machine.lineage.start_journal(epoch)
        machine.lineage.fork(Fork(epoch=epoch, term=1, index=index, base=base), "this")
        self.start_host(machine)

    def apply(self, command):
        index = self.machine.applied_index + 1
        effects = self.machine.apply(index, commands.to_json(command))
        self.host.applied(index, command)
        if self.replay is not None:
            self.replay.on_applied(effects)
        return effects

    async def answer(self, request):
        async def serve(scope, receive, send):
            async def pass_on(message):
                if message["type"] == WITHHELD:
                    self.journal.add(message["part"])
                else:
                    await send(message)

            await self.routes._serve(scope, receive, pass_on)

        response = await httpx.ASGITransport(serve).handle_async_request(request)
        await self.routes._alone.idle()
        return response

    async def give_way(self, other, *, is_interrupted=False):
        """Replay this side's journal at the other, as a bridge does."""
        lost, keeper = self.machine, FolderKeeper(self, self.data_dir)
        keeper.hold_database()
        self.machine = other.machine
        if is_interrupted:  # it restarts, and joins once more
            keeper = FolderKeeper(self, self.data_dir)
            keeper.hold_database()
        replay = other.replay = Replay(self, self, None, keeper)
        replay.http_journal = self.journal.requests
        replay.add_own(lost.lineage.journal, shared_until=0)
        for now in range(10_000):
            for forward in replay.advance("host", now):
                run = asyncio.create_task(other.host.run(forward), context=Context())
                if (command := await run) is not None:
                    other.apply(command)
            if not replay.backlog:
                break
        assert not replay.backlog
        keeper.release_database()
        other.replay = None
        other.host.assert_in_step()

    def select(self, sql):
        return select(self.machine.disk.read("site.db"), sql)

    # --- as a clock and a storage ---------------------------------------------------------------

    def wall(self):
        return time.time() * 1000

    def load_backlog(self):
        return []

    def trim_backlog(self, count):
        pass

    def load(self):
        members = Configuration(voters=("node",), successors=("node",))
        index, data = self.machine.applied_index, self.machine.snapshot()
        snapshot = build(last_index=index, last_term=1, configuration=members, data=data)
        return Saved(epoch=1, snapshot=snapshot)


class Sides:
    """While they are together, both names stand for the first."""

    def __init__(self, folder, first_machine):
        self.all = [Side(folder / "first"), Side(folder / "second")]
        self._first_machine = first_machine
        self.reset()

    def reset(self):
        self.is_split, self._epoch = False, 0
        for side in self.all:
            side.begin(self._first_machine)

    def __getitem__(self, number):
        return self.all[number if self.is_split else 0]

    def make_client(self, find_side):
        return httpx.AsyncClient(
            transport=httpx.MockTransport(lambda request: self[find_side()].answer(request)),
            base_url="http://127.0.0.1",
        )

    async def split(self):
        self.all[1].start_host(self.all[0].machine)
        for side in self.all:
            self._epoch += 100  # far enough for each to know the sessions of the other as foreign
            side.fork(self._epoch)
        self.is_split = True

    async def merge(self, loser=1):
        await self.all[loser].give_way(survivor := self.all[1 - loser])
        survivor.machine.lineage.apply_bridges([], ["other"])
        for side in self.all:
            side.journal.delete()
        self.all[0].start_host(survivor.machine)
        self.is_split = False

    async def restart(self, number):
        self[number].start_host(self[number].machine)

    async def read_database(self):
        return self[0].machine.disk.read("site.db")

    def list_told_files(self):
        return [path for side in self.all for path in list_told_files(side.data_dir)]
