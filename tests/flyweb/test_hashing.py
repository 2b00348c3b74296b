"""Requests that hash a password: they take effect once, and nobody waits for them."""

from __future__ import annotations

import asyncio
import contextlib
import hashlib
import itertools
from types import SimpleNamespace

import httpx
import pytest
from starlette.applications import Starlette
from starlette.middleware import Middleware
from starlette.middleware.base import BaseHTTPMiddleware
from starlette.responses import PlainTextResponse, StreamingResponse
from starlette.routing import Route

from ftweb.app import init_server
from ftweb.app.api import hashing
from tests.bridge.conftest import app_dir, bridge, config, eventually, runtime_dir

SERVES_HTTP = True

__all__ = ["app_dir", "bridge", "config", "runtime_dir"]

ROUNDS = hashing.QUICK_ROUNDS + 1


class Worker:
    """Computes while ``free`` is set, and notes the passwords."""

    def __init__(self):
        self.free, self.asked = asyncio.Event(), []
        self.free.set()
        self.hasher = hashing.Hasher(None, self._compute)

    async def _compute(self, job):
        password = bytes.fromhex(job.password)
        self.asked.append(password.decode()[:9])
        await self.free.wait()
        if password == b"break":
            raise MemoryError
        return hashlib.pbkdf2_hmac(job.name, password, bytes.fromhex(job.salt), job.n, job.length)


def make_server(worker):
    server = init_server("logins", state={"count": 0})
    server.hasher, counter = worker.hasher, itertools.count()

    def hashed(password):
        salt = b"%d" % next(counter) if password == "unstable" else hashing.urandom(8)
        given = "sha256", password.encode(), salt, ROUNDS
        assert server.hasher.pbkdf2_hmac(*given) == hashlib.pbkdf2_hmac(*given)

    @server.job
    def register(passwords):
        with server.change() as state:
            state["count"] += 1
        for password in passwords.split():
            with contextlib.suppress(BaseException if password == "caught" else ()):
                hashed(password)
        return server.get_state()["count"]

    @server.on_receive
    def receive(message):
        return server.after(0, register, passwords="a b") if message == "job" else register(message)

    async def write(request):
        return PlainTextResponse(str(register((await request.body()).decode())))

    async def read(request):
        hashed("read")
        return PlainTextResponse("right")

    async def late(request):
        async def pieces():
            yield "begun: "
            await eventually(lambda: hashing.current().is_last)
            try:
                hashed("late")
            except RuntimeError as error:
                yield str(error)

        return StreamingResponse(pieces())

    async def passing(request, call_next):
        return await call_next(request)

    routes = [Route(f"/{f.__name__}", f, methods=["GET", "POST"]) for f in (write, read, late)]
    server.mount(Starlette(routes=routes, middleware=[Middleware(BaseHTTPMiddleware, passing)]))
    return server


@pytest.fixture
async def room(bridge):
    room = SimpleNamespace(worker=Worker())
    tab = await bridge.tab(make_server(room.worker))
    await tab.hosts()
    room.log = lambda: repr(tab.replica.node.entries_after(0))
    room.count = lambda: tab.replica.machine.state["count"]
    async with httpx.AsyncClient(
        verify=False, trust_env=False, base_url=bridge.origin
    ) as room.http:
        room.write = lambda text, **more: room.http.post("/write", content=text, **more)
        yield room


async def test_a_route_takes_effect_once(room, caplog):
    for count, text in enumerate(["one", "a b c d e", "caught", "x" * 300_000], 1):
        assert (await room.write(text)).text == str(count)
    for _ in range(2):
        assert (await room.write("keyed", headers={"Idempotency-Key": "k"})).text == "5"
    assert room.worker.asked == ["one", *"abcde", "caught", "x" * 9, "keyed"]
    assert "raw_path" not in room.log()  # standbys get no password
    for method, key in itertools.product(("GET", "POST"), ("", "k")):
        response = await room.http.request(method, "/read", headers={"Idempotency-Key": key})
        assert response.text == "right"
    assert (room.count(), [r for r in caplog.records if r.levelname == "ERROR"]) == (5, [])


async def test_a_flood_holds_up_nobody_and_is_cut_short(room, monkeypatch):
    monkeypatch.setattr(hashing, "HASHES_WAITING_PER_SENDER", 3)
    room.worker.free.clear()
    flood = [asyncio.create_task(room.write("guess")) for _ in range(5)]
    await eventually(lambda: sum(task.done() for task in flood) == 2)
    assert (await room.write("")).text == "1"
    room.worker.free.set()
    assert sorted([(await task).status_code for task in flood]) == [200, 200, 200, 429, 429]
    assert (room.count(), room.log().count("raw_path")) == (4, 1)


async def test_what_cannot_be_hashed_fails_with_its_reason(room, caplog):
    for text, reason in (("unstable", "Take the salt from"), ("break", "was not hashed")):
        assert (await room.write(text)).status_code == 500
        await eventually(lambda reason=reason: reason in caplog.text)
    assert "before its response begins" in (await room.http.get("/late")).text
    assert room.count() == 0


async def test_handlers_and_jobs_take_effect_once(room, bridge):
    page = await bridge.join()
    room.worker.free.clear()
    slow = asyncio.create_task(page.request("one caught"))
    await eventually(lambda: room.worker.asked)
    assert (await room.write("")).text == "1"
    room.worker.free.set()
    assert (await slow).payload == 2
    await page.request("job")
    await eventually(lambda: room.count() > 2)
    assert (room.count(), room.worker.asked) == (3, ["one", "caught", "a", "b"])


async def test_senders_take_turns():
    worker = Worker()

    def compute(sender):
        job = hashing.HashJob(name="sha1", password=sender.encode().hex(), salt="", length=1, n=1)
        return worker.hasher.compute(job, sender)

    await asyncio.gather(*map(compute, "xxxxab"))
    assert "".join(worker.asked) == "xabxxx"


async def test_random_bytes_repeat_only_for_the_same_place_and_request():
    hasher, salts, others = Worker().hasher, [], []
    for _ in range(2):
        attempts = hashing.Attempts(hasher, "")
        for first in (True, False):
            with attempts.attempt():
                if first:
                    others.append(hashing.urandom(16))
                salts.append(hashing.urandom(16))
                hasher.pbkdf2_hmac("sha1", b"", salts[-1], ROUNDS)
            if first:
                await attempts.fetch()
    assert salts[0] == salts[1] != salts[2] == salts[3]
    assert len({*salts, *others}) == 4
