// Has written answers in a quiz named, so that they can be marked. Without a teacher's page they
// stay anonymous, as released scripts expect (lessons.py).

import { computed } from "@preact/signals";
import { send, state } from "./server";

const isUndecided = computed(() => !("mark_written" in state.value.settings));

export function watchWrittenDefault(): void {
  isUndecided.subscribe((isDue) => {
    // If it fails, the next page to open tries again, and phones tell the truth meanwhile.
    if (isDue) send("automatic:settings", { mark_written: true }).catch(() => undefined);
  });
}
