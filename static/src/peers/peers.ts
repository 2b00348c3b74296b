/**
 * Data channels to other tabs, so that the group can continue without any bridge.
 *
 * - Every tab wants a channel to each successor, since any of them may host next. Between two
 *   members, the lower node id calls. Calls are made one at a time, and only while a relay can pass
 *   signals on. After a takeover, a page that still reaches a successor waits with its calls:
 *   a class's worth of them would keep the new host from serving.
 * - A tab accepts at most CHANNELS_ACCEPTED, and no second one from the same client while the
 *   first is alive. If two calls cross, because one side did not know yet that both are members,
 *   both ends keep the channel with the lower name. Unneeded channels are closed once all wanted
 *   ones are open and the successors have settled, and never without a bridge.
 * - The relay that passed on the signals vouches for the client at the other end. The client
 *   itself says which node it runs, but cannot claim a node for which another client was vouched.
 * - A consensus frame is accepted only if it comes from the node that it names as its sender, is
 *   for our own node, and belongs to our own epoch.
 * - A node is reported *lost* if its channel has died, or if it is still silent PROBE_MS after a
 *   probe. This is a hint, like a bridge's. When the bridge is lost, members probe the tabs on its
 *   laptop, and its host repeatedly for PROBE_HOST_MS: they end together, but not in the same
 *   instant. A phone is not probed. It is more likely busy, and would lose its place in the
 *   succession.
 * - Where the presenter decides who may host, an untrusted tab's claim to run a node is ignored. A
 *   node that is being removed counts while it is a member.
 * - Channels are idle while a bridge serves. A peer is asked only if there is a reason: it has left
 *   the successors, or it calls again. Members beat as soon as their bridge falls silent. Without
 *   a bridge, so do a host and its guests. All other channels stay idle: a class's beats would
 *   hold up the members' election.
 * - A channel to a member gets a *way back*, which replaces it without a relay (ways.ts). A page
 *   without a relay can also call through another tab (go-between.ts).
 */

import type { Branch, Channel, FromRtc, ToRtc } from "../protocol/workers";
import { Alarm, type Clock } from "../clock";
import { mayHost, type Signal, type Source, type Status } from "../protocol/frames";
import { randomKey } from "../client/keys";
import { addressesOf } from "./candidates";
import { addresseeOf, envelopeOf } from "./envelope";
import { GoBetween, type GoBetweenEvents, type OwnSignal } from "./go-between";
import { Listener } from "./listener";
import { Peer, type HostTerm, type Letter, type BeatPlan, type Partner } from "./peer";
import { pipeOf } from "./pipe";
import { Sleeper } from "./sleeper";
import { isWay, readWayMessage, type WayEvents } from "./ways";
import {
  BEAT_MS,
  CHANNELS_ACCEPTED,
  CHANNELS_WANTED,
  CONNECT_MS,
  PROBE_HOST_MS,
  IDLE_BEAT_MS,
  LATE_MS,
  LISTENERS_KEPT,
  OPENING_TICK_MS,
  PROBE_MS,
  REDIAL_BASE_MS,
  REDIAL_CAP_MS,
  RETURN_MS,
  SETTLED_MS,
  STANDBY_BEAT_MS,
  TOLD_MEMBERS,
} from "../timing";

/** The state of our own tab. */
export interface OwnState {
  readonly nodeId: string | undefined;
  /** The epoch that frames must have; 0 for none. */
  readonly epoch: number;
  readonly hosts: HostTerm;
  readonly branch?: Branch | undefined;
  /** This tab is not on its bridge's machine. */
  readonly remote: boolean;
  /** Tabs among the successors, in order. */
  readonly successors: readonly string[];
  /** Who may host, if the presenter decides that. */
  readonly helpers: Status["helpers"];
  /** A relay passes signals on. */
  readonly connected: boolean;
  /** That relay is a bridge. */
  readonly viaBridge: boolean;
  /** The host's heartbeats have stopped coming through it. */
  readonly bridgeSilent: boolean;
  readonly presenter: boolean;
}

