/** Pages that sleep, and find their class again without a relay. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { TAB } from "../../src/client/targets";
import { isWay } from "../../src/peers/ways";
import {
  CHANNELS_ACCEPTED,
  GROUP_WORKS_MS,
  LISTENERS_KEPT,
  RARE_ROUND_MS,
  ROUND_CAP_MS,
  SECOND_WAYS_BELOW,
  TICK_MS,
} from "../../src/timing";
import { raft, Room, type Tab } from "../support/tabs";
import { hosting } from "../support/hosting";

/** Long enough for all channels and ways back. */
const READY_MS = 5_000;

/** Phones at a bridge, all of which are members, and the page "x". */
function lesson<const Names extends string[]>(
  ...names: Names
): [Room, Tab, ...{ [Place in keyof Names]: Tab }] {
  const room = new Room(names.map((name) => `node-${name}`));
  const tabs = ["x", ...names].map((name) => room.add(name));
  for (const tab of tabs) tab.update({ viaBridge: true, remote: true });
  room.pass(READY_MS);
  return [room, ...tabs] as ReturnType<typeof lesson<Names>>;
}

/** The bridge is gone, and these tabs are out of reach and lose their sockets. */
function sleep(room: Room, ...sleepers: Tab[]): void {
  for (const tab of room.tabs) {
    tab.update({ viaBridge: false, connected: false });
    tab.socket.running = false;
  }
  for (const tab of sleepers) {
    tab.dead = true;
    tab.loseSockets();
  }
  room.pass(60_000);
}

/** Whether messages get through. A channel that has died may still count as open. */
function reaches(room: Room, from: Tab, to: Tab): boolean {
  const before = to.got.length;
  from.peers.sendRaft(raft(`node-${from.name}`, `node-${to.name}`));
  room.pass(10);
  return to.got.length > before;
}

// --- making them ---------------------------------------------------------------------------------

test("every page has a way back to each member, and two to a presenter's phone", () => {
  const [, x, remote, a] = lesson("remote", "a");
  assert.deepEqual(x.listeners, ["remote", "a"]);
  assert.deepEqual(remote.peers.listener.sleepers.sort(), ["a", "x"]);
  assert.deepEqual([x.peers.listener.sleepers, x.ways, a.ways], [[], 3, 4]);
});

test("a way back costs nothing while it waits", () => {
  const [room, x, a] = lesson("a");
  x.messages = a.messages = 0;
  room.pass(60_000);
  assert.deepEqual([x.messages, a.messages, room.clock.wait], [0, 0, undefined]);
});

test("a browser that cannot listen gives no ways back, but has its own", () => {
  const room = new Room(["node-a", "node-b"]);
  const [a, b] = [room.add("a", "calls"), room.add("b")];
  room.pass(READY_MS);
  assert.deepEqual([a.listeners, b.listeners], [["b"], []]);
});

test("the laptop is tried last, and does not count among the phones", () => {
  const room = new Room(["node-a", "node-laptop"]);
  const [x, a] = [room.add("x"), room.add("a"), room.add("laptop")];
  a.update({ remote: true });
  x.update({ viaBridge: true });
  room.pass(READY_MS);
  assert.deepEqual([x.listeners, x.peers.sleeper.phones], [["a", "laptop"], 1]);
});

test("a new channel keeps the ways, unless the listener has slept or moved", () => {
  const changes = { nothing: 0, slept: 1, moved: 1 };
  for (const [change, made] of Object.entries(changes)) {
    const [room, x, a] = lesson("a");
    if (change === "slept") a.peers.woke();
    if (change === "moved") a.address = "192.0.2.99";
    x.peers.closeAll({ frozen: true });
    room.pass(READY_MS);
    assert.deepEqual([x.open, x.count("prepare"), x.ways, a.ways], [["a"], 1 + made, 1, 1], change);
  }
});

test("a page that is closed withdraws its ways", () => {
  const [room, x, a] = lesson("a");
  x.peers.closeAll();
  x.update({ connected: false });
  room.pass(READY_MS);
  assert.deepEqual([x.ways, a.ways, a.peers.listener.sleepers], [0, 0, []]);
});

