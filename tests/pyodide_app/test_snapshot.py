"""Python from the memory snapshot: apps see no difference, and a normal boot is the fallback."""

from __future__ import annotations

import json
import subprocess
import time
from pathlib import Path
from typing import Any

import pytest

from tests.pyodide_app.conftest import ROOT, BootWorker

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

TRACES = """
import configparser, ipaddress, json, sys, traceback
import js

def trace(function, argument):
    try:
        function(argument)
    except Exception as error:
        return [(frame.name, frame.lineno) for frame in traceback.extract_tb(error.__traceback__)]

js.process.stdout.write(json.dumps({
    "compiled": ipaddress.__file__.endswith(".pyc"),
    "lines": [
        trace(json.loads, "["),
        trace(ipaddress.IPv4Address, "1.2.3.x"),
        trace(configparser.ConfigParser().read_string, "[a]\\n[a]"),
    ],
}) + "\\n")
"""

IMPORTS_LATE = """
import codecs, contextlib, importlib, io, json, sys, warnings
import js
from pyodide.ffi import create_once_callable

def import_all():
    warnings.simplefilter("ignore")
    failed = {}
    for name in open("names.txt").read().split():
        try:
            package, _, module = name.partition(".")
            if package == "encodings" and module not in ("", "aliases"):
                codecs.lookup(module)
            with contextlib.redirect_stdout(io.StringIO()):
                importlib.import_module(name)
        except Exception as error:
            failed[name] = repr(error)
    js.process.stdout.write(json.dumps({
        "kind": "imported",
        "restored": "pyodide_app.snapshot" in sys.modules,
        "text": ("\\xe9".encode("windows-1250") + "\\xe9".encode("ibm850")).hex(" "),
        "failed": failed,
    }) + "\\n")

js.process.stdin.once("end", create_once_callable(import_all))
"""

DECOMPRESS = """
import { readFileSync } from "node:fs";
import { ZSTDDecoder } from "zstddec";
const decoder = new ZSTDDecoder();
await decoder.init();
process.stdout.write(decoder.decode(readFileSync(process.argv[1])));
"""


@pytest.fixture
def snapshot(dist: Path) -> bytes:
    command = ["node", "--input-type=module", "--eval", DECOMPRESS, dist / "snapshot.bin.zst"]
    return subprocess.run(command, check=True, capture_output=True, cwd=ROOT).stdout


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
    booted = await probe(boot_worker, {"snapshot.bin.zst": None})
    assert (restored["restored"], booted["restored"]) == (True, False)
    assert restored["same"] == booted["same"]
    assert restored["same"]["zone"][0] == -19800
    assert before < restored["now"] < booted["now"]


async def test_the_stock_library_boots_too_and_tracebacks_have_its_line_numbers(
    boot_worker: BootWorker, counter_app: dict[str, str]
) -> None:
    async def trace(changed: dict[str, bytes | None]) -> dict[str, Any]:
        worker = await boot_worker({"app.py": TRACES + counter_app["app.py"]}, changed=changed)
        seen = await worker.next()
        assert (await worker.next())["kind"] == "up"
        return seen

    compiled = await trace({})
    stock = await trace({"snapshot.bin.zst": None, "python_stdlib.zip": b""})
    assert (compiled["compiled"], stock["compiled"]) == (True, False)
    assert compiled["lines"] == stock["lines"]
    assert all(len(frames) > 2 for frames in compiled["lines"])


async def test_randomness_does_not_repeat(boot_worker: BootWorker) -> None:
    first, second = await probe(boot_worker, {}), await probe(boot_worker, {})
    assert (first["restored"], second["restored"]) == (True, True)
    assert set(first["random"]).isdisjoint(second["random"])


def flipped(data: bytes) -> bytes:
    middle = len(data) // 2
    return data[:middle] + bytes([data[middle] ^ 1]) + data[middle + 1 :]


def stored(data: bytes) -> bytes:
    """A Zstandard frame of raw blocks (RFC 8878, section 3.1.1)."""
    frame = [b"\x28\xb5\x2f\xfd\xa0", len(data).to_bytes(4, "little")]
    for start in range(0, len(data), 2**17):
        block = data[start : start + 2**17]
        last = start + len(block) == len(data)
        frame += [(len(block) << 3 | last).to_bytes(3, "little"), block]
    return b"".join(frame)


async def test_one_wrong_bit_in_the_memory_leads_to_a_normal_boot(
    boot_worker: BootWorker, snapshot: bytes
) -> None:
    assert (await probe(boot_worker, {"snapshot.bin.zst": stored(snapshot)}))["restored"]
    damaged = stored(flipped(snapshot))
    assert not (await probe(boot_worker, {"snapshot.bin.zst": damaged}))["restored"]


async def test_a_damaged_download_leads_to_a_normal_boot(
    boot_worker: BootWorker, dist: Path
) -> None:
    damaged = flipped((dist / "pyodide.asm.wasm.zst").read_bytes())
    assert not (await probe(boot_worker, {"pyodide.asm.wasm.zst": damaged}))["restored"]


async def test_a_broken_decoder_leads_to_a_normal_boot(boot_worker: BootWorker) -> None:
    assert not (await probe(boot_worker, {"zstd.wasm": b"\0asm"}))["restored"]


async def test_an_app_keeps_the_imports_of_1_0_when_no_bridge_is_left(
    boot_worker: BootWorker, counter_app: dict[str, str]
) -> None:
    names = Path(__file__).with_name("modules_of_1_0.txt").read_text()
    source = counter_app["app.py"] + IMPORTS_LATE
    worker = await boot_worker({"app.py": source, "names.txt": names})
    await worker.next_of("up")
    worker.cut_off()
    seen = await worker.next_of("imported")
    assert seen == {"kind": "imported", "restored": True, "text": "e9 82", "failed": {}}
