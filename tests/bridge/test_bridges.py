"""Several real bridges of one server on loopback, clients and nodes at each.

The tests run twice: with direct links, and over NATS.
"""

from __future__ import annotations

import asyncio
import dataclasses
import hashlib
import logging
from collections import Counter
from collections.abc import Callable
from contextlib import AsyncExitStack
from pathlib import Path

import msgspec
import pytest
import websockets

from ftweb.bridge import BridgeConfig
from ftweb.client.socket import ClientSocket
from ftweb.errors import AppLoadError
from ftweb.limits import ENVELOPE_BYTES, FRAME_BYTES, STANDBYS
from ftweb.protocol import codec, frames
from ftweb.relay.connection import SILENT, RelayConnection
from ftweb.relay.links import Link, Links, Peer
from ftweb.relay.wire import Wire

from .conftest import Bridge, Client, Tab, eventually

direct_only = pytest.mark.parametrize("nats", ["direct"], indirect=True)


@pytest.fixture
def config(config: BridgeConfig, nats: str) -> BridgeConfig:
    return dataclasses.replace(config, nats=nats)


async def wait_for_status(client: Client, test: Callable[[frames.Status], bool]) -> frames.Status:
    """Wait until the latest status passes a test."""

    def latest() -> frames.Status | None:
        seen = client.of(frames.Status)
        return seen[-1] if seen and test(seen[-1]) else None

    found = await eventually(latest)
    assert found is not None
    return found


async def test_a_request_goes_to_the_host_at_another_bridge(pair: tuple[Bridge, Bridge]) -> None:
    first, second = pair
    near, far = await first.join(), await second.join()
    assert (await far.request({"add": 1})).payload == {"count": 1}
    assert (await near.request({"add": 1})).payload == {"count": 2}
    await eventually(lambda: near.state() == far.state() == {"count": 2, "seen": []})
    welcome = await far.wait(frames.Welcome)
    await near.request({"say": "hello", "to": [welcome.client_id]})
    assert (await far.wait(frames.Message)).payload == {"said": "hello"}


async def test_both_bridges_list_each_other_and_count_each_device_once(
    pair: tuple[Bridge, Bridge],
) -> None:
    first, second = pair
    shared = "5" * 32
    near = await first.join(first.prover(device_key=shared))
    far = await second.join(second.prover(device_key=shared))
    another = await second.join()
    for client, own, other in ((near, first, second), (far, second, first)):
        status = await wait_for_status(
            client, lambda s: s.participants == 3
        )  # the host's tab is one
        assert [bridge.urls for bridge in status.bridges] == [[own.origin], [other.origin]]
        assert (await client.wait(frames.Welcome)).bridge == status.bridges[0].node_id
    counted = await wait_for_status(near, lambda s: [b.clients for b in s.bridges] == [2, 2])
    assert counted.quorum
    await another.close()
    await wait_for_status(near, lambda s: s.participants == 2)


async def test_a_tab_at_the_second_bridge_takes_over_and_serves_both(
    pair: tuple[Bridge, Bridge], hosted: tuple[Bridge, Tab]
) -> None:
    first, second = pair
    _, host = hosted
    spare = await second.tab()
    client = await first.join()
    await client.request({"add": 1})
    await eventually(lambda: spare.node_id in host.replica.node.configuration.voters)
    await host.kill()
    await spare.hosts()
    await wait_for_status(client, lambda s: s.host == spare.node_id)
    assert (await client.request({"add": 1})).payload == {"count": 2}


@pytest.fixture
def on_phones(monkeypatch: pytest.MonkeyPatch) -> None:
    """Treat tabs as remote, although they connect from this machine."""
    monkeypatch.setattr(
        "ftweb.bridge.sockets.clients.RelayConnection",
        lambda **fields: RelayConnection(**fields | {"local": False}),
    )


