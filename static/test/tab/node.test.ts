/** The node worker's lifecycle, and what the bridge is told about it. */

import assert from "node:assert/strict";
import { test } from "node:test";

import type { NodeToNet } from "../../src/protocol/workers";
import type { Failure, Sent } from "../../src/protocol/frames";
import { FinalPositions } from "../../src/tab/final-positions";
import { NodeSupervisor, type NodeWorker } from "../../src/tab/node";
import { PING } from "../../src/tab/watchdog";
import {
  CRASHES,
  CRASHES_MS,
  REPEAT_HAND_IN_MS,
  HAND_IN_MS,
  LIVENESS_LIMIT_MS,
  LIVENESS_MS,
  REBOOT_BASE_MS,
  REBOOT_CAP_MS,
} from "../../src/timing";
import { WELCOME } from "../support/bridge";
import { ManualClock } from "../support/clock";

const HOME = "http://192.0.2.7:8765";

class FakeWorker implements NodeWorker {
  onmessage: ((event: { data: unknown }) => void) | null = null;
  onerror: ((event: { message: string }) => void) | null = null;
  readonly heard: Record<string, unknown>[] = [];
  terminated = false;
  hangs = false;
  constructor(readonly url: string) {}
  postMessage(text: string): void {
    if (text === PING) {
      if (!this.hangs) this.say({ kind: "pong" });
      return;
    }
    this.heard.push(JSON.parse(text) as Record<string, unknown>);
  }
  terminate(): void {
    this.terminated = true;
  }
  say(message: NodeToNet): void {
    this.onmessage?.({ data: JSON.stringify(message) });
  }
}

interface Supervised {
  readonly clock: ManualClock;
  readonly supervisor: NodeSupervisor;
  readonly workers: FakeWorker[];
  readonly sent: (Sent | string)[];
  readonly failures: Failure[];
  readonly boots: number[];
  readonly gaveUps: () => number;
  readonly nodeId: () => string | undefined;
  readonly last: () => FakeWorker;
}

const access = (origin: string, nonce: string): { proof: string; token: string } => ({
  proof: `for ${nonce} of ${origin}`,
  token: "t",
});

function supervised(): Supervised {
  const clock = new ManualClock();
  const workers: FakeWorker[] = [];
  const sent: (Sent | string)[] = [];
  const failures: Failure[] = [];
  const boots: number[] = [];
  let gaveUps = 0;
  let nodeId: string | undefined;
  const supervisor = new NodeSupervisor(
    (url) => {
      const worker = new FakeWorker(url);
      workers.push(worker);
      return worker;
    },
    HOME,
    clock,
    {
      send: (frame) => sent.push(frame),
      sendText: (text) => sent.push(text),
      changed: (news) => {
        nodeId = news.nodeId;
      },
      booted: (milliseconds) => boots.push(milliseconds),
      failed: (failure) => failures.push(failure),
      gaveUp: () => {
        gaveUps += 1;
      },
      toGuests: () => undefined,
      endGuest: () => undefined,
      store: () => undefined,
      keep: () => undefined,
    },
    access,
  );
  const last = (): FakeWorker => {
    const worker = workers.at(-1);
    assert.ok(worker);
    return worker;
  };
  return {
    clock,
    supervisor,
    workers,
    sent,
    failures,
    boots,
    last,
    nodeId: () => nodeId,
    gaveUps: () => gaveUps,
  };
}

/** With a node that is up, and its announcement read. */
function up(): Supervised {
  const all = supervised();
  all.supervisor.connect(WELCOME);
  all.supervisor.allow();
  all.last().say({ kind: "up", nodeId: "n1" });
  all.sent.length = 0;
  return all;
}

const BEGIN = { kind: "begin", clientId: "c9", session: 7, serial: 3 } as const;
const STUCK = { client_id: "c9", session: 7, serial: 3 };

