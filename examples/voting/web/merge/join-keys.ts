// Joins two laptops' corrections of one question, part by part.

/* oxlint-disable no-await-in-loop -- few questions are corrected on both laptops */

import { listAccepted } from "/lib/marks.js";
import { ownReader } from "../classes/runs";
import { TICK } from "../model/amendments";
import { getChangeTime, getPart, PART_DEFAULTS } from "../model/correction-times";
import type { Part } from "../model/correction-times";
import type { Correction } from "../model/corrections";
import { makeKey } from "../model/keys";
import { connection } from "../model/server";
import type { Collection, RunDocument } from "../formats/collection";
import { isTyped } from "../rules/generated";
import { toCanonicalJson } from "./ids";

const NAMES = Object.keys(PART_DEFAULTS) as Part[];

const describe = (correction: Correction): string =>
  toCanonicalJson([NAMES.map((name) => getPart(correction, name)), correction.right]);

/** Returns what two corrections say together. Its key is still sealed as in the one it came from. */
function joinParts(poll: Poll, earlier: Correction, later: Correction): Correction {
  // Corrections that were carried to a class on both laptops can have the same time.
  const isPreferred = describe(earlier) > describe(later);
  function pick(part: string): Correction {
    const lead = getChangeTime(earlier, part) - getChangeTime(later, part);
    return (lead ? lead > 0 : isPreferred) ? earlier : later;
  }
  const parts = Object.keys({ ...earlier.changed, ...later.changed });
  const joined = {
    ...pick("key"),
    ...Object.fromEntries(NAMES.map((name) => [name, getPart(pick(name), name)])),
    changed: Object.fromEntries(parts.map((part) => [part, getChangeTime(pick(part), part)])),
  };
  if (!isTyped(poll) || !joined.right) return joined;
  const answers = new Set([...joined.right, ...(earlier.right ?? []), ...(later.right ?? [])]);
  const right = [...answers].filter((one) => pick(`=${one}`).right?.includes(one));
  return listAccepted(right).length > 0 ? { ...joined, right } : joined;
}

/** Seals a joined correction for this laptop, with a key that fits its right answers. */
async function sealJoined(
  joined: Correction,
  from: Correction,
  open: Collection["open"],
): Promise<string> {
  if (!joined._sealed) return connection.seal(joined);
  const isAltered = toCanonicalJson(joined.right) !== toCanonicalJson(from.right);
  const made = isAltered ? await makeKey(joined.right ?? []) : undefined;
  const _sealed = made?.key.sealed ?? (await connection.seal(await open(joined._sealed)));
  return connection.seal({ ...joined, _sealed, ...(made && { commitment: made.key.commitment }) });
}

/**
 * Returns the corrections of another laptop's run, as far as they add to those here. Where both have
 * corrected a question, that is one with the later of each part, sealed for this laptop.
 */
export async function joinKeys(
  own: RunDocument,
  theirs: RunDocument,
  collection: Collection,
): Promise<RunDocument["corrections"]> {
  const corrections = { ...theirs.corrections };
  for (const [id, { sealed, at }] of Object.entries(theirs.corrections)) {
    const [stored, poll] = [own.corrections[id], own.run.polls[id]];
    if (!stored || !poll) continue;
    const opened = await Promise.all([ownReader.open(stored.sealed), collection.open(sealed)]);
    const [mine, other] = opened as (Correction | null)[];
    // An undoing counts as a whole. So does a correction without times, which a file need not give.
    if (!mine?.changed || !other?.changed) continue;
    const joined = at > stored.at ? joinParts(poll, mine, other) : joinParts(poll, other, mine);
    // A later time matters even with the same value: it keeps a lesson's correction from the class.
    const isNoLater = Object.entries(joined.changed ?? {}).every(
      ([part, time]) => time <= getChangeTime(mine, part),
    );
    if (isNoLater && describe(joined) === describe(mine)) {
      corrections[id] = { ...stored, isOwn: true };
      continue;
    }
    const [from, source] =
      joined._sealed === mine._sealed ? [mine, ownReader] : [other, collection];
    const open = (value: string): Promise<unknown> => source.open(value);
    const later = Math.max(at, stored.at) + TICK;
    corrections[id] = { sealed: await sealJoined(joined, from, open), at: later, isOwn: true };
  }
  return corrections;
}
