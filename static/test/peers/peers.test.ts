/** Tabs that call one another, with a fake page and network. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { isOfAnotherEpoch } from "../../src/peers/envelope";
import { isWay } from "../../src/peers/ways";
import type { Source } from "../../src/protocol/frames";
import {
  BEAT_MS,
  BEATS_MISSED,
  BRANCH_FORKS,
  CHANNEL_BACKLOG_BYTES,
  CHANNELS_ACCEPTED,
  CONNECT_MS,
  FRAME_CHARS,
  PIECE_CHARS,
  PROBE_HOST_MS,
  PROBE_MS,
  REDIAL_BASE_MS,
  REDIAL_CAP_MS,
  SETTLED_MS,
  STANDBY_BEAT_MS,
} from "../../src/timing";
import { raft, Room, type Tab } from "../support/tabs";
import { hosting } from "../support/hosting";

/** Three members, all with channels to one another. */
function members(): { room: Room; a: Tab; b: Tab; c: Tab } {
  const room = new Room(["node-a", "node-b", "node-c"]);
  const [a, b, c] = [room.add("a"), room.add("b"), room.add("c")];
  room.pass(2_000);
  return { room, a, b, c };
}

test("members open one channel to each other member", () => {
  const { a, b, c } = members();
  assert.deepEqual(
    [a.open, b.open, c.open],
    [
      ["b", "c"],
      ["a", "c"],
      ["a", "b"],
    ],
  );
  assert.equal(a.calls + b.calls + c.calls, 3);
});

test("others open channels to every successor, and not to one another", () => {
  const names = ["a", "b", "c", "d", "e"];
  const room = new Room(names.map((name) => `node-${name}`));
  for (const name of names) room.add(name);
  const [x, y] = [room.add("x"), room.add("y")];
  for (const tab of room.tabs) tab.update({ viaBridge: true });
  room.pass(5_000);
  assert.deepEqual([x.open, y.open], [names, names]);
});

test("without a relay nothing can be signaled, so nobody calls", () => {
  const room = new Room(["node-a"]);
  room.add("a");
  const x = room.add("x");
  x.update({ connected: false });
  room.pass(5_000);
  assert.equal(x.calls, 0);
  x.update({ connected: true });
  room.pass(1_000);
  assert.deepEqual(x.open, ["a"]);
});

test("a browser without WebRTC does not answer calls", () => {
  const room = new Room(["node-a"]);
  room.add("a", "none");
  const x = room.add("x");
  room.pass(3 * REDIAL_BASE_MS);
  assert.deepEqual(x.open, []);
  assert.ok(x.calls >= 1 && x.calls <= 3, `${x.calls} calls`);
});

test("a failed call is retried with backoff", () => {
  const room = new Room(["node-a"]);
  const a = room.add("a");
  a.deaf = true;
  const x = room.add("x");
  room.pass(20 * CONNECT_MS);
  assert.ok(x.calls >= 3 && x.calls <= 8, `${x.calls} calls`);
  a.deaf = false;
  room.pass(20 * CONNECT_MS);
  assert.deepEqual(x.open, ["a"]);
});

test("failed calls to a node that is long gone are forgotten", () => {
  const room = new Room(["node-a"]);
  const x = room.add("x");
  room.pass(REDIAL_CAP_MS);
  const { calls } = x;
  x.update({ successors: [] });
  room.pass(2 * REDIAL_CAP_MS);
  x.update({ successors: [] });
  room.pass(1_000);
  x.update({ successors: ["node-a"] });
  room.pass(REDIAL_CAP_MS);
  assert.equal(x.calls, 2 * calls, "the backoff starts over");
});

test("no more channels are taken than a tab can carry", () => {
  const room = new Room(["node-a"]);
  const a = room.add("a");
  for (let number = 0; number < CHANNELS_ACCEPTED + 5; number++) room.add(`x${number}`);
  room.pass(3_000);
  assert.equal(a.open.length, CHANNELS_ACCEPTED);
});

test("consensus frames need the right sender, recipient and epoch", () => {
  const { room, a, b, c } = members();
  assert.ok(a.peers.sendRaft(raft("node-a", "node-b")));
  room.pass(10);
  assert.deepEqual(b.got, [raft("node-a", "node-b")]);
  a.peers.sendRaft(raft("node-a", "node-b", 2));
  a.peers.sendRaft(raft("node-c", "node-b"));
  room.pass(10);
  assert.equal(b.got.length, 1);
  assert.equal(c.got.length, 0);
  assert.ok(!a.peers.sendRaft(raft("node-a", "node-unknown")));
  assert.ok(!a.peers.sendRaft("{}"));
});

