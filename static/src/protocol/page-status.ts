/** The connection status that a page sees. */

export type Role = "observer" | "learner" | "follower" | "candidate" | "leader";

/** The status in one word. */
export type Condition =
  "connected" | "provisional" | "no-bridge" | "taking-over" | "offline" | "no-quorum";

/** Whether this tab could take over. */
export type Readiness = "ready" | "loading" | "waiting" | "unable";

export interface Helper {
  readonly deviceId: string;
  /** Shown on the device and to the presenter, who compares them. */
  readonly number: number;
  /** A presenter has let it in. */
  readonly trusted: boolean;
}

/** One laptop's results, which a presenter may keep. */
export interface Choice {
  readonly id: string;
  readonly text: string;
  /** The text with typed values (docs/internals/protocol.md). */
  readonly phrase?: unknown;
  readonly command: string;
}

/** Something that a presenter must know or decide after devices have met again. */
export interface Notice {
  readonly id: string;
  /** `data`, `database`, `requests`, `conflict`, `app`, `address` or `audit`. */
  readonly kind: string;
  readonly text: string;
  /** As in a choice. */
  readonly phrase?: unknown;
  /** Opens what was set aside. Without one, only an `address` or an `audit` can be dismissed. */
  readonly command: string;
  readonly choices: readonly Choice[];
}

/** `globalThis.ftweb.status()`; docs/reference/javascript-api.md explains each field. */
export interface FtwebStatus {
  readonly state: Condition;
  /** The same as a sentence. */
  readonly text: string;
  readonly clientId: string | null;
  readonly deviceId: string | null;
  /** This is a presenter's page. */
  readonly presenter: boolean;
  readonly nodeId: string | null;
  readonly role: Role;
  readonly hosting: boolean;
  readonly ready: boolean;
  readonly standby: Readiness;
  /** How many tabs could take over from the host. */
  readonly standbys: number;
  /** How many of them are awake: in view on a phone, or on a bridge's laptop. */
  readonly awakeStandbys: number;
  /** The class would go on if this bridge's laptop were lost now. */
  readonly survivesLaptop: boolean;
  /** If only some of this bridge's pages would go on then, how many; else null. */
  readonly survivingPages: { readonly count: number; readonly total: number } | null;
  readonly bootMilliseconds: number | null;
  readonly epoch: number;
  readonly term: number;
  readonly hostId: string | null;
  /** There has been a host since the page was loaded. */
  readonly hostSeen: boolean;
  readonly successors: readonly string[];
  readonly bridge: string | null;
  /** The origins at which others reach that bridge, one for each network of its laptop. */
  readonly addresses: readonly string[];
  readonly bridges: readonly string[];
  readonly quorum: boolean;
  readonly provisional: boolean;
  readonly pending: number;
  readonly participants: number;
  /** How many of them have a presenter's page open. */
  readonly presenters: number;
  /** Devices that offer to help host, if the presenter decides who may; else null. */
  readonly helpers: readonly Helper[] | null;
  /** The presenter keeps newcomers out. */
  readonly locked: boolean;
  /** Empty unless this is a presenter's page at a bridge. */
  readonly notices: readonly Notice[];
  /** Open data channels to other tabs. */
  readonly channels: number;
  /** The listeners to which this page has a way back. */
  readonly waysBack: number;
  /** It has joined once, has no relay that answers, and is looking for its class. */
  readonly searching: boolean;
  readonly error: { readonly code: string; readonly message: string } | null;
}
