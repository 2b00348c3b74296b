/**
 * Sums up the connection for the user, in one word and one sentence.
 *
 * - "offline": no bridge can be reached, because of this device or because of the bridge. Also if
 *   only a tab relays and there is no quorum: usually this device is cut off then.
 * - "no-quorum": there is a bridge, but too many replicas are missing or silent.
 * - "taking-over": there is a bridge and a quorum, but no host right now. Also while two parts of
 *   the class merge, and the page keeps its state.
 * - "no-bridge": the tabs continue on their own, and nobody new can join.
 * - "provisional": all is well here, but part of the group is unreachable.
 * - "connected": all is well.
 *
 * Short interruptions are not shown: the first four appear only after a delay (see SHOW_AFTER).
 * Until then the previous state stays.
 */

import type { NodeStatus } from "../protocol/workers";
import type { Condition, FtwebStatus, Readiness } from "../protocol/page-status";
import { Alarm, type Clock } from "../clock";
import type { Failure, Status, Welcome } from "../protocol/frames";
import { isTab } from "./targets";
import { NO_BRIDGE_MS, NO_QUORUM_MS, OFFLINE_MS, TAKING_OVER_MS } from "../timing";

/** The facts from which the status is derived. */
export interface Facts {
  welcome: Welcome | undefined;
  connected: boolean;
  /** The name of the current or last target. */
  via: string | undefined;
  /** The origins at which a bridge could be restarted. */
  bridges: readonly string[];
  /** The latest status. Until `statusFresh`, it is from the previous connection. */
  status: Status | undefined;
  /** A status has come over this connection. */
  statusFresh: boolean;
  /** The state on the screen is from before a merge. */
  merging: boolean;
  /** A host has been seen. */
  hostSeen: boolean;
  nodeId: string | undefined;
  node: NodeStatus | undefined;
  standby: Readiness;
  /** How long the node took to boot. */
  bootMilliseconds: number | undefined;
  pending: number;
  /** Open data channels. */
  channels: number;
  /** The listeners to which this page has a way back. */
  waysBack: number;
  /** No relay answers, and the page tries its channels and its ways back. */
  searching: boolean;
  /** Why the connection ended; cleared on reconnect. */
  error: Failure | undefined;
  /** Why there is no node; cleared when one is up. */
  nodeError: Failure | undefined;
  /** The page closed the connection, or the bridge refused it for good. */
  ended: boolean;
}

export const NOTHING_KNOWN: Facts = {
  welcome: undefined,
  connected: false,
  via: undefined,
  bridges: [],
  status: undefined,
  statusFresh: false,
  merging: false,
  hostSeen: false,
  nodeId: undefined,
  node: undefined,
  standby: "waiting",
  bootMilliseconds: undefined,
  pending: 0,
  channels: 0,
  waysBack: 0,
  searching: false,
  error: undefined,
  nodeError: undefined,
  ended: false,
};

type Trouble = Exclude<Condition, "connected" | "provisional">;

/** How long each problem must last before it is shown, the most serious first. */
const SHOW_AFTER: readonly (readonly [Trouble, number])[] = [
  ["offline", OFFLINE_MS],
  ["no-quorum", NO_QUORUM_MS],
  ["taking-over", TAKING_OVER_MS],
  ["no-bridge", NO_BRIDGE_MS],
];

const HEALTHY: ReadonlySet<Condition> = new Set(["connected", "provisional"]);

const SENTENCES: Readonly<Record<Condition, string>> = {
  connected: "Connected.",
  provisional: "Connected. Some phones are out of reach; the class goes on.",
  "taking-over": "The hosting device has left; another one is taking over. Nothing is lost.",
  "no-bridge": "The laptop has gone. Keep this page open. To let new people join, run ftweb again",
  offline: "This device cannot reach the server. Trying again; what you send is kept.",
  "no-quorum": "Too many phones are asleep or out of range. What you send is kept.",
};

const NOT_JOINED = "Connecting…";
const SEARCHING = "Looking for your class. Keep this page open; what you send is kept.";

/** Build the status that a page sees. `StatusTracker` chooses `state` and `text`. */
export function toStatus(facts: Facts, state: Condition, text = NOT_JOINED): FtwebStatus {
  const { welcome, status, node, connected } = facts;
  return {
    state,
    text,
    clientId: welcome?.client_id ?? null,
    deviceId: welcome?.device_id ?? null,
    presenter: welcome?.presenter ?? false,
    nodeId: facts.nodeId ?? null,
    role: node?.role ?? "observer",
    hosting: node?.hosting ?? false,
    ready: facts.nodeId !== undefined,
    standby: facts.standby,
    bootMilliseconds: facts.bootMilliseconds ?? null,
    ...describeCluster(facts),
    ...describeCover(facts),
    bridge: connected && !isTab(facts.via) ? (facts.via ?? null) : null,
    addresses: isTab(facts.via) ? [] : (status?.bridges[0]?.urls ?? []),
    bridges: bridgesOf(facts),
    hostSeen: facts.hostSeen,
    pending: facts.pending,
    locked: welcome?.door?.locked ?? false,
    notices: noticesOf(facts),
    channels: facts.channels,
    waysBack: facts.waysBack,
    searching: facts.searching && !facts.ended,
    error: facts.error ?? storageError(facts) ?? facts.nodeError ?? null,
  };
}

/** Build the part of the status that is about all devices. */
function describeCluster({ status, connected }: Facts) {
  return {
    standbys: status?.standbys ?? 0,
    awakeStandbys: status?.awake ?? 0,
    epoch: status?.epoch ?? 0,
    term: status?.term ?? 0,
    hostId: status?.host ?? null,
    successors: status?.successors ?? [],
    quorum: connected && (status?.quorum ?? false),
    provisional: status?.provisional ?? false,
    participants: status?.participants ?? 0,
    presenters: status?.presenters ?? 0,
    helpers:
      status?.helpers?.map(({ device_id: deviceId, number, trusted }) => ({
        deviceId,
        number,
        trusted,
      })) ?? null,
  };
}