test("the last duplicate key in an envelope wins, as in Python", () => {
  const { room, a, b } = members();
  const peer = a.peers.open.find(({ source }) => source.client_id === "b");
  const honest = raft("node-a", "node-b").slice(0, -1);
  for (const forged of [
    '"epoch":9',
    '"sender":"node-c"',
    '"s\\u0065nder":"node-c"',
    '"type":"lost"',
  ]) {
    peer?.send("n", `${honest},${forged}}`);
  }
  room.pass(10);
  assert.deepEqual(b.got, []);
  assert.ok(isOfAnotherEpoch(`${honest},"epoch":9}`, 1));
});

test("a tab cannot claim a node that the relay has placed elsewhere", () => {
  const { room, a, b, c } = members();
  c.update({ nodeId: "node-a" });
  room.pass(10);
  c.peers.sendRaft(raft("node-a", "node-b"));
  room.pass(10);
  assert.deepEqual(b.got, []);
  assert.ok(b.peers.sendRaft(raft("node-b", "node-a")));
  room.pass(10);
  assert.deepEqual([a.got.length, c.got.length], [1, 0]);
  c.update({ nodeId: "node-c" });
  room.pass(10);
  assert.ok(!b.lost.includes("node-a"), "it is still there");
});

test("with trusted hosting, only admitted devices may claim a node", () => {
  const room = new Room(["node-a"]);
  const [a, x] = [room.add("a"), room.add("x")];
  const helper = { device_id: "d-x", number: 1, trusted: false };
  a.update({ helpers: [helper] });
  x.update({ ...hosting(1, 9) });
  room.pass(2_000);
  assert.ok(x.peers.sendRaft(raft("node-x", "node-a")));
  room.pass(10);
  assert.deepEqual([a.open, a.relayChannels.host, a.got], [["x"], undefined, []]);
  a.update({ helpers: [{ ...helper, trusted: true }] });
  x.update({ ...hosting(1, 10) });
  room.pass(10);
  x.peers.sendRaft(raft("node-x", "node-a"));
  room.pass(10);
  assert.deepEqual([a.relayChannels.host?.term, a.got.length], [10, 1]);
});

test("one client's calls cannot take every channel", () => {
  const room = new Room(["node-a"]);
  const a = room.add("a");
  room.pass(10);
  const source: Source = { client_id: "flood", device_id: "d", presenter: false };
  for (let number = 0; number < CHANNELS_ACCEPTED; number++) {
    const link = `flood-${number}`;
    a.peers.handleSignal({
      type: "signal",
      to: "a",
      link,
      kind: "offer",
      sdp: "",
      source,
      node_id: null,
    });
  }
  const x = room.add("x");
  room.pass(2_000);
  assert.deepEqual(x.open, ["a"]);
});

test("only the tab that relays for us may send more than a frame", () => {
  const { room, a, b } = members();
  const toB = a.peers.open.find(({ source }) => source.client_id === "b");
  const toA = b.peers.open.find(({ source }) => source.client_id === "a");
  assert.ok(toA !== undefined);
  toA.relaysForUs = true;
  toB?.send("d", "x".repeat(2 * FRAME_CHARS));
  room.pass(10);
  assert.equal(b.heard.length, 1);
  toA.relaysForUs = false;
  toB?.send("d", "x".repeat(2 * FRAME_CHARS));
  room.pass(10);
  assert.ok(!b.open.includes("a"));
});

test("a guest that does not read is cut off", () => {
  const { room, a } = members();
  const peer = a.peers.open.find(({ source }) => source.client_id === "b");
  const end = a.ends.get(peer?.link ?? "") as unknown as { bufferedAmount: number };
  end.bufferedAmount = CHANNEL_BACKLOG_BYTES + 1;
  peer?.send("n", "consensus is repeated");
  assert.ok(a.open.includes("b"));
  peer?.send("d", "a message is not");
  room.pass(10);
  assert.ok(!a.open.includes("b"));
});

test("a long text travels in pieces and arrives whole", () => {
  const { room, a, b } = members();
  // Two halves of one character would be cut by a plain slice.
  const long = `x${"😀".repeat(2 * PIECE_CHARS)}`;
  const peer = a.peers.open.find(({ source }) => source.client_id === "b");
  peer?.send("u", long);
  peer?.send("u", "short");
  room.pass(10);
  assert.deepEqual(b.heard, [
    ["u", long],
    ["u", "short"],
  ]);
});

