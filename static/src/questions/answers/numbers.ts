/**
 * Reads the right answer to a number question, as files write it: "9,81 ± 0,05 m/s²", "5 +- 10%",
 * "[1, 2]" or "1..2".
 */

import { writeNumber } from "../../answers/number-forms";
import { readNumber } from "../../answers/numbers";
import { createNote, type FoundQuestion, LIMITS, readEntry, TOLERATED } from "../model";

const UNIT = /^(?:(?:[\p{L}\p{Sc}%‰°℃℉]|1\/\p{L})[^±]*)?$/u;
/** What follows the first number of a term, a time or a list: "2x", "3 x 4", "10h30", "5 or six". */
const REST_OF_TERM =
  /^[xyzi](?!\p{L})|^xy|π|[+=<>√]|\s[-−–]\s|[\s,;:–]\p{Nd}|\p{L}\p{Nd}{2}|\p{Nd}\p{L}|(?:^|\s)(?:or|and|to|oder|und|bis|ou|et)\s/u;

const SYMBOLS =
  "[kMGcdmµμn]?(?:m|g|s|[lL]|N|J|W|V|A|Pa|Hz|eV|Wh|mol|cal|bar|B|Ω)|[hKCFTt]|min|sec|hrs?|ha|hPa|atm|dB|rad|rpm|mph|ft|in|yd|mi|lbs?|oz|ppm|[%‰℃℉\\p{Sc}]|° ?[CF]?|[км]?[мглс]|см|ч";
const UNIT_NAMES =
  "(?:square |cubic )?(?:kilo|[cz]enti|milli)?(?:met(?:er|re|ro)|mètre|gram(?:me?|o)?|lit(?:er|re|ro))|second|minute|hour|day|week|month|year|degree|percent|mile|inch|inche|feet|foot|pound|ton(?:ne)?|volt|watt|joule|newton|ohm|dollar|euro|cent|byte|bit|degrees celsius|sekunden|minuten|stunden|tage|jahre|grad|prozent|seconde|heure|jour|an|degré|segundo|minuto|hora|día|año|grado";
const KNOWN_UNIT = new RegExp(
  `^(?:(?:${SYMBOLS})(?:\\^?-?[1-4]|[⁻¹²³]+)?(?:[/·⋅* ](?!$)|$))+$`,
  "u",
);
const KNOWN_NAME = new RegExp(`^(?:${UNIT_NAMES})s?$|^\\p{sc=Han}{1,3}$`, "iu");

/** Whether a text is a usual unit, and so a sign that it follows a quantity: "km/h", "metres". */
export const isKnownUnit = (unit: string): boolean =>
  KNOWN_UNIT.test(unit) || KNOWN_NAME.test(unit);

const canBeUnit = (text: string): boolean => UNIT.test(text) && !REST_OF_TERM.test(text);

const RANGE =
  /^(?:\[ ?(.+?)(?:, |; ?)(.+?) ?\]|(.*\d) ?\.\. ?([-−]?[\d.,]*\d(?:e[-+]?\d+)?))(.*)$/i;

interface Quantity {
  value: number;
  /** The value in its form, which a strict question asks for. */
  written: string;
  unit: string;
  /** It is like "1,500", which is over a thousand in one country and under two in the next. */
  doubtful: boolean;
}

/** Splits a text into the longest number that a phone would read, and its unit. */
function readQuantity(text: string): Quantity | undefined {
  for (let end = text.length; end > 0; end--) {
    const [digits, unit] = [text.slice(0, end).trim(), text.slice(end).trim()];
    if (unit.length > LIMITS.unitChars) break;
    if (!canBeUnit(unit)) continue;
    const [byPoint, byComma] = [readNumber(digits), readNumber(digits, { sign: "," })];
    // Nobody writes one as "1.000".
    const [value] = digits.endsWith(".000") ? byComma : byPoint;
    if (value === undefined) continue;
    const written = writeNumber(digits, value).replace("+", "");
    return { value, written, unit, doubtful: byPoint.length + byComma.length > 2 };
  }
  return undefined;
}

const formatNumber = (value: number, digits: number): string =>
  String(Number.isInteger(value) ? value : Number(value.toPrecision(digits))).replace("+", "");

