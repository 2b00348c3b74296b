/**
 * A page's live values, and those that it gets, as in ftweb/client/live.py. This runs in the net
 * worker. It comes with the standby's code, so that no first vote waits for it.
 *
 * - The page's own are kept, and sent again to each new relay. Those that come too fast, or while a
 *   window of bytes is unconfirmed, replace each other.
 * - The others' are kept for later listeners. One that a new relay has not repeated after
 *   LIVE_STALE_MS is withdrawn.
 * - The relay's `ask` is answered by way of the page, so that a busy page skips values too.
 */

import * as v from "valibot";

import { Alarm, type Clock } from "../clock";
import {
  ID_CHARS,
  LIVE_BURST,
  LIVE_KEPT,
  LIVE_OVERHEAD_BYTES,
  LIVE_PER_SECOND,
  LIVE_STALE_MS,
  LIVE_TOPICS,
  LIVE_WINDOW_BYTES,
} from "../generated";
import { count, json } from "../protocol/frames";
import { tryParse, type Json } from "../protocol/json";
import type { LiveCall, LiveOrder, NetToPage } from "../protocol/workers";

const Live = v.object({
  values: v.optional(v.array(v.tuple([v.string(), v.string(), json, v.string()])), []),
  ask: v.optional(count, 0),
  seen: v.optional(count, 0),
  rate: v.optional(count, 0),
  refused: v.optional(
    v.object({
      topic: v.string(),
      group: v.string(),
      error: v.nullish(v.object({ code: v.string(), message: v.string() })),
    }),
  ),
});

type Own = readonly [topic: string, group: string, value: Json];
type Heard = readonly [...Own, device: string];

const NAME = new RegExp(`^[^\\p{Cc}\\p{Cs}]{1,${ID_CHARS}}$`, "u");

/** Relays and clients put the type first. */
export function isLive(text: string): boolean {
  return text.startsWith('{"type":"live"');
}

/** What begins anew with each socket. */
class Stream {
  /** The keys of our values that the relay has. */
  readonly has = new Set<string>();
  watched = "[]";
  sent = 0;
  asked = 0;
  confirmed = 0;
  /** The relay's `ask` that the page has got to, until it is answered. */
  seen = 0;
  rate = LIVE_PER_SECOND;

  constructor(readonly unsent: Map<string, Own>) {}
}

export class LiveValues {
  readonly #own = new Map<string, Own>();
  readonly #heard = new Map<string, Heard>();
  #stale = new Map<string, Heard>();
  /** The topic of each of the page's listeners. */
  readonly #listeners = new Map<number, string>();
  readonly #told = new Set<string>();
  #stream: Stream | undefined;
  #sockets = 0;
  #nextAt = 0;
  readonly #paceAlarm: Alarm;
  readonly #staleAlarm: Alarm;

