// Switches between preparing and presenting. Presenting shows the class only the stage; page.css
// brings the controls back for a while after a move or a key, and the status when there is trouble.

import { byId, setAttribute, setText } from "/ftweb/kit.js";
import { t } from "../lib/words.js";
import { STEP_KEYS } from "./controls.js";

const IDLE_MS = 3000;
/** Remembered for this tab, so that a reload does not put the right answers on the projector. */
const STORED = "voting-presenting";

export function watchPresenting() {
  const { body } = document;
  let resting = 0;

  /** @param {boolean} on */
  function show(on) {
    if (on === body.hasAttribute("data-stage-only")) return;
    setAttribute(body, "data-stage-only", on);
    setAttribute(byId("full-screen"), "aria-pressed", String(on));
    setText(byId("full-screen"), t(on ? "stopPresenting" : "presentNow"));
    // Above the stage it would cover the join code and the timer.
    (on ? byId("controls") : body).prepend(byId("bar"));
    byId(on ? "stage" : "full-screen").focus({ preventScroll: true });
    try {
      sessionStorage.setItem(STORED, on ? "yes" : "");
    } catch {
      // Storage is blocked: the view lasts as long as the page.
    }
  }

  function wake() {
    setAttribute(body, "data-awake", true);
    clearTimeout(resting);
    resting = setTimeout(() => setAttribute(body, "data-awake", false), IDLE_MS);
  }

  byId("full-screen").onclick = () => {
    const on = !body.hasAttribute("data-stage-only");
    show(on);
    (on ? document.documentElement.requestFullscreen?.() : document.exitFullscreen?.())?.catch(() => {});
  };
  document.onfullscreenchange = () => show(document.fullscreenElement !== null);
  // Browsers also report a move when the page changes under a resting pointer.
  document.addEventListener("pointermove", ({ movementX, movementY }) => (movementX || movementY) && wake());
  document.addEventListener("pointerdown", wake);
  document.addEventListener("focusin", ({ target }) => byId("controls").contains(/** @type {Node} */ (target)) && wake());
  document.addEventListener("keydown", ({ key, target }) => {
    if (key === "Escape" && !document.fullscreenElement && !document.querySelector("dialog[open]")) show(false);
    else if (!STEP_KEYS.includes(key)) wake();
    // A clicker needs no buttons, and whatever has the focus would be marked on the projector.
    else if (body.hasAttribute("data-stage-only") && target instanceof HTMLElement && target.closest("#controls, #stage")) target.blur();
  });
  try {
    show(!!sessionStorage.getItem(STORED));
  } catch {
    // As above.
  }
}
