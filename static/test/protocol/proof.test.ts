/** Proofs match Python's byte for byte (tests/vectors/proofs.json). */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import type { Json } from "../../src/protocol/json";
import { Prover } from "../../src/protocol/proof";

declare const FTWEB_ROOT: string;

interface Vector {
  readonly device_key: string;
  readonly page: string;
  readonly presenter_token: string;
  readonly proof: string;
  /** This field and the next two are for hellos only. */
  readonly origin?: string;
  readonly endpoint?: "socket" | "http";
  readonly nonce?: string;
  readonly guid?: string;
  readonly session?: number;
  readonly serial?: number;
  readonly payload?: Json;
}

const file = `${FTWEB_ROOT}/tests/vectors/proofs.json`;
const vectors = JSON.parse(readFileSync(file, "utf8")) as readonly Vector[];

test("pages prove who they are as Python does", () => {
  for (const vector of vectors) {
    const { device_key: deviceKey, presenter_token: presenterToken, page, proof } = vector;
    const prover = new Prover({ deviceKey, presenterToken });
    const { origin, endpoint = "socket", nonce = "" } = vector;
    const { guid = "", session = 0, serial = 0, payload = null } = vector;
    if (origin !== undefined) {
      assert.equal(prover.hello(page, endpoint, origin, nonce), proof);
      continue;
    }
    const frame = { type: "request", session, serial, acknowledged: 0, payload } as const;
    assert.deepEqual(prover.sign(page, guid, frame), { ...frame, proof }, JSON.stringify(payload));
  }
});

test("only requests are signed", () => {
  const prover = new Prover({ deviceKey: "d", presenterToken: "" });
  assert.deepEqual(prover.sign("", "", { type: "bye" }), { type: "bye" });
});
