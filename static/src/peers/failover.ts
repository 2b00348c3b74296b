/**
 * This folder keeps the group running over data channels when no bridge is left. This file decides
 * when to connect to a relaying tab, and when to return to a bridge.
 *
 * - If another tab hosts and the bridge has said so, all is well. If the bridge has not, it must
 *   answer within PROBE_MS, or this page connects to that tab.
 * - A guest of a tab moves to the tab that hosts now, and keeps trying until it is there.
 * - While there is no bridge, the host keeps looking for one. When it has found one, it tells its
 *   guests where, and they follow.
 * - A bridge that was cut off may have begun its own epoch meanwhile: see epoch-hold.ts.
 */

import type { EpochHold } from "./epoch-hold";
import type { Clock } from "../clock";
import type { ReconnectingSocket, AppFrame } from "../client/reconnecting-socket";
import { Dialer } from "../client/dialer";
import type { Status } from "../protocol/frames";
import { OWN_TAB, type RelayChannels } from "./relay-channels";
import { isLaterTerm } from "./peers";
import type { Facts, StatusTracker } from "../client/status";
import { isTab, type BridgeTargets, type Target } from "../client/targets";
import type { NodeSupervisor } from "../tab/node";
import type { Rest } from "../tab/rest";
import { BRIDGE_QUIET_MS, PROBE_MS } from "../timing";

/** Supplied by the rest of the runtime. */
export interface FailoverDependencies {
  readonly clock: Clock;
  readonly bridges: BridgeTargets;
  readonly socket: ReconnectingSocket;
  readonly relayChannels: RelayChannels;
  readonly epochHold: EpochHold;
  /** The node in this tab. */
  readonly node: NodeSupervisor;
  readonly rest: Rest;
  readonly status: StatusTracker;
  readonly handleFrame: (frame: AppFrame) => void;
  /** Ask for the whole state. */
  readonly resync: () => void;
}

export class Failover {
  /**
   * Looks for a better relay than the present tab. The socket's own dialer would not do: it stops
   * at the next frame, and a former host still sends them.
   */
  private readonly dialer: Dialer;
  /** The tab that we last tried to connect to. */
  private lastTabTried = "";

  constructor(private readonly deps: FailoverDependencies) {
    this.dialer = new Dialer(deps.clock, {
      opened: (socket, target) => deps.socket.adopt(socket, target),
      failed: () => undefined,
    });
    deps.bridges.addFallback(() => {
      const { target } = deps.relayChannels;
      return target === undefined ? [] : [target];
    });
  }

  private get facts(): Readonly<Facts> {
    return this.deps.status.facts;
  }

  /** A bridge or a tab has welcomed us. */
  connectedTo(target: Target): void {
    this.dialer.stop();
    this.lastTabTried = isTab(target.name) ? target.name : "";
  }

  disconnected(): void {
    this.dialer.stop();
    this.deps.epochHold.endConflict();
    this.lastTabTried = "";
  }

  /** We are connected to a bridge and have heard from it recently, or have no reason to. */
  get bridgeAlive(): boolean {
    const { socket, rest } = this.deps;
    return socket.connected && !isTab(this.facts.via) && rest.silentFor < BRIDGE_QUIET_MS;
  }

  /** The bridge is there and has a host to forward requests to. */
  get bridgeServes(): boolean {
    const { statusFresh, status } = this.facts;
    return this.bridgeAlive && statusFresh && status !== undefined && status.host !== null;
  }

