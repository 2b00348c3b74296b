"""A bridge behind a proxy. These tests send its headers; tests/e2e/test_proxy.py has real ones."""

import dataclasses
import socket

import pytest
from websockets.asyncio.client import connect
from websockets.exceptions import InvalidStatus

from ftweb.bridge.base.proxy import Proxy
from ftweb.protocol import codec, frames
from tests.bridge.conftest import Bridge

NAME = "vote.example.org"
PUBLIC = f"https://{NAME}:8443"
HOST = f"{NAME}:8443"
FROM_HOME = {"X-Forwarded-For": "198.51.100.7"}


@pytest.fixture
async def fronted(config):
    bridge = Bridge(dataclasses.replace(config, proxy=Proxy(origin=PUBLIC)))
    await bridge.start()
    yield bridge
    await bridge.stop()


async def answer(bridge, host, *, signs=HOST, presenter=False, **headers):
    """Join with this Host, and return the answer to the hello."""
    sock = socket.create_connection(("127.0.0.1", bridge.port))
    url = f"ws://{host}/ftweb/socket"
    async with connect(url, sock=sock, additional_headers=headers) as opened:
        nonce = codec.decode(await opened.recv()).nonce
        proof = bridge.prover(presenter=presenter).hello("socket", signs, nonce)
        await opened.send(codec.encode(bridge.hello(proof=proof)))
        return codec.decode(await opened.recv())


async def test_links_lead_to_the_proxy_and_the_lan_address_works_too(fronted):
    started = fronted.started
    assert started.urls == (f"{PUBLIC}/", f"{fronted.origin}/")
    assert started.join_url == f"{PUBLIC}/#join={started.join_token}"
    assert started.presenter_url.startswith("http://localhost:")
    presenter = await fronted.join(fronted.prover(presenter=True))
    welcome = await presenter.wait(frames.Welcome)
    assert (welcome.join_url, welcome.local) == (started.join_url, True)
    assert (await presenter.wait(frames.Status)).bridges[0].urls == [fronted.origin, PUBLIC]


@pytest.mark.parametrize("host", [HOST, NAME, "127.0.0.1:{}", "localhost:{}"])
@pytest.mark.parametrize("presenter", [False, True])
async def test_a_visitor_signs_the_public_host_and_is_not_local(fronted, host, presenter):
    for headers in (FROM_HOME, {"Origin": PUBLIC}, {"X-Forwarded-For": "127.0.0.1"}):
        welcome = await answer(fronted, host.format(fronted.port), presenter=presenter, **headers)
        assert not welcome.local


async def test_a_visitor_cannot_pose_as_the_laptop(fronted):
    own = f"localhost:{fronted.port}"
    assert (await answer(fronted, own, signs=own, **FROM_HOME)).code == "bad_proof"
    assert not (await answer(fronted, own, signs=own)).local, "through a tunnel without headers"


async def test_other_hosts_and_origins_are_still_refused(fronted):
    assert (await fronted.get("/", host=HOST)).status_code == 200
    guessed = {"x_forwarded_host": HOST, "x_forwarded_for": "198.51.100.7"}
    assert (await fronted.get("/", host="evil.example", **guessed)).status_code == 421
    for origin in ("https://evil.example", f"http://{HOST}", f"https://{NAME}"):
        with pytest.raises(InvalidStatus, match="403"):
            await answer(fronted, HOST, Origin=origin)


async def test_the_metrics_are_not_public(fronted):
    for path in ("/metrics", "/ftweb/metrics", "/ftweb/%6detrics"):
        assert (await fronted.get(path)).status_code == 200
        assert (await fronted.get(path, host=HOST)).status_code == 404
        assert (await fronted.get(path, x_forwarded_for="127.0.0.1")).status_code == 404


async def test_a_proxys_visitor_learns_only_the_status(fronted):
    assert "version" in await fronted.health()
    for sign in ({"host": HOST}, {"x_forwarded_for": "127.0.0.1"}):
        assert (await fronted.get("/healthz", **sign)).json() == {"status": "waiting"}


async def test_a_visitor_ends_the_advice(fronted):
    causes = (await fronted.get("/ftweb/advice")).json()["causes"]
    assert PUBLIC in causes[0]["text"]
    assert not (await fronted.health())["reached"]
    assert (await fronted.get("/ftweb/advice", host=HOST)).json() == {"causes": []}
    assert (await fronted.health())["reached"]


async def test_without_a_public_url_no_header_gives_a_right(bridge):
    assert (await bridge.get("/", host=HOST, x_forwarded_host=HOST)).status_code == 421
    own = f"127.0.0.1:{bridge.port}"
    assert not (await answer(bridge, own, signs=own, **FROM_HOME)).local
