// Finds what belongs to a deleted student, and takes it out of a run or an edit.
//
// A device's ballots in a run are hers by the first of these that says anything:
//
// 1. the teacher's correction, then the device's seat, then the name that was removed from it;
// 2. the student for whom that run's list would have recognised it;
// 3. the class's other runs, if it was never anybody else's.

import { translateTimes } from "../model/amendments";
import { copyJson } from "../model/copy";
import { createIdFinder, normalizeName, resolveMergedId } from "../rules/roll";
import type { StudentList } from "../rules/roll";
import type { LoadedClass } from "./class-store";
import { eraseBallots } from "./erase-ballots";
import type { ListEdit } from "./list";

/** What a student is known by. Those who were merged into her are included. */
export interface Traces {
  ids: Set<string>;
  names: Set<string>;
  /** The devices that nobody else has had. */
  devices: Set<string>;
}

/** The members of a roll that have an entry by device, themselves or in their `_of`. */
const BY_DEVICE = [
  "_of",
  "_seats",
  "_former",
  "_answered",
  "_shut_out",
  "_guesses",
  "_disowned",
] as const;
const SHOWN_BY_DEVICE = ["cards", "claims", "offers"] as const;

type SavedRoll = Names & { _disowned?: Record<string, number> };
type Offer = NonNullable<NonNullable<Names["offers"]>["mine"]>;

export const filterEntries = <Value>(
  record: Record<string, Value>,
  isWanted: (key: string, value: Value) => boolean,
): Record<string, Value> =>
  Object.fromEntries(Object.entries(record).filter(([key, value]) => isWanted(key, value)));

/** Returns every entry that a class has had in a roll or an edit, by today's id, the edits last. */
function listEntries({ runs, edits, list }: LoadedClass): [string, Partial<Student>][] {
  const rolls = runs.flatMap(({ names }) => {
    const find = createIdFinder(names, list);
    const entries = Object.entries(names._students ?? {});
    return entries.map(([id, student]): [string, Student] => [find(id), student]);
  });
  return [...rolls, ...edits.flatMap((edit) => Object.entries(edit))];
}

/** Returns the list with the names and merges of deleted students, which later lessons lack. */
export function recallDeleted(group: LoadedClass): StudentList {
  const list = copyJson(group.list);
  for (const [id, { name, into }] of listEntries(group)) {
    const student = list[id];
    if (!student?.deleted || group.list[id]?.name) continue;
    if (name) student.name = name;
    if (into === undefined) continue;
    student.into = null;
    if (into && list[into]?.deleted && resolveMergedId(list, into) !== id) student.into = into;
  }
  return list;
}

export function findTraces(group: LoadedClass, id: string): Traces {
  const list = recallDeleted(group);
  const ids = new Set(Object.keys(list).filter((one) => resolveMergedId(list, one) === id));
  const [names, hers, others] = [new Set<string>(), new Set<string>(), new Set<string>()];
  for (const [one, { name, devices = [], used = {} }] of listEntries(group)) {
    if (name && ids.has(one)) names.add(name);
    for (const device of [...devices, ...Object.keys(used)])
      (ids.has(one) ? hers : others).add(device);
  }
  for (const { names: roll } of group.runs) {
    const find = createIdFinder(roll, group.list);
    for (const [device, owner] of findOwners(roll))
      (ids.has(find(owner)) ? hers : others).add(device);
  }
  return { ids, names, devices: new Set([...hers].filter((device) => !others.has(device))) };
}

/** Returns a student's traces with the ids that she has in one of her class's runs. */
export function translateTraces(traces: Traces, roll: Names, list: StudentList): Traces {
  const find = createIdFinder(roll, list);
  const own = Object.keys(roll._students ?? {}).filter((id) => traces.ids.has(find(id)));
  return { ...traces, ids: new Set([...traces.ids, ...own]) };
}

/** Returns each device's student by its seat or the teacher's word. After "Not me" that is "". */
function findOwners({ _disowned = {}, _seats = {}, _amendments }: SavedRoll): Map<string, string> {
  const owners = new Map(Object.keys(_disowned).map((device) => [device, ""]));
  for (const [device, { student }] of Object.entries(_seats)) owners.set(device, student);
  for (const [device, id] of Object.entries(_amendments?.owners ?? {}))
    if (id) owners.set(device, id);
  return owners;
}

