/** Tables as text: CSV with any separator, rows copied from a spreadsheet, and Markdown's tables. */

import Papa from "papaparse";

import { type Draft, letterOf, note, type Reading } from "./model";
import { findHeader, OWN_HEADER, readTable, type Row } from "./table";

const SEPARATORS = [",", ";", "\t", "|", ":"];

function rowsOf(
  text: string,
  delimiter: string,
  preview = 0,
): { rows: Row[]; broken: Set<number> } {
  const [rows, broken]: [Row[], Set<number>] = [[], new Set()];
  let line = 1;
  // Some programs pad their cells, and the parser sees quotes only at a cell's very start.
  const padding = new RegExp(`(?<=^|[${delimiter}]) *(?:"[^"]*")+`, "gm");
  const source = /(^|[,;|]) +"/m.test(text)
    ? text.replace(padding, (cell) => cell.trimStart())
    : text;
  Papa.parse<string[]>(source, {
    delimiter,
    newline: "\n",
    preview,
    step({ data, errors }) {
      if (errors.length > 0) broken.add(line);
      rows.push({ line, cells: data, split: true });
      line += data.join("").split("\n").length;
    },
  });
  return { rows, broken };
}

export function readCsv(text: string): Reading | undefined {
  const head = text.slice(0, 100_000);
  const width = (delimiter: string) => {
    const { rows } = rowsOf(head, delimiter, 500);
    const cells = rows[findHeader(rows)]?.cells.length ?? 0;
    // "Question: Answer" is more likely a line of text than a table.
    return delimiter === ":" && cells < 4 ? 0 : cells;
  };
  const best = SEPARATORS.map((delimiter) => ({ delimiter, cells: width(delimiter) })).reduce(
    (a, b) => (b.cells > a.cells ? b : a),
  );
  if (best.cells === 0) return undefined;
  const ruled = best.delimiter === "|" && /^[ |:]*-+[ :]*\|[-|: ]*$/m.test(head);
  const { rows, broken } = ruled
    ? { rows: markdownRows(text), broken: new Set() }
    : rowsOf(text, best.delimiter);
  const reading = readTable(rows);
  for (const { line, notes, question } of reading?.found ?? []) {
    if (broken.has(line)) notes.unshift(note("unreadable", line, question));
  }
  return (
    reading && { ...reading, format: reading.format === "table" && !ruled ? "CSV" : reading.format }
  );
}

function markdownRows(text: string): Row[] {
  return text.split("\n").flatMap((line, index) => {
    const cells = line.split(/(?<!\\)\|/).map((cell) => cell.replaceAll("\\|", "|"));
    return cells.length < 2 || /^[-|: ]*$/.test(line)
      ? []
      : [{ line: index + 1, cells, split: true }];
  });
}

/** Whether most lines have the same three or more cells. */
export function looksLikeTable(text: string): boolean {
  return [",", ";", "\t"].some((delimiter) => {
    const widths = rowsOf(text.slice(0, 100_000), delimiter, 50)
      .rows.map(({ cells }) => cells.length)
      .filter((cells) => cells > 1);
    const lines = text
      .slice(0, 100_000)
      .split("\n", 50)
      .filter((line) => line.trim()).length;
    const usual = widths[widths.length >> 1] ?? 0;
    return usual >= 3 && widths.filter((cells) => cells === usual).length > lines * 0.7;
  });
}

/** Excel cuts a cell off at 32,767 characters. */
const CELL_CHARS = 30_000;

/** An apostrophe keeps a spreadsheet from running a formula, or making a date of 1/2. */
const guarded = (text: string): string =>
  /^[-=+@'\s]|^(true|false)$/i.test(text) ||
  (/^[\d.,($€£]/.test(text) && !/^(0|[1-9]\d{0,9})$|\p{L}{4}|\?/u.test(text))
    ? `'${text}`
    : text;

const numbered = (name: string, count: number) =>
  Array.from({ length: count }, (_, at) => `${name} ${at + 1}`);

export function writeCsv(title: string, drafts: Draft[]): string {
  const options = numbered("Option", Math.max(2, ...drafts.map((draft) => draft.options.length)));
  const data = numbered(
    "Picture data",
    Math.max(
      0,
      ...drafts.map(({ picture }) => Math.ceil((picture?.source.length ?? 0) / CELL_CHARS)),
    ),
  );
  const rows = drafts.map((draft, index) =>
    [draft.question, draft.kind]
      .concat(
        options.map((_, at) => draft.options[at]?.text ?? ""),
        draft.options.flatMap(({ right }, at) => (right ? [letterOf(at)] : [])).join(", "),
        String(draft.seconds ?? ""),
        index === 0 ? title : "",
        draft.picture?.alt ?? "",
        data.map(
          (_, at) => draft.picture?.source.slice(at * CELL_CHARS, (at + 1) * CELL_CHARS) ?? "",
        ),
      )
      .map(guarded),
  );
  const header = [
    OWN_HEADER,
    "Kind",
    ...options,
    "Correct answer",
    "Time limit (sec)",
    "Lesson",
    "Picture description",
    ...data,
  ];
  // Without the byte order mark, Excel reads the local code page. Quotes keep it from splitting at ";".
  return `\uFEFF${Papa.unparse([header, ...rows], { quotes: (cell: string) => /[;\t]/.test(cell) })}\r\n`;
}
