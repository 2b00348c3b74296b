/** Reconnecting: over real sockets with a fast clock, and its delays with a manual clock. */

import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";

import { ReconnectingSocket, type ReconnectingEvents } from "../../src/client/reconnecting-socket";
import type { ErrorFrame, Hello } from "../../src/protocol/frames";
import type { DialReason, Socket, Targets } from "../../src/client/targets";
import {
  BUSY_MS,
  CLOCK_SLACK_MS,
  DIAL_MS,
  DIAL_NEXT_MS,
  LATE_MS,
  LOADING_MS,
  PONG_MS,
  QUIET_MS,
  RETRY_CAP_MS,
  ROAM_MS,
  SPREAD_MS,
  STABLE_MS,
  SUSPECT_MS,
} from "../../src/timing";
import { Bridge, openSocket, STATUS, WELCOME } from "../support/bridge";
import { fastClock, ManualClock } from "../support/clock";
import { FakeSocket } from "../support/socket";
import { until } from "../support/until";

const HELLO: Hello = {
  type: "hello",
  version: 1,
  proof: "p",
  token: "t",
};

const PING_MS = WELCOME.limits.ping_seconds * 1000;

/** One bridge and no other. */
function only(open: () => Socket): Targets {
  const target = { name: "http://192.0.2.1:8765", open };
  return {
    several: false,
    severalBridges: false,
    round: () => [target],
    welcomedAt: () => undefined,
  };
}

/** Records the socket's events. */
class Log implements ReconnectingEvents {
  readonly lines: string[] = [];
  readonly nodeFrames: string[] = [];
  hello(): Hello {
    return HELLO;
  }
  welcomed(): void {
    this.lines.push("welcomed");
  }
  received(frame: { type: string }): void {
    this.lines.push(frame.type);
  }
  forNode(text: string): void {
    this.nodeFrames.push(text);
  }
  lost(): void {
    this.lines.push("lost");
  }
  refused(error: ErrorFrame, final: boolean): void {
    this.lines.push(`${error.code}${final ? " for good" : ""}`);
  }
}

/** A bridge, and a socket to it whose clock runs five times as fast. */
async function kept(
  t: TestContext,
): Promise<{ bridge: Bridge; reconnecting: ReconnectingSocket; log: Log }> {
  const bridge = await Bridge.start();
  const log = new Log();
  const reconnecting = new ReconnectingSocket(
    only(() => openSocket(bridge.url)),
    fastClock(5),
    log,
  );
  t.after(async () => {
    reconnecting.stop();
    await bridge.stop();
  });
  reconnecting.start();
  return { bridge, reconnecting, log };
}

test("hello, welcome, then frames both ways", async (t) => {
  const { bridge, reconnecting, log } = await kept(t);
  reconnecting.send({ type: "resync" });
  const peer = await bridge.accept();
  assert.deepEqual(await peer.welcome(), HELLO);
  peer.say(STATUS, { type: "lost", node_id: "n9" }, { type: "ping", n: 4 });
  assert.deepEqual(await peer.next(), { type: "pong", n: 4 }, "not the resync from before");
  assert.deepEqual(log.lines, ["welcomed", "status"]);
  assert.deepEqual(log.nodeFrames, ['{"type":"lost","node_id":"n9"}']);
  reconnecting.send({ type: "open_session" });
  assert.deepEqual(await peer.next(), { type: "open_session" });
});

test("pings repeat and report the round-trip time", async (t) => {
  const { bridge } = await kept(t);
  const peer = await bridge.accept();
  const rtts: unknown[] = [];
  peer.socket.on("message", (data: Buffer) => {
    const frame = JSON.parse(data.toString()) as { type: string; rtt?: number };
    if (frame.type === "ping") rtts.push(frame.rtt);
  });
  await peer.welcome();
  await until(() => rtts.length >= 3, "a third ping");
  assert.equal(rtts[0], undefined);
  assert.ok(rtts.slice(1).every((rtt) => typeof rtt === "number" && rtt > 0));
});

