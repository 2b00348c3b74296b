/**
 * The net worker without its globals: joins the socket, the session, the state stream, the node and
 * the status.
 *
 * Timers and sockets run in a worker, because a hidden page gets only one tick a minute. The page
 * gets its answers through `tell`.
 */

import type { HttpAccess, NetToPage, PageToNet } from "./protocol/workers";
import { Alarm, type Clock } from "./clock";
import { ReconnectingSocket, type Payload } from "./client/reconnecting-socket";
import {
  BridgeAddress,
  PROTOCOL_VERSION,
  readStored,
  type Challenge,
  type ErrorFrame,
  type Hello,
  type Message,
  type Status,
  type Welcome,
} from "./protocol/frames";
import { Prover } from "./protocol/proof";
import { fingerprint } from "./protocol/tokens";
import type { NodeWorker } from "./tab/node";
import type { Page, Standby } from "./tab/standby";
import { follow, NOWHERE, type Position } from "./client/state";
import { Heard, Session } from "./client/session";
import { StatusKeeper } from "./client/status";
import { Bridges, isTab, type Socket, type Target } from "./client/targets";
import { IDLE_WATCH_MS, LEAP_MS, WATCH_MS } from "./timing";
import { Unanswered, type Left, type UnansweredEvents } from "./client/unanswered";

/** Supplied by the worker. */
export interface World {
  readonly clock: Clock;
  openSocket(url: string): Socket;
  spawnNode(url: string): NodeWorker;
  tell(message: NetToPage): void;
  /** Load the standby code, and call `loaded` once it is there. */
  loadStandby(loaded: (make: new (page: Page) => Standby) => void): void;
}

type Start = Extract<PageToNet, { kind: "start" }>;

export class Runtime {
  private readonly bridges: Bridges;
  private readonly socket: ReconnectingSocket;
  private readonly session = new Session();
  private readonly status: StatusKeeper;
  /** Undefined until it has been loaded. */
  private standby: Standby | undefined;
  private visible: boolean;
  private stream: Position = NOWHERE;
  private resyncing = false;
  /** The epoch that the bridge last reported. */
  private epoch = 0;
  private readonly heard = new Heard();
  private readonly watch: Alarm;
  /** The wall clock minus the monotonic one. It changes when the device sleeps. */
  private offset: number;
  private readonly unanswered: Unanswered;
  private prover: Prover;
  /** The token that may be sent: empty until a bridge has shown that it is the join token. */
  private joinToken = "";

  constructor(
    private readonly world: World,
    private readonly start: Start,
  ) {
    const { clock } = world;
    this.status = new StatusKeeper(clock, (status) => world.tell({ kind: "status", status }));
    const home = new URL(start.socketUrl.replace(/^ws/, "http")).origin;
    const remembered = readStored(BridgeAddress, start.bridges);
    this.bridges = new Bridges(home, (url) => world.openSocket(url), clock, remembered);
    this.socket = new ReconnectingSocket(this.bridges, clock, {
      hello: (target, challenge) => this.hello(target, challenge),
      welcomed: (welcome, target) => this.welcomed(welcome, target),
      received: (frame) => this.received(frame),
      forNode: (text) => this.standby?.forNode(text),
      lost: () => this.lost(),
      refused: (error, final) => this.refused(error, final),
    });
    const theirs = new Bridges(home, (url) => world.openSocket(url), clock, remembered);
    const leftEvents: UnansweredEvents = {
      hello: (target, challenge, before) => this.hello(target, challenge, before),
      sign: (before, guid, frame) => this.prover.sign(before, guid, frame),
      own: () => this.left,
      store: (unanswered) => world.tell({ kind: "unanswered", unanswered }),
      goOn: () => this.goOn(),
    };
    this.unanswered = new Unanswered(start.unanswered, clock, theirs, leftEvents, start.page);
    this.visible = start.visible;
    this.offset = clock.wall() - clock.now();
    this.watch = new Alarm(clock, (late) => this.tick(late));
    this.socket.start();
    this.prover = new Prover(start.secrets); // slow on a phone, so do it while the socket opens
  }

  /** Handle a message from the page. */
  hear(message: Exclude<PageToNet, Start>): void {
    switch (message.kind) {
      case "painted":
        this.world.loadStandby((make) => this.standBy(make, message.barred));
        break;
      case "channel":
      case "described":
      case "undone":
        this.standby?.hear(message);
        break;
      case "request": {
        const limit = this.status.known.welcome?.limits.pending_requests ?? 0;
        this.session.request(message.id, message.payload, limit, this.now());
        break;
      }
      case "abort":
        this.session.abort(message.id);
        this.unanswered.note(); // before the page is told, so that a reload cannot send it
        break;
      case "visible":
        this.show(message.visible);
        if (message.visible) this.probe();
        break;
      case "probe":
        this.probe();
        break;
      case "resync":
        this.resync();
        break;
      case "continue":
        this.socket.send({ type: "continue" });
        break;
      case "leave":
        this.leave();
        break;
      case "return":
        this.show(message.visible);
        this.socket.start();
        this.unanswered.resume(message.unanswered);
        break;
      case "close":
        this.status.learn({ ended: true });
        this.session.close();
        this.leave();
        break;
    }
    this.flush();
  }

