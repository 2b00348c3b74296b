"""Clients that each keep a number of votes in flight, for ``throughput.py``.

They share the processor with what they measure, so they do little: votes are signed beforehand, and
state changes are received but not applied. In a class each phone does that by itself.

Reads one JSON object from its command line, and prints the seconds that all votes took and the
milliseconds of each. Without a join token the server is the plain one.
"""

from __future__ import annotations

import asyncio
import json
import secrets
import sys
import time
from collections import deque
from pathlib import Path
from typing import Any

from websockets.asyncio.client import ClientConnection, connect

from ftweb.protocol import codec, frames
from ftweb.protocol.proof import Prover


async def receive[T](socket: ClientConnection, kind: type[T]) -> T:
    """The next frame of this kind."""
    while not isinstance(frame := codec.decode(await socket.recv(), limit=sys.maxsize), kind):
        pass
    return frame


async def join(
    address: str, token: str, votes: int, depth: int, poll_id: str
) -> tuple[ClientConnection, list[str]]:
    """A client's socket, and the requests that it is going to send."""
    ballots = [{"type": "vote", "n": number} for number in range(1, votes + 1)]
    if poll_id:  # of the voting app
        ballots = [
            {"type": "vote", "poll_id": poll_id, "choice": "01"[n % 2]} for n in range(votes)
        ]
    url = f"ws://{address}/{'ftweb/socket' if token else ''}"
    socket = await connect(url, compression=None, proxy=None, max_size=None, max_queue=None)
    if not token:
        return socket, [json.dumps(ballot) for ballot in ballots]
    prover = Prover(device_key=secrets.token_hex(16))
    proof = prover.hello("socket", address, (await receive(socket, frames.Challenge)).nonce)
    hello = frames.Hello(version=frames.PROTOCOL_VERSION, proof=proof, token=token, client="python")
    await socket.send(codec.encode(hello))
    guid = (await receive(socket, frames.Welcome)).guid
    await socket.send(codec.encode(frames.OpenSession()))
    session = (await receive(socket, frames.Session)).session
    requests = [
        frames.Request(
            session=session,
            serial=serial,
            acknowledged=max(0, serial - depth),
            payload=ballot,
            proof=prover.request(guid=guid, session=session, serial=serial, payload=ballot),
        )
        for serial, ballot in enumerate(ballots, 1)
    ]
    return socket, [codec.encode(request) for request in requests]


async def vote(socket: ClientConnection, requests: list[str], depth: int) -> list[float]:
    """Send the next request whenever one is answered. Replies come in order."""
    waiting, sent_at = deque(requests), deque[float]()
    latencies: list[float] = []
    while waiting or sent_at:
        while waiting and len(sent_at) < depth:
            sent_at.append(time.perf_counter())
            await socket.send(waiting.popleft())
        frame = await socket.recv(decode=False)
        if frame.startswith(b'{"type":"reply"'):
            assert b'"accepted":true' in frame, frame
            latencies.append((time.perf_counter() - sent_at.popleft()) * 1000)
    return latencies


def pass_through(gate: Path) -> None:
    """Create the gate file and wait until it is removed."""
    gate.touch()
    while gate.exists():
        time.sleep(0.005)


async def main(
    address: str, token: str, clients: int, votes: int, depth: int, gate: str, poll_id: str
) -> dict[str, Any]:
    joined = [await join(address, token, votes, depth, poll_id) for _ in range(clients)]
    await asyncio.to_thread(pass_through, Path(gate))
    started, used = time.perf_counter(), time.process_time()
    each = await asyncio.gather(*(vote(socket, requests, depth) for socket, requests in joined))
    took = {"seconds": time.perf_counter() - started, "cpu": time.process_time() - used}
    for socket, _ in joined:
        socket.transport.abort()
    return {**took, "latencies": [latency for latencies in each for latency in latencies]}


if __name__ == "__main__":
    print(json.dumps(asyncio.run(main(**json.loads(sys.argv[1])))))