@pytest.mark.usefixtures("on_phones")
async def test_voting_survives_the_loss_of_the_first_bridge_and_its_host(
    pair: tuple[Bridge, Bridge], hosted: tuple[Bridge, Tab]
) -> None:
    first, second = pair
    _, host = hosted
    spares = [await second.tab() for _ in range(2)]
    client = await second.join()
    await client.request({"add": 1})
    members = {host.node_id, *(spare.node_id for spare in spares)}
    await eventually(lambda: members <= set(host.replica.node.configuration.voters))
    await host.kill()
    await first.end()
    status = await wait_for_status(client, lambda s: s.host in {spare.node_id for spare in spares})
    assert status.quorum
    assert [bridge.urls for bridge in status.bridges] == [[second.origin]]
    assert (await client.request({"add": 1})).payload == {"count": 2}
    newcomer = await second.join()
    assert (await newcomer.request({"add": 1})).payload == {"count": 3}


@pytest.mark.usefixtures("on_phones")
async def test_tabs_at_another_bridge_count_as_standbys(pair: tuple[Bridge, Bridge]) -> None:
    first, second = pair
    spare = await first.tab()
    *invited, last = pages = [await second.join() for _ in range(STANDBYS - 1)]
    await wait_for_status(last, lambda s: s.standbys == 1)
    for page in pages:
        page.link.send(frames.Volunteer(visible=True))
        await page.ask(frames.Ping(n=1), frames.Pong)
    for page in invited:
        await page.wait(frames.Invite)
    await last.request({"add": 1})
    assert not last.of(frames.Invite)
    await spare.close()
    await last.wait(frames.Invite)


async def test_a_host_that_moves_to_another_bridge_keeps_hosting(
    pair: tuple[Bridge, Bridge], hosted: tuple[Bridge, Tab]
) -> None:
    first, second = pair
    _, host = hosted
    client = await first.join()
    await client.request({"add": 1})
    term = host.replica.status.term
    old = host.link
    host.link, host.address = ClientSocket(second.socket_url), f"127.0.0.1:{second.port}"
    host.muted = True  # a heartbeat must not overtake the announcement
    await Client.open(host)
    host.link.send(frames.NodeUp(node_id=host.node_id, visible=True))
    host.muted = False
    # The first bridge closes the old socket once it has heard of the move.
    await wait_for_status(client, lambda s: [b.clients for b in s.bridges] == [1, 1])
    assert (await client.request({"add": 1})).payload == {"count": 2}
    await old.close()
    assert (await client.request({"add": 1})).payload == {"count": 3}
    assert host.replica.status.term == term, "nobody else was elected"


async def test_a_stuck_request_of_another_bridge_is_refused(
    pair: tuple[Bridge, Bridge], hosted: tuple[Bridge, Tab]
) -> None:
    _, second = pair
    _, host = hosted
    client = await second.join()
    welcome = await client.wait(frames.Welcome)
    session = await client.open_session()
    host.muted = True
    serial = client.send({"add": 1})
    await host.wait(frames.Forward, lambda forward: forward.serial == serial)
    stuck = frames.RequestId(client_id=welcome.client_id, session=session, serial=serial)
    host.link.send(frames.NodeDown(node_id=host.node_id, reason="stuck", request=stuck))
    spare = await second.tab()
    await spare.hosts()
    client.send({"add": 1}, serial=serial)
    reply = await client.wait(frames.Reply, lambda reply: reply.serial == serial)
    assert reply.error is not None
    assert reply.error.code == "handler_timeout"


async def test_three_bridges_find_one_another_through_one(pair: tuple[Bridge, Bridge]) -> None:
    first, second = pair
    third = first.another("third", links=(second.origin,))
    await third.start()
    try:
        client = await third.join()
        status = await wait_for_status(client, lambda s: len(s.bridges) == 3 and s.host is not None)
        assert {bridge.urls[0] for bridge in status.bridges} == {
            first.origin,
            second.origin,
            third.origin,
        }
        assert (await client.request({"add": 1})).payload == {"count": 1}
        await second.end()  # the one through which they met
        await wait_for_status(client, lambda s: len(s.bridges) == 2)
        assert (await client.request({"add": 1})).payload == {"count": 2}
    finally:
        await third.stop()


