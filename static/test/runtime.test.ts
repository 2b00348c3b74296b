/** The whole net worker, over real sockets and with a real thread as the node worker. */

import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { Worker } from "node:worker_threads";

import type { NetToPage, PageToNet } from "../src/protocol/workers";
import type { FtwebStatus } from "../src/protocol/page-status";
import type { Json } from "../src/protocol/json";
import type { NodeWorker } from "../src/tab/node";
import { standbyIn } from "../src/tab/standby";
import { FakeBrowser } from "./support/browser";
import { Runtime, type RuntimeDependencies } from "../src/runtime";
import { Bridge, openSocket, pageOf, STATUS, WELCOME, type Peer } from "./support/bridge";
import { fastClock, ManualClock } from "./support/clock";
import { until } from "./support/until";

const [PAGE, NEXT] = ["0".repeat(32), "1".repeat(32)] as const;

/** Stands in for Python: starts with a new id, handles each forward, and hangs on request. */
const NODE = `
const { parentPort, threadId } = require("node:worker_threads");
const say = (message) => parentPort.postMessage(JSON.stringify(message));
parentPort.on("message", (text) => {
  const message = JSON.parse(text);
  if (message.kind === "ping") say({ kind: "pong" });
  if (message.kind === "start") say({ kind: "up", nodeId: "n" + threadId });
  if (message.kind !== "frame") return;
  const frame = JSON.parse(message.text);
  if (frame.type !== "forward") return;
  say({ kind: "begin", clientId: frame.source.client_id, session: frame.session, serial: frame.serial });
  while (frame.payload === "hang");
  if (frame.payload === "crash") throw new Error("crash");
  say({ kind: "end" });
  say({ kind: "frame", text: JSON.stringify({ type: "raft", epoch: 1, sender: "n", to: "b1", kind: "x", body: {} }) });
});
`;

function spawnThread(): NodeWorker {
  const thread = new Worker(NODE, { eval: true });
  const worker: NodeWorker = {
    onmessage: null,
    onerror: null,
    postMessage: (text) => thread.postMessage(text),
    terminate: () => void thread.terminate(),
  };
  thread.on("message", (data: unknown) => worker.onmessage?.({ data } as never));
  thread.on("error", (error: Error) => worker.onerror?.({ message: error.message } as never));
  return worker;
}

class Page {
  readonly told: NetToPage[] = [];
  status: FtwebStatus | undefined;

  of<K extends NetToPage["kind"]>(kind: K): Extract<NetToPage, { kind: K }>[] {
    return this.told.filter(
      (message): message is Extract<NetToPage, { kind: K }> => message.kind === kind,
    );
  }

  tell(message: NetToPage): void {
    this.told.push(message);
    if (message.kind === "status") this.status = message.status;
  }

  /** The results so far, in short. */
  get results(): string {
    return this.of("result")
      .map(({ id, payload, error }) => `${id}=${error?.code ?? JSON.stringify(payload)}`)
      .join(" ");
  }
}

interface Running {
  readonly bridge: Bridge;
  readonly page: Page;
  readonly runtime: Runtime;
}

/** A running net worker whose clock runs four times as fast. */
async function running(
  t: TestContext,
  deps: Partial<RuntimeDependencies> = {},
  start: Partial<Extract<PageToNet, { kind: "start" }>> = {},
): Promise<Running> {
  const bridge = await Bridge.start();
  const page = new Page();
  const runtime = new Runtime(
    {
      clock: fastClock(4),
      openSocket,
      spawnNode: spawnThread,
      toPage: (message) => page.tell(message),
      loadStandby: (loaded) => loaded(standbyIn(new FakeBrowser())),
      ...deps,
    },
    {
      kind: "start",
      socketUrl: bridge.url,
      page: PAGE,
      secrets: { deviceKey: "d", presenterToken: "" },
      token: "t",
      visible: true,
      runtime: bridge.url.replace("ws", "http").replace("socket", "runtime/own/"),
      bridges: "",
      unanswered: "",
      rtc: false,
      ...start,
    },
  );
  t.after(async () => {
    runtime.handlePageMessage({ kind: "close" });
    await bridge.stop();
  });
  return { bridge, page, runtime };
}

