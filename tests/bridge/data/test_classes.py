"""Archived classes and their pictures, through damage, backups and deletion."""

import asyncio
import contextlib
import dataclasses
import io
import os
import shutil
import time
import zipfile
from types import SimpleNamespace
from urllib.parse import unquote

import httpx
import pytest

from ftweb.bridge import archivist
from ftweb.bridge.access.gate import Gate
from ftweb.bridge.access.security import AllowedHosts
from ftweb.bridge.backups import backup, copies
from ftweb.bridge.backups.copies import list_dated_copies
from ftweb.bridge.base.layout import COPY_EXPIRY_DAYS
from ftweb.bridge.files import mirror, upkeep
from ftweb.bridge.files.routes import Files
from ftweb.bridge.files.store import FileStore
from ftweb.bridge.replica.chunks import chunk_name
from ftweb.cli.diagnose.doctor import check_data
from ftweb.files import describe, parse_manifest
from ftweb.rejoin import life
from tests.bridge.backups.test_download import post, proven
from tests.bridge.conftest import PATIENCE, Bridge, eventually
from tests.bridge.test_archivist import config, tab, teacher_at
from tests.cli.data.test_backup import command, contents

__all__ = ["command", "config"]

DAY = 86_400
PIXELS = b"the pixels of a map"
PICTURE = describe("map.png", "image/png", [PIXELS], chunk_bytes=65536)
UNUSED = describe("unused.png", "image/png", [b"unused"], chunk_bytes=65536)


@pytest.fixture(autouse=True)
def _quick(monkeypatch):
    monkeypatch.setattr(upkeep, "SWEEP_SECONDS", 0.05)
    monkeypatch.setattr(upkeep, "WAIT_SECONDS", 0.02)
    monkeypatch.setattr(mirror, "MIRROR_SECONDS", 0.05)


@pytest.fixture
def days_pass(monkeypatch):
    def jump(days):
        before, strftime = time.time, time.strftime
        monkeypatch.setattr(time, "time", lambda: before() + days * DAY)
        monkeypatch.setattr(
            time,
            "strftime",
            lambda text, at=None: strftime(text, at or time.localtime(time.time())),
        )

    return jump


@contextlib.asynccontextmanager
async def running(config):
    bridge = Bridge(config)
    await bridge.start()
    try:
        yield bridge
    finally:
        await bridge.stop()


@contextlib.asynccontextmanager
async def teaching(config):
    async with running(config) as bridge:
        await (await tab(bridge)).hosts()
        async with teacher_at(bridge) as teacher:
            yield bridge, teacher


async def upload(bridge, manifest, content):
    bearer = {"authorization": f"Bearer {bridge.config.identity.join_token}"}
    url = f"{bridge.origin}/ftweb/files/{manifest.id}"
    async with httpx.AsyncClient(verify=False, headers=bearer, trust_env=False) as http:
        (await http.put(url, json=manifest.to_dict())).raise_for_status()
        (await http.put(f"{url}/chunks/0", content=content)).raise_for_status()


async def teach(bridge, teacher, name, **more):
    await teacher.send({"type": "rename_run", "name": name})
    asked = await teacher.send({"type": "quick_poll", "kind": "text", "question": "Where?"} | more)
    ada = await bridge.join()
    await ada.request({"type": "set_name", "name": "Lovelace"})
    await ada.request({"type": "vote", **asked, "choice": "Timbuktu"})
    return asked


async def two_classes(config):
    """Returns their files. The first has a picture, and their lesson is deleted."""
    async with teaching(config) as (bridge, teacher):
        await upload(bridge, PICTURE, PIXELS)
        await upload(bridge, UNUSED, b"unused")
        picture = {"type": "create_poll", "picture": {"manifest": PICTURE.to_dict(), "alt": "Map"}}
        for name, more in (("Otters", picture), ("Herons\x1b[2J", {})):
            await teach(bridge, teacher, name, **more)
            await teacher.send({"type": "start_run", "lesson_id": "l0"})
        await teacher.send({"type": "delete_lesson", "lesson_id": "l0"})
        state = await teacher.wait_for(lambda s: "file" in s["_archive"].get("r2", ()), PATIENCE)
    return [parse_manifest(item["file"]) for item in state["_archive"].values()]


