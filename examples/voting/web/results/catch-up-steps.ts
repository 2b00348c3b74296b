// Chooses what students are asked when they catch up on a run, and sends it (catch_up.py).

import { t } from "/lib/words.js";
import { splitIntoParts } from "../classes/reopen-parts";
import { loadRun } from "../classes/runs";
import { listRounds } from "../model/rounds";
import { createTag, send } from "../model/server";

/** What a catch-up takes from a poll. Everything else may tell how the class answered. */
const COPIED_MEMBERS = new Set([
  "kind",
  "question",
  "options",
  "picture",
  "targets",
  "unit",
  "shuffled",
  "commitment",
  "_sealed",
  "weight",
  "partial",
  "strict",
]);

/**
 * Whether a student is asked a question when she catches up. Alone, she could not answer
 * anonymously, and a quick poll's question was only spoken.
 */
function isWorthAsking({ polls }: ArchivedRun, id: string, poll: Poll): boolean {
  if (!poll.named || poll.kind === "questions") return false;
  if (!poll._sealed && poll.question === t("quick")) return false;
  return listRounds(polls, id).some((round) => polls[round]?.voters);
}

/** Returns the first round of what the class was asked, without its answers. */
export function listCatchUpSteps(
  run: ArchivedRun,
  withSlides: boolean,
): [id: string, step: object][] {
  return run.order.flatMap((id): [string, object][] => {
    const poll = run.polls[id];
    if (!poll || poll.first || poll.page) return [];
    if (!(poll.kind === "slide" ? withSlides : isWorthAsking(run, id, poll))) return [];
    const members = Object.entries(poll).filter(([name]) => COPIED_MEMBERS.has(name));
    return [[id, Object.fromEntries(members)]];
  });
}

/** Loads a run, or says why nobody can catch up on it. A catch-up stands for its original. */
export async function loadOriginal(id: string): Promise<ArchivedRun> {
  const run = await loadRun(id);
  if (run.names._catch_up) return loadOriginal(run.names._catch_up);
  if (!run.name) throw new Error(t("catchUpNeedsClass"));
  if (listCatchUpSteps(run, false).length === 0) throw new Error(t("catchUpNothing"));
  return run;
}

/** Starts a catch-up on an archived run. Resolves to the new run's id. */
export async function sendCatchUp(run: ArchivedRun, withSlides: boolean): Promise<string> {
  const steps = listCatchUpSteps(run, withSlides);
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
