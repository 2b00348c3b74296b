// Tells the class in progress at which address phones join. people/phones.py says why it matters.

import { computed } from "@preact/signals";
import { connection, lesson, send, state, status } from "../model/server";

/** Tells a run the address that this page shows. Without a bridge, the last one holds. */
export async function sendAddress(run: string): Promise<void> {
  const address = readAddress();
  if (address && address !== lesson.peek().names._address)
    await send("automatic:set_address", { run, address });
}

const readAddress = (): string => (connection.joinUrl ? new URL(connection.joinUrl).origin : "");

/**
 * Follows the address while a run has its list. Of a laptop's several addresses, the run keeps its own
 * until the teacher shows another, so neither a reload nor a second page changes it.
 */
export function watchAddress(): void {
  const shown = computed(() =>
    status.value && lesson.value.names._listed ? `${state.value.run.id} ${readAddress()}` : "",
  );
  let before = "";
  shown.subscribe((text) => {
    const [now, known] = [readAddress(), lesson.peek().names._address];
    const isGone = connection.joinUrls.every((url) => new URL(url).origin !== known);
    // It fails only if the run is over, or if this page has lost the class.
    if (text && (isGone || (before && now !== before)))
      sendAddress(state.peek().run.id).catch(() => undefined);
    before = now || before;
  });
}
