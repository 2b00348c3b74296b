"""What a merge leaves out is kept once, within bounds, and as long as promised."""

import errno
import shutil
from types import SimpleNamespace

import pytest
from click.testing import CliRunner

from ftweb.app.machine.lineage import Replayable
from ftweb.bridge.backups import set_aside
from ftweb.bridge.backups.set_aside import (
    REQUESTS_FILE,
    FolderKeeper,
    read_requests,
    read_set_aside_records,
)
from ftweb.bridge.replica.sqlite import DATABASE_FILE, SqliteStorage
from ftweb.cli.commands import cli
from ftweb.errors import StorageError
from ftweb.rejoin.set_aside import OwnWork

DAY = 86_400
NOW = 1_800_000_000


@pytest.fixture
def clock():
    return SimpleNamespace(now=NOW)


@pytest.fixture
def start(tmp_path, clock):
    with SqliteStorage(tmp_path / DATABASE_FILE) as storage:
        yield lambda: FolderKeeper(storage, tmp_path, lambda: clock.now)


def requests(*serials, **fields):
    return [Replayable(client_id="c", session=1, serial=serial, **fields) for serial in serials]


def serials_in(folder):
    return [kept.request.serial for kept in read_requests(folder)]


def test_one_merge_is_one_case_even_over_a_crash(start, tmp_path, clock):
    start().set_aside_requests("changed", requests(1, 2, 2))
    (folder,) = read_set_aside_records(tmp_path)
    with (folder / REQUESTS_FILE).open("ab") as file:
        file.write(b'{"reason":"la')
    start().set_aside_requests("changed", requests(2, 3))
    start().set_aside_requests("late", requests(4))
    clock.now += DAY
    start().set_aside_requests("late", requests(4))
    (case,) = read_set_aside_records(tmp_path).values()
    assert (case.changed, case.left_out, serials_in(folder)) == (3, 1, [1, 2, 3, 4])
    start().set_aside_requests("late", requests(5))
    assert len(read_set_aside_records(tmp_path)) == 2


def test_a_flood_is_only_counted_and_leaves_room_for_what_matters_more(start, monkeypatch):
    monkeypatch.setitem(set_aside.ROOM, "late", 1)
    keeper = start()
    keeper.set_aside_requests("late", requests(*range(1, 100)))
    keeper.set_aside_requests("incomplete", requests(100))
    ((folder, case),) = keeper.records.items()
    assert (case.unsaved, serials_in(folder)) == (98, [1, 100])


@pytest.mark.parametrize("reason", ["changed", "late"])
def test_only_dismissed_changed_answers_expire(start, clock, reason):
    keeper = start()
    keeper.set_aside_requests(reason, requests(1))
    (folder,) = keeper.records
    clock.now += 100 * DAY
    keeper.tidy()
    keeper.dismiss(folder)
    for days, stays in ((6, True), (1, reason == "late")):
        clock.now += days * DAY
        start().tidy()
        assert folder.exists() == stays


def test_more_requests_bring_a_notice_back_and_a_deleted_folder_ends_it(start):
    keeper = start()
    keeper.set_aside_requests("changed", requests(1))
    (folder,) = keeper.records
    keeper.dismiss(folder)
    keeper.set_aside_requests("late", requests(2))
    assert not keeper.records[folder].dismissed
    shutil.rmtree(folder)
    keeper.dismiss(folder)
    assert not keeper.records


def test_a_full_disk_leaves_nothing_half_done(start, tmp_path, monkeypatch):
    def fail(*_):
        raise OSError(errno.ENOSPC, "full")

    keeper = start()
    with monkeypatch.context() as patch:
        patch.setattr(set_aside, "write_private", fail)
        with pytest.raises(StorageError, match="disk is full"):
            keeper.set_aside(OwnWork(changes=1, after=0, last=0), replayed=False)
        with pytest.raises(StorageError, match="disk is full"):
            keeper.set_aside_requests("late", requests(1))
    assert not list((tmp_path / "set-aside").iterdir())
    keeper.set_aside_requests("late", requests(1))
    assert serials_in(*keeper.records) == [1]


def test_the_list_is_printed_without_cookies_or_escape_codes(start):
    post = {"method": "POST", "path": "/note", "headers": [["cookie", "hush"]], "body": "aGk="}
    keeper = start()
    keeper.set_aside_requests("changed", requests(1, request="Zoë\x9b2J", reply=7, at=1000 * NOW))
    keeper.set_aside_requests("incomplete", requests(2, request={"http": post}, at=2**53 - 1))
    (folder,) = keeper.records
    printed = CliRunner().invoke(cli, ["open", str(folder)], catch_exceptions=False).output
    for words in ("Jan 2027", r"Zoë\x9b2J", "first answer: 7", '"/note", "body": "hi"'):
        assert words in printed
    assert "hush" not in printed
    (folder / REQUESTS_FILE).write_bytes(b"")
    assert "lacks 2" in str(CliRunner().invoke(cli, ["open", str(folder)]).exception)
