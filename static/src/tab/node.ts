/**
 * Starts and ends the node worker, and tells the bridge about it.
 *
 * - It starts after the page's first paint, since voting comes first, and only by invitation.
 * - `node_up` is sent when it has booted, and again on every new socket. So is `node_down` once it
 *   has ended (final-positions.ts).
 * - A handler that hangs ends its worker (watchdog.ts); the bridge learns which request it was,
 *   if the node has named it, so that no host runs it again. A new worker is a new node.
 * - Each restart waits longer than the last, until a worker has run for a while. After CRASHES
 *   crashes in CRASHES_MS it is not started again, and this tab votes but does not host. Hanging
 *   handlers do not count, or one bad request in each tab would leave no host. Nor does a worker
 *   that could not be loaded, as on bad Wi-Fi. Later loads of the page do not try either
 *   (`gaveUp`, crashes.ts), unless the app caused the crashes.
 * - A node whose epoch has given way hands in what others may not know, to this bridge or the next.
 *   A node id is never used in two histories, so the worker then comes up as a new node.
 * - If a reconnect leads to another bundle or another server, the worker is replaced.
 * - It never starts where the presenter has not let this device in. One that is up when the
 *   presenter removes the device keeps running until the bridge says that it has been replaced.
 * - A node without an epoch gets its settings only with its next other message. So the Python of a
 *   standby that was never a member stays asleep while its page loses the bridge.
 * - A member can *resign*: its `node_down` goes out at once, without waiting for Python, and none
 *   of its later frames does. The worker keeps its log, and comes up again as a new node.
 */

import * as v from "valibot";

import { NodeToNet, type HttpAccess, type NetToNode, type NodeStatus } from "../protocol/workers";
import { nothing, type Cancel, type Clock } from "../clock";
import {
  isLastRecalled,
  isRecalled,
  type Failure,
  type FinalPosition,
  type NodeDown,
  type RequestId,
  type Resign,
  type Sent,
  type Welcome,
} from "../protocol/frames";
import { tryParse } from "../protocol/json";
import { randomKey } from "../client/keys";
import { isTab } from "../client/targets";
import {
  CRASHES,
  CRASHES_MS,
  REPEAT_HAND_IN_MS,
  HAND_IN_MS,
  PROBE_MS,
  REBOOT_BASE_MS,
  REBOOT_CAP_MS,
} from "../timing";
import { FinalPositions } from "./final-positions";
import { GuestQueue } from "./guest-queue";
import { HeartbeatRepeater } from "./heartbeats";
import { PING, LivenessCheck, Watchdog } from "./watchdog";

/** The subset of Worker that is used here. */
export interface NodeWorker {
  onmessage: ((event: never) => void) | null;
  onerror: ((event: never) => void) | null;
  postMessage(text: string): void;
  terminate(): void;
}

/** The id and status of this tab's node, if it is up. */
export interface NodeChange {
  readonly nodeId: string | undefined;
  readonly node: NodeStatus | undefined;
}

export interface NodeEvents {
  /** Send our own frame to the bridge. */
  send(frame: Sent): void;
  /** Send a frame that the node has encoded. */
  sendText(text: string): void;
  changed(news: NodeChange): void;
  /** The node is up, and took this long to boot. */
  booted(milliseconds: number): void;
  failed(failure: Failure): void;
  /** It crashed too often, and is not tried again in this page. */
  gaveUp(): void;
  /** Send a frame to clients of this tab's relay (peers/relay-channels.ts). */
  toGuests(links: readonly string[], text: string): void;
  endGuest(link: string, code: number): void;
  /** Store text for the next load of this tab. */
  store(positions: string): void;
  /** Keep requests that no bridge may have. */
  keep(left: FinalPosition, items: unknown[]): void;
}

interface HandIn {
  readonly texts: readonly string[];
  /** The node has yielded to a tab, so each hosting tab gets it too. */
  readonly forTabs: boolean;
  sentAt: number;
}

/** How browsers and Python say that there is not enough memory. */
const NO_MEMORY = /out of memory|MemoryError|RangeError|could not allocate|allocation failed/i;