test("it boots after the welcome and the paint, whichever comes last", () => {
  const one = supervised();
  one.supervisor.connect(WELCOME);
  assert.equal(one.workers.length, 0);
  one.supervisor.allow();
  assert.equal(one.workers.length, 1);
  const other = supervised();
  other.supervisor.allow();
  assert.equal(other.workers.length, 0);
  other.supervisor.connect(WELCOME);
  assert.equal(other.workers.length, 1);
});

test("the worker gets absolute URLs", () => {
  const { last, supervisor } = supervised();
  supervisor.connect(WELCOME);
  supervisor.allow();
  assert.equal(last().url, "http://192.0.2.7:8765/ftweb/runtime/1/node-worker.js");
  assert.deepEqual(last().heard, [
    {
      kind: "start",
      runtime: "http://192.0.2.7:8765/ftweb/runtime/1/",
      bundleUrl: `http://192.0.2.7:8765/ftweb/bundle/${WELCOME.bundle}.zip`,
      bundle: WELCOME.bundle,
      bundleProof: access("http://192.0.2.7:8765", "bundle").proof,
      visible: true,
      welcome: WELCOME,
      httpUrl: "ws://192.0.2.7:8765/ftweb/http",
    },
  ]);
  last().say({ kind: "up", nodeId: "n1" });
  supervisor.disconnect();
  supervisor.connect(WELCOME, "http://192.0.2.8:9000");
  last().say({ kind: "challenged", nonce: "n" });
  assert.deepEqual(last().heard.slice(-2), [
    { kind: "bridge", httpUrl: "ws://192.0.2.8:9000/ftweb/http" },
    { kind: "access", ...access("http://192.0.2.8:9000", "n") },
  ]);
});

test("it is announced when it is up, and again on every new socket", () => {
  const { supervisor, sent, last, nodeId } = supervised();
  supervisor.connect(WELCOME);
  supervisor.allow();
  assert.deepEqual(sent, []);
  last().say({ kind: "up", nodeId: "n1" });
  const announced = { type: "node_up", node_id: "n1", visible: true };
  assert.deepEqual(sent, [announced]);
  assert.equal(nodeId(), "n1");
  supervisor.disconnect();
  supervisor.setVisible(false);
  supervisor.connect(WELCOME);
  assert.deepEqual(sent, [announced, { ...announced, visible: false }]);
});

test("a node that comes up without a socket is announced on the next one, once", () => {
  const { supervisor, sent, last } = supervised();
  supervisor.connect(WELCOME);
  supervisor.allow();
  supervisor.disconnect();
  last().say({ kind: "up", nodeId: "n1" });
  assert.deepEqual(sent, []);
  supervisor.connect(WELCOME);
  assert.deepEqual(sent, [{ type: "node_up", node_id: "n1", visible: true }]);
});

test("the boot time is measured", () => {
  const { clock, supervisor, boots, last } = supervised();
  supervisor.connect(WELCOME);
  supervisor.allow();
  clock.pass(1234);
  last().say({ kind: "up", nodeId: "n1" });
  assert.deepEqual(boots, [1234]);
});

test("frames pass both ways, once it is up", () => {
  const { supervisor, sent, last } = supervised();
  supervisor.connect(WELCOME);
  supervisor.allow();
  supervisor.deliverFrame("early");
  last().say({ kind: "up", nodeId: "n1" });
  supervisor.deliverFrame('{"type":"lost","node_id":"n2"}');
  assert.deepEqual(last().heard.slice(1), [
    { kind: "frame", text: '{"type":"lost","node_id":"n2"}' },
  ]);
  last().say({ kind: "frame", text: '{"type":"raft"}' });
  assert.equal(sent.at(-1), '{"type":"raft"}');
});

test("hiding and showing is reported to the bridge once", () => {
  const { supervisor, sent } = up();
  supervisor.setVisible(false);
  supervisor.setVisible(false);
  supervisor.setVisible(true);
  assert.deepEqual(sent, [
    { type: "node_update", node_id: "n1", visible: false },
    { type: "node_update", node_id: "n1", visible: true },
  ]);
});