  private standBy(make: new (page: Page) => Standby, barred = false): void {
    const { world, start, bridges, socket, status, visible } = this;
    this.standby = new make({
      clock: world.clock,
      bridges,
      socket,
      status,
      runtime: start.runtime,
      rtc: start.rtc,
      positions: start.positions ?? "",
      visible,
      barred,
      spawnNode: (url) => world.spawnNode(url),
      tell: (message) => world.tell(message),
      access: (origin, nonce) => this.access("http", origin, nonce),
      received: (frame) => this.received(frame),
      resync: () => this.resync(),
      changed: () => this.expect(),
    });
  }

  private show(visible: boolean): void {
    this.visible = visible;
    this.standby?.show(visible);
  }

  private probe(): void {
    this.socket.probe();
    this.unanswered.probe();
  }

  private leave(): void {
    this.unanswered.stop();
    this.standby?.leave();
    this.socket.stop();
  }

  private now(): number {
    return this.world.clock.now();
  }

  /** The credentials that answer a bridge's challenge. */
  private access(
    endpoint: "socket" | "http",
    origin: string,
    nonce: string,
    page = this.start.page,
  ): HttpAccess {
    return { proof: this.prover.hello(page, endpoint, origin, nonce), token: this.joinToken };
  }

  /** The page may have been given the presenter token in place of the join token. */
  private recogniseToken({ nonce, join, presenter }: Challenge): void {
    const { token, secrets } = this.start;
    const mine = fingerprint(token, nonce);
    if (mine === join) this.joinToken = token;
    if (mine === presenter && secrets.presenterToken === "") {
      this.prover = new Prover({ ...secrets, presenterToken: token });
    }
  }

  private hello({ name }: Target, challenge?: Challenge, page?: string): Hello {
    if (challenge !== undefined) this.recogniseToken(challenge);
    const message_index = this.heard.since;
    return {
      type: "hello",
      version: PROTOCOL_VERSION,
      ...(challenge === undefined || isTab(name)
        ? {}
        : this.access("socket", name, challenge.nonce, page)),
      ...(this.stream.epoch > 0 ? { epoch: this.stream.epoch } : {}),
      ...(this.stream.index > 0 ? { state_index: this.stream.index } : {}),
      ...(message_index > 0 ? { message_index } : {}),
    };
  }

  private welcomed(welcome: Welcome, target: Target): void {
    const before = this.status.known.welcome;
    const another = before !== undefined && before.guid !== welcome.guid;
    this.resyncing = false;
    this.standby?.arrived(target);
    if (isTab(target.name) && before !== undefined) {
      // Keep the fields that only a bridge can supply.
      const { join_url, join_code, runtime, local } = before;
      welcome = { ...welcome, join_url, join_code, runtime, local };
    }
    welcome = { ...welcome, sealing_key: this.sealingKey(welcome, target) };
    this.status.learn({
      welcome,
      connected: true,
      via: target.name,
      bridges: this.bridges.shown,
      heard: false,
      error: undefined,
    });
    this.world.tell({ kind: "welcome", welcome, another });
    if (another) {
      this.session.reset();
      this.epoch = 0;
      this.heard.forget();
      this.resync();
    }
    this.standby?.welcomed(welcome, target.name);
    this.flush();
  }

  /**
   * The presenters' sealing key is pinned to the first welcome. Only a new server at the page's own
   * origin may replace it, since the page's scripts come from there too.
   */
  private sealingKey({ guid, sealing_key }: Welcome, target: Target): string {
    const before = this.status.known.welcome;
    if (before === undefined) return sealing_key;
    const home = new URL(this.start.runtime).origin;
    return before.guid !== guid && target.name === home ? sealing_key : before.sealing_key;
  }

  private received(frame: Payload): void {
    const { heard } = this.status.known;
    if (this.standby?.isForeign(frame) === true) return;
    switch (frame.type) {
      case "session":
        this.session.opened(frame.session, this.now());
        break;
      case "reply":
        this.session.replied(frame, this.now());
        break;
      case "outcome":
        this.session.outcome(frame, this.now());
        break;
      case "message":
        this.message(frame);
        break;
      case "status":
        this.enter(frame.epoch);
        if (!isTab(this.status.known.via) || frame.bridges.length > 0) this.learn(frame.bridges);
        this.readdress(frame);
        this.status.learn({ status: frame, heard: true });
        this.unanswered.hosted(frame.host !== null);
        this.goOn();
        this.standby?.followed(frame, !heard);
        break;
      case "invite":
        this.standby?.invited();
        break;
      case "resign":
        this.standby?.askedToResign(frame);
        break;
      case "signal":
        this.standby?.signalled(frame);
        break;
      case "state":
      case "change":
        this.enter(frame.epoch);
        switch (follow(this.stream, frame)) {
          case "apply":
            this.stream = { epoch: frame.epoch, index: frame.index };
            if (frame.type === "state") this.resyncing = false;
            this.world.tell({ kind: "stream", frame });
            break;
          case "gap":
            this.resync();
            break;
          case "seen":
            break;
        }
    }
    this.flush();
  }

