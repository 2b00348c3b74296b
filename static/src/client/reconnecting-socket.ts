/**
 * Keeps a page connected: opens one socket to the group, checks that it works, and replaces it
 * (targets.ts says where, dialer.ts how).
 *
 * - A socket is usable once its `welcome` arrives. Without one it is dropped after WELCOME_MS.
 * - It is pinged every `ping_seconds`, and while an answer is expected, after QUIET_MS of
 *   silence. A member's node expects the host's heartbeats, unless it rests.
 * - If a bridge is silent for SUSPECT_MS after a ping, the page tries another bridge, if there is
 *   one, and after ROAM_MS a tab as well. It keeps the socket until the new one is open. After
 *   PONG_MS the socket is given up, even if it claims to be open, as on a locked iPhone.
 * - If our own timer fired late, this device had stalled, and the bridge gets another ping. While
 *   a whole state may be on its way (from the welcome to the first status, and after a resync) the
 *   bridge gets LOADING_MS, since the pong waits behind it.
 * - `probe` pings at once, after the page was hidden or the clock leapt. The socket may be dead
 *   then, so a new one is opened after SUSPECT_MS even if there is no other bridge: a page must be
 *   up to date within two seconds of being shown.
 * - The welcome and each pong tell the server's time. Half the round trip is added to it.
 * - A socket that was given up is dropped at once, since its close handshake may never end.
 * - Retries have full jitter, since everybody notices the end of a bridge at the same moment. If
 *   there is another bridge, the first retry does not wait.
 * - The door's refusals and `version_mismatch` end the connection for good, since trying again
 *   cannot help. With the close code MOVE a bridge asks the page to go to another one.
 */

import { nothing, type Cancel, type Clock } from "../clock";
import { Dialer } from "./dialer";
import { FrameError } from "../protocol/errors";
import {
  decode,
  encode,
  type Challenge,
  type ErrorFrame,
  type Hello,
  type Received,
  type Sent,
  type Welcome,
} from "../protocol/frames";
import { isTab, type DialReason, type Socket, type Target, type Targets } from "./targets";
import {
  BUSY_MS,
  CLOCK_SLACK_MS,
  LATE_MS,
  LOADING_MS,
  PONG_MS,
  QUIET_MS,
  RETRY_BASE_MS,
  RETRY_CAP_MS,
  RETRY_FIRST_MS,
  ROAM_MS,
  STABLE_MS,
  SUSPECT_MS,
  WELCOME_MS,
} from "../timing";

/** The close code with which a bridge asks a client to go to another one. */
const MOVE = 4002;

/** Frames that the socket passes on to its owner. */
export type AppFrame = Exclude<Received, { type: "challenge" | "welcome" | "error" | "ping" }>;

export interface ReconnectingEvents {
  /** Build the hello for a new socket. A tab sends no challenge. */
  hello(target: Target, challenge?: Challenge): Hello;
  welcomed(welcome: Welcome, target: Target): void;
  /** The door has changed. */
  welcomedAgain?(welcome: Welcome): void;
  received(frame: AppFrame): void;
  /** `ahead` was confirmed or corrected. */
  clockMeasured?(): void;
  /** A frame for the node in this tab. */
  forNode(text: string): void;
  /** A welcomed socket was lost. `code` is the bridge's close code, if any. */
  lost(code?: number): void;
  /** The bridge sent an error. If it is `final`, the socket will not reconnect. */
  refused(error: ErrorFrame, final: boolean): void;
}

const FINAL: ReadonlySet<string> = new Set([
  "bad_token",
  "class_ended",
  "door_locked",
  "device_removed",
  "version_mismatch",
]);
const BUSY: ReadonlySet<string> = new Set(["rate_limited", "too_many_connections", "slow_reader"]);

export class ReconnectingSocket {
  /** How many milliseconds the server's clock is ahead of this device's. */
  ahead = 0;
  #socket: Socket | undefined;
  #target: Target | undefined;
  #welcome: Welcome | undefined;
  #running = false;
  #attempts = 0;
  #busy = false;
  #openedAt = 0;
  #heardAt = 0;
  #expecting = false;
  #pings = 0;
  #pingedAt: number | undefined;
  /** When the first ping since the last frame was sent. */
  #askedAt: number | undefined;
  #nextPing = 0;
  #rtt = 0;
  /** Set while a full state may be in transit: since when, and which frame ends the wait. */
  #loading: { readonly since: number; readonly until: "status" | "state" } | undefined;
  /** Cancels the single timer: for the welcome, a retry, the next ping or its pong. */
  #cancel: Cancel = nothing;
  readonly #dialer: Dialer;

