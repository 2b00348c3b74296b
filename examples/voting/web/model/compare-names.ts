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