async def test_clients_are_told_to_resend_when_the_link_to_the_host_breaks(
    pair: tuple[Bridge, Bridge], monkeypatch: pytest.MonkeyPatch
) -> None:
    """The host stays within reach through a third bridge, but requests under way are lost."""
    first, second = pair
    third = first.another("third", second)
    ends = {first.config.bridge_id, third.config.bridge_id}
    bridges: set[Links] = set()
    link_up, broken = Links.up, False

    def up(links: Links, peer: Peer, wire: Wire) -> Link | None:
        bridges.add(links)
        return None if broken else link_up(links, peer, wire)

    monkeypatch.setattr(Links, "up", up)
    await third.start()
    try:
        await eventually(lambda: sum(len(links.direct) for links in bridges) == 6)
        client = await third.join()
        await wait_for_status(client, lambda s: len(s.bridges) == 3 and s.host is not None)
        await client.request({"add": 1})
        before, broken = len(client.of(frames.Status)), True
        for links in bridges:
            for link in links.direct:
                if {links.bridge, link.peer.bridge} == ends:
                    link.wire.close(SILENT, "broken")
        await eventually(lambda: any(s.host is None for s in client.of(frames.Status)[before:]))
        await wait_for_status(client, lambda s: s.host is not None)
        assert (await client.request({"add": 1})).payload == {"count": 2}
    finally:
        await third.stop()


async def test_a_page_from_one_bridge_may_connect_to_another(pair: tuple[Bridge, Bridge]) -> None:
    first, second = pair
    client = await second.join()
    await wait_for_status(client, lambda s: len(s.bridges) == 2)

    async def opens(origin: str) -> bool:
        try:
            async with websockets.connect(
                second.socket_url, origin=websockets.Origin(origin), proxy=None
            ):
                return True
        except websockets.InvalidStatus as refused:
            return refused.response.status_code != 403

    assert await opens(first.origin)
    assert not await opens(first.origin + "1")
    assert not await opens("http://evil.example")
    answer = await second.get("/", origin=first.origin)
    assert answer.status_code == 200
    await first.end()
    await wait_for_status(client, lambda s: len(s.bridges) == 1)
    assert await opens(first.origin), "also after it has died"


@direct_only  # on NATS they do not even meet: tests/attacks/test_nats.py
async def test_a_bridge_without_the_token_cannot_link(
    hosted: tuple[Bridge, Tab], caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.DEBUG, logger="ftweb.bridge.group.links")
    first, _ = hosted
    identity = dataclasses.replace(first.config.identity, presenter_token="x" * 22)
    stranger = first.another("stranger", identity=identity)
    await stranger.start()
    try:
        client = await stranger.join()
        near = await first.join()
        await eventually(lambda: f"No link with {first.origin}" in caplog.text)
        assert "presenter token" in caplog.text, "and why"
        assert len((await client.wait(frames.Status)).bridges) == 1
        assert all(len(status.bridges) == 1 for status in near.of(frames.Status))
    finally:
        await stranger.stop()


async def test_nobody_can_take_over_a_node_of_another_client_at_another_bridge(
    pair: tuple[Bridge, Bridge], hosted: tuple[Bridge, Tab]
) -> None:
    first, second = pair
    _, host = hosted
    client = await first.join()
    await client.request({"add": 1})
    own = (await client.wait(frames.Welcome)).bridge
    for node_id in (host.node_id, own):
        thief = await second.join()
        await wait_for_status(thief, lambda s: s.host == host.node_id and len(s.bridges) == 2)
        thief.link.send(frames.NodeUp(node_id=node_id, visible=True))
        assert await thief.wait_closed() == 4400
        assert (await thief.wait(frames.Error)).code == "node_id_in_use"
    assert (await client.request({"add": 1})).payload == {"count": 2}
    assert host.closed is None


