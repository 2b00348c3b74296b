// Sorts students' names, by first or by last name.

/** "王小明" and "김 민수" begin with the family name. */
const FAMILY_FIRST = /^[\p{sc=Han}\p{sc=Hangul}\p{sc=Hiragana}\p{sc=Katakana}]/u;
/** What follows a name without being part of it: "Sam King, Jr.", "Ana Roth (9a)", "Ana Roth 2". */
const AFTER_NAME = /(?:[\s,]+(?:[js]r\.?|ii|iii|iv|\d+|\([^()]*\)))+$/i;
/** What a last name is not filed under: "van der Berg", "d'Alembert", "al-Hassan", "الحسن". */
const PARTICLES =
  /^(?:(?:v[ao]n|de[lnr]?|d[aiou]s?|l[aeo]s?|te[nr]?|zu|[ae]l|bin|ben) )*(?:d['’]|[ae]l-|ال(?=..))?/i;
/** The last word, or the last two if they are one name, as in "عبد الله". */
const LAST_WORD = /(?:^|\s)((?:(?:عبد|أبو|ابو)\s)?\S+)$/;
/** A word in capitals, also after a prefix: "TAVRIN", "d'ALEMBERT", "McKAY", "STRAßER". */
const IN_CAPITALS = /^(?:\p{L}{1,2}['’-]|Ma?c)?(?:\p{Lu}\p{M}*){2}[\p{Lu}\p{M}ß'’-]*$/u;
/** Two capitals that are a first name, as in "TJ Miller" and "AJ Cole", unlike "LI" and "NG". */
const INITIALS = /^(?!NG)(?:[B-DF-HJ-NP-TV-XZ]{2}|.J)$/;

/** Returns the family name if capitals set it off: "TAVRIN Zoé", "Gabriel GARCÍA MÁRQUEZ". */
function findNameInCapitals(name: string): string | undefined {
  const words = name.split(/\s+/);
  const family = words.filter((word) => IN_CAPITALS.test(word) && !INITIALS.test(word));
  const isSetOff = words.some((word) => /\p{Ll}/u.test(word) && !family.includes(word));
  return family.length > 0 && isSetOff ? family.join(" ") : undefined;
}

/** Returns the part of a name that a register sorts by: "Berg" for "Anna van der Berg". */
function findLastName(name: string): string {
  const bare = name.trim().replace(AFTER_NAME, "");
  if (FAMILY_FIRST.test(bare)) return bare;
  const [beforeComma = "", given] = bare.split(/[,،]/);
  const last =
    given === undefined
      ? (findNameInCapitals(bare) ?? LAST_WORD.exec(bare)?.[1] ?? bare)
      : beforeComma;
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
