"""A handler that hangs or raises affects its sender and nobody else."""

from __future__ import annotations

import asyncio

import pytest

from ftweb.replica.runner import NEW_HOST_MS
from tests.e2e.classroom import APPS, PATIENCE, Classroom
from tests.e2e.scenes import scene

pytestmark = scene(APPS / "hang")


async def test_a_handler_that_raises_changes_nothing_and_its_sender_is_told(
    classroom: Classroom,
) -> None:
    one, two, _ = classroom.phone_tabs
    before = (await one.send({"type": "count"}))["count"]
    told = [await tab.send({"type": "raise"}) for tab in (one, classroom.presenter)]
    assert [reply["error"] for reply in told] == ["handler_failed"] * 2
    # Only presenters get details, since an exception may quote hidden state.
    assert ["receive" in reply["message"] for reply in told] == [False, True]
    assert (await two.send({"type": "count"}))["count"] == before + 1


async def test_a_handler_that_hangs_ends_one_worker_and_not_one_host_after_another(
    classroom: Classroom,
) -> None:
    one, two, three = classroom.phone_tabs
    tabs = list(classroom.tabs.values())
    before = {tab.device.name: (await tab.status())["nodeId"] for tab in tabs}
    counted = (await two.send({"type": "count"}))["count"]

    hanging = asyncio.create_task(one.send({"type": "hang"}))
    meanwhile = asyncio.create_task(two.send({"type": "count"}))
    async with asyncio.timeout(PATIENCE):
        assert (await hanging)["error"] == "handler_timeout"
        assert (await meanwhile)["count"] == counted + 1
    # The sender's connection still works.
    assert (await one.send({"type": "count"}))["count"] == counted + 2

    await classroom.settled()
    after = {tab.device.name: (await tab.status())["nodeId"] for tab in tabs}
    ended = {name for name, node in before.items() if after[name] != node}
    assert ended == {"laptop"}  # it was the host; its tab has booted a new worker since
    assert (await three.send({"type": "count"}))["count"] == counted + 3


IN_A_CROWD = """async newFor => {
    const send = type => connection.send({ type }).catch(error => error.code);
    await send("count");
    for (const since = Date.now(); Date.now() - since < newFor; ) await send("dawdle");
    const counts = Array(15).fill("count");
    return Promise.all(["count", "dawdle", ...counts, "hang", ...counts].map(send));
}"""


@pytest.mark.release(part="failover")
async def test_a_request_that_hangs_a_busy_host_is_found_by_the_next(classroom: Classroom) -> None:
    one, *_ = tabs = [*classroom.phone_tabs, classroom.presenter]
    before = {(await tab.status())["nodeId"] for tab in tabs}
    replies = await one.evaluate(IN_A_CROWD, NEW_HOST_MS)
    assert replies.pop(17) == "handler_timeout"
    counts = [reply["count"] for reply in replies if reply is not None]
    assert counts == list(range(counts[0], counts[0] + 31))
    await classroom.settled()
    assert len(before - {(await tab.status())["nodeId"] for tab in tabs}) <= 2


@pytest.mark.release(part="failover")
async def test_the_sender_of_a_hanging_request_may_be_the_host_itself(
    classroom: Classroom,
) -> None:
    presenter, phone = classroom.presenter, classroom.phone_tabs[0]
    counted = (await phone.send({"type": "count"}))["count"]
    async with asyncio.timeout(PATIENCE):
        assert (await presenter.send({"type": "hang"}))["error"] == "handler_timeout"
        assert (await presenter.send({"type": "count"}))["count"] == counted + 1
    await classroom.settled()
    assert (await phone.send({"type": "count"}))["count"] == counted + 2