  constructor(
    private readonly clock: Clock,
    private readonly socket: { sendText(text: string): void },
    private readonly toPage: (message: NetToPage) => void,
  ) {
    this.#paceAlarm = new Alarm(clock, () => this.#flush());
    this.#staleAlarm = new Alarm(clock, () => {
      const calls = Array.from(this.#stale.values()).flatMap(([topic, group, , device]) =>
        this.#take([topic, group, null, device]),
      );
      toPage({ kind: "live", calls });
    });
  }

  /** A relay has welcomed the page. */
  connect(): void {
    this.#sockets += 1;
    this.#stream = new Stream(new Map(this.#own));
    this.#stale = new Map(this.#heard);
    if (this.#stale.size > 0) this.#staleAlarm.within(LIVE_STALE_MS);
    this.#flush();
  }

  disconnect(): void {
    this.#stream = undefined;
    this.#staleAlarm.end();
  }

  handlePageMessage(order: LiveOrder): void {
    if ("seen" in order) {
      if (this.#stream && order.socket === this.#sockets) this.#stream.seen = order.seen;
    } else if ("value" in order) {
      const { topic, group, value } = order;
      const named = this.#isName(topic) && (group === undefined || this.#isName(group));
      if (named) this.#set([topic, group ?? "", value]);
    } else if (!("topic" in order)) this.#listeners.delete(order.id);
    else if (this.#isName(order.topic)) {
      this.#listeners.set(order.id, order.topic);
      const current = Array.from(this.#heard.values()).filter(([topic]) => topic === order.topic);
      this.toPage({ kind: "live", calls: current.map((item) => callOf(order.id, item)) });
    }
    this.#flush();
  }

  receive(text: string): void {
    const stream = this.#stream;
    const frame = v.safeParse(Live, tryParse(text));
    if (stream === undefined || !frame.success) return;
    const { values, ask, seen, rate, refused } = frame.output;
    const calls = values.flatMap((item) => this.#take(item));
    if (ask > 0) {
      const answer = { kind: "live", seen: ask, socket: this.#sockets } as const;
      this.toPage({ kind: "live", calls, answer });
    } else if (calls.length > 0) this.toPage({ kind: "live", calls });
    if (refused !== undefined) {
      if (refused.error?.code !== "unknown_topic") this.#set([refused.topic, refused.group, null]);
      if (refused.error) this.#report(refused.error.code, refused.error.message);
    }
    stream.confirmed = Math.max(stream.confirmed, seen);
    if (rate > 0) stream.rate = rate;
    if (seen > 0 || refused !== undefined) this.#flush();
  }

  #isName(name: unknown): boolean {
    if (typeof name === "string" && NAME.test(name)) return true;
    const rule = `The name of a topic or group is a text of 1 to ${ID_CHARS} characters`;
    this.#report("bad_message", `${rule}, not ${JSON.stringify(name)}.`);
    return false;
  }

  /** Once each, since a pen would repeat it many times a second. */
  #report(code: string, message: string): void {
    if (this.#told.has(message)) return;
    this.#told.add(message);
    // No mistake of the page's: a value may be on its way while the device is taken out.
    if (code === "not_in_group") console.warn(`ftweb: ${message}`);
    else this.toPage({ kind: "live", calls: [], error: { code, message } });
  }

  #set(item: Own): void {
    const [topic, group, value] = item;
    const key = `${topic}\n${group}`;
    if (value === null) this.#own.delete(key);
    else if (this.#own.has(key) || this.#own.size < LIVE_KEPT) this.#own.set(key, item);
    else {
      const message = `A page may have ${LIVE_KEPT} live values. Withdraw one with null.`;
      this.#report("too_many_values", message);
      return;
    }
    if (value !== null || this.#stream?.has.has(key)) this.#stream?.unsent.set(key, item);
    else this.#stream?.unsent.delete(key);
  }

  #take(item: Heard): LiveCall[] {
    const [topic, group, value, device] = item;
    const key = `${topic}\n${group}\n${device}`;
    const before = this.#heard.get(key);
    if (this.#stale.delete(key) && JSON.stringify(before) === JSON.stringify(item)) return [];
    if (value !== null) this.#heard.set(key, item);
    else if (!this.#heard.delete(key)) return [];
    const listeners = Array.from(this.#listeners).filter(([, wanted]) => wanted === topic);
    return listeners.map(([id]) => callOf(id, item));
  }

  #flush(): void {
    const stream = this.#stream;
    if (stream === undefined) return;
    const watch = Array.from(new Set(this.#listeners.values())).slice(0, 2 * LIVE_TOPICS);
    const watched = JSON.stringify(watch);
    const due = stream.unsent.size > 0 && hasRoom(stream);
    if (!due && stream.seen === 0 && watched === stream.watched) return;
    const [now, pause] = [this.clock.now(), 1000 / stream.rate];
    if (now < this.#nextAt) {
      this.#paceAlarm.within(Math.ceil(this.#nextAt - now));
      return;
    }
    this.#nextAt = Math.max(this.#nextAt, now - LIVE_BURST * pause) + pause;
    const frame: Record<string, unknown> = { type: "live", values: takeUnsent(stream) };
    if (watched !== stream.watched) frame["watch"] = watch;
    if (stream.seen > 0) frame["seen"] = stream.seen;
    if (stream.sent - stream.asked >= LIVE_WINDOW_BYTES / 2) {
      frame["ask"] = stream.asked = stream.sent;
    }
    stream.watched = watched;
    stream.seen = 0;
    this.socket.sendText(JSON.stringify(frame));
  }
}

function hasRoom({ sent, confirmed }: Stream): boolean {
  return sent - confirmed < LIVE_WINDOW_BYTES;
}

function takeUnsent(stream: Stream): Own[] {
  const values: Own[] = [];
  for (const [key, item] of stream.unsent) {
    if (!hasRoom(stream)) break;
    stream.unsent.delete(key);
    if (item[2] === null) stream.has.delete(key);
    else stream.has.add(key);
    stream.sent += JSON.stringify(item).length + LIVE_OVERHEAD_BYTES;
    values.push(item);
  }
  return values;
}

function callOf(id: number, [, group, value, device]: Heard): LiveCall {
  return [id, value, device, group || undefined];
}
