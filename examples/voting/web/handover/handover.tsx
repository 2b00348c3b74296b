// Hands the room to another class, a new or an archived one. It also guards the class in progress
// against what the teacher does while preparing.

import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { describeRun, loadRun, reopenRun } from "../classes/runs";
import type { RunSummary } from "../classes/runs";
import { chosenLesson, goTo, viewedLessonId } from "../model/place";
import { chosenClass, endedRunId, tab } from "../model/results-tab";
import { createTag, send, sendInRun, state } from "../model/server";
import { leavePaced } from "../paced/running";
import { showDialog } from "../ui/dialog";
import { waitUntil } from "../ui/wait-until";
import { askForClass, checkClassName } from "./class-dialog";
import { ClassField } from "./class-field";
import { CodeField, suggestCode } from "./code-field";
import {
  isSameClass,
  runHasBegun,
  lastClassName,
  runId,
  runIsOver,
  runLesson,
  runName,
  typedClassName,
  unstartedClassName,
} from "./current-run";
import { hasOpenItems, OpenItems } from "./open-items";
import { isShuttingOut, scheduleCodeChange, scheduleList } from "./pending";
import type { CodeChoice } from "./pending";
import { adoptRun, askForIntent, hasPolls } from "./unstarted";
import type { Intent } from "./unstarted";

/** Archives the results so far, begins a run, and waits for the new code if it can come. */
async function startRun(lesson_id: string, code: CodeChoice, name?: string): Promise<void> {
  const [after, tag] = [runId.value, createTag()];
  await sendInRun("start_run", { lesson_id, name: name ?? "", tag });
  if (name !== undefined) typedClassName.value = null;
  const changed = scheduleCodeChange(code, after);
  if (name !== undefined) scheduleList(`r${tag}`, name);
  await Promise.all([changed, waitUntil(() => runId.value !== after)]);
}

const ArchiveNote = (): VNode | null =>
  runHasBegun.value || Object.keys(state.value._paused).length > 0 ? <p>{t("toArchive")}</p> : null;

function StartFields({ proposed }: { proposed: string }): VNode {
  const [typed, setTyped] = useState<string | undefined>(undefined);
  const name = typed ?? proposed;
  const goesOn = typed === undefined && proposed === lastClassName.value;
  return (
    <>
      <ClassField label={t("className")} handle="class-name" name={name} onName={setTyped} />
      <ArchiveNote />
      <CodeField suggested={suggestCode(name.trim(), goesOn ? "same" : "keep")} />
      <OpenItems />
    </>
  );
}

/** Asks, and then gives a lesson to a new class. Resolves to whether it did. */
export async function startClass(
  lessonId: string,
  name = typedClassName.value ?? lastClassName.value,
): Promise<boolean> {
  const title = t("startTitle", state.value.lessons[lessonId]?._title || t("untitled"));
  const answer = await askForClass(title, <StartFields proposed={name} />, t("startClass"));
  if (answer) await startRun(lessonId, answer.code, answer.name);
  return answer !== undefined;
}

/** Starts a class with the suggested join code, but asks while the one before has things open. */
async function replaceRun(lessonId: string, name: string): Promise<boolean> {
  if (hasOpenItems.value) return startClass(lessonId, name);
  const forSameClass = isSameClass(name, lastClassName.value) ? "same" : "keep";
  await startRun(lessonId, suggestCode(name, forSameClass), name);
  return true;
}

/**
 * Gives a lesson to a class, and asks only if a class under way would be archived. Students who came
 * before the start keep their names. Resolves to whether the class has started.
 */
export async function startClassNow(lessonId: string, typed: string): Promise<boolean> {
  const name = checkClassName(typed);
  if (!runHasBegun.value || runIsOver.value) return replaceRun(lessonId, name);
  if (!name || runName.value || lessonId !== runLesson.value) return startClass(lessonId, name);
  const intent = hasPolls(state.value) ? await askForIntent(name, ["file", "start"]) : "file";
  if (intent === "start") return replaceRun(lessonId, name);
  if (intent) await adoptRun(name);
  return intent !== undefined;
}

