/** Which history a tab keeps. Python shares the vectors (tests/vectors/apart.json). */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import type { AppFrame } from "../../src/client/reconnecting-socket";
import { EpochHold } from "../../src/peers/epoch-hold";
import type { Json } from "../../src/protocol/json";
import { EPOCH_HOLD_MS, EPOCH_MERGE_MS } from "../../src/timing";
import { ManualClock } from "../support/clock";

declare const FTWEB_ROOT: string;

type Step = readonly [kind: string, value?: Json, expected?: Json];

interface Vectors {
  readonly constants: { readonly hold_seconds: number; readonly meet_seconds: number };
  readonly node: { readonly epoch: number; readonly member: boolean; readonly livesOn: boolean };
  readonly frames: Readonly<Record<string, object>>;
  readonly transcripts: readonly { readonly name: string; readonly steps: readonly Step[] }[];
}

const file = `${FTWEB_ROOT}/tests/vectors/apart.json`;
const vectors = JSON.parse(readFileSync(file, "utf8")) as Vectors;

function follow(steps: readonly Step[]): void {
  const clock = new ManualClock();
  const node = {
    ...vectors.node,
    get leadsWithQuorum(): boolean {
      return node.livesOn;
    },
  };
  const hold = new EpochHold(clock, node);
  for (const [kind, value, expected] of steps) {
    const say = JSON.stringify([kind, value]);
    if (kind === "node") Object.assign(node, value);
    else if (kind === "pass") clock.pass(Number(value) * 1000);
    else if (kind === "goes on") hold.recordProgress();
    else if (kind === "over") hold.endConflict();
    else if (kind === "holds") assert.equal(hold.holds, value, say);
    else if (kind === "gives up") assert.equal(hold.giveUpIfOverdue()?.epoch ?? null, value, say);
    else if (kind === "way to") assert.equal(hold.stepTowards(Number(value)), expected, say);
    else if (kind === "foreign") {
      const { type } = value as { type: string };
      const frame = { ...vectors.frames[type], ...(value as object) } as AppFrame;
      assert.equal(hold.isFromOtherHistory(frame), expected, say);
    } else assert.fail(say);
  }
}

for (const { name, steps } of vectors.transcripts) test(name, () => follow(steps));

test("both languages use the same timeouts", () => {
  assert.equal(EPOCH_HOLD_MS, vectors.constants.hold_seconds * 1000);
  assert.equal(EPOCH_MERGE_MS, vectors.constants.meet_seconds * 1000);
});
