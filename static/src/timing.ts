/**
 * The runtime's delays in milliseconds, each with its reason. Those on which Python depends too are
 * in ftweb/timing.py, and limits on what a peer can cause in ftweb/limits.py.
 */

export * from "./generated";

/**
 * A socket that has not opened by then is replaced by a new one. This is long, because a busy
 * bridge may answer late. But kernels ask a silent address again after 1, 3, 7 and 15 seconds, so
 * from the fourth time on a new socket asks sooner. Firefox also counts a socket that has waited
 * for 20 s as failed, and delays the next ones more and more (see `Origin` in client/targets.ts).
 */
export const CONNECTING_MS = 12_000;

/**
 * Like SUSPECT_MS, before a page switches to a tab. A phone that roams to another access point
 * receives nothing for up to two seconds, although its bridge is fine.
 */
export const ROAM_MS = 2_500;

/**
 * Replaces PONG_MS while a whole state is on its way. It is one message of megabytes, and a page
 * sees nothing of it until the last byte. If a hundred phones join at once, each has its state
 * within half a minute.
 */
export const LOADING_MS = 45_000;

/**
 * The first reconnect comes at once, but spread, since everybody notices the end of a bridge at the
 * same moment.
 */
export const RETRY_FIRST_MS = [50, 250] as const;

/** Upper limit of the next retry's random delay; it doubles each time. */
export const RETRY_BASE_MS = 500;

/** A socket that lasts this long resets the retry backoff. */
export const STABLE_MS = 5_000;

/** How often an idle page checks for clock jumps. A hidden one probes when it is shown instead. */
export const IDLE_TICK_MS = 5_000;

/** A wall clock jump this large means that the device has slept, or its clock was set. */
export const CLOCK_JUMP_MS = 3_000;

/** A request is saved in the tab's storage after this long. Most are answered by then. */
export const SAVE_REQUEST_MS = 200;

/**
 * While there is a host, a page's requests wait this long for those of the previous page load,
 * which need one round trip. If those cannot get through, the new ones must not wait for ever.
 */
export const EARLIER_REQUESTS_MS = 5_000;

/** How long the connection may be down before the page says so: most reconnects are quicker. */
export const OFFLINE_MS = 750;

/**
 * How long there may be no host before the page says so: most hand-overs are quicker. A relay
 * itself reports this 100 ms late (HOSTLESS_SECONDS in ftweb/limits.py).
 */
export const TAKING_OVER_MS = 150;

/** How long there may be no bridge before the page says so: moving to another bridge is quicker. */
export const NO_BRIDGE_MS = 500;

/** A page without any relay knocks at its bridge for this long. An access point restarts sooner. */
export const KNOCKING_MS = 300_000;

/** How long an address may take to prove itself. A name has to be resolved first. */
export const PROOF_MS = 3_000;

/** Each device of a class adds this to the pause between a page's searches, up to SEARCH_MS. */
export const SEARCH_SHARE_MS = 40;
export const SEARCH_MS = 10_000;

/** A page asks for one of four aliases for this long. The browser has forgotten it by its next turn. */
export const ALIAS_MS = 20_000;

/** A page tries this many addresses a second that others have told it. */
export const TOLD_AT_ONCE = 3;

/** A device may tell another address than its last one after this long. */
export const TOLD_AGAIN_MS = 5_000;

/** How long a browser keeps requests that no bridge has: until after next week's lesson. */
export const KEPT_MS = 691_200_000;

/** How long a stopping node may take to hand in. It needs a few milliseconds, unless it hangs. */
export const HAND_IN_MS = 2_000;

/**
 * A hand-in is also sent to the next bridge, unless its socket has lasted this long after it. It may
 * be the only copy, and a dead socket takes seconds to notice.
 */
export const REPEAT_HAND_IN_MS = 30_000;

/** A node worker that has ended is replaced after this, doubled each time up to the cap. */
export const REBOOT_BASE_MS = 500;
export const REBOOT_CAP_MS = 30_000;

/** How often a node worker is asked whether it is alive. */
export const LIVENESS_MS = 5_000;

/** A node worker that has not answered for this long hangs. A phone needs 2 s to restore 4 MiB. */
export const LIVENESS_LIMIT_MS = 15_000;

