"""Forged requests, and real ones replayed under another name or number."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from typing import Any

import msgspec
import pytest
from websockets.asyncio.client import connect

import ftweb.flyweb
from ftweb import Source
from ftweb.app.api.server import Server
from ftweb.client.socket import ClientSocket, SocketClosedError
from ftweb.epochs import SALTS
from ftweb.flyweb import wire
from ftweb.limits import FRAME_BYTES, REPLAY_WINDOW
from ftweb.protocol import codec, frames
from ftweb.protocol.proof import Verifier
from tests.attacks.conftest import Attacker, Room
from tests.bridge.conftest import PATIENCE, Bridge, eventually

SERVES_HTTP = True

STUFFED = {"add": 100}
ELSEWHERE = 10**12
"""A session number that another epoch could have issued."""


async def claim_earlier_request(attacker: Attacker, **asked: Any) -> None:
    """Claim that this request was made in an epoch that nobody else knows."""
    epoch = attacker.epoch + SALTS
    left = {"node": attacker.node_id, "epoch": epoch, "term": 1, "index": 9}
    await attacker.say(type="recalled", epoch=epoch, items=[asked], last=True, left=left)
    await attacker.heard()


def invented(bridge: Bridge, payload: Any) -> dict[str, Any]:
    """A request from an invented device, with a valid proof."""
    identity = bridge.config.identity
    said = {"session": ELSEWHERE, "serial": 1, "payload": payload}
    proof = bridge.prover().request(guid=identity.guid, **said)
    verifier = Verifier(guid=identity.guid, presenter_token=identity.presenter_token)
    client_id = verifier.request(proof, **said).client_id
    asked = {"client_id": client_id, "session": ELSEWHERE, "serial": 1}
    return {**asked, "request": payload, "proof": proof}


async def refusal(bridge: Bridge, prove: Callable[[str], str]) -> int:
    """Send a hello whose proof is ``prove(nonce)``. Return the close code, or 0 if welcomed."""
    async with asyncio.timeout(PATIENCE), ClientSocket(bridge.socket_url) as link:
        link.send(bridge.hello(proof=prove(link.nonce)))
        try:
            while not isinstance(await link.receive(), frames.Welcome):
                pass
        except SocketClosedError as closed:
            return closed.close_code
    return 0


async def http_refusal(bridge: Bridge, hello: wire.HttpHello) -> str:
    """Send this hello on a socket for HTTP, and return the close reason."""
    async with connect(bridge.socket_url.replace("/socket", "/http"), proxy=None) as socket:
        await socket.send(wire.encode_hello(hello))
        await asyncio.wait_for(socket.wait_closed(), PATIENCE)
    return socket.close_reason or ""


@pytest.mark.parametrize("presenter", [False, True])
async def test_an_unsigned_request_from_an_invented_epoch_is_not_run(
    room: Room, presenter: bool
) -> None:
    """Version 1 of the protocol ran this, even as a presenter's request."""
    who = {"client_id": "a" * 32, "device_id": "b" * 32, "presenter": presenter}
    await claim_earlier_request(
        await room.attacker(), **who, session=ELSEWHERE, serial=1, request=STUFFED
    )
    await room.assert_healthy()


@pytest.mark.parametrize(
    "changed",
    [
        {"serial": 2},
        {"serial": 2, "session": ELSEWHERE},
        {"serial": 2, "request": STUFFED},
        {"client_id": "a" * 32, "session": ELSEWHERE},
    ],
    ids=["serial", "session", "payload", "client"],
)
async def test_an_altered_copy_of_a_vote_is_not_counted(
    room: Room, changed: dict[str, Any]
) -> None:
    """Every replica knows every vote and its proof."""
    voter = await room.vote()
    vote = voter.signed(1, {"add": 1})
    asked = {
        "client_id": voter.source.client_id,
        "session": vote.session,
        "serial": vote.serial,
        "request": vote.payload,
        "proof": vote.proof,
    }
    await claim_earlier_request(await room.attacker(), **{**asked, **changed})
    await room.assert_healthy()


@pytest.mark.parametrize("number", [2**53, 10**20])
async def test_an_unsafe_integer_does_not_stop_the_host(room: Room, number: int) -> None:
    """Pages write 1e20 as a whole number. A host could neither run nor log it."""
    voter = await room.vote()
    reply = await voter.request({"n": number})
    assert reply.error is not None
    assert reply.error.code == "bad_reply"
    await room.vote()
    assert room.host.closed is None
    await room.assert_healthy()