  /** Enter an epoch. Log indexes from different epochs cannot be compared. */
  private enter(epoch: number): void {
    // 0 means that the bridge has just started and does not know the epoch yet.
    if (epoch === this.epoch || epoch === 0) return;
    if (this.epoch > 0) this.heard.forget();
    this.epoch = epoch;
    this.session.enter(epoch);
  }

  private learn(bridges: Status["bridges"]): void {
    const text = JSON.stringify(bridges);
    if (text === JSON.stringify(this.bridges.list)) return;
    this.bridges.learn(bridges, this.status.known.via);
    this.unanswered.learn(bridges);
    this.world.tell({ kind: "bridges", bridges: text });
  }

  /** Update the join URL if the laptop's address has changed. A bridge lists itself first. */
  private readdress({ bridges: [own] }: Status): void {
    const { welcome, via } = this.status.known;
    if (!welcome?.join_url || isTab(via) || own === undefined) return;
    const { origin } = new URL(welcome.join_url);
    const [best] = own.urls;
    if (best === undefined || own.urls.includes(origin)) return;
    const moved = { ...welcome, join_url: best + welcome.join_url.slice(origin.length) };
    this.status.learn({ welcome: moved });
    this.world.tell({ kind: "welcome", welcome: moved, another: false });
  }

  private message(frame: Message): void {
    if (this.heard.note(frame)) this.world.tell({ kind: "message", payload: frame.payload });
  }

  private refused(error: ErrorFrame, final: boolean): void {
    const { code, message } = error;
    this.standby?.refused(code);
    if (error.fatal) {
      this.status.learn({ error: { code, message }, ended: final });
      this.session.refused({ code, message });
    } else if (code !== "epoch_over") {
      console.warn(`ftweb: ${message}`);
    }
    if (final) {
      this.leave();
      this.session.close({ code, message });
      this.world.tell({ kind: "refused", code, message });
    }
    this.flush();
  }

  private lost(): void {
    this.unanswered.hosted(false);
    this.session.disconnected();
    this.status.learn({ connected: false, heard: false });
    this.standby?.lost();
  }

  /** Ask for the whole state, unless we are already waiting for it. */
  private resync(): void {
    this.stream = NOWHERE;
    if (this.resyncing) return;
    this.resyncing = this.socket.connected;
    this.socket.resync();
  }

  /** Tell the socket whether to expect frames, and schedule the next tick. */
  private expect(): void {
    this.socket.expect(this.session.size > 0 || this.standby?.member === true);
    if (this.session.size > 0 || this.standby?.unsettled === true) this.watch.within(WATCH_MS);
    else if (this.visible || this.unanswered.comesFirst) this.watch.within(IDLE_WATCH_MS);
  }

  /** Send the session's frames, and pass its results to the page. */
  private flush(): void {
    const { frames, results, turned } = this.session.drain();
    const { page } = this.start;
    const guid = this.status.known.welcome?.guid ?? "";
    for (const frame of frames) this.socket.send(this.prover.sign(page, guid, frame));
    this.expect();
    // This runs for every frame, so rebuild the status only if the count has changed.
    const pending = this.session.size;
    if (pending !== this.status.known.pending) this.status.learn({ pending });
    this.unanswered.noteSoon(pending);
    for (const result of results) this.world.tell({ kind: "result", ...result });
    for (const one of turned) this.world.tell({ kind: "turned", turned: one });
  }

  /** What the next load of this tab has to repeat. */
  private get left(): Left | undefined {
    const { nodeId, welcome } = this.status.known;
    if (welcome === undefined || this.session.size === 0) return undefined;
    const { page } = this.start;
    return { page, guid: welcome.guid, nodeId, ...this.session.unanswered };
  }

  /** Release requests to the host, unless those of an earlier page load come first. */
  private goOn(): void {
    const { heard, status } = this.status.known;
    if (this.unanswered.comesFirst || !heard || status === undefined) return;
    this.session.status(status, this.now());
    this.flush();
  }

  private tick(late: number): void {
    const offset = this.world.clock.wall() - this.now();
    if (Math.abs(offset - this.offset + late) > LEAP_MS) this.probe();
    this.offset = offset;
    this.session.tick(this.now());
    this.unanswered.tick();
    this.standby?.tick();
    this.flush();
  }
}
