// Starts adding from files or from set-aside data, and holds the job that the dialog shows.

import { signal } from "@preact/signals";
import { explain } from "/lib/words.js";
import { viewLesson } from "../handover/handover";
import { createSessionSignal } from "../handover/session-signal";
import { goTo, stageOnly } from "../model/place";
import { showNotice } from "../ui/notice";
import { waitUntil } from "../ui/wait-until";
import { AddJob } from "./add-job";
import type { Findings } from "./add-job";
import type { Offer } from "../formats/collection";
import { markRead, markSeen } from "./set-aside";
import { isExchangeFile, makeFileSource } from "./sources";
import type { Source } from "./sources";

export const shownJob = signal<AddJob | undefined>(undefined);

/** What is being added. If the page is loaded with one, the adding was interrupted. */
export const unfinished = createSessionSignal<{ name: string; isFile: boolean }>("voting-adding");

export const nameSources = ({ sources }: AddJob): string =>
  sources.map(({ name }) => `\u2068${name}\u2069`).join(", ");

export const isFromFiles = ({ sources }: AddJob): boolean => !sources[0]?.setAsideId;

const hasSucceeded = ({ step: { value: step } }: AddJob): boolean =>
  step.name === "added" && step.problems.length === 0;

export function closeJob(job: AddJob): void {
  job.end();
  if (shownJob.value === job) shownJob.value = undefined;
}

export async function addChosen(job: AddJob, chosen: ReadonlySet<Offer>): Promise<void> {
  unfinished.value = { name: nameSources(job), isFile: isFromFiles(job) };
  await job.add(chosen);
  unfinished.value = null;
  if (hasSucceeded(job)) markRead(job.sources[0]?.setAsideId);
}

/** Returns the id that a lesson will have, if one lesson file brings it and nothing is in doubt. */
function findSingleNewLesson(
  job: AddJob,
  { offers, same, problems }: Findings,
): string | undefined {
  const [[offer], [comparison]] = [offers, job.comparisons];
  const isSingle = job.sources.length === 1 && offers.length === 1 && same + problems.length === 0;
  const isLacking = offer?.relation === "new" || offer?.relation === "deleted";
  if (!isSingle || !isLacking || !comparison?.collection.isDeliberate) return undefined;
  return comparison.lessons.get(offer.key)?.id;
}

async function addAndShowLesson(job: AddJob, offers: Offer[], id: string): Promise<void> {
  await addChosen(job, new Set(offers));
  if (!hasSucceeded(job)) return;
  closeJob(job);
  if (!stageOnly.value) goTo("edit");
  await viewLesson(id).catch((error: unknown) => showNotice(explain(error)));
}

/** Shows what the sources have to offer. It waits its turn while something else is being added. */
export async function offerSources(sources: Source[]): Promise<void> {
  await waitUntil(() => shownJob.value?.step.value.name !== "adding");
  shownJob.value?.end();
  const job = (shownJob.value = new AddJob(sources));
  const findings = await job.read();
  if (!findings) return;
  const lessonId = findSingleNewLesson(job, findings);
  if (lessonId) return addAndShowLesson(job, findings.offers, lessonId);
  job.step.value = { name: "choosing", findings };
  const id = sources[0]?.setAsideId;
  markSeen(id);
  if (findings.offers.length > 0) return;
  job.end();
  if (findings.problems.length === 0) markRead(id);
}

/** Offers the lesson files, term files and backups among some files, and returns the others. */
export async function takeExchangeFiles(files: File[]): Promise<File[]> {
  const isOurs = await Promise.all(files.map(isExchangeFile));
  const ours = files.filter((_, at) => isOurs[at]);
  if (ours.length > 0) void offerSources(ours.map(makeFileSource));
  return files.filter((_, at) => !isOurs[at]);
}
