/** Any table with a question in each row. */

import { type Columns, last, letterOf, LIMITS, note, type Reading, Refused } from "../model";
import {
  findHeader,
  isFilled,
  isHeader,
  nameOf,
  namesOption,
  offered,
  OWN_HEADER,
  type Role,
  rolesOf,
  type Row,
  suggest,
  widthOf,
} from "./columns";
import { cellsOf, judgeAnswers, type Layout, readRow } from "./rows";

export type { Row };

const TEMPLATES = Object.entries({
  Kahoot: /max \d+ char|^\|?question\|answer 1.*time limit/i,
  Blooket: /question #\|question text/i,
  Quizizz: /question text\|question type\|option 1/i,
});

/** Enough to recognise the columns by. */
const SAMPLE = { rows: 8, columns: 100, chars: 200 };

/** 1 for "Option 1", 10 for "Option A". */
const placeOf = (header = ""): number =>
  Number.parseInt(/(\d+|\b[a-t])$/i.exec(nameOf(header))?.[0] ?? "", 36);

function layoutOf(head: Row | undefined, rows: Row[], picked?: Columns): Layout {
  const header = head?.cells.map((cell) => cell.trim()) ?? [];
  const named = rolesOf(header);
  const roles = Array.from({ length: Math.max(header.length, widthOf(rows)) }, (_, at): Role => {
    const [own = "unknown", told = "unused"] = [named[at], picked?.roles[at]];
    return picked && (own === "unknown" || told !== offered(own)) ? told : own;
  });
  // Beside the question's text, "Question" may be its number.
  for (const [at, role] of roles.entries()) {
    const counts = ({ cells }: Row) => /^\s*(?:Q?\d+[.)]?)?\s*$/.test(cells[at] ?? "");
    if (role === "question" && at < roles.lastIndexOf(role) && rows.every(counts))
      roles[at] = "number";
    if (at === 0 && role === "unknown" && !header[at] && rows.every(counts)) roles[at] = "number";
  }
  const columns: Layout["columns"] = {};
  for (const [at, role] of roles.entries()) {
    if (columns[role] && /^(time|kind|picture|marking|lesson|unit|tolerance)$/.test(role))
      roles[at] = "unused";
    (columns[roles[at] ?? role] ??= []).push(at);
  }
  // "Answer 2" is the second option, wherever its column stands.
  const place = (at: number) => placeOf(header[at]);
  for (const some of [columns.option, columns.match])
    if (!some?.map(place).some(Number.isNaN)) some?.sort((a, b) => place(a) - place(b));
  return {
    header,
    roles,
    columns,
    width: picked ? picked.roles.length : header.length,
    format: TEMPLATES.find(([, pattern]) => pattern.test(header.join("|")))?.[0] ?? "table",
    exact: header.includes(OWN_HEADER),
  };
}

/** A reading that has the rows as its source, and no questions yet. */
function listRows(rows: Row[]): Reading {
  const source = rows.filter(isFilled).map(({ line, cells }) => ({
    line,
    text: cells.flatMap((cell) => cell.trim().slice(0, LIMITS.questionChars) || []).join(" | "),
  }));
  return { format: "table", title: "", found: [], notes: [], source, frame: [] };
}

/** A table within a document. Undefined if it has no known header. */
export function readTable(given: Row[]): Reading | undefined {
  const rows = given.filter(isFilled);
  const head = rows[findHeader(rows)];
  return head && readBelow(rows, head.line).reading;
}

/** A table that is all of a file or sheet. The teacher is asked unless its header says enough. */
export function readSheet(given: Row[], sheet: string, picked?: Columns): Reading {
  const rows = given.filter(isFilled);
  const at = findHeader(rows);
  const header = picked?.header ?? rows[at]?.line;
  const read = header === undefined ? undefined : readBelow(rows, header, picked);
  const sample = rows.slice(0, at + 1 + SAMPLE.rows).map(({ line, cells }) => ({
    line,
    cells: cells.slice(0, SAMPLE.columns).map((cell) => cell.slice(0, SAMPLE.chars)),
  }));
  if (read && (picked || read.sure))
    return {
      ...read.reading,
      table: { roles: read.roles, header: header ?? 0, sheet, sure: true, sample },
    };
  const table = { ...suggest(sample.slice(Math.max(0, at))), sheet, sure: false, sample };
  return { ...listRows(rows), notes: [note("noHeader", 0)], table };
}

