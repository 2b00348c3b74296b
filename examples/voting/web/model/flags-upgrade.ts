// Moves the flags that ftweb 1.1 stored in the browser to the server, where all flags are today.

/* oxlint-disable no-await-in-loop -- the server limits how fast a page may send */

import { toMessageMembers } from "./drafts";
import { sealFlag } from "./flags";
import { isRevealed } from "./rounds";
import { connection, state } from "./server";
import { sendThrottled } from "./throttle";

const KEY = "voting-flags";

/** Returns the stored reasons, by question. */
function readStoredFlags(): Record<string, unknown> {
  try {
    return { ...(JSON.parse(localStorage.getItem(KEY) ?? "{}") as object) };
  } catch {
    return {}; // The browser allows no storage, or the item is damaged.
  }
}

function forgetStoredFlag(id: string): void {
  const { [id]: _, ...rest } = readStoredFlags();
  if (Object.keys(rest).length > 0) localStorage.setItem(KEY, JSON.stringify(rest));
  else localStorage.removeItem(KEY);
}

/** Flags a question, unless it has a flag or has been deleted meanwhile. */
async function sendFlag(id: string, reason: string): Promise<void> {
  const flag = await sealFlag({ own: reason, facts: [] });
  const sealedKey = isRevealed(state.peek(), id) && state.peek()._questions[id]?._sealed;
  const opened = sealedKey ? await connection.open(sealedKey) : null;
  const question = state.peek()._questions[id];
  if (flag && question && !question._flag)
    await sendThrottled("edit_poll", { ...toMessageMembers(question), poll_id: id, flag, opened });
}

/**
 * Sends each stored flag, and then forgets it. One that cannot be sent waits for the page's next
 * start. So does one whose question is not here, since another data directory may have that.
 */
export async function upgradeFlags(): Promise<void> {
  for (const [id, reason] of Object.entries(readStoredFlags())) {
    if (typeof reason !== "string" || !state.peek()._questions[id]) continue;
    await sendFlag(id, reason)
      .then(() => forgetStoredFlag(id))
      .catch(() => undefined);
  }
}
