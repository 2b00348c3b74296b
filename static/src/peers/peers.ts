/**
 * Data channels to other tabs, so that the group can continue without any bridge.
 *
 * - Every tab wants a channel to each of the first CHANNELS_WANTED successors, since one of them
 *   hosts next. Members want one to each other member. If both sides want one, the lower node id
 *   calls. Calls are made one at a time, and only while a relay can pass signals on.
 * - A tab accepts at most CHANNELS_ACCEPTED, and no second one from the same client while the
 *   first is alive. If two calls cross, because one side did not know yet that both are members,
 *   both ends keep the channel with the lower name. Unneeded channels are closed once all wanted
 *   ones are open and the successors have settled, and never without a bridge.
 * - The relay that passed on the signals vouches for the client at the other end. The client
 *   itself says which node it runs, but cannot claim a node for which another client was vouched.
 * - A consensus frame is accepted only if it comes from the node that it names as its sender, is
 *   for our own node, and belongs to our own epoch.
 * - A node is reported *lost* if its channel has died, or if it is still silent PROBE_MS after a
 *   probe. This is a hint, like a bridge's. The host is probed repeatedly for DOUBT_MS, since a
 *   laptop's bridge and tab end together, but not in the same instant.
 * - Where the presenter decides who may host, an untrusted tab's claim to run a node is ignored. A
 *   node that is being removed counts while it is a member.
 * - Channels are idle while a bridge serves. A peer is asked only if there is a reason: it has left
 *   the successors, or it calls again. Members beat as soon as their bridge falls silent.
 * - A channel between members has a spare, which replaces it without a relay (spares.ts).
 */

import * as v from "valibot";

import type { Channel, FromRtc, ToRtc } from "../protocol/workers";
import { Alarm, type Clock } from "../clock";
import { mayHost, type Sent, type Signal, type Source, type Status } from "../protocol/frames";
import { tryParse } from "../protocol/json";
import { randomKey } from "../client/keys";
import { addressesOf } from "./candidates";
import { Peer, type Hosts, type Letter, type Pace } from "./peer";
import { pipeOf } from "./pipe";
import { Spares } from "./spares";
import {
  BEAT_MS,
  CHANNELS_ACCEPTED,
  CHANNELS_OF_MEMBERS,
  CHANNELS_WANTED,
  CONNECT_MS,
  DOUBT_MS,
  IDLE_BEAT_MS,
  LATE_MS,
  OPENING_TICK_MS,
  PROBE_MS,
  REDIAL_BASE_MS,
  REDIAL_CAP_MS,
  SETTLED_MS,
  STANDBY_BEAT_MS,
} from "../timing";

/** The state of our own tab. */
export interface Self {
  readonly nodeId: string | undefined;
  /** The epoch that frames must have; 0 for none. */
  readonly epoch: number;
  readonly hosts: Hosts;
  /** Tabs among the successors, in order. */
  readonly successors: readonly string[];
  /** Who may host, if the presenter decides that. */
  readonly helpers: Status["helpers"];
  /** A relay passes signals on. */
  readonly connected: boolean;
  /** That relay is a bridge. */
  readonly bridge: boolean;
  /** The host's heartbeats have stopped coming through it. */
  readonly silent: boolean;
}

export interface PeersEvents {
  /** Send a command to the page. */
  order(order: ToRtc): void;
  /** Send a signal through the relay. */
  signal(frame: Extract<Sent, { type: "signal" }>): void;
  /** A consensus frame for our node. */
  forNode(text: string): void;
  lost(nodeId: string): void;
  /** A channel has opened or ended, or another tab hosts now. */
  changed(): void;
  /** A message between a guest and a relay (guests.ts). */
  joining(peer: Peer, letter: Letter, text: string): void;
}

interface Link {
  readonly id: string;
  /** The node that we called; undefined for an incoming call. */
  readonly called: string | undefined;
  readonly since: number;
  source: Source | undefined;
  node: string | null;
  /** Where the relay saw the other tab. */
  addresses: readonly string[];
  peer: Peer | undefined;
}

interface Redial {
  failures: number;
  at: number;
}

