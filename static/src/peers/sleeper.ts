/**
 * This page's ways back to its listeners (ways.ts).
 *
 * - It wants them from every member. It keeps those to former members too, who may be the first to
 *   wake, as far as it has places. A presenter's is dropped last.
 * - A way that is used in vain is lost with the next sleep. So a *probe* goes first: a throwaway
 *   connection with the same answer. The listener's browser replies to its connectivity check, but
 *   cannot complete it. Only then is the way used.
 * - A class wakes together, and probes that nobody has time to answer would only add to the load.
 *   So each is given time before the next, the more the slower this device has just been.
 */

import { randomKey } from "../client/keys";
import type { Clock } from "../clock";
import type { Source } from "../protocol/frames";
import type { Channel, FromRtc } from "../protocol/workers";
import {
  CONNECT_MS,
  LISTENERS_KEPT,
  NEXT_LISTENER_MS,
  PROBE_SLOWNESS,
  REMOTE_FIRST_MS,
  WAY_PROBE_MS,
} from "../timing";
import { withAddresses } from "./candidates";
import type { Partner, Peer } from "./peer";
import { sendWayMessage, WAY, type WayEvents, type WayMessage } from "./ways";

interface Way {
  readonly id: string;
  readonly listener: Partner;
  /** The channel that carries its descriptions. */
  readonly peer: Peer;
  channel?: Channel;
  /** With the listener's addresses. Undefined until the way is complete. */
  answer?: string;
  probedAt: number;
  /** Until then its probe holds up the next. */
  awaitedUntil: number;
}

export class Sleeper {
  /** To how many listeners it keeps ways. */
  places = LISTENERS_KEPT;
  /** By id, oldest first. */
  private readonly ways = new Map<string, Way>();
  /** The probes that are under way, by their own ids. */
  private readonly probes = new Map<string, Way>();
  /** Until when a listener is left alone, since a way to it was used and it may only be busy. */
  private readonly leftAloneUntil = new Map<string, number>();
  /** Channels on which this page has said that it wants ways. */
  private readonly wanted = new WeakSet<Peer>();

  constructor(
    private readonly clock: Clock,
    private readonly events: WayEvents,
  ) {}

  /** The clients to which there is a way: presenters' phones, then the latest, then the laptop. */
  get listeners(): Source[] {
    const ways = this.complete;
    ways.reverse();
    ways.sort((one, other) => rankOf(one) - rankOf(other));
    return [...new Map(ways.map((way) => [clientOf(way), way.listener.source])).values()];
  }

  /** How many of them would outlast the laptop. */
  get phones(): number {
    return new Set(this.complete.filter(({ peer }) => !peer.mayBeOnLaptop).map(clientOf)).size;
  }

  /** A probe has not had its time yet. */
  get isProbing(): boolean {
    return [...this.probes.values()].some(({ awaitedUntil }) => this.clock.now() < awaitedUntil);
  }

  private get complete(): Way[] {
    return [...this.ways.values()].filter(({ answer }) => answer !== undefined);
  }

  /** Tell a peer, once for each channel, that this page wants ways to it. */
  want(peer: Peer): void {
    if (this.wanted.has(peer)) return;
    this.wanted.add(peer);
    const { addresses } = peer.partner;
    const hasMoved = ({ listener }: Way): boolean =>
      addresses.length > 0 && addresses.join() !== listener.addresses.join();
    const ids = this.to(peer.source.client_id).filter((way) => way.answer && !hasMoved(way));
    sendWayMessage(peer, { kind: "have", ids: ids.map(({ id }) => id) });
  }

  /** Handle a listener's message. */
  receive(peer: Peer, message: WayMessage): void {
    if (!this.wanted.has(peer)) return;
    const earlier = this.to(peer.source.client_id);
    if (message.kind === "ask" && !this.ways.has(message.id) && !this.probes.has(message.id)) {
      for (const way of earlier) if (way.answer === undefined) this.end(way);
      const { id } = message;
      this.ways.set(id, { id, listener: peer.partner, peer, probedAt: -Infinity, awaitedUntil: 0 });
      this.events.toPage({ kind: "rtc", order: "prepare", link: id });
    } else if (message.kind === "answer") {
      const way = earlier.find(({ id }) => id === message.id);
      if (way === undefined || way.answer !== undefined) return;
      way.answer = withAddresses(message.sdp, way.listener.addresses);
      for (const one of earlier) if (!message.ids.includes(one.id)) this.end(one);
      this.dropSurplus(peer.source);
      this.events.changed();
    }
  }

