// Finds the wrong answers that a teacher may want to accept: slips of the finger, a word more or
// less, and rounded numbers.

import { foldAnswer } from "/ftweb/answers.js";
import { credit, listOwnAnswers } from "/lib/marks.js";
import { rangeOf, readings, readValue } from "/lib/numbers.js";
import { byVotes } from "/lib/polls.js";
import { isTyped } from "../rules/generated";

/** One letter in this many may be wrong. */
const LETTERS_PER_SLIP = 4;
/** How far a number may be off, beyond its tolerance. */
const SHARE_OFF = 0.05;
/** Below this, a whole number is a count or a year, and its neighbour is another answer. */
const LARGEST_COUNT = 10_000;

/** Counts the letters that are added, left out, replaced or swapped with their neighbour. */
function countSlips(typed: string[], wanted: string[]): number {
  let earlier: number[] = [];
  let before = [...wanted.keys(), wanted.length];
  for (const [at, letter] of typed.entries()) {
    const row = [at + 1];
    for (const [place, other] of wanted.entries()) {
      const isSwap = letter === wanted[place - 1] && other === typed[at - 1];
      const ways = [row[place], before[place + 1], isSwap ? earlier[place - 1] : undefined];
      const replaced = (before[place] ?? 0) + Number(letter !== other);
      row.push(Math.min(replaced, ...ways.map((slips = Infinity) => slips + 1)));
    }
    [earlier, before] = [before, row];
  }
  return before.at(-1) ?? 0;
}

const listWords = (text: string): string[] => foldAnswer(text).match(/[\p{L}\p{M}]+|\d+/gu) ?? [];

/** Whether a text has all the words of another, as "Marie Curie" has those of "Curie". */
const hasWordsOf = (words: string[], part: string[]): boolean =>
  part.join("").length > 3 && part.every((word) => words.includes(word));

function isNearText(answer: string, key: string): boolean {
  const [given, wanted] = [listWords(answer), listWords(key)];
  if (readings(answer).some((value) => readings(key).includes(value))) return true;
  if (given.length === 0) return false;
  if (hasWordsOf(given, wanted) || hasWordsOf(wanted, given)) return true;
  const letters = Array.from(wanted.join(""));
  const isWord = /\D/.test(wanted.join("")) && letters.length > 2;
  const most = isWord ? Math.max(1, letters.length / LETTERS_PER_SLIP) : 0;
  return countSlips(Array.from(given.join("")), letters) <= most;
}

function isNearNumber(answer: string, key: string): boolean {
  const [given, [value, tolerance]] = [readValue(answer), rangeOf(key)];
  const isCount = [given, value].every(Number.isInteger) && Math.abs(value) < LARGEST_COUNT;
  // In a strict question, the right value in another form is wrong too.
  return Math.abs(given - value) <= tolerance + (isCount ? 0 : SHARE_OFF * Math.abs(value));
}

/**
 * Returns those of a poll's `answers` that nearly match the teacher's own, the most frequent first.
 * One that she has accepted stays in the list, so that no button moves.
 */
export function listNearMisses(poll: Poll, answers: Row[]): Row[] {
  if (!poll.right || !isTyped(poll)) return [];
  const right = listOwnAnswers(poll.right);
  const isNear = poll.kind === "number" ? isNearNumber : isNearText;
  return answers
    .filter(({ id }) => !credit({ ...poll, right }, id) && right.some((key) => isNear(id, key)))
    .sort(byVotes);
}
