/** Shows the failover's state machine what the page knows, and does what it says. */

import { Dialer } from "../client/dialer";
import type { AppFrame } from "../client/reconnecting-socket";
import { isTab } from "../client/targets";
import { Alarm } from "../clock";
import type { Peer } from "../peers/peer";
import type { Peers } from "../peers/peers";
import { OWN_TAB, type RelayChannels } from "../peers/relay-channels";
import type { Change, State, Status } from "../protocol/frames";
import type { NodeSupervisor } from "../tab/node";
import type { Rest } from "../tab/rest";
import type { Browser, StandbyDependencies } from "../tab/dependencies";
import type { KeptRequests } from "../tab/kept-requests";
import { BRIDGE_QUIET_MS, PROBE_MS, TICK_MS } from "../timing";
import { Finder } from "./finder";
import { FailoverMachine, type Action, type Mode, type Paths, type View } from "./machine";
import { Seeker } from "./seeker";
import { StateHold } from "./state-hold";

export interface FailoverParts {
  readonly node: NodeSupervisor;
  readonly peers: Peers;
  readonly relayChannels: RelayChannels;
  readonly rest: Rest;
  readonly browser: Browser;
  readonly kept: KeptRequests;
}

export class Failover {
  readonly finder: Finder;
  readonly seeker: Seeker;
  private readonly machine: FailoverMachine;
  private readonly hold: StateHold;
  private readonly alarm: Alarm;
  /** The socket's own dialer would not do: it stops at the present relay's next frame. */
  private readonly dialer: Dialer;
  private lastPaths: Paths;
  private status: Status | undefined;
  /** What a bridge has sent of its present epoch during a meeting. */
  private deferred: { readonly epoch: number; readonly frames: AppFrame[] } = {
    epoch: 0,
    frames: [],
  };
  private cameFromTab = false;
  private answeredAt = -Infinity;

  constructor(
    private readonly deps: StandbyDependencies,
    private readonly parts: FailoverParts,
  ) {
    const { clock, socket, bridges, status } = deps;
    this.machine = new FailoverMachine(clock.now());
    this.hold = new StateHold(deps.answered, deps.shownEpoch);
    this.finder = new Finder(deps, parts, (origin) => this.found(origin));
    this.seeker = new Seeker(deps, parts);
    this.alarm = new Alarm(clock, () => this.review());
    this.dialer = new Dialer(clock, {
      opened: (opened, target) => socket.adopt(opened, target),
      failed: () => undefined,
    });
    bridges.addFallback(() => {
      const { host } = parts.relayChannels;
      return host === undefined ? [] : [host];
    });
    this.status = status.facts.statusFresh ? status.facts.status : undefined;
    this.lastPaths = this.machine.paths(this.view());
  }

  /** This is read for each frame, so silence is noticed here, and needs no timer. */
  get paths(): Paths {
    const silent = this.parts.rest.silentFor >= BRIDGE_QUIET_MS;
    if (this.machine.mode === (silent ? "bridged" : "doubting")) this.review();
    return this.lastPaths;
  }

  /** New requests must not overtake those that a node has yet to hand in. */
  get blocksRequests(): boolean {
    return this.cameFromTab && this.hold.waitsFor(this.status?.epoch ?? 0);
  }

  disconnected(): void {
    this.cameFromTab ||= isTab(this.deps.status.facts.via);
    this.status = undefined;
    this.deferred = { epoch: 0, frames: [] };
    this.dialer.stop();
    this.review();
  }

  /** Take a frame from the relay, and pass it on to the runtime now, later or never. */
  receive(frame: AppFrame): void {
    const { deps } = this;
    if (frame.type === "status") this.status = frame;
    if (frame.type === "pong" && frame.receipt !== undefined) {
      this.parts.kept.handleReceipt(frame.receipt);
    } else if (frame.type === "pong") {
      const news = frame.missing ? this.hold.answer(frame.missing, deps.clock.now()) : [];
      for (const one of news) deps.toPage(one);
    } else if (this.machine.mode !== "meeting" || ["signal", "invite"].includes(frame.type)) {
      deps.handleFrame(frame);
    } else if ("epoch" in frame && frame.epoch !== this.deferred.epoch) {
      this.deferred = { epoch: frame.epoch, frames: [frame] };
    } else this.deferred.frames.push(frame);
    if (frame.type === "status" || frame.type === "state" || frame.type === "pong") this.review();
  }

  /** Another page asks where the bridge is, or says so. */
  hear(peer: Peer, text: string): void {
    this.finder.hear(peer, text, !this.paths.withoutBridge);
  }

  /** Whether this frame of the stream has to stay off the screen for now. */
  holdsBack(frame: State | Change): boolean {
    return this.hold.take(frame, this.deps.clock.now());
  }