test("a killed tab is lost within a second and a half", () => {
  const { room, a, b, c } = members();
  c.dead = true;
  room.pass(BEATS_MISSED * BEAT_MS + 200);
  assert.deepEqual([a.lost, b.lost], [["node-c"], ["node-c"]]);
  assert.deepEqual(a.open, ["b"]);
});

test("a probe quickly reports only the silent tabs", () => {
  const { room, a, c } = members();
  c.dead = true;
  a.peers.probe();
  room.pass(PROBE_MS);
  assert.deepEqual(a.lost, ["node-c"]);
});

test("a probe does not take a busy phone for lost, even if it hosts", () => {
  const { room, a, b, c } = members();
  b.update({ remote: true, ...hosting(1, 4) });
  c.update({ remote: true });
  room.pass(2 * BEAT_MS);
  b.stalled = c.stalled = [];
  a.peers.probe();
  room.pass(2 * PROBE_MS);
  assert.deepEqual(a.lost, []);
});

test("a host that ends a moment after its bridge is noticed as fast", () => {
  const { room, a, b, c } = members();
  b.update({ ...hosting(1, 4) });
  a.peers.probe();
  room.pass(PROBE_MS / 2);
  b.dead = c.dead = true; // both have answered by now
  room.pass(2 * PROBE_MS);
  assert.deepEqual(a.lost, ["node-b"], "told once; of others only their beats tell");
  room.pass(PROBE_HOST_MS - 2 * PROBE_MS);
  assert.deepEqual(a.lost, ["node-b"]);
});

test("fast probing of the host stops after a while", () => {
  const { room, a, b } = members();
  b.update({ ...hosting(1, 4) });
  a.peers.probe();
  room.pass(PROBE_HOST_MS + PROBE_MS);
  b.dead = true;
  room.pass(2 * PROBE_MS);
  assert.deepEqual(a.lost, []);
});

test("a tab alone does nothing at all", () => {
  const room = new Room(["node-a"]);
  room.add("a");
  room.pass(1_000);
  assert.equal(room.clock.wait, undefined, "no timer runs");
});

test("channels are silent while there is a bridge, and detect losses quickly without one", () => {
  const room = new Room(["node-a", "node-b", "node-c"]);
  for (const name of ["a", "b", "c", "x"]) room.add(name).update({ viaBridge: true });
  const x = room.tabs.at(-1);
  const a = room.tabs[0];
  assert.ok(x !== undefined && a !== undefined);
  room.pass(10_000);
  assert.deepEqual(x.open, ["a", "b", "c"]);
  x.messages = a.messages = 0;
  room.pass(60_000);
  assert.deepEqual([x.messages, a.messages, room.clock.wait], [0, 0, undefined]);
  assert.deepEqual(x.open, ["a", "b", "c"]);

  for (const tab of room.tabs) tab.update({ viaBridge: false, connected: false });
  x.peers.probe();
  room.pass(60_000);
  assert.equal(x.messages, 0, "a page that is no member leaves them to their election");
  a.update({ ...hosting(1, 4) });
  room.pass(10);
  a.dead = true;
  room.pass(BEATS_MISSED * STANDBY_BEAT_MS + 200);
  assert.deepEqual([x.lost, x.open], [["node-a"], ["b", "c"]]);
});

test("a page that is no member keeps a dead channel to a phone, but not one to the laptop", () => {
  for (const remote of [true, false]) {
    const room = new Room(["node-a"]);
    const [a, x] = [room.add("a"), room.add("x")];
    a.update({ ...hosting(1, 4), remote });
    room.pass(CONNECT_MS);
    x.update({ connected: false });
    a.dead = true;
    room.pass(2 * BEATS_MISSED * STANDBY_BEAT_MS);
    const kept = [...x.ends].filter(([link]) => !isWay(link)).map(([, end]) => !end.closed);
    assert.deepEqual([x.open, kept], [[], [remote]]);
  }
});

test("after a takeover, other pages wait before they call a new successor", () => {
  const room = new Room(["node-a", "node-b"]);
  const [, , , x] = [room.add("a"), room.add("b"), room.add("c"), room.add("x")];
  room.pass(CONNECT_MS);
  x.update({ successors: ["node-a", "node-b", "node-c"] });
  room.pass(SETTLED_MS - 1);
  assert.deepEqual(x.open, ["a", "b"]);
  room.pass(SETTLED_MS + 500);
  assert.deepEqual(x.open, ["a", "b", "c"]);
});

