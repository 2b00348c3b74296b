/**
 * A page's failover: which relay it uses, which path its node's frames take, and which epoch the
 * node follows. There is no I/O here. `step` gets what the page knows, and returns what to do.
 *
 * | mode | the page is | its node's frames go |
 * |---|---|---|
 * | `searching` | without a relay | over channels |
 * | `bridged` | at a bridge, and follows its epoch | through the bridge, which checks them |
 * | `doubting` | at a bridge that has fallen silent | both ways: duplicates are harmless |
 * | `guest` | at the tab that hosts | over channels |
 * | `hosting` | at its own tab, and looks for a bridge | over channels |
 * | `meeting` | at a bridge, but still with a group that works without one | both ways |
 *
 * A group that works moves as a whole. Its host meets the bridge, and sends the guests there once
 * the bridge has joined their epoch or overruled it. A guest that arrives first goes back.
 */

import { isTab } from "../client/targets";
import type { Status } from "../protocol/frames";
import {
  BRIDGE_QUIET_MS,
  DIAL_MS,
  GROUP_WORKS_MS,
  KNOCKING_MS,
  LATE_MS,
  MEETING_MS,
  PROBE_MS,
  SUSPECT_MS,
  TICK_MS,
  YIELD_MS,
} from "../timing";
import type { Host } from "./hosts";

export type Mode = "searching" | "bridged" | "doubting" | "guest" | "hosting" | "meeting";

/** What a page knows at one moment. */
export interface View {
  readonly now: number;
  readonly relay: "none" | "bridge" | "tab" | "own tab";
  /** The name of its target. */
  readonly via: string | undefined;
  /** Its last status on this connection. */
  readonly status: Status | undefined;
  /** Milliseconds since its last frame, and how many of them a frame was due. */
  readonly silentFor: number;
  readonly overdueFor: number;
  /** For how many of them a ping has been unanswered. */
  readonly unansweredFor: number;
  /** The best tab that hosts, which may be this one. */
  readonly host: (Host & { readonly own: boolean }) | undefined;
  /** The epoch of this tab's node; 0 if it has none. */
  readonly epoch: number;
  readonly term: number;
  /** That node is a member, and hears a majority or its leader. */
  readonly quorum: boolean;
  /** The node's id, if it takes itself for a member. */
  readonly member: string | undefined;
  readonly hasGuests: boolean;
  readonly severalBridges: boolean;
}

export type Action =
  /** Try all relays, since a tab hosts. */
  | "redial"
  | "dial host"
  | "dial bridges"
  /** Ask over HTTP whether the bridge is back, and dial it if it is. */
  | "knock"
  /** Look for it at other addresses too. */
  | "search"
  | "ping"
  | "send guests to bridge"
  /** Lead the node into the relay's epoch, where the bridge asks for what it alone has. */
  | "enter"
  /** Lead it into the epoch of the tab that relays, if that has its whole log. */
  | "follow"
  /** Let the node hand that in, and begin as a new node. */
  | "hand in"
  /** Keep the log, but as a new node. */
  | "resign";

/** What the machine remembers. */
interface Memory {
  /** When the present mode began. */
  since: number;
  /** The host that was known then. */
  host: string | false;
  /** The relay's epoch, and since when. */
  relay: { readonly epoch: number; readonly since: number };
  /**
   * The epoch of the group that was last seen working without a bridge, and when. If no relay has
   * told of its leader yet, statuses from before that `term` are stale.
   */
  group: { readonly epoch: number; readonly at: number; readonly term?: number };
  /** The last status of any relay. */
  status: Status | undefined;
}

type Condition = (view: View, memory: Readonly<Memory>) => boolean;