/** Whether the next question might go to another class than the one that is typed under Start. */
export const isClassInDoubt = (): boolean =>
  unstartedClassName.value !== "" && (runName.value !== "" || hasPolls(state.value));

/**
 * Asks whose lesson it is, if that is in doubt. Call it before asking the class anything. Resolves
 * to whether to go on, which a class that has yet to scan its code cannot.
 */
export async function confirmClass(): Promise<boolean> {
  if (!isClassInDoubt()) return true;
  const name = checkClassName(unstartedClassName.value);
  const goingOn: Intent[] = runName.value ? ["stay"] : ["file", "stay"];
  // A hasty Enter must not archive a lesson that is under way.
  const isUnderWay = hasPolls(state.value) && !runIsOver.value;
  const intent = await askForIntent(
    name,
    isUnderWay ? [...goingOn, "start"] : ["start", ...goingOn],
  );
  if (intent === "stay") typedClassName.value = null;
  if (intent === "file") await adoptRun(name);
  if (intent === "start" && (await replaceRun(viewedLessonId.value, name))) goTo("start");
  return intent === "stay" || intent === "file";
}

/**
 * Asks, and then archives the class in progress. The join code stays, and so does the place: the
 * projector may be on, and Results has right answers and marks.
 */
export async function endClass(): Promise<void> {
  // The focus would otherwise land on a button that settles something, such as Reveal.
  const focus = hasOpenItems.value && { tabIndex: -1, autofocus: true };
  const question = (
    <p class="end-question" {...focus}>
      {t("endSure")}
    </p>
  );
  if (!(await showDialog([question, <OpenItems />], t("endClass")))) return;
  [tab.value, chosenClass.value, endedRunId.value] = ["lesson", undefined, runId.value];
  await startRun(runLesson.value, "same");
}

/** Asks, and then goes on with an earlier class. Resolves to whether it did. */
export async function reopenClass(listed: RunSummary): Promise<boolean> {
  const run = await loadRun(listed.id);
  const title = t("reopenTitle", describeRun(listed));
  if (listed.paused) {
    if (!(await showDialog(<h2>{title}</h2>, t("reopenClass")))) return false;
    // Resuming shuts nobody out, so with another class inside the list waits for the teacher.
    const alone = suggestCode(run.name, "same") === "same";
    await send("select_lesson", { lesson_id: run.lesson_id });
    if (alone) scheduleList(runId.value, run.name);
  } else {
    const fields = (
      <>
        <ArchiveNote />
        <CodeField suggested={suggestCode(run.name, "keep")} />
      </>
    );
    const answer = await askForClass(title, fields, t("reopenClass"));
    if (!answer) return false;
    // The phones that are to be shut out must be gone before another class's answers arrive.
    if (answer.code !== "same") await startRun(runLesson.value, answer.code);
    if (isShuttingOut()) throw new Error(t("reopenWaits"));
    await reopenRun(run);
    scheduleList(run.id, run.name);
  }
  [chosenLesson.value, typedClassName.value] = [undefined, null];
  return true;
}

/**
 * Whether the class can be moved to a lesson without asking: nothing would be lost, and the
 * students would not get an earlier class's names and answers.
 */
const canMoveClassSilently = (lessonId: string): boolean =>
  !runHasBegun.value && !runName.value && !(lessonId in state.value._paused);

/** Shows the teacher a lesson. A class that has not begun follows. */
export async function viewLesson(lessonId: string): Promise<void> {
  [chosenLesson.value, endedRunId.value] = [lessonId, undefined];
  if (canMoveClassSilently(lessonId)) await send("select_lesson", { lesson_id: lessonId });
}

/**
 * Makes the class ready for a question of a lesson. Call it before showing one. Resolves to false
 * if the teacher keeps the class in progress.
 */
export const prepareClassFor = async (lessonId: string): Promise<boolean> =>
  runLesson.value === lessonId
    ? (await confirmClass()) && leavePaced()
    : canMoveClassSilently(lessonId) || startClass(lessonId);
