// The form for today's class and lesson. Choosing them leaves the class in progress alone until the
// teacher starts.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { t } from "/lib/words.js";
import { classNames } from "../classes/class-store";
import { findEarlierColumn } from "../classes/going-on";
import { formatDate } from "../classes/runs";
import { ClassField } from "../handover/class-field";
import { askAboutColumn } from "../handover/column-choice";
import {
  isSameClass,
  runHasBegun,
  lastClassName,
  runIsOver,
  runLesson,
  runName,
  typedClassName,
  unstartedClassName,
} from "../handover/current-run";
import { startClass, startClassNow } from "../handover/handover";
import { isClassUnderWay } from "../handover/pending";
import { watchTypedClass } from "../handover/unstarted";
import { FlagNote } from "../import/flag-note";
import { goTo, viewedLessonId } from "../model/place";
import { state } from "../model/server";
import { startPaced } from "../paced/starting";
import { paced } from "../paced/state";
import { Button, useAttempt } from "../ui/controls";
import { LessonField, waitForLesson } from "./lesson-field";

const lessons = computed(() => state.value.lessons);

/**
 * What the field shows. It proposes no class that has ended: a lesson is filed under a name in the
 * field, and only the teacher knows who comes next.
 */
const className = computed(() => typedClassName.value ?? runName.value);

const goesOn = computed(
  () =>
    isClassUnderWay.value &&
    viewedLessonId.value === runLesson.value &&
    isSameClass(className.value, runName.value),
);

/** The column that the class could go on with, if it has had the lesson. */
const had = computed(() =>
  goesOn.value ? undefined : findEarlierColumn(className.value, viewedLessonId.value),
);

async function startToday(column: string): Promise<boolean> {
  const [shown, lessonId] = [viewedLessonId.value, await waitForLesson()];
  // The column is one of the lesson that was shown.
  return startClassNow(lessonId, className.value, lessonId === shown ? column : "");
}

const proposeClass = (): string =>
  typedClassName.value ?? (isClassUnderWay.value ? runName.value : lastClassName.value);

const chooseJoinCode = async (): Promise<boolean> =>
  startClass(await waitForLesson(), { name: proposeClass() });

/** Starts self-paced work. A class that has yet to start gets the dialog with the join code first. */
async function startSelfPaced(): Promise<void> {
  const isFresh = !runHasBegun.value && !proposeClass() && viewedLessonId.value === runLesson.value;
  if (goesOn.value || isFresh || (await chooseJoinCode())) await startPaced();
}

const PacedButton = (): VNode => (
  <Button
    class="quiet"
    data-testid="today-paced"
    hidden={goesOn.value && !!paced.value}
    disabled={!lessons.value[viewedLessonId.value]?._order.length}
    onPress={startSelfPaced}
  >
    {t("pacedStart")}
  </Button>
);

export function TodayForm(): VNode {
  useLayoutEffect(watchTypedClass, []);
  const { busy, attempt } = useAttempt();

  function submit(event: Event): void {
    event.preventDefault();
    attempt(() => (goesOn.value ? goTo("present") : startToday(had.value?.id ?? "")));
  }

  return (
    <form class="panel today" onSubmit={submit}>
      <h1>{t("startToday")}</h1>
      <ClassField
        label={t("startWhich")}
        handle="today-class"
        name={className.value}
        onName={(now) => (typedClassName.value = now)}
      />
      <LessonField />
      <FlagNote />
      {had.value && (
        <p data-testid="has-had" role="status">
          <b>{askAboutColumn(had.value)}</b>{" "}
          <span class="soft small">{t("goOnHow", formatDate(had.value.date))}</span>
        </p>
      )}
      <div class="row">
        {had.value ? (
          <>
            <button class="primary" data-testid="start-go-on" {...busy}>
              {t("goOnChoice")}
            </button>
            <Button data-testid="start-now" onPress={() => startToday("")}>
              {t("anewChoice")}
            </Button>
          </>
        ) : (
          <>
            <button class="primary" data-testid={goesOn.value ? "go-on" : "start-now"} {...busy}>
              {t(goesOn.value ? "startGoOn" : runIsOver.value ? "startNext" : "startClass")}
            </button>
            <PacedButton />
          </>
        )}
        <Button class="quiet" data-testid="start-class" onPress={chooseJoinCode}>
          {t(goesOn.value ? "startAgain" : "startWithCode")}
        </Button>
      </div>
      <StartStatus />
    </form>
  );
}

/** Says what the field alone does not: that its class has not started, or that it lacks one. */
function StartStatus(): VNode {
  const unstarted = unstartedClassName.value;
  const lacksClass = !className.value.trim() && classNames.value.length > 0;
  return (
    <p class={unstarted ? "small" : "soft small"} data-testid="start-status">
      {unstarted ? <b>{t("notStarted", unstarted)}</b> : lacksClass && t("startNoClass")}
    </p>
  );
}
