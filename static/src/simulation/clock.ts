/** A page's clocks and timers in virtual time. Python hears only of the earliest timer. */

import type { Cancel, Clock } from "../clock";
import { emit } from "./outbox";

/** Absorbs rounding. A timer that fired early could set itself again for ever. */
const LATE_MS = 0.001;

interface Timer {
  readonly due: number;
  readonly run: () => void;
}

export class SimulatedClock implements Clock {
  monotonic = 0;
  date = 0;
  private readonly timers = new Set<Timer>();
  private alarm = Infinity;

  constructor(private seed: number) {}

  now(): number {
    return this.monotonic;
  }

  wall(): number {
    return Math.floor(this.date);
  }

  /** Marsaglia's xorshift, which gives the same numbers in every engine. */
  random(): number {
    this.seed ^= this.seed << 13;
    this.seed ^= this.seed >>> 17;
    this.seed ^= this.seed << 5;
    return (this.seed >>> 0) / 2 ** 32;
  }

  after(milliseconds: number, run: () => void): Cancel {
    const timer = { due: this.monotonic + Math.max(0, milliseconds) + LATE_MS, run };
    this.timers.add(timer);
    this.ringBy(timer.due);
    return () => this.timers.delete(timer);
  }

  /** Run the timers that are due, in order. */
  ring(): void {
    this.alarm = -Infinity;
    let next = this.earliest();
    for (; next !== undefined && next.due <= this.monotonic; next = this.earliest()) {
      this.timers.delete(next);
      next.run();
    }
    this.alarm = Infinity;
    if (next !== undefined) this.ringBy(next.due);
  }

  private earliest(): Timer | undefined {
    let first: Timer | undefined;
    for (const timer of this.timers)
      if (first === undefined || timer.due < first.due) first = timer;
    return first;
  }

  private ringBy(due: number): void {
    if (due >= this.alarm) return;
    this.alarm = due;
    emit("alarm", "", String(due + LATE_MS));
  }
}
