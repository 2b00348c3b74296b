"""A presenter's page reads the backups of other laptops and of earlier releases."""

import asyncio
import contextlib
import io
import json
import logging
import shutil
import time
import zipfile

import pytest

from ftweb.bridge.backups import endpoint, source
from ftweb.bridge.backups.backup import write_backup
from ftweb.bridge.backups.copies import list_dated_copies
from ftweb.bridge.base.bundle import make_bundle
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.data.database import read_database
from ftweb.bridge.maintenance.presenter_token import replace_presenter_token
from ftweb.bridge.replica.chunks import chunk_name
from ftweb.errors import RequestError
from ftweb.files import describe, parse_manifest
from tests.bridge.backups.backups import BackupReader, take_backup
from tests.bridge.backups.conftest import list_copies
from tests.bridge.conftest import PATIENCE, eventually
from tests.bridge.data.test_classes import PICTURE, PIXELS, running, teach, teaching, upload
from tests.bridge.laptops import teacher_at
from tests.versions.releases import RELEASES, WITH_TERM, unpack, unpack_data
from tests.versions.term import CHOICES


def repack(content, changes=None, *, folder="", method=zipfile.ZIP_DEFLATED):
    """Return a backup with some members replaced, added, or removed by None."""
    packed = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(content)) as old, zipfile.ZipFile(packed, "w", method) as new:
        members = {name: old.read(name) for name in old.namelist()} | (changes or {})
        for name, data in members.items():
            if data is not None:
                new.writestr(folder + name, data)
    return packed.getvalue()


def back_up(data_dir, tmp_path):
    """Return a backup of a stopped bridge's data, in the version that it has."""
    with read_database(data_dir) as database:
        file = tmp_path / "backup.zip"
        return write_backup(
            file, data_dir, database=database.copy, saves=0, shared=True
        ).path.read_bytes()


@contextlib.contextmanager
def refused(code, words=""):
    with pytest.raises(RequestError, match=words or None) as caught:
        yield
    assert caught.value.code == code


async def test_another_installations_classes_and_pictures_are_read(school, term, reader):
    backup = await reader.open(term)
    async with running(school) as bridge, teacher_at(bridge) as teacher:
        assert backup.state == await teacher.wait_for(bool, PATIENCE)
    assert (abs(backup.taken - time.time()) < 600, backup.mended) == (True, 0)
    assert "Timbuktu" in json.dumps(await backup.read_archived("r1"))
    assert await backup.read(PICTURE.to_dict()) == PIXELS


async def test_the_app_that_upgrades_a_backup_gets_none_of_the_shells_variables(
    install, tmp_path, monkeypatch
):
    source = """
import os, ftweb
server = ftweb.init_server("notes", state={{"seen": ""}}, version={})
server.on_receive(lambda message: None)
if server.version > 1:
    server.upgrade(2)(lambda state: {{"seen": os.environ.get("DATABASE_URL", "nothing")}})
"""
    (app_dir := tmp_path / "notes").mkdir()
    (app_dir / "app.py").write_text(source.format(1))
    async with running(install("school", app_dir)) as bridge:
        old = await take_backup(bridge)
    (app_dir / "app.py").write_text(source.format(2))
    monkeypatch.setenv("DATABASE_URL", "sqlite:///outside.db")
    async with running(install("home", app_dir)) as bridge, BackupReader(bridge) as reader:
        assert (await reader.open(old)).state == {"seen": "nothing"}


async def test_the_state_is_what_a_presenter_sees(install, home, reader):
    tally = {"counts": {}, "_all": {"a": 1}, "_ftweb_alias": ["counts", "_all"]}
    config = install("school", initial_state=home.config.initial_state | {"tally": tally})
    async with running(config) as bridge, teacher_at(bridge) as teacher:
        seen = await teacher.wait_for(bool, PATIENCE)
        backup = await reader.open(await take_backup(bridge))
    assert (backup.state, backup.state["tally"]["counts"]) == (seen, {"a": 1})


async def test_a_backups_keys_stay_in_the_bridge(school, term, home, reader, caplog):
    with caplog.at_level(logging.DEBUG):
        backup = await reader.open(term)
        run = await backup.read_archived("r1")
    async with teacher_at(home) as teacher:
        state = await teacher.wait_for(bool, PATIENCE)
    (folder,) = list_copies(home)
    assert folder.stat().st_mode & 0o077 == 0
    await backup.close()
    files = [path.read_bytes() for path in home.config.data_dir.rglob("*") if path.is_file()]
    for token in (school.identity.presenter_token, school.identity.join_token):
        assert token not in json.dumps([backup.answer, run, state]) + caplog.text
        assert not any(token.encode() in content for content in files)


async def test_what_was_sealed_for_a_replaced_token_opens(school, home, reader):
    school = replace_presenter_token(school, make_bundle(school.app_dir).tab_sha256)
    async with running(school) as bridge, teacher_at(bridge) as teacher:
        backup, newer = await reader.open(await take_backup(bridge)), teacher.seal(None)
    async with teacher_at(home) as teacher:
        foreign = teacher.seal(1)
    assert "Timbuktu" in json.dumps(await backup.read_archived("r1"))
    assert await backup.unseal(foreign, newer, "é", 7) == [None, {"value": None}, None, None]


@pytest.mark.parametrize("release", RELEASES)
async def test_an_earlier_releases_data_is_upgraded_as_a_start_would(
    release, install, reader, tmp_path
):
    data = unpack_data(release, "voting", tmp_path)
    # Its own dated copy, if the release could write one.
    copies = list_dated_copies(data)
    assert bool(copies) == (release not in ("0.1", "1.0"))
    backup = await reader.open(copies[0].read_bytes() if copies else back_up(data, tmp_path))
    shutil.copytree(data, tmp_path / "old")
    async with running(install("old")) as bridge, teacher_at(bridge) as teacher:
        assert backup.state == await teacher.wait_for(bool, PATIENCE)
        if release != "0.1":
            sealed = backup.state["_questions"]["p4"]["_sealed"]
            assert await backup.open(sealed) == teacher.open(sealed)


