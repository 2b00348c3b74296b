"""The connection to one NATS server."""

from __future__ import annotations

import asyncio
import signal

from ftweb.bridge.nats.address import parse
from ftweb.bridge.nats.client import NatsClient
from tests.bridge.conftest import eventually
from tests.lan.campus import NatsServer


async def test_it_reconnects_after_a_reset_in_the_middle_of_sending() -> None:
    async with NatsServer() as server, asyncio.TaskGroup() as tasks:
        (address,) = parse(server.url)
        client = NatsClient(
            address, here="", login="", subjects=(), received=print, on_connected=lambda: None
        )
        running = tasks.create_task(client.run())
        await eventually(lambda: client.connected)
        server.process.send_signal(signal.SIGSTOP)  # unread data turns the end into a reset
        turns = 0
        while client.connected:
            client.publish("subject", b"packet")
            await asyncio.sleep(0)
            if (turns := turns + 1) == 20:
                server.kill()
        await server.start()
        await eventually(lambda: client.connected)
        running.cancel()