test("a handler that hangs ends the worker, and its request is reported", () => {
  const { clock, sent, workers, last, nodeId } = up();
  last().say(BEGIN);
  clock.pass(1000);
  assert.deepEqual(sent, [{ type: "node_down", node_id: "n1", reason: "stuck", request: STUCK }]);
  assert.ok(workers[0]?.terminated);
  assert.equal(nodeId(), undefined);
  clock.pass(REBOOT_BASE_MS);
  assert.equal(workers.length, 2);
  last().say({ kind: "up", nodeId: "n2" });
  assert.deepEqual(sent.at(-1), { type: "node_up", node_id: "n2", visible: true });
});

test("a repeated permission to host does not skip the restart delay", () => {
  const { clock, supervisor, workers, last } = up();
  last().say(BEGIN);
  clock.pass(1000);
  supervisor.allow();
  assert.equal(workers.length, 1);
  clock.pass(REBOOT_BASE_MS);
  assert.equal(workers.length, 2);
});

test("a worker that hangs outside of any handler is found, too", () => {
  const { clock, sent, workers, last } = up();
  last().hangs = true;
  clock.pass(LIVENESS_MS + LIVENESS_LIMIT_MS);
  assert.deepEqual(sent, [{ type: "node_down", node_id: "n1", reason: "stuck" }]);
  assert.ok(workers[0]?.terminated);
  clock.pass(REBOOT_BASE_MS);
  assert.equal(workers.length, 2);
});

test("the last handler of a group has its full time, and nobody is blamed if it hangs", () => {
  const { clock, sent, last } = up();
  last().say({ kind: "group", milliseconds: 50 });
  clock.pass(1049);
  assert.deepEqual(sent, []);
  clock.pass(1);
  assert.deepEqual(sent, [{ type: "node_down", node_id: "n1", reason: "stuck" }]);
});

test("one post may have several messages, and none counts after the worker has failed", () => {
  const { supervisor, last } = up();
  const status = { kind: "status", role: "leader", epoch: 7, term: 1, hosting: true };
  const post = (...lines: object[]): void =>
    last().onmessage?.({ data: lines.map((line) => JSON.stringify(line)).join("\n") });
  post({ kind: "end" }, status);
  assert.equal(supervisor.epoch, 7);
  post({ kind: "failed", stage: "node", message: "no memory" }, status);
  assert.equal(supervisor.epoch, 0);
});

test("handlers that finish in time cause no restart", () => {
  const { clock, sent, workers, last } = up();
  for (let round = 0; round < 3; round++) {
    last().say(BEGIN);
    clock.pass(900);
    last().say({ kind: "end" });
  }
  clock.pass(60_000);
  assert.deepEqual(sent, []);
  assert.equal(workers.length, 1);
});

test("a node that ends while offline is reported first on the next socket", () => {
  const { clock, supervisor, sent, last, workers } = up();
  last().say(BEGIN);
  supervisor.disconnect();
  clock.pass(1000);
  assert.deepEqual(sent, []);
  clock.pass(60_000);
  assert.equal(workers.length, 1, "and none is started without a socket");
  supervisor.connect(WELCOME);
  assert.deepEqual(sent, [{ type: "node_down", node_id: "n1", reason: "stuck", request: STUCK }]);
  assert.equal(workers.length, 2);
});

test("repeated hangs back off, but restarts never stop", () => {
  const { clock, workers, last } = up();
  const waits: number[] = [];
  for (let round = 0; round < 10; round++) {
    last().say({ kind: "up", nodeId: `n${round}` });
    last().say(BEGIN);
    clock.pass(1000);
    waits.push(clock.wait ?? Infinity);
    clock.pass(REBOOT_CAP_MS);
  }
  assert.equal(workers.length, 11);
  assert.deepEqual(waits.slice(0, 3), [500, 1000, 2000]);
  assert.equal(waits.at(-1), REBOOT_CAP_MS);
  last().say({ kind: "up", nodeId: "lasting" });
  clock.pass(CRASHES_MS);
  last().say(BEGIN);
  clock.pass(1000);
  assert.equal(clock.wait, REBOOT_BASE_MS, "one that lasted makes the next end a first one");
});

