/**
 * The frames that a client sends and receives (docs/internals/protocol.md).
 *
 * Nothing from the socket is trusted until `decode` has checked it. Missing fields get their
 * defaults, and unknown fields are ignored. Frames for the node in this tab are passed on unread:
 * `forNode` names their types, and Python checks them.
 */

import * as v from "valibot";

import { FrameError } from "./errors";
import type { Json } from "./json";

export const PROTOCOL_VERSION = 3;

export const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const positive = v.pipe(v.number(), v.minValue(0));
/** Checked by JSON.parse already; null where it was left out. */
export const json = v.optional(v.unknown(), null) as unknown as v.GenericSchema<unknown, Json>;

const Failure = v.object({
  code: v.string(),
  message: v.string(),
  refusal: v.optional(v.boolean()),
});

const Limits = v.object({
  frame_bytes: count,
  payload_bytes: count,
  json_depth: count,
  json_key_chars: count,
  pending_requests: count,
  ping_seconds: positive,
  handler_seconds: positive,
});

const Challenge = v.object({
  type: v.literal("challenge"),
  nonce: v.string(),
  join: v.string(),
  presenter: v.string(),
});

const Door = v.object({
  locked: v.boolean(),
  latest: count,
  began: count,
  called: count,
  removed: v.array(v.string()),
  devices: v.array(v.string()),
});

/** The phrase is checked where it is shown, which phones do not load. */
const phrase = v.optional(v.unknown());
const choice = { id: v.string(), text: v.string(), command: v.string(), phrase };
const Notice = v.object({ ...choice, kind: v.string(), choices: v.array(v.object(choice)) });

const Welcome = v.object({
  type: v.literal("welcome"),
  version: count,
  client_id: v.string(),
  device_id: v.string(),
  presenter: v.boolean(),
  bridge: v.string(),
  name: v.string(),
  guid: v.string(),
  bundle: v.string(),
  runtime: v.string(),
  join_url: v.string(),
  join_code: v.optional(v.string(), ""),
  sealing_key: v.optional(v.string(), ""),
  local: v.boolean(),
  limits: Limits,
  time: v.optional(v.number()),
  ticket: v.optional(v.string()),
  voucher: v.optional(v.string()),
  names: v.optional(v.array(v.string())),
  time_zone: v.optional(v.string()),
  sealed: v.optional(v.array(v.string())),
  door: v.optional(Door),
  notices: v.optional(v.array(Notice)),
});

const ErrorFrame = v.object({
  type: v.literal("error"),
  code: v.string(),
  message: v.string(),
  fatal: v.optional(v.boolean(), true),
});

const Ping = v.object({
  type: v.literal("ping"),
  n: v.pipe(v.number(), v.safeInteger()),
  rtt: v.optional(v.number(), 0),
});

const Pong = v.object({
  type: v.literal("pong"),
  n: v.pipe(v.number(), v.safeInteger()),
  time: v.optional(v.number()),
  receipt: v.optional(v.string()),
  missing: v.optional(v.object({ epoch: count, index: count, serials: v.array(count) })),
});

const Session = v.object({ type: v.literal("session"), session: count });

const Reply = v.object({
  type: v.literal("reply"),
  serial: count,
  payload: json,
  error: v.optional(v.nullable(Failure), null),
  provisional: v.optional(v.boolean(), false),
});

const Outcome = v.object({
  type: v.literal("outcome"),
  index: count,
  serial: count,
  payload: json,
  error: v.optional(v.nullable(Failure), null),
  provisional: v.optional(v.boolean(), false),
});

const Message = v.object({
  type: v.literal("message"),
  index: count,
  position: count,
  payload: json,
});

const State = v.object({ type: v.literal("state"), epoch: count, index: count, value: json });

const Change = v.object({
  type: v.literal("change"),
  epoch: count,
  after: count,
  index: count,
  patch: v.array(v.record(v.string(), json)),
});

export const BridgeAddress = v.object({
  node_id: v.string(),
  urls: v.array(v.string()),
  clients: v.optional(count, 0),
});

const Helper = v.object({
  device_id: v.string(),
  number: count,
  trusted: v.optional(v.boolean(), false),
});

