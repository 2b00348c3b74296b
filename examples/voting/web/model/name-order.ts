// The teacher's choice to sort students by last name, which this browser remembers.

import { signal } from "@preact/signals";
import { followNameOrder } from "./compare-names";

const KEY = "voting.byLastName";

export const sortsByLastName = signal(false);
try {
  sortsByLastName.value = !!localStorage.getItem(KEY);
} catch {
  // Storage is blocked, so nothing was chosen.
}

// Whatever sorts names then reads the signal, and is drawn again when it changes.
followNameOrder(() => sortsByLastName.value);

export function chooseNameOrder(isByLastName: boolean): void {
  sortsByLastName.value = isByLastName;
  try {
    localStorage.setItem(KEY, isByLastName ? "yes" : "");
  } catch {
    // Storage is blocked, so a reload forgets.
  }
}
