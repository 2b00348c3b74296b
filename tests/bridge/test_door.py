"""The door, over real sockets: a new code, the end of a class, the lock, and removal."""

from __future__ import annotations

import asyncio
import dataclasses
import json
import secrets

import httpx
import pytest
from websockets.asyncio.client import connect

import ftweb
from ftweb.app.machine.door import DoorState
from ftweb.bridge.group.join import Presenter, ask
from ftweb.bridge.maintenance.check import load_keys
from ftweb.errors import ConnectError, RequestError
from ftweb.protocol import frames
from ftweb.protocol.tokens import BEARER, fingerprint
from ftweb.raft import Role
from ftweb.relay.links import Links
from tests.bridge.conftest import PATIENCE, Bridge, Client, Tab, eventually
from tests.bridge.test_bridges import on_phones  # noqa: F401 - a fixture


class Phone:
    """A browser: it keeps its device key, the link that it scanned, and its ticket."""

    def __init__(self, token: str) -> None:
        self.key, self.token, self.ticket = secrets.token_hex(16), token, ""

    async def knock(self, bridge: Bridge) -> str:
        """Open a page. Returns the error's code, or "in"."""
        hello = bridge.hello(token=self.token, ticket=self.ticket)
        self.page = page = Client(bridge.socket_url, hello, bridge.prover(device_key=self.key))
        bridge._clients.append(page)
        await page.open()
        await eventually(lambda: page.of(frames.Welcome) or page.closed)
        if not page.of(frames.Welcome):
            assert [type(frame) for frame in page.frames] == [frames.Error]
            return await told_to_go(page)
        self.ticket, self.id = page.of(frames.Welcome)[0].ticket, page.source.device_id
        return "in"


async def told_to_go(page: Client) -> str:
    assert await page.wait_closed() == 4401
    return page.of(frames.Error)[-1].code


async def order(teacher: Client, name: str, **more: str) -> frames.Reply:
    door = teacher.of(frames.Welcome)[-1].door
    at = 1 + (door.latest if door else 0)
    return await teacher.request({"ftweb": "door", "order": name, "at": at, **more})


def token_of(teacher: Client) -> str:
    return teacher.of(frames.Welcome)[-1].join_url.partition("#join=")[2]


async def inside(bridge: Bridge, token: str = "") -> Phone:
    phone = Phone(token or bridge.config.identity.join_token)
    assert await phone.knock(bridge) == "in"
    return phone


async def presenters_tab(bridge: Bridge) -> Tab:
    return await bridge.tab(prover=bridge.prover(presenter=True))


@pytest.fixture
async def teacher(bridge: Bridge) -> Tab:
    tab = await presenters_tab(bridge)
    await tab.hosts()
    return tab


async def post(bridge: Bridge, path: str, content: str, **headers: str) -> httpx.Response:
    async with httpx.AsyncClient(verify=False, trust_env=False) as client:
        return await client.post(f"{bridge.origin}{path}", content=content, headers=headers)


async def test_a_new_code_keeps_those_inside_and_the_keys(bridge: Bridge, teacher: Tab) -> None:
    awake, asleep = await inside(bridge), await inside(bridge)
    await asleep.page.close()
    await order(teacher, "code")
    old, new = teacher.of(frames.Welcome)
    assert (new.sealing_key, new.guid) == (old.sealing_key, old.guid)
    assert (await awake.page.request({"add": 1})).payload == {"count": 1}
    assert await asleep.knock(bridge) == "in"
    assert await Phone(awake.token).knock(bridge) == "bad_token"
    assert (await post(bridge, "/ftweb/join", old.join_code)).status_code == 403
    await inside(bridge, (await post(bridge, "/ftweb/join", new.join_code)).json()["token"])


