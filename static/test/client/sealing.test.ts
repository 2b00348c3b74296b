/** Sealed values match Python's (tests/vectors/sealed.json). */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { RequestError } from "../../src/protocol/errors";
import type { Json } from "../../src/protocol/json";
import { Sealer } from "../../src/client/sealing";

declare const FTWEB_ROOT: string;

const vectors = JSON.parse(readFileSync(`${FTWEB_ROOT}/tests/vectors/sealed.json`, "utf8")) as {
  presenter_token: string;
  device_key: string;
  device_id: string;
  keys: { presenter: string; device: string };
  sealed: { by: string; to: "presenter" | "device"; sealed: string; value: Json }[];
  bad: string[];
  keys_that_are_none: string[];
};
const secrets = { deviceKey: vectors.device_key, presenterToken: vectors.presenter_token };
const presenter = new Sealer(secrets, RequestError);
const voter = new Sealer({ ...secrets, presenterToken: "" }, RequestError);

const refusal =
  (code: string) =>
  (error: unknown): boolean =>
    error instanceof RequestError && error.code === code;

test("values sealed in either language open only for their recipients", async () => {
  assert.equal(voter.key, vectors.keys.device);
  assert.deepEqual(new Set(vectors.sealed.map(({ by }) => by)), new Set(["python", "typescript"]));
  for (const { to, sealed, value } of vectors.sealed) {
    assert.deepEqual(await presenter.open(sealed), value);
    if (to === "device") assert.deepEqual(await voter.open(sealed), value);
    else await assert.rejects(voter.open(sealed), refusal("bad_seal"));
  }
});

test("a presenter token opens what was sealed for those that it has replaced", async () => {
  const presenterToken = `the-third-token-0000.the-second-token-0000.${vectors.presenter_token}`;
  const successor = new Sealer({ ...secrets, presenterToken }, RequestError);
  for (const { sealed, value } of vectors.sealed) {
    assert.deepEqual(await successor.open(sealed), value);
  }
});

test("a value that does not open rejects with bad_seal", async () => {
  for (const sealed of vectors.bad) {
    await assert.rejects(presenter.open(sealed), refusal("bad_seal"), sealed);
  }
});

test("sealing needs no `crypto.subtle`", async (context) => {
  const missing = context.mock.method(crypto.subtle, "importKey", () =>
    Promise.reject(new TypeError()),
  );
  assert.equal(await presenter.open(await voter.seal("A", vectors.keys.presenter)), "A");
  assert.equal(missing.mock.callCount(), 1);
});

test("sealing works with both kinds of key, and rejects invalid keys", async () => {
  const { keys, keys_that_are_none, device_id: deviceId } = vectors;
  for (const to of [keys.presenter, { deviceId, key: keys.device }]) {
    const value = { name: "Zoë", right: [1] };
    const sealed = await voter.seal(value, to);
    assert.notEqual(sealed, await voter.seal(value, to));
    assert.equal(sealed.length, (await voter.seal({ name: "", right: [] }, to)).length);
    assert.deepEqual(await presenter.open(sealed), value);
  }
  for (const key of keys_that_are_none) {
    await assert.rejects(voter.seal(1, key), refusal("bad_sealing_key"), key);
  }
  const another = { deviceId, key: keys.presenter };
  await assert.rejects(voter.seal(1, another), refusal("bad_sealing_key"), "another one's key");
});
