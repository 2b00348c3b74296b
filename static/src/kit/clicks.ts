/**
 * Makes a double click, or a double tap, act once.
 *
 * By the second click the button may mean something else, or another may have taken its place. So
 * the spot is guarded, not the button: an invisible cover lies on it for a moment. Browser drivers
 * wait until a control is uncovered, so their clicks are never lost. Keys are not affected.
 */

import { h } from "./dom";

/** Longer than a slow double click, shorter than reading what the first click did. */
const COVER_MS = 450;

/** Guard the controls inside `root`, except those inside an element with `data-repeat`. */
export function guardClicks(root: EventTarget = document): void {
  root.addEventListener("click", guardClick as EventListener, true);
}

function guardClick(event: MouseEvent): void {
  const control = (event.target as Element).closest(
    "a,button,summary,[type=submit],[type=checkbox]",
  );
  if (!event.detail || !control || control.closest("[data-repeat]")) return;
  if (event.detail === 2) {
    event.preventDefault();
    event.stopImmediatePropagation();
    return;
  }
  const cover = h("div", { onmousedown: (down) => down.preventDefault() }); // the focus stays
  cover.style.cssText = `position:fixed;z-index:9999;left:${event.x - 24}px;top:${event.y - 24}px;padding:24px;touch-action:none`;
  const page = control.ownerDocument;
  // A modal dialog lies above all else, and this click may open or close one.
  const lay = (): void => (page.querySelector("dialog[open]") ?? page.body).append(cover);
  lay();
  setTimeout(lay);
  setTimeout(() => cover.remove(), COVER_MS);
}
