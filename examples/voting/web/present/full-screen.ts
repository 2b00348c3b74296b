// Shows the class only the stage. The style sheets bring the controls back while the body has
// data-awake: for a while after a move or a key.

import { effect } from "@preact/signals";
import { goTo, stageOnly } from "../model/place";
import { keyToStep } from "./clicker";

const IDLE_MS = 3000;
/**
 * The view is remembered for this tab, so that a reload does not put the right answers on the
 * projector.
 */
const STORAGE_KEY = "voting-presenting";

let idleTimer = 0;

function showControls(): void {
  document.body.toggleAttribute("data-awake", true);
  clearTimeout(idleTimer);
  idleTimer = setTimeout(() => document.body.removeAttribute("data-awake"), IDLE_MS);
}

export const focusStage = (): void =>
  document.getElementById("stage")?.focus({ preventScroll: true });

function setStageOnly(on: boolean): void {
  if (on === stageOnly.value) return;
  stageOnly.value = on;
  goTo("present");
  document.getElementById(on ? "stage" : "full-screen")?.focus({ preventScroll: true });
}

export function setPresenting(on: boolean): void {
  setStageOnly(on);
  // Without full screen, as on an iPhone, the stage fills the window.
  (on ? document.documentElement.requestFullscreen?.() : document.exitFullscreen?.())?.catch(
    () => undefined,
  );
}

function handleKey({ key, target }: KeyboardEvent): void {
  if (key === "Escape" && !document.fullscreenElement && !document.querySelector("dialog[open]"))
    setStageOnly(false);
  else if (!keyToStep(key)) showControls();
  // A clicker needs no buttons, and whatever has the focus would be marked on the projector.
  else if (stageOnly.value && target instanceof HTMLElement && target.closest("#present"))
    target.blur();
}

/** Follows full screen, the pointer and the keys for as long as the page lasts. */
export function watchPresenting(): void {
  document.addEventListener("fullscreenchange", () =>
    setStageOnly(document.fullscreenElement !== null),
  );
  // Browsers also report a move when the page changes under a resting pointer.
  document.addEventListener(
    "pointermove",
    (event) => (event.movementX || event.movementY) && showControls(),
  );
  document.addEventListener("pointerdown", showControls);
  document.addEventListener("keydown", handleKey);
  effect(() => void document.body.toggleAttribute("data-stage-only", stageOnly.value));
  try {
    setStageOnly(!!sessionStorage.getItem(STORAGE_KEY));
    effect(() => sessionStorage.setItem(STORAGE_KEY, stageOnly.value ? "yes" : ""));
  } catch {
    // Storage is blocked, so a reload forgets the view.
  }
}
