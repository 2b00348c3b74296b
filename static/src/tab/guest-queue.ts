/**
 * Lets consensus overtake the guests on the way to the node worker.
 *
 * A worker reads its messages in order. Behind a whole class that arrives, the followers' answers
 * would be so late that the host stepped down. So guests' messages wait here, and go in batches, each
 * when the worker has read the last one. A batch also shares one message to each follower.
 */

import type { NetToNode } from "../protocol/workers";
import { GUEST_BATCH } from "../timing";
import { PING } from "./watchdog";

export class GuestQueue {
  private waiting: string[] = [];
  private unread = false;

  constructor(private readonly post: (text: string) => void) {}

  add(message: NetToNode): void {
    this.waiting.push(JSON.stringify(message));
    if (!this.unread) this.postBatch();
  }

  /** Post the next batch, if there is one. Call this when the worker has answered a ping. */
  postBatch(): void {
    const batch = this.waiting.splice(0, GUEST_BATCH);
    this.unread = batch.length > 0;
    if (!this.unread) return;
    this.post(batch.join("\n"));
    this.post(PING);
  }

  /** Drop what waits, since its node has ended. */
  clear(): void {
    this.waiting = [];
    this.unread = false;
  }
}
