// Reads the requests that phones have handed in too late. The bridge has checked who sent each one.
// All else in a student's request, its time too, is her phone's word.

import type { SetAsideRequest } from "/ftweb/backups.js";

/** A request that was confirmed to its sender, but that the laptop's data lacks. */
export interface LateRequest {
  type: string;
  device: string;
  presenter: boolean;
  /** The teacher has decided about it, so it only explains others. */
  isDecided: boolean;
  /** When it was confirmed, in seconds. */
  at: number;
  message: Record<string, unknown>;
  reply: Record<string, unknown>;
}

export const readText = (value: unknown): string => (typeof value === "string" ? value : "");

/** Returns a time as a ballot has it, in whole milliseconds. */
export const roundTime = (at: number): number => Number(at.toFixed(3));

export const getRunId = ({ message }: LateRequest): string => readText(message.run);

export const isVote = ({ type }: LateRequest): boolean =>
  type === "vote" || type === "withdraw_vote";

export const isReveal = ({ type, presenter }: LateRequest): boolean =>
  presenter && (type === "reveal" || type === "show_finale");

/** Reads a request. Its time is no later than `now`. */
function readRequest(found: SetAsideRequest, now: number, isDecided: boolean): LateRequest {
  const message = Object(found.message) as Record<string, unknown>;
  return {
    type: readText(message.type).replace(/^automatic:/, ""),
    device: found.device_id,
    presenter: found.presenter,
    isDecided,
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
  const readOnce = (list: readonly SetAsideRequest[], isDecided: boolean): LateRequest[] => {
    const unknown = list.filter((one) => !known.has(identifyRequest(one)));
    for (const one of unknown) known.add(identifyRequest(one));
    return unknown.map((one) => readRequest(one, now, isDecided));
  };
  const all = Object.entries(lists);
  const decided = all.flatMap(([id, list]) => readOnce(list.slice(0, seen[id] ?? 0), true));
  const fresh = all.flatMap(([, list]) => readOnce(list, false));
  const getPhone = (request: LateRequest): string => `${request.device} ${getRunId(request)}`;
  const phones = new Set(fresh.map(getPhone));
  const earlier = decided.filter(
    (one) => one.presenter || (!isVote(one) && phones.has(getPhone(one))),
  );
  return [...earlier, ...fresh].sort((a, b) => a.at - b.at);
}

/**
 * Returns the requests that were made in a run. A presenter's that names none was made in the last
 * one that a presenter has named, or else in this one if it had begun: at the time `since`.
 */
export function listRunRequests(id: string, since: number, all: LateRequest[]): LateRequest[] {
  let current: string | undefined;
  return all.filter((request) => {
    const { type, presenter, message, at } = request;
    const named =
      type === "start_run" && presenter ? `r${readText(message.tag)}` : getRunId(request);
    if (presenter && named && (at >= since || named === id || current === id)) current = named;
    if (named || !presenter) return named === id;
    return current ? current === id : at >= since;
  });
}