@pytest.mark.parametrize("release", WITH_TERM)
async def test_a_second_laptop_upgrades_with_its_own_app(release, home, tmp_path):
    data = unpack(release, tmp_path, "term/") / "term" / "data"
    content = list_dated_copies(data)[0].read_bytes()
    app, mark = io.BytesIO(), tmp_path / "imported"
    with zipfile.ZipFile(app, "w") as bundle:
        bundle.writestr("app.py", f"open({str(mark)!r}, 'w')")
    async with running(home.another("second", initial_state=None, version=1).config) as second:
        async with teacher_at(second) as teacher:
            await teacher.wait_for(bool, PATIENCE)
        async with BackupReader(second) as reader:
            backup = await reader.open(repack(content, {f"app-{'0' * 64}.zip": app.getvalue()}))
            ((key, item),) = backup.state["_archive"].items()
            run = await backup.read_archived(key)
    assert item["about"]["class_id"] in backup.state["_classes"]  # an upgrade has added these
    (poll,), names = run["polls"].values(), run["names"]["_of"]
    assert {names[device]: choice for device, choice in poll["_of"].items()} == CHOICES
    assert not mark.exists()


@pytest.mark.sample(1)
@pytest.mark.parametrize("folder", ["ftweb backup/", "Bureau\\sauvegarde é\\"])
async def test_a_backup_that_was_unpacked_and_packed_again_opens(term, reader, folder):
    backup = await reader.open(repack(term, {".DS_Store": b"\0"}, folder=folder))
    assert await backup.read(PICTURE.to_dict()) == PIXELS


async def test_a_file_that_is_not_whole_is_refused_and_spoils_no_other(term, reader):
    backup = await reader.open(repack(term, {chunk_name(PICTURE.chunks[0]): PIXELS.upper()}))
    with refused("file_missing", "map.png"):
        await backup.read(PICTURE.to_dict())
    archived = backup.state["_archive"]["r2"]["file"]
    for lie in ({"sha256": "0" * 64}, {"size": archived["size"] - 1}):
        with refused("file_missing"):
            await backup.read(archived | lie)
    assert await backup.read_archived("r2")


async def test_a_file_that_a_dated_copy_lacks_comes_from_this_laptop(school, home, reader):
    slides = describe("slides.pdf", "application/pdf", [b"%PDF"], chunk_bytes=65536)
    backup = await reader.open(list_dated_copies(school.data_dir)[0].read_bytes())
    await upload(home, slides, b"%PDF")
    assert await backup.read(slides.to_dict()) == b"%PDF"


async def test_lost_files_are_mended_from_the_backup(school, term):
    for name in ("files", "copies"):
        shutil.rmtree(school.data_dir / name)
    async with running(school) as bridge, BackupReader(bridge) as reader:
        backup = await reader.open(term)
        assert backup.mended == 3  # two classes, and a picture that only the first one names
        await backup.close()
        assert (await bridge.get(f"/ftweb/files/{PICTURE.id}")).content == PIXELS
        for item in backup.state["_archive"].values():
            manifest = parse_manifest(item["file"])
            assert len((await bridge.get(f"/ftweb/files/{manifest.id}")).content) == manifest.size
        assert (await reader.open(term)).mended == 0


async def test_copies_go_when_closed_when_too_many_and_when_the_bridge_stops(home, reader):
    content = await take_backup(home)
    first = await reader.open(content)
    handles = [await reader.send(content) for _ in range(endpoint.OPEN_BACKUPS)]
    assert len(list_copies(home)) == endpoint.OPEN_BACKUPS
    with refused("backup_closed"):
        await first.unseal("00")
    await reader.post("close", handles[0])
    assert len(list_copies(home)) == endpoint.OPEN_BACKUPS - 1
    opening = asyncio.create_task(reader.post("open", handles[1]))
    await eventually(lambda: any((one / "job.json").exists() for one in list_copies(home)))
    await home.stop()
    assert list_copies(home) == []
    await asyncio.gather(opening, return_exceptions=True)


async def test_a_copy_goes_when_idle_and_after_a_crash(install, monkeypatch):
    monkeypatch.setattr(endpoint, "IDLE_SECONDS", 1.0)
    config = install("home")
    (left := config.data_dir / f"{source.FOLDER_PREFIX}0123").mkdir()
    (left / DATABASE_FILE).touch()
    async with running(config) as bridge, BackupReader(bridge) as reader:
        await eventually(lambda: not left.exists())
        content = await take_backup(bridge)
        await reader.ask("begin", content, size=len(content))
        assert list_copies(bridge)
        await eventually(lambda: not list_copies(bridge))


@pytest.mark.release(part="variants")
async def test_a_class_votes_while_thousands_of_values_are_opened(install):
    async with teaching(install("school")) as (bridge, teacher):
        sealed, asked = teacher.seal("x" * 100), await teach(bridge, teacher, "Otters")
        ben = await bridge.join()
        await ben.open_session()
        async with BackupReader(bridge) as own:
            backup = await own.open(await take_backup(bridge))
            opening, votes = asyncio.create_task(backup.unseal(*[sealed] * 20_000)), 0
            while not opening.done():
                await ben.request({"type": "vote", **asked, "choice": str(votes := votes + 1)})
                await asyncio.sleep(0.1)
    assert opening.result() == [{"value": "x" * 100}] * 20_000
    assert votes > 5