/** Members whose channels have been idle for a while. */
function served(): ReturnType<typeof members> {
  const all = members();
  for (const tab of all.room.tabs) tab.update({ viaBridge: true });
  all.room.pass(60_000);
  return all;
}

test("when the bridge falls silent, a member finds out who has gone with it", () => {
  const { room, a, c } = served();
  c.dead = true;
  a.update({ bridgeSilent: true });
  room.pass((BEATS_MISSED - 1) * BEAT_MS);
  assert.deepEqual([a.lost, a.open], [["node-c"], ["b"]]);
});

test("an idle channel to a tab that has left the successors ends if the tab is dead", () => {
  const { room, a, c } = served();
  a.dead = true;
  c.update({ successors: ["node-c"] });
  room.pass(BEATS_MISSED * STANDBY_BEAT_MS);
  assert.deepEqual(c.open, ["b"]);
});

test("a member that was cut off gets its channels back, though the others noticed nothing", () => {
  const { room, a, c } = served();
  c.dead = true;
  c.update({ bridgeSilent: true });
  room.pass(BEATS_MISSED * BEAT_MS);
  assert.deepEqual([c.open, a.open], [[], ["b", "c"]]);
  c.dead = false;
  c.update({ bridgeSilent: false });
  room.pass(5 * REDIAL_BASE_MS);
  assert.deepEqual(c.open, ["a", "b"]);
});

test("a device that is shut out loses its channel", () => {
  const { room, a } = served();
  a.update({ connected: false, viaBridge: false });
  a.peers.closeTo(({ client_id }) => client_id === "c");
  room.pass(10 * REDIAL_BASE_MS);
  assert.deepEqual(a.open, ["b"]);
});

test("a tab that says goodbye is gone at once", () => {
  const { room, a, c } = members();
  c.peers.closeAll();
  room.pass(10);
  assert.deepEqual(a.lost, ["node-c"]);
  assert.deepEqual(a.open, ["b"]);
});

test("a tab that has stalled does not blame the others", () => {
  const { room, a } = members();
  room.clock.stall(10 * BEAT_MS);
  room.pass(BEAT_MS);
  assert.deepEqual(a.lost, []);
  assert.deepEqual(a.open, ["b", "c"]);
});

test("a new host is announced at once, and the latest term wins", () => {
  const { room, a, b, c } = members();
  b.update({ ...hosting(1, 4) });
  c.update({ ...hosting(1, 5) });
  room.pass(2);
  assert.equal(a.relayChannels.host?.name, "tab c");
  c.update({ hosts: null });
  room.pass(2);
  assert.equal(a.relayChannels.host?.name, "tab b");
});

test("a socket to a tab opens only after a round trip", () => {
  const { room, a, b } = members();
  b.relayChannels.own = { ...hosting(1, 4) };
  b.update({ ...hosting(1, 4) });
  room.pass(10);
  const join = (): { opened: number } => {
    const seen = { opened: 0 };
    const socket = a.relayChannels.host?.open();
    assert.ok(socket !== undefined);
    socket.onopen = () => (seen.opened += 1);
    room.pass(1);
    assert.equal(seen.opened, 0, "it has only been asked");
    room.pass(PROBE_MS);
    return seen;
  };
  assert.equal(join().opened, 1);
  assert.equal(join().opened, 1, "again, over the same channel");
  assert.deepEqual(
    b.heard.map(([letter]) => letter),
    ["o", "o"],
  );
  b.dead = true;
  assert.equal(join().opened, 0);
});

test("a node that is replaced is lost, its tab is not", () => {
  const { room, a, b } = members();
  b.update({ nodeId: "node-b2" });
  room.pass(2);
  assert.deepEqual(a.lost, ["node-b"]);
  assert.ok(a.open.includes("b"));
});

void test("when two calls cross, both ends keep the same channel", () => {
  const room = new Room(["node-a", "node-b"]);
  const a = room.add("a");
  const b = room.add("b");
  b.update({ successors: ["node-a"] }); // it does not know yet that it is a member: it calls, too
  room.pass(5000);
  assert.equal(a.calls + b.calls, 2, "they have crossed");
  assert.deepEqual([a.open, b.open], [["b"], ["a"]]);
  assert.deepEqual(
    a.peers.open.map((peer) => peer.link),
    b.peers.open.map((peer) => peer.link),
  );
  assert.deepEqual([a.lost, b.lost], [[], []]);
});

