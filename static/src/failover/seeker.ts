/**
 * Looks for the class among the other tabs, when no bridge answers and no host is known.
 *
 * A *round* asks the peers who hosts. It then probes the listeners that have no channel or gave no
 * answer, one after the other, until a host is known (peers/sleeper.ts). A host that only a peer
 * reaches is called through that peer (peers/go-between.ts).
 *
 * - A page that has just woken begins at once. So does a member that reaches no other, and a page
 *   that a member has asked. Any other first leaves the members time for their election. Rounds
 *   become rarer the longer they fail.
 * - A member goes on with rounds although it has a host, soon rare ones, and calls the members that
 *   its peers reach. So two parts of a class find each other, and voters find their majority. A
 *   guest that moves to a better host tells the lesser one at once.
 * - To be asked is the sign that another device needs a host. The node may then begin an epoch
 *   (ftweb/rejoin/tab_epochs.py). A presenter's page that has been served by a tab needs no such
 *   sign: the teacher goes on while all phones are locked.
 */

import * as v from "valibot";

import { isTab } from "../client/targets";
import { Alarm } from "../clock";
import type { Peer } from "../peers/peer";
import type { Peers } from "../peers/peers";
import type { RelayChannels } from "../peers/relay-channels";
import { tryParse } from "../protocol/json";
import type { StandbyDependencies } from "../tab/dependencies";
import type { NodeSupervisor } from "../tab/node";
import {
  CHANNELS_WANTED,
  GROUP_WORKS_MS,
  ID_CHARS,
  JUST_WOKEN_MS,
  KNOCKING_MS,
  OPENING_TICK_MS,
  PROBE_MS,
  RARE_ROUND_MS,
  ROUND_CAP_MS,
  SUSPECT_MS,
  TICK_MS,
} from "../timing";

export interface SeekerParts {
  readonly peers: Peers;
  readonly relayChannels: Pick<RelayChannels, "host">;
  readonly node: Pick<NodeSupervisor, "member" | "postIfUp">;
}

const Node = v.pipe(v.string(), v.maxLength(ID_CHARS));

/** The nodes that a peer has a channel to. */
const Reached = v.object({
  host: v.nullable(Node),
  members: v.pipe(v.array(Node), v.maxLength(CHANNELS_WANTED)),
});

interface Round {
  /** The peers that have not answered. Other messages may be from before a sleep. */
  readonly asked: Set<Peer>;
  /** The listeners that are yet to be probed. */
  readonly left: string[];
  due: number;
}

export class Seeker {
  private readonly alarm: Alarm;
  private wokeAt = -Infinity;
  /** When a member last asked this page for a host. */
  private askedAt = -Infinity;
  /** Since when there has been neither a bridge nor a host. */
  private lostAt: number | undefined;
  /** Since when a tab has hosted a provisional epoch. Other parts may have begun theirs then. */
  private partedAt: number | undefined;
  private roundAt = -Infinity;
  private round: Round | undefined;

  constructor(
    private readonly deps: Pick<StandbyDependencies, "clock" | "socket" | "status">,
    private readonly parts: SeekerParts,
  ) {
    this.alarm = new Alarm(deps.clock, () => this.review());
  }

  /** The device may have slept, or changed its network. */
  woke(): void {
    this.wokeAt = this.deps.clock.now();
    [this.lostAt, this.round, this.roundAt] = [undefined, undefined, -Infinity];
    this.parts.peers.woke();
    this.review();
  }

  /** The page has sent a request, which may show that its socket is dead. */
  requested(): void {
    this.alarm.within(SUSPECT_MS);
  }

  /** A channel has opened through one of this page's ways back. */
  returned(peer: Peer): void {
    peer.send("h", "");
  }

  /** Name the best host to the other tabs that host, since they may have no channel to it. */
  tellLesserHosts(): void {
    const best = this.parts.relayChannels.host?.peer;
    for (const peer of this.parts.peers.open) {
      if (peer.hosts !== null && peer !== best) this.tellReached(peer);
    }
  }

  /** Another page asks who hosts, with an empty text, or answers that. */
  hear(peer: Peer, text: string): void {
    const { peers } = this.parts;
    if (text === "") {
      this.tellReached(peer);
      const isOwnDevice = peer.source.device_id === this.deps.status.facts.welcome?.device_id;
      const hasBetterLog = peers.isSuccessor(peer) && !this.parts.node.member;
      if (!isOwnDevice && !hasBetterLog) this.offerToHost();
      if (hasBetterLog) {
        this.askedAt = this.deps.clock.now();
        // An idle socket would take seconds to show that the laptop has gone.
        if (this.hasBridge) this.deps.socket.probe();
      }
      this.review();
      return;
    }
    this.round?.asked.delete(peer);
    const { success, output } = v.safeParse(Reached, tryParse(text));
    if (!success || this.hasBridge || this.roundAt === -Infinity) return;
    const members = this.parts.node.member && !this.hasHost ? output.members : [];
    for (const node of [output.host ?? [], members].flat()) peers.callThrough(peer, node);
  }

  /** Call whenever the relay, the node or the channels have changed. */
  review(): void {
    const { clock, socket, status } = this.deps;
    const { peers } = this.parts;
    const now = clock.now();
    peers.keepsAll = !this.hasBridge;
    if (!socket.running || this.hasBridge) this.stop(now);
    else {
      this.lostAt = this.hasHost ? undefined : (this.lostAt ?? now);
      if (this.round === undefined && now >= this.findNextRound(now)) this.beginRound(now);
      if (this.round !== undefined && now >= this.round.due) this.continueRound(now);
      this.alarm.within(Math.max(1, (this.round?.due ?? this.findNextRound(now)) - now));
    }
    const hasMeans = peers.sleeper.listeners.length > 0 || peers.open.length > 0;
    const searching =
      this.lostAt !== undefined && this.roundAt >= this.lostAt - TICK_MS && hasMeans;
    if (searching !== status.facts.searching) status.update({ searching });
  }

