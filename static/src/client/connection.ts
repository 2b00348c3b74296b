/**
 * This folder is the client: what a page needs to send requests and follow the state. This file is
 * its public side, which turns the net worker's messages into promises and callbacks.
 *
 * Subscribers are called in the order in which they subscribed. If one throws, the others are still
 * called.
 */

import { LIVE_BYTES } from "../generated";
import type { LiveCall, NetToPage, PageToNet } from "../protocol/workers";
import type { FtwebStatus } from "../protocol/page-status";
import { ConnectError, RequestError } from "../protocol/errors";
import type { Failure, Welcome } from "../protocol/frames";
import { toPayload, type Json } from "../protocol/json";
import type { Addressee } from "./addressee";
import type { Sealer } from "./sealing";
import { StateCopy } from "./state";

export type Unsubscribe = () => void;

/**
 * The payload of a request, derived from the signatures of an app's handlers, such as `{ vote(sent:
 * { choice: "A" | "B" }): { accepted: boolean }; next(): string }`. Without signatures any payload
 * is allowed.
 */
export type Payload<Requests, Type extends keyof Requests> = unknown extends Requests
  ? unknown
  : { readonly type: Type } & (Requests[Type] extends () => unknown
      ? unknown
      : Requests[Type] extends (sent: infer Sent) => unknown
        ? Sent
        : never);

/** The type of a request's reply. */
export type Answer<Requests, Type extends keyof Requests> = unknown extends Requests
  ? Json
  : Requests[Type] extends (sent: never) => infer Reply
    ? Reply
    : never;

/**
 * What a connection needs from the net worker and the page.
 *
 * @internal
 */
export interface WorkerPort {
  postMessage(message: PageToNet): void;
  /** Loads the sealing script on first use. */
  sealer(): Promise<Sealer>;
  /** This page's path, with the presenter's token in the fragment. */
  presenterPath(): string;
}

class Subscribers<T> {
  readonly #all = new Set<(value: T) => void>();

  add(call: (value: T) => void): Unsubscribe {
    // Wrapped, so that subscribing the same function twice makes two subscriptions.
    const subscription = (value: T): void => call(value);
    this.#all.add(subscription);
    return () => void this.#all.delete(subscription);
  }

  notify(value: T): void {
    for (const subscriber of this.#all) callSafely(subscriber, value);
  }
}

function callSafely<T>(call: (value: T) => void, value: T): void {
  try {
    call(value);
  } catch (error) {
    // Report it like an event listener's error: to the console and window.onerror.
    setTimeout(() => {
      throw error;
    });
  }
}

/** A request whose provisional reply has changed. */
export interface Outcome {
  readonly request: Json;
  /** The new reply; null if there is an `error`. */
  readonly reply: Json;
  readonly error: RequestError | null;
  /** The provisional result. */
  readonly before: { readonly reply: Json; readonly error: RequestError | null };
  /** The answer stands, but the state lacks the request (true), or has it again (false). */
  readonly outOfReach?: boolean;
}

interface PendingReply {
  readonly owner: object;
  resolve(reply: Json): void;
  reject(error: RequestError): void;
}

/** What the connections of a page share. */
class SharedConnection {
  readonly connections = new Set<object>();
  state = new StateCopy();
  readonly waiting = new Map<number, PendingReply>();
  readonly receivers = new Subscribers<Json>();
  readonly stateWatchers = new Subscribers<Json>();
  readonly statusWatchers = new Subscribers<FtwebStatus>();
  readonly outcomeWatchers = new Subscribers<Outcome>();
  readonly liveWatchers = new Subscribers<LiveCall>();
  lastId = 0;
  #sealer: Sealer | undefined;
  /** What waits for the sealing script, so that requests keep their order. */
  #queued: (() => void)[] | undefined;
  /** Without the token, which may be replaced. */
  #chosenJoinUrl: string | undefined;

  constructor(
    readonly port: WorkerPort,
    public welcome: Welcome,
    public status: FtwebStatus,
    public ahead: number,
  ) {}

