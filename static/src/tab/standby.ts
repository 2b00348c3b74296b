/**
 * What a tab does for the others: it runs a node if it is invited to. Invited or not, it keeps
 * channels to other tabs for when no bridge is left.
 *
 * Voting comes first, so a phone loads this after the first paint (entry/standby.ts). It then
 * catches up with what the runtime already knows.
 */

import { Alarm, type Clock } from "../clock";
import type { AppFrame, ReconnectingSocket } from "../client/reconnecting-socket";
import type { StatusTracker } from "../client/status";
import { isTab, type BridgeTargets, type Target } from "../client/targets";
import { Failover } from "../peers/failover";
import { RelayChannels, OWN_TAB } from "../peers/relay-channels";
import type { HostTerm } from "../peers/peer";
import { isOfAnotherEpoch, Peers } from "../peers/peers";
import { EpochHold } from "../peers/epoch-hold";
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
import { CHANNELS_WANTED, NODE_BACKLOG_BYTES, PEERS_AFTER_MS, QUIET_MS } from "../timing";
import { Invitation } from "./invitation";
import { NodeSupervisor, type NodeEvents, type NodeChange, type NodeWorker } from "./node";
import { Rest } from "./rest";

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
export interface StandbyDependencies {
  readonly clock: Clock;
  readonly bridges: BridgeTargets;
  readonly socket: ReconnectingSocket;
  readonly status: StatusTracker;
  /** The URL of this build's workers. */
  readonly runtime: string;
  /** The browser can make peer connections. */
  readonly rtc: boolean;
  /** What an earlier load of this tab has stored (final-positions.ts). */
  readonly positions: string;
  readonly visible: boolean;
  /** This device has crashed too often to run a node (crashes.ts). */
  readonly barred: boolean;
  spawnNode(url: string): NodeWorker;
  toPage(message: NetToPage): void;
  /** Answer the challenge that the bridge at `origin` sent on the node's socket for HTTP. */
  credentials(origin: string, nonce: string): HttpAccess;
  handleFrame(frame: AppFrame): void;
  /** Ask for the whole state. */
  resync(): void;
  /** The node has come, gone or changed. */
  nodeChanged(): void;
}

export class Standby {
  readonly rest: Rest;
  private readonly supervisor: NodeSupervisor;
  private readonly peers: Peers;
  private readonly relayChannels: RelayChannels;
  private readonly epochHold: EpochHold;
  private readonly failover: Failover;
  private readonly invitation: Invitation;
  private readonly silenceAlarm: Alarm;
  private bridgeSilent = false;
  /** When the present class began, according to bridges. */
  private began = 0;