test("only a member can make a page prepare an offer", () => {
  const [room, x, a] = lesson("a");
  x.peers.ofClient("a")?.send("r", JSON.stringify({ kind: "ask", id: "-1" }));
  room.pass(READY_MS);
  assert.equal(a.count("prepare"), 0);
});

test("a call cannot take over a way by its name", () => {
  const [room, x, a] = lesson("a");
  const link = [...a.ends.keys()].find(isWay) ?? "";
  const end = a.ends.get(link);
  const source = { ...x.source, client_id: "liar" };
  const offer = { to: "a", link, kind: "offer", sdp: "", source, node_id: null } as const;
  a.peers.handleSignal({ type: "signal", ...offer });
  room.pass(10);
  assert.ok(end !== undefined && a.ends.get(link) === end);
});

test("ways to former members make room for new ones, but those to a presenter stay", () => {
  const [room, x, remote] = lesson("remote");
  remote.peers.closeAll({ frozen: true });
  remote.dead = true;
  for (let number = 0; number < LISTENERS_KEPT + 3; number++) {
    room.successors.splice(0, 1, `node-m${number}`);
    const member = room.add(`m${number}`);
    member.update({ remote: true });
    x.update({ successors: [...room.successors] });
    room.pass(READY_MS);
    member.peers.closeAll({ frozen: true });
    member.dead = true;
  }
  const { listeners } = x;
  assert.deepEqual(listeners.slice(0, 2), ["remote", `m${LISTENERS_KEPT + 2}`]);
  assert.deepEqual([listeners.length, x.ways], [LISTENERS_KEPT, LISTENERS_KEPT + 1]);
});

test("one phone that poses as many takes no other phone's way", () => {
  const [room, x, remote] = lesson("remote");
  x.peers.closeAll({ frozen: true });
  x.dead = true;
  for (let number = 0; number < CHANNELS_ACCEPTED + 5; number++) {
    const liar = room.add(`liar${number}`);
    liar.address = "192.0.2.66";
    room.pass(2_000);
    liar.peers.closeAll({ frozen: true });
    liar.update({ connected: false });
  }
  const { sleepers } = remote.peers.listener;
  assert.deepEqual([sleepers.length, sleepers[0]], [CHANNELS_ACCEPTED, "x"]);
  assert.ok(remote.ways <= CHANNELS_ACCEPTED + SECOND_WAYS_BELOW / 2);
});

// --- using them ----------------------------------------------------------------------------------

test("a page returns after every sleep, although it has lost its sockets", () => {
  const [room, x, a] = lesson("a");
  for (let round = 1; round <= 5; round++) {
    sleep(room, x);
    x.wake();
    room.pass(2 * TICK_MS);
    assert.ok(reaches(room, x, a) && reaches(room, a, x));
    assert.deepEqual([x.open, a.open, x.count("knock"), x.ways], [["a"], ["x"], round, 1]);
  }
  const knock = x.orders.find(({ order }) => order === "knock");
  assert.ok(knock && "sdp" in knock && knock.sdp.includes(` ${a.address} 5000 `));
});

test("a way is not spent on a listener that is out of reach", () => {
  const [room, x, a] = lesson("a");
  a.dead = true;
  for (let round = 0; round < 3; round++) {
    sleep(room, x);
    x.wake();
    room.pass(60_000);
    assert.deepEqual([x.count("knock"), x.status.facts.searching], [0, true]);
  }
  a.dead = false;
  a.update({ connected: false, ...hosting(2, 1) });
  room.pass(ROUND_CAP_MS + TICK_MS);
  assert.deepEqual([x.relayChannels.host?.epoch, x.status.facts.searching], [2, false]);
});

test("a frozen listener's browser connects, and its page answers later", () => {
  const [room, x, a] = lesson("a");
  sleep(room, x);
  const waiting: (() => void)[] = (a.stalled = []);
  x.wake();
  room.pass(60_000);
  a.stalled = undefined;
  for (const deliver of waiting) deliver();
  room.pass(TICK_MS);
  assert.ok(reaches(room, x, a));
});