test("a closed socket is replaced, and hello said again", async (t) => {
  const { bridge, log } = await kept(t);
  const first = await bridge.accept();
  await first.welcome();
  first.socket.close(1001);
  const second = await bridge.accept();
  await second.welcome();
  await until(() => log.lines.length === 3, "welcomed again");
  assert.deepEqual(log.lines, ["welcomed", "lost", "welcomed"]);
});

test("a bridge that no longer answers is given up, though its socket reads as open", async (t) => {
  const { bridge, log } = await kept(t);
  const first = await bridge.accept();
  first.mute = true;
  await first.welcome();
  first.say(STATUS);
  const second = await bridge.accept();
  await second.welcome();
  await until(() => log.lines.length === 4, "welcomed again");
  assert.equal(log.lines[2], "lost");
});

test("a socket without a welcome is given up", async (t) => {
  const { bridge, log } = await kept(t);
  const first = await bridge.accept();
  await first.expect("hello");
  const second = await bridge.accept();
  await second.welcome();
  await until(() => log.lines.length === 1, "welcomed");
  await first.closed;
});

test("a bridge that restarts is found again", async (t) => {
  const first = await Bridge.start();
  const { port, url } = first;
  const log = new Log();
  const reconnecting = new ReconnectingSocket(
    only(() => openSocket(url)),
    fastClock(5),
    log,
  );
  t.after(() => reconnecting.stop());
  reconnecting.start();
  await (await first.accept()).welcome();
  await first.stop();
  await until(() => !reconnecting.connected, "the loss");
  const second = await Bridge.start(port);
  t.after(() => second.stop());
  await (await second.accept()).welcome();
  await until(() => reconnecting.connected, "the new bridge");
});

test("a non-fatal error is reported and keeps the connection", async (t) => {
  const { bridge, reconnecting, log } = await kept(t);
  const peer = await bridge.accept();
  await peer.welcome();
  peer.say({ type: "error", code: "node_id_in_use", message: "Taken.", fatal: false });
  await until(() => log.lines.length === 2, "the error");
  assert.deepEqual(log.lines, ["welcomed", "node_id_in_use"]);
  assert.ok(reconnecting.connected);
});

test("a frame that is not understood is ignored", async (t) => {
  const { bridge, log } = await kept(t);
  const warned = t.mock.method(console, "warn", () => undefined);
  const peer = await bridge.accept();
  await peer.welcome();
  peer.socket.send("{");
  peer.socket.send('{"type":"teleport"}');
  peer.socket.send(Buffer.from([1, 2, 3]), { binary: true });
  peer.say(STATUS);
  await until(() => log.lines.includes("status"), "the frame after");
  assert.deepEqual(log.lines, ["welcomed", "status"]);
  assert.equal(warned.mock.callCount(), 2);
});

test("stopping says goodbye and closes; starting joins again", async (t) => {
  const { bridge, reconnecting, log } = await kept(t);
  const first = await bridge.accept();
  await first.welcome();
  await until(() => reconnecting.connected, "the welcome");
  reconnecting.stop();
  assert.deepEqual(await first.expect("bye"), { type: "bye" });
  assert.equal(await first.closed, 1000);
  reconnecting.start();
  await (await bridge.accept()).welcome();
  await until(() => reconnecting.connected, "the second welcome");
  assert.deepEqual(log.lines, ["welcomed", "lost", "welcomed"]);
});

interface Rig {
  readonly clock: ManualClock;
  readonly reconnecting: ReconnectingSocket;
  readonly log: Log;
  readonly sockets: FakeSocket[];
  /** The latest socket. */
  readonly last: () => FakeSocket;
}

function rig(): Rig {
  const clock = new ManualClock();
  const log = new Log();
  const sockets: FakeSocket[] = [];
  const reconnecting = new ReconnectingSocket(
    only(() => {
      const socket = new FakeSocket();
      sockets.push(socket);
      return socket;
    }),
    clock,
    log,
  );
  reconnecting.start();
  const last = (): FakeSocket => {
    const socket = sockets.at(-1);
    assert.ok(socket);
    return socket;
  };
  return { clock, reconnecting, log, sockets, last };
}

