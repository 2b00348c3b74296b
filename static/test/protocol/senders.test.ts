/** A tab checks a signal's sender as a bridge checks a hello's. The ids and the key are Python's. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { Prover } from "../../src/protocol/proof";
import { isSignedBy } from "../../src/protocol/senders";

const [DEVICE_KEY, PAGE, TOKEN] = ["0123456789abcdef".repeat(2), "a".repeat(32), "the token"];
const SOURCE = {
  client_id: "f6a2cf608d201f43a2f8556e9940b8ce",
  device_id: "386679d58dbe163eae93fe6aa75f6d8c",
  presenter: false,
};
const PRESENTER = { ...SOURCE, presenter: true };
const KEY = "c81df64129627acc881d387083cbbcb920671c65e54ef6c19812d357ede39ffc";
const TEXT = 'v=0\r\n"é"';
const WORDS = ["hello", "http", "signal.invalid", TEXT];

function sign(presenterToken = "", deviceKey = DEVICE_KEY, page = PAGE): string {
  return new Prover({ deviceKey, presenterToken }).hello(
    page,
    "http",
    "http://signal.invalid",
    TEXT,
  );
}

test("a page's and a presenter's own proofs count", () => {
  assert.ok(isSignedBy(SOURCE, sign(), WORDS, KEY));
  assert.ok(isSignedBy(PRESENTER, sign(TOKEN), WORDS, KEY));
});

test("no proof counts for other words, another page or another device", () => {
  assert.ok(!isSignedBy(SOURCE, sign(), [...WORDS.slice(0, -1), "v=0"], KEY));
  assert.ok(!isSignedBy(SOURCE, sign("", DEVICE_KEY, "b".repeat(32)), WORDS, KEY));
  assert.ok(!isSignedBy(SOURCE, sign("", "f".repeat(32)), WORDS, KEY));
  assert.ok(!isSignedBy({ ...SOURCE, device_id: "f".repeat(32) }, sign(), WORDS, KEY));
});

test("nobody is a presenter without the token", () => {
  for (const token of ["", "a guess"]) assert.ok(!isSignedBy(PRESENTER, sign(token), WORDS, KEY));
});

test("what is no proof is refused, and throws nothing", () => {
  for (const proof of ["", "%", "AAAA", sign().slice(4)]) {
    assert.ok(!isSignedBy(SOURCE, proof, WORDS, KEY));
  }
});
