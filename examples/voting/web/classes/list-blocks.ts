// Finds a class list that goes on in further blocks of columns, side by side as on a printed page.

import {
  cleanCell,
  countFilledCells,
  hasDigit,
  holdsForMost,
  isLoginColumn,
  isPlainName,
  sampleColumn,
} from "./list-cells";
import type { Rows } from "./list-cells";
import { guessColumnRole, isOfParents, normalizeHeading } from "./name-headings";

export interface Blocks {
  /** The first column of each block. Those before the first belong to all. */
  starts: number[];
  /** Whether the further blocks are listed. They may hold other people, such as parents. */
  wanted: boolean;
}

/** Far more than fit on a page. */
const MOST_COLUMNS = 100;

type Content = "empty" | "number" | "address" | "name" | "other";

function judgeContent(rows: Rows, column: number): Content {
  const texts = sampleColumn(rows, column);
  if (texts.length === 0) return "empty";
  if (holdsForMost(texts, (text) => text.includes("@"))) return "address";
  if (holdsForMost(texts, hasDigit)) return "number";
  const isVaried = new Set(texts).size > texts.length / 2;
  return isVaried && holdsForMost(texts, isPlainName) && !isLoginColumn(rows, column)
    ? "name"
    : "other";
}

/** Whether a column counts its rows, from any number on. */
function isCounting(rows: Rows, column: number): boolean {
  const numbers = sampleColumn(rows, column).map((text) => Number.parseInt(text, 10));
  return (
    numbers.length > 1 &&
    holdsForMost([...numbers.entries()], ([at, number]) => number - at === numbers[0])
  );
}

/** Whether the names in two columns mostly share a word in their row, as those of a family do. */
function areRelated(rows: Rows, columns: number[], shift: number): boolean {
  const listWords = (cells: string[], by: number) =>
    columns.flatMap(
      (at) =>
        cleanCell(cells[at + by])
          .toLowerCase()
          .match(/\p{L}{2,}/gu) ?? [],
    );
  return holdsForMost(
    rows.filter(({ cells }) => listWords(cells, shift).length > 0),
    ({ cells }) => listWords(cells, shift).some((word) => listWords(cells, 0).includes(word)),
  );
}

/** Whether each further block has the first one's headings, and no other title in the rows `above`. */
function haveSameHeadings(starts: number[], headings: string[], above: Rows): boolean {
  const joinByBlock = (cells: string[]) =>
    starts.map((start, block) =>
      cells
        .slice(start, starts[block + 1])
        .map(normalizeHeading)
        .filter(Boolean)
        .join(),
    );
  const [own, ...others] = joinByBlock(headings);
  const titles = above.map(({ cells }) => joinByBlock(cells));
  return (
    !!own &&
    others.every((one) => one === own) &&
    titles.every(([first, ...further]) => further.every((one) => !one || one === first))
  );
}

/**
 * Finds the blocks of a list whose first block has its names in `columns`. A further block has names
 * in the same places. It is wanted only if it repeats all headings of the first, and else offered.
 */
export function findBlocks(
  { headings, columns }: { headings: string[]; columns: number[] },
  rows: Rows,
  above: Rows,
): Blocks | undefined {
  const [low, high] = [Math.min(...columns), Math.max(...columns)];
  const width = Math.min(MOST_COLUMNS, Math.max(0, ...rows.map(({ cells }) => cells.length)));
  const contents = Array.from({ length: width }, (_, at) => judgeContent(rows, at));
  const getHeading = (at: number) => normalizeHeading(headings[at] ?? "");
  const isRepeated = (at: number, shift: number) =>
    getHeading(at + shift)
      ? getHeading(at + shift) === getHeading(at)
      : contents[at + shift] === contents[at];
  const hasWholeNames = (at: number) =>
    holdsForMost(sampleColumn(rows, at), (text) => /\s|^\p{Lo}{2,4}$/u.test(text));

  const repeatsHeadings = (shift: number) =>
    columns.every((at) => getHeading(at + shift) && isRepeated(at, shift));

  function mayBeBlock(shift: number): boolean {
    const isHeaded = repeatsHeadings(shift);
    const fits = (at: number) =>
      contents[at + shift] === "name" || (isHeaded && contents[at + shift] === "other");
    if (!columns.every(fits)) return false;
    if (isHeaded) return true;
    // One word beside a name is more likely a town or a last name, unless a gap or a number parts them.
    const edge = contents[low + shift - 1];
    const isParted =
      (edge === "empty" && !getHeading(low + shift - 1)) ||
      (edge === "number" && contents[low - 1] === "number");
    if (!isParted && columns.length === 1 && ![low, low + shift].every(hasWholeNames)) return false;
    const own = headings[low + shift] ?? "";
    if (!own) return true;
    // A heading that is known to mean something else, or stands beside known ones, is no group's name.
    const isName = guessColumnRole(own) !== undefined;
    const mayBeGroup = isParted || isName || !guessColumnRole(headings[low] ?? "");
    return mayBeGroup && !isOfParents(own);
  }

  const found: number[] = [];
  for (let shift = high - low + 1; high + shift < width; shift++) {
    if (!mayBeBlock(shift)) continue;
    found.push(shift);
    shift += high - low;
  }
  const shifts = found.some(repeatsHeadings) ? found.filter(repeatsHeadings) : found;
  const [first] = shifts;
  if (first === undefined) return undefined;
  // A block begins with the columns that stand before each block's names, such as their numbers.
  let start = low;
  while (start > Math.max(0, high - first + 1) && isRepeated(start - 1, first)) start--;
  const starts = [start, ...shifts.map((shift) => start + shift)];
  // One number for a whole row says that the row is about one student.
  const isRowNumbered = contents.slice(0, start).some((_, at) => isCounting(rows, at));
  const areFamilies = shifts.some((shift) => areRelated(rows, columns, shift));
  const wanted = haveSameHeadings(starts, headings, above) && !isRowNumbered && !areFamilies;
  return { starts, wanted };
}

const isEmpty = (cells: string[]) => countFilledCells({ line: 0, cells }) === 0;

/** Returns the rows of each block, with its cells in the places that they have in the first. */
export function splitBlocks(rows: Rows, starts: number[]): Rows[] {
  const [shared = 0] = starts;
  return starts.map((start, block) =>
    rows.flatMap((row) => {
      const end = starts[block + 1] ?? Infinity;
      const own = row.cells.slice(start, end);
      // A note in a shared column is listed once.
      if (isEmpty(own) && (block > 0 || !isEmpty(row.cells.slice(end)))) return [];
      const struck = (row.struck ?? []).flatMap((at) =>
        at >= start && at < end ? at - start + shared : [],
      );
      return { ...row, cells: [...row.cells.slice(0, shared), ...own], struck };
    }),
  );
}
