/** client.js with a fake worker: joining, leaving and cleaning up. */

import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";

import type { NetToPage, PageToNet } from "../../src/protocol/workers";
import type * as Client from "../../src/entry/client";
import { FIRST_STATUS } from "../../src/client/first-status";
import { NOTHING_KNOWN, toStatus } from "../../src/client/status";
import { WELCOME } from "../support/bridge";
import { page, type Page } from "../support/page";
import { until } from "../support/until";

const joined: NetToPage = { kind: "welcome", welcome: WELCOME, another: false };
const refused: NetToPage = { kind: "refused", code: "bad_token", message: "Scan the code again." };

const made: Page<PageToNet, NetToPage> = page();
const { window, document, sessionStorage, localStorage, workers } = made;

async function client(t: TestContext): Promise<typeof Client> {
  workers.length = 0;
  t.mock.method(performance, "mark", () => undefined);
  return import("../../src/entry/client");
}

function listeners(): number {
  return window.listeners + document.listeners;
}

test("the first status is that of a worker that knows nothing", () => {
  assert.deepEqual(FIRST_STATUS, toStatus(NOTHING_KNOWN, "offline"));
});

test("React's StrictMode: connect, close, connect", async (t) => {
  const { connect } = await client(t);
  const first = connect();
  const closed = first.then((connection) => connection.close());
  const second = connect();
  assert.equal(workers.length, 1);
  workers[0]?.say(joined);
  await closed;
  const connection = await second;
  const reply = connection.send("vote");
  workers[0]?.say({ kind: "result", id: 1, payload: "ok", error: null });
  assert.equal(await reply, "ok");
  connection.close();
});

test("closing leaves nothing behind, however often it is connected again", async (t) => {
  const { connect } = await client(t);
  const before = listeners();
  for (let round = 0; round < 10; round += 1) {
    const connecting = connect();
    const worker = workers[round];
    worker?.say(joined);
    const connection = await connecting;
    await until(() => worker?.kinds.includes("painted") === true, "the permission for a replica");
    assert.equal(sessionStorage.held.has("ftweb.replica"), false, "there is none yet");
    worker?.say({ kind: "replica", running: true });
    assert.equal(sessionStorage.held.has("ftweb.replica"), true);
    connection.close();
    assert.equal(sessionStorage.held.has("ftweb.replica"), false);
  }
  assert.equal(listeners(), before);
  assert.equal(localStorage.getItem("ftweb.crashes") ?? "", "");
  await until(() => workers.every(({ terminated }) => terminated), "the end of the workers");
});

test("closing before the first paint leaves no replica marker", async (t) => {
  const { connect } = await client(t);
  const connecting = connect();
  workers[0]?.say(joined);
  (await connecting).close();
  await until(() => workers[0]?.terminated === true, "the end of the worker");
  assert.ok(!workers[0]?.kinds.includes("painted"));
  assert.equal(sessionStorage.held.has("ftweb.replica"), false);
});

test("late messages from a closed connection do not affect the next one", async (t) => {
  const { connect } = await client(t);
  const connecting = connect();
  workers[0]?.say(joined);
  (await connecting).close();
  const next = connect();
  workers[1]?.say(joined);
  const status = toStatus(NOTHING_KNOWN, "connected");
  workers[1]?.say({ kind: "status", status });
  workers[0]?.say({ kind: "status", status: { ...status, state: "offline" } });
  const { ftweb } = globalThis as unknown as { ftweb: { status(): typeof status } };
  assert.equal(ftweb.status().state, "connected");
  (await next).close();
});

test("a refused page does not try again when it comes back from the cache", async (t) => {
  const { connect } = await client(t);
  const connecting = connect();
  const [worker] = workers;
  worker?.say(refused);
  await assert.rejects(connecting, { code: "bad_token" });
  const told = worker?.kinds.length;
  window.dispatchEvent(Object.assign(new Event("pagehide"), { persisted: true }));
  window.dispatchEvent(new Event("pageshow"));
  assert.equal(worker?.kinds.length, told, "the worker hears nothing of it");
  await until(() => worker?.terminated === true, "the end of the worker");
  const again = connect();
  workers[1]?.say(joined);
  (await again).close();
});

test("the previous page's votes survive a failed worker, but not a close", async (t) => {
  const { connect } = await client(t);
  const left = "[left]";
  sessionStorage.setItem("ftweb.unanswered", left);
  const lost = connect();
  workers[0]?.onerror?.();
  await assert.rejects(lost, { code: "connect_failed" });
  const connecting = connect();
  const start = workers[1]?.heard[0];
  assert.equal(start?.kind === "start" && start.unanswered, left);
  workers[1]?.say(joined);
  (await connecting).close();
  assert.equal(sessionStorage.getItem("ftweb.unanswered"), null);
});

test("without storage, the device key lasts as long as the page", async (t) => {
  const { connect } = await client(t);
  const keys: string[] = [];
  for (const round of [0, 1]) {
    localStorage.removeItem("ftweb.device");
    const connecting = connect();
    const start = workers[round]?.heard[0];
    if (start?.kind === "start") keys.push(start.secrets.deviceKey);
    workers[round]?.say(joined);
    (await connecting).close();
  }
  assert.equal(keys.length, 2);
  assert.equal(keys[0], keys[1]);
});

test("a script that failed to load is retried at a new URL", async (t) => {
  const { qrSvg } = await client(t);
  const addresses: string[] = [];
  for (let attempt = 0; attempt < 3; attempt += 1) {
    await assert.rejects(qrSvg("text"), ({ url }: { url: string }) => addresses.push(url) > 0);
  }
  assert.equal(new Set(addresses).size, 3, addresses.join(" "));
  assert.match(addresses[0] ?? "", /qr\.js$/);
});

test("a token in the name's place is not used, and the console says how to pass it", async (t) => {
  const { connect } = await client(t);
  const warn = t.mock.method(console, "warn", () => undefined);
  const options = { words: {}, token: "misplaced" };
  const connecting = connect(options);
  workers[0]?.say(joined);
  (await connecting).close();
  assert.doesNotMatch(JSON.stringify(workers[0]?.heard), /misplaced/);
  assert.match(String(warn.mock.calls[0]?.arguments[0]), /connect\(name, \{ token \}\)/);
});
