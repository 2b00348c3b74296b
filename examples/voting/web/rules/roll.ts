// Compares students' names, derives their ids, and finds who took part in a run. It must agree with
// roll.py.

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

const ACCENTS =
  /[\u0300-\u036f\u0591-\u05bd\u05bf-\u05c7\u064b-\u065f\u0670]|[\u0640'`\u02bb\u02bc\u2018]/g;
const SEPARATORS = /[\s,.;\-\u2010-\u2015\u00b7\u05be\u060c\u3001\u30fb]+/;
const PLAIN: Record<string, string> = {
  ø: "o",
  ł: "l",
  đ: "d",
  ð: "d",
  ħ: "h",
  ı: "i",
  æ: "ae",
  œ: "oe",
};

/** Returns what a name's spellings share, in any order and with or without accents (matching.py). */
export function foldName(name: string): string {
  const bare = normalizeName(name).normalize("NFD").replace(ACCENTS, "").normalize();
  const words = Array.from(bare, (sign) => PLAIN[sign] ?? sign)
    .join("")
    .split(SEPARATORS);
  return words.filter(Boolean).sort().join(" ") || name;
}

/** Returns the id of the student who is meant by a name, if there is no doubt. */
export function matchName(list: StudentList, name: string): string | undefined {
  const live = Object.entries(list).filter(([, { deleted }]) => !deleted);
  const findAll = (fold: (name: string) => string): string[] => {
    const wanted = fold(name);
    return live.flatMap(([id, student]) => (fold(student.name) === wanted ? id : []));
  };
  const [exact] = findAll(normalizeName);
  const alike = exact ? [exact] : findAll(foldName);
  return new Set(alike.map((id) => resolveMergedId(list, id))).size === 1 ? alike[0] : undefined;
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

/** "王小明" and "김 민수" begin with the family name. */
const FAMILY_FIRST = /^[\p{sc=Han}\p{sc=Hangul}\p{sc=Hiragana}\p{sc=Katakana}]/u;
/** What follows a name without being part of it: "Sam King, Jr.", "Ana Roth (9a)", "Ana Roth 2". */
const AFTER_NAME = /(?:[\s,]+(?:[js]r\.?|ii|iii|iv|\d+|\([^()]*\)))+$/i;
/** What a last name is not filed under: "van der Berg", "d'Alembert", "al-Hassan", "الحسن". */
const PARTICLES =
  /^(?:(?:v[ao]n|de[lnr]?|d[aiou]s?|l[aeo]s?|te[nr]?|zu|[ae]l|bin|ben) )*(?:d['’]|[ae]l-|ال(?=..))?/i;
/** The last word, or the last two if they are one name, as in "عبد الله". */
const LAST_WORD = /(?:^|\s)((?:(?:عبد|أبو|ابو)\s)?\S+)$/;

/** Returns the part of a name that a register sorts by: "Berg" for "Anna van der Berg". */
function findLastName(name: string): string {
  const bare = name.trim().replace(AFTER_NAME, "");
  if (FAMILY_FIRST.test(bare)) return bare;
  const [beforeComma = "", given] = bare.split(/[,،]/);
  const last = given === undefined ? (LAST_WORD.exec(bare)?.[1] ?? bare) : beforeComma;
  return last.replace(PARTICLES, "").trim() || last;
}

const collate = new Intl.Collator(undefined, { numeric: true }).compare;

let isByLastName = (): boolean => false;

/** Has `compareNames` ask a function whether last names come first. */
export function followNameOrder(read: () => boolean): void {
  isByLastName = read;
}

/** Compares two students' names, in the order that the teacher has chosen. */
export const compareNames = (a: string, b: string): number =>
  (isByLastName() && collate(findLastName(a), findLastName(b))) || collate(a, b);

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
  /** Those of them that are devices. The others hold answers that are parked (seats.py). */
  phones: string[];
  approved: boolean;
  unlisted: boolean;
  /** She has typed her name on a device that the list did not know. */
  newPhone: boolean;
}

/** Begins a key that holds ballots in place of a device. */
const PARKED = "~";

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
