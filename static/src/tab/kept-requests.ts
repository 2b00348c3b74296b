/**
 * Keeps the signed requests that the node logs without a bridge (ftweb/tab/storage.py), so that they
 * outlast the tab.
 *
 * - Any later page of this origin hands them to the server's next bridge, one piece at a time, and
 *   deletes each piece when its receipt comes. The bridge runs those that it lacks.
 * - This page's own wait for a moment, since its node usually brings them in the log.
 * - After KEPT_MS the next page deletes them unsent. No such page may ever come, so they are stored
 *   encrypted for the bridge (request-sealer.ts).
 */

import * as v from "valibot";

import { randomKey } from "../client/keys";
import { Alarm } from "../clock";
import { FinalPosition } from "../protocol/frames";
import { JOURNAL_CHARS, KEPT_MS, MEETING_MS, RECALL_CHARS, REPEAT_MS } from "../timing";
import type { Browser, RequestSealer, StandbyDependencies } from "./dependencies";

/** Stored data: it outlasts an upgrade of ftweb, and any later release must read it. */
const Batch = v.object({
  /** Sorts in the order of the log. */
  id: v.string(),
  guid: v.string(),
  at: v.number(),
  left: FinalPosition,
  items: v.array(v.unknown()),
  chars: v.number(),
  /** With this, the only item is the encrypted list of them. */
  key: v.optional(v.string()),
});
type Batch = v.InferOutput<typeof Batch>;

/** A bridge counts bytes, of which a character may have three. */
const PIECE_CHARS = RECALL_CHARS / 3;

export class KeptRequests {
  private batches: readonly Batch[] = [];
  private readonly prefix: string;
  private count = 0;
  private chars = 0;
  private bridged = false;
  private sent: readonly Batch[] = [];
  private readonly alarm: Alarm;
  private sealer: RequestSealer | undefined;

  constructor(
    private readonly deps: Pick<StandbyDependencies, "clock" | "socket" | "status">,
    private readonly browser: Pick<Browser, "store" | "createSealer">,
  ) {
    const { clock } = deps;
    const { store } = browser;
    this.prefix = `${Math.round(clock.wall())} ${randomKey()} `;
    this.alarm = new Alarm(clock, () => this.sendPiece());
    store.read((values) => {
      const stored = values.filter((value) => v.is(Batch, value)) as Batch[];
      const isOld = ({ at }: Batch): boolean => Math.abs(clock.wall() - at) > KEPT_MS;
      if (stored.some(isOld)) store.remove(stored.filter(isOld).map(({ id }) => id));
      this.batches = [...stored.filter((one) => !isOld(one) && !this.isOwn(one)), ...this.batches];
      this.schedule();
    });
  }

  /** Call this when a node starts. It does so at a bridge, and only those give the key. */
  prepareSealer(): void {
    const key = this.deps.status.facts.welcome?.sealing_key;
    if (key) this.sealer = this.browser.createSealer?.(key);
  }

  add(left: FinalPosition, items: unknown[]): void {
    if (this.chars > JOURNAL_CHARS || items.length === 0) return;
    const text = JSON.stringify(items);
    if (text.length > PIECE_CHARS && items.length > 1) {
      // Encrypted it is a third longer, and must still fit into a frame.
      const half = items.length >> 1;
      for (const part of [items.slice(0, half), items.slice(half)]) this.add(left, part);
      return;
    }
    const id = this.prefix + String(this.count++).padStart(9, "0");
    const guid = this.deps.status.facts.welcome?.guid ?? "";
    const batch = { id, guid, at: this.deps.clock.wall(), left, items, chars: text.length };
    this.chars += batch.chars;
    this.batches = [...this.batches, batch];
    this.browser.store.write(id, this.sealer ? sealBatch(batch, text, this.sealer) : batch);
    this.schedule();
  }

  /** Set whether the page is at a bridge, and follows its epoch. */
  setBridged(bridged: boolean): void {
    this.bridged = bridged;
    this.alarm.end();
    this.schedule();
  }

  handleReceipt(receipt: string): void {
    const sent = new Set(this.sent);
    if (!this.bridged || receipt !== this.sent[this.sent.length - 1]?.id) return;
    this.browser.store.remove(this.sent.map(({ id }) => id));
    this.batches = this.batches.filter((one) => !sent.has(one));
    for (const one of sent) if (this.isOwn(one)) this.chars -= one.chars;
    this.sent = [];
    this.alarm.within(PIECE_PAUSE_MS);
  }

  private isOwn({ id }: Batch): boolean {
    return id.startsWith(this.prefix);
  }

  private schedule(): void {
    const [first] = this.bridged ? this.nextPiece() : [];
    if (first !== undefined) this.alarm.within(this.isOwn(first) ? MEETING_MS : 0);
  }

  private nextPiece(): Batch[] {
    const guid = this.deps.status.facts.welcome?.guid;
    const piece: Batch[] = [];
    let chars = 0;
    for (const batch of this.batches) {
      if (batch.guid !== guid) continue;
      chars += batch.chars;
      const before = piece[piece.length - 1];
      if (before !== undefined && (chars > PIECE_CHARS || !follows(batch, before))) break;
      piece.push(batch);
    }
    return piece;
  }

  private sendPiece(): void {
    this.sent = this.nextPiece();
    const last = this.sent[this.sent.length - 1];
    if (last === undefined) return;
    const { id: receipt, left, key } = last;
    const items = this.sent.flatMap((batch) => batch.items);
    this.deps.socket.send({ type: "kept", receipt, left, items, ...(key ? { key } : {}) });
    this.alarm.within(REPEAT_MS);
  }
}

/** Stays below the rate at which a bridge takes frames from a page without a node. */
const PIECE_PAUSE_MS = 50;

function sealBatch(batch: Batch, text: string, sealer: RequestSealer): Batch {
  const box = sealer.encrypt(text);
  return { ...batch, key: sealer.key, items: [box], chars: box.length };
}

function follows({ left, key }: Batch, before: Batch): boolean {
  const { epoch, term, index } = before.left;
  return key === before.key && left.epoch === epoch && left.term === term && left.index >= index;
}
