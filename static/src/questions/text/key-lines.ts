/** Parses the lines of an answer key, and tells its entries from its titles and from questions. */

import { parseAnswerLine } from "../answers/correct-options";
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
  /^(?:\p{L}{1,9}\.? ?)?\(?(\d{1,5})(?:\s*[|.):：=–—→、．-]+|\s|$|(?=[A-H]+\b|[a-h][.)] ))\s*(.*)$/su;
const LETTER = /^\(?(?:[A-H]{1,5}|[a-hа-еА-Еأبجد])(?:[.)]?(?:$|\n)|\)|[.:,] |\s[-–—(])/u;
/** Several spaces, or a space before "2. b)". Any other may also stand within an entry. */
const CLEAR_GAP = /(?:\t|\s\s)\s{0,40}(?=\d{1,5}[.)] )|[\s,;]{1,40}(?=\d{1,5}\. \(?[a-hA-H]\) )/;
/** What may part the entries of a line. */
const GAPS = [
  /[\s,;，；|]{1,40}(?=Q?\d{1,5}(?:\s*[|.):：=–、．-]\s*[^\d\s]|[.)] \d| ?[A-Ha-h]\b))/,
  CLEAR_GAP,
];
const splitCells = (row = ""): string[] =>
  stripEmphasis(row)
    .replace(/^\||\|$/g, "")
    .split("|")
    .map((cell) => cell.trim());

const isRowOfNumbers = (one: Token | undefined) =>
  /^\|[^|]*(\| *\d+ *){2,100}\|?$/.test(one?.raw ?? "");

/** Whether an entry's value begins with the letter of an option: "B) Dog". */
export const hasOptionLetter = (value: string): boolean => LETTER.test(value);

/** Whether a table is a key that runs across: "Question | 1 | 2" above "Answer | B | A". */
export const isKeyAcross = ([head = [], below = []]: string[][]): boolean =>
  head.length > 2 &&
  head.slice(1).every((cell) => /^\d*$/.test(stripEmphasis(cell).trim())) &&
  parseAnswerLine(below[0] ?? "") === "";

/** Returns the index of a line's last token. "1. a) 7 b) 11" was split as if it had options. */
export function findLineEnd(tokens: Token[], at: number): number {
  const isPart = (one: Token | undefined) =>
    one?.type === "letter" && one.line === tokens[at]?.line;
  let end = at;
  if (/^[aA]$/.test(tokens[at + 1]?.label ?? "")) while (isPart(tokens[end + 1])) end++;
  return end;
}

/** Parses the entries of a line: "1. B", or "1-5 BACDA". */
export function parseEntriesAt(tokens: Token[], at: number): KeyEntry[] {
  const token = tokens[at];
  if (!token || token.type === "code" || token.section) return [];
  const behind = tokens.slice(at + 1, findLineEnd(tokens, at) + 1).map((one) => ` ${one.raw}`);
  const raw = token.raw + behind.join("");
  const row = raw.startsWith("|");
  // A table may run across.
  const above = tokens[/^[|:\s-]+$/.test(tokens[at - 1]?.raw ?? "") ? at - 2 : at - 1];
  if (row && isRowOfNumbers(above) && /\p{L}/u.test(raw))
    return splitCells(raw)
      .map((value, column) => ({ number: Number(splitCells(above?.raw)[column]), value }))
      .filter(({ number }) => number > 0);
  if (isRowOfNumbers(token)) return [];
  const text = stripEmphasis(token.type === "answer" ? token.text + behind.join("") : raw).replace(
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
  for (const gap of GAPS) {
    const parts = text.split(gap);
    const several = parts.length > 1 ? parts.flatMap(entryOf) : [];
    if (several.length === parts.length && areEntries(several, parts, gap === CLEAR_GAP))
      return several;
  }
  return entryOf(text);
}

/**
 * Whether the parts of a line are entries: letters, or texts whose numbers count up. In "1. a) 2 b)
 * 11", the "2" lacks the first number's sign, and is no entry's number.
 */
function areEntries(entries: KeyEntry[], parts: string[], isClear: boolean): boolean {
  const signs = new Set(parts.map((part) => /\d\s*([^\p{L}\d\s]?)/u.exec(part)?.[1]));
  const isLetter = ({ value }: KeyEntry) => /^\(?[a-h]\W?$/i.test(value);
  if (signs.size > 1 && !/^[a-h]$/i.test(entries[0]?.value ?? "")) return false;
  return entries.every(
    (entry, place) =>
      isLetter(entry) ||
      (entry.value !== "" &&
        (isClear || entry.value.length < 30) &&
        entry.number === (entries[0]?.number ?? 0) + place),
  );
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

/** Whether a line that options seem to follow may be in a key: "1. a) 7 b) 11", or a table's row. */
export const mayBeEntry = (tokens: Token[], at: number): boolean =>
  /^\||^[#*\s\uFDD0]*(?:\p{L}{1,9}[.:]?\s?)?\(?\d{1,5}[^\p{L}\d]*$/u.test(tokens[at]?.raw ?? "") ||
  parseEntriesAt(tokens, at).length > 1;

/** Whether a token begins a question: options follow it, perhaps after a further line. */
export function beginsQuestion(tokens: Token[], at: number): boolean {
  const from = at + (tokens[at]?.named && tokens[at + 1]?.type === "text" ? 2 : 1);
  const [first, second] = tokens.slice(from, from + 2);
  if (!first || !isOption(first) || second?.type !== first.type) return false;
  return first.type === "letter"
    ? hasFirstLetter(first)
    : first.box !== undefined || /[?؟？]\W*$/.test(tokens[from - 1]?.raw ?? "");
}
