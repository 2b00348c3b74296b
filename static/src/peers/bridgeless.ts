/**
 * This folder keeps the group running over data channels when no bridge is left. This file decides
 * when to connect to a relaying tab, and when to return to a bridge.
 *
 * - If another tab hosts and the bridge has said so, all is well. If the bridge has not, it must
 *   answer within PROBE_MS, or this page connects to that tab.
 * - While there is no bridge, the host keeps looking for one. When it has found one, it tells its
 *   guests where, and they follow.
 * - A bridge that was cut off may have begun its own epoch meanwhile: see rejoin.ts.
 */

import type { Apart } from "./rejoin";
import type { NetToNode, NodeStatus } from "../protocol/workers";
import type { Clock } from "../clock";
import type { ReconnectingSocket, Payload } from "../client/reconnecting-socket";
import { Dialer } from "../client/dialer";
import type { Status } from "../protocol/frames";
import { OWN_TAB, type Joining } from "./guests";
import { isAfter } from "./peers";
import type { Facts } from "../client/status";
import { isTab, type Bridges, type Target } from "../client/targets";
import { BRIDGE_QUIET_MS, PROBE_MS } from "../timing";

/** Supplied by the rest of the runtime. */
export interface Surroundings {
  readonly clock: Clock;
  readonly bridges: Bridges;
  readonly socket: ReconnectingSocket;
  readonly joining: Joining;
  readonly apart: Apart;
  /** The node in this tab. */
  readonly node: { readonly epoch: number; readonly livesOn: boolean; renew(): void };
  readonly known: () => Readonly<Facts>;
  readonly toNode: (message: NetToNode) => void;
  readonly received: (frame: Payload) => void;
  /** Ask for the whole state. */
  readonly resync: () => void;
}

export class Bridgeless {
  /** Looks for a bridge while there is none. */
  private readonly seeker: Dialer;
  /** The tab that we last tried to connect to. */
  private sought = "";

  constructor(private readonly around: Surroundings) {
    this.seeker = new Dialer(around.clock, {
      opened: (socket, target) => around.socket.adopt(socket, target),
      failed: () => undefined,
    });
    around.bridges.add(() => {
      const { target } = around.joining;
      return target === undefined ? [] : [target];
    });
  }

  /** A bridge or a tab has welcomed us. */
  arrived(target: Target): void {
    this.seeker.stop();
    this.sought = isTab(target.name) ? target.name : "";
  }

  lost(): void {
    this.around.apart.over();
    this.sought = "";
  }

  /** We are connected to a bridge and have heard from it recently. */
  get bridgeIsThere(): boolean {
    const { socket, known } = this.around;
    return socket.connected && !isTab(known().via) && socket.quiet < BRIDGE_QUIET_MS;
  }

  /** The bridge is there and has a host to forward requests to. */
  get served(): boolean {
    const { heard, status } = this.around.known();
    return this.bridgeIsThere && heard && status !== undefined && status.host !== null;
  }

  /** Our node may have started or stopped hosting. */
  hosting(node: NodeStatus | undefined): void {
    this.around.joining.hosts = node?.hosting === true ? [node.epoch, node.term] : null;
    this.reconsider();
  }

  /** Connect to the tab that hosts now, unless the bridge knows of it or answers a ping. */
  reconsider(): void {
    const { clock, socket, joining, known } = this.around;
    const { target, host } = joining;
    if (target === undefined || host === null) return;
    const { via, status } = known();
    if (!socket.connected || isTab(via)) {
      if (target.name === this.sought) return;
      this.sought = target.name;
      socket.seek();
      return;
    }
    if (status !== undefined && !isAfter(host, [status.epoch, status.term])) return;
    socket.probe();
    const asked = clock.now();
    clock.after(PROBE_MS, () => {
      const silent = socket.quiet >= clock.now() - asked;
      if (silent && socket.connected && !isTab(known().via)) socket.seek();
    });
  }

  /** While a tab relays, try the bridges' addresses. Called periodically. */
  lookForBridge(): void {
    const { bridges, socket, known } = this.around;
    const { via, status } = known();
    if (!socket.connected || !isTab(via) || this.seeker.dialing) return;
    if (via === OWN_TAB || (status?.bridges.length ?? 0) > 0) this.seeker.dial(bridges.origins);
  }

  /** Whether to ignore a bridge's frame because it belongs to another history. */
  isForeign(frame: Payload): boolean {
    const { apart, known } = this.around;
    const { via, heard } = known();
    if (isTab(via) || heard) return false;
    const { meeting } = apart;
    if (apart.isForeign(frame)) return true;
    if (meeting !== undefined && apart.meeting === undefined) {
      // The bridge does not send again what we have ignored. Its status holds unless it has joined us.
      const joined = "epoch" in frame && frame.epoch !== meeting.status?.epoch;
      if (meeting.status !== undefined && !joined) this.around.received(meeting.status);
      this.around.resync();
    }
    return false;
  }

  /** Record progress made without a bridge, or follow the bridge's history. Called often. */
  stayTogether(): void {
    const { apart, known, node } = this.around;
    const { via, heard, status } = known();
    if (isTab(via)) {
      const ours = heard && status?.quorum === true && status.epoch === node.epoch;
      if (node.livesOn || ours) apart.goesOn();
    } else if (heard && status !== undefined && !apart.holds) {
      this.follow(status.epoch);
    }
    const told = apart.givesUp();
    if (told !== undefined) this.comeOver(told);
  }

  /** Give in to the bridge: process the status that we ignored, and fetch its state. */
  private comeOver(status: Status): void {
    this.follow(status.epoch);
    this.around.received(status);
    this.around.resync();
  }

  /** Move our node to the bridge's epoch. */
  private follow(epoch: number): void {
    const { apart, node, toNode } = this.around;
    const way = apart.wayTo(epoch);
    if (way === "renew") node.renew();
    if (way === "enter") {
      toNode({ kind: "frame", text: JSON.stringify({ type: "enter", epoch }) });
    }
  }

  /** Once we are connected to a bridge, send our relay's guests there. */
  fetchGuests(status: Status): void {
    const { joining, known, toNode } = this.around;
    const { via, welcome } = known();
    if (via === undefined || isTab(via) || welcome === undefined || !joining.busy) return;
    if (status.host === null) return; // the bridge's replica is not a member yet
    const here = { node_id: welcome.bridge, urls: [via], clients: 0 };
    const bridges = status.bridges.length > 0 ? status.bridges : [here];
    toNode({ kind: "bridges", bridges });
  }
}
