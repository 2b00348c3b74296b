// Makes a class's list from its runs and its edits. students.py says why the server cannot.
//
// 1. The run that was given the list last has it whole, with the edits up to then.
// 2. Later edits are laid over that.
// 3. Whoever has a name in any run is added, since a lesson may have been held without the list.

import { same } from "/lib/polls.js";
import { hashClassName, createIdFinder, hashName } from "../model/names";
import type { StudentList } from "../model/names";

/** A change to a list: by student, the members that change. */
export type ListEdit = Record<string, Partial<Student>>;

/** How many devices a student can have, as in students.py. */
const MOST_DEVICES = 3;

/** Builds a class's list from its edits and its `runs`, the oldest first. */
export function buildList(runs: Run[], edits: ListEdit[]): StudentList {
  const listed = runs.filter(({ name, names }) => names._listed?.class === hashClassName(name));
  const base = listed.sort((a, b) => (a.names._listed?.at ?? 0) - (b.names._listed?.at ?? 0)).pop();
  const list = { ...base?.names._students };
  const later = edits.slice(base?.names._listed?.edits).flatMap((edit) => Object.entries(edit));
  for (const [id, change] of later) list[id] = { name: "", ...list[id], ...change };
  const owners = new Map(
    Object.entries(list).flatMap(([id, { devices = [] }]) => devices.map((one) => [one, id])),
  );
  // Typing the name of a student who has joined before does not make a phone theirs.
  const settled = new Set(Object.keys(list).filter((id) => list[id]?.devices));

  for (const { names } of runs) {
    const find = createIdFinder(names, list);
    for (const [device, name] of Object.entries(names._of)) {
      const id = find(name);
      if (names._late?.[device] || base?.names._students?.[id]?.name === "") continue;
      if (!list[id]?.name) {
        const waits = names._unapproved?.[device] && { unapproved: true };
        list[id] = { ...waits, ...names._students?.[id], ...list[id], name };
      }
      if (settled.has(id)) continue;
      const devices = [...new Set(list[id].devices).add(device)].slice(-MOST_DEVICES);
      list[id] = { ...list[id], devices };
      if (!settled.has(owners.get(device) ?? "")) owners.set(device, id);
    }
  }
  return repairList(list, owners);
}

/** Gives each device one student, and repairs what edits from two sides of a split can cause. */
function repairList(list: StudentList, owners: Map<string, string>): StudentList {
  const tidied: StudentList = {};
  const taken = new Set<string>();
  for (const [id, given] of Object.entries(list)) {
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
    const wanted = Object.entries(student.deleted ? { deleted: true } : student);
    const changed = wanted.filter(([key, value]) => !same(value, has[id]?.[key as keyof Student]));
    if (changed.length) changes[id] = Object.fromEntries(changed);
  }
  return changes;
}

/**
 * Returns the id for a new student. Somebody who has been renamed or deleted may have had the name.
 */
export function findFreeId(list: StudentList, name: string): string {
  let id = hashName(name);
  while (id in list) id += "x";
  return id;
}
