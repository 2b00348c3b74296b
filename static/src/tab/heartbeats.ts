/**
 * Repeats a host's last heartbeats while a slow view blocks its Python, so that nobody takes the
 * host for lost. Raft allows any message to arrive twice. The watchdog ends a view that hangs, and
 * a frozen tab repeats nothing. See also ftweb/tab/view_clock.py.
 */

import { Alarm, type Clock } from "../clock";
import { HEARTBEAT_MS, PING_MS } from "../generated";

const APPEND = /^\{"type":"raft","epoch":\d+,"sender":"\w+","to":"(\w+)","kind":"append_entries"/;

/** Longer frames carry entries, and an earlier frame serves as well. */
const REPEATED_CHARS = 4096;

/** A node that was sent nothing for this long is no member: even a resting one gets heartbeats. */
const MEMBER_MS = 2 * PING_MS;

export class HeartbeatRepeater {
  private readonly latest = new Map<string, { text: string; at: number }>();
  private sentAt = 0;
  private isInView = false;
  /** A view has begun since the last check. Many short ones in a row block just as well. */
  private hasBegunView = false;
  private running = false;
  private readonly alarm: Alarm;

  constructor(
    private readonly clock: Clock,
    private readonly send: (text: string) => void,
  ) {
    this.alarm = new Alarm(clock, () => this.check());
  }

  /** Whether views keep the worker busy, so that it may not answer. */
  get isBusy(): boolean {
    return this.running;
  }

  /** Records a frame that the node has sent. */
  noteFrame(text: string): void {
    const to = APPEND.exec(text)?.[1];
    if (to === undefined) return;
    this.sentAt = this.clock.now();
    // Members that do not answer would count as silent.
    const isFit = text.length <= REPEATED_CHARS && !text.includes('"reply":false');
    const kept = isFit ? text : this.latest.get(to)?.text;
    if (kept !== undefined) this.latest.set(to, { text: kept, at: this.sentAt });
  }

  beginView(): void {
    this.isInView = this.hasBegunView = true;
    this.alarm.within(HEARTBEAT_MS);
    this.running = true;
  }

  endView(): void {
    this.isInView = false;
  }

  /** The node does not lead, or has ended. */
  forgetFrames(): void {
    this.latest.clear();
  }

  private check(): void {
    this.running = this.isInView || this.hasBegunView;
    this.hasBegunView = false;
    if (!this.running) return;
    this.alarm.within(HEARTBEAT_MS);
    if (this.clock.now() - this.sentAt < HEARTBEAT_MS) return;
    for (const [to, { text, at }] of this.latest) {
      if (this.sentAt - at > MEMBER_MS) this.latest.delete(to);
      else this.send(text);
    }
  }
}
