/**
 * Keeps copies of files that others have shared. Each file is kept by two browsers. The bridge
 * counts them and chooses who keeps one more (ftweb/bridge/files/keepers.py has the other half of
 * these rules).
 *
 * - Every FILES_TOLD_SECONDS, and after each change, a tab tells a bridge which complete files it
 *   has. It takes the first bridge by address that answers, so usually all tabs tell the same one.
 *   The answer may name one file to fetch, and files that the bridge wants.
 * - One file is fetched at a time, with FILE_STREAMS chunks in memory, like any download. Copies
 *   have their own limits, for each file and in total. They never displace files that somebody
 *   here downloaded, but those may displace copies.
 * - A tab without room says so and is not asked: if it has no storage, if the browser's quota or a
 *   limit is reached, and for FULL_SECONDS after saving has failed.
 * - A copy is deleted when the app's state has not named the file for FILES_UNNAMED_SECONDS.
 */

import * as v from "valibot";

import type { ChunkStore, Kept } from "./chunk-store";
import { Alarm, realClock } from "../clock";
import { idOf } from "./upload";
import { address, FileFailure, get, Job, type World } from "./jobs";
import {
  FILE_COPY_BYTES,
  FILE_COPY_SECONDS,
  FILES_COPIED_BYTES,
  FILES_KEPT_IN_TAB_BYTES,
  FILES_TOLD_SECONDS,
  FILES_UNNAMED_SECONDS,
} from "./limits";
import type { CopyBounds, Counts, LowRoom } from "./messages";
import { randomKey } from "../client/keys";
import { Manifest } from "./manifest";

const FULL_SECONDS = 600;

/** The most files in one report; more would not fit in a request. */
const TOLD_FILES = 900;

/** How often `usedAt` is refreshed for a copy that the app still lists. */
const NAMED_AGAIN_MS = 600_000;

const Id = v.pipe(v.string(), v.regex(/^[0-9a-f]{64}$/));
const Answer = v.object({
  copy: v.nullable(Id),
  give: v.array(Id),
  named: v.array(Id),
  browsers: v.record(Id, v.number()),
  low: v.optional(v.object({ files: v.optional(v.number()), bytes: v.optional(v.number()) }), {}),
});

export type Shelf = Pick<ChunkStore, "files" | "forget" | "have" | "use">;

/** Supplied by the worker. */
export interface Means {
  readonly world: World;
  /** Undefined if the browser has no storage. */
  readonly shelf: Shelf | undefined;
  readonly browser: () => string;
  readonly bridges: () => readonly string[];
  /** The files that the user shared from this page, by id. */
  readonly sources: ReadonlyMap<string, { readonly manifest: Manifest }>;
  /** Files that a job is using, which must not be evicted. */
  readonly inUse: Set<string>;
  /** The free quota in bytes; Infinity if unknown. */
  readonly free: () => Promise<number>;
  fetch(job: Job, id: string, manifest: Manifest): Promise<void>;
  give(manifest: Manifest): void;
  /** Called in each round with the complete files here. */
  holds(files: ReadonlyMap<string, Manifest>): void;
  /** Called in each round with the bridge's counts and room; empty if no bridge answered. */
  counted(browsers: Counts, low: LowRoom): void;
}

interface Copying {
  readonly id: string;
  readonly job: Job;
  readonly ended: Promise<void>;
}

export class Copies {
  bounds: CopyBounds = { fileBytes: FILE_COPY_BYTES, allBytes: FILES_COPIED_BYTES };
  private readonly tab = randomKey();
  /** Caches which stored files are complete. */
  private readonly whole = new Set<string>();
  private copying: Copying | undefined;
  private fullUntil = 0;
  private readonly alarm = new Alarm(realClock, () => void this.turn());
  private telling = false;
  private again = false;
  private ended = false;

  constructor(private readonly means: Means) {}

  /** Report to the bridge within this many seconds, and periodically after that. */
  soon(seconds = 0): void {
    if (!this.ended) this.alarm.within(seconds * 1000);
  }

  /** Stop reporting and copying. */
  end(): void {
    this.ended = true;
    this.alarm.end();
    this.copying?.job.cancel();
  }

  /** Stop copying a file that the user now downloads. The chunks fetched so far stay. */
  async leave(id: string): Promise<void> {
    const { copying } = this;
    if (copying?.id !== id) return;
    this.copying = undefined;
    copying.job.cancel();
    await copying.ended;
  }

  /**
   * The complete files in this tab, by id.
   *
   * @param recheck - bypass the cache.
   */
  async held(recheck = false): Promise<Map<string, Manifest>> {
    const { shelf, sources } = this.means;
    const found = new Map<string, Manifest>();
    for (const [id, { manifest }] of sources) found.set(id, manifest);
    const kept = (await shelf?.files()) ?? [];
    const before = new Set(recheck ? [] : this.whole);
    this.whole.clear();
    for (const { id, manifest } of kept) {
      // eslint-disable-next-line no-await-in-loop -- few, and each is one transaction
      const have = before.has(id) ? manifest.chunks : ((await shelf?.have(manifest)) ?? []);
      if (have.length !== manifest.chunks.length) continue;
      this.whole.add(id);
      found.set(id, manifest);
    }
    return found;
  }

