// Runs the lesson by arrow keys, or by a clicker, which sends Page Up and Page Down.

import { actions } from "../model/actions";
import { goTo, place } from "../model/place";
import type { Step } from "../model/steps";
import { pressStep } from "./stepping";

export function keyToStep(key: string): Step | undefined {
  const [back, on] =
    document.dir === "rtl" ? ["ArrowRight", "ArrowLeft"] : ["ArrowLeft", "ArrowRight"];
  if (key === "PageUp" || key === back) return "previous";
  return key === "PageDown" || key === on ? "next" : undefined;
}

const isFocusWithin = (selector: string): boolean => !!document.activeElement?.closest(selector);

/**
 * Whether a key is needed for something else. A clicker works with the cursor in an empty editor,
 * but in a draft the keys are for writing.
 */
function hasOtherUse(key: string): boolean {
  if (place.value === "results" || isFocusWithin("dialog, #notice-text, [data-testid=import-text]"))
    return true;
  if (place.value === "edit" && document.querySelector("[data-testid=discard-draft]")) return true;
  return key.startsWith("Arrow") && isFocusWithin(".field, [type=radio]");
}

/** Listens in this page or in the small window. Returns a function that stops that. */
export function watchClicker(page: Document): () => void {
  function press(event: KeyboardEvent): void {
    const step = keyToStep(event.key);
    if (!step || event.repeat || event.altKey || event.ctrlKey || event.metaKey) return;
    if (page === document && hasOtherUse(event.key)) return;
    event.preventDefault();
    if (page === document && actions.value[step]) goTo("present");
    void pressStep(step, true);
  }
  page.addEventListener("keydown", press);
  return () => page.removeEventListener("keydown", press);
}