  /** Connect to the tab that hosts now, unless the bridge knows of it or answers a ping. */
  followHostingTab(): void {
    const { bridges, clock, socket, relayChannels } = this.deps;
    const { target, latestHostTerm } = relayChannels;
    if (target === undefined || latestHostTerm === null) return;
    const { via, status } = this.facts;
    if (!socket.connected || isTab(via)) {
      if (target.name === this.lastTabTried) return;
      this.lastTabTried = target.name;
      // The laptop may be back. A socket that was begun while it was away takes seconds to try
      // again, and by then the guests would have left their host without a quorum.
      this.dialer.stop();
      if (!socket.connected) socket.redial();
      else if (target.name !== via) this.dialer.dial([target, ...bridges.origins]);
      return;
    }
    if (status !== undefined && !isLaterTerm(latestHostTerm, [status.epoch, status.term])) return;
    socket.probe();
    const asked = clock.now();
    clock.after(PROBE_MS, () => {
      const silent = socket.silentFor >= clock.now() - asked;
      if (silent && socket.connected && !isTab(this.facts.via)) socket.redial();
    });
  }

  /** While a tab relays, try the hosting tab and the bridges' addresses. Called periodically. */
  lookForBetterRelay(): void {
    const { bridges, socket, relayChannels } = this.deps;
    const { via, status } = this.facts;
    if (!socket.connected || !isTab(via) || this.dialer.dialing) return;
    const { target } = relayChannels;
    if (target !== undefined && target.name !== via) {
      this.dialer.dial([target, ...bridges.origins]);
    } else if (via === OWN_TAB || (status?.bridges.length ?? 0) > 0) {
      this.dialer.dial(bridges.origins);
    }
  }

  /** Whether to ignore a bridge's frame because it belongs to another history. */
  isFromOtherHistory(frame: AppFrame): boolean {
    const { epochHold } = this.deps;
    const { via, statusFresh } = this.facts;
    if (isTab(via) || statusFresh) return false;
    const { conflict } = epochHold;
    if (epochHold.isFromOtherHistory(frame)) return true;
    if (conflict !== undefined && epochHold.conflict === undefined) {
      // The bridge does not repeat what we have ignored. Its status holds unless it has joined us.
      const joined = "epoch" in frame && frame.epoch !== conflict.status?.epoch;
      if (conflict.status !== undefined && !joined) this.deps.handleFrame(conflict.status);
      this.deps.resync();
    }
    return false;
  }

  /** Record progress made without a bridge, or follow the bridge's history. Called often. */
  reconcileEpoch(): void {
    const { epochHold, node } = this.deps;
    const { via, statusFresh, status } = this.facts;
    if (isTab(via)) {
      const ours = statusFresh && status?.quorum === true && status.epoch === node.epoch;
      if (node.leadsWithQuorum || ours) epochHold.recordProgress();
    } else if (statusFresh && status !== undefined && !epochHold.holds) {
      this.moveNodeToEpoch(status.epoch);
    }
    const ignored = epochHold.giveUpIfOverdue();
    if (ignored !== undefined) this.adoptBridgeEpoch(ignored);
  }

  /** Give in to the bridge: process the status that we ignored, and fetch its state. */
  private adoptBridgeEpoch(status: Status): void {
    this.moveNodeToEpoch(status.epoch);
    this.deps.handleFrame(status);
    this.deps.resync();
  }

  /** Move our node to the bridge's epoch. */
  private moveNodeToEpoch(epoch: number): void {
    const { epochHold, node } = this.deps;
    const step = epochHold.stepTowards(epoch);
    if (step === "renew") node.handInAndRestart();
    if (step === "enter") node.deliverFrame(JSON.stringify({ type: "enter", epoch }));
  }

  /** Once we are connected to a bridge, send our relay's guests there. */
  sendGuestsToBridge(status: Status): void {
    const { relayChannels, node } = this.deps;
    const { via, welcome } = this.facts;
    if (!relayChannels.hasClients) return;
    if (via === undefined || isTab(via) || welcome === undefined) return;
    if (status.host === null) return; // the bridge's replica is not a member yet
    const current = { node_id: welcome.bridge, urls: [via], clients: 0 };
    const bridges = status.bridges.length > 0 ? status.bridges : [current];
    node.postIfUp({ kind: "bridges", bridges });
  }
}
