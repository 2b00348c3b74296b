// Reads what the students of the run in progress have from its earlier sittings, as
// rules/earlier.py does.

/** Whether a student's answer to a question, or to its first round, stands from an earlier sitting. */
export function hasAnsweredEarlier({ earlier }: Names, studentId: string, first: string): boolean {
  return earlier?._work?.[studentId]?.answered[earlier.questions.indexOf(first)] === "1";
}
