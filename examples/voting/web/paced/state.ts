// The self-paced lesson in progress.

import { computed } from "@preact/signals";
import { explain } from "/lib/words.js";
import type { Asked } from "../model/polls";
import { numbered } from "../model/rounds";
import { keptId, students } from "../model/scene";
import { lesson, send, state } from "../model/server";
import { warn } from "../ui/notice";
import { hasAnswered, stepsOf, wantsAnswer } from "./steps";

export const paced = computed(() => state.value.run.paced);

const written = computed(() => state.value._questions);
export const numbers = computed(() => numbered(lesson.value._order, written.value));
export const flagged = computed(() => lesson.value._order.filter((id) => written.value[id]?._flag));
export const steps = computed(() => stepsOf(state.value, lesson.value));

const given = computed(() =>
  (paced.value?.order ?? []).flatMap((id): Asked[] => {
    const poll = state.value.polls[id];
    return poll ? [{ id, poll }] : [];
  }),
);

/** Numbered as on the phones, which have no quick polls. */
export const questions = computed(() =>
  given.value
    .filter(({ poll }) => !poll.page)
    .map(({ id, poll }, at) => ({ id, poll, number: at + 1 }))
    .filter(({ poll }) => wantsAnswer(poll)),
);

/** Where students read what the others write, beside the Q&A that is kept open. */
export const pacedInboxes = computed(() =>
  given.value.filter(({ id, poll }) => poll.kind === "questions" && id !== keptId.value),
);

/** A question that was revealed before the start is held against nobody. */
export const progress = computed(() => {
  const due = questions.value.filter(({ poll }) => paced.value?.ended ?? poll.status === "open");
  const counts = students.value.map(
    ({ devices }) => due.filter(({ poll }) => hasAnswered(poll, devices)).length,
  );
  return {
    students: counts.length,
    finished: counts.filter((count) => count > 0 && count === due.length).length,
    share: counts.reduce((sum, count) => sum + count, 0) / (counts.length * due.length) || 0,
  };
});

/** Empty while the phones have the lesson as it is. It changes with each part that they get. */
export const lag = computed(() => {
  if (!paced.value || paced.value.ended) return "";
  const [has, wants] = [given.value.map(({ id }) => id).join(), steps.value.join()];
  return has === wants ? "" : `${has} ${wants}`;
});

/** Gives the phones the rest of a long lesson, and its edits. Returns a function that stops this. */
export const watchPaced = (): (() => void) =>
  lag.subscribe((due) => {
    if (due) send("fill_paced").catch((error) => warn(explain(error)));
  });
