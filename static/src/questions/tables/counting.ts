/**
 * Decides whether a table's key counts the options from 0 or from 1. The headers and the key's own
 * numbers are the signs. If they disagree, or only hint, the teacher is asked.
 */

import { normalizeTyping } from "../../answers/typing";
import { ANSWER, OPTION } from "../answers/keywords";
import { normalizeHeader } from "./columns";

export interface Counting {
  fromZero: boolean;
  doubt?: "signsDisagree" | "twoReadings";
}

const PLACES = new RegExp(
  `^(?:(?:${OPTION}|${ANSWER})[\\s_]*)?[[(]?\\d\\d?(?:\\D{1,5}\\d\\d?){0,19}[\\])]?$`,
  "iu",
);

/** Returns the numbers of a key such as "2", "0, 2" or "Option 1". Any other key has none. */
export function listPlaces(key: string): number[] {
  const text = normalizeTyping(key).replace(/^(\d+)(?:\.0+)?(?:e\+?0+)?$/i, "$1");
  // "1) 0" is a label and its text.
  const isLabelled = /\d[.):] +[^\s,]/.test(text) && !/^(?:\(?\d+[.)][\s,;]*)+$/.test(text);
  return PLACES.test(text) && !isLabelled ? (text.match(/\d+/g) ?? []).map(Number) : [];
}

/** Rewrites a key that counts from 0 as one that counts from 1. */
export function countFromOne(key: string): string {
  const places = listPlaces(key);
  return places.length > 0 ? places.map((place) => place + 1).join(",") : key;
}

/** Returns the first number that a key's header names: "Correct (0-3)", "Answer (1-based)". */
function findStatedStart(header: string): number | undefined {
  const [, digit, word] =
    /(?:^|\D)([01]) ?(?:[-–_ ]?(?:based?|indexed|basiert)|(?:[-–]|\.\.|to|bis) ?[1-9]|= ?(?:a|first)\b)|(zero)/i.exec(
      header.replace(/\b(?:from|at|ab) ([01])\b/i, "$1-based"),
    ) ?? [];
  return word ? 0 : digit === undefined ? undefined : Number(digit);
}

/** A row's key, if it is made of numbers that are no option's text. */
export interface NumberedKey {
  places: number[];
  options: number;
}

export function detectCounting(
  optionHeaders: string[],
  keyHeader: string,
  keys: NumberedKey[],
): Counting {
  const first = /\d+$/.exec(normalizeHeader(optionHeaders[0] ?? ""))?.[0];
  const stated = findStatedStart(keyHeader);
  // Only counting from 0 has a 0, and only counting from 1 reaches the number of options.
  const zeros = keys.filter(({ places }) => places.includes(0)).length;
  const tops = keys.filter(({ places, options }) => places.includes(options)).length;
  // Programs count from 0 under "Option 1" too, so that header is no sign.
  const saysZero = zeros > 0 || stated === 0 || first === "0";
  const saysOne = tops > 0 || stated === 1;
  if (saysZero && saysOne) return { fromZero: zeros > tops, doubt: "signsDisagree" };
  if (saysZero || saysOne) return { fromZero: saysZero };
  if (keys.length === 0 || !/\b(?:index|idx)\b/i.test(normalizeHeader(keyHeader)))
    return { fromZero: false };
  // An index mostly counts from 0.
  return first === "1"
    ? { fromZero: false, doubt: "signsDisagree" }
    : { fromZero: true, doubt: "twoReadings" };
}