/** What the browser can do. Firefox gives up an answer that it has waited on for 5 s. */
export type RtcAbility = "none" | "calls" | "calls and listens";

export interface PeersEvents extends Pick<GoBetweenEvents, "sign" | "admits"> {
  /** Send a command to the page. */
  toPage(order: ToRtc): void;
  /** Send a signal through the relay. */
  signal(frame: OwnSignal): void;
  /** A consensus frame for our node. */
  forNode(text: string): void;
  nodeLost(nodeId: string): void;
  /** Another tab waits for its bridge in vain. */
  woken(): void;
  /** A channel has opened or ended, or another tab hosts now. */
  channelsChanged(): void;
  /** A way back was completed or has ended, in either direction. */
  waysChanged(): void;
  /** A channel has opened through one of this page's ways back. */
  returned(peer: Peer): void;
  /** A message between a guest and a relay (relay-channels.ts), or about where a relay is. */
  relayMessage(peer: Peer, letter: Letter, text: string): void;
}

interface Link {
  readonly id: string;
  /** The node that we called; undefined for an incoming call. */
  readonly called: string | undefined;
  /** The tab that passes on its signals, if no relay does. */
  readonly through?: Peer | undefined;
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

function isOpening(peer: Peer | undefined): boolean {
  return peer === undefined || !(peer.open || peer.dormant);
}

/** Whether this page has opened the link through a way back. */
function isOwnWay({ id, called }: Link): boolean {
  return isWay(id) && called !== undefined;
}

function isHost(peer: Peer): boolean {
  return peer.hosts !== null;
}

export class Peers {
  readonly sleeper: Sleeper;
  readonly listener: Listener;
  /** The bridge does not answer, so its list of successors may be out of date. */
  keepsAll = false;
  private readonly goBetween: GoBetween;
  private readonly links = new Map<string, Link>();
  private readonly redials = new Map<string, Redial>();
  /** Channels whose peer is not identified yet, by link id. */
  private readonly channels = new Map<string, Channel>();
  private started = false;
  private readonly alarm: Alarm;
  private probeHostUntil = 0;
  /** When the list of successors will have settled. Without a bridge, pages differ in that. */
  private settledAt = 0;
  private own: OwnState = {
    nodeId: undefined,
    epoch: 0,
    hosts: null,
    remote: false,
    successors: [],
    helpers: null,
    connected: false,
    viaBridge: false,
    bridgeSilent: false,
    presenter: false,
  };

  constructor(
    private readonly clock: Clock,
    private readonly ability: RtcAbility,
    private readonly events: PeersEvents,
  ) {
    this.alarm = new Alarm(clock, (late) => this.tick(late > BEAT_MS));
    const ofWays = (outgoing: boolean): WayEvents => ({
      toPage: (order) => events.toPage(order),
      ofClient: (clientId) => this.ofClient(clientId),
      used: (id, partner, channel) => this.addUsedWay(id, partner, channel, outgoing),
      changed: () => {
        this.tickSoon();
        events.waysChanged();
      },
    });
    this.sleeper = new Sleeper(clock, ofWays(true));
    this.listener = new Listener(clock, ofWays(false));
    this.goBetween = new GoBetween({
      find: (to) => this.ofNode(to) ?? this.ofClient(to),
      sign: (words) => events.sign(words),
      admits: (...told) => events.admits(...told),
    });
  }

  /** Open channels. */
  get open(): readonly Peer[] {
    const open: Peer[] = [];
    for (const { peer } of this.links.values()) if (peer?.open === true) open.push(peer);
    return open;
  }

  /** The peer on this link, if the channel is open. */
  onLink(link: string): Peer | undefined {
    const peer = this.links.get(link)?.peer;
    return peer?.open === true ? peer : undefined;
  }

  /** From now on channels may be opened. */
  start(): void {
    if (this.started || this.ability === "none") return;
    this.started = true;
    this.tick(false);
  }