  /** Handle the page's report on a peer connection, if it is a way or a probe. */
  handleRtcReport(message: FromRtc): void {
    const probed = this.probes.get(message.link);
    if (probed !== undefined && message.kind === "described") this.awaitProbe(message.link, probed);
    else if (probed !== undefined && (message.kind === "reached" || message.kind === "undone")) {
      this.endProbe(message.link);
      if (message.kind === "reached") this.use(probed);
    }
    const way = this.ways.get(message.link);
    if (way === undefined) return;
    if (message.kind === "channel") way.channel = message.channel;
    else if (message.kind === "described") {
      sendWayMessage(way.peer, { kind: "offer", id: way.id, sdp: message.sdp });
    } else if (message.kind === "undone") {
      if (way.answer === undefined)
        sendWayMessage(way.peer, { kind: "offer", id: way.id, sdp: "" });
      this.end(way);
    }
  }

  /** Find out whether a listener can be reached, and use a way to it if so. */
  probe(clientId: string): void {
    if ([...this.probes.values()].some((way) => clientOf(way) === clientId)) return;
    if (this.clock.now() < (this.leftAloneUntil.get(clientId) ?? -Infinity)) return;
    const ways = this.complete.filter((way) => clientOf(way) === clientId);
    const way = ways.find(({ probedAt }) => ways.every((other) => probedAt <= other.probedAt));
    if (way?.answer === undefined) return;
    const link = `${WAY}${randomKey()}`;
    [way.probedAt, way.awaitedUntil] = [this.clock.now(), Infinity];
    this.probes.set(link, way);
    this.events.toPage({ kind: "rtc", order: "probe", link, sdp: way.answer });
  }

  /** The device may have slept, so earlier probes and connections say nothing. */
  startAfresh(): void {
    this.endProbes();
    this.leftAloneUntil.clear();
  }

  endProbes(): void {
    for (const link of this.probes.keys()) this.endProbe(link);
  }

  /** End the ways to these clients, and tell those who can still hear it. */
  endAll(isOut: (source: Source) => boolean = () => true): void {
    for (const way of this.ways.values()) {
      if (!isOut(way.listener.source)) continue;
      this.end(way);
      const peer = this.events.ofClient(clientOf(way));
      if (peer !== undefined) sendWayMessage(peer, { kind: "have", ids: [] });
    }
  }

  private awaitProbe(link: string, way: Way): void {
    const now = this.clock.now();
    const extra = PROBE_SLOWNESS * (now - way.probedAt);
    way.awaitedUntil = now + extra + (rankOf(way) === 0 ? REMOTE_FIRST_MS : NEXT_LISTENER_MS);
    this.clock.after(extra + WAY_PROBE_MS, () => this.endProbe(link));
  }

  private use(way: Way): void {
    const { id, listener, channel, answer } = way;
    const hasChannel = this.events.ofClient(clientOf(way))?.doubted === false;
    if (hasChannel || channel === undefined || answer === undefined) return;
    if (!this.ways.delete(id)) return;
    const now = this.clock.now();
    this.leftAloneUntil.set(
      clientOf(way),
      now + CONNECT_MS + PROBE_SLOWNESS * (now - way.probedAt),
    );
    this.events.toPage({ kind: "rtc", order: "knock", link: id, sdp: answer });
    this.events.used(id, listener, channel);
    this.events.changed();
  }

  private to(clientId: string): Way[] {
    return [...this.ways.values()].filter((way) => clientOf(way) === clientId);
  }

  /** Drop the ways to this listener's earlier pages, and to one more if there are too many. */
  private dropSurplus({ device_id }: Source): void {
    const away = (): Way[] =>
      [...this.ways.values()].filter((way) => this.events.ofClient(clientOf(way)) === undefined);
    for (const way of away()) if (way.listener.source.device_id === device_id) this.end(way);
    if (new Set([...this.ways.values()].map(clientOf)).size <= this.places) return;
    const oldest = away().find(({ listener }) => !listener.source.presenter) ?? away()[0];
    if (oldest !== undefined) for (const way of this.to(clientOf(oldest))) this.end(way);
  }

  private endProbe(link: string): void {
    if (this.probes.delete(link)) this.events.toPage({ kind: "rtc", order: "hangup", link });
  }

  private end({ id, channel }: Way): void {
    this.ways.delete(id);
    channel?.close();
    this.events.toPage({ kind: "rtc", order: "hangup", link: id });
    this.events.changed();
  }
}

function clientOf({ listener }: Way): string {
  return listener.source.client_id;
}

function rankOf({ peer }: Way): number {
  return peer.mayBeOnLaptop ? 2 : Number(!peer.source.presenter);
}