async def test_ending_the_class_sends_all_out_and_lets_them_into_the_next(
    bridge: Bridge, teacher: Tab
) -> None:
    awake, asleep, removed = [await inside(bridge) for _ in range(3)]
    await asleep.page.close()
    await order(teacher, "remove", device_id=removed.id)
    await order(teacher, "lock")
    await order(teacher, "end")
    assert await told_to_go(awake.page) == "class_ended"
    for phone in (awake, asleep, removed):
        assert await phone.knock(bridge) == "class_ended"
        phone.token = token_of(teacher)
        assert await phone.knock(bridge) == "in"


async def test_a_locked_door_opens_for_insiders_and_presenters(
    bridge: Bridge, teacher: Tab
) -> None:
    ada = await inside(bridge)
    await order(teacher, "lock")
    await ada.page.wait(frames.Welcome, lambda told: bool(told.door and told.door.locked))
    late = Phone(ada.token)
    assert await late.knock(bridge) == "door_locked"
    assert await ada.knock(bridge) == "in"
    await bridge.join(bridge.prover(presenter=True), token="")
    await order(teacher, "unlock")
    assert await late.knock(bridge) == "in"


async def test_a_removed_device_stays_out_until_it_is_let_back(
    bridge: Bridge, teacher: Tab
) -> None:
    ada, bob = await inside(bridge), await inside(bridge)
    await order(teacher, "remove", device_id=ada.id)
    assert await told_to_go(ada.page) == "device_removed"
    assert await ada.knock(bridge) == "device_removed"
    await order(teacher, "code")
    ada.token, ticket, ada.ticket = token_of(teacher), ada.ticket, ""
    assert await ada.knock(bridge) == "device_removed"
    await order(teacher, "remove", device_id=teacher.source.device_id)
    assert (await bob.page.request({"add": 1})).payload == {"count": 1}
    await order(teacher, "lock")
    await order(teacher, "readmit", device_id=ada.id[:12])
    ada.ticket = ticket
    assert await ada.knock(bridge) == "in"


async def test_the_door_holds_at_both_bridges_and_after_a_takeover(
    bridge: Bridge, teacher: Tab
) -> None:
    second = bridge.another("second")
    await second.start()
    try:
        spare = await presenters_tab(second)
        await eventually(lambda: len(teacher.replica.node.configuration.members) == 4)
        ada, bob = await inside(bridge), await inside(second)
        await order(teacher, "call")

        async def listed() -> list[str]:
            await order(teacher, "call")
            return teacher.of(frames.Welcome)[-1].door.devices

        async with asyncio.timeout(PATIENCE):
            while not {ada.id[:12], bob.id[:12]} <= set(await listed()):
                pass
        assert ada.page.of(frames.Welcome)[-1].door.devices == []
        await order(teacher, "code")
        await order(teacher, "remove", device_id=bob.id)
        assert await told_to_go(bob.page) == "device_removed"
        await teacher.kill()
        await spare.hosts()
        assert token_of(spare) == token_of(teacher)
        assert await ada.knock(second) == "in"
        assert await bob.knock(bridge) == "device_removed"
        assert await Phone(ada.token).knock(second) == "bad_token"
        await order(spare, "end")
        await eventually(lambda: spare.replica.machine.door.began)
        assert await told_to_go(ada.page) == "class_ended"
    finally:
        await second.stop()


async def test_a_new_bridge_knows_the_door_before_it_has_a_log(
    bridge: Bridge, teacher: Tab
) -> None:
    await order(teacher, "code")
    told = await ask(Presenter(origin=bridge.origin, token=bridge.config.identity.presenter_token))
    second = bridge.another("second", links=(), door=DoorState.load(told.door))
    await second.start()
    try:
        assert second.started.join_token == token_of(teacher)
        assert await Phone(told.join_token).knock(second) == "bad_token"
    finally:
        await second.stop()