  private get hasBridge(): boolean {
    const { socket, status } = this.deps;
    return socket.connected && !isTab(status.facts.via) && socket.unansweredFor < SUSPECT_MS;
  }

  /** A host on the laptop has probably gone with a silent bridge, and its channel is idle. */
  private get hasHost(): boolean {
    const { socket, status } = this.deps;
    const { host } = this.parts.relayChannels;
    const isBridgeSilent = socket.connected && !isTab(status.facts.via);
    return host?.doubted === false && !(isBridgeSilent && host.peer?.mayBeOnLaptop === true);
  }

  /** Whether this page reaches a member other than itself, so that an election may be under way. */
  private get mayElect(): boolean {
    const { peers, node } = this.parts;
    return peers.open.some((peer) => !node.member || (peers.isSuccessor(peer) && !peer.doubted));
  }

  private stop(now: number): void {
    const { socket, status } = this.deps;
    [this.lostAt, this.round, this.roundAt] = [undefined, undefined, -Infinity];
    this.partedAt = undefined;
    this.parts.peers.sleeper.endProbes();
    const isAwaited =
      socket.unansweredFor > 0 || status.facts.pending > 0 || now - this.wokeAt < JUST_WOKEN_MS;
    if (socket.running && isAwaited) this.alarm.within(SUSPECT_MS - socket.unansweredFor);
  }

  /** Return when the next round is due. */
  private findNextRound(now: number): number {
    const { peers } = this.parts;
    const hasJustWoken = now - this.wokeAt < JUST_WOKEN_MS;
    if (peers.sleeper.listeners.length === 0 && peers.open.length === 0) return Infinity;
    if (hasJustWoken && this.roundAt === -Infinity) {
      // A bridge that is there needs a moment to answer.
      return this.wokeAt + (isTab(this.deps.status.facts.via) ? 0 : SUSPECT_MS);
    }
    if (this.lostAt === undefined) {
      // The first one waits too, since a takeover keeps the members busy.
      if (this.roundAt === -Infinity) this.roundAt = now;
      if (this.deps.status.facts.status?.provisional === true) this.partedAt ??= now;
      const isYoung = this.partedAt !== undefined && this.roundAt - this.partedAt < RARE_ROUND_MS;
      const pause = isYoung ? ROUND_CAP_MS : RARE_ROUND_MS;
      return this.parts.node.member ? this.roundAt + pause : Infinity;
    }
    const isAsked = now - this.askedAt < GROUP_WORKS_MS;
    const patience = hasJustWoken || isAsked ? 0 : this.mayElect ? GROUP_WORKS_MS : SUSPECT_MS;
    const lostFor = this.roundAt - this.lostAt;
    const pause = Math.min(Math.max(TICK_MS, lostFor / 4), ROUND_CAP_MS);
    return Math.max(
      this.lostAt + patience,
      this.roundAt + (lostFor > KNOCKING_MS ? RARE_ROUND_MS : pause),
    );
  }

  private beginRound(now: number): void {
    const { peers } = this.parts;
    const { welcome, via } = this.deps.status.facts;
    const due = now + (peers.open.length > 0 ? PROBE_MS : 0);
    this.roundAt = now;
    this.round = { asked: new Set(peers.open), left: peers.listWorthProbing(), due };
    for (const peer of peers.open) peer.send("h", "");
    if (welcome?.presenter === true && isTab(via)) this.offerToHost();
  }

  private continueRound(now: number): void {
    const { peers, node } = this.parts;
    const { round } = this;
    if (round === undefined) return;
    round.due = now + OPENING_TICK_MS;
    const silent = [...round.asked];
    round.asked.clear();
    peers.doubt(silent);
    if (this.hasHost && !node.member) round.left.length = 0;
    else if (peers.sleeper.isProbing || (!this.hasHost && peers.isReturning)) return;
    const next = round.left.findIndex((client) => peers.ofClient(client)?.doubted !== false);
    if (next < 0) this.round = undefined;
    else peers.sleeper.probe(round.left.splice(0, next + 1)[next] ?? "");
  }

  private tellReached(peer: Peer): void {
    peer.send("h", JSON.stringify(this.listReached(peer)));
  }

  private listReached(asker: Peer): v.InferOutput<typeof Reached> {
    const { peers, relayChannels } = this.parts;
    const others = this.hasBridge ? [] : peers.open.filter((one) => one !== asker && !one.doubted);
    const members = others
      .filter((one) => peers.isSuccessor(one))
      .flatMap(({ node }) => node ?? []);
    const host = others.find((one) => one === relayChannels.host?.peer);
    return { host: host?.node ?? null, members: members.slice(0, CHANNELS_WANTED) };
  }

  /** Let the node begin an epoch. One that is no member has an older log, and waits for the others. */
  private offerToHost(): void {
    const { node } = this.parts;
    if (this.hasBridge || this.hasHost) return;
    const lostFor = this.deps.clock.now() - (this.lostAt ?? Infinity);
    if (node.member || lostFor >= GROUP_WORKS_MS) node.postIfUp({ kind: "sought" });
  }
}
