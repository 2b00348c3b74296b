"""A tab's node without a browser: it joins a bridge's replica, gets the lead and hosts."""

from __future__ import annotations

import asyncio
import json
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import pytest

import ftweb
from ftweb.app import Server, Source
from ftweb.protocol import codec, frames
from ftweb.raft import NodeId
from ftweb.replica.driver import drive
from ftweb.replica.runner import BUSY_REQUESTS, NEW_HOST_MS
from ftweb.tab import messages
from ftweb.tab.node import TabNode
from tests.bridge.conftest import eventually
from tests.tab.bridge import CLOCK, SOURCE, WELCOME, Bridge

TAB = NodeId("f" * 32)


@pytest.fixture
def server() -> Server:
    """An app that adds up the numbers it is sent."""
    server = ftweb.init_server("test", state={"sum": 0})

    @server.on_receive
    def receive(message: Any, source: Source) -> Any:
        with server.change() as state:
            state["sum"] += message["add"]
        return {"sum": server.get_state()["sum"], "from": source.client_id}

    return server


@asynccontextmanager
async def together(
    bridge: Bridge, server: Server, **options: Any
) -> AsyncIterator[tuple[TabNode, list[Any]]]:
    """Run a bridge and a hosting tab. Yield the tab's node and its posts to the net worker."""
    posts: list[dict[str, Any]] = []

    def tell(told: messages.Outgoing) -> None:
        posts.append(message := json.loads(messages.encode(told)))
        if message["kind"] == "frame":
            bridge.receive(message["text"])

    loop = asyncio.get_running_loop()
    node = TabNode(
        node_id=TAB, server=server, clock=CLOCK, loop=loop, welcome=WELCOME, tell=tell, **options
    )

    def to_tab(frame: frames.Frame) -> None:
        node.receive(json.dumps({"kind": "frame", "text": codec.encode(frame)}))

    bridge.to_tab = to_tab
    running = asyncio.create_task(drive(bridge.replica))
    node.start()
    bridge.join(TAB)
    to_tab(bridge.directory)
    try:
        await bridge.until(lambda: bridge.led_by(TAB))
        yield node, posts
    finally:
        running.cancel()
        await node.stop()
        bridge.storage.close()


async def test_hosts_and_replies_through_the_bridge(tmp_path: Path, server: Server) -> None:
    bridge = Bridge(tmp_path, state={"sum": 0})
    async with together(bridge, server) as (node, posts):
        assert posts[0] == {"kind": "up", "nodeId": TAB}

        def ask(forward: frames.Forward) -> None:
            node.receive(json.dumps({"kind": "frame", "text": codec.encode(forward)}))

        ask(bridge.forward())
        await bridge.until(lambda: bridge.session is not None)
        ask(bridge.forward(serial=1, payload={"add": 2}))
        await bridge.until(lambda: bridge.reply(1) is not None)
        reply = bridge.reply(1)
        assert reply is not None
        assert (reply.payload, reply.error) == ({"sum": 2, "from": SOURCE.client_id}, None)
        assert bridge.replica.machine.state == {"sum": 2}

        session = reply.session
        runs = [post for post in posts if post["kind"] in ("begin", "end")]
        assert runs == [
            {"kind": "begin", "clientId": SOURCE.client_id, "session": session, "serial": 1},
            {"kind": "end"},
        ]
        statuses = [post for post in posts if post["kind"] == "status"]
        assert statuses[-1]["role"] == "leader"
        assert statuses[-1]["hosting"]
        assert statuses[-1]["leaderId"] == TAB
        assert statuses[-1]["quorum"]


