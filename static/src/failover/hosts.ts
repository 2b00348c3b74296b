/** Which of several hosting tabs a page prefers. All pages come to the same order. */

import type { Branch } from "../protocol/workers";

export interface Host {
  /** The name of its target. */
  readonly name: string;
  readonly epoch: number;
  readonly term: number;
  readonly branch: Branch;
  /** It has not answered a probe. */
  readonly doubted: boolean;
}

export function bestHost<T extends Host>(hosts: readonly T[]): T | undefined {
  let best: T | undefined;
  for (const host of hosts) if (best === undefined || outranks(host, best)) best = host;
  return best;
}

function outranks(one: Host, other: Host): boolean {
  if (one.epoch === other.epoch) return one.term > other.term;
  const theirs = rank(other, one);
  for (const [place, mine] of rank(one, other).entries()) {
    if (mine !== theirs[place]) return mine > (theirs[place] ?? 0);
  }
  return false;
}

/**
 * As `_rank` in ftweb/rejoin/survivor.py: a branch without a journal back to the common ancestor
 * comes first, and then the one with more of that ancestor's log.
 */
function rank(one: Host, other: Host): readonly number[] {
  const answers = Number(!one.doubted);
  const [path, others] = [pathOf(one), pathOf(other)];
  const ancestor = Math.max(0, ...path.filter((epoch) => others.includes(epoch)));
  if (ancestor === 0) return [answers, one.epoch];
  const place = path.indexOf(ancestor);
  const { since, forks } = one.branch;
  const fork = forks[place];
  // A branch that is firm has all that the ancestor has committed.
  if (fork === undefined) return [answers, 0, Infinity];
  const [, term, index] = fork;
  return [answers, Number(since === 0 || since > ancestor), term, index, path[place + 1] ?? 0];
}

function pathOf({ epoch, branch }: Host): readonly number[] {
  return [...branch.forks.map(([left]) => left), epoch];
}