/** Welcomed, with a host and a client session. */
async function joined(
  t: TestContext,
  deps: Partial<RuntimeDependencies> = {},
  welcome: object = {},
): Promise<Running & { peer: Peer }> {
  const all = await running(t, deps);
  const peer = await all.bridge.accept();
  await peer.welcome(welcome);
  peer.say(STATUS);
  await peer.expect("open_session");
  peer.say({ type: "session", session: 7 });
  return { ...all, peer };
}

function request(id: number, payload: Json): Exclude<PageToNet, { kind: "start" }> {
  return { kind: "request", id, payload };
}

test("a request, its reply, and the status on the way", async (t) => {
  const { page, runtime, peer } = await joined(t);
  runtime.handlePageMessage(request(1, { choice: "B" }));
  const { proof, ...sent } = await peer.next();
  assert.equal(pageOf({ proof }), PAGE);
  assert.deepEqual(sent, {
    type: "request",
    session: 7,
    serial: 1,
    acknowledged: 0,
    payload: { choice: "B" },
  });
  assert.equal(page.status?.pending, 1);
  peer.say({ type: "reply", serial: 1, payload: { accepted: true } });
  await until(() => page.results === '1={"accepted":true}', "the reply");
  assert.equal(page.status?.pending, 0);
  assert.equal(page.status?.state, "connected");
  assert.equal(page.status?.clientId, "c1");
});

test("a presenter's page never sends its secrets to a bridge", async (t) => {
  const secrets = { deviceKey: "secret of the device", presenterToken: "secret of the presenter" };
  const { bridge, runtime } = await running(t, {}, { secrets, token: "" });
  const peer = await bridge.accept();
  const heard = [await peer.welcome()];
  peer.say(STATUS);
  heard.push(await peer.expect("open_session"));
  peer.say({ type: "session", session: 7 });
  runtime.handlePageMessage(request(1, "next question"));
  heard.push(await peer.expect("request"));
  assert.ok(!JSON.stringify(heard).includes("secret"), JSON.stringify(heard));
});

test("votes sent while the bridge restarts are delivered when it is back", async (t) => {
  const { bridge, page, runtime, peer } = await joined(t);
  runtime.handlePageMessage(request(1, "before"));
  await peer.expect("request");
  peer.socket.terminate();
  await until(() => page.status?.bridge === null, "the loss");
  runtime.handlePageMessage(request(2, "during"));
  const again = await bridge.accept();
  await again.welcome();
  again.say({ ...STATUS, host: null });
  await until(() => page.status?.hostId === null, "the status");
  assert.deepEqual(again.unread, [], "nothing goes to a bridge without a host");
  again.say({ ...STATUS, term: 2, host: "n2" });
  const serials = [await again.expect("request"), await again.expect("request")];
  assert.deepEqual(
    serials.map((frame) => [frame["session"], frame["serial"], frame["payload"]]),
    [
      [7, 1, "before"],
      [7, 2, "during"],
    ],
  );
  again.say({ type: "reply", serial: 1, payload: "A" }, { type: "reply", serial: 2, payload: "B" });
  await until(() => page.results === '1="A" 2="B"', "both replies");
});

test("another server at the same address: nothing of the old one is carried over", async (t) => {
  const { bridge, page, runtime, peer } = await joined(t);
  peer.say({ type: "state", epoch: 3, index: 40, value: { old: true } });
  peer.say({ type: "message", index: 39, position: 0, payload: "old" });
  runtime.handlePageMessage(request(1, "sent"));
  await peer.expect("request");
  await until(() => page.of("message").length === 1, "the message");
  peer.socket.close();
  const other = await bridge.accept();
  await other.welcome({ guid: "g2" });
  await other.expect("resync");
  await until(() => page.results === "1=session_expired", "the failure");
  other.say(STATUS, { type: "state", epoch: 1, index: 2, value: { fresh: true } });
  other.say({ type: "message", index: 2, position: 0, payload: "fresh" });
  await other.expect("open_session");
  await until(() => page.of("message").length === 2, "the other server's message");
  assert.equal(page.of("stream").at(-1)?.frame.index, 2);
  assert.equal(page.of("welcome").at(-1)?.another, true);
});

