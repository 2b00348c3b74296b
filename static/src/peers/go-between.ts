/**
 * Signals that another tab passes on, for a page that has a channel but no relay.
 *
 * Any phone may be the go-between, so its word on the sender does not count. The sender signs its
 * description, which has the fingerprint of the key that will encrypt the channel. The go-between
 * only adds where it has seen the sender.
 */

import * as v from "valibot";

import { Source, type Sent, type Signal } from "../protocol/frames";
import { tryParse } from "../protocol/json";
import { ID_CHARS, SDP_CHARS, SIGNAL_ADDRESSES } from "../timing";
import { withAddresses } from "./candidates";
import type { Peer } from "./peer";

export type OwnSignal = Extract<Sent, { type: "signal" }>;

export interface GoBetweenEvents {
  /** The open channel to a node or client. */
  find(nodeOrClient: string): Peer | undefined;
  sign(words: string): string;
  /** Whether `source` has signed the words, and may be let in on the word of `goBetween`. */
  admits(source: Source, goBetween: Peer, words: string, proof: string): boolean;
}

const Id = v.pipe(v.string(), v.maxLength(ID_CHARS));

const Passed = v.object({
  to: Id,
  link: Id,
  kind: v.picklist(["offer", "answer", "refuse"]),
  sdp: v.optional(v.pipe(v.string(), v.maxLength(SDP_CHARS)), ""),
  proof: v.optional(v.string(), ""),
  /** The go-between adds this. */
  from: v.optional(
    v.object({
      source: Source,
      addresses: v.pipe(
        v.array(v.pipe(v.string(), v.regex(/^[\d.:a-f]{1,45}$/i))),
        v.maxLength(SIGNAL_ADDRESSES),
      ),
    }),
  ),
});

type Passed = v.InferInput<typeof Passed>;

export class GoBetween {
  constructor(private readonly events: GoBetweenEvents) {}

  /** Send our own signal through a peer. */
  send(through: Peer, { to, link, kind, sdp = "" }: OwnSignal): void {
    const proof = kind === "refuse" ? "" : this.events.sign(wordsOf(link, kind, sdp));
    write(through, { to, link, kind, sdp, proof });
  }

  /** Pass a peer's signal on, or return it if it is for this page and genuine. */
  receive(peer: Peer, text: string): Signal | undefined {
    const result = v.safeParse(Passed, tryParse(text));
    if (!result.success) return undefined;
    const { to, link, kind, sdp, proof, from } = result.output;
    if (from === undefined) {
      const receiver = this.events.find(to);
      const sender = { source: peer.source, addresses: [...peer.partner.addresses] };
      if (receiver !== undefined) write(receiver, { ...result.output, from: sender });
      else if (kind === "offer") write(peer, { to, link, kind: "refuse", from: sender });
      return undefined;
    }
    const { source, addresses } = from;
    if (kind !== "refuse" && !this.events.admits(source, peer, wordsOf(link, kind, sdp), proof)) {
      return undefined;
    }
    const filled = withAddresses(sdp, addresses);
    return { type: "signal", to, link, kind, sdp: filled, source, node_id: null };
  }
}

function wordsOf(link: string, kind: string, sdp: string): string {
  return JSON.stringify([link, kind, sdp]);
}

function write(peer: Peer, signal: Passed): void {
  peer.send("g", JSON.stringify(signal));
}
