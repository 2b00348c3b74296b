// Keeps the strip of places and the address in step, with one whole place in view.

import { goTo, place, PLACES, stageOnly } from "./model/place";

const listSections = (strip: HTMLElement): HTMLElement[] => [
  ...strip.querySelectorAll<HTMLElement>(":scope > :not([hidden])"),
];

/**
 * Returns how far a place is from being in view. Unlike `scrollLeft`, it means the same right to
 * left.
 */
const measureOffset = (strip: HTMLElement, section: HTMLElement): number =>
  section.getBoundingClientRect().left - strip.getBoundingClientRect().left;

/**
 * Brings the current place into view. The focus must not stay behind, where keys would act unseen.
 */
export function scrollToCurrentPlace(strip: HTMLElement): void {
  const section = listSections(strip).find(({ id }) => id === place.peek());
  if (!section) return;
  const distance = measureOffset(strip, section);
  if (Math.abs(distance) >= 1) strip.scrollLeft += distance;
  const focused = document.activeElement;
  if (strip.contains(focused) && !section.contains(focused)) section.focus({ preventScroll: true });
}

function enterSection(section: HTMLElement | undefined): void {
  const wanted = PLACES.find((one) => one === section?.id);
  if (wanted && !stageOnly.peek()) goTo(wanted);
}

/** Goes wherever a script, a screen reader or the browser's search takes the strip. */
export function watchStrip(strip: HTMLElement): void {
  let [width, dragging] = [strip.clientWidth, false];
  for (const type of ["pointermove", "pointerup", "pointercancel"] as const) {
    addEventListener(type, ({ buttons }) => (dragging = buttons > 0), true);
  }
  strip.addEventListener("scroll", () => {
    // Selecting text up to the edge scrolls too, and so does a new width.
    if (!dragging && width === strip.clientWidth) {
      enterSection(
        listSections(strip).find((one) => Math.abs(measureOffset(strip, one)) < width / 2),
      );
    }
    scrollToCurrentPlace(strip);
  });
  strip.addEventListener("focusin", ({ target }) => {
    enterSection(listSections(strip).find((one) => one.contains(target as Node)));
  });
  new ResizeObserver(() => {
    if (width === strip.clientWidth) return;
    width = strip.clientWidth;
    scrollToCurrentPlace(strip);
  }).observe(strip);
  addEventListener("keydown", ({ key }) => key === "Tab" && disableOtherPlaces(strip), true);
}

/** Keeps Tab from leading into the next place, which may put right answers on the projector. */
function disableOtherPlaces(strip: HTMLElement): void {
  const others = listSections(strip).filter(({ id }) => id !== place.peek());
  const release = (): void => others.forEach((one) => (one.inert = false));
  for (const one of others) one.inert = true;
  // The key is released elsewhere if the focus leaves the page.
  addEventListener("keyup", release, { once: true });
  setTimeout(release);
}
