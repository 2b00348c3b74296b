"""Deleting a student for good, with the page's own modules, real bridges, seals and backups."""

import asyncio
import contextlib
import dataclasses
import json
import re
import zipfile

from ftweb.bridge.base.layout import COPY_EXPIRY_DAYS
from ftweb.bridge.files import mirror, upkeep
from ftweb.errors import RequestError
from ftweb.files import describe, parse_manifest
from tests.bridge.backups.test_download import post, proven
from tests.bridge.conftest import PATIENCE, eventually
from tests.bridge.data.test_classes import (
    PICTURE,
    PIXELS,
    chunk,
    days_pass,
    running,
    serves,
    teaching,
    traces,
    upload,
)
from tests.bridge.test_archivist import config
from tests.examples.term.conftest import script

__all__ = ["config", "days_pass", "script"]


async def catch_up(teacher):
    """Wait for a state that has all replies so far. The page gets one only with each answer."""
    marker = not teacher.state["settings"]["board"]
    await teacher.send({"type": "settings", "board": marker})
    await teacher.wait_for(lambda state: state["settings"]["board"] == marker, PATIENCE)


@contextlib.asynccontextmanager
async def open_page(script, bridge, teacher):
    """Yield a function that calls one of ``page.js``."""
    pipe = asyncio.subprocess.PIPE
    node = await asyncio.create_subprocess_exec("node", script, stdin=pipe, stdout=pipe)

    async def serve(request):
        match request:
            case {"send": message}:
                return await teacher.send(message)
            case {"seal": value}:
                return teacher.seal(value)
            case {"open": sealed}:
                return teacher.open(sealed)
            case {"file": file}:
                return (await bridge.get(f"/ftweb/files/{parse_manifest(file).id}")).text
            case {"share": [name, text]}:
                manifest = describe(name, "text/plain", [text.encode()], chunk_bytes=65536)
                await upload(bridge, manifest, text.encode())
                return manifest.to_dict()

    async def call(*value):
        while True:
            await catch_up(teacher)
            node.stdin.write(json.dumps({"value": value, "state": teacher.state}).encode() + b"\n")
            request = json.loads(await node.stdout.readline())
            if "result" in request:
                return request["result"]
            value = await serve(request)

    try:
        node.stdin.write(b'{"open": ""}\n')
        await node.stdout.readline()
        await call("sealInPython")
        yield call
    finally:
        node.kill()
        await node.wait()


def open_backup(path, teacher):
    """Return all that a backup has, with every sealed file and value opened."""
    with zipfile.ZipFile(path) as backup:
        text = b"\n".join(map(backup.read, backup.namelist())).decode("latin-1")
    for sealed in set(re.findall("[0-9a-f]{200,}", text)):
        with contextlib.suppress(RequestError):
            text += json.dumps(teacher.open(sealed))
    return text


async def end_class(teacher):
    await teacher.send({"type": "start_run", "lesson_id": "l0"})
    state = await teacher.wait_for(lambda s: "file" in s["_archive"].get("r1", ()), PATIENCE)
    return parse_manifest(state["_archive"]["r1"]["file"])


async def test_she_leaves_backups_at_once_and_both_laptops_in_a_month(
    config, script, tmp_path, days_pass, monkeypatch
):
    monkeypatch.setattr(upkeep, "SWEEP_SECONDS", 0.05)
    monkeypatch.setattr(mirror, "MIRROR_SECONDS", 0.05)
    file, secrets = tmp_path / "term.zip", ["Lovelace", "Timbuktu"]
    async with teaching(config) as (bridge, teacher), open_page(script, bridge, teacher) as page:
        await upload(bridge, PICTURE, PIXELS)
        await teacher.send({"type": "rename_run", "name": "9a"})
        await page("add", "9a", ["Lovelace", "Babbage"])
        await page("sendList")
        await teacher.send({"type": "settings", "names": True})
        picture = {"manifest": PICTURE.to_dict(), "alt": "Map"}
        asked = await teacher.send(
            {"type": "create_poll", "kind": "text", "question": "Where?", "picture": picture}
        )
        for name, town in (("Lovelace", "Timbuktu"), ("Babbage", "Paris")):
            phone = await bridge.join()
            await phone.request({"type": "set_name", "name": name})
            await phone.request({"type": "vote", **asked, "choice": town})
        old = await end_class(teacher)
        await teacher.send({"type": "delete_lesson", "lesson_id": "l0"})
        await page("setDeleted", "9a", "Lovelace", True)
        secrets.append(await page("idOf", "Lovelace"))
        file.write_bytes((await post(bridge, await proven(bridge))).content)
        assert all(secret in open_backup(file, teacher) for secret in secrets)

        other = bridge.another("second").config
        async with running(other) as second:
            await serves(second, old)
            assert await page("erase", "9a", "Lovelace") == []
            new = parse_manifest(teacher.state["_archive"]["r1"]["file"])
            await serves(second, new, PICTURE)
        file.write_bytes((await post(bridge, await proven(bridge))).content)
        opened = open_backup(file, teacher)
        assert [one for one in (*secrets, "Paris") if one in opened] == ["Paris"]

    needle = chunk(config.data_dir, old).read_bytes()[:64]
    days_pass(COPY_EXPIRY_DAYS + 1)
    async with (
        teaching(config) as (bridge, teacher),
        running(dataclasses.replace(other, links=(bridge.origin,))),
        open_page(script, bridge, teacher) as page,
    ):
        for data in (config.data_dir, other.data_dir):
            await eventually(lambda data=data: not traces(data, needle, b"Lovelace", b"Timbuktu"))
            assert chunk(data, PICTURE).exists()
        await page("reopen", "r1")
        (poll,) = teacher.state["polls"].values()
        assert (poll["counts"], poll["voters"]) == ({"=Paris": 1}, 1)
        assert [one["name"] for one in await page("list", "9a")] == ["Babbage"]
