// Reads what the students of the run in progress have from its earlier sittings, as
// rules/earlier.py does.

import { isSettled, STANDINGS } from "/lib/earlier.js";

/** Returns what a student has of a question, by its first round, from the earlier sittings. */
export function findEarlierStanding(
  { earlier }: Names,
  studentId: string,
  first: string,
): EarlierStanding | undefined {
  return STANDINGS[earlier?._work?.[studentId]?.answered[earlier.questions.indexOf(first)] ?? ""];
}

/** Whether a student's finished answer to a question stands from an earlier sitting. */
export const hasAnsweredEarlier = (names: Names, studentId: string, first: string): boolean =>
  findEarlierStanding(names, studentId, first) === "stands";

/** Whether a student's answer to a question would count today, so that the class waits for it. */
export const isAwaited = (names: Names, studentId: string, first: string): boolean =>
  !isSettled(findEarlierStanding(names, studentId, first));
