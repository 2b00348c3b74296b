// Lays the teacher's corrections over a run's roll. No ballot changes.

import { createIdFinder, resolveMergedId } from "./names";
import type { StudentList } from "./names";

/** Says who a run's students are in the class under which it is filed from here on. */
export interface Filing {
  /** The id of the class that it leaves. */
  from: string;
  /** By id in the roll, the id in the new class, where that differs. */
  ids: Record<string, string>;
  /** The ids in the roll whose answers count after the others of their student. */
  merged: string[];
  /** If it goes to no class, whose list could say so: those who were renamed or deleted. */
  students?: StudentList;
}

/** One of the sealed changes beside an archived run. They apply in order. */
export type SealedAmendment = Amendments & { filed?: Filing };

/** Where a merged student's seats rank once she has no entry of her own. */
const MERGED_RANK = 2000;

function mergeChanges<Value>(
  stored: Record<string, Value | null> = {},
  changes: Record<string, Value | null> = {},
): Record<string, Value> {
  const all = Object.entries({ ...stored, ...changes });
  return Object.fromEntries(all.filter((entry): entry is [string, Value] => entry[1] !== null));
}

/** Returns a roll with one more amendment. */
export function applyAmendment(roll: Names, { filed, ...change }: SealedAmendment): Names {
  if (filed) return refileRoll(roll, filed);
  const { owners, marks, rounds } = roll._amendments ?? {};
  const _amendments = {
    owners: mergeChanges(owners, change.owners),
    marks: mergeChanges(marks, change.marks),
    rounds: mergeChanges(rounds, change.rounds),
  };
  return { ...roll, _amendments };
}

/** Returns a roll with the ids of another class, and without the list of its own. */
function refileRoll(saved: Names, filed: Filing): Names {
  const { _listed, cards: _, ...roll } = saved;
  const { ids, merged } = filed;
  const translate = (id: string): string => ids[id] ?? id;
  const students: StudentList = {};
  const seats: Record<string, Seat> = {};
  for (const [device, seat] of Object.entries(roll._seats ?? {})) {
    const [student, isMerged] = [translate(seat.student), merged.includes(seat.student)];
    const own = { name: roll._students?.[seat.student]?.name ?? "" };
    students[student] = isMerged ? (students[student] ?? own) : own;
    seats[device] = { ...seat, student, ...(isMerged && { left: MERGED_RANK + (seat.left ?? 0) }) };
  }
  const { owners = {}, marks = {}, rounds = {} } = roll._amendments ?? {};
  // A student's own mark comes last, and so replaces that of one who was merged into her.
  const byHand = Object.entries(marks).sort(
    ([a], [b]) => Number(merged.includes(b)) - Number(merged.includes(a)),
  );
  const _amendments = {
    owners: Object.fromEntries(
      Object.entries(owners).map(([device, id]) => [device, id && translate(id)]),
    ),
    marks: Object.fromEntries(byHand.map(([id, mark]) => [translate(id), mark])),
    rounds,
  };
  return { ...roll, _students: { ...students, ...filed.students }, _seats: seats, _amendments };
}

export interface AppliedAmendments {
  owners: Record<string, string>;
  marks: Record<string, number | "excused" | "absent">;
  rounds: Record<string, string>;
}

/** Returns a run's corrections with the ids that its students have today, after all merges. */
export function readAmendments({ names }: Run, list = names._students ?? {}): AppliedAmendments {
  const find = createIdFinder(names, list);
  const resolve = (id: string): string => resolveMergedId(list, find(id));
  const { owners, marks, rounds } = names._amendments ?? {};
  const byStudent: AppliedAmendments["marks"] = {};
  for (const [id, mark] of Object.entries(mergeChanges(marks)))
    if (find(id) === resolve(id) || !(resolve(id) in byStudent)) byStudent[resolve(id)] = mark;
  return {
    owners: Object.fromEntries(
      Object.entries(mergeChanges(owners)).map(([device, id]) => [device, resolve(id)]),
    ),
    marks: byStudent,
    rounds: mergeChanges(rounds),
  };
}
