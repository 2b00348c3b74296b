"""The voting app's archive, with real bridges, sockets and disks."""

import dataclasses
import errno
import hashlib
import time

import pytest

import ftweb
from ftweb.app import load_app
from ftweb.bridge import archivist
from ftweb.bridge.base.private import write_private
from ftweb.bridge.files import store
from ftweb.bridge.files.store import FileStore
from ftweb.errors import RequestError
from ftweb.files import parse_manifest
from ftweb.limits import FILES_ARCHIVED_SECONDS, FILES_UNNAMED_SECONDS
from ftweb.protocol import codec, frames
from tests.bridge.conftest import PATIENCE, Bridge, eventually
from tests.bridge.test_bridges import on_phones
from tests.examples.conftest import EXAMPLES

__all__ = ["on_phones"]

VOTING = EXAMPLES / "voting"
KEY = "01:pepper"
SECRETS = ("Lovelace", "Timbuktu", "pepper")


@pytest.fixture
def config(config):
    server = load_app(VOTING)
    return dataclasses.replace(
        config,
        app_dir=VOTING,
        initial_state=server.initial_state,
        version=server.version,
        on_quorum_loss="continue",
    )


async def tab(bridge):
    return await bridge.tab(load_app(VOTING))


def teacher_at(bridge):
    return ftweb.connect(bridge.origin, presenter_token=bridge.config.identity.presenter_token)


async def first_class(bridge, teacher):
    ada = await bridge.join()
    key = {"sealed": teacher.seal(KEY), "commitment": hashlib.sha256(KEY.encode()).hexdigest()}
    quiz = {"type": "create_poll", "kind": "single", "question": "?", "options": ["a", "b"]}
    await ada.request({"type": "set_name", "name": "Lovelace"})
    asked = await teacher.send(quiz | {"key": key})
    await ada.request({"type": "vote", **asked, "choice": "1"})
    await teacher.send({"type": "reveal", **asked, "key": KEY})
    asked = await teacher.send({"type": "create_poll", "kind": "text", "question": "Where?"})
    await ada.request({"type": "vote", **asked, "choice": "Timbuktu"})
    return ada


async def next_class(teacher):
    await teacher.send({"type": "start_run", "lesson_id": "l0"})


async def archived(teacher):
    def saved(state):
        return "file" in state["_archive"].get("r1", ())

    return parse_manifest((await teacher.wait_for(saved, PATIENCE))["_archive"]["r1"]["file"])


async def read(bridge, teacher):
    """The archived class's names and written answers."""
    response = await bridge.get(f"/ftweb/files/{(await archived(teacher)).id}")
    run = teacher.open(response.text)
    return [*run["names"]["_of"].values(), *run["polls"]["p2"]["_of"].values()]


async def standby(bridge):
    """A phone that has caught up with the log."""
    phone = await tab(bridge)
    await eventually(lambda: phone.node_id in phone.replica.node.configuration.members)
    await eventually(lambda: phone.replica.node.is_current and phone.replica.machine.guid)
    return phone


def secrets_at(client):
    received = "".join(map(codec.encode, client.frames))
    return [secret for secret in SECRETS if secret in received]


async def test_no_byte_of_an_earlier_class_reaches_a_student_or_a_standby(bridge):
    await (await tab(bridge)).hosts()
    async with teacher_at(bridge) as teacher:
        ada = await first_class(bridge, teacher)
        assert secrets_at(await standby(bridge)) == list(SECRETS)
        start = ada.of(frames.State)[0]
        await next_class(teacher)
        file = await archived(teacher)
        await teacher.send({"type": "open_poll", "poll_id": "p1"})

        student = await bridge.join(epoch=start.epoch, state_index=start.index)
        await student.request({"type": "tally", "poll_id": "p2"})
        phone = await standby(bridge)
        await student.request({"type": "vote", "poll_id": "p1", "choice": "0"})
        await eventually(lambda: phone.replica.machine.state["polls"]["p1"]["voters"])
        assert (secrets_at(student), secrets_at(phone)) == ([], [])
        assert "right" not in phone.replica.machine.state["polls"]["p1"]

        sealed = (await bridge.get(f"/ftweb/files/{file.id}")).text
        assert not any(secret.encode() in bytes.fromhex(sealed) for secret in SECRETS)
        async with ftweb.connect(bridge.origin, token=bridge.config.identity.join_token) as other:
            with pytest.raises(RequestError, match="sealed for somebody else"):
                other.open(sealed)
        assert await read(bridge, teacher) == ["Lovelace", "Timbuktu"]