  /** Schedule a tick after a change. */
  private tickSoon(): void {
    if (this.started) this.alarm.within(OPENING_TICK_MS);
  }

  update(changes: Partial<OwnState>): void {
    const before = this.own;
    this.own = { ...before, ...changes };
    const { nodeId, hosts, viaBridge, bridgeSilent, successors } = this.own;
    const same = nodeId === before.nodeId && String(hosts) === String(before.hosts);
    // An idle channel may have died unnoticed, and a bridge can replace it.
    if (!same || (viaBridge && !before.viaBridge)) this.beatAll();
    else if (before.viaBridge && !viaBridge) this.beatAll({ idleToo: false });
    if (successors.join() !== before.successors.join()) {
      this.settledAt = this.clock.now() + SETTLED_MS * (viaBridge ? 1 : 1 + this.clock.random());
    }
    for (const node of before.successors) {
      if (!successors.includes(node)) this.checkAlive(this.ofNode(node));
    }
    if (this.started && bridgeSilent && !before.bridgeSilent) this.alarm.within(0);
    this.tickSoon();
  }

  // --- making them ---------------------------------------------------------------------------

  /** Handle a signal from the relay, or one that came `through` another tab. */
  handleSignal(frame: Signal, through?: Peer): void {
    const { link: id, source } = frame;
    const link = this.links.get(id);
    const addresses = addressesOf(frame.sdp);
    if (isWay(id) || (link !== undefined && link.through !== through)) return;
    switch (frame.kind) {
      case "offer":
        if (link !== undefined || source === null) break;
        this.forgetCallOf(source.client_id);
        if (!this.started || this.isFull() || this.ofClient(source.client_id) !== undefined) {
          this.checkAlive(this.ofClient(source.client_id));
          this.signal({ type: "signal", to: source.client_id, link: id, kind: "refuse" }, through);
          break;
        }
        this.addLink({ id, called: undefined, through, source, node: frame.node_id, addresses });
        this.events.toPage({ kind: "rtc", order: "answer", link: id, sdp: frame.sdp });
        break;
      case "answer":
        if (link?.called === undefined || link.source !== undefined || source === null) {
          break;
        }
        link.source = source;
        link.node = frame.node_id;
        link.addresses = addresses;
        this.events.toPage({ kind: "rtc", order: "accept", link: id, sdp: frame.sdp });
        this.createPeer(link);
        break;
      case "refuse":
        if (link?.called !== undefined && link.source === undefined) this.closeLink(link, true);
    }
  }

  /** Handle the page's report on a peer connection. */
  handleRtcReport(message: FromRtc): void {
    this.sleeper.handleRtcReport(message);
    this.listener.handleRtcReport(message);
    const link = this.links.get(message.link);
    if (link === undefined) return;
    switch (message.kind) {
      case "channel":
        this.channels.set(link.id, message.channel);
        this.createPeer(link);
        break;
      case "described": {
        const { called, source } = link;
        const to = called ?? source?.client_id;
        if (to === undefined) break;
        const kind = called === undefined ? "answer" : "offer";
        this.signal({ type: "signal", to, link: link.id, kind, sdp: message.sdp }, link.through);
        break;
      }
      case "undone":
        this.closeLink(link, true);
        break;
      case "reached":
    }
  }

  /** Call a node that a peer reaches, unless there is a channel or a call to it. */
  callThrough(through: Peer, node: string): void {
    if (node === this.own.nodeId || this.ofNode(node) !== undefined) return;
    const calls = [...this.links.values()].filter((one) => one.called && isOpening(one.peer));
    if (calls.length >= CHANNELS_WANTED || calls.some(({ called }) => called === node)) return;
    this.call(node, through);
  }

  /** Close all channels, because the page is leaving. A frozen page keeps its ways back. */
  closeAll({ frozen } = { frozen: false }): void {
    this.sleeper.endProbes();
    if (!frozen) this.endWays(() => true);
    for (const link of this.links.values()) this.closeLink(link, false);
    this.redials.clear();
  }

