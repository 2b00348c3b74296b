// Signals that are saved for as long as the tab is open.

import { signal } from "@preact/signals";
import type { Signal } from "@preact/signals";

/** Returns a signal that outlasts a reload. */
export function createSessionSignal<Value>(key: string): Signal<Value | null> {
  const kept = signal<Value | null>(null);
  try {
    kept.value = JSON.parse(sessionStorage.getItem(key) ?? "null") as Value | null;
    kept.subscribe((value) => sessionStorage.setItem(key, JSON.stringify(value)));
  } catch {
    // Storage is blocked, so a reload forgets.
  }
  return kept;
}