/** Fail the latest attempt, and return the delay before the next. */
function failing({ clock, last }: Rig): number {
  last().onclose?.();
  const wait = clock.wait ?? Infinity;
  clock.pass(wait);
  return wait;
}

test("retries: the first at once but spread, then longer, never beyond the cap", () => {
  const low = rig();
  const high = rig();
  low.clock.chance = 0;
  high.clock.chance = 0.999;
  const waits = Array.from({ length: 8 }, () => [failing(low), failing(high)].map(Math.round));
  assert.deepEqual(waits[0], [50, 250]);
  assert.deepEqual(
    waits.map(([, most]) => most),
    [250, 500, 999, 1998, 3996, 3996, 3996, 3996],
  );
  assert.ok(waits.every(([least]) => least === 50));
});

test("only a socket that lasted resets the backoff", () => {
  const all = rig();
  const { clock, last } = all;
  clock.chance = 0.999;
  failing(all);
  last().welcome();
  last().pong();
  clock.pass(STABLE_MS - 1);
  assert.ok(failing(all) > 250);
  last().welcome();
  last().pong();
  clock.pass(STABLE_MS);
  last().pong();
  assert.ok(failing(all) < 250);
});

test("a busy bridge is given more time", () => {
  const all = rig();
  all.last().welcome();
  all.last().say({ type: "error", code: "rate_limited", message: "?" });
  const wait = failing(all);
  assert.ok(wait >= BUSY_MS && wait <= RETRY_CAP_MS, String(wait));
});

for (const code of ["bad_token", "version_mismatch"]) {
  test(`${code} ends it for good`, () => {
    const { clock, reconnecting, log, sockets, last } = rig();
    last().open();
    last().say({ type: "error", code, message: "No." });
    assert.ok(last().closed);
    assert.equal(clock.wait, undefined, "nothing is planned");
    reconnecting.probe();
    assert.equal(sockets.length, 1);
    assert.deepEqual(log.lines, [`${code} for good`]);
  });
}

test("a constructor that throws counts as a failed attempt", () => {
  const clock = new ManualClock();
  let attempts = 0;
  const reconnecting = new ReconnectingSocket(
    only(() => {
      attempts += 1;
      throw new Error("SecurityError");
    }),
    clock,
    new Log(),
  );
  reconnecting.start();
  clock.pass(60_000);
  assert.ok(attempts > 5);
});

test("an unanswered ping closes the socket exactly at its deadline", () => {
  const { clock, log, last } = rig();
  last().welcome();
  last().say(STATUS);
  last().pong();
  clock.pass(PING_MS + PONG_MS - 1);
  assert.deepEqual(log.lines, ["welcomed", "status"]);
  const socket = last();
  clock.pass(1);
  assert.deepEqual(log.lines, ["welcomed", "status", "lost"]);
  assert.ok(socket.closed);
});

test("a state that takes long to load is waited for, with pings, but not for ever", () => {
  const { clock, reconnecting, log, last } = rig();
  const socket = last();
  socket.welcome();
  clock.pass(LOADING_MS - PONG_MS);
  assert.equal(socket.pings, LOADING_MS / PONG_MS, "the bridge must not take us for silent");
  socket.say({ type: "state", epoch: 1, index: 1, value: {} });
  socket.say(STATUS);
  socket.pong();
  assert.deepEqual(log.lines, ["welcomed", "state", "status"]);
  reconnecting.resync();
  socket.say(STATUS);
  clock.pass(LOADING_MS - 1);
  assert.ok(!socket.closed, "a status that was sent before the state");
  clock.pass(PONG_MS);
  assert.ok(socket.closed);
});

