// Computes a class's marks for the term, as a table of students by lessons.

import { roundToPercent } from "/lib/marks.js";
import { resolveMergedId, attendees } from "../rules/roll";
import { compareNames } from "../model/compare-names";
import type { StudentList } from "../rules/roll";
import { applyHandMark, describeChanges, findCellChanges, toCellValue } from "./cell-changes";
import type { CellChanges } from "./cell-changes";
import { HEADINGS } from "./headings";
import type { Headings } from "./headings";
import {
  listAskedQuestions,
  listNamelessDevices,
  markQuestion,
  sumPossibleMarks,
  roundToHundredths,
  sumMarks,
} from "./marks";
import type { AskedQuestion, Total } from "./marks";

export interface LessonColumn {
  run: ArchivedRun;
  possible: number;
  /** By student. Whoever is missing was absent, or is excused. */
  totals: Map<string, Total>;
  /** By student. `totals` has these corrections in it. */
  changes: Map<string, CellChanges>;
  /** `share` is the mean credit of those who answered. */
  questions: { run: ArchivedRun; number: number; text: string; share: number; answers: number }[];
  nameless: number;
}

export interface StudentLine extends Total {
  id: string;
  name: string;
  /** By lesson. Undefined where the student was absent or is excused. */
  cells: (Total | undefined)[];
  /** By lesson. One that she is excused from, or that was `early`, adds no possible marks. */
  excused: boolean[];
  /** By lesson, whether it was held without her before she enrolled. */
  early: boolean[];
  attended: number;
  /** How many lessons there were since she enrolled. */
  lessons: number;
  /** In the lessons that the student attended. */
  possible: number;
  /** In all lessons but the excused ones. */
  possibleInTerm: number;
}

export interface Term {
  columns: LessonColumn[];
  lines: StudentLine[];
  list: StudentList;
  possible: number;
  /** The lessons in which phones answered without a name. Not each of them is a column. */
  withNameless: LessonColumn[];
}

export function buildColumn(run: ArchivedRun, list: StudentList): LessonColumn {
  const [all, came] = [listAskedQuestions(run), attendees(run.names, list)];
  const totals = new Map(came.map(({ id, devices }) => [id, sumMarks(all, devices)]));
  const changes = findCellChanges(run, list);
  for (const [id, { hand }] of changes) {
    const total = applyHandMark(totals.get(id), hand);
    if (total) totals.set(id, total);
    else totals.delete(id);
  }
  return {
    run,
    possible: sumPossibleMarks(all),
    totals,
    changes,
    questions: rateQuestions(run, all, came),
    nameless: listNamelessDevices(run).length,
  };
}

/** Returns how well each question went. Of its rounds, each student has the one that counts. */
function rateQuestions(
  run: ArchivedRun,
  all: AskedQuestion[],
  came: { devices: string[] }[],
): LessonColumn["questions"] {
  const rated = new Map<string, { number: number; text: string; credits: number[] }>();
  for (const question of all) {
    const { id, number, poll } = question;
    const entry = rated.get(poll.first ?? id) ?? { number, text: poll.question, credits: [] };
    rated.set(poll.first ?? id, entry);
    for (const { devices } of came) {
      const { credit, counts } = markQuestion(question, devices);
      if (counts && credit !== undefined) entry.credits.push(credit);
    }
  }
  return [...rated.values()].flatMap(({ number, text, credits }) => {
    const answers = credits.length;
    return answers ? { run, number, text, share: sum(credits) / answers, answers } : [];
  });
}

const sum = (values: number[]): number => values.reduce((all, value) => all + value, 0);

/** Returns when each student enrolled. One who is listed twice did so the first time. */
export function findEnrolments(list: StudentList): Map<string, number> {
  const found = new Map<string, number>();
  for (const [own, { enrolled = 0 }] of Object.entries(list)) {
    const id = resolveMergedId(list, own);
    found.set(id, Math.min(enrolled, found.get(id) ?? Infinity));
  }
  return found;
}

/** Returns a student's cell in a lesson as a spreadsheet has it: the marks, or a word. */
export const readTermCell = (
  { id, cells, early }: StudentLine,
  { possible, changes }: LessonColumn,
  at: number,
  w: Headings,
): number | string =>
  early[at] ? w.cellNotEnrolled : toCellValue(cells[at], possible, changes.get(id), w);