const formatTolerance = (tolerance: number): string =>
  tolerance === 0 ? "" : `±${formatNumber(Math.abs(tolerance), 10)}`;

/**
 * Formats an entry of `accepted`, such as "9.81±0.05". Rounding hides the errors of computing a
 * range's middle and width.
 */
export function formatNumberKey(value: number, tolerance = 0): string {
  return formatNumber(value, 15) + formatTolerance(tolerance);
}

/** Whether a text is an entry of a number's key. One that is refused begins with a cross. */
export const isNumberKey = (text: string): boolean =>
  /^(✗ )?-?((\d+ )?\d+\/[1-9]\d*|[\d.]+(e[-+]?\d+)?)(±[\d.]+(e[-+]?\d+)?)?$/i.test(text) &&
  text.split(/[✗ /±]/).every((part) => Number.isFinite(Number(part)));

export interface NumberAnswer {
  key: string;
  unit: string;
  doubtful: boolean;
}

/** Reads "[1, 2] m" or "1..2 m". */
function readRange(text: string): NumberAnswer | undefined {
  const [, a, b, c, d, rest = ""] = RANGE.exec(text) ?? [];
  const [low, high, unit] = [readQuantity(a ?? c ?? ""), readQuantity(b ?? d ?? ""), rest.trim()];
  if (!low || !high || low.unit || high.unit || !canBeUnit(unit)) return undefined;
  const key = formatNumberKey((low.value + high.value) / 2, (high.value - low.value) / 2);
  return { key, unit, doubtful: low.doubtful || high.doubtful };
}

/** Reads "9,81 m/s²", "9,81 ± 0,05 m/s²" or "5 kg (± 10%)". */
function readWithTolerance(text: string): NumberAnswer | undefined {
  const [first = "", second = "0", more] = text.split(/\(?±/);
  const [middle, width] = [readQuantity(first), readQuantity(second.replace(")", ""))];
  if (!middle || !width || more !== undefined) return undefined;
  const isRelative = width.unit === "%" && middle.unit !== "%";
  const unit = middle.unit || (isRelative ? "" : width.unit);
  if (width.unit && !isRelative && width.unit !== unit) return undefined;
  const tolerance = isRelative ? (middle.value * width.value) / 100 : width.value;
  const key = middle.written + formatTolerance(tolerance);
  return { key, unit, doubtful: middle.doubtful || width.doubtful };
}

export function parseNumberAnswer(given: string): NumberAnswer | undefined {
  if (given.length > LIMITS.acceptedChars || !/\p{N}/u.test(given)) return undefined;
  // The base of "101₂" is no further digit, and the exponent of "2ⁿ" is no unit.
  if (/\p{Nd}[₀-₉ⁿⁱ]/u.test(given)) return undefined;
  const text = given
    .trim()
    .replace(/\s+/g, " ")
    .replace(/\+\/?-/, "±");
  const answer = readRange(text) ?? readWithTolerance(text);
  return answer && isNumberKey(answer.key) && answer.unit.length <= LIMITS.unitChars
    ? answer
    : undefined;
}

/** Reads an accepted answer, or a refused one as an export has it. */
function parseEntry(entry: string): NumberAnswer | undefined {
  const text = readEntry(entry);
  const isRefused = text !== entry && text.startsWith("✗ ") && isNumberKey(text);
  return isRefused ? { key: text, unit: "", doubtful: false } : parseNumberAnswer(text);
}

/**
 * Makes a question a number question if all texts are numbers with the same unit. Returns whether
 * it did.
 */
export function trySetNumbers(
  question: FoundQuestion,
  texts: string[],
  line = question.line,
): boolean {
  const numbers = texts.flatMap((text) => parseEntry(text) ?? []);
  const [unit, other] = new Set(numbers.map((one) => one.unit).filter(Boolean));
  if (numbers.length === 0 || numbers.length < texts.length || other) return false;
  question.kind = "number";
  question.accepted = numbers.map(({ key }, at) =>
    texts[at]?.startsWith(TOLERATED) ? TOLERATED + key : key,
  );
  if (unit) question.unit = unit;
  const doubtful = texts.find((_, at) => numbers[at]?.doubtful);
  if (doubtful) question.notes.push(createNote("twoReadings", line, doubtful));
  return true;
}
