/**
 * The net worker without its globals: joins the socket, the session, the state stream, the node and
 * the status.
 *
 * Timers and sockets run in a worker, because a hidden page gets only one tick a minute. The page
 * gets its answers through `toPage`.
 */

import type { HttpAccess, LiveOrder, NetToPage, PageToNet } from "./protocol/workers";
import { Alarm, type Clock } from "./clock";
import { ReconnectingSocket, type AppFrame } from "./client/reconnecting-socket";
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
import type { StandbyDependencies } from "./tab/dependencies";
import type { Standby } from "./tab/standby";
import { classifyFrame, NO_POSITION, type Position } from "./client/state";
import { MessageDeduplicator, Session } from "./client/session";
import { StatusTracker } from "./client/status";
import { BridgeTargets, isTab, type Socket, type Target } from "./client/targets";
import { IDLE_TICK_MS, CLOCK_JUMP_MS, TICK_MS } from "./timing";
import {
  UnansweredRequests,
  type StoredRequests,
  type UnansweredEvents,
} from "./client/unanswered";

/** Supplied by the worker. */
export interface RuntimeDependencies {
  readonly clock: Clock;
  openSocket(url: string): Socket;
  spawnNode(url: string): NodeWorker;
  toPage(message: NetToPage): void;
  /** Load the standby code, and call `loaded` once it is there. */
  loadStandby(loaded: (make: new (deps: StandbyDependencies) => Standby) => void): void;
}

type Start = Extract<PageToNet, { kind: "start" }>;

const NOT_LOADED = { code: "connect_failed", message: "The page is not fully loaded." };

export class Runtime {
  readonly #bridges: BridgeTargets;
  readonly #socket: ReconnectingSocket;
  readonly #session = new Session();
  readonly #status: StatusTracker;
  /** Undefined until it has been loaded. */
  #standby: Standby | undefined;
  /** These wait for it. */
  readonly #liveOrders: LiveOrder[] = [];
  #visible: boolean;
  #stream: Position = NO_POSITION;
  #resyncing = false;
  /** The epoch that the bridge last reported. */
  #epoch = 0;
  readonly #messages = new MessageDeduplicator();
  readonly #ticker: Alarm;
  /** The wall clock minus the monotonic one. It changes when the device sleeps. */
  #clockOffset: number;
  readonly #unanswered: UnansweredRequests;
  #prover: Prover;
  /** The token that may be sent: empty until a bridge has shown that it is the join token. */
  #joinToken = "";

