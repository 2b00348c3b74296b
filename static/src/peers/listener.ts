/**
 * The ways back that lead to this page (ways.ts).
 *
 * - It asks each page that wants one, a moment after their channel has opened, since voting comes
 *   first. A page that has just used its last way here is asked at once.
 * - A presenter's phone may be the only listener, so it keeps a second way for each page. That
 *   serves if a phone is locked again while it uses the first.
 * - A listener that has slept may have lost its sockets without knowing it. So it replaces the ways
 *   of all pages that it reaches, and keeps the others' in case they still work.
 * - It serves CHANNELS_ACCEPTED pages. Beyond that a page without a channel makes room, from the
 *   address that has the most. So one phone that poses as many takes nobody else's way.
 */

import { randomKey } from "../client/keys";
import type { Clock } from "../clock";
import type { Source } from "../protocol/frames";
import type { Channel, FromRtc } from "../protocol/workers";
import { ASK_WAY_MS, CHANNELS_ACCEPTED, REDIAL_CAP_MS, SECOND_WAYS_BELOW } from "../timing";
import { withoutCandidates } from "./candidates";
import type { Peer } from "./peer";
import { pipeOf } from "./pipe";
import { isWay, sendWayMessage, WAY, WAYS_EACH, type WayEvents, type WayMessage } from "./ways";

interface Way {
  readonly id: string;
  /** The channel that carries its descriptions. */
  readonly peer: Peer;
  stage: "asked" | "offered" | "waiting" | "stale";
  channel?: Channel;
}

export class Listener {
  /** By id, oldest first. */
  private readonly ways = new Map<string, Way>();
  /** The channels whose pages want ways, and when each may be asked next. */
  private readonly askAt = new WeakMap<Peer, number | undefined>();

  constructor(
    private readonly clock: Clock,
    private readonly events: WayEvents,
  ) {}

  /** The clients that have a way here. */
  get sleepers(): string[] {
    return [...new Set([...this.ways.values()].filter(isComplete).map(clientOf))];
  }

  /** Whether this client has a way here that was made since this page last slept. */
  isAwaiting(clientId: string): boolean {
    return this.of(clientId).some(({ stage }) => stage === "waiting");
  }

  /** Ask a page for a way if one is due. Returns milliseconds until the next call. */
  maintain(peer: Peer, isRemote: boolean): number {
    if (!this.askAt.has(peer)) return Infinity;
    const own = this.of(peer.source.client_id);
    if (own.some((way) => way.peer === peer && !isComplete(way))) return Infinity;
    const fresh = own.filter(({ stage }) => stage === "waiting").length;
    if (fresh >= (isRemote && this.ways.size < SECOND_WAYS_BELOW ? WAYS_EACH : 1)) return Infinity;
    const now = this.clock.now();
    const delay = (): number =>
      fresh === 0 && isWay(peer.link) ? 0 : ASK_WAY_MS * (0.25 + this.clock.random());
    const due = this.askAt.get(peer) ?? now + delay();
    this.askAt.set(peer, due);
    if (due > now) return due - now;
    if (own.length === 0 && !this.makeRoom(peer)) return Infinity;
    this.askAt.set(peer, undefined);
    const id = `${WAY}${randomKey()}`;
    this.ways.set(id, { id, peer, stage: "asked" });
    sendWayMessage(peer, { kind: "ask", id });
    return Infinity;
  }

  /** Handle a sleeper's message. */
  receive(peer: Peer, message: WayMessage): void {
    const own = this.of(peer.source.client_id);
    if (message.kind === "have") {
      for (const way of own) if (!message.ids.includes(way.id)) this.end(way);
      if (!this.askAt.has(peer)) this.askAt.set(peer, undefined);
    } else if (message.kind === "offer") {
      const way = own.find(({ id, stage }) => id === message.id && stage === "asked");
      if (way === undefined) return;
      way.stage = "offered";
      // Without candidates it sends nothing while it waits.
      const sdp = withoutCandidates(message.sdp);
      if (sdp === "") this.fail(way);
      else this.events.toPage({ kind: "rtc", order: "listen", link: way.id, sdp });
    }
  }

  /** Handle the page's report on a peer connection, if it is a way. */
  handleRtcReport(message: FromRtc): void {
    const way = this.ways.get(message.link);
    if (way === undefined) return;
    if (message.kind === "channel") {
      const channel = (way.channel = message.channel);
      pipeOf(channel).onmessage = () => {
        this.ways.delete(way.id);
        this.events.used(way.id, way.peer.partner, channel);
        this.events.changed();
      };
    } else if (message.kind === "described") this.sendAnswer(way, message.sdp);
    else if (message.kind === "undone") this.fail(way);
  }

  /** This page may have lost its sockets or its address. */
  markStale(): void {
    for (const way of this.ways.values()) if (way.stage === "waiting") way.stage = "stale";
  }

  endAll(isOut: (source: Source) => boolean = () => true): void {
    for (const way of this.ways.values()) if (isOut(way.peer.source)) this.end(way);
  }

  private sendAnswer(way: Way, sdp: string): void {
    way.stage = "waiting";
    const own = this.of(clientOf(way));
    const kept = own.filter(({ stage }) => stage === "waiting").slice(-WAYS_EACH);
    for (const one of own) if (!kept.includes(one)) this.end(one);
    sendWayMessage(way.peer, { kind: "answer", id: way.id, sdp, ids: kept.map(({ id }) => id) });
    this.events.changed();
  }

  private of(clientId: string): Way[] {
    return [...this.ways.values()].filter((way) => clientOf(way) === clientId);
  }

  /** Make room for a page that has no way yet, if that is needed. Returns whether there is room. */
  private makeRoom(newcomer: Peer): boolean {
    const pages = new Map([...this.ways.values()].map((way) => [clientOf(way), way.peer]));
    if (pages.size < CHANNELS_ACCEPTED) return true;
    const all = [newcomer, ...pages.values()];
    const crowd = (peer: Peer): number =>
      all.filter((other) => placeOf(other) === placeOf(peer)).length;
    const away = all.filter(({ source }) => this.events.ofClient(source.client_id) === undefined);
    const most = Math.max(crowd(newcomer), ...away.map(crowd));
    const leaving = away.find((peer) => crowd(peer) === most);
    if (leaving !== undefined) for (const way of this.of(leaving.source.client_id)) this.end(way);
    return leaving !== undefined;
  }

  private fail(way: Way): void {
    this.askAt.set(way.peer, this.clock.now() + REDIAL_CAP_MS);
    this.end(way);
  }

  private end({ id, channel }: Way): void {
    this.ways.delete(id);
    if (channel !== undefined) pipeOf(channel).close();
    this.events.toPage({ kind: "rtc", order: "hangup", link: id });
    this.events.changed();
  }
}

function isComplete({ stage }: Way): boolean {
  return stage === "waiting" || stage === "stale";
}

function clientOf({ peer }: Way): string {
  return peer.source.client_id;
}

/** Where a page is, as far as that is known. */
function placeOf({ partner }: Peer): string {
  return partner.addresses.join();
}
