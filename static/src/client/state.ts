/**
 * The page's copy of the app's state, kept up to date by the change stream.
 *
 * - A whole `state` replaces the copy if it is newer. After a reconnect a bridge whose replica
 *   lags may send an older one.
 * - A `change` applies only to the position that it names. Older ones are ignored. After any other
 *   gap the page asks for the whole state.
 * - Within an epoch the index grows. Another epoch is another history, whatever its number: it
 *   begins with a whole state, and earlier positions mean nothing in it.
 *
 * The net worker follows the stream with only a `Position`, for `hello` and to notice gaps at once.
 * The page holds the value in a `StateCopy`, so only patches pass between the two.
 */

import type { Change, State } from "../protocol/frames";
import type { Json } from "../protocol/json";
import { applyPatch, freeze, PatchError } from "./patch";

export interface Position {
  readonly epoch: number;
  readonly index: number;
}

export const NO_POSITION: Position = { epoch: 0, index: 0 };

/** Classify a frame of the stream for a reader at position `at`. */
export function classifyFrame(at: Position, frame: State | Change): "apply" | "seen" | "gap" {
  const same = at.epoch === frame.epoch;
  if (same && frame.index <= at.index) return "seen";
  if (frame.type === "state") return "apply";
  return same && at.index === frame.after ? "apply" : "gap";
}

export class StateCopy {
  #held: Json | undefined;
  #at: Position = NO_POSITION;

  /** Frozen; undefined until the first state arrives. */
  get value(): Json | undefined {
    return this.#held;
  }

  apply(frame: State | Change, changes: readonly Change[] = []): "changed" | "seen" | "gap" {
    return changes.reduce((_, change) => this.#apply(change), this.#apply(frame));
  }

  #apply(frame: State | Change): "changed" | "seen" | "gap" {
    const verdict = classifyFrame(this.#at, frame);
    if (verdict !== "apply") return verdict;
    if (frame.type === "state") {
      this.#held = freeze(frame.value);
    } else {
      if (this.#held === undefined) return "gap";
      try {
        this.#held = applyPatch(this.#held, frame.patch);
      } catch (error) {
        if (error instanceof PatchError) return "gap";
        throw error;
      }
    }
    this.#at = { epoch: frame.epoch, index: frame.index };
    return "changed";
  }

  /** Forget the position, because a different server's state comes next. */
  reset(): void {
    this.#at = NO_POSITION;
  }
}
