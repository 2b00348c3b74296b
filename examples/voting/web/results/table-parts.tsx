// Small parts of the tables.

import type { ComponentChild, VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";

/** Drawing all rows of a lecture's term at once would stall the page. */
const ROWS = 50;

const format = new Intl.NumberFormat(document.documentElement.lang, { maximumFractionDigits: 2 });

export const figure = (value: number): string => format.format(value);

export const outOf = (part: number, whole: number): string => `${figure(part)}/${figure(whole)}`;

export const Head = ({ cells }: { cells: ComponentChild[] }): VNode => (
  <thead>
    <tr>
      {cells.map((cell) => (
        <th scope="col">{cell}</th>
      ))}
    </tr>
  </thead>
);

/** Returns the first rows, and a button for more. */
export function useFirst<Item>(items: Item[]): [Item[], ComponentChild] {
  const [count, setCount] = useState(ROWS);
  const more = items.length > count && (
    <button type="button" class="quiet" data-repeat onClick={() => setCount(count + ROWS)}>
      {t("showMore", count, items.length)}
    </button>
  );
  return [items.slice(0, count), more];
}
