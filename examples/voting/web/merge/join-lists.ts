// Joins the list of a class here with its list elsewhere. Of each member of an entry, the later edit
// counts, but the earlier enrolment. Every tie is broken by the values alone, so both laptops come to the same list.

import { findFreeId, hashName, normalizeName } from "../rules/roll";
import type { ListEdit } from "../classes/list";
import { TICK } from "../model/amendments";
import { NAME_CHARS } from "../rules/generated";
import { matchName } from "../rules/matching";
import type { StudentList } from "../rules/roll";
import { toCanonicalJson } from "./ids";

const MEMBERS = [
  "deleted",
  "name",
  "code",
  "into",
  "unapproved",
  "unlisted",
  "gradebook",
  "enrolled",
] as const;
type Member = (typeof MEMBERS)[number];

/** How an edit says that an entry lacks a member. */
const UNSET: Partial<Record<Member, unknown>> = {
  deleted: false,
  into: null,
  unapproved: false,
  unlisted: false,
  enrolled: 0,
};

/** Edits without a time of their own count from 0 (list.ts), and never get this far. */
export const EARLIEST_TIME = 1000;
/** How much of a name is left if it needs a number. */
const NUMBERED_CHARS = NAME_CHARS - 5;

/** What two lists have in common, beyond their entries. */
export interface Kinship {
  /** They were once one, and do not only belong to classes of one name. */
  areRelated: boolean;
  /** The ids there of the students who were in a run that both laptops have. */
  shared: Set<string>;
}

export interface JoinedList {
  /** By a student's id there, hers here. Whoever was deleted here for good has none. */
  ids: Map<string, string>;
  list: StudentList;
  /** What this laptop's list lacks. */
  edit: ListEdit;
}

const hasHadName = (id: string, { changed = {} }: Student, name: string): boolean =>
  id.startsWith(hashName(name)) || hashName(name) in changed;

/** Whether two entries with one id are two students who once typed the same name. */
const wereRenamedApart = (id: string, one: Student, other: Student): boolean =>
  !hasHadName(id, one, other.name) && !hasHadName(id, other, one.name);

/**
 * Finds the students whom both lists have. A code is surer than a name, and that than an id, which
 * is only the hash of a first spelling.
 */
function matchLists(
  own: StudentList,
  theirs: StudentList,
  { areRelated, shared }: Kinship,
): Map<string, string> {
  const [ids, left] = [new Map<string, string>(), { ...own }];
  const findLeft = (isIt: (student: Student) => boolean): string | undefined =>
    Object.entries(left).find(([, student]) => isIt(student))?.[0];
  const rules: ((id: string, student: Student) => string | false | undefined)[] = [
    (_, { code }) => code && findLeft((one) => one.code === code),
    (id, { deleted }) => areRelated && !!left[id] && !!(deleted || left[id].deleted) && id,
    (_, { name, deleted }) =>
      !deleted &&
      findLeft((one) => !one.deleted && normalizeName(one.name) === normalizeName(name)),
    (id, student) => {
      const mine = left[id];
      const isSure = shared.has(id) || mine?.deleted || student.deleted;
      return mine && (isSure || !wereRenamedApart(id, mine, student)) && id;
    },
    (_, { name, deleted }) => !deleted && matchName(left, name),
    (id, { deleted }) =>
      deleted && Object.keys(left).find((one) => one.startsWith(id) && left[one]?.deleted),
  ];
  for (const rule of rules) {
    for (const [id, student] of Object.entries(theirs)) {
      const match = !ids.has(id) && rule(id, student);
      if (!match) continue;
      ids.set(id, match);
      Reflect.deleteProperty(left, match);
    }
  }
  return ids;
}

const getTime = ({ changed }: Student, member: Member): number => changed?.[member] ?? 0;

/** Returns a member as text. All that means "no" is empty. */
const describeMember = (student: Partial<Student>, member: Member): string =>
  student[member] ? toCanonicalJson(student[member]) : "";

