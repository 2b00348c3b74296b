"""An app's refusal keeps its code and its words, even if ftweb has the same code."""

import asyncio

import pytest

import ftweb
from ftweb.errors import CODES
from tests.bridge.conftest import app_dir, bridge, config, runtime_dir

__all__ = ["app_dir", "bridge", "config", "runtime_dir"]


def refusing():
    server = ftweb.init_server("tests")

    @server.on_receive
    def receive(code):
        raise ftweb.Refusal(code, "The app says no.")

    return server


async def test_every_code_reaches_the_sender_and_disturbs_no_other_request(bridge):
    tab = await bridge.tab(refusing())
    await tab.hosts()
    codes = sorted(CODES, key=lambda code: code != "session_expired")
    async with ftweb.connect(bridge.started.join_url) as connection:
        for some in (codes[:40], codes[40:]):
            errors = await asyncio.gather(*map(connection.send, some), return_exceptions=True)
            got = [(error.code, error.message, error.refusal) for error in errors]
            assert got == [(code, "The app says no.", True) for code in some]
        with pytest.raises(ftweb.RequestError) as own:
            await connection.send("x" * 100_000)
        assert (own.value.code, own.value.refusal) == ("too_large", False)
    machine = tab.replica.machine
    assert machine.copy().sessions.to_json() == machine.sessions.to_json()
    assert '"refusal":true' in machine.snapshot()
