// Finds what the teacher has corrected in a lesson for each student, and says it in words.

import { readAmendments } from "../model/amendments";
import { attendees } from "../rules/roll";
import type { StudentList } from "../rules/roll";
import type { Headings } from "./headings";
import { listAskedQuestions, markQuestion, roundToHundredths } from "./marks";
import type { Total } from "./marks";

export type HandMark = number | "excused" | "absent";

/** Why a student's cell is not simply what her own phone earned in the lesson. */
export interface CellChanges {
  hand?: HandMark;
  /** The devices whose answers were given to her. */
  given: string[];
  /** The devices that were taken for her, and whose answers were given to somebody else. */
  taken: string[];
  /** Her marks are incomplete, since an open answer of hers waits to be marked. */
  waits?: true;
}

/** Returns the student that each device was taken for, before any correction. */
export function findSeatedStudents(names: Names, list: StudentList): Map<string, string> {
  const seated = attendees({ ...names, _amendments: {} }, list);
  return new Map(seated.flatMap(({ id, devices }) => devices.map((device) => [device, id])));
}

/** Returns a run's changes by student. Most students have none, and are left out. */
export function findCellChanges(run: ArchivedRun, list: StudentList): Map<string, CellChanges> {
  const found = new Map<string, CellChanges>();
  function getEntry(id: string): CellChanges {
    const entry = found.get(id) ?? { given: [], taken: [] };
    // A deleted student has no row.
    if (list[id] && !list[id].deleted) found.set(id, entry);
    return entry;
  }
  const { owners, marks } = readAmendments(run, list);
  for (const [id, hand] of Object.entries(marks)) getEntry(id).hand = hand;

  const moved = Object.entries(owners);
  const seated = moved.length ? findSeatedStudents(run.names, list) : undefined;
  for (const [device, id] of moved) {
    const before = seated?.get(device);
    if (id === before) continue;
    getEntry(id).given.push(device);
    if (before) getEntry(before).taken.push(device);
  }

  for (const id of listWaitingStudents(run, list)) if (!(id in marks)) getEntry(id).waits = true;
  return found;
}

/** Returns the students whose answer to a question that counts has no mark yet. */
function listWaitingStudents(run: ArchivedRun, list: StudentList): string[] {
  if (!run.names._amendments?.answers) return [];
  const open = listAskedQuestions(run).filter(({ written }) => written?.size);
  return attendees(run.names, list)
    .filter(({ devices }) => open.some((question) => markQuestion(question, devices).waits))
    .map(({ id }) => id);
}

/** Whether the teacher has had a hand in a cell. */
export const isCorrected = ({ hand, given, taken }: CellChanges): boolean =>
  hand !== undefined || given.length > 0 || taken.length > 0;

/**
 * Returns what counts of a lesson, or undefined for an absence. A mark by hand replaces the marks
 * that were `earned`, and leaves the points.
 */
export function applyHandMark(
  earned: Total | undefined,
  hand: HandMark | undefined,
): Total | undefined {
  if (hand === undefined) return earned;
  return typeof hand === "number" ? { points: earned?.points ?? 0, marks: hand } : undefined;
}

/** Returns a cell as a spreadsheet has it: the marks, or a word. */
export function toCellValue(
  total: Total | undefined,
  possible: number,
  changes: CellChanges | undefined,
  w: Headings,
): number | string {
  if (total) return possible || total.marks ? roundToHundredths(total.marks) : w.cellPresent;
  return changes?.hand === "excused" ? w.cellExcused : w.cellAbsent;
}

export function describeHandMark(hand: HandMark, w: Headings): string {
  const { cellByHand, cellExcused, cellCountedAbsent } = w;
  if (typeof hand === "number") return cellByHand;
  return hand === "excused" ? cellExcused : cellCountedAbsent;
}

export function describeChanges({ hand, given, taken, waits }: CellChanges, w: Headings): string {
  const { cellGiven, cellTaken } = w;
  return [
    given.length > 0 && cellGiven,
    taken.length > 0 && cellTaken,
    hand !== undefined && describeHandMark(hand, w),
    waits && w.cellWaiting,
  ]
    .filter(Boolean)
    .join(", ");
}
