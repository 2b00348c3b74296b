"""Many clients, each with an address of its own, join at once and cast one vote to the ledger.

Usage: crowd.py JOIN_URL CLIENTS
"""

import asyncio
import contextlib
import ipaddress
import itertools
import sys

import ftweb
from ftweb.client import socket

addresses = (str(ipaddress.ip_address("198.18.0.1") + number) for number in itertools.count())
dial = socket.connect
socket.connect = lambda *given, **more: dial(*given, local_addr=(next(addresses), 0), **more)


async def main(url: str, clients: int) -> None:
    everybody = asyncio.Barrier(clients)
    door = asyncio.Semaphore(20)  # this one process makes all their handshakes

    async def vote() -> None:
        async with contextlib.AsyncExitStack() as stack:
            async with door:
                connection = await stack.enter_async_context(ftweb.connect(url))
            await everybody.wait()
            await connection.send({"type": "ballot", "choice": "A"})

    await asyncio.gather(*(vote() for _ in range(clients)))


asyncio.run(main(sys.argv[1], int(sys.argv[2])))
