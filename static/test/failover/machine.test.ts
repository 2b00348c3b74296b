/** Which relay, path and epoch a page chooses. Its group works in epoch 5. */

import assert from "node:assert/strict";
import { test } from "node:test";

import {
  FailoverMachine,
  type Action,
  type Mode,
  type Paths,
  type View,
} from "../../src/failover/machine";
import type { Status } from "../../src/protocol/frames";
import {
  BRIDGE_QUIET_MS,
  DIAL_MS,
  GROUP_WORKS_MS,
  KNOCKING_MS,
  MEETING_MS,
  PROBE_MS,
  SUSPECT_MS,
  TICK_MS,
  YIELD_MS,
} from "../../src/timing";
import { STATUS } from "../support/bridge";

function status(epoch: number, more: Partial<Status> = {}): Status {
  return {
    ...STATUS,
    successors: [],
    bridges: [],
    provisional: false,
    helpers: null,
    epoch,
    ...more,
  };
}

function host(name: string, epoch = 5, term = 1): NonNullable<View["host"]> {
  const branch = { since: 0, forks: [] };
  return { name: `tab ${name}`, own: name === "own", epoch, term, branch, doubted: false };
}

const LOST = { relay: "none", status: undefined } as const;
const BRIDGE = { relay: "bridge", via: "http://192.0.2.1", status: status(5) } as const;
const GUEST = { relay: "tab", via: "tab a", host: host("a"), status: status(5) } as const;
const HOSTING = { ...GUEST, relay: "own tab", via: "tab own", host: host("own") } as const;
const OUTRANKED = { ...GUEST, host: host("a", 7), status: status(7) };

class Page {
  readonly machine = new FailoverMachine(0);
  view: View = {
    ...LOST,
    now: 0,
    via: undefined,
    silentFor: 0,
    overdueFor: 0,
    unansweredFor: 0,
    host: undefined,
    epoch: 5,
    term: 1,
    quorum: true,
    member: undefined,
    hasGuests: false,
    severalBridges: false,
  };

  constructor(...past: Partial<View>[]) {
    for (const news of past) {
      // As on a socket, the status comes after the welcome.
      this.see({ ...news, status: undefined });
      this.see(news);
    }
  }

  get mode(): Mode {
    return this.machine.mode;
  }

  get paths(): Paths {
    return this.machine.paths(this.view);
  }

  see(news: Partial<View>): Action[] {
    this.view = { ...this.view, ...news };
    return this.machine.step(this.view);
  }

  /** Step only when the machine asks for it. */
  pass(milliseconds: number): Action[] {
    const now = this.view.now + milliseconds;
    const actions: Action[] = [];
    while (this.machine.wakeAt <= now) {
      assert.ok(this.machine.wakeAt > this.view.now, "it would spin");
      actions.push(...this.see({ now: this.machine.wakeAt }));
    }
    this.view = { ...this.view, now };
    return actions;
  }
}

/** A host has found a bridge that is in this epoch. */
function meeting(epoch: number): Page {
  return new Page(HOSTING, LOST, { ...BRIDGE, status: status(epoch, { host: null }) });
}

test("each mode has its paths", () => {
  const table: [Page, Mode, Paths["relay"], string][] = [
    [new Page(LOST), "searching", "never", "channels servesGuests withoutBridge"],
    [new Page(BRIDGE), "bridged", "always", "followsRelay"],
    [new Page({ ...BRIDGE, hasGuests: true }), "bridged", "always", "channels followsRelay"],
    [new Page(GUEST), "guest", "otherwise", "channels servesGuests withoutBridge"],
    [new Page(OUTRANKED), "guest", "never", "channels servesGuests withoutBridge"],
    [new Page(HOSTING), "hosting", "never", "channels servesGuests withoutBridge"],
    [meeting(7), "meeting", "never", "channels servesGuests"],
    [meeting(5), "meeting", "always", "channels servesGuests"],
  ];
  for (const [page, ...expected] of table) {
    const on = Object.entries(page.paths).flatMap(([name, value]) => (value === true ? name : []));
    assert.deepEqual([page.mode, page.paths.relay, on.sort().join(" ")], expected);
    page.see(LOST);
    assert.equal(page.mode, "searching");
  }
});

// --- at a bridge ---------------------------------------------------------------------------------

test("a page at a bridge needs no timer, and uses channels only while the bridge is silent", () => {
  const page = new Page({ ...BRIDGE, host: host("a") });
  assert.equal(page.machine.wakeAt, Infinity);
  page.see({ overdueFor: BRIDGE_QUIET_MS });
  assert.deepEqual(
    [page.mode, page.paths.channels, page.paths.relay],
    ["doubting", true, "always"],
  );
  page.see({ overdueFor: 0 });
  assert.equal(page.paths.channels, false);
});

