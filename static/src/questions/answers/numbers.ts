/**
 * Reads the right answer to a number question, as files write it: "9,81 ± 0,05 m/s²", "5 +- 10%",
 * "[1, 2]" or "1..2".
 */

import { createNote, type FoundQuestion, LIMITS } from "../model";

const DIGITS = String.raw`(?:\d+(?:[ '’_]\d{3}(?!\d)|[.,]\d+)*|\.\d+)(?:[eE][-+]?\d+)?`;
const UNIT = String.raw`((?:[\p{L}\p{Sc}%‰°]|1/\p{L})[^±]*?)?`;
const AROUND = new RegExp(`^([-+]?${DIGITS}) ?${UNIT}(?: ?\\(?± ?(${DIGITS})\\)? ?${UNIT})?$`, "u");
const BETWEEN = new RegExp(
  `^(?:\\[ ?(-?${DIGITS})(?:, |; ?)(-?${DIGITS}) ?\\]|(-?${DIGITS}) ?\\.\\. ?(-?${DIGITS})) ?${UNIT}$`,
  "u",
);
/** A number such as "1,500", which is over a thousand in one country and under two in the next. */
const AMBIGUOUS_NUMBER = /^[-+]?[1-9]\d{0,2}[.,]\d{3}$/;

function parseDigits(typed: string): number {
  const text = typed.replace(/[ '’_]/g, "");
  const grouping = /^[-+]?[1-9]\d{0,2}([.,])\d{3}(?:\1\d{3})*(?:(?!\1)[.,]\d+)?$/.exec(text)?.[1];
  const decimal = AMBIGUOUS_NUMBER.test(text) && grouping === "." && !text.endsWith("000");
  return Number((grouping && !decimal ? text.replaceAll(grouping, "") : text).replace(",", "."));
}

const formatNumber = (value: number, digits: number): string =>
  String(Number.isInteger(value) ? value : Number(value.toPrecision(digits))).replace("+", "");

/**
 * Formats an entry of `accepted`, such as "9.81±0.05". Rounding hides the errors of computing a
 * range's middle and width.
 */
export function formatNumberKey(value: number, tolerance = 0): string {
  return (
    formatNumber(value, 15) + (tolerance === 0 ? "" : `±${formatNumber(Math.abs(tolerance), 10)}`)
  );
}

export const isNumberKey = (text: string): boolean =>
  /^-?[\d.]+(e[-+]?\d+)?(±[\d.]+(e[-+]?\d+)?)?$/i.test(text) &&
  text.split("±").every((part) => Number.isFinite(Number(part)));

export function parseNumberAnswer(
  given: string,
): { key: string; unit: string; doubtful: boolean } | undefined {
  if (given.length > LIMITS.acceptedChars) return undefined;
  const text = given
    .trim()
    .replace(/\s+/g, " ")
    .replace(/[٠-٩۰-۹]/g, (digit) => String(digit.charCodeAt(0) % 16))
    .replaceAll("٫", ".")
    .replace(/−|^–/g, "-")
    .replace(/\+\/?-/, "±")
    .replace(/ ?[×x·*] ?10\^(?=-?\d)/, "e");
  const [range, around] = [BETWEEN.exec(text), AROUND.exec(text)];
  const typed = range ? [range[1] ?? range[3], range[2] ?? range[4]] : [around?.[1], around?.[3]];
  const [first = NaN, second = 0] = typed.map((one) => (one ? parseDigits(one) : undefined));
  const relative = around?.[4] === "%" && around[2] !== "%";
  if (around?.[2] && around[4] && !relative && around[2] !== around[4]) return undefined;
  const unit = range?.[5] ?? around?.[2] ?? (relative ? "" : around?.[4]) ?? "";
  const key = range
    ? formatNumberKey((first + second) / 2, (second - first) / 2)
    : formatNumberKey(first, relative ? (first * second) / 100 : second);
  if (!isNumberKey(key) || unit.length > LIMITS.unitChars) return undefined;
  return { key, unit, doubtful: typed.some((one) => AMBIGUOUS_NUMBER.test(one ?? "")) };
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
  const numbers = texts.flatMap((text) => parseNumberAnswer(text) ?? []);
  const [unit, other] = new Set(numbers.map((one) => one.unit).filter(Boolean));
  if (numbers.length === 0 || numbers.length < texts.length || other) return false;
  question.kind = "number";
  question.accepted = numbers.map(({ key }) => key);
  if (unit) question.unit = unit;
  const doubtful = texts.find((_, at) => numbers[at]?.doubtful);
  if (doubtful) question.notes.push(createNote("twoReadings", line, doubtful));
  return true;
}
