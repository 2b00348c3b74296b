/** Tells senders what has reached this device, and what has been on its screen. */

import { connection, me, ROOM } from "./chat.js";

/** Everybody confirms every post, so receipts are sent in batches. */
const PAUSE_MS = 1500;
/** A cut-off partition journals its requests. Save that space for messages. */
const PROVISIONAL_PAUSE_MS = 30_000;

/** Messages that have been on the screen, until a receipt says so. @type {Set<string>} */
const seen = new Set();
/** @type {string | undefined} */
let seenInRoom;
let roomConfirmedAt = -Infinity;

/** @param {string} conversation @param {[string, import("./chat.js").Message][]} shown */
export function markSeen(conversation, shown) {
  if (conversation === ROOM) seenInRoom = shown.filter(([, one]) => one.number).pop()?.[0];
  for (const [id, one] of shown) if (one.to === me && one.state !== "read") seen.add(id);
}

async function sendReceipts() {
  const { state } = connection;
  const self = state?.private.mine;
  if (!state || !self) return;
  const inbox = Object.entries(state.mine ?? {}).filter(([, one]) => one.to === me);
  for (const [id, one] of inbox) if (one.state === "read") seen.delete(id);
  const read = inbox.filter(([id]) => seen.has(id)).map(([id]) => id);
  const delivered = inbox.filter(([, one]) => one.state === "sent").map(([id]) => id);
  const now = performance.now();
  if (!connection.status().provisional || now > roomConfirmedAt + PROVISIONAL_PAUSE_MS) {
    roomConfirmedAt = now;
    const last = Object.keys(state.log).pop();
    if (seenInRoom && (state.log[seenInRoom]?.number ?? 0) > self.read) read.push(seenInRoom);
    if (last && (state.log[last]?.number ?? 0) > self.delivered) delivered.push(last);
  }
  const due = { read, delivered: delivered.filter((id) => !read.includes(id)) };
  for (const [reached, ids] of Object.entries(due)) {
    if (ids.length) await connection.send({ type: "receipt", reached, messages: ids.slice(-100) });
  }
  // After a merge this post may follow others that were never on the screen.
  if (seenInRoom && read.includes(seenInRoom)) seenInRoom = undefined;
}

export async function keepSendingReceipts() {
  await sendReceipts().catch(() => {}); // the next round tries again
  setTimeout(keepSendingReceipts, PAUSE_MS);
}