@pytest.fixture
async def classes(config):
    return await two_classes(config)


def chunk(data, manifest):
    return data / chunk_name(manifest.chunks[0])


def damage(data, classes):
    chunk(data, classes[0]).unlink()
    os.truncate(chunk(data, classes[1]), 100)
    shutil.rmtree(data / "copies")


def names_both(said):
    return "Otters" in said and "Herons" in said and "\x1b[2J" not in said


async def serves(bridge, *manifests):
    async with asyncio.timeout(PATIENCE):
        for one in manifests:
            while (await bridge.get(f"/ftweb/files/{one.id}")).status_code != 200:  # noqa: ASYNC110
                await asyncio.sleep(0.02)


def traces(place, *secrets):
    """The files that hold one of these, also inside zip files."""
    found = []
    for path in (place, *place.rglob("*")):
        with contextlib.suppress(IsADirectoryError, FileNotFoundError):
            content = path.read_bytes()
            if path.suffix == ".zip":
                with zipfile.ZipFile(io.BytesIO(content)) as archive:
                    content = b"".join(map(archive.read, archive.namelist()))
            if any(secret in content for secret in secrets):
                found.append(path.name)
    return found


# --- damage -----------------------------------------------------------------------------------


async def test_everything_names_lost_classes(config, classes, command, tmp_path, caplog):
    data, file = config.data_dir, tmp_path / "term.zip"
    assert check_data(data).status == "ok"
    damage(data, classes)
    before, check = contents(data), check_data(data)
    assert (check.status, names_both(check.text), contents(data)) == ("problem", True, before)

    file.write_bytes(b"an earlier backup")
    status, said = command("backup", file, "--data", data, "--force")
    assert (status, names_both(said), file.read_bytes()) == (1, True, b"an earlier backup")
    _, said = command("restore", tmp_path / "term.incomplete.zip", "--data", tmp_path / "new")
    assert names_both(said)
    assert "Restored part of" in said

    async with running(config) as bridge:
        await eventually(lambda: names_both(caplog.text))
        answer = await post(bridge, await proven(bridge))
    assert answer.status_code == 200
    assert names_both(unquote(answer.headers["ftweb-missing"]))
    assert (data / "files" / "damaged" / classes[1].chunks[0]).stat().st_size == 100


async def test_a_backup_takes_what_is_lost_from_the_last_one(config, classes, command, tmp_path):
    data, file, new = config.data_dir, tmp_path / "term.zip", tmp_path / "new"
    (data / "set-aside" / "monday").mkdir(parents=True)
    assert "set-aside" in command("backup", file, "--data", data)[1]
    damage(data, classes)
    status, said = command("backup", file, "--data", data, "--force")
    assert (status, names_both(said), check_data(data).status) == (0, True, "ok")
    assert "Missing" not in command("restore", file, "--data", new)[1]
    async with running(dataclasses.replace(config, data_dir=new)) as bridge:
        await serves(bridge, *classes, PICTURE)


async def test_the_start_mends_from_a_dated_copy(config, classes, caplog):
    data = config.data_dir
    chunk(data, classes[0]).write_bytes(b"0" * classes[0].size)
    (data / "files" / "manifests" / f"{classes[1].id}.json").write_text("{")
    chunk(data, PICTURE).unlink()
    assert check_data(data).status == "warning"
    async with running(config) as bridge:
        await eventually(lambda: '"map.png" of "Otters' in caplog.text)
        await serves(bridge, *classes, PICTURE)
    assert len(list((data / "files" / "damaged").iterdir())) == 2


