// Signals for the class in progress, and for the one that the teacher is about to start. Votes
// change none of them.

import { computed, signal } from "@preact/signals";
import { pastRuns } from "../classes/class-store";
import { isIdle } from "../classes/idle";
import { hasBegun } from "../classes/runs";
import { state } from "../model/server";

export const NAME_LENGTH = 80;

export const runId = computed(() => state.value.run.id);
export const runName = computed(() => state.value.run._name);
export const runDate = computed(() => state.value.run._date);
export const runLesson = computed(() => state.value.lesson);
export const runHasBegun = computed(() => hasBegun(state.value));

/** Whether the class has finished or left, though nobody has ended it. */
export const runIsOver = computed(() => {
  const { finale, _date } = state.value.run;
  return runHasBegun.value && (finale ?? (_date === null || isIdle.value));
});

/** The class that was here last. It keeps its name for a second lesson. */
export const lastClassName = computed(
  () => runName.value || (runHasBegun.value ? "" : (pastRuns.value[0]?.name ?? "")),
);

/**
 * The class that the teacher has typed or picked, but not started yet. It is not tied to a run,
 * since choosing a lesson and ending a class both replace the run with an empty one.
 */
export const typedClassName = signal<string | undefined>(undefined);

/**
 * The lesson that the teacher chose under Start before ending a class and turning to its results.
 */
export const plannedLesson = signal<string | undefined>(undefined);

/** Resolves once another run is in progress. The state may lag behind a reply. */
export async function waitForNextRun(id: string): Promise<void> {
  let stop: (() => void) | undefined;
  await new Promise<void>((resolve) => (stop = runId.subscribe((now) => now !== id && resolve())));
  stop?.();
}
