/**
 * The messages between the page, the net worker and the node worker.
 *
 * The page and the net worker come from the same build, so their messages are typed but not
 * checked. Those of the node worker come from Python as JSON text and are checked.
 */

import * as v from "valibot";

import {
  FinalPosition,
  type BridgeAddress,
  type Change,
  type Failure,
  type State,
  type Welcome,
} from "./frames";
import { BRANCH_FORKS } from "../timing";
import type { Json } from "./json";
import type { FtwebStatus } from "./page-status";
import type { Secrets } from "./proof";

export type PageToNet =
  | {
      readonly kind: "start";
      readonly socketUrl: string;
      /** 32 hex digits, random for each page load (proof.ts). */
      readonly page: string;
      readonly secrets: Secrets;
      /** What the page takes for the join token, or empty: a presenter needs none. */
      readonly token: string;
      /** From a welcome to an earlier page of this browser. */
      readonly ticket?: string | null;
      readonly visible: boolean;
      /** The absolute URL of this build's workers, ending in a slash. */
      readonly runtime: string;
      /** The stored `bridges` text from an earlier load of this tab, or empty. */
      readonly bridges: string;
      /** The stored `unanswered` text from an earlier load of this tab, or empty. */
      readonly unanswered: string;
      /** The stored `positions` text from an earlier load of this tab. */
      readonly positions?: string;
      /** The browser has RTCPeerConnection. */
      readonly rtc: boolean;
      /** Only the page can tell. */
      readonly ipad?: boolean;
    }
  | FromRtc
  | LiveOrder
  /** The first paint is over: now a replica may boot, unless this device has crashed too often. */
  | { readonly kind: "painted"; readonly barred?: boolean }
  | { readonly kind: "request"; readonly id: number; readonly payload: Json }
  /** Its result comes like that of a request. */
  | { readonly kind: "find"; readonly id: number; readonly address: string }
  /** The page has stopped waiting for this request. */
  | { readonly kind: "abort"; readonly id: number }
  | { readonly kind: "visible"; readonly visible: boolean }
  /** The network may have changed. */
  | { readonly kind: "probe" }
  /** A change did not apply to the page's copy. */
  | { readonly kind: "resync" }
  /** The presenter does not want to wait for the missing devices. */
  | { readonly kind: "continue" }
  | { readonly kind: "answer"; readonly notice: string; readonly choice: string }
  /** The page goes away, perhaps into the back/forward cache, or is only frozen. */
  | { readonly kind: "leave"; readonly frozen?: boolean }
  /** It is back; `unanswered` as at the start. */
  | { readonly kind: "return"; readonly visible: boolean; readonly unanswered: string }
  | { readonly kind: "close" };

/** For client/live.ts: set a value, add a listener, remove it, or answer the relay. */
export type LiveOrder = { readonly kind: "live" } & (
  | { readonly topic: string; readonly group: string | undefined; readonly value: Json }
  | { readonly id: number; readonly topic: string }
  | { readonly id: number }
  | { readonly seen: number; readonly socket: number }
);

/** A listener's id, and its arguments. */
export type LiveCall = readonly [
  id: number,
  value: Json,
  device: string,
  group: string | undefined,
];

/**
 * Commands for the page, which owns the peer connections. `offer` starts a call, `answer` answers
 * one, and `accept` applies the answer to our offer.
 *
 * For a way back (peers/ways.ts), `prepare` creates an offer without applying it, and `listen`
 * answers one. `probe` tries whether the author of an answer can be reached, and `knock` applies the
 * prepared offer and that answer.
 */
export type ToRtc = { readonly kind: "rtc"; readonly link: string } & (
  | { readonly order: "offer" | "prepare" | "hangup" }
  | { readonly order: "answer" | "accept" | "listen" | "probe" | "knock"; readonly sdp: string }
);

/**
 * The page's reports: the channel, our description, a probe's success, or the connection's end. A
 * probe is `described` once it is being sent.
 */
