// Chooses what students are asked when they catch up on a run, and sends it (records/catch_up.py).

import { t } from "/lib/words.js";
import { listAskedSteps } from "../classes/asked-steps";
import { splitIntoParts } from "../classes/reopen-parts";
import { loadRun } from "../classes/runs";
import { createTag, send } from "../model/server";

/** Loads a run, or says why nobody can catch up on it. A catch-up stands for its original. */
export async function loadOriginal(id: string): Promise<ArchivedRun> {
  const run = await loadRun(id);
  if (run.names._catch_up) return loadOriginal(run.names._catch_up);
  if (!run.name) throw new Error(t("catchUpNeedsClass"));
  if (listAskedSteps(run, false).length === 0) throw new Error(t("catchUpNothing"));
  return run;
}

/** Starts a catch-up on an archived run. Resolves to the new run's id. */
export async function sendCatchUp(run: ArchivedRun, withSlides: boolean): Promise<string> {
  const steps = listAskedSteps(run, withSlides);
  const parts = splitIntoParts({
    lesson_id: run.lesson_id,
    title: run.title,
    order: steps.map(([id]) => id),
    polls: Object.fromEntries(steps),
  });
  for (const [part, content] of parts.entries()) {
    // oxlint-disable-next-line no-await-in-loop -- each part builds on those before
    await send("reopen_part", { run_id: run.id, part, ...content });
  }
  const tag = createTag();
  await send("start_catch_up", { run_id: run.id, parts: parts.length, tag });
  return `r${tag}`;
}