test("with trusted hosting, a node boots only after its device is admitted", async (t) => {
  let spawned = 0;
  const spawnNode = (): NodeWorker => {
    spawned += 1;
    return spawnThread();
  };
  const { page, runtime, peer } = await joined(t, { spawnNode });
  const helper = { device_id: WELCOME.device_id, number: 1 };
  peer.say({ ...STATUS, helpers: [helper] });
  await until(() => page.status?.helpers?.[0]?.trusted === false, "the status");
  runtime.handlePageMessage({ kind: "painted" });
  assert.equal(spawned, 0);
  assert.equal(page.of("replica").length, 0);
  peer.say({ ...STATUS, helpers: [{ ...helper, trusted: true }] });
  await peer.expect("node_up");
  peer.say({ ...STATUS, helpers: [] });
  await until(() => page.status?.helpers?.length === 0, "the removal");
  assert.equal(page.status?.ready, true, "it goes when others have its place");
  peer.say({ type: "error", code: "not_trusted", message: "", fatal: false });
  await until(() => page.status?.ready === false, "its end");
  assert.equal(spawned, 1);
  assert.deepEqual(
    page.of("replica").map((message) => message.running),
    [true, false],
  );
});

test("a page seals to the same presenters, whatever bridges say later", async (t) => {
  const { bridge, page, peer } = await joined(t);
  const elsewhere = await Bridge.start();
  t.after(() => elsewhere.stop());
  const heard = async (times: number): Promise<string | undefined> => {
    await until(() => page.of("welcome").length === times, `welcome ${times}`);
    return page.of("welcome").at(-1)?.welcome.sealing_key;
  };
  assert.equal(await heard(1), WELCOME.sealing_key);
  const [false1, false2, fresh] = ["6e".repeat(32), "7e".repeat(32), "8e".repeat(32)];

  peer.socket.close();
  const again = await bridge.accept();
  await again.welcome({ sealing_key: false1 });
  assert.equal(await heard(2), WELCOME.sealing_key, "the same server has no other key");

  const bridges = [bridge, elsewhere].map(({ url }, index) => {
    return { node_id: `b${index + 1}`, urls: [new URL(url.replace("ws", "http")).origin] };
  });
  again.say({ ...STATUS, bridges });
  await until(() => page.of("bridges").length > 0, "the other address");
  await bridge.stop();
  const other = await elsewhere.accept();
  await other.welcome({ sealing_key: false2, guid: "g2" });
  assert.equal(await heard(3), WELCOME.sealing_key, "another server elsewhere is not believed");

  const restarted = await Bridge.start(bridge.port);
  t.after(() => restarted.stop());
  await elsewhere.stop();
  await (await restarted.accept()).welcome({ sealing_key: fresh, guid: "g3" });
  assert.equal(await heard(4), fresh, "at home there may be another server");
});

test("a node boots after the paint, is announced, and answers the bridge", async (t) => {
  const { page, runtime, peer } = await joined(t);
  assert.equal(page.status?.ready, false);
  runtime.handlePageMessage({ kind: "painted" });
  const up = await peer.expect("node_up");
  assert.equal(page.status?.nodeId, up["node_id"]);
  assert.equal(page.status?.ready, true);
  const source = { client_id: "c9", device_id: "d9" };
  peer.say({ type: "forward", epoch: 1, term: 1, source, session: 8, serial: 1, payload: "run" });
  await peer.expect("raft");
  runtime.handlePageMessage({ kind: "visible", visible: false });
  assert.deepEqual(await peer.next(), {
    type: "node_update",
    node_id: up["node_id"] ?? "",
    visible: false,
  });
});

test("no node boots before the invitation", async (t) => {
  const { page, runtime, peer } = await joined(t);
  peer.invites = false;
  runtime.handlePageMessage({ kind: "painted" });
  await until(() => peer.volunteers.length === 1, "the volunteer");
  assert.deepEqual([page.status?.standby, page.of("replica")], ["waiting", []]);
  peer.say({ type: "invite" });
  await peer.expect("node_up");
  const seen = new Set(page.of("status").map(({ status }) => status.standby));
  assert.deepEqual([...seen], ["waiting", "loading", "ready"]);
});