test("a worker that crashes again and again is given up", (t) => {
  const said = t.mock.method(console, "warn", () => undefined);
  const { clock, workers, last, sent, failures, gaveUps } = up();
  last().onerror?.({ message: "out of memory" });
  assert.deepEqual(sent, [{ type: "node_down", node_id: "n1", reason: "crashed" }]);
  for (let round = 1; round < CRASHES; round++) {
    clock.pass(REBOOT_CAP_MS / 4);
    last().say({ kind: "failed", stage: "app", message: "app.py:3" });
  }
  assert.equal(workers.length, CRASHES);
  clock.pass(10 * CRASHES_MS);
  assert.equal(workers.length, CRASHES);
  assert.deepEqual(failures.at(-1), { code: "node_failed", message: "app: app.py:3" });
  assert.equal(said.mock.callCount(), CRASHES, "its author finds them in the console");
  assert.match(
    String(said.mock.calls.at(-1)?.arguments[0]),
    /does not run in this tab: app: app.py:3/,
  );
  assert.equal(gaveUps(), 0, "it was the app: the next load of the page may try again");
});

test("a device that cannot hold a replica is reported once", () => {
  const { clock, last, gaveUps } = up();
  for (let round = 0; round < CRASHES; round++) {
    assert.equal(gaveUps(), 0);
    last().say({ kind: "failed", stage: "pyodide", message: "RangeError: out of memory" });
    clock.pass(REBOOT_CAP_MS / 4);
  }
  assert.equal(gaveUps(), 1);
});

test("a failed download is retried and does not bar the device", () => {
  const { clock, supervisor, workers, last, gaveUps } = supervised();
  supervisor.connect(WELCOME);
  supervisor.allow();
  const failed = "TypeError: Failed to fetch dynamically imported module";
  for (let round = 1; round <= CRASHES; round++) {
    last().onerror?.({ message: "" });
    clock.pass(clock.wait ?? 0);
    last().say({ kind: "failed", stage: "pyodide", message: failed });
    clock.pass(clock.wait ?? 0);
    assert.equal(workers.length, 1 + 2 * round);
  }
  assert.equal(gaveUps(), 0);
});

test("occasional crashes do not bar the device", () => {
  const { clock, workers, last } = up();
  for (let round = 0; round < 3 * CRASHES; round++) {
    last().onerror?.({ message: "?" });
    clock.pass(CRASHES_MS);
    last().say({ kind: "up", nodeId: `n${round}` });
  }
  assert.equal(workers.length, 3 * CRASHES + 1);
});

test("load failures do not count while offline", () => {
  const { supervisor, workers, last } = supervised();
  supervisor.allow();
  for (let round = 0; round < 2 * CRASHES; round++) {
    supervisor.connect(WELCOME);
    supervisor.disconnect();
    last().say({ kind: "failed", stage: "pyodide", message: "no network" });
  }
  assert.equal(workers.length, 2 * CRASHES);
});

test("a browser without nested workers is reported once and not retried", () => {
  const failures: Failure[] = [];
  let attempts = 0;
  const supervisor = new NodeSupervisor(
    () => {
      attempts += 1;
      throw new ReferenceError("Worker is not defined");
    },
    HOME,
    new ManualClock(),
    {
      send: () => undefined,
      sendText: () => undefined,
      changed: () => undefined,
      gaveUp: () => undefined,
      booted: () => undefined,
      failed: (failure) => failures.push(failure),
      toGuests: () => undefined,
      endGuest: () => undefined,
      store: () => undefined,
      keep: () => undefined,
    },
    access,
  );
  supervisor.allow();
  supervisor.connect(WELCOME);
  supervisor.disconnect();
  supervisor.connect(WELCOME);
  assert.equal(attempts, 1);
  assert.equal(failures.length, 1);
});