/** As in ftweb/bridge/pages/bundle_access.py. */
const BUNDLE_NONCE = "bundle";

/** As in ftweb/protocol/frames.py. */
const ERROR_CHARS = 2000;

/** Messages of which only the last counts, and on which a node without an epoch does not act. */
const SETTINGS: ReadonlySet<NetToNode["kind"]> = new Set(["bridge", "clock", "linked"]);

const UNSUPPORTED =
  "This browser is too old or too locked down to host. It takes part without hosting.";

export class NodeSupervisor {
  private worker: NodeWorker | undefined;
  private nodeId: string | undefined;
  private status: NodeStatus | undefined;
  private welcome: Welcome | undefined;
  /** The origin of the current or last bridge. */
  private origin: string;
  private connected = false;
  private allowed = false;
  /** The connection is to a bridge, so a worker's files can be loaded. */
  private viaBridge = false;
  private visible = true;
  private ahead = 0;
  private readonly finalPositions: FinalPositions;
  /** The node has resigned, and is not up again yet. */
  private resigned = false;
  /** Consensus may bypass the bridge, which then lacks what the node accepts. */
  private bypassed = false;
  /** The members to which this tab has a data channel. */
  private reaches: readonly string[] = [];
  /** The clients to which it has one. */
  private channels: readonly string[] = [];
  /** The clients that have a way back to it. */
  private ways: readonly string[] = [];
  /** The node is shutting down and has yet to hand in its requests. */
  private handingIn = false;
  /** `recalled` frames, buffered so that the whole series goes over one socket. */
  private recalled: string[] = [];
  /** What past nodes handed in, and when on this socket. Kept in case the socket was dead. */
  private handIns: HandIn[] = [];
  /** Consecutive worker failures, for the restart backoff. */
  private failures = 0;
  private upSince = Infinity;
  private startedAt = 0;
  private crashes: number[] = [];
  private blameDevice = true;
  /** This browser can never run Python. */
  private unsupported = false;
  private cancelTimer: Cancel = nothing;
  /** The end of the node's log. We learn it before any other node does. */
  private position: FinalPosition | undefined;
  /** The last {@link NodeSupervisor.claim} sent to the bridge, as JSON. */
  private claimed = "";
  private readonly unsentSettings = new Map<NetToNode["kind"], NetToNode>();
  private copied: (text: string) => void = nothing;
  private readonly guests = new GuestQueue((text) => this.worker?.postMessage(text));
  private readonly watchdog: Watchdog;
  private readonly liveness: LivenessCheck;
  private readonly heartbeats: HeartbeatRepeater;

  constructor(
    private readonly spawn: (url: string) => NodeWorker,
    /** The page's own origin. */
    private readonly home: string,
    private readonly clock: Clock,
    private readonly events: NodeEvents,
    /** Answers the challenge of the bridge at `origin`. */
    private readonly access: (origin: string, nonce: string) => HttpAccess,
    /** What an earlier load of this tab has stored. */
    positions = "",
    private readonly presenterToken = "",
  ) {
    this.finalPositions = new FinalPositions(positions);
    this.origin = home;
    this.watchdog = new Watchdog(clock, (request) => this.restartWithBackoff("stuck", request));
    this.liveness = new LivenessCheck(
      clock,
      () => this.worker?.postMessage(PING),
      () => (this.heartbeats.isBusy ? this.liveness.alive() : this.restartWithBackoff("stuck")),
    );
    this.heartbeats = new HeartbeatRepeater(clock, (text) => events.sendText(text));
  }

  /** The node is a member, so it receives the host's heartbeats. */
  get member(): boolean {
    return this.status !== undefined && this.status.role !== "observer";
  }

  /** The node's epoch; 0 while unknown. */
  get epoch(): number {
    return this.status?.epoch ?? 0;
  }

  /** The node is a member, and hears a majority or its leader. */
  get hasQuorum(): boolean {
    return this.member && this.status?.quorum === true;
  }

  /** The page is invited and may host. Repeated calls do not skip the backoff. */
  allow(): void {
    if (this.allowed) return;
    this.allowed = true;
    this.boot();
  }

