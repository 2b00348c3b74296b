// Finds students' names in a table. All of it is a guess, which the teacher sees and can correct.

import type { Sheet } from "/ftweb/questions.js";
import { normalizeName, NAME_CHARS } from "../model/names";
import { guessColumnRole } from "./name-headings";
import type { ColumnRole } from "./name-headings";

export type Rows = Sheet["rows"];

export const MOST_NAMES = 1000;
/** The headings are looked for in this many rows, and columns are judged by as many. */
const SAMPLE = 40;
const TOTAL =
  /^((grand |sub)?total|sum|summe|gesamt|anzahl|average|moyenne|effectif|المجموع|العدد)[\s\d]*$/i;
const LAST_FIRST = /^([^,،]+)[,،] ?(?! |(?:jr|sr|ii|iii|iv)\.?$)([^,،]+)$/i;

export interface Layout {
  /** Empty if there are none. */
  headings: string[];
  /** The line of the first name. */
  from: number;
  /** Their cells make the name, in this order. */
  columns: number[];
  /** Whether "Curie, Marie" becomes "Marie Curie". */
  turn: boolean;
  /** Whether headings say that these are names. */
  sure: boolean;
}

export interface NameEntry {
  line: number;
  name: string;
  wanted: boolean;
  /** It may be no name, or only a part of one. */
  odd: boolean;
}

/**
 * What is special about a name. "repeated" and "long" must be corrected. A known name is not added
 * again.
 */
export type Remark = "repeated" | "long" | "known" | "odd";

/**
 * Cleans a text as `clean` in questions.py does. It also drops what is invisible and joins no
 * letters.
 */
export const cleanText = (text: string): string =>
  text
    .normalize()
    .replace(/(?!\s)[\p{Cc}\p{Cs}\xad\u200b\u200e\u200f\u202a-\u202e\u2060-\u2069]/gu, "")
    .replace(/\s+/g, " ")
    .trim();

/**
 * Returns a cell without a list's number or bullet, an address in angle brackets, or a
 * spreadsheet's guard.
 */
const cleanCell = (cell = ""): string =>
  cleanText(cell)
    .replace(/^="(.*)"$/, "$1")
    .replace(/^(\p{Nd}+( ?[.)-] ?| )|[-•*–] )(?=\p{L})| ?<[^<\s]+>$|[,;]$/gu, "");