test("a worker that has stalled asks once more before it gives up", () => {
  const { clock, log, last } = rig();
  last().welcome();
  last().say(STATUS);
  assert.equal(last().pings, 1);
  clock.stall(PONG_MS + LATE_MS + 1);
  assert.equal(last().pings, 2);
  assert.deepEqual(log.lines, ["welcomed", "status"]);
  last().pong();
  clock.pass(PONG_MS - 1);
  assert.deepEqual(log.lines, ["welcomed", "status"]);
});

test("frames without a pong are a sign of life", () => {
  const { clock, log, last } = rig();
  last().welcome();
  clock.pass(PONG_MS / 2);
  last().say(STATUS);
  clock.pass(PONG_MS);
  assert.deepEqual(log.lines, ["welcomed", "status"]);
  assert.equal(last().pings, 1);
});

test("a pong counts for its own ping only", () => {
  const { clock, reconnecting, last } = rig();
  last().welcome();
  clock.pass(400);
  reconnecting.probe();
  last().say({ type: "pong", n: 1 });
  clock.pass(30);
  last().pong();
  clock.pass(PING_MS);
  assert.deepEqual(last().sent.at(-1), { type: "ping", n: 3, rtt: 30 });
});

test("starting twice opens one socket", () => {
  const { reconnecting, sockets } = rig();
  reconnecting.start();
  assert.equal(sockets.length, 1);
});

test("a second welcome changes nothing", () => {
  const { log, last } = rig();
  last().welcome();
  last().say({ ...WELCOME, guid: "other" });
  assert.deepEqual(log.lines, ["welcomed"]);
});

test("a socket that ignores a probe is soon replaced, even at the same bridge", () => {
  const { clock, reconnecting, log, sockets, last } = rig();
  last().welcome();
  last().say(STATUS);
  last().pong();
  reconnecting.probe();
  clock.pass(SUSPECT_MS);
  assert.equal(sockets.length, 2);
  assert.deepEqual(log.lines, ["welcomed", "status"], "kept until the other is open");
  last().welcome();
  assert.deepEqual(log.lines, ["welcomed", "status", "lost", "welcomed"]);
});

test("a probe pings at once; while waiting it connects at once", () => {
  const { clock, reconnecting, sockets, last } = rig();
  last().welcome();
  last().pong();
  clock.pass(100);
  reconnecting.probe();
  assert.equal(last().pings, 2);
  last().onclose?.();
  assert.equal(sockets.length, 1);
  reconnecting.probe();
  assert.equal(sockets.length, 2);
  reconnecting.probe();
  assert.equal(sockets.length, 2, "one attempt at a time");
  clock.pass(SUSPECT_MS + 1);
  reconnecting.probe();
  assert.equal(sockets.length, 3, "the device may have slept");
  assert.ok(sockets[1]?.closed);
});

test("a socket that opens between two rounds is taken", () => {
  const { clock, log, sockets, last } = rig();
  clock.pass(DIAL_MS);
  last().welcome();
  assert.equal(sockets.length, 1);
  assert.deepEqual(log.lines, ["welcomed"]);
  clock.pass(RETRY_CAP_MS);
  assert.equal(sockets.length, 1, "the retry is off");
});

test("events from an abandoned socket are ignored", () => {
  const { clock, log, sockets, last } = rig();
  last().welcome();
  last().say(STATUS);
  clock.pass(2 * PONG_MS + PING_MS);
  sockets[0]?.say(STATUS);
  sockets[0]?.onclose?.();
  assert.deepEqual(log.lines, ["welcomed", "status", "lost"]);
});

