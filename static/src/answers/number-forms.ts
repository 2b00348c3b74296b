/** Writes a number in the form in which it was typed, so that `6/8` can be told from `3/4`. */

import { readNumber } from "./numbers";
import { normalizeTyping } from "./typing";

const FRACTION = /^\D*(?:(\d{1,15}) )?(\d{1,15}) ?\/ ?(\d{1,15})/;
const POWER = /^.*?(?:\d ?e|10 ?\^ ?)([-+]?\d{1,3})/i;
/** What the voting app takes as a ballot. */
const STORABLE = /^-?\d{1,30}(\.\d{1,30})?(e[-+]\d{1,3})?$/;
const LARGEST_DENOMINATOR = 10_000;

const findDivisor = (one: number, other: number): number =>
  other ? findDivisor(other, one % other) : one;

/** Matches the start of a text, if that is the whole number and none of it the unit. */
function matchNumber(form: RegExp, text: string, value: number): RegExpExecArray | undefined {
  const found = form.exec(text);
  const start = found?.[0].replace(/^"/, "") ?? "";
  const values = [...readNumber(start), ...readNumber(start, { sign: "," })];
  return found && values.includes(value) ? found : undefined;
}

function writeFraction([, whole, ...parts]: RegExpExecArray, value: number): string {
  const [above = 0, below = 1] = parts.map(Number);
  const isReduced = !whole && below <= LARGEST_DENOMINATOR && findDivisor(above, below) === 1;
  // Endless decimals have always stood for their fraction.
  if (isReduced && /\.\d{11,}$/.test(String(value))) return String(value);
  return `${value < 0 ? "-" : ""}${whole ? `${Number(whole)} ` : ""}${above}/${below}`;
}

/** Writes a value divided by a power of ten, without an exponent. */
function writeDecimals(value: number, power: number): string {
  if (value === 0) return "0";
  const [mantissa = "", exponent] = Math.abs(value).toExponential().split("e");
  const point = Number(exponent) - power + 1;
  const digits = "0".repeat(Math.max(0, 1 - point)) + mantissa.replace(".", "").padEnd(point, "0");
  const at = Math.max(1, point);
  return `${value < 0 ? "-" : ""}${digits.slice(0, at)}.${digits.slice(at)}`.replace(/\.$/, "");
}

/**
 * Writes a `value` that `readNumber` has found in a text as it was typed: as `0.75`, `6/8`, `1 1/2`
 * or `4.5e+3`. The decimal sign, the script of digits, final zeros and the unit are not kept.
 */
export function writeNumber(typed: string, value: number): string {
  const text = normalizeTyping(typed);
  const fraction = matchNumber(FRACTION, text, value);
  if (fraction) return writeFraction(fraction, value);
  const exponent = matchNumber(POWER, text, value)?.[1];
  const power = Number(exponent ?? 0);
  const ending = exponent ? `e${power < 0 ? "" : "+"}${power}` : "";
  const written = writeDecimals(value, power) + ending;
  return STORABLE.test(written) ? written : String(value);
}
