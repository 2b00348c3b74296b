/**
 * What a tab does for the others: it runs a node if it is invited to. Invited or not, it keeps
 * channels to other tabs for when no bridge is left.
 *
 * Voting comes first, so a phone loads this after the first paint (entry/standby.ts). It then
 * catches up with what the runtime already knows.
 */

import { Alarm, type Clock } from "../clock";
import type { Payload, ReconnectingSocket } from "../client/reconnecting-socket";
import type { StatusKeeper } from "../client/status";
import { isTab, type Bridges, type Target } from "../client/targets";
import { Bridgeless } from "../peers/bridgeless";
import { Joining, OWN_TAB } from "../peers/guests";
import { isOfAnotherEpoch, Peers } from "../peers/peers";
import { Apart } from "../peers/rejoin";
import {
  isRecalled,
  mayHost,
  type Resign,
  type Signal,
  type Status,
  type Welcome,
} from "../protocol/frames";
import type { Readiness } from "../protocol/page-status";
import type { FromRtc, HttpAccess, NetToNode, NetToPage } from "../protocol/workers";
import { CHANNELS_OF_MEMBERS, NODE_BACKLOG_BYTES, PEERS_AFTER_MS, QUIET_MS } from "../timing";
import { Invitation } from "./invitation";
import { NodeKeeper, type NodeEvents, type NodeNews, type NodeWorker } from "./node";

const BARRED = {
  code: "node_failed",
  message:
    "Tabs of this device crashed while they held a replica, perhaps for lack of memory. This one " +
    "takes part without one. Pages loaded an hour from now will try again.",
};

