/** The page's promises and callbacks. */

import assert from "node:assert/strict";
import { test } from "node:test";

import type { NetToPage, PageToNet } from "../../src/protocol/workers";
import { ConnectError, RequestError } from "../../src/protocol/errors";
import type { Json } from "../../src/protocol/json";
import { createConnector, type Connection, type WorkerPort } from "../../src/client/connection";
import { Sealer } from "../../src/client/sealing";
import { NOTHING_KNOWN, toStatus } from "../../src/client/status";
import { liveValues } from "../../src/npm/svelte";
import { WELCOME } from "../support/bridge";

const STATUS = toStatus(NOTHING_KNOWN, "offline");

const SEALER = new Sealer({ deviceKey: "ab".repeat(16), presenterToken: "" }, RequestError);
const SEALER_ID = "6d411a2ff6f3856b3926f1a407560337";

function port(postMessage: (message: PageToNet) => void): WorkerPort {
  return {
    postMessage,
    sealer: () => Promise.resolve(SEALER),
    presenterPath: () => "/p#presenter=P",
  };
}

interface Joined {
  readonly connection: Connection;
  readonly said: PageToNet[];
  readonly hear: (message: NetToPage) => void;
}

async function joined(): Promise<Joined> {
  const said: PageToNet[] = [];
  const { connect, handleWorkerMessage: hear } = createConnector(
    port((message) => said.push(message)),
    STATUS,
  );
  const promise = connect();
  hear({ kind: "status", status: { ...STATUS, participants: 3 } });
  hear({ kind: "welcome", welcome: WELCOME, another: false });
  return { connection: await promise, said, hear };
}

function state(index: number, value: Json): NetToPage {
  return { kind: "stream", frame: { type: "state", epoch: 1, index, value } };
}

function change(after: number, index: number, patch: Record<string, Json>[]): NetToPage {
  return { kind: "stream", frame: { type: "change", epoch: 1, after, index, patch } };
}

test("joining waits for the welcome and keeps the status that came before", async () => {
  const { connection } = await joined();
  assert.equal(connection.clientId, WELCOME.client_id);
  assert.equal(connection.deviceId, WELCOME.device_id);
  assert.equal(connection.name, "test");
  assert.equal(connection.presenter, false);
  assert.equal(connection.status().participants, 3);
  assert.equal(connection.state, undefined);
});

test("a refusal rejects with its code", async () => {
  const { connect, handleWorkerMessage: hear } = createConnector(
    port(() => undefined),
    STATUS,
  );
  const promise = connect();
  hear({ kind: "refused", code: "bad_token", message: "Scan again." });
  await assert.rejects(
    promise,
    (error) => error instanceof ConnectError && error.code === "bad_token",
  );
});

test("a signal ends the wait", async () => {
  const { connection, said, hear } = await joined();
  const ending = new AbortController();
  const reply = connection.send("a", { signal: ending.signal });
  ending.abort();
  const [request, abort] = said;
  assert.ok(request?.kind === "request" && abort?.kind === "abort" && abort.id === request.id);
  const error = { code: "aborted", message: "" };
  hear({ kind: "result", id: abort.id, payload: null, error });
  await assert.rejects(reply, { code: "aborted" });
  hear({ kind: "result", id: abort.id, payload: "late", error: null });
  await assert.rejects(connection.send("b", { signal: ending.signal }), { code: "withdrawn" });
  assert.equal(said.length, 2);
});

test("status watchers are called only when the join address changes", async () => {
  const { connection, hear } = await joined();
  const shown: string[] = [];
  connection.onStatus(() => shown.push(connection.joinUrl));
  hear({ kind: "welcome", welcome: WELCOME, another: false });
  const join_url = "http://198.51.100.9:8765/#join=T";
  hear({ kind: "welcome", welcome: { ...WELCOME, join_url }, another: false });
  assert.deepEqual(shown, ["", join_url]);
});

test("nextJoinUrl cycles through the laptop's addresses", async () => {
  const { connection, hear } = await joined();
  assert.deepEqual(connection.joinUrls, [], "only presenters have them");
  assert.equal(connection.presenterUrl, "");
  const [wifi, cable] = ["http://192.0.2.7:8765", "http://198.51.100.9:8765"];
  hear({ kind: "welcome", welcome: { ...WELCOME, join_url: `${wifi}/a#join=T` }, another: false });
  hear({ kind: "status", status: { ...STATUS, addresses: [wifi, cable] } });
  assert.deepEqual(connection.joinUrls, [`${wifi}/a#join=T`, `${cable}/a#join=T`]);
  assert.equal(connection.presenterUrl, `${wifi}/p#presenter=P`);
  const shown: string[] = [];
  connection.onStatus(() => shown.push(connection.joinUrl));
  connection.nextJoinUrl();
  hear({ kind: "status", status: { ...STATUS, addresses: [wifi, cable], participants: 2 } });
  hear({ kind: "status", status: { ...STATUS, addresses: [wifi] } });
  hear({ kind: "status", status: { ...STATUS, addresses: [wifi, cable] } });
  connection.nextJoinUrl();
  const [first, second] = connection.joinUrls;
  assert.deepEqual(shown, [first, second, second, first, second, first]);
  connection.nextJoinUrl();
  hear({ kind: "welcome", welcome: { ...WELCOME, join_url: `${wifi}/a#join=N` }, another: false });
  assert.equal(shown.at(-1), `${cable}/a#join=N`, "a new code keeps the chosen address");
});