/** Our own node puts the fields of the envelope first, in this order. */
const ADDRESSEE = /^\{"type":"raft","epoch":\d+,"sender":"[^"\\]+","to":"([^"\\]+)"/;

const Envelope = v.object({
  type: v.literal("raft"),
  epoch: v.number(),
  sender: v.string(),
  to: v.string(),
});

/** Parses a peer's frame in full, so that the last duplicate key wins, as it does in Python. */
function envelopeOf(text: string): v.InferOutput<typeof Envelope> | undefined {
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

export class Peers {
  private readonly links = new Map<string, Link>();
  private readonly redials = new Map<string, Redial>();
  /** Channels whose peer is not identified yet, by link id. */
  private readonly channels = new Map<string, Channel>();
  private readonly spares: Spares;
  private started = false;
  private readonly alarm: Alarm;
  private doubtUntil = 0;
  /** When the list of successors will have been unchanged for SETTLED_MS. */
  private settledAt = 0;
  private self: Self = {
    nodeId: undefined,
    epoch: 0,
    hosts: null,
    successors: [],
    helpers: null,
    connected: false,
    bridge: false,
    silent: false,
  };

  constructor(
    private readonly clock: Clock,
    /** The browser can make peer connections. */
    private readonly able: boolean,
    private readonly events: PeersEvents,
  ) {
    this.alarm = new Alarm(clock, (late) => this.tick(late > BEAT_MS));
    this.spares = new Spares(clock, {
      order: (order) => events.order(order),
      reaches: (clientId) => this.ofClient(clientId) !== undefined,
      opened: (call, channel) => {
        this.add(call);
        this.hear({ kind: "channel", link: call.id, channel });
      },
    });
  }

  /** Open channels. */
  get open(): readonly Peer[] {
    return [...this.links.values()].flatMap(({ peer }) => (peer?.open === true ? [peer] : []));
  }

  /** The peer that hosts in the highest (epoch, term). */
  get host(): Peer | undefined {
    let found: Peer | undefined;
    for (const peer of this.open) {
      if (peer.hosts !== null && (!found || isAfter(peer.hosts, found.hosts))) found = peer;
    }
    return found;
  }

  /** The peer on this link, if the channel is open. */
  at(link: string): Peer | undefined {
    const peer = this.links.get(link)?.peer;
    return peer?.open === true ? peer : undefined;
  }

  /** From now on channels may be opened. */
  start(): void {
    if (this.started || !this.able) return;
    this.started = true;
    this.tick(false);
  }

  /** Schedule a tick after a change. */
  private tickSoon(): void {
    if (this.started) this.alarm.within(OPENING_TICK_MS);
  }

  learn(news: Partial<Self>): void {
    const before = this.self;
    this.self = { ...before, ...news };
    const { nodeId, hosts, bridge, silent, successors } = this.self;
    const told = nodeId === before.nodeId && String(hosts) === String(before.hosts);
    if (!told || bridge !== before.bridge) this.beatAll();
    if (successors.join() !== before.successors.join())
      this.settledAt = this.clock.now() + SETTLED_MS;
    for (const node of before.successors) if (!successors.includes(node)) this.doubt(this.to(node));
    if (this.started && silent && !before.silent) this.alarm.within(0);
    this.tickSoon();
  }

  // --- making them ---------------------------------------------------------------------------

  signalled(frame: Signal): void {
    const { link: id, source } = frame;
    const link = this.links.get(id);
    const addresses = addressesOf(frame.sdp);
    switch (frame.kind) {
      case "offer":
        if (link !== undefined || this.spares.has(id) || source === null) break;
        this.forgetCallOf(source.client_id);
        if (!this.started || this.isFull() || this.ofClient(source.client_id) !== undefined) {
          this.doubt(this.ofClient(source.client_id));
          this.events.signal({ type: "signal", to: source.client_id, link: id, kind: "refuse" });
          break;
        }
        this.add({ id, called: undefined, source, node: frame.node_id, addresses });
        this.events.order({ kind: "rtc", order: "answer", link: id, sdp: frame.sdp });
        break;
      case "answer":
        if (link?.called === undefined || link.source !== undefined || source === null) {
          break;
        }
        link.source = source;
        link.node = frame.node_id;
        link.addresses = addresses;
        this.events.order({ kind: "rtc", order: "accept", link: id, sdp: frame.sdp });
        this.meet(link);
        break;
      case "refuse":
        if (link?.called !== undefined && link.source === undefined) this.end(link, true);
    }
  }

  /** Handle the page's report on a peer connection. */
  hear(message: FromRtc): void {
    this.spares.hear(message);
    const link = this.links.get(message.link);
    if (link === undefined) return;
    switch (message.kind) {
      case "channel":
        this.channels.set(link.id, message.channel);
        this.meet(link);
        break;
      case "described": {
        const { called, source } = link;
        const to = called ?? source?.client_id;
        if (to === undefined) break;
        const kind = called === undefined ? "answer" : "offer";
        this.events.signal({ type: "signal", to, link: link.id, kind, sdp: message.sdp });
        break;
      }
      case "undone":
        this.end(link, true);
        break;
    }
  }

  /** Close all channels, because the page is leaving. */
  leave(): void {
    for (const link of this.links.values()) this.end(link, false);
    this.spares.endAll();
    this.redials.clear();
  }

  private add(more: Omit<Link, "since" | "peer">): void {
    this.links.set(more.id, { ...more, since: this.clock.now(), peer: undefined });
    this.tickSoon();
  }

  /** Create the peer once both its channel and its identity are known. */
  private meet(link: Link): void {
    const channel = this.channels.get(link.id);
    const { source, node } = link;
    if (channel === undefined || source === undefined) return;
    this.channels.delete(link.id);
    link.peer = new Peer(link.id, source, node, pipeOf(channel), () => this.clock.now(), {
      mayHost: () => {
        const { helpers, successors } = this.self;
        return mayHost(source, helpers) || successors.includes(node ?? "");
      },
      news: (peer, before) => this.news(link, peer, before),
      received: (peer, letter, text) => this.received(peer, letter, text),
      described: () => this.tickSoon(),
      gone: () => this.end(link, false),
    });
  }

  private news(link: Link, peer: Peer, before: { node: string | null; open: boolean }): void {
    this.tickSoon();
    if (!before.open) peer.beat(this.paceFor(peer)); // it may have missed our first beat
    if (!before.open) this.redials.delete(link.called ?? link.node ?? "");
    if (!before.open && peer.open) this.keepOne(peer.source.client_id);
    const { node } = before;
    if (before.open && node !== null && node !== peer.node && this.to(node) === undefined) {
      this.events.lost(node);
    }
    this.events.changed();
  }

  /** If two calls crossed, keep only one channel. */
  private keepOne(clientId: string): void {
    const same = [...this.links.values()].filter(
      ({ peer }) => peer?.open === true && peer.source.client_id === clientId,
    );
    same.sort((one, other) => (one.id < other.id ? -1 : 1));
    for (const link of same.slice(1)) this.end(link, false);
  }

  private end(link: Link, failed: boolean): void {
    if (!this.links.delete(link.id)) return;
    this.tickSoon();
    const { peer } = link;
    const called = link.called ?? this.self.successors.find((node) => node === peer?.node);
    this.channels.delete(link.id);
    peer?.close();
    this.events.order({ kind: "rtc", order: "hangup", link: link.id });
    if (failed && called !== undefined) {
      const failures = (this.redials.get(called)?.failures ?? 0) + 1;
      const wait = Math.min(REDIAL_CAP_MS, REDIAL_BASE_MS * 2 ** (failures - 1));
      const at = this.clock.now() + wait * (0.5 + this.clock.random());
      this.redials.set(called, { failures, at });
    }
    if (peer?.open !== true) return;
    if (peer.node !== null && this.to(peer.node) === undefined) this.events.lost(peer.node);
    this.events.changed();
  }

  /** Call the next wanted node, or close unneeded channels. */
  private call(): void {
    const { connected, nodeId, successors } = this.self;
    if (!connected) return;
    const links = [...this.links.values()];
    if (links.some(({ called, peer }) => called !== undefined && peer?.open !== true)) return;
    const member = nodeId !== undefined && successors.includes(nodeId);
    const wanted = successors
      .slice(0, member ? CHANNELS_OF_MEMBERS : CHANNELS_WANTED)
      .filter((node) => node !== nodeId);
    const now = this.clock.now();
    let complete = true;
    for (const node of wanted) {
      if (this.to(node) !== undefined) continue;
      complete = false;
      // After a failure either side calls: the other one may not have noticed it.
      if (member && nodeId > node && !this.redials.has(node)) continue;
      if (now < (this.redials.get(node)?.at ?? 0)) continue;
      const id = randomKey();
      this.add({ id, called: node, source: undefined, node, addresses: [] });
      this.events.order({ kind: "rtc", order: "offer", link: id });
      return;
    }
    if (!complete || !this.self.bridge) return;
    if (now < this.settledAt) {
      this.alarm.within(this.settledAt - now);
      return;
    }
    for (const link of links) {
      const node = link.peer?.node ?? "";
      if (link.called !== undefined && !successors.includes(node)) this.end(link, false);
    }
  }

  /** Prepare spares for the channels between members, and use them if there is no bridge. */
  private tendSpares(): void {
    for (const { id, called, node, addresses, peer } of this.links.values()) {
      if (peer?.open !== true || !this.areMembers(peer)) continue;
      // A tab that only claims a member's node, or ours, gets none.
      if (peer.node === this.self.nodeId || this.to(peer.node ?? "") !== peer) continue;
      this.spares.prepare({ id, called, source: peer.source, node, addresses }, peer);
    }
    // A tab's relay is not enough: the others may not reach it.
    if (!this.self.bridge) this.alarm.within(this.spares.knock());
  }

  /** Drop a client's unfinished calls: only its latest counts. */
  private forgetCallOf(clientId: string): void {
    for (const link of this.links.values()) {
      const { called, source, peer } = link;
      if (called === undefined && source?.client_id === clientId && peer?.open !== true) {
        this.end(link, false);
      }
    }
  }

  private isFull(): boolean {
    let accepted = this.spares.waiting;
    for (const { called } of this.links.values()) if (called === undefined) accepted += 1;
    return accepted >= CHANNELS_ACCEPTED;
  }

  private ofClient(clientId: string): Peer | undefined {
    return this.open.find(({ source }) => source.client_id === clientId);
  }

  // --- using them ----------------------------------------------------------------------------

  /** Send a consensus frame to the node that it names; false if there is no channel to it. */
  sendRaft(text: string): boolean {
    const to = ADDRESSEE.exec(text)?.[1];
    const peer = to === undefined ? undefined : this.to(to);
    peer?.send("n", text);
    return peer !== undefined;
  }

  /** Check now whether the peers are still there. */
  probe(): void {
    this.doubtUntil = this.clock.now() + DOUBT_MS;
    this.ask(new Set(), () => true);
  }

  /** Report each silent peer as lost, once. `told` holds those already reported. */
  private ask(told: Set<string>, judged: (peer: Peer) => boolean): void {
    const asked = this.clock.now();
    this.beatAll();
    this.clock.after(PROBE_MS, () => {
      const now = this.clock.now();
      if (now - asked > PROBE_MS + LATE_MS) return;
      for (const peer of this.open) {
        if (peer.heardAt >= asked || peer.node === null || told.has(peer.node)) continue;
        if (!judged(peer)) continue;
        told.add(peer.node);
        this.events.lost(peer.node);
      }
      if (now < this.doubtUntil) this.ask(told, (peer) => peer.hosts !== null);
    });
  }

  /** The peer that runs a node. */
  private to(node: string): Peer | undefined {
    const there = this.open.filter((peer) => peer.node === node);
    return there.find(({ link }) => this.links.get(link)?.node === node) ?? there[0];
  }

  private received(peer: Peer, letter: Letter, text: string): void {
    if (letter !== "n") {
      this.events.joining(peer, letter, text);
      return;
    }
    const found = envelopeOf(text);
    const { nodeId, epoch: ours } = this.self;
    if (found === undefined || found.to !== nodeId || found.epoch !== ours || ours === 0) return;
    if (found.sender === peer.node && this.to(found.sender) === peer) this.events.forNode(text);
  }

  /** Whether both ends of this channel are members. */
  private areMembers(peer: Peer): boolean {
    const { nodeId, successors } = this.self;
    return [nodeId, peer.node].every((node) => successors.includes(node ?? ""));
  }

  private paceFor(peer: Peer): Pace {
    const { nodeId, hosts, bridge, silent } = this.self;
    const members = this.areMembers(peer);
    const idle = bridge && !(members && silent);
    const every = idle ? IDLE_BEAT_MS : members ? BEAT_MS : STANDBY_BEAT_MS;
    return { every, idle, node: nodeId ?? null, hosts };
  }

  /** Send a beat; the channel closes soon unless the peer answers. */
  private doubt(peer: Peer | undefined): void {
    peer?.beat({ ...this.paceFor(peer), every: STANDBY_BEAT_MS });
    this.tickSoon();
  }

  private beatAll(): void {
    for (const { peer } of this.links.values()) peer?.beat(this.paceFor(peer));
  }

  /** Send due beats, close dead channels, make the next call and schedule the next tick. */
  private tick(late: boolean): void {
    const now = this.clock.now();
    for (const link of this.links.values()) {
      const { peer } = link;
      const next = peer?.tick(this.paceFor(peer), late) ?? OPENING_TICK_MS;
      const failed = peer?.open !== true && now - link.since > CONNECT_MS;
      if (next === 0 || failed) this.end(link, true);
      else this.alarm.within(next);
    }
    this.call();
    this.tendSpares();
    for (const [node, { at }] of this.redials) {
      if (at > now) this.alarm.within(at - now);
      // Keep the backoff of a node that drops out of the successors only briefly.
      const gone = now - at > REDIAL_CAP_MS && !this.self.successors.includes(node);
      if (gone) this.redials.delete(node);
    }
  }
}

/** Compare two (epoch, term) pairs. */
export function isAfter(one: NonNullable<Hosts>, other: Hosts | undefined): boolean {
  if (other === null || other === undefined) return true;
  return one[0] > other[0] || (one[0] === other[0] && one[1] > other[1]);
}
