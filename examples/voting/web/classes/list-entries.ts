// Turns the rows of a class list into one entry for each person, with her name and her ids.

import { normalizeName } from "../rules/roll";
import { guessIdColumns, hasRoundedId, readIds } from "./id-columns";
import { splitBlocks } from "./list-blocks";
import {
  cleanCell,
  cleanText,
  countFilledCells,
  hasDigit,
  holdsForMost,
  isName,
  isWide,
  SAMPLE,
} from "./list-cells";
import type { Rows } from "./list-cells";
import { guessColumnRole, isLogHeading, isRoleHeading } from "./name-headings";
import { findColumnsByHeading, listBlockStarts } from "./spreadsheet";
import type { Layout } from "./spreadsheet";
import { compareIds, hasIdentifier } from "./student-ids";
import type { StudentIds } from "./student-ids";

const SUFFIX = "(?:jr|sr|ii|iii|iv)\\.?";
/** "King, Sam", "King, Jr., Sam" and "King, Sam, Jr.", but not "Sam King, Jr.". */
const LAST_FIRST = new RegExp(
  `^([^,،]+)(?:, ?(${SUFFIX}))?[,،] ?(?! |${SUFFIX}$)([^,،]+)(?:, ?(${SUFFIX}))?$`,
  "i",
);
/** The students that Canvas and Blackboard add for a teacher's preview. */
const PREVIEW =
  /^(test student|student,? test|testteilnehmer|(de prueba,? )?estudiante( de prueba|,? de prueba)?|étudiant,? test|test,? étudiant)$|_PreviewUser/i;
const STAFF =
  /organi[sz]|teacher|instructor|professor|^ta$|assistant|tutor|observer|designer|manager|lehr(er|kraft)|trainer|dozent|enseignant|professeur|profesor|docente|معلم|مدرس|منظم/i;

export interface NameEntry {
  /** Its place in the list. Blocks side by side share their lines. */
  place: number;
  line: number;
  name: string;
  ids: StudentIds;
  wanted: boolean;
  /** It may be no name, or only a part of one. */
  odd: boolean;
  /** A spreadsheet has rounded one of its ids. */
  rounded: boolean;
  /** Later rows have the same person. */
  again?: true;
  /** The teacher says that this is the class's student of that name, although the ids differ. */
  confirmed?: true;
}

/** Rows below one row of headings. A meeting's report has several such tables. */
interface ListTable {
  layout: Layout;
  rows: Rows;
  /** Whether a name may come again without being another person's. */
  repeats: boolean;
}

/** Whether any name is written as "Curie, Marie", so that `turn` makes a difference. */
export const hasLastNameFirst = (rows: Rows, { columns: [column = 0, other] }: Layout): boolean =>
  other === undefined && rows.some(({ cells }) => LAST_FIRST.test(cleanCell(cells[column])));

const joinCells = (cells: string[]): string => cells.map(cleanText).filter(Boolean).join();

/** Cuts the rows where other headings begin another table, and drops that table's title. */
function splitTables(body: Rows, first: Layout): ListTable[] {
  const repeats = first.headings.some(isLogHeading);
  let table: ListTable = { layout: first, rows: [], repeats };
  const tables = [table];
  const roles = new Set(first.columns.map((at) => guessColumnRole(first.headings[at] ?? "")));
  for (const [at, row] of body.entries()) {
    const mayBeHeadings =
      first.headings.length > 1 &&
      countFilledCells(row) > 1 &&
      !row.cells.some((cell) => /^\d|@/.test(cell)) &&
      row.cells.map(guessColumnRole).some((role) => role && role !== "student" && roles.has(role));
    const below = mayBeHeadings ? body.slice(at + 1, at + SAMPLE) : [];
    const columns = mayBeHeadings ? findColumnsByHeading(row.cells, below) : [];
    if (columns.length === 0 || joinCells(row.cells) === joinCells(table.layout.headings)) {
      table.rows.push(row);
      continue;
    }
    const title = table.rows.at(-1);
    if (title && countFilledCells(title) === 1) table.rows.pop();
    const headings = row.cells.map(cleanText);
    const layout = { ...first, headings, columns, ids: guessIdColumns(headings, below) };
    table = { layout, rows: [], repeats: repeats || headings.some(isLogHeading) };
    tables.push(table);
  }
  return tables;
}

