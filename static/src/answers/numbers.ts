/** Reads a number as people type it. The importer, the editor and the phone share this grammar. */

import { normalizeTyping } from "./typing";

/** Digits in groups of three, or of two and three as in India, perhaps with decimals. */
const GROUPED = /^([1-9]\d{0,2}([., '_])(?:\d\d\2)*\d{3}(?:\2\d{3})*)(?:(?!\2)[.,](\d+))?$/;
const FRACTION = /^(?:(\d+) )?(\d+) ?\/ ?(\d+)$/;
const POWER = /^(.+?) ?(?:e|[x*] ?10 ?\^ ?)([-+]?\d+)$/i;

export interface NumberContext {
  /** It may follow the number. */
  unit?: string;
  /** The writer's decimal sign. */
  sign?: "." | ",";
}

/** Returns what digits with separators can mean, each with a decimal point. */
function readDigits(digits: string, sign: string): string[] {
  const [, whole, separator, fraction = ""] = GROUPED.exec(digits) ?? [];
  const simple = /^(\d+[.,]?\d*|[.,]\d+)$/.test(digits) ? [digits.replace(",", ".")] : [];
  if (!whole || (simple.length > 0 && separator === sign)) return simple;
  return [`${whole.replace(/\D/g, "")}.${fraction}`, ...simple];
}

/** Writes a unit as it is typed in a hurry: `m/s2`, `C` for `°C`, and `um`. */
const simplifyUnit = (unit: string): string => unit.replace(/[ ^°*]/g, "").replaceAll("μ", "u");

/** Removes a unit from the end of a text. Its capitals may be missing, but `MW` is not `mW`. */
function removeUnit(text: string, unit: string): string {
  if (!unit) return text;
  const simple = simplifyUnit(unit);
  for (let at = 1; at < text.length; at++) {
    const ending = text.slice(at).trim();
    const isDegree = ending === "°" && unit.startsWith("°");
    if (isDegree || [simple, simple.toLowerCase()].includes(simplifyUnit(ending)))
      return text.slice(0, at).trim();
  }
  return text;
}

/** Returns a text as `normalizeTyping` does, without quotes around it or a full stop after it. */
const unwrap = (text: string): string =>
  normalizeTyping(text.replace("º", "°"))
    .replace(/\.$/, "")
    .replace(/^"(.*)"$/, "$1")
    .trim();

/**
 * Returns what a text can mean: no number, one or two. `1,500` is one and a half where the comma is
 * the decimal sign. Elsewhere it may also be that, so nobody guesses.
 */
export function readNumber(typed: string, { unit = "", sign = "." }: NumberContext = {}): number[] {
  const text = removeUnit(unwrap(typed.replace("٫", sign)), unwrap(unit));
  const [, minus, rest = ""] = /^(?:(-)|\+)? *(.*)$/.exec(text) ?? [];
  const [, whole = "0", above, below] = FRACTION.exec(rest) ?? [];
  const [, digits = rest, power = "0"] = POWER.exec(rest.replace(/^10\^/, "1e")) ?? [];
  const values = above
    ? [(Number(whole) * Number(below) + Number(above)) / Number(below)]
    : readDigits(digits, sign).map((one) => Number(`${one}e${power}`));
  return values.filter(Number.isFinite).map((value) => (minus ? 0 - value : value));
}