  /** This device may not host, or not any more. */
  forbid(): void {
    this.allowed = false;
    if (this.nodeId === undefined) this.terminate();
  }

  /** The bridge can do without this node. */
  dismiss(): void {
    this.allowed = false;
    this.terminate();
  }

  /** A bridge or a relaying tab has welcomed us. */
  connect(welcome: Welcome, origin = this.home): void {
    const before = this.welcome;
    this.welcome = welcome;
    this.connected = true;
    this.viaBridge = !isTab(origin);
    if (this.viaBridge && origin !== this.origin) {
      this.origin = origin;
      // Its downloads from the last bridge may never end.
      if (this.nodeId === undefined && !this.resigned) this.terminate();
    }
    if (before !== undefined && this.worker !== undefined) {
      if (before.guid !== welcome.guid || before.bundle !== welcome.bundle) this.terminate();
    }
    if (before !== undefined && before.guid !== welcome.guid) {
      this.finalPositions.clear();
      this.handIns = [];
    }
    this.sendHandIns();
    if (this.viaBridge) {
      for (const down of this.finalPositions.forNewSocket()) this.events.send(down);
    }
    this.announce("node_up");
    if (this.worker !== undefined) this.post({ kind: "bridge", httpUrl: this.httpUrl });
    this.boot();
  }

  disconnect(): void {
    this.connected = false;
    // A hand-in has arrived if its socket to a bridge has outlived it for long.
    const now = this.clock.now();
    this.handIns = this.handIns.filter(
      ({ sentAt }) => !this.viaBridge || now - sentAt < REPEAT_HAND_IN_MS,
    );
    for (const one of this.handIns) one.sentAt = Infinity;
  }

  /** The bridge misses voters, which may be nodes of this tab's earlier pages. */
  reportEarlierNodes(): void {
    if (!this.connected || !this.viaBridge) return;
    for (const down of this.finalPositions.forMissingVoters()) this.events.send(down);
  }

  /** Set whether consensus may bypass the bridge. */
  setBypassed(bypassed: boolean): void {
    if (bypassed && !this.bypassed) this.storePositions();
    this.bypassed = bypassed;
  }

  /** Set the members to which this tab has a data channel. */
  setReachable(nodes: readonly string[]): void {
    this.reaches = nodes;
    this.announceIfChanged();
  }

  /** Set the clients to which this tab has a data channel, and those with a way back to it. */
  setChannels(clients: readonly string[], ways: readonly string[]): void {
    [this.channels, this.ways] = [clients, ways];
    this.announceIfChanged();
  }

  /** Leave, and come up as a new node. If a bridge has `asked`, only if it has our whole log. */
  resign(asked?: Resign): void {
    if (!this.member || this.handingIn || (asked && !isWithin(this.position, asked))) return;
    this.comeUpAgain("resigned");
  }

  /** The relay may have dropped the node. */
  announceAgain(): void {
    if (this.connected) this.announce("node_up");
  }

  private comeUpAgain(kind: "resigned" | "restart"): void {
    this.sendNodeDown("leaving");
    this.nodeId = this.status = this.position = undefined;
    this.guests.clear();
    this.heartbeats.forgetFrames();
    this.resigned = true;
    this.post({ kind, nodeId: randomKey() });
  }

  setVisible(visible: boolean): void {
    if (visible === this.visible) return;
    this.visible = visible;
    if (this.connected) this.announce("node_update");
  }

  /** Set how far the server's clock is ahead of this device's. */
  setClock(ahead: number): void {
    this.ahead = ahead;
    this.postIfUp({ kind: "clock", ahead });
  }

  /** Pass a frame to the node, if it is up. */
  deliverFrame(text: string): void {
    this.postIfUp({ kind: "frame", text });
  }

  /** Pass a message to the node, if it is up. */
  postIfUp(message: NetToNode): void {
    if (this.nodeId !== undefined) this.post(message);
  }

  /** Pass on a message from a guest of this tab's relay, or about one, if the node is up. */
  postFromGuest(message: NetToNode): void {
    if (this.nodeId !== undefined) this.guests.add(message);
  }

