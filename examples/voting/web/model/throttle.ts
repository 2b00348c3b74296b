// Spaces out a long series of requests, so that it stays within the connection's rate limit.

import { send } from "./server";

/** A connection may send 100 requests a second. Others need room too. */
const PER_SECOND = 80;

let due = 0;

/** Resolves when the next request may be sent. */
export async function waitForTurn(): Promise<void> {
  const now = performance.now();
  // A hidden tab's timers fire once a second, so it may catch up on a second's worth.
  due = Math.max(due + 1000 / PER_SECOND, now - 1000);
  if (due > now) await new Promise((resolve) => setTimeout(resolve, due - now));
}

/** Sends a request once its turn has come. */
export const sendThrottled = (type: string, members: object): Promise<unknown> =>
  waitForTurn().then(() => send(type, members));
