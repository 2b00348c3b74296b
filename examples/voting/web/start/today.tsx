// Today's class and lesson. Choosing them leaves the class in progress alone until the teacher starts.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { explain, t } from "/lib/words.js";
import { ClassField } from "../handover/class-field";
import {
  begun,
  lastName,
  over,
  plannedLesson,
  runAfter,
  runId,
  runLesson,
  runName,
  typedName,
} from "../handover/current-run";
import { lookAt, startClass } from "../handover/handover";
import { isAdmitted } from "../handover/pending";
import { FlagNote } from "../import/flag-note";
import { classKey } from "../model/names";
import { chosenLesson, goTo, place, viewedId } from "../model/place";
import { state } from "../model/server";
import { startPaced } from "../paced/starting";
import { paced } from "../paced/state";
import { Button, useAttempt } from "../ui/controls";
import { warn } from "../ui/notice";

const lessons = computed(() => state.value.lessons);
const underWay = computed(() => (begun.value ? !over.value : runName.value !== "" || isAdmitted()));

export function Today(): VNode {
  useLayoutEffect(() => {
    // A class has been started or reopened, perhaps on another page.
    if (runName.peek() || begun.peek()) typedName.value = undefined;
  }, [runId.value]);
  useLayoutEffect(() => {
    if (place.value !== "start" || plannedLesson.value === undefined) return;
    chosenLesson.value = plannedLesson.value;
    plannedLesson.value = undefined;
  }, [place.value]);
  const { busy, attempt } = useAttempt();
  const proposed = underWay.value ? runName.value : lastName.value;
  const name = typedName.value ?? proposed;
  const goesOn =
    underWay.value &&
    viewedId.value === runLesson.value &&
    classKey(name) === classKey(runName.value);

  function submit(event: Event): void {
    event.preventDefault();
    attempt(() => startClass(viewedId.value, name));
  }

  async function pace(): Promise<void> {
    const isFresh = !begun.value && !name && viewedId.value === runLesson.value;
    if (goesOn || isFresh) return startPaced();
    const before = runId.value;
    if (!(await startClass(viewedId.value, name))) return;
    await runAfter(before);
    await startPaced();
  }

  return (
    <form class="panel today" onSubmit={submit}>
      <h1>{t("startToday")}</h1>
      <ClassField
        label={t("startWhich")}
        handle="today-class"
        name={name}
        onName={(now) => (typedName.value = now)}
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
          <span data-testid="restart">{t(over.value ? "startNext" : "startClass")}</span>
        </button>
        <Button
          class="quiet"
          data-testid="today-paced"
          hidden={goesOn && !!paced.value}
          disabled={!lessons.value[viewedId.value]?._order.length}
          onPress={pace}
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
      value={viewedId.value}
      onChange={(event) =>
        void lookAt(event.currentTarget.value).catch((error) => warn(explain(error)))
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