test("a barred device neither volunteers nor follows an invitation", async (t) => {
  const { page, runtime, peer } = await joined(t);
  runtime.handlePageMessage({ kind: "painted", barred: true });
  peer.say({ type: "invite" }, { type: "ping", n: 1 });
  await peer.expect("pong");
  assert.deepEqual([peer.volunteers, page.of("replica")], [[], []]);
  assert.deepEqual([page.status?.standby, page.status?.error?.code], ["unable", "node_failed"]);
});

test("a handler that hangs takes its worker with it, and a new node comes", async (t) => {
  const { page, runtime, peer } = await joined(t);
  runtime.handlePageMessage({ kind: "painted" });
  const up = await peer.expect("node_up");
  const source = { client_id: "c9", device_id: "d9" };
  const forward = { type: "forward", epoch: 1, term: 1, source, session: 8, serial: 2 };
  peer.say({ ...forward, payload: "hang" });
  assert.deepEqual(await peer.next(), {
    type: "node_down",
    node_id: up["node_id"] ?? "",
    reason: "stuck",
    request: { client_id: "c9", session: 8, serial: 2 },
  });
  const next = await peer.expect("node_up");
  assert.notEqual(next["node_id"], up["node_id"]);
  peer.say({ ...forward, payload: "crash" });
  const down = await peer.expect("node_down");
  assert.equal(down["reason"], "crashed");
  assert.equal(page.status?.error?.code, "node_failed");
  await peer.expect("node_up");
  assert.equal(page.status?.error, null);
});

test("a node that rests is woken by a request that meets with silence", async (t) => {
  const kinds: unknown[] = [];
  const say = (message: object): void =>
    worker.onmessage?.({ data: JSON.stringify(message) } as never);
  const worker: NodeWorker = {
    onmessage: null,
    onerror: null,
    postMessage: (text) => kinds.push((JSON.parse(text) as { kind: unknown }).kind),
    terminate: () => undefined,
  };
  const { runtime, peer } = await joined(t, { spawnNode: () => worker });
  runtime.handlePageMessage({ kind: "painted" });
  await until(() => kinds.includes("start"), "the worker");
  say({ kind: "up", nodeId: "n" });
  const follows = { role: "follower", epoch: 1, term: 1, hosting: false, quorum: true };
  say({ kind: "status", ...follows, resting: true });
  peer.mute = true;
  const { pings } = peer;
  await until(() => peer.pings > pings, "a ping that gets no answer");
  assert.ok(!kinds.includes("wake"));
  runtime.handlePageMessage(request(1, "vote"));
  await until(() => kinds.includes("wake"), "the call");
});

test("the loss of the bridge is told only to a node that has an epoch", async (t) => {
  for (const epoch of [0, 1]) {
    const kinds: unknown[] = [];
    const say = (message: object): void =>
      worker.onmessage?.({ data: JSON.stringify(message) } as never);
    const worker: NodeWorker = {
      onmessage: null,
      onerror: null,
      postMessage: (text) => kinds.push((JSON.parse(text) as { kind: unknown }).kind),
      terminate: () => undefined,
    };
    const { bridge, page, runtime } = await joined(t, { spawnNode: () => worker });
    runtime.handlePageMessage({ kind: "painted" });
    await until(() => kinds.includes("start"), "the worker");
    say({ kind: "up", nodeId: "n" });
    say({ kind: "status", role: "observer", epoch, term: 0, hosting: false, quorum: false });
    await bridge.stop();
    await until(() => page.status?.bridge === null, "the loss");
    const told = kinds.filter((kind) => kind === "linked" || kind === "frame");
    assert.deepEqual(told, epoch === 0 ? [] : ["linked", "frame"]);
  }
});

test("a node that ended while the bridge was down is reported later", async (t) => {
  const { bridge, page, runtime, peer } = await joined(t);
  runtime.handlePageMessage({ kind: "painted" });
  const up = await peer.expect("node_up");
  await until(() => page.status?.ready === true, "the node");
  const source = { client_id: "c9", device_id: "d9" };
  peer.say({ type: "forward", epoch: 1, term: 1, source, session: 8, serial: 2, payload: "hang" });
  peer.say({ type: "ping", n: 1 });
  await peer.expect("pong");
  await bridge.stop();
  await until(() => page.status?.nodeId === null, "the end of the worker");
  const restarted = await Bridge.start(bridge.port);
  t.after(() => restarted.stop());
  const again = await restarted.accept();
  await again.welcome();
  const down = await again.expect("node_down");
  assert.deepEqual([down["node_id"], down["reason"]], [up["node_id"], "stuck"]);
});

