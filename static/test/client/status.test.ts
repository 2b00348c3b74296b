/** What a person is told, and when. */

import assert from "node:assert/strict";
import { test } from "node:test";

import type { FtwebStatus } from "../../src/protocol/page-status";
import type { Status } from "../../src/protocol/frames";
import { NOTHING_KNOWN, StatusTracker, toStatus } from "../../src/client/status";
import { TAB } from "../../src/client/targets";
import { NO_QUORUM_MS, OFFLINE_MS, TAKING_OVER_MS } from "../../src/timing";
import { WELCOME } from "../support/bridge";
import { ManualClock } from "../support/clock";

const HOSTED: Status = {
  type: "status",
  epoch: 1,
  term: 3,
  host: "n1",
  successors: ["n1", "n2", "b1"],
  quorum: true,
  participants: 4,
  presenters: 1,
  bridges: [],
  provisional: false,
  helpers: null,
};
const HOSTLESS: Status = { ...HOSTED, host: null };
const SPLIT: Status = { ...HOSTLESS, quorum: false };

interface Watched {
  readonly clock: ManualClock;
  readonly tracker: StatusTracker;
  readonly told: FtwebStatus[];
  readonly last: () => FtwebStatus;
}

function watched(): Watched {
  const clock = new ManualClock();
  const told: FtwebStatus[] = [];
  const tracker = new StatusTracker(clock, (status) => told.push(status));
  const last = (): FtwebStatus => {
    const status = told.at(-1);
    assert.ok(status);
    return status;
  };
  return { clock, tracker, told, last };
}

/** Connected, with a host. */
function connected(): Watched {
  const all = watched();
  all.tracker.update({ welcome: WELCOME, connected: true, via: "http://192.0.2.1:8765" });
  all.tracker.update({ status: HOSTED, statusFresh: true });
  return all;
}

/** The states shown, without consecutive repeats. */
function words(told: readonly FtwebStatus[]): string[] {
  return told.map(({ state }) => state).filter((word, at, all) => word !== all[at - 1]);
}

test("before the first welcome: offline, and connecting", () => {
  const status = toStatus(NOTHING_KNOWN, "offline");
  assert.equal(status.text, "Connecting…");
  assert.equal(status.clientId, null);
  assert.equal(status.nodeId, null);
  assert.equal(status.ready, false);
});

test("a page that looks for its class says so in place of offline", () => {
  const { clock, tracker, last } = connected();
  tracker.update({ connected: false, waysBack: 2, searching: true });
  assert.equal(last().text, "Connected.", "a short interruption is not shown");
  clock.pass(OFFLINE_MS);
  assert.deepEqual([last().state, last().waysBack, last().searching], ["offline", 2, true]);
  assert.match(last().text, /^Looking for your class/);
  tracker.update({ ended: true });
  assert.deepEqual([last().text, last().searching], ["Disconnected.", false]);
});

test("a bridge whose id changes with the epoch is listed once", () => {
  const { tracker, last } = connected();
  const bridges = ["b2", "c1"].map((node_id) => ({ node_id, urls: [], clients: 1 }));
  tracker.update({ status: { ...HOSTED, bridges } });
  assert.deepEqual(last().bridges, ["b2", "c1"]);
});

test("a split group is shown as provisional", () => {
  const { tracker, told, last } = connected();
  tracker.update({ status: { ...HOSTED, epoch: 2, provisional: true } });
  assert.equal(last().state, "provisional");
  assert.equal(last().provisional, true);
  assert.equal(last().text, "Connected.", "a student is not warned");
  tracker.update({ welcome: { ...WELCOME, presenter: true } });
  assert.match(last().text, /out of reach; the class goes on/);
  tracker.update({ status: { ...HOSTED, epoch: 2 } });
  assert.deepEqual(words(told), ["offline", "connected", "provisional", "connected"]);
});

test("joining a healthy group goes straight to connected", () => {
  const { told, last } = connected();
  assert.deepEqual(words(told), ["offline", "connected"]);
  const { text: _, ...rest } = last();
  assert.deepEqual(rest, {
    state: "connected",
    clientId: "c1",
    deviceId: "d1",
    presenter: false,
    nodeId: null,
    role: "observer",
    hosting: false,
    ready: false,
    standby: "waiting",
    standbys: 0,
    awakeStandbys: 0,
    survivesLaptop: false,
    survivingPages: null,
    bootMilliseconds: null,
    epoch: 1,
    term: 3,
    hostId: "n1",
    hostSeen: true,
    successors: ["n1", "n2", "b1"],
    bridge: "http://192.0.2.1:8765",
    addresses: [],
    bridges: ["b1"],
    quorum: true,
    provisional: false,
    pending: 0,
    participants: 4,
    presenters: 1,
    helpers: null,
    locked: false,
    notices: [],
    channels: 0,
    waysBack: 0,
    searching: false,
    error: null,
  });
});

test("a quick hand-over is not shown as a state, though its facts are", () => {
  const { clock, tracker, told, last } = connected();
  tracker.update({ status: HOSTLESS });
  assert.equal(last().hostId, null);
  clock.pass(TAKING_OVER_MS - 1);
  tracker.update({ status: { ...HOSTED, term: 4, host: "n2" } });
  clock.pass(10_000);
  assert.deepEqual(words(told), ["offline", "connected"]);
});

