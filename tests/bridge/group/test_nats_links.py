"""Real bridges and real NATS servers that fail. ``test_bridges.py`` covers both kinds of link."""

from __future__ import annotations

import asyncio
import dataclasses
import logging
import random
import signal
from collections.abc import AsyncIterator
from pathlib import Path

import psutil  # type: ignore[import-untyped]  # it ships no types
import pytest

from ftweb.bridge import BridgeConfig
from ftweb.bridge.group.join import Presenter, ask, join
from ftweb.bridge.nats.stream import PACKET_BYTES
from ftweb.errors import ConnectError
from ftweb.protocol import frames
from tests.bridge.conftest import PATIENCE, Bridge, eventually
from tests.bridge.test_bridges import wait_for_status
from tests.lan.campus import NatsServer, free_port


@pytest.fixture
async def servers() -> AsyncIterator[list[NatsServer]]:
    smallest = f"max_payload: {PACKET_BYTES}"
    async with NatsServer(settings=smallest) as one, NatsServer(settings=smallest) as other:
        yield [one, other]


@pytest.fixture
def config(config: BridgeConfig, servers: list[NatsServer]) -> BridgeConfig:
    return dataclasses.replace(config, nats=",".join(server.url for server in servers))


async def connected(count: int, *bridges: Bridge) -> None:
    async with asyncio.timeout(2 * PATIENCE):
        for bridge in bridges:
            while (await bridge.health())["nats_connected"] != count:  # noqa: ASYNC110 - over HTTP
                await asyncio.sleep(0.1)


@pytest.mark.parametrize("fault", [signal.SIGKILL, signal.SIGSTOP], ids=["killed", "frozen"])
async def test_the_loss_of_either_server_loses_no_packet(
    pair: tuple[Bridge, Bridge],
    servers: list[NatsServer],
    fault: int,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("ftweb.bridge.nats.stream.RESEND_SECONDS", 1000)  # no loss is repaired
    client = await pair[1].join()
    await client.open_session()
    for server in servers:
        await connected(2, *pair)
        for vote in range(10):
            client.send({"add": 1})
            if vote == 5:
                server.process.send_signal(fault)
            await client.wait(frames.Reply, lambda reply: reply.serial == client.serial)
        server.kill()
        await connected(1, *pair)
        await server.start()
    assert (await client.request({"add": 0})).payload == {"count": 20}
    assert all(len(status.bridges) == 2 for status in client.of(frames.Status)), "the link stayed"


async def test_a_vote_waits_while_all_servers_are_gone(
    pair: tuple[Bridge, Bridge], servers: list[NatsServer]
) -> None:
    client = await pair[1].join()
    await client.request({"add": 1})
    for server in servers:
        server.kill()
    await wait_for_status(client, lambda s: len(s.bridges) == 1)
    vote = asyncio.create_task(client.request({"add": 1}))
    await servers[1].start()
    assert (await vote).payload == {"count": 2}


async def test_rooms_continue_alone_and_merge_again(
    config: BridgeConfig, servers: list[NatsServer]
) -> None:
    first = Bridge(dataclasses.replace(config, on_quorum_loss="continue"))
    await first.start()
    second = first.another("second")
    try:
        host = await first.tab()
        await host.hosts()
        await second.start()
        await eventually(lambda: len(host.replica.node.configuration.voters) == 3)
        near, far = await first.join(), await second.join()
        await far.request({"add": 1})
        for server in servers:
            server.kill()
        epoch = (await wait_for_status(far, lambda s: len(s.bridges) == 1)).epoch
        await eventually(lambda: far.of(frames.Status)[-1].epoch != epoch, patience=3 * PATIENCE)
        await (await second.tab()).hosts()
        assert (await near.request({"add": 10})).payload == {"count": 11}
        assert (await far.request({"add": 100})).payload == {"count": 101}
        await servers[1].start()
        await eventually(lambda: near.state()["count"] == far.state()["count"] == 111)
    finally:
        await second.stop()
        await first.stop()


async def test_bridges_of_one_subnet_link_directly_without_nats(
    config: BridgeConfig, servers: list[NatsServer]
) -> None:
    name = config.guid
    first = Bridge(
        dataclasses.replace(config, name=name, mdns=True, mdns_interfaces=("127.0.0.1",))
    )
    second = first
    try:
        await first.start()
        second = first.another("second")
        await second.start()
        await (await first.tab()).hosts()
        client = await second.join()
        await client.request({"add": 1})
        for server in servers:
            server.kill()
        assert (await client.request({"add": 1})).payload == {"count": 2}
    finally:
        await second.stop()
        await first.stop()


async def test_a_newcomer_gets_a_large_app_over_nats_alone(
    config: BridgeConfig, app_dir: Path, tmp_path: Path
) -> None:
    (app_dir / "pages" / "large.png").write_bytes(random.randbytes(3_000_000))
    bridge = Bridge(config)
    await bridge.start()
    try:
        token = config.identity.presenter_token
        presenter = Presenter(origin="http://127.0.0.1:1", token=token, nats=config.nats)
        welcome = await ask(presenter)
        assert welcome.join_token == config.identity.join_token
        assert "large.png" in (await join(presenter, welcome, tmp_path / "joined")).pages
    finally:
        await bridge.stop()


@pytest.mark.parametrize(
    "settings, reason",
    [
        ("max_payload: 1024", "max_payload must be at least"),
        ("authorization { token: other }", "Authorization Violation"),
    ],
)
async def test_a_newcomer_is_told_why_a_server_cannot_be_used(
    settings: str, reason: str, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    caplog.set_level(logging.DEBUG)
    monkeypatch.setattr("ftweb.bridge.group.nats_links.FIND_SECONDS", 2)
    async with NatsServer(settings=settings) as server:
        with pytest.raises(ConnectError, match="No NATS server can be used"):
            await ask(Presenter(origin="", token="x", nats=server.url.replace("//", "//secret@")))
    assert reason in caplog.text
    assert "secret" not in caplog.text


async def test_an_embedded_server_is_restarted(
    config: BridgeConfig, caplog: pytest.LogCaptureFixture
) -> None:
    before = set(psutil.Process().children())
    bridge = Bridge(dataclasses.replace(config, nats=f"embedded:{free_port()}"))
    await bridge.start()
    try:
        await connected(1, bridge)
        (server,) = set(psutil.Process().children()) - before
        server.kill()
        await eventually(lambda: "Restarting the embedded NATS server" in caplog.text)
        await connected(1, bridge)
    finally:
        await bridge.stop()
    assert set(psutil.Process().children()) <= before
