import type { Beat } from "../../src/peers/peer";

/** What a tab says that hosts in a firm epoch. */
export function hosting(epoch: number, term: number): Required<Pick<Beat, "hosts" | "branch">> {
  return { hosts: [epoch, term], branch: { since: 0, forks: [] } };
}
