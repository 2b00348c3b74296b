"""What sealing a link costs for each frame, with both bridges' ends in this process.

Frames of three sizes travel over a WebSocket on loopback, sealed as between bridges. The processor
time of both ends is divided by their number.

Baseline: the same frames over the same WebSocket, not sealed.
"""

from __future__ import annotations

import argparse
import asyncio
import time
from collections.abc import Awaitable, Callable
from typing import Any

from shared.results import finish, machine, say
from websockets.asyncio.client import connect
from websockets.asyncio.server import ServerConnection, serve

from ftweb.bridge.group.links import DialedSocket
from ftweb.bridge.group.tls import TLS_MESSAGE_BYTES, TlsContexts, TlsWire
from ftweb.relay.wire import Prepared

SIZES = {"heartbeat": 300, "vote": 1_000, "snapshot": 200_000}
"""Approximate frame sizes in bytes."""

AT_ONCE = 20
"""Frames in flight."""


async def cost(
    frames: int, text: str, write: Callable[[str], None], read: Callable[[], Awaitable[str]]
) -> float:
    """Microseconds of processor time for each frame."""
    started = time.process_time()
    for _ in range(frames // AT_ONCE):
        for _ in range(AT_ONCE):
            write(text)
        for _ in range(AT_ONCE):
            assert await read() == text
    return round((time.process_time() - started) / frames * 1e6, 1)


async def measure(frames: int) -> dict[str, Any]:
    before = machine()
    contexts = TlsContexts("a presenter's token")
    answering = asyncio.Queue[ServerConnection]()

    async def accept(socket: ServerConnection) -> None:
        await answering.put(socket)
        await socket.wait_closed()

    costs: dict[str, dict[str, float]] = {}
    async with (
        serve(accept, "127.0.0.1", 0, max_size=TLS_MESSAGE_BYTES, compression=None) as server,
        connect(
            f"ws://127.0.0.1:{server.sockets[0].getsockname()[1]}",
            max_size=TLS_MESSAGE_BYTES,
            compression=None,
            proxy=None,
        ) as caller,
    ):
        called = await answering.get()
        plain = DialedSocket(caller)
        sealed = TlsWire(plain, caller.recv, contexts.client)
        there = TlsWire(DialedSocket(called), called.recv, contexts.server)
        await asyncio.gather(sealed.handshake(), there.handshake())

        async def read() -> str:
            return (await called.recv(decode=False)).decode()

        for name, size in SIZES.items():
            text, count = "x" * size, max(AT_ONCE, frames * 1000 // max(1000, size))
            with_seal = await cost(count, text, lambda t: sealed.write(Prepared(t)), there.read)
            without = await cost(count, text, lambda t: plain.write_binary(t.encode()), read)
            costs[name] = {"bytes": size, "sealed_us": with_seal, "baseline_us": without}
            say(f"{name}: {costs[name]}")
    return {"benchmark": "links", "frames": frames, "costs": costs, "machine": before}


if __name__ == "__main__":
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--frames", type=int, default=20_000)
    finish(asyncio.run(measure(parser.parse_args().frames)), ok=True)
