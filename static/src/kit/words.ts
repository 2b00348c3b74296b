/** Connection, host and errors in plain words, for people who have never heard of a quorum. */

import { shownState } from "../client/status-line";
import type { RequestError } from "../protocol/errors";
import type { Condition, FtwebStatus } from "../protocol/page-status";
import type doorWords from "../words/en/door";

/** An app's replacements for the kit's texts; docs/reference/javascript-api.md lists them. */
export type OwnWords = Partial<
  Record<
    | Condition
    | "starting"
    | "searching"
    | "alone"
    | "advice"
    | "cannotSave"
    | "cannotSaveAdvice"
    | "noQuorumAdvice"
    | "continueWithout"
    | `laptop${"Covered" | "Partly" | "Needed"}`
    | `awake${"" | "Why" | "Refused"}`
    | `host${"None" | "Other" | "Alone" | "Safe"}`
    | `join${"How" | "Anywhere" | "Closed" | "Other" | "Picture" | "Android" | "Nobody"}`
    | `wifi${"Title" | "Name" | "Password" | "How" | "Save" | "First" | "Then"}`
    | keyof typeof doorWords
    | "close",
    string
  >
>;

const STATES: Readonly<Record<Condition, string>> = {
  connected: "Connected",
  provisional: "Some phones are away; the class goes on",
  "taking-over": "Switching host — nothing is lost",
  offline: "Can’t reach the class. Trying again…",
  "no-quorum": "Waiting for phones",
  "no-bridge": "Continuing without the laptop",
};

const ERRORS: Readonly<Record<string, string>> = {
  session_expired: "This page slept for too long. Reload it.",
  handler_timeout: "That took too long and was not counted. Please try again.",
  handler_failed: "Something went wrong in the app, and nothing was changed.",
  too_large: "That is too long.",
  too_many_pending: "Too many answers at once. Wait a moment.",
  bad_token: "To join, scan the QR code on the board, or type the join code.",
  version_mismatch: "This page is out of date. Reload it.",
  too_many_connections: "The room is full: no more phones can join at the moment.",
  closed: "The connection was closed before the answer was confirmed.",
};

/** The connection has ended for good: no "trying again". */
const FINAL: ReadonlySet<string> = new Set([
  "bad_token",
  "class_ended",
  "door_locked",
  "device_removed",
  "version_mismatch",
  "connect_failed",
]);

function cannotSave(status: FtwebStatus): boolean {
  return status.error?.code === "storage_failed";
}

/** Phones are missed, and none is left. It may well be the laptop that has lost its network. */
export function isAlone(status: FtwebStatus): boolean {
  return shownState(status) === "provisional" && status.participants <= status.presenters;
}

/** The connection's state in a few words. */
export function stateInWords(status: FtwebStatus, own: OwnWords = {}): string {
  if (status.error !== null && FINAL.has(status.error.code)) return errorInWords(status.error);
  if (cannotSave(status)) return own.cannotSave ?? "The laptop cannot save";
  // There has been no host to take over from, or the bridge has yet to name it.
  const joins = status.state === "offline" && status.bridge !== null;
  if ((joins || status.state === "taking-over") && !status.hostSeen)
    return own.starting ?? "Getting ready…";
  // An app that translates only the states must not get English here.
  if (status.state === "offline" && status.searching)
    return own.searching ?? own.offline ?? "Looking for your class…";
  if (isAlone(status)) return own.alone ?? own.provisional ?? "No student’s phone is connected";
  const state = shownState(status);
  return own[state] ?? STATES[state];
}

/** What lies behind the state, or what to do about it; empty if it resolves itself. */
export function adviceInWords(status: FtwebStatus, own: OwnWords = {}): string {
  if (cannotSave(status)) return own.cannotSaveAdvice ?? status.text;
  if (status.state === "no-quorum") return own.noQuorumAdvice ?? status.text;
  return status.state === "no-bridge" ? (own.advice ?? status.text) : "";
}

/** In these states we cannot tell who could take over. */
function inTheDark(status: FtwebStatus): boolean {
  return status.state === "offline" || status.state === "no-quorum" || cannotSave(status);
}

/** Who hosts, and whether this tab may be closed. */
export function hostInWords(status: FtwebStatus, own: OwnWords = {}): string {
  // Without a bridge no tab is safe to close: only tabs have the latest requests.
  if (inTheDark(status) || status.state === "no-bridge") return "";
  if (status.hostId === null) return own.hostNone ?? "No host yet";
  if (!status.hosting) return own.hostOther ?? "Safe to close: another tab hosts";
  // A locked phone stays on the list of successors, but cannot take over.
  const others = status.awakeStandbys;
  if (others === 0) return own.hostAlone ?? "Keep this tab open: nobody else can take over now";
  const safe = own.hostSafe ?? `Safe to close: {} device${others === 1 ? "" : "s"} can take over`;
  return safe.replace("{}", String(others));
}

/** For presenters: whether the class would survive the laptop now, and if not, what helps. */
export function coverInWords(status: FtwebStatus, own: OwnWords = {}): string {
  // Without a bridge the laptop is lost already, and phones that are away may be going on without it.
  const isApart = status.state === "no-bridge" || isAlone(status);
  if (!status.presenter || inTheDark(status) || isApart) return "";
  if (status.survivingPages) {
    const { count, total } = status.survivingPages;
    const words =
      own.laptopPartly ??
      "{} of {} pages would go on without the laptop. For all of them, add a second laptop with “ftweb bridge”";
    return words.replace("{}", String(count)).replace("{}", String(total));
  }
  if (status.survivesLaptop) return own.laptopCovered ?? "The class can go on without the laptop";
  return (
    own.laptopNeeded ??
    "The class needs the laptop. Backup: phones that stay awake, such as yours, or a second laptop with “ftweb bridge”"
  );
}

/** An error in words. An app's own refusals already are sentences. */
export function errorInWords(error: unknown): string {
  const { code, message, refusal } = (error ?? {}) as Partial<RequestError>;
  const known = code === undefined || refusal === true ? undefined : ERRORS[code];
  return known ?? (message || "That did not work. Please try again.");
}
