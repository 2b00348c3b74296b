// A search field for long lists.

import type { VNode } from "preact";
import { useState } from "preact/hooks";

/** A list of at most this length needs no search. */
export const SHORT_LIST = 8;

/** Returns a text without case and accents. */
const normalizeForSearch = (text: string): string =>
  text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();

/** Returns a search field, which only a long list shows, and the items that it finds. */
export function useSearch<Item>(
  label: string,
  items: Item[],
  textOf: (item: Item) => string,
): [VNode, Item[]] {
  const [typed, setTyped] = useState("");
  if (typed && items.length === 0) setTyped(""); // or it would hide what comes next
  const wanted = normalizeForSearch(typed).split(/\s+/).filter(Boolean);
  const field = (
    <input
      class="field"
      type="search"
      placeholder={label}
      aria-label={label}
      hidden={items.length <= SHORT_LIST && !typed}
      value={typed}
      onInput={(event) => setTyped(event.currentTarget.value)}
    />
  );
  return [
    field,
    items.filter((item) => wanted.every((word) => normalizeForSearch(textOf(item)).includes(word))),
  ];
}
