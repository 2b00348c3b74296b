/**
 * Opens a socket to one of several targets, and takes the first that opens.
 *
 * - Targets are tried in order, and each attempt starts before the previous one has ended (as in
 *   RFC 8305): a dead address stays silent for long, and must not hold up the others. If an
 *   attempt fails, the next one starts at once.
 * - The second target always waits for a jittered moment. The first is usually the lost bridge,
 *   and all its clients would arrive at the next one in the same instant.
 * - A socket counts only when it is open: then a process has answered, not just the kernel.
 * - `failed` is called when all are closed, or DIAL_MS after the last attempt began.
 * - A socket that is still connecting is kept for the next round, which opens no second one to the
 *   same target. On bad Wi-Fi, or at a busy bridge, a new attempt would start over what the old
 *   one had almost finished. The socket is taken whenever it opens.
 * - After CONNECTING_MS it is replaced. `dropStaleAttempts` replaces all but the newest, since the
 *   device may have slept, and a socket from before that never opens.
 */

import { nothing, type Cancel, type Clock } from "../clock";
import type { Socket, Target } from "./targets";
import { DIAL_MS, DIAL_NEXT_MS, CONNECTING_MS, SPREAD_MS, SUSPECT_MS } from "../timing";

export interface DialerEvents {
  opened(socket: Socket, target: Target): void;
  failed(): void;
}

/** A socket that is still connecting. */
interface Attempt {
  readonly socket: Socket;
  readonly begun: number;
  /** Cancels its CONNECTING_MS timer. */
  readonly cancel: Cancel;
}

export class Dialer {
  #waiting: Target[] = [];
  /** By target name, including attempts from earlier rounds. */
  readonly #attempts = new Map<string, Attempt>();
  /** This round's targets that may still open; undefined between rounds. */
  #round: Set<string> | undefined;
  #begun = 0;
  #spreadUntil = 0;
  #cancel: Cancel = nothing;

  constructor(
    private readonly clock: Clock,
    private readonly events: DialerEvents,
  ) {}

  get dialing(): boolean {
    return this.#round !== undefined;
  }

  /** Start a round, replacing the current one. */
  dial(targets: readonly Target[]): void {
    this.#waiting = [...targets];
    this.#round = new Set();
    this.#begun = 0;
    this.#spreadUntil = this.clock.now() + this.clock.random() * SPREAD_MS;
    this.#dialNext();
  }

  /** Drop all but the most recent attempts. */
  dropStaleAttempts(): void {
    const now = this.clock.now();
    for (const [name, { begun }] of this.#attempts) {
      if (now - begun > SUSPECT_MS) this.#closeAttempt(name);
    }
  }

  /** Give up all attempts. */
  stop(): void {
    this.#endRound();
    for (const name of this.#attempts.keys()) this.#closeAttempt(name);
  }

  #endRound(): void {
    this.#cancel();
    this.#cancel = nothing;
    this.#waiting = [];
    this.#round = undefined;
  }

  #dialNext(): void {
    this.#cancel();
    const target = this.#waiting.shift();
    if (target === undefined) {
      this.#fail();
      return;
    }
    this.#begun += 1;
    const wait = this.#waiting.length > 0 ? Math.max(DIAL_NEXT_MS, this.#jitterLeft()) : DIAL_MS;
    this.#cancel = this.clock.after(wait, () => this.#dialNext());
    this.#round?.add(target.name);
    if (this.#attempts.has(target.name)) return;
    let socket: Socket;
    try {
      socket = target.open();
    } catch {
      this.#attemptFailed(target.name);
      return;
    }
    this.#attempts.set(target.name, {
      socket,
      begun: this.clock.now(),
      cancel: this.clock.after(CONNECTING_MS, () => {
        this.#closeAttempt(target.name);
        this.#attemptFailed(target.name);
      }),
    });
    socket.onopen = () => {
      this.#attempts.get(target.name)?.cancel();
      this.#attempts.delete(target.name);
      socket.onopen = socket.onclose = null;
      this.stop();
      this.events.opened(socket, target);
    };
    socket.onclose = () => {
      this.#closeAttempt(target.name);
      this.#attemptFailed(target.name);
    };
  }

  /** An attempt has failed. */
  #attemptFailed(name: string): void {
    if (this.#round?.delete(name) !== true) return;
    if (this.#waiting.length > 0) {
      this.#cancel();
      this.#cancel = this.clock.after(this.#jitterLeft(), () => this.#dialNext());
    } else if (this.#round.size === 0) {
      this.#fail();
    }
  }

  /** The remaining jitter delay. */
  #jitterLeft(): number {
    return this.#begun > 1 ? 0 : Math.max(0, this.#spreadUntil - this.clock.now());
  }

  #fail(): void {
    this.#endRound();
    this.events.failed();
  }

  #closeAttempt(name: string): void {
    const attempt = this.#attempts.get(name);
    if (attempt === undefined) return;
    this.#attempts.delete(name);
    attempt.cancel();
    const { socket } = attempt;
    socket.onopen = socket.onmessage = socket.onclose = null;
    socket.close(1000);
  }
}
