/** The kit's descriptions of a connection's state. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { NOTHING_KNOWN, toStatus } from "../../src/client/status";
import {
  adviceInWords,
  coverInWords,
  errorInWords,
  hostInWords,
  stateInWords,
} from "../../src/kit/words";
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
  const known = { hostSeen: true, hostId: "n1", participants: 5, presenters: 1 };
  return { ...toStatus(NOTHING_KNOWN, state), ...known, ...more };
}

test("every state has its own text, which the app can override", () => {
  const texts = STATES.map((state) => stateInWords(status(state, { presenter: true })));
  assert.equal(new Set(texts).size, STATES.length);
  const own = { "taking-over": "Your vote is kept" };
  assert.equal(stateInWords(status("taking-over"), own), "Your vote is kept");
  assert.equal(stateInWords(status("connected"), own), "Connected");
  assert.deepEqual(
    STATES.filter((state) => adviceInWords(status(state)) !== ""),
    ["no-quorum", "no-bridge"],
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

test("only a presenter is told that the class is provisional", () => {
  const own = { connected: "Verbunden", provisional: "Einige fehlen" };
  assert.equal(stateInWords(status("provisional")), "Connected");
  assert.equal(stateInWords(status("provisional"), own), "Verbunden");
  assert.equal(stateInWords(status("provisional", { presenter: true }), own), "Einige fehlen");
});

test("a presenter whose laptop has lost all phones is not told that the class goes on", () => {
  const alone = { presenter: true, participants: 2, presenters: 2 };
  assert.equal(stateInWords(status("provisional", alone)), "No student’s phone is connected");
  assert.equal(stateInWords(status("provisional", alone), { alone: "Allein" }), "Allein");
  assert.equal(stateInWords(status("provisional", alone), { provisional: "Fehlen" }), "Fehlen");
  assert.equal(stateInWords(status("connected", alone)), "Connected");
  assert.equal(coverInWords(status("provisional", alone)), "");
});

test("a page that waits for its bridge's first status is not told that it cannot reach it", () => {
  const joining = { hostSeen: false, bridge: "http://192.0.2.1:8765" };
  assert.equal(stateInWords(status("offline", joining)), "Getting ready…");
  assert.match(stateInWords(status("offline", { ...joining, bridge: null })), /^Can’t reach/);
});

test("a page that looks for its class says so, in the app's language", () => {
  const searching = status("offline", { searching: true });
  assert.equal(stateInWords(searching), "Looking for your class…");
  assert.equal(stateInWords(searching, { offline: "Getrennt" }), "Getrennt");
  assert.equal(stateInWords(searching, { offline: "Getrennt", searching: "Suche" }), "Suche");
  assert.equal(stateInWords(status("connected", { searching: true })), "Connected");
});

test("a tab may be closed only if another one is awake", () => {
  const hosting = { hosting: true, successors: ["n1", "n2", "n3"], standbys: 5 };
  const words = (awakeStandbys: number, own = {}): string =>
    hostInWords(status("connected", { ...hosting, awakeStandbys }), own);
  assert.match(words(0), /^Keep this tab open/);
  assert.equal(words(1), "Safe to close: 1 device can take over");
  assert.equal(words(2), "Safe to close: 2 devices can take over");
  assert.equal(words(2, { hostSafe: "Reserve: {}" }), "Reserve: 2");
  assert.match(hostInWords(status("connected")), /another tab hosts/);
  assert.equal(hostInWords(status("offline", hosting)), "");
  assert.equal(hostInWords(status("no-bridge")), "");
});

test("a presenter is told whether the laptop is needed, and what helps", () => {
  const presenter = true;
  assert.match(coverInWords(status("connected", { presenter })), /stay awake.*ftweb bridge/);
  const covered = status("provisional", { presenter, survivesLaptop: true });
  assert.match(coverInWords(covered), /can go on without the laptop/);
  const hall = { ...covered, survivingPages: { count: 96, total: 140 } };
  assert.match(coverInWords(hall), /^96 of 140 pages would go on .* second laptop/);
  assert.equal(coverInWords(hall, { laptopPartly: "{} von {}" }), "96 von 140");
  assert.equal(coverInWords(status("connected")), "");
  for (const state of ["offline", "no-quorum", "no-bridge"] as const) {
    assert.equal(coverInWords(status(state, { presenter })), "", state);
  }
});

test("errors: known ones in plain words, an app's refusals as they are", () => {
  assert.match(errorInWords({ code: "too_large", message: "65537 bytes" }), /too long/);
  assert.equal(errorInWords({ code: "seat_taken", message: "Taken." }), "Taken.");
  assert.match(errorInWords(undefined), /try again/);
});
