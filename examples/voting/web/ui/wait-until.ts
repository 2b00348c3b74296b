// Waits for signals to reach a state.

import { computed } from "@preact/signals";

/** Resolves once a condition on signals holds. The state may lag behind a reply. */
export async function waitUntil(holds: () => boolean): Promise<void> {
  let stop: (() => void) | undefined;
  await new Promise<void>((resolve) => (stop = computed(holds).subscribe((is) => is && resolve())));
  stop?.();
}
