"""A class with an attacker in it, who has scanned the QR code and writes frames by hand."""

from __future__ import annotations

import contextlib
import json
import secrets
from collections.abc import AsyncIterator
from typing import Any

import pytest
from websockets.asyncio.client import ClientConnection, connect
from websockets.exceptions import ConnectionClosed

from tests.bridge.conftest import Bridge, Client, Tab, app_dir, bridge, config, runtime_dir

__all__ = ["app_dir", "bridge", "config", "runtime_dir"]


class Attacker:
    """A raw socket that has joined with the join token and can pose as a node."""

    def __init__(
        self, socket: ClientConnection, welcome: dict[str, Any], status: dict[str, Any]
    ) -> None:
        self.socket = socket
        self.bridge_node: str = welcome["bridge"]
        self.device_id: str = welcome["device_id"]
        self.epoch: int = status["epoch"]
        self.term: int = status["term"]
        self.provisional: bool = status.get("provisional", False)
        self.node_id = secrets.token_hex(16)

    async def say(self, **frame: Any) -> None:
        """Send one frame without validating it."""
        await self.socket.send(json.dumps(frame))

    async def up(self, **fields: Any) -> None:
        """Announce a node behind the socket."""
        await self.say(type="node_up", node_id=self.node_id, visible=True, **fields)

    async def consensus(self, kind: str, *, to: str | None = None, **body: Any) -> None:
        """Send a consensus message, by default to the bridge."""
        nodes = {"sender": self.node_id, "to": to or self.bridge_node}
        await self.say(type="raft", epoch=self.epoch, kind=kind, body={**nodes, **body}, **nodes)

    async def append(
        self,
        *entries: dict[str, Any],
        term: int,
        after: tuple[int, int] = (0, 0),
        to: str | None = None,
    ) -> None:
        """Pose as the leader of a term and send entries that follow ``after``, an (index, term)."""
        index, before = after
        placed = [
            {"index": index + 1 + place, "term": term, **entry}
            for place, entry in enumerate(entries)
        ]
        await self.consensus(
            "append_entries",
            to=to,
            term=term,
            prev_log_index=index,
            prev_log_term=before,
            entries=placed,
            commit_index=0,
            sent_at=0.0,
            election_timeout=1500.0,
        )

    async def wait_until_member(self) -> None:
        """Wait until the node gets its first consensus message."""
        while json.loads(await self.socket.recv())["type"] != "raft":
            pass

    async def heard(self) -> list[str]:
        """Ping, and return the ``kind`` of each frame that arrives before the pong."""
        await self.say(type="ping", n=1)
        kinds = []
        while (frame := json.loads(await self.socket.recv()))["type"] != "pong":
            kinds.append(frame.get("kind", ""))
        return kinds

    async def ended(self) -> tuple[int, str]:
        """Wait for the socket to close. Return the close code and the last error code."""
        code = ""
        with contextlib.suppress(ConnectionClosed):
            while True:
                frame = json.loads(await self.socket.recv())
                if frame["type"] == "error":
                    code = frame["code"]
        return self.socket.close_code or 0, code


class Room:
    """A running bridge, an honest tab that hosts once the lesson has begun, and voters."""

    host: Tab

    def __init__(self, bridge: Bridge) -> None:
        self.bridge = bridge
        self.votes = 0
        self._sockets: list[ClientConnection] = []

    async def close(self) -> None:
        """Close the attackers' sockets."""
        for socket in self._sockets:
            await socket.close()

    async def begin(self) -> None:
        """Start a hosting tab and cast a vote."""
        self.host = await self.bridge.tab()
        await self.host.hosts()
        await self.vote()

    async def attacker(self, address: str = "127.0.0.1") -> Attacker:
        """Join by hand, from an address of this machine."""
        local = (address, 0)
        url = self.bridge.socket_url
        socket = await connect(url, compression=None, proxy=None, local_addr=local)
        self._sockets.append(socket)
        await socket.send(await self.bridge.answer(socket))
        told: dict[str, Any] = {}
        while not {"welcome", "status"} <= told.keys():
            frame = json.loads(await socket.recv())
            told[frame["type"]] = frame
        return Attacker(socket, told["welcome"], told["status"])

    @property
    def end(self) -> tuple[int, int]:
        """Index and term of the last entry, which every replica knows."""
        node = self.host.replica.node
        return node.last_index, node.last_term

    async def vote(self) -> Client:
        """Cast an honest vote, and check that it and all earlier ones count."""
        voter = await self.bridge.join()
        self.votes += 1
        reply = await voter.request({"add": 1})
        assert reply.payload == {"count": self.votes}
        return voter

    async def assert_healthy(self) -> None:
        """Check that votes count, no replica has failed, and a restart keeps every vote."""
        await self.vote()
        assert (await self.bridge.health())["status"] != "failed"
        assert not self.host.replica.status.failed
        await self.bridge.stop()
        await self.bridge.start()
        await self.begin()


@pytest.fixture
async def empty_room(bridge: Bridge) -> AsyncIterator[Room]:
    """Before the lesson: the bridge leads."""
    made = Room(bridge)
    yield made
    await made.close()


@pytest.fixture
async def room(empty_room: Room) -> Room:
    await empty_room.begin()
    return empty_room
