// Finds the columns of a class list. All of it is a guess, which the teacher sees and can correct.

import { guessIdColumns } from "./id-columns";
import type { IdColumns } from "./id-columns";
import { findBlocks, splitBlocks } from "./list-blocks";
import type { Blocks } from "./list-blocks";
import {
  cleanCell,
  cleanText,
  countFilledCells,
  hasDigit,
  holdsForMost,
  isLoginColumn,
  isName,
  isPlainName,
  isWide,
  SAMPLE,
  sampleColumn,
} from "./list-cells";
import type { Rows } from "./list-cells";
import { guessColumnRole } from "./name-headings";
import type { ColumnRole } from "./name-headings";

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
  ids: IdColumns;
  /** Whether rows count that the sheet hides, as a filter does. */
  hidden: boolean;
  /** Undefined if the list has only one block. */
  blocks: Blocks | undefined;
}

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

type NameLayout = Omit<Layout, "ids" | "hidden" | "blocks">;

export function guessLayout(all: Rows): Layout {
  const rows = all.filter(({ hidden }) => !hidden);
  const layout = guessNameLayout(rows);
  const below = rows.filter(({ line }) => line >= layout.from).slice(0, SAMPLE);
  const above = rows.filter(({ line }) => line < layout.from);
  const blocks = findBlocks(layout, below, above);
  const [first = below] = blocks ? splitBlocks(below, blocks.starts) : [];
  const ids = guessIdColumns(layout.headings, blocks?.wanted ? first : below);
  // Blocks that are only offered may each have a column of addresses.
  ids.email ??= guessIdColumns(layout.headings, first).email;
  // Logins are better than no names, but the teacher should look.
  const sure = layout.sure && !layout.columns.some((at) => isLoginColumn(below, at));
  if (layout.columns.includes(ids.username ?? -1)) ids.username = undefined;
  return { ...layout, sure: sure && blocks?.wanted !== false, ids, hidden: false, blocks };
}

/** Returns the first columns of the blocks that are listed. There are none if the teacher picks a later block. */
export function listBlockStarts({ blocks, columns }: Layout): number[] {
  const [, second = 0] = blocks?.starts ?? [];
  return blocks?.wanted && columns.every((at) => at < second) ? blocks.starts : [];
}

function guessNameLayout(rows: Rows): NameLayout {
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

/** Returns the columns that make the name, if `headings` is a row of headings. */
export function findColumnsByHeading(headings: string[], below: Rows): number[] {
  const roles = headings.map(guessColumnRole);
  // A "name" may be the login, if other columns have the whole name.
  const hasWhole = roles.some((one) => one === "last" || one === "full" || one === "student");
  const having = (role: ColumnRole) =>
    roles.flatMap((one, at) =>
      one === role &&
      !holdsForMost(sampleColumn(below, at), (text) => !isName(text)) &&
      !(role === "name" && hasWhole && isLoginColumn(below, at))
        ? [at]
        : [],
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
  // In Spanish there are two last names. The same heading further on begins another block.
  const isOwn = second === family + 1 || headings[second ?? -1] !== headings[family];
  return second && isOwn && /apellido\b/i.test(headings[second] ?? "")
    ? [given, family, second]
    : [given, family];
}

/** Whether a column holds a code such as the sex: one letter beside longer names, or two values. */
function isCodeColumn(rows: Rows, column: number, names: number): boolean {
  const texts = sampleColumn(rows, column);
  const hasLetters = (at: number) =>
    holdsForMost(sampleColumn(rows, at), (text) => /^\p{L}\.?$/u.test(text));
  const values = new Set(texts).size;
  return values <= 2 && (texts.length > 3 || (hasLetters(column) && !hasLetters(names)));
}

/** A letter or number at the end, as in "Group B", is no word. */
const hasSeveralWords = (text: string): boolean =>
  text.replace(/ (\p{Lu}|\d\S?)$/u, "").includes(" ");

/** Whether a text is one word, such as "Girls", above whole names. */
const isGroupHeading = (text: string, below: string[]): boolean =>
  isName(text) && !hasSeveralWords(text) && holdsForMost(below, hasSeveralWords);

function guessLayoutByContent(top: Rows): NameLayout {
  const rows = isWide(top) ? top.slice(top.findIndex((row) => countFilledCells(row) > 1)) : top;
  const all = listUsedColumns(rows);
  const [one = all[0] ?? 0, next] = all.filter((column) => {
    const texts = sampleColumn(rows, column);
    return (
      holdsForMost(texts, isPlainName) &&
      !isLoginColumn(rows, column) &&
      new Set(texts).size > rows.length / 3
    );
  });
  const [{ line, cells } = { line: 1, cells: [] }, ...others] = rows;
  // One word above whole names may be a student, but hardly two in a row.
  const hasGroups =
    all.filter((at) => isGroupHeading(cleanCell(cells[at]), sampleColumn(others, at))).length > 1;
  // Headings in another language: a word above numbers, dates or addresses.
  const hasLabels =
    all.length > 1 &&
    !cells.some(hasDigit) &&
    all.some(
      (at) =>
        isPlainName(cleanCell(cells[at])) &&
        holdsForMost(sampleColumn(others, at), (text) => !isName(text)),
    );
  const headed = hasGroups || hasLabels;
  const body = headed ? others : rows;
  const whole =
    next !== one + 1 ||
    holdsForMost(sampleColumn(body, one), (text) => text.includes(" ")) ||
    isCodeColumn(body, next, one);
  return {
    headings: headed ? cells.map(cleanText) : [],
    from: headed ? line + 1 : line,
    columns: whole ? [one] : [one, next],
    turn: true,
    sure: false,
  };
}