test("two members that wake together keep the same channel", () => {
  const [room, , a, b] = lesson("a", "b");
  a.dead = b.dead = true;
  sleep(room);
  for (const tab of [a, b]) for (const end of tab.ends.values()) if (end.other) end.socket = "lost";
  a.wake();
  b.wake();
  room.pass(2 * TICK_MS);
  assert.deepEqual([a.count("knock"), b.count("knock")], [1, 1]);
  assert.ok(reaches(room, a, b) && reaches(room, b, a));
});

test("the remote is tried first, and no other listener once it hosts", () => {
  const [room, x, , , remote] = lesson("a", "b", "remote");
  sleep(room, x);
  remote.update({ connected: false, ...hosting(2, 1) });
  x.wake();
  room.pass(3 * RARE_ROUND_MS);
  assert.deepEqual([x.count("probe"), x.relayChannels.host?.name], [1, `${TAB}remote`]);
});

test("a phone that is very busy sends one probe, and uses one way", () => {
  const [room, x, , , remote] = lesson("a", "b", "remote");
  sleep(room, x);
  remote.update({ connected: false, ...hosting(2, 1) });
  const waiting: (() => void)[] = (remote.stalled = []);
  x.probeMs = 4_000;
  x.wake();
  room.pass(2 * x.probeMs + 5_000);
  remote.stalled = undefined;
  for (const deliver of waiting) deliver();
  room.pass(RARE_ROUND_MS);
  assert.deepEqual([x.count("probe"), x.count("knock"), x.open], [1, 1, ["remote"]]);
});

test("no way is tried while a bridge answers, or a host whose channel has lasted", () => {
  for (const bridge of [true, false]) {
    const [room, x, a] = lesson("a", "b");
    if (!bridge) a.update({ ...hosting(1, 2) });
    room.pass(10);
    x.socket.connected = bridge;
    x.wake();
    room.pass(3 * RARE_ROUND_MS);
    assert.deepEqual([x.count("probe"), x.status.facts.searching], [0, false]);
  }
});

test("a remote that alone may host finds the phones after its own sleep, and only then", () => {
  const room = new Room(["node-remote"]);
  const remote = room.add("remote");
  const phones = Array.from({ length: LISTENERS_KEPT + 2 }, (_, n) => room.add(`x${n}`));
  for (const tab of room.tabs) tab.update({ viaBridge: true, remote: true, helpers: [] });
  room.pass(READY_MS);
  remote.update({ ...hosting(1, 2) });
  remote.relayChannels.own = { ...hosting(1, 2) };
  for (const tab of phones) tab.dead = true;
  sleep(room);
  remote.socket.running = true;
  remote.seeker.review();
  room.pass(3 * RARE_ROUND_MS);
  assert.equal(remote.count("probe"), 0, "the phones have ways of their own");
  for (const tab of phones) tab.dead = false;
  sleep(room, remote);
  remote.wake();
  room.pass(READY_MS + 2 * TICK_MS);
  for (const tab of phones) assert.equal(tab.relayChannels.host?.name, `${TAB}remote`);
});

test("a page that has not noticed its sleep searches once a request meets with silence", () => {
  const [room, x, a, laptop] = lesson("a", "laptop");
  laptop.update({ remote: false, ...hosting(1, 2) });
  room.pass(10);
  laptop.dead = true;
  x.loseSockets();
  x.socket.running = x.socket.connected = true;
  x.status.update({ pending: 1 });
  x.seeker.requested();
  room.pass(TICK_MS);
  x.socket.unansweredFor = TICK_MS;
  room.pass(GROUP_WORKS_MS + 2 * TICK_MS);
  assert.ok(reaches(room, x, a));
});

test("a device that is shut out has no way back", () => {
  const [room, x, a] = lesson("a");
  sleep(room, x);
  a.peers.closeTo(({ client_id }) => client_id === "x");
  x.wake();
  room.pass(RARE_ROUND_MS);
  assert.deepEqual([a.open, a.ways], [[], 0]);
});

