// Numbers as people type them, and the accepted ranges of a key, such as `9.81±0.05`.

import { readNumber } from "/ftweb/answers.js";

/** As in marking.py. */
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

/** @param {string} accepted @returns {[value: number, tolerance: number]} */
export function rangeOf(accepted) {
  const [value = 0, tolerance = 0] = accepted.split("±").map(Number);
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
