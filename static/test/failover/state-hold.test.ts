/** A page never sees its acknowledged request vanish, unless it is told. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { Session, type Answered } from "../../src/client/session";
import { StateHold } from "../../src/failover/state-hold";
import type { Change, Failure, Pong, State } from "../../src/protocol/frames";
import type { NetToPage } from "../../src/protocol/workers";
import { IDLE_TICK_MS, MISSING_MS, PROBE_MS } from "../../src/timing";

const STATE: State = { type: "state", epoch: 7, index: 10, value: {} };
const CHANGE: Change = { type: "change", epoch: 7, after: 10, index: 11, patch: [] };
const REFUSED = { code: "full", message: "" };

function answer(serial: number, error: Failure | null = null): [number, Answered] {
  const reply = { type: "reply", serial, payload: "yes", error, provisional: false } as const;
  return [serial, { session: 3, request: serial, reply }];
}

function lacks(serials: number[], more: object = {}): NonNullable<Pong["missing"]> {
  return { epoch: 7, index: 10, serials, ...more };
}

function inShort(news: readonly NetToPage[]): string[] {
  return news.map((one) => {
    if (one.kind !== "turned") return one.kind;
    const { turned } = one;
    const answers = [turned.before, turned].map(({ reply, error }) => error?.code ?? reply);
    return JSON.stringify([turned.request, ...answers, turned.outOfReach ?? ""])
      .replaceAll(/\W+/g, " ")
      .trim();
  });
}

/** A page of epoch 5 that has just got the state of epoch 7. */
function holding(answered = new Map([answer(1), answer(2), answer(3, REFUSED)])): StateHold {
  const hold = new StateHold(answered, 5);
  assert.ok(hold.take(STATE, 0));
  return hold;
}

/** The same, after it has waited in vain for its second request. */
function told(hold = holding()): StateHold {
  for (const now of [0, MISSING_MS - 1]) assert.deepEqual(hold.answer(lacks([2]), now), []);
  assert.deepEqual(inShort(hold.answer(lacks([2]), MISSING_MS)), ["2 yes yes true", "stream"]);
  return hold;
}

test("nothing is held within an epoch, or for a page with nothing to lose", () => {
  const same = new StateHold(new Map([answer(1)]), 7);
  assert.deepEqual([same.waitsFor(0), same.waitsFor(8)], [false, true]);
  for (const hold of [same, new StateHold(new Map([answer(1, REFUSED)]), 5)]) {
    assert.ok(!hold.waitsFor(7) && !hold.take(STATE, 0) && !hold.take(CHANGE, 0));
    assert.deepEqual([hold.question(0), hold.askAt], [undefined, Infinity]);
  }
});

test("a page asks until its requests are there, and gets the state with its changes at once", () => {
  const hold = holding();
  const requests = { epoch: 7, session: 3, serials: [1, 2] };
  const ping = { type: "ping", n: 0, requests };
  assert.deepEqual(hold.question(0), ping);
  assert.deepEqual(hold.answer(lacks([2]), 1), []);
  assert.equal(hold.question(PROBE_MS - 1), undefined);
  assert.deepEqual(hold.question(PROBE_MS), { ...ping, requests: { ...requests, serials: [2] } });
  assert.ok(hold.take(CHANGE, PROBE_MS) && hold.waitsFor(7));
  const news = hold.answer(lacks([], { index: 11 }), PROBE_MS);
  assert.deepEqual(news, [{ kind: "stream", frame: STATE, changes: [CHANGE] }]);
  assert.deepEqual([hold.waitsFor(7), hold.question(MISSING_MS)], [false, undefined]);
});

test("an answer about another epoch, or about changes yet to come, releases nothing", () => {
  for (const more of [{ epoch: 6 }, { index: 11 }]) {
    assert.deepEqual(holding().answer(lacks([], more), 0), []);
  }
});

test("a third epoch replaces the held one, and must have all requests itself", () => {
  const hold = holding();
  hold.answer(lacks([2]), 0);
  hold.take(CHANGE, 0);
  const frame = { ...STATE, epoch: 8 };
  hold.take(frame, MISSING_MS);
  assert.deepEqual(hold.answer(lacks([1], { epoch: 8 }), MISSING_MS), []);
  const news = hold.answer(lacks([], { epoch: 8 }), MISSING_MS);
  assert.deepEqual(news, [{ kind: "stream", frame, changes: [] }]);
});

test("a request that is out of reach is reported once, and once more when it arrives", () => {
  const hold = told();
  assert.ok(hold.question(MISSING_MS));
  assert.equal(hold.askAt, MISSING_MS + IDLE_TICK_MS);
  const news = [[2], [], []].map((serials) => inShort(hold.answer(lacks(serials), MISSING_MS)));
  assert.deepEqual(news, [[], ["2 yes yes false"], []]);
});

test("another answer to a request that was out of reach is reported once", () => {
  const session = new Session();
  const hold = told(holding(session.answered.set(...answer(2))));
  session.handleOutcome({ ...answer(2, REFUSED)[1].reply, type: "outcome", index: 11 }, 0);
  const news = session
    .drain()
    .changedReplies.map((turned) => ({ kind: "turned", turned }) as const);
  assert.deepEqual(inShort([...news, ...hold.answer(lacks([]), MISSING_MS)]), ["2 yes full"]);
});

test("an answer about a later session confirms nothing of an earlier one", () => {
  const answered = new Map([answer(2)]);
  const hold = told(holding(answered));
  answered.set(3, { ...answer(3)[1], session: 4 });
  hold.take({ ...STATE, epoch: 8 }, MISSING_MS);
  assert.deepEqual(inShort(hold.answer(lacks([], { epoch: 8 }), MISSING_MS)), ["stream"]);
});

test("a request that has arrived is reported after the state that has it", () => {
  const hold = told();
  hold.take({ ...STATE, epoch: 8 }, MISSING_MS);
  const news = inShort(hold.answer(lacks([], { epoch: 8 }), MISSING_MS));
  assert.deepEqual(news, ["stream", "2 yes yes false"]);
});

test("a page does not wait twice for the same request", () => {
  const hold = told();
  hold.take({ ...STATE, epoch: 8 }, MISSING_MS);
  assert.deepEqual(inShort(hold.answer(lacks([2], { epoch: 8 }), MISSING_MS)), ["stream"]);
});

test("a page does not wait for a changed answer, or for what it never sent", () => {
  const answered = new Map([answer(1)]);
  const hold = holding(answered);
  answered.set(...answer(1, REFUSED));
  assert.deepEqual(inShort(hold.answer(lacks([1, 99]), 0)), ["stream"]);
});

test("the wait begins with the relay's first answer, and its next state does not prolong it", () => {
  const hold = holding();
  assert.deepEqual(hold.answer(lacks([2]), MISSING_MS), []);
  hold.take(STATE, MISSING_MS + 1);
  assert.equal(hold.answer(lacks([2]), 2 * MISSING_MS).at(-1)?.kind, "stream");
});
