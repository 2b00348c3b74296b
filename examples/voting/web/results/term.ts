// Computes a class's marks for the term, as a table of students by lessons.

import { mark } from "/lib/marks.js";
import { compareNames, resolveMergedId, attendees } from "../model/names";
import type { StudentList } from "../model/names";
import { HEADINGS } from "./headings";
import {
  listAskedQuestions,
  listNamelessDevices,
  sumPossibleMarks,
  roundToHundredths,
  sumMarks,
} from "./marks";
import type { Total } from "./marks";

export interface LessonColumn {
  run: ArchivedRun;
  possible: number;
  /** By student. Whoever is missing was absent. */
  totals: Map<string, Total>;
  /** The students whose absence is excused. */
  excused: Set<string>;
  /** `share` is the mean credit of those who answered. */
  questions: { run: ArchivedRun; number: number; text: string; share: number; answers: number }[];
  nameless: number;
}

export interface StudentLine extends Total {
  id: string;
  name: string;
  /** By lesson. Undefined where the student was absent or is excused. */
  cells: (Total | undefined)[];
  /** By lesson. An excused lesson is left out of the student's possible marks. */
  excused: boolean[];
  attended: number;
  /** In the lessons that the student attended. */
  possible: number;
}

export interface Term {
  columns: LessonColumn[];
  lines: StudentLine[];
  list: StudentList;
  possible: number;
  nameless: number;
}

export function buildColumn(run: ArchivedRun, list: StudentList): LessonColumn {
  const [all, came] = [listAskedQuestions(run), attendees(run.names, list)];
  const questions = all.flatMap(({ poll, number, counts }) => {
    const credits = counts ? came.flatMap(({ devices }) => mark(poll, devices).credit ?? []) : [];
    const answers = credits.length;
    return answers
      ? { run, number, text: poll.question, share: sum(credits) / answers, answers }
      : [];
  });
  const totals = new Map(came.map(({ id, devices }) => [id, sumMarks(all, devices)]));
  return {
    run,
    possible: sumPossibleMarks(all),
    totals,
    excused: new Set(),
    questions,
    nameless: listNamelessDevices(run).length,
  };
}

const sum = (values: number[]): number => values.reduce((all, value) => all + value, 0);

/**
 * Adds up the lessons for each student. Nobody has missed a lesson in which nothing was shown, or
 * which had no names.
 */
export function buildTerm(all: LessonColumn[], list: StudentList): Term {
  const columns = all.filter(({ run, totals }) => totals.size && Object.keys(run.polls).length);
  const lines = Object.entries(list).flatMap(([id, { name, deleted }]) => {
    if (deleted || resolveMergedId(list, id) !== id) return [];
    const cells = columns.map(({ totals }) => totals.get(id));
    return {
      id,
      name,
      cells,
      excused: columns.map(({ excused }) => excused.has(id)),
      attended: cells.filter(Boolean).length,
      points: sum(cells.map((cell) => cell?.points ?? 0)),
      marks: sum(cells.map((cell) => cell?.marks ?? 0)),
      possible: sum(columns.map((column, at) => (cells[at] ? column.possible : 0))),
    };
  });
  return {
    columns,
    lines: lines.sort((a, b) => compareNames(a.name, b.name)),
    list,
    possible: sum(columns.map((column) => column.possible)),
    nameless: sum(all.map((column) => column.nameless)),
  };
}

export const toPercent = (part: number, whole: number): number | "" =>
  whole ? Math.round((100 * part) / whole) : "";

export const rankByDifficulty = ({ columns }: Term): LessonColumn["questions"] =>
  columns.flatMap(({ questions }) => questions).sort((a, b) => a.share - b.share);

const formatLessonLabel = ({ title, date }: ArchivedRun): string =>
  date === null ? title : `${new Date(date * 1000).toLocaleString("sv").slice(0, 16)} ${title}`;

/**
 * Returns the term as a table for spreadsheets. A lesson's cell has the marks, and its heading
 * those that were possible.
 */
export function tabulateTerm(term: Term, w = HEADINGS): Table {
  const { columns, lines } = term;
  const header = [
    [w.colName, w.colAttended, w.colLessons, w.colMarks, w.colPossible],
    [w.colPercent, w.colPercentPresent, w.colPoints],
    columns.map(
      (column) => `${formatLessonLabel(column.run)} (${roundToHundredths(column.possible)})`,
    ),
  ];
  const rows = lines.map((line) => [
    [
      line.name,
      line.attended,
      columns.length,
      roundToHundredths(line.marks),
      roundToHundredths(term.possible),
    ],
    [toPercent(line.marks, term.possible), toPercent(line.marks, line.possible), line.points],
    line.cells.map((cell, at) =>
      !cell ? w.cellAbsent : columns[at]?.possible ? roundToHundredths(cell.marks) : w.cellPresent,
    ),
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
