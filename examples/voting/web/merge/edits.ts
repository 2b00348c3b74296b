// Reads what a lesson's edits have changed (editing/versions.py), and takes a question apart into
// what can change by itself: each member, its key, and each further accepted answer.

import { listAccepted } from "/lib/marks.js";
import { same } from "/lib/polls.js";
import { PART_DEFAULTS } from "../model/correction-times";
import { parseRightAnswers } from "../model/corrections";
import type { Collection, LessonDocument, QuestionVersion } from "../formats/collection";
import { isTyped } from "../rules/generated";

export type Open = Collection["open"];
export type Keyed = QuestionVersion & { right: string[] };

/** A lesson here or in a collection, with the means to open what is sealed in it. */
export interface LessonSource {
  lesson: LessonDocument;
  open: Open;
}

export const getLastMark = ({ versions }: LessonDocument): string =>
  versions[versions.length - 1] ?? "";

/** Whether `later` has every edit of `earlier`, and more. */
export const follows = (later: LessonDocument, earlier: LessonDocument): boolean =>
  later.versions.slice(0, -1).includes(getLastMark(earlier));

/** Returns a question with its right answers. */
export async function openVersion<Version extends QuestionVersion>(
  version: Version,
  open: Open,
): Promise<Version & Keyed> {
  const key = version._sealed ? ((await open(version._sealed)) as string) : "";
  return { ...version, right: parseRightAnswers(key) };
}

/** Whether a part is an accepted answer. Its name is `=` and that answer. */
export const isAnswerPart = (part: string): boolean => part.startsWith("=");

export const isKeyPart = (part: string): boolean => part === "key" || isAnswerPart(part);

/** Returns the value of a part. Of typed answers, the `key` is the teacher's first. */
export function readPart(version: Keyed, part: string): unknown {
  if (isAnswerPart(part)) return version.right.includes(part.slice(1));
  if (part === "key") return isTyped(version) ? version.right[0] : version.right;
  return Reflect.get(version, part) ?? Reflect.get(PART_DEFAULTS, part);
}

export const hasSamePart = (one: Keyed, other: Keyed, part: string): boolean =>
  same(readPart(one, part), readPart(other, part));

/** Returns a question with one part as it is in `from`. */
export function copyPart<Version extends Keyed>(to: Version, from: Keyed, part: string): Version {
  if (!isKeyPart(part)) return { ...to, [part]: Reflect.get(from, part) as unknown };
  if (!isTyped(to)) return { ...to, right: from.right };
  const rest = to.right.filter((one, at) =>
    part === "key" ? at > 0 || from.right.includes(one) : one !== part.slice(1),
  );
  const right =
    part === "key"
      ? [...from.right.slice(0, 1), ...rest]
      : [...rest, ...(readPart(from, part) ? [part.slice(1)] : [])];
  return listAccepted(right).length > 0 ? { ...to, right: [...new Set(right)] } : to;
}

/** Lists the parts that a correction can change, and in which two versions differ. */
export function listChangedParts(before: Keyed, after: Keyed): string[] {
  const further = isTyped(after) ? [...before.right.slice(1), ...after.right.slice(1)] : [];
  const parts = new Set([...Object.keys(PART_DEFAULTS), "key", ...further.map((one) => `=${one}`)]);
  return [...parts].filter((part) => !hasSamePart(before, after, part));
}
