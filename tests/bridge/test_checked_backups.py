"""A backup has the right verdicts, although the auditor lags behind the data."""

import asyncio
import dataclasses
import io
import sys
import zipfile

import pytest

from ftweb.app import load_app
from ftweb.bridge.auditing import service
from ftweb.bridge.backups import copies
from ftweb.bridge.backups.restore import restore
from ftweb.bridge.base.config import load_bridge_id
from ftweb.bridge.data.checked import LEDGER_FILE
from tests.bridge.backups.backups import BackupReader, take_backup
from tests.bridge.conftest import PATIENCE, Bridge, eventually
from tests.bridge.finding.phones import offer, phone_at
from tests.bridge.laptops import teacher_at
from tests.bridge.rescue import test_rescue as rescues
from tests.bridge.test_auditing import (
    FIRST,
    ask_a_quiz,
    config,  # noqa: F401 - a fixture
    end_class,
    open_host,
    read_verdicts,
    running,
    teach,
)
from tests.examples.liars import VOTING, change_a_ballot


@pytest.fixture
def pause_rounds(monkeypatch):
    """Return a function that sets how long the auditor rests, unless somebody waits for it."""

    def pause(seconds):
        monkeypatch.setattr(service, "ROUND_SECONDS", seconds)
        monkeypatch.setattr(service, "BUSY_SECONDS", seconds)

    return pause


async def run_backup_command(bridge, file):
    arguments = "-m", "ftweb", "backup", file, "--data", bridge.config.data_dir
    assert await (await asyncio.create_subprocess_exec(sys.executable, *arguments)).wait() == 0
    return file.read_bytes()


async def read_both_ways(bridge, backup, folder):
    """Return a backup's verdicts when a page adds from it, and when it is restored."""
    async with BackupReader(bridge) as reader:
        added = (await reader.open(backup)).answer["verdicts"]
    (file := folder / "restored.zip").write_bytes(backup)
    restore(file, other := folder / "other")
    moved = dataclasses.replace(bridge.config, data_dir=other, bridge_id=load_bridge_id(other))
    async with running(Bridge(moved)) as laptop:
        return added, await read_verdicts(laptop)


@pytest.mark.parametrize("way", ["download", "command", "dated copy"])
async def test_a_lesson_that_has_just_ended_is_checked_in_a_backup(
    config,  # noqa: F811
    way,
    pause_rounds,
    monkeypatch,
    tmp_path,
):
    monkeypatch.setattr(copies, "COPY_SECONDS", 0.05)
    is_due, is_allowed = copies.Copier._is_due, asyncio.Event()
    monkeypatch.setattr(copies.Copier, "_is_due", lambda one: is_allowed.is_set() and is_due(one))
    async with running(Bridge(dataclasses.replace(config, copies=True))) as bridge:
        await open_host(bridge)
        async with teacher_at(bridge) as teacher:
            await ask_a_quiz(bridge, teacher)
            await read_verdicts(bridge)
            pause_rounds(8 if way == "command" else 600)
            await end_class(teacher)
        if way == "download":
            backup = await take_backup(bridge)
        elif way == "command":
            backup = await run_backup_command(bridge, tmp_path / "backup.zip")
        else:
            is_allowed.set()
            await eventually(lambda: copies.list_dated_copies(config.data_dir), patience=PATIENCE)
            backup = copies.list_dated_copies(config.data_dir)[-1].read_bytes()
        wanted = {FIRST: "checked", "r2": "checked"}
        assert await read_both_ways(bridge, backup, tmp_path) == (wanted, wanted)


@pytest.mark.parametrize("lie, verdict", [(None, "checked"), (change_a_ballot, "differing")])
async def test_what_a_backup_has_unchecked_is_checked_when_it_is_read(
    bridge, lie, verdict, pause_rounds, monkeypatch, tmp_path
):
    await open_host(bridge, lie)
    async with teacher_at(bridge) as teacher:
        lesson = await teacher.send({"type": "create_lesson", "title": "Deleted before"})
        await teacher.send({"type": "delete_lesson", **lesson})
        await read_verdicts(bridge)
        pause_rounds(600)
        await ask_a_quiz(bridge, teacher)
    with monkeypatch.context() as patch:
        patch.setattr(service.Auditing, "_do_round", lambda _: asyncio.sleep(0))
        patch.setattr(service, "LEDGER_SECONDS", 0)
        patch.setattr("ftweb.bridge.backups.backup.may_have_continued", lambda _: False)
        backup = await take_backup(bridge)
    assert await read_both_ways(bridge, backup, tmp_path) == ({FIRST: verdict},) * 2
    assert b"Deleted before" not in zipfile.ZipFile(io.BytesIO(backup)).read("replica.sqlite3")


async def rescue_from(tab, config, data_dir):  # noqa: F811
    async with rescues.rescuing(config) as (made, origin):
        assert await offer(tab, origin) == 202
        made.save(await made.wait(), data_dir)


async def open_backup(bridge, backup):
    async with BackupReader(bridge) as reader:
        await reader.open(backup)


async def test_a_backup_brings_its_verdicts_to_a_rescued_class(config, tmp_path):  # noqa: F811
    """Only for finished lessons that are the same: r2 has changed since, and r3 is in progress."""
    async with running(Bridge(config)) as first, teacher_at(first) as teacher:
        tab = await phone_at(first, server=load_app(VOTING), presenter=True)
        await tab.hosts()
        for _ in range(2):
            await ask_a_quiz(first, teacher)
            await end_class(teacher)
        await ask_a_quiz(first, teacher)
        assert await read_verdicts(first) == dict.fromkeys((FIRST, "r2", "r3"), "checked")
        backup = await take_backup(first)
        tab.replica.forget_log()  # as in a longer lesson; a whole log could be checked
        correction = {"run_id": "r2", "poll_id": "p2", "sealed": teacher.seal("1:salt"), "at": 1}
        await teacher.send({"type": "put_correction", **correction})
    await rescue_from(tab, config, tmp_path / "new")
    wanted = {FIRST: "checked", "r2": "missed", "r3": "missed"}
    async with rescues.running(config, tmp_path / "new") as new:
        assert await read_verdicts(new) == dict.fromkeys(wanted, "missed")
        await open_backup(new, backup)
        assert await read_verdicts(new) == wanted
    async with rescues.running(config, tmp_path / "new") as new:
        assert await read_verdicts(new) == wanted


async def test_a_backup_does_not_end_a_difference(bridge):
    await teach(bridge, change_a_ballot)
    with (
        zipfile.ZipFile(io.BytesIO(await take_backup(bridge))) as taken,
        zipfile.ZipFile(changed := io.BytesIO(), "w") as mended,
    ):
        for name in taken.namelist():
            data = taken.read(name)
            is_ledger = name == LEDGER_FILE
            mended.writestr(name, data.replace(b'"differing"', b'"mended"') if is_ledger else data)
    await open_backup(bridge, changed.getvalue())
    assert (await read_verdicts(bridge))[FIRST] == "differing"