test("a taken node id starts a new node and leaves no error in the status", async (t) => {
  const warned = t.mock.method(console, "warn", () => undefined);
  const { page, runtime, peer } = await joined(t);
  runtime.handlePageMessage({ kind: "painted" });
  const up = await peer.expect("node_up");
  peer.say({ type: "error", code: "node_id_in_use", message: "Taken.", fatal: false });
  const down = await peer.expect("node_down");
  assert.equal(down["node_id"], up["node_id"]);
  const next = await peer.expect("node_up");
  assert.notEqual(next["node_id"], up["node_id"]);
  assert.equal(page.status?.error, null);
  assert.equal(warned.mock.callCount(), 1);
});

test("the presenter's join address follows the laptop's new address", async (t) => {
  const join_url = "http://192.0.2.7:8765/#join=T";
  const { page, peer } = await joined(t, {}, { presenter: true, join_url });
  const own = { node_id: WELCOME.bridge, clients: 1 };
  const other = { node_id: "b2", urls: ["http://192.0.2.99:8765"], clients: 0 };
  const urls = ["http://198.51.100.9:8765", "http://192.0.2.7:8765"];
  peer.say({ ...STATUS, bridges: [{ ...own, urls }] });
  peer.say({ ...STATUS, bridges: [{ ...own, urls: urls.slice(0, 1) }, other] });
  await until(() => page.of("welcome").length === 2, "the new address");
  const [before, after] = page.of("welcome");
  assert.equal(before?.welcome.join_url, join_url, "one that still holds is kept");
  assert.equal(after?.welcome.join_url, "http://198.51.100.9:8765/#join=T");
  assert.equal(after?.another, false);
});

test("a page follows the notices", async (t) => {
  const { page, peer } = await joined(t);
  const notices = [{ id: "n", kind: "data", text: "Aside.", command: "ftweb open x", choices: [] }];
  const shown = (): number | undefined => page.of("status").at(-1)?.status.notices.length;
  peer.say({ ...WELCOME, notices });
  await until(() => shown() === 1, "the notice");
  peer.say(WELCOME);
  await until(() => shown() === 0, "its end");
});

test("a page follows the door, and comes back with its ticket", async (t) => {
  const { bridge, page, peer } = await joined(t, {}, { ticket: "0.ticket" });
  const door = { locked: true, latest: 1, began: 0, called: 0, removed: [], devices: [] };
  peer.say({ ...WELCOME, door, join_code: "NEW", sealing_key: "another" });
  await until(() => page.of("welcome").length === 2, "the second welcome");
  const { join_code, sealing_key } = page.of("welcome")[1]?.welcome ?? {};
  assert.deepEqual(
    [page.status?.locked, join_code, sealing_key],
    [true, "NEW", WELCOME.sealing_key],
  );
  peer.socket.close();
  const again = await bridge.accept();
  assert.equal((await again.expect("hello"))["ticket"], "0.ticket");
  again.say({ type: "error", code: "class_ended", message: "This class has ended." });
  await until(() => page.of("refused").length === 1, "the refusal");
});

test("leaving: the node goes down, goodbye, closed; coming back joins with the same client", async (t) => {
  const { bridge, page, runtime, peer } = await joined(t);
  runtime.handlePageMessage({ kind: "painted" });
  const up = await peer.expect("node_up");
  runtime.handlePageMessage(request(1, "kept"));
  await peer.expect("request");
  runtime.handlePageMessage({ kind: "leave" });
  const down = await peer.expect("node_down");
  assert.deepEqual([down["node_id"], down["reason"]], [up["node_id"], "leaving"]);
  await peer.expect("bye");
  assert.equal(await peer.closed, 1000);
  assert.equal(page.status?.nodeId, null);
  runtime.handlePageMessage({ kind: "return", visible: true, unanswered: "" });
  const again = await bridge.accept();
  const hello = await again.welcome();
  assert.equal(pageOf(hello), PAGE);
  again.say(STATUS);
  // In either order; on a slow machine the request is also repeated meanwhile.
  const types = new Set<string>();
  while (types.size < 2) types.add((await again.next()).type);
  assert.deepEqual([...types].sort(), ["node_up", "request"]);
  again.say({ type: "reply", serial: 1, payload: "ok" });
  await until(() => page.results === '1="ok"', "the reply");
});

