/**
 * Spare connections between members. A channel dies while a phone sleeps, and a new one needs
 * signals, which nobody may be left to pass on. A spare has had its signals already.
 *
 * - A channel between members gets one spare. The side that called offers it, and the descriptions
 *   travel over the channel itself. So the spare leads to the client that the relay vouched for.
 * - Both sides apply the description without its candidates. A connection that knows no address
 *   sends nothing and does not time out, except in Firefox, whose page makes no spares.
 * - If the channel is dead and there is no bridge, a tab *knocks*: it adds the candidates. One side
 *   is enough, since a browser answers a knock from any address. Browsers give up after a while,
 *   and the other phone may wake much later, so the knock is repeated.
 * - With its first message a spare becomes an ordinary channel, and gets a spare in turn.
 * - A spare belongs to a client, and outlasts its node and its membership: a sleeping phone loses
 *   both. Beyond SPARES_KEPT, the oldest one whose channel is dead makes room.
 */

import type { Clock } from "../clock";
import type { Source } from "../protocol/frames";
import type { Channel, FromRtc, ToRtc } from "../protocol/workers";
import { BEAT_MS, KNOCK_MS, SPARES_KEPT } from "../timing";
import { candidatesOf, withFoundation, withoutCandidates } from "./candidates";
import type { Peer } from "./peer";
import { pipeOf, type Pipe } from "./pipe";

/** How a connection came about, and what the relay said about its other end. */
export interface Call {
  readonly id: string;
  /** The node that we called; undefined for an incoming call. */
  readonly called: string | undefined;
  readonly source: Source;
  readonly node: string | null;
  /** Where the relay saw the other tab. */
  readonly addresses: readonly string[];
}

export interface SparesEvents {
  /** Send a command to the page. */
  toPage(order: ToRtc): void;
  /** Whether a channel to this client is open. */
  hasChannel(clientId: string): boolean;
  /** A spare has connected, and is no spare any more. */
  opened(call: Call, channel: Channel): void;
}

interface Spare {
  readonly call: Call;
  /** The channel that carries its descriptions. */
  readonly peer: Peer;
  pipe?: Pipe;
  /** The other side's, once its description has come. */
  candidates?: readonly string[];
  knocks: number;
  /** By the wall clock, which goes on while the device sleeps. */
  knockedAt: number;
}

/** Of two channels to one client the lower name stays, and a spare must win over its channel. */
export function spareOf(link: string): string {
  return `-${link}`;
}

export class Spares {
  /** By link id, oldest first. */
  private readonly all = new Map<string, Spare>();
  /** Channels that have had their spare. */
  private readonly hadSpare = new WeakSet<Peer>();

  constructor(
    private readonly clock: Clock,
    private readonly events: SparesEvents,
  ) {}

  has(id: string): boolean {
    return this.all.has(id);
  }

  /** How many may become additional channels at any time. */
  get waiting(): number {
    return this.withoutChannel().length;
  }

  /** Take the next step towards a spare for this channel between members. */
  prepare(call: Call, peer: Peer): void {
    const id = spareOf(call.id);
    const description = peer.spareDescription;
    const offers = call.called !== undefined;
    if (!this.hadSpare.has(peer) && (offers || description !== undefined)) {
      this.hadSpare.add(peer);
      if (!this.makeRoom(call.source.client_id)) return;
      this.all.set(id, { call: { ...call, id }, peer, knocks: 0, knockedAt: -Infinity });
      if (offers) this.events.toPage({ kind: "rtc", order: "offer", link: id, spare: true });
    }
    const spare = this.all.get(id);
    if (spare === undefined || spare.candidates !== undefined || description === undefined) return;
    spare.candidates = candidatesOf(description, call.addresses);
    const sdp = withoutCandidates(description);
    const order = offers ? "accept" : "answer";
    this.events.toPage({ kind: "rtc", order, link: id, sdp, spare: true });
  }

  /** Handle the page's report on a peer connection, if it is a spare. */
  handleRtcReport(message: FromRtc): void {
    const spare = this.all.get(message.link);
    if (spare === undefined) return;
    switch (message.kind) {
      case "channel":
        spare.pipe = pipeOf(message.channel);
        spare.pipe.onmessage = () => {
          this.all.delete(message.link);
          this.events.opened(spare.call, message.channel);
        };
        break;
      case "described":
        spare.peer.sendSpareDescription(message.sdp);
        break;
      case "undone":
        this.end(spare);
        break;
    }
  }

  /** Try to reach the clients whose channels are dead. Returns milliseconds until the next call. */
  knock(): number {
    const now = this.clock.wall();
    let next = Infinity;
    for (const spare of this.withoutChannel()) {
      if (spare.candidates === undefined) continue;
      next = BEAT_MS;
      spare.pipe?.send("k");
      if (Math.abs(now - spare.knockedAt) < KNOCK_MS) continue;
      spare.knockedAt = now;
      spare.knocks += 1;
      const candidates = spare.candidates.map((one) => withFoundation(one, spare.knocks));
      this.events.toPage({ kind: "rtc", order: "knock", link: spare.call.id, candidates });
    }
    return next;
  }

  endAll(to: (source: Call["source"]) => boolean = () => true): void {
    for (const spare of this.all.values()) if (to(spare.call.source)) this.end(spare);
  }

  private withoutChannel(): Spare[] {
    return [...this.all.values()].filter(
      ({ call }) => !this.events.hasChannel(call.source.client_id),
    );
  }

  /** Drop this client's earlier spare, and another one if there are too many. */
  private makeRoom(clientId: string): boolean {
    for (const spare of this.all.values()) {
      if (spare.call.source.client_id === clientId) this.end(spare);
    }
    const [oldest] = this.withoutChannel();
    if (this.all.size >= SPARES_KEPT && oldest !== undefined) this.end(oldest);
    return this.all.size < SPARES_KEPT;
  }

  private end({ call, pipe }: Spare): void {
    this.all.delete(call.id);
    pipe?.close();
    this.events.toPage({ kind: "rtc", order: "hangup", link: call.id });
  }
}
