/** The net worker speaks for a host whose view blocks Python, and at no other time. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { HEARTBEAT_MS } from "../../src/generated";
import { HeartbeatRepeater } from "../../src/tab/heartbeats";
import { ManualClock } from "../support/clock";

const append = (to: string, body: object = {}): string =>
  JSON.stringify({ type: "raft", epoch: 1, sender: "a", to, kind: "append_entries", body });

function make(): { clock: ManualClock; repeater: HeartbeatRepeater; sent: string[] } {
  const [clock, sent] = [new ManualClock(), Array<string>()];
  const repeater = new HeartbeatRepeater(clock, (text) => sent.push(text));
  repeater.noteFrame(append("b"));
  return { clock, repeater, sent };
}

test("a slow view has the last short heartbeat that wants an answer repeated", () => {
  const { clock, repeater, sent } = make();
  repeater.noteFrame(append("b", { reply: false }));
  repeater.noteFrame(append("b", { entries: "x".repeat(5000) }));
  repeater.beginView();
  clock.pass(10 * HEARTBEAT_MS);
  assert.deepEqual(sent, Array(10).fill(append("b")));
  repeater.endView();
  clock.pass(100 * HEARTBEAT_MS);
  assert.deepEqual([sent.length, repeater.isBusy], [10, false]);
});

test("short views in a row count too, unless Python sends its own heartbeats", () => {
  for (const speaks of [false, true]) {
    const { clock, repeater, sent } = make();
    for (let count = 0; count < 30; count++) {
      repeater.beginView();
      clock.pass(HEARTBEAT_MS / 3);
      repeater.endView();
      if (speaks) repeater.noteFrame(append("b"));
    }
    assert.equal(sent.length, speaks ? 0 : 10);
  }
});

test("nothing is repeated to a former member, or for a node that no longer leads", () => {
  const { clock, repeater, sent } = make();
  clock.pass(60_000);
  repeater.noteFrame(append("c"));
  repeater.beginView();
  clock.pass(HEARTBEAT_MS);
  repeater.forgetFrames();
  clock.pass(10 * HEARTBEAT_MS);
  assert.deepEqual(sent, [append("c")]);
});
