// Writes a term as the CSV files that Moodle and Canvas import: a row for each student, and a
// column for each chosen lesson. Both take a byte order mark, commas and a decimal point.
//
// Both write every cell of a file, so a cell without a mark erases the one that they have. Only a
// student without a row keeps hers. So lessons share a file only if the same students have marks.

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

/** What Moodle makes a new grade item out of. No file can set that. */
export const PERCENT = 100;

export interface GradebookOptions {
  /** The `at` of each lesson that the teacher has picked. */
  lessons: number[];
  /** The maximum to which marks are scaled, or null for each lesson's own. */
  outOf: number | null;
  /** Otherwise an absent student gets no mark. */
  absentIsZero: boolean;
  /** Whether a student without a mark gets "no grade", so that one file holds all lessons. */
  erases: boolean;
}

export interface MoodleOptions extends GradebookOptions {
  field: MoodleField;
}

export interface GradebookFile {
  lessons: MarkedLesson[];
  table: Table;
}

export interface GradebookExport {
  /** A lesson is in one of them, or in none if it would have no row. */
  files: GradebookFile[];
  /** Whether a student whom the gradebook can be given has no mark in one of the lessons. */
  hasGaps: boolean;
  /** The names of students who have no id that the gradebook could find them by. */
  withoutId: string[];
  /** The names of students who have the same id as another, so that it is not used. */
  sharingId: string[];
}

export interface MarkedLesson {
  /** Its index in a line's cells. */
  at: number;
  title: string;
  column: LessonColumn;
}

/** A student's cells before her marks, and her line of the term. */
interface StudentRow {
  line: StudentLine;
  head: string[];
}

/** How a gradebook wants a file. */
interface Layout {
  students: StudentRow[];
  listHeaderRows(lessons: MarkedLesson[]): Table;
  /** Returns a student's cell, or undefined if she has no mark. */
  readCell(line: StudentLine, lesson: MarkedLesson): number | string | undefined;
  /** Returns the cell that erases her mark. */
  readGap(line: StudentLine, lesson: MarkedLesson): string;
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
    return { at, title, column };
  });
}

/**
 * Returns the choices that a dialog begins with. They fit an item that the import creates, and
 * erase nothing. A lesson is picked only if there is no other.
 */
export function suggestOptions(term: Term, gradebook: "Moodle" | "Canvas"): GradebookOptions {
  const all = listMarkedLessons(term).map(({ at }) => at);
  const outOf = gradebook === "Moodle" ? PERCENT : null;
  return { lessons: all.length === 1 ? all : [], outOf, absentIsZero: false, erases: false };
}

/** Returns a student's marks on the chosen scale, or undefined if she gets none, or none yet. */
function readMarks(
  line: StudentLine,
  { at, column }: MarkedLesson,
  { absentIsZero, outOf }: GradebookOptions,
): number | undefined {
  if (column.changes.get(line.id)?.waits) return undefined;
  const marks = line.cells[at]?.marks ?? (absentIsZero && !line.excused[at] ? 0 : undefined);
  if (marks === undefined) return undefined;
  return roundToHundredths(outOf === null ? marks : (outOf * marks) / column.possible);
}

const readMaximum = ({ column }: MarkedLesson, { outOf }: GradebookOptions): number =>
  roundToHundredths(outOf ?? column.possible);

/** Returns the fewest files in which each picked lesson is once, and no cell erases unasked. */
function buildFiles(
  term: Term,
  options: GradebookOptions,
  layout: Layout,
): Pick<GradebookExport, "files" | "hasGaps"> {
  const groups = new Map<string, { lessons: MarkedLesson[]; students: StudentRow[] }>();
  let hasGaps = false;
  for (const lesson of listMarkedLessons(term).filter(({ at }) => options.lessons.includes(at))) {
    const marked = layout.students.filter(
      ({ line }) => layout.readCell(line, lesson) !== undefined,
    );
    hasGaps ||= marked.length < layout.students.length;
    const students = options.erases ? layout.students : marked;
    if (students.length === 0) continue;
    const key = JSON.stringify(students.map(({ line }) => line.id));
    groups.set(key, { lessons: [...(groups.get(key)?.lessons ?? []), lesson], students });
  }
  const files = Array.from(groups.values(), ({ lessons, students }) => {
    const listCells = (line: StudentLine): (number | string)[] =>
      lessons.map((lesson) => layout.readCell(line, lesson) ?? layout.readGap(line, lesson));
    const rows = students.map(({ line, head }) => [head, listCells(line)].flat());
    return { lessons, table: [...layout.listHeaderRows(lessons), ...rows] };
  });
  return { files, hasGaps };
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

function listUnidentified(
  all: ReturnType<typeof identifyLines>,
): Pick<GradebookExport, "withoutId" | "sharingId"> {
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
 * Builds Moodle's files. A student who lacks the field has no row: Moodle would stop at it, or give
 * its marks to the student above. Only "-" means "no grade" for new and existing items alike.
 */
export function buildMoodleExport(term: Term, options: MoodleOptions): GradebookExport {
  const all = identifyLines(term, (ids) => [ids[options.field]]);
  const addScale = (lesson: MarkedLesson): string =>
    `${lesson.title} (${options.outOf === PERCENT ? "%" : `max. ${readMaximum(lesson, options)}`})`;
  const built = buildFiles(term, options, {
    students: all.flatMap(({ line, keys: [key] }) =>
      key ? { line, head: [key, guardText(line.name)] } : [],
    ),
    listHeaderRows: (lessons) => [[MOODLE_FIELDS[options.field], "Name", ...lessons.map(addScale)]],
    readCell: (line, lesson) => readMarks(line, lesson, options),
    readGap: () => "-",
  });
  return { ...built, ...listUnidentified(all) };
}

/**
 * Builds Canvas's files. A student needs no id: Canvas tries the three ids and the name, and then
 * asks the teacher.
 */
export function buildCanvasExport(term: Term, options: GradebookOptions): GradebookExport {
  const all = identifyLines(term, (ids) => [ids.id, ids.sisId, ids.username ?? ids.email]);
  const built = buildFiles(term, options, {
    students: all.map(({ line, ids, keys }) => {
      // A student with these words in her name would set what each lesson is out of.
      const name = guardText(line.name).replaceAll("Points Possible", "Points possible");
      return { line, head: [name, ...keys, guardText(ids.section ?? "")] };
    }),
    listHeaderRows: (lessons) => [
      [
        "Student",
        "ID",
        "SIS User ID",
        "SIS Login ID",
        "Section",
        ...lessons.map((one) => one.title),
      ],
      ["Points Possible", "", "", "", "", ...lessons.map((one) => readMaximum(one, options))],
    ],
    // Only the teacher's own excuse replaces a mark. A newcomer may have one from her last section.
    readCell: (line, lesson) =>
      readMarks(line, lesson, options) ??
      (line.excused[lesson.at] && !line.early[lesson.at] ? "EX" : undefined),
    readGap: (line, { at }) => (line.early[at] ? "EX" : ""),
  });
  return { ...built, ...listUnidentified(all) };
}

const quoteCell = (cell: string): string =>
  /[",;]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;

/** Formats a table with each cell exactly as it is. `toCsv` would mark "0017" and "-" for Excel. */
export function formatGradebookCsv(table: Table): string {
  return `\uFEFF${table.map((row) => `${row.map(String).map(quoteCell).join(",")}\r\n`).join("")}`;
}
