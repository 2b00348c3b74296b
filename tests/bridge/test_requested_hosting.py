"""An app restricts hosting for a while, through its state."""

import msgspec
import pytest

from ftweb.protocol import frames
from ftweb.raft import Role
from ftweb.relay.connection import RelayConnection
from tests.bridge.conftest import eventually
from tests.bridge.laptops import teacher_at
from tests.bridge.test_restricted_hosting import assert_refused
from tests.bridge.test_trust import ADA, BOB, lesson, refusal

__all__ = ["lesson"]


@pytest.fixture(autouse=True)
def tabs_on_other_devices(monkeypatch):
    monkeypatch.setattr(
        "ftweb.bridge.sockets.clients.RelayConnection",
        lambda **fields: RelayConnection(**fields | {"local": False}),
    )


async def assert_hosting_phone_gets_no_answer(lesson, phones_bridge):
    provers = [phones_bridge.prover(device_key=key) for key in (ADA, BOB)]
    phones = [await phones_bridge.tab(prover=prover) for prover in provers]
    student = await lesson.bridge.join()
    await student.request("a session")
    await eventually(lambda: all(map(lesson.is_member, phones)))
    await eventually(lambda: any(map(lesson.is_voter, phones)))
    lesson.teacher.replica.hand_over()
    await eventually(lambda: any(phone.role is Role.LEADER for phone in phones))

    await lesson.teacher.request({"restrict": True})
    assert (await student.request("an answer")).payload == {"echo": "an answer"}
    for phone in phones:
        await phone.wait(frames.Error, refusal)
        assert b"an answer" not in msgspec.json.encode(phone.frames)
    assert lesson.teacher.role is Role.LEADER


async def test_a_request_waits_until_the_hosting_phone_has_gone(lesson):
    await assert_hosting_phone_gets_no_answer(lesson, lesson.bridge)


async def test_a_request_waits_for_phones_at_a_second_laptop(lesson):
    second = lesson.bridge.another("second")
    await second.start()
    try:
        await assert_hosting_phone_gets_no_answer(lesson, second)
    finally:
        await second.stop()


async def test_it_holds_from_the_start_of_a_bridge_that_has_applied_nothing(lesson):
    remote = await lesson.bridge.tab(prover=lesson.bridge.prover(presenter=True, device_key=BOB))
    await eventually(lambda: lesson.is_voter(remote))
    await lesson.teacher.request({"restrict": True})
    await lesson.bridge.stop()
    await lesson.bridge.start()
    phone = await lesson.bridge.join()
    assert (await phone.wait(frames.Status)).helpers == []
    await assert_refused(lesson.bridge)


async def test_phones_host_again_when_it_ends(lesson):
    await lesson.teacher.request({"restrict": True})
    await assert_refused(lesson.bridge)
    await lesson.teacher.request({"restrict": False})
    ada = await lesson.phone(ADA)
    await eventually(lambda: lesson.is_member(ada))
    await lesson.teacher.kill()
    await ada.hosts()


async def test_it_and_the_presenters_switch_do_not_end_each_other(lesson):
    async with teacher_at(lesson.bridge) as teacher:
        await teacher.send({"restrict": True})
        await teacher.restrict_hosting(False)
        await assert_refused(lesson.bridge)
        await teacher.restrict_hosting()
        await teacher.send({"restrict": False})
        await assert_refused(lesson.bridge)
