/**
 * What this tab has to say about its nodes that have ended. A voter's last position is its
 * resignation, without which a bridge may wait for it for ever (ftweb/rejoin/resignation.py).
 *
 * - The last few `node_down` frames are sent again on each socket to a bridge: the one that they
 *   were first sent on may have been dead.
 * - Positions are stored for the next load of this tab, also that of the running node, which may
 *   end without a word. It is stored whenever it has entries that a bridge may lack.
 * - Stored positions are told only when a bridge misses voters. A duplicated tab has a copy of
 *   them, though their node still runs.
 */

import { Left, readStored, type NodeDown } from "../protocol/frames";

/** A bridge needs only the node that was a voter last; later ones may never have become members. */
const KEPT = 4;

export class Farewells {
  private said: NodeDown[] = [];
  private inherited: readonly Left[];
  /** The inherited positions have been told on this socket. */
  private told = false;

  constructor(stored: string) {
    this.inherited = readStored(Left, stored);
  }

  add(down: NodeDown): void {
    this.said = [...this.said, down].slice(-KEPT);
  }

  /** The server is another one now. */
  clear(): void {
    this.said = [];
    this.inherited = [];
  }

  /** The frames for a new socket. */
  forNewSocket(): readonly NodeDown[] {
    this.told = false;
    return this.said;
  }

  /** The frames for a bridge that misses voters, once for each socket. */
  forMissingVoters(): NodeDown[] {
    if (this.told) return [];
    this.told = true;
    return this.inherited.map((left) => ({
      type: "node_down",
      node_id: left.node,
      reason: "leaving",
      left: [left],
    }));
  }

  /** The text to store. */
  toStore(running: readonly Left[]): string {
    const ended = this.said.flatMap(({ left = [] }) => left);
    return JSON.stringify([...this.inherited, ...ended, ...running].slice(-2 * KEPT));
  }
}