  constructor(private readonly deps: StandbyDependencies) {
    const { clock, socket, status } = deps;
    const spawn = (url: string): NodeWorker => {
      const worker = deps.spawnNode(url);
      deps.toPage({ kind: "replica", running: true });
      return worker;
    };
    const access = (origin: string, nonce: string): HttpAccess => {
      const { proof, token, ticket } = deps.credentials(origin, nonce);
      return { proof, token: ticket ?? token };
    };
    const events: NodeEvents = {
      send: (frame) => socket.send(frame),
      sendText: (text) => this.fromNode(text),
      changed: (news) => this.nodeChanged(news),
      toGuests: (links, text) => this.relayChannels.sendToGuests(links, text),
      endGuest: (link, code) => this.relayChannels.closeGuest(link, code),
      booted: (bootMilliseconds) => status.update({ bootMilliseconds }),
      failed: (nodeError) => {
        status.update({ nodeError });
        this.publishReadiness();
      },
      gaveUp: () => deps.toPage({ kind: "barred" }),
      store: (positions) => deps.toPage({ kind: "positions", positions }),
    };
    const home = { origin: new URL(deps.runtime).origin, runtime: deps.runtime };
    this.supervisor = new NodeSupervisor(spawn, home, clock, events, access, deps.positions);
    this.epochHold = new EpochHold(clock, this.supervisor);
    this.rest = new Rest({
      clock,
      silentFor: () => socket.silentFor,
      wakeNode: () => this.supervisor.postIfUp({ kind: "wake" }),
      wakePeers: () => this.peers.wakeMembers(),
    });
    this.peers = new Peers(clock, deps.rtc, {
      toPage: (order) => deps.toPage(order),
      signal: (frame) => socket.send(frame),
      forNode: (text) => {
        const accepted = isAboutTabEpoch(text) ? !this.failover.bridgeAlive : this.usesChannels;
        if (accepted) this.supervisor.deliverFrame(text);
      },
      nodeLost: (nodeId) => this.reportLostNode(nodeId),
      woken: () => this.rest.woken(),
      channelsChanged: () => this.channelsChanged(),
      relayMessage: (peer, letter, text) => this.relayChannels.receive(peer, letter, text),
    });
    const toNode = (message: NetToNode): void => this.supervisor.postIfUp(message);
    const bridgeServes = (): boolean => this.failover.bridgeServes;
    this.relayChannels = new RelayChannels(this.peers, clock, { toNode, bridgeServes });
    this.failover = new Failover({
      clock,
      bridges: deps.bridges,
      socket,
      relayChannels: this.relayChannels,
      epochHold: this.epochHold,
      node: this.supervisor,
      rest: this.rest,
      status,
      handleFrame: (frame) => deps.handleFrame(frame),
      resync: () => deps.resync(),
    });
    this.invitation = new Invitation(clock, (frame) => socket.send(frame), deps.visible);
    this.silenceAlarm = new Alarm(clock, () => this.watchBridgeSilence());
    this.catchUp();
  }

  private catchUp(): void {
    const { clock, status, visible } = this.deps;
    const { connected, statusFresh, welcome, via, status: latest } = status.facts;
    if (this.deps.barred) status.update({ nodeError: BARRED, standby: "unable" });
    this.supervisor.setVisible(visible);
    this.clockMeasured();
    if (connected && welcome !== undefined && via !== undefined) this.handleWelcome(welcome, via);
    if (statusFresh && latest !== undefined) this.handleStatus(latest, true);
    clock.after(PEERS_AFTER_MS, () => this.peers.start());
  }

  /** Our node is a member, and does not rest. */
  get expectsHeartbeats(): boolean {
    return this.supervisor.member && !this.rest.resting;
  }

  /** `tick` may have work: no bridge serves this page, or its node is in another epoch. */
  get needsTicks(): boolean {
    const { via, statusFresh, status } = this.deps.status.facts;
    const { epoch } = this.supervisor;
    return !statusFresh || isTab(via) || (epoch > 0 && epoch !== status?.epoch);
  }

  // --- the page ----------------------------------------------------------------------------------

  setVisible(visible: boolean): void {
    // A hidden phone may stop at any moment. Without a bridge its vote is still worth more than its
    // resignation, which only a bridge can use.
    const local = this.deps.status.facts.welcome?.local === true;
    if (!visible && !local && !this.usesChannels) this.supervisor.resign();
    this.invitation.setVisible(visible);
    this.supervisor.setVisible(visible);
  }

  /** The page goes away, perhaps only for a while. */
  leave(): void {
    this.supervisor.resign(); // first: closing data channels can take longer than the page has left
    this.peers.closeAll();
    this.supervisor.leave();
    this.invitation.leave();
    this.allowOrForbidNode();
  }

  /** Let the node run jobs by the server's clock, should it host. */
  clockMeasured(): void {
    this.supervisor.setClock(this.deps.socket.ahead);
  }

  handleRtcReport(message: FromRtc): void {
    this.peers.handleRtcReport(message);
  }

  tick(): void {
    this.failover.reconcileEpoch();
    this.failover.lookForBetterRelay();
  }

  // --- the bridge --------------------------------------------------------------------------------

  /** Called on each welcome, before the status is updated. */
  beforeWelcome(target: Target): void {
    this.failover.connectedTo(target);
  }

