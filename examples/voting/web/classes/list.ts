// Makes a class's list from its runs and its edits. students.py says why the server cannot.
//
// 1. The run that was given the list last has it whole, with the edits up to then.
// 2. Later edits are laid over that.
// 3. Whoever has a name in any run is added, since a lesson may have been held without the list.

import { same } from "/lib/polls.js";
import { classKey, finder, idOf } from "../model/names";
import type { List } from "../model/names";

/** The members that change, by student. */
export type Edit = Record<string, Partial<Student>>;

/** As in students.py. */
const DEVICES = 3;

/** `runs` are the class's, the oldest first. */
export function listOf(runs: Run[], edits: Edit[]): List {
  const listed = runs.filter(({ name, names }) => names._listed?.class === classKey(name));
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
    const find = finder(names, list);
    for (const [device, name] of Object.entries(names._of)) {
      const id = find(name);
      if (names._late?.[device] || base?.names._students?.[id]?.name === "") continue;
      if (!list[id]?.name) {
        const waits = names._unapproved?.[device] && { unapproved: true };
        list[id] = { ...waits, ...names._students?.[id], ...list[id], name };
      }
      if (settled.has(id)) continue;
      const devices = [...new Set(list[id].devices).add(device)].slice(-DEVICES);
      list[id] = { ...list[id], devices };
      if (!settled.has(owners.get(device) ?? "")) owners.set(device, id);
    }
  }
  return tidy(list, owners);
}

/** Leaves each device one student, and mends what edits from two sides of a split can cause. */
function tidy(list: List, owners: Map<string, string>): List {
  const tidied: List = {};
  const taken = new Set<string>();
  for (const [id, given] of Object.entries(list)) {
    if (!given.name && !given.deleted) continue; // its only lesson has been deleted
    const student = (tidied[id] = { ...given });
    if (given.devices) student.devices = given.devices.filter((one) => owners.get(one) === id);
    for (let number = 2; student.name && taken.has(idOf(student.name)); number++) {
      student.name = `${Array.from(given.name).slice(0, 25).join("").trim()} ${number}`;
    }
    taken.add(idOf(student.name));
    let into = student.into;
    while (into && into !== id) into = tidied[into]?.into;
    if (into) student.into = null;
  }
  return tidied;
}

/** What a run lacks of a list. Of a deleted student it gets only that, for their earlier lessons. */
export function lacking(list: List, { _students: has = {} }: Names): Edit {
  const changes: Edit = {};
  for (const [id, student] of Object.entries(list)) {
    const wanted = Object.entries(student.deleted ? { deleted: true } : student);
    const changed = wanted.filter(([key, value]) => !same(value, has[id]?.[key as keyof Student]));
    if (changed.length) changes[id] = Object.fromEntries(changed);
  }
  return changes;
}

/** The id for a new student. Somebody who has been renamed or deleted may have had the name. */
export function freeId(list: List, name: string): string {
  let id = idOf(name);
  while (id in list) id += "x";
  return id;
}
