// Builds the edits that a teacher can make to a class's list of students.

import { newCode } from "/lib/codes.js";
import { resolveMergedId } from "../rules/roll";
import type { StudentList } from "../rules/roll";
import { findFreeId } from "./list";
import type { ListEdit } from "./list";

/** Cleans a name as questions.py cleans a text. The server cannot check a sealed edit. */
export function cleanName(typed: string): string {
  const name = typed
    .normalize()
    .replace(/\s/g, " ")
    .replace(/[\p{Cc}\p{Cs}\u202a-\u202e\u2066-\u2069]/gu, "")
    .replace(/ +/g, " ")
    .trim();
  return /[^\p{C}\p{M}\p{Z}\u115f\u1160\u2800\u3164\uffa0]/u.test(name) ? name : "";
}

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
