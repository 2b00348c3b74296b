// Reads sources, compares them with this laptop's data, and adds what the teacher has ticked. A
// source that cannot be read is named, and the others go on.

/* oxlint-disable no-await-in-loop -- a source is compared with what those before it have added */

import { signal } from "@preact/signals";
import type { Backup } from "/ftweb/backups.js";
import { explain, t } from "/lib/words.js";
import { addOffers } from "./add";
import type { Offer, ReportProgress } from "../formats/collection";
import { compareCollection } from "./compare";
import type { Comparison } from "./compare";
import type { Source } from "./sources";

/** What all sources together have to offer. */
export interface Findings {
  offers: Offer[];
  /** How many things are here already. */
  same: number;
  /** How many missing files were put back. */
  mended: number;
  problems: string[];
}

/** Returns the sentences above the list. A file that was put back is news, too. */
export function describeFindings({ offers, same, mended }: Findings): string {
  const said = mended > 0 ? [t("addMended", mended)] : [];
  if (offers.length > 0) said.push(t("addChoose"));
  if (said.length === 0) said.push(t("addNothingNew"));
  if (same > 0) said.push(t("addSame", same));
  return said.join(" ");
}

export type AddStep =
  | { name: "reading" | "adding" }
  | { name: "choosing"; findings: Findings }
  | { name: "added"; tried: Offer[]; added: number; problems: string[] }
  /** No source could be read, so nothing has changed. */
  | { name: "refused"; problems: string[] }
  /** Adding has ended early, by an error or at her wish. */
  | { name: "stopped"; problems: string[] };

/** The work of the latest job. A cancelled one may still wait for a reply. */
let latestWork: Promise<unknown> = Promise.resolve();

export class AddJob {
  readonly step = signal<AddStep>({ name: "reading" });
  /** How much of the reading or adding is done, in whole percent. */
  readonly percent = signal(0);
  readonly comparisons: Comparison[] = [];
  readonly #stop = new AbortController();
  readonly #backups: Backup<VotingState>[] = [];

  constructor(readonly sources: Source[]) {}

  /** Reads and compares all sources. Resolves to what it found, unless it failed or was ended. */
  async read(): Promise<Findings | undefined> {
    const findings: Findings = { offers: [], same: 0, mended: 0, problems: [] };
    await latestWork;
    for (const [at, source] of this.sources.entries()) {
      const blame = (problem: string): number =>
        findings.problems.push(
          this.sources.length > 1 ? `\u2068${source.name}\u2069: ${problem}` : problem,
        );
      try {
        const { collection, mended } = await source.open({
          report: this.#reportPart(at, 0.8, this.sources.length),
          signal: this.#stop.signal,
          closeLater: (backup) => this.#closeLater(backup),
        });
        findings.mended += mended;
        const report = this.#reportPart(at + 0.8, 0.2, this.sources.length);
        const comparison = await compareCollection(collection, report);
        this.comparisons.push(comparison);
        findings.offers.push(...comparison.offers);
        findings.same += comparison.same;
        comparison.problems.forEach(blame);
      } catch (error) {
        blame(explain(error));
      }
      if (this.#stop.signal.aborted) return undefined;
    }
    if (this.comparisons.length > 0) return findings;
    this.#finish({ name: "refused", problems: findings.problems });
    return undefined;
  }

  /** Adds the chosen offers, and ends the job. */
  async add(chosen: ReadonlySet<Offer>): Promise<void> {
    [this.step.value, this.percent.value] = [{ name: "adding" }, 0];
    const work = this.#addChosen(chosen).catch((error: unknown): AddStep => ({
      name: "stopped",
      problems: [explain(error)],
    }));
    latestWork = work;
    this.#finish(await work);
  }

  /** Stops the work, and has the laptop delete its temporary copies of the backups. */
  end(): void {
    if (this.step.value.name === "adding") this.step.value = { name: "stopped", problems: [] };
    this.#stop.abort();
    for (const backup of this.#backups.splice(0)) void backup.close();
  }

  async #addChosen(chosen: ReadonlySet<Offer>): Promise<AddStep> {
    let [added, done] = [0, 0];
    const [tried, problems] = [[] as Offer[], [] as string[]];
    for (const comparison of this.comparisons) {
      const keys = new Set(comparison.offers.flatMap((one) => (chosen.has(one) ? one.key : [])));
      if (keys.size === 0) continue;
      // Two files may hold the same lesson.
      const fresh = done > 0 ? await compareCollection(comparison.collection) : comparison;
      const outcome = await addOffers(fresh, keys, this.#reportPart(done, keys.size, chosen.size));
      tried.push(...fresh.offers.filter(({ key }) => keys.has(key)));
      added += outcome.added;
      done += keys.size;
      problems.push(...outcome.problems);
    }
    return { name: "added", tried, added, problems };
  }

  #finish(step: AddStep): void {
    if (!this.#stop.signal.aborted) this.step.value = step;
    this.end();
  }

  #closeLater(backup: Backup<VotingState>): void {
    if (this.#stop.signal.aborted) void backup.close();
    else this.#backups.push(backup);
  }

  /** Returns the progress function of a part of the work. It throws once the job has ended. */
  #reportPart(start: number, size: number, total: number): ReportProgress {
    return (done) => {
      if (this.#stop.signal.aborted) throw new DOMException("Cancelled", "AbortError");
      this.percent.value = Math.floor((100 * (start + done * size)) / total);
    };
  }
}