  /** Close the channels to these clients, and the ways from and to them. */
  closeTo(isOut: (source: Source) => boolean): void {
    for (const link of this.links.values()) {
      if (link.source !== undefined && isOut(link.source)) this.closeLink(link, false);
    }
    this.endWays(isOut);
  }

  /** The device may have slept. A laptop keeps its sockets, and its tab is often hidden. */
  woke(): void {
    this.sleeper.startAfresh();
    if (this.own.remote) this.listener.markStale();
    this.tickSoon();
  }

  /** The listeners to probe. One that may not host is left alone if it can come back by itself. */
  listWorthProbing(): string[] {
    const { helpers } = this.own;
    return this.sleeper.listeners
      .filter((one) => mayHost(one, helpers) || !this.listener.isAwaiting(one.client_id))
      .map(({ client_id }) => client_id);
  }

  /** A way back was used a moment ago, and may yet lead to a host. */
  get isReturning(): boolean {
    const since = this.clock.now() - RETURN_MS;
    return [...this.links.values()].some(
      (link) => isOwnWay(link) && (link.since > since || isOpening(link.peer)),
    );
  }

  private endWays(isOut: (source: Source) => boolean): void {
    this.sleeper.endAll(isOut);
    this.listener.endAll(isOut);
  }

  private signal(frame: OwnSignal, through: Peer | undefined): void {
    if (through === undefined) this.events.signal(frame);
    else this.goBetween.send(through, frame);
  }

  private call(node: string, through?: Peer): void {
    const id = randomKey();
    this.addLink({ id, called: node, through, source: undefined, node, addresses: [] });
    this.events.toPage({ kind: "rtc", order: "offer", link: id });
  }

  private addUsedWay(id: string, partner: Partner, channel: Channel, outgoing: boolean): void {
    this.addLink({ id, called: outgoing ? (partner.node ?? "") : undefined, ...partner });
    this.handleRtcReport({ kind: "channel", link: id, channel });
    const peer = this.links.get(id)?.peer;
    if (!outgoing) peer?.beat(this.beatPlanFor(peer));
    else if (this.own.remote) this.listener.markStale(); // it may be at a new address
  }

  private addLink(more: Omit<Link, "since" | "peer">): void {
    this.links.set(more.id, { ...more, since: this.clock.now(), peer: undefined });
    this.tickSoon();
  }

  /** Create the peer once both its channel and its identity are known. */
  private createPeer(link: Link): void {
    const channel = this.channels.get(link.id);
    const { source, node, addresses } = link;
    if (channel === undefined || source === undefined) return;
    this.channels.delete(link.id);
    link.peer = new Peer(link.id, { source, node, addresses }, pipeOf(channel), this.clock, {
      mayHost: () => {
        const { helpers, successors } = this.own;
        return mayHost(source, helpers) || successors.includes(node ?? "");
      },
      changed: (peer, before) => this.peerChanged(link, peer, before),
      received: (peer, letter, text) => this.received(peer, letter, text),
      ended: () => this.closeLink(link, false),
    });
  }

  private peerChanged(
    link: Link,
    peer: Peer,
    before: { node: string | null; open: boolean },
  ): void {
    this.tickSoon();
    if (!before.open) peer.beat(this.beatPlanFor(peer)); // it may have missed our first beat
    if (!before.open) this.redials.delete(link.called ?? link.node ?? "");
    if (!before.open && peer.open) this.closeDuplicates(link, peer);
    if (!before.open && isOwnWay(link)) {
      this.sleeper.want(peer);
      this.events.returned(peer);
    }
    const { node } = before;
    if (before.open && node !== null && node !== peer.node && this.ofNode(node) === undefined) {
      this.events.nodeLost(node);
    }
    const epochs = new Set([this.own, ...this.open].flatMap(({ hosts }) => hosts?.[0] ?? []));
    // One of these hosts may have gone with its laptop, and idle channels would not show that.
    if (epochs.size > 1 && peer.hosts) this.reportSilentPeers(new Set(), isHost);
    this.events.channelsChanged();
  }

