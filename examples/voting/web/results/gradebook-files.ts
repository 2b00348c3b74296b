// Writes a term as the CSV files that Moodle and Canvas import: a row for each student, and a
// column for each lesson with marks. Both take a byte order mark, commas and a decimal point.

import { collectIds } from "../classes/student-ids";
import type { StudentIds } from "../classes/student-ids";
import { roundToHundredths } from "./marks";
import type { LessonColumn, StudentLine, Term } from "./term";

/** What Moodle can find a student by, with the English name of its field. */
export const MOODLE_FIELDS = { email: "Email address", sisId: "ID number", username: "Username" };
export type MoodleField = keyof typeof MOODLE_FIELDS;

/** Both store 255 characters of a title. The rest is room for what is added to it. */
const TITLE_CHARS = 200;
/** Canvas takes a column with these words for one of its own totals, and skips it. */
const CANVAS_TOTAL = /(Current|Final|Override) (Score|Points|Grade|Status)/g;

export interface GradebookOptions {
  /** Otherwise an absent student gets no mark. */
  absentIsZero: boolean;
}

export interface MoodleOptions extends GradebookOptions {
  field: MoodleField;
  inPercent: boolean;
}

export interface GradebookFile {
  table: Table;
  /** The names of students who have no id that the gradebook could find them by. */
  withoutId: string[];
  /** The names of students who have the same id as another, so that it is not used. */
  sharingId: string[];
}

interface MarkedLesson {
  /** Its index in a line's cells. */
  at: number;
  title: string;
  possible: number;
  changes: LessonColumn["changes"];
}

/**
 * Returns a title that stays the same from export to export, since Canvas finds an assignment by
 * it. It reads "Quiz (2)" as its assignment number 2, so such brackets become square.
 */
function formatTitle({ run: { date, title } }: LessonColumn): string {
  const when = date === null ? "Lesson" : new Date(date * 1000).toLocaleString("sv").slice(0, 16);
  return Array.from(`${when} ${title}`.replace(/\s+/g, " "))
    .slice(0, TITLE_CHARS)
    .join("")
    .trim()
    .replace(CANVAS_TOTAL, (_, kind: string, word: string) => `${kind} ${word.toLowerCase()}`)
    .replace(/\((\d+)\)$/, "[$1]");
}

/** Returns the lessons that have marks, each with a title of its own. */
export function listMarkedLessons({ columns }: Term): MarkedLesson[] {
  const taken = new Set<string>();
  return columns.flatMap((column, at) => {
    if (!column.possible) return [];
    let title = formatTitle(column);
    for (let number = 2; taken.has(title); number++) title = `${formatTitle(column)} #${number}`;
    taken.add(title);
    return { at, title, possible: roundToHundredths(column.possible), changes: column.changes };
  });
}

/** Returns a student's marks in a lesson, or undefined if she gets none, or none yet. */
function readMarks(
  line: StudentLine,
  { at, changes }: MarkedLesson,
  options: GradebookOptions,
): number | undefined {
  if (changes.get(line.id)?.waits) return undefined;
  return line.cells[at]?.marks ?? (options.absentIsZero && !line.excused[at] ? 0 : undefined);
}

/** Keeps a name that a student typed from running as a formula, if the file is opened in Excel. */
const guardText = (text: string): string =>
  /^\s*[=+\-@]/.test(text.normalize("NFKC")) ? `'${text}` : text;

const labelKey = (key: string | undefined, at: number): string => `${at} ${key?.toLowerCase()}`;

/**
 * Returns each student with the values that `pick` takes from her ids. A value that two students
 * have is emptied, since one of them would get the marks of both.
 */