/**
 * Adds up the lessons for each student. Nobody has missed a lesson in which nothing was shown, or
 * which had no names. A corrected lesson stays, so that its corrections can be undone.
 */
export function buildTerm(all: LessonColumn[], list: StudentList): Term {
  const columns = all.filter(
    ({ run, totals, changes }) => changes.size || (totals.size && Object.keys(run.polls).length),
  );
  const enrolments = findEnrolments(list);
  const lines = Object.entries(list).flatMap(([id, { name, deleted }]) => {
    if (deleted || resolveMergedId(list, id) !== id) return [];
    const cells = columns.map(({ totals }) => totals.get(id));
    const enrolled = enrolments.get(id) ?? 0;
    const early = columns.map(
      ({ run, changes }, at) =>
        !cells[at] && changes.get(id)?.hand === undefined && (run.date ?? Infinity) < enrolled,
    );
    const excused = columns.map(
      ({ changes }, at) => !!early[at] || changes.get(id)?.hand === "excused",
    );
    return {
      id,
      name,
      cells,
      excused,
      early,
      attended: cells.filter(Boolean).length,
      lessons: early.filter((is) => !is).length,
      points: sum(cells.map((cell) => cell?.points ?? 0)),
      marks: sum(cells.map((cell) => cell?.marks ?? 0)),
      possible: sum(columns.map((column, at) => (cells[at] ? column.possible : 0))),
      possibleInTerm: sum(columns.map((column, at) => (excused[at] ? 0 : column.possible))),
    };
  });
  return {
    columns,
    lines: lines.sort((a, b) => compareNames(a.name, b.name)),
    list,
    possible: sum(columns.map((column) => column.possible)),
    withNameless: all.filter((column) => column.nameless),
  };
}

export const toPercent = (part: number, whole: number): number | "" =>
  whole ? roundToPercent(part / whole) : "";

export const rankByDifficulty = ({ columns }: Term): LessonColumn["questions"] =>
  columns.flatMap(({ questions }) => questions).sort((a, b) => a.share - b.share);

export const formatLessonLabel = ({ title, date }: ArchivedRun): string =>
  date === null ? title : `${new Date(date * 1000).toLocaleString("sv").slice(0, 16)} ${title}`;

/** Names a student's corrections, lesson by lesson. */
const writeNote = ({ columns }: Term, id: string, w: Headings): string =>
  columns
    .flatMap(({ run, changes }) => {
      const own = changes.get(id);
      return own ? `${formatLessonLabel(run)}: ${describeChanges(own, w)}` : [];
    })
    .join("; ");

/**
 * Returns the term as a table for spreadsheets. A lesson's cell has the marks, and its heading
 * those that were possible. Only a term with corrections has a last column for notes.
 */
export function tabulateTerm(term: Term, w = HEADINGS): Table {
  const { columns, lines } = term;
  const hasNotes = columns.some(({ changes }) => changes.size);
  const header = [
    [w.colName, w.colAttended, w.colLessons, w.colMarks, w.colPossible],
    [w.colPercent, w.colPercentPresent, w.colPoints],
    columns.map(
      (column) => `${formatLessonLabel(column.run)} (${roundToHundredths(column.possible)})`,
    ),
    hasNotes ? [w.colNote] : [],
  ];
  const rows = lines.map((line) => [
    [
      line.name,
      line.attended,
      line.lessons,
      roundToHundredths(line.marks),
      roundToHundredths(line.possibleInTerm),
    ],
    [toPercent(line.marks, line.possibleInTerm), toPercent(line.marks, line.possible), line.points],
    columns.map((column, at) => readTermCell(line, column, at, w)),
    hasNotes ? [writeNote(term, line.id, w)] : [],
  ]);
  return [header, ...rows].map((row) => row.flat());
}

export const tabulateHardest = (term: Term, w = HEADINGS): Table => [
  [w.colLesson, w.colPoll, w.colQuestion, w.colPercent, w.colVoters],
  ...rankByDifficulty(term).map((one) => [
    formatLessonLabel(one.run),
    one.number,
    one.text,
    toPercent(one.share, 1),
    one.answers,
  ]),
];
