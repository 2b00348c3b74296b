/** Reads sender, addressee and epoch of a consensus frame. Its body is for Python. */

import * as v from "valibot";

import { tryParse } from "../protocol/json";

/** Our own node puts the fields of the envelope first, in this order. */
const ADDRESSEE = /^\{"type":"raft","epoch":\d+,"sender":"[^"\\]+","to":"([^"\\]+)"/;

/** The node to which a frame of our own node goes. */
export function addresseeOf(text: string): string | undefined {
  return ADDRESSEE.exec(text)?.[1];
}

const Envelope = v.object({
  type: v.literal("raft"),
  epoch: v.number(),
  sender: v.string(),
  to: v.string(),
});

/** Parses a peer's frame in full, so that the last duplicate key wins, as it does in Python. */
export function envelopeOf(text: string): v.InferOutput<typeof Envelope> | undefined {
  const result = v.safeParse(Envelope, tryParse(text));
  return result.success ? result.output : undefined;
}

const ENTER = /^\{"type":"enter","epoch":(\d+)/;

/** Whether a frame would lead our node out of this epoch. */
export function isOfAnotherEpoch(text: string, epoch: number): boolean {
  const entered = ENTER.exec(text)?.[1];
  if (entered !== undefined) return Number(entered) !== epoch;
  const found = envelopeOf(text);
  return found !== undefined && found.epoch !== epoch;
}