const lost: Condition = ({ relay }) => relay === "none";
const atOwnTab: Condition = ({ relay }) => relay === "own tab";
const atOtherTab: Condition = ({ relay }) => relay === "tab";
const atBridge: Condition = ({ relay }) => relay === "bridge";
const silent: Condition = ({ overdueFor }) => overdueFor >= BRIDGE_QUIET_MS;
const heard: Condition = ({ overdueFor }) => overdueFor < BRIDGE_QUIET_MS;
const groupIsGone: Condition = ({ now }, { group }) => now - group.at >= GROUP_WORKS_MS;
const atBridgeWithGroup: Condition = (...known) => atBridge(...known) && !groupIsGone(...known);
const heardWithGroup: Condition = (...known) => heard(...known) && !groupIsGone(...known);
const served: Condition = ({ status }, { group }) =>
  status?.epoch === group.epoch && status.host !== null && status.term >= (group.term ?? 0);
const groupHasMoved: Condition = ({ status, quorum, host }, { group }) =>
  !quorum &&
  host?.epoch !== group.epoch &&
  status?.quorum === true &&
  status.host !== null &&
  !status.provisional;
const overruled: Condition = ({ status }, { group }) =>
  status?.overruled?.includes(group.epoch) === true;
const waitedInVain: Condition = ({ now, status }, { relay, since }) =>
  status !== undefined && now - Math.max(relay.since, since) >= MEETING_MS;

/** The first condition that holds gives the next mode. A page leaves a relay before the next. */
// prettier-ignore
const TRANSITIONS: Readonly<Record<Mode, readonly (readonly [Condition, Mode])[]>> = {
  searching: [[atOwnTab,          "hosting"],
              [atOtherTab,        "guest"],
              [atBridgeWithGroup, "meeting"],
              [atBridge,          "bridged"]],
  bridged:   [[lost,              "searching"],
              [silent,            "doubting"]],
  doubting:  [[lost,              "searching"],
              [heardWithGroup,    "meeting"],
              [heard,             "bridged"]],
  guest:     [[lost,              "searching"]],
  hosting:   [[lost,              "searching"]],
  meeting:   [[lost,              "searching"],
              [served,            "bridged"],
              [overruled,         "bridged"],
              [groupHasMoved,     "bridged"],
              [groupIsGone,       "bridged"],
              [waitedInVain,      "bridged"]],
};

/** An action is taken once its reason has lasted for `after`, and then `every` so often. */
interface Rule {
  readonly action: Action;
  /** False if there is none. Another text is a new reason. */
  readonly reason: (view: View, memory: Readonly<Memory>) => string | boolean;
  readonly after?: number;
  readonly every?: number;
}

/** A page that goes from one relay to the next is without one for an instant. */
const SOON_MS = 1;

type Reason = Rule["reason"];

const anyHost = ({ host }: View): string | false =>
  host !== undefined && `${host.name} ${host.epoch} ${host.term}`;
const newHost: Reason = (view, { host }) =>
  (anyHost(view) !== host || (isTab(view.via) && view.via !== view.host?.name)) && anyHost(view);
const betterHost: Reason = ({ host, via }) => host !== undefined && host.name !== via && host.name;
const hostIsBehind: Reason = ({ host, status }, { group }) =>
  status !== undefined && host?.epoch === group.epoch && !host.own && host.name;
const unknownHost: Reason = ({ host, status }) =>
  host !== undefined &&
  (host.epoch !== status?.epoch || host.term > status.term) &&
  `${host.epoch} ${host.term}`;
/** A page that waits for a reply has pinged long before the members have elected a host. */
const unknownHostAndNoPong: Reason = (view, memory) =>
  view.unansweredFor >= SUSPECT_MS && unknownHost(view, memory);
const recentlyLost: Reason = ({ now }, { since }) => now - since < KNOCKING_MS;
const always: Reason = () => true;
const severalBridges: Reason = (view) => view.severalBridges;
const sentOn: Reason = ({ status }) => status !== undefined && status.bridges.length > 0;
const notServed: Reason = ({ status }) => status?.quorum !== true || status.host === null;
const guestsCanMove: Reason = ({ hasGuests, status, epoch }) =>
  hasGuests && status !== undefined && (status.host !== null || status.epoch !== epoch);
const laterEpoch: Reason = ({ epoch, status }) =>
  epoch > 0 && status !== undefined && status.epoch > epoch && `${status.epoch}`;
const earlierEpoch: Reason = ({ epoch, status }) =>
  status !== undefined && status.epoch > 0 && status.epoch < epoch;
