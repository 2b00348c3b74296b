/**
 * One data channel to another tab. It does no I/O: it is given a pipe and the time.
 *
 * - A message is a letter and a text. A capital letter means that more text follows.
 *
 *   | letter | text | from → to |
 *   |---|---|---|
 *   | `b` | a beat: {@link Beat} as JSON | tab ↔ tab |
 *   | `a` | the number of the beat that is answered | tab ↔ tab |
 *   | `q` | empty: goodbye | tab ↔ tab |
 *   | `r` | a step towards a way back (ways.ts) | tab ↔ member |
 *   | `h` | the nodes that it reaches; an empty text asks for them (failover/seeker.ts) | tab ↔ tab |
 *   | `g` | a signal, to be passed on or passed on (go-between.ts) | tab ↔ tab |
 *   | `w` | empty: do not rest (tab/rest.ts) | tab → member |
 *   | `f` | the bridge's origin; an empty one asks for it (failover/finder.ts) | tab ↔ tab |
 *   | `n` | a `raft` frame | node ↔ node |
 *   | `o` | empty: asks to join | client → relay |
 *   | `u` | a frame of the wire protocol | client → relay |
 *   | `d` | the same; an empty one accepts an `o` | relay → client |
 *   | `x` | a close code: the connection has ended | both ways |
 *
 * - A channel counts as open from the first beat on, and as dead after BEATS_MISSED beats without
 *   a word from the other side. Browsers would take 7 to 17 seconds to notice. That is soon enough
 *   for an idle channel, which has no beats once the last one is answered.
 * - Without a bridge a dead channel could not be replaced, and its peer may only be busy. So it is
 *   kept, *dormant*, until the browser gives it up.
 * - Pieces are joined up to the size of a frame; only the tab that relays for us may send more. A
 *   guest that does not read is disconnected, as at a bridge, since it would miss messages.
 * - If our own timer fired late, this device had stalled, and the other side gets one more beat.
 */

import * as v from "valibot";

import type { Clock } from "../clock";
import { count, type Source } from "../protocol/frames";
import { tryParse } from "../protocol/json";
import { Branch } from "../protocol/workers";
import type { Pipe } from "./pipe";
import {
  BEAT_MS,
  BEATS_MISSED,
  CHANNEL_BACKLOG_BYTES,
  FRAME_CHARS,
  OPENING_TICK_MS,
  PIECE_CHARS,
  PIECES_CHARS,
} from "../timing";

export type Letter = "r" | "h" | "g" | "w" | "f" | "n" | "o" | "u" | "d" | "x";
const LETTERS: ReadonlySet<string> = new Set("rhgwfnouxd");

const Beat = v.object({
  /** A sequence number, echoed in the answer. */
  n: count,
  /** The node in that tab. */
  node: v.nullable(v.string()),
  /** (epoch, term) in which it hosts. */
  hosts: v.nullable(v.tuple([count, count])),
  branch: v.optional(Branch),
  /** It is not on its bridge's machine. */
  remote: v.optional(v.boolean()),
});

export type Beat = v.InferOutput<typeof Beat>;
export type HostTerm = Beat["hosts"];

/** What was vouched for about the other end of a connection. */
export interface Partner {
  readonly source: Source;
  readonly node: string | null;
  /** Where a relay saw it. */
  readonly addresses: readonly string[];
}

/** What to tell a peer, and how often. */
export interface BeatPlan extends Omit<Beat, "n"> {
  /** Milliseconds of silence before a beat. */
  readonly every: number;
  /** Nothing depends on the channel now. */
  readonly idle: boolean;
  /** A bridge could pass on the signals for a new one. */
  readonly replaceable: boolean;
}

export interface PeerEvents {
  /** Whether the peer may run a node. If not, its claims are ignored. */
  mayHost(): boolean;
  /** Called on the first beat, and when the peer's node or hosting changes. */
  changed(peer: Peer, before: { node: string | null; open: boolean }): void;
  received(peer: Peer, letter: Letter, text: string): void;
  /** It said goodbye, or broke the rules. */
  ended(peer: Peer): void;
}

export class Peer {
  open = false;
  /** It was open, has missed its beats, and opens again with the next message. */
  dormant = false;
  /** It has been silent since a probe. */
  doubted = false;
  /** The peer relays for us, so it may send full states. */
  relaysForUs = false;
  heardAt: number;
  private claims: Omit<Beat, "n">;
  /** The deadline for hearing from the peer. */
  private deadAt = Infinity;
  private beats = 0;
  private beatAt = -Infinity;
  private readonly pieces = new Map<string, string>();

