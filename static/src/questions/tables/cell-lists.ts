/** Splits a cell that lists several options. */

import { takeBox } from "../answers/correct-options";
import type { RawOption } from "../answers/named-options";

/** Ways to label options within a cell, each with a star that may mark one, and the label. */
const LABELS = [
  /(?:^|\n) *(\*?)[([（]?(\p{L})(?:[.):\]）、．]| [-–]) */gu,
  /(?:^|[,;|]?\s|[,;|])(\*?)[(（]?(\p{L})(?:\) ?|[.:] |[）、．])/gu,
  /(?:^|\n) *(\*?)\(?(\d)[.)] +/g,
  /(?:^|\n) *()[-•*○] +/g,
];
const ORDERS = ["abcdefghij", "123456789", "абвгде", "أبجد"];

/** Splits a cell into a list and the text before it. */
export function takeList(
  cell: string,
): { stem: string; items: RawOption[]; lettered: boolean } | undefined {
  for (const pattern of LABELS) {
    let labels: RegExpExecArray[] = [];
    for (const one of cell.matchAll(pattern)) {
      const stands = (at: number) => ORDERS.some((order) => order[at] === one[2]?.toLowerCase());
      if (one[2] === undefined || stands(labels.length)) labels.push(one);
      else if (stands(0) && labels.length < 2) labels = [one];
    }
    if (labels.length < 2) continue;
    const items = labels.map((one, at): RawOption => {
      const text = cell.slice(one.index + one[0].length, labels[at + 1]?.index).trim();
      return Object.assign(takeBox(text, false), { label: one[2] }, one[1] && { box: "x" });
    });
    return { stem: cell.slice(0, labels[0]?.index), items, lettered: LABELS.indexOf(pattern) < 2 };
  }
  return undefined;
}

export interface CellList {
  items: RawOption[];
  /** Its separator may be a part of an option instead. */
  unsure: boolean;
  /** What it was split at, unless its items have labels or quotes. */
  separator?: RegExp;
  /** That separator is common within a text too. */
  weak?: boolean;
}

/** The clearest come first. Those from `CLEAR` on are common within a text too. */
const SEPARATORS = [/\n/, /\|/, /[;；؛]/, /,\s|[，、،]/, /\s\/\s/, /,/];
const CLEAR = 3;

/** Splits a text, but not within brackets or quotes: "(1, 2), (3, 4)" has two parts. */
function splitOutsideBrackets(text: string, separator: RegExp): string[] {
  if (!separator.test(text)) return [text];
  const masked = text.replace(
    /\([^()\n]*\)|\[[^[\]\n]*\]|\{[^{}\n]*\}|"[^"\n]*"|`[^`]*`/g,
    (part) => "x".repeat(part.length),
  );
  let at = 0;
  return masked
    .split(new RegExp(`(${separator.source})`))
    .map(({ length }) => text.slice(at, (at += length)).trim())
    .filter((_, place) => place % 2 === 0);
}

const countWords = (text: string): number => text.trim().split(/\s+/).length;

/** Whether parts read like one sentence: "No, it sinks", "Salt, sand, and water". */
function isSentence(parts: string[]): boolean {
  const [first = "", ...others] = parts;
  const words = parts.map(countWords);
  return (
    (/^\p{Lu}\p{Ll}/u.test(first) && others.some((part) => /^\p{Ll}{2}/u.test(part))) ||
    (Math.max(...words) > 3 && !others.every((part) => /^[\p{Lu}\d]/u.test(part)))
  );
}

const toItems = (parts: string[]) =>
  parts.map((one) => takeBox(one.replace(/^(["'])(.*)\1$/, "$2"), false));

/** Splits a cell at its labels, or at its clearest separator. */
export function splitList(cell: string): CellList {
  const list = takeList(cell);
  if (list?.stem === "") return { items: list.items, unsure: false };
  const quoted = /^\[\s*["'].*\]$/s.test(cell) && cell.match(/"[^"]*"|'[^']*'/g);
  if (quoted) return { items: toItems(quoted), unsure: false };
  const text = cell.replace(/^\[([^[\]]*)\]$/, "$1");
  for (const [at, separator] of SEPARATORS.entries()) {
    const parts = splitOutsideBrackets(text, separator);
    if (parts.length < 2) continue;
    const weak = at >= CLEAR;
    // "1,5" is one number in many countries, and "|x|" is no list.
    const unsure = weak
      ? isSentence(parts.slice(0, 50)) || (separator.source === "," && /\d,\d/.test(text))
      : at > 0 && parts[0] === "";
    return { items: toItems(parts), unsure, separator, weak };
  }
  return { items: toItems([cell]), unsure: false };
}

/** Returns how many options a cell lists with a separator that is common within a text. */
export function countWeakItems(cell: string): number {
  const { items, weak, unsure } = splitList(cell);
  return weak && !unsure ? items.length : 0;
}

/**
 * Splits the one cell that has a row's wrong options. The right answer shows what one option looks
 * like: beside "Rome, Italy", "Paris, France" is not two, nor is "July 14, 1789" beside "4 July 1776".
 * With `isHabit`, most of the column's cells are lists. Two parts are a guess even then.
 */
export function splitWrongOptions(cell: string, right: string, isHabit: boolean): CellList {
  const { items, unsure, separator, weak } = splitList(cell);
  const whole = [{ text: cell }];
  if (items.length < 2) return { items: /^\[["']/.test(cell) ? items : whole, unsure: false };
  const own = separator ? splitOutsideBrackets(right, separator).length : 1;
  if (own > 1) return { items: weak || own === items.length ? whole : items, unsure: true };
  if (unsure) return { items: whole, unsure };
  if (!weak || items.length > 2) return { items, unsure: false };
  const areAlike = items.every(({ text }) => countWords(text) === countWords(right));
  return { items: isHabit || areAlike ? items : whole, unsure: true };
}
