"""Bridges on a campus, started as in docs/apps/deploy.md and docs/reference/campus.md."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator

import pytest

from tests.e2e.classroom import VOTING, Bridge, FurtherBridge, until
from tests.lan.avahi import Avahi
from tests.lan.campus import SERVERS, Campus, NatsServer, nats_program

pytestmark = pytest.mark.lan


@pytest.fixture
async def campus() -> AsyncIterator[Campus]:
    nats_program()
    with Campus() as made:
        yield made


async def connected(bridge: Bridge, servers: int) -> None:
    async def reached() -> bool:
        return bool((await bridge.healthz())["nats_connected"] == servers)

    await until(reached)


async def test_an_embedded_server_lives_and_ends_with_its_bridge(campus: Campus) -> None:
    first = Bridge(campus.host("laptop", SERVERS), VOTING, options=("--nats", "embedded"))
    second = FurtherBridge(campus.host("laptop2"), first)
    await first.start()
    assert f"--nats nats://{first.host.address}:4223 " in first.info["bridge_command"]
    await second.start()
    await second.takes_part()
    with second.host.connect(first.host.address, 4223) as stranger, stranger.makefile() as answer:
        stranger.sendall(b"CONNECT {}\r\nSUB > 1\r\n")
        assert "Authorization Violation" in answer.read()
    assert await first.stop() == 0
    assert first.host.pids() == []
    await connected(second, 0)
    assert await second.stop() == 0


async def test_rooms_that_reach_only_nats(campus: Campus) -> None:
    login = 'authorization { user: ftweb, password: "top/secret" }'
    async with (
        NatsServer(campus.host("nats1", SERVERS), login) as one,
        NatsServer(campus.host("nats2", SERVERS), login) as other,
    ):
        options = ("--nats", f"{one.url},{other.url}".replace("//", "//ftweb:top%2Fsecret@"))
        first = Bridge(campus.host("laptop", "room1"), VOTING, options=options)
        second = FurtherBridge(campus.host("laptop2", "room2"), first, options=options)
        await first.start()
        with pytest.raises(OSError, match=r"timed out|No route"):
            second.host.connect(first.host.address, first.port, timeout=0.5)
        await second.start()
        await second.takes_part()

        avahi = Avahi(campus.host("phone", "room2"))

        async def published() -> bool:
            services = await asyncio.to_thread(avahi.browse, "_flyweb._tcp")
            return [service.address for service in services] == [second.host.address]

        try:
            await until(published)
        finally:
            avahi.close()

        one.kill()
        await second.stop()
        second.options = ()  # its data directory has the servers
        await second.start()
        for bridge in (first, second):
            await connected(bridge, 1)
            assert await bridge.stop() == 0
            said = bridge.log.read_text() + str(bridge.info)
            assert f"Cannot use the NATS server {one.url}" in said
            assert "secret" not in said
            assert "Traceback" not in said
