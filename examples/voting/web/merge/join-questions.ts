// Joins two versions of a lesson's question, part by part. Of a part that was changed on both
// laptops, the later change counts. The result does not depend on which laptop joins them.

/* oxlint-disable no-await-in-loop -- few questions are edited on both laptops */

import { sha256 } from "/ftweb/client.js";
import { same } from "/lib/polls.js";
import { addSalt, formatKey } from "../model/key-text";
import { connection } from "../model/server";
import { canShareBallots } from "../classes/column-sharing";
import type { LessonEdit } from "../formats/collection";
import { MEANING_SETTINGS } from "../rules/generated";
import { storeSettings } from "../rules/settings";
import {
  copyPart,
  hasSamePart,
  isAnswerPart,
  isKeyPart,
  listChangedParts,
  openVersion,
  readPart,
} from "./edits";
import type { Keyed, Open } from "./edits";
import { toCanonicalJson } from "./ids";

/** A question as one laptop has it, with the edits of it that the other lacks, the oldest first. */
export interface EditedQuestion {
  stem: string;
  question: Question;
  edits: [mark: string, LessonEdit][];
  open: Open;
}

interface OpenedQuestion {
  edited: EditedQuestion;
  version: Question & Keyed;
  /** When each part was last changed. */
  times: Map<string, number>;
}

/** What a key's meaning depends on. An edit of one of these may have made a whole new key. */
const BALLOT = new Set(["kind", "options", "targets", ...MEANING_SETTINGS, "commitment"]);

/** The server tidies the spaces in a text. */
export const tidy = (text: string): string => text.normalize().replace(/\s+/g, " ").trim();

/** Returns all that is not sealed of a question. A key is known by its commitment. */
export function describeQuestion(stored: Question): string {
  const { kind, question, options, targets = [], picture, commitment, page, _explanation } = stored;
  const texts = [[question], options, targets].map((all) => all.map(tidy));
  const shown = picture && [picture.alt, picture._manifest.sha256];
  const settings = storeSettings(stored);
  return toCanonicalJson([kind, texts, settings, !!_explanation, commitment, page, shown]);
}

async function openQuestion(edited: EditedQuestion): Promise<OpenedQuestion> {
  const { stem, question, edits, open } = edited;
  const times = new Map<string, number>();
  for (const [, { at, parts, correction }] of edits) {
    const members = parts.flatMap((one) =>
      one.startsWith(`${stem} `) ? one.slice(stem.length + 1) : [],
    );
    for (const member of members) if (!correction || member !== "commitment") times.set(member, at);
    if (!correction) continue;
    const before = await openVersion(correction.before, open);
    const after = await openVersion(correction.after, open);
    for (const part of listChangedParts(before, after)) times.set(part, at);
  }
  return { edited, version: await openVersion(question, open), times };
}

/** Returns a part in a form that is the same on every laptop. */
async function readPlainPart({ edited, version }: OpenedQuestion, part: string): Promise<unknown> {
  if (part === "picture") return [version.picture?.alt, version.picture?._manifest.sha256];
  if (part === "commitment") return version.right;
  const value = readPart(version, part);
  return part.startsWith("_") && typeof value === "string" ? edited.open(value) : value;
}

const changesKey = ({ times }: OpenedQuestion): boolean =>
  [...times.keys()].some((part) => isKeyPart(part) || BALLOT.has(part));

const toPoll = ({ version }: OpenedQuestion): Poll => ({
  ...version,
  status: "ready",
  shown: false,
  counts: {},
  voters: 0,
});

/** Whether the key of one version would mean something else among the options of the other. */
function areAtOdds(one: OpenedQuestion, other: OpenedQuestion): boolean {
  if (one.version.kind !== other.version.kind) return true;
  const hasNewKey = [one, other].some(({ times }) => times.has("commitment"));
  const isApart =
    !canShareBallots(toPoll(one), toPoll(other)) ||
    (hasNewKey && !same(one.version.right, other.version.right));
  return isApart && changesKey(one) && changesKey(other);
}

/** Returns the key for joined right answers. A new one has the same salt on both laptops. */
async function findKey(
  right: string[],
  both: OpenedQuestion[],
  sealedHere: Set<string>,
): Promise<Pick<Question, "commitment" | "_sealed">> {
  const fitting = both.find(({ version }) => same(version.right, right))?.version;
  if (fitting) {
    const { commitment, _sealed } = fitting;
    return commitment && _sealed ? { commitment, _sealed } : {};
  }
  const keys = await Promise.all(
    both.map(({ edited, version }) => edited.open(version._sealed ?? "")),
  );
  const key = addSalt(formatKey(right), (await sha256(JSON.stringify(keys))).slice(0, 32));
  const _sealed = await connection.seal(key);
  sealedHere.add(_sealed);
  return { commitment: await sha256(key), _sealed };
}

/**
 * Returns the question with the changes of both, and the versions that have a change which it
 * lacks. What it seals is added to `sealedHere`.
 */
export async function joinQuestions(
  first: EditedQuestion,
  last: EditedQuestion,
  sealedHere: Set<string>,
): Promise<{ question: Question; overruled: EditedQuestion[] }> {
  const [earlier, later] = [await openQuestion(first), await openQuestion(last)];
  if (areAtOdds(earlier, later)) return { question: last.question, overruled: [first] };
  const overruled = new Set<EditedQuestion>();
  let joined = later.version;
  for (const [part, at] of earlier.times) {
    if (same(await readPlainPart(earlier, part), await readPlainPart(later, part))) continue;
    const rival = later.times.get(part);
    const wins = rival === undefined || at > rival;
    if (rival !== undefined && !isAnswerPart(part) && part !== "_flag")
      overruled.add(wins ? last : first);
    if (!wins || (isKeyPart(part) && hasSamePart(joined, earlier.version, part))) continue;
    joined =
      part === "commitment"
        ? { ...joined, right: earlier.version.right }
        : copyPart(joined, earlier.version, part);
  }
  const { right, commitment: _, _sealed, ...shown } = joined;
  const key = await findKey(right, [later, earlier], sealedHere);
  return { question: { ...shown, ...key }, overruled: [...overruled] };
}
