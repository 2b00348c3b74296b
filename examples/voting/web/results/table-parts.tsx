// What the tables of results share: formatted numbers, the head row, and "show more".

import type { ComponentChild, VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";

/**
 * How many rows are added at a time. Drawing all rows of a lecture's term at once would stall the
 * page.
 */
const ROWS_AT_ONCE = 50;

const numberFormat = new Intl.NumberFormat(document.documentElement.lang, {
  maximumFractionDigits: 2,
});

export const formatNumber = (value: number): string => numberFormat.format(value);

export const formatFraction = (part: number, whole: number): string =>
  `${formatNumber(part)}/${formatNumber(whole)}`;

export const TableHead = ({ cells }: { cells: ComponentChild[] }): VNode => (
  <thead>
    <tr>
      {cells.map((cell) => (
        <th scope="col">{cell}</th>
      ))}
    </tr>
  </thead>
);

/** Returns the first rows, and a button for more. */
export function useShowMore<Item>(items: Item[]): [Item[], ComponentChild] {
  const [count, setCount] = useState(ROWS_AT_ONCE);
  const more = items.length > count && (
    <button type="button" class="quiet" data-repeat onClick={() => setCount(count + ROWS_AT_ONCE)}>
      {t("showMore", count, items.length)}
    </button>
  );
  return [items.slice(0, count), more];
}
