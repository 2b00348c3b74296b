/** What a standby and its failover need from the rest of the runtime. */

import type { AppFrame, ReconnectingSocket } from "../client/reconnecting-socket";
import type { Answered } from "../client/session";
import type { StatusTracker } from "../client/status";
import type { BridgeTargets } from "../client/targets";
import type { Clock } from "../clock";
import type { HttpAccess, LiveOrder, NetToPage } from "../protocol/workers";
import type { NodeWorker } from "./node";

/** Encrypts texts that only a bridge can read (request-sealer.ts). */
export interface RequestSealer {
  /** What the bridge needs for that. */
  readonly key: string;
  encrypt(text: string): string;
}

/** What only a standby needs of the browser. It is loaded with the standby's code. */
export interface Browser {
  /** A request with a body is a POST. The status is 0 if no answer has come in time. */
  fetch(
    request: { readonly url: string; readonly body?: string; readonly patience: number },
    done: (status: number, text: string) => void,
  ): void;
  /** The simulator has none, since its bridges have no keys. */
  readonly createSealer?: (sealingKey: string) => RequestSealer;
  /** It cannot keep an answer waiting, so no way back can lead to it (peers/ways.ts). */
  readonly cannotListen?: boolean;
  /** Outlasts the tab. Values are read in the order of their keys. */
  readonly store: {
    read(done: (values: readonly unknown[]) => void): void;
    write(key: string, value: unknown): void;
    remove(keys: string[]): void;
  };
}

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
  /** Empty unless this is a presenter. */
  readonly presenterToken: string;
  readonly visible: boolean;
  /** This device has crashed too often to run a node (crashes.ts). */
  readonly barred: boolean;
  readonly answered: ReadonlyMap<number, Answered>;
  /** The runtime adds to them, also before the standby is loaded. */
  readonly liveOrders: LiveOrder[];
  /** The epoch of the state that the page has. */
  readonly shownEpoch: number;
  spawnNode(url: string): NodeWorker;
  toPage(message: NetToPage): void;
  /** Answer the challenge that the bridge at `origin` sent for the node's HTTP or copy. */
  credentials(origin: string, nonce: string): HttpAccess;
  handleFrame(frame: AppFrame): void;
  /** Send the requests that have waited for a merge. */
  followHost(): void;
  /** The node has come, gone or changed. */
  nodeChanged(): void;
}