async def test_a_frame_too_large_for_a_link_does_not_end_it(
    pair: tuple[Bridge, Bridge], hosted: tuple[Bridge, Tab]
) -> None:
    first, second = pair
    _, host = hosted
    near, far = await first.join(), await second.tab()
    await wait_for_status(near, lambda s: len(s.bridges) == 2)
    epoch = host.replica.epoch
    told_before = len(near.of(frames.Status))

    def raft(size: int) -> str:
        body = '"' + "x" * size + '"'
        return codec.encode(
            frames.Raft(
                epoch=epoch,
                sender=far.node_id,
                to=host.node_id,
                kind="x",
                body=msgspec.Raw(body.encode()),
            )
        )

    await eventually(lambda: far.replica.epoch == epoch)
    assert far.link._socket is not None
    for size in (FRAME_BYTES - len(raft(0)), FRAME_BYTES - len(raft(0)) - ENVELOPE_BYTES):
        await far.link._socket.send(raft(size))
    await host.wait(frames.Raft, lambda frame: frame.kind == "x")
    assert (await near.request({"add": 1})).payload == {"count": 1}
    later = near.of(frames.Status)[told_before:]
    assert all(len(status.bridges) == 2 for status in later), "the link stayed"


async def test_a_link_that_is_cut_comes_back(pair: tuple[Bridge, Bridge]) -> None:
    first, second = pair
    client = await first.join()
    await wait_for_status(client, lambda s: len(s.bridges) == 2)
    await second.end()
    await wait_for_status(client, lambda s: len(s.bridges) == 1)
    again = first.another("second", port=0)
    await again.start()
    try:
        await wait_for_status(client, lambda s: len(s.bridges) == 2)
        far = await again.join()
        await wait_for_status(far, lambda s: s.host is not None and len(s.bridges) == 2)
        assert (await far.request({"add": 1})).payload == {"count": 1}
    finally:
        await again.stop()


async def test_signals_go_to_tabs_at_other_bridges_and_back(
    pair: tuple[Bridge, Bridge], hosted: tuple[Bridge, Tab]
) -> None:
    _, second = pair
    _, host = hosted
    client = await second.join()
    await wait_for_status(client, lambda s: s.host == host.node_id)
    mine = (await client.wait(frames.Welcome)).client_id
    client.link.send(frames.Signal(to=host.node_id, link="l1", kind="offer", sdp="v=0"))
    offer = await host.wait(frames.Signal)
    assert offer.source is not None
    assert (offer.source.client_id, offer.kind, offer.sdp) == (mine, "offer", "v=0")
    host.link.send(frames.Signal(to=mine, link="l1", kind="answer", sdp="v=1"))
    answer = await client.wait(frames.Signal)
    assert (answer.kind, answer.sdp, answer.node_id) == ("answer", "v=1", host.node_id)
    client.link.send(frames.Signal(to="f" * 32, link="l2", kind="offer", sdp="v=0"))
    assert (await client.wait(frames.Signal, lambda s: s.link == "l2")).kind == "refuse"


@pytest.mark.usefixtures("on_phones")
@direct_only  # with NATS they stay in their rooms
async def test_clients_are_shared_evenly(
    pair: tuple[Bridge, Bridge], monkeypatch: pytest.MonkeyPatch
) -> None:
    """A script that is asked to move goes to the emptier bridge and misses nothing."""
    import ftweb

    monkeypatch.setattr("ftweb.relay.balance.EVEN_SECONDS", 0.5)
    first, second = pair
    async with AsyncExitStack() as stack:
        url = f"{first.origin}/#join={first.config.identity.join_token}"
        scripts = [await stack.enter_async_context(ftweb.connect(url)) for _ in range(8)]
        for script in scripts:
            await script.send({"add": 1})
        watching = await first.join()
        # Eight scripts, this one, and the host's tab, which stays.
        await wait_for_status(watching, lambda s: [b.clients for b in s.bridges] == [5, 5])
        moved = [script for script in scripts if script.status.bridge == second.origin]
        assert len(moved) == 5
        for script in scripts:
            await script.send({"add": 1})
        assert (await watching.request({"add": 1})).payload == {"count": 17}


