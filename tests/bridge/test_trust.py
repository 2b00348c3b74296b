"""Trusted hosting: the presenter decides who may host."""

from __future__ import annotations

import dataclasses

import pytest

from ftweb.bridge import BridgeConfig
from ftweb.protocol import frames
from ftweb.raft import Role
from ftweb.relay.connection import RelayConnection
from tests.bridge.conftest import Bridge, Client, Tab, eventually


@pytest.fixture
def config(config: BridgeConfig) -> BridgeConfig:
    """The app says ``hosting="trusted"``."""
    return dataclasses.replace(config, helpers=())


class Lesson:
    """The presenter's tab hosts."""

    def __init__(self, bridge: Bridge) -> None:
        self.bridge = bridge

    async def begin(self) -> None:
        self.teacher = await self.bridge.tab(prover=self.bridge.prover(presenter=True))
        await self.teacher.hosts()

    async def phone(self, device_key: str) -> Tab:
        return await self.bridge.tab(prover=self.bridge.prover(device_key=device_key))

    async def decide(self, phone: Client, *, trusted: bool) -> None:
        device = phone.of(frames.Welcome)[0].device_id
        payload = {"ftweb": "trust", "device_id": device, "trusted": trusted}
        assert (await self.teacher.request(payload)).error is None

    def is_voter(self, phone: Tab) -> bool:
        return phone.node_id in self.teacher.replica.node.configuration.voters

    def is_member(self, phone: Tab) -> bool:
        return phone.node_id in self.teacher.replica.node.configuration.members


@pytest.fixture
async def lesson(bridge: Bridge) -> Lesson:
    made = Lesson(bridge)
    await made.begin()
    return made


def refusal(frame: frames.Error) -> bool:
    return frame.code == "not_trusted"


ADA, BOB = "a" * 32, "b" * 32


async def test_a_phone_hosts_only_once_it_has_been_let_in(lesson: Lesson) -> None:
    ada, bob = await lesson.phone(ADA), await lesson.phone(BOB)
    for phone in (ada, bob):
        assert not (await phone.wait(frames.Error, refusal)).fatal
    device = ada.of(frames.Welcome)[0].device_id
    await ada.request({"ftweb": "offer", "device_id": device})
    told = await ada.wait(frames.Status, lambda status: bool(status.helpers))
    assert told.helpers is not None
    assert [(one.number, one.trusted) for one in told.helpers] == [(1, False)]
    await lesson.decide(ada, trusted=True)
    again = await lesson.phone(ADA)
    await eventually(lambda: lesson.is_member(again))
    await lesson.teacher.kill()
    await again.hosts()
    assert (await bob.request({"add": 1})).payload == {"count": 1}
    assert bob.of(frames.Raft) == []


async def test_trust_outlives_the_bridge(lesson: Lesson) -> None:
    ada = await lesson.phone(ADA)
    await lesson.decide(ada, trusted=True)
    await lesson.bridge.stop()
    await lesson.bridge.start()
    await (await lesson.phone(ADA)).hosts()
    bob = await lesson.phone(BOB)
    await bob.wait(frames.Error, refusal)


async def test_removed_phones_are_replaced_before_they_are_cut_off(
    lesson: Lesson, monkeypatch: pytest.MonkeyPatch
) -> None:
    """One of them hosts, and together they are a majority of the voters."""
    monkeypatch.setattr(
        "ftweb.bridge.sockets.clients.RelayConnection",
        lambda **fields: RelayConnection(**fields | {"local": False}),
    )
    ada = await lesson.phone(ADA)
    await lesson.decide(ada, trusted=True)
    phones = [await lesson.phone(ADA)]
    bob = await lesson.phone(BOB)
    await lesson.decide(bob, trusted=True)
    phones.append(await lesson.phone(BOB))
    await eventually(lambda: all(map(lesson.is_voter, phones)))
    lesson.teacher.replica.hand_over()
    await eventually(lambda: any(phone.role is Role.LEADER for phone in phones))
    assert (await bob.request({"add": 1})).payload == {"count": 1}
    await lesson.decide(ada, trusted=False)
    await lesson.decide(bob, trusted=False)
    for phone in phones:
        await phone.wait(frames.Error, refusal)
        assert not lesson.is_member(phone)
    await lesson.teacher.hosts()
    assert (await bob.request({"add": 1})).payload == {"count": 2}
