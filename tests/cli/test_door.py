"""The terminal and a second laptop follow the door."""

from __future__ import annotations

import asyncio
from pathlib import Path

from ftweb import connect
from ftweb.bridge import BridgeConfig
from tests.bridge.conftest import Bridge

from .conftest import SECONDS, Ftweb


async def test_terminals_show_the_present_code(
    ftweb: Ftweb, app: Path, port: int, tmp_path: Path
) -> None:
    data, quiet = tmp_path / "first", ("--host", "127.0.0.1", "--no-mdns")
    command = ("run", app, "--no-browser", "--data", data, "--port", str(port), *quiet)
    run = ftweb.start(*command)

    async def printed_until(last: str) -> str:
        text = ""
        async with asyncio.timeout(SECONDS):
            while last not in text:
                line = await asyncio.to_thread(run.stdout.readline)
                assert line, text
                text += line
        return text

    await printed_until("Press Ctrl-C")
    bridge = Bridge(BridgeConfig.create(name="x", app_dir=app, data_dir=data, initial_state=None))
    bridge.at(port)
    address = f"{bridge.origin}/#presenter={bridge.config.identity.presenter_token}"
    try:
        await bridge.tab(prover=bridge.prover(presenter=True))
        async with connect(address) as teacher:
            await teacher.new_code(keep=False)
            banner = await printed_until("Press Ctrl-C")
            assert "The join code has changed" in banner
            assert teacher.join_url in banner
            assert f"the join code {teacher.join_code}" in banner
            await teacher.lock(True)
            await printed_until("The door is locked")
    finally:
        await bridge.stop()
    second = ftweb.start("bridge", address, "--data", "second", "--port", "0", "--json", *quiet)
    told = [ftweb.first_line(second)]
    for process in (second, run):
        assert ftweb.stop(process)[0] == 0
    told.append(ftweb.first_line(ftweb.start(*command, "--json")))
    assert [(one["join_code"], one["locked"]) for one in told] == 2 * [(teacher.join_code, True)]
