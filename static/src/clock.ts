/** Injectable time and randomness, so that tests need not wait. */

/** Cancels a timer; harmless if it has already fired. */
export type Cancel = () => void;

export interface Clock {
  /** Monotonic milliseconds. May stand still while the device sleeps. */
  now(): number;
  /** Milliseconds since 1970. A jump reveals that the device has slept. */
  wall(): number;
  /** In [0, 1). */
  random(): number;
  after(milliseconds: number, run: () => void): Cancel;
}

export const realClock: Clock = {
  now: () => performance.now(),
  wall: () => Date.now(),
  random: () => Math.random(),
  after(milliseconds, run) {
    const timer = setTimeout(run, milliseconds);
    return () => clearTimeout(timer);
  },
};

export const nothing: Cancel = () => undefined;

/** A timer that may be set several times and fires once, at the earliest deadline. */
export class Alarm {
  #due = Infinity;
  #cancel = nothing;

  constructor(
    private readonly clock: Clock,
    /** `late` is the delay past the deadline, in milliseconds. */
    private readonly run: (late: number) => void,
  ) {}

  within(milliseconds: number): void {
    const due = this.clock.now() + milliseconds;
    if (due >= this.#due) return;
    this.#cancel();
    this.#due = due;
    this.#cancel = this.clock.after(milliseconds, () => {
      this.#due = Infinity;
      this.run(this.clock.now() - due);
    });
  }

  end(): void {
    this.#cancel();
    this.#due = Infinity;
  }
}
