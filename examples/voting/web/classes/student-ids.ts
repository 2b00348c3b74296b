// Compares and collects what a school's gradebook knows a student by.
//
// `id` is Canvas's own number, and `sisId` the school's. The two must not be mixed up: Canvas looks
// for its own number first, and would find somebody else.

import { resolveMergedId } from "../rules/roll";
import type { StudentList } from "../rules/roll";

export type StudentIds = NonNullable<Student["gradebook"]>;
export type IdField = keyof StudentIds;

/** The fields that tell students apart, the most lasting first. */
export const IDENTIFIERS = ["id", "sisId", "username", "email"] as const;

/** Returns, for each identifier that both have, whether it is the same. */
export const compareIds = (one: StudentIds = {}, other: StudentIds = {}): boolean[] =>
  IDENTIFIERS.filter((field) => one[field] && other[field]).map(
    (field) => one[field]?.toLowerCase() === other[field]?.toLowerCase(),
  );

/** Returns a student's ids, completed by those of entries that were merged into hers. */
export function collectIds(list: StudentList, id: string): StudentIds {
  const own = list[id]?.gradebook;
  const ids = { ...own };
  for (const [other, { into, gradebook }] of Object.entries(list)) {
    if (into && resolveMergedId(list, other) === id && compareIds(ids, gradebook).every(Boolean))
      Object.assign(ids, gradebook, own);
  }
  return ids;
}

export const hasIdentifier = (ids: StudentIds): boolean => IDENTIFIERS.some((field) => ids[field]);
