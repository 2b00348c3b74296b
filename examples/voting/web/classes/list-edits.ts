// What a teacher does to a class's list.

import { newCode } from "/lib/codes.js";
import { kept } from "../model/names";
import type { List } from "../model/names";
import { freeId } from "./list";
import type { Edit } from "./list";

/** As questions.py cleans a text. A sealed edit gets no check by the server. */
export function cleanName(typed: string): string {
  const name = typed
    .normalize()
    .replace(/\s/g, " ")
    .replace(/[\p{Cc}\p{Cs}\u202a-\u202e\u2066-\u2069]/gu, "")
    .replace(/ +/g, " ")
    .trim();
  return /[^\p{C}\p{M}\p{Z}\u115f\u1160\u2800\u3164\uffa0]/u.test(name) ? name : "";
}

export const add = (list: List, names: string[]): Edit =>
  Object.fromEntries(names.map((name) => [freeId(list, name), { name, code: newCode() }]));

export const rename = (id: string, name: string): Edit => ({ [id]: { name, unapproved: false } });

/** `null` undoes it. */
export const merge = (id: string, into: string | null): Edit => ({ [id]: { into } });

/** A student, and those who were merged into them. */
export const members = (list: List, id: string): string[] =>
  Object.keys(list).filter((one) => kept(list, one) === id);

export const setDeleted = (list: List, id: string, deleted: boolean): Edit =>
  Object.fromEntries(members(list, id).map((one) => [one, { deleted }]));

/** Whoever has had the old code, or one of the phones, is not let in again. */
export const renewCode = (list: List, id: string): Edit =>
  Object.fromEntries(members(list, id).map((one) => [one, { code: newCode(), devices: [] }]));
