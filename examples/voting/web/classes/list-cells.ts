// Cleans the cells of a class list, and judges what they hold.

import type { Sheet } from "/ftweb/questions.js";
import { tidyText } from "../rules/questions";

export type Rows = Sheet["rows"];

/** The headings are looked for in this many rows, and columns are judged by as many. */
export const SAMPLE = 40;
const TOTAL =
  /^((grand |sub)?total|sum|summe|gesamt|anzahl|((class|overall|group) )?average|mean|median|durchschnitt|mittelwert|moyenne|effectif|promedio|(max\.?|maximum|possible) (points|marks|score)|points possibles?|mögliche punkte|puntos posibles|المجموع|العدد|المتوسط)[\s\d]*$/i;
/** What a meeting adds to the name of somebody from outside. */
const GUEST = / ?\((guest|external|unverified|gast|extern[eo]?|invitée?|invitad[oa]|ضيف)\)/gi;
/** `readTable` writes raised text as "¹", or else as "^a" or "^(1,2)". */
const FOOTNOTE = /(\p{L}{2}\.?) ?(?:[⁰¹²³⁴-⁹⁺⁽⁾]+|\^\([^()]{1,9}\)|\^[^\s(]\)?)(?=[\s,]|$)/gu;
/** As in "M^cDonald". */
const RAISED_LETTERS = /\^(?:(\p{L})|\((\p{L}+)\))/gu;

/** Tidies a text, and drops what is invisible and joins no letters. */
export const cleanText = (text: string): string =>
  tidyText(text.replace(/[\xad\u200b\u200e\u200f\u2060-\u2065]/g, "").replaceAll("\ufeff", " "));

/**
 * Returns a cell without a list's number or bullet, an address in angle brackets, a footnote's mark,
 * or a spreadsheet's guard.
 */
export const cleanCell = (cell = ""): string =>
  cleanText(cell)
    .replace(/^="(.*)"$/, "$1")
    .replace(GUEST, "")
    .replace(FOOTNOTE, "$1")
    .replace(RAISED_LETTERS, "$1$2")
    .replace(/^(\p{Nd}+( ?[.)-] ?| )|[-•*–] )(?=\p{L})| ?<[^<\s]+>[,;]?$|[,;]$/gu, "");

export const isName = (text: string): boolean =>
  /\p{L}/u.test(text) && !/[@:]|^[#=]/.test(text) && !TOTAL.test(text);
export const hasDigit = (text: string): boolean => /\p{Nd}/u.test(text);
export const isPlainName = (text: string): boolean =>
  isName(text) && !hasDigit(text) && !/^[a-z]$/i.test(text);
export const holdsForMost = <Item>(items: Item[], test: (item: Item) => unknown): boolean =>
  items.filter(test).length > items.length / 2;
export const countFilledCells = ({ cells }: Rows[number]): number => cells.filter(cleanText).length;
export const isWide = (rows: Rows): boolean =>
  holdsForMost(rows, (row) => countFilledCells(row) > 1);
export const sampleColumn = (rows: Rows, column: number): string[] =>
  rows
    .slice(0, SAMPLE)
    .map(({ cells }) => cleanCell(cells[column]))
    .filter(Boolean);

/** Whether a column holds "VarnhoZoe", "z.varnholt", "zv17", or "zvarnholt" beside "Zoe". */
export function isLoginColumn(rows: Rows, column: number): boolean {
  const hasCapitals = holdsForMost(rows, ({ cells }) =>
    cells.some((cell) => /^\s*\p{Lu}\p{Ll}/u.test(cell)),
  );
  return holdsForMost(
    sampleColumn(rows, column),
    (text) =>
      !/[ ,]/.test(text) &&
      (/[\d_]|\.\p{L}{2}|\p{Ll}{3}\p{Lu}/u.test(text) || (hasCapitals && /^\p{Ll}+$/u.test(text))),
  );
}
