/** Pages must prefer the same host, in whatever order they have heard of them. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { bestHost, type Host } from "../../src/failover/hosts";
import type { Branch } from "../../src/protocol/workers";

function host(epoch: number, since = 0, ...forks: Branch["forks"]): Host {
  return { name: "", epoch, term: 1, branch: { since, forks }, doubted: false };
}

// prettier-ignore
const WINNER_AND_LOSER: Record<string, readonly [Host, Host]> = {
  "the later term of one epoch":           [{ ...host(5), term: 2 }, host(5)],
  "an ancestor that still works":          [host(5), host(7, 5, [5, 1, 10])],
  "a firm branch over its ancestor":       [host(7, 0, [5, 1, 10]), host(5)],
  "a branch without a journal":            [host(6, 0, [5, 1, 10]), host(7, 5, [5, 1, 20])],
  "a branch whose journal is too short":   [host(7, 6, [5, 1, 10], [6, 1, 30]), host(8, 5, [5, 1, 20])],
  "the later term of the common log":      [host(6, 5, [5, 2, 10]), host(7, 5, [5, 1, 20])],
  "more of the last common log":           [host(6, 4, [4, 1, 1], [5, 1, 20]), host(7, 4, [4, 1, 1], [5, 1, 10])],
  "the later epoch after the same fork":   [host(7, 5, [5, 1, 10]), host(8, 5, [5, 1, 10], [6, 1, 30])],
  "the later of two unrelated epochs":     [host(7, 3, [3, 1, 1]), host(6, 0, [5, 1, 10])],
  "a host that answers over a silent one": [host(7, 5, [5, 1, 10]), { ...host(5), doubted: true }],
};

for (const [name, [winner, loser]] of Object.entries(WINNER_AND_LOSER)) {
  test(`pages prefer ${name}`, () => {
    assert.equal(bestHost([winner, loser]), winner);
    assert.equal(bestHost([loser, winner]), winner);
  });
}
