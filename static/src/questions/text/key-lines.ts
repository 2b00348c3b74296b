/** Parses the lines of an answer key, and tells its entries from its titles and from questions. */

import { removeBold } from "../answers/plain-key";
import { hasFirstLetter, isOption } from "./blocks";
import type { Token } from "./tokens";

export interface KeyEntry {
  number: number;
  value: string;
}

export const stripEmphasis = (text: string): string =>
  removeBold(text).replace(/[\uFDD0\uFDD1]/g, "");
const ENTRY =
  /^(?:\p{L}{1,9}\.? ?)?\(?(\d{1,5})(?:\s*[|.):：=–—→、．-]+|\s|$|(?=[A-H]+\b))\s*(.*)$/su;
const LETTER = /^\(?(?:[A-H]{1,5}|[a-hа-еА-Еأبجد])(?:[.)]?(?:$|\n)|\)|[.:,] |\s[-–—(])/u;
const splitCells = (row = ""): string[] =>
  stripEmphasis(row)
    .replace(/^\||\|$/g, "")
    .split("|")
    .map((cell) => cell.trim());

const isRowOfNumbers = (one: Token | undefined) =>
  /^\|[^|]*(\| *\d+ *){2,100}\|?$/.test(one?.raw ?? "");

/** Whether an entry's value begins with the letter of an option: "B) Dog". */
export const hasOptionLetter = (value: string): boolean => LETTER.test(value);

/** Parses the entries of a line: "1. B", or "1-5 BACDA". */
export function parseEntriesAt(tokens: Token[], at: number): KeyEntry[] {
  const token = tokens[at];
  if (!token || token.type === "code" || token.section) return [];
  const row = token.raw.startsWith("|");
  // A table may run across.
  const above = tokens[/^[|:\s-]+$/.test(tokens[at - 1]?.raw ?? "") ? at - 2 : at - 1];
  if (row && isRowOfNumbers(above) && /\p{L}/u.test(token.raw))
    return splitCells(token.raw)
      .map((value, column) => ({ number: Number(splitCells(above?.raw)[column]), value }))
      .filter(({ number }) => number > 0);
  if (isRowOfNumbers(token)) return [];
  const text = stripEmphasis(token.type === "answer" ? token.text : token.raw).replace(
    /^(?:[|#>\s]|[-*•] )+/,
    "",
  );
  // "1-5 BACDA"
  const ranges = [
    ...text.matchAll(/\b(\d+) ?[-–—~～]+ ?(\d+)[\s.:：、]*((?:[A-H] ?)+)\b/g),
  ].flatMap(([, from, to, all = ""]) => {
    const letters = Array.from(all.replaceAll(" ", ""));
    return letters.length === Number(to) - Number(from) + 1
      ? letters.map((value, place) => ({ number: Number(from) + place, value }))
      : [];
  });
  if (ranges.length > 0) return ranges;
  const entryOf = (part: string): KeyEntry[] => {
    const [, number, value = ""] = ENTRY.exec(part.replace(/[\s|]{1,40}$/, "")) ?? [];
    return number
      ? [{ number: Number(number), value: row ? splitCells(value).join("\n") : value }]
      : [];
  };
  const parts = text.split(
    /[\s,;，；|]{1,40}(?=Q?\d{1,5}(?:\s*[|.):：=–、．-]\s*[^\d\s]|[.)] \d| ?[A-Ha-h]\b))/,
  );
  const several = parts.flatMap(entryOf);
  const counting = several.every(
    ({ number, value }, place) =>
      /^\(?[a-h]\W?$/i.test(value) ||
      (value !== "" && value.length < 30 && number === (several[0]?.number ?? 0) + place),
  );
  return several.length === parts.length && counting ? several : entryOf(text);
}

/** Whether a line can be a title or a table's header in a key: "Part B". */
export const isTitle = ({ type, raw, label }: Token): boolean =>
  /^(heading|key|rule|other)$/.test(type)
    ? !/\d/.test(label ?? "")
    : type === "text" && (raw.startsWith("|") || (raw.length < 80 && !/[?؟？]/.test(raw)));

/** Returns the index of the first line from here that is no title, passing at most six. */
export function skipTitles(tokens: Token[], from: number): number {
  let at = from;
  for (let token = tokens[at]; token && at < from + 6; token = tokens[++at])
    if (!isTitle(token) || parseEntriesAt(tokens, at)[0]?.value) break;
  return at;
}

/** Whether a token begins a question: options follow it, perhaps after a further line. */
export function beginsQuestion(tokens: Token[], at: number): boolean {
  const from = at + (tokens[at]?.named && tokens[at + 1]?.type === "text" ? 2 : 1);
  const [first, second] = tokens.slice(from, from + 2);
  if (!first || !isOption(first) || second?.type !== first.type) return false;
  return first.type === "letter"
    ? hasFirstLetter(first)
    : first.box !== undefined || /[?؟？]\W*$/.test(tokens[from - 1]?.raw ?? "");
}