@pytest.mark.usefixtures("on_phones")
async def test_nor_does_the_journal_tell_after_phones_have_vanished(config):
    """The epoch is provisional then, until an archived value makes it firm."""
    bridge = Bridge(config)
    await bridge.start()
    try:
        tabs = [await tab(bridge) for _ in range(2)]
        await eventually(lambda: any(len(one.replica.status.voters) == 3 for one in tabs))
        for one in tabs:
            one.muted = True
        await eventually(lambda: tabs[0].of(frames.Status)[-1].epoch > tabs[0].replica.epoch)
        for one in tabs:
            await one.kill()
        host = await tab(bridge)
        await host.hosts()
        async with teacher_at(bridge) as teacher:
            await first_class(bridge, teacher)
            await eventually(
                lambda: host.replica.node.applied_index == host.replica.node.last_index
            )
            journal = list(host.replica.machine.lineage.journal)
            assert all(secret in str(journal) for secret in SECRETS)
            await next_class(teacher)
            await archived(teacher)
            await teacher.send({"type": "open_poll", "poll_id": "p1"})
            phone = await standby(bridge)
            assert secrets_at(phone) == []
            lineage = phone.replica.machine.lineage
            assert (lineage.provisional, lineage.since, lineage.journal) == (False, 0, [])
    finally:
        await bridge.stop()


@pytest.fixture
def disk(monkeypatch):
    """Its disk is full until ``disk.clear()``."""
    full = [OSError(errno.ENOSPC, "No space left on device")]

    def write(path, data):
        if full:
            raise full[0]
        write_private(path, data)

    monkeypatch.setattr(store, "write_private", write)
    monkeypatch.setattr(archivist, "RETRY_SECONDS", 0.05)
    return full


@pytest.mark.parametrize("lost", ["host", "laptop"])
async def test_a_class_stays_in_the_state_until_it_is_on_the_disk(bridge, disk, lost, caplog):
    host = await tab(bridge)
    await host.hosts()
    async with teacher_at(bridge) as teacher:
        await first_class(bridge, teacher)
        await next_class(teacher)
        await eventually(lambda: "disk is full" in caplog.text)
    assert "Timbuktu" in str(host.replica.machine.state)
    await host.kill()
    if lost == "laptop":
        await bridge.stop()
        await bridge.start()
    disk.clear()
    await (await tab(bridge)).hosts()
    async with teacher_at(bridge) as teacher:
        await archived(teacher)
    await bridge.stop()
    await bridge.start()
    async with teacher_at(bridge) as teacher:
        assert await read(bridge, teacher) == ["Lovelace", "Timbuktu"]


async def test_a_second_bridge_gets_the_same_file(bridge):
    host = await tab(bridge)
    await host.hosts()
    second = bridge.another("second")
    await second.start()
    try:
        await eventually(lambda: len(host.replica.node.configuration.members) == 3)
        async with teacher_at(bridge) as teacher:
            await first_class(bridge, teacher)
            await next_class(teacher)
            file = await archived(teacher)
            for one in (bridge, second):
                chunks = one.config.data_dir / "files" / "chunks"
                await eventually(lambda chunks=chunks: list(chunks.glob(f"*/{file.chunks[0]}")))
                assert await read(one, teacher) == ["Lovelace", "Timbuktu"]
    finally:
        await second.stop()


def test_a_file_of_the_archive_outlasts_its_name_by_a_week(tmp_path, monkeypatch):
    file = ftweb.files.describe("a", "text/plain", [b"sealed"], chunk_bytes=65536)
    files, now = FileStore(tmp_path), time.time()
    files.save(file, b"sealed")
    files.spare(file.id)
    for later, kept in ((0, True), (2 * FILES_UNNAMED_SECONDS, False)):
        monkeypatch.setattr(time, "time", lambda later=later: now + FILES_ARCHIVED_SECONDS + later)
        files = FileStore(tmp_path)
        files.sweep([])
        assert (files.get(file.id) is not None, files.used) == (kept, 6 * kept)
