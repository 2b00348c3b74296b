/**
 * What both ends of a *way back* share. A channel dies while a phone sleeps, and a new one needs
 * signals, which nobody may be left to pass on. A way back has had its signals already.
 *
 * The *sleeper* (sleeper.ts) creates an offer and does not apply it, so it has no socket to lose.
 * The *listener* (listener.ts) answers, and waits. On waking, the sleeper applies both descriptions,
 * which opens new sockets at whatever address it has then.
 *
 * The descriptions travel over a channel between the two, so a way leads to the client that was
 * vouched for. It outlasts that channel, and the nodes of both. It can be used once.
 */

import * as v from "valibot";

import { tryParse } from "../protocol/json";
import type { Channel, ToRtc } from "../protocol/workers";
import { ID_CHARS, SDP_CHARS } from "../timing";
import type { Partner, Peer } from "./peer";

export interface WayEvents {
  /** Send a command to the page. */
  toPage(order: ToRtc): void;
  /** The open channel to this client. */
  ofClient(clientId: string): Peer | undefined;
  /** A way is in use, and is an ordinary connection from now on. */
  used(id: string, partner: Partner, channel: Channel): void;
  /** A way was completed or has ended. */
  changed(): void;
}

/** Of two channels that cross, the lower name stays. This makes a way win over a call. */
export const WAY = "-";

/** The most that lead from one page to one listener. */
export const WAYS_EACH = 2;

export function isWay(link: string): boolean {
  return link.startsWith(WAY);
}

const Id = v.pipe(v.string(), v.startsWith(WAY), v.maxLength(ID_CHARS));
const Ids = v.pipe(v.array(Id), v.maxLength(WAYS_EACH));
const Sdp = v.pipe(v.string(), v.maxLength(SDP_CHARS));

const WayMessage = v.variant("kind", [
  /** From a sleeper: it wants ways to this listener, and has these. */
  v.object({ kind: v.literal("have"), ids: Ids }),
  v.object({ kind: v.literal("ask"), id: Id }),
  /** The description is empty if the sleeper could make none. */
  v.object({ kind: v.literal("offer"), id: Id, sdp: Sdp }),
  /** `ids` are the ways that the listener keeps, this one included. */
  v.object({ kind: v.literal("answer"), id: Id, sdp: Sdp, ids: Ids }),
]);

export type WayMessage = v.InferOutput<typeof WayMessage>;

export function readWayMessage(text: string): WayMessage | undefined {
  const result = v.safeParse(WayMessage, tryParse(text));
  return result.success ? result.output : undefined;
}

export function sendWayMessage(peer: Peer, message: WayMessage): void {
  peer.send("r", JSON.stringify(message));
}