  /** Get the node's whole replica (ftweb/rejoin/tab_copy.py), or an empty text. */
  copy(done: (text: string) => void): void {
    this.copied = done;
    if (this.nodeId === undefined) done("");
    else this.post({ kind: "copy" });
  }

  /** The page goes away. */
  leave(): void {
    if (this.nodeId !== undefined) this.sendNodeDown("leaving");
    this.terminate();
    this.crashes = [];
    this.failures = 0;
    this.connected = false;
  }

  /** The bridge does not accept this node's id: another one is needed. */
  restartWithNewId(): void {
    if (this.worker !== undefined) this.restartWithBackoff("crashed");
  }

  /** Its epoch is over: let the node hand in its requests, then start a new one. */
  handInAndRestart(): void {
    // A node that is still booting has no epoch.
    if (this.nodeId === undefined || this.handingIn) return;
    this.handingIn = true;
    this.post({ kind: "over" });
    this.cancelTimer();
    this.awaitHandIn();
  }

  /** If this thread has stalled too, the node's answer may be in the queue. */
  private awaitHandIn(): void {
    const due = this.clock.now() + HAND_IN_MS;
    this.cancelTimer = this.clock.after(HAND_IN_MS, () => {
      if (this.clock.now() - due > PROBE_MS) this.awaitHandIn();
      else this.finishHandIn(false);
    });
  }

  private finishHandIn(answered: boolean): void {
    if (!this.handingIn) return;
    if (this.connected) this.sendHandIns();
    if (answered) {
      this.cancelTimer();
      this.handingIn = false;
      this.comeUpAgain("restart");
      return;
    }
    this.sendNodeDown("leaving");
    this.terminate();
    this.boot();
  }

  /** Send the hand-ins that have not gone over this socket. */
  private sendHandIns(): void {
    for (const one of this.handIns) {
      if (!(this.viaBridge || one.forTabs) || one.sentAt !== Infinity) continue;
      for (const text of one.texts) this.events.sendText(text);
      one.sentAt = this.clock.now();
    }
  }

  /** Collect a `recalled` frame. */
  private collectRecalled(text: string): void {
    this.recalled.push(text);
    if (!isLastRecalled(text)) return;
    const texts = this.recalled.splice(0);
    if (this.handingIn) this.handIns.push({ texts, forTabs: !this.viaBridge, sentAt: Infinity });
    else if (this.connected && this.viaBridge) for (const one of texts) this.events.sendText(one);
  }

  private boot(): void {
    const { welcome } = this;
    if (!this.allowed || !this.connected || !this.viaBridge || welcome === undefined) return;
    if (this.worker !== undefined || this.crashes.length >= CRASHES || this.unsupported) return;
    this.cancelTimer();
    const { origin } = this;
    const runtime = new URL(welcome.runtime, origin).href;
    let worker: NodeWorker;
    try {
      worker = this.spawn(new URL("node-worker.js", runtime).href);
    } catch (error) {
      // Older Safari has no nested workers.
      this.giveUpForGood(String(error));
      return;
    }
    this.worker = worker;
    this.startedAt = this.clock.now();
    worker.onmessage = (event: { data: unknown }) => {
      for (const line of String(event.data).split("\n")) {
        if (this.worker === worker) this.handleWorkerMessage(line);
      }
    };
    worker.onerror = (event: { message?: string }) =>
      this.workerFailed(event.message ?? "The worker's script could not be loaded.");
    this.post({
      kind: "start",
      runtime,
      bundleUrl: new URL(`/ftweb/bundle/${welcome.bundle}.zip`, origin).href,
      bundle: welcome.bundle,
      bundleProof: this.access(origin, BUNDLE_NONCE).proof,
      ...(this.presenterToken ? { presenterToken: this.presenterToken } : {}),
      visible: this.visible,
      welcome,
      httpUrl: this.httpUrl,
    });
  }

  private get httpUrl(): string {
    return new URL("/ftweb/http", this.origin).href.replace(/^http/, "ws");
  }

