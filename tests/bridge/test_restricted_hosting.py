"""A presenter restricts hosting in an app that lets any device host."""

import dataclasses

import msgspec
import pytest

from ftweb.bridge.data.hosting import HOSTING_FILE, load_order, restrict_hosting
from ftweb.bridge.maintenance.presenter_token import replace_presenter_token
from ftweb.errors import StorageError
from ftweb.protocol import frames
from tests.bridge.conftest import eventually
from tests.bridge.laptops import teacher_at
from tests.bridge.test_trust import ADA, Lesson, lesson, refusal

__all__ = ["lesson"]


async def assert_refused(bridge):
    phone = await bridge.tab()
    await phone.wait(frames.Error, refusal)
    assert phone.of(frames.Raft) == []


async def test_a_hosting_phone_gives_way_and_gets_no_later_entry(lesson):
    ada = await lesson.phone(ADA)
    await eventually(lambda: lesson.is_member(ada))
    async with teacher_at(lesson.bridge) as teacher:
        await teacher.restrict_hosting()
        await ada.wait(frames.Error, refusal)
        assert await teacher.send("a secret") == {"echo": "a secret"}
    await ada.request("after it")
    assert b"a secret" not in msgspec.json.encode(ada.frames)
    await lesson.teacher.wait(frames.Enter, lambda enter: enter.restricted)


async def test_it_outlasts_the_class_and_can_be_undone(lesson):
    async with teacher_at(lesson.bridge) as teacher:
        await teacher.restrict_hosting()
        await teacher.new_code(keep=False)
        assert lesson.teacher.replica.machine.door.restricts_hosting
        again = await lesson.bridge.tab(prover=lesson.bridge.prover(presenter=True))
        assert (await again.wait(frames.Status)).helpers == []
        await teacher.restrict_hosting(False)
    await again.wait(frames.Status, lambda status: status.helpers is None)
    assert load_order(lesson.bridge.config.data_dir).order == "unrestrict"


async def test_a_student_cannot_undo_it(bridge):
    await bridge.stop()
    restrict_hosting(bridge.config.data_dir, on=True)
    await bridge.start()
    await Lesson(bridge).begin()
    order = {"ftweb": "door", "order": "unrestrict", "at": 2**50}
    assert (await (await bridge.join()).request(order)).error.code == "presenters_only"
    await assert_refused(bridge)


async def test_a_host_cannot_keep_it_out_of_the_log_until_a_restart(bridge):
    host = await bridge.tab()
    await host.hosts()
    teacher = await bridge.join(bridge.prover(presenter=True))
    await teacher.open_session()
    host.muted = True
    teacher.send({"ftweb": "door", "order": "restrict", "at": 5})
    await teacher.wait(frames.Status, lambda status: status.helpers == [])
    await bridge.stop()
    await bridge.start()
    await assert_refused(bridge)


async def test_it_outlasts_a_new_presenter_token(bridge):
    await bridge.stop()
    restrict_hosting(bridge.config.data_dir, on=True)
    bridge.config = replace_presenter_token(bridge.config, "bundle")
    await bridge.start()
    await assert_refused(bridge)


async def test_a_second_laptop_follows_without_the_log(bridge):
    second = bridge.another("second")
    await second.start()
    try:
        watcher = await second.join()
        await bridge.stop()
        restrict_hosting(bridge.config.data_dir, on=True)
        bridge.config = dataclasses.replace(bridge.config, port=bridge.port)
        await bridge.start()
        await watcher.wait(frames.Status, lambda status: status.helpers == [])
        await bridge.stop()
        await second.stop()
        await second.start()
        await assert_refused(second)
    finally:
        await second.stop()


async def test_a_damaged_file_is_not_taken_for_permission(bridge):
    await bridge.stop()
    (bridge.config.data_dir / HOSTING_FILE).write_text("{")
    with pytest.raises(StorageError, match="--hosting trusted"):
        await bridge.start()
    restrict_hosting(bridge.config.data_dir, on=True)
    await bridge.start()
    await assert_refused(bridge)