test("a host names its branch, within a limit", () => {
  const { room, a, b } = members();
  for (const length of [BRANCH_FORKS, BRANCH_FORKS + 1]) {
    const forks = Array.from({ length }, (): [number, number, number] => [1, 1, 1]);
    b.update({ hosts: [2, length], branch: { since: 1, forks } });
    room.pass(10);
    assert.equal(a.relayChannels.host?.branch?.forks.length, BRANCH_FORKS);
  }
});

// --- dormant channels ----------------------------------------------------------------------------

/** A host and a page without a relay or a spare, whose channel has stalled for long. */
function dormant(): { room: Room; a: Tab; x: Tab; recover: () => void } {
  const room = new Room(["node-a"]);
  const [a, x] = [room.add("a"), room.add("x")];
  room.pass(2_000);
  a.update({ connected: false, ...hosting(1, 4), remote: true });
  x.update({ connected: false });
  room.pass(10);
  const waiting: (() => void)[] = (x.stalled = []);
  room.pass(2 * CONNECT_MS);
  const recover = (): void => {
    x.stalled = undefined;
    for (const deliver of waiting) deliver();
    room.pass(10);
  };
  return { room, a, x, recover };
}

test("a dormant channel is reported once, carries nothing, and needs no timer", () => {
  const { room, x } = dormant();
  const { messages } = x;
  x.update({ connected: false, nodeId: "node-x2" });
  assert.ok(!x.peers.sendRaft(raft("node-x2", "node-a")));
  room.pass(60_000);
  assert.deepEqual([x.lost, x.open, x.relayChannels.host], [["node-a"], [], undefined]);
  assert.deepEqual([x.messages, room.clock.wait], [messages, undefined]);
});

test("a dormant channel opens again without a call, and brings the news", () => {
  const { room, a, x, recover } = dormant();
  a.update({ connected: false, ...hosting(1, 5) });
  recover();
  assert.deepEqual([a.open, x.open, x.calls, x.relayChannels.host?.term], [["x"], ["a"], 1, 5]);
  assert.deepEqual(x.heard, [["x", "1006"]], "a guest must join again");
  a.dead = true;
  room.pass((BEATS_MISSED + 1) * STANDBY_BEAT_MS);
  assert.deepEqual(x.lost, ["node-a", "node-a"], "it is watched again");
});

for (const [when, happen] of Object.entries<(tab: Tab, link: string) => void>({
  "a bridge is back": (tab) => tab.update({ viaBridge: true }),
  "the browser gives it up": (tab, link) => tab.peers.handleRtcReport({ kind: "undone", link }),
  "its device is shut out": (tab) => tab.peers.closeTo(() => true),
})) {
  test(`a dormant channel ends when ${when}`, () => {
    const { room, a, recover } = dormant();
    for (const link of a.ends.keys()) happen(a, link);
    room.pass(1_000);
    recover();
    assert.deepEqual([a.open, a.lost], [[], ["node-x"]]);
  });
}

test("a dormant channel does not stand in the way of a new call", () => {
  const { room, x } = dormant();
  x.stalled = undefined;
  x.update({ connected: true });
  room.pass(2_000);
  assert.deepEqual([x.open, x.calls], [["a"], 2]);
});

test("channels outlast the short list of a new epoch, and all stay while there is no bridge", () => {
  for (const bridge of [true, false]) {
    const { room, b } = served();
    for (const tab of room.tabs) tab.update({ successors: ["node-a"], viaBridge: bridge });
    room.pass(SETTLED_MS - 1);
    assert.deepEqual(b.open, ["a", "c"]);
    room.pass(1_000);
    assert.deepEqual(b.open, bridge ? ["a"] : ["a", "c"]);
  }
});

test("a page that is no member wakes two members, of which neither hosts", () => {
  const names = ["a", "b", "c", "d", "e"];
  const room = new Room(names.map((name) => `node-${name}`));
  const [host, ...others] = names.map((name) => room.add(name));
  const x = room.add("x");
  host?.update({ ...hosting(1, 4) });
  room.pass(CONNECT_MS);
  x.peers.tellMembers("w");
  room.pass(10);
  assert.deepEqual([host?.woken, others.filter(({ woken }) => woken > 0).length], [0, 2]);
});

test("a page can wake the members, and nobody else", () => {
  const room = new Room(["node-a", "node-b"]);
  const tabs = [room.add("a"), room.add("b"), room.add("c"), room.add("d")] as const;
  room.pass(CONNECT_MS);
  tabs[2].peers.tellMembers("w");
  tabs[0].peers.tellMembers("w");
  room.pass(10);
  assert.deepEqual(
    tabs.map(({ woken }) => woken),
    [1, 2, 0, 0],
  );
});