export type FromRtc =
  | { readonly kind: "channel"; readonly link: string; readonly channel: Channel }
  | { readonly kind: "described"; readonly link: string; readonly sdp: string }
  | { readonly kind: "reached"; readonly link: string }
  | { readonly kind: "undone"; readonly link: string };

/** A port stands in for the channel in browsers that cannot transfer one. */
export type Channel = RTCDataChannel | MessagePort;

/** A request whose provisional reply has changed. */
export interface ChangedReply {
  readonly request: Json;
  readonly reply: Json;
  readonly error: Failure | null;
  readonly before: { readonly reply: Json; readonly error: Failure | null };
  readonly outOfReach?: boolean;
}

/** How many milliseconds the server's clock is ahead of this device's. */
export interface ClockOffset {
  readonly kind: "clock";
  readonly ahead: number;
}

export type NetToPage =
  | ToRtc
  | { readonly kind: "welcome"; readonly welcome: Welcome; readonly another: boolean }
  | { readonly kind: "refused"; readonly code: string; readonly message: string }
  | { readonly kind: "status"; readonly status: FtwebStatus }
  /** The page sees no state before `changes` have been applied too. */
  | {
      readonly kind: "stream";
      readonly frame: State | Change;
      readonly changes?: readonly Change[];
    }
  | { readonly kind: "message"; readonly payload: Json }
  | ClockOffset
  /** The page makes the calls, posts the answer back, and throws the error. */
  | {
      readonly kind: "live";
      readonly calls: readonly LiveCall[];
      readonly answer?: LiveOrder;
      readonly error?: Failure;
    }
  | { readonly kind: "turned"; readonly turned: ChangedReply }
  /** To store for the next load of this tab. */
  | { readonly kind: "bridges"; readonly bridges: string }
  /** Also to store: the unanswered requests, or empty (client/unanswered.ts). */
  | { readonly kind: "unanswered"; readonly unanswered: string }
  /** Also to store: where the logs of this tab's nodes end (tab/final-positions.ts). */
  | { readonly kind: "positions"; readonly positions: string }
  /** A replica boots in this tab, or has ended. */
  | { readonly kind: "replica"; readonly running: boolean }
  /** The replica crashed too often within this page. */
  | { readonly kind: "barred" }
  | {
      readonly kind: "result";
      readonly id: number;
      readonly payload: Json;
      readonly error: Failure | null;
    };

/** The credentials with which a node opens its socket for HTTP. */
export interface HttpAccess {
  readonly proof: string;
  readonly token: string;
  readonly ticket?: string;
}

/** To the node worker, as JSON text. */
export type NetToNode =
  | {
      readonly kind: "start";
      /** Absolute, ending in a slash. */
      readonly runtime: string;
      readonly bundleUrl: string;
      readonly bundle: string;
      /** Shown with the welcome's ticket, since only a device that may host gets the bundle. */
      readonly bundleProof: string;
      /** It gives a presenter's node the app's private data. */
      readonly presenterToken?: string;
      readonly visible: boolean;
      readonly welcome: Welcome;
      /** The WebSocket through which it answers HTTP. */
      readonly httpUrl: string;
    }
  | { readonly kind: "frame"; readonly text: string }
  /** The main socket is open again, perhaps to another bridge. */
  | { readonly kind: "bridge"; readonly httpUrl: string }
  /** The answer to `challenged`. */
  | ({ readonly kind: "access" } & HttpAccess)
  /** The node's epoch was replaced: hand in what others may not know, and stop. */
  | { readonly kind: "over" }
  /** A laptop wants the whole replica. */
  | { readonly kind: "copy" }
  /** It has handed in. It comes up again under this id, without a log. */
  | { readonly kind: "restart"; readonly nodeId: string }
  /** We have resigned for the node. It keeps its log, and comes up again under this id. */
  | { readonly kind: "resigned"; readonly nodeId: string }
  /** Whether there is a link to a bridge now. */
  | { readonly kind: "linked"; readonly bridge: boolean }
  /** The node must not rest (tab/rest.ts). */
  | { readonly kind: "wake" }
  /** A page needs a host, and this one knows none (failover/seeker.ts). */
  | { readonly kind: "sought" }
  /** The tab that relays hosts in this later epoch. The node enters it if that has its whole log. */
  | { readonly kind: "follow"; readonly epoch: number; readonly branch: Branch }
  | ClockOffset
  /** Tabs that join here (peers/relay-channels.ts). */
  | {
      readonly kind: "wire_open";
      readonly link: string;
      readonly clientId: string;
      readonly deviceId: string;
      readonly presenter: boolean;
      readonly addresses: readonly string[];
    }
  | { readonly kind: "wire_in"; readonly link: string; readonly text: string }
  | { readonly kind: "wire_closed"; readonly link: string; readonly lost: boolean }
  /** Bridges were found: send our guests there. */
  | { readonly kind: "bridges"; readonly bridges: readonly BridgeAddress[] };

