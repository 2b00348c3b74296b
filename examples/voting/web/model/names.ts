// Compares students' names, derives their ids, and finds who took part in a run. It must agree with
// students.py.

/** A class's students, by id. */
export type StudentList = Record<string, Student>;

export const NAME_CHARS = 30;

/**
 * Returns the form in which names are compared. It ignores case, width, the kind of apostrophe and
 * invisible characters.
 */
export function normalizeName(name: string): string {
  // Python's casefold, which keeps the Turkish dotless i.
  const folded = name
    .normalize("NFKC")
    .replace(/[^ı]/gu, (sign) => sign.toLowerCase().toUpperCase().toLowerCase());
  return folded
    .replaceAll("’", "'")
    .replace(/[\xad\u1160\u200b-\u200f\u2060-\u2064\u2800\ufeff]|\ufe0f/g, "")
    .trim();
}

const encoder = new TextEncoder();

/** Returns the id that a name gives a student: its FNV-1a hash. */
export function hashName(name: string): string {
  let number = 0xcbf29ce484222325n;
  for (const byte of encoder.encode(normalizeName(name))) {
    number = BigInt.asUintN(64, (number ^ BigInt(byte)) * 0x100000001b3n);
  }
  return `s${number.toString(16)}`;
}

/** Returns the key of a class. Runs whose names have the same key belong to one class. */
export const hashClassName = hashName;

export const compareNames = new Intl.Collator(undefined, { numeric: true }).compare;

/** Follows a student's merges, and returns the id that the last one leads to. */
export function resolveMergedId(list: StudentList, id: string): string {
  const into = list[id]?.into;
  return into && into in list ? resolveMergedId(list, into) : id;
}

export interface Attendee {
  id: string;
  name: string;
  /** The student's own comes before those of merged students. */
  devices: string[];
  approved: boolean;
}

/** Returns a function that gives the id that a name of a run has in a list. */
export function createIdFinder(names: Names, list: StudentList): (name: string) => string {
  const own = new Map(Object.entries(names._students ?? {}).map(([id, { name }]) => [name, id]));
  let today: Map<string, string> | undefined;
  return (name) => {
    const id = own.get(name) ?? hashName(name);
    if (id in list) return id;
    today ??= new Map(
      Object.entries(list).map(([key, student]) => [normalizeName(student.name), key]),
    );
    return today.get(normalizeName(name)) ?? id;
  };
}

/**
 * Returns who took part in a run, in the order of arrival. `list` may be newer than the run's own.
 */
export function attendees(names: Names, list = names._students ?? {}): Attendee[] {
  const find = createIdFinder(names, list);
  const found = new Map<string, Attendee>();
  const ranks = new Map<string, string>();
  for (const [device, given] of Object.entries(names._of)) {
    const own = find(given);
    const id = resolveMergedId(list, own);
    const { name = given, deleted } = list[id] ?? {};
    if (deleted || names._late?.[device]) continue;
    ranks.set(device, own === id ? "" : own);
    const devices = [...(found.get(id)?.devices ?? []), device];
    devices.sort((a, b) => ((ranks.get(a) ?? "") < (ranks.get(b) ?? "") ? -1 : 1));
    found.set(id, { id, name, devices, approved: !names._unapproved?.[devices[0] ?? ""] });
  }
  return [...found.values()];
}
