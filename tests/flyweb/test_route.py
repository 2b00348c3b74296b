"""A route keeps the host only from its first use of the state until its response."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from types import SimpleNamespace
from typing import Any

import httpx
import pytest
from starlette.applications import Starlette
from starlette.background import BackgroundTask
from starlette.middleware import Middleware
from starlette.middleware.base import BaseHTTPMiddleware
from starlette.requests import Request
from starlette.responses import PlainTextResponse, Response, StreamingResponse
from starlette.routing import Route

from ftweb.app import Server, commands, init_server
from ftweb.protocol import frames
from tests.bridge.conftest import Bridge, app_dir, bridge, config, eventually, runtime_dir

SERVES_HTTP = True

__all__ = ["app_dir", "bridge", "config", "runtime_dir"]


def make_server(room: Any, *, in_tasks: bool) -> Server:
    """Its routes add to ``room.waiting`` and wait for ``room.go``."""
    server = init_server("counter", state={"count": 0})

    async def wait() -> None:
        room.waiting += 1
        await room.go.wait()

    @server.job
    def add() -> int:
        with server.change() as state:
            state["count"] += 1
            return state["count"]

    @server.on_receive
    async def receive(message: Any) -> int:
        before = server.get_state()["count"]
        for _ in range(20):
            await asyncio.sleep(0)
        server.commit_state({"count": before + 1})
        return before + 1

    async def wait_and_add() -> None:
        await wait()
        add()

    async def later(request: Request) -> Response:
        await wait()
        return PlainTextResponse(str(await receive(None)))

    async def background(request: Request) -> Response:
        count = add() if "first" in request.query_params else 0
        return PlainTextResponse(str(count), background=BackgroundTask(wait_and_add))

    async def read_wait_and_replace() -> None:
        before = server.get_state()["count"]
        await wait()
        try:
            server.commit_state({"count": before + 10})
        finally:
            room.waiting -= 1

    async def replace(request: Request) -> Response:
        if request.headers["content-length"] != "0":
            await read_wait_and_replace()
            await request.body()
            return Response()
        return Response(background=BackgroundTask(read_wait_and_replace))

    async def upload(request: Request) -> Response:
        await request.body()
        await wait()
        count = server.get_state()["count"] + 1
        await asyncio.sleep(0)
        with server.change() as state:
            state["count"] = count
        return PlainTextResponse(str(count))

    async def stream(request: Request) -> Response:
        async def pieces() -> AsyncIterator[str]:
            yield "before "
            await wait()
            yield str(add())

        return StreamingResponse(pieces())

    async def pair(request: Request) -> Response:
        async def change() -> int:
            await wait()
            return add()

        return PlainTextResponse(str(max(await asyncio.gather(change(), change()))))

    async def refuse(request: Request) -> Response:
        server.after(60, add)
        return Response(status_code=409)

    class Dependency:
        """As FastAPI does with a dependency that yields: its block ends after the response."""

        async def __call__(self, scope: Any, receive: Any, send: Any) -> None:
            with server.change() as state:
                state["count"] += 1
                await PlainTextResponse("sent")(scope, receive, send)
                await asyncio.sleep(0)
                state["count"] += 1

    async def passing(request: Request, call_next: Any) -> Response:
        return await call_next(request)

    routes = [
        Route(f"/{route.__name__}", route, methods=["POST"])
        for route in (later, background, replace, upload, stream, pair, refuse)
    ]
    routes.append(Route("/dependency", Dependency()))
    middleware = [Middleware(BaseHTTPMiddleware, dispatch=passing)] if in_tasks else []
    server.mount(Starlette(routes=routes, middleware=middleware))
    return server


@pytest.fixture(params=[False, True], ids=["in one task", "in several tasks"])
async def room(bridge: Bridge, request: pytest.FixtureRequest) -> AsyncIterator[Any]:
    room = SimpleNamespace(waiting=0, go=asyncio.Event())
    room.tab = await bridge.tab(make_server(room, in_tasks=request.param))
    await room.tab.hosts()
    room.page = await bridge.join()
    room.count = lambda: room.tab.replica.machine.state["count"]
    async with httpx.AsyncClient(
        verify=False, trust_env=False, base_url=f"http://127.0.0.1:{bridge.port}", timeout=20
    ) as room.http:
        yield room


async def test_routes_wait_side_by_side_and_then_change_one_at_a_time(room: Any) -> None:
    asked = asyncio.gather(*(room.http.post("/later") for _ in range(20)))
    await eventually(lambda: room.waiting == 20)
    assert (await room.page.request(1)).payload == 1
    room.go.set()
    counts = [(await room.page.request(1)).payload for _ in range(5)]
    counts += [int(answer.text) for answer in await asked]
    assert sorted(counts) == list(range(2, 27))
    room.tab.replica.runner.idle_host.assert_in_step()


async def test_two_tasks_of_a_route_that_wait_in_line_share_its_turn(room: Any) -> None:
    ahead = asyncio.ensure_future(room.http.post("/later"))
    await eventually(lambda: room.waiting == 1)
    asked = asyncio.gather(ahead, room.http.post("/pair"))
    await eventually(lambda: room.waiting == 3)
    room.go.set()
    assert [answer.status_code for answer in await asked] == [200, 200]
    assert room.count() == 3


async def test_a_repeat_with_a_key_waits_for_the_first(room: Any) -> None:
    keyed = {"Idempotency-Key": "one"}
    asked = asyncio.gather(*(room.http.post("/later", headers=keyed) for _ in range(3)))
    await eventually(lambda: room.waiting > 0)
    assert (await room.page.request(1)).payload == 1
    room.go.set()
    assert [answer.text for answer in await asked] == ["2"] * 3
    assert room.waiting == 1


@pytest.mark.parametrize("query, first", [("", 0), ("?first", 1)])
async def test_a_background_task_runs_after_the_response_and_may_change_the_state(
    room: Any, query: str, first: int
) -> None:
    assert (await room.http.post(f"/background{query}")).text == str(first)
    await eventually(lambda: room.waiting == 1)
    assert (await room.page.request(1)).payload == first + 1
    room.go.set()
    await eventually(lambda: room.count() == first + 2)


@pytest.mark.parametrize("body", [b"", bytes(50_000)], ids=["background task", "large body"])
@pytest.mark.parametrize("is_overtaken", [False, True])
async def test_an_old_copy_of_the_state_does_not_replace_a_confirmed_change(
    room: Any, body: bytes, is_overtaken: bool
) -> None:
    asked = asyncio.ensure_future(room.http.post("/replace", content=body))
    await eventually(lambda: room.waiting == 1)
    if is_overtaken:
        assert (await room.page.request(1)).payload == 1
    room.go.set()
    assert (await asked).status_code == (500 if body and is_overtaken else 200)
    await eventually(lambda: room.waiting == 0)
    assert (await room.page.request(2)).payload == (2 if is_overtaken else 11)


async def test_a_route_that_has_its_large_body_reads_in_its_turn(room: Any) -> None:
    posts = (room.http.post("/upload", content=bytes(50_000)) for _ in range(5))
    asked = asyncio.gather(*posts)
    await eventually(lambda: room.waiting == 5)
    room.go.set()
    assert sorted(int(answer.text) for answer in await asked) == [1, 2, 3, 4, 5]


async def test_a_response_streams_until_the_route_uses_the_state(room: Any) -> None:
    async with room.http.stream("POST", "/stream") as response:
        pieces = response.aiter_text()
        assert await anext(pieces) == "before "
        room.go.set()
        assert await anext(pieces) == "1"
        assert room.count() == 1


async def test_a_refusal_schedules_no_job(room: Any) -> None:
    assert (await room.http.post("/refuse")).status_code == 409
    assert room.tab.replica.machine.agenda.first is None


async def test_a_replay_repeats_the_route_with_its_background_task_once(room: Any) -> None:
    room.go.set()
    await room.http.post("/background?first")
    await eventually(lambda: room.count() == 2)
    replica = room.tab.replica
    entries = [entry.data for entry in replica.node.entries_after(0) if entry.kind == "command"]
    logged = [c for c in map(commands.parse, entries) if isinstance(c, commands.Request)]
    assert [command.request is not None for command in logged] == [True, False]
    for command in logged:
        replica.receive(
            frames.Forward(
                epoch=replica.status.epoch,
                term=replica.status.term,
                source=frames.Source(client_id=command.client_id, device_id="http"),
                session=command.session,
                serial=command.serial + 2,
                payload=command.request,
                replay=frames.EarlierReply(),
            )
        )
    await eventually(lambda: room.count() == 4)


async def test_a_block_that_is_open_at_the_response_is_committed_whole(room: Any) -> None:
    assert (await room.http.post("/dependency")).text == "sent"
    assert room.count() == 2


async def test_a_route_that_outlasts_its_host_changes_nothing(room: Any) -> None:
    asked = asyncio.create_task(room.http.post("/later"))
    await eventually(lambda: room.waiting == 1)
    room.tab.replica._fail()  # it never hosts again
    room.go.set()
    assert (await asked).status_code == 503
    assert room.count() == 0