/** Limits under which only a probe causes a ping. */
const QUIET = { limits: { ...WELCOME.limits, ping_seconds: 1_000_000 } };

test("a page that is shown again, or on another network, probes its link", async (t) => {
  const { runtime, peer } = await joined(t, {}, QUIET);
  await until(() => peer.pings === 1, "the first ping");
  runtime.handlePageMessage({ kind: "visible", visible: false });
  runtime.handlePageMessage({ kind: "visible", visible: true });
  await until(() => peer.pings === 2, "a ping for being shown");
  runtime.handlePageMessage({ kind: "probe" });
  await until(() => peer.pings === 3, "a ping for the network");
});

test("an idle hidden page has only its ping timer", async (t) => {
  const clock = new ManualClock();
  const { runtime, peer } = await joined(t, { clock }, QUIET);
  peer.invites = false;
  runtime.handlePageMessage({ kind: "painted" });
  runtime.handlePageMessage({ kind: "visible", visible: false });
  peer.say({ type: "ping", n: 1 });
  await peer.expect("pong");
  clock.pass(60_000);
  assert.equal(clock.wait, QUIET.limits.ping_seconds * 1000 - 60_000);
});

test("a clock jump, as after a sleep, probes the link", async (t) => {
  const clock = fastClock(4);
  let slept = 0;
  const wall = (): number => clock.wall() + slept;
  const { peer } = await joined(t, { clock: { ...clock, wall } }, QUIET);
  await until(() => peer.pings === 1, "the first ping");
  slept = 3_600_000;
  await until(() => peer.pings === 2, "a ping");
  slept = 0;
  await until(() => peer.pings === 3, "a ping for a clock that was set back");
});

test("a request that got lost on the way is repeated", async (t) => {
  const { runtime, peer } = await joined(t);
  runtime.handlePageMessage(request(1, "lost"));
  const first = await peer.expect("request");
  assert.deepEqual(await peer.expect("request"), first);
});

test("consensus frames are dropped while the socket is choked, requests are not", async (t) => {
  let choked = false;
  const { page, runtime, peer } = await joined(t, {
    openSocket(url) {
      const socket = openSocket(url);
      Object.defineProperty(socket, "bufferedAmount", { get: () => (choked ? 1e9 : 0) });
      return socket;
    },
  });
  runtime.handlePageMessage({ kind: "painted" });
  await peer.expect("node_up");
  choked = true;
  const source = { client_id: "c9", device_id: "d9" };
  const forward = { type: "forward", epoch: 1, term: 1, source, session: 8, payload: "run" };
  peer.say({ ...forward, serial: 1 });
  // The node works in order, so once this one hangs, the first one's frame has been dropped.
  peer.say({ ...forward, serial: 2, payload: "hang" });
  const down = await peer.expect("node_down");
  assert.equal(down["reason"], "stuck");
  runtime.handlePageMessage(request(1, "vote"));
  let frame = await peer.next();
  if (frame.type === "node_up") frame = await peer.next();
  assert.equal(frame.type, "request");
  assert.equal(page.status?.pending, 1);
});

test("a token refused after a reconnect ends the connection and its pending requests", async (t) => {
  const { bridge, page, runtime, peer } = await joined(t);
  runtime.handlePageMessage(request(1, "waiting"));
  await peer.expect("request");
  peer.socket.close();
  const again = await bridge.accept();
  await again.expect("hello");
  again.say({ type: "error", code: "bad_token", message: "Scan the QR code again." });
  await until(() => page.of("refused").length === 1, "the refusal");
  assert.equal(page.status?.state, "offline");
  assert.equal(page.status?.text, "Scan the QR code again.");
  runtime.handlePageMessage(request(2, "late"));
  assert.equal(page.results, "1=bad_token 2=closed");
});