  get joinUrl(): string {
    const chosen = this.joinUrls.find((url) => url.split("#")[0] === this.#chosenJoinUrl);
    return chosen ?? this.welcome.join_url;
  }

  get joinUrls(): readonly string[] {
    const { join_url } = this.welcome;
    if (join_url === "") return [];
    const page = join_url.slice(new URL(join_url).origin.length);
    return [...new Set([join_url, ...this.status.addresses.map((origin) => origin + page)])];
  }

  nextJoinUrl(): void {
    const urls = this.joinUrls;
    this.#chosenJoinUrl = urls[(urls.indexOf(this.joinUrl) + 1) % urls.length]?.split("#")[0];
    this.statusWatchers.notify(this.status);
  }

  /** Pass a request to the net worker, sealed if the app wants that. */
  request(id: number, payload: Json): void {
    const isSealed = this.welcome.sealed?.includes((Object(payload) as { type: string }).type);
    if (isSealed && !this.#sealer && !this.#queued) void this.#loadSealer();
    this.inOrder(() => {
      const sent = isSealed ? this.#sealer?.sealRequest(payload, this.welcome) : payload;
      if (sent !== undefined) return this.port.postMessage({ kind: "request", id, payload: sent });
      this.waiting.get(id)?.reject(new RequestError("connect_failed", "Please try again."));
      this.waiting.delete(id);
    });
  }

  inOrder(step: () => void): void {
    if (this.#queued) this.#queued.push(step);
    else step();
  }

  async #loadSealer(): Promise<void> {
    const queued = (this.#queued = [] as (() => void)[]);
    this.#sealer = await this.port.sealer().catch(() => undefined);
    this.#queued = undefined;
    for (const step of queued) step();
  }

  connect(): Connection {
    const connection = new Connection(this);
    this.connections.add(connection);
    return connection;
  }

  handleWorkerMessage(message: NetToPage): void {
    switch (message.kind) {
      case "welcome": {
        const { joinUrl } = this;
        this.welcome = message.welcome;
        if (message.another) this.state.reset();
        // The join URL is shown with the status, so notify even if the status is the same.
        if (this.joinUrl !== joinUrl) this.statusWatchers.notify(this.status);
        break;
      }
      case "status":
        this.status = message.status;
        this.statusWatchers.notify(message.status);
        break;
      case "clock":
        this.ahead = message.ahead;
        break;
      case "stream": {
        const outcome = this.state.apply(message.frame, message.changes);
        const { value } = this.state;
        if (outcome === "gap") this.port.postMessage({ kind: "resync" });
        if (outcome === "changed" && value !== undefined) this.stateWatchers.notify(value);
        break;
      }
      case "message":
        this.receivers.notify(message.payload);
        break;
      case "live":
        for (const call of message.calls) this.liveWatchers.notify(call);
        if (message.answer) this.port.postMessage(message.answer);
        if (message.error) throw toError(message.error);
        break;
      case "result": {
        const waiting = this.waiting.get(message.id);
        this.waiting.delete(message.id);
        if (message.error === null) waiting?.resolve(message.payload);
        else waiting?.reject(toError(message.error));
        break;
      }
      case "turned": {
        const { request, error, before } = message.turned;
        this.outcomeWatchers.notify({
          ...message.turned,
          request: this.#sealer?.openOwnRequest(request) ?? request,
          error: toError(error),
          before: { reply: before.reply, error: toError(before.error) },
        });
        break;
      }
      case "refused":
        this.connections.clear();
        if (["class_ended", "device_removed"].includes(message.code)) this.state = new StateCopy();
        break;
      case "bridges":
      case "unanswered":
      case "positions":
      case "rtc":
      case "replica":
      case "barred":
        break;
    }
  }
}

/** A connection to the published server. The app supplies the types of its state and messages. */
export class Connection<State = Json, Requests = unknown, Message = Json> {
  readonly #subscriptions = new Set<Unsubscribe>();

  /** @internal */
  constructor(private readonly shared: SharedConnection) {}

  get clientId(): string {
    return this.shared.welcome.client_id;
  }

  get deviceId(): string {
    return this.shared.welcome.device_id;
  }

  get presenter(): boolean {
    return this.shared.welcome.presenter;
  }

  /** The published server's name. */
  get name(): string {
    return this.shared.welcome.name;
  }

  /** The URL that phones open, with the token. Empty unless this is a presenter. */
  get joinUrl(): string {
    return this.shared.joinUrl;
  }

  /** A join URL for each network that the laptop is on, the likeliest first. */
  get joinUrls(): readonly string[] {
    return this.shared.joinUrls;
  }

  /** The code that people can type instead of the token. Empty unless this is a presenter. */
  get joinCode(): string {
    return this.shared.welcome.join_code;
  }

  /** This page with the presenter's token, for the presenter's own phone; empty for all others. */
  get presenterUrl(): string {
    return this.joinUrl && new URL(this.shared.port.presenterPath(), this.joinUrl).href;
  }

  /** Switch `joinUrl` to the next of `joinUrls` for the whole page, if phones cannot open it. */
  nextJoinUrl(): void {
    this.shared.nextJoinUrl();
  }

  /**
   * Stop waiting for devices that have gone silent (`no-quorum`). Replies are provisional until
   * enough of them are back. Does nothing while there is a quorum, or unless this is a presenter.
   */
  continueWithoutThem(): void {
    this.shared.port.postMessage({ kind: "continue" });
  }

  /**
   * Look for the bridge at a typed address, such as `192.168.1.7:8765`. Resolves once it has proved
   * that it is this server's. All pages then go there.
   *
   * @throws RequestError - `bad_address`, `wrong_bridge`, `address_blocked`, or `server_not_found`:
   *   the page goes on trying that address.
   */
  async findBridge(address: string): Promise<void> {
    const { shared } = this;
    await new Promise<Json>((resolve, reject) => {
      if (!shared.connections.has(this)) throw closed();
      const id = ++shared.lastId;
      shared.waiting.set(id, { owner: this, resolve, reject });
      shared.port.postMessage({ kind: "find", id, address: address.trim() });
    });
  }

  /** Dismiss one of `status().notices`, or take one of its choices; both by their ids. */
  answerNotice(notice: string, choice = ""): void {
    this.shared.port.postMessage({ kind: "answer", notice, choice });
  }

  /** The latest state, frozen; undefined until the first one arrives. */
  get state(): State | undefined {
    return this.shared.state.value as State | undefined;
  }

  /** Seconds since 1970 on the server's clock, like `server.time()`, whatever this device's says. */
  time(): number {
    return (Date.now() + this.shared.ahead) / 1000;
  }

  status(): FtwebStatus {
    return this.shared.status;
  }

  /**
   * Send a message to the server's handler.
   *
   * @returns its reply, after the change it made is safe. While the server is away the promise
   *   waits; the message is handled exactly once.
   * @param signal - ends the wait. The error is `withdrawn` if the message has not been sent and never
   *   will be, else `aborted`: then it may still be handled.
   * @throws RequestError - with the handler's code, or one of docs/reference/errors.md.
   */
  send<Type extends keyof Requests>(
    payload: Payload<Requests, Type>,
    { signal }: { readonly signal?: AbortSignal } = {},
  ): Promise<Answer<Requests, Type>> {
    const { shared } = this;
    return new Promise<Json>((resolve, reject) => {
      if (!shared.connections.has(this)) throw closed();
      if (signal?.aborted === true) throw new RequestError("withdrawn", "The signal was aborted.");
      const id = ++shared.lastId;
      const checked = toPayload(payload, shared.welcome.limits);
      shared.waiting.set(id, { owner: this, resolve, reject });
      shared.request(id, checked);
      signal?.addEventListener("abort", () =>
        shared.inOrder(() => shared.port.postMessage({ kind: "abort", id })),
      );
    }) as Promise<Answer<Requests, Type>>;
  }

  /**
   * Set this page's value of a topic, for everybody or for one of its device's groups. `null`
   * withdraws it. Call it as often as you like: only the newest counts.
   *
   * @throws RequestError - `too_large`, `too_deep`, `bad_reply` or `closed`.
   */
  live(
    topic: string,
    value: unknown,
    { group }: { readonly group?: string | undefined } = {},
  ): void {
    const { shared } = this;
    if (!shared.connections.has(this)) throw closed();
    const checked = toPayload(value, { ...shared.welcome.limits, payload_bytes: LIVE_BYTES });
    shared.port.postMessage({ kind: "live", topic, group, value: checked });
  }

  /**
   * Call `listener` with the other pages' current values of a topic, and with each new one. `null`
   * ends a value. No handler has checked them.
   */
  onLive(
    topic: string,
    listener: (value: Json, deviceId: string, group: string | undefined) => void,
  ): Unsubscribe {
    const { shared } = this;
    const id = ++shared.lastId;
    shared.port.postMessage({ kind: "live", id, topic });
    return this.#subscribe(
      shared.liveWatchers,
      ([to, ...call]) => to === id && listener(...call),
      () => shared.port.postMessage({ kind: "live", id }),
    );
  }

  /**
   * Encrypt a value so that only the addressee can read it. The result is an ordinary string.
   *
   * @param to - a device, by its id and its `sealingKey()`. By default presenters can open it.
   * @throws RequestError - the value cannot be sent, or the key is not that device's.
   */
  async seal(value: unknown, to?: Addressee): Promise<string> {
    const { welcome, port } = this.shared;
    const checked = toPayload(value, welcome.limits); // copy now: the caller may change it later
    const sealer = await port.sealer();
    return sealer.seal(checked, to ?? welcome.sealing_key);
  }

  /**
   * Decrypt a value sealed for this device or, on a presenter's page, for presenters. Anyone could
   * have sealed it, so validate it like a message.
   *
   * @throws RequestError - `bad_seal`: it was sealed for somebody else, or damaged.
   */
  open(sealed: string): Promise<Json> {
    return this.shared.port.sealer().then((sealer) => sealer.open(sealed));
  }

  /** This device's public key (64 hex digits), which others need to seal values for it. */
  sealingKey(): Promise<string> {
    return this.shared.port.sealer().then(({ key }) => key);
  }

  /** Call `receiver` with each message that the server sends. */
  onReceive(receiver: (message: Message) => void): Unsubscribe {
    return this.#subscribe(this.shared.receivers, receiver as (message: Json) => void);
  }

  /** Call `watcher` with the state, now if there is one, and after each change. */
  onState(watcher: (state: State) => void): Unsubscribe {
    const unsubscribe = this.#subscribe(
      this.shared.stateWatchers,
      watcher as (state: Json) => void,
    );
    if (this.state !== undefined) callSafely(watcher, this.state);
    return unsubscribe;
  }

  /** Call `watcher` with the status, now and after each change. */
  onStatus(watcher: (status: FtwebStatus) => void): Unsubscribe {
    const unsubscribe = this.#subscribe(this.shared.statusWatchers, watcher);
    callSafely(watcher, this.shared.status);
    return unsubscribe;
  }

  /**
   * Call `listener` if a provisional reply (`status().provisional`) changes when a split group
   * merges again.
   */
  onOutcome(listener: (outcome: Outcome) => void): Unsubscribe {
    return this.#subscribe(this.shared.outcomeWatchers, listener);
  }

  /**
   * End this connection and its subscriptions. Requests without a reply are rejected with `closed`.
   * The page leaves with its last connection.
   */
  close(): void {
    const { connections, waiting, port } = this.shared;
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    if (!connections.delete(this)) return;
    for (const [id, one] of waiting) {
      if (one.owner !== this) continue;
      waiting.delete(id);
      one.reject(closed());
    }
    if (connections.size === 0) port.postMessage({ kind: "close" });
  }

  #subscribe<T>(to: Subscribers<T>, call: (value: T) => void, ended?: () => void): Unsubscribe {
    const end = to.add(call);
    const unsubscribe = (): void => {
      end();
      ended?.();
      this.#subscriptions.delete(unsubscribe);
    };
    this.#subscriptions.add(unsubscribe);
    return unsubscribe;
  }
}

/** A connection of any app, whatever its types are. */
export type AnyConnection = Omit<Connection<unknown>, "send"> & {
  send(payload: object): Promise<unknown>;
};

function closed(): RequestError {
  return new RequestError("closed", "The connection has been closed.");
}

function toError(failure: Failure): RequestError;
function toError(failure: Failure | null): RequestError | null;
function toError(failure: Failure | null): RequestError | null {
  return failure === null ? null : new RequestError(failure.code, failure.message, failure.refusal);
}

/** @internal */
export interface Connector {
  /** Each caller gets its own connection. */
  readonly connect: () => Promise<Connection>;
  /** Handles a message from the net worker. */
  readonly handleWorkerMessage: (message: NetToPage) => void;
}

/**
 * Holds back `connect` calls until the welcome arrives.
 *
 * @internal
 */
export function createConnector(port: WorkerPort, initial: FtwebStatus): Connector {
  let shared: SharedConnection | undefined;
  let status = initial;
  let ahead = 0;
  let asking: { resolve(connection: Connection): void; reject(error: ConnectError): void }[] = [];
  return {
    connect: () =>
      new Promise((resolve, reject) => {
        if (shared === undefined) asking.push({ resolve, reject });
        else resolve(shared.connect());
      }),
    handleWorkerMessage(message) {
      if (shared !== undefined) {
        shared.handleWorkerMessage(message);
      } else if (message.kind === "status") {
        status = message.status;
      } else if (message.kind === "clock") {
        ahead = message.ahead;
      } else if (message.kind === "welcome") {
        shared = new SharedConnection(port, message.welcome, status, ahead);
        for (const one of asking) one.resolve(shared.connect());
        asking = [];
      } else if (message.kind === "refused") {
        const { code, message: text } = message;
        for (const one of asking) one.reject(new ConnectError(code, text));
        asking = [];
      }
    },
  };
}
