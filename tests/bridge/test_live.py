"""Live values between Python clients, over real sockets and links."""

from __future__ import annotations

import contextlib

import pytest

import ftweb
from ftweb.limits import LIVE_BYTES, LIVE_KEPT
from ftweb.protocol.frames import Live, LiveValue, Ping, Pong
from tests.bridge.conftest import eventually, make_server
from tests.relay.live.tables import with_tables


@pytest.fixture
async def hosted(bridge):
    tab = await bridge.tab(with_tables(make_server()))
    await tab.hosts()
    return bridge, tab


@pytest.fixture
def bridge_with_app(hosted):
    return hosted[0]


@contextlib.asynccontextmanager
async def seated(bridge, table="a", *, presenter=False):
    identity = bridge.config.identity
    token = identity.presenter_token if presenter else identity.join_token
    async with ftweb.connect(bridge.origin, token=token) as connection:
        await connection.send({"type": "sit", "table": table})
        yield connection


def listen(connection, topic="pen", **options):
    heard = []
    connection.on_live(topic, lambda value, device: heard.append((value, device)), **options)
    return heard


async def test_values_cross_a_link_and_end_with_their_sender(pair):
    first, second = pair
    async with seated(second) as bob:
        heard, other = listen(bob), listen(bob, group="b")
        async with seated(first) as ada:
            own = listen(ada)
            for number in range(2_000):
                ada.live("pen", number, group="a")
            await eventually(lambda: (1_999, ada.device_id) in heard)
            assert len(heard) < 200
            assert listen(bob) == [(1_999, ada.device_id)]
            for number in range(20):  # more than any window
                ada.live("pen", value := [number, "x" * 4_000], group="a")
                await eventually(lambda value=value: heard[-1][0] == value)
        await eventually(lambda: heard[-1] == (None, ada.device_id))
    assert own == other == []


async def test_a_new_bridge_gets_the_current_values(bridge_with_app):
    async with seated(bridge_with_app) as ada:
        ada.live("pen", "before")
        await ada.send("who")
        await (second := bridge_with_app.another("second")).start()
        try:
            async with seated(second) as bob:
                heard = listen(bob)
                await eventually(lambda: heard == [("before", ada.device_id)])
        finally:
            await second.stop()


async def test_a_value_and_a_subscription_outlast_their_sockets(bridge_with_app):
    async with seated(bridge_with_app) as ada, seated(bridge_with_app) as bob:
        heard = listen(bob)
        ada.live("pen", "kept")
        await eventually(lambda: heard)
        ada._send_frame.__self__._socket.transport.abort()
        await eventually(lambda: [value for value, _ in heard] == ["kept", None, "kept"])
        bob._send_frame.__self__._socket.transport.abort()
        ada.live("pen", "missed")
        await eventually(lambda: heard[-1][0] == "missed")


async def test_presenters_topics_and_a_scripts_mistakes(bridge_with_app, caplog):
    async with seated(bridge_with_app) as ada, seated(bridge_with_app, presenter=True) as teacher:
        moods, lasers, spied = listen(teacher, "mood"), listen(ada, "laser"), listen(ada, "mood")
        ada.live("mood", 3)
        teacher.live("mood", 4)
        teacher.live("laser", 5)
        for topic, value, code in (
            ("laser", 1, "presenters_only"),
            ("pencil", 1, "unknown_topic"),
            ("pen", "x" * (LIVE_BYTES - 1), "too_large"),
        ):
            with pytest.raises(ftweb.RequestError) as refused:
                ada.live(topic, value)
            assert refused.value.code == code
        with pytest.raises(ValueError, match="group's name"):
            ada.live("pen", 1, group="")
        ada.live("pen", 1, group="b")
        await eventually(lambda: "not_in_group" in caplog.text)
        assert (moods, lasers, spied) == ([(3, ada.device_id)], [(5, teacher.device_id)], [])


async def test_the_relay_checks_a_client_that_keeps_no_rule(bridge_with_app):
    raw, bystander = await bridge_with_app.join(), await bridge_with_app.join()
    async with seated(bridge_with_app, presenter=True) as teacher:
        heard = listen(teacher)
        raw.link.send(Live(values=[LiveValue("pen", "", "x" * LIVE_BYTES)]))
        assert (await raw.wait(Live)).refused.error.code == "too_large"
        for number in range(600):
            raw.link.send(Live(values=[LiveValue("pen", "", number, teacher.device_id)]))
        await raw.ask(Ping(n=1), Pong)
        await eventually(lambda: heard[-1:] == [(599, raw.source.device_id)])
        await teacher.remove(raw.source.device_id)
        await eventually(lambda: heard[-1][0] is None)
    assert not bystander.of(Live)
    many = [LiveValue("pen", str(number), 1) for number in range(3 * LIVE_KEPT)]
    bystander.link.send(Live(values=many))
    assert await bystander.wait_closed() == 4400


async def test_a_value_waits_for_the_apps_first_host(bridge):
    raw = await bridge.join()
    raw.link.send(Live(watch=["pen"]))
    async with ftweb.connect(bridge.origin, token=bridge.config.identity.join_token) as ada:
        ada.live("pen", "early")
        await bridge.tab(with_tables(make_server()))
        assert (await raw.wait(Live, lambda frame: frame.values)).values[0].value == "early"