const isName = (text: string): boolean =>
  /\p{L}/u.test(text) && !/[@:]|^[#=]/.test(text) && !TOTAL.test(text);
const hasDigit = (text: string): boolean => /\p{Nd}/u.test(text);
const isShortEnough = (name: string): boolean => Array.from(name).length <= NAME_CHARS;
const holdsForMost = <Item>(items: Item[], test: (item: Item) => unknown): boolean =>
  items.filter(test).length > items.length / 2;
const countFilledCells = ({ cells }: Rows[number]): number => cells.filter(cleanText).length;
const sampleColumn = (rows: Rows, column: number): string[] =>
  rows
    .slice(0, SAMPLE)
    .map(({ cells }) => cleanCell(cells[column]))
    .filter(Boolean);

/** Returns the columns that hold anything. */
export function listUsedColumns(rows: Rows): number[] {
  const used = new Set<number>();
  for (const { cells } of rows) cells.forEach((cell, at) => cell.trim() && used.add(at));
  return [...used].sort((a, b) => a - b);
}

/** Parses lines, or cells that were copied from a spreadsheet. This needs no laptop. */
export function parsePastedRows(text: string): Rows {
  const lines = text.trim().split(/[\r\n]+/);
  const isList = lines.length === 1 && !text.includes("\t");
  const commas = holdsForMost(lines, (line) => /[,،].*[,،]|,\S|,.*[@\d]/.test(line));
  const signs = ["\t", ";"].find((sign) => text.includes(sign)) ?? (commas ? ",،" : "\t");
  const cell = new RegExp(`(?:"((?:[^"]|"")*)"|([^${signs}\\n]*))([${signs}\\n])`, "g");
  const rows: Rows = [{ line: 1, cells: [] }];
  for (const [, quoted, other = "", end] of `${text.replace(/\r\n?/g, "\n")}\n`.matchAll(cell)) {
    rows.at(-1)?.cells.push(quoted?.replaceAll('""', '"') ?? other);
    if (end === "\n" || isList) rows.push({ line: rows.length + 1, cells: [] });
  }
  return rows.filter(countFilledCells);
}

export function guessLayout(rows: Rows): Layout {
  const top = rows.slice(0, SAMPLE);
  // A title such as "Students" has fewer cells than the headings below it.
  const [best] = top
    .map((row, at) => ({
      row,
      columns: findColumnsByHeading(row.cells, rows.slice(at + 1, at + SAMPLE)),
    }))
    .filter(({ row, columns }) => columns.length > 0 && (countFilledCells(row) > 1 || !isWide(top)))
    .sort(
      (a, b) =>
        b.columns.length - a.columns.length || countFilledCells(b.row) - countFilledCells(a.row),
    );
  if (!best) return guessLayoutByContent(top);
  const { row, columns } = best;
  const [before, after] = (row.cells[columns[0] ?? 0] ?? "").split(",").map(guessColumnRole);
  const turn = before !== "first" && after !== "last";
  return { headings: row.cells.map(cleanText), from: row.line + 1, columns, turn, sure: true };
}

const isWide = (rows: Rows): boolean => holdsForMost(rows, (row) => countFilledCells(row) > 1);

function findColumnsByHeading(headings: string[], below: Rows): number[] {
  const roles = headings.map(guessColumnRole);
  const having = (role: ColumnRole) =>
    roles.flatMap((one, at) =>
      one === role && !holdsForMost(sampleColumn(below, at), (text) => !isName(text)) ? [at] : [],
    );
  const [[first], [name], [last, second]] = [having("first"), having("name"), having("last")];
  const [given, family] = [first ?? name, last ?? name];
  if (given === undefined || family === undefined || given === family) {
    const one = having("full")[0] ?? name ?? having("student")[0] ?? first ?? last;
    return one === undefined ? [] : [one];
  }
  const includes = (whole: number, part: number) =>
    holdsForMost(
      below,
      ({ cells }) =>
        cleanCell(cells[part]) && cleanCell(cells[whole]).includes(cleanCell(cells[part])),
    );
  if (includes(given, family)) return [given];
  if (includes(family, given)) return [family];
  // In Spanish there are two last names.
  return second && /apellido\b/i.test(headings[second] ?? "")
    ? [given, family, second]
    : [given, family];
}

function guessLayoutByContent(top: Rows): Layout {
  const rows = isWide(top) ? top.slice(top.findIndex((row) => countFilledCells(row) > 1)) : top;
  const all = listUsedColumns(rows);
  const isPlain = (text: string) => isName(text) && !hasDigit(text) && !/^[a-z]$/i.test(text);
  const [one = all[0] ?? 0, next] = all.filter((column) => {
    const texts = sampleColumn(rows, column);
    return holdsForMost(texts, isPlain) && new Set(texts).size > rows.length / 3;
  });
  const whole =
    next !== one + 1 || holdsForMost(sampleColumn(rows, one), (text) => text.includes(" "));
  // Headings in another language: a word above numbers, dates or addresses.
  const [{ line, cells } = { line: 1, cells: [] }, ...others] = rows;
  const headed =
    all.length > 1 &&
    !cells.some(hasDigit) &&
    all.some(
      (at) =>
        isPlain(cleanCell(cells[at])) &&
        holdsForMost(sampleColumn(others, at), (text) => !isName(text)),
    );
  return {
    headings: headed ? cells.map(cleanText) : [],
    from: headed ? line + 1 : line,
    columns: whole ? [one] : [one, next],
    turn: true,
    sure: false,
  };
}

/** Whether any name is written as "Curie, Marie", so that `turn` makes a difference. */
export const hasLastNameFirst = (rows: Rows, { columns: [column = 0, other] }: Layout): boolean =>
  other === undefined && rows.some(({ cells }) => LAST_FIRST.test(cleanCell(cells[column])));

/**
 * Returns one entry for each row from the first name on. A row without a name is there too,
 * unwanted.
 */
export function extractNames(rows: Rows, { headings, from, columns, turn }: Layout): NameEntry[] {
  const partsOf = (cells: string[]) => columns.map((at) => cleanCell(cells[at])).filter(Boolean);
  const body = rows.filter(({ line }) => line >= from);
  const [heading, wide] = [normalizeName(partsOf(headings).join(" ")), isWide(body)];
  const numbered = holdsForMost(body, ({ cells }) => partsOf(cells).some(hasDigit));
  return body.map((row) => {
    const parts = partsOf(row.cells);
    const text = parts.join(" ");
    const name = columns.length === 1 ? text.replace(LAST_FIRST, turn ? "$2 $1" : "$1 $2") : text;
    const wanted = isName(text) && normalizeName(text) !== heading;
    const partial =
      parts.length < Math.min(2, columns.length) || (wide && countFilledCells(row) < 2);
    const garbled = /[?\ufffd,;|<>*]|Ã[\x80-\xbf]/.test(name) || (!numbered && hasDigit(name));
    return {
      line: row.line,
      name: cleanText(name || row.cells.join(" ")),
      wanted,
      odd: !wanted || partial || garbled,
    };
  });
}

export function checkNames(
  entries: NameEntry[],
  known: (name: string) => boolean,
): (Remark | undefined)[] {
  const looks = entries.map(({ name, wanted }) => (wanted ? normalizeName(cleanText(name)) : ""));
  const counts = new Map<string, number>();
  for (const one of looks) counts.set(one, (counts.get(one) ?? 0) + 1);
  return entries.map(({ name, odd }, at) => {
    const own = looks[at];
    if (own && counts.get(own) !== 1) return "repeated";
    if (own && !isShortEnough(cleanText(name))) return "long";
    if (own && known(cleanText(name))) return "known";
    return odd ? "odd" : undefined;
  });
}

/** Makes initials of the words after the first until the name fits, and else cuts it. */
export function shortenName(name: string): string {
  const words = cleanText(name).split(" ");
  for (let at = 1; at < words.length && !isShortEnough(words.join(" ")); at++) {
    words[at] = (words[at] ?? "").replace(/^((?:ال)?.\p{M}*).{3,}$/u, "$1.");
  }
  return Array.from(words.join(" ")).slice(0, NAME_CHARS).join("").trim();
}
