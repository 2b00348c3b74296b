// Reads a right number and its tolerance, as the teacher types them.

import { numberProblem, readings } from "/lib/numbers.js";
import { t } from "/lib/words.js";

/**
 * Returns the `range` for the key, or else the `problem`. The tolerance may be in percent, unless
 * that is the unit.
 */
export function readRange(
  [value = "", ...rest]: string[],
  unit = "",
): { range: string; problem: string } {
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
  return { range: absolute ? `${middle}±${absolute}` : String(middle), problem };
}
