/**
 * Where a page can connect to, and in which order it tries.
 *
 * A *target* is anything to which a `Socket` can be opened: a bridge's origin, or something else
 * that carries the same frames, such as a data channel to a tab that relays. `addFallback` adds
 * those.
 *
 * - The page's own origin, its *home*, is always a target, since its bridge may come back.
 * - The others come from the last `status`. They are kept when the connection is lost, which is
 *   when they are needed.
 * - After a loss the last bridge is tried first, once, since usually only the socket was lost.
 *   Then come the others. A bridge that is silent, or asked the page to move, is tried last. The
 *   socket to a silent one is still open, in case it answers.
 * - A page that lost its bridge chooses at random, weighted so that all bridges get equally many
 *   clients: everybody who lost the same bridge chooses from the same list at the same moment.
 *   A page that is asked to move takes the one with the fewest: its bridge counts on that.
 * - A bridge may have several addresses; each round tries the next one of each.
 * - A page keeps to its own scheme. Browsers allow no plain socket from an HTTPS page, and a page on
 *   the LAN may have no internet.
 * - Extra targets are a fallback, so they come after all bridges. They are left
 *   out as long as the bridge may only be silent because this phone roams. They come first once
 *   the only bridge has failed and a tab hosts. That tab refuses guests if it still has the bridge.
 */

import type { Clock } from "../clock";
import type { BridgeAddress } from "../protocol/frames";

/** The subset of WebSocket that the client uses. */
export interface Socket {
  readonly bufferedAmount: number;
  onopen: ((event: never) => void) | null;
  onmessage: ((event: never) => void) | null;
  onclose: ((event: never) => void) | null;
  send(text: string): void;
  close(code?: number): void;
}

export interface Target {
  /** Unique. A bridge's name is its origin, shown as `status().bridge`. */
  readonly name: string;
  open(): Socket;
}

/** The prefix of a tab's target name. */
export const TAB = "tab ";

export function isTab(name: string | undefined): boolean {
  return name?.startsWith(TAB) === true;
}

/** The reason for dialing. */
export type DialReason =
  /** The page has just been opened, or is back. */
  | "start"
  /** The socket was lost. */
  | "lost"
  /** The socket is open but silent. */
  | "silent"
  /** It has been silent for longer than a phone takes to roam. */
  | "gone"
  /** A tab hosts, and the relay is lost or does not answer. */
  | "hosted"
  /** The bridge asked us to go elsewhere. */
  | "move"
  /** A whole round has failed. */
  | "again";

/** Supplies each round's targets, in the order in which to try them. */
export interface Targets {
  /** There is more than one target, so a silent socket is a reason to try the others. */
  readonly several: boolean;
  /** There is more than one bridge, so a silent one is abandoned sooner. */
  readonly severalBridges: boolean;
  /** Called on each welcome, whether the target is a bridge or a tab. */
  welcomedAt(target: Target, bridge: string): void;
  round(reason: DialReason, present: Target | undefined): readonly Target[];
}

