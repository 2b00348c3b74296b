/**
 * Reads a table that has a question in each row, whether it comes from CSV, Excel, Word or
 * Markdown.
 */

import {
  type Columns,
  createNote,
  FileRefusal,
  last,
  LIMITS,
  type ReaderResult,
  toLetter,
} from "../model";
import {
  countColumns,
  detectRoles,
  EXPORT_HEADER,
  findHeader,
  isFilled,
  isHeader,
  isOptionReference,
  normalizeHeader,
  type Role,
  type Row,
  suggestColumns,
  toSelectableRole,
} from "./columns";
import { convertHtmlCells } from "./html-cells";
import { detectAnswerStyle, getCells, readRow, type TableLayout } from "./rows";

export type { Row };

const TEMPLATES = Object.entries({
  Kahoot: /max \d+ char|^\|?question\|answer 1.*time limit/i,
  Blooket: /question #\|question text/i,
  Quizizz: /question text\|question type\|option 1/i,
});

/** Enough to recognise the columns by. */
const SAMPLE = { rows: 8, columns: 100, chars: 200 };

/** Returns 1 for "Option 1", and 10 for "Option A". */
const parseOptionNumber = (header = ""): number =>
  Number.parseInt(/(\d+|\b[a-t])$/i.exec(normalizeHeader(header))?.[0] ?? "", 36);

function detectLayout(head: Row | undefined, rows: Row[], picked?: Columns): TableLayout {
  const header = head?.cells.map((cell) => cell.trim()) ?? [];
  const named = detectRoles(header);
  const roles = Array.from(
    { length: Math.max(header.length, countColumns(rows)) },
    (_, at): Role => {
      const [own = "unknown", told = "unused"] = [named[at], picked?.roles[at]];
      return picked && (own === "unknown" || told !== toSelectableRole(own)) ? told : own;
    },
  );
  // Beside the question's text, "Question" may be its number.
  for (const [at, role] of roles.entries()) {
    const counts = ({ cells }: Row) => /^\s*(?:Q?\d+[.)]?)?\s*$/.test(cells[at] ?? "");
    if (role === "question" && at < roles.lastIndexOf(role) && rows.every(counts))
      roles[at] = "number";
    if (at === 0 && role === "unknown" && !header[at] && rows.every(counts)) roles[at] = "number";
  }
  const columns: TableLayout["columns"] = {};
  for (const [at, role] of roles.entries()) {
    if (columns[role] && /^(time|kind|picture|marking|lesson|unit|tolerance)$/.test(role))
      roles[at] = "unused";
    (columns[roles[at] ?? role] ??= []).push(at);
  }
  // "Answer 2" is the second option, wherever its column stands.
  const place = (at: number) => parseOptionNumber(header[at]);
  for (const some of [columns.option, columns.match])
    if (!some?.map(place).some(Number.isNaN)) some?.sort((a, b) => place(a) - place(b));
  return {
    header,
    roles,
    columns,
    width: picked ? picked.roles.length : header.length,
    format: TEMPLATES.find(([, pattern]) => pattern.test(header.join("|")))?.[0] ?? "table",
    exact: header.includes(EXPORT_HEADER),
  };
}

/** Returns a result that has the rows as its source, and no questions yet. */
function listRows(rows: Row[]): ReaderResult {
  const source = rows.filter(isFilled).map(({ line, cells }) => ({
    line,
    text: cells.flatMap((cell) => cell.trim().slice(0, LIMITS.questionChars) || []).join(" | "),
  }));
  return { format: "table", title: "", found: [], notes: [], source, frame: [] };
}

/** Reads a table within a document. Returns undefined if it has no known header. */
export function readEmbeddedTable(given: Row[]): ReaderResult | undefined {
  const rows = given.filter(isFilled);
  const head = rows[findHeader(rows)];
  return head && readRowsBelowHeader(rows, head.line).reading;
}

/**
 * Reads a table that is all of a file or sheet. Unless its header says enough, the result asks the
 * teacher to pick the columns.
 */
export function readSheet(given: Row[], sheet: string, picked?: Columns): ReaderResult {
  const rows = given.filter(isFilled);
  const at = findHeader(rows);
  const header = picked?.header ?? rows[at]?.line;
  const read = header === undefined ? undefined : readRowsBelowHeader(rows, header, picked);
  const sample = rows.slice(0, at + 1 + SAMPLE.rows).map(({ line, cells }) => ({
    line,
    cells: cells.slice(0, SAMPLE.columns).map((cell) => cell.slice(0, SAMPLE.chars)),
  }));
  if (read && (picked || read.sure))
    return {
      ...read.reading,
      table: { roles: read.roles, header: header ?? 0, sheet, sure: true, sample },
    };
  const table = { ...suggestColumns(sample.slice(Math.max(0, at))), sheet, sure: false, sample };
  return { ...listRows(rows), notes: [createNote("noHeader", 0)], table };
}

