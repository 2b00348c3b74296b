/** What the status element and the kit show, and to whom. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";

import type { Connection } from "../../src/client/connection";
import { mayContinue, showLine, shownState } from "../../src/client/status-line";
import { NOTHING_KNOWN, toStatus } from "../../src/client/status";
import { fakeDocument } from "../support/elements";

const connect = (): never => assert.fail("nothing was pressed");

test("a student's page is not coloured as provisional", () => {
  const status = toStatus(NOTHING_KNOWN, "provisional");
  assert.equal(shownState(status), "connected");
  assert.equal(shownState({ ...status, presenter: true }), "provisional");
  assert.equal(shownState({ ...status, state: "no-quorum" }), "no-quorum");
});

test("only a presenter may continue, and only if devices are what is missing", () => {
  const status = { ...toStatus(NOTHING_KNOWN, "no-quorum"), presenter: true };
  assert.equal(mayContinue(status), true);
  assert.equal(mayContinue({ ...status, presenter: false }), false);
  assert.equal(mayContinue({ ...status, state: "taking-over" }), false);
  assert.equal(mayContinue({ ...status, error: { code: "storage_failed", message: "" } }), false);
});

test("the button stays the same one while it is offered", () => {
  const line = fakeDocument();
  showLine(document.body, "Asleep.", true, connect);
  const [button] = line.all("button");
  assert.equal(button?.getAttribute("data-testid"), "continue-without");
  showLine(document.body, "Asleep.", true, connect);
  assert.equal(line.all("button")[0], button);
  showLine(document.body, "Asleep.", false, connect);
  assert.equal(line.textContent, "Asleep.");
});

test("the button continues over a connection of its own, and closes it", async () => {
  const calls: string[] = [];
  const connection = {
    continueWithoutThem: () => void calls.push("continue"),
    close: () => void calls.push("close"),
  } as Connection;
  const line = fakeDocument();
  showLine(document.body, "Asleep.", true, () => Promise.resolve(connection));
  line.all("button")[0]?.dispatchEvent(new Event("click"));
  await setImmediate();
  assert.deepEqual(calls, ["continue", "close"]);
});
