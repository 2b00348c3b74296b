/** The kit's descriptions of a connection's state. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { NOTHING_KNOWN, toStatus } from "../../src/client/status";
import { adviceInWords, errorInWords, hostInWords, stateInWords } from "../../src/kit/words";
import type { Condition, FtwebStatus } from "../../src/protocol/page-status";

const STATES: readonly Condition[] = [
  "connected",
  "provisional",
  "taking-over",
  "offline",
  "no-quorum",
  "no-bridge",
];

function status(state: Condition, more: Partial<FtwebStatus> = {}): FtwebStatus {
  return { ...toStatus(NOTHING_KNOWN, state), hostSeen: true, hostId: "n1", ...more };
}

test("every state has its own text, which the app can override", () => {
  assert.equal(new Set(STATES.map((state) => stateInWords(status(state)))).size, STATES.length);
  const own = { "taking-over": "Your vote is kept" };
  assert.equal(stateInWords(status("taking-over"), own), "Your vote is kept");
  assert.equal(stateInWords(status("connected"), own), "Connected");
  assert.deepEqual(
    STATES.filter((state) => adviceInWords(status(state)) !== ""),
    ["no-bridge"],
  );
});

test("before the first host nobody takes over, whatever the term", () => {
  const first = status("taking-over", { hostSeen: false, hostId: null, term: 3 });
  assert.equal(stateInWords(first, { "taking-over": "Switching host" }), "Getting ready…");
});

test("a refusal replaces the state's text, but a failed replica does not", () => {
  const refused = { code: "bad_token", message: "The join token is wrong." };
  assert.match(stateInWords(status("offline", { error: refused })), /scan the QR code/);
  const error = { code: "node_failed", message: "No memory." };
  assert.equal(stateInWords(status("connected", { error })), "Connected");
});

test("whether a tab may be closed", () => {
  const hosting = { hosting: true, bridges: ["b1"] };
  const words = (successors: string[]): string =>
    hostInWords(status("connected", { ...hosting, successors }));
  assert.match(words(["n1", "b1"]), /^Keep this tab open/, "a bridge runs no handlers");
  assert.equal(words(["n1", "n2", "b1"]), "Safe to close: 1 device can take over");
  assert.equal(words(["n1", "n2", "n3", "b1"]), "Safe to close: 2 devices can take over");
  assert.match(hostInWords(status("connected")), /another tab hosts/);
  const two = status("connected", { ...hosting, successors: ["n1", "n2", "n3"] });
  assert.equal(hostInWords(two, { hostSafe: "Reserve: {}" }), "Reserve: 2");
  assert.equal(hostInWords({ ...two, standbys: 11 }), "Safe to close: 11 devices can take over");
  assert.equal(hostInWords(status("offline", hosting)), "");
});

test("errors: known ones in plain words, an app's refusals as they are", () => {
  assert.match(errorInWords({ code: "too_large", message: "65537 bytes" }), /too long/);
  assert.equal(errorInWords({ code: "seat_taken", message: "Taken." }), "Taken.");
  assert.match(errorInWords(undefined), /try again/);
});
