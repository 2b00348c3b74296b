// Shows the class only the stage. The style sheets bring the controls back while the body has
// data-awake: for a while after a move or a key.

import { effect } from "@preact/signals";
import { goTo, stageOnly } from "../model/place";
import { stepOf } from "./clicker";

const IDLE_MS = 3000;
/** Remembered for this tab, so that a reload does not put the right answers on the projector. */
const STORED = "voting-presenting";

let resting = 0;

function wake(): void {
  document.body.toggleAttribute("data-awake", true);
  clearTimeout(resting);
  resting = setTimeout(() => document.body.removeAttribute("data-awake"), IDLE_MS);
}

export const focusStage = (): void =>
  document.getElementById("stage")?.focus({ preventScroll: true });

function show(on: boolean): void {
  if (on === stageOnly.value) return;
  stageOnly.value = on;
  goTo("present");
  document.getElementById(on ? "stage" : "full-screen")?.focus({ preventScroll: true });
}

export function setPresenting(on: boolean): void {
  show(on);
  // Without full screen, as on an iPhone, the stage fills the window.
  (on ? document.documentElement.requestFullscreen?.() : document.exitFullscreen?.())?.catch(
    () => undefined,
  );
}

function press({ key, target }: KeyboardEvent): void {
  if (key === "Escape" && !document.fullscreenElement && !document.querySelector("dialog[open]"))
    show(false);
  else if (!stepOf(key)) wake();
  // A clicker needs no buttons, and whatever has the focus would be marked on the projector.
  else if (stageOnly.value && target instanceof HTMLElement && target.closest("#present"))
    target.blur();
}

/** It lasts as long as the page. */
export function watchPresenting(): void {
  document.addEventListener("fullscreenchange", () => show(document.fullscreenElement !== null));
  // Browsers also report a move when the page changes under a resting pointer.
  document.addEventListener(
    "pointermove",
    (event) => (event.movementX || event.movementY) && wake(),
  );
  document.addEventListener("pointerdown", wake);
  document.addEventListener("keydown", press);
  effect(() => void document.body.toggleAttribute("data-stage-only", stageOnly.value));
  try {
    show(!!sessionStorage.getItem(STORED));
    effect(() => sessionStorage.setItem(STORED, stageOnly.value ? "yes" : ""));
  } catch {
    // Storage is blocked, so a reload forgets the view.
  }
}