@pytest.mark.parametrize("clients", [1, 12])
async def test_fan_out_costs_the_host_one_frame_for_each_bridge(
    pair: tuple[Bridge, Bridge], hosted: tuple[Bridge, Tab], clients: int
) -> None:
    """A request's entry is sent to each bridge once, however many clients it has."""
    first, second = pair
    _, host = hosted
    watching = [await bridge.join() for bridge in pair for _ in range(clients)]
    sender = await first.join()
    await sender.open_session()
    bridges = set()
    for bridge in (first, second):
        status = await wait_for_status(await bridge.join(), lambda s: len(s.bridges) == 2)
        bridges.add(status.bridges[0].node_id)
    everybody = {host.node_id, *bridges}
    await eventually(lambda: set(host.replica.node.configuration.voters) == everybody)
    sent: list[frames.Frame] = []
    send = host.link.send

    def note(frame: frames.Frame) -> None:
        sent.append(frame)
        send(frame)

    host.link.send = note  # type: ignore[method-assign]
    requests = 10
    for count in range(1, requests + 1):
        assert (await sender.request({"add": 1})).payload == {"count": count}
        await eventually(lambda: all(c.state()["count"] == count for c in watching))  # noqa: B023
    rafts = [frame for frame in sent if isinstance(frame, frames.Raft)]
    assert len(rafts) == len(sent), "the host speaks to members only"
    assert {frame.to for frame in rafts} == bridges
    carried = Counter(
        frame.to
        for frame in rafts
        if frame.kind == "append_entries" and msgspec.json.decode(frame.body).get("entries")
    )
    assert carried == dict.fromkeys(bridges, requests)


@pytest.mark.usefixtures("on_phones")
async def test_scripts_go_to_another_bridge_when_theirs_is_gone(
    pair: tuple[Bridge, Bridge], hosted: tuple[Bridge, Tab]
) -> None:
    import ftweb

    first, second = pair
    _, host = hosted
    spares = [await second.tab() for _ in range(2)]
    wanted = {host.node_id, *(spare.node_id for spare in spares)}
    await eventually(lambda: wanted <= set(host.replica.node.configuration.voters))
    url = f"{first.origin}/#join={first.config.identity.join_token}"
    async with ftweb.connect(url) as script:
        await script.wait_for_status(lambda s: s.host_id is not None)
        assert await script.send({"add": 1}) == {"count": 1}
        await host.kill()
        await first.end()
        async with asyncio.timeout(10):
            assert await script.send({"add": 1}) == {"count": 2}
        assert script.status.bridge == second.origin


@pytest.mark.parametrize("which", [0, 1])
async def test_a_bridge_that_stops_leaves_its_pages_the_list_of_the_others(
    pair: tuple[Bridge, Bridge], which: int
) -> None:
    client = await pair[which].join()
    await wait_for_status(client, lambda s: len(s.bridges) == 2)
    await pair[which].end()
    await client.wait_closed()
    assert len(client.of(frames.Status)[-1].bridges) == 2


async def test_tabs_at_both_bridges_load_the_app_without_the_pages_that_it_lists(
    config: BridgeConfig, app_dir: Path
) -> None:
    (app_dir / "pages" / "pictures").mkdir()
    (app_dir / "pages" / "pictures" / "large.png").write_bytes(b"a large picture")
    (app_dir / "pages" / "pictures.html").write_bytes(b"a caption")
    (app_dir / "not-for-tabs.txt").write_text("pages/picture\n")
    with pytest.raises(AppLoadError, match="names 'pages/picture', which is not in the app"):
        await Bridge(config).start()
    (app_dir / "not-for-tabs.txt").write_bytes(b"\xef\xbb\xbf# By Notepad\r\npages\\pictures\\\r\n")
    first = Bridge(config)
    await first.start()
    second = first.another("second")
    await second.start()
    try:
        (sha256,) = {(await one.join()).of(frames.Welcome)[0].bundle for one in (first, second)}
        token = f"Bearer {config.identity.join_token}"
        for one in (first, second):
            loaded = (await one.get(f"/ftweb/bundle/{sha256}.zip", authorization=token)).content
            assert hashlib.sha256(loaded).hexdigest() == sha256
            assert (b"a caption" in loaded, b"a large picture" in loaded) == (True, False)
            assert (await one.get("/pictures/large.png")).content == b"a large picture"
    finally:
        await second.stop()
        await first.stop()