test("a node enters its bridge's later epoch, and hands in for an earlier one", () => {
  const actions = [7, 3, 5, 0].map((epoch) => new Page(BRIDGE).see({ status: status(epoch) }));
  assert.deepEqual(actions, [["enter"], ["hand in"], [], []]);
  assert.deepEqual(new Page(BRIDGE).see({ epoch: 0 }), []);
});

test("a tab's claim to host takes a page only from a bridge that does not answer", () => {
  const now = PROBE_MS + 4; // the timer is later than the pong is slow
  for (const answers of [false, true]) {
    const page = new Page(BRIDGE);
    assert.deepEqual(page.see({ host: host("a", 5, 2), silentFor: 50 }), ["ping"]);
    const silentFor = answers ? now - 2 : now + 50;
    assert.deepEqual(page.see({ now, silentFor }), answers ? [] : ["redial"]);
  }
});

test("a page whose ping is long unanswered goes to a new host without a further wait", () => {
  const page = new Page(BRIDGE);
  const silent = { silentFor: SUSPECT_MS, unansweredFor: SUSPECT_MS };
  assert.deepEqual(page.see({ ...silent, host: host("a", 5, STATUS.term) }), []);
  assert.deepEqual(page.see({ host: host("b", 5, STATUS.term + 1) }), ["ping", "redial"]);
});

// --- without one ---------------------------------------------------------------------------------

test("a page without a relay dials a new host at once, and keeps trying", () => {
  const page = new Page(BRIDGE, LOST, { host: host("a") });
  assert.deepEqual(page.pass(1), ["redial"]);
  assert.deepEqual(page.pass(2 * TICK_MS), [
    "redial",
    "knock",
    "search",
    "redial",
    "knock",
    "search",
  ]);
});

test("a page that is left alone stops knocking, and only searches", () => {
  const page = new Page(BRIDGE, LOST);
  assert.deepEqual(new Set(page.pass(KNOCKING_MS + TICK_MS)), new Set(["knock", "search"]));
  assert.deepEqual(page.pass(TICK_MS), ["search"]);
});

test("a page dials a better host until it is there, even its own tab", () => {
  for (const [place, name] of [
    [GUEST, "b"],
    [GUEST, "own"],
    [HOSTING, "b"],
  ] as const) {
    const page = new Page(place);
    assert.deepEqual(page.see({ host: host(name, 5, 2) }), ["dial host"]);
    assert.deepEqual(page.see({ status: status(5) }), []);
    assert.ok(page.pass(TICK_MS).includes("dial host"));
  }
});

test("all look for a bridge, but only the host goes there", () => {
  assert.deepEqual(new Page(HOSTING).pass(TICK_MS), ["knock", "search"]);
  assert.ok(new Page(HOSTING).pass(DIAL_MS).includes("dial bridges"));
  assert.ok(new Page({ ...HOSTING, severalBridges: true }).pass(TICK_MS).includes("dial bridges"));
  assert.deepEqual(new Set(new Page(GUEST).pass(60_000)), new Set(["search"]));
  assert.deepEqual(
    [HOSTING, GUEST].map((place) => new Page(place).machine.wantsBridge),
    [true, false],
  );
});

test("a guest dials the bridges when it is sent there, or is not served", () => {
  const bridges = [{ node_id: "b1", urls: [BRIDGE.via], clients: 0 }];
  assert.deepEqual(new Page(GUEST).see({ status: status(5, { bridges }) }), ["dial bridges"]);
  for (const bad of [undefined, status(5, { host: null }), status(5, { quorum: false })]) {
    assert.deepEqual(new Page({ ...GUEST, status: bad }).pass(TICK_MS), [
      "dial bridges",
      "knock",
      "search",
    ]);
  }
});

test("a node yields only to the best host, once that has kept its quorum", () => {
  const page = new Page(OUTRANKED);
  assert.deepEqual([page.pass(YIELD_MS - 1), page.pass(1)], [["follow", "search"], ["hand in"]]);
  for (const news of [
    { status: status(7, { quorum: false }) },
    { host: host("b") },
    { epoch: 0 },
  ]) {
    assert.ok(!new Page({ ...OUTRANKED, ...news }).pass(60_000).includes("hand in"));
  }
});

test("a node tries to follow a tab's later epoch at once, but no earlier one", () => {
  const follows = [5, 7, 9].map((epoch) =>
    new Page({ ...GUEST, epoch }).see(OUTRANKED).includes("follow"),
  );
  assert.deepEqual(follows, [true, false, false]);
});