/** After this many crashes within CRASHES_MS the tab no longer tries to run a replica. */
export const CRASHES = 3;
export const CRASHES_MS = 60_000;

/** If more bytes than this wait in the socket, consensus frames are dropped: Raft repeats them. */
export const NODE_BACKLOG_BYTES = 4 * 1024 * 1024;

/**
 * How many messages of guests a node takes at once. Three batches can pass before a host counts the
 * answers to a heartbeat, and a slow phone must get through them within an election timeout.
 */
export const GUEST_BATCH = 12;

/** Data channels open this long after the first paint, since voting comes first. */
export const PEERS_AFTER_MS = 1_500;

/** The limit for gathering ICE candidates, which takes 10 to 100 ms on a LAN. */
export const GATHER_MS = 1_000;

/**
 * From an offer to an open channel, which takes 200 ms on a LAN. A lost answer must not block the
 * next attempt.
 */
export const CONNECT_MS = 6_000;

/** Wait before another attempt at the same tab, doubled each time up to the cap. */
export const REDIAL_BASE_MS = 2_000;
export const REDIAL_CAP_MS = 60_000;

/**
 * A channel to a tab that is no successor is kept until the list has been unchanged for this long.
 * A new epoch begins with an empty list, and the same tabs are back in it within seconds.
 */
export const SETTLED_MS = 5_000;

/**
 * How many data channels a tab accepts. A successor has room for all of 60 tabs, and for a third
 * of 100 pages that never host. Chromium allows 500 connections a page, and each costs about 1 MB. A
 * tab that is refused stays with the bridge.
 */
export const CHANNELS_ACCEPTED = 96;

/** How many members a page that is none wakes, or asks for the bridge. One may have gone. */
export const TOLD_MEMBERS = 2;

/** To how many listeners a page keeps ways back: five members, and some former ones. */
export const LISTENERS_KEPT = 8;

/**
 * A presenter's phone takes second ways back while it has fewer than this. WebKit closes a page's
 * oldest WebRTC socket when it opens the 257th, and a connection may have two.
 */
export const SECOND_WAYS_BELOW = 60;

/** About this long after a channel has opened, a listener asks for a way back. */
export const ASK_WAY_MS = 1_200;

/** How long a probe waits for its listener. It needs 30 ms, but a name may have to be resolved. */
export const WAY_PROBE_MS = 3_000;

/** The time between the probes of two listeners. The first is usually enough. */
export const NEXT_LISTENER_MS = 400;

/** The same after a probe of the remote, at which a whole class may be arriving. */
export const REMOTE_FIRST_MS = 2_000;

/** Each wait of a search grows by this multiple of the time that its probe has taken. */
export const PROBE_SLOWNESS = 4;

/** How long a way back that has just opened holds up further probes. */
export const RETURN_MS = 1_500;

/** For this long after waking, a page that finds no relay looks for its class without delay. */
export const JUST_WOKEN_MS = 10_000;

/** The longest pause between two rounds of that search, in its first KNOCKING_MS. */
export const ROUND_CAP_MS = 6_000;

/** The pause after that, and that of a member which has a host, unless its epoch is new. */
export const RARE_ROUND_MS = 20_000;

/** Replaces BEAT_MS between a host and its guests, of which it may have a hundred. */
export const STANDBY_BEAT_MS = 1_000;

/**
 * While a bridge serves, only news is sent, since each message wakes a phone. News that gets no
 * answer is repeated this often.
 */
export const IDLE_BEAT_MS = 5_000;

/**
 * How long a tab may take to answer when there is reason for doubt (the bridge has gone). This is
 * many round trips, but still short for a person. If it is too short, it costs an election.
 */
export const PROBE_MS = 250;

/**
 * For this long after losing its bridge, a tab keeps asking whether the host is alive: when a
 * laptop shuts down or runs out of power, its processes end one after the other within this time.
 */
export const PROBE_HOST_MS = 1_000;

/** How often a channel is checked until it is open, and how soon after a change all of them are. */
export const OPENING_TICK_MS = 100;

/**
 * Longest message on a data channel. At three bytes a character it is below the 256 KiB that all
 * browsers accept.
 */
export const PIECE_CHARS = 60_000;

/** A device's clock is taken to be right if it is this close to the server's. */
export const CLOCK_SLACK_MS = 20;
