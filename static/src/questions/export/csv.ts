/** Writes a lesson as CSV, with one question in each row. tables/ reads it back unchanged. */

import Papa from "papaparse";

import { writeMarking } from "../answers/scoring";
import { type Draft, toLetter } from "../model";
import { EXPORT_HEADER } from "../tables/columns";

/** Excel cuts a cell off at 32,767 characters. */
const CELL_CHARS = 30_000;

/**
 * Puts an apostrophe before a text that a spreadsheet would run as a formula, or turn into a date
 * as it does 1/2.
 */
const guardCell = (text: string): string =>
  /^[-=+@'\s]|^(true|false)$/i.test(text) ||
  (/^[\d.,($€£]/.test(text) && !/^(0|[1-9]\d{0,9})$|\p{L}{4}|\?/u.test(text))
    ? `'${text}`
    : text;

function splitIntoCells(text = ""): string[] {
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
    [EXPORT_HEADER, ({ question }) => question],
    ["Kind", ({ kind }) => kind],
    ...numbered("Option", ({ options }) => options.map(({ text }) => text), 2),
    [
      "Correct answer",
      ({ options }) => options.flatMap(({ right }, at) => (right ? [toLetter(at)] : [])).join(", "),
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
    ...numbered("Picture data", ({ picture }) => splitIntoCells(picture?.source)),
    ...ifUsed("Marking in ftweb", writeMarking),
  ];
  const header = columns.map(([name]) => name);
  const rows = drafts.map((draft, index) =>
    columns.map(([, cell]) => guardCell(cell(draft, index) ?? "")),
  );
  // Without the byte order mark, Excel reads the local code page. Quotes keep it from splitting at ";".
  return `\uFEFF${Papa.unparse([header, ...rows], { quotes: (cell: string) => /[;\t]/.test(cell) })}\r\n`;
}
