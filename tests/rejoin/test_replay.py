"""No acknowledged request leaves the backlog in silence. A real host runs the replays."""

from __future__ import annotations

from types import SimpleNamespace

import msgspec
import pytest

from ftweb.app import Host, Machine, commands, init_server
from ftweb.app.machine.lineage import Replayable
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.epochs import GAP, Work, WorkMark
from ftweb.errors import FrameError, StorageError
from ftweb.limits import PAYLOAD_BYTES, SESSION_HOLES
from ftweb.protocol import frames
from ftweb.rejoin.replay import OTHERS_SECONDS, Replay
from ftweb.rejoin.set_aside import RequestKeeper

HOUR = 3_600_000
NOW = 500_000 * HOUR
LONG_AGO = NOW - 500 * HOUR
SESSION = 10 * GAP
FORM = {"method": "POST", "path": "/", "body": ""}


def asked(serial=1, **fields):
    usual = {"client_id": "ada", "session": SESSION, "request": serial, "proof": "ada", "at": NOW}
    return Replayable(serial=serial, **usual | fields)


def posted(serial=1, request=None):
    return asked(serial, client_id="http-tab", proof="", request=request, withheld=not request)


class Scene(RequestKeeper):
    """A bridge's replica with its host. It is also the verifier and the keeper."""

    def __init__(self, storage, *, last_work=NOW, wall=NOW):
        self.storage, self.kept, self.is_full, self.now = storage, [], False, 0.0
        self.node, self.clock = SimpleNamespace(is_current=True), SimpleNamespace(wall=lambda: wall)
        self.machine = Machine()
        first = commands.genesis(guid="g", name="n", bundle="b", state={"ran": []}, at=last_work)
        self.machine.apply(1, first)
        server = init_server("tests")

        def note(message, source, serial):
            with server.change() as state:
                state["ran"].append(serial)

        server.http_handler = note
        server.on_receive(lambda message: note(None, None, message))
        self.host = Host(server, self.machine, clock=lambda: NOW)
        self.restart()

    def request(self, proof, **_):
        if proof != "ada":
            raise FrameError("Forged.", code="bad_proof")
        return frames.Source(client_id="ada", device_id="phone")

    def set_aside_requests(self, reason, requests):
        if self.is_full:
            raise StorageError("The disk is full.")
        self.kept += [(reason, one.serial) for one in requests]

    def restart(self):
        self.replay = Replay(self.storage, self, self, self)

    async def run(self, *items, shared_until=0, seconds=2 * OTHERS_SECONDS):
        """Replay these too. Returns the serials that have run."""
        self.replay.add_own(items, shared_until=shared_until)
        self.storage.append_backlog([msgspec.json.encode(item).decode() for item in items])
        for _ in range(int(10 * seconds)):
            self.now += 0.1
            for forward in self.replay.advance("host", self.now):
                if (command := await self.host.run(forward)) is not None:
                    index = self.machine.applied_index + 1
                    self.replay.on_applied(self.machine.apply(index, command))
                    self.host.applied(index, command)
        return self.machine.state["ran"]


@pytest.fixture
def storage(tmp_path):
    opened = SqliteStorage(tmp_path / "replica.sqlite3")
    yield opened
    opened.close()


@pytest.mark.parametrize(
    "item, runs, reason",
    [
        (asked(), True, None),
        (asked(reply="first"), True, "changed"),
        (asked(at=NOW - 3 * HOUR), True, None),
        (asked(at=0), True, None),
        (asked(at=LONG_AGO), False, "late"),
        (asked(at=LONG_AGO, request={"type": "automatic:tidy"}), False, None),
        (asked(at=NOW - 3 * HOUR, stored=True), True, None),
        (asked(session=1), False, "late"),
        (asked(proof=""), False, "incomplete"),
        (asked(request="x" * PAYLOAD_BYTES), False, "incomplete"),
        (asked(proof="forged"), False, None),
        (asked(at=LONG_AGO, error=frames.Failure(code="closed", message="")), False, None),
        (posted(), False, "incomplete"),
        (asked(client_id="http-tab", proof="", request=None), False, None),
    ],
)
async def test_what_becomes_of_a_request(storage, item, runs, reason):
    scene = Scene(storage)
    assert await scene.run(item) == [1] * runs
    assert scene.kept == ([(reason, 1)] if reason else [])
    assert storage.load_backlog() == []


