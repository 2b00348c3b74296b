"""A class meets a laptop that has work of its own. Neither is lost."""

import asyncio
import dataclasses
import json
import shutil

import pytest

from ftweb.app import load_app
from ftweb.bridge.backups.restore import restore
from ftweb.bridge.backups.set_aside import read_set_aside_records
from ftweb.bridge.base.config import load_identity, new_identity
from ftweb.bridge.rescue import catch_up, saver
from ftweb.bridge.rescue.histories import read_history
from ftweb.epochs import next_epoch
from ftweb.errors import StorageError
from ftweb.protocol import frames
from ftweb.protocol.whereabouts import PROOF_PATH, AddressProver
from ftweb.rejoin.genesis import AppIdentity, build_epoch
from ftweb.rejoin.set_aside import OwnWork
from ftweb.rejoin.tab_copy import write_copy
from tests.bridge import test_archivist as voting
from tests.bridge.conftest import PATIENCE, eventually
from tests.bridge.finding.phones import copy_of, http, offer
from tests.bridge.rescue.test_rescue import (
    count_at,
    count_in,
    counts_set_aside,
    has_restarted,
    lesson,
    quickly,
    rescuing,
    running,
    tab_of_today,
)

__all__ = ["quickly", "tab_of_today"]


async def prepare(config, data_dir, changes, **who):
    """Add 100 so many times. Returns the page on which that was done."""
    async with running(config, data_dir) as bridge:
        return await lesson(bridge, *[100] * changes, **who)


@pytest.fixture
def home(tab_of_today, tmp_path):
    """A directory with the restored backup, whose count is 1."""
    restore(tmp_path / "old.zip", tmp_path / "home")
    return tmp_path / "home"


def histories_of(*folders):
    return {folder: read_history(folder) for folder in folders}


@pytest.mark.parametrize("changes", [5, 40])
async def test_a_rescue_sets_all_own_work_aside(config, tab_of_today, home, changes):
    own_page = await prepare(config, home, changes, presenter=True)
    async with rescuing(config, histories_of(home)) as (made, origin):
        assert await offer(own_page, origin) == 202
        assert made.best is None
        assert await offer(tab_of_today, origin) == 202
        (folder,) = made.save(await made.wait(), home)
    assert count_in(folder) == 1 + 100 * changes
    assert load_identity(folder) == config.identity
    async with running(config, home) as bridge:
        assert await offer(own_page, bridge.origin) == 204
        await lesson(bridge)
        assert await count_at(bridge) == 21
    ((found, record),) = read_set_aside_records(home).items()
    assert (found, record.left_out, record.replayed) == (folder, changes, False)
    assert str(own_page.replica.epoch) in (home / "ignored-epochs").read_text().split()


async def test_the_class_beats_a_phone_that_was_tried_at_home(config, tab_of_today, home):
    tried = await prepare(config, home, 5)
    async with rescuing(config, histories_of(home)) as (made, origin):
        for tab in (tried, tab_of_today, tried):
            await offer(tab, origin)
        assert (await made.wait()).copy.machine.state["count"] == 21


async def test_a_laptop_that_has_all_of_the_class_keeps_what_came_later(config, tab_of_today):
    await prepare(config, config.data_dir, 2)
    async with rescuing(config, histories_of(config.data_dir)) as (made, origin):
        await offer(tab_of_today, origin)
        assert made.save(await made.wait(), config.data_dir) == []
    assert count_in(config.data_dir) == 221


async def test_damaged_data_does_not_stop_a_rescue(config, tab_of_today, home):
    (home / "replica.sqlite3").write_bytes(b"damaged" * 999)
    async with rescuing(config) as (made, origin):
        await offer(tab_of_today, origin)
        (folder,) = made.save(await made.wait(), home)
    assert (folder / "replica.sqlite3").read_bytes() == b"damaged" * 999
    assert count_in(home) == 21


async def test_nothing_is_replaced_unless_it_was_set_aside(config, tab_of_today, home):
    await prepare(config, home, 2)
    (home / "set-aside").write_text("in the way")
    async with rescuing(config, histories_of(home)) as (made, origin):
        await offer(tab_of_today, origin)
        with pytest.raises(StorageError):
            made.save(await made.wait(), home)
    assert count_in(home) == 201
    (home / "set-aside").unlink()