/** Returns a test for the names that mean her in a roll. A later student may have one of them. */
function createNameTest({ _students = {} }: Names, traces: Traces): (name: string) => boolean {
  const hers = new Set([...traces.names].map(normalizeName));
  for (const [id, { name }] of Object.entries(_students))
    if (!traces.ids.has(id)) hers.delete(normalizeName(name));
  return (name) => hers.has(normalizeName(name));
}

function findDevices(roll: Names, traces: Traces): Set<string> {
  const isHerName = createNameTest(roll, traces);
  const isHers = new Map([...traces.devices].map((device) => [device, true]));
  for (const [id, { devices = [] }] of Object.entries(roll._students ?? {}))
    for (const device of devices) isHers.set(device, traces.ids.has(id));
  for (const [device, name] of Object.entries(roll._former ?? {}))
    isHers.set(device, isHerName(name) || !!isHers.get(device));
  for (const [device, id] of findOwners(roll)) isHers.set(device, traces.ids.has(id));
  return new Set([...isHers.keys()].filter((device) => isHers.get(device)));
}

/** Returns a list, or an edit of one, without some students and without merges into them. */
export function eraseFromList<List extends ListEdit>(list: List, ids: Set<string>): List {
  const staying = Object.entries(list).filter(([id]) => !ids.has(id));
  return Object.fromEntries(
    staying.map(([id, one]) => [id, ids.has(one.into ?? "") ? { ...one, into: null } : one]),
  ) as List;
}

/** Returns a run without a student. Its roll must have today's form, with all amendments. */
export function eraseFromRun(run: ArchivedRun, traces: Traces): ArchivedRun {
  const devices = findDevices(run.names, traces);
  const polls = Object.entries(run.polls).map(([id, poll]) => [id, eraseBallots(poll, devices)]);
  return {
    ...run,
    polls: Object.fromEntries(polls) as ArchivedRun["polls"],
    names: eraseFromRoll(run.names, traces, devices),
  };
}

function eraseFromRoll(given: Names, traces: Traces, devices: Set<string>): Names {
  const [roll, { ids }] = [copyJson(given), traces];
  // Her seat goes even if the teacher has given its answers to another, who keeps them.
  const seated = filterEntries(roll._seats ?? {}, (_, { student }) => ids.has(student));
  const shown = SHOWN_BY_DEVICE.map((member) => (roll[member] as { _of?: object })?._of);
  const own = BY_DEVICE.map((member) => Reflect.get(roll, member) as object | undefined);
  for (const entries of [...own, ...shown])
    for (const device of [...devices, ...Object.keys(seated)])
      if (entries) Reflect.deleteProperty(entries, device);
  eraseNames(roll, createNameTest(given, traces));
  roll._students &&= eraseFromList(roll._students, ids);
  const amendments = roll._amendments ?? {};
  amendments.owners &&= filterEntries(amendments.owners, (_, id) => !ids.has(id ?? ""));
  amendments.marks &&= filterEntries(amendments.marks, (id) => !ids.has(id));
  roll._changed &&= translateTimes(roll._changed, (id) => (ids.has(id) ? undefined : id));
  return roll;
}

/**
 * Takes her name from where other devices have asked for it, were offered it, or showed it, as does
 * that of a student who was merged into her for a while.
 */
function eraseNames(roll: Names, isHerName: (name: string) => boolean): void {
  roll._of &&= filterEntries(roll._of, (_, name) => !isHerName(name));
  const cards = roll.cards as { _of: Record<string, { name: string }> } | undefined;
  if (cards) cards._of = filterEntries(cards._of, (_, { name }) => !isHerName(name));
  roll._removed &&= roll._removed.filter((name) => !isHerName(name));
  roll._former &&= filterEntries(roll._former, (_, name) => !isHerName(name));
  if (roll.claims) roll.claims._of = filterEntries(roll.claims._of, (_, name) => !isHerName(name));
  const offers = roll.offers as { _of: Record<string, Offer> } | undefined;
  if (offers) offers._of = filterEntries(offers._of, (_, { names }) => !names.some(isHerName));
}
