/**
 * Finds what the ways to type one answer have in common. The voting app's spelling.py has the same
 * rule, and tests/vectors/answers.json has the cases for both.
 *
 * Questions that ftweb 1.3 asked are marked by this alone, so a new rule belongs in spelling.ts.
 */

import { normalizeTyping } from "./typing";

/**
 * The Latin letters that Unicode names after plain ones but does not decompose, such as "L WITH
 * STROKE". JavaScript cannot look up names, so a test compares this with Python's data.
 */
const BASES = {
  ae: "æ",
  b: "ƀƃɓ",
  c: "ƈȼɕ",
  d: "đƌȡɖɗ",
  e: "ɇ",
  f: "ƒ",
  g: "ǥɠ",
  h: "ħɦ",
  i: "ɨ",
  j: "ɉʝ",
  k: "ƙ",
  l: "łƚȴɫɬɭ",
  m: "ɱ",
  n: "ƞȵɲɳ",
  o: "ø",
  oe: "œ",
  p: "ƥ",
  q: "ɋʠ",
  r: "ɍɼɽɾ",
  s: "ȿʂ",
  t: "ŧƫƭȶʈ",
  v: "ʋ",
  y: "ƴɏ",
  z: "ƶȥɀʐʑ",
};

/**
 * Unicode's blocks of combining accents, Hebrew and Arabic. The marks of other scripts are vowels or
 * make other consonants, so nobody leaves them out.
 */
const OPTIONAL_MARKS = /(?=\p{Mn})[\u0300-\u036f\u0590-\u06ff]/gu;

/** A number with decimals. `1,500` and `1.000` may be thousands. */
const DECIMAL = /^(?!-?[1-9]\d{0,2}(?:,\d{3}|\.000)$)(-?\d+)[.,](\d+)$/;

/** Removes accents. Unicode's collation takes `й` for a letter of its own, and `≮` is no letter. */
function removeAccents(text: string): string {
  return text
    .normalize("NFD")
    .replace(
      /([иИ]\u0306|\p{L})(\p{M}*)/gu,
      (_, letter: string, marks: string) => letter + marks.replace(OPTIONAL_MARKS, ""),
    )
    .replaceAll("\u0640", "");
}

export const findBase = (letter: string): string =>
  Object.entries(BASES).find(([, letters]) => letters.includes(letter))?.[0] ?? letter;

/** Removes the punctuation of a sentence. `n!` and `5!` are no sentences. */
function removePunctuation(given: string): string {
  const text = given.replace(/[¡¿]/g, "").trim();
  const words = text.replace(/[ !,.?।]+$/, "");
  return /[\p{L}\p{M}]{2}$|\p{Lo}$/u.test(words) ? words : text.replace(/([^ .])\.$/, "$1");
}

/** Writes `3.10` as `3,1`. With a comma, `2,3` is also the list `2, 3`. */
export function normalizeDecimal(text: string): string {
  const [, whole, decimals] = DECIMAL.exec(text) ?? [];
  return whole ? `${whole},${decimals}`.replace(/,?0*$/, "") : text;
}

const isSeparate = (before: string, word: string): boolean =>
  (/[\p{L}\p{M}]$/u.test(before) && /^[-.]*[\p{L}\p{M}]/u.test(word)) ||
  (/\d$/.test(before) && /^\d/.test(word));

/** Removes spaces, except between words, between numbers, and before the `-l` of `ls -l`. */
export function removeSpaces(text: string): string {
  const words = text.split(" ");
  return words
    .map((word, at) => (isSeparate(words[at - 1] ?? "", word) ? " " : "") + word)
    .join("");
}

/**
 * Returns what all ways to type one answer have in common. With `strict`, capitals, accents and
 * punctuation count.
 */
export function foldAnswer(answer: string, { strict = false }: { strict?: boolean } = {}): string {
  let text = normalizeTyping(answer);
  if (!strict) {
    const plain = removeAccents(text).toLowerCase().toUpperCase().toLowerCase();
    text = normalizeDecimal(removePunctuation(plain.replace(/[\u00c0-\u02af]/g, findBase)));
  }
  // An ion's charge may follow a space or a caret, and an x between two numbers multiplies them.
  text = text.replace(/[ ^](\d*[+-])$/, "$1").replace(/(\d) ?x ?(?=\d)/g, "$1*");
  return removeSpaces(text).normalize() || answer;
}