function prefersTheirs(own: Student, theirs: Student, member: Member): boolean {
  if (member === "enrolled") return !theirs.deleted && (theirs.enrolled ?? 0) < (own.enrolled ?? 0);
  const [mine, other] = [describeMember(own, member), describeMember(theirs, member)];
  // The entry of a deleted student has lost these.
  const isNeeded = member === "name" || member === "code" || member === "gradebook";
  if (mine === other || (isNeeded && !(mine && other))) return !mine && !!other;
  const lead = getTime(theirs, member) - getTime(own, member);
  if (lead) return lead > 0;
  if (member === "unapproved" || member === "unlisted") return !other;
  // Where an id is the value, it differs between the laptops.
  return member === "into" ? !mine : other > mine;
}

function joinEntries(own: Student, theirs: Student): Student {
  const joined = { ...own, changed: { ...own.changed } };
  for (const member of MEMBERS) {
    if (prefersTheirs(own, theirs, member)) {
      Object.assign(joined, { [member]: theirs[member] ?? UNSET[member] });
      joined.changed[member] = getTime(theirs, member);
      // A new code shuts out the phones that had the old one.
      if (member === "code" && own.code && getTime(theirs, member) > EARLIEST_TIME)
        joined.devices = [];
    }
    if (joined.deleted) break;
  }
  return joined;
}

function overrule(list: StudentList, id: string, member: Member, value: unknown): void {
  const student = list[id] as Student;
  const changed = { ...student.changed, [member]: getTime(student, member) + TICK };
  list[id] = { ...student, [member]: value, changed };
}

/** Mends what only the two lists together have: namesakes, and merges that go in a circle. */
function repairList(list: StudentList): void {
  const sortBy = (member: Member): [string, Student][] =>
    Object.entries(list)
      .filter(([, { deleted }]) => !deleted)
      .sort(
        ([, a], [, b]) =>
          getTime(a, member) - getTime(b, member) || ((a.code ?? "") < (b.code ?? "") ? -1 : 1),
      );
  const taken = new Set<string>();
  for (const [id, { name }] of sortBy("name")) {
    const start = Array.from(name).slice(0, NUMBERED_CHARS).join("").trim();
    let free = name;
    for (let number = 2; taken.has(normalizeName(free)); number++) free = `${start} ${number}`;
    taken.add(normalizeName(free));
    if (free !== name) overrule(list, id, "name", free);
  }
  for (const [id] of sortBy("into")) {
    const seen = new Set<string>();
    for (let into = list[id]?.into; into && !seen.has(into); into = list[into]?.into)
      seen.add(into);
    if (seen.has(id)) overrule(list, id, "into", null);
  }
}

function findEdit(own: StudentList, list: StudentList): ListEdit {
  const changes = Object.entries(list).flatMap(([id, student]): [string, Partial<Student>][] => {
    const before = own[id];
    if (!before) return [[id, student]];
    const members = MEMBERS.filter(
      (one) => describeMember(student, one) !== describeMember(before, one),
    );
    if (members.length === 0) return [];
    const changed = Object.fromEntries(members.map((one) => [one, getTime(student, one)]));
    const values = Object.fromEntries(members.map((one) => [one, student[one]]));
    const devices = student.devices === before.devices ? {} : { devices: [] };
    // With her name, the edit holds even if the only lesson that has her is deleted.
    return [[id, { name: student.name, ...values, ...devices, changed }]];
  });
  return Object.fromEntries(changes);
}

/** Joins two lists. `isWanted` says whether a student whom this laptop lacks is added. */
export function joinLists(
  own: StudentList,
  theirs: StudentList,
  kinship: Kinship,
  isWanted: (id: string, student: Student) => boolean,
): JoinedList {
  const [ids, list] = [matchLists(own, theirs, kinship), { ...own }];
  for (const [id, student] of Object.entries(theirs)) {
    if (ids.has(id) || !isWanted(id, student)) continue;
    let free = student.deleted || !(id in list) ? id : findFreeId(list, student.name);
    while (free in list) free += "x";
    ids.set(id, free);
    list[free] = student;
  }
  for (const [there, here] of ids) {
    const { into, ...entry } = theirs[there] as Student;
    const student = { changed: {}, ...entry, into: ids.get(into ?? "") ?? null };
    const mine = own[here];
    list[here] = mine ? joinEntries(mine, student) : student;
  }
  repairList(list);
  return { ids, list, edit: findEdit(own, list) };
}