async def test_a_new_app_version_answers_requests_that_came_while_it_loaded(
    tmp_path: Path, server: Server
) -> None:
    newer = ftweb.init_server("test")

    @newer.on_receive
    def receive(message: Any) -> Any:
        return f"newer: {message['add']}"

    bridge = Bridge(tmp_path, state={"sum": 0})
    asked: asyncio.Queue[tuple[str, asyncio.Future[Server]]] = asyncio.Queue()

    async def load(sha256: str) -> Server:
        version: asyncio.Future[Server] = asyncio.get_running_loop().create_future()
        asked.put_nowait((sha256, version))
        return await version

    async with together(bridge, server, load=load) as (node, _posts):

        def send(frame: frames.Frame) -> None:
            node.receive(json.dumps({"kind": "frame", "text": codec.encode(frame)}))

        send(bridge.forward())
        await bridge.until(lambda: bridge.session is not None)
        send(frames.NewApp(bundle="a" * 64))
        send(bridge.forward(serial=1, payload={"add": 2}))
        _, overtaken = await asked.get()
        send(frames.NewApp(bundle="b" * 64))
        sha256, version = await asked.get()
        assert (sha256, overtaken.cancelled()) == ("b" * 64, True)
        assert bridge.reply(1) is None
        version.set_result(newer)
        await bridge.until(lambda: bridge.reply(1) is not None)
        reply = bridge.reply(1)
        assert reply is not None
        assert reply.payload == "newer: 2"


async def test_the_running_version_is_not_reloaded_but_starts_showing_errors(
    tmp_path: Path, server: Server
) -> None:
    @server.on("fail")
    def fail() -> None:
        raise RuntimeError("It is broken.")

    loaded = []

    async def load(sha256: str) -> Server:
        loaded.append(sha256)
        return server

    bridge = Bridge(tmp_path, state={"sum": 0})
    async with together(bridge, server, load=load) as (node, _posts):
        node.receive(json.dumps({"kind": "frame", "text": codec.encode(bridge.forward())}))
        await bridge.until(lambda: bridge.session is not None)
        request = bridge.forward(serial=1, payload={"type": "fail"})
        for frame in (frames.NewApp(bundle=WELCOME.bundle), request):
            node.receive(json.dumps({"kind": "frame", "text": codec.encode(frame)}))
        await bridge.until(lambda: bridge.reply(1) is not None)
        reply = bridge.reply(1)
        assert reply is not None
        assert reply.error is not None
        assert "It is broken." in reply.error.message
        assert not loaded


async def test_if_a_new_version_cannot_be_loaded_the_old_one_answers(
    tmp_path: Path, server: Server
) -> None:
    async def load(sha256: str) -> Server:
        raise RuntimeError(f"{sha256} is broken in a way that nobody thought of.")

    bridge = Bridge(tmp_path, state={"sum": 0})
    async with together(bridge, server, load=load) as (node, _posts):
        node.receive(json.dumps({"kind": "frame", "text": codec.encode(bridge.forward())}))
        await bridge.until(lambda: bridge.session is not None)
        request = bridge.forward(serial=1, payload={"add": 2})
        for frame in (frames.NewApp(bundle="a" * 64), request):
            node.receive(json.dumps({"kind": "frame", "text": codec.encode(frame)}))
        await bridge.until(lambda: bridge.reply(1) is not None)
        assert bridge.replica.machine.state == {"sum": 2}


async def test_a_malformed_frame_is_dropped(tmp_path: Path, server: Server) -> None:
    bridge = Bridge(tmp_path, state={"sum": 0})
    async with together(bridge, server) as (node, posts):
        node.receive(json.dumps({"kind": "frame", "text": "{"}))
        node.receive(json.dumps({"kind": "frame", "text": codec.encode(bridge.forward())}))
        await bridge.until(lambda: bridge.session is not None)
        assert not any(post["kind"] == "failed" for post in posts)


