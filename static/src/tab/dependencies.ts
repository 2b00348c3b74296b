/** What a standby and its failover need from the rest of the runtime. */

import type { AppFrame, ReconnectingSocket } from "../client/reconnecting-socket";
import type { Answered } from "../client/session";
import type { StatusTracker } from "../client/status";
import type { BridgeTargets } from "../client/targets";
import type { Clock } from "../clock";
import type { HttpAccess, NetToPage } from "../protocol/workers";
import type { NodeWorker } from "./node";

export interface StandbyDependencies {
  readonly clock: Clock;
  readonly bridges: BridgeTargets;
  readonly socket: ReconnectingSocket;
  readonly status: StatusTracker;
  /** The URL of this build's workers. */
  readonly runtime: string;
  /** The browser can make peer connections. */
  readonly rtc: boolean;
  /** What an earlier load of this tab has stored (final-positions.ts). */
  readonly positions: string;
  readonly visible: boolean;
  /** This device has crashed too often to run a node (crashes.ts). */
  readonly barred: boolean;
  readonly answered: ReadonlyMap<number, Answered>;
  /** The epoch of the state that the page has. */
  readonly shownEpoch: number;
  spawnNode(url: string): NodeWorker;
  toPage(message: NetToPage): void;
  /** Answer the challenge that the bridge at `origin` sent on the node's socket for HTTP. */
  credentials(origin: string, nonce: string): HttpAccess;
  handleFrame(frame: AppFrame): void;
  /** Send the requests that have waited for a merge. */
  followHost(): void;
  knock(answered: () => void): void;
  /** The node has come, gone or changed. */
  nodeChanged(): void;
}
