// Signals for the class in progress, and for the one that the teacher is about to start. Votes
// change none of them.

import { computed } from "@preact/signals";
import { pastRuns } from "../classes/class-store";
import { isIdle } from "../classes/idle";
import { hasBegun } from "../classes/runs";
import { normalizeName } from "../rules/roll";
import { state } from "../model/server";
import { createSessionSignal } from "./session-signal";

export const isSameClass = (one: string, other: string): boolean =>
  normalizeName(one) === normalizeName(other);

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
export const typedClassName = createSessionSignal<string>("voting.class");

/** The typed name, unless it is blank or that of the class in progress. */
export const unstartedClassName = computed(() => {
  const name = typedClassName.value?.trim() ?? "";
  return isSameClass(name, "") || isSameClass(name, runName.value) ? "" : name;
});
