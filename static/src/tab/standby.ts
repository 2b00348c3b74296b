/**
 * What a tab does for the others: it runs a node if it is invited to. Invited or not, it keeps
 * channels to other tabs for when no bridge is left.
 *
 * Voting comes first, so a phone loads this after the first paint (entry/standby.ts). It then
 * catches up with what the runtime already knows.
 */

import { Alarm } from "../clock";
import { isLive, LiveValues } from "../client/live";
import { isTab } from "../client/targets";
import { Failover } from "../failover/driver";
import { isRemoved, mayIntroduce } from "../peers/admission";
import { RelayChannels } from "../peers/relay-channels";
import type { HostTerm, Peer } from "../peers/peer";
import { isOfAnotherEpoch } from "../peers/envelope";
import type { OwnSignal } from "../peers/go-between";
import { Peers } from "../peers/peers";
import {
  isRecalled,
  mayHost,
  type Resign,
  type Signal,
  type Source,
  type Status,
  type Welcome,
} from "../protocol/frames";
import type { Readiness } from "../protocol/page-status";
import { isSignedBy } from "../protocol/senders";
import type { FromRtc, HttpAccess } from "../protocol/workers";
import {
  CHANNELS_WANTED,
  NAMED_CHANNELS,
  NODE_BACKLOG_BYTES,
  PEERS_AFTER_MS,
  QUIET_MS,
} from "../timing";
import type { Browser, StandbyDependencies } from "./dependencies";
import { Invitation } from "./invitation";
import { KeptRequests } from "./kept-requests";
import { NodeSupervisor, type NodeEvents, type NodeChange, type NodeWorker } from "./node";
import { Rest } from "./rest";

/** The channels that open within this time are reported together. */
const NAME_CHANNELS_MS = 1_000;

/** A signal is signed like a hello to this host, which no bridge has. */
const SIGNAL_HOST = "signal.invalid";

/** Returns the part of a signal that says whose channel it opens. Relays add to the rest. */
const describeKeys = ({ link, kind, sdp = "" }: OwnSignal): string =>
  JSON.stringify([link, kind, sdp.match(/a=fingerprint:.*/gi)]);

const BARRED = {
  code: "node_failed",
  message:
    "Tabs of this device crashed while they held a replica, perhaps for lack of memory. This one " +
    "takes part without one. Pages loaded an hour from now will try again.",
};

