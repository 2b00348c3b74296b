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

import { FinalPosition, readStored, type NodeDown } from "../protocol/frames";

/** A bridge needs only the node that was a voter last; later ones may never have become members. */
const KEPT = 4;

export class FinalPositions {
  private nodeDowns: NodeDown[] = [];
  private inherited: readonly FinalPosition[];
  /** The inherited positions have been told on this socket. */
  private inheritedSent = false;

  constructor(stored: string) {
    this.inherited = readStored(FinalPosition, stored);
  }

  add(down: NodeDown): void {
    this.nodeDowns = [...this.nodeDowns, down].slice(-KEPT);
  }

  /** The server is another one now. */
  clear(): void {
    this.nodeDowns = [];
    this.inherited = [];
  }

  /** The frames for a new socket. */
  forNewSocket(): readonly NodeDown[] {
    this.inheritedSent = false;
    return this.nodeDowns;
  }

  /** The frames for a bridge that misses voters, once for each socket. */
  forMissingVoters(): NodeDown[] {
    if (this.inheritedSent) return [];
    this.inheritedSent = true;
    return this.inherited.map((left) => ({
      type: "node_down",
      node_id: left.node,
      reason: "leaving",
      left: [left],
    }));
  }

  /** The text to store. */
  toStore(running: readonly FinalPosition[]): string {
    const ended = this.nodeDowns.flatMap(({ left = [] }) => left);
    return JSON.stringify([...this.inherited, ...ended, ...running].slice(-2 * KEPT));
  }
}