  constructor(
    readonly link: string,
    readonly partner: Partner,
    private readonly pipe: Pipe,
    private readonly clock: Clock,
    private readonly events: PeerEvents,
  ) {
    this.claims = { node: partner.node, hosts: null };
    this.heardAt = clock.now();
    pipe.onmessage = (text) => this.receive(text);
  }

  get source(): Source {
    return this.partner.source;
  }

  get node(): string | null {
    return this.events.mayHost() ? this.claims.node : null;
  }

  /** (epoch, term) in which it hosts. */
  get hosts(): HostTerm {
    return this.events.mayHost() ? this.claims.hosts : null;
  }

  get branch(): Branch | undefined {
    return this.claims.branch;
  }

  /** Its tab may end together with the bridge. */
  get mayBeOnLaptop(): boolean {
    return this.claims.remote !== true;
  }

  /** Bytes that have not been sent yet. */
  get backlog(): number {
    return this.pipe.backlog;
  }

  /** A beat has just been sent, and is not answered yet. */
  get isBeingAsked(): boolean {
    return this.beatAt > this.heardAt && this.clock.now() - this.beatAt < OPENING_TICK_MS;
  }

  /** Send a beat if due. Returns milliseconds until the next call, or 0 if dead. */
  tick(plan: BeatPlan, late: boolean): number {
    const now = this.clock.now();
    if (this.dormant) return plan.replaceable ? 0 : Infinity;
    if (!this.open) {
      if (this.pipe.ready && now - this.beatAt >= BEAT_MS) this.beat(plan);
      return OPENING_TICK_MS;
    }
    if (plan.idle && this.deadAt === Infinity) return Infinity;
    if (late) this.deadAt = Infinity;
    const due = (): number => Math.max(this.beatAt, this.heardAt) + plan.every;
    if (late || now >= due()) this.beat(plan);
    return Math.max(0, Math.min(due(), this.deadAt) - now);
  }

  beat({ every, node, hosts, branch, remote }: BeatPlan): void {
    if (this.dormant) return;
    this.beatAt = this.clock.now();
    this.beats += 1;
    const silentSince = Math.max(this.heardAt, this.beatAt - every);
    this.deadAt = Math.min(this.deadAt, silentSince + BEATS_MISSED * every);
    this.write("b", JSON.stringify({ n: this.beats, node, hosts, branch, remote }));
  }

  send(letter: Letter, text: string): void {
    this.write(letter, text);
  }

  /** Count it as dead, but keep the connection. The other side learns that its relaying is over. */
  doze(): void {
    this.write("x", "1006");
    this.open = false;
    this.dormant = true;
  }

  /** Say goodbye and close. The goodbye may be lost. */
  close(): void {
    this.write("q", "");
    this.pipe.onmessage = undefined;
    this.pipe.close();
  }

  private write(letter: string, text: string): void {
    if (this.pipe.backlog > CHANNEL_BACKLOG_BYTES) {
      if (letter === "d") this.events.ended(this);
      return;
    }
    let rest = text;
    while (rest.length > PIECE_CHARS) {
      // Do not split a surrogate pair.
      const half = rest.charCodeAt(PIECE_CHARS - 1);
      const cut = half >= 0xd800 && half < 0xdc00 ? PIECE_CHARS - 1 : PIECE_CHARS;
      this.pipe.send(letter.toUpperCase() + rest.slice(0, cut));
      rest = rest.slice(cut);
    }
    this.pipe.send(letter + rest);
  }

  private receive(message: string): void {
    this.heardAt = this.clock.now();
    this.deadAt = Infinity;
    this.doubted = false;
    if (this.dormant) {
      this.dormant = false;
      this.open = true;
      this.events.changed(this, { node: this.node, open: false });
    }
    const first = message.charAt(0);
    const letter = first.toLowerCase();
    let text = message.slice(1);
    if (LETTERS.has(letter)) {
      text = (this.pieces.get(letter) ?? "") + text;
      const most = letter === "d" && this.relaysForUs ? PIECES_CHARS : FRAME_CHARS;
      if (text.length > most) {
        this.events.ended(this);
        return;
      }
      if (letter !== first) {
        this.pieces.set(letter, text);
        return;
      }
      this.pieces.delete(letter);
      if (this.open) this.events.received(this, letter as Letter, text);
      return;
    }
    if (first === "b") this.handleBeat(text);
    else if (first === "q") this.events.ended(this);
  }

  private handleBeat(text: string): void {
    const result = v.safeParse(Beat, tryParse(text));
    if (!result.success) return;
    const beat = result.output;
    const before = { node: this.node, open: this.open };
    const { claims } = this;
    const same = beat.node === claims.node && String(beat.hosts) === String(claims.hosts);
    this.open = true;
    this.claims = beat;
    this.write("a", String(beat.n));
    if (!before.open || !same) this.events.changed(this, before);
  }
}
