// Makes a run that has just begun go on with a column, and finds the column that it could.

import { findClassId } from "./class-store";
import { splitIntoParts } from "./reopen-parts";
import { loadRun } from "./runs";
import type { RunSummary } from "./runs";
import { send, state } from "../model/server";
import { TIMING_SETTINGS } from "../rules/generated";
import { pickSettings } from "../rules/settings";
import { listAskedSteps } from "./asked-steps";
import { addSitting, listLessonColumns, listSittingIds } from "./column-links";

/** Returns the latest column in which a class has had a lesson, by its first run. */
export function findEarlierColumn(name: string, lessonId: string): RunSummary | undefined {
  const { lessons, _questions, run, polls } = state.value;
  // Quick polls are new each time, so a lesson without other questions has nothing to go on with.
  if (!lessons[lessonId]?._order.some((id) => !_questions[id]?.quick)) return undefined;
  const hasQuestions = ({ id, questions }: RunSummary): boolean =>
    id === run.id ? Object.keys(polls).length > 0 : questions > 0;
  const columns = listLessonColumns(findClassId(name) ?? "", lessonId);
  return columns.find((column) => column.some(hasQuestions))?.[0];
}

/**
 * Gives a lesson back the questions that count in a column and were deleted since, for one run.
 * Without them, today's students could not earn all marks.
 */
export async function restoreQuestions(columnId: string): Promise<void> {
  /* oxlint-disable no-await-in-loop -- each part builds on those before */
  for (const id of listSittingIds(columnId).filter((one) => one in state.peek()._archive)) {
    const run = await loadRun(id);
    const { lessons, _questions } = state.peek();
    const steps = listAskedSteps(run).filter(([one]) => run.polls[one]?.weight !== 0);
    const lost = new Map(steps.filter(([one]) => !_questions[one]));
    for (const [one, step] of lost)
      Object.assign(step, pickSettings(run.polls[one] ?? {}, TIMING_SETTINGS));
    const lesson = lessons[run.lesson_id];
    if (lost.size === 0 && lesson) continue;
    const parts = splitIntoParts({
      lesson_id: run.lesson_id,
      title: run.title,
      order: run.order.filter((one) => lost.has(one) || lesson?._order.includes(one)),
      polls: Object.fromEntries(lost),
    });
    for (const [part, content] of parts.entries())
      await send("reopen_part", { run_id: id, part, ...content });
    await send("restore_questions", { run_id: id, parts: parts.length });
  }
  /* oxlint-enable no-await-in-loop */
}

/** Makes the run `id`, which is in progress, a further sitting of a column. */
export async function goOnWithColumn(id: string, columnId: string): Promise<void> {
  await addSitting(id, columnId);
  await restoreQuestions(columnId);
}