/** The sockets of a page, and of the one before it. */
async function bothOf(bridge: Bridge): Promise<{ readonly old: Peer; readonly own: Peer }> {
  const [one, other] = [await bridge.accept(), await bridge.accept()];
  const pages = [pageOf(await one.welcome()), pageOf(await other.welcome())];
  assert.deepEqual(new Set(pages), new Set([PAGE, NEXT]));
  return pages[0] === PAGE ? { old: one, own: other } : { old: other, own: one };
}

test("a vote that a discarded page left unanswered is repeated by the next one, before its own", async (t) => {
  const first = await joined(t);
  first.runtime.handlePageMessage(request(1, "first"));
  await first.peer.expect("request");
  first.peer.socket.terminate();
  first.runtime.handlePageMessage(request(2, "offline"));
  await until(() => (first.page.of("unanswered").at(-1)?.unanswered ?? "").includes("offline"));
  const unanswered = first.page.of("unanswered").at(-1)?.unanswered ?? "";

  const { bridge, page, runtime } = await running(t, {}, { page: NEXT, unanswered });
  const { old, own } = await bothOf(bridge);
  own.say(STATUS);
  await until(() => page.status?.hostId === "n1", "the status");
  runtime.handlePageMessage(request(1, "newer"));
  old.say(STATUS);
  const repeated = [await old.expect("request"), await old.expect("request")];
  assert.deepEqual(
    repeated.map((frame) => [frame["session"], frame["serial"], frame["payload"]]),
    [
      [7, 1, "first"],
      [7, 2, "offline"],
    ],
  );
  assert.deepEqual(own.unread, [], "the newer one waits");
  old.say({ type: "reply", serial: 1, payload: "A" }, { type: "reply", serial: 2, payload: "B" });
  await own.expect("open_session");
  own.say({ type: "session", session: 9 });
  assert.equal((await own.expect("request"))["payload"], "newer");
  own.say({ type: "reply", serial: 1, payload: "C" });
  await until(() => page.results === '1="C"', "its reply");
  await old.expect("bye");
  await until(() => page.of("unanswered").at(-1)?.unanswered === "", "nothing is left");
});

test("a withdrawn request is not left to the next page", async (t) => {
  const { page, runtime, peer } = await joined(t);
  const left = (): string => page.of("unanswered").at(-1)?.unanswered ?? "";
  peer.socket.terminate();
  await until(() => page.status?.bridge === null, "the loss");
  runtime.handlePageMessage(request(1, "hasty"));
  await until(() => left().includes("hasty"), "it is noted");
  runtime.handlePageMessage({ kind: "abort", id: 1 });
  assert.deepEqual([page.results, left()], ["1=withdrawn", ""]);
});

test("a previous page that is still alive keeps its requests", async (t) => {
  const left = [{ page: PAGE, guid: WELCOME.guid, session: 7, requests: [[1, "vote"]] }];
  const start = { page: NEXT, unanswered: JSON.stringify(left) };
  const { bridge, runtime } = await running(t, {}, start);
  const { old, own } = await bothOf(bridge);
  runtime.handlePageMessage(request(1, "newer"));
  own.say(STATUS);
  old.socket.close(4000);
  await own.expect("open_session");
  assert.equal(bridge.accepted, 2, "it does not fight for its place");
});

test("the server's clock reaches the page before the welcome, and a node that starts later", async (t) => {
  const heard: string[] = [];
  const spawnNode = (): NodeWorker => {
    const worker = spawnThread();
    const post = worker.postMessage.bind(worker);
    worker.postMessage = (text) => {
      heard.push(text);
      post(text);
    };
    return worker;
  };
  const clock = { ...fastClock(4), wall: () => 1_000_000 };
  const { page, runtime, peer } = await joined(t, { clock, spawnNode }, { time: 1_060_000 });
  const first = page.told.find(({ kind }) => kind === "clock" || kind === "welcome");
  assert.deepEqual(first, { kind: "clock", ahead: 60_000 });
  runtime.handlePageMessage({ kind: "painted" });
  await peer.expect("node_up");
  peer.say({ type: "enter", epoch: 1 });
  await until(() => heard.includes('{"kind":"clock","ahead":60000}'), "the node's clock");
});