/** Whether a consensus frame is one of ftweb/rejoin/tab_epochs.py, which no relay passes on. */
function isAboutTabEpoch(text: string): boolean {
  return /^[^{]*\{[^{]*"kind":"(?:stranded|begun)"/.test(text);
}

/** Supplied by the rest of the runtime. */
export interface Page {
  readonly clock: Clock;
  readonly bridges: Bridges;
  readonly socket: ReconnectingSocket;
  readonly status: StatusKeeper;
  /** The URL of this build's workers. */
  readonly runtime: string;
  /** The browser can make peer connections. */
  readonly rtc: boolean;
  /** What an earlier load of this tab has stored (farewells.ts). */
  readonly positions: string;
  readonly visible: boolean;
  /** This device has crashed too often to run a node (crashes.ts). */
  readonly barred: boolean;
  spawnNode(url: string): NodeWorker;
  tell(message: NetToPage): void;
  /** Answer the challenge that the bridge at `origin` sent on the node's socket for HTTP. */
  access(origin: string, nonce: string): HttpAccess;
  received(frame: Payload): void;
  /** Ask for the whole state. */
  resync(): void;
  /** The node has come, gone or changed. */
  changed(): void;
}

export class Standby {
  private readonly nodes: NodeKeeper;
  private readonly peers: Peers;
  private readonly joining: Joining;
  private readonly apart: Apart;
  private readonly bridgeless: Bridgeless;
  private readonly invitation: Invitation;
  private readonly silence: Alarm;
  private silent = false;

  constructor(private readonly page: Page) {
    const { clock, socket, status } = page;
    const spawn = (url: string): NodeWorker => {
      const worker = page.spawnNode(url);
      page.tell({ kind: "replica", running: true });
      return worker;
    };
    const access = (origin: string, nonce: string): HttpAccess => page.access(origin, nonce);
    const events: NodeEvents = {
      send: (frame) => socket.send(frame),
      sendText: (text) => this.fromNode(text),
      changed: (news) => this.nodeChanged(news),
      toGuests: (links, text) => this.joining.tell(links, text),
      endGuest: (link, code) => this.joining.close(link, code),
      booted: (bootMilliseconds) => status.learn({ bootMilliseconds }),
      failed: (nodeError) => {
        status.learn({ nodeError });
        this.report();
      },
      gaveUp: () => page.tell({ kind: "barred" }),
      store: (positions) => page.tell({ kind: "positions", positions }),
    };
    const home = { origin: new URL(page.runtime).origin, runtime: page.runtime };
    this.nodes = new NodeKeeper(spawn, home, clock, events, access, page.positions);
    this.apart = new Apart(clock, this.nodes);
    this.peers = new Peers(clock, page.rtc, {
      order: (order) => page.tell(order),
      signal: (frame) => socket.send(frame),
      forNode: (text) => {
        const heard = isAboutTabEpoch(text) ? !this.bridgeless.bridgeIsThere : this.direct;
        if (heard) this.nodes.deliver(text);
      },
      lost: (nodeId) => this.suspect(nodeId),
      changed: () => this.channelsChanged(),
      joining: (peer, letter, text) => this.joining.hear(peer, letter, text),
    });
    const toNode = (message: NetToNode): void => this.nodes.pass(message);
    const served = (): boolean => this.bridgeless.served;
    this.joining = new Joining(this.peers, clock, { toNode, served });
    this.bridgeless = new Bridgeless({
      clock,
      bridges: page.bridges,
      socket,
      joining: this.joining,
      apart: this.apart,
      node: this.nodes,
      known: () => status.known,
      toNode,
      received: (frame) => page.received(frame),
      resync: () => page.resync(),
    });
    this.invitation = new Invitation(clock, (frame) => socket.send(frame), page.visible);
    this.silence = new Alarm(clock, () => this.listen());
    this.begin();
  }

  private begin(): void {
    const { clock, status, visible } = this.page;
    const { connected, heard, welcome, via, status: latest } = status.known;
    if (this.page.barred) status.learn({ nodeError: BARRED, standby: "unable" });
    this.nodes.show(visible);
    if (connected && welcome !== undefined && via !== undefined) this.welcomed(welcome, via);
    if (heard && latest !== undefined) this.followed(latest, true);
    clock.after(PEERS_AFTER_MS, () => this.peers.start());
  }

  /** Our node is a member, so it receives the host's heartbeats. */
  get member(): boolean {
    return this.nodes.member;
  }

  /** `tick` may have work: no bridge serves this page, or its node is in another epoch. */
  get unsettled(): boolean {
    const { via, heard, status } = this.page.status.known;
    const { epoch } = this.nodes;
    return !heard || isTab(via) || (epoch > 0 && epoch !== status?.epoch);
  }

  // --- the page ----------------------------------------------------------------------------------

  show(visible: boolean): void {
    // A hidden phone may stop at any moment. Without a bridge its vote is still worth more than its
    // resignation, which only a bridge can use.
    const local = this.page.status.known.welcome?.local === true;
    if (!visible && !local && !this.direct) this.nodes.resign();
    this.invitation.show(visible);
    this.nodes.show(visible);
  }

  /** The page goes away, perhaps only for a while. */
  leave(): void {
    this.peers.leave();
    this.nodes.leave();
    this.invitation.leave();
    this.admit();
  }

  hear(message: FromRtc): void {
    this.peers.hear(message);
  }

  tick(): void {
    this.bridgeless.stayTogether();
    this.bridgeless.lookForBridge();
  }

  // --- the bridge --------------------------------------------------------------------------------

  /** Called on each welcome, before the status is updated. */
  arrived(target: Target): void {
    this.bridgeless.arrived(target);
  }

  welcomed(welcome: Welcome, via: string): void {
    const bridge = !isTab(via);
    this.joining.self = welcome;
    this.nodes.connect(welcome, via);
    this.peers.learn({ connected: true, bridge });
    this.nodes.pass({ kind: "linked", bridge });
    const { barred, runtime } = this.page;
    if (bridge && !barred) this.invitation.connect(welcome.bridge, via !== new URL(runtime).origin);
  }

  /** Only a bridge can invite: a tab that relays may be anybody's. */
  invited(): void {
    if (this.page.barred || isTab(this.page.status.known.via)) return;
    this.invitation.held = true;
    this.admit();
  }

  askedToResign(frame: Resign): void {
    if (!this.direct) this.nodes.resign(frame);
  }

  lost(): void {
    this.nodes.disconnect();
    this.invitation.disconnect();
    this.peers.learn({ connected: false, bridge: false });
    this.bridgeless.lost();
    const { via, welcome } = this.page.status.known;
    if (isTab(via)) return;
    // A bridge and the host on its laptop die together: find out now.
    this.nodes.pass({ kind: "linked", bridge: false });
    if (welcome !== undefined) this.suspect(welcome.bridge);
    this.peers.probe();
  }

  /** The bridge refuses the node here, or its history is over. */
  refused(code: string): void {
    if (code === "node_id_in_use") this.nodes.replace();
    if (code === "epoch_over" && !this.apart.holds) this.nodes.renew();
    if (code === "not_trusted") this.nodes.dismiss();
  }

  /** Whether to ignore a bridge's frame because it belongs to another history. */
  isForeign(frame: Payload): boolean {
    return this.bridgeless.isForeign(frame);
  }

  /** Handle an accepted status. `first` means the first on this connection. */
  followed(status: Status, first: boolean): void {
    const { epoch, helpers } = status;
    this.admit();
    // A node cannot go back to an earlier epoch, so replace it (see node.ts).
    if (first && !this.apart.holds && epoch > 0 && this.nodes.epoch > epoch) this.nodes.renew();
    this.peers.learn({ epoch: this.nodes.epoch || epoch, successors: this.tabs(status), helpers });
    if (!status.quorum || status.provisional) this.nodes.missed();
    this.tellReach();
    this.bridgeless.stayTogether();
    this.bridgeless.fetchGuests(status);
  }

  signalled(frame: Signal): void {
    this.peers.signalled(frame);
  }

  // --- the node ----------------------------------------------------------------------------------

  /** Load Python only if the page is both invited and trusted. */
  private admit(): void {
    if (this.invitation.held && this.trusted) this.nodes.allow();
    else this.nodes.forbid();
    this.report();
  }

  private get trusted(): boolean {
    const { welcome, status } = this.page.status.known;
    return welcome !== undefined && status !== undefined && mayHost(welcome, status.helpers);
  }

  private readiness({ nodeId, nodeError, via } = this.page.status.known): Readiness {
    if (nodeId !== undefined) return "ready";
    if (nodeError !== undefined || isTab(via) || !this.trusted) return "unable";
    return this.invitation.held ? "loading" : "waiting";
  }

  private report(): void {
    const { status } = this.page;
    const standby = this.readiness();
    if (standby !== status.known.standby) status.learn({ standby });
  }

  /** A frame that the bridge has for the node in this tab. */
  forNode(text: string): void {
    if (this.apart.holds && isOfAnotherEpoch(text, this.nodes.epoch)) return;
    this.nodes.deliver(text);
  }

  /** Whether consensus also uses data channels: the bridge is silent, or our relay has clients. */
  private get direct(): boolean {
    return !this.bridgeless.bridgeIsThere || this.joining.busy;
  }

  /**
   * Consensus frames go through the bridge. While it is silent they also use data channels: we
   * cannot tell which path is dead, and duplicates are harmless. At other times frames from
   * channels are ignored, since the bridge has not checked them.
   */
  private fromNode(text: string): void {
    const { socket, status } = this.page;
    if (isRecalled(text)) {
      socket.sendText(text); // for the bridge only, whatever the backlog
      return;
    }
    this.nodes.bypass(this.direct);
    const sent = this.direct && this.peers.sendRaft(text);
    const { via } = status.known;
    if (via === OWN_TAB || (sent && isTab(via)) || isAboutTabEpoch(text)) return;
    if (socket.backlog <= NODE_BACKLOG_BYTES) socket.sendText(text);
  }

  /** The node in this tab has come up, ended or changed. */
  private nodeChanged({ nodeId, node }: NodeNews): void {
    this.peers.learn({
      nodeId,
      hosts: node?.hosting === true ? [node.epoch, node.term] : null,
      ...(node === undefined ? {} : { epoch: node.epoch }),
    });
    this.bridgeless.hosting(node);
    const { status } = this.page;
    if (nodeId === undefined) {
      this.joining.nodeEnded();
      this.page.tell({ kind: "replica", running: false });
    }
    const nodeError = nodeId === undefined ? status.known.nodeError : undefined;
    const standby = this.readiness({ ...status.known, nodeId, nodeError });
    status.learn({ nodeId, node, nodeError, standby });
    this.invitation.cached ||= nodeId !== undefined;
    this.listen();
    this.page.changed();
  }

  // --- other tabs --------------------------------------------------------------------------------

  /** A member gets constant traffic from its bridge. Silence may mean that the laptop is gone. */
  private listen(): void {
    const left = QUIET_MS - this.page.socket.quiet;
    const silent = this.member && left <= 0;
    if (silent !== this.silent) this.peers.learn({ silent });
    this.silent = silent;
    if (this.member) this.silence.within(silent ? QUIET_MS : left);
  }

  private channelsChanged(): void {
    this.page.status.learn({ channels: this.peers.open.length });
    this.tellReach();
    this.joining.changed();
    this.bridgeless.reconsider();
  }

  /** Tell the bridge whom this tab could go on with (ftweb/relay/cover.py). */
  private tellReach(): void {
    const successors = this.page.status.known.status?.successors ?? [];
    const reached = new Set(this.peers.open.map(({ node }) => node));
    this.nodes.reach(successors.filter((node) => reached.has(node)).slice(0, CHANNELS_OF_MEMBERS));
  }

  /** The successors that are tabs. Bridges have no data channels. */
  private tabs(status: Status): string[] {
    const bridges = new Set(status.bridges.map(({ node_id }) => node_id));
    const { via, welcome } = this.page.status.known;
    if (!isTab(via)) bridges.add(welcome?.bridge ?? "");
    return status.successors.filter((node) => !bridges.has(node));
  }

  /** Report a lost node, unless a bridge is there: it reports losses sooner. */
  private suspect(nodeId: string): void {
    if (this.bridgeless.bridgeIsThere) return;
    this.nodes.deliver(JSON.stringify({ type: "lost", node_id: nodeId }));
  }
}
