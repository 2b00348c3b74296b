"""A laptop that lacks the lesson takes it from the tabs."""

import asyncio
import contextlib
import dataclasses
import json
import re
import shutil

import pytest

from ftweb.app import load_app
from ftweb.bridge.backups.backup import write_backup
from ftweb.bridge.backups.restore import restore
from ftweb.bridge.backups.set_aside import read_set_aside_records
from ftweb.bridge.base.bundle import make_bundle
from ftweb.bridge.base.config import load_bridge_id, load_identity
from ftweb.bridge.data.database import read_database
from ftweb.bridge.data.hosting import load_order, restrict_hosting
from ftweb.bridge.finding import collector as collection
from ftweb.bridge.group.join import load_bridges
from ftweb.bridge.rescue import catch_up, rescue
from ftweb.errors import FtwebError
from ftweb.protocol import frames
from tests.bridge import test_archivist as voting
from tests.bridge.conftest import PATIENCE, Bridge, eventually, make_server
from tests.bridge.finding.phones import ask, copy_of, offer, phone_at


@pytest.fixture(autouse=True)
def quickly(monkeypatch):
    monkeypatch.setattr(collection, "GATHER_SECONDS", 0.05)
    monkeypatch.setattr(rescue, "DOUBT_SECONDS", 0.1)
    monkeypatch.setattr("ftweb.rejoin.life.LISTEN_SECONDS", 0.1)


@contextlib.asynccontextmanager
async def rescuing(config, histories=None, other_tokens=(), **other):
    search = rescue.Search(
        presenter_token=config.identity.presenter_token,
        name="any",
        bundle=make_bundle(config.app_dir).tab_sha256,
        host="127.0.0.1",
        port=0,
        mdns=False,
    )
    made = rescue.Rescue(dataclasses.replace(search, **other), histories, other_tokens)
    async with asyncio.timeout(PATIENCE), made.listen_for_pages() as port:
        yield made, f"http://127.0.0.1:{port}"


@contextlib.asynccontextmanager
async def running(config, data_dir, **more):
    own = {"identity": load_identity(data_dir), "bridge_id": load_bridge_id(data_dir)}
    bridge = Bridge(dataclasses.replace(config, data_dir=data_dir, **own, **more))
    await bridge.start()
    try:
        yield bridge
    finally:
        await bridge.stop()


async def lesson(bridge, *amounts, **who):
    tab = await phone_at(bridge, **who)
    await tab.hosts()
    for amount in amounts:
        await tab.request({"add": amount})
    return tab


async def count_at(bridge):
    return (await (await bridge.join()).wait(frames.State)).value["count"]


def count_in(data_dir):
    with read_database(data_dir) as database:
        return database.machine.state["count"]


def counts_set_aside(data_dir):
    records = read_set_aside_records(data_dir).items()
    return sorted(count_in(folder) for folder, record in records if record.kind == "data")


async def test_the_first_laptop_brings_the_archive(config, tmp_path):
    app = load_app(voting.VOTING)
    config = dataclasses.replace(
        config, app_dir=voting.VOTING, initial_state=app.initial_state, version=app.version
    )
    async with running(config, config.data_dir) as first, voting.teacher_at(first) as teacher:
        host = await lesson(first, server=app, presenter=True)
        tab = await phone_at(first, load_app(voting.VOTING))
        await voting.first_class(first, teacher)
        await voting.next_class(teacher)
        file = await voting.archived(teacher)
        await eventually(lambda: tab.replica.node.last_index == host.replica.node.last_index)
    async with rescuing(config) as (made, origin):
        assert await offer(tab, origin) == 202
        made.save(taken := await made.wait(), tmp_path / "new")
    report = taken.report(tmp_path / "new", voting.VOTING)
    assert re.search(r"Phones do not have the archive: a class, \d+ \w+, 1 student\. ", report)
    assert "archived as r1" in taken.report(tmp_path / "new", None)
    assert load_identity(tmp_path / "new") == config.identity
    assert load_bridges(tmp_path / "new") == (first.origin,)
    async with running(config, tmp_path / "new") as new, voting.teacher_at(new) as teacher:
        await lesson(new, server=load_app(voting.VOTING), presenter=True)
        await teacher.send({"type": "open_poll", "poll_id": "p1"})
        async with running(config, config.data_dir, port=first.port):
            await eventually(lambda: list((tmp_path / "new").rglob(file.chunks[-1])))
        assert await voting.read(new, teacher) == ["Lovelace", "Timbuktu"]


@pytest.mark.parametrize("way, is_restricted", [("switch", True), ("flag", False)])
async def test_only_the_switch_about_hosting_is_in_a_copy(config, tmp_path, way, is_restricted):
    if way == "flag":
        restrict_hosting(config.data_dir, on=True)
    async with running(config, config.data_dir) as first:
        tab = await lesson(first, 1, presenter=True)
        if way == "switch":
            async with voting.teacher_at(first) as teacher:
                await teacher.restrict_hosting()
    async with rescuing(config) as (made, origin):
        assert await offer(tab, origin) == 202
        made.save(await made.wait(), tmp_path / "new")
    async with running(config, tmp_path / "new") as new:
        assert await count_at(new) == 1
    assert (load_order(tmp_path / "new") == load_order(config.data_dir)) is is_restricted


async def test_the_longest_signed_log_is_taken(bridge):
    tab = await lesson(bridge, 1)
    short = copy_of(tab)
    await tab.request({"add": 20})
    await tab.request({"add": 300})
    forged = copy_of(tab).replace('{"add":300}', '{"add":301}')
    async with rescuing(bridge.config) as (made, origin):
        for copy in (short, forged, short):
            await offer(tab, origin, copy=copy)
        assert (await made.wait()).copy.machine.state["count"] == 21


