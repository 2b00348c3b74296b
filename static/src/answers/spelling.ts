/**
 * Decides whether a typed answer is the right one. The voting app's spelling.py has the same rules,
 * and tests/vectors/answers.json has the cases for both.
 */

import { findBase, foldAnswer, normalizeDecimal, removeSpaces } from "./fold";

// These are ranges, since Python and JavaScript have no class of letters in common.
const LETTER = "[a-z\xdf-\u1fff]";
/** The scripts from Thai to Myanmar, Khmer, kana and Han, which put no spaces between words. */
const UNSPACED = "[\u0e00-\u109f\u1780-\u17ff\u3005-\u30fa\u30fc-\u30ff\u3400-\u9fff]";

/** A space in such a script, or the dot between the parts of a foreign name. */
const GAP = new RegExp(`(${UNSPACED})(?:[ ・]|\\*(?=${UNSPACED}))| (?=${UNSPACED})`, "g");
/** The caret of `m/s^2`. Only a list can tell a unit from `x^2` or `sin^2`. */
const UNIT_POWER =
  /(^|[ -@])([kcdmnμ]?m|m?s|kgm?|mol|ft|in|yd|mi|[кдс]?м|с|[سك]?م)\^(?=-?[1-4](?!\d))/g;
/** What precedes and follows a hyphen beside a word of three letters. That of `a-b` is a minus. */
const AROUND_HYPHEN = new RegExp(`${LETTER}{3}\n(?:${LETTER}|\\d)|${LETTER}\n${LETTER}{3}`);
/** One number with its currency or unit. That of `Python 3.10` has neither. */
const AMOUNT = /^(.*[$=¢-¥฿₠-₿]|)(-?\d*[.,]\d+)([$%a-z\xa2-\uffff]\D*\d?|)$/u;
/** A number whose final zero may be no decimal: `1.500` is 1500 in German. */
const THOUSANDS = /^[1-9]\d{0,2}\.\d\d0$/;
/** The dot of `St. Louis`, `Ph.D` or `a.m.`, but not that of `os.path`. */
const ABBREVIATION = /[A-Za-z\xc0-\u1fff]\.[ A-Z\xc0-\xde\u0100-\u1fff]|\.[a-z]\./;
const SEPARATOR = new RegExp(`(${LETTER})[ ,.]+`, "g");
/** In a word this short, as in `ma` or `ou`, an added accent makes another word. */
const SYLLABLE_LETTERS = 3;

/** Turns the hyphens between words into spaces. Safari before 16.4 has no look-behind. */
const replaceHyphens = (text: string): string =>
  text.replace(/-/g, (_, at: number) =>
    AROUND_HYPHEN.test(`${text.slice(0, at).slice(-3)}\n${text.slice(at + 1, at + 4)}`) ? " " : "-",
  );

/** Folds an answer, and removes what else does not matter. */
function foldFurther(answer: string, strict: boolean): string {
  const text = foldAnswer(answer, { strict }).replace(GAP, "$1").replace(UNIT_POWER, "$1$2");
  if (strict) return text;
  return removeSpaces(replaceHyphens(text.replaceAll("ة", "ه").replaceAll("ى", "ي"))).replace(
    AMOUNT,
    (_, before: string, number: string, after: string) =>
      before + normalizeDecimal(number.replace(/^-?(?=[.,])/, "$&0")) + after,
  );
}

/** Returns the numbers whose final zeros count, although a fold removes them. */
const listThousands = (answer: string): string[] =>
  (foldAnswer(answer, { strict: true }).match(/\d+\.\d+/g) ?? []).filter((one) =>
    THOUSANDS.test(one),
  );

/** Returns the small letters of the alphabets that have accents, each followed by its own. */
const listLetters = (answer: string): string =>
  foldAnswer(answer.toLowerCase(), { strict: true })
    .normalize("NFD")
    .replace(/[^\u0345]+/g, (run) => run.toUpperCase().toLowerCase())
    .replace(/[\xc0-\u02af]/g, (letter) => `${findBase(letter)}\u0335`)
    .replace(/[^a-z\xdf-\u052f]/g, "")
    // Neither the dot of İ nor the breve of й is an accent. Keyboards mix up ș and ş, and ǎ and ă.
    .replace(/(i)\u0307|(и)\u0306/g, "$1$2")
    .replaceAll("\u0326", "\u0327")
    .replaceAll("\u030c", "\u0306")
    // Vietnamese writes both hòa and hoà.
    .replace(/([ou])([\u0300\u0301\u0303\u0309\u0323])([aey])/g, "$1$3$2");

/**
 * Whether an answer has an accent that the accepted one lacks there. Its letters are the same. An
 * accepted answer without any may have been typed in a hurry: `Bogota`.
 */
function hasWrongAccent(typed: string, accepted: string): boolean {
  const wanted = listLetters(accepted);
  if (wanted.length > SYLLABLE_LETTERS && !/[\u0300-\u036f]/.test(wanted)) return false;
  let next = 0;
  return Array.from(listLetters(typed)).some((one) => (next = wanted.indexOf(one, next) + 1) === 0);
}

/**
 * Whether a typed answer is a way to write an accepted one. With `strict`, capitals, accents and
 * punctuation count.
 */
export function isSpellingOf(
  typed: string,
  accepted: string,
  { strict = false }: { strict?: boolean } = {},
): boolean {
  const isAbbreviated = !strict && (ABBREVIATION.test(typed) || ABBREVIATION.test(accepted));
  const [given, wanted] = [typed, accepted]
    .map((text) => foldFurther(text, strict))
    .map((text) => (isAbbreviated ? text.replace(SEPARATOR, "$1") : text));
  if (strict || given !== wanted) return given === wanted;
  const keepsZeros = ["", listThousands(typed).join()].includes(listThousands(accepted).join());
  return keepsZeros && !hasWrongAccent(typed, accepted);
}
