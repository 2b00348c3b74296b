// The marks that a teacher gives to open answers.
//
// 1. A mark belongs to a question and a text, as an accepted spelling does. So it follows the answer
//    to whichever student or phone has it, and an answer that is changed waits to be marked again.
// 2. It is stored as a share of the question's weight, among the run's amendments.
// 3. A question counts once one of its answers has a mark, or if all left it blank (marks.ts).

import { getBallot, mark } from "/lib/marks.js";
import { canBeMarkedByHand } from "../rules/generated";

/** By the digest of an answer's text, its share of the weight. */
export type WrittenMarks = Map<string, number>;

/** Whether the teacher can mark a poll's answers. A mark would tell who wrote an anonymous one. */
export const isMarkedByHand = ({ kind, named, weight }: Poll): boolean =>
  canBeMarkedByHand({ kind }) && !!named && weight !== 0;

/** Returns a text's 64-bit FNV-1a hash. The text itself would outlast its student's deletion. */
export function digestAnswer(text: string): string {
  let hash = 0xcbf29ce484222325n;
  for (const byte of new TextEncoder().encode(text))
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  return hash.toString(36);
}

/** Returns the key of a mark in the amendments. `first` is the id of the question's first round. */
export const formatAnswerKey = (first: string, text: string): string =>
  `${first} ${digestAnswer(text)}`;

export function readWrittenMarks({ _amendments }: Names, first: string): WrittenMarks {
  const found: WrittenMarks = new Map();
  for (const [key, share] of Object.entries(_amendments?.answers ?? {}))
    if (share !== null && key.startsWith(`${first} `))
      found.set(key.slice(first.length + 1), share);
  return found;
}

/** Returns what a student wrote in a poll. */
export function findWrittenAnswer(poll: Poll, devices: string[]): string | undefined {
  const ballot = getBallot(poll, mark(poll, devices).device);
  return typeof ballot === "string" ? ballot : undefined;
}