  private post(message: NetToNode): void {
    if (this.epoch === 0 && SETTINGS.has(message.kind)) {
      this.unsentSettings.set(message.kind, message);
      return;
    }
    this.postSettings();
    this.worker?.postMessage(JSON.stringify(message));
  }

  private postSettings(): void {
    for (const one of this.unsentSettings.values()) this.worker?.postMessage(JSON.stringify(one));
    this.unsentSettings.clear();
  }

  private handleWorkerMessage(text: string): void {
    const result = v.safeParse(NodeToNet, tryParse(text));
    if (!result.success) {
      console.warn(`ftweb: the node worker sent an invalid message: ${text}`);
      return;
    }
    const message = result.output;
    const handlerMs = (this.welcome?.limits.handler_seconds ?? 1) * 1000;
    switch (message.kind) {
      case "frame":
        if (isRecalled(message.text)) this.collectRecalled(message.text);
        else if (!this.resigned) {
          this.heartbeats.noteFrame(message.text);
          this.events.sendText(message.text);
        }
        break;
      case "handed_in":
        this.finishHandIn(true);
        break;
      case "copied":
        this.copied(message.text);
        break;
      case "keep":
        this.events.keep(message.left, message.items);
        break;
      case "begin":
        this.watchdog.begin(
          { client_id: message.clientId, session: message.session, serial: message.serial },
          message.viewMs ?? handlerMs,
        );
        if (message.viewMs !== undefined) this.heartbeats.beginView();
        break;
      case "group":
        this.watchdog.begin(undefined, handlerMs + message.milliseconds);
        break;
      case "end":
        this.watchdog.end();
        this.heartbeats.endView();
        break;
      case "wire_out":
        this.events.toGuests(message.links, message.text);
        break;
      case "wire_close":
        this.events.endGuest(message.link, message.code);
        break;
      case "pong":
        this.liveness.alive();
        this.guests.postBatch();
        break;
      case "up":
        this.nodeId = message.nodeId;
        if (!this.resigned) {
          this.upSince = this.clock.now();
          this.events.booted(Math.round(this.upSince - this.startedAt));
        }
        this.resigned = false;
        if (this.ahead !== 0) this.setClock(this.ahead);
        this.liveness.alive();
        this.events.changed({ nodeId: this.nodeId, node: undefined });
        if (this.connected) this.announce("node_up");
        break;
      case "challenged":
        this.post({ kind: "access", ...this.access(this.origin, message.nonce) });
        break;
      case "position":
        if (!this.resigned) this.positionChanged(message.left);
        break;
      case "status":
        if (!this.resigned) this.handleStatus(message);
        break;
      case "failed":
        if (message.stage === "browser") this.giveUpForGood(message.message);
        else this.workerFailed(`${message.stage}: ${message.message}`, message.stage === "app");
        break;
    }
  }

  private handleStatus(status: NodeStatus): void {
    this.status = status;
    if (this.epoch > 0) this.postSettings();
    if (status.role !== "leader") this.heartbeats.forgetFrames();
    this.events.changed({ nodeId: this.nodeId, node: status });
    this.announceIfChanged();
  }

  private positionChanged(position: FinalPosition): void {
    const before = this.position;
    this.position = position;
    const same =
      position.epoch === before?.epoch && position.voters.join() === before.voters.join();
    if (this.bypassed || !same) this.storePositions();
  }

  /** Where the node has left its earlier epochs, and where it would leave this one. */
  private get positions(): FinalPosition[] {
    return [...(this.status?.left ?? []), ...(this.position ? [this.position] : [])];
  }

  private storePositions(): void {
    this.events.store(this.finalPositions.toStore(this.positions));
  }

  private giveUpForGood(reason: string): void {
    this.unsupported = true;
    this.terminate();
    this.events.failed({ code: "node_failed", message: `${UNSUPPORTED} (${reason})` });
  }

