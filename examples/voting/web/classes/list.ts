// Makes a class's list from its runs and its edits. people/roll.py says why the server cannot.
//
// 1. The run that was given the list last has it whole, with the edits up to then.
// 2. Later edits are laid over that.
// 3. Whoever has a seat in any run is added, since a lesson may have been held without the list.
// 4. No run has the students' ids for a gradebook, so they come from all edits.

import { same } from "/lib/polls.js";
import { TICK } from "../model/amendments";
import { DEVICES } from "../rules/generated";
import { createIdFinder, hashName } from "../rules/roll";
import type { StudentList } from "../rules/roll";

/** A change to a list: by student, the members that change. */
export type ListEdit = Record<string, Partial<Student>>;

/** Builds a class's list from its edits and its `runs`, the oldest first. */
export function buildList(runs: Run[], edits: ListEdit[]): StudentList {
  const listed = runs.filter(({ class_id, names }) => names._listed?.class === class_id);
  const base = listed.sort((a, b) => (a.names._listed?.at ?? 0) - (b.names._listed?.at ?? 0)).pop();
  const list = copyListed(base?.names);
  const later = edits.slice(base?.names._listed?.edits).flatMap((edit) => Object.entries(edit));
  for (const [id, { changed: _, ...change }] of later)
    list[id] = { name: "", ...list[id], ...change };
  const owners = new Map(
    Object.entries(list).flatMap(([id, { devices = [] }]) => devices.map((one) => [one, id])),
  );
  // Typing the name of a student who has joined before does not make a phone theirs.
  const settled = new Set(Object.keys(list).filter((id) => list[id]?.devices));

  for (const { names } of runs) {
    const find = createIdFinder(names, list);
    for (const [device, { student, late, left }] of Object.entries(names._seats ?? {})) {
      const [id, own] = [find(student), names._students?.[student]];
      if (!own || late || base?.names._students?.[id]?.name === "") continue;
      if (!list[id]?.name) list[id] = { ...own, ...list[id], name: own.name };
      if (settled.has(id) || left) continue;
      const devices = [...new Set(list[id].devices).add(device)].slice(-DEVICES);
      list[id] = { ...list[id], devices };
      if (!settled.has(owners.get(device) ?? "")) owners.set(device, id);
    }
  }
  for (const [id, { gradebook }] of edits.flatMap((edit) => Object.entries(edit)))
    if (gradebook && list[id]) list[id] = { ...list[id], gradebook };
  return repairList(list, owners);
}

/**
 * Returns by student when each member was last edited, and when she got each name that she has had,
 * by its hash. An edit without a time, such as a code that was made unasked, counts as just after
 * the one before.
 */
export function listEditTimes(edits: ListEdit[]): Record<string, Record<string, number>> {
  const all: Record<string, Record<string, number>> = {};
  for (const [id, { changed, ...change }] of edits.flatMap((edit) => Object.entries(edit))) {
    const times = (all[id] ??= {});
    if (changed) Object.assign(times, changed);
    else for (const member of Object.keys(change)) times[member] = (times[member] ?? 0) + TICK;
    if (change.name) times[hashName(change.name)] = times["name"] ?? 0;
  }
  return all;
}

/** Returns an edit that says when it was made. That is after the `earlier` ones. */
export function stampEdit(edit: ListEdit, earlier: ListEdit[], now: number): ListEdit {
  const times = listEditTimes(earlier);
  const stamped = Object.entries(edit).map(([id, change]) => {
    const later = (member: string): number => Math.max(now, (times[id]?.[member] ?? 0) + TICK);
    const changed = Object.fromEntries(Object.keys(change).map((one) => [one, later(one)]));
    return [id, Object.assign({ changed }, change)] as const;
  });
  return Object.fromEntries(stamped);
}

/** Returns a roll's students, without those who enrolled when the lesson was over. */
function copyListed(names: Names | undefined): StudentList {
  const list = { ...names?._students };
  for (const { student, by, late } of Object.values(names?._seats ?? {}))
    if (late && by === "new") delete list[student];
  return list;
}

/** Returns a change as the state may have it. Phones that stand by get the state. */
export function omitGradebook(change: Partial<Student>): Partial<Student> {
  const { gradebook: _, changed: __, ...rest } = change;
  return rest;
}

/** Gives each device one student, and repairs what edits from two sides of a split can cause. */
function repairList(list: StudentList, owners: Map<string, string>): StudentList {
  const tidied: StudentList = {};
  const taken = new Set<string>();
  // Of two namesakes, a deleted one gives way.
  const entries = Object.entries(list).sort(
    ([, a], [, b]) => Number(!!a.deleted) - Number(!!b.deleted),
  );
  for (const [id, given] of entries) {
    if (!given.name && !given.deleted) continue; // its only lesson has been deleted
    const student = (tidied[id] = { ...given });
    if (given.devices) student.devices = given.devices.filter((one) => owners.get(one) === id);
    for (let number = 2; student.name && taken.has(hashName(student.name)); number++) {
      student.name = `${Array.from(given.name).slice(0, 25).join("").trim()} ${number}`;
    }
    taken.add(hashName(student.name));
    let into = student.into;
    while (into && into !== id) into = tidied[into]?.into;
    if (into) student.into = null;
  }
  return tidied;
}

/**
 * Returns the edit that brings a run up to a list. Of a deleted student it says only that, for
 * their earlier lessons.
 */
export function findListChanges(list: StudentList, { _students: has = {} }: Names): ListEdit {
  const changes: ListEdit = {};
  for (const [id, student] of Object.entries(list)) {
    const wanted = Object.entries(student.deleted ? { deleted: true } : omitGradebook(student));
    const changed = wanted.filter(([key, value]) => !same(value, has[id]?.[key as keyof Student]));
    if (changed.length) changes[id] = Object.fromEntries(changed);
  }
  return changes;
}