/** Build the part of the status that says what would go on without the laptop. */
function describeCover(facts: Facts) {
  const { status, connected } = facts;
  const survivesLaptop = connected && status?.covered === true;
  return { survivesLaptop, survivingPages: (survivesLaptop && status.survivors) || null };
}

/** A notice names a command to run, so a phone that relays must not be able to write one. */
function noticesOf({ connected, via, welcome }: Facts): FtwebStatus["notices"] {
  return connected && !isTab(via) ? (welcome?.notices ?? []) : [];
}

function storageError({ connected, status }: Facts): Failure | undefined {
  if (!connected || status?.storage_failed !== true) return undefined;
  const message = "The laptop cannot save. Is its disk full? Free some space, then restart ftweb.";
  return { code: "storage_failed", message };
}

/** The bridges' node ids. Prefers the status to the welcome: an id changes with the epoch. */
function bridgesOf({ welcome, status, via }: Facts): readonly string[] {
  const listed = status?.bridges.map((bridge) => bridge.node_id) ?? [];
  return listed.length > 0 || welcome === undefined || isTab(via) ? listed : [welcome.bridge];
}

function describe(facts: Facts, state: Condition): string {
  if (facts.ended) return facts.error?.message ?? "Disconnected.";
  const storage = storageError(facts);
  if (storage !== undefined) return storage.message;
  if (state === "offline" && facts.welcome === undefined) return NOT_JOINED;
  if (state === "offline" && facts.searching) return SEARCHING;
  if (state === "taking-over" && !facts.hostSeen) return "Getting ready: no device hosts yet.";
  if (state === "taking-over" && facts.merging) return "The class is coming together again.";
  // Only presenters are told; see shownState.
  if (state === "provisional" && facts.welcome?.presenter !== true) {
    return describe(facts, "connected");
  }
  if (state === "connected" && facts.node?.hosting === true) return "Connected. This tab hosts.";
  if (state === "no-bridge") return `${SENTENCES[state]} (at ${facts.bridges.join(" or ")}).`;
  return SENTENCES[state];
}

/** Derives the status from the facts, and reports each change. */
export class StatusTracker {
  #current = NOTHING_KNOWN;
  #state: Condition = "offline";
  #since: Record<Trouble, number | undefined> = {
    offline: -Infinity,
    "no-quorum": undefined,
    "taking-over": undefined,
    "no-bridge": undefined,
  };
  #lastReported = "";
  readonly #alarm: Alarm;

  constructor(
    private readonly clock: Clock,
    private readonly report: (status: FtwebStatus) => void,
  ) {
    this.#alarm = new Alarm(clock, () => this.#refresh());
  }

  get facts(): Readonly<Facts> {
    return this.#current;
  }

  update(news: Partial<Facts>): void {
    const hostSeen = this.#current.hostSeen || typeof news.status?.host === "string";
    this.#current = { ...this.#current, ...news, hostSeen };
    const { connected, statusFresh, status, merging, via } = this.#current;
    const withoutBridge = this.#since["no-bridge"];
    const now = this.clock.now();
    const up = connected && statusFresh;
    const lasts = (is: boolean, since: number | undefined): number | undefined =>
      is ? (since ?? now) : undefined;
    this.#since = {
      offline: lasts(!up && !(connected && merging), this.#since.offline),
      "no-quorum": lasts(up && status?.quorum === false, this.#since["no-quorum"]),
      "taking-over": lasts(
        merging || (up && status?.host === null && status.quorum),
        this.#since["taking-over"],
      ),
      // This goes on while the page moves from one hosting tab to the next.
      "no-bridge": lasts(isTab(via) && (up || withoutBridge !== undefined), withoutBridge),
    };
    this.#refresh();
  }

  #refresh(): void {
    this.#alarm.end();
    const now = this.clock.now();
    const troubles = SHOW_AFTER.flatMap(([state, time]) => {
      const since = this.#since[state];
      return since === undefined ? [] : [{ state, due: since + time }];
    });
    const lasting = troubles.find(({ due }) => due <= now);
    if (this.#current.ended) this.#state = "offline";
    else if (storageError(this.#current) !== undefined) this.#state = "no-quorum";
    else if (lasting?.state === "no-quorum" && isTab(this.#current.via)) this.#state = "offline";
    else if (lasting !== undefined) this.#state = lasting.state;
    else if (!troubles.some(({ state }) => state === this.#state)) {
      // The problem shown is over. If there is still no host or bridge, say so without a delay.
      const hostless = this.#state === "offline" && this.#current.status?.host === null;
      const hosted = this.#since["taking-over"] === undefined && !hostless;
      const served = this.#since["no-bridge"] === undefined ? "connected" : "no-bridge";
      if (!HEALTHY.has(this.#state)) this.#state = hosted ? served : "taking-over";
    }
    if (HEALTHY.has(this.#state)) {
      const { provisional, misses_nobody } = this.#current.status ?? {};
      this.#state = provisional === true && misses_nobody !== true ? "provisional" : "connected";
    }
    for (const { due } of troubles) {
      if (due > now && !this.#current.ended) this.#alarm.within(Math.max(1, due - now));
    }
    const status = toStatus(this.#current, this.#state, describe(this.#current, this.#state));
    const text = JSON.stringify(status);
    if (text === this.#lastReported) return;
    this.#lastReported = text;
    this.report(status);
  }
}
