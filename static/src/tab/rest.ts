/**
 * A page's part while the group rests (ftweb/raft/rest.py). Members then expect nothing from their
 * bridge, so they would be slow to notice that its laptop has silently gone.
 *
 * - A page whose request meets with silence wakes the tabs to which it has a channel. So does a
 *   member that misses its heartbeats. Those that rested pass it on, since few pages reach them all.
 * - A woken node asks its leader for heartbeats, and all is as if the group had never rested. So a
 *   false alarm costs a few seconds of heartbeats, and nothing else.
 */

import type { Clock } from "../clock";
import { DOUBT_MS, WAKE_AGAIN_MS } from "../timing";

export interface RestDependencies {
  readonly clock: Clock;
  /** Milliseconds since the last frame from the relay. */
  silentFor(): number;
  wakeNode(): void;
  wakePeers(): void;
}

export class Rest {
  /** The node in this tab rests. */
  resting = false;
  private endedAt = -Infinity;
  private wokeAt = -Infinity;

  constructor(private readonly deps: RestDependencies) {}

  /** For how long the relay has been silent although frames were due. */
  get silentFor(): number {
    if (this.resting) return 0;
    return Math.min(this.deps.silentFor(), this.deps.clock.now() - this.endedAt + DOUBT_MS);
  }

  /** Follow the node's status. */
  setResting(resting: boolean): void {
    if (this.resting && !resting) this.endedAt = this.deps.clock.now();
    this.resting = resting;
  }

  /** The page has sent a request. */
  requested(): void {
    const { clock } = this.deps;
    const asked = clock.now();
    clock.after(DOUBT_MS, () => {
      if (this.deps.silentFor() >= clock.now() - asked) this.wakeAll();
    });
  }

  /** Another tab has woken us. */
  woken(): void {
    if (this.resting) this.wakeAll();
  }

  wakeAll(): void {
    const now = this.deps.clock.now();
    if (this.resting) this.deps.wakeNode();
    if (now - this.wokeAt < WAKE_AGAIN_MS) return;
    this.wokeAt = now;
    this.deps.wakePeers();
  }
}
