"""Offers to help host, and the presenter's decisions about them."""

from __future__ import annotations

from typing import Any

import pytest

from ftweb.app import Replied
from ftweb.limits import HELPERS
from ftweb.protocol.frames import Helper
from tests.app.rig import Rig, forward, server_of


def offer(client: str) -> dict[str, Any]:
    return {"ftweb": "offer", "device_id": f"device of {client}"}


def let_in(client: str) -> dict[str, Any]:
    return {"ftweb": "trust", "device_id": f"device of {client}", "trusted": True}


def remove(client: str) -> dict[str, Any]:
    return {**let_in(client), "trusted": False}


class Desk:
    """A rig whose app records the requests that reach it."""

    def __init__(self) -> None:
        self.asked: list[Any] = []
        self.rig = Rig(server_of(self.asked.append))
        self.serials = dict.fromkeys(("teacher",), 0)

    async def ask(self, client: str, payload: Any, *, presenter: bool = False) -> Replied:
        found = self.rig.machine.session_of(client)
        session = await self.rig.open(client) if found is None else found.session
        serial = self.serials[client] = self.serials.get(client, 0) + 1
        request = forward(
            client,
            presenter=presenter,
            session=session,
            serial=serial,
            acknowledged=serial - 1,
            payload=payload,
        )
        await self.rig.give(request)
        reply = self.rig.commit()[-1]
        assert isinstance(reply, Replied)
        return reply

    @property
    def helpers(self) -> list[Helper]:
        return list(self.rig.machine.helpers.values())


@pytest.fixture
def desk() -> Desk:
    return Desk()


def helper(client: str, number: int, *, trusted: bool = False) -> Helper:
    return Helper(device_id=f"device of {client}", number=number, trusted=trusted)


async def test_a_presenter_admits_and_removes_devices_that_offered(desk: Desk) -> None:
    for client in ("ada", "bob", "ada"):
        assert (await desk.ask(client, offer(client))).error is None
    assert desk.helpers == [helper("ada", 1), helper("bob", 2)]
    await desk.ask("teacher", let_in("bob"), presenter=True)
    await desk.ask("bob", offer("bob"))
    assert desk.helpers == [helper("ada", 1), helper("bob", 2, trusted=True)]
    await desk.ask("teacher", remove("ada"), presenter=True)
    assert desk.helpers == [helper("bob", 2, trusted=True)]
    assert desk.asked == []


async def test_only_presenters_decide(desk: Desk) -> None:
    await desk.ask("ada", offer("ada"))
    for payload in (let_in("ada"), remove("ada"), offer("bob")):
        reply = await desk.ask("ada", payload)
        assert reply.error is not None
        assert reply.error.code == "presenters_only"
    assert desk.helpers == [helper("ada", 1)]


async def test_a_full_list_takes_no_more_until_the_presenter_removes_one(desk: Desk) -> None:
    for number in range(HELPERS):
        await desk.ask(f"phone {number}", offer(f"phone {number}"))
    reply = await desk.ask("late", offer("late"))
    assert reply.error is not None
    assert reply.error.code == "too_many_helpers"
    assert (await desk.ask("phone 0", offer("phone 0"))).error is None
    reply = await desk.ask("teacher", let_in("late"), presenter=True)
    assert reply.error is not None
    assert reply.error.code == "too_many_helpers"
    await desk.ask("teacher", remove("phone 3"), presenter=True)
    await desk.ask("late", offer("late"))
    assert desk.helpers[-1] == helper("late", HELPERS + 1)


@pytest.mark.parametrize(
    "payload",
    [{"ftweb": "else"}, {**offer("ada"), "more": 1}, {"ftweb": ["offer"]}, {"ftweb": "offer"}],
)
async def test_lookalike_requests_go_to_the_app(desk: Desk, payload: Any) -> None:
    await desk.ask("ada", payload)
    assert desk.asked == [payload]
    assert desk.helpers == []


@pytest.mark.parametrize("by_snapshot", [False, True])
async def test_the_next_host_knows_the_helpers(desk: Desk, *, by_snapshot: bool) -> None:
    await desk.ask("ada", offer("ada"))
    await desk.ask("teacher", let_in("ada"), presenter=True)
    desk.rig.take_over(by_snapshot=by_snapshot)
    assert desk.helpers == [helper("ada", 1, trusted=True)]