async def test_a_node_whose_epoch_is_over_hands_in_what_nobody_else_may_know(
    tmp_path: Path, server: Server
) -> None:
    """Here that is a request that no other node has accepted yet."""
    bridge = Bridge(tmp_path, state={"sum": 0})
    async with together(bridge, server) as (node, posts):
        node.receive(json.dumps({"kind": "frame", "text": codec.encode(bridge.forward())}))
        await bridge.until(lambda: bridge.session is not None)
        bridge.deaf = True
        request = bridge.forward(serial=1, payload={"add": 2})
        node.receive(json.dumps({"kind": "frame", "text": codec.encode(request)}))
        await bridge.until(lambda: any('"add":2' in text for text in bridge.missed))
        del posts[:]
        node.receive(json.dumps({"kind": "over"}))
        assert [post["kind"] for post in posts] == ["frame", "handed_in"]
        piece = codec.decode(posts[0]["text"])
        assert isinstance(piece, frames.Recalled)
        assert piece.last
        assert piece.left is not None
        assert (piece.left.node, piece.left.epoch) == (TAB, bridge.replica.epoch)
        (item,) = piece.items
        assert (item["serial"], item["request"], item["reply"]["sum"]) == (1, {"add": 2}, 2)
        bridge.deaf = False
        node.receive(json.dumps({"kind": "frame", "text": codec.encode(request)}))
        await bridge.until(lambda: not bridge.led_by(TAB))
        assert not any(post["kind"] in ("frame", "begin") for post in posts[2:])


async def test_a_restarted_node_is_empty_and_ignores_frames_for_its_old_id(
    tmp_path: Path, server: Server
) -> None:
    bridge = Bridge(tmp_path, state={"sum": 0})
    async with together(bridge, server) as (node, posts):
        late: list[frames.Frame] = []
        bridge.to_tab = late.append
        node.hear(bridge.forward())
        await eventually(lambda: any(isinstance(frame, frames.Raft) for frame in late))
        node.take(messages.EpochOver())
        node.take(messages.Restart(node_id="new"))
        assert {"kind": "up", "nodeId": "new"} in posts
        replica = node._replica
        assert (replica.node_id, replica.epoch, replica.node.last_index) == ("new", 0, 0)
        received: list[frames.Frame] = []
        vars(replica)["receive"] = received.append
        node.hear(next(frame for frame in late if isinstance(frame, frames.Raft)))
        assert received == []


async def test_runs_a_batch_of_requests_in_order(tmp_path: Path, server: Server) -> None:
    bridge = Bridge(tmp_path, state={"sum": 0})
    async with together(bridge, server) as (node, _):
        node.hear(bridge.forward())
        await bridge.until(lambda: bridge.session is not None)
        requests = [bridge.forward(serial=serial, payload={"add": serial}) for serial in (1, 2, 3)]
        node.hear(frames.Forwards(requests=requests))
        await bridge.until(lambda: bridge.reply(3) is not None)
        assert bridge.replica.machine.state == {"sum": 6}


@pytest.mark.parametrize(
    "hosted_ms, count, kind",
    [(NEW_HOST_MS, BUSY_REQUESTS, "group"), (NEW_HOST_MS, 2, "begin"), (0, 30, "begin")],
)
async def test_only_a_busy_host_that_is_not_new_leaves_requests_unnamed(
    tmp_path: Path, server: Server, hosted_ms: int, count: int, kind: str
) -> None:
    bridge = Bridge(tmp_path, state={"sum": 0})
    async with together(bridge, server) as (node, posts):
        node.hear(bridge.forward())
        await bridge.until(lambda: bridge.session is not None)
        node._replica.runner._term.since = CLOCK.monotonic() - (hosted_ms or -60_000)
        *crowd, late = (bridge.forward(serial=n + 1, payload={"add": 1}) for n in range(count + 1))
        node.hear(frames.Forwards(requests=crowd))
        await bridge.until(lambda: bridge.reply(count) is not None)
        node.hear(late)
        await bridge.until(lambda: bridge.reply(count + 1) is not None)
        starts = [post["kind"] for post in posts if post["kind"] in ("begin", "group")]
        assert starts == [*[kind] * count, "begin"]