@pytest.mark.users_files("copies/term.zip")
async def test_a_lost_class_keeps_its_picture_and_the_last_good_copy(
    config, command, tmp_path, days_pass, monkeypatch, caplog
):
    monkeypatch.setattr(backup, "COPIED_BYTES", 0)
    data, classes = config.data_dir, await two_classes(config)
    command("backup", tmp_path / "term.zip", "--data", data)
    good = list_dated_copies(data)[0]
    chunk(data, classes[0]).unlink()
    days_pass(40)
    async with running(config) as bridge:
        await eventually(lambda: "Otters" in caplog.text)
        assert chunk(data, PICTURE).exists()
        await eventually(lambda: list_dated_copies(data)[1:] == [good])
        shutil.copy(tmp_path / "term.zip", data / "copies")
        await serves(bridge, *classes)


@pytest.mark.parametrize("fits", [True, False])
async def test_a_dated_copy_has_the_archive_or_says_so(
    config, command, tmp_path, monkeypatch, fits
):
    if not fits:
        monkeypatch.setattr(backup, "COPIED_BYTES", 0)
    files = [*await two_classes(config), PICTURE]
    copy = list_dated_copies(config.data_dir)[0]
    _, said = command("restore", shutil.copy(copy, tmp_path), "--data", tmp_path / "far")
    assert names_both(said) is not fits
    assert {chunk(tmp_path / "far", one).exists() for one in files} == {fits}
    assert "Missing" not in command("restore", copy, "--data", tmp_path / "near")[1]
    async with running(dataclasses.replace(config, data_dir=tmp_path / "near")) as bridge:
        await serves(bridge, *files)


async def test_a_laptop_that_returns_after_weeks_gets_the_archive_and_mends_it(config, days_pass):
    async with running(config) as first:
        host, other = await tab(first), first.another("second").config
        async with running(other) as second:
            await eventually(lambda: len(host.replica.node.configuration.members) == 3)
            await (await second.join()).request({"type": "clock"})
    days_pass(7)
    classes = await two_classes(config)
    days_pass(21)
    for is_damaged in (False, True):
        if is_damaged:
            damage(config.data_dir, classes)
        async with (
            running(config) as first,
            running(dataclasses.replace(other, links=(first.origin,))) as second,
        ):
            await serves(second, *classes, PICTURE)
            await serves(first, *classes, PICTURE)


# --- deletion ---------------------------------------------------------------------------------


@pytest.mark.usefixtures("classes")
async def test_an_archived_class_keeps_its_picture(config, days_pass):
    days_pass(60)
    async with running(config) as bridge:
        await eventually(lambda: not chunk(config.data_dir, UNUSED).exists())
        assert chunk(config.data_dir, PICTURE).exists()
        assert (await bridge.get(f"/ftweb/files/{PICTURE.id}")).content == PIXELS


@pytest.mark.parametrize(
    "doubt",
    [
        {},
        {"phase": life.Listening(0)},
        {"phase": life.Joining(None, claimed=False, since=0, seen=0)},
        {"replaying": True},
        {"guid": ""},
        {"is_current": False},
    ],
)
async def test_only_a_whole_state_gets_a_file_deleted(config, days_pass, doubt):
    whole = {"phase": life.Running(), "replaying": False, "guid": "g", "is_current": True}
    facts = SimpleNamespace(state={}, **whole | doubt)
    files = Files(
        config.data_dir / "files",
        gate=Gate(config.identity),
        hosts=AllowedHosts(port=80),
        replica=SimpleNamespace(machine=facts, node=facts),
    )
    files.store.save(PICTURE, PIXELS)
    days_pass(60)
    await upkeep.Upkeep(files, SimpleNamespace(life=facts, others=list)).round()
    assert chunk(config.data_dir, PICTURE).exists() is bool(doubt)


