/**
 * The common part of downloads (download.ts) and uploads (upload.ts) in the files worker.
 *
 * - Each job has at most FILE_STREAMS chunks in memory. Chunks that arrive go to the chunk store
 *   at once, and chunks to send are slices of files on the disk.
 * - A job ends when it is done, cancelled, or refused for good. If holders fail, even all of them,
 *   it only waits.
 * - Pausing closes the connections and keeps every byte that has arrived.
 * - Slow requests continue; stalled ones are dropped when no byte has moved within the job's
 *   patience. The patience doubles each time, since the next request may use the same bad Wi-Fi,
 *   and returns to normal once a chunk has been downloaded.
 */

import { FILE_STALL_SECONDS, FILE_STALL_SECONDS_MOST } from "./limits";
import type { FileProgress, Phase } from "./messages";
import type { Sha256 } from "./sha256";

/** A permanent failure: retrying will not help. */
export class FileFailure extends Error {
  constructor(
    readonly code: string,
    message: string,
  ) {
    super(message);
  }
}

/** The abort reason when the holder is not at fault. */
export const STOPPED = new Error("The job was paused or cancelled.");
const PROGRESS_MS = 100;

/** What jobs share. */
export interface World {
  readonly sha: Sha256;
  readonly token: () => string;
  readonly now: () => number;
  readonly put: Put;
}

/** A PUT request that reports progress. */
export type Put = (
  url: string,
  body: Blob | string,
  token: string,
  abort: AbortSignal,
  /** Called whenever bytes are sent or received. */
  moved: () => void,
) => Promise<{ readonly status: number; readonly text: string }>;

/** How long a request may stall, in seconds. */
export class Patience {
  seconds: number;

  constructor(private readonly least = FILE_STALL_SECONDS) {
    this.seconds = least;
  }

  /** A request timed out after `given` seconds. Concurrent timeouts count once. */
  ended(given: number): void {
    this.seconds = Math.max(this.seconds, Math.min(given * 2, FILE_STALL_SECONDS_MOST));
  }

  rewarded(): void {
    this.seconds = this.least;
  }
}

/** Controls one transfer and reports its progress. */
export class Job {
  paused = false;
  cancelled = false;
  private wakers: (() => void)[] = [];
  private aborts = new Set<AbortController>();
  private latest: FileProgress | undefined;
  private telling: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly tell: (progress: FileProgress) => void,
    readonly patience = new Patience(),
  ) {}

  pause(): void {
    this.paused = true;
    this.stop();
  }

  resume(): void {
    this.paused = false;
    this.wake();
  }

  cancel(): void {
    this.cancelled = true;
    this.stop();
  }

  wake(): void {
    for (const waker of this.wakers.splice(0)) waker();
  }

  /** Wait for `wake`, or for this many seconds. */
  change(seconds: number | null): Promise<void> {
    return new Promise((resolve) => {
      const timer = seconds === null ? undefined : setTimeout(resolve, seconds * 1000 + 1);
      this.wakers.push(() => {
        clearTimeout(timer);
        resolve();
      });
    });
  }

  /**
   * Run a request. It is aborted on a pause, or if it does not call `alive` often enough.
   *
   * @throws STOPPED when the job was paused or cancelled; else what the request threw.
   */
  async request<T>(act: (abort: AbortController, alive: () => void) => Promise<T>): Promise<T> {
    const abort = new AbortController();
    this.aborts.add(abort);
    if (this.paused || this.cancelled) abort.abort(STOPPED);
    let timer: ReturnType<typeof setTimeout> | undefined;
    const given = this.patience.seconds;
    const alive = (): void => {
      clearTimeout(timer);
      timer = setTimeout(() => {
        this.patience.ended(given);
        abort.abort(new Error("Nothing moved for too long."));
      }, given * 1000);
    };
    alive();
    try {
      return await act(abort, alive);
    } catch (error) {
      throw abort.signal.reason === STOPPED ? STOPPED : error;
    } finally {
      clearTimeout(timer);
      this.aborts.delete(abort);
    }
  }

  check(): void {
    if (this.cancelled) throw new FileFailure("closed", "It was cancelled.");
  }

  /** Report a new phase at once, otherwise ten times a second. The last value is never lost. */
  progress(phase: Phase, bytes: number, size: number, from: readonly string[] = []): void {
    const another = phase !== this.latest?.phase;
    this.latest = { phase, bytes, size, from };
    if (another) this.tellNow();
    else this.telling ??= setTimeout(() => this.tellNow(), PROGRESS_MS);
  }

  private tellNow(): void {
    clearTimeout(this.telling);
    this.telling = undefined;
    if (this.latest !== undefined) this.tell(this.latest);
  }

  private stop(): void {
    for (const abort of this.aborts) abort.abort(STOPPED);
    this.wake();
  }
}

export function address(origin: string, id: string, rest = ""): string {
  return `${origin}/ftweb/files/${id}${rest}`;
}

/** A GET request without caching or credentials. */
export function get(url: string, abort: AbortController, range = ""): Promise<Response> {
  return fetch(url, {
    headers: range === "" ? {} : { range },
    signal: abort.signal,
    cache: "no-store",
    credentials: "omit",
  });
}
