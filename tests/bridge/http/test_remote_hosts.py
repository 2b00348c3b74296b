"""A visitor stays at its bridge while the host is at another one, over direct links and NATS."""

from __future__ import annotations

import asyncio
import dataclasses
import hashlib

import pytest
from starlette.responses import JSONResponse
from starlette.routing import Route

import ftweb.flyweb
from ftweb.bridge.http import tunnel
from ftweb.protocol import frames
from tests.bridge.conftest import Bridge, eventually
from tests.bridge.http.test_requests import client, make_app

SERVES_HTTP = True


async def describe(request):
    seen = {name: request.headers.get(name) for name in ("host", "origin", "cookie")}
    response = JSONResponse({**seen, "client": list(request.client)})
    response.set_cookie("session", "new")
    return response


class Laptops:
    """Two bridges. Tabs are at the first, and visitors at the second."""

    def __init__(self, first, second):
        self.first, self.second = first, second
        self.begun = []

    async def add_tab(self):
        async def wait_once(request):
            self.begun.append(request.method)
            if len(self.begun) == 1:
                await asyncio.Event().wait()
            return JSONResponse("answered")

        app = make_app()
        app.routes.append(Route("/describe", describe, methods=["POST"]))
        app.routes.append(Route("/wait", wait_once, methods=["GET", "POST"]))
        return await self.first.tab(ftweb.flyweb.publish("web", app))


@pytest.fixture
async def laptops(config, nats):
    first = Bridge(dataclasses.replace(config, nats=nats))
    await first.start()
    made = Laptops(first, first.another("second", **({"links": ()} if nats else {})))
    try:
        made.host = await made.add_tab()
        await made.host.hosts()
        await made.second.start()
        await eventually(lambda: len(made.host.replica.status.voters) == 3)
        yield made
    finally:
        await made.second.stop()
        await first.stop()


async def test_the_app_sees_the_visitors_cookies_origin_and_address(laptops):
    second = laptops.second
    async with client(second) as http:
        headers = {"Origin": second.origin, "Cookie": "session=old"}
        answer = await http.post("/describe", headers=headers)
        own = answer.extensions["network_stream"].get_extra_info("client_addr")
    assert answer.json() == {
        "host": f"127.0.0.1:{second.port}",
        "origin": second.origin,
        "cookie": "session=old",
        "client": list(own),
    }
    assert answer.cookies["session"] == "new"


async def test_large_bodies_at_once_arrive_whole_and_cost_no_host(laptops):
    data, term = bytes(range(256)) * 8_000, laptops.host.replica.status.term
    async with client(laptops.second) as http:
        uploads = [http.post("/digest", content=data) for _ in range(3)]
        *uploaded, downloaded = await asyncio.gather(*uploads, http.get("/big"))
    assert {answer.text for answer in uploaded} == {hashlib.sha256(data).hexdigest()}
    assert downloaded.content == b"".join(bytes([number]) * 50_000 for number in range(200))
    assert laptops.host.replica.status.term == term


@pytest.mark.parametrize("method, status, runs", [("GET", 200, 2), ("POST", 503, 1)])
async def test_only_a_safe_request_goes_to_the_next_host(laptops, method, status, runs):
    standby = await laptops.add_tab()
    await eventually(lambda: standby.node_id in standby.replica.status.successors)
    async with client(laptops.second) as http:
        asking = asyncio.create_task(http.request(method, "/wait"))
        await eventually(lambda: laptops.begun)
        await laptops.host.kill()
        assert (await asking).status_code == status
        await standby.hosts()
        assert (await http.get("/hello")).status_code == 200
    assert len(laptops.begun) == runs


def make_ends():
    sent: dict[str, list[frames.LinkHttp]] = {"a": [], "b": []}
    a, b = (tunnel.Tunnel(bridge=end, name="t", node="n", send=sent[end].append) for end in sent)
    return a, b, sent["a"], sent["b"]


def test_a_tunnel_has_only_its_window_under_way():
    a, b, from_a, from_b = make_ends()
    a.write_binary(message := bytes(range(256)) * 4000)
    assert sum(len(frame.data) for frame in from_a) == tunnel.WINDOW_BYTES
    a.tick()
    a.close()
    while from_a:
        b.receive(from_a.pop(0))
        while from_b and not a.is_closed:
            a.receive(from_b.pop(0))
    assert (b.inbox.get_nowait(), len(b.inbox), b.is_closed) == (message, 1, True)


@pytest.mark.parametrize("lost", [0, 1])
def test_a_lost_piece_ends_a_tunnel_even_if_it_was_the_last(lost):
    a, b, from_a, _ = make_ends()
    a.write_binary(b"one")
    a.write_binary(b"two")
    del from_a[lost]
    a.tick()
    for frame in from_a:
        if not b.is_closed:
            b.receive(frame)
    assert b.is_closed
    assert [b.inbox.get_nowait() for _ in range(len(b.inbox))] == [*[b"one"][:lost], None]


def test_a_tunnel_whose_other_end_is_silent_ends():
    a, *_ = make_ends()
    for _ in range(tunnel.SILENT_TICKS):
        a.tick()
    assert not a.is_closed
    a.tick()
    assert a.is_closed