  handleWelcome(welcome: Welcome, via: string): void {
    const bridge = !isTab(via);
    this.followDoor();
    this.relayChannels.identity = welcome;
    this.supervisor.connect(welcome, via);
    this.peers.update({ connected: true, viaBridge: bridge });
    this.supervisor.postIfUp({ kind: "linked", bridge });
    const { barred, runtime } = this.deps;
    if (bridge && !barred) this.invitation.connect(welcome.bridge, via !== new URL(runtime).origin);
  }

  /**
   * Close the channels to devices that are shut out. Tabs cannot check tickets, so when a class has
   * ended, only the channels to presenters stay.
   */
  followDoor(): void {
    const { welcome, via } = this.deps.status.facts;
    if (welcome?.door === undefined) return;
    const { began, removed } = welcome.door;
    const ended = !isTab(via) && began > this.began;
    if (ended) this.began = began;
    this.peers.closeTo(
      ({ presenter, device_id }) =>
        !presenter && (ended || removed.some((start) => device_id.startsWith(start))),
    );
  }

  /** Only a bridge can invite: a tab that relays may be anybody's. */
  handleInvite(): void {
    if (this.deps.barred || isTab(this.deps.status.facts.via)) return;
    this.invitation.invited = true;
    this.allowOrForbidNode();
  }

  handleResign(frame: Resign): void {
    if (!this.usesChannels) this.supervisor.resign(frame);
  }

  handleDisconnect(): void {
    this.supervisor.disconnect();
    this.invitation.disconnect();
    this.peers.update({ connected: false, viaBridge: false });
    this.failover.disconnected();
    const { via, welcome } = this.deps.status.facts;
    if (isTab(via)) return;
    // A bridge and the host on its laptop die together: find out now.
    this.supervisor.postIfUp({ kind: "linked", bridge: false });
    if (welcome !== undefined) this.reportLostNode(welcome.bridge);
    this.peers.probe();
  }

  /** The bridge refuses the node here, or its history is over. */
  handleError(code: string): void {
    if (code === "node_id_in_use") this.supervisor.restartWithNewId();
    if (code === "epoch_over" && !this.epochHold.holds) this.supervisor.handInAndRestart();
    if (code === "not_trusted") this.supervisor.dismiss();
  }

  /** Whether to ignore a bridge's frame because it belongs to another history. */
  isFromOtherHistory(frame: AppFrame): boolean {
    return this.failover.isFromOtherHistory(frame);
  }

  /** Handle an accepted status. `first` means the first on this connection. */
  handleStatus(status: Status, first: boolean): void {
    const { epoch, helpers } = status;
    this.allowOrForbidNode();
    // A node cannot go back to an earlier epoch, so replace it (see node.ts).
    if (first && !this.epochHold.holds && epoch > 0 && this.supervisor.epoch > epoch) {
      this.supervisor.handInAndRestart();
    }
    this.peers.update({
      epoch: this.supervisor.epoch || epoch,
      successors: this.tabSuccessors(status),
      helpers,
    });
    if (!status.quorum || status.provisional) this.supervisor.reportEarlierNodes();
    this.reportReachable();
    this.failover.reconcileEpoch();
    this.failover.sendGuestsToBridge(status);
  }

  handleSignal(frame: Signal): void {
    this.peers.handleSignal(frame);
  }

  // --- the node ----------------------------------------------------------------------------------

  /** Load Python only if the page is both invited and trusted. */
  private allowOrForbidNode(): void {
    if (this.invitation.invited && this.trusted) this.supervisor.allow();
    else this.supervisor.forbid();
    this.publishReadiness();
  }

  private get trusted(): boolean {
    const { welcome, status } = this.deps.status.facts;
    return welcome !== undefined && status !== undefined && mayHost(welcome, status.helpers);
  }

  private readiness({ nodeId, nodeError, via } = this.deps.status.facts): Readiness {
    if (nodeId !== undefined) return "ready";
    if (nodeError !== undefined || isTab(via) || !this.trusted) return "unable";
    return this.invitation.invited ? "loading" : "waiting";
  }

  private publishReadiness(): void {
    const { status } = this.deps;
    const standby = this.readiness();
    if (standby !== status.facts.standby) status.update({ standby });
  }

