// Finds students' names in a table. All of it is a guess, which the teacher sees and can correct.

import type { Sheet } from "/ftweb/questions.js";
import { look, NAME_CHARS } from "../model/names";
import { roleOf } from "./name-headings";
import type { Role } from "./name-headings";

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

export interface Entry {
  line: number;
  name: string;
  wanted: boolean;
  /** It may be no name, or only a part of one. */
  odd: boolean;
}

/** The first two must be corrected. A known name is not added again. */
export type Remark = "repeated" | "long" | "known" | "odd";

/** As `clean` in questions.py, and without what is invisible and joins no letters. */
export const tidy = (text: string): string =>
  text
    .normalize()
    .replace(/(?!\s)[\p{Cc}\p{Cs}\xad\u200b\u200e\u200f\u202a-\u202e\u2060-\u2069]/gu, "")
    .replace(/\s+/g, " ")
    .trim();

/** Without a list's number or bullet, an address in angle brackets, or a spreadsheet's guard. */
const bare = (cell = ""): string =>
  tidy(cell)
    .replace(/^="(.*)"$/, "$1")
    .replace(/^(\p{Nd}+( ?[.)-] ?| )|[-•*–] )(?=\p{L})| ?<[^<\s]+>$|[,;]$/gu, "");

const isName = (text: string): boolean =>
  /\p{L}/u.test(text) && !/[@:]|^[#=]/.test(text) && !TOTAL.test(text);
const hasDigit = (text: string): boolean => /\p{Nd}/u.test(text);
const fits = (name: string): boolean => Array.from(name).length <= NAME_CHARS;
const mostly = <Item>(items: Item[], test: (item: Item) => unknown): boolean =>
  items.filter(test).length > items.length / 2;
const filled = ({ cells }: Rows[number]): number => cells.filter(tidy).length;
const sample = (rows: Rows, column: number): string[] =>
  rows
    .slice(0, SAMPLE)
    .map(({ cells }) => bare(cells[column]))
    .filter(Boolean);

/** The columns that hold anything. */
export function columnsOf(rows: Rows): number[] {
  const used = new Set<number>();
  for (const { cells } of rows) cells.forEach((cell, at) => cell.trim() && used.add(at));
  return [...used].sort((a, b) => a - b);
}

/** Lines, or cells that were copied from a spreadsheet. This needs no laptop. */
export function pastedRows(text: string): Rows {
  const lines = text.trim().split(/[\r\n]+/);
  const isList = lines.length === 1 && !text.includes("\t");
  const commas = mostly(lines, (line) => /[,،].*[,،]|,\S|,.*[@\d]/.test(line));
  const signs = ["\t", ";"].find((sign) => text.includes(sign)) ?? (commas ? ",،" : "\t");
  const cell = new RegExp(`(?:"((?:[^"]|"")*)"|([^${signs}\\n]*))([${signs}\\n])`, "g");
  const rows: Rows = [{ line: 1, cells: [] }];
  for (const [, quoted, other = "", end] of `${text.replace(/\r\n?/g, "\n")}\n`.matchAll(cell)) {
    rows.at(-1)?.cells.push(quoted?.replaceAll('""', '"') ?? other);
    if (end === "\n" || isList) rows.push({ line: rows.length + 1, cells: [] });
  }
  return rows.filter(filled);
}

export function guessLayout(rows: Rows): Layout {
  const top = rows.slice(0, SAMPLE);
  // A title such as "Students" has fewer cells than the headings below it.
  const [best] = top
    .map((row, at) => ({ row, columns: namedColumns(row.cells, rows.slice(at + 1, at + SAMPLE)) }))
    .filter(({ row, columns }) => columns.length > 0 && (filled(row) > 1 || !isWide(top)))
    .sort((a, b) => b.columns.length - a.columns.length || filled(b.row) - filled(a.row));
  if (!best) return byContent(top);
  const { row, columns } = best;
  const [before, after] = (row.cells[columns[0] ?? 0] ?? "").split(",").map(roleOf);
  const turn = before !== "first" && after !== "last";
  return { headings: row.cells.map(tidy), from: row.line + 1, columns, turn, sure: true };
}

const isWide = (rows: Rows): boolean => mostly(rows, (row) => filled(row) > 1);

function namedColumns(headings: string[], below: Rows): number[] {
  const roles = headings.map(roleOf);
  const having = (role: Role) =>
    roles.flatMap((one, at) =>
      one === role && !mostly(sample(below, at), (text) => !isName(text)) ? [at] : [],
    );
  const [[first], [name], [last, second]] = [having("first"), having("name"), having("last")];
  const [given, family] = [first ?? name, last ?? name];
  if (given === undefined || family === undefined || given === family) {
    const one = having("full")[0] ?? name ?? having("student")[0] ?? first ?? last;
    return one === undefined ? [] : [one];
  }
  const includes = (whole: number, part: number) =>
    mostly(
      below,
      ({ cells }) => bare(cells[part]) && bare(cells[whole]).includes(bare(cells[part])),
    );
  if (includes(given, family)) return [given];
  if (includes(family, given)) return [family];
  // In Spanish there are two last names.
  return second && /apellido\b/i.test(headings[second] ?? "")
    ? [given, family, second]
    : [given, family];
}

function byContent(top: Rows): Layout {
  const rows = isWide(top) ? top.slice(top.findIndex((row) => filled(row) > 1)) : top;
  const all = columnsOf(rows);
  const isPlain = (text: string) => isName(text) && !hasDigit(text) && !/^[a-z]$/i.test(text);
  const [one = all[0] ?? 0, next] = all.filter((column) => {
    const texts = sample(rows, column);
    return mostly(texts, isPlain) && new Set(texts).size > rows.length / 3;
  });
  const whole = next !== one + 1 || mostly(sample(rows, one), (text) => text.includes(" "));
  // Headings in another language: a word above numbers, dates or addresses.
  const [{ line, cells } = { line: 1, cells: [] }, ...others] = rows;
  const headed =
    all.length > 1 &&
    !cells.some(hasDigit) &&
    all.some(
      (at) => isPlain(bare(cells[at])) && mostly(sample(others, at), (text) => !isName(text)),
    );
  return {
    headings: headed ? cells.map(tidy) : [],
    from: headed ? line + 1 : line,
    columns: whole ? [one] : [one, next],
    turn: true,
    sure: false,
  };
}

/** Whether `turn` makes a difference. */
export const canTurn = (rows: Rows, { columns: [column = 0, other] }: Layout): boolean =>
  other === undefined && rows.some(({ cells }) => LAST_FIRST.test(bare(cells[column])));

/** One entry for each row from the first name on. A row without a name is there too, unwanted. */
export function entriesOf(rows: Rows, { headings, from, columns, turn }: Layout): Entry[] {
  const partsOf = (cells: string[]) => columns.map((at) => bare(cells[at])).filter(Boolean);
  const body = rows.filter(({ line }) => line >= from);
  const [heading, wide] = [look(partsOf(headings).join(" ")), isWide(body)];
  const numbered = mostly(body, ({ cells }) => partsOf(cells).some(hasDigit));
  return body.map((row) => {
    const parts = partsOf(row.cells);
    const text = parts.join(" ");
    const name = columns.length === 1 ? text.replace(LAST_FIRST, turn ? "$2 $1" : "$1 $2") : text;
    const wanted = isName(text) && look(text) !== heading;
    const partial = parts.length < Math.min(2, columns.length) || (wide && filled(row) < 2);
    const garbled = /[?\ufffd,;|<>*]|Ã[\x80-\xbf]/.test(name) || (!numbered && hasDigit(name));
    return {
      line: row.line,
      name: tidy(name || row.cells.join(" ")),
      wanted,
      odd: !wanted || partial || garbled,
    };
  });
}

export function remarksOn(
  entries: Entry[],
  known: (name: string) => boolean,
): (Remark | undefined)[] {
  const looks = entries.map(({ name, wanted }) => (wanted ? look(tidy(name)) : ""));
  const counts = new Map<string, number>();
  for (const one of looks) counts.set(one, (counts.get(one) ?? 0) + 1);
  return entries.map(({ name, odd }, at) => {
    const own = looks[at];
    if (own && counts.get(own) !== 1) return "repeated";
    if (own && !fits(tidy(name))) return "long";
    if (own && known(tidy(name))) return "known";
    return odd ? "odd" : undefined;
  });
}

/** Makes initials of the words after the first until the name fits, and else cuts it. */
export function shorten(name: string): string {
  const words = tidy(name).split(" ");
  for (let at = 1; at < words.length && !fits(words.join(" ")); at++) {
    words[at] = (words[at] ?? "").replace(/^((?:ال)?.\p{M}*).{3,}$/u, "$1.");
  }
  return Array.from(words.join(" ")).slice(0, NAME_CHARS).join("").trim();
}
