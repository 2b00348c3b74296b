// Compares students' names, derives their ids, and finds who took part in a run. It must agree with
// people/roll.py.

/** A class's students, by id. */
export type StudentList = Record<string, Student>;

/**
 * Returns the form in which names are compared. It ignores case, width, the kind of apostrophe and
 * invisible characters.
 */
export function normalizeName(name: string): string {
  // Python's casefold, which keeps the Turkish dotless i, and makes Cherokee capitals.
  const folded = name
    .normalize("NFKC")
    .replace(/[^ı]/gu, (sign) => sign.toLowerCase().toUpperCase().toLowerCase())
    .replace(/\p{sc=Cherokee}/gu, (sign) => sign.toUpperCase());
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

/**
 * Returns the id for a new student. Somebody who has been renamed or deleted may have had the name.
 */
export function findFreeId(list: StudentList, name: string): string {
  let id = hashName(name);
  while (id in list) id += "x";
  return id;
}

/** Follows a student's merges, and returns the id that the last one leads to. */
export function resolveMergedId(list: StudentList, id: string): string {
  const into = list[id]?.into;
  return into && into in list ? resolveMergedId(list, into) : id;
}

export interface Attendee {
  id: string;
  name: string;
  /** Where her ballots are, in the order in which they count. */
  devices: string[];
  /** Those of them that are devices. The others hold answers that are parked (people/seats.py). */
  phones: string[];
  approved: boolean;
  unlisted: boolean;
  /** She has typed her name on a device that the list did not know. */
  newPhone: boolean;
}

/** Begins a key that holds ballots in place of a device. */
export const PARKED = "~";

/** The answers that the teacher has given to a student count after those of her own devices. */
const GIVEN_RANK = 1000;

/**
 * Returns a function that gives the id in a list for an id of a run's roll. They differ only if the
 * run was held without that list.
 */
export function createIdFinder(names: Names, list: StudentList): (id: string) => string {
  let byName: Map<string, string> | undefined;
  return (id) => {
    const name = names._students?.[id]?.name;
    if (id in list || !name) return id;
    byName ??= new Map(
      Object.entries(list).map(([key, student]) => [normalizeName(student.name), key]),
    );
    return byName.get(normalizeName(name)) ?? id;
  };
}

/** Whether a device's answers are somebody's. */
export const isOwned = ({ _seats, _amendments }: Names, device: string): boolean =>
  !!(_seats?.[device] ?? _amendments?.owners?.[device]);

/** Returns each device that counts, with its student's id in the roll and its rank among hers. */
function placeDevices({ _seats = {}, _amendments }: Names): Map<string, [string, number]> {
  const places = new Map<string, [string, number]>();
  for (const [device, { student, left = 0, late }] of Object.entries(_seats))
    if (!late) places.set(device, [student, left]);
  for (const [device, owner] of Object.entries(_amendments?.owners ?? {}))
    if (owner) places.set(device, [owner, GIVEN_RANK]);
  return places;
}

const compareTexts = (a: string, b: string): number => Number(a > b) - Number(a < b);

/**
 * Returns who took part in a run, in the order of arrival. `list` may be newer than the run's own.
 */
export function attendees(names: Names, list = names._students ?? {}): Attendee[] {
  const find = createIdFinder(names, list);
  const found = new Map<string, { student: Student; ranked: [string, number, string][] }>();
  for (const [device, [given, rank]] of placeDevices(names)) {
    const own = find(given);
    const id = resolveMergedId(list, own);
    const student = list[id] ?? names._students?.[given];
    if (!student || student.deleted) continue;
    const ranked = found.get(id)?.ranked ?? [];
    ranked.push([own === id ? "" : own, rank, device]);
    found.set(id, { student, ranked });
  }
  return Array.from(found, ([id, { student, ranked }]) => {
    ranked.sort((a, b) => compareTexts(a[0], b[0]) || a[1] - b[1] || compareTexts(a[2], b[2]));
    const devices = ranked.map((place) => place[2]);
    return {
      id,
      name: student.name,
      devices,
      phones: devices.filter((device) => !device.startsWith(PARKED)),
      approved: !student.unapproved,
      unlisted: !!student.unlisted,
      newPhone: names._seats?.[devices[0] ?? ""]?.by === "name",
    };
  });
}
