/** When a page wakes a group that rests. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { Rest } from "../../src/tab/rest";
import { DOUBT_MS, WAKE_AGAIN_MS } from "../../src/timing";
import { ManualClock } from "../support/clock";

/** A page that has heard nothing for a while. */
function idle(resting: boolean): { clock: ManualClock; woke: string[]; rest: Rest; hear(): void } {
  const clock = new ManualClock();
  const woke: string[] = [];
  let heardAt = clock.now();
  const rest = new Rest({
    clock,
    silentFor: () => clock.now() - heardAt,
    wakeNode: () => woke.push("node"),
    wakePeers: () => woke.push("peers"),
  });
  rest.setResting(resting);
  clock.pass(4_000);
  return { clock, woke, rest, hear: () => void (heardAt = clock.now()) };
}

test("a request that is answered wakes nobody", () => {
  const page = idle(true);
  page.rest.requested();
  page.clock.pass(10);
  page.hear();
  page.clock.pass(WAKE_AGAIN_MS);
  assert.deepEqual(page.woke, []);
});

test("requests that meet with silence wake the members, but not each time", () => {
  const { clock, woke, rest } = idle(false);
  rest.requested();
  rest.requested();
  clock.pass(DOUBT_MS);
  assert.deepEqual(woke, ["peers"]);
  clock.pass(WAKE_AGAIN_MS);
  rest.requested();
  clock.pass(DOUBT_MS);
  assert.deepEqual(woke, ["peers", "peers"]);
});

test("only a member that rests passes the call on", () => {
  const [asleep, awake] = [idle(true), idle(false)];
  asleep.rest.woken();
  awake.rest.woken();
  assert.deepEqual([asleep.woke, awake.woke], [["node", "peers"], []]);
});

test("silence at rest is not held against the bridge", () => {
  const { clock, rest } = idle(true);
  assert.equal(rest.silentFor, 0);
  rest.setResting(false);
  clock.pass(50);
  assert.equal(rest.silentFor, DOUBT_MS + 50);
});