  /** A frame that the bridge has for the node in this tab. */
  forNode(text: string): void {
    if (this.epochHold.holds && isOfAnotherEpoch(text, this.supervisor.epoch)) return;
    this.supervisor.deliverFrame(text);
  }

  /** Whether consensus also uses data channels: the bridge is silent, or our relay has clients. */
  private get usesChannels(): boolean {
    return !this.failover.bridgeAlive || this.relayChannels.hasClients;
  }

  /**
   * Consensus frames go through the bridge. While it is silent they also use data channels: we
   * cannot tell which path is dead, and duplicates are harmless. At other times frames from
   * channels are ignored, since the bridge has not checked them.
   */
  private fromNode(text: string): void {
    const { socket, status } = this.deps;
    if (isRecalled(text)) {
      socket.sendText(text); // for the bridge only, whatever the backlog
      return;
    }
    this.supervisor.setBypassed(this.usesChannels);
    const sent = this.usesChannels && this.peers.sendRaft(text);
    const { via } = status.facts;
    if (via === OWN_TAB || (sent && isTab(via)) || isAboutTabEpoch(text)) return;
    if (socket.backlog <= NODE_BACKLOG_BYTES) socket.sendText(text);
  }

  /** The node in this tab has come up, ended or changed. */
  private nodeChanged({ nodeId, node }: NodeChange): void {
    const hosts: HostTerm = node?.hosting === true ? [node.epoch, node.term] : null;
    this.rest.setResting(node?.resting === true);
    this.peers.update({ nodeId, hosts, ...(node === undefined ? {} : { epoch: node.epoch }) });
    this.relayChannels.ownHostTerm = hosts;
    this.failover.followHostingTab();
    const { status } = this.deps;
    if (nodeId === undefined) {
      this.relayChannels.nodeEnded();
      this.deps.toPage({ kind: "replica", running: false });
    }
    const nodeError = nodeId === undefined ? status.facts.nodeError : undefined;
    const standby = this.readiness({ ...status.facts, nodeId, nodeError });
    status.update({ nodeId, node, nodeError, standby });
    this.invitation.cached ||= nodeId !== undefined;
    this.watchBridgeSilence();
    this.deps.nodeChanged();
  }

  // --- other tabs --------------------------------------------------------------------------------

  /** Unless it rests, a member gets constant traffic. Silence may mean that the laptop is gone. */
  private watchBridgeSilence(): void {
    const left = QUIET_MS - this.rest.silentFor;
    const bridgeSilent = this.expectsHeartbeats && left <= 0;
    if (bridgeSilent && !this.bridgeSilent) this.rest.wakeAll();
    if (bridgeSilent !== this.bridgeSilent) this.peers.update({ bridgeSilent });
    this.bridgeSilent = bridgeSilent;
    if (this.expectsHeartbeats) this.silenceAlarm.within(bridgeSilent ? QUIET_MS : left);
  }

  private channelsChanged(): void {
    this.deps.status.update({ channels: this.peers.open.length });
    this.reportReachable();
    this.relayChannels.dropClosedChannels();
    this.failover.followHostingTab();
  }

  /** Tell the bridge whom this tab could go on with (ftweb/relay/cover.py). */
  private reportReachable(): void {
    const successors = this.deps.status.facts.status?.successors ?? [];
    const reached = new Set(this.peers.open.map(({ node }) => node));
    this.supervisor.setReachable(
      successors.filter((node) => reached.has(node)).slice(0, CHANNELS_WANTED),
    );
  }

  /** The successors that are tabs. Bridges have no data channels. */
  private tabSuccessors(status: Status): string[] {
    const bridges = new Set(status.bridges.map(({ node_id }) => node_id));
    const { via, welcome } = this.deps.status.facts;
    if (!isTab(via)) bridges.add(welcome?.bridge ?? "");
    return status.successors.filter((node) => !bridges.has(node));
  }

  /** Report a lost node, unless a bridge is there: it reports losses sooner. */
  private reportLostNode(nodeId: string): void {
    if (this.failover.bridgeAlive) return;
    this.supervisor.deliverFrame(JSON.stringify({ type: "lost", node_id: nodeId }));
  }
}
