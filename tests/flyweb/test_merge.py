"""HTTP writes of an epoch that is given up, with real bridges."""

from __future__ import annotations

import asyncio
import dataclasses
from base64 import b64encode
from contextlib import asynccontextmanager
from functools import partial

import httpx
import pytest
from starlette.applications import Starlette
from starlette.background import BackgroundTask
from starlette.responses import PlainTextResponse
from starlette.routing import Route

from ftweb.app import init_server
from ftweb.app.api.hashing import urandom
from ftweb.bridge.access.security import AllowedHosts
from ftweb.bridge.backups.set_aside import read_requests, read_set_aside_records
from ftweb.bridge.http.journal import JOURNAL_FILE
from ftweb.client.socket import ClientSocket
from ftweb.limits import HTTP_WRITE_BYTES
from ftweb.protocol import codec, frames
from ftweb.rejoin import life
from ftweb.rejoin.history import summary_of
from tests.bridge.conftest import PATIENCE, Bridge, Client, app_dir, config, eventually, runtime_dir
from tests.flyweb.test_hashing import ROUNDS, Worker
from tests.flyweb.test_visitors import RANDOM

SERVES_HTTP = True

__all__ = ["app_dir", "config", "runtime_dir"]

SECRET = "of-ada-alone"
COOKIE = {"Cookie": f"theme={SECRET}"}


def make_server(*, on_phone=False):
    """Notes each path, and whether it came with the secret. Phones answer some paths otherwise."""
    server = init_server("tests", state={"count": 0, "seen": []})
    server.hasher = Worker().hasher

    @asynccontextmanager
    async def lifespan(app):
        yield {"status": 201}

    async def note(text, *, waits=False):
        if waits:
            await asyncio.Event().wait()
        with server.change() as state:
            state["seen"].append(text)

    async def answer(request):
        name = request.path_params["name"]
        password = await request.body()
        if name == "register":
            server.hasher.pbkdf2_hmac("sha1", password, urandom(8), ROUNDS)
        if name == "nothing" or (on_phone and name.isdigit()):
            return PlainTextResponse("no", int(name) if name.isdigit() else 200)
        hiding = {"Ftweb-Provisional": "false", "Connection": "Ftweb-Provisional"}
        response = PlainTextResponse("done", request.state.status, hiding)
        if name != "afterwards":
            await note(name + "!" * (SECRET in str(request.headers)))
        if name in ("twice", "afterwards", "slow"):
            response.background = BackgroundTask(note, "task", waits=on_phone and name == "slow")
        if name == "login" and not on_phone:
            response.set_cookie("session", SECRET)
        if name == "theme":
            response.set_cookie("theme", "dark")
        return response

    server.mount(Starlette(routes=[Route("/{name}", answer, methods=["POST"])], lifespan=lifespan))
    return server


async def post(bridge, path, headers=COOKIE, content=""):
    async with httpx.AsyncClient(verify=False, trust_env=False, base_url=bridge.origin) as client:
        return await client.post(path, headers=headers, content=content)


def kept(bridge):
    cases = read_set_aside_records(bridge.config.data_dir)
    return [(one.reason, one.request.request) for case in cases for one in read_requests(case)]


def has_journal(bridge):
    return (bridge.config.data_dir / JOURNAL_FILE).exists()


def files_with_secret(bridge):
    files = [path for path in bridge.config.data_dir.rglob("*") if path.is_file()]
    forms = SECRET.encode(), b64encode(SECRET.encode())
    return [path.name for path in files if any(form in path.read_bytes() for form in forms)]


class Room:
    """A bridge, and three phones that reach one another as by data channels."""

    def __init__(self, config):
        self.bridge = Bridge(config)
        self.others = []
        self.phones = {}
        self.hosts = set()

    async def start(self):
        await self.bridge.start()
        for _ in range(3):
            phone = await self.bridge.tab(make_server(on_phone=True))
            self.phones[phone.node_id] = phone
            listener = phone.replica.listener
            listener.send = partial(self._send, phone)
            listener.status = partial(self._changed, phone, listener.status)
        await eventually(lambda: self.host and len(self.host.replica.status.voters) >= 3)

    def _changed(self, phone, tell, status):
        tell(status)
        self._report(phone)
        if status.hosting:
            self.hosts.add(phone)

    def _send(self, phone, frame):
        if isinstance(frame, frames.Raft) and frame.to in self.phones:
            self.phones[frame.to].replica.receive(codec.decode(codec.encode(frame)))
        elif phone.closed is None:
            phone.link.send(frame)

    @property
    def host(self):
        return next((one for one in self.phones.values() if one.replica.status.hosting), None)

    @property
    def seen(self):
        return self.host and self.host.replica.machine.state["seen"]

    async def restart(self):
        """The bridge comes back on another port, where no phone finds it."""
        await self.bridge.end()
        await self.bridge.start()

    async def part(self):
        await (await self.bridge.join()).open_session()  # the bridge has saved who votes
        await self.restart()
        tab = await self.bridge.tab(make_server())
        await tab.hosts()
        return tab

    async def meet(self, bridge):
        """The phones connect, and their host tells of its history.

        The host comes first. Unlike real tabs, these follow any later epoch at once, so a bridge
        that has stopped listening would take the host's voters from it.
        """
        await eventually(lambda: self.host)  # all share one loop, and a stall costs an election
        for phone in sorted(self.phones.values(), key=lambda one: one is not self.host):
            await phone.link.close()
            phone.link, phone.address = ClientSocket(bridge.socket_url), f"127.0.0.1:{bridge.port}"
            phone.frames.clear()
            await Client.open(phone)
            phone.closed = None
            self._report(phone)
            phone.port.at(bridge.socket_url.replace("/socket", "/http"))

    def _report(self, phone):
        status = phone.replica.status
        history = summary_of(phone.replica, bridge=phone.node_id, quorum=True)
        leads = frames.Leads(epoch=status.epoch, term=status.term, history=history)
        said = {"epoch": status.epoch, "leads": leads if status.hosting else None}
        self._send(phone, frames.NodeUp(node_id=phone.node_id, visible=True, **said))