test("a slow hand-over is shown until there is a host", () => {
  const { clock, tracker, told } = connected();
  tracker.update({ status: HOSTLESS });
  clock.pass(TAKING_OVER_MS);
  tracker.update({ status: { ...HOSTED, term: 4, host: "n2" } });
  assert.deepEqual(words(told), ["offline", "connected", "taking-over", "connected"]);
});

test("a lost quorum is shown after a delay, until it returns", () => {
  const { clock, tracker, told, last } = connected();
  tracker.update({ status: SPLIT });
  clock.pass(NO_QUORUM_MS - 1);
  assert.equal(last().state, "connected", "nobody is taking over, so that is not said");
  clock.pass(1);
  assert.equal(last().state, "no-quorum");
  tracker.update({ status: HOSTLESS });
  assert.equal(last().state, "taking-over");
  tracker.update({ status: HOSTED });
  assert.deepEqual(words(told).slice(1), ["connected", "no-quorum", "taking-over", "connected"]);
});

test("reconnecting restarts the no-quorum delay", () => {
  const { clock, tracker, last } = connected();
  tracker.update({ status: SPLIT });
  tracker.update({ connected: false, statusFresh: false });
  clock.pass(60_000);
  tracker.update({ connected: true });
  tracker.update({ status: SPLIT, statusFresh: true });
  assert.equal(last().state, "taking-over");
  clock.pass(NO_QUORUM_MS);
  assert.equal(last().state, "no-quorum");
});

test("a quick reconnect is not shown", () => {
  const { clock, tracker, told, last } = connected();
  tracker.update({ connected: false, statusFresh: false });
  assert.equal(last().bridge, null);
  assert.equal(last().quorum, false);
  clock.pass(OFFLINE_MS - 1);
  tracker.update({ connected: true });
  tracker.update({ status: HOSTED, statusFresh: true });
  clock.pass(10_000);
  assert.deepEqual(words(told), ["offline", "connected"]);
});

test("a lost bridge is shown as offline", () => {
  const { clock, tracker, told } = connected();
  tracker.update({ connected: false, statusFresh: false });
  clock.pass(OFFLINE_MS);
  tracker.update({ connected: true });
  assert.equal(words(told).at(-1), "offline", "not before the bridge has told its status");
  tracker.update({ status: HOSTED, statusFresh: true });
  assert.deepEqual(words(told), ["offline", "connected", "offline", "connected"]);
});

test("back to a bridge without a host: never a moment of connected", () => {
  const { clock, tracker, told } = connected();
  tracker.update({ connected: false, statusFresh: false });
  clock.pass(OFFLINE_MS);
  tracker.update({ connected: true });
  tracker.update({ status: HOSTLESS, statusFresh: true });
  clock.pass(1000);
  assert.deepEqual(words(told), ["offline", "connected", "offline", "taking-over"]);
});

test("from a lost bridge to one tab and the next: never a moment of connected", () => {
  const { clock, tracker, told } = connected();
  for (const [via, away] of [
    [`${TAB}one`, OFFLINE_MS],
    [`${TAB}other`, OFFLINE_MS - 1],
  ] as const) {
    tracker.update({ connected: false, statusFresh: false });
    clock.pass(away);
    tracker.update({ connected: true, via });
    tracker.update({ status: HOSTED, statusFresh: true });
    clock.pass(1000);
  }
  assert.deepEqual(words(told), ["offline", "connected", "offline", "no-bridge"]);
});

test("an unchanged status is not reported again", () => {
  const { tracker, told } = connected();
  const before = told.length;
  tracker.update({ status: { ...HOSTED, successors: [...HOSTED.successors] } });
  tracker.update({ pending: 0 });
  assert.equal(told.length, before);
});

test("before the first host it is not called a take-over", () => {
  const { clock, tracker, last } = watched();
  tracker.update({ welcome: WELCOME, connected: true });
  tracker.update({ status: HOSTLESS, statusFresh: true });
  clock.pass(TAKING_OVER_MS + OFFLINE_MS);
  assert.equal(last().state, "taking-over");
  assert.match(last().text, /Getting ready/);
});

test("a fatal error is shown, and nothing follows", () => {
  const { clock, tracker, last, told } = connected();
  const error = { code: "bad_token", message: "The join token is wrong." };
  tracker.update({ error, ended: true, connected: false, statusFresh: false });
  assert.equal(last().state, "offline");
  assert.equal(last().text, error.message);
  const before = told.length;
  clock.pass(60_000);
  assert.equal(told.length, before);
});

test("the text says who hosts and what to expect", () => {
  const { clock, tracker, last } = connected();
  assert.equal(last().text, "Connected.");
  const node = { kind: "status", role: "leader", epoch: 1, term: 3, leaderId: "n1" } as const;
  tracker.update({
    nodeId: "n1",
    node: { ...node, successors: [], hosting: true, quorum: true, left: [] },
  });
  assert.match(last().text, /This tab hosts/);
  assert.equal(last().role, "leader");
  assert.equal(last().ready, true);
  tracker.update({ status: HOSTLESS, node: undefined });
  clock.pass(TAKING_OVER_MS);
  assert.match(last().text, /another one is taking over/);
});