  /** Call whenever the relay, the node or the channels have changed. */
  review(): void {
    const { machine, hold } = this;
    const { socket } = this.deps;
    const [before, view] = [machine.mode, this.view()];
    const actions = machine.step(view);
    this.lastPaths = machine.paths(view);
    if (machine.mode !== before) this.changedFrom(before);
    this.seeker.review();
    if (!socket.running) return;
    for (const action of actions) this.take(action);
    const asks = socket.connected && machine.mode !== "meeting";
    const question = asks ? hold.question(view.now) : undefined;
    if (question !== undefined) socket.send(question);
    this.showMerging();
    this.alarm.within(Math.min(machine.wakeAt, asks ? hold.askAt : Infinity) - view.now);
  }

  private view(): View {
    const { clock, socket, status, bridges } = this.deps;
    const { node, relayChannels, rest } = this.parts;
    const { via, connected } = status.facts;
    const tab = via === OWN_TAB ? "own tab" : "tab";
    const relay = isTab(via) ? tab : "bridge";
    return {
      now: clock.now(),
      relay: connected ? relay : "none",
      via,
      status: this.status,
      silentFor: socket.silentFor,
      overdueFor: rest.silentFor,
      unansweredFor: socket.unansweredFor,
      host: relayChannels.host,
      epoch: node.epoch,
      term: status.facts.node?.term ?? 0,
      quorum: node.hasQuorum,
      member: node.member ? status.facts.nodeId : undefined,
      hasGuests: relayChannels.hasClients,
      severalBridges: bridges.severalBridges,
    };
  }

  private changedFrom(before: Mode): void {
    const { mode } = this.machine;
    const { peers, node, kept } = this.parts;
    this.answeredAt = -Infinity; // another relay may have been quicker, which ends that dial
    kept.setBridged(mode === "bridged");
    if (mode === "bridged") this.finder.endSearch();
    peers.update({ connected: mode !== "searching", viaBridge: this.lastPaths.followsRelay });
    if (before !== "meeting") return;
    this.dialer.stop();
    node.announceAgain(); // the bridge may have dropped it for its epoch
    for (const frame of this.deferred.frames.splice(0)) this.deps.handleFrame(frame);
  }

  private showMerging(): void {
    const { status } = this.deps;
    const merging = this.machine.mode === "meeting" || this.hold.waitsFor(this.status?.epoch ?? 0);
    if (!merging && this.status !== undefined) this.cameFromTab = false;
    if (merging === status.facts.merging) return;
    status.update({ merging });
    this.deps.followHost();
  }

  /** Whether the bridge is silent only because nothing is due, as it is for most pages. */
  private get isOnlyIdle(): boolean {
    const isAnswering = this.deps.socket.unansweredFor < PROBE_MS;
    return this.machine.mode === "doubting" && !this.parts.node.member && isAnswering;
  }

  private take(action: Action): void {
    const { socket, bridges } = this.deps;
    const { node, relayChannels } = this.parts;
    switch (action) {
      case "redial":
        socket.redial();
        break;
      case "dial host": {
        const { host } = relayChannels;
        if (host !== undefined) this.dialer.dial([host]);
        this.seeker.tellLesserHosts();
        break;
      }
      case "dial bridges":
        this.dialer.dial(bridges.origins);
        break;
      case "knock":
        this.finder.knock();
        break;
      case "search":
        if (!this.isOnlyIdle) this.finder.search();
        break;
      case "ping":
        socket.probe();
        break;
      case "send guests to bridge":
        node.postIfUp({ kind: "bridges", bridges: this.status?.bridges ?? [] });
        break;
      case "enter":
        node.deliverFrame(JSON.stringify({ type: "enter", epoch: this.status?.epoch }));
        break;
      case "follow": {
        const { host } = relayChannels;
        if (host) node.postIfUp({ kind: "follow", epoch: host.epoch, branch: host.branch });
        break;
      }
      case "hand in":
        node.handInAndRestart();
        break;
      case "resign":
        node.resign();
        break;
    }
  }

  /**
   * A dial that began while the bridge was away takes seconds to try again, and browsers delay
   * WebSockets that keep failing. Only the first answer counts, so a busy bridge is not hurried.
   */
  private found(origin: string): void {
    const { socket, bridges, clock, runtime, status } = this.deps;
    const { mode, wantsBridge } = this.machine;
    const isThere = socket.connected && origin === status.facts.via;
    if (isThere || !this.lastPaths.withoutBridge) return;
    if (origin !== new URL(runtime).origin) {
      const others = bridges.list.filter(({ node_id }) => node_id !== "");
      bridges.setList([...others, { node_id: "", urls: [origin], clients: 0 }]);
    }
    if (socket.connected && !wantsBridge) return;
    const isNews = clock.now() - this.answeredAt > 1.5 * TICK_MS;
    this.answeredAt = clock.now();
    if (!isNews) return;
    if (mode === "searching") socket.probe();
    else {
      this.dialer.dropStaleAttempts();
      // This one first: a dial of a host would replace the round, but keep an attempt that has begun.
      const answered = bridges.origins.filter(({ name }) => name === origin);
      this.dialer.dial([...answered, ...bridges.origins.filter(({ name }) => name !== origin)]);
    }
  }
}
