/**
 * Ends a handler that hangs. Python in a worker cannot be interrupted on an insecure origin (no
 * SharedArrayBuffer), so the whole worker is ended.
 *
 * A handler must not be blamed if the net worker itself had stopped, as in a frozen tab, a sleeping
 * laptop or on a busy machine. If the timer fires late, the message that the handler has ended may
 * still be in the queue, so the handler gets more time.
 *
 * A worker can also hang outside a handler, in a task that the app started or without memory. Its
 * `LivenessCheck` detects that more slowly. The group has replaced such a node by then, but it
 * would drain the phone's battery, and its page would still claim to be ready.
 */

import { nothing, type Cancel, type Clock } from "../clock";
import type { RequestId } from "../protocol/frames";
import { LIVENESS_LIMIT_MS, LIVENESS_MS } from "../timing";

/** A timer that is late by more than this fraction of its delay means that we stalled too. */
const LATENESS = 0.25;

/** The node worker answers this outside Python, to show that its thread is responsive. */
export const PING = '{"kind":"ping"}';
export const PONG = '{"kind":"pong"}';

export class Watchdog {
  private cancel: Cancel = nothing;

  constructor(
    private readonly clock: Clock,
    private readonly stuck: (request?: RequestId) => void,
  ) {}

  /** A handler has begun with this request, or with one that a busy host has not named. */
  begin(request: RequestId | undefined, milliseconds: number): void {
    this.cancel();
    const due = this.clock.now() + milliseconds;
    this.cancel = this.clock.after(milliseconds, () => {
      if (this.clock.now() - due > milliseconds * LATENESS) this.begin(request, milliseconds);
      else this.stuck(request);
    });
  }

  /** The handler has returned, or its worker has ended. */
  end(): void {
    this.cancel();
    this.cancel = nothing;
  }
}

export class LivenessCheck {
  private cancel: Cancel = nothing;

  constructor(
    private readonly clock: Clock,
    private readonly sendPing: () => void,
    private readonly dead: () => void,
  ) {}

  /** The worker is up, or has answered: ask it again in a while. */
  alive(): void {
    this.cancel();
    this.cancel = this.clock.after(LIVENESS_MS, () => this.ping());
  }

  end(): void {
    this.cancel();
    this.cancel = nothing;
  }

  private ping(): void {
    this.sendPing();
    const due = this.clock.now() + LIVENESS_LIMIT_MS;
    this.cancel = this.clock.after(LIVENESS_LIMIT_MS, () => {
      if (this.clock.now() - due > LIVENESS_LIMIT_MS * LATENESS) this.ping();
      else this.dead();
    });
  }
}
