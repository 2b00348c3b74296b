/** Reads tables that are text: CSV with any separator, and rows copied from a spreadsheet. */

import Papa from "papaparse";

import { type Columns, createNote, FileRefusal, LIMITS, type ReaderResult } from "../model";
import { findHeader, isFilled, type Row } from "./columns";
import { readSheet } from "./table";

const SEPARATORS = [",", ";", "\t", "|", ":"];

/** Splits a text into rows. `broken` has the lines of the rows whose quotes are malformed. */
export function parseRows(
  text: string,
  delimiter: string,
  preview = 0,
): { rows: Row[]; broken: Set<number> } {
  const [rows, broken]: [Row[], Set<number>] = [[], new Set()];
  let line = 1;
  // Some programs pad their cells, and the parser sees quotes only at a cell's very start.
  const padding = new RegExp(`(^|[${delimiter}]) *((?:"[^"]*")+)`, "gm");
  const source = /(^|[,;|]) +"/m.test(text) ? text.replace(padding, "$1$2") : text;
  Papa.parse<string[]>(source, {
    delimiter,
    newline: "\n",
    preview,
    step({ data, errors }) {
      if (errors.length > 0) broken.add(line);
      if (rows.push({ line, cells: data, split: true }) > LIMITS.parts)
        throw new FileRefusal("tooManyParts", LIMITS.parts);
      line += data.join("").split("\n").length;
    },
  });
  return { rows, broken };
}

function pickWidestSeparator(
  text: string,
  width: (rows: Row[], separator: string) => number,
): string | undefined {
  const head = text.slice(0, 100_000);
  const widths = SEPARATORS.map((one) =>
    head.includes(one) ? width(parseRows(head, one, 500).rows.filter(isFilled), one) : 0,
  );
  return SEPARATORS[widths.indexOf(Math.max(1, ...widths))];
}

/** Finds the separator with which the text has a known header. */
export function findSeparatorByHeader(text: string): string | undefined {
  return pickWidestSeparator(text, (rows, separator) => {
    const cells = rows[findHeader(rows)]?.cells.length ?? 0;
    // "Question: Answer" is more likely a line of text than a table.
    return separator === ":" && cells < 4 ? 0 : cells;
  });
}

/**
 * Finds the separator that gives most rows the same number of cells. A file that is `named` as a
 * table may have uneven rows.
 */
export function findSeparatorByWidth(text: string, named: boolean): string | undefined {
  return pickWidestSeparator(text, (rows, separator) => {
    // A tab also follows the label of a list, and a comma with a space is part of a sentence.
    const widths = rows.map(({ cells }) =>
      /^\s*(\(?\w\w?[.)]|\W?)$/.test(cells[0] ?? "") ? cells.length - 1 : cells.length,
    );
    const spaced = rows.every(({ cells }) => cells.slice(1).every((cell) => cell.startsWith(" ")));
    const usual = [...widths].sort((a, b) => a - b)[widths.length >> 1] ?? 0;
    const even = widths.filter((cells) => cells === usual || (named && cells > 1)).length;
    const least = named || (!spaced && rows.length > 1) ? 2 : 3;
    return separator !== ":" && usual >= least && even > rows.length * 0.7 ? usual : 0;
  });
}

export function readCsv(text: string, separator: string, picked?: Columns): ReaderResult {
  const { rows, broken } = parseRows(text, separator);
  const reading = readSheet(rows, "", picked);
  const lines = broken.size > 0 ? text.split("\n") : [];
  const ends = new Map(rows.map(({ line }, at) => [line, rows[at + 1]?.line]));
  for (const { line, notes, question, used } of reading.found.filter((one) =>
    broken.has(one.line),
  )) {
    notes.unshift(createNote("unreadable", line, question));
    // A quote without its partner swallows the rows below it.
    for (let next = line + 1; next < (ends.get(line) ?? lines.length + 1); next++) {
      const swallowed = lines[next - 1]?.trim();
      if (!swallowed) continue;
      used.push(next);
      reading.source.push({ line: next, text: swallowed });
    }
  }
  reading.source.sort((a, b) => a.line - b.line);
  return { ...reading, format: reading.format === "table" ? "CSV" : reading.format };
}