test("replies reach their own promise, in any order", async () => {
  const { connection, said, hear } = await joined();
  const replies = [connection.send({ n: 1 }), connection.send({ n: 2 })];
  assert.deepEqual(said, [
    { kind: "request", id: 1, payload: { n: 1 } },
    { kind: "request", id: 2, payload: { n: 2 } },
  ]);
  hear({ kind: "result", id: 2, payload: "two", error: null });
  hear({ kind: "result", id: 1, payload: "one", error: null });
  assert.deepEqual(await Promise.all(replies), ["one", "two"]);
});

test("an error rejects with its code and message", async () => {
  const { connection, hear } = await joined();
  const reply = connection.send(1);
  const error = { code: "poll_closed", message: "This poll is closed." };
  hear({ kind: "result", id: 1, payload: null, error });
  await assert.rejects(reply, (thrown) => {
    assert.ok(thrown instanceof RequestError);
    assert.equal(thrown.code, "poll_closed");
    assert.equal(thrown.message, "This poll is closed.");
    return true;
  });
});

test("an invalid payload is refused at once and never sent", async () => {
  const { connection, said } = await joined();
  await assert.rejects(connection.send("x".repeat(70_000)), { code: "too_large" });
  await assert.rejects(connection.send(1n), { code: "bad_reply" });
  assert.deepEqual(said, []);
});

test("state watchers get the current state, then each change, frozen", async () => {
  const { connection, hear } = await joined();
  const seen: Json[] = [];
  connection.onState((value) => seen.push(value));
  assert.equal(seen.length, 0);
  hear(state(1, { votes: {} }));
  hear(change(1, 2, [{ op: "add", path: "/votes/a", value: 1 }]));
  connection.onState((value) => seen.push(value));
  assert.deepEqual(seen, [{ votes: {} }, { votes: { a: 1 } }, { votes: { a: 1 } }]);
  assert.ok(Object.isFrozen(connection.state));
  hear(change(1, 2, [{ op: "add", path: "/votes/a", value: 1 }]));
  assert.equal(seen.length, 3, "a repeated change");
});

test("a change that does not apply asks for the whole state, which heals it", async () => {
  const { connection, said, hear } = await joined();
  hear(state(1, {}));
  hear(change(1, 2, [{ op: "remove", path: "/missing" }]));
  assert.deepEqual(said, [{ kind: "resync" }]);
  assert.deepEqual(connection.state, {});
  hear(state(2, { healed: true }));
  assert.deepEqual(connection.state, { healed: true });
});

test("another server's state replaces a newer one of the old server", async () => {
  const { connection, hear } = await joined();
  hear(state(50, { old: true }));
  hear({ kind: "welcome", welcome: { ...WELCOME, guid: "g2", client_id: "c2" }, another: true });
  hear(state(1, { fresh: true }));
  assert.deepEqual(connection.state, { fresh: true });
  assert.equal(connection.clientId, "c2");
});

test("messages and status reach all subscribers until they unsubscribe", async () => {
  const { connection, hear } = await joined();
  const heard: Json[] = [];
  const counts: number[] = [];
  const receive = (message: Json): void => void heard.push(message);
  const stop = connection.onReceive(receive);
  connection.onReceive(receive);
  connection.onStatus((status) => counts.push(status.participants));
  hear({ kind: "message", payload: "a" });
  stop();
  hear({ kind: "message", payload: "b" });
  hear({ kind: "status", status: { ...STATUS, participants: 4 } });
  assert.deepEqual(heard, ["a", "a", "b"]);
  assert.deepEqual(counts, [3, 4]);
});

