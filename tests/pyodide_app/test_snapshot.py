"""Python from the memory snapshot: apps see no difference, and a normal boot is the fallback."""

from __future__ import annotations

import json
import time
from pathlib import Path
from typing import Any

import pytest

from tests.pyodide_app.conftest import BootWorker

pytestmark = pytest.mark.pyodide

PROBE = """
import datetime, fractions, gc, importlib.metadata, json, os, random, secrets, sys, time, uuid
import ftweb.files, msgspec

class Vote(msgspec.Struct):
    option: int

raise SystemExit(json.dumps({
    "restored": "pyodide_app.snapshot" in sys.modules,
    "random": [random.random(), secrets.token_hex(), str(uuid.uuid4())],
    "now": time.time(),
    "same": {
        "zone": [time.timezone, time.tzname, str(datetime.datetime.fromtimestamp(0).astimezone())],
        "path": sys.path,
        "environment": dict(os.environ),
        "version": importlib.metadata.version("msgspec"),
        "decoded": msgspec.json.decode('{"option": 2}', type=Vote).option,
        "collects": gc.isenabled(),
    },
}))
"""


async def probe(boot_worker: BootWorker, changed: dict[str, bytes | None]) -> dict[str, Any]:
    """What an app sees. It reports by failing, so no bridge is needed."""
    worker = await boot_worker({"app.py": PROBE}, changed=changed)
    message = (await worker.next())["message"]
    assert "SystemExit: " in message
    seen: dict[str, Any] = json.loads(message.partition("SystemExit: ")[2])
    return seen


async def test_an_app_sees_what_it_sees_after_a_normal_boot(
    boot_worker: BootWorker, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("TZ", "Asia/Kolkata")
    before = time.time()
    restored = await probe(boot_worker, {})
    booted = await probe(boot_worker, {"snapshot.bin": None})
    assert (restored["restored"], booted["restored"]) == (True, False)
    assert restored["same"] == booted["same"]
    assert restored["same"]["zone"][0] == -19800
    assert before < restored["now"] < booted["now"]


async def test_randomness_does_not_repeat(boot_worker: BootWorker) -> None:
    first, second = await probe(boot_worker, {}), await probe(boot_worker, {})
    assert (first["restored"], second["restored"]) == (True, True)
    assert set(first["random"]).isdisjoint(second["random"])


async def test_one_wrong_bit_leads_to_a_normal_boot(boot_worker: BootWorker, dist: Path) -> None:
    damaged = bytearray((dist / "snapshot.bin").read_bytes())
    damaged[len(damaged) // 2] ^= 1
    assert not (await probe(boot_worker, {"snapshot.bin": bytes(damaged)}))["restored"]


async def test_a_missing_standard_library_leads_to_a_normal_boot(boot_worker: BootWorker) -> None:
    assert not (await probe(boot_worker, {"snapshot_stdlib.zip": None}))["restored"]