test("the worker restarts only for a different app or server", () => {
  const { supervisor, workers, last } = up();
  supervisor.disconnect();
  supervisor.connect(WELCOME);
  assert.equal(workers.length, 1);
  supervisor.connect({ ...WELCOME, bundle: "1".repeat(64) });
  assert.equal(workers.length, 2);
  assert.ok(workers[0]?.terminated);
  last().say({ kind: "up", nodeId: "n2" });
  supervisor.connect({ ...WELCOME, guid: "g2", bundle: "1".repeat(64) });
  assert.equal(workers.length, 3);
});

test("leaving says so and ends the worker; coming back is a new one", () => {
  const { clock, supervisor, sent, workers, last } = up();
  supervisor.leave();
  assert.deepEqual(sent, [{ type: "node_down", node_id: "n1", reason: "leaving" }]);
  assert.ok(workers[0]?.terminated);
  clock.pass(60_000);
  assert.equal(workers.length, 1);
  supervisor.connect(WELCOME);
  last().say({ kind: "up", nodeId: "n2" });
  assert.equal(workers.length, 2);
  assert.deepEqual(sent.at(-1), { type: "node_up", node_id: "n2", visible: true });
});

test("leaving while the next start waits: nothing starts", () => {
  const { clock, supervisor, workers, last } = up();
  last().onerror?.({ message: "?" });
  supervisor.leave();
  clock.pass(60_000);
  assert.equal(workers.length, 1);
});

test("a node id that is taken is given up for another", () => {
  const { clock, supervisor, sent, workers } = up();
  supervisor.restartWithNewId();
  clock.pass(REBOOT_BASE_MS);
  assert.deepEqual(sent, [{ type: "node_down", node_id: "n1", reason: "crashed" }]);
  assert.equal(workers.length, 2);
});

test("invalid messages from the worker are ignored", (t) => {
  const warned = t.mock.method(console, "warn", () => undefined);
  const { last, sent, nodeId } = up();
  for (const data of [undefined, 7, "{", "[]", '{"kind":"up"}', '{"kind":"up","nodeId":7}']) {
    last().onmessage?.({ data });
  }
  assert.equal(warned.mock.callCount(), 6);
  assert.deepEqual(sent, []);
  assert.equal(nodeId(), "n1");
});

test("an ended worker is not heard any more", () => {
  const { supervisor, workers, sent } = up();
  const handler = workers[0]?.onmessage;
  supervisor.leave();
  sent.length = 0;
  assert.ok(handler);
  assert.equal(workers[0]?.onmessage, null);
});

test("when its epoch ends, the same worker comes up as a new node, without counting a crash", () => {
  const { clock, supervisor, workers, sent, last, failures } = up();
  for (let count = 0; count < CRASHES; count += 1) {
    const before = last();
    supervisor.handInAndRestart();
    supervisor.handInAndRestart();
    assert.deepEqual(before.heard.slice(-1), [{ kind: "over" }], "told once");
    before.say({ kind: "handed_in" });
    supervisor.handInAndRestart();
    assert.equal(
      before.heard.at(-1)?.["kind"],
      "restart",
      "one that is not up has nothing to hand in",
    );
    clock.pass(HAND_IN_MS);
    assert.deepEqual([workers.length, before.terminated], [1, false]);
    last().say({ kind: "up", nodeId: `renewed${count}` });
  }
  assert.deepEqual(failures, []);
  assert.deepEqual(sent.slice(0, 2), [
    { type: "node_down", node_id: "n1", reason: "leaving" },
    { type: "node_up", node_id: "renewed0", visible: true },
  ]);
});

const PIECE = '{"type":"recalled","epoch":2,"items":[],"last":true}';
const FIRST = PIECE.replace("true", "false");
const RAFT = '{"type":"raft"}';

