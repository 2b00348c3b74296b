// Lets the teacher choose today's lesson. Until she has one, it offers the sample lesson instead.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { explain, t } from "/lib/words.js";
import { viewLesson } from "../handover/handover";
import { addLessons, readReports, waitForState } from "../import/add-lessons";
import { waitForImports } from "../import/import-files";
import { keepViewedLesson, viewChosenLesson } from "../import/lesson-choice";
import { getLessonTitle, isBlankLesson } from "../model/lessons";
import { goTo, viewedLessonId } from "../model/place";
import { loadReader } from "../model/question-reader";
import { state } from "../model/server";
import { Button } from "../ui/controls";
import { showNotice } from "../ui/notice";

const lessons = computed(() => state.value.lessons);
export const hasLesson = computed(() =>
  Object.keys(lessons.value).some((id) => !isBlankLesson(state.value, id)),
);

let addingSample: Promise<unknown> = Promise.resolve();

/**
 * Resolves to today's lesson, which is the one that the teacher sees. If that is blank, she means
 * the sample or the file that is being added.
 */
export async function waitForLesson(): Promise<string> {
  if (isBlankLesson(state.value, viewedLessonId.value))
    await Promise.allSettled([addingSample, waitForImports()]); // they tell of their own failures
  else keepViewedLesson();
  return viewedLessonId.value;
}

function chooseLesson(id: string): void {
  viewChosenLesson(id).catch((error) => showNotice(explain(error)));
}

async function addSampleLesson(): Promise<void> {
  const [report] = await readReports([new File([t("sampleLesson")], "sample.md")]);
  const outcome = report && (await addLessons(report, await loadReader(), () => true));
  if (outcome?.stopped) throw new Error(outcome.stopped);
  const id = outcome?.lessons[0];
  if (!id) return;
  await viewLesson(id);
  await waitForState((now) => id in now.lessons);
  // The button has gone, and took the focus with it.
  document.getElementById("today-lesson")?.focus({ preventScroll: true });
}

const SampleOffer = (): VNode => (
  <div class="sample-offer">
    <p>{t("sampleWhy")}</p>
    <Button onPress={() => (addingSample = addSampleLesson())}>{t("sampleTry")}</Button>
    <Button class="quiet" onPress={() => goTo("edit")}>
      {t("sampleOwn")}
    </Button>
  </div>
);

export const LessonField = (): VNode => (
  <>
    {!hasLesson.value && <SampleOffer />}
    <label class="labelled" hidden={!hasLesson.value}>
      {t("lesson")}
      <select
        id="today-lesson"
        class="field"
        data-testid="today-lesson"
        value={viewedLessonId.value}
        onChange={(event) => chooseLesson(event.currentTarget.value)}
      >
        {Object.entries(lessons.value).map(([id, lesson]) => (
          <option
            key={id}
            value={id}
            dir="auto"
            hidden={id !== viewedLessonId.value && isBlankLesson(state.peek(), id)}
          >
            {getLessonTitle(lesson)}
          </option>
        ))}
      </select>
    </label>
  </>
);
