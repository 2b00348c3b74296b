import assert from "node:assert/strict";
import { test } from "node:test";

import { isRemoved, mayIntroduce } from "../../src/peers/admission";

const PHONE = { client_id: "c", device_id: "abcdef", presenter: false };
const REMOTE = { ...PHONE, presenter: true };
const OPEN = { locked: false, latest: 1, began: 0, called: 0, removed: [], devices: [] };
const LOCKED = { ...OPEN, locked: true };

test("a device is removed by the start of its id, but no presenter is", () => {
  const door = { ...OPEN, removed: ["abc"] };
  const cases = [isRemoved(PHONE, door), isRemoved(REMOTE, door), isRemoved(PHONE, undefined)];
  assert.deepEqual(cases, [true, false, false]);
});

test("behind a locked door only members and presenters introduce a caller", () => {
  assert.ok(mayIntroduce(PHONE, false, OPEN, null) && mayIntroduce(PHONE, false, undefined, null));
  assert.ok(!mayIntroduce(PHONE, false, LOCKED, null));
  assert.ok(mayIntroduce(PHONE, true, LOCKED, null) && mayIntroduce(REMOTE, false, LOCKED, null));
});

test("where the presenter decides who may host, no other phone introduces one", () => {
  const helper = { device_id: PHONE.device_id, number: 1, trusted: true };
  assert.ok(!mayIntroduce(PHONE, false, OPEN, [{ ...helper, trusted: false }]));
  assert.ok(mayIntroduce(PHONE, false, OPEN, [helper]) && mayIntroduce(REMOTE, false, OPEN, []));
});
