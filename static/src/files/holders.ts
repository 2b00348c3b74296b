/**
 * Chooses the holder to ask for the next part of a file. ftweb/files/holders.py has the rules, and
 * both follow tests/vectors/holders.json.
 */

import { FILE_PAUSE_SECONDS, FILE_PAUSE_SECONDS_MOST } from "./limits";

interface Holder {
  busy: number;
  failures: number;
  freeAt: number;
  /** The sequence number of its latest request; 0 for none. */
  asked: number;
}

export class Holders {
  private all = new Map<string, Holder>();
  private requests = 0;

  constructor(names: Iterable<string> = []) {
    this.update(names);
  }

  get names(): readonly string[] {
    return [...this.all.keys()];
  }

  /** Replace the set of holders. Those that stay keep their records. */
  update(names: Iterable<string>): void {
    const all = new Map<string, Holder>();
    for (const name of names) {
      all.set(name, this.all.get(name) ?? { busy: 0, failures: 0, freeAt: 0, asked: 0 });
    }
    this.all = all;
  }

  /** Choose a holder, avoiding `besides` if possible. `now` is in seconds. */
  pick(now: number, besides: string | null = null): string | null {
    const free = [...this.all].filter(([, holder]) => holder.freeAt <= now);
    const others = free.filter(([name]) => name !== besides);
    let best: [string, Holder] | undefined;
    for (const one of others.length > 0 ? others : free) {
      if (best === undefined || comesBefore(one[1], best[1])) best = one;
    }
    return best?.[0] ?? null;
  }

  /** Seconds until one may be asked; null if there is no holder at all. */
  wait(now: number): number | null {
    if (this.all.size === 0) return null;
    return Math.max(0, Math.min(...[...this.all.values()].map(({ freeAt }) => freeAt)) - now);
  }

  asked(name: string): void {
    this.requests += 1;
    const holder = this.all.get(name);
    if (holder === undefined) return;
    holder.busy += 1;
    holder.asked = this.requests;
  }

  served(name: string): void {
    this.ended(name);
    this.returned(name);
  }

  failed(name: string, now: number): void {
    this.ended(name);
    this.distrust(name, now);
  }

  /** A request ended, with neither credit nor blame for the holder. */
  ended(name: string): void {
    const holder = this.all.get(name);
    if (holder !== undefined) holder.busy = Math.max(0, holder.busy - 1);
  }

  /** Back off from a holder that was involved in a failure. */
  distrust(name: string, now: number): void {
    const holder = this.all.get(name);
    if (holder === undefined || holder.freeAt > now) return;
    const pause = Math.min(FILE_PAUSE_SECONDS * 2 ** holder.failures, FILE_PAUSE_SECONDS_MOST);
    holder.freeAt = now + pause;
    holder.failures = Math.min(holder.failures + 1, 16);
  }

  returned(name: string): void {
    const holder = this.all.get(name);
    if (holder === undefined) return;
    holder.failures = 0;
    holder.freeAt = 0;
  }
}

function comesBefore(one: Holder, other: Holder): boolean {
  return one.busy === other.busy ? one.asked < other.asked : one.busy < other.busy;
}
