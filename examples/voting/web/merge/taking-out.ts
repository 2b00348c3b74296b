// Collects a finished term for its file, and deletes it once that file is safe.
//
// 1. The file that the teacher has saved must equal, byte for byte, the one that was written.
// 2. The term must still be what was written. Comparing the file with this laptop's data would not
//    tell: an older file has nothing new either.

/* oxlint-disable no-await-in-loop -- one piece or message at a time, so that Cancel stops the rest */

import { t } from "/lib/words.js";
import { hasBegun } from "../classes/runs";
import { send, state } from "../model/server";
import { untieRun } from "../rules/anonymity";
import { collectOwn, listRunLabels } from "./collect";
import type { Collection, ReportProgress } from "../formats/collection";
import { toCanonicalJson } from "./ids";

export interface TermChoice {
  classIds: string[];
  withLessons: boolean;
}

const COMPARED_AT_ONCE = 8 * 2 ** 20;

/** Returns the ids of the lessons that these classes have had, and no other class has. */
export function listOwnLessons(now: VotingState, classIds: string[]): string[] {
  const [own, others] = [new Set<string>(), new Set<string>()];
  const runs = [
    ...Object.values(now._archive).map(({ about }) => about),
    ...Object.values(now._paused),
  ];
  for (const run of runs)
    if (!("unused" in run)) (classIds.includes(run.class_id) ? own : others).add(run.lesson_id);
  if (now.run._name || hasBegun(now)) others.add(now.lesson);
  return [...own].filter((id) => now.lessons[id] && !others.has(id)).sort();
}

/** Reads the chosen classes with all their results. Rejects if one of them is in progress. */
export async function collectTerm(
  { classIds, withLessons }: TermChoice,
  report?: ReportProgress,
): Promise<Collection> {
  const now = state.peek();
  if (classIds.includes(now.run._class)) throw new Error(t("termInProgress", now.run._name));
  const runIds = listRunLabels(now).flatMap(({ id, class_id }) =>
    classIds.includes(class_id) ? id : [],
  );
  const lessonIds = withLessons ? listOwnLessons(now, classIds) : [];
  const term = await collectOwn({ classIds, runIds, lessonIds }, report);
  // A paused run may have been too large for the server to untie.
  for (const one of term.runs) one.run = untieRun(one.run);
  return term;
}

/** Rejects unless the file that the teacher has picked is the one that was written. */
export async function checkSavedFile(
  picked: Blob,
  written: Blob,
  report?: ReportProgress,
): Promise<void> {
  if (picked.size !== written.size) throw new Error(t("termOtherFile"));
  for (let start = 0; start < written.size; start += COMPARED_AT_ONCE) {
    report?.(start / written.size);
    const read = async (blob: Blob): Promise<Uint8Array> =>
      new Uint8Array(await blob.slice(start, start + COMPARED_AT_ONCE).arrayBuffer());
    const [one, other] = await Promise.all([read(picked), read(written)]);
    for (let at = 0; at < other.length; at++)
      if (one[at] !== other[at]) throw new Error(t("termOtherFile"));
  }
}

const describeTerm = ({ lessons, classes, runs, problems }: Collection): string =>
  toCanonicalJson([lessons, classes, runs, problems]);

/** Deletes the classes and lessons of a term that was `saved`, unless any of it has changed since. */
export async function takeOutTerm(
  choice: TermChoice,
  saved: Collection,
  report?: ReportProgress,
): Promise<void> {
  const today = await collectTerm(choice, () => report?.(0));
  if (describeTerm(today) !== describeTerm(saved)) throw new Error(t("termChanged"));
  const messages = [
    ...saved.classes.map(({ name }) => ["delete_class", { name }] as const),
    ...saved.lessons.map(({ id }) => ["delete_lesson", { lesson_id: id }] as const),
  ];
  for (const [done, [type, members]] of messages.entries()) {
    report?.(done / messages.length);
    await send(type, members);
  }
}