const Status = v.object({
  type: v.literal("status"),
  epoch: count,
  term: count,
  host: v.nullable(v.string()),
  successors: v.array(v.string()),
  quorum: v.boolean(),
  participants: count,
  presenters: v.optional(count),
  standbys: v.optional(count),
  awake: v.optional(count),
  covered: v.optional(v.boolean()),
  survivors: v.optional(v.object({ count, total: count })),
  bridges: v.optional(v.array(BridgeAddress), []),
  provisional: v.optional(v.boolean(), false),
  helpers: v.optional(v.nullable(v.array(Helper)), null),
  storage_failed: v.optional(v.boolean()),
  overruled: v.optional(v.array(count)),
  misses_nobody: v.optional(v.boolean()),
});

const Invite = v.object({ type: v.literal("invite") });

const Resign = v.object({ type: v.literal("resign"), epoch: count, term: count, index: count });

export const Source = v.object({
  client_id: v.string(),
  device_id: v.string(),
  presenter: v.optional(v.boolean(), false),
});

const Signal = v.object({
  type: v.literal("signal"),
  to: v.string(),
  link: v.string(),
  kind: v.picklist(["offer", "answer", "refuse"]),
  sdp: v.optional(v.string(), ""),
  proof: v.optional(v.string()),
  source: v.optional(v.nullable(Source), null),
  node_id: v.optional(v.nullable(v.string()), null),
});

/** A node's last log position in an epoch that it has left for good. */
export const FinalPosition = v.object({
  node: v.string(),
  epoch: count,
  term: count,
  index: count,
  /** The voters of the last configuration in that log. */
  voters: v.optional(v.array(v.string()), []),
});
export type FinalPosition = v.InferOutput<typeof FinalPosition>;

const RECEIVED = [
  Challenge,
  Welcome,
  ErrorFrame,
  Ping,
  Pong,
  Session,
  Reply,
  Outcome,
  Message,
  State,
  Change,
  Status,
  Invite,
  Resign,
  Signal,
] as const;

export type Failure = v.InferOutput<typeof Failure>;
export type Challenge = v.InferOutput<typeof Challenge>;
export type Limits = v.InferOutput<typeof Limits>;
export type Welcome = v.InferOutput<typeof Welcome>;
export type ErrorFrame = v.InferOutput<typeof ErrorFrame>;
export type Pong = v.InferOutput<typeof Pong>;
export type Reply = v.InferOutput<typeof Reply>;
export type Outcome = v.InferOutput<typeof Outcome>;
export type BridgeAddress = v.InferOutput<typeof BridgeAddress>;
export type Message = v.InferOutput<typeof Message>;
export type State = v.InferOutput<typeof State>;
export type Change = v.InferOutput<typeof Change>;
export type Status = v.InferOutput<typeof Status>;
export type Resign = v.InferOutput<typeof Resign>;
export type Source = v.InferOutput<typeof Source>;
export type Signal = v.InferOutput<typeof Signal>;
/** What a client receives. */
export type Received = v.InferOutput<(typeof RECEIVED)[number]>;

/** Not `v.variant`, which is larger: phones load this before they can vote. */
const BY_TYPE = new Map<unknown, v.GenericSchema<unknown, Received>>(
  RECEIVED.map((schema) => [schema.entries.type.literal, schema]),
);

/**
 * Whether a page may run a node. Where the presenter decides that, only presenters' pages may, and
 * the devices that were let in (ftweb/relay/trust.py).
 */
export function mayHost(page: Omit<Source, "client_id">, helpers: Status["helpers"]): boolean {
  if (helpers === null || page.presenter) return true;
  return helpers.some(({ device_id, trusted }) => trusted && device_id === page.device_id);
}

export interface RequestId {
  readonly client_id: string;
  readonly session: number;
  readonly serial: number;
}

export interface Hello {
  readonly type: "hello";
  readonly version: number;
  /** Proof and token are never sent to a tab, which already knows whose channel it is. */
  readonly proof?: string;
  readonly token?: string;
  readonly ticket?: string;
  readonly epoch?: number;
  readonly state_index?: number;
  readonly message_index?: number;
}

export interface NodeDown {
  readonly type: "node_down";
  readonly node_id: string;
  readonly reason: "leaving" | "stuck" | "crashed";
  readonly request?: RequestId;
  /** Why the app does not start in this tab. */
  readonly error?: string;
  readonly left?: readonly FinalPosition[];
}