function identifyLines(
  { lines, list }: Term,
  pick: (ids: StudentIds) => (string | undefined)[],
): { line: StudentLine; ids: StudentIds; keys: string[]; isShared: boolean }[] {
  const all = lines.map((line) => ({ line, ids: collectIds(list, line.id) }));
  const counts = new Map<string, number>();
  for (const one of all.flatMap(({ ids }) => pick(ids).map(labelKey)))
    counts.set(one, (counts.get(one) ?? 0) + 1);
  return all.map(({ line, ids }) => {
    const keys = pick(ids).map((key, at) =>
      key && counts.get(labelKey(key, at)) === 1 ? key : "",
    );
    return { line, ids, keys, isShared: pick(ids).some(Boolean) && !keys.some(Boolean) };
  });
}

function listUnidentified(all: ReturnType<typeof identifyLines>): Omit<GradebookFile, "table"> {
  const lacking = all.filter(({ keys }) => !keys.some(Boolean));
  return {
    withoutId: lacking.filter(({ isShared }) => !isShared).map(({ line }) => line.name),
    sharingId: lacking.filter(({ isShared }) => isShared).map(({ line }) => line.name),
  };
}

/** Returns the fields that any student has, beginning with the one that identifies the most. */
export function listMoodleFields(term: Term): MoodleField[] {
  const count = (field: MoodleField) =>
    identifyLines(term, (ids) => [ids[field]]).filter(({ keys }) => keys[0]).length;
  const fields = Object.keys(MOODLE_FIELDS) as MoodleField[];
  return fields.filter(count).sort((a, b) => count(b) - count(a));
}

/**
 * Builds Moodle's file. A student who lacks the field has no row: Moodle would stop at it, or give
 * its marks to the student above. Only "-" means "no grade" for new and existing items alike.
 * No cell makes Moodle keep a grade: an empty one erases it too, and a shorter row is refused.
 */
export function buildMoodleFile(term: Term, options: MoodleOptions): GradebookFile {
  const lessons = listMarkedLessons(term);
  const all = identifyLines(term, (ids) => [ids[options.field]]);
  const titles = lessons.map(
    ({ title, possible }) => `${title} (${options.inPercent ? "%" : `max. ${possible}`})`,
  );
  const listCells = (line: StudentLine) =>
    lessons.map((lesson) => {
      const marks = readMarks(line, lesson, options);
      if (marks === undefined) return "-";
      return roundToHundredths(options.inPercent ? (100 * marks) / lesson.possible : marks);
    });
  const rows = all.flatMap(({ line, keys: [key] }) =>
    key ? [[key, guardText(line.name), ...listCells(line)]] : [],
  );
  const table = [[MOODLE_FIELDS[options.field], "Name", ...titles], ...rows];
  return { table, ...listUnidentified(all) };
}

/**
 * Builds Canvas's file. Every student has a row: Canvas tries the three ids and the name, and then
 * asks the teacher.
 */
export function buildCanvasFile(term: Term, options: GradebookOptions): GradebookFile {
  const lessons = listMarkedLessons(term);
  const all = identifyLines(term, (ids) => [ids.id, ids.sisId, ids.username ?? ids.email]);
  const rows = all.map(({ line, ids, keys }) =>
    [
      // A student with these words in her name would set what each lesson is out of.
      guardText(line.name).replaceAll("Points Possible", "Points possible"),
      keys,
      guardText(ids.section ?? ""),
      lessons.map((lesson) => {
        const marks = readMarks(line, lesson, options);
        if (marks !== undefined) return roundToHundredths(marks);
        return line.excused[lesson.at] ? "EX" : "";
      }),
    ].flat(),
  );
  const table = [
    ["Student", "ID", "SIS User ID", "SIS Login ID", "Section", ...lessons.map((one) => one.title)],
    ["Points Possible", "", "", "", "", ...lessons.map((one) => one.possible)],
    ...rows,
  ];
  return { table, ...listUnidentified(all) };
}

const quoteCell = (cell: string): string =>
  /[",;]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;

/** Formats a table with each cell exactly as it is. `toCsv` would mark "0017" and "-" for Excel. */
export function formatGradebookCsv(table: Table): string {
  return `\uFEFF${table.map((row) => `${row.map(String).map(quoteCell).join(",")}\r\n`).join("")}`;
}