// --- a bridge returns ----------------------------------------------------------------------------

test("a host keeps its guests until the bridge serves their epoch", () => {
  const page = meeting(0);
  for (const early of [status(7, { overruled: [4] }), status(5, { host: null })]) {
    assert.deepEqual(page.see({ hasGuests: true, status: early }), []);
  }
  assert.deepEqual(page.see({ status: status(5) }), ["send guests to bridge"]);
});

test("a group that is overruled follows at once, and does not meet again", () => {
  const page = meeting(7);
  const actions = page.see({ hasGuests: true, status: status(7, { overruled: [5] }) });
  assert.deepEqual(actions, ["ping", "send guests to bridge", "enter"]);
  page.see({ ...LOST, host: undefined });
  page.see({ ...BRIDGE, status: undefined });
  assert.equal(page.mode, "bridged");
});

test("a bridge that gives no verdict is followed in the end", () => {
  const page = meeting(3);
  assert.deepEqual(page.pass(MEETING_MS - 1), []);
  assert.ok(page.pass(PROBE_MS).includes("hand in"));
});

test("another bridge is another meeting, which begins with its status", () => {
  const page = meeting(7);
  page.pass(MEETING_MS - 1);
  page.see(LOST);
  page.see({ ...BRIDGE, status: undefined });
  page.pass(2 * MEETING_MS);
  page.see({ status: status(7) });
  assert.deepEqual([page.pass(MEETING_MS - 1), page.mode], [[], "meeting"]);
});

test("a guest that reaches the bridge before its host goes back, with or without a node", () => {
  for (const node of [{}, { epoch: 0, quorum: false }]) {
    const page = new Page({ ...GUEST, ...node }, LOST);
    assert.deepEqual(page.see({ ...BRIDGE, status: status(7) }), ["dial host"]);
  }
});

test("a member holds on to its group for an election, and then takes a bridge's word", () => {
  const page = new Page(GUEST, { ...LOST, host: undefined, quorum: false });
  page.pass(GROUP_WORKS_MS - 1);
  assert.deepEqual(page.see({ ...BRIDGE, status: status(7, { provisional: true }) }), []);
  assert.deepEqual(page.pass(PROBE_MS), ["enter"]);
});

test("a page that has slept does not give up its log on what it knew before", () => {
  for (const page of [meeting(3), new Page(OUTRANKED)]) {
    assert.ok(!page.see({ now: 60_000 }).includes("hand in"));
    assert.ok(page.pass(MEETING_MS).includes("hand in"));
  }
});

test("a group that has elected a leader while it had no relay stays together", () => {
  const page = new Page({ ...BRIDGE, status: status(5, { term: 1 }) }, LOST, { term: 2 });
  page.see({ ...BRIDGE, status: status(7) });
  assert.equal(page.mode, "meeting");
});

test("a host that goes straight to another bridge keeps its epoch for the meeting", () => {
  const page = new Page({ ...BRIDGE, host: host("own") }, LOST, { ...BRIDGE, status: status(7) });
  assert.equal(page.mode, "meeting");
});

test("a straggler without a quorum follows a firm epoch at once", () => {
  const page = meeting(7);
  page.see({ quorum: false, host: undefined, status: status(7, { provisional: true }) });
  assert.equal(page.mode, "meeting");
  page.see({ status: status(7) });
  assert.equal(page.mode, "bridged");
});

test("a group that has elected a host while the bridge was silent stays together", () => {
  const page = new Page({ ...BRIDGE, status: status(5, { term: 1 }) });
  page.pass(2 * MEETING_MS);
  page.see({ overdueFor: BRIDGE_QUIET_MS });
  page.see({ term: 2 });
  page.see({ overdueFor: 0 });
  assert.deepEqual(page.see({ status: status(7) }), []);
  assert.equal(page.paths.followsRelay, false);
  page.see({ status: status(5, { term: 2 }) });
  assert.equal(page.mode, "bridged");
});

test("a node that has missed its removal resigns, but not one that only misses its leader", () => {
  const serves = { quorum: true, host: "node-h" };
  for (const [more, actions] of [
    [{ ...serves, successors: ["node-h"] }, ["resign"]],
    [{ ...serves, successors: ["node-h", "node-a"] }, []],
    [{ ...serves, successors: ["node-h"], quorum: false }, []],
  ] as const) {
    const told = status(5, { ...more, successors: [...more.successors] });
    const page = new Page({ ...BRIDGE, status: told, member: "node-a", quorum: false });
    assert.deepEqual(page.pass(MEETING_MS - 1), []);
    assert.deepEqual(page.pass(TICK_MS), actions);
  }
});
