"""A phone tries to get past the door, or to work it."""

from __future__ import annotations

import msgspec
import pytest

from ftweb.app.machine.door import DoorState
from ftweb.app.machine.lineage import Replayable
from ftweb.protocol import codec, frames
from ftweb.relay.door import DoorWatch
from tests.attacks.test_hosting import ignore_removal
from tests.bridge.conftest import Bridge, Tab, eventually
from tests.bridge.test_door import (
    Phone,
    inside,
    order,
    presenters_tab,
    teacher,  # noqa: F401 - a fixture
    token_of,
    told_to_go,
)

pytestmark = pytest.mark.usefixtures("teacher")


async def test_a_phone_cannot_work_the_door(bridge: Bridge) -> None:
    ada = await inside(bridge)
    for name in ("code", "end", "lock"):
        assert (await order(ada.page, name)).error.code == "presenters_only"
    assert [welcome.door for welcome in ada.page.of(frames.Welcome)] == [None]
    await inside(bridge)


async def test_a_ticket_is_good_for_one_device_and_one_class(bridge: Bridge) -> None:
    presenter = await bridge.join(bridge.prover(presenter=True))
    ada, friend = await inside(bridge), Phone("")
    friend.ticket = ada.ticket
    assert await friend.knock(bridge) == "bad_token"
    await order(presenter, "end")
    ada.ticket = "1" + ada.ticket.removeprefix("0")
    assert await ada.knock(bridge) == "bad_token"


async def test_a_standby_learns_nothing_of_the_new_code(bridge: Bridge) -> None:
    presenter, standby = await bridge.join(bridge.prover(presenter=True)), await bridge.tab()
    await order(presenter, "code")
    await eventually(lambda: standby.replica.machine.door.code)
    seen = "".join(map(codec.encode, standby.frames)) + standby.replica.machine.snapshot()
    assert token_of(presenter) not in seen
    assert presenter.of(frames.Welcome)[-1].join_code not in seen


async def phone_that_hosts(bridge: Bridge, first: Tab) -> Tab:
    phone = await bridge.tab()
    await eventually(lambda: phone.node_id in first.replica.node.configuration.members)
    await first.kill()
    await phone.hosts()
    return phone


@pytest.mark.parametrize("answer", ["honest", "none", "error"])
async def test_a_host_that_ignores_the_end_of_its_class_is_cut_off(
    bridge: Bridge, request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch, answer: str
) -> None:
    monkeypatch.setattr("ftweb.relay.nodes.LEAVE_SECONDS", 0.5)
    phone = await phone_that_hosts(bridge, request.getfixturevalue("teacher"))
    presenter = await bridge.join(bridge.prover(presenter=True))
    await presenter.open_session()
    ignore_removal(phone, monkeypatch, answer=answer)
    presenter.send({"ftweb": "door", "order": "end", "at": 1})
    assert await told_to_go(phone) == "class_ended"
    assert await Phone(bridge.config.identity.join_token).knock(bridge) == "bad_token"
    await (await presenters_tab(bridge)).hosts()


async def test_a_host_cannot_log_an_order_of_its_own(
    bridge: Bridge, request: pytest.FixtureRequest
) -> None:
    phone = await phone_that_hosts(bridge, request.getfixturevalue("teacher"))
    await phone.open_session()
    status, asked = (
        phone.replica.status,
        phone.signed(1, {"ftweb": "door", "order": "end", "at": 1}),
    )
    fields = {name: getattr(asked, name) for name in asked.__struct_fields__}
    source = msgspec.structs.replace(phone.source, presenter=True)
    phone.replica.receive(
        frames.Forward(epoch=status.epoch, term=status.term, source=source, **fields)
    )
    assert await phone.wait_closed() == 4400
    await inside(bridge)


async def test_a_false_snapshot_neither_adds_an_order_nor_takes_one_back(
    bridge: Bridge, monkeypatch: pytest.MonkeyPatch
) -> None:
    watches, follow = set(), DoorWatch.follow_replica
    monkeypatch.setattr(DoorWatch, "follow_replica", lambda one: watches.add(one) or follow(one))
    presenter, ada = await bridge.join(bridge.prover(presenter=True)), await inside(bridge)
    await order(presenter, "lock")
    await ada.page.open_session()
    asked = ada.page.signed(1, {"ftweb": "door", "order": "unlock", "at": 9})
    forged = Replayable(
        client_id=ada.page.source.client_id,
        session=asked.session,
        serial=1,
        request=asked.payload,
        proof=asked.proof,
    )
    [watch] = watches
    watch._replica.machine.door = DoorState().with_orders([forged])  # as restoring a snapshot would
    await presenter.request({"add": 1})
    assert await Phone(ada.token).knock(bridge) == "door_locked"
