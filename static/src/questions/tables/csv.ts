/** Tables as text: CSV with any separator, and rows copied from a spreadsheet. */

import Papa from "papaparse";

import { findHeader, isFilled, OWN_HEADER, type Row } from "./columns";
import { writeMarking } from "../answers/scoring";
import { type Columns, type Draft, letterOf, LIMITS, note, type Reading, Refused } from "../model";
import { readSheet } from "./table";

const SEPARATORS = [",", ";", "\t", "|", ":"];

export function rowsOf(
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
        throw new Refused("tooManyParts", LIMITS.parts);
      line += data.join("").split("\n").length;
    },
  });
  return { rows, broken };
}

function widest(
  text: string,
  width: (rows: Row[], separator: string) => number,
): string | undefined {
  const head = text.slice(0, 100_000);
  const widths = SEPARATORS.map((one) => width(rowsOf(head, one, 500).rows.filter(isFilled), one));
  return SEPARATORS[widths.indexOf(Math.max(1, ...widths))];
}

/** The separator with which the text has a known header. */
export function headerSeparator(text: string): string | undefined {
  return widest(text, (rows, separator) => {
    const cells = rows[findHeader(rows)]?.cells.length ?? 0;
    // "Question: Answer" is more likely a line of text than a table.
    return separator === ":" && cells < 4 ? 0 : cells;
  });
}

/** The separator that gives most rows the same cells. A file that is `named` a table may be ragged. */
export function evenSeparator(text: string, named: boolean): string | undefined {
  return widest(text, (rows, separator) => {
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

export function readCsv(text: string, separator: string, picked?: Columns): Reading {
  const { rows, broken } = rowsOf(text, separator);
  const reading = readSheet(rows, "", picked);
  const lines = broken.size > 0 ? text.split("\n") : [];
  const ends = new Map(rows.map(({ line }, at) => [line, rows[at + 1]?.line]));
  for (const { line, notes, question, used } of reading.found.filter((one) =>
    broken.has(one.line),
  )) {
    notes.unshift(note("unreadable", line, question));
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

/** Excel cuts a cell off at 32,767 characters. */
const CELL_CHARS = 30_000;

/** An apostrophe keeps a spreadsheet from running a formula, or making a date of 1/2. */
const guarded = (text: string): string =>
  /^[-=+@'\s]|^(true|false)$/i.test(text) ||
  (/^[\d.,($€£]/.test(text) && !/^(0|[1-9]\d{0,9})$|\p{L}{4}|\?/u.test(text))
    ? `'${text}`
    : text;

function pieces(text = ""): string[] {
  return Array.from({ length: Math.ceil(text.length / CELL_CHARS) }, (_, at) =>
    text.slice(at * CELL_CHARS, (at + 1) * CELL_CHARS),
  );
}

type Column = [header: string, cell: (draft: Draft, index: number) => string | undefined];

export function writeCsv(title: string, drafts: Draft[]): string {
  const numbered = (name: string, cells: (draft: Draft) => string[], least = 0): Column[] =>
    Array.from(
      { length: Math.max(least, ...drafts.map((draft) => cells(draft).length)) },
      (_, at) => [`${name} ${at + 1}`, (draft) => cells(draft)[at]],
    );
  const ifUsed = (...column: Column): Column[] => (drafts.some(column[1]) ? [column] : []);
  const columns: Column[] = [
    [OWN_HEADER, ({ question }) => question],
    ["Kind", ({ kind }) => kind],
    ...numbered("Option", ({ options }) => options.map(({ text }) => text), 2),
    [
      "Correct answer",
      ({ options }) => options.flatMap(({ right }, at) => (right ? [letterOf(at)] : [])).join(", "),
    ],
    ...numbered("Match", ({ options, distractors = [] }) => [
      ...options.flatMap(({ match }) => match ?? []),
      ...distractors,
    ]),
    ...numbered("Accepted answer", ({ accepted = [] }) => accepted),
    ...ifUsed("Unit of the answer", ({ unit }) => unit),
    ...ifUsed("Explanation", ({ explanation }) => explanation),
    ["Time limit (sec)", ({ seconds }) => seconds?.toString()],
    ["Lesson", (_, index) => (index === 0 ? title : "")],
    ["Picture description", ({ picture }) => picture?.alt],
    ...numbered("Picture data", ({ picture }) => pieces(picture?.source)),
    ...ifUsed("Marking in ftweb", writeMarking),
  ];
  const header = columns.map(([name]) => name);
  const rows = drafts.map((draft, index) =>
    columns.map(([, cell]) => guarded(cell(draft, index) ?? "")),
  );
  // Without the byte order mark, Excel reads the local code page. Quotes keep it from splitting at ";".
  return `\uFEFF${Papa.unparse([header, ...rows], { quotes: (cell: string) => /[;\t]/.test(cell) })}\r\n`;
}