@pytest.fixture
async def room(config, monkeypatch):
    monkeypatch.setattr(life, "LISTEN_SECONDS", 0.5)
    monkeypatch.setattr(AllowedHosts, "is_local", lambda self, scope: False)
    room = Room(dataclasses.replace(config, on_quorum_loss="wait"))
    try:
        await room.start()
        yield room
    finally:
        for bridge in (room.bridge, *room.others):
            await bridge.stop()


async def test_a_post_with_a_cookie_outlives_a_restart_and_a_merge(room):
    bridge = room.bridge
    assert "ftweb-provisional" not in (await post(bridge, "/firm")).headers
    assert not has_journal(bridge)
    await room.part()
    answer = await post(bridge, "/note")
    assert (answer.status_code, answer.headers["ftweb-provisional"]) == (201, "true")
    assert "connection" not in answer.headers
    assert files_with_secret(bridge) == [JOURNAL_FILE]
    await room.restart()
    await room.meet(bridge)
    await eventually(lambda: room.seen == ["firm!", "note!"])
    await eventually(lambda: not has_journal(bridge))
    assert kept(bridge) == files_with_secret(bridge) == []
    assert "ftweb-provisional" not in (await post(bridge, "/firm")).headers


async def test_every_kind_of_write_runs_again_once_and_in_order(room):
    bridge, tab = room.bridge, await room.part()
    keyed, random = {"Idempotency-Key": "one"}, {"Idempotency-Key": RANDOM}
    ben = keyed | {"Cookie": "session=ben"}
    await post(bridge, "/plain", {})
    await post(bridge, "/basic", {"Authorization": f"Basic {SECRET}"})
    await post(bridge, "/nothing")
    await post(bridge, "/login", {}, SECRET)
    await post(bridge, "/register", {}, SECRET)
    await post(bridge, "/theme", random, SECRET)
    for headers in (keyed | COOKIE, keyed | COOKIE, keyed, ben):
        await post(bridge, "/keyed", headers)
    seen = ["plain", "basic!", "login", "register", "theme", "keyed!", "keyed"]
    for path, headers, notes in [
        ("/twice", {}, ["twice", "task"]),
        ("/twice", COOKIE, ["twice!", "task"]),
        ("/afterwards", keyed | COOKIE, ["task"]),
    ]:
        await post(bridge, path, headers)
        seen += notes
        await eventually(lambda seen=seen: tab.replica.machine.state["seen"] == seen)
    await post(bridge, "/last")
    await room.meet(bridge)
    await eventually(lambda: not has_journal(bridge))
    for headers, status in ((keyed | COOKIE, 201), (ben, 201), (keyed, 409)):
        assert (await post(bridge, "/keyed", headers)).status_code == status
    assert (await post(bridge, "/theme", random, SECRET)).cookies["theme"] == "dark"
    assert room.seen == [*seen, "last!"]
    assert kept(bridge) == files_with_secret(bridge) == []
    assert {one for one in room.phones.values() if SECRET in str(one.frames)} <= room.hosts


async def test_what_cannot_run_again_or_fails_now_is_named(room):
    bridge = room.bridge
    await room.part()
    await post(bridge, f"/upload?token={SECRET}", content="x" * (HTTP_WRITE_BYTES + 1))
    changed = ["/409", "/500", "/303", "/slow"]
    for path in changed:
        assert (await post(bridge, path, content=SECRET)).status_code == 201
    await post(bridge, "/last")
    await room.meet(bridge)
    await eventually(lambda: not has_journal(bridge))
    assert room.seen == ["slow!", "last!"]
    assert kept(bridge) == [
        ("incomplete", {"method": "POST", "path": "/upload"}),
        *(("changed", {"method": "POST", "path": path}) for path in changed),
    ]
    assert files_with_secret(bridge) == []


async def test_two_bridges_each_bring_their_own_requests_through_two_merges(room):
    first, second = room.bridge, room.bridge.another("second")
    room.others.append(second)
    await second.start()
    await eventually(lambda: room.host and len(room.host.replica.status.voters) == 5)
    await (await second.join()).open_session()
    await asyncio.gather(first.end(), second.end())
    for bridge, path in ((second, "/second"), (first, "/first")):
        await bridge.start()
        await (await bridge.tab(make_server())).hosts()
        await post(bridge, path)
        await bridge.end()
    await first.start()
    second.config = dataclasses.replace(second.config, links=(first.origin,))
    await second.start()
    async with asyncio.timeout(PATIENCE):
        while (await first.health())["epoch"] != (await second.health())["epoch"]:
            pass
    tab = await first.tab(make_server())
    await tab.hosts()
    await eventually(lambda: sorted(tab.replica.machine.state["seen"]) == ["first!", "second!"])
    await room.meet(first)
    await eventually(lambda: not (has_journal(first) or has_journal(second)))
    assert room.seen == tab.replica.machine.state["seen"]
    for bridge in (first, second):
        assert kept(bridge) == files_with_secret(bridge) == []
