/** Reads Markdown in which tables hold some or all of the questions. */

import { type Columns, last, type ReaderResult } from "../model";
import { detectRoles, isHeader, type Row } from "../tables/columns";
import { readEmbeddedTable, readSheet } from "../tables/table";
import { isKeyAcross } from "./key-lines";
import { readMarkdown } from "./markdown";

/** The line of dashes below a table's header. */
export const TABLE_RULE = /^(?=.*\|)[ |:]*-[-|: ]*$/m;

/** Returns each table's rows, of which the second is the rule. */
function findTables(lines: string[]): Row[][] {
  const runs: Row[][] = [];
  lines.forEach((text, at) => {
    if (!text.includes("|")) return;
    if (!lines[at - 1]?.includes("|")) runs.push([]);
    const cells = text
      .trim()
      .replaceAll("\\|", "\n")
      .replace(/^\||\|$/g, "")
      .split("|");
    last(runs)?.push({
      line: at + 1,
      cells: cells.map((cell) =>
        cell
          .replaceAll("\n", "|")
          .replace(/<br ?\/?>/gi, "\n")
          .trim(),
      ),
      split: true,
      marked: true,
    });
  });
  return runs.filter(([head]) => TABLE_RULE.test(lines[head?.line ?? 0] ?? ""));
}

const dropRule = (rows: Row[]): Row[] => rows.filter((_, at) => at !== 1);

/**
 * Whether a reader found more than loose text: options, accepted answers, or ftweb's own format.
 */
export const hasQuizQuestions = ({ found }: ReaderResult): boolean =>
  found.some(({ options, accepted, exact }) => options.length > 1 || accepted || exact);

/** Whether a table holds questions. An answer key has a column "Question" too, but no options. */
function isQuestionTable([head, , ...body]: Row[], besideOthers: boolean): boolean {
  if (!head || !isHeader(head) || isKeyAcross([head.cells, body[0]?.cells ?? []])) return false;
  const roles = detectRoles(head.cells);
  const counts = body.every(({ cells }) =>
    /^\W*\p{L}*\W*\d+\W*$/u.test(cells[roles.lastIndexOf("question")]?.slice(0, 50) ?? ""),
  );
  const answers = body.every(({ cells }) =>
    /^\W*[a-h]([.)*]|$)/i.test(cells[roles.indexOf("right")] ?? ""),
  );
  return (
    roles.some((role) => /^(options?|wrong)$/.test(role)) || !(counts || (besideOthers && answers))
  );
}

export function readMarkdownWithTables(text: string, picked?: Columns): ReaderResult {
  const lines = text.split("\n");
  const without = (some: Row[][]): ReaderResult => {
    const taken = new Set(some.flat().map(({ line }) => line));
    return readMarkdown(lines.map((one, at) => (taken.has(at + 1) ? "" : one)).join("\n"));
  };
  const every = findTables(lines);
  const around = without(every);
  const others = hasQuizQuestions(around);
  const alone = around.found.length === 0 && every.length > 0;
  const known = every.filter((rows) => isQuestionTable(rows, others));
  const tables = alone && known.length === 0 ? every : known;
  const rest = tables.length === every.length ? around : without(tables);
  if (tables.length === 0) return rest;
  const read = alone
    ? [readSheet(tables.flatMap(dropRule), "", picked)]
    : tables.flatMap((rows) => readEmbeddedTable(dropRule(rows)) ?? []);
  const rules = tables.flatMap((rows) => rows[1]?.line ?? []);
  const parts = [rest, ...read];
  return {
    ...read[0],
    format: alone ? "table" : "Markdown",
    title: rest.title,
    found: parts.flatMap(({ found }) => found).sort((a, b) => a.line - b.line),
    notes: parts.flatMap(({ notes }) => notes),
    source: [
      ...parts.flatMap(({ source }) => source),
      ...rules.map((line) => ({ line, text: lines[line - 1] ?? "" })),
    ].sort((a, b) => a.line - b.line),
    frame: [...parts.flatMap(({ frame }) => frame), ...rules],
  };
}