const outranked: Reason = ({ epoch, status, host, via }) =>
  epoch > 0 &&
  host !== undefined &&
  host.name === via &&
  status?.quorum === true &&
  status.epoch !== epoch;

const ledOn: Reason = (view, memory) => outranked(view, memory) && laterEpoch(view, memory);

/** A node that has missed its removal would campaign for ever, and begin an epoch at the next loss. */
const removed: Reason = ({ member, quorum, epoch, status }) =>
  member !== undefined &&
  !quorum &&
  status?.epoch === epoch &&
  status.quorum &&
  status.host !== null &&
  !status.successors.includes(member);

const SEARCH: Rule = { action: "search", reason: always, after: TICK_MS, every: TICK_MS };

// prettier-ignore
const AT_BRIDGE: readonly Rule[] = [
  { action: "ping",                  reason: unknownHost },
  { action: "redial",                reason: unknownHost,    after: PROBE_MS },
  { action: "redial",                reason: unknownHostAndNoPong },
];

// prettier-ignore
const RULES: Readonly<Record<Mode, readonly Rule[]>> = {
  searching: [
    { action: "redial",                reason: newHost,        after: SOON_MS },
    { action: "redial",                reason: anyHost,        after: TICK_MS,  every: TICK_MS },
    { action: "knock",                 reason: recentlyLost,   after: TICK_MS,  every: TICK_MS },
    SEARCH,
  ],
  bridged: [
    ...AT_BRIDGE,
    { action: "send guests to bridge", reason: guestsCanMove,                   every: TICK_MS },
    { action: "enter",                 reason: laterEpoch,                      every: TICK_MS },
    { action: "hand in",               reason: earlierEpoch,                    every: TICK_MS },
    { action: "resign",                reason: removed,        after: MEETING_MS },
  ],
  doubting: [...AT_BRIDGE, SEARCH],
  guest: [
    { action: "dial host",             reason: betterHost,                      every: TICK_MS },
    { action: "dial bridges",          reason: sentOn,                          every: DIAL_MS },
    { action: "knock",                 reason: sentOn,         after: PROBE_MS, every: TICK_MS },
    { action: "dial bridges",          reason: notServed,      after: TICK_MS,  every: DIAL_MS },
    { action: "knock",                 reason: notServed,      after: TICK_MS,  every: TICK_MS },
    { action: "follow",                reason: ledOn,                           every: TICK_MS },
    { action: "hand in",               reason: outranked,      after: YIELD_MS, every: TICK_MS },
    SEARCH,
  ],
  hosting: [
    { action: "dial host",             reason: betterHost,                      every: TICK_MS },
    { action: "knock",                 reason: always,         after: PROBE_MS, every: TICK_MS },
    { action: "dial bridges",          reason: always,         after: DIAL_MS,  every: DIAL_MS },
    { action: "dial bridges",          reason: severalBridges, after: TICK_MS,  every: TICK_MS },
    SEARCH,
  ],
  meeting: [
    { action: "dial host",             reason: hostIsBehind,                    every: TICK_MS },
  ],
};

/** Which frames count, and where the node's own go. */
export interface Paths {
  /** Consensus uses channels, where no bridge has checked it. */
  readonly channels: boolean;
  /** Consensus goes through the relay: always, never, or to nodes without a channel. */
  readonly relay: "always" | "never" | "otherwise";
  /** The relay may lead the node into another epoch. */
  readonly followsRelay: boolean;
  /** Tabs may begin an epoch, and their word on lost nodes counts. */
  readonly withoutBridge: boolean;
  /** This tab serves guests. A bridge that serves would blame it for their forgeries. */
  readonly servesGuests: boolean;
}

const NO_GROUP = { epoch: 0, at: -Infinity };

export class FailoverMachine {
  mode: Mode = "searching";
  /** When `step` must be called again, if nothing happens before. */
  wakeAt = Infinity;
  private pingedAt = -Infinity;
  private readonly memory: Memory;
  private reasons = new Map<Rule, { readonly reason: string | true; due: number }>();

