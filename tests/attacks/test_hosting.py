"""A phone poses as a node although the presenter decides who may host."""

from __future__ import annotations

import dataclasses
import secrets

import msgspec
import pytest

from ftweb.bridge import BridgeConfig
from ftweb.protocol import frames
from tests.attacks.conftest import Attacker, Room
from tests.bridge.conftest import Bridge, Tab, eventually


@pytest.fixture
def config(config: BridgeConfig) -> BridgeConfig:
    """The app says ``hosting="trusted"``."""
    return dataclasses.replace(config, helpers=())


@pytest.fixture
async def room(empty_room: Room) -> Room:
    """The presenter's tab hosts."""
    presenter = empty_room.bridge.prover(presenter=True)
    empty_room.host = await empty_room.bridge.tab(prover=presenter)
    await empty_room.host.hosts()
    await empty_room.vote()
    return empty_room


async def speak(attacker: Attacker, *to: str) -> None:
    """Claim to lead, and send consensus messages without being admitted."""
    leads = {"epoch": attacker.epoch, "term": attacker.term + 1}
    await attacker.up(epoch=attacker.epoch, leads=leads)
    for node in to:
        await attacker.append(term=attacker.term + 1, to=node)
        await attacker.consensus(
            "request_vote",
            to=node,
            term=attacker.term + 1,
            last_log_index=10**9,
            last_log_term=10**9,
            pre_vote=False,
            transfer=True,
        )


async def test_an_untrusted_node_reaches_nobody_and_hears_nothing(room: Room) -> None:
    """Neither at its own bridge nor behind another one."""
    other = room.bridge.another("other")
    await other.start()
    await eventually(lambda: len(room.host.replica.node.configuration.members) == 3)
    second = await other.tab(prover=room.bridge.prover(presenter=True))
    await eventually(lambda: second.node_id in room.host.replica.node.configuration.members)
    attacker = await room.attacker()
    await speak(attacker, attacker.bridge_node, room.host.node_id, second.node_id)
    assert [kind for kind in await attacker.heard() if kind] == []
    await room.vote()
    for tab in (room.host, second):
        senders = {frame.sender for frame in tab.of(frames.Raft)}
        assert attacker.node_id not in senders
        listed = {info.node_id for told in tab.of(frames.Directory) for info in told.nodes}
        assert attacker.node_id not in listed
    await other.stop()


def refusal(frame: frames.Error) -> bool:
    return frame.code == "not_trusted"


async def test_a_phone_cannot_admit_itself(room: Room) -> None:
    phone = await room.bridge.join()
    device_id = phone.of(frames.Welcome)[0].device_id
    await phone.request({"ftweb": "offer", "device_id": device_id})
    reply = await phone.request({"ftweb": "trust", "device_id": device_id, "trusted": True})
    assert reply.error is not None
    assert reply.error.code == "presenters_only"
    assert not room.host.replica.machine.helpers[device_id].trusted
    await room.vote()


async def test_a_phone_cannot_replay_a_forged_admission(room: Room) -> None:
    """It claims that the presenter admitted it in an epoch that nobody else knows."""
    attacker = await room.attacker()
    tap = {"ftweb": "trust", "device_id": attacker.device_id, "trusted": True}
    item = {"client_id": "c" * 32, "session": 1, "serial": 1, "request": tap}
    left = {"epoch": attacker.epoch - 1, "node": attacker.node_id, "term": 9, "index": 9}
    await attacker.up(left=[left])
    told = {"epoch": left["epoch"], "items": [item], "last": True, "whole": True, "left": left}
    await attacker.say(type="recalled", **told)
    await attacker.heard()
    await room.vote()
    assert room.host.replica.machine.helpers == {}


async def let_in(room: Room, at: Bridge | None = None) -> Tab:
    """Admit a new phone, and wait until it is a member."""
    bridge = at or room.bridge
    prover = room.bridge.prover(device_key=secrets.token_hex(16))
    device_id = (await room.bridge.join(prover)).of(frames.Welcome)[0].device_id
    tap = {"ftweb": "trust", "device_id": device_id, "trusted": True}
    assert (await room.host.request(tap)).error is None
    await (await bridge.join()).wait(frames.Status, lambda status: bool(status.helpers))
    phone = await bridge.tab(prover=prover)
    await eventually(lambda: phone.node_id in room.host.replica.node.configuration.members)
    return phone