@pytest.mark.usefixtures("on_phones")
@pytest.mark.parametrize("standbys", [0, 2], ids=["a new epoch", "it listens for its tabs"])
async def test_the_door_holds_after_a_restart(bridge: Bridge, teacher: Tab, standbys: int) -> None:
    for _ in range(standbys):
        await presenters_tab(bridge)
    await eventually(lambda: len(teacher.replica.node.configuration.voters) > standbys)
    first = await inside(bridge)
    await order(teacher, "end")
    ada, bob = [await inside(bridge, token_of(teacher)) for _ in range(2)]
    await order(teacher, "remove", device_id=bob.id)
    await order(teacher, "lock")
    for _ in range(2):  # from the log, then from a snapshot
        await bridge.end()
        await bridge.stop()
        await bridge.start()
        assert (bridge.started.join_token, bridge.started.locked) == (ada.token, True)
        assert bridge.started.join_code == teacher.of(frames.Welcome)[-1].join_code
        answers = [await phone.knock(bridge) for phone in (first, ada, bob, Phone(ada.token))]
        assert answers == ["class_ended", "in", "device_removed", "door_locked"]


async def test_the_option_for_a_new_code_voids_every_token_and_ticket(
    bridge: Bridge, teacher: Tab
) -> None:
    await order(teacher, "code")
    ada = await inside(bridge, token_of(teacher))
    await bridge.stop()
    identity = load_keys(bridge.config.data_dir, new_join_code=True)
    bridge.config = dataclasses.replace(bridge.config, identity=identity)
    await bridge.start()
    assert await ada.knock(bridge) == "bad_token"
    await inside(bridge, bridge.started.join_token)


@pytest.mark.usefixtures("on_phones")
@pytest.mark.parametrize("has_a_node", [True, False], ids=["the presenter's tab", "a script"])
async def test_phones_of_an_ended_class_hand_over_and_get_no_more_entries(
    bridge: Bridge, has_a_node: bool
) -> None:
    """One of them hosts, and together they are a majority of the voters."""
    phones = [await bridge.tab() for _ in range(3)]
    [host] = await eventually(lambda: [phone for phone in phones if phone.role is Role.LEADER])
    await eventually(lambda: len(host.replica.node.configuration.voters) >= 3)
    presenter = bridge.prover(presenter=True)
    teacher = await (bridge.tab(prover=presenter) if has_a_node else bridge.join(presenter))
    await teacher.open_session()
    # If the host hands over first, only the newcomer can answer a script.
    ending = asyncio.create_task(order(teacher, "end"))
    await teacher.wait(frames.Welcome, lambda welcome: welcome.door is not None)
    for phone in phones:
        phone.send({"add": 100})
        assert await told_to_go(phone) == "class_ended"
    bridge.hello = lambda **fields: frames.Hello(
        version=frames.PROTOCOL_VERSION, token=token_of(teacher), **fields
    )
    newcomer = await bridge.tab()
    assert (await ending).error is None
    assert (await newcomer.request({"add": 1})).payload == {"count": 1}
    await eventually(lambda: newcomer.replica.machine.state == {"count": 1, "seen": []})
    members = newcomer.replica.node.configuration.members
    assert not any(phone.node_id in members for phone in phones)
    assert all(phone.replica.machine.state["count"] == 0 for phone in phones)


@pytest.mark.parametrize("ends_at", [0, 1])
async def test_the_door_holds_when_two_epochs_merge(
    bridge: Bridge, monkeypatch: pytest.MonkeyPatch, ends_at: int
) -> None:
    """Each side of a split gives an order. Both count, whichever epoch survives."""
    await bridge.stop()
    bridge.config = dataclasses.replace(bridge.config, on_quorum_loss="continue")
    all_links, up, split = set(), Links.up, False

    def link(links, peer, wire):
        all_links.add(links)
        return wire.close(4408, "split") if split else up(links, peer, wire)

    monkeypatch.setattr(Links, "up", link)
    await bridge.start()
    bridges = [bridge, bridge.another("second")]
    await bridges[1].start()
    try:
        tabs = [await presenters_tab(one) for one in bridges]
        await eventually(lambda: all(len(t.replica.node.configuration.members) == 4 for t in tabs))
        teachers = [await one.join(one.prover(presenter=True)) for one in bridges]
        for one in teachers:
            await one.request({"add": 1})
        old = await inside(bridges[1 - ends_at])
        split = True
        for links in all_links:
            for one in links.direct:
                one.wire.close(4408, "split")
        await eventually(lambda: all(len(t.of(frames.Status)[-1].bridges) == 1 for t in teachers))
        await order(teachers[ends_at], "end")
        new = await inside(bridges[ends_at], token_of(teachers[ends_at]))
        await teachers[1 - ends_at].request({"ftweb": "door", "order": "lock", "at": 2})
        assert tabs[0].replica.epoch != tabs[1].replica.epoch
        split = False
        assert await told_to_go(old.page) == "class_ended"
        for one in teachers:
            await one.wait(
                frames.Welcome, lambda w: bool(w.door and w.door.began and w.door.locked)
            )
            assert token_of(one) == new.token
        assert new.page.closed is None
        assert [await new.knock(one) for one in bridges] == ["in", "in"]
    finally:
        await bridges[1].stop()