  constructor(now: number) {
    this.memory = {
      since: now,
      host: false,
      relay: { epoch: 0, since: now },
      group: NO_GROUP,
      status: undefined,
    };
  }

  step(view: View): Action[] {
    const { memory } = this;
    if (view.now - this.wakeAt > LATE_MS) this.waitAgain(view.now);
    this.remember(view);
    for (let next = this.next(view); next !== undefined; next = this.next(view)) {
      this.mode = next;
      memory.since = view.now;
      memory.host = anyHost(view);
      this.reasons.clear();
      if (next === "bridged") memory.group = NO_GROUP;
    }
    const actions = RULES[this.mode]
      .filter((rule) => this.isDue(rule, view))
      .map(({ action }) => action);
    if (actions.includes("ping")) this.pingedAt = view.now;
    this.wakeAt = view.now + this.pause();
    for (const { due } of this.reasons.values()) this.wakeAt = Math.min(this.wakeAt, due);
    // A bridge that has answered the ping is only behind with its news.
    const answered = view.relay === "bridge" && view.silentFor < view.now - this.pingedAt;
    return actions.filter((one) => one !== "redial" || !answered);
  }

  /** Whether the page would go to a bridge that answers. A guest stays with a host that serves it. */
  get wantsBridge(): boolean {
    return [...this.reasons.keys()].some(({ action }) => action === "knock");
  }

  paths({ status, epoch, hasGuests }: View): Paths {
    const { mode } = this;
    const followsRelay = mode === "bridged" || mode === "doubting";
    const shared = mode !== "hosting" && status?.epoch === epoch;
    const ifShared = mode === "guest" ? "otherwise" : "always";
    return {
      channels: mode !== "bridged" || hasGuests,
      relay: followsRelay || shared ? ifShared : "never",
      followsRelay,
      withoutBridge: mode !== "bridged" && mode !== "meeting",
      servesGuests: mode !== "bridged" || typeof status?.host !== "string",
    };
  }

  /** The page has slept, and news may be in its queue. A node must not give up its log before. */
  private waitAgain(now: number): void {
    this.memory.relay = { ...this.memory.relay, since: now };
    for (const rule of this.reasons.keys())
      if (rule.action === "hand in" || rule.action === "resign") this.reasons.delete(rule);
  }

  private remember({ now, status, epoch, term, quorum, host }: View): void {
    const { memory, mode } = this;
    const relays = status?.epoch ?? -1;
    if (relays !== memory.relay.epoch) memory.relay = { epoch: relays, since: now };
    const told = (memory.status = status ?? memory.status);
    const isAhead = told !== undefined && (epoch - told.epoch || term - told.term) > 0;
    const leads = mode === "searching" && host?.own === true;
    if (mode === "guest" || mode === "hosting") {
      if (quorum) memory.group = { epoch, at: now };
      else if (status?.quorum === true) memory.group = { epoch: status.epoch, at: now };
    } else if ((mode === "doubting" || mode === "searching") && quorum && (isAhead || leads)) {
      // The bridge will hear of this leader, and may join it just as the node follows the bridge.
      memory.group = { epoch, at: now, term };
    } else if (quorum && epoch === memory.group.epoch) memory.group = { ...memory.group, at: now };
  }

  private next(view: View): Mode | undefined {
    return TRANSITIONS[this.mode].find(([holds]) => holds(view, this.memory))?.[1];
  }

  private isDue(rule: Rule, view: View): boolean {
    const reason = rule.reason(view, this.memory);
    if (reason === false) {
      this.reasons.delete(rule);
      return false;
    }
    let known = this.reasons.get(rule);
    if (known?.reason !== reason) known = { reason, due: view.now + (rule.after ?? 0) };
    this.reasons.set(rule, known);
    if (view.now < known.due) return false;
    known.due = view.now + (rule.every ?? Infinity);
    return true;
  }

  /** How long the conditions that depend on time may go unchecked. */
  private pause(): number {
    if (this.mode === "meeting") return PROBE_MS;
    return this.mode === "guest" ? TICK_MS : Infinity;
  }
}
