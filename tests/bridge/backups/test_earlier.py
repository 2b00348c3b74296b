"""A presenter's page reads what its laptop has set aside."""

import json
from datetime import UTC, datetime

import msgspec

from ftweb.app.machine.lineage import Replayable
from ftweb.bridge.backups.restore import restore
from ftweb.bridge.backups.set_aside import FolderKeeper
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.protocol import frames
from ftweb.rejoin.set_aside import OwnWork
from tests.bridge.backups.backups import BackupReader, take_backup
from tests.bridge.backups.conftest import list_copies
from tests.bridge.backups.test_backups import refused
from tests.bridge.conftest import eventually
from tests.bridge.data.test_classes import PICTURE, PIXELS, running

VOTE = {"type": "vote", "poll_id": "p1", "choice": "1"}


def read_tree(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


async def test_set_aside_and_replaced_data_are_read_and_stay_as_they_are(
    school, home, install, tmp_path
):
    with SqliteStorage(school.data_dir / DATABASE_FILE) as storage:
        keeper = FolderKeeper(storage, school.data_dir, lambda: 1_700_000_000)
        keeper.set_aside(OwnWork(changes=9, after=1, last=2), replayed=False)
    (file := tmp_path / "home.zip").write_bytes(await take_backup(home))
    folders = [restore(file, school.data_dir), *keeper.records]
    before = list(map(read_tree, folders))
    async with running(install("school")) as bridge, BackupReader(bridge) as reader:
        replaced, aside = listed = await reader.ask("list")
        assert [school.data_dir / one["id"] for one in listed] == folders
        # The folder is named by the real clock, which the test's clock may lag behind.
        assert 0 <= datetime.now(UTC).timestamp() - replaced["made"] < 600
        assert (aside["made"], "notice" in replaced) == (1_700_000_000, False)
        for one in listed:
            backup = await reader.open_set_aside(one["id"])
            assert (one["kind"], backup.taken) == ("data", one["made"])
            assert "Timbuktu" in json.dumps(await backup.read_archived("r1"))
            assert await backup.read(PICTURE.to_dict()) == PIXELS
            await backup.close()
        for path in ("", ".", "../home", str(home.config.data_dir), f"{aside['id']}/../.."):
            with refused("file_missing"):
                await reader.open_set_aside(path)
        assert list_copies(bridge) == []
    assert list(map(read_tree, folders)) == before


async def test_only_signed_requests_are_listed_and_their_notice_is_named(install):
    async with running(config := install("home")) as bridge:
        pupil = await bridge.join()
        pupil.session = 1
    signed = Replayable(
        client_id=pupil.source.client_id,
        session=1,
        serial=1,
        request=VOTE,
        proof=pupil.signed(1, VOTE).proof,
        reply={"choice": "1"},
        at=1_700_000_000_500,
    )
    with SqliteStorage(config.data_dir / DATABASE_FILE) as storage:
        forged = msgspec.structs.replace(signed, serial=2)
        FolderKeeper(storage, config.data_dir).set_aside_requests("late", [signed, forged])
    async with running(config) as bridge, BackupReader(bridge) as reader:
        (listed,) = await reader.ask("list")
        assert await reader.ask("requests", id=listed["id"]) == [
            {
                "reason": "late",
                "device_id": pupil.source.device_id,
                "presenter": False,
                "at": 1_700_000_000.5,
                "message": VOTE,
                "reply": {"choice": "1"},
            }
        ]
        with refused("file_missing"):
            await reader.open_set_aside(listed["id"])
        teacher = await bridge.join(bridge.prover(presenter=True))
        (notice,) = (await teacher.wait(frames.Welcome, lambda one: one.notices)).notices
        assert (listed["kind"], listed["notice"]) == ("requests", notice.id)
        teacher.link.send(frames.Answer(notice=notice.id))
        await eventually(lambda: not teacher.of(frames.Welcome)[-1].notices)
        assert "notice" not in (await reader.ask("list"))[0]