  /**
   * If two calls crossed, or a dormant channel was replaced, keep the open one with the lowest name.
   * A way back replaces all older channels, except one that it may have crossed.
   */
  private closeDuplicates(opened: Link, { source }: Peer): void {
    const list = (): Link[] =>
      [...this.links.values()].filter(
        ({ peer }) => !isOpening(peer) && peer?.source.client_id === source.client_id,
      );
    for (const link of isWay(opened.id) ? list() : []) {
      const mayCross = (link.called === undefined) !== (opened.called === undefined);
      if (opened.since - link.since > (mayCross ? CONNECT_MS : 0)) this.closeLink(link, false);
    }
    const same = list();
    same.sort((one, other) => (one.id < other.id ? -1 : 1));
    // A dormant one with a lower name stays too, since the other end may have chosen it.
    const kept = same.findIndex(({ peer }) => peer?.open === true);
    for (const link of same.slice(kept + 1)) this.closeLink(link, false);
  }

  private closeLink(link: Link, failed: boolean): void {
    if (!this.links.delete(link.id)) return;
    this.tickSoon();
    const { peer } = link;
    const called = link.called ?? this.own.successors.find((node) => node === peer?.node);
    this.channels.delete(link.id);
    peer?.close();
    this.events.toPage({ kind: "rtc", order: "hangup", link: link.id });
    if (failed && called !== undefined) {
      const failures = (this.redials.get(called)?.failures ?? 0) + 1;
      const wait = Math.min(REDIAL_CAP_MS, REDIAL_BASE_MS * 2 ** (failures - 1));
      const at = this.clock.now() + wait * (0.5 + this.clock.random());
      this.redials.set(called, { failures, at });
    }
    if (peer?.open === true) this.reportDead(peer);
  }

  private reportDead(peer: Peer): void {
    if (peer.node !== null && this.ofNode(peer.node) === undefined) this.events.nodeLost(peer.node);
    this.events.channelsChanged();
  }

  /** Call the next wanted node, or close unneeded channels. */
  private callNextOrPrune(): void {
    const { connected, nodeId, successors } = this.own;
    if (!connected) return;
    const links = [...this.links.values()];
    if (links.some(({ called, peer }) => called !== undefined && isOpening(peer))) return;
    const member = this.isMember;
    const wanted = successors.slice(0, CHANNELS_WANTED).filter((node) => node !== nodeId);
    const now = this.clock.now();
    const reached = wanted.filter((node) => this.ofNode(node) !== undefined).length;
    if (!member && !this.own.viaBridge && reached > 0 && now < this.settledAt) {
      this.alarm.within(this.settledAt - now);
      return;
    }
    let complete = true;
    for (const node of wanted) {
      if (this.ofNode(node) !== undefined) continue;
      complete = false;
      // After a failure either side calls: the other one may not have noticed it.
      if (member && (nodeId ?? "") > node && !this.redials.has(node)) continue;
      if (now < (this.redials.get(node)?.at ?? 0)) continue;
      this.call(node);
      return;
    }
    // Everybody wants a channel to a member, whoever has called.
    if (!complete || member || !this.own.viaBridge || this.keepsAll) return;
    if (now < this.settledAt) {
      this.alarm.within(this.settledAt - now);
      return;
    }
    for (const link of links) {
      const node = link.peer?.node ?? "";
      if (link.called !== undefined && !successors.includes(node)) this.closeLink(link, false);
    }
  }

