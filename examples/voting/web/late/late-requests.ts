// Reads the requests that phones have handed in too late. The bridge has checked who sent each one.
// All else in a student's request, its time too, is her phone's word.

import type { SetAsideRequest } from "/ftweb/backups.js";
import type { SavedPoll } from "../rules/ballots";

/** A poll with the times that those of requests are compared with. */
export type DatedPoll = SavedPoll & { _closed_at?: number };

/** A request that was confirmed to its sender, but that the laptop's data lacks. */
export interface LateRequest {
  type: string;
  device: string;
  presenter: boolean;
  /** A merge has run it again, and the lesson did not take it. */
  isRefused: boolean;
  /** When it was confirmed, in seconds. */
  at: number;
  message: Record<string, unknown>;
  reply: Record<string, unknown>;
}

export const readText = (value: unknown): string => (typeof value === "string" ? value : "");

export const getRunId = ({ message }: LateRequest): string => readText(message.run);

export const isVote = ({ type }: LateRequest): boolean =>
  type === "vote" || type === "withdraw_vote";

/** Reads a request. Its time is no later than `now`. */
function readRequest(found: SetAsideRequest, now: number): LateRequest {
  const message = Object(found.message) as Record<string, unknown>;
  return {
    type: readText(message.type).replace(/^automatic:/, ""),
    device: found.device_id,
    presenter: found.presenter,
    isRefused: found.reason === "changed",
    at: Math.min(found.at, now),
    message,
    reply: Object(found.reply) as Record<string, unknown>,
  };
}

/** Returns what all copies of a request have in common. */
const identifyRequest = ({ device_id, at, message }: SetAsideRequest): string =>
  JSON.stringify([device_id, at, message]);

/**
 * Returns the requests that the teacher has not decided about in any list, in order. With them come
 * the earlier ones that explain them: the presenters', and those that say who had their phones.
 * `seen` says by list how many are decided.
 */
export function listUndecidedRequests(
  lists: Record<string, readonly SetAsideRequest[]>,
  seen: Record<string, number>,
  now: number,
): LateRequest[] {
  const known = new Set<string>();
  const readOnce = (list: readonly SetAsideRequest[]): LateRequest[] => {
    const unknown = list.filter((one) => !known.has(identifyRequest(one)));
    for (const one of unknown) known.add(identifyRequest(one));
    return unknown.map((one) => readRequest(one, now));
  };
  const all = Object.entries(lists);
  const decided = all.flatMap(([id, list]) => readOnce(list.slice(0, seen[id] ?? 0)));
  const fresh = all.flatMap(([, list]) => readOnce(list));
  const getPhone = (request: LateRequest): string => `${request.device} ${getRunId(request)}`;
  const phones = new Set(fresh.map(getPhone));
  const earlier = decided.filter(
    (one) => one.presenter || (!isVote(one) && phones.has(getPhone(one))),
  );
  return [...earlier, ...fresh].sort((a, b) => a.at - b.at);
}