test("a node's hand-in is sent whole before it goes down", () => {
  const { supervisor, sent, last } = up();
  const before = last();
  supervisor.handInAndRestart();
  before.say({ kind: "frame", text: FIRST });
  before.say({ kind: "frame", text: RAFT });
  before.say({ kind: "frame", text: PIECE });
  assert.deepEqual(sent, [RAFT]);
  before.say({ kind: "handed_in" });
  const down: Sent = { type: "node_down", node_id: "n1", reason: "leaving" };
  assert.deepEqual(sent, [RAFT, FIRST, PIECE, down]);
});

test("a recent hand-in is repeated on the next socket, in case the last was dead", () => {
  const { clock, supervisor, sent, last } = up();
  supervisor.handInAndRestart();
  last().say({ kind: "frame", text: PIECE });
  last().say({ kind: "handed_in" });
  supervisor.disconnect();
  clock.pass(REPEAT_HAND_IN_MS - 1);
  sent.length = 0;
  supervisor.connect(WELCOME);
  assert.ok(sent.includes(PIECE));
  clock.pass(1);
  sent.length = 0;
  supervisor.connect(WELCOME);
  assert.ok(!sent.includes(PIECE), "that is enough");
});

test("an answer that a bridge has asked for goes over one socket, or not at all", () => {
  const { supervisor, sent, last } = up();
  last().say({ kind: "frame", text: FIRST });
  supervisor.disconnect();
  last().say({ kind: "frame", text: PIECE });
  supervisor.connect(WELCOME);
  assert.ok(!sent.includes(FIRST) && !sent.includes(PIECE), "it will ask again");
  last().say({ kind: "frame", text: FIRST });
  last().say({ kind: "frame", text: PIECE });
  assert.deepEqual(sent.slice(-2), [FIRST, PIECE]);
});

test("a node_down sent to a tab is repeated to the next bridge", () => {
  const { supervisor, sent, last } = up();
  supervisor.connect(WELCOME, "tab somebody");
  sent.length = 0;
  last().onerror?.({ message: "it broke" });
  const down: Sent = { type: "node_down", node_id: "n1", reason: "crashed" };
  assert.deepEqual(sent.splice(0), [down]);
  supervisor.connect(WELCOME);
  assert.deepEqual(sent[0], down);
});

test("without a bridge, a hand-in waits for the same server's next bridge", () => {
  for (const guid of ["another", WELCOME.guid]) {
    const { supervisor, sent, last } = up();
    supervisor.disconnect();
    supervisor.handInAndRestart();
    last().say({ kind: "frame", text: PIECE });
    last().say({ kind: "handed_in" });
    supervisor.connect(WELCOME, "tab somebody");
    assert.ok(!sent.includes(PIECE), "a tab has no use for it");
    supervisor.connect({ ...WELCOME, guid });
    assert.equal(sent.includes(PIECE), guid === WELCOME.guid);
  }
});

test("what a node hands in to a tab also goes to the next tab and to a bridge, however late", () => {
  const { clock, supervisor, sent, last } = up();
  supervisor.connect(WELCOME, "tab first");
  supervisor.handInAndRestart();
  last().say({ kind: "frame", text: PIECE });
  last().say({ kind: "handed_in" });
  for (const via of ["tab second", HOME]) {
    clock.pass(REPEAT_HAND_IN_MS);
    supervisor.disconnect();
    supervisor.connect(WELCOME, via);
  }
  assert.equal(sent.filter((one) => one === PIECE).length, 3);
});

test("a page that has slept gives its node time to hand in", () => {
  const { supervisor, clock, workers } = up();
  supervisor.handInAndRestart();
  clock.stall(2 * HAND_IN_MS);
  assert.equal(workers.length, 1);
  clock.pass(HAND_IN_MS);
  assert.equal(workers.length, 2);
});

