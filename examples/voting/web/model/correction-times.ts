// Notes when each part of a corrected question was changed, so that two laptops' corrections of one
// question can be joined: a new key here, a new weight or one more accepted answer there.

import { same } from "/lib/polls.js";
import { MARKING_SETTINGS } from "../rules/generated";
import { readSettings } from "../rules/settings";
import type { MarkingSetting } from "../rules/settings";
import { TICK } from "./amendments";
import type { Correction } from "./corrections";

/** The parts of a correction beside its key, with what each is if it is not given. */
export const PART_DEFAULTS = { question: "", options: [], ...readSettings({}, MARKING_SETTINGS) };
export type Part = "question" | "options" | MarkingSetting;

export const getPart = (correction: Correction, name: Part): unknown =>
  correction[name] ?? PART_DEFAULTS[name];

/** Returns when such a part, the `key`, or `=` and an accepted answer was last changed. */
export const getChangeTime = ({ changed = {} }: Correction, part: string): number =>
  changed[part] ?? changed["all"] ?? 0;

/**
 * Returns the times for a correction of a poll. `earlier` is the correction that it replaces, which
 * is null if that was undone. Without `now`, each change counts as made just after the one before.
 */
export function stampCorrection(
  poll: Poll,
  correction: Correction,
  earlier: { value: Correction | null | undefined; at: number },
  now?: number,
): Record<string, number> {
  const [before = [], after = []] = [poll.right, correction.right ?? poll.right];
  const answers = [...before, ...after].filter(
    (one) => before.includes(one) !== after.includes(one),
  );
  const plain = (Object.keys(PART_DEFAULTS) as Part[]).filter(
    (name) => !same(getPart(poll, name), getPart({ ...poll, ...correction }, name)),
  );
  const parts = [...plain, ...answers.map((one) => `=${one}`)];
  if (!same(before, after)) parts.push("key");
  const changed = earlier.value?.changed ?? { all: earlier.at };
  const stamp = (part: string): number =>
    now === undefined
      ? getChangeTime({ ...correction, changed }, part) + TICK
      : Math.max(now, earlier.at + TICK);
  return { ...changed, ...Object.fromEntries(parts.map((part) => [part, stamp(part)])) };
}