function readRowsBelowHeader(rows: Row[], header: number, picked?: Columns) {
  const reading = listRows(rows);
  const head = rows.find(({ line }) => line === header);
  const sections = [{ head, body: [] as Row[] }];
  const [first, own] = [String(head?.cells).toLowerCase(), head?.cells.includes(EXPORT_HEADER)];
  for (const row of rows.filter(({ line }) => line > header)) {
    // Printouts repeat the header, and a further part may have other columns.
    const same = String(row.cells).toLowerCase() === first;
    if (same && sections.length === 1) reading.frame.push(row.line);
    else if (same || (!picked && !own && isSectionHeader(row)))
      sections.push({ head: row, body: [] });
    else last(sections)?.body.push(row);
  }
  const layouts = sections.map((one) => readSection(reading, one.head, one.body, picked));
  reading.format = layouts[0]?.format ?? "table";
  // A template explains itself above its header. Other tables have a title at most.
  for (const [at, { line, text }] of reading.source.entries())
    if (line < header && (reading.format !== "table" || (at < 3 && !/[?؟？]/.test(text))))
      reading.frame.push(line);
  const roles = layouts[0]?.roles.slice(0, SAMPLE.columns).map(toSelectableRole) ?? [];
  return { reading, roles, sure: isLayoutCertain(layouts[0], sections[0]?.body ?? []) };
}

const isSectionHeader = (row: Row): boolean =>
  !/[?؟？]/.test(row.cells.join("")) && isHeader(row) && detectRoles(row.cells).includes("right");

/**
 * Whether the header says enough. It does not if columns with unknown headers may hold the options
 * or the answers.
 */
function isLayoutCertain(layout: TableLayout | undefined, rows: Row[]): boolean {
  const { unknown = [], right = [], option, options, wrong } = layout?.columns ?? {};
  const often = (test: (row: Row) => unknown) => rows.filter(test).length > rows.length / 2;
  const filled = unknown.filter((at) => often(({ cells }) => cells[at]?.trim()));
  const names = (at: number) => often((row) => isOptionReference(row, at));
  // Letters and numbers would name other options if one's header was not understood.
  const places = option?.map((at) => parseOptionNumber(layout?.header[at])) ?? [];
  const gap = places.slice(0, 9).some((place, at) => place > at + 1 && place !== at + 10);
  if (gap && filled.length > 0) return false;
  if (option ?? options ?? wrong) return right.length > 0 || !filled.some(names);
  return filled.length < 2 || (filled.length < 3 && right.length > 0 && !right.some(names));
}

/**
 * Empties a row's struck-out cells, or leaves the row out if its question is one. A struck-out option
 * stays, with a doubt: it may be a wrong one, and the key counts it.
 */
function removeStruckCells(row: Row, { roles, columns }: TableLayout): Row[] {
  const [cells, doubts] = [[...row.cells], [...(row.doubts ?? [])]];
  for (const at of row.struck ?? []) {
    const role = roles[at] ?? "";
    if (/^(options?|wrong|match|right|question)$/.test(role)) doubts[at] = cells[at];
    if (!/^(options?|wrong|match)$/.test(role)) cells[at] = "";
  }
  const hasQuestion = (some: string[]) => columns.question?.some((at) => some[at]?.trim());
  return hasQuestion(row.cells) && !hasQuestion(cells) ? [] : [{ ...row, cells, doubts }];
}

function readSection(
  reading: ReaderResult,
  head: Row | undefined,
  rows: Row[],
  picked?: Columns,
): TableLayout {
  const layout = detectLayout(head, rows, picked);
  const line = head?.line ?? 0;
  reading.frame.push(line);
  const standing = rows.flatMap((row) =>
    row.struck?.length ? removeStruckCells(row, layout) : row,
  );
  const converted = layout.exact
    ? standing
    : standing.map((row) => convertHtmlCells(row, layout.roles));
  const body = converted.filter((row) => {
    const has = (role: Role) => getCells(row, layout, role).some(Boolean);
    // Templates prepare their empty rows, Quizizz explains its columns, and chats add a fence.
    const idle =
      row.cells.join("").trim() === "```" ||
      row.cells.every(
        (cell, at) =>
          !cell.trim() || (/^(number|time|kind)$/.test(layout.roles[at] ?? "") && cell.length < 20),
      ) ||
      /^Text of the question\s+\(required\)/i.test(getCells(row, layout, "question")[0] ?? "");
    if (idle) reading.frame.push(row.line);
    return !idle && (has("question") || has("option") || has("options") || has("right"));
  });
  if (reading.found.length + body.length > LIMITS.questions)
    throw new FileRefusal("tooMany", LIMITS.questions);
  const whole = body.filter(
    ({ split, cells }) => !split || !cells.slice(layout.width).join("").trim(),
  );
  layout.roles.forEach((role, at) => {
    if (/^un(known|used)$/.test(role) && whole.some(({ cells }) => cells[at]?.trim()))
      reading.notes.push(
        createNote("column", line, layout.header[at] || (at < 26 ? toLetter(at) : at + 1)),
      );
  });
  if (!layout.exact) detectAnswerStyle(whole, layout, picked !== undefined);
  if (layout.counting?.fromZero) reading.notes.push(createNote("fromZero", line));
  reading.title ||= (body[0] && getCells(body[0], layout, "lesson")[0]) ?? "";
  for (const row of body) reading.found.push(readRow(row, layout));
  return layout;
}
