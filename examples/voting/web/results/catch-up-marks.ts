// Adds the answers of those who caught up to the run that they missed, the original. This is done
// whenever marks are computed, and never saved.
//
// 1. A student's first catch-up with answers counts, unless she answered in the original.
// 2. It takes the place of an excuse, and of what she answered before she was excused.
// 3. Any other mark by hand in the original is the teacher's last word.

import { getBallot, listMarkedRounds } from "/lib/marks.js";
import { canShareBallots } from "../classes/column-sharing";
import { copyJson } from "../model/copy";
import { readAmendments } from "../model/amendments";
import { MARKING_SETTINGS } from "../rules/generated";
import { attendees, createIdFinder, resolveMergedId } from "../rules/roll";
import type { Attendee, StudentList } from "../rules/roll";
import { readSettings } from "../rules/settings";

declare global {
  interface Seat {
    /** Its answers are from a catch-up. Only results have such seats. */
    caughtUp?: true;
  }
}

/** A student whose answers in a catch-up do not decide her marks. */
export interface Ignored {
  catchUp: string;
  name: string;
  reason: "present" | "repeated" | "overruled";
}

export interface Folded {
  run: ArchivedRun;
  ignored: Ignored[];
}

export const isCatchUpRun = ({ names }: Run): boolean => !!names._catch_up;

export const hasAnswered = ({ polls }: Run, { devices }: Attendee): boolean =>
  Object.values(polls).some(
    (poll) =>
      poll.named && poll.kind !== "questions" && devices.some((one) => getBallot(poll, one)),
  );

/** Adds a run's catch-ups to it. `runs` are those of its class, the oldest first. */
export function foldCatchUps(
  original: ArchivedRun,
  runs: ArchivedRun[],
  list: StudentList,
): Folded {
  const catchUps = runs.filter(({ names }) => names._catch_up === original.id);
  if (catchUps.length === 0) return { run: original, ignored: [] };
  const { marks } = readAmendments(original, list);
  const present = attendees(original.names, list).filter((one) => hasAnswered(original, one));
  const settled = new Map<string, Ignored["reason"]>(
    present.flatMap(({ id }) => (marks[id] === "excused" ? [] : [[id, "present"]])),
  );
  const run = copyForFolding(original);
  const ignored: Ignored[] = [];
  for (const catchUp of catchUps) {
    const ownMarks = readAmendments(catchUp, list).marks;
    for (const student of attendees(catchUp.names, list)) {
      const { id, name } = student;
      const hand = ownMarks[id];
      if (hand === undefined ? !hasAnswered(catchUp, student) : typeof hand !== "number") continue;
      const isOverruled = (marks[id] ?? "excused") !== "excused";
      const reason = settled.get(id) ?? (isOverruled && "overruled");
      if (reason) ignored.push({ catchUp: catchUp.id, name, reason });
      if (settled.has(id)) continue;
      settled.set(id, "repeated");
      releaseDevices(run.names, id, list);
      if (!isOverruled) replaceHandMark(run.names, id, hand ?? null, list);
      addAnswers(run, catchUp, student);
    }
  }
  return { run, ignored };
}

/** Copies the parts of a run that folding changes. The run itself may be cached, or in the state. */
function copyForFolding(run: ArchivedRun): ArchivedRun {
  const polls = Object.entries(run.polls).map(
    ([id, poll]) => [id, Object.assign({}, poll, { caughtUp: {} })] as const,
  );
  return { ...run, polls: Object.fromEntries(polls), names: copyJson(run.names) };
}

/** Stops a student's devices in the original from counting. They do not become nameless. */
function releaseDevices(names: Names, id: string, list: StudentList): void {
  for (const device of attendees(names, list).find((one) => one.id === id)?.devices ?? []) {
    (names._seats ??= {})[device] = { student: id, by: "code", late: true };
    if (names._amendments?.owners) names._amendments.owners[device] = null;
  }
}

function replaceHandMark(
  names: Names,
  id: string,
  hand: number | string | null,
  list: StudentList,
): void {
  const find = createIdFinder(names, list);
  const marks = ((names._amendments ??= {}).marks ??= {});
  for (const key of Object.keys(marks))
    if (resolveMergedId(list, find(key)) === id) marks[key] = null;
  if (typeof hand === "number") marks[id] = hand;
}

/** Seats a student, and puts her ballots into the last round that counts. */
function addAnswers({ names, polls }: Run, catchUp: Run, { id, name, devices }: Attendee): void {
  // Her tablet may have been another student's in the original.
  const device = `${catchUp.id}:${id}`;
  (names._students ??= {})[id] ??= { name };
  (names._seats ??= {})[device] = { student: id, by: "code", caughtUp: true };
  for (const [pollId, asked] of Object.entries(catchUp.polls)) {
    const value = devices.map((one) => asked._of?.[one]).find((one) => one !== undefined);
    if (value === undefined) continue;
    const marked = listMarkedRounds(polls, pollId, names._amendments?.rounds ?? {});
    const poll = polls[marked.findLast((one) => polls[one]?.voters) ?? pollId];
    if (poll?.caughtUp && canShareBallots(asked, poll)) poll.caughtUp[device] = value;
  }
}

/** Returns a catch-up whose questions are marked as the original's are today. */
export function copyMarking(catchUp: ArchivedRun, original: ArchivedRun): ArchivedRun {
  const polls = Object.entries(catchUp.polls).map(([id, asked]): [string, Poll] => {
    const { right: _, unrevealed: __, rules: ___, ...unmarked } = asked;
    const poll = original.polls[id];
    if (!poll?.right || !canShareBallots(asked, poll)) return [id, unmarked];
    const { right, rules } = poll;
    const marking = { right, ...readSettings(poll, MARKING_SETTINGS) };
    return [id, Object.assign(unmarked, marking, rules && { rules })];
  });
  return { ...catchUp, polls: Object.fromEntries(polls) };
}

/**
 * Returns a run for its table by student. In a catch-up every question adds to the possible marks,
 * even if nobody there has answered it, since the class did.
 */
export function countUnanswered<Loaded extends Run>(run: Loaded): Loaded {
  if (!isCatchUpRun(run)) return run;
  const polls = Object.entries(run.polls).map(
    ([id, poll]) => [id, Object.assign({}, poll, { voters: poll.voters || 1 })] as const,
  );
  return { ...run, polls: Object.fromEntries(polls) };
}
