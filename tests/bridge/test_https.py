import asyncio
import dataclasses
import ssl

import httpx
import pytest
from websockets.asyncio.client import connect
from websockets.exceptions import ConnectionClosed

import ftweb
from ftweb.bridge.base.certificate import load_certificate
from ftweb.bridge.base.proxy import Proxy
from ftweb.client.fetch import get
from ftweb.errors import FtwebError
from ftweb.limits import FRAME_BYTES
from tests.bridge.certificates import make_certificate
from tests.bridge.conftest import Bridge


@pytest.fixture
async def secure(config, tmp_path, monkeypatch):
    certfile, keyfile = make_certificate(tmp_path, "127.0.0.1")
    monkeypatch.setenv("SSL_CERT_FILE", str(certfile))
    bridge = Bridge(dataclasses.replace(config, certificate=load_certificate(certfile, keyfile)))
    await bridge.start()
    yield bridge
    await bridge.stop()


async def test_a_script_votes_over_https_while_a_tab_hosts_over_http(secure):
    origin = f"https://127.0.0.1:{secure.port}"
    assert secure.started.join_url.startswith(f"{origin}/#join=")
    await (await secure.tab()).hosts()
    async with ftweb.connect(secure.started.join_url) as connection:
        assert await connection.send({"add": 2}) == {"count": 2}
    async with get(origin, "/", {}) as (status, _):
        assert status == 200
    async with connect(f"wss://127.0.0.1:{secure.port}/ftweb/socket", origin=origin, proxy=None):
        pass


async def test_silent_and_broken_clients_hold_up_nobody(secure, caplog):
    writers = []
    for first in (b"", b"\x16", b"\x16\x03\x01\x00\x05hello"):
        _, writer = await asyncio.open_connection("127.0.0.1", secure.port)
        writer.write(first)
        writers.append(writer)
    url = f"wss://127.0.0.1:{secure.port}/ftweb/socket"
    async with connect(url, proxy=None) as opened:
        await opened.send("x" * (FRAME_BYTES + 1))
        with pytest.raises(ConnectionClosed, match="1009"):
            _ = [frame async for frame in opened]
    async with httpx.AsyncClient(verify=ssl.create_default_context(), trust_env=False) as client:
        assert (await client.get(f"https://127.0.0.1:{secure.port}/healthz")).is_success
    await secure.end()
    for writer in writers:
        writer.close()
    assert [record for record in caplog.records if record.levelname == "ERROR"] == []


@pytest.mark.parametrize(
    "proxy, said",
    [(None, "not for this laptop's address"), (Proxy(origin="https://b.org"), "names b.org")],
)
async def test_a_certificate_for_another_host_is_refused(config, tmp_path, proxy, said):
    certificate = load_certificate(*make_certificate(tmp_path, "*.example.org", "192.0.2.9"))
    with pytest.raises(FtwebError, match=said):
        await Bridge(dataclasses.replace(config, certificate=certificate, proxy=proxy)).start()
