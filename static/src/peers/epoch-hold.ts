/**
 * Which history to keep when the group has continued without a bridge, and a bridge has begun
 * another one. Python follows the same rules (tests/vectors/apart.json).
 *
 * - A member does not leave its history for EPOCH_HOLD_MS after the group was last seen working,
 *   whatever a bridge says, or acknowledged requests would be lost. The host sees the group all
 *   the time; the others may be about to elect the next host.
 * - Such a bridge learns our history from `node_up`, and has EPOCH_MERGE_MS to adopt it. Until then
 *   we ignore what it says about its own. If it does not, the host moves to the bridge's history,
 *   and the requests acknowledged here are run again there. The bridge asks the host's node for
 *   them, or the node hands them in and ends (tab/node.ts).
 */

import type { Clock } from "../clock";
import type { AppFrame } from "../client/reconnecting-socket";
import type { Status } from "../protocol/frames";
import { EPOCH_HOLD_MS, EPOCH_MERGE_MS } from "../timing";

/** Our node (tab/node.ts). */
export interface OwnNode {
  readonly epoch: number;
  readonly member: boolean;
  readonly leadsWithQuorum: boolean;
}

export class EpochHold {
  private lastProgress = { epoch: 0, at: -Infinity };
  /** Since when a bridge reports another history, and the last status that we have ignored. */
  conflict: { readonly since: number; readonly status: Status | undefined } | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly node: OwnNode,
  ) {}

  /** Record that the group is working without a bridge. */
  recordProgress(): void {
    this.lastProgress = { epoch: this.node.epoch, at: this.clock.now() };
  }

  /** Our node stays in its history, whatever a bridge says. */
  get holds(): boolean {
    const { epoch, member } = this.node;
    const lately = this.clock.now() - this.lastProgress.at < EPOCH_HOLD_MS;
    return member && epoch > 0 && epoch === this.lastProgress.epoch && lately;
  }

  /** Whether a frame from a newly reached bridge belongs to another history. */
  isFromOtherHistory(frame: AppFrame): boolean {
    if (!this.holds || !this.node.leadsWithQuorum) {
      this.endConflict();
      return false;
    }
    if (!("epoch" in frame)) return frame.type !== "signal" && this.conflict !== undefined;
    if (frame.epoch === 0 || frame.epoch === this.node.epoch) {
      this.endConflict();
      return false;
    }
    const { since, status } = this.conflict ?? { since: this.clock.now(), status: undefined };
    this.conflict = { since, status: frame.type === "status" ? frame : status };
    return true;
  }

  /** How our node gets to a bridge's epoch. Going back to an earlier one takes a new node. */
  stepTowards(epoch: number): "stay" | "enter" | "renew" {
    const own = this.node.epoch;
    if (epoch === 0 || own === 0 || epoch === own) return "stay";
    return epoch > own ? "enter" : "renew";
  }

  /** The histories agree, or we have left that bridge. */
  endConflict(): void {
    this.conflict = undefined;
  }

  /** After EPOCH_MERGE_MS, give in and return the bridge's last status. Called often. */
  giveUpIfOverdue(): Status | undefined {
    const { since = Infinity, status } = this.conflict ?? {};
    if (status === undefined || this.clock.now() - since < EPOCH_MERGE_MS) return undefined;
    this.endConflict();
    this.lastProgress = { epoch: 0, at: -Infinity };
    return status;
  }
}
