// A search field for a list. It appears once the list is too long to take in at a glance.

import { h } from "/ftweb/kit.js";

export const GLANCE = 8;

/** Ignores case and accents. @param {string} text */
const plain = (text) => text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();

/** @param {string} label @param {() => unknown} redraw */
export function createSearch(label, redraw) {
  const element = h("input", { class: "field", type: "search", placeholder: label, "aria-label": label, hidden: true, oninput: redraw });
  return {
    element,
    /** @template Item @param {Item[]} items @param {(item: Item) => string} textOf */
    filter(items, textOf) {
      if (items.length === 0) element.value = ""; // or it would hide what comes next
      element.hidden = items.length <= GLANCE && !element.value;
      const wanted = plain(element.value).split(/\s+/).filter(Boolean);
      return wanted.length ? items.filter((item) => wanted.every((word) => plain(textOf(item)).includes(word))) : items;
    },
  };
}
