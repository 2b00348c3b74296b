/**
 * Repeats the unanswered requests of an earlier load of this tab. Phones discard hidden pages, tabs
 * crash, and people reload.
 *
 * - Each load leaves its requests in the tab's storage, with its page, session and serials ({@link
 *   StoredRequests}). The next load repeats them as that client, over a separate socket. So each
 *   takes effect exactly once, whether or not it did before.
 * - Nothing new is sent as that client. If it is still alive, as when a tab was duplicated with
 *   its storage, it takes its connection back and repeats the requests itself.
 * - Nobody gets the answers. Requests of the new page wait for them, so that an older vote does not
 *   replace a newer one; but only for EARLIER_REQUESTS_MS while there is a host.
 * - A bridge keeps the replica of a client that reconnects. The replica of the earlier load is
 *   gone, so the bridge is told at once. Otherwise a dead host would seem alive.
 * - If another server answers at the same address, it does not know that session, and the requests
 *   are dropped. So they are if the device has another ticket by now: they were for another class.
 */

import * as v from "valibot";

import { Alarm, type Clock } from "../clock";
import { ReconnectingSocket, type AppFrame } from "./reconnecting-socket";
import {
  count,
  json,
  readStored,
  type Challenge,
  type BridgeAddress,
  type Hello,
  type Sent,
} from "../protocol/frames";
import { Session, type PendingRequests } from "./session";
import type { BridgeTargets, Target } from "./targets";
import { SAVE_REQUEST_MS, EARLIER_REQUESTS_MS } from "../timing";

const StoredRequests = v.object({
  page: v.string(),
  guid: v.string(),
  ticket: v.optional(v.string()),
  nodeId: v.optional(v.string()),
  session: v.nullable(count),
  requests: v.array(v.tuple([count, json])),
});

/** The requests of one page load. */
export interface StoredRequests extends PendingRequests {
  /** The id of the page load, which identifies its client (proof.ts). */
  readonly page: string;
  /** The server's GUID. */
  readonly guid: string;
  readonly ticket?: string | undefined;
  /** The id of its node, if it had one. */
  readonly nodeId?: string | undefined;
}

/** The close code for a socket whose client has opened another one. */
const REPLACED = 4000;

export interface UnansweredEvents {
  /** Build the hello for the client of that page load. */
  hello(target: Target, challenge: Challenge | undefined, page: string): Hello;
  /** Sign that client's frame for the server with this GUID. */
  sign(page: string, guid: string, frame: Sent): Sent;
  /** The current page's unanswered requests, if any. */
  currentRequests(): StoredRequests | undefined;
  /** Write to the tab's storage. */
  store(text: string): void;
  /** The current page's requests may be sent now. */
  unblocked(): void;
}

export class UnansweredRequests {
  /** The oldest first. */
  #loads: readonly StoredRequests[];
  readonly #socket: ReconnectingSocket;
  #session = new Session();
  /** Ends the wait of the current page's requests. */
  readonly #unblockAlarm: Alarm;
  #blocking = true;
  readonly #saveAlarm: Alarm;

