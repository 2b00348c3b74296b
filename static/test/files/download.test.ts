/** Downloading from real HTTP servers that die, come back and lie. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { fetchFile } from "../../src/files/download";
import { CONTENT, cut, FILE, ID, rig, type Rig } from "../support/holder";
import { until } from "../support/until";

const get = ({ world, store, job, holders }: Rig): Promise<void> =>
  fetchFile(world, store, job, ID, FILE, holders);

test("a download uses both holders", async () => {
  const all = await rig();
  await get(all);
  assert.ok((await all.store.content()).equals(CONTENT));
  assert.ok(all.bridges.every(({ asked }) => asked.length > 0));
  assert.equal(all.told.at(-1)?.phase, "done");
  await all.end();
});

test("an interrupted chunk resumes from the next byte", async () => {
  const all = await rig();
  const [breaking, other] = all.bridges;
  breaking.breaksAfter = 1000;
  await get(all);
  assert.ok((await all.store.content()).equals(CONTENT));
  assert.ok(other.asked.includes("GET chunks0 bytes=1000-"), other.asked.join());
  await all.end();
});

test("a download survives all holders dying if one returns", async () => {
  const all = await rig();
  for (const bridge of all.bridges) bridge.breaksAfter = 20_000;
  const done = get(all);
  await until(() => all.bridges.every(({ asked }) => asked.length > 1));
  await all.end();
  await until(() => all.told.at(-1)?.phase === "waiting");
  const [first, second] = all.bridges;
  first.breaksAfter = Infinity;
  await first.start();
  await done;
  assert.ok((await all.store.content()).equals(CONTENT));
  await second.start();
  await all.end();
});

test("a pause keeps every byte and does not penalise the holder", async () => {
  const all = await rig();
  const [first, second] = all.bridges;
  await second.stop();
  all.holders.update([first.origin]);
  first.breaksAfter = 30_000;
  first.holds = true;
  const done = get(all);
  await until(() => all.told.some(({ bytes }) => bytes > 0));
  all.job.pause();
  await until(() => all.told.at(-1)?.phase === "paused");
  const { bytes } = all.told.at(-1) ?? assert.fail();
  const asked = first.asked.length;
  assert.equal(asked, 4);
  first.breaksAfter = Infinity;
  assert.equal(all.holders.wait(0), 0, "the holder is not let alone for it");
  all.job.resume();
  await done;
  assert.ok((await all.store.content()).equals(CONTENT));
  const again = first.asked.slice(asked);
  const starts = again.map((one) => Number(/bytes=(\d+)-/.exec(one)?.[1] ?? 0));
  assert.equal(
    starts.reduce((sum, start) => sum + start, 0),
    bytes,
    "every byte was kept",
  );
  await second.start();
  await all.end();
});

test("stored chunks are not requested", async () => {
  const all = await rig();
  for (const index of [0, 1, 2, 3, 4, 5, 6, 7, 8]) {
    all.store.chunks.set(FILE.chunks[index] ?? "", new Blob([new Uint8Array(cut(index))]));
  }
  await get(all);
  assert.deepEqual(
    all.bridges.flatMap(({ asked }) => asked),
    ["GET chunks9"],
  );
  await all.end();
});

test("a cancelled download rejects", async () => {
  const all = await rig();
  for (const bridge of all.bridges) bridge.breaksAfter = 0;
  const done = get(all);
  setTimeout(() => all.job.cancel(), 50);
  await assert.rejects(done, { code: "closed" });
  await all.end();
});

test("a browser without room says so", async () => {
  const all = await rig();
  all.store.fails = true;
  await assert.rejects(get(all), { code: "files_full" });
  await all.end();
});