test("a node that does not answer is not waited for", () => {
  const { supervisor, clock, last } = up();
  const before = last();
  supervisor.handInAndRestart();
  clock.pass(HAND_IN_MS);
  assert.ok(before.terminated);
  assert.notEqual(last(), before);
});

test("a node reports the epochs it left, and its log position when it ends", () => {
  const { supervisor, sent, last } = up();
  const left = { node: "n1", epoch: 1, term: 2, index: 30, voters: ["n1"] };
  const status: NodeToNet = {
    kind: "status",
    role: "follower",
    epoch: 2,
    term: 1,
    leaderId: null,
    successors: [],
    hosting: false,
    quorum: false,
    left: [left],
  };
  last().say(status);
  last().say(status);
  const position = { ...left, epoch: 2, index: 41 };
  last().say({ kind: "position", left: position });
  supervisor.leave();
  assert.deepEqual(sent, [
    {
      type: "node_update",
      node_id: "n1",
      visible: true,
      epoch: 2,
      left: [left],
      channels: [],
      ways: [],
    },
    { type: "node_down", node_id: "n1", reason: "leaving", left: [left, position] },
  ]);
});

test("a member names the clients that it reaches, but only to a bridge", () => {
  const { sent, last, supervisor } = up();
  supervisor.setChannels(["c2"], ["c2", "c4"]);
  assert.equal(sent.length, 0, "it is no member yet");
  const rest = { leaderId: "n2", successors: ["n1"], hosting: false, quorum: true, left: [] };
  last().say({ kind: "status", role: "follower", epoch: 3, term: 4, ...rest });
  supervisor.setChannels(["c2"], ["c2", "c4"]);
  supervisor.setChannels([], ["c2"]);
  supervisor.connect(WELCOME, "tab c2");
  supervisor.setChannels(["c3"], []);
  const node = { node_id: "n1", visible: true, epoch: 3 };
  assert.deepEqual(sent, [
    { type: "node_update", ...node, channels: ["c2"], ways: ["c2", "c4"] },
    { type: "node_update", ...node, channels: [], ways: ["c2"] },
    { type: "node_up", ...node },
  ]);
});

test("a leader reports its history", () => {
  const { sent, last } = up();
  const history = { epoch: 3, lineage: [] };
  const status = { kind: "status", role: "leader", epoch: 3, term: 4, history } as const;
  const rest = { leaderId: "n1", successors: ["n1"], hosting: true, quorum: true, left: [] };
  last().say({ ...status, ...rest });
  const leads = { epoch: 3, term: 4, history };
  assert.deepEqual(sent, [
    { type: "node_update", node_id: "n1", visible: true, epoch: 3, leads, channels: [], ways: [] },
  ]);
});

test("Python comes from the current bridge, even if the last one has begun to send it", () => {
  const { supervisor, last } = supervised();
  supervisor.connect(WELCOME);
  supervisor.allow();
  supervisor.connect({ ...WELCOME, runtime: "/ftweb/runtime/other/" }, "http://192.0.2.8:8765");
  assert.equal(last().url, "http://192.0.2.8:8765/ftweb/runtime/other/node-worker.js");
});

const POSITION = { node: "n1", epoch: 7, term: 2, index: 40, voters: ["b", "n1", "n2"] };
const RESIGNED = { type: "node_down", node_id: "n1", reason: "leaving", left: [POSITION] };

/** With a node that is a voter, whose log ends at POSITION. */
function voting(): Supervised {
  const all = up();
  const status = { role: "follower", epoch: 7, term: 2, hosting: false, quorum: true } as const;
  all.last().say({ kind: "status", ...status, leaderId: "n2", successors: [], left: [] });
  all.last().say({ kind: "position", left: POSITION });
  all.sent.length = 0;
  return all;
}

