// Groups the numbers that a class gave into the columns of a histogram.

import { readEntry } from "/lib/marks.js";
import { isNear, rangeOf } from "/lib/numbers.js";

/** A column, with the least and the greatest number that it holds. */
export interface Bin {
  least: number;
  most: number;
}

/** Up to this many different numbers have a column each. */
const MOST_SINGLES = 8;
/** More are divided into about this many steps. The key and wild guesses add columns. */
const STEPS = 6;

const roundOffFloatError = (value: number): number => Number(value.toPrecision(15));

/**
 * Returns a function that numbers the round step in which a value lies. The steps cover only the
 * bulk of the values, so that one wild guess does not squeeze the class into a single column.
 */
function createStepFinder(sorted: number[]): (value: number) => number {
  const quarter = Math.floor(sorted.length / 4);
  const [low = 0, high = 0] = [sorted[quarter], sorted[sorted.length - 1 - quarter]];
  const reach = 3 * (high - low) || Math.abs(low) || STEPS;
  const near = sorted.filter((one) => one >= low - reach && one <= high + reach);
  const [least = 0, most = 0] = [near[0], near.at(-1)];
  const wanted = Math.max(most / STEPS - least / STEPS, Math.abs(most) * 1e-12, 1e-300);
  const power = 10 ** Math.floor(Math.log10(wanted));
  const width = power * ([1, 2, 5].find((step) => step * power >= wanted) ?? 10);
  return (value) => {
    if (value < least) return -Infinity;
    return value > most ? Infinity : Math.floor(roundOffFloatError(value / width));
  };
}

/** Returns whether a value is below (-1), within (0) or above (1) an accepted range. */
const compareToRange = (value: number, range: string): number =>
  isNear(value, range) ? 0 : Math.sign(value - rangeOf(range)[0]);

/**
 * Returns the columns for some values, in rising order. None reaches across an end of a range that
 * the key accepts, so each is all right or all wrong.
 */
export function groupNumbers(values: number[], key: string[]): Bin[] {
  const sorted = [...values].sort((a, b) => a - b);
  const findStep = new Set(sorted).size > MOST_SINGLES ? createStepFinder(sorted) : Number;
  const bins = new Map<string, Bin>();
  for (const value of sorted) {
    const sides = key.map((entry) => compareToRange(value, readEntry(entry)));
    const id = [findStep(value), ...sides].join();
    bins.set(id, { least: bins.get(id)?.least ?? value, most: value });
  }
  return [...bins.values()];
}
