// Tracks which of the page's four places (Start, Edit, Present, Results) and which lesson the
// teacher looks at.

import { computed, signal } from "@preact/signals";
import { state } from "./server";

export const PLACES = ["start", "edit", "present", "results"] as const;
export type Place = (typeof PLACES)[number];

function readPlaceFromUrl(): Place {
  const named = new URLSearchParams(location.search).get("place");
  return PLACES.find((one) => one === named) ?? "start";
}

export const place = signal(readPlaceFromUrl());
history.scrollRestoration = "manual"; // the address alone says which place is in view
addEventListener("popstate", () => (place.value = readPlaceFromUrl()));

/** Returns the address of a place. The fragment has the tokens, so the place is in the query. */
export function buildPlaceUrl(wanted: Place, page = location.href): string {
  const url = new URL(page);
  url.searchParams.set("place", wanted);
  return url.href;
}

export function goTo(wanted: Place): void {
  if (place.peek() === wanted) return;
  history.pushState(null, "", buildPlaceUrl(wanted));
  place.value = wanted;
}

/** Opens the page in a place, unless its address names one. */
export function setFirstPlace(wanted: Place): void {
  if (new URLSearchParams(location.search).has("place")) return;
  history.replaceState(null, "", buildPlaceUrl(wanted));
  place.value = wanted;
}

/** Whether the stage fills the window. The other places are then hidden. */
export const stageOnly = signal(false);

/** The lesson that the teacher looks at, if not the one in progress. */
export const chosenLesson = signal<string | undefined>(undefined);

export const viewedLessonId = computed(() => {
  const chosen = chosenLesson.value;
  return chosen !== undefined && chosen in state.value.lessons ? chosen : state.value.lesson;
});
