/** The watchdog and the pulse detect hangs, without false alarms. */

import assert from "node:assert/strict";
import { test } from "node:test";

import type { RequestId } from "../../src/protocol/frames";
import { LIVENESS_LIMIT_MS, LIVENESS_MS } from "../../src/timing";
import { LivenessCheck, Watchdog } from "../../src/tab/watchdog";
import { ManualClock } from "../support/clock";

const REQUEST = { client_id: "c1", session: 7, serial: 3 };
const OTHER = { client_id: "c2", session: 8, serial: 1 };
const SLICE = 1000;

function watchdog(): { clock: ManualClock; dog: Watchdog; stuck: (RequestId | undefined)[] } {
  const clock = new ManualClock();
  const stuck: (RequestId | undefined)[] = [];
  return { clock, stuck, dog: new Watchdog(clock, (request) => stuck.push(request)) };
}

test("a handler that never ends is found, and its request named", () => {
  const { clock, dog, stuck } = watchdog();
  dog.begin(REQUEST, SLICE);
  clock.pass(SLICE - 1);
  assert.deepEqual(stuck, []);
  clock.pass(1);
  assert.deepEqual(stuck, [REQUEST]);
  clock.pass(10 * SLICE);
  assert.equal(stuck.length, 1);
});

test("a handler that ends in time is not reported", () => {
  const { clock, dog, stuck } = watchdog();
  dog.begin(REQUEST, SLICE);
  clock.pass(SLICE - 1);
  dog.end();
  clock.pass(10 * SLICE);
  assert.deepEqual(stuck, []);
});

test("each handler has a slice of its own", () => {
  const { clock, dog, stuck } = watchdog();
  for (let round = 0; round < 5; round++) {
    dog.begin(REQUEST, SLICE);
    clock.pass(SLICE * 0.9);
    dog.end();
  }
  dog.begin(OTHER, SLICE);
  clock.pass(SLICE);
  assert.deepEqual(stuck, [OTHER]);
});

test("a watchdog that has stalled allows one more slice", () => {
  const { clock, dog, stuck } = watchdog();
  dog.begin(REQUEST, SLICE);
  clock.stall(60_000);
  assert.deepEqual(stuck, [], "what ended meanwhile may be in the queue");
  dog.end();
  clock.pass(10 * SLICE);
  assert.deepEqual(stuck, []);
});

test("a handler that outlasts the extra slice is reported", () => {
  const { clock, dog, stuck } = watchdog();
  dog.begin(REQUEST, SLICE);
  clock.stall(60_000);
  clock.pass(SLICE);
  assert.deepEqual(stuck, [REQUEST]);
});

function check(): { clock: ManualClock; heart: LivenessCheck; log: string[] } {
  const clock = new ManualClock();
  const log: string[] = [];
  const heart = new LivenessCheck(
    clock,
    () => log.push("asked"),
    () => log.push("dead"),
  );
  heart.alive();
  return { clock, heart, log };
}

test("a worker that answers is asked again and again", () => {
  const { clock, heart, log } = check();
  for (let round = 0; round < 3; round++) {
    clock.pass(LIVENESS_MS);
    clock.pass(LIVENESS_LIMIT_MS - 1);
    heart.alive();
  }
  assert.deepEqual(log, ["asked", "asked", "asked"]);
});

test("a silent worker is reported dead once", () => {
  const { clock, log } = check();
  clock.pass(LIVENESS_MS + LIVENESS_LIMIT_MS);
  assert.deepEqual(log, ["asked", "dead"]);
  clock.pass(10 * LIVENESS_LIMIT_MS);
  assert.equal(log.length, 2);
});

test("a liveness check that has stalled pings again", () => {
  const { clock, log } = check();
  clock.pass(LIVENESS_MS);
  clock.stall(10 * LIVENESS_LIMIT_MS);
  assert.deepEqual(log, ["asked", "asked"]);
  clock.pass(LIVENESS_LIMIT_MS);
  assert.deepEqual(log, ["asked", "asked", "dead"]);
});

test("an ended worker is not pinged", () => {
  const { clock, heart, log } = check();
  heart.end();
  clock.pass(10 * LIVENESS_LIMIT_MS);
  assert.deepEqual(log, []);
});