  /** The worker threw, or could not boot. */
  private workerFailed(message: string, byApp = false): void {
    if (this.worker === undefined) return;
    // The page keeps working, so this is the author's only clue why no tab hosts.
    console.warn(`ftweb: the app does not run in this tab: ${message}`);
    this.events.failed({ code: "node_failed", message });
    // A broken app would fail anywhere, so do not blame this device.
    if (byApp) {
      this.blameDevice = false;
      // For the terminal. There is no node, so any id will do.
      const down = { node_id: randomKey(), error: message.slice(0, ERROR_CHARS) };
      if (this.connected) this.events.send({ type: "node_down", reason: "crashed", ...down });
    }
    // Any other failure before the node is up is a failed download, not a crash.
    const crashed = byApp || this.nodeId !== undefined || NO_MEMORY.test(message);
    if (crashed && this.connected && this.viaBridge) {
      const now = this.clock.now();
      this.crashes = [...this.crashes.filter((time) => now - time < CRASHES_MS), now];
      if (this.crashes.length === CRASHES && this.blameDevice) this.events.gaveUp();
    }
    this.restartWithBackoff("crashed");
  }

  private restartWithBackoff(reason: "stuck" | "crashed", request?: RequestId): void {
    if (this.nodeId !== undefined) this.sendNodeDown(reason, request);
    this.terminate();
    if (this.clock.now() - this.upSince >= CRASHES_MS) this.failures = 0;
    this.upSince = Infinity;
    const wait = Math.min(REBOOT_CAP_MS, REBOOT_BASE_MS * 2 ** this.failures++);
    this.cancelTimer = this.clock.after(wait, () => this.boot());
  }

  private sendNodeDown(reason: NodeDown["reason"], request?: RequestId): void {
    if (this.nodeId === undefined) return;
    const node_id = this.nodeId;
    const left = this.positions;
    const down: NodeDown = {
      type: "node_down",
      node_id,
      reason,
      ...(request === undefined ? {} : { request }),
      ...(left.length > 0 ? { left } : {}),
    };
    if (this.connected) this.events.send(down);
    this.storePositions();
    if (left.length > 0 || !this.connected || !this.viaBridge) this.finalPositions.add(down);
  }

  /** Terminate the worker without waiting for it. */
  private terminate(): void {
    this.cancelTimer();
    this.watchdog.end();
    this.liveness.end();
    this.heartbeats.endView();
    this.heartbeats.forgetFrames();
    const { worker } = this;
    this.worker = undefined;
    this.nodeId = undefined;
    this.status = undefined;
    this.position = undefined;
    this.handingIn = this.resigned = false;
    this.recalled = [];
    this.unsentSettings.clear();
    this.guests.clear();
    if (worker === undefined) return;
    worker.onmessage = worker.onerror = null;
    worker.terminate();
    this.events.changed({ nodeId: undefined, node: undefined });
  }

  private announceIfChanged(): void {
    if (this.connected && JSON.stringify(this.claim()) !== this.claimed) {
      this.announce("node_update");
    }
  }

  private announce(type: "node_up" | "node_update"): void {
    if (this.nodeId === undefined) return;
    const claim = this.claim();
    this.claimed = JSON.stringify(claim);
    this.events.send({ type, node_id: this.nodeId, visible: this.visible, ...claim });
  }

  /** The node's epoch, whether it leads, the epochs that it has left, and whom it reaches. */
  private claim(): Omit<
    Extract<Sent, { type: "node_up" | "node_update" }>,
    "type" | "node_id" | "visible"
  > {
    const { role, epoch = 0, term = 0, history, left = [] } = this.status ?? {};
    return {
      ...(epoch > 0 ? { epoch } : {}),
      ...(role === "leader" ? { leads: { epoch, term, ...(history ? { history } : {}) } } : {}),
      ...(left.length > 0 ? { left } : {}),
      ...(this.member && this.reaches.length > 0 ? { reaches: this.reaches } : {}),
      ...(this.member && this.viaBridge ? { channels: this.channels, ways: this.ways } : {}),
    };
  }
}

function isWithin(own: FinalPosition | undefined, { epoch, term, index }: Resign): boolean {
  return own?.epoch === epoch && (own.term < term || (own.term === term && own.index <= index));
}