  constructor(
    private readonly targets: Targets,
    private readonly clock: Clock,
    private readonly events: ReconnectingEvents,
  ) {
    this.#dialer = new Dialer(clock, {
      opened: (socket, target) => this.#opened(socket, target),
      failed: () => {
        // No target answered. A silent socket may still recover.
        if (this.#socket === undefined) this.#retry();
      },
    });
  }

  get running(): boolean {
    return this.#running;
  }

  get connected(): boolean {
    return this.#welcome !== undefined;
  }

  /** Set whether a frame is expected soon. */
  setExpecting(expected: boolean): void {
    if (expected === this.#expecting) return;
    this.#expecting = expected;
    if (this.connected && this.#pingedAt === undefined) this.#pingLater();
  }

  /** Bytes that the socket has not sent yet. */
  get backlog(): number {
    return this.#socket?.bufferedAmount ?? 0;
  }

  /** Milliseconds since the last frame. */
  get silentFor(): number {
    return this.clock.now() - this.#heardAt;
  }

  /** For how many milliseconds nothing has come although a ping is unanswered. */
  get unansweredFor(): number {
    return this.#askedAt === undefined ? 0 : this.clock.now() - this.#askedAt;
  }

  start(): void {
    if (this.#running) return;
    this.#running = true;
    this.#attempts = 0;
    this.#dial("start");
  }

  /** Dial again because a tab hosts. The current socket stays until another opens. */
  redial(): void {
    const joining = this.#socket !== undefined && !this.connected;
    if (this.#running && !joining && !this.#busy) this.#dial("hosted");
  }

  /** Switch to a socket that is already open. */
  adopt(socket: Socket, target: Target): void {
    this.#dialer.stop();
    if (this.#running) this.#opened(socket, target);
    else socket.close(1000);
  }

  /** Say goodbye, if connected, and close. `start` may be called again. */
  stop(): void {
    if (!this.#running) return;
    this.#running = false;
    if (this.connected) this.send({ type: "bye" });
    this.#dialer.stop();
    this.#drop();
  }

  /** Send a frame. It is dropped unless the socket has been welcomed. */
  send(frame: Sent): void {
    this.sendText(encode(frame));
  }

  sendText(text: string): void {
    if (this.#welcome !== undefined) this.#socket?.send(text);
  }

  /** Ask for the whole state. */
  resync(): void {
    this.#loading = { since: this.clock.now(), until: "state" };
    this.send({ type: "resync" });
  }

  /** Check now whether the socket still works. */
  probe(): void {
    if (!this.#running) return;
    if (this.connected) this.#ping(true);
    else if (this.#socket === undefined) {
      this.#dialer.dropStaleAttempts();
      this.#dial("lost");
    }
  }

  #dial(reason: DialReason): void {
    if (this.#socket === undefined) this.#cancel();
    this.#dialer.dial(this.targets.round(reason, this.#target));
  }

  #opened(socket: Socket, target: Target): void {
    // If the silent bridge gets this after all, it will not assume that our node has died.
    if (target.name !== this.#target?.name) this.send({ type: "bye" });
    this.#drop();
    this.#socket = socket;
    this.#target = target;
    this.#cancel = this.clock.after(WELCOME_MS, () => this.#giveUp());
    socket.onclose = (event: { code?: number } | undefined) => this.#giveUp(event?.code);
    socket.onmessage = (event: { data: unknown }) => {
      if (typeof event.data === "string") this.#receive(event.data);
    };
    // A bridge sends a challenge first; a tab does not.
    if (isTab(target.name)) socket.send(encode(this.events.hello(target)));
  }

  #receive(text: string): void {
    this.#heardAt = this.clock.now();
    this.#askedAt = undefined;
    if (this.connected) this.#dialer.stop();
    let frame;
    try {
      frame = decode(text);
    } catch (error) {
      // Log and ignore it: reconnecting would only bring the same frame again.
      if (!(error instanceof FrameError)) throw error;
      console.warn(`ftweb: ${error.message}`);
      return;
    }
    switch (frame.type) {
      case "for_node":
        this.events.forNode(frame.text);
        break;
      case "challenge":
        if (this.#target !== undefined) {
          this.#socket?.send(encode(this.events.hello(this.#target, frame)));
        }
        break;
      case "welcome":
        if (this.connected) this.events.welcomedAgain?.(frame);
        else this.#welcomed(frame);
        break;
      case "error":
        this.#refused(frame);
        break;
      case "ping":
        this.send({ type: "pong", n: frame.n });
        break;
      case "pong":
        if (frame.n === 0) this.events.received(frame);
        else if (frame.n === this.#pings && this.#pingedAt !== undefined) {
          this.#rtt = this.#heardAt - this.#pingedAt;
          this.#setTime(frame.time, this.#rtt / 2);
          this.#pingLater();
        }
        break;
      case "session":
      case "reply":
      case "outcome":
      case "message":
      case "state":
      case "change":
      case "status":
      case "invite":
      case "resign":
      case "signal":
        if (frame.type === this.#loading?.until) this.#loading = undefined;
        this.events.received(frame);
    }
  }

  #welcomed(welcome: Welcome): void {
    this.#welcome = welcome;
    if (this.#pings === 0) this.#setTime(welcome.time, 0);
    this.#openedAt = this.clock.now();
    this.#busy = false;
    this.#loading = { since: this.#openedAt, until: "status" };
    if (this.#target === undefined) return;
    this.targets.welcomedAt(this.#target, welcome.bridge);
    this.events.welcomed(welcome, this.#target);
    // The first ping comes at once: consensus timing and ranking want a round trip early.
    this.#ping();
  }

  /** Correct `ahead`, if it is further from the server's `time` than the frame's way explains. */
  #setTime(time: number | undefined, way: number): void {
    if (time === undefined) return;
    const ahead = Math.round(time + way - this.clock.wall());
    if (Math.abs(ahead - this.ahead) > way + CLOCK_SLACK_MS) this.ahead = ahead;
    this.events.clockMeasured?.();
  }

  #refused(error: ErrorFrame): void {
    const final = FINAL.has(error.code);
    this.#busy = BUSY.has(error.code);
    if (final) {
      this.#running = false;
      this.#dialer.stop();
      this.#drop();
    }
    this.events.refused(error, final);
  }

  #ping(probing = false): void {
    this.#cancel();
    this.#pings += 1;
    const now = (this.#pingedAt = this.clock.now());
    this.#askedAt ??= now;
    const rtt = Math.round(this.#rtt * 100) / 100;
    this.send({ type: "ping", n: this.#pings, ...(rtt > 0 ? { rtt } : {}) });
    const { several, severalBridges } = this.targets;
    const patience = severalBridges || probing ? SUSPECT_MS : several ? ROAM_MS : PONG_MS;
    this.#cancel = this.clock.after(patience, () => this.#pongOverdue(now + patience));
  }

  /** The last ping has not been answered. */
  #pongOverdue(expected: number): void {
    const now = this.clock.now();
    const pingedAt = this.#pingedAt ?? now;
    const roams = now - pingedAt < ROAM_MS;
    if (now - expected > LATE_MS) this.#ping(expected < pingedAt + ROAM_MS);
    else if (this.#heardAt > pingedAt) this.#pingLater();
    else if (now - pingedAt >= PONG_MS) {
      if (this.#isLoadingState(now)) this.#ping();
      else this.#giveUp();
    } else {
      if (!this.#isLoadingState(now) && !(roams && this.#dialer.dialing)) {
        this.#dial(roams ? "silent" : "gone");
      }
      const due = pingedAt + (roams ? ROAM_MS : PONG_MS);
      this.#cancel = this.clock.after(due - now, () => this.#pongOverdue(due));
    }
  }

  get #pingEvery(): number {
    return (this.#welcome?.limits.ping_seconds ?? 0) * 1000;
  }

  #isLoadingState(now: number): boolean {
    return this.#loading !== undefined && now - this.#loading.since < LOADING_MS;
  }

  /** Schedule the next ping: the periodic one, or an earlier one if a frame is overdue. */
  #pingLater(): void {
    const now = this.clock.now();
    if (this.#pingedAt !== undefined) this.#nextPing = now + this.#pingEvery;
    this.#pingedAt = undefined;
    this.#cancel();
    const quiet = this.#expecting ? this.#heardAt + QUIET_MS : Infinity;
    const due = Math.min(this.#nextPing, quiet);
    this.#cancel = this.clock.after(Math.max(0, due - now), () => {
      if (this.#heardAt + QUIET_MS > this.clock.now() && this.clock.now() < this.#nextPing) {
        this.#pingLater();
      } else this.#ping();
    });
  }

  #giveUp(code?: number): void {
    const welcomed = this.connected;
    this.#drop(code);
    // Let a round continue that started while the socket was silent.
    if (this.#dialer.dialing) return;
    const reason = code === MOVE ? "move" : "lost";
    if (welcomed && this.targets.several && !this.#busy && this.#attempts === 0) {
      this.#attempts = 1;
      this.#dial(reason);
    } else this.#retry(reason);
  }

  #drop(code?: number): void {
    this.#cancel();
    this.#cancel = nothing;
    const socket = this.#socket;
    const welcome = this.#welcome;
    this.#socket = undefined;
    this.#welcome = undefined;
    this.#pingedAt = undefined;
    this.#loading = undefined;
    if (socket !== undefined) {
      socket.onopen = socket.onmessage = socket.onclose = null;
      socket.close(1000);
    }
    if (welcome !== undefined) {
      if (this.clock.now() - this.#openedAt >= STABLE_MS) this.#attempts = 0;
      this.events.lost(code);
    }
  }

  #retry(reason: DialReason = "again"): void {
    if (!this.#running) return;
    this.#cancel();
    this.#cancel = this.clock.after(this.#delay(), () => this.#dial(reason));
  }

  #delay(): number {
    const [least, most] = RETRY_FIRST_MS;
    const attempt = this.#attempts++;
    const chance = this.clock.random();
    if (this.#busy) return BUSY_MS + chance * (RETRY_CAP_MS - BUSY_MS);
    if (attempt === 0) return least + chance * (most - least);
    const ceiling = Math.min(RETRY_CAP_MS, RETRY_BASE_MS * 2 ** (attempt - 1));
    return least + chance * (ceiling - least);
  }
}