test("a watcher that throws does not block the others", async (t) => {
  const { connection, hear } = await joined();
  const late: (() => void)[] = [];
  t.mock.method(globalThis, "setTimeout", (run: () => void) => late.push(run));
  const heard: Json[] = [];
  connection.onReceive(() => {
    throw new Error("the app's own");
  });
  connection.onReceive((message) => void heard.push(message));
  hear({ kind: "message", payload: "a" });
  assert.deepEqual(heard, ["a"]);
  assert.throws(() => late[0]?.(), /the app's own/, "and it is not swallowed");
});

test("closing tells the worker once; sending afterwards is refused", async () => {
  const { connection, said, hear } = await joined();
  const reply = connection.send(1);
  connection.close();
  connection.close();
  assert.deepEqual(said.slice(1), [{ kind: "close" }]);
  hear({ kind: "result", id: 1, payload: null, error: { code: "closed", message: "Closed." } });
  await assert.rejects(reply, { code: "closed" });
  await assert.rejects(connection.send(2), { code: "closed" });
});

test("connecting twice makes two connections, and closing one leaves the other as it is", async () => {
  const said: PageToNet[] = [];
  const { connect, handleWorkerMessage: hear } = createConnector(
    port((message) => said.push(message)),
    STATUS,
  );
  const both = [connect(), connect()] as const;
  hear({ kind: "welcome", welcome: WELCOME, another: false });
  const [first, second] = await Promise.all(both);
  const heard: [string, Json][] = [];
  first.onReceive((message) => heard.push(["first", message]));
  second.onReceive((message) => heard.push(["second", message]));
  const [lost, kept] = [first.send(1), second.send(2)];
  first.close();
  first.close();
  await assert.rejects(lost, { code: "closed" });
  await assert.rejects(first.send(3), { code: "closed" });
  hear({ kind: "message", payload: "a" });
  assert.deepEqual(heard, [["second", "a"]]);
  hear({ kind: "result", id: 2, payload: "ok", error: null });
  assert.equal(await kept, "ok");
  assert.ok(!said.some(({ kind }) => kind === "close"));
  second.close();
  assert.equal(said.at(-1)?.kind, "close", "the page leaves with the last one");
});

test("a page seals to the presenters' key, or to a device", async () => {
  const { connection, hear } = await joined();
  await assert.rejects(connection.open(await connection.seal("secret")), { code: "bad_seal" });
  const to = { deviceId: SEALER_ID, key: await connection.sealingKey() };
  assert.equal(await connection.open(await connection.seal("secret", to)), "secret");
  hear({ kind: "welcome", welcome: { ...WELCOME, sealing_key: to.key }, another: true });
  const secrets = ["one"];
  const sealing = connection.seal(secrets);
  secrets.push("two");
  assert.deepEqual(await connection.open(await sealing), ["one"], "as it was when it was given");
  await assert.rejects(connection.seal("x".repeat(70_000)), { code: "too_large" });
});

test("time() follows the server's clock, from before the welcome on", async (t) => {
  t.mock.method(Date, "now", () => 1_000_000);
  assert.equal((await joined()).connection.time(), 1000);
  const { connect, handleWorkerMessage: hear } = createConnector(
    port(() => undefined),
    STATUS,
  );
  hear({ kind: "clock", ahead: 2500 });
  hear({ kind: "welcome", welcome: WELCOME, another: false });
  const connection = await connect();
  assert.equal(connection.time(), 1002.5);
  hear({ kind: "clock", ahead: -60_000 });
  assert.equal(connection.time(), 940);
});

test("a live value is checked at once, and the worker's question is answered", async () => {
  const { connection, said, hear } = await joined();
  assert.throws(() => connection.live("pen", "é".repeat(2048)), { code: "too_large" });
  connection.live("pen", undefined, { group: "a" });
  const answer = { kind: "live", seen: 5, socket: 1 } as const;
  hear({ kind: "live", calls: [], answer });
  assert.deepEqual(said, [{ kind: "live", topic: "pen", group: "a", value: null }, answer]);
  const error = { code: "unknown_topic", message: "No." };
  assert.throws(() => hear({ kind: "live", calls: [], error }), error);
});

test("a store of live values has each device's newest, and ends its subscription", async () => {
  const { connection, said, hear } = await joined();
  const shown: unknown[] = [];
  const end = liveValues(connection, "pen").subscribe((values) => shown.push(values));
  hear({
    kind: "live",
    calls: [
      [1, 0, "ada", "a"],
      [1, 2, "ada", "b"],
      [2, 3, "bob", "a"],
    ],
  });
  await Promise.resolve();
  hear({ kind: "live", calls: [[1, null, "ada", "b"]] });
  await Promise.resolve();
  end();
  assert.deepEqual(shown, [{}, { ada: 2 }, { ada: 0 }]);
  assert.deepEqual(said.at(-1), { kind: "live", id: 1 });
});

test("the types that the app names are sealed, and later requests wait for their turn", async () => {
  const { connection, said, hear } = await joined();
  const welcome = { ...WELCOME, sealed: ["edit"], sealing_key: SEALER.key };
  hear({ kind: "welcome", welcome, another: false });
  const outcomes: Json[] = [];
  connection.onOutcome(({ request }) => outcomes.push(request));
  const [edit, vote] = [{ type: "edit", text: "secret" }, { type: "vote" }];
  for (const message of [edit, vote]) void connection.send(message);
  await new Promise((resolve) => setImmediate(resolve));
  const [first, second] = said.flatMap((one) => (one.kind === "request" ? [one.payload] : []));
  assert.deepEqual(Object.keys(first as object), ["type", "ftweb_sealed"]);
  assert.deepEqual(second, vote);
  const before = { reply: null, error: null };
  hear({ kind: "turned", turned: { request: first ?? null, reply: 1, error: null, before } });
  assert.deepEqual(outcomes, [edit]);
});
