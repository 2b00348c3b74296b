// Signals for the self-paced lesson in progress.

import { computed } from "@preact/signals";
import { explain } from "/lib/words.js";
import { isAwaited } from "../rules/earlier";
import { isMarked } from "../model/hosting";
import type { PollWithId } from "../model/polls";
import { numberQuestions } from "../model/rounds";
import { keptOpenId, students } from "../model/scene";
import { lesson, send, state } from "../model/server";
import { wantsAnswer } from "../rules/generated";
import { showNotice } from "../ui/notice";
import { listPacedSteps } from "../rules/paced";
import { createPoll } from "../rules/serving";
import { hasAnswered } from "./steps";

export const paced = computed(() => state.value.run.paced);

const storedQuestions = computed(() => state.value._questions);
export const questionNumbers = computed(() =>
  numberQuestions(lesson.value._order, storedQuestions.value),
);
export const flaggedIds = computed(() =>
  lesson.value._order.filter((id) => storedQuestions.value[id]?._flag),
);
export const steps = computed(() => listPacedSteps(state.value, lesson.value));

/** Whether a step's answers can earn marks. */
export const hasMarkedStep = computed(() => {
  const now = state.value;
  const run = { lesson_id: now.lesson, polls: now.polls };
  return steps.value.some((id) => {
    const question = now._questions[id];
    if (!question) return false;
    return isMarked(now.polls[id] ?? createPoll(now, run, id, question));
  });
});

const pollsOnPhones = computed(() =>
  (paced.value?.order ?? []).flatMap((id): PollWithId[] => {
    const poll = state.value.polls[id];
    return poll ? [{ id, poll }] : [];
  }),
);

/** The questions to answer, numbered as on the phones, which have no quick polls. */
export const pacedQuestions = computed(() =>
  pollsOnPhones.value
    .filter(({ poll }) => !poll.page)
    .map(({ id, poll }, at) => ({ id, poll, number: at + 1 }))
    .filter(({ poll }) => wantsAnswer(poll)),
);

/** The Q&As in which students read what the others write, beside the one that is kept open. */
export const pacedInboxes = computed(() =>
  pollsOnPhones.value.filter(
    ({ id, poll }) => poll.kind === "questions" && id !== keptOpenId.value,
  ),
);

/** Whether an earlier sitting has left a student nothing to earn in a question. */
const isSettled = ({ id, poll }: PollWithId, studentId: string): boolean =>
  !isAwaited(lesson.value.names, studentId, poll.first ?? id);

/** The students who work, also those whose name still waits for the teacher. */
const workingStudents = computed(() => {
  const { claims, _of } = lesson.value.names;
  const waiting = Object.keys(claims?._of ?? {}).filter((device) => !(device in _of));
  return [...students.value, ...waiting.map((device) => ({ id: "", devices: [device] }))];
});

/**
 * How far the students have got. A question that was revealed before the start is held against
 * nobody.
 */
export const progress = computed(() => {
  const due = pacedQuestions.value.filter(
    ({ poll }) => paced.value?.ended ?? poll.status === "open",
  );
  const counts = workingStudents.value.map(
    (student) =>
      due.filter((one) => hasAnswered(one.poll, student.devices) || isSettled(one, student.id))
        .length,
  );
  return {
    students: counts.length,
    finished: counts.filter((count) => count > 0 && count === due.length).length,
    share: counts.reduce((sum, count) => sum + count, 0) / (counts.length * due.length) || 0,
  };
});

/**
 * A text that is empty while the phones have the lesson as it is. It changes with each part that
 * they get.
 */
export const unsentSteps = computed(() => {
  if (!paced.value || paced.value.ended) return "";
  const [has, wants] = [pollsOnPhones.value.map(({ id }) => id).join(), steps.value.join()];
  return has === wants ? "" : `${has} ${wants}`;
});

/** Gives the phones the rest of a long lesson, and its edits. Returns a function that stops this. */
export const watchPaced = (): (() => void) =>
  unsentSteps.subscribe((due) => {
    if (due) send("automatic:fill_paced").catch((error: unknown) => showNotice(explain(error)));
  });
