// Shows a long list one page at a time, and says how much of it that is.

import { h, setAttribute, setText } from "/ftweb/kit.js";
import { t } from "../lib/words.js";
import { paginate } from "./layout.js";

/**
 * @template {{label: string}} Item
 * @param {(items: Item[]) => void} fill Draws a page.
 * @param {{most: number, chars?: number, handles: boolean}} options
 */
export function createPager(fill, { most, chars = Infinity, handles }) {
  /** @type {Item[][]} */
  let pages = [];
  let at = 0;
  const range = h("span", { "data-testid": handles && "page-range" });
  const back = h("button", { class: "plain", "aria-label": t("pageBack"), "data-testid": handles && "previous-page", onclick: () => turn(at - 1) }, "‹");
  const on = h("button", { class: "plain", "aria-label": t("pageOn"), "data-testid": handles && "next-page", onclick: () => turn(at + 1) }, "›");
  const element = h("p", { class: "pager" }, back, range, on);

  /** After the last page comes the first. @param {number} to */
  function turn(to) {
    at = (to + pages.length) % pages.length || 0;
    const [before, page] = [pages.slice(0, at).flat().length, pages[at] ?? []];
    setAttribute(element, "hidden", pages.length < 2);
    setText(range, t("pageRange", before + 1, before + page.length, pages.flat().length));
    fill(page);
  }

  return {
    element,
    /** @param {Item[]} items */
    update(items) {
      pages = paginate(items, most, chars);
      turn(Math.min(at, pages.length - 1));
    },
  };
}