  private async turn(): Promise<void> {
    if (this.telling) {
      this.again = true;
      return;
    }
    this.telling = true;
    try {
      await this.tell();
    } catch (error) {
      console.warn(`ftweb: no bridge was told which files are here: ${String(error)}`);
    }
    this.telling = false;
    // Jitter keeps the tabs out of step.
    this.soon(this.again ? 0 : FILES_TOLD_SECONDS * (0.75 + Math.random() / 2));
    this.again = false;
  }

  private async tell(): Promise<void> {
    const { means } = this;
    const held = await this.held();
    means.holds(held);
    if (means.world.token() === "") return;
    const files = [...held.keys()].slice(0, TOLD_FILES);
    const { most, room } = await this.room();
    const report = { browser: means.browser(), tab: this.tab, most, room, files };
    for (const origin of [...means.bridges()].sort()) {
      // eslint-disable-next-line no-await-in-loop -- the next one only if this one is silent
      const answer = await this.ask(origin, JSON.stringify(report));
      if (answer === undefined) continue;
      means.counted(answer.browsers, answer.low);
      for (const id of answer.give) {
        const manifest = held.get(id);
        if (manifest !== undefined) means.give(manifest);
      }
      const { copy } = answer;
      const begins = copy !== null && !held.has(copy) && !means.inUse.has(copy);
      if (begins && this.copying === undefined) this.begin(origin, copy);
      // eslint-disable-next-line no-await-in-loop -- the loop ends here
      await this.forgetUnnamed(new Set(answer.named));
      return;
    }
    means.counted({}, {});
  }

  private async ask(
    origin: string,
    report: string,
  ): Promise<v.InferOutput<typeof Answer> | undefined> {
    const { world } = this.means;
    const url = address(origin, "kept");
    try {
      const { status, text } = await new Job(() => undefined).request((abort, alive) =>
        world.put(url, report, world.token(), abort.signal, alive),
      );
      return status === 200 ? v.parse(Answer, JSON.parse(text)) : undefined;
    } catch {
      return undefined;
    }
  }

  /** The bytes available for copies: for one file, and in total. */
  private async room(): Promise<{ most: number; room: number }> {
    const { shelf, world, free } = this.means;
    const { fileBytes, allBytes } = this.bounds;
    const none = { most: 0, room: 0 };
    if (shelf === undefined || world.now() < this.fullUntil) return none;
    const kept = await shelf.files();
    const copied = sum(kept.filter(({ copy }) => copy === true));
    const room = Math.min(allBytes - copied, FILES_KEPT_IN_TAB_BYTES - sum(kept), await free());
    return { most: whole(fileBytes), room: whole(room) };
  }

  private begin(origin: string, id: string): void {
    const job = new Job(() => undefined);
    const ended = this.run(origin, id, job);
    this.copying = { id, job, ended };
  }

  private async run(origin: string, id: string, job: Job): Promise<void> {
    const done = await this.copy(origin, id, job);
    if (this.copying?.job === job) this.copying = undefined;
    if (done) this.soon(); // not after a failure, or two failing tabs would keep each other busy
  }

  /** Returns whether the copy is complete. */
  private async copy(origin: string, id: string, job: Job): Promise<boolean> {
    const { means } = this;
    const { shelf } = means;
    if (shelf === undefined) return false;
    const late = setTimeout(() => job.cancel(), FILE_COPY_SECONDS * 1000);
    means.inUse.add(id);
    try {
      const manifest = await job.request(async (abort) => {
        const response = await get(address(origin, id, "/manifest"), abort);
        return v.parse(Manifest, await response.json());
      });
      if (idOf(means.world, manifest) !== id || manifest.size > this.bounds.fileBytes) {
        return false;
      }
      await shelf.use(id, manifest, means.inUse, true);
      await means.fetch(job, id, manifest);
      return true;
    } catch (error) {
      if (error instanceof FileFailure && error.code === "files_full") {
        this.fullUntil = means.world.now() + FULL_SECONDS;
      }
      // Free the space, unless the user's download has taken over (see `leave`).
      if (this.copying?.job === job) await this.drop(id).catch(() => undefined);
      return false;
    } finally {
      clearTimeout(late);
      means.inUse.delete(id);
    }
  }

  private async drop(id: string): Promise<void> {
    const { shelf } = this.means;
    const kept = (await shelf?.files()) ?? [];
    if (kept.some((file) => file.id === id && file.copy === true)) await shelf?.forget(id);
  }

  private async forgetUnnamed(named: ReadonlySet<string>): Promise<void> {
    const { shelf, inUse } = this.means;
    const now = Date.now();
    /* eslint-disable no-await-in-loop -- few, and each is one transaction */
    for (const { id, manifest, usedAt, copy } of (await shelf?.files()) ?? []) {
      if (copy !== true || inUse.has(id)) continue;
      if (!named.has(id)) {
        if (now - usedAt > FILES_UNNAMED_SECONDS * 1000) await this.drop(id);
      } else if (now - usedAt > NAMED_AGAIN_MS) {
        await shelf?.use(id, manifest, inUse, true);
      }
    }
    /* eslint-enable no-await-in-loop */
  }
}

function whole(bytes: number): number {
  return Math.max(0, Math.floor(Math.min(bytes, Number.MAX_SAFE_INTEGER)));
}

function sum(files: readonly Kept[]): number {
  return files.reduce((bytes, { manifest }) => bytes + manifest.size, 0);
}
