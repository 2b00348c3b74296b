/** JSON Patch, checked against tests/vectors/patches.json and an independent implementation. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { createPatch } from "rfc6902";

import type { Json } from "../../src/protocol/json";
import { applyPatch, freeze, PatchError, type Operation } from "../../src/client/patch";

declare const FTWEB_ROOT: string;

/** Deterministic numbers in [0, 1): a failing round can be run again. */
function numbers(seed: number): () => number {
  let state = seed;
  return () => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return state / 2 ** 32;
  };
}

function randomValue(random: () => number, depth: number): Json {
  const kind = Math.floor(random() * (depth > 0 ? 7 : 5));
  const few = Math.floor(random() * 4);
  switch (kind) {
    case 0:
      return null;
    case 1:
      return random() < 0.5;
    case 2:
      return Math.floor(random() * 5);
    case 3:
    case 4:
      return ["", "a", "~1/", "ü"][few] ?? "";
    case 5:
      return Array.from({ length: few }, () => randomValue(random, depth - 1));
    default:
      return Object.fromEntries(
        Array.from({ length: few }, () => [
          ["a", "b/c", "d~e", "", "0"][Math.floor(random() * 5)] ?? "",
          randomValue(random, depth - 1),
        ]),
      );
  }
}

test("any patch that another implementation makes leads to the same value", () => {
  const random = numbers(314);
  for (let round = 0; round < 3_000; round++) {
    const before = randomValue(random, 3);
    const after = randomValue(random, 3);
    const untouched = structuredClone(before);
    const patch = createPatch(before, after) as unknown as Operation[];
    assert.deepEqual(applyPatch(freeze(before), patch), after, `round ${round}`);
    assert.deepEqual(before, untouched, `round ${round} changed its input`);
  }
});

interface Vector {
  readonly name: string;
  readonly before: Json;
  readonly patch: Operation[];
  /** Missing where the patch does not apply. */
  readonly after?: Json;
}

const file = `${FTWEB_ROOT}/tests/vectors/patches.json`;

for (const { name, before, patch, after } of JSON.parse(readFileSync(file, "utf8")) as Vector[]) {
  test(name, () => {
    const kept = JSON.stringify(before);
    if (after === undefined) assert.throws(() => applyPatch(before, patch), PatchError);
    else assert.equal(JSON.stringify(applyPatch(before, patch)), JSON.stringify(after));
    assert.equal(JSON.stringify(before), kept);
  });
}

function at(value: Json, key: string): Json {
  return Reflect.get(value as object, key) as Json;
}

test("what a patch does not touch is shared, and everything is frozen", () => {
  const before = freeze({ ballots: { a: "A" }, polls: [{ open: true }] });
  const after = applyPatch(before, [{ op: "add", path: "/ballots/b", value: { choice: ["B"] } }]);
  assert.equal(at(after, "polls"), at(before, "polls"));
  assert.notEqual(at(after, "ballots"), at(before, "ballots"));
  assert.deepEqual(at(before, "ballots"), { a: "A" });
  assert.throws(() => Object.assign(at(after, "ballots") as object, { c: "C" }), TypeError);
  const added = at(at(at(after, "ballots"), "b"), "choice") as string[];
  assert.throws(() => added.push("A"), TypeError);
});
