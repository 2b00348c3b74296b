// Handles what does not fit on a phone: answers below the screen's edge, and formulas too wide for it.

import { byId, h, setAttribute } from "/ftweb/kit.js";

/** So little of an answer out of sight is its border. */
const SLACK_PX = 16;

/** Returns where the room for a ballot's answers ends: at its receipt, or the screen's edge. @param {Element} ballot */
export const findFoot = (ballot) =>
  Math.min(innerHeight, ballot.querySelector(".receipt")?.getBoundingClientRect().top ?? Infinity);

/** Fits formulas in. One has no line breaks, and its end may be all that tells two options apart. */
function shrinkFormulas() {
  for (const formula of document.querySelectorAll(".formula:not(.receipt *)")) {
    const { style } = /** @type {HTMLElement} */ (formula);
    style.fontSize = "";
    const share = formula.clientWidth / formula.scrollWidth;
    if (share < 0.99) style.fontSize = `${Math.floor(97 * share)}%`;
  }
}

/** Offers a button while answers are out of sight, and keeps the body's `data-overflows` true. */
export function watchOverflow() {
  const place = byId("place");
  // Keys and screen readers scroll by themselves.
  const attributes = { class: "more-below", tabindex: -1, "aria-hidden": "true", hidden: true };
  const button = h("button", attributes, "↓");
  button.addEventListener("click", () => scrollBy(0, findFoot(place) / 2));
  document.body.append(button);

  function measure() {
    const [end, foot] = [place.querySelector(".fields")?.getBoundingClientRect(), findFoot(place)];
    button.hidden = !end || end.bottom - foot <= SLACK_PX;
    button.style.top = `${foot}px`;
    setAttribute(document.body, "data-overflows", document.body.offsetHeight > innerHeight + 1);
  }
  function fit() {
    shrinkFormulas();
    measure();
    // A formula's font loads once it is laid out. iOS fires no `loadingdone`.
    if (document.fonts.status === "loading") void document.fonts.ready.then(fitLater);
  }
  // In the next frame, since fitting may change the size again.
  const fitLater = () => requestAnimationFrame(fit);
  new ResizeObserver(fitLater).observe(place);
  for (const part of [place, byId("quiz")])
    new MutationObserver(fit).observe(part, { childList: true, subtree: true });
  addEventListener("resize", fit);
  addEventListener("scroll", measure);
  fit();
}
