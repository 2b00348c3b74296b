// Reads the requests that phones have handed in too late. The bridge has checked who sent each one.
// All else in a student's request, its time too, is her phone's word.

import type { SetAsideRequest } from "/ftweb/backups.js";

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

/** Returns the requests in the order in which they were made. None is later than `now`. */
export function readLateRequests(found: readonly SetAsideRequest[], now: number): LateRequest[] {
  return found
    .map(({ reason, device_id, presenter, at, message, reply }) => {
      const members = Object(message) as Record<string, unknown>;
      return {
        type: readText(members.type).replace(/^automatic:/, ""),
        device: device_id,
        presenter,
        isRefused: reason === "changed",
        at: Math.min(at, now),
        message: members,
        reply: Object(reply) as Record<string, unknown>,
      };
    })
    .sort((a, b) => a.at - b.at);
}