  /**
   * Ask the members for ways back, and give them as a member or to a page that has used one. Where
   * the presenter decides who may host, her remote may be the only member, so it asks every page.
   */
  private maintainWays(): void {
    const { presenter, remote, successors, helpers } = this.own;
    const [open, isRemote] = [this.open, presenter && remote];
    const members = successors.slice(0, CHANNELS_WANTED).filter((one) => one !== this.own.nodeId);
    const asksAll = isRemote && helpers !== null;
    this.sleeper.places = asksAll ? CHANNELS_ACCEPTED : LISTENERS_KEPT;
    for (const peer of asksAll ? open : members.flatMap((node) => this.ofNode(node) ?? [])) {
      this.sleeper.want(peer);
    }
    for (const peer of this.ability === "calls and listens" ? open : []) {
      if (!this.isMember && !isWay(peer.link) && !peer.source.presenter) continue;
      this.alarm.within(this.listener.maintain(peer, isRemote));
    }
  }

  /** Drop a client's unfinished calls: only its latest counts. */
  private forgetCallOf(clientId: string): void {
    for (const link of this.links.values()) {
      const { called, source, peer } = link;
      if (called === undefined && source?.client_id === clientId && peer?.open !== true) {
        this.closeLink(link, false);
      }
    }
  }

  private isFull(): boolean {
    const accepted = [...this.links.values()].filter(({ called }) => called === undefined);
    return accepted.length >= CHANNELS_ACCEPTED;
  }

  ofClient(clientId: string): Peer | undefined {
    return this.open.find(({ source }) => source.client_id === clientId);
  }

  // --- using them ----------------------------------------------------------------------------

  /** Send a consensus frame to the node that it names; false if there is no channel to it. */
  sendRaft(text: string): boolean {
    const to = addresseeOf(text);
    const peer = to === undefined ? undefined : this.ofNode(to);
    peer?.send("n", text);
    return peer !== undefined;
  }

  /** Tell the members not to rest, or ask them for the bridge. */
  tellMembers(letter: "w" | "f"): void {
    let members = this.own.successors.flatMap((node) => this.ofNode(node) ?? []);
    if (!this.isMember && members.length > TOLD_MEMBERS) {
      // They pass it on. The host may have gone with the bridge.
      members = members.filter((peer) => !isHost(peer));
      const first = Math.floor(this.clock.random() * members.length);
      members = [...members.slice(first), ...members.slice(0, first)].slice(0, TOLD_MEMBERS);
    }
    for (const member of members) member.send(letter, "");
  }

  /** Our node is among the successors. */
  get isMember(): boolean {
    return this.own.successors.includes(this.own.nodeId ?? "");
  }

  /** The peer's node is. */
  isSuccessor(peer: Peer): boolean {
    return this.own.successors.includes(peer.node ?? "");
  }

  /** These peers have not answered. Their channels end soon, unless they do. */
  doubt(peers: readonly Peer[]): void {
    for (const peer of peers) {
      peer.doubted = true;
      this.checkAlive(peer);
    }
  }

  /** Check now whether tabs have gone with the bridge. Only members act on that. */
  probe(): void {
    if (!this.isMember) return;
    this.probeHostUntil = this.clock.now() + PROBE_HOST_MS;
    this.reportSilentPeers(new Set(), (peer) => peer.mayBeOnLaptop);
  }

  /** Report each silent peer as lost, once. `reported` holds those already reported. */
  private reportSilentPeers(reported: Set<string>, matters: (peer: Peer) => boolean): void {
    const asked = this.clock.now();
    for (const peer of this.open) {
      if (matters(peer) && !peer.isBeingAsked) peer.beat(this.beatPlanFor(peer));
    }
    this.clock.after(PROBE_MS, () => {
      const now = this.clock.now();
      if (now - asked > PROBE_MS + LATE_MS) return;
      for (const peer of this.open) {
        if (peer.heardAt >= asked || peer.node === null || reported.has(peer.node)) continue;
        if (!matters(peer)) continue;
        reported.add(peer.node);
        peer.doubted = true;
        this.events.nodeLost(peer.node);
        if (isHost(peer)) this.events.channelsChanged();
      }
      if (now < this.probeHostUntil) {
        this.reportSilentPeers(reported, (peer) => isHost(peer) && matters(peer));
      }
    });
  }

