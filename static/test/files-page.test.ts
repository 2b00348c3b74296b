/** files.js with a fake worker. */

import assert from "node:assert/strict";
import { test } from "node:test";

import type { FilesToPage, PageToFiles } from "../src/files/messages";
import { FILE } from "./support/holder";
import { page } from "./support/page";

test("a files worker that fails to load is replaced and set up again", async (t) => {
  const { window, localStorage, workers } = page<PageToFiles, FilesToPage>();
  localStorage.setItem = () => assert.fail("There is no room.");
  t.mock.timers.enable({ apis: ["setTimeout", "setInterval"] });
  const files = await import("../src/entry/files");
  const listeners = window.listeners;
  files.keep([FILE]);
  const lost = files.download(FILE);
  workers[0]?.onerror?.();
  await assert.rejects(lost.done, { code: "connect_failed" });
  assert.ok(workers[0]?.terminated);

  const { done } = files.download(FILE);
  const second = workers[1];
  assert.deepEqual(second?.kinds, ["setup", "keep", "download"]);
  const blob = new Blob(["x"]);
  second?.say({ kind: "downloaded", job: 2, blob });
  assert.equal(await done, blob);

  second?.onerror?.();
  assert.equal(workers.length, 2);
  t.mock.timers.tick(3_000);
  assert.deepEqual(workers[2]?.kinds, ["setup", "keep"], "also when nobody calls");
  t.mock.timers.tick(3_000);
  assert.deepEqual(workers[2]?.kinds, ["setup", "keep"], "it stays the same browser");
  assert.equal(window.listeners, listeners);
});