const count = v.pipe(v.number(), v.minValue(0));

/** Where an epoch comes from. */
export const Branch = v.object({
  /** Its journal has everything since this epoch was left; 0 if it has none. */
  since: count,
  /** Epoch, term and index at which it has left its last ancestors, oldest first. */
  forks: v.pipe(v.array(v.tuple([count, count, count])), v.maxLength(BRANCH_FORKS)),
});
export type Branch = v.InferOutput<typeof Branch>;

const NodeStatus = v.object({
  kind: v.literal("status"),
  role: v.picklist(["observer", "learner", "follower", "candidate", "leader"]),
  epoch: count,
  term: count,
  leaderId: v.optional(v.nullable(v.string()), null),
  successors: v.optional(v.array(v.string()), []),
  hosting: v.boolean(),
  quorum: v.optional(v.boolean(), false),
  /** The group is idle, and the node gets few heartbeats. */
  resting: v.optional(v.boolean()),
  /** The node's last positions in its earlier epochs, oldest first. */
  left: v.optional(v.array(FinalPosition), []),
  /** Leader only: a summary of its lineage, which only bridges read. */
  history: v.optional(v.unknown()),
  /** Leader only: the same in short, for other tabs. */
  branch: v.nullish(Branch),
});

/** From the node worker, as JSON text. One post may have several, each on a line. */
export const NodeToNet = v.variant("kind", [
  // The most frequent come first, since valibot builds an issue for each option that it passes.
  v.object({ kind: v.literal("frame"), text: v.string() }),
  v.object({ kind: v.literal("position"), left: FinalPosition }),
  NodeStatus,
  v.object({ kind: v.literal("pong") }),
  v.object({ kind: v.literal("up"), nodeId: v.string() }),
  /** The bridge's challenge on the socket for HTTP. */
  v.object({ kind: v.literal("challenged"), nonce: v.string() }),
  v.object({
    kind: v.literal("begin"),
    clientId: v.string(),
    session: count,
    serial: count,
    /** How long it may take if it is a view (tab/heartbeats.ts). */
    viewMs: v.optional(count),
  }),
  /** Like `begin`, for all handlers that start within this time. */
  v.object({ kind: v.literal("group"), milliseconds: count }),
  v.object({ kind: v.literal("end") }),
  /** The node has handed everything in and stopped. */
  v.object({ kind: v.literal("handed_in") }),
  v.object({ kind: v.literal("copied"), text: v.string() }),
  /** Requests that were logged without a bridge, up to that position. */
  v.object({ kind: v.literal("keep"), left: FinalPosition, items: v.array(v.unknown()) }),
  v.object({ kind: v.literal("wire_out"), links: v.array(v.string()), text: v.string() }),
  v.object({ kind: v.literal("wire_close"), link: v.string(), code: count }),
  v.object({ kind: v.literal("failed"), stage: v.string(), message: v.string() }),
]);

export type NodeStatus = v.InferOutput<typeof NodeStatus>;
export type NodeToNet = v.InferOutput<typeof NodeToNet>;