/** Two bridges, of which the page first joins "a"; or a bridge and a tab. */
function between(severalBridges = true): Rig & {
  readonly at: Map<string, FakeSocket>;
  readonly rounds: DialReason[];
} {
  const clock = new ManualClock();
  const log = new Log();
  const sockets: FakeSocket[] = [];
  const at = new Map<string, FakeSocket>();
  const rounds: DialReason[] = [];
  const [a, b] = ["a", "b"].map((name) => ({
    name,
    open: () => {
      const socket = new FakeSocket();
      sockets.push(socket);
      at.set(name, socket);
      return socket;
    },
  }));
  assert.ok(a && b);
  const targets: Targets = {
    several: true,
    severalBridges,
    round: (reason) => {
      rounds.push(reason);
      return ["move", "silent", "gone"].includes(reason) ? [b, a] : [a, b];
    },
    welcomedAt: () => undefined,
  };
  const reconnecting = new ReconnectingSocket(targets, clock, log);
  reconnecting.start();
  at.get("a")?.welcome();
  at.get("a")?.say(STATUS);
  at.get("a")?.pong();
  log.lines.length = 0;
  const last = (): FakeSocket => {
    const socket = sockets.at(-1);
    assert.ok(socket);
    return socket;
  };
  return { clock, reconnecting, log, sockets, last, at, rounds };
}

test("a lost bridge is tried once more, at once, then the other one", () => {
  const { clock, log, at, rounds } = between();
  clock.chance = 0.5;
  at.get("a")?.onclose?.({ code: 1006 });
  assert.deepEqual(rounds, ["start", "lost"]);
  at.get("a")?.onclose?.();
  clock.pass(SPREAD_MS / 2);
  at.get("b")?.welcome();
  assert.deepEqual(log.lines, ["lost", "welcomed"]);
  assert.deepEqual(at.get("b")?.sent[0], HELLO);
});

test("an overdue frame triggers a ping, then a move to another bridge", () => {
  const { clock, reconnecting, log, at } = between();
  const first = at.get("a");
  reconnecting.setExpecting(true);
  clock.pass(QUIET_MS);
  assert.equal(first?.pings, 2);
  clock.pass(SUSPECT_MS);
  assert.deepEqual(log.lines, [], "the silent socket is kept until there is another");
  at.get("b")?.welcome();
  assert.deepEqual(log.lines, ["lost", "welcomed"]);
  assert.deepEqual(first.sent.at(-1), { type: "bye" });
  assert.ok(first.closed);
});

test("a roaming phone keeps its bridge if the only alternatives are tabs", () => {
  const { clock, reconnecting, log, rounds, at } = between(false);
  reconnecting.setExpecting(true);
  clock.pass(QUIET_MS + ROAM_MS - 1);
  assert.deepEqual(rounds, ["start"]);
  at.get("a")?.pong();
  clock.pass(QUIET_MS + ROAM_MS - 1);
  assert.deepEqual(rounds, ["start"], "its time begins anew");
  clock.pass(1);
  assert.deepEqual(rounds, ["start", "gone"]);
  at.get("b")?.welcome();
  assert.deepEqual(log.lines, ["lost", "welcomed"]);
});

test("a stall does not shorten the time allowed for roaming", () => {
  const { clock, reconnecting, rounds } = between(false);
  reconnecting.setExpecting(true);
  clock.pass(QUIET_MS);
  clock.stall(ROAM_MS + LATE_MS + 1);
  clock.pass(ROAM_MS - 1);
  assert.deepEqual(rounds, ["start"]);
});

test("if no other bridge answers, the search widens after the roaming time", () => {
  const { clock, reconnecting, rounds } = between();
  reconnecting.setExpecting(true);
  clock.pass(QUIET_MS + SUSPECT_MS);
  assert.deepEqual(rounds, ["start", "silent"]);
  clock.pass(ROAM_MS - SUSPECT_MS);
  assert.deepEqual(rounds, ["start", "silent", "gone"]);
});

test("heartbeats need no pings", () => {
  const { clock, reconnecting, at } = between();
  reconnecting.setExpecting(true);
  for (let beat = 0; beat < 20; beat += 1) {
    clock.pass(150);
    at.get("a")?.say({ type: "raft" });
  }
  assert.equal(at.get("a")?.pings, 1);
});

