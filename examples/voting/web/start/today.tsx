// The form for today's class and lesson. Choosing them leaves the class in progress alone until the
// teacher starts.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { explain, t } from "/lib/words.js";
import { ClassField } from "../handover/class-field";
import {
  runHasBegun,
  lastClassName,
  runIsOver,
  plannedLesson,
  waitForNextRun,
  runId,
  runLesson,
  runName,
  typedClassName,
} from "../handover/current-run";
import { viewLesson, startClass } from "../handover/handover";
import { isAdmitted } from "../handover/pending";
import { FlagNote } from "../import/flag-note";
import { hashClassName } from "../model/names";
import { chosenLesson, goTo, place, viewedLessonId } from "../model/place";
import { state } from "../model/server";
import { startPaced } from "../paced/starting";
import { paced } from "../paced/state";
import { Button, useAttempt } from "../ui/controls";
import { showNotice } from "../ui/notice";

const lessons = computed(() => state.value.lessons);
const underWay = computed(() =>
  runHasBegun.value ? !runIsOver.value : runName.value !== "" || isAdmitted(),
);

export function TodayForm(): VNode {
  useLayoutEffect(() => {
    // A class has been started or reopened, perhaps on another page.
    if (runName.peek() || runHasBegun.peek()) typedClassName.value = undefined;
  }, [runId.value]);
  useLayoutEffect(() => {
    if (place.value !== "start" || plannedLesson.value === undefined) return;
    chosenLesson.value = plannedLesson.value;
    plannedLesson.value = undefined;
  }, [place.value]);
  const { busy, attempt } = useAttempt();
  const proposed = underWay.value ? runName.value : lastClassName.value;
  const name = typedClassName.value ?? proposed;
  const goesOn =
    underWay.value &&
    viewedLessonId.value === runLesson.value &&
    hashClassName(name) === hashClassName(runName.value);

  function submit(event: Event): void {
    event.preventDefault();
    attempt(() => startClass(viewedLessonId.value, name));
  }

  async function startSelfPaced(): Promise<void> {
    const isFresh = !runHasBegun.value && !name && viewedLessonId.value === runLesson.value;
    if (goesOn || isFresh) return startPaced();
    const before = runId.value;
    if (!(await startClass(viewedLessonId.value, name))) return;
    await waitForNextRun(before);
    await startPaced();
  }

  return (
    <form class="panel today" onSubmit={submit}>
      <h1>{t("startToday")}</h1>
      <ClassField
        label={t("startWhich")}
        handle="today-class"
        name={name}
        onName={(now) => (typedClassName.value = now)}
      />
      <LessonField />
      <FlagNote />
      <div class="row">
        {goesOn && (
          <Button class="primary" data-testid="go-on" onPress={() => goTo("present")}>
            {t("startGoOn")}
          </Button>
        )}
        {/* Scripts know this button by both handles. */}
        <button class={goesOn ? "plain" : "primary"} data-testid="start-class" {...busy}>
          <span data-testid="restart">{t(runIsOver.value ? "startNext" : "startClass")}</span>
        </button>
        <Button
          class="quiet"
          data-testid="today-paced"
          hidden={goesOn && !!paced.value}
          disabled={!lessons.value[viewedLessonId.value]?._order.length}
          onPress={startSelfPaced}
        >
          {t("pacedStart")}
        </Button>
      </div>
    </form>
  );
}

const LessonField = (): VNode => (
  <label class="labelled">
    {t("lesson")}
    <select
      class="field"
      data-testid="today-lesson"
      value={viewedLessonId.value}
      onChange={(event) =>
        void viewLesson(event.currentTarget.value).catch((error) => showNotice(explain(error)))
      }
    >
      {Object.entries(lessons.value).map(([id, { _title }]) => (
        <option key={id} value={id}>
          {_title || t("untitled")}
        </option>
      ))}
    </select>
  </label>
);
