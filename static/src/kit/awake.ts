/** A checkbox that keeps a volunteer's screen on: a locked phone cannot take over. */

import { h, setAttribute, setText } from "./dom";
import { isHandheld } from "./presenter-screen";
import { createScreenHolder } from "./screen-holder";
import type { OwnWords } from "./words";

export interface StayAwake {
  readonly element: HTMLElement;
  /** Call after each status change, with whether this page stands by, and is a presenter's. */
  update(ready: boolean, presenter?: boolean): void;
}

export function createStayAwake(own: OwnWords = {}): StayAwake {
  const why = own.awakeWhy ?? "Helps if the laptop fails. May stop your music.";
  const box = h("input", { type: "checkbox", "data-testid": "stay-awake" });
  const note = h("small", { class: "soft", "aria-live": "polite" }, why);
  const words = h("span", {}, own.awake ?? "Keep my screen on", " ", note);
  const element = h("label", {}, box, words);

  // The tick must not promise what the phone has refused, to save its battery or to play music.
  const hold = createScreenHolder(() => {
    box.checked = false;
    setText(note, own.awakeRefused ?? "Your phone did not allow it. Tap to try again.");
  });

  function follow(): void {
    if (box.checked) setText(note, why);
    void hold(box.checked);
  }

  box.addEventListener("change", follow);
  document.addEventListener("visibilitychange", follow);
  return {
    element,
    update(ready, presenter = false) {
      // A presenter's phone has a video already, and on an iPhone one video stops the other.
      const isOffered = ready && !(presenter && isHandheld());
      // While it is on, there must be a way to turn it off.
      setAttribute(element, "hidden", !isOffered && !box.checked);
    },
  };
}