async def test_an_open_page_of_another_server_here_is_no_wrong_class(config):
    token = new_identity().presenter_token
    async with rescuing(config, {}, [token]) as (made, origin):
        params = {"key": AddressProver(token).key, "nonce": "0" * 32}
        assert (await http("GET", origin + PROOF_PATH, params=params)).status_code == 403
        assert not made._endpoint.other_class_asked


@pytest.mark.parametrize("into", ["copy", "new"])
async def test_archive_files_that_the_laptop_has_stay_usable(config, tmp_path, into):
    app = load_app(voting.VOTING)
    config = dataclasses.replace(
        config, app_dir=voting.VOTING, initial_state=app.initial_state, version=app.version
    )
    async with running(config, config.data_dir) as first, voting.teacher_at(first) as teacher:
        await lesson(first, server=app, presenter=True)
        await voting.first_class(first, teacher)
        await voting.next_class(teacher)
        await voting.archived(teacher)
    shutil.copytree(config.data_dir, tmp_path / "copy")
    async with running(config, config.data_dir) as first, voting.teacher_at(first) as teacher:
        tab = await lesson(first, server=load_app(voting.VOTING), presenter=True)
        await teacher.send({"type": "open_poll", "poll_id": "p1"})
    async with rescuing(config, histories_of(tmp_path / "copy")) as (made, origin):
        await offer(tab, origin)
        assert made.save(taken := await made.wait(), tmp_path / into) == []
    assert "archive" not in taken.report(tmp_path / into, voting.VOTING)
    async with running(config, tmp_path / into) as new, voting.teacher_at(new) as teacher:
        await lesson(new, server=load_app(voting.VOTING), presenter=True)
        file = await voting.archived(teacher)
        await eventually(lambda: list((tmp_path / into).glob(f"files/manifests/{file.id}*")))
        assert await voting.read(new, teacher) == ["Lovelace", "Timbuktu"]


# --- under a plain `ftweb run` ----------------------------------------------------------------


async def is_turned_away(bridge, tab):
    try:
        await bridge.join(tab.prover, client="page", epoch=tab.replica.epoch)
    except AssertionError as error:
        return "closed with 1001" in str(error)
    return False


@pytest.mark.parametrize("settle_seconds", [0, 3600])
async def test_the_class_is_saved_before_a_phone_joins_a_laptop_with_much_work(
    config, tab_of_today, home, monkeypatch, settle_seconds
):
    await prepare(config, home, 40)
    monkeypatch.setattr(catch_up, "SETTLE_SECONDS", settle_seconds)
    for _ in range(2):  # the same class is saved once
        async with running(config, home) as bridge:
            teacher = await bridge.join(bridge.prover(presenter=True))
            assert await is_turned_away(bridge, tab_of_today)
            assert await offer(tab_of_today, bridge.origin) == 204
            assert counts_set_aside(home) == [21]
            assert not await is_turned_away(bridge, tab_of_today)
            told = await teacher.wait(frames.Welcome, lambda frame: frame.notices)
            assert "Phones had a class" in told.notices[0].text
        assert count_in(home) == 4001


def copy_of_next_epoch(tab):
    """Return what a tab has once it has begun an epoch without the bridge."""
    replica, machine = tab.replica, tab.replica.machine
    app = AppIdentity(guid=machine.guid, name=machine.name, bundle="", initial_state=None)
    saved, epoch = replica._storage.load(), next_epoch(replica.epoch, 0)
    return write_copy(build_epoch(saved, app, epoch=epoch, node_id=tab.node_id, at=None))


@pytest.mark.parametrize("make_copy", [copy_of, copy_of_next_epoch])
@pytest.mark.parametrize("later, set_aside", [(0, []), (1, [21])])
async def test_a_log_that_continues_where_the_laptop_was_killed_is_no_other_class(
    config, tmp_path, make_copy, later, set_aside
):
    killed = tmp_path / "killed"
    async with running(config, config.data_dir) as bridge:
        tab = await lesson(bridge, 1)
        shutil.copytree(config.data_dir, killed)
        await tab.request({"add": 20})
    await prepare(config, killed, later)
    async with running(config, killed) as bridge:
        assert await offer(tab, bridge.origin, copy=make_copy(tab)) == 204
        assert counts_set_aside(killed) == set_aside


