/** A presenter's node opens what Python has encrypted (tests/vectors/private.json). */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { Sealer } from "../../src/client/sealing";
import { RequestError } from "../../src/protocol/errors";
import type { Json } from "../../src/protocol/json";
import { Prover } from "../../src/protocol/proof";
import { PresenterKeys } from "../../src/tab/presenter-keys";
import { WELCOME } from "../support/bridge";

declare const FTWEB_ROOT: string;

interface Sealed {
  ftweb_sealed: [string, string];
}

const vector = JSON.parse(readFileSync(`${FTWEB_ROOT}/tests/vectors/private.json`, "utf8")) as {
  presenter_token: string;
  sealing_key: string;
  text: string;
  locked: string;
  client_id: string;
  message: Json;
  sealed: Sealed[];
};

/** Those of the device key and the page that sign below. */
const IDS = {
  client_id: "346992b31b95826dbd8d528d26643280",
  device_id: "6d411a2ff6f3856b3926f1a407560337",
};

const keys = new PresenterKeys(vector.presenter_token);
const others = new PresenterKeys("c".repeat(32));
const decode = (bytes?: Uint8Array): string => new TextDecoder().decode(bytes);
const open = ({ ftweb_sealed: [key, box] }: Sealed, using = keys): Uint8Array | undefined =>
  using.openRequest(key, Buffer.from(box, "base64"));

test("private data opens with its token, also once that was replaced", () => {
  assert.equal(decode(keys.unlock(Buffer.from(vector.locked, "base64"))), vector.text);
  const box = keys.lock(Buffer.from(vector.text));
  assert.equal(decode(keys.unlock(box)), vector.text);
  assert.equal(others.unlock(box), undefined);
});

test("the requests of scripts and pages open, and only with the token", () => {
  const sealer = new Sealer({ deviceKey: "ab".repeat(16), presenterToken: "" }, RequestError);
  const { client_id, sealing_key, message } = vector;
  const own = sealer.sealRequest(message, { ...WELCOME, client_id, sealing_key });
  for (const sealed of [...vector.sealed, own as unknown as Sealed]) {
    assert.deepEqual(JSON.parse(decode(open(sealed))), [client_id, message]);
    assert.equal(open(sealed, others), undefined);
  }
  assert.deepEqual(sealer.openOwnRequest(own), message);
  assert.equal(open({ ftweb_sealed: ["no key", ""] }), undefined);
});

test("only a presenter's signature passes for one", () => {
  const payload = { type: "open_poll", poll_id: "p1" };
  const isSigned = (presenterToken: string, claimed: Json): boolean => {
    const prover = new Prover({ deviceKey: "ab".repeat(16), presenterToken });
    const frame = { type: "request", session: 5, serial: 1, acknowledged: 0, payload } as const;
    const { proof } = prover.sign("00".repeat(16), "guid", frame) as { proof: string };
    const source = { ...IDS, presenter: true };
    return keys.isSigned(JSON.stringify([source, proof, ["request", "guid", 5, 1, claimed]]));
  };
  assert.ok(isSigned(vector.presenter_token, payload));
  assert.ok(!isSigned(vector.presenter_token, { ...payload, poll_id: "p2" }));
  assert.ok(!isSigned("", payload));
});
