"""A device that has only the join code gets nothing of a site's source, settings or rows."""

from __future__ import annotations

import secrets

import httpx
import pytest

from ftweb.protocol import frames
from ftweb.protocol.proof import Prover
from tests.bridge.conftest import Client

HERE = "--host", "127.0.0.1", "--no-mdns", "--port", "0", "--json"

SITE = """
import sqlite3
db = sqlite3.connect("club.db")
db.execute("CREATE TABLE IF NOT EXISTS member AS SELECT 'Ada Alder' AS name")

def app(environ, start_response):
    start_response("200 OK", [])
    return [b"hello"]
"""

NOT_FOR_TABS = """
import ftweb, termios, curses
server = ftweb.init_server("club")
server.on("add")(lambda: None)
"""


async def ask_for_bundle(info: dict, **presenter: str) -> tuple[list[httpx.Response], str]:
    """Join, and ask with every credential that this gives. Also return all that the page heard."""
    host = f"127.0.0.1:{info['port']}"
    prover = Prover(device_key=secrets.token_hex(16), **presenter)
    hello = frames.Hello(version=frames.PROTOCOL_VERSION, token=info["join_token"], proof="")
    page = Client(f"ws://{host}/ftweb/socket", hello, prover)
    await page.open()
    try:
        welcome = await page.wait(frames.Welcome)
        await page.wait(frames.Status)
        proof = prover.hello("http", host, "bundle")
        async with httpx.AsyncClient(trust_env=False) as client:
            address = f"http://{host}/ftweb/bundle/{welcome.bundle}.zip"
            answers = [
                await client.get(address, headers={"ftweb-token": shown.strip()})
                for shown in (info["join_token"], welcome.ticket, f"{proof} {welcome.ticket}")
            ]
    finally:
        await page.close()
    return answers, repr(page.frames)


@pytest.mark.parametrize("mode", [(), ("--native",)], ids=["tab", "native"])
async def test_the_join_code_gives_nothing_of_a_site(ftweb, mode):
    (ftweb.home / "club.py").write_text(SITE)
    options = "--database", "club.db", "--env", "SECRET_KEY=the-secret-key"
    info = ftweb.first_line(ftweb.start("run", "club:app", *options, *mode, *HERE))
    answers, heard = await ask_for_bundle(info)
    assert [answer.status_code for answer in answers] == [403] * 3
    assert "the-secret-key" not in heard
    assert "Ada Alder" not in heard
    answers, _ = await ask_for_bundle(info, presenter_token=info["presenter_token"])
    assert b"the-secret-key" in answers[-1].content


async def test_no_phone_gets_an_app_that_only_a_native_host_can_run(ftweb):
    (folder := ftweb.home / "club").mkdir()
    (folder / "app.py").write_text(NOT_FOR_TABS)
    info = ftweb.first_line(ftweb.start("run", folder, "--native", *HERE))
    answers, _ = await ask_for_bundle(info)
    assert [answer.status_code for answer in answers] == [403] * 3
