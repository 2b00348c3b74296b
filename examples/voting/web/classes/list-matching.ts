// Finds which entries of a file are students that the class has, and builds the edit for the rest.
//
// An entry is matched by an id, then by its name, then by its name in any order and without
// accents. A match counts only if neither side has a second candidate, so two people never become
// one.

import { same } from "/lib/polls.js";
import { NAME_CHARS } from "../rules/generated";
import { normalizeName } from "../rules/roll";
import { foldName } from "../rules/matching";
import type { StudentList } from "../rules/roll";
import type { ListEdit } from "./list";
import { cleanText } from "./list-cells";
import { addStudents } from "./list-edits";
import { cleanName } from "../rules/questions";
import type { NameEntry } from "./list-entries";
import { compareIds, IDENTIFIERS } from "./student-ids";
import type { StudentIds } from "./student-ids";

/** What is special about an entry. "known" and "updated" students are not added again. */
export type Remark = "repeated" | "namesake" | "long" | "known" | "updated" | "rounded" | "odd";

export interface Verdict {
  remark?: Remark;
  /** The id of the class's student that the entry is. */
  student?: string;
  isNew?: true;
}

interface Person {
  name: string;
  ids: StudentIds;
}

export const mustBeCorrected = (remark: Remark | undefined): boolean =>
  remark === "repeated" || remark === "namesake" || remark === "long";

const readName = ({ name }: NameEntry): string => cleanName(cleanText(name));
const isShortEnough = (name: string): boolean => Array.from(name).length <= NAME_CHARS;

function groupBy<Item>(items: Item[], getKey: (item: Item) => string | undefined) {
  const groups = new Map<string, Item[]>();
  for (const item of items) {
    const key = getKey(item);
    if (key) groups.set(key, [...(groups.get(key) ?? []), item]);
  }
  return groups;
}

/** Returns the id of the student that each entry is, for those that are in the list. */
function matchEntries(entries: NameEntry[], list: StudentList): Map<NameEntry, string> {
  const matches = new Map<NameEntry, string>();
  const students = Object.entries(list)
    .filter(([, { name }]) => name)
    .map(([id, { name, gradebook = {} }]) => ({ id, name, ids: gradebook }));

  function matchBy(getKey: (one: Person) => string | undefined): void {
    const taken = new Set(matches.values());
    const free = groupBy(
      students.filter(({ id }) => !taken.has(id)),
      getKey,
    );
    const open = entries.filter((entry) => !matches.has(entry));
    const groups = groupBy(open, (entry) => getKey({ name: readName(entry), ids: entry.ids }));
    for (const [key, [entry, rival]] of groups) {
      const [student, other] = free.get(key) ?? [];
      if (!entry || !student || rival || other) continue;
      // The most lasting id that both have decides: an address may change, or be a family's.
      const [agrees = true] = compareIds(entry.ids, student.ids);
      if (agrees || entry.confirmed) matches.set(entry, student.id);
    }
  }

  for (const field of IDENTIFIERS)
    matchBy(({ name, ids }) => ids[field] && `${ids[field].toLowerCase()} ${foldName(name)}`);
  for (const field of IDENTIFIERS) matchBy(({ ids }) => ids[field]?.toLowerCase());
  matchBy(({ name }) => normalizeName(name));
  matchBy(({ name }) => foldName(name));
  return matches;
}

/** Returns what an entry changes about a student of the list, if anything. */
function findChanges({ ids }: NameEntry, student: Student | undefined): Partial<Student> {
  if (!student || student.deleted) return {};
  const gradebook = { ...student.gradebook, ...ids };
  return {
    ...(!same(gradebook, student.gradebook ?? {}) && { gradebook }),
    ...(student.unlisted && { unlisted: false }),
  };
}

/** Says for each entry whether it is new, known, or must be corrected. */
export function judgeEntries(entries: NameEntry[], list: StudentList): Verdict[] {
  const wanted = new Set(entries.filter((entry) => entry.wanted && readName(entry)));
  const matches = matchEntries([...wanted], list);
  const unmatched = [...wanted].filter((entry) => !matches.has(entry));
  const byName = groupBy(unmatched, (entry) => normalizeName(readName(entry)));
  const listed = new Map(Object.entries(list).map(([id, { name }]) => [normalizeName(name), id]));
  const taken = new Set(matches.values());
  return entries.map((entry): Verdict => {
    if (!wanted.has(entry)) return entry.odd ? { remark: "odd" } : {};
    const student = matches.get(entry);
    if (student) {
      if (entry.rounded) return { student, remark: "rounded" };
      const { gradebook } = findChanges(entry, list[student]);
      return { student, remark: gradebook ? "updated" : "known" };
    }
    const name = normalizeName(readName(entry));
    const namesake = listed.get(name);
    if (byName.get(name)?.length !== 1 || taken.has(namesake ?? ""))
      return { isNew: true, remark: "repeated" };
    if (namesake) return { isNew: true, remark: "namesake" };
    if (!isShortEnough(readName(entry))) return { isNew: true, remark: "long" };
    if (entry.rounded) return { isNew: true, remark: "rounded" };
    return entry.odd ? { isNew: true, remark: "odd" } : { isNew: true };
  });
}

/** Returns the edit that adds the new students, and gives the known ones their ids. */
export function buildImportEdit(entries: NameEntry[], list: StudentList): ListEdit {
  const verdicts = judgeEntries(entries, list);
  const edit: ListEdit = {};
  for (const [at, entry] of entries.entries()) {
    const { student, isNew } = verdicts[at] ?? {};
    const changes = findChanges(entry, student ? list[student] : { name: "" });
    if (student && Object.keys(changes).length > 0) edit[student] = changes;
    if (!isNew) continue;
    for (const [id, added] of Object.entries(addStudents(list, [readName(entry)])))
      edit[id] = { ...added, ...changes };
  }
  return edit;
}

/** Makes initials of the words after the first until the name fits, and else cuts it. */
export function shortenName(name: string): string {
  const words = cleanText(name).split(" ");
  for (let at = 1; at < words.length && !isShortEnough(words.join(" ")); at++) {
    words[at] = (words[at] ?? "").replace(/^((?:ال)?.\p{M}*).{3,}$/u, "$1.");
  }
  return Array.from(words.join(" ")).slice(0, NAME_CHARS).join("").trim();
}
