/**
 * Keeps the state of another epoch off the screen until it has this page's acknowledged requests.
 * There is no I/O here.
 *
 * - The page asks its relay which of them are missing, in a `ping`, until none is.
 * - They may be on the other side of a partition, and the class must go on. So after MISSING_MS the
 *   page is told that they are out of reach, and gets the state. It is told again when they arrive.
 *   That is no error, since an app may send a request again that has one.
 */

import type { Answered } from "../client/session";
import type { Change, Pong, Sent, State } from "../protocol/frames";
import type { NetToPage } from "../protocol/workers";
import { IDLE_TICK_MS, MISSING_MS, PROBE_MS } from "../timing";

export class StateHold {
  /** When {@link StateHold.question} has the next one. */
  askAt = Infinity;
  private held: { readonly state: State; readonly changes: Change[] } | undefined;
  private missingSince = Infinity;
  private unconfirmed: readonly Answered[] = [];

  constructor(
    /** The session's last answers, by serial. */
    private readonly answered: ReadonlyMap<number, Answered>,
    private shownEpoch: number,
  ) {}

  /** Whether the screen waits for its requests to arrive in this epoch. */
  waitsFor(epoch: number): boolean {
    if (this.held !== undefined) return true;
    return epoch > 0 && epoch !== this.shownEpoch && this.hasAnyToLose();
  }

  /** Take the next frame of the stream. Returns whether it is held back. */
  take(frame: State | Change, now: number): boolean {
    if (frame.type === "change") {
      this.held?.changes.push(frame);
    } else if (frame.epoch !== this.shownEpoch || this.held !== undefined) {
      const accepted = [...this.answered.values()].filter(({ reply }) => reply.error === null);
      // Earlier sessions have expired, so nobody can tell about their requests.
      const session = accepted[accepted.length - 1]?.session;
      this.unconfirmed = accepted.filter((one) => one.session === session);
      this.askAt = now;
      if (frame.epoch !== this.epoch) this.missingSince = Infinity;
      this.held = this.hasAnyToLose() ? { state: frame, changes: [] } : undefined;
      if (this.held === undefined) this.shownEpoch = frame.epoch;
    }
    return this.held !== undefined;
  }

  /** What to ask the relay now, if anything. */
  question(now: number): Sent | undefined {
    if (now < this.askAt) return undefined;
    const last = this.unconfirmed[this.unconfirmed.length - 1];
    this.askAt = last === undefined ? Infinity : now + (this.held ? PROBE_MS : IDLE_TICK_MS);
    if (last === undefined) return undefined;
    const { session } = last;
    const serials = this.unconfirmed.map(({ reply }) => reply.serial);
    return { type: "ping", n: 0, requests: { epoch: this.epoch, session, serials } };
  }

  /** Take the relay's answer. Returns what to tell the page. */
  answer(missing: NonNullable<Pong["missing"]>, now: number): NetToPage[] {
    const { held } = this;
    const last = held?.changes[held.changes.length - 1] ?? held?.state;
    if (missing.epoch !== this.epoch || missing.index > (last?.index ?? Infinity)) return [];
    const asked = this.unconfirmed.filter((one) => this.answered.get(one.reply.serial) === one);
    const lacks = (one: Answered): boolean => missing.serials.includes(one.reply.serial);
    const news = asked.filter((one) => !lacks(one) && isTold(one)).map((one) => tell(one, true));
    this.unconfirmed = asked.filter(lacks);
    if (held === undefined) return news;
    const untold = this.unconfirmed.filter((one) => !isTold(one));
    this.missingSince = Math.min(this.missingSince, now);
    if (untold.length > 0 && now - this.missingSince < MISSING_MS) return news;
    this.held = undefined;
    this.shownEpoch = held.state.epoch;
    const stream = { kind: "stream", frame: held.state, changes: held.changes } as const;
    // The page hears of each request while it has the state that contains it.
    return [...untold.map((one) => tell(one, false)), stream, ...news];
  }

  private get epoch(): number {
    return this.held?.state.epoch ?? this.shownEpoch;
  }

  private hasAnyToLose(): boolean {
    for (const one of this.answered.values()) {
      if (one.reply.error === null && !isTold(one)) return true;
    }
    return false;
  }
}

/** Whether the page knows that this request is missing. */
function isTold({ outOfReach }: Answered): boolean {
  return outOfReach === true;
}

function tell(one: Answered, arrived: boolean): NetToPage {
  const { request, reply } = one;
  const outOfReach = (one.outOfReach = !arrived);
  const before = { reply: reply.payload, error: null };
  return { kind: "turned", turned: { request, ...before, before, outOfReach } };
}