  constructor(
    private readonly deps: RuntimeDependencies,
    private readonly start: Start,
  ) {
    const { clock } = deps;
    this.#status = new StatusTracker(clock, (status) => deps.toPage({ kind: "status", status }));
    const home = new URL(start.socketUrl.replace(/^ws/, "http")).origin;
    const remembered = readStored(BridgeAddress, start.bridges);
    const targets = (): BridgeTargets =>
      new BridgeTargets(home, (url) => deps.openSocket(url), clock, remembered);
    this.#bridges = targets();
    this.#socket = new ReconnectingSocket(this.#bridges, clock, {
      hello: (target, challenge) => this.#hello(target, challenge),
      welcomed: (welcome, target) => this.#handleWelcome(welcome, target),
      welcomedAgain: ({ door, join_url, join_code, notices, voucher }) =>
        this.#updateWelcome(
          isTab(this.#status.facts.via)
            ? { door }
            : { door, join_url, join_code, notices, voucher },
        ),
      received: (frame) =>
        this.#standby ? this.#standby.failover.receive(frame) : this.#handleFrame(frame),
      clockMeasured: () => {
        deps.toPage({ kind: "clock", ahead: this.#socket.ahead });
        this.#standby?.clockMeasured();
      },
      forNode: (text) => this.#standby?.forNode(text),
      lost: () => this.#handleDisconnect(),
      refused: (error, final) => this.#handleError(error, final),
    });
    const events: UnansweredEvents = {
      hello: (target, challenge, before) => this.#hello(target, challenge, before),
      sign: (before, guid, frame) => this.#prover.sign(before, guid, frame),
      currentRequests: () => this.#requestsToStore,
      store: (unanswered) => deps.toPage({ kind: "unanswered", unanswered }),
      unblocked: () => this.#followHost(),
    };
    this.#unanswered = new UnansweredRequests(
      start.unanswered,
      clock,
      targets(),
      events,
      start.page,
    );
    this.#visible = start.visible;
    this.#clockOffset = clock.wall() - clock.now();
    this.#ticker = new Alarm(clock, (late) => this.#tick(late));
    this.#socket.start();
    this.#prover = new Prover(start.secrets); // slow on a phone, so do it while the socket opens
  }

  /** Handle a message from the page. */
  handlePageMessage(message: Exclude<PageToNet, Start>): void {
    switch (message.kind) {
      case "painted":
        this.deps.loadStandby((make) => this.#startStandby(make, message.barred));
        break;
      case "channel":
      case "described":
      case "reached":
      case "undone":
        this.#standby?.handleRtcReport(message);
        break;
      case "request": {
        const limit = this.#status.facts.welcome?.limits.pending_requests ?? 0;
        this.#session.request(message.id, message.payload, limit, this.#now());
        this.#standby?.rest.requested();
        this.#standby?.failover.seeker.requested();
        break;
      }
      case "live":
        this.#liveOrders.push(message);
        this.#standby?.takeLiveOrders();
        return;
      case "find":
        if (this.#standby) this.#standby.failover.finder.find(message.id, message.address);
        else this.deps.toPage({ kind: "result", id: message.id, payload: null, error: NOT_LOADED });
        break;
      case "abort":
        this.#session.abort(message.id);
        this.#unanswered.save(); // before the page is told, so that a reload cannot send it
        break;
      case "visible":
        this.#setVisible(message.visible);
        if (message.visible) this.#probe();
        break;
      case "probe":
        this.#probe();
        break;
      case "resync":
        this.#resync();
        break;
      case "continue":
        this.#socket.send({ type: "continue" });
        break;
      case "answer":
        this.#socket.send({ type: "answer", notice: message.notice, choice: message.choice });
        break;
      case "leave":
        this.#leave(message.frozen);
        break;
      case "return":
        this.#setVisible(message.visible);
        this.#socket.start();
        this.#unanswered.resume(message.unanswered);
        this.#standby?.failover.seeker.woke();
        break;
      case "close":
        this.#status.update({ ended: true });
        this.#session.close();
        this.#leave();
        break;
    }
    this.#flush();
  }

  #startStandby(make: new (deps: StandbyDependencies) => Standby, barred = false): void {
    const { deps, start } = this;
    this.#standby = new make({
      clock: deps.clock,
      bridges: this.#bridges,
      socket: this.#socket,
      status: this.#status,
      runtime: start.runtime,
      rtc: start.rtc,
      positions: start.positions ?? "",
      presenterToken: start.secrets.presenterToken,
      visible: this.#visible,
      barred,
      spawnNode: (url) => deps.spawnNode(url),
      toPage: (message) => deps.toPage(message),
      credentials: (origin, nonce) => this.#credentials("http", origin, nonce),
      handleFrame: (frame) => this.#handleFrame(frame),
      followHost: () => this.#followHost(),
      answered: this.#session.answered,
      liveOrders: this.#liveOrders,
      shownEpoch: this.#stream.epoch,
      nodeChanged: () => this.#scheduleTick(),
    });
  }

  #setVisible(visible: boolean): void {
    this.#visible = visible;
    this.#standby?.setVisible(visible);
  }

  #probe(): void {
    this.#socket.probe();
    this.#unanswered.probe();
    this.#standby?.failover.seeker.woke();
  }

  #leave(frozen = false): void {
    this.#unanswered.stop();
    this.#standby?.leave(frozen);
    this.#socket.stop();
  }

  #now(): number {
    return this.deps.clock.now();
  }

  /** The credentials that answer a bridge's challenge. */
  #credentials(
    endpoint: "socket" | "http",
    origin: string,
    nonce: string,
    page = this.start.page,
  ): HttpAccess {
    const ticket = this.#status.facts.welcome?.ticket ?? this.start.ticket;
    const proof = this.#prover.hello(page, endpoint, origin, nonce);
    return { proof, token: this.#joinToken, ...(ticket ? { ticket } : {}) };
  }

  /** The page may have been given the presenter token in place of the join token. */
  #recogniseToken({ nonce, join, presenter }: Challenge): void {
    const { token, secrets } = this.start;
    const mine = fingerprint(token, nonce);
    if (mine === join) this.#joinToken = token;
    if (mine === presenter && secrets.presenterToken === "") {
      this.#prover = new Prover({ ...secrets, presenterToken: token });
    }
  }

  #hello({ name }: Target, challenge?: Challenge, page?: string): Hello {
    if (challenge !== undefined) this.#recogniseToken(challenge);
    const epoch = this.#epoch;
    const state_index = this.#stream.epoch === epoch ? this.#stream.index : 0;
    const message_index = this.#messages.replayAfter;
    return {
      type: "hello",
      version: PROTOCOL_VERSION,
      ...(challenge === undefined || isTab(name)
        ? {}
        : this.#credentials("socket", name, challenge.nonce, page)),
      ...(epoch > 0 ? { epoch } : {}),
      ...(state_index > 0 ? { state_index } : {}),
      ...(message_index > 0 ? { message_index } : {}),
    };
  }

  #handleWelcome(welcome: Welcome, target: Target): void {
    const before = this.#status.facts.welcome;
    const another = before !== undefined && before.guid !== welcome.guid;
    this.#resyncing = false;
    if (isTab(target.name) && before !== undefined) {
      // Keep the fields that only a bridge can supply.
      const { join_url, join_code, runtime, local, ticket, sealed } = before;
      welcome = { ...welcome, join_url, join_code, runtime, local, ticket, sealed };
    }
    welcome = { ...welcome, sealing_key: this.#sealingKey(welcome, target) };
    this.#status.update({
      welcome,
      connected: true,
      via: target.name,
      bridges: this.#bridges.publicAddresses,
      statusFresh: false,
      error: undefined,
    });
    this.deps.toPage({ kind: "welcome", welcome, another });
    if (another) {
      this.#session.reset();
      this.#epoch = 0;
      this.#messages.reset();
      this.#resync();
    }
    this.#standby?.handleWelcome(welcome, target.name);
    this.#flush();
  }

  /**
   * The presenters' sealing key is pinned to the first welcome. Only a new server at the page's own
   * origin may replace it, since the page's scripts come from there too.
   */
  #sealingKey({ guid, sealing_key }: Welcome, target: Target): string {
    const before = this.#status.facts.welcome;
    if (before === undefined) return sealing_key;
    const home = new URL(this.start.runtime).origin;
    return before.guid !== guid && target.name === home ? sealing_key : before.sealing_key;
  }

  #handleFrame(frame: AppFrame): void {
    switch (frame.type) {
      case "session":
        this.#session.handleSession(frame.session, this.#now());
        break;
      case "reply":
        this.#session.handleReply(frame, this.#now());
        break;
      case "outcome":
        this.#session.handleOutcome(frame, this.#now());
        break;
      case "message":
        this.#deliverMessage(frame);
        break;
      case "status":
        this.#handleStatus(frame);
        break;
      case "pong":
        break;
      case "invite":
        this.#standby?.handleInvite();
        break;
      case "resign":
        this.#standby?.handleResign(frame);
        break;
      case "signal":
        this.#standby?.handleSignal(frame);
        break;
      case "state":
      case "change":
        this.#enterEpoch(frame.epoch);
        switch (classifyFrame(this.#stream, frame)) {
          case "apply":
            this.#stream = { epoch: frame.epoch, index: frame.index };
            if (frame.type === "state") this.#resyncing = false;
            if (this.#standby?.failover.holdsBack(frame) === true) break;
            this.deps.toPage({ kind: "stream", frame });
            break;
          case "gap":
            this.#resync();
            break;
          case "seen":
            break;
        }
    }
    this.#flush();
  }

  /** A status says who hosts, and in which epoch. */
  #handleStatus(status: Status): void {
    const { epoch, host, bridges } = status;
    this.#enterEpoch(epoch);
    if (!isTab(this.#status.facts.via)) this.#updateBridgeList(bridges);
    this.#updateJoinUrl(status);
    this.#status.update({ status, statusFresh: true });
    this.#unanswered.setHostKnown(host !== null);
    this.#followHost();
    this.#standby?.handleStatus(status);
  }

  /** Enter an epoch. Log indexes from different epochs cannot be compared. */
  #enterEpoch(epoch: number): void {
    // 0 means that the bridge has just started and does not know the epoch yet.
    if (epoch === this.#epoch || epoch === 0) return;
    if (this.#epoch > 0) this.#messages.reset();
    this.#epoch = epoch;
    this.#session.enterEpoch(epoch);
  }

  #updateBridgeList(bridges: Status["bridges"]): void {
    const text = JSON.stringify(bridges);
    if (text === JSON.stringify(this.#bridges.list)) return;
    this.#bridges.setList(bridges, this.#status.facts.via);
    this.#unanswered.setBridges(bridges);
    this.deps.toPage({ kind: "bridges", bridges: text });
  }

  /** Update the join URL if the laptop's address has changed. A bridge lists itself first. */
  #updateJoinUrl({ bridges: [own] }: Status): void {
    const { welcome, via } = this.#status.facts;
    if (!welcome?.join_url || isTab(via) || own === undefined) return;
    const { origin } = new URL(welcome.join_url);
    const [best] = own.urls;
    if (best === undefined || own.urls.includes(origin)) return;
    this.#updateWelcome({ join_url: best + welcome.join_url.slice(origin.length) });
  }

  #updateWelcome(news: Partial<Welcome>): void {
    const welcome = { ...this.#status.facts.welcome, ...news } as Welcome;
    this.#status.update({ welcome });
    this.deps.toPage({ kind: "welcome", welcome, another: false });
    this.#standby?.followWelcome();
  }

  #deliverMessage(frame: Message): void {
    if (this.#messages.accept(frame)) this.deps.toPage({ kind: "message", payload: frame.payload });
  }

  #handleError(error: ErrorFrame, final: boolean): void {
    const { code, message } = error;
    this.#standby?.handleError(code);
    if (error.fatal) {
      this.#status.update({ error: { code, message }, ended: final });
      this.#session.handleRefusal({ code, message });
    } else if (code !== "epoch_over") {
      console.warn(`ftweb: ${message}`);
    }
    if (final) {
      this.#leave();
      this.#session.close({ code, message });
      this.deps.toPage({ kind: "refused", code, message });
    }
    this.#flush();
  }

  #handleDisconnect(): void {
    this.#unanswered.setHostKnown(false);
    this.#session.disconnected();
    this.#status.update({ connected: false, statusFresh: false });
    this.#standby?.handleDisconnect();
  }

  /** Ask for the whole state, unless we are already waiting for it. */
  #resync(): void {
    this.#stream = NO_POSITION;
    if (this.#resyncing) return;
    this.#resyncing = this.#socket.connected;
    this.#socket.resync();
  }

  /** Tell the socket whether to expect frames, and schedule the next tick. */
  #scheduleTick(): void {
    this.#socket.setExpecting(this.#session.size > 0 || this.#standby?.expectsHeartbeats === true);
    if (this.#session.size > 0) this.#ticker.within(TICK_MS);
    else if (this.#visible || this.#unanswered.blocksNewRequests) this.#ticker.within(IDLE_TICK_MS);
  }

  /** Send the session's frames, and pass its results to the page. */
  #flush(): void {
    const { frames, results, changedReplies } = this.#session.drain();
    const { page } = this.start;
    const guid = this.#status.facts.welcome?.guid ?? "";
    for (const frame of frames) this.#socket.send(this.#prover.sign(page, guid, frame));
    this.#scheduleTick();
    // This runs for every frame, so rebuild the status only if the count has changed.
    const pending = this.#session.size;
    if (pending !== this.#status.facts.pending) this.#status.update({ pending });
    this.#unanswered.saveSoon(pending);
    for (const result of results) this.deps.toPage({ kind: "result", ...result });
    for (const turned of changedReplies) this.deps.toPage({ kind: "turned", turned });
  }

  /** What the next load of this tab has to repeat. */
  get #requestsToStore(): StoredRequests | undefined {
    const { nodeId, welcome } = this.#status.facts;
    if (welcome === undefined || this.#session.size === 0) return undefined;
    const { page } = this.start;
    return {
      page,
      guid: welcome.guid,
      ticket: welcome.ticket,
      nodeId,
      ...this.#session.unanswered,
    };
  }

  /** Send requests to the host of the last status, unless an earlier page load's come first. */
  #followHost(): void {
    const { statusFresh, status } = this.#status.facts;
    if (this.#unanswered.blocksNewRequests || !statusFresh || status === undefined) return;
    if (this.#standby?.failover.blocksRequests === true) return;
    this.#session.followHost(status, this.#now());
    this.#flush();
  }

  #tick(late: number): void {
    const offset = this.deps.clock.wall() - this.#now();
    if (Math.abs(offset - this.#clockOffset + late) > CLOCK_JUMP_MS) this.#probe();
    this.#clockOffset = offset;
    this.#session.tick(this.#now());
    this.#unanswered.tick();
    this.#flush();
  }
}
