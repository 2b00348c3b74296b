// Numbers as people type them, and the accepted ranges of a key, such as `9.81±0.05`.
// rules/numerals.py says what a numeral is, and has the same rules.

import { readNumber } from "/ftweb/answers.js";
import { same } from "./polls.js";

/** As in rules/marking.py. */
const ROUNDING = 1e-15;
const LARGEST_DENOMINATOR = 10_000;

/** The decimal sign of the reader's region, which may have a language that the page lacks. */
const ownSign = () => ((0.5).toLocaleString(navigator.language).includes(",") ? "," : ".");

/**
 * Returns what a text can mean to this reader: no number, one or two.
 * @param {string} typed @param {"." | ","} sign
 */
export const readings = (typed, unit = "", sign = ownSign()) => readNumber(typed, { unit, sign });

/** Returns the fraction that a number with endless decimals was typed as. @param {string} digits */
function findFraction(digits) {
  if (!/\.\d{11,}$/.test(digits)) return undefined;
  const value = Number(digits);
  for (let below = 3; below <= LARGEST_DENOMINATOR; below++) {
    const above = Math.round(value * below);
    if (above / below === value) return `${above}/${below}`;
  }
  return undefined;
}

/** Returns `×10²³` for `23`. @param {string} _ @param {string} exponent */
const showPower = (_, exponent) =>
  `×10${exponent.replace("-", "⁻").replace(/\d/g, (digit) => "⁰¹²³⁴⁵⁶⁷⁸⁹".charAt(Number(digit)))}`;

/** Without thousands separators, so that it reads back the same. @param {number | string} value */
export const showNumber = (value) =>
  findFraction(String(value)) ??
  String(value)
    .replace(".", ownSign())
    .replace(/e\+?(-?\d+)$/, showPower);

/** Returns the number that a numeral stands for. @param {string} numeral */
export function readValue(numeral) {
  const [, minus, whole = 0, above, below] = /^(-)?(?:(\d+) )?(\d+)\/(\d+)$/.exec(numeral) ?? [];
  if (!below) return Number(numeral);
  return ((minus ? -1 : 1) * (Number(whole) * Number(below) + Number(above))) / Number(below);
}

/** Returns the sign of a numeral's form, empty for decimals, and its parts. @param {string} numeral */
function splitNumeral(numeral) {
  const written = findFraction(numeral) ?? numeral;
  return { form: written.replace(/[^/e]/g, ""), parts: written.split(/[ /e]/).map(Number) };
}

/**
 * Whether two numerals are written alike, but for needless zeros and signs.
 * @param {string} one @param {string} other
 */
export const isSameNumeral = (one, other) =>
  readValue(one) === readValue(other) && same(splitNumeral(one), splitNumeral(other));

/**
 * Whether a numeral has the form of a key's. `6/8` has not that of `3/4`. A power of ten needs the
 * key's exponent, unless both are in standard form.
 * @param {string} answer @param {string} key
 */
export function hasFormOf(answer, key) {
  const [{ form, parts }, given] = [splitNumeral(key), splitNumeral(answer)];
  if (form === "/" && readValue(answer) === readValue(key)) return isSameNumeral(answer, key);
  if (given.form !== form) return false;
  if (form !== "e" || given.parts[1] === parts[1]) return true;
  return [given.parts, parts].every(([first = 0]) => Math.abs(first) >= 1 && Math.abs(first) < 10);
}

/** Returns a range without its tolerance. @param {string} accepted */
export const getNumeral = (accepted) => accepted.split("±")[0] ?? "";

/** @param {string} accepted @returns {[value: number, tolerance: number]} */
export function rangeOf(accepted) {
  const [value = 0, tolerance = 0] = accepted.split("±").map(readValue);
  return [value, tolerance];
}

/** @param {string} accepted */
export const showRange = (accepted) => accepted.split("±").map(showNumber).join(" ± ");

/** @param {number} given @param {string} accepted */
export function isNear(given, accepted) {
  const [value, tolerance] = rangeOf(accepted);
  return Math.abs(given - value) <= tolerance + ROUNDING * (Math.abs(value) + tolerance);
}

/**
 * Why a text is not one number, if it is not.
 *
 * @param {number[]} values
 * @param {(word: string, ...values: string[]) => string} t
 */
export function numberProblem(values, t) {
  if (values.length > 1) return t("twoReadings", ...values.map(showNumber));
  return values.length > 0 ? "" : t("notANumber", showNumber(2.5));
}