async def test_a_damaged_copy_is_refused(bridge):
    tab = await lesson(bridge, 1)
    text = copy_of(tab)
    entries = json.loads(text)["entries"]
    changes = (
        *({"entries": some} for some in ([], entries[:1], entries[1:], entries[:2] + entries[3:])),
        *({"epoch": epoch} for epoch in (0, -1, 2**70, "1")),
    )
    damaged = [json.dumps(json.loads(text) | change) for change in changes]
    async with rescuing(bridge.config) as (made, origin):
        for copy in (*damaged, text[:-9], "[" * 9999, text.replace(bridge.config.guid, "0" * 32)):
            assert await offer(tab, origin, copy=copy) == 400, copy[:99]
        assert made.best is None


async def test_only_a_device_that_may_host_is_believed(config):
    app = make_server()
    app.hosting = "trusted"
    async with running(config, config.data_dir, helpers=()) as bridge:
        teacher = await lesson(bridge, 1, server=app, presenter=True)
        phone, copy = await bridge.join(client="page"), copy_of(teacher)
        async with rescuing(config) as (made, origin):
            overheard = teacher.of(frames.Welcome)[0].voucher
            assert await offer(phone, origin, copy=copy, voucher=overheard) == 400
            await offer(phone, origin, copy=copy)
            assert made.best is None
            await phone.request({"ftweb": "offer"})
            await teacher.request(
                {"ftweb": "trust", "device_id": phone.source.device_id, "trusted": True}
            )
            phone.link.send(frames.NodeUp(node_id="node", visible=True))
            await eventually(lambda: len(phone.of(frames.Welcome)) == 2)
            await offer(phone, origin, copy=copy)
            assert not (await made.wait()).presenter


async def test_a_wrong_link_or_another_app_gets_one_sentence(bridge):
    tab = await lesson(bridge, 1)
    async with rescuing(bridge.config, presenter_token="x" * 22) as (made, origin):
        assert await ask(tab, origin) is None
        with pytest.raises(FtwebError, match=r"^[^.]*another presenter's link\.$"):
            await made.wait()
    async with rescuing(bridge.config, bundle="0" * 64) as (made, origin):
        await offer(tab, origin)
        with pytest.raises(FtwebError, match=r"^The class 'tests' runs another app[^.]*\.$"):
            await made.wait()


@pytest.fixture
async def tab_of_today(config, tmp_path, monkeypatch):
    """Its count is 21. A backup and the directory ``old`` are from when it was 1, long ago."""
    monkeypatch.setattr(catch_up, "SETTLE_SECONDS", 0)
    async with running(config, config.data_dir) as bridge:
        await lesson(bridge, 1)
    with read_database(config.data_dir) as read:
        write_backup(
            tmp_path / "old.zip", config.data_dir, database=read.copy, saves=read.saves, shared=True
        )
    shutil.copytree(config.data_dir, tmp_path / "old")
    async with running(config, config.data_dir) as bridge:
        return await lesson(bridge, 20)


async def has_restarted(bridge, caplog):
    await eventually(lambda: "on the word of device" in caplog.text)
    assert not bridge._task.done(), bridge._task.result()


async def test_a_restored_backup_catches_up_and_keeps_its_own(
    config, tab_of_today, tmp_path, caplog
):
    restore(tmp_path / "old.zip", tmp_path / "new")
    async with running(config, tmp_path / "new") as bridge:
        await lesson(bridge, 300)
        with pytest.raises(AssertionError, match="closed with 1001"):
            await bridge.join(tab_of_today.prover, client="page", epoch=tab_of_today.replica.epoch)
        assert await offer(tab_of_today, bridge.origin) == 202
        await has_restarted(bridge, caplog)
        await lesson(bridge)
        assert await count_at(bridge) == 321


async def test_a_laptop_that_has_missed_the_lesson_catches_up(
    config, tab_of_today, tmp_path, caplog
):
    async with running(config, tmp_path / "old") as bridge:
        assert await offer(tab_of_today, bridge.origin) == 202
        await has_restarted(bridge, caplog)
        assert await count_at(bridge) == 21


async def test_going_back_on_purpose_is_not_undone(config, tab_of_today, tmp_path):
    restore(tmp_path / "old.zip", config.data_dir)
    async with running(config, config.data_dir) as bridge:
        assert await offer(tab_of_today, bridge.origin) == 204
        assert await count_at(bridge) == 1
    assert counts_set_aside(config.data_dir) == [], "what the restore has replaced has it all"


async def test_a_backup_that_has_taught_takes_no_copy_but_saves_it(config, tab_of_today, tmp_path):
    restore(tmp_path / "old.zip", tmp_path / "new")
    async with running(config, tmp_path / "new") as bridge:
        await lesson(bridge, *[1] * 33)
        assert await offer(tab_of_today, bridge.origin) == 204
        assert counts_set_aside(tmp_path / "new") == [21]
        assert await count_at(bridge) == 34
    assert not (tmp_path / "new" / "restored").exists()


async def test_kept_requests_run_once_and_forged_ones_never(hosted):
    bridge, _ = hosted
    phone = await bridge.join()
    await phone.open_session()
    sender = {"client_id": phone.source.client_id, "session": phone.session}
    items = [
        sender | {"serial": n, "request": {"add": n}, "proof": phone.signed(n, {"add": 1}).proof}
        for n in (1, 2)
    ]
    left = frames.FinalPosition(node="kept", epoch=1, term=1, index=9)
    for receipt in ("first", "again"):
        phone.link.send(frames.Kept(receipt=receipt, left=left, items=items))
        await phone.wait(frames.Pong, lambda pong, wanted=receipt: pong.receipt == wanted)
        assert await count_at(bridge) == 1