async def test_work_from_before_the_start_is_not_replayed_in_part(
    config, tab_of_today, home, caplog
):
    await prepare(config, home, 5)
    async with running(config, home) as bridge:
        await lesson(bridge, 3000)
        assert await offer(tab_of_today, bridge.origin) == 202
        await has_restarted(bridge, caplog)
        await lesson(bridge)
        assert await count_at(bridge) == 21
    assert counts_set_aside(home) == [3501]


async def test_a_restore_over_other_work_saves_the_class(config, tab_of_today, home, tmp_path):
    await prepare(config, home, 1)
    restore(tmp_path / "old.zip", home)
    async with running(config, home) as bridge:
        assert await offer(tab_of_today, bridge.origin) == 204
        assert counts_set_aside(home) == [21]
    assert count_in(home) == 1


async def test_of_several_phones_only_the_most_advanced_is_saved(config, tab_of_today, home):
    await prepare(config, home, 40)
    async with running(config, config.data_dir) as school:
        tab = await lesson(school, 1)
        short = copy_of(tab)
        await tab.request({"add": 1})
    queue = saver.ClassSaver(home)
    async with rescuing(config) as (made, origin):
        for copy in (short, None):
            await offer(tab, origin, copy=copy)
            queue.add(made.best, OwnWork(changes=0, after=0, last=0))
    assert queue.is_waiting(tab.source.device_id)
    await queue.save_queued()
    assert not queue.is_waiting(tab.source.device_id)
    async with running(config, home) as bridge:
        assert await offer(tab, bridge.origin, copy=short) == 204
    assert counts_set_aside(home) == [23]


async def save_as_from_phones(config, tab, data_dir):
    queue = saver.ClassSaver(data_dir)
    async with rescuing(config) as (made, origin):
        await offer(tab, origin)
        queue.add(made.best, OwnWork(changes=1, after=0, last=0))
    await queue.save_queued()


async def test_a_class_that_the_laptop_has_got_since_ends_its_notice_and_gives_up_its_room(
    config, tab_of_today, home, tmp_path, monkeypatch
):
    monkeypatch.setattr(saver, "SAVED_CLASSES", 2)
    school = config.data_dir
    shutil.copytree(home, tmp_path / "other")
    await save_as_from_phones(config, await prepare(config, home, 1), school)
    await save_as_from_phones(config, tab_of_today, school)
    async with running(config, school) as bridge:
        await lesson(bridge)
        teacher = await bridge.join(bridge.prover(presenter=True))
        await eventually(lambda: any(r.is_merged for r in read_set_aside_records(school).values()))
        await teacher.wait(frames.Welcome, lambda frame: len(frame.notices) == 1)
    records = read_set_aside_records(school).items()
    assert {count_in(folder): one.is_unread for folder, one in records} == {21: False, 101: True}
    await save_as_from_phones(config, await prepare(config, tmp_path / "other", 2), school)
    assert counts_set_aside(school) == [101, 201]


async def test_invented_classes_neither_replace_the_data_nor_fill_the_disk(
    config, tab_of_today, home, tmp_path, monkeypatch, caplog
):
    monkeypatch.setattr(saver, "SAVED_CLASSES", 2)
    monkeypatch.setattr(saver, "RETRY_SECONDS", 0)
    await prepare(config, home, 40)
    invented = []
    for number in range(5):
        shutil.copytree(tmp_path / "old", tmp_path / f"invented{number}")
        invented.append(copy_of(await prepare(config, tmp_path / f"invented{number}", number + 1)))
    assert len({json.loads(copy)["epoch"] for copy in invented}) == 5
    async with asyncio.timeout(3 * PATIENCE), running(config, home) as bridge:
        present = await lesson(bridge)
        assert await offer(present, bridge.origin, copy=invented[0]) == 204
        assert counts_set_aside(home) == [], "a voucher of this lesson counts for nothing"
        answers = [await offer(tab_of_today, bridge.origin, copy=copy) for copy in invented]
        assert answers == [204, 204, 202, 202, 429]
        assert counts_set_aside(home) == [101, 201]
        assert "no room for another class" in caplog.text
        assert await is_turned_away(bridge, tab_of_today)
        assert await offer(present, bridge.origin) == 204
        assert await count_at(bridge) == 4001

        shutil.rmtree(home / "set-aside")
        assert await offer(tab_of_today, bridge.origin, copy=invented[2]) == 204
        assert counts_set_aside(home) == [301, 401]