function readTable({ rows, layout }: ListTable): Omit<NameEntry, "place">[] {
  const { headings, columns, turn } = layout;
  const partsOf = (cells: string[]) => columns.map((at) => cleanCell(cells[at])).filter(Boolean);
  const [heading, wide] = [normalizeName(partsOf(headings).join(" ")), isWide(rows)];
  const numbered = holdsForMost(rows, ({ cells }) => partsOf(cells).some(hasDigit));
  const identified = holdsForMost(rows, ({ cells }) => hasIdentifier(readIds(cells, layout.ids)));
  const role = headings.findIndex(isRoleHeading);
  return rows.map((row) => {
    const parts = partsOf(row.cells);
    const text = parts.join(" ");
    const order = turn ? "$3 $1 $2$4" : "$1 $2 $3 $4";
    const name = columns.length === 1 ? text.replace(LAST_FIRST, order) : text;
    const email = /<([^<>\s@]+@[^<>\s@]+)>/.exec(row.cells[columns[0] ?? 0] ?? "")?.[1];
    const ids = { ...readIds([email ?? ""], { email: 0 }), ...readIds(row.cells, layout.ids) };
    const isStudent = !PREVIEW.test(text) && !STAFF.test(cleanText(row.cells[role] ?? ""));
    const isStruck = columns.some((at) => row.struck?.includes(at));
    const wanted = isName(text) && normalizeName(text) !== heading && isStudent && !isStruck;
    const partial =
      parts.length < Math.min(2, columns.length) || (wide && countFilledCells(row) < 2);
    const garbled = /[?\ufffd,;|<>*]|Ã[\x80-\xbf]/.test(name) || (!numbered && hasDigit(name));
    return {
      line: row.line,
      name: cleanText(name || row.cells.join(" ")),
      ids,
      wanted,
      odd: !wanted || partial || garbled || (identified && !hasIdentifier(ids)),
      rounded: hasRoundedId(row.cells, layout.ids),
    };
  });
}

/** Finds the lines of titles such as "Group A" and "Group B", each at the top of its block of rows. */
function findBlockTitles(rows: Rows): Set<number> {
  const linesByStem = new Map<string, number[]>();
  for (const [at, row] of rows.entries()) {
    const isTop = rows[at - 1]?.line !== row.line - 1 && rows[at + 1]?.line === row.line + 1;
    const text = isTop && countFilledCells(row) === 1 ? joinCells(row.cells) : "";
    const stem = /^(.+)\s(?:\p{L}|\d\S{0,3}):?$/u.exec(text)?.[1];
    if (stem) linesByStem.set(stem, [...(linesByStem.get(stem) ?? []), row.line]);
  }
  return new Set([...linesByStem.values()].filter((lines) => lines.length > 1).flat());
}

/**
 * Returns the entries from the first name on. A row without a student is there too, unwanted. Rows
 * with one name are one entry if their ids agree, or in a meeting's log if none differs.
 */
export function extractEntries(rows: Rows, layout: Layout): NameEntry[] {
  const body = rows.filter(({ line, hidden }) => line >= layout.from && (layout.hidden || !hidden));
  const entries: NameEntry[] = [];
  const byName = new Map<string, NameEntry[]>();
  const titles = findBlockTitles(rows);
  const starts = listBlockStarts(layout);
  const blocks = starts.length > 0 ? splitBlocks(body, starts) : [body];
  for (const table of blocks.flatMap((block) => splitTables(block, layout))) {
    for (const found of readTable(table)) {
      const entry = { ...found, place: entries.length };
      if (titles.has(entry.line)) Object.assign(entry, { wanted: false, odd: true });
      const namesakes = byName.get(normalizeName(entry.name)) ?? [];
      const earlier = namesakes.find(({ ids }) => {
        const agreements = compareIds(ids, entry.ids);
        return agreements.every(Boolean) && (agreements.length > 0 || table.repeats);
      });
      if (earlier) {
        Object.assign(earlier, { ids: { ...entry.ids, ...earlier.ids }, again: true });
      } else {
        byName.set(normalizeName(entry.name), [...namesakes, entry]);
        entries.push(entry);
      }
    }
  }
  return entries;
}
