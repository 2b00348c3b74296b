/** What all parts of the page share: the connection, the state's types, and a few helpers. */

import { connect } from "/ftweb/client.js";
import { byId, errorInWords, h, setChildren, setText } from "/ftweb/kit.js";

/**
 * @typedef {keyof typeof STATUSES} Status
 * @typedef {{ name: string, named: boolean, key: string, presenter: boolean,
 *   status?: Status, status_at?: number, ruling?: "given" | "taken" }} Person
 * @typedef {{ muted: boolean, delivered: number, read: number }} Private
 * @typedef {{ name: string, number: number }} Claim
 * @typedef {{ by: string, at: number, number?: number, late?: boolean, text?: string,
 *   status?: Status, file?: import("/ftweb/files.js").Manifest, to?: string, sealed?: string,
 *   state?: "held" | "declined" | "sent" | "delivered" | "read", progress?: string,
 *   discard?: () => void }} Message - only the outbox sets `progress` and `discard`.
 * @typedef {Record<string, Message>} Messages
 * @typedef {{ rules: Record<string, boolean>, people: Record<string, Person>, log: Messages,
 *   count: number, free: number, mine?: Messages, _of?: Record<string, Messages>,
 *   private: { mine?: Private, _of?: Record<string, Private> },
 *   claims: { mine?: Claim, _of?: Record<string, Claim> },
 *   receipts: Record<"delivered" | "read", Record<string, number>> }} State
 */

export const STATUSES = {
  ok: "OK",
  moving: "On my way",
  busy: "Busy",
  help: "Need help",
  off: "Off duty",
};

/** A conversation is the room, or the id of the other person's device. */
export const ROOM = "";

/** @type {Promise<import("/ftweb/client.js").Connection<State, unknown>>} */
const connecting = connect();
export const connection = await connecting.catch((error) => {
  setText(byId("connection"), errorInWords(error));
  throw error;
});
export const me = connection.deviceId;

/** Only the moderator knows this of others. @param {string} device */
export const isMuted = (device) => !!connection.state?.private._of?.[device]?.muted;

/** @param {Message} message */
export function conversationOf({ by, to }) {
  return to === me ? by : (to ?? ROOM);
}

/** app.py refuses names with these labels. @param {string} device */
export function nameOf(device) {
  const person = connection.state?.people[device];
  if (!person) return "(unknown)";
  if (!person.named) return `(formerly ${person.name})`;
  return person.presenter ? `${person.name} (moderator)` : person.name;
}

const CLOCK = new Intl.DateTimeFormat(undefined, { timeStyle: "short" });

/** @param {number} seconds */
export const timeOf = (seconds) => CLOCK.format(seconds * 1000);

/** @param {Status} status */
export const tag = (status) => h("span", { class: "tag", "data-status": status }, STATUSES[status]);

/** Send a request, and show why if it is refused. @param {object} request */
export async function ask(request) {
  setText(byId("notice"), "");
  await connection.send(request).catch((error) => setText(byId("notice"), errorInWords(error)));
}

/**
 * A list that keeps each item's element. Focus stays, and screen readers announce only what is new.
 *
 * @template T
 * @param {HTMLElement} parent
 * @param {(key: string, item: T) => { element: HTMLElement, update(item: T): void }} create
 * @returns {(items: [string, T][]) => void}
 */
export function keyedList(parent, create) {
  /** @type {Map<string, ReturnType<typeof create>>} */
  let rows = new Map();
  return (items) => {
    rows = new Map(items.map(([key, item]) => [key, rows.get(key) ?? create(key, item)]));
    for (const [key, item] of items) rows.get(key)?.update(item);
    setChildren(
      parent,
      Array.from(rows.values(), (row) => row.element),
    );
  };
}