@pytest.mark.parametrize(
    "payload, told",
    [
        ({"n": 10**20}, {}),
        ("x" * 100_000, {}),
        ("vote", {"reply": "x" * 230_000}),
        ("vote", {"error": {"code": "no", "message": "x" * 140_000}}),
    ],
    ids=["number", "request", "reply", "error"],
)
async def test_unrunnable_replays_do_not_block_later_ones(
    room: Room, payload: Any, told: dict[str, Any]
) -> None:
    attacker = await room.attacker()
    for _ in range(REPLAY_WINDOW):
        await claim_earlier_request(attacker, **invented(room.bridge, payload), **told)
    await claim_earlier_request(attacker, **invented(room.bridge, {"add": 1}))
    room.votes += 1
    await eventually(lambda: room.host.replica.machine.state["count"] == room.votes)
    sizes = [len(codec.encode(forward)) for forward in room.host.of(frames.Forward)]
    assert max(sizes) <= FRAME_BYTES, "a browser's tab drops larger ones"
    assert room.host.closed is None
    await room.assert_healthy()


async def test_a_client_cannot_send_another_clients_request(room: Room) -> None:
    voter = await room.vote()
    vote = voter.signed(2, {"add": 1})
    for request in (vote, msgspec.structs.replace(vote, proof="")):
        attacker = await room.attacker()
        await attacker.say(type="request", **msgspec.structs.asdict(request))
        assert await attacker.ended() == (4400, "bad_proof")
    await room.assert_healthy()


async def test_a_host_that_invents_a_vote_is_shut_out(room: Room) -> None:
    """It forges a vote from a real client. The bridge does not save it."""
    voter, host = await room.vote(), room.host
    status = host.replica.status
    invented = frames.Forward(
        epoch=status.epoch,
        term=status.term,
        source=voter.source,
        session=voter.session,
        serial=2,
        payload=STUFFED,
    )
    host.replica.receive(invented)
    assert await host.wait_closed() == 4400
    await host.close()
    await room.begin()
    await room.assert_healthy()


async def test_a_presenters_pass_is_good_for_no_other_device(room: Room) -> None:
    """The pass is in the log, with each of the presenter's requests."""
    bridge = room.bridge
    phone, presenter = bridge.prover(), bridge.prover(presenter=True)
    phone._head += presenter._head[len(phone._head) :]
    address = f"127.0.0.1:{bridge.port}"
    assert await refusal(bridge, lambda nonce: phone.hello("socket", address, nonce)) == 4401
    await room.assert_healthy()


async def test_a_presenters_hello_to_a_fake_bridge_is_useless_at_the_real_one(room: Room) -> None:
    """A false mDNS record can lure the page away, since it tries every bridge that it hears of."""
    lured = room.bridge.prover(presenter=True)
    there = "192.0.2.66:8765"
    assert await refusal(room.bridge, lambda nonce: lured.hello("socket", there, nonce)) == 4400
    await room.assert_healthy()


async def test_an_overheard_hello_cannot_be_replayed(room: Room) -> None:
    """On plain HTTP everybody on the Wi-Fi can read it."""
    bridge = room.bridge
    presenter = await bridge.join(bridge.prover(presenter=True))
    assert await refusal(bridge, lambda _: presenter.said.proof) == 4400
    assert presenter.closed is None, "nobody takes its place"
    await room.assert_healthy()


async def test_an_overheard_hello_is_useless_at_the_other_endpoint(room: Room) -> None:
    bridge, host = room.bridge, room.host
    read = wire.HttpHello(node_id=host.node_id, proof=host.said.proof, token=host.said.token)
    assert await http_refusal(bridge, read) == "bad_proof"
    assert await refusal(bridge, lambda n: host.prover.hello("http", host.address, n)) == 4400
    await room.assert_healthy()


async def test_the_hosts_http_hello_cannot_be_replayed(bridge: Bridge) -> None:
    """The attacker would receive other people's requests to the app."""

    async def app(scope: Any, receive: Any, send: Any) -> None:
        await send({"type": "http.response.start", "status": 204})
        await send({"type": "http.response.body"})

    host = await bridge.tab(ftweb.flyweb.publish("web", app))
    await host.hosts()
    assert (await bridge.get("/any")).status_code == 204
    assert await http_refusal(bridge, host.said_http) == "bad_proof"
    assert (await bridge.get("/any")).status_code == 204


async def test_a_joined_device_can_pass_off_its_own_request_as_replayed(
    room: Room, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A limit in docs/reference/security.md. It takes neither a replica nor a partition."""
    sources: list[Source] = []
    original = Server.call

    def call(server: Server, message: Any, source: Source, serial: int) -> Any:
        sources.append(source)
        return original(server, message, source, serial)

    monkeypatch.setattr(Server, "call", call)
    await claim_earlier_request(await room.attacker(), **invented(room.bridge, {"add": 1}))
    await eventually(lambda: bool(sources))
    assert (sources[0].replayed, sources[0].presenter) == (True, False)
