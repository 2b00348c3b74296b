// Converts the catch-ups that ftweb 1.3 and 1.4 have stored into sittings that give the same marks.
// The server has linked them (migrations/catch_up_upgrade.py), but cannot read the missed lesson.
//
// 1. A catch-up was marked by the missed lesson's keys. Other questions did not count.
// 2. A student's first catch-up counted, unless she had answered in the lesson and was not excused.
// 3. Any other mark by hand in the lesson was the teacher's last word.

import { listMarkedRounds } from "/lib/marks.js";
import { byDate } from "../classes/column-links";
import { canShareBallots } from "../classes/column-sharing";
import { eraseBallots } from "../classes/erase-ballots";
import { filterEntries } from "../classes/erase-traces";
import { readAmendments } from "../model/amendments";
import { MARKING_SETTINGS } from "../rules/generated";
import { attendees } from "../rules/roll";
import type { StudentList } from "../rules/roll";
import { hasAnswered } from "./column-fold";

/** The members of a poll that decide what its ballots earn. */
const MARKING = ["question", "options", "targets", "right", "rules", ...MARKING_SETTINGS] as const;

/** Whether a run is a catch-up that the teacher has neither joined nor separated since. */
const isCatchUp = ({ names }: Run): boolean => !!names._catch_up && !names._column?.at;

/**
 * Returns a column's sittings, with each catch-up converted and right behind the lesson that was
 * missed. One whose lesson is gone counted nowhere, and is left out.
 */
export function upgradeCatchUps(sittings: ArchivedRun[], list: StudentList): ArchivedRun[] {
  const catchUps = sittings.filter(isCatchUp).sort(byDate);
  return sittings.flatMap((run) => {
    if (isCatchUp(run)) return [];
    const own = catchUps.filter(({ names }) => names._catch_up === run.id);
    return own.length > 0 ? [run, ...convertAll(own, run, list)] : run;
  });
}

function convertAll(catchUps: ArchivedRun[], missed: Run, list: StudentList): ArchivedRun[] {
  const { marks } = readAmendments(missed, list);
  const settled = new Set(
    attendees(missed.names, list).flatMap((one) =>
      hasAnswered(missed, one) && marks[one.id] !== "excused" ? one.id : [],
    ),
  );
  return catchUps.map((run) => {
    const own = readAmendments(run, list);
    const [ignored, kept] = [new Set<string>(), {} as NonNullable<Amendments["marks"]>];
    for (const student of attendees(run.names, list)) {
      const { id, devices } = student;
      const hand = own.given[id] ?? own.marks[id];
      const hasWork = hand === undefined ? hasAnswered(run, student) : typeof hand !== "string";
      if (!hasWork || settled.has(id)) {
        for (const device of devices) ignored.add(device);
        continue;
      }
      settled.add(id);
      if (marks[id] === "absent") kept[id] = "absent";
      else if (typeof marks[id] !== "number" && hand !== undefined) kept[id] = hand;
    }
    const polls = Object.entries(run.polls).map(
      ([id, poll]) => [id, markAsMissed(eraseBallots(poll, ignored), id, missed)] as const,
    );
    const names = removeDevices(run.names, ignored);
    names._amendments = { ...names._amendments, marks: kept, answers: {} };
    return { ...run, names, polls: Object.fromEntries(polls) };
  });
}

function removeDevices(names: Names, devices: Set<string>): Names {
  const keep = <Value>(record: Record<string, Value> = {}): Record<string, Value> =>
    filterEntries(record, (device) => !devices.has(device));
  const { _of, _seats, _former, _amendments } = names;
  return {
    ...names,
    _of: keep(_of),
    _seats: keep(_seats),
    _former: keep(_former),
    _amendments: { ..._amendments, owners: keep(_amendments?.owners) },
  };
}

/** Returns a poll with the marking of the round that counts in the missed lesson. */
function markAsMissed(poll: Poll, id: string, { polls, names }: Run): Poll {
  const rounds = listMarkedRounds(polls, poll.first ?? id, names._amendments?.rounds ?? {});
  const model = rounds.flatMap((one) => polls[one] ?? []).findLast(({ voters }) => voters);
  if (!model || !canShareBallots(poll, model)) return { ...poll, practice: true };
  const marked = { ...poll };
  for (const member of MARKING) {
    if (model[member] === undefined) Reflect.deleteProperty(marked, member);
    else Object.assign(marked, { [member]: model[member] });
  }
  return marked;
}
