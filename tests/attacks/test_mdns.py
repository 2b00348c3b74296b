"""What anybody on the network can do with mDNS records."""

from __future__ import annotations

import asyncio
import secrets
import socket
from contextlib import AsyncExitStack
from typing import cast

from ftweb.bridge.group.links import Dialer
from ftweb.bridge.group.tls import TlsContexts
from ftweb.limits import LINKED_BRIDGES
from ftweb.mdns.browser import browse
from ftweb.mdns.publisher import Publisher, TxtRecord
from ftweb.protocol import frames
from ftweb.relay.links import Links
from tests.bridge.conftest import PATIENCE, eventually

LOOPBACK = ("127.0.0.1",)


class NoLinks:
    """The links of a lone bridge."""

    bridge = "0" * 32

    def linked(self, bridge: str) -> bool:
        return False


HELLO = frames.LinkHello(version=frames.PROTOCOL_VERSION, bridge=NoLinks.bridge, start=0, guid="")


async def test_fake_bridges_do_not_crowd_out_a_real_one() -> None:
    dialled = asyncio.Event()

    async def bridge(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        dialled.set()
        writer.close()

    async with (
        AsyncExitStack() as sockets,
        await asyncio.start_server(bridge, "127.0.0.1", 0) as server,
        Dialer(
            needs_new_id=asyncio.Event(),
            links=cast(Links, NoLinks()),
            contexts=TlsContexts("x" * 22),
            hello=HELLO,
            own=(),
        ) as dialer,
    ):
        for _ in range(1, 4 * LINKED_BRIDGES):
            deaf = sockets.enter_context(socket.socket())  # bound, but it does not listen
            deaf.bind(("127.0.0.1", 0))
            dialer.add([f"http://127.0.0.1:{deaf.getsockname()[1]}"])
        dialer.add([f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}"])
        async with asyncio.timeout(PATIENCE):
            await dialled.wait()


async def test_a_false_record_of_a_high_epoch_hides_no_bridge() -> None:
    guid = secrets.token_hex(16)
    ports: set[int] = set()

    async def listen() -> None:
        async for found in browse(None, interfaces=LOOPBACK, each=True):
            ports.add(found.port)

    def publisher(port: int, epoch: int) -> Publisher:
        record = TxtRecord(guid=guid, epoch=epoch, term=1, node="")
        return Publisher(name=f"class {port}", port=port, record=record, interfaces=LOOPBACK)

    listening = asyncio.create_task(listen())
    try:
        async with publisher(1111, 10**14):
            await eventually(lambda: 1111 in ports)
            async with publisher(2222, 1):
                await eventually(lambda: 2222 in ports)
    finally:
        listening.cancel()
        await asyncio.gather(listening, return_exceptions=True)
