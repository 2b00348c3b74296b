// Finds the student who is meant by a name, a personal code or a device, as people/attending.py and
// people/seats.py do.

import { DEVICES } from "./generated";
import { resolveMergedId } from "./roll";
import type { StudentList } from "./roll";

const DIGIT = /\p{Nd}/u;

export const isCode = (value: unknown): value is string =>
  typeof value === "string" && /^[A-Z2-9]{6}$/.test(value);

/** Returns a digit of any script in ASCII. Unicode has each script's ten in a row. */
function readDigit(digit: string): string {
  let value = 0;
  while (DIGIT.test(String.fromCodePoint((digit.codePointAt(0) ?? 0) - value - 1))) value++;
  return String(value % 10);
}

/** Returns the id of the student whose personal code has been typed. */
export function matchCode(list: StudentList, typed: string): string | undefined {
  const signs = typed.normalize("NFKC").replace(/[^\p{L}\p{N}]/gu, "");
  const wanted = signs.toUpperCase().replace(/\p{Nd}/gu, readDigit);
  return Object.keys(list).find((id) => list[id]?.code === wanted);
}

/** Returns the entry of a student who has typed a name that the list lacks. */
export function createStudent(
  { name: className, date, names }: Pick<Run, "name" | "date" | "names">,
  list: StudentList,
  { name, code }: { name: string; code: string | undefined },
  isModerated: boolean,
): Student {
  const { _listed, _seats = {}, _students = {} } = names;
  const isFree = Object.values(list).every((one) => one.code !== code);
  const newcomers = new Set(
    Object.values(_seats).flatMap(({ student, by }) => (by === "new" ? student : [])),
  );
  const hasListed = Object.entries(_students).some(
    ([id, { deleted }]) => !deleted && !newcomers.has(id),
  );
  return {
    name,
    ...(code && className && isFree && { code }),
    ...(isModerated && { unapproved: true }),
    ...(_listed && hasListed && { unlisted: true }),
    ...(_listed && date && { enrolled: date }),
  };
}

/** Whether two ids are one student's. */
export const isSameStudent = (list: StudentList, one: string, other: string): boolean =>
  resolveMergedId(list, one) === resolveMergedId(list, other);

/** Whether a seat was taken or used since the run was last reopened. */
export const isFresh = ({ _sitting = 0 }: Names, { sitting = 0 }: Seat): boolean =>
  sitting === _sitting;

/** By device, the student as whom it is recognised. The latest are last. */
export type Hints = Map<string, string>;

export const listHints = ({ _students = {} }: Names): Hints =>
  new Map(
    Object.entries(_students).flatMap(([id, { devices = [] }]) =>
      devices.map((device) => [device, id] as const),
    ),
  );

/** Remembers a student's device. One that she has left without a code may be a tablet. */
export function addHint(hints: Hints, device: string, { student, by }: Seat): void {
  hints.delete(device);
  const others = [...hints.keys()].filter((one) => hints.get(one) === student);
  for (const other of by === "code" ? others.slice(0, 1 - DEVICES) : others) hints.delete(other);
  hints.set(device, student);
}