test("a lone bridge is pinged too, or a stalled host would look like a lost laptop", () => {
  const { clock, reconnecting, last } = rig();
  last().welcome();
  last().pong();
  reconnecting.setExpecting(true);
  clock.pass(QUIET_MS);
  assert.equal(last().pings, 2);
});

test("a quiet bridge gets no extra pings while nothing is expected", () => {
  const { clock, at } = between();
  clock.pass(PING_MS - 1);
  assert.equal(at.get("a")?.pings, 1);
});

test("a bridge that answers after all is kept", () => {
  const { clock, reconnecting, log, at } = between();
  const first = at.get("a");
  reconnecting.probe();
  clock.pass(SUSPECT_MS + DIAL_NEXT_MS);
  const second = at.get("b");
  assert.ok(second);
  first?.pong();
  assert.ok(second.closed);
  second.welcome();
  clock.pass(PONG_MS);
  assert.deepEqual(log.lines, []);
  assert.ok(reconnecting.connected);
});

test("nothing answers: the silent bridge is given up in the end", () => {
  const { clock, reconnecting, log, at } = between();
  reconnecting.probe();
  clock.pass(PONG_MS);
  assert.deepEqual(log.lines, ["lost"]);
  assert.ok(!reconnecting.connected);
  clock.pass(60_000);
  at.get("a")?.welcome();
  assert.ok(reconnecting.connected);
});

test("a bridge that sends us away is left for the other one", () => {
  const { at, log, rounds } = between();
  at.get("a")?.onclose?.({ code: 4002 });
  assert.equal(rounds.at(-1), "move");
  at.get("b")?.welcome();
  assert.deepEqual(log.lines, ["lost", "welcomed"]);
});

test("bridges that close at once do not cause a tight retry loop", () => {
  const { clock, at, sockets } = between();
  clock.chance = 0.9;
  const before = sockets.length;
  for (let count = 0; count < 100; count += 1) {
    at.get("a")?.onclose?.({ code: 4002 });
    at.get("b")?.onclose?.({ code: 4002 });
    clock.pass(10);
    for (const socket of at.values()) if (!socket.closed) socket.welcome();
  }
  assert.ok(sockets.length - before < 10, String(sockets.length));
});

/** A socket whose server's clock is `ahead`, and whose frames take `way` in each direction. */
function timed(ahead: number, way: number) {
  const clock = new ManualClock();
  const socket = new FakeSocket();
  const told: number[] = [];
  const events = Object.assign(new Log(), { clockMeasured: () => told.push(reconnecting.ahead) });
  const reconnecting: ReconnectingSocket = new ReconnectingSocket(
    only(() => socket),
    clock,
    events,
  );
  reconnecting.start();
  socket.open();
  socket.say({ ...WELCOME, time: clock.wall() - way + ahead });
  const pong = (offset: number, there = way, back = way): void => {
    clock.pass(there);
    const time = clock.wall() + offset;
    clock.pass(back);
    socket.say({ type: "pong", n: socket.pings, time });
    clock.pass(PING_MS);
  };
  return { told, pong, socket };
}

test("the welcome sets the clock, and a pong corrects what its way cannot explain", () => {
  const { told, pong } = timed(3_600_000, 10);
  assert.deepEqual(told, [3_599_990]);
  pong(3_600_000);
  pong(-5000); // the device's clock has been set
  assert.deepEqual(told, [3_599_990, 3_599_990, -5000]);
});

test("a right clock is left alone, also after a pong that was held up", () => {
  const { told, pong } = timed(CLOCK_SLACK_MS, 0);
  pong(0, 1, 400);
  pong(0, 400, 1);
  pong(CLOCK_SLACK_MS + 1);
  assert.deepEqual(told, [0, 0, 0, CLOCK_SLACK_MS + 1]);
});

test("a pong without a time, or for another ping, leaves the clock alone", () => {
  const { told, socket } = timed(5000, 0);
  socket.say({ type: "pong", n: socket.pings + 1, time: 0 });
  socket.pong();
  assert.deepEqual(told, [5000]);
});