test("a node that resigns says so at once, sends nothing more, and keeps its worker", () => {
  const { supervisor, sent, last, workers, boots } = voting();
  supervisor.resign();
  last().say({ kind: "position", left: { ...POSITION, index: 41 } });
  last().say({ kind: "frame", text: "its answer to entry 41" });
  assert.deepEqual(sent, [RESIGNED]);
  const nodeId = String(last().heard.at(-1)?.["nodeId"]);
  last().say({ kind: "up", nodeId });
  assert.deepEqual(sent, [RESIGNED, { type: "node_up", node_id: nodeId, visible: true }]);
  assert.notEqual(nodeId, "n1");
  assert.deepEqual([workers.length, boots.length], [1, 1]);
});

test("a node that is asked resigns only if the bridge has its whole log", () => {
  const { supervisor, sent } = voting();
  supervisor.resign({ type: "resign", epoch: 7, term: 2, index: 39 });
  supervisor.resign({ type: "resign", epoch: 7, term: 1, index: 90 });
  supervisor.resign({ type: "resign", epoch: 8, term: 2, index: 40 });
  assert.deepEqual(sent, []);
  supervisor.resign({ type: "resign", epoch: 7, term: 2, index: 40 });
  assert.deepEqual(sent, [RESIGNED]);
});

test("a page that was frozen out of range resigns again when it is back", () => {
  const { supervisor, sent } = voting();
  supervisor.leave();
  supervisor.connect(WELCOME);
  assert.deepEqual(sent, [RESIGNED, RESIGNED]);
});

test("the next load of the tab resigns for the node, once, if the bridge misses voters", () => {
  const next = new FinalPositions(new FinalPositions("").toStore([POSITION]));
  assert.deepEqual(next.forNewSocket(), []);
  assert.deepEqual(next.forMissingVoters(), [RESIGNED]);
  assert.deepEqual(next.forMissingVoters(), []);
  assert.deepEqual(new FinalPositions("damaged").forMissingVoters(), []);
});

test("a browser that can never run Python is not asked again", () => {
  const { supervisor, last, workers, clock, failures } = supervised();
  supervisor.connect(WELCOME);
  supervisor.allow();
  last().say({ kind: "failed", stage: "browser", message: "CompileError" });
  clock.pass(10 * REBOOT_CAP_MS);
  supervisor.leave();
  supervisor.connect(WELCOME);
  assert.equal(workers.length, 1);
  assert.equal(last().terminated, true);
  assert.match(failures.map(({ message }) => message).join(), /^This browser is too old.*Error\)$/);
});

test("a node is told the server's clock when it is up, and each change", () => {
  const { supervisor, last } = supervised();
  const told = (): unknown[] => last().heard.filter(({ kind }) => kind === "clock");
  supervisor.connect(WELCOME);
  supervisor.allow();
  supervisor.setClock(5000);
  assert.deepEqual(told(), []);
  last().say({ kind: "up", nodeId: "n1" });
  const rest = { leaderId: "n2", successors: [], hosting: false, quorum: true, left: [] };
  last().say({ kind: "status", role: "learner", epoch: 3, term: 4, ...rest });
  supervisor.setClock(0);
  assert.deepEqual(told(), [
    { kind: "clock", ahead: 5000 },
    { kind: "clock", ahead: 0 },
  ]);
});

test("a node without an epoch hears nothing of a lost bridge, until a frame comes for it", () => {
  const { supervisor, last } = up();
  supervisor.postIfUp({ kind: "linked", bridge: true });
  supervisor.disconnect();
  supervisor.postIfUp({ kind: "linked", bridge: false });
  supervisor.connect(WELCOME, "tab c2");
  supervisor.setClock(7);
  assert.deepEqual(last().heard.slice(1), []);
  supervisor.deliverFrame("first");
  supervisor.deliverFrame("second");
  assert.deepEqual(last().heard.slice(1), [
    { kind: "linked", bridge: false },
    { kind: "bridge", httpUrl: "ws://192.0.2.7:8765/ftweb/http" },
    { kind: "clock", ahead: 7 },
    { kind: "frame", text: "first" },
    { kind: "frame", text: "second" },
  ]);
});
