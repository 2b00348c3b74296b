// Lays the teacher's corrections over a run's roll. No ballot changes.

import { createIdFinder, resolveMergedId } from "../rules/roll";
import type { StudentList } from "../rules/roll";

declare global {
  interface Amendments {
    /** By question and text, an open answer's share of the weight (written-marks.ts). */
    answers?: Record<string, number | null>;
  }
}

/** Says who a run's students are in the class under which it is filed from here on. */
export interface Filing {
  /** The id of the class that it leaves. */
  from: string;
  /** By id in the roll, the id in the new class, where that differs. */
  ids: Record<string, string>;
  /** If it goes to no class, whose list could say so: the entries that its seats do not give. */
  students?: StudentList;
}

/** One of the sealed changes beside an archived run. They apply in order. */
export type SealedAmendment = Amendments & { filed?: Filing; at?: number };

/**
 * A correction is at least this much later than the one that it replaces, as in
 * editing/versions.py.
 */
export const TICK = 0.001;

export const AMENDMENT_KINDS = ["owners", "marks", "rounds", "answers"] as const;

/** Returns a roll that says when some of its corrections were made. */
export function stampRoll(roll: Names, keys: string[], at = 0): Names {
  const times = keys.map((key) => [key, Math.max(at, (roll._changed?.[key] ?? 0) + TICK)] as const);
  return { ...roll, _changed: { ...roll._changed, ...Object.fromEntries(times) } };
}

/** Returns a roll's times with other ids for students. Those for which there is none go. */
export function translateTimes(
  times: Record<string, number> = {},
  translate: (id: string) => string | undefined,
): Record<string, number> {
  const translated = Object.entries(times).flatMap(([key, at]): [string, number][] => {
    if (!key.startsWith("marks ")) return [[key, at]];
    const id = translate(key.slice("marks ".length));
    return id ? [[`marks ${id}`, at]] : [];
  });
  return Object.fromEntries(translated);
}

function mergeChanges<Value>(
  stored: Record<string, Value | null> = {},
  changes: Record<string, Value | null> = {},
): Record<string, Value> {
  const all = Object.entries({ ...stored, ...changes });
  return Object.fromEntries(all.filter((entry): entry is [string, Value] => entry[1] !== null));
}

/** Returns a roll with one more amendment. */
export function applyAmendment(roll: Names, { filed, at, ...change }: SealedAmendment): Names {
  if (filed) return stampRoll(refileRoll(roll, filed), ["class"], at);
  const { owners, marks, rounds, answers } = roll._amendments ?? {};
  const _amendments = {
    owners: mergeChanges(owners, change.owners),
    marks: mergeChanges(marks, change.marks),
    rounds: mergeChanges(rounds, change.rounds),
    ...((answers ?? change.answers) && { answers: mergeChanges(answers, change.answers) }),
  };
  const keys = AMENDMENT_KINDS.flatMap((kind) =>
    Object.keys(change[kind] ?? {}).map((key) => `${kind} ${key}`),
  );
  return stampRoll({ ...roll, _amendments }, keys, at);
}

/** Returns a roll with the ids of another class, and without the list of its own. */
function refileRoll(saved: Names, filed: Filing): Names {
  const { _listed, cards: _, ...roll } = saved;
  const translate = (id: string): string => filed.ids[id] ?? id;
  const students: StudentList = {};
  const seats: Record<string, Seat> = {};
  for (const [device, seat] of Object.entries(roll._seats ?? {})) {
    seats[device] = { ...seat, student: translate(seat.student) };
    const { name = "", enrolled } = roll._students?.[seat.student] ?? {};
    students[translate(seat.student)] = { name, ...(enrolled && { enrolled }) };
  }
  const { owners = {}, marks = {}, rounds = {} } = roll._amendments ?? {};
  const _amendments = {
    ...roll._amendments,
    owners: Object.fromEntries(
      Object.entries(owners).map(([device, id]) => [device, id && translate(id)]),
    ),
    marks: Object.fromEntries(Object.entries(marks).map(([id, mark]) => [translate(id), mark])),
    rounds,
  };
  return {
    ...roll,
    _students: { ...students, ...filed.students },
    _seats: seats,
    _amendments,
    _changed: translateTimes(roll._changed, translate),
  };
}

export interface AppliedAmendments {
  owners: Record<string, string>;
  marks: Record<string, number | "excused" | "absent">;
  /** Those of the numbers in `marks` that say which questions they stand for. */
  given: Record<string, GivenMarks>;
  rounds: Record<string, string>;
}

/** Returns a run's corrections with the ids that its students have today, after all merges. */
export function readAmendments({ names }: Run, list = names._students ?? {}): AppliedAmendments {
  const find = createIdFinder(names, list);
  const resolve = (id: string): string => resolveMergedId(list, find(id));
  const { owners, marks, rounds } = names._amendments ?? {};
  const byStudent: Record<string, GivenMarks | number | "excused" | "absent"> = {};
  for (const [id, mark] of Object.entries(mergeChanges(marks)))
    if (find(id) === resolve(id) || !(resolve(id) in byStudent)) byStudent[resolve(id)] = mark;
  const all = Object.entries(byStudent);
  return {
    owners: Object.fromEntries(
      Object.entries(mergeChanges(owners)).map(([device, id]) => [device, resolve(id)]),
    ),
    marks: Object.fromEntries(
      all.map(([id, one]) => [id, typeof one === "object" ? one.marks : one]),
    ),
    given: Object.fromEntries(
      all.flatMap(([id, one]) => (typeof one === "object" ? [[id, one]] : [])),
    ),
    rounds: mergeChanges(rounds),
  };
}