function readBelow(rows: Row[], header: number, picked?: Columns) {
  const reading = listRows(rows);
  const head = rows.find(({ line }) => line === header);
  const sections = [{ head, body: [] as Row[] }];
  const [first, own] = [String(head?.cells).toLowerCase(), head?.cells.includes(OWN_HEADER)];
  for (const row of rows.filter(({ line }) => line > header)) {
    // Printouts repeat the header, and a further part may have other columns.
    const same = String(row.cells).toLowerCase() === first;
    if (same && sections.length === 1) reading.frame.push(row.line);
    else if (same || (!picked && !own && startsPart(row))) sections.push({ head: row, body: [] });
    else last(sections)?.body.push(row);
  }
  const layouts = sections.map((one) => readSection(reading, one.head, one.body, picked));
  reading.format = layouts[0]?.format ?? "table";
  // A template explains itself above its header. Other tables have a title at most.
  for (const [at, { line, text }] of reading.source.entries())
    if (line < header && (reading.format !== "table" || (at < 3 && !/[?؟？]/.test(text))))
      reading.frame.push(line);
  const roles = layouts[0]?.roles.slice(0, SAMPLE.columns).map(offered) ?? [];
  return { reading, roles, sure: isClear(layouts[0], sections[0]?.body ?? []) };
}

const startsPart = (row: Row): boolean =>
  !/[?؟？]/.test(row.cells.join("")) && isHeader(row) && rolesOf(row.cells).includes("right");

/** Not if columns with unknown headers may hold the options, or the answers. */
function isClear(layout: Layout | undefined, rows: Row[]): boolean {
  const { unknown = [], right = [], option, options, wrong } = layout?.columns ?? {};
  const often = (test: (row: Row) => unknown) => rows.filter(test).length > rows.length / 2;
  const filled = unknown.filter((at) => often(({ cells }) => cells[at]?.trim()));
  const names = (at: number) => often((row) => namesOption(row, at));
  // Letters and numbers would name other options if one's header was not understood.
  const places = option?.map((at) => placeOf(layout?.header[at])) ?? [];
  const gap = places.slice(0, 9).some((place, at) => place > at + 1 && place !== at + 10);
  if (gap && filled.length > 0) return false;
  if (option ?? options ?? wrong) return right.length > 0 || !filled.some(names);
  return filled.length < 2 || (filled.length < 3 && right.length > 0 && !right.some(names));
}

function readSection(
  reading: Reading,
  head: Row | undefined,
  rows: Row[],
  picked?: Columns,
): Layout {
  const layout = layoutOf(head, rows, picked);
  const line = head?.line ?? 0;
  reading.frame.push(line);
  const body = rows.filter((row) => {
    const has = (role: Role) => cellsOf(row, layout, role).some(Boolean);
    // Templates prepare their empty rows, Quizizz explains its columns, and chats add a fence.
    const idle =
      row.cells.join("").trim() === "```" ||
      row.cells.every(
        (cell, at) =>
          !cell.trim() || (/^(number|time|kind)$/.test(layout.roles[at] ?? "") && cell.length < 20),
      ) ||
      /^Text of the question\s+\(required\)/i.test(cellsOf(row, layout, "question")[0] ?? "");
    if (idle) reading.frame.push(row.line);
    return !idle && (has("question") || has("option") || has("options") || has("right"));
  });
  if (reading.found.length + body.length > LIMITS.questions)
    throw new Refused("tooMany", LIMITS.questions);
  const whole = body.filter(
    ({ split, cells }) => !split || !cells.slice(layout.width).join("").trim(),
  );
  layout.roles.forEach((role, at) => {
    if (/^un(known|used)$/.test(role) && whole.some(({ cells }) => cells[at]?.trim()))
      reading.notes.push(
        note("column", line, layout.header[at] || (at < 26 ? letterOf(at) : at + 1)),
      );
  });
  if (!layout.exact) judgeAnswers(whole, layout, picked !== undefined);
  if (layout.fromZero) reading.notes.push(note("fromZero", line));
  reading.title ||= (body[0] && cellsOf(body[0], layout, "lesson")[0]) ?? "";
  for (const row of body) reading.found.push(readRow(row, layout));
  return layout;
}
