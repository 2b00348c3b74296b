"""A node worker as a tab runs it: the built runtime, Pyodide, and a bridge's replica."""

from __future__ import annotations

import asyncio
import hashlib
import itertools
from pathlib import Path

import pytest

from ftweb.app.api.hashing import DIGESTS
from ftweb.protocol import codec, frames
from ftweb.replica.driver import drive
from tests.pyodide_app.conftest import BootWorker
from tests.tab.bridge import SOURCE, Bridge

pytestmark = pytest.mark.pyodide


async def test_hosts_an_app(
    tmp_path: Path, boot_worker: BootWorker, counter_app: dict[str, str]
) -> None:
    worker = await boot_worker(counter_app)
    up = await worker.next()
    assert up["kind"] == "up"
    assert len(bytes.fromhex(up["nodeId"])) == 16

    bridge = Bridge(tmp_path, state={"sum": 0})
    kinds = []

    def to_tab(frame: frames.Frame) -> None:
        worker.post({"kind": "frame", "text": codec.encode(frame)})

    async def listen() -> None:
        while True:
            message = await worker.next()
            kinds.append(message["kind"])
            if message["kind"] == "frame":
                bridge.receive(message["text"])

    bridge.to_tab = to_tab
    tasks = [asyncio.create_task(listen()), asyncio.create_task(drive(bridge.replica))]
    try:
        bridge.join(up["nodeId"])
        await bridge.until(lambda: bridge.led_by(up["nodeId"]))
        to_tab(bridge.forward())
        await bridge.until(lambda: bridge.session is not None)
        to_tab(bridge.forward(serial=1, payload={"add": 3}))
        await bridge.until(lambda: bridge.reply(1) is not None)
        reply = bridge.reply(1)
        assert reply is not None
        assert reply.payload == {"sum": 3, "from": SOURCE.client_id}
        assert [kind for kind in kinds if kind in ("begin", "end")] == ["begin", "end"]
    finally:
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
        bridge.storage.close()


async def test_each_boot_loads_the_package_that_its_app_imports_and_has_its_own_id(
    boot_worker: BootWorker, counter_app: dict[str, str]
) -> None:
    extras = ["anyio", "idna", "sqlite3", "starlette", "typing_extensions"]
    apps = [{"app.py": f"import {extra}\n{counter_app['app.py']}"} for extra in extras]
    said = []
    for together in itertools.batched(apps, 2):  # so that the clock cannot tell them apart
        workers = await asyncio.gather(*map(boot_worker, together))
        said += [await worker.next() for worker in workers]
    assert [one["kind"] for one in said] == ["up"] * len(extras), said
    assert len({one["nodeId"] for one in said}) == len(extras)


async def test_refuses_another_bundle(boot_worker: BootWorker, counter_app: dict[str, str]) -> None:
    worker = await boot_worker(counter_app, sha256="0" * 64)
    failed = await worker.next()
    assert (failed["kind"], failed["stage"]) == ("failed", "bundle")
    assert "0" * 64 in failed["message"]


async def test_names_file_and_line_of_a_broken_app(boot_worker: BootWorker) -> None:
    worker = await boot_worker({"app.py": "import ftweb\n\nserver = undefined\n"})
    failed = await worker.next()
    assert (failed["kind"], failed["stage"]) == ("failed", "app")
    assert "app.py:3" in failed["message"]


async def test_password_hashes_are_those_of_cpython(
    boot_worker: BootWorker, counter_app: dict[str, str]
) -> None:
    calls = [f"pbkdf2_hmac({name!r}, b'\\xff\\0', bytearray(), 3000)" for name in DIGESTS]
    calls += ["pbkdf2_hmac('SHA256', b'', b's', 1, 70)", "scrypt(b'p', salt=b's', n=512, r=8, p=2)"]
    checks = "".join(f"assert {call} == {eval(call, vars(hashlib))!r}\n" for call in calls)
    source = f"from hashlib import pbkdf2_hmac, scrypt\n{checks}{counter_app['app.py']}"
    said = await (await boot_worker({"app.py": source})).next()
    assert said["kind"] == "up", said
