// Builds the edits that a teacher can make to a class's list of students.

import { newCode } from "/lib/codes.js";
import { resolveMergedId, findFreeId } from "../rules/roll";
import type { StudentList } from "../rules/roll";
import type { ListEdit } from "./list";

export const addStudents = (list: StudentList, names: string[]): ListEdit =>
  Object.fromEntries(names.map((name) => [findFreeId(list, name), { name, code: newCode() }]));

export const renameStudent = (id: string, name: string): ListEdit => ({
  [id]: { name, unapproved: false },
});

/** Returns the edit that merges one student into another. `null` undoes a merge. */
export const mergeStudent = (id: string, into: string | null): ListEdit => ({ [id]: { into } });

/** Returns the ids of a student and of those who were merged into them. */
export const listMergedIds = (list: StudentList, id: string): string[] =>
  Object.keys(list).filter((one) => resolveMergedId(list, one) === id);

export const setDeleted = (list: StudentList, id: string, deleted: boolean): ListEdit =>
  Object.fromEntries(listMergedIds(list, id).map((one) => [one, { deleted }]));

/**
 * Returns the edit that gives a student a new code. Whoever has had the old code, or one of the
 * phones, is not let in again.
 */
export const renewCode = (list: StudentList, id: string): ListEdit =>
  Object.fromEntries(listMergedIds(list, id).map((one) => [one, { code: newCode(), devices: [] }]));

/** Returns the edit that does the same for a whole class, and for all who can be brought back. */
export function renewAllCodes(list: StudentList): ListEdit {
  const ids = Object.keys(list).filter((id) => list[id]?.name);
  return Object.fromEntries(ids.map((id) => [id, { code: newCode(), devices: [] }]));
}