  /** The peer that runs a node. */
  private ofNode(node: string): Peer | undefined {
    const there = this.open.filter((peer) => peer.node === node);
    return there.find(({ link }) => this.links.get(link)?.node === node) ?? there[0];
  }

  private received(peer: Peer, letter: Letter, text: string): void {
    if (letter === "w") this.events.woken();
    else if (letter === "n") this.receivedRaft(peer, text);
    else if (letter === "r") this.receivedAboutWay(peer, text);
    else if (letter === "g") {
      const signal = this.goBetween.receive(peer, text);
      if (signal !== undefined) this.handleSignal(signal, peer);
    } else this.events.relayMessage(peer, letter, text);
  }

  private receivedAboutWay(peer: Peer, text: string): void {
    const message = readWayMessage(text);
    if (message === undefined || ("id" in message && this.links.has(message.id))) return;
    this.sleeper.receive(peer, message);
    this.listener.receive(peer, message);
    this.tickSoon();
  }

  private receivedRaft(peer: Peer, text: string): void {
    const found = envelopeOf(text);
    const { nodeId, epoch: ours } = this.own;
    if (found === undefined || found.to !== nodeId || found.epoch !== ours || ours === 0) return;
    if (found.sender === peer.node && this.ofNode(found.sender) === peer) this.events.forNode(text);
  }

  /** Whether both ends of this channel are members. */
  private areMembers(peer: Peer): boolean {
    return this.isMember && this.isSuccessor(peer);
  }

  private beatPlanFor(peer: Peer): BeatPlan {
    const { nodeId, hosts, branch, remote, viaBridge, bridgeSilent } = this.own;
    const members = this.areMembers(peer);
    const replaceable = viaBridge && !(members && bridgeSilent);
    const idle = replaceable || !(members || hosts !== null || isHost(peer));
    const every = idle ? IDLE_BEAT_MS : members ? BEAT_MS : STANDBY_BEAT_MS;
    return { every, idle, replaceable, node: nodeId ?? null, hosts, branch, remote };
  }

  /** Send a beat; the channel closes soon unless the peer answers. */
  private checkAlive(peer: Peer | undefined): void {
    peer?.beat({ ...this.beatPlanFor(peer), every: STANDBY_BEAT_MS });
    this.tickSoon();
  }

  private beatAll({ idleToo } = { idleToo: true }): void {
    for (const { peer } of this.links.values()) {
      const plan = peer && this.beatPlanFor(peer);
      if (plan !== undefined && (idleToo || !plan.idle)) peer?.beat(plan);
    }
  }

  /** Send due beats, close dead channels, make the next call and schedule the next tick. */
  private tick(late: boolean): void {
    const now = this.clock.now();
    for (const link of this.links.values()) {
      const { peer } = link;
      const plan = peer && this.beatPlanFor(peer);
      const next = (plan && peer.tick(plan, late)) ?? OPENING_TICK_MS;
      const failed = isOpening(peer) && now - link.since > CONNECT_MS;
      // Browsers send twenty packets a second to a silent address, and the laptop brings its bridge.
      const isKept =
        plan?.replaceable === false && (this.isMember || peer?.mayBeOnLaptop === false);
      if (next === 0 && peer !== undefined && isKept) {
        peer.doze();
        this.reportDead(peer);
      } else if (failed && isWay(link.id) && plan?.replaceable === false) {
        peer?.doze(); // a frozen listener's browser connects, and its page answers on waking
      } else if (next === 0 || failed) this.closeLink(link, true);
      else this.alarm.within(next);
    }
    this.callNextOrPrune();
    this.maintainWays();
    for (const [node, { at }] of this.redials) {
      if (at > now) this.alarm.within(at - now);
      // Keep the backoff of a node that drops out of the successors only briefly.
      const gone = now - at > REDIAL_CAP_MS && !this.own.successors.includes(node);
      if (gone) this.redials.delete(node);
    }
  }
}