test("a way does not let a tab claim a node that the relay has placed elsewhere", () => {
  const [room, x, a, b] = lesson("a", "b");
  sleep(room, x, a);
  x.update({ connected: false, nodeId: "node-a" });
  for (const tab of [x, a]) {
    tab.wake();
    room.pass(RARE_ROUND_MS);
  }
  assert.ok(x.peers.sendRaft(raft("node-a", "node-b")));
  room.pass(10);
  assert.deepEqual([b.open, b.got], [["a", "x"], []]);
});

// --- finding a host ------------------------------------------------------------------------------

/** While "x" slept, "late" has come and hosts. Only "a" has a channel to it. */
function withNewHost(): { room: Room; x: Tab; a: Tab; late: Tab } {
  const [room, x, a] = lesson("a");
  x.dead = true;
  room.successors.splice(0, 1, "node-late");
  const late = room.add("late");
  late.update({ ...hosting(1, 2) });
  a.update({ successors: ["node-late"] });
  room.pass(READY_MS);
  sleep(room, x);
  return { room, x, a, late };
}

test("a listener that does not host passes on a call to the host", () => {
  const { room, x, late } = withNewHost();
  x.wake();
  room.pass(2 * TICK_MS);
  assert.deepEqual([x.relayChannels.host?.name, late.open], [`${TAB}late`, ["a", "x"]]);
  const [, accept] = x.orders.filter(({ order }) => order === "accept");
  assert.ok(accept && "sdp" in accept && accept.sdp.includes(` ${late.address} 5000 `));
});

test("a page keeps its channel to a new host while its bridge is only silent", () => {
  const { room, x, late } = withNewHost();
  x.update({ connected: true, viaBridge: true, successors: [] });
  [x.socket.connected, x.socket.unansweredFor] = [true, TICK_MS];
  x.wake();
  room.pass(RARE_ROUND_MS);
  assert.deepEqual([x.count("knock"), reaches(room, x, late)], [1, true]);
});

test("a go-between cannot call as somebody else", () => {
  const { room, x, a, late } = withNewHost();
  const offer = { to: "late", link: "1", kind: "offer", sdp: "its own" };
  const proof = `x ${JSON.stringify(["1", "offer", "what x has signed"])}`;
  const from = { source: x.source, addresses: [] };
  const answers = late.count("answer");
  a.peers.ofClient("late")?.send("g", JSON.stringify({ ...offer, proof, from }));
  room.pass(TICK_MS);
  assert.equal(late.count("answer"), answers);
});

test("a member without a host is sought by a page that returns", () => {
  const [room, x, a] = lesson("a");
  sleep(room, x);
  a.socket.running = true;
  a.seeker.review();
  room.pass(RARE_ROUND_MS);
  assert.equal(a.sought, 0, "a phone that is alone may have left the room");
  x.wake();
  room.pass(TICK_MS);
  assert.ok(a.sought > 0);
});

test("a page that is no member leaves the epoch to the member that asks it", () => {
  const [room, x, a] = lesson("a");
  sleep(room);
  for (const tab of [x, a]) tab.wake();
  room.pass(RARE_ROUND_MS);
  assert.deepEqual([x.sought, a.sought > 0], [0, true]);
});

test("a member at a bridge is not sought", () => {
  const [room, x, a] = lesson("a");
  sleep(room, x);
  a.socket.connected = true;
  x.wake();
  room.pass(RARE_ROUND_MS);
  assert.deepEqual([x.open, a.sought], [["a"], 0]);
});

test("a remote goes on alone, but only once a tab has served it", () => {
  for (const via of ["http://192.0.2.200", `${TAB}own`]) {
    const [room, x, remote, a] = lesson("remote", "a");
    sleep(room, x, a);
    remote.status.update({ via });
    remote.socket.running = true;
    remote.seeker.review();
    room.pass(GROUP_WORKS_MS + TICK_MS);
    assert.equal(remote.sought > 0, via.startsWith(TAB));
  }
});

test("a page that has stayed awake leaves the members time for their election", () => {
  const [room, x, a] = lesson("a", "b");
  sleep(room);
  x.socket.running = true;
  x.messages = 0;
  x.seeker.review();
  room.pass(GROUP_WORKS_MS - 1);
  assert.deepEqual([x.messages, a.sought], [0, 0]);
  room.pass(TICK_MS);
  assert.ok(a.sought > 0);
});
