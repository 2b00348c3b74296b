/**
 * Gives bridges the chunks that they lack and this tab has.
 *
 * When the app's list of files or the bridges change, and now and then, each tab offers its files
 * to the first bridge that answers. So a bridge that lost its disk, or a new one after all others
 * have gone, gets back every file that some tab still has. Tabs wait for a random time first, so
 * that usually only one of them does it. A bridge may also ask for a complete file (copies.ts).
 */

import type { ChunkStore } from "./chunk-store";
import { Alarm, realClock, type Clock } from "../clock";
import { giveFile, idOf, missingAt, type Chunk } from "./upload";
import { Job, type World } from "./jobs";
import { Holders } from "./holders";
import type { Manifest } from "./manifest";

const FIRST_MS = 3_000;
const AGAIN_MS = 60_000;

/** Supplied by the worker. */
export interface Means {
  readonly world: World;
  readonly store: Pick<ChunkStore, "files" | "forget" | "have"> | undefined;
  readonly bridges: () => readonly string[];
  /** The files that the user shared from this page, by id. */
  readonly sources: ReadonlyMap<string, unknown>;
  readonly inUse: ReadonlySet<string>;
  chunk(id: string, manifest: Manifest): Chunk;
}

export class Keeping {
  listed: readonly Manifest[] = [];
  /** Uploads in progress, so that none runs twice at once. */
  readonly giving = new Set<string>();
  private readonly alarm: Alarm;

  constructor(
    private readonly means: Means,
    private readonly clock: Clock = realClock,
  ) {
    this.alarm = new Alarm(clock, () => void this.now());
  }

  soon(milliseconds = FIRST_MS): void {
    this.alarm.within(milliseconds * (0.5 + this.clock.random()));
  }

  private async now(): Promise<void> {
    const { store, inUse, world } = this.means;
    try {
      for (const manifest of this.listed) {
        // eslint-disable-next-line no-await-in-loop -- politely, one after another
        await this.offer(manifest);
      }
      // The list may have changed by now.
      const named = new Set(this.listed.map((manifest) => idOf(world, manifest)));
      if (named.size > 0) {
        for (const { id } of (await store?.files()) ?? []) {
          // eslint-disable-next-line no-await-in-loop -- as above
          if (!named.has(id) && !inUse.has(id)) await store?.forget(id);
        }
      }
    } catch (error) {
      console.warn(`ftweb: files could not be offered: ${String(error)}`);
    }
    this.soon(AGAIN_MS);
  }

  /** Give the first bridge that answers what it lacks and this tab has. */
  async offer(manifest: Manifest): Promise<void> {
    const { world, store, sources, bridges } = this.means;
    const id = idOf(world, manifest);
    const whole = sources.has(id);
    const have = whole ? [] : ((await store?.have(manifest)) ?? []);
    if ((!whole && have.length === 0) || this.giving.has(id)) return;
    this.giving.add(id);
    // Do not wait for an unreachable bridge: the next round tries again.
    const quiet = new Job(({ phase }) => {
      if (phase === "waiting") quiet.cancel();
    });
    try {
      for (const origin of bridges()) {
        // eslint-disable-next-line no-await-in-loop -- the next one only if this one is silent
        const missing = await missingAt(quiet, origin, id);
        if (missing === undefined) continue;
        if (missing === "all" || missing.some((index) => whole || have.includes(index))) {
          const chunk = this.means.chunk(id, manifest);
          // eslint-disable-next-line no-await-in-loop -- the loop ends here
          await giveFile(world, quiet, id, manifest, new Holders([origin]), chunk).catch(
            () => undefined,
          );
        }
        break;
      }
    } finally {
      this.giving.delete(id);
    }
  }
}
