"""A second laptop returns after a minute or after weeks, with real bridges and the voting app."""

import copy
import dataclasses
import shutil

import pytest

from ftweb.bridge.backups.set_aside import read_set_aside_records
from ftweb.bridge.base.config import load_bridge_id, load_identity
from ftweb.bridge.data.database import read_database
from ftweb.cli.data.backup import DataOptions, back_up, restore_backup
from ftweb.files import parse_manifest
from ftweb.limits import SETTLE_SECONDS
from ftweb.protocol import frames
from tests.bridge.conftest import Bridge, eventually
from tests.bridge.laptops import MINUTE, QUESTION, WEEK, Laptops, files_of, hosting, teacher_at
from tests.bridge.test_bridges import on_phones
from tests.versions.releases import HERE

__all__ = ["on_phones"]


@pytest.fixture
async def laptops(config, monkeypatch, on_phones):
    monkeypatch.setattr("ftweb.rejoin.life.LISTEN_SECONDS", 0.2)
    made = Laptops(config, monkeypatch)
    yield made
    await made.stop()


def with_data(bridge, data_dir):
    own = {"identity": load_identity(data_dir), "bridge_id": load_bridge_id(data_dir)}
    return Bridge(dataclasses.replace(bridge.config, data_dir=data_dir, **own))


def saved(data_dir):
    with read_database(data_dir) as database:
        return database.machine


async def meet(laptops, *, is_asked=False):
    """Start both, and return the state once a request at the second has reached the first.

    If ``is_asked``, they stay apart until the presenter chooses the first one's results.
    """
    await laptops.first.start()
    await laptops.start_second()
    if is_asked:
        async with teacher_at(laptops.first) as teacher:
            await eventually(lambda: teacher.status.notices)
            (conflict,) = teacher.status.notices
            teacher.answer_notice(conflict.id, conflict.choices[0].id)
            await eventually(lambda: read_set_aside_records(laptops.second.config.data_dir))
    pages = [await bridge.join() for bridge in (laptops.first, laptops.second)]

    def together():
        states = [page.of(frames.State) for page in pages]
        return all(states) and states[0][-1].epoch == states[1][-1].epoch

    await eventually(together)
    async with hosting(laptops.first) as teacher, teacher_at(laptops.second) as colleague:
        asked = await colleague.send(QUESTION)
        return await teacher.wait_for(lambda state: asked["poll_id"] in state["polls"])


async def classes_at(bridge, state):
    async with teacher_at(bridge) as teacher:
        paths = [f"/ftweb/files/{parse_manifest(file).id}" for file in files_of(state)]
        return [teacher.open((await bridge.get(path)).text) for path in paths]


async def test_classes_survive_a_move_to_a_new_laptop_and_the_old_helper(laptops, tmp_path):
    await laptops.share_a_lesson(phones_leave=True)
    laptops.wait(WEEK)
    await laptops.teach_alone(laptops.first)
    taught = await laptops.teach_alone(laptops.first)
    old, new = laptops.first.config.data_dir, tmp_path / "new"
    back_up(tmp_path / "term.zip", DataOptions(data=old, app=None, name=None), force=False)
    restore_backup(tmp_path / "term.zip", DataOptions(data=new, app=None, name=None), force=False)
    laptops.first = with_data(laptops.first, new)
    state = await meet(laptops)
    assert state["_archive"] == taught["_archive"]
    assert len(await classes_at(laptops.first, state)) == 2
    assert not read_set_aside_records(laptops.second.config.data_dir)


@pytest.mark.sample(1)
@pytest.mark.parametrize("pause", [MINUTE, WEEK])
async def test_points_and_dates_of_finished_classes_stay(laptops, pause):
    await laptops.share_a_lesson()
    for _ in range(2):
        laptops.wait(pause)
        taught = await laptops.teach_alone(laptops.first)
    laptops.wait(pause)
    assert (await meet(laptops))["_archive"] == taught["_archive"]


async def test_the_last_votes_of_the_shared_lesson_are_set_aside_and_named(laptops):
    await laptops.share_a_lesson(late_votes=2)
    laptops.wait(WEEK)
    taught = await laptops.teach_alone(laptops.first)
    assert (await meet(laptops))["_archive"] == taught["_archive"]
    (folder,) = read_set_aside_records(laptops.second.config.data_dir)
    assert saved(folder).state["polls"]["p1"]["voters"] == 3


async def test_a_laptop_that_did_nothing_takes_the_rest_of_the_lesson(laptops):
    await laptops.share_a_lesson(late_votes=2)
    laptops.wait(WEEK)
    assert (await meet(laptops))["polls"]["p1"]["voters"] == 3


@pytest.mark.parametrize(
    "release, journal, classes",
    [("1.0", False, 0), ("1.1-final", True, 2), ("1.1-final", False, 2)],
)
async def test_laptops_that_parted_under_an_earlier_release(
    laptops, tmp_path, release, journal, classes
):
    shutil.unpack_archive(HERE / release / "parted.zip", tmp_path)
    if not journal:
        (tmp_path / "data" / "journal.json").unlink(missing_ok=True)
    before = saved(tmp_path / "data").state
    laptops.first = with_data(laptops.first, tmp_path / "data")
    state = await meet(laptops, is_asked=classes > 0)
    archive = copy.deepcopy(state["_archive"])
    for item in archive.values():
        del item["about"]["class_id"], item["about"]["tied"]  # the upgrade adds them
    assert archive == before.get("_archive", {})
    assert sum(poll["voters"] for poll in state["polls"].values()) == (release == "1.0")
    assert len(await classes_at(laptops.first, state)) == classes
    await laptops.stop()
    assert saved(laptops.second.config.data_dir).version == laptops.first.config.version


@pytest.mark.sample(1)
@pytest.mark.parametrize("restarts", [False, True])
async def test_a_laptop_that_helped_once_is_awaited_for_an_hour(laptops, restarts):
    await laptops.share_a_lesson()
    bridge, name = laptops.first, {"type": "set_name", "name": "Ada"}
    await bridge.start()
    async with hosting(bridge):
        student = await bridge.join()
        assert (await student.request(name)).provisional
    if not restarts:
        laptops.wait(SETTLE_SECONDS + MINUTE)
        await eventually(lambda: not student.of(frames.Status)[-1].provisional)
    await bridge.stop()
    laptops.wait(WEEK if restarts else 0)
    await bridge.start()
    async with hosting(bridge):
        assert not (await (await bridge.join()).request(name)).provisional
    await bridge.stop()
    assert saved(bridge.config.data_dir).lineage.journal == []