/** A node's claim to be the leader. */
export interface Leads {
  readonly epoch: number;
  readonly term: number;
  /** A summary of its lineage, which only bridges read. */
  readonly history?: unknown;
}

/** Asks whether an epoch has these requests of the sender. */
export interface OwnRequests {
  readonly epoch: number;
  readonly session: number;
  readonly serials: readonly number[];
}

/** What a client sends. Fields that have their default are left out. */
export type Sent =
  | Hello
  | {
      readonly type: "ping";
      readonly n: number;
      readonly rtt?: number;
      readonly requests?: OwnRequests;
    }
  | { readonly type: "pong"; readonly n: number }
  | { readonly type: "bye" }
  | { readonly type: "open_session" }
  | {
      readonly type: "request";
      readonly session: number;
      readonly serial: number;
      readonly acknowledged: number;
      readonly payload?: Json;
      /** Added on sending (proof.ts). */
      readonly proof?: string;
    }
  | { readonly type: "resync" }
  | { readonly type: "continue" }
  | { readonly type: "answer"; readonly notice: string; readonly choice: string }
  | {
      readonly type: "volunteer";
      readonly visible: boolean;
      readonly invited: boolean;
      readonly cached: boolean;
    }
  | {
      readonly type: "node_up" | "node_update";
      readonly node_id: string;
      readonly visible: boolean;
      readonly epoch?: number;
      readonly leads?: Leads;
      readonly left?: readonly FinalPosition[];
      readonly reaches?: readonly string[];
      readonly channels?: readonly string[];
      readonly ways?: readonly string[];
    }
  | NodeDown
  | {
      readonly type: "kept";
      readonly receipt: string;
      readonly left: FinalPosition;
      readonly items: readonly unknown[];
      readonly key?: string;
    }
  | {
      readonly type: "signal";
      readonly to: string;
      readonly link: string;
      readonly kind: Signal["kind"];
      readonly sdp?: string;
      readonly proof?: string | undefined;
    };

export function encode(frame: Sent): string {
  return JSON.stringify(frame);
}

/** Parse a list that an earlier load of this tab stored. Returns [] if it is malformed. */
export function readStored<T>(item: v.GenericSchema<unknown, T>, text: string): readonly T[] {
  try {
    return v.parse(v.array(item), JSON.parse(text));
  } catch {
    return [];
  }
}

/** Bridges put the type first; only then can a frame be routed without parsing it. */
const NODE_FRAME =
  /^\s*\{\s*"type"\s*:\s*"(?:raft|forwards?|directory|lost|enter|new_app|recall|live)"/;
const NODE_TYPES: ReadonlySet<unknown> = new Set([
  "raft",
  "forward",
  "forwards",
  "directory",
  "lost",
  "enter",
  "new_app",
  "recall",
]);

/** Whether this is a `recalled` frame. Python puts the type first. */
export function isRecalled(text: string): boolean {
  return text.startsWith('{"type":"recalled"');
}

/** Whether a `recalled` frame from our own node is the last of its series. */
export function isLastRecalled(text: string): boolean {
  return (JSON.parse(text) as { last?: unknown }).last === true;
}

/** An unchecked frame for the node or for client/live.ts, which validate it. */
export interface ForNode {
  readonly type: "for_node";
  readonly text: string;
}

/**
 * Decode and check one frame from a bridge.
 *
 * @throws FrameError - it is not a JSON object, or its type or a field is invalid.
 */
export function decode(text: string): Received | ForNode {
  if (NODE_FRAME.test(text)) return { type: "for_node", text };
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new FrameError(`The bridge sent a frame that is not JSON: ${String(error)}.`);
  }
  const type: unknown = typeof value === "object" && value !== null && Reflect.get(value, "type");
  if (NODE_TYPES.has(type)) return { type: "for_node", text };
  const schema = BY_TYPE.get(type);
  if (schema === undefined) {
    throw new FrameError("The bridge sent a frame of a type that the protocol does not have.");
  }
  const result = v.safeParse(schema, value);
  if (result.success) return result.output;
  const [issue] = result.issues;
  throw new FrameError(
    `The bridge sent a frame that the protocol does not allow: ${issue.message}` +
      ` at ${v.getDotPath(issue) ?? "its root"}.`,
  );
}