  constructor(
    private stored: string,
    private readonly clock: Clock,
    private readonly bridges: BridgeTargets,
    private readonly events: UnansweredEvents,
    /** The id of the current page load. */
    private readonly page: string,
  ) {
    this.#loads = readStored(StoredRequests, stored);
    this.#saveAlarm = new Alarm(clock, () => this.save());
    this.#unblockAlarm = new Alarm(clock, () => {
      this.#blocking = false;
      events.unblocked();
    });
    this.#socket = new ReconnectingSocket(bridges, clock, {
      hello: (target, challenge) => events.hello(target, challenge, this.#loads[0]?.page ?? page),
      welcomed: ({ guid, ticket }) => {
        const [load] = this.#loads;
        const node_id = load?.nodeId;
        if (guid !== load?.guid || ticket !== load.ticket) {
          this.#session = new Session(); // now: the socket stays open for a moment
          this.#finishLoad();
        } else if (node_id !== undefined) {
          // Otherwise the bridge would take this socket for a sign that the node is alive.
          this.#socket.send({ type: "node_down", node_id, reason: "crashed" });
        }
      },
      received: (frame) => this.#handleFrame(frame),
      forNode: () => undefined,
      lost: (code) => {
        this.#session.disconnected();
        if (code === REPLACED) this.#finishLoad(); // that page is alive, and repeats them itself
      },
      refused: (error, final) => {
        if (error.fatal) this.#session.handleRefusal(error);
        if (final) this.#finishLoad();
        else this.#flush();
      },
    });
    this.#beginLoad();
  }

  /** The current page's requests have to wait. */
  get blocksNewRequests(): boolean {
    return this.#blocking && this.#loads.length > 0;
  }

  /** Update the storage soon, given how many requests the current page has pending. */
  saveSoon(pending: number): void {
    if (pending > 0 || this.stored !== "") this.#saveAlarm.within(SAVE_REQUEST_MS);
  }

  /** Set whether the current page knows of a host. */
  setHostKnown(known: boolean): void {
    if (!known) this.#unblockAlarm.end();
    else if (this.blocksNewRequests) this.#unblockAlarm.within(EARLIER_REQUESTS_MS);
  }

  setBridges(bridges: readonly BridgeAddress[]): void {
    this.bridges.setList(bridges);
  }

  probe(): void {
    this.#socket.probe();
  }

  /** The page is back. Other pages in this tab may have left requests in the meantime. */
  resume(stored: string): void {
    if (stored === this.stored) {
      this.#start();
      return;
    }
    this.stored = stored;
    this.#loads = readStored(StoredRequests, stored).filter(({ page }) => page !== this.page);
    this.#blocking = true;
    this.#beginLoad();
  }

  stop(): void {
    this.#socket.stop();
  }

  /** Call about once a second. */
  tick(): void {
    this.#session.tick(this.clock.now());
    this.#flush();
  }

  #beginLoad(): void {
    this.#session = new Session(this.#loads[0]);
    this.#start();
  }

  #start(): void {
    if (this.#loads.length > 0) this.#socket.start();
  }

  #handleFrame(frame: AppFrame): void {
    const now = this.clock.now();
    if (frame.type === "session") this.#session.handleSession(frame.session, now);
    else if (frame.type === "status") this.#session.followHost(frame, now);
    else if (frame.type === "reply") this.#session.handleReply(frame, now);
    else if (frame.type === "outcome") this.#session.handleOutcome(frame, now);
    this.#flush();
  }

  #flush(): void {
    const { frames, results } = this.#session.drain();
    const [load] = this.#loads;
    if (load !== undefined) {
      const { page, guid } = load;
      for (const frame of frames) this.#socket.send(this.events.sign(page, guid, frame));
    }
    this.#socket.setExpecting(this.#session.size > 0);
    if (this.#session.size === 0) this.#finishLoad();
    else if (results.length > 0) this.save();
  }

  /** Move on to the next load. Deferred, since this may run inside a callback of the socket. */
  #finishLoad(): void {
    const [first] = this.#loads;
    this.clock.after(0, () => {
      if (first === undefined || first !== this.#loads[0]) return;
      this.#loads = this.#loads.slice(1);
      this.#socket.stop();
      this.#beginLoad();
      this.save();
      if (!this.blocksNewRequests) this.events.unblocked();
    });
  }

  /** Store all unanswered requests. */
  save(): void {
    const [first, ...others] = this.#loads;
    const own = this.events.currentRequests();
    const loads = [
      ...(first === undefined ? [] : [{ ...first, ...this.#session.unanswered }, ...others]),
      ...(own === undefined ? [] : [own]),
    ];
    const text = loads.length === 0 ? "" : JSON.stringify(loads);
    if (text !== this.stored) this.events.store(text);
    this.stored = text;
  }
}
