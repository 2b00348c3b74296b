// Groups the numbers that a class gave into the columns of a histogram.

import { credit, hasWrongForm, listAccepted } from "/lib/marks.js";
import { isNear, rangeOf, readValue } from "/lib/numbers.js";
import { rows } from "/lib/polls.js";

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
    const sides = listAccepted(key).map((range) => compareToRange(value, range));
    const id = [findStep(value), ...sides].join();
    bins.set(id, { least: bins.get(id)?.least ?? value, most: value });
  }
  return [...bins.values()];
}

export interface Column {
  /** The numeral that names it, and its last one if it holds several. */
  from: string;
  to: string | undefined;
  isRight: boolean;
  votes: number;
}

/** Names a column by its values, but as typed if it has one right answer or is wrong by its form. */
function nameColumn(poll: Poll, numerals: string[]): Pick<Column, "from" | "to"> {
  const [first = ""] = numerals;
  const isAsTyped = credit(poll, first) ? numerals.length === 1 : hasWrongForm(poll, first);
  const names = numerals.map((one) => (isAsTyped ? one : String(readValue(one))));
  const [from = "", to] = [names[0], names.at(-1)];
  return { from, to: to === from ? undefined : to };
}

/**
 * Returns the columns of one of several `rounds`, which all have the same. A right value in a form
 * that earns nothing has a column of its own.
 */
export function listColumns(poll: Poll, rounds: Poll[]): Column[] {
  const [own, all] = [rows(poll), rounds.flatMap((one) => rows(one))];
  const values = all.flatMap(({ id, votes }) => Array<number>(votes).fill(readValue(id)));
  const numerals = [...new Set(all.map(({ id }) => id))];
  numerals.sort((one, other) => readValue(one) - readValue(other));
  return groupNumbers(values, poll.right ?? []).flatMap(({ least, most }) => {
    const inside = numerals.filter((one) => readValue(one) >= least && readValue(one) <= most);
    return [true, false].flatMap((isRight) => {
      const held = inside.filter((one) => credit(poll, one) > 0 === isRight);
      const votes = own.reduce((sum, row) => sum + (held.includes(row.id) ? row.votes : 0), 0);
      return held.length > 0 ? Object.assign(nameColumn(poll, held), { isRight, votes }) : [];
    });
  });
}