async def test_the_terminal_is_warned_once_of_low_room(config, caplog, monkeypatch):
    monkeypatch.setattr("ftweb.bridge.files.store.FILES_KEPT", 8)
    facts = SimpleNamespace(state={}, phase=life.Listening(0), replaying=False)
    files = Files(
        config.data_dir / "files",
        gate=Gate(config.identity),
        hosts=AllowedHosts(port=80),
        replica=SimpleNamespace(machine=facts, node=facts),
    )
    files.store = FileStore(config.data_dir / "files", quota=5_000_000, free=0)
    keeper = upkeep.Upkeep(files, SimpleNamespace(life=facts, others=list))
    await keeper.round()
    await keeper.round()
    assert [caplog.text.count(f"room for only {left} more") for left in ("8", "5 MB")] == [1, 1]


async def test_a_deleted_class_leaves_backups_at_once_and_the_disk_in_a_month(
    config, classes, command, tmp_path, days_pass, monkeypatch
):
    data, file = config.data_dir, tmp_path / "term.zip"
    secrets = (b"Otters", b"Lovelace", PIXELS, chunk(data, classes[0]).read_bytes()[:64])
    os.truncate(chunk(data, classes[0]), 100)
    shutil.copy(
        list_dated_copies(data)[0], data / "copies" / "before-version-3-2026-01-01-080000.zip"
    )
    (data / "journal.json").write_text("Lovelace")
    (data / "copies" / ".000009-2026-01-01-0800.zip.0badf00d").write_text("Lovelace")
    command("backup", file, "--data", data)
    assert traces(file, *secrets)
    monkeypatch.setattr(backup, "may_have_continued", lambda _: True)  # as when phones vote
    async with teaching(config) as (bridge, teacher):
        await teacher.send({"type": "delete_run", "run_id": "r1"})
        file.write_bytes((await post(bridge, await proven(bridge))).content)
        assert traces(file, *secrets) == []
    assert command("backup", file, "--data", data, "--force")[0] == 0
    assert traces(file, *secrets) == []
    assert any(name.startswith("before-version") for name in traces(data, *secrets))
    assert all(traces(data, secret) for secret in secrets[2:])
    days_pass(COPY_EXPIRY_DAYS + 1)
    async with running(config) as bridge:
        await eventually(lambda: not traces(data, *secrets))
        await serves(bridge, classes[1])


async def test_deleted_answers_leave_a_bridge_that_never_stops(
    config, tmp_path, monkeypatch, days_pass
):
    monkeypatch.setattr(archivist, "FORGET_SECONDS", 0.5)
    monkeypatch.setattr(copies, "COPY_SECONDS", 0.1)
    data, file, secrets = config.data_dir, tmp_path / "term.zip", (b"Lovelace", b"Timbuktu")
    async with teaching(config) as (bridge, teacher):
        await teach(bridge, teacher, "Otters")
        await eventually(lambda: traces(data / "copies", b"Timbuktu"))
        await teacher.send({"type": "delete_lesson", "lesson_id": "l0"})
        file.write_bytes((await post(bridge, await proven(bridge))).content)
        assert traces(file, *secrets) == []
        await eventually(lambda: not any("sqlite" in name for name in traces(data, *secrets)))
        days_pass(COPY_EXPIRY_DAYS + 1)
        await eventually(lambda: not traces(data, *secrets))


async def test_nor_do_they_stay_in_a_reply(config, days_pass):
    async with teaching(config) as (bridge, teacher):
        asked = await teach(bridge, teacher, "Otters")
        await teacher.send({"type": "show_results", **asked})
        assert "Timbuktu" in str(await (await bridge.join()).request({"type": "tally", **asked}))
        await teacher.send({"type": "delete_lesson", "lesson_id": "l0"})
    days_pass(COPY_EXPIRY_DAYS + 1)
    async with running(config):
        await eventually(lambda: not traces(config.data_dir, b"Timbuktu"))