async def test_files_and_published_servers_follow_the_door(bridge: Bridge, teacher: Tab) -> None:
    async def may_upload(*shown: str) -> bool:
        header = {"authorization": f"Bearer {' '.join(shown)}"}
        async with httpx.AsyncClient(trust_env=False) as client:
            url = f"{bridge.origin}/ftweb/files/{'0' * 64}"
            answer = await client.put(url, content="{}", headers=header)
        return "bad_token" not in answer.text

    ada, bob = await inside(bridge), await inside(bridge)
    presenter = fingerprint(bridge.config.identity.presenter_token, BEARER)
    await order(teacher, "code")
    new = token_of(teacher)
    assert [await may_upload(token) for token in (ada.token, new)] == [False, True]
    await order(teacher, "lock")
    assert [await may_upload(token) for token in (new, presenter)] == [False, True]
    await order(teacher, "remove", device_id=bob.id)
    assert [await may_upload(new, phone.ticket) for phone in (ada, bob)] == [True, False]
    async with connect(bridge.socket_url.replace("socket", "publish"), proxy=None) as page:
        await page.send(json.dumps({"token": ada.token, "ticket": ada.ticket, "name": "game"}))
        assert json.loads(await page.recv())["type"] == "published"
        await order(teacher, "end")
        await asyncio.wait_for(page.wait_closed(), PATIENCE)
        assert page.close_reason == "class_ended"
    assert not await may_upload(ada.token, ada.ticket)


async def test_scripts_work_the_door_and_keep_their_tickets(bridge: Bridge, teacher: Tab) -> None:
    async def student() -> None:
        async with ftweb.connect(bridge.started.join_url) as connection:
            joined.set_result(connection)
            await asyncio.Future()

    joined = asyncio.get_running_loop().create_future()
    attending = asyncio.create_task(student())
    ada = await joined
    with pytest.raises(RequestError) as refused:
        await ada.lock(True)
    assert refused.value.code == "presenters_only"
    async with ftweb.connect(bridge.started.presenter_url) as script:
        sealed, before = script.seal("B"), (script.join_url, script.join_code)
        await script.new_code(keep=True)
        assert script.join_url != before[0]
        assert script.join_code != before[1]
        await asyncio.gather(script.lock(False), script.lock(True))
        assert script.status.locked
        with pytest.raises(ConnectError) as locked:
            await ftweb.connect(script.join_url).__aenter__()
        assert locked.value.code == "door_locked"
        bridge.config = dataclasses.replace(bridge.config, port=bridge.port)
        await bridge.stop()
        await bridge.start()
        await presenters_tab(bridge)
        assert await ada.send({"add": 1}, PATIENCE) == {"count": 1}
        assert script.open(sealed) == "B"
        with pytest.raises(ValueError, match="not a device's id"):
            await script.remove("Ada")
        await script.remove(ada.device_id)
    with pytest.raises(ConnectError) as removed:
        await asyncio.wait_for(attending, PATIENCE)
    assert removed.value.code == "device_removed"
