/**
 * Repeats the unanswered requests of an earlier load of this tab. Phones discard hidden pages, tabs
 * crash, and people reload.
 *
 * - Each load leaves its requests in the tab's storage, with its page, session and serials
 *   ({@link Left}). The next load repeats them as that client, over a separate socket. So each
 *   takes effect exactly once, whether or not it did before.
 * - Nothing new is sent as that client. If it is still alive, as when a tab was duplicated with
 *   its storage, it takes its connection back and repeats the requests itself.
 * - Nobody gets the answers. Requests of the new page wait for them, so that an older vote does not
 *   replace a newer one; but only for ORDER_MS while there is a host.
 * - A bridge keeps the replica of a client that reconnects. The replica of the earlier load is
 *   gone, so the bridge is told at once. Otherwise a dead host would seem alive.
 * - If another server answers at the same address, it does not know that session, and the requests
 *   are dropped.
 */

import * as v from "valibot";

import { Alarm, type Clock } from "../clock";
import { ReconnectingSocket, type Payload } from "./reconnecting-socket";
import {
  count,
  json,
  readStored,
  type Challenge,
  type BridgeAddress,
  type Hello,
  type Sent,
} from "../protocol/frames";
import { Session, type SessionLeft } from "./session";
import type { Bridges, Target } from "./targets";
import { NOTE_MS, ORDER_MS } from "../timing";

const Left = v.object({
  page: v.string(),
  guid: v.string(),
  nodeId: v.optional(v.string()),
  session: v.nullable(count),
  requests: v.array(v.tuple([count, json])),
});

/** The requests of one page load. */
export interface Left extends SessionLeft {
  /** The id of the page load, which identifies its client (proof.ts). */
  readonly page: string;
  /** The server's GUID. */
  readonly guid: string;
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
  own(): Left | undefined;
  /** Write to the tab's storage. */
  store(text: string): void;
  /** The current page's requests may be sent now. */
  goOn(): void;
}

export class Unanswered {
  /** The oldest first. */
  private loads: readonly Left[];
  private readonly socket: ReconnectingSocket;
  private session = new Session();
  /** Ends the wait of the current page's requests. */
  private readonly patience: Alarm;
  private waitedFor = true;
  private readonly noting: Alarm;

  constructor(
    private stored: string,
    private readonly clock: Clock,
    private readonly bridges: Bridges,
    private readonly events: UnansweredEvents,
    /** The id of the current page load. */
    private readonly page: string,
  ) {
    this.loads = readStored(Left, stored);
    this.noting = new Alarm(clock, () => this.note());
    this.patience = new Alarm(clock, () => {
      this.waitedFor = false;
      events.goOn();
    });
    this.socket = new ReconnectingSocket(bridges, clock, {
      hello: (target, challenge) => events.hello(target, challenge, this.loads[0]?.page ?? page),
      welcomed: ({ guid }) => {
        const node_id = this.loads[0]?.nodeId;
        if (guid !== this.loads[0]?.guid) this.end();
        else if (node_id !== undefined) {
          // Otherwise the bridge would take this socket for a sign that the node is alive.
          this.socket.send({ type: "node_down", node_id, reason: "crashed" });
        }
      },
      received: (frame) => this.received(frame),
      forNode: () => undefined,
      lost: (code) => {
        this.session.disconnected();
        if (code === REPLACED) this.end(); // that page is alive, and repeats them itself
      },
      refused: (error, final) => {
        if (error.fatal) this.session.refused(error);
        if (final) this.end();
        else this.flush();
      },
    });
    this.begin();
  }

  /** The current page's requests have to wait. */
  get comesFirst(): boolean {
    return this.waitedFor && this.loads.length > 0;
  }

  /** Update the storage soon, given how many requests the current page has pending. */
  noteSoon(pending: number): void {
    if (pending > 0 || this.stored !== "") this.noting.within(NOTE_MS);
  }

  /** Set whether the current page knows of a host. */
  hosted(there: boolean): void {
    if (!there) this.patience.end();
    else if (this.comesFirst) this.patience.within(ORDER_MS);
  }

  learn(bridges: readonly BridgeAddress[]): void {
    this.bridges.learn(bridges);
  }

  probe(): void {
    this.socket.probe();
  }

  /** The page is back. Other pages in this tab may have left requests in the meantime. */
  resume(stored: string): void {
    if (stored === this.stored) {
      this.start();
      return;
    }
    this.stored = stored;
    this.loads = readStored(Left, stored).filter(({ page }) => page !== this.page);
    this.waitedFor = true;
    this.begin();
  }

  stop(): void {
    this.socket.stop();
  }

  /** Call about once a second. */
  tick(): void {
    this.session.tick(this.clock.now());
    this.flush();
  }

  private begin(): void {
    this.session = new Session(this.loads[0]);
    this.start();
  }

  private start(): void {
    if (this.loads.length > 0) this.socket.start();
  }

  private received(frame: Payload): void {
    const now = this.clock.now();
    if (frame.type === "session") this.session.opened(frame.session, now);
    else if (frame.type === "status") this.session.status(frame, now);
    else if (frame.type === "reply") this.session.replied(frame, now);
    else if (frame.type === "outcome") this.session.outcome(frame, now);
    this.flush();
  }

  private flush(): void {
    const { frames, results } = this.session.drain();
    const [load] = this.loads;
    if (load !== undefined) {
      const { page, guid } = load;
      for (const frame of frames) this.socket.send(this.events.sign(page, guid, frame));
    }
    this.socket.expect(this.session.size > 0);
    if (this.session.size === 0) this.end();
    else if (results.length > 0) this.note();
  }

  /** Move on to the next load. Deferred, since this may run inside a callback of the socket. */
  private end(): void {
    const [first] = this.loads;
    this.clock.after(0, () => {
      if (first === undefined || first !== this.loads[0]) return;
      this.loads = this.loads.slice(1);
      this.socket.stop();
      this.begin();
      this.note();
      if (!this.comesFirst) this.events.goOn();
    });
  }

  /** Store all unanswered requests. */
  note(): void {
    const [first, ...others] = this.loads;
    const own = this.events.own();
    const left = [
      ...(first === undefined ? [] : [{ ...first, ...this.session.unanswered }, ...others]),
      ...(own === undefined ? [] : [own]),
    ];
    const text = left.length === 0 ? "" : JSON.stringify(left);
    if (text !== this.stored) this.events.store(text);
    this.stored = text;
  }
}
