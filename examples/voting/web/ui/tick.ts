// A clock as a signal.

import { signal } from "@preact/signals";

/** The time, renewed every five seconds: for what changes without any news from the server. */
export const tick = signal(Date.now());
setInterval(() => (tick.value = Date.now()), 5000);