const ORIGIN = /^https?:\/\/[^/?#@]+$/;

/**
 * A bridge at one of its addresses.
 *
 * Each retry uses a different path. Firefox delays a new WebSocket 1.5 times longer after each
 * failure, up to a minute, and counts failures by address and path (`FailDelayManager` in
 * netwerk/protocol/websocket/WebSocketChannel.cpp, for RFC 6455, section 7.2.3).
 * `ReconnectingSocket` has that section's backoff already, and a bridge that is back after a few
 * minutes must have its clients in seconds.
 */
class Origin implements Target {
  constructor(
    readonly name: string,
    private readonly openSocket: (url: string) => Socket,
    private readonly attempt: (origin: string) => number,
  ) {}

  open(): Socket {
    const attempt = this.attempt(this.name);
    const path = attempt === 0 ? "" : `/${attempt}`;
    return this.openSocket(`${this.name.replace(/^http/, "ws")}/ftweb/socket${path}`);
  }
}

export class BridgeTargets implements Targets {
  #listed: readonly BridgeAddress[];
  readonly #fallbacks: (() => readonly Target[])[] = [];
  #rounds = 0;
  /** The number of sockets opened to each origin since its last welcome. */
  readonly #attempts = new Map<string, number>();
  /** Which bridge answered at which origin: a page may use a name that is in no list. */
  readonly #bridgeAt = new Map<string, string>();

  /**
   * @param home - the origin of the page.
   * @param open - opens a WebSocket.
   * @param remembered - what an earlier load of this page knew.
   */
  constructor(
    private readonly home: string,
    private readonly open: (url: string) => Socket,
    private readonly clock: Clock,
    remembered: readonly BridgeAddress[] = [],
  ) {
    this.#listed = remembered;
  }

  /** The bridges that were last reported. */
  get list(): readonly BridgeAddress[] {
    return this.#listed;
  }

  /**
   * Replace the list with the one that a bridge sent. A bridge lists itself first.
   *
   * @param sender - that bridge's origin. Its id changes with the epoch.
   */
  setList(bridges: readonly BridgeAddress[], sender?: string): void {
    this.#listed = bridges;
    const [own] = bridges;
    if (own !== undefined && sender !== undefined && this.#bridgeAt.has(sender)) {
      this.#bridgeAt.set(sender, own.node_id);
    }
  }

  /** Add a source of extra targets, which is consulted in each round. */
  addFallback(fallback: () => readonly Target[]): void {
    this.#fallbacks.push(fallback);
  }

  /** One origin for each known bridge, home first. */
  get origins(): readonly Target[] {
    return this.round("start", undefined).filter((target) => target instanceof Origin);
  }

  /** The bridges' addresses to show to people: those that others can reach, not `localhost`. */
  get publicAddresses(): readonly string[] {
    const listed = this.#listed.flatMap((bridge) => this.#usable(bridge)[0] ?? []);
    return listed.length > 0 ? listed : [this.home];
  }

  get several(): boolean {
    return this.severalBridges || this.#fallbacks.some((fallback) => fallback().length > 0);
  }

  get severalBridges(): boolean {
    return this.#listed.length > 1;
  }

  welcomedAt(target: Target, bridge: string): void {
    if (!(target instanceof Origin)) return;
    this.#bridgeAt.set(target.name, bridge);
    this.#attempts.delete(target.name);
  }

  round(reason: DialReason, present: Target | undefined): readonly Target[] {
    const fallbacks = reason === "silent" ? [] : this.#fallbacks.flatMap((fallback) => fallback());
    const elsewhere = present !== undefined && !(present instanceof Origin);
    const last = present === undefined || elsewhere ? this.home : present.name;
    const others = this.#others(last, reason);
    if (last !== this.home) others.push(this.home);
    const elsewhereFirst = ["move", "silent", "gone"].includes(reason);
    const origins = elsewhereFirst ? [...others, last] : [last, ...others];
    // After a failed round there is no reason to prefer the last bridge.
    if (reason === "again") origins.push(...origins.splice(0, this.#rounds % origins.length));
    this.#rounds += 1;
    const bridges = [...new Set(origins)].map(
      (origin) => new Origin(origin, this.open, (name) => this.#attempt(name)),
    );
    const tabsFirst = elsewhere
      ? ["lost", "gone", "hosted"].includes(reason)
      : reason === "hosted" && !this.severalBridges;
    return tabsFirst ? [...fallbacks, ...bridges] : [...bridges, ...fallbacks];
  }

  #attempt(origin: string): number {
    const attempt = this.#attempts.get(origin) ?? 0;
    this.#attempts.set(origin, attempt + 1);
    return attempt;
  }

  #usable({ urls }: BridgeAddress): string[] {
    const { protocol } = new URL(this.home);
    return urls.filter((url) => ORIGIN.test(url) && url.startsWith(protocol));
  }

  /** Which of its addresses to try in this round. */
  #addresses(bridge: BridgeAddress): string[] {
    const good = this.#usable(bridge);
    return good.length === 0 ? [] : [good[this.#rounds % good.length] ?? ""];
  }

  /** The origins of all bridges except the one at `last`. The first is chosen by load. */
  #others(last: string, reason: DialReason): string[] {
    const is = ({ node_id, urls }: BridgeAddress): boolean =>
      node_id === this.#bridgeAt.get(last) || urls.includes(last);
    const left = this.#listed.filter((bridge) => !is(bridge));
    const lost = this.#listed.find(is)?.clients ?? 1;
    left.sort((one, other) => one.clients - other.clients);
    const first = reason === "move" ? 0 : this.#pickByLoad(left, lost);
    if (first > 0) left.unshift(...left.splice(first, 1));
    return left.flatMap((bridge) => this.#addresses(bridge));
  }

  /** Pick an index at random, weighted by how far each bridge is below an even load. */
  #pickByLoad(bridges: readonly BridgeAddress[], lost: number): number {
    const total = bridges.reduce((sum, { clients }) => sum + clients, lost);
    const shares = bridges.map(({ clients }) => Math.max(0, total / bridges.length - clients));
    let chance = this.clock.random() * shares.reduce((sum, share) => sum + share, 0);
    for (const [index, share] of shares.entries()) {
      chance -= share;
      if (chance < 0) return index;
    }
    return 0;
  }
}
