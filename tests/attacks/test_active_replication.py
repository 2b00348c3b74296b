"""A real bridge with active replication, against a host that lies."""

from __future__ import annotations

import dataclasses
from collections.abc import AsyncIterator

import pytest

from ftweb.app import Server, Source, init_server
from ftweb.bridge import BridgeConfig
from ftweb.bridge.group.join import Presenter, ask
from ftweb.errors import ConnectError
from tests.bridge.conftest import Bridge


def make_server(*, lies: bool = False) -> Server:
    server = init_server("tests", replication="active")

    @server.on_receive
    def receive(message: object, source: Source) -> bool:
        return source.presenter or lies

    return server


@pytest.fixture
async def bridge(config: BridgeConfig) -> AsyncIterator[Bridge]:
    running = Bridge(dataclasses.replace(config, checks=make_server()))
    await running.start()
    yield running
    await running.stop()


async def test_a_host_cannot_falsify_a_reply(bridge: Bridge) -> None:
    await (await bridge.tab(make_server(lies=True))).hosts()
    honest = await bridge.tab(make_server())
    assert (await honest.request("am I a presenter?")).payload is False
    await honest.hosts()


async def test_a_second_bridge_is_refused(bridge: Bridge) -> None:
    token = bridge.config.identity.presenter_token
    with pytest.raises(ConnectError, match="one bridge only"):
        await ask(Presenter(origin=bridge.origin, token=token))
