// Reads a right number and its tolerance, as the teacher types them.

import { writeNumber } from "/ftweb/answers.js";
import { splitEntry } from "/lib/marks.js";
import { numberProblem, readings, showNumber } from "/lib/numbers.js";
import { t } from "/lib/words.js";

/**
 * Returns the `range` for the key, or else the `problem`. The tolerance may be in percent, unless
 * that is the unit.
 */
export function readRange(
  [entry = "", ...rest]: string[],
  unit = "",
): { range: string; problem: string } {
  const [prefix, value] = splitEntry(entry);
  const tolerance = rest.join("±").trim();
  if (!value.trim() && !tolerance) return { range: "", problem: "" };
  const relative = tolerance.endsWith("%") && unit.trim() !== "%";
  const [values, widths] = [
    readings(value, unit),
    readings(tolerance || "0", relative ? "%" : unit),
  ];
  const problem = numberProblem(values, t) || numberProblem(widths, t);
  if (problem) return { range: "", problem };
  const [[middle = 0], [width = 0]] = [values, widths];
  const absolute = Number(Math.abs(relative ? (middle * width) / 100 : width).toPrecision(15));
  return { range: prefix + writeNumber(value, middle) + (absolute ? `±${absolute}` : ""), problem };
}

/** Returns the value and the tolerance of a key's entry, as `readRange` takes them. */
export function formatRange(entry: string): string[] {
  const [prefix, range] = splitEntry(entry);
  const [value = "", ...rest] = range.split("±").map(showNumber);
  return [prefix + value, ...rest];
}
