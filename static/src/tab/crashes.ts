/**
 * This folder runs a node in the tab. This file stops a phone with too little memory from trying
 * for ever. Insecure origins have no `deviceMemory`, so it counts crashes.
 *
 * - While a replica boots or runs in a visible page, its tab has a mark. The page removes it when
 *   it leaves properly or is hidden, since systems end hidden pages for other reasons.
 * - If a page finds a mark when it loads, its tab has crashed.
 * - After two crashes within CRASHES_KEPT_MS, or if a replica keeps failing within one page, this
 *   device's pages run without one: they vote, but do not host. After that time they try again,
 *   since another program may have used the memory.
 * - On iOS one crash is enough. WebKit reloads a crashed page only once in 30 s, so a second crash
 *   would leave the student with an error page.
 * - A duplicated tab has a copy of the mark. So the page first asks the tab that set it. If that
 *   one answers, nothing has crashed.
 * - Without storage crashes are not remembered, and each page tries.
 */

import type { Store } from "../client/storage";

const MARK = "ftweb.replica";
const TALLY = "ftweb.crashes";

export const CRASHES_ALLOWED = 1;
export const CRASHES_KEPT_MS = 3_600_000;

export interface CrashDependencies {
  readonly session: Store;
  readonly local: Store;
  readonly ios?: boolean;
  /** Milliseconds since 1970. */
  now(): number;
  /** Whether the page with this id is alive in another tab. */
  isAlive(id: string): Promise<boolean>;
}

export class CrashTracker {
  #visible = false;
  #running = false;

  /** @param id - a unique id for this page. */
  constructor(
    private readonly deps: CrashDependencies,
    private readonly id: string,
  ) {}

  /** Whether this page may run a replica. Call once, before starting one. */
  async mayRunReplica(): Promise<boolean> {
    const { session } = this.deps;
    const mark = session.getItem(MARK);
    if (mark !== null) {
      session.removeItem(MARK); // first, so that nobody else counts it as well
      if (!(await this.deps.isAlive(mark))) this.#record(1);
    }
    return this.#recent().length <= (this.deps.ios === true ? 0 : CRASHES_ALLOWED);
  }

  setVisible(visible: boolean): void {
    this.#visible = visible;
    this.#mark();
  }

  /** A replica boots in this page, or has ended. */
  setRunning(running: boolean): void {
    this.#running = running;
    this.#mark();
  }

  /** Mark the tab while a replica runs in a visible page. Another page's mark is left alone. */
  #mark(): void {
    const { session } = this.deps;
    if (this.#visible && this.#running) session.setItem(MARK, this.id);
    else if (session.getItem(MARK) === this.id) session.removeItem(MARK);
  }

  /** Bar this device, because its replica keeps failing. */
  barDevice(): void {
    this.#record(CRASHES_ALLOWED + 1);
  }

  #record(times: number): void {
    const crashes = [...this.#recent(), ...Array<number>(times).fill(this.deps.now())];
    this.deps.local.setItem(TALLY, crashes.slice(-9).join(" "));
  }

  #recent(): number[] {
    const now = this.deps.now();
    return (this.deps.local.getItem(TALLY) ?? "")
      .split(" ")
      .map(Number)
      .filter((time) => time > now - CRASHES_KEPT_MS && time <= now && time > 0);
  }
}

/** Storage keys for asking other tabs. A BroadcastChannel would keep pages out of the bfcache. */
export const ASK = "ftweb.ask";
export const ANSWER = "ftweb.lives";