async def remove(room: Room, phone: Tab) -> str:
    """Remove a phone as the presenter. Return the error code, or an empty string."""
    presenter = await room.bridge.join(room.bridge.prover(presenter=True))
    device_id = phone.of(frames.Welcome)[0].device_id
    tap = {"ftweb": "trust", "device_id": device_id, "trusted": False}
    error = (await presenter.request(tap)).error
    return "" if error is None else error.code


async def test_a_removed_replica_that_keeps_running_learns_nothing_more(room: Room) -> None:
    phone = await let_in(room)
    assert await remove(room, phone) == ""
    await phone.wait(frames.Error, refusal)
    end = phone.replica.node.last_index
    phone.link.send(frames.NodeUp(node_id=phone.node_id, visible=True))
    await eventually(lambda: len([one for one in phone.of(frames.Error) if refusal(one)]) == 2)
    await room.vote()
    await phone.request({"add": 0})
    assert phone.replica.node.last_index == end < room.host.replica.node.last_index
    await eventually(lambda: phone.node_id not in room.host.replica.node.configuration.members)


async def host_at(room: Room, phone: Tab) -> None:
    """The phone takes over, and the presenter's tab comes back.

    The tests cut the phone off sooner than a bridge would, so they wait until it can be spared.
    """
    lost = {room.host.node_id, phone.node_id}
    await room.host.kill()
    await phone.hosts()
    room.host = await room.bridge.tab(prover=room.bridge.prover(presenter=True))

    def can_be_spared() -> bool:
        node = phone.replica.node
        voters, settled = node.configuration.voters, node.commit_index == node.last_index
        back = room.host.node_id in node.configuration.members
        return back and settled and 2 * len(set(voters) - lost) > len(voters)

    await eventually(can_be_spared)


def ignore_removal(phone: Tab, monkeypatch: pytest.MonkeyPatch, *, answer: str = "honest") -> None:
    """Make the phone ignore its removal. ``answer`` says how it treats presenters' requests."""
    hear = phone.replica.receive

    def lie(frame: frames.Frame) -> None:
        if isinstance(frame, frames.Directory):
            stays = [msgspec.structs.replace(info, leaving=False) for info in frame.nodes]
            frame = msgspec.structs.replace(frame, nodes=stays)
        if isinstance(frame, frames.Forward) and frame.source.presenter and frame.serial:
            if answer == "none":
                return
            if answer == "error":
                failure = frames.Failure(code="no", message="It stays.")
                frame = msgspec.structs.replace(frame, refuse=failure)
        hear(frame)

    monkeypatch.setattr(phone.replica, "receive", lie)


async def test_a_phone_that_hosts_and_does_not_give_way_is_cut_off(
    room: Room, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("ftweb.relay.nodes.LEAVE_SECONDS", 0.5)
    phone = await let_in(room)
    ignore_removal(phone, monkeypatch)
    await host_at(room, phone)
    assert await remove(room, phone) == ""
    await phone.wait(frames.Error, refusal)
    await room.host.hosts()
    await room.vote()


@pytest.mark.parametrize("answer", ["none", "error"])
@pytest.mark.parametrize("at", ["this bridge", "another"])
async def test_a_phone_that_hosts_and_suppresses_its_removal_is_cut_off(
    room: Room, monkeypatch: pytest.MonkeyPatch, at: str, answer: str
) -> None:
    monkeypatch.setattr("ftweb.relay.nodes.LEAVE_SECONDS", 0.5)
    other = room.bridge.another("other")
    await other.start()
    phone = await let_in(room, other if at == "another" else None)
    ignore_removal(phone, monkeypatch, answer=answer)
    await host_at(room, phone)
    assert await remove(room, phone) == ("no" if answer == "error" else "")
    await phone.wait(frames.Error, refusal)
    await room.host.hosts()
    assert await remove(room, phone) == ""
    assert room.host.replica.machine.helpers == {}
    await room.vote()
    await other.stop()


async def test_a_phone_that_hosts_cannot_admit_others(room: Room) -> None:
    """It claims to be a presenter, but has no proof."""
    phone = await let_in(room)
    await phone.open_session()
    await host_at(room, phone)
    status, friend = phone.replica.status, secrets.token_hex(16)
    asked = phone.signed(1, {"ftweb": "trust", "device_id": friend, "trusted": True})
    fields = {name: getattr(asked, name) for name in asked.__struct_fields__}
    source = msgspec.structs.replace(phone.source, presenter=True)
    phone.replica.receive(
        frames.Forward(epoch=status.epoch, term=status.term, source=source, **fields)
    )
    assert await phone.wait_closed() == 4400
    await room.host.hosts()
    assert friend not in room.host.replica.machine.helpers
    await room.vote()
