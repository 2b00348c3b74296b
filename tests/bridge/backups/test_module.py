"""``/ftweb/backups.js``, as it is built, under Node against a real bridge."""

import asyncio
import json
import random
from pathlib import Path

from ftweb.bridge.backups.endpoint import OPEN_BACKUPS
from ftweb.bridge.replica.chunks import chunk_name
from ftweb.files import describe
from tests.bridge.backups.conftest import list_copies
from tests.bridge.backups.test_backups import repack
from tests.bridge.data.test_classes import PICTURE, PIXELS, running
from tests.bridge.laptops import teacher_at

MODULE = Path(__file__).parents[3] / "static" / "dist" / "backups.js"
MIB = 1024 * 1024

SCRIPT = """
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { listSetAside, openBackup, openSetAside } from "./backups.mjs";

const given = JSON.parse(readFileSync("given.json", "utf8"));
const file = new Blob([readFileSync("term.zip")]);
const [realFetch, asked] = [fetch, []];
globalThis.fetch = (path, init) => (asked.push(path), realFetch(given.origin + path, init));
const count = (action) => asked.filter((path) => path.includes(action)).length;
const fail = (promise) => promise.then(() => "", (error) => `${error.name} ${error.code}`);

const found = { progress: [] };
const onProgress = ({ phase, done }) => found.progress.push([phase, done]);
const backup = await openBackup(given, file, { onProgress });
found.classes = Object.keys(backup.state._archive);
const opening = given.sealed.map((one) => backup.open(one));
found.badSeals = await Promise.all([fail(backup.open("00")), fail(backup.open(undefined))]);
found.values = await Promise.all(opening);
found.batches = count("unseal");
const film = await (await backup.read(given.film)).arrayBuffer();
found.film = createHash("sha256").update(new Uint8Array(film)).digest("hex");

// These make the bridge close the first.
const others = [];
while (others.length < given.limit) others.push(await openBackup(given, file));
const begun = count("begin");
const [picture, value] = await Promise.all([
  backup.read(given.picture),
  backup.open(given.sealed[1]),
]);
found.reopened = [picture.type, await picture.text(), value, count("begin") - begun];
await Promise.all([backup, ...others].map((one) => one.close()));

const stop = new AbortController();
found.errors = [
  await fail(backup.read(given.picture)),
  await fail(openBackup(given, new Blob(["a,b"]))),
  await fail(openBackup(given, file.slice(0, -99))),
  await fail(openBackup({ presenterUrl: "" }, file)),
  await fail(openSetAside(given, "replaced-never")),
  await fail(openBackup(given, file, { signal: stop.signal, onProgress: () => stop.abort() })),
];
found.setAside = await listSetAside(given);
console.log(JSON.stringify(found));
"""


async def test_a_page_reads_a_backup(school, term, home, tmp_path):
    data = random.Random(1).randbytes(9 * MIB)
    film = describe("film.mp4", "video/mp4", [data], chunk_bytes=MIB)
    chunks = {chunk_name(one): data[at * MIB :][:MIB] for at, one in enumerate(film.chunks)}
    size = (tmp_path / "term.zip").write_bytes(repack(term, chunks))
    async with running(school) as bridge, teacher_at(bridge) as teacher:
        sealed = [teacher.seal(number) for number in range(3000)]
    given = {
        "origin": home.origin,
        "presenterUrl": home.started.presenter_url,
        "sealed": sealed,
        "film": film.to_dict(),
        "picture": PICTURE.to_dict(),
        "limit": OPEN_BACKUPS,
    }
    (tmp_path / "given.json").write_text(json.dumps(given))
    (tmp_path / "backups.mjs").write_bytes(MODULE.read_bytes())
    (tmp_path / "page.mjs").write_text(SCRIPT)
    node = await asyncio.create_subprocess_exec(
        "node", "page.mjs", cwd=tmp_path, stdout=asyncio.subprocess.PIPE
    )
    codes = ("backup_closed", "not_a_backup", "damaged", "presenters_only", "file_missing")
    assert json.loads((await node.communicate())[0]) == {
        "progress": [["sending", 0], ["sending", 8 * MIB], ["checking", size]],
        "classes": ["r1", "r2"],
        "badSeals": ["BackupError bad_seal"] * 2,
        "values": list(range(3000)),
        "batches": 2,
        "film": film.sha256,
        "reopened": ["image/png", PIXELS.decode(), 1, 1],
        "errors": [*(f"BackupError {code}" for code in codes), "AbortError 20"],
        "setAside": [],
    }
    assert list_copies(home) == []