@pytest.mark.parametrize("behind", ["last_work", "wall"])
async def test_a_request_is_late_only_by_both_clock_and_work(storage, behind):
    scene, serials = Scene(storage, **{behind: LONG_AGO}), list(range(1, 100))
    assert await scene.run(*(asked(serial, at=LONG_AGO) for serial in serials)) == serials
    assert scene.kept == []


@pytest.mark.parametrize(
    "work", [Work(archived_at=NOW - HOUR), Work(finished=WorkMark(at=NOW - HOUR))]
)
async def test_what_a_browser_stored_before_a_value_was_archived_stays_out_of_the_log(
    storage, work
):
    scene, before = Scene(storage), NOW - 2 * HOUR
    scene.machine.lineage.work = work
    items = asked(1, at=before, stored=True), asked(2, at=before), asked(3, stored=True)
    assert await scene.run(*items) == [2, 3]
    assert scene.kept == [("late", 1)]


async def test_what_has_settled_elsewhere_stays_late_across_a_restart(storage):
    scene = Scene(storage)
    old, finishing = (
        asked(1, at=NOW - 2 * HOUR, settles=True),
        asked(2, archives=True, settles=True),
    )
    await scene.run(old, finishing, asked(3, settles=True), seconds=0)
    scene.restart()
    assert await scene.run() == [3]
    assert scene.kept == [("late", 1), ("late", 2)]


async def test_requests_that_both_branches_ran_get_no_notice(storage):
    scene = Scene(storage)
    await scene.run(asked(1), asked(2))
    expired = asked(3, session=1, at=LONG_AGO)
    again = asked(1, at=LONG_AGO), asked(2, reply="another")
    assert await scene.run(expired, *again, shared_until=NOW - HOUR) == [1, 2]
    assert scene.kept == storage.load_backlog() == []


async def test_requests_stay_until_they_are_kept_even_across_a_restart(storage):
    scene = Scene(storage)
    scene.is_full = True
    await scene.run(asked(1, at=LONG_AGO), asked(2, reply="first"))
    assert len(storage.load_backlog()) == 2
    scene.is_full = False
    scene.restart()
    assert await scene.run() == [2]
    assert (scene.kept, storage.load_backlog()) == ([("late", 1), ("changed", 2)], [])


async def test_a_replica_that_is_behind_decides_nothing(storage):
    scene = Scene(storage)
    scene.node.is_current = False
    assert await scene.run(asked(at=LONG_AGO)) == scene.kept == []


async def test_a_tabs_copy_is_named_and_leaves_the_serial_free(storage):
    scene, tab = Scene(storage), SimpleNamespace(may_open=lambda _: True)
    assert scene.replay.add_recalled(tab, [posted()], caught_up=True)
    assert (await scene.run(), scene.kept) == ([], [("incomplete", 1)])
    scene.replay.http_journal = {("http-tab", SESSION, 1): FORM}
    assert await scene.run(posted()) == [1]


async def test_a_bridge_that_comes_late_can_still_replay_all_that_only_it_has(storage):
    scene, serials = Scene(storage), list(range(1, 5 * SESSION_HOLES))
    scene.machine.lineage.bridges = ["this", "other"]
    items = [posted(serial, None if serial % 2 else FORM) for serial in serials]
    assert await scene.run(*items, seconds=OTHERS_SECONDS / 2) == []
    ran = await scene.run()
    assert ran
    assert sorted(ran + [serial for _, serial in scene.kept]) == serials
    scene.replay.http_journal = {("http-tab", SESSION, serial): FORM for serial in serials}
    assert sorted(await scene.run(*items)) == serials