/** Whether a consensus frame is one of ftweb/rejoin/tab_epochs.py, which no relay passes on. */
function isAboutTabEpoch(text: string): boolean {
  return /^[^{]*\{[^{]*"kind":"stranded"/.test(text);
}

/** The class that the runtime loads. */
export function standbyIn(browser: Browser): new (deps: StandbyDependencies) => Standby {
  return class extends Standby {
    constructor(deps: StandbyDependencies) {
      super(deps, browser);
    }
  };
}

export class Standby {
  readonly rest: Rest;
  readonly failover: Failover;
  private readonly supervisor: NodeSupervisor;
  private readonly peers: Peers;
  private readonly relayChannels: RelayChannels;
  private readonly invitation: Invitation;
  private readonly live: LiveValues;
  private readonly silenceAlarm: Alarm;
  private readonly channelsAlarm: Alarm;
  private bridgeSilent = false;
  /** When the present class began, according to bridges. */
  private began = 0;

  constructor(
    private readonly deps: StandbyDependencies,
    browser: Browser,
  ) {
    const { clock, socket, status } = deps;
    const kept = new KeptRequests(deps, browser);
    const spawn = (url: string): NodeWorker => {
      const worker = deps.spawnNode(url);
      kept.prepareSealer();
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
      keep: (left, items) => kept.add(left, items),
    };
    const home = new URL(deps.runtime).origin;
    this.supervisor = new NodeSupervisor(
      spawn,
      home,
      clock,
      events,
      access,
      deps.positions,
      deps.presenterToken,
    );
    this.rest = new Rest({
      clock,
      silentFor: () => socket.silentFor,
      wakeNode: () => this.supervisor.postIfUp({ kind: "wake" }),
      wakePeers: () => this.peers.tellMembers("w"),
    });
    this.peers = this.createPeers(browser);
    this.relayChannels = new RelayChannels(this.peers, clock, {
      toNode: (message) => this.supervisor.postFromGuest(message),
      servesGuests: () => this.failover.paths.servesGuests,
      guestsChanged: () => this.failover.review(),
    });
    const { supervisor: node, peers, relayChannels, rest } = this;
    this.failover = new Failover(deps, { node, peers, relayChannels, rest, browser, kept });
    this.invitation = new Invitation(clock, (frame) => socket.send(frame), deps.visible);
    this.silenceAlarm = new Alarm(clock, () => this.watchBridgeSilence());
    this.channelsAlarm = new Alarm(clock, () => this.reportChannels());
    this.live = new LiveValues(clock, socket, (message) => deps.toPage(message));
    this.catchUp();
  }

  private createPeers({ cannotListen }: Browser): Peers {
    const { deps } = this;
    const ability = cannotListen === true ? "calls" : "calls and listens";
    const sign = (words: string): string => deps.credentials(`http://${SIGNAL_HOST}`, words).proof;
    return new Peers(deps.clock, deps.rtc ? ability : "none", {
      toPage: (order) => deps.toPage(order),
      signal: (frame) => {
        const isDoubted = deps.presenterToken !== "" && isTab(deps.status.facts.via);
        deps.socket.send(isDoubted ? { ...frame, proof: sign(describeKeys(frame)) } : frame);
      },
      sign,
      admits: (...told) => this.admits(...told),
      forNode: (text) => {
        const { withoutBridge, channels } = this.failover.paths;
        const accepted = isAboutTabEpoch(text) ? withoutBridge : channels;
        if (accepted) this.supervisor.deliverFrame(text);
      },
      nodeLost: (nodeId) => this.reportLostNode(nodeId),
      woken: () => this.rest.woken(),
      channelsChanged: () => this.channelsChanged(),
      waysChanged: () => {
        deps.status.update({ waysBack: this.peers.sleeper.phones });
        this.channelsAlarm.within(NAME_CHANNELS_MS);
      },
      returned: (peer) => this.failover.seeker.returned(peer),
      relayMessage: (peer, letter, text) => {
        if (letter === "f") this.failover.hear(peer, text);
        else if (letter === "h") this.hearSeeker(peer, text);
        else this.relayChannels.receive(peer, letter, text);
      },
    });
  }

  /** A page that asks for a host has missed its bridge, which may be gone or at a new address. */
  private hearSeeker(peer: Peer, text: string): void {
    if (text === "") {
      this.rest.woken();
      this.failover.hear(peer, text);
    }
    this.failover.seeker.hear(peer, text);
  }

  private catchUp(): void {
    const { clock, status, visible } = this.deps;
    const { connected, statusFresh, welcome, via, status: latest } = status.facts;
    if (this.deps.barred) status.update({ nodeError: BARRED, standby: "unable" });
    this.supervisor.setVisible(visible);
    this.clockMeasured();
    this.takeLiveOrders();
    if (connected && welcome !== undefined && via !== undefined) this.handleWelcome(welcome, via);
    if (statusFresh && latest !== undefined) this.handleStatus(latest);
    clock.after(PEERS_AFTER_MS, () => this.peers.start());
  }

  /** Our node is a member, and does not rest. */
  get expectsHeartbeats(): boolean {
    return this.supervisor.member && !this.rest.resting;
  }

  // --- the page ----------------------------------------------------------------------------------

  setVisible(visible: boolean): void {
    // A hidden phone may stop at any moment. Without a bridge its vote is still worth more than its
    // resignation, which only a bridge can use.
    const local = this.deps.status.facts.welcome?.local === true;
    if (!visible && !local && !this.failover.paths.channels) this.supervisor.resign();
    this.invitation.setVisible(visible);
    this.supervisor.setVisible(visible);
  }

  /** The page goes away, perhaps only for a while. If it is only frozen, it keeps its Python. */
  leave(frozen: boolean): void {
    // First: closing data channels can take longer than the page has left.
    if (!frozen || !this.failover.paths.channels) this.supervisor.resign();
    this.peers.closeAll({ frozen });
    if (frozen) return;
    this.supervisor.leave();
    this.invitation.leave();
    this.allowOrForbidNode();
  }

  /** Let the node run jobs by the server's clock, should it host. */
  clockMeasured(): void {
    this.supervisor.setClock(this.deps.socket.ahead);
  }

  takeLiveOrders(): void {
    for (const order of this.deps.liveOrders.splice(0)) this.live.handlePageMessage(order);
  }

  handleRtcReport(message: FromRtc): void {
    this.peers.handleRtcReport(message);
  }

  // --- the bridge --------------------------------------------------------------------------------

  handleWelcome(welcome: Welcome, via: string): void {
    const bridge = !isTab(via);
    this.followWelcome();
    this.live.connect();
    this.relayChannels.identity = welcome;
    this.peers.update({ remote: !welcome.local, presenter: welcome.presenter });
    this.supervisor.connect(welcome, via);
    this.failover.review();
    this.supervisor.postIfUp({ kind: "linked", bridge });
    const { barred } = this.deps;
    if (bridge && !barred) this.invitation.connect(welcome.bridge);
  }

  /** A welcome has come, or changed. */
  followWelcome(): void {
    this.failover.finder.followWelcome();
    this.followDoor();
  }

  /**
   * Close the channels to devices that are shut out. Tabs cannot check tickets, so when a class has
   * ended, only the channels to presenters stay.
   */
  private followDoor(): void {
    const { welcome, via } = this.deps.status.facts;
    if (welcome?.door === undefined) return;
    const { began } = welcome.door;
    const ended = !isTab(via) && began > this.began;
    if (ended) this.began = began;
    this.peers.closeTo((source) => (ended && !source.presenter) || isRemoved(source, welcome.door));
  }

  /** Whether to take a signal that another tab has passed on. */
  private admits(source: Source, goBetween: Peer, words: string, proof: string): boolean {
    const { welcome, status } = this.deps.status.facts;
    if (welcome === undefined || isRemoved(source, welcome.door)) return false;
    const isMember = this.peers.isSuccessor(goBetween);
    return (
      mayIntroduce(goBetween.source, isMember, welcome.door, status?.helpers ?? null) &&
      isSignedBy(source, proof, ["hello", "http", SIGNAL_HOST, words], welcome.sealing_key)
    );
  }

  /** Only a bridge can invite: a tab that relays may be anybody's. */
  handleInvite(): void {
    if (this.deps.barred || isTab(this.deps.status.facts.via)) return;
    this.invitation.invited = true;
    this.allowOrForbidNode();
  }

  handleResign(frame: Resign): void {
    if (!this.failover.paths.channels) this.supervisor.resign(frame);
  }

  handleDisconnect(): void {
    this.live.disconnect();
    this.supervisor.disconnect();
    this.invitation.disconnect();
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
    // The status says whether the node has to hand in, and it may have done so already.
    const { epoch } = this.supervisor;
    if (code === "epoch_over" && [0, this.deps.status.facts.status?.epoch].includes(epoch)) {
      this.supervisor.announceAgain();
    }
    if (code === "not_trusted") {
      this.supervisor.dismiss();
      // Where any device may host, this one is barred. The next status must not start Python again.
      if (this.trusted && !isTab(this.deps.status.facts.via)) this.invitation.invited = false;
    }
  }

  handleStatus(status: Status): void {
    const { epoch, helpers } = status;
    this.allowOrForbidNode();
    this.peers.update({
      epoch: this.supervisor.epoch || epoch,
      successors: this.tabSuccessors(status),
      helpers,
    });
    if (!status.quorum || status.provisional) this.supervisor.reportEarlierNodes();
    this.reportReachable();
  }

  /** A presenter is sent private data, so a relay in a tab cannot vouch that somebody is one. */
  handleSignal(frame: Signal): void {
    const { via, welcome } = this.deps.status.facts;
    if (frame.source?.presenter === true && frame.kind !== "refuse" && isTab(via)) {
      const words = ["hello", "http", SIGNAL_HOST, describeKeys(frame)];
      if (!isSignedBy(frame.source, frame.proof ?? "", words, welcome?.sealing_key ?? "")) return;
    }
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
    if (isLive(text)) {
      this.live.receive(text);
      return;
    }
    const { epoch } = this.supervisor;
    if (!this.failover.paths.followsRelay && epoch > 0 && isOfAnotherEpoch(text, epoch)) return;
    this.supervisor.deliverFrame(text);
  }

  private fromNode(text: string): void {
    const { socket } = this.deps;
    if (isRecalled(text)) {
      socket.sendText(text); // for the relay only, whatever the backlog
      return;
    }
    const { channels, relay } = this.failover.paths;
    this.supervisor.setBypassed(channels);
    const sent = channels && this.peers.sendRaft(text);
    if (relay === "never" || (sent && relay === "otherwise") || isAboutTabEpoch(text)) return;
    if (socket.backlog <= NODE_BACKLOG_BYTES) socket.sendText(text);
  }

  /** The node in this tab has come up, ended or changed. */
  private nodeChanged({ nodeId, node }: NodeChange): void {
    const hosts: HostTerm = node?.hosting === true ? [node.epoch, node.term] : null;
    this.rest.setResting(node?.resting === true);
    const { status } = this.deps;
    const epoch = this.supervisor.epoch || (status.facts.status?.epoch ?? 0);
    const branch = (hosts && node?.branch) ?? undefined;
    this.peers.update({ nodeId, hosts, branch, epoch });
    this.relayChannels.own = { hosts, branch };
    if (node === undefined) this.relayChannels.nodeEnded();
    if (nodeId === undefined) this.deps.toPage({ kind: "replica", running: false });
    else this.peers.start(); // others call it now, and a refusal would put them off for seconds
    const nodeError = nodeId === undefined ? status.facts.nodeError : undefined;
    const standby = this.readiness({ ...status.facts, nodeId, nodeError });
    status.update({ nodeId, node, nodeError, standby });
    this.invitation.cached ||= nodeId !== undefined;
    this.watchBridgeSilence();
    this.failover.review();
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
    this.channelsAlarm.within(NAME_CHANNELS_MS);
    this.relayChannels.dropClosedChannels();
    this.failover.review();
  }

  /** Tell the bridge whom this tab could go on with (ftweb/relay/redundancy.py). */
  private reportReachable(): void {
    const successors = this.deps.status.facts.status?.successors ?? [];
    const reached = new Set(this.peers.open.map(({ node }) => node));
    this.supervisor.setReachable(
      successors.filter((node) => reached.has(node)).slice(0, CHANNELS_WANTED),
    );
  }

  /** Tell the bridge which pages this tab could serve (ftweb/relay/survivors.py). */
  private reportChannels(): void {
    const clients = this.peers.open.map(({ source }) => source.client_id);
    const { sleepers } = this.peers.listener;
    this.supervisor.setChannels(
      clients.slice(0, NAMED_CHANNELS),
      sleepers.slice(0, NAMED_CHANNELS),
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
    if (!this.failover.paths.withoutBridge) return;
    if (this.supervisor.epoch === 0) return; // its Python knows no node, and need not be woken
    this.supervisor.deliverFrame(JSON.stringify({ type: "lost", node_id: nodeId }));
  }
}
