// Hands the room to another class, a new or an archived one. It also guards the class in progress
// against what the teacher does while preparing.

import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { describeRun, formatDate, loadRun, reopenRun } from "../classes/runs";
import type { RunSummary } from "../classes/runs";
import { ColumnChoice } from "./column-choice";
import { findEarlierColumn, goOnWithColumn, restoreQuestions } from "../classes/going-on";
import { listSittings } from "../classes/column-links";
import { collectTyped } from "../model/collecting";
import { chosenLesson, goTo, viewedLessonId } from "../model/place";
import { chosenClass, endedRunId, tab } from "../model/results-tab";
import { createTag, send, state } from "../model/server";
import { leavePaced } from "../paced/running";
import { showDialog } from "../ui/dialog";
import { waitUntil } from "../ui/wait-until";
import { askForClass, checkClassName } from "./class-dialog";
import { ClassField } from "./class-field";
import { CodeField, followsOtherClass, suggestCode } from "./code-field";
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
import { confirmTypedElsewhere, isTypedElsewhere, shareTypedClass } from "./typed-elsewhere";
import { adoptRun, askForIntent, hasPolls } from "./unstarted";
import type { Intent } from "./unstarted";

/**
 * Archives the results so far, begins a run, and waits for the new code if it can come. With a
 * `column`, the run goes on with that.
 */
async function startRun(
  lesson_id: string,
  code: CodeChoice,
  name?: string,
  column?: string,
): Promise<void> {
  const [after, tag] = [runId.value, createTag()];
  await collectTyped();
  const waiting = name === undefined || code === "shut" || isShuttingOut();
  await send("start_run", { lesson_id, tag, run: after, name: name ?? "", waiting });
  if (name !== undefined) typedClassName.value = null;
  const changed = scheduleCodeChange(code, after);
  if (name !== undefined) scheduleList(`r${tag}`, name);
  await waitUntil(() => runId.value !== after);
  await Promise.all([changed, column && goOnWithColumn(`r${tag}`, column)]);
}

const ArchiveNote = (): VNode | null =>
  runHasBegun.value || Object.keys(state.value._paused).length > 0 ? <p>{t("toArchive")}</p> : null;

interface StartOptions {
  name?: string;
  /** The column that the teacher has chosen for that class, or "" if she has chosen a new one. */
  column?: string | undefined;
}

function StartFields({
  lessonId,
  name: proposed = "",
  column,
}: StartOptions & { lessonId: string }): VNode {
  const [typed, setTyped] = useState<string | undefined>(undefined);
  const name = typed ?? proposed;
  const goesOn = typed === undefined && proposed === lastClassName.value;
  const had = findEarlierColumn(name, lessonId);
  return (
    <>
      <ClassField label={t("className")} handle="class-name" name={name} onName={setTyped} />
      <ArchiveNote />
      {had && <ColumnChoice had={had} anew={column === "" && isSameClass(name, proposed)} />}
      <CodeField suggested={suggestCode(name.trim(), goesOn ? "same" : "keep")} />
      <OpenItems />
    </>
  );
}

/** Asks, and then gives a lesson to a new class. Resolves to whether it did. */
export async function startClass(lessonId: string, options: StartOptions = {}): Promise<boolean> {
  const title = t("startTitle", state.value.lessons[lessonId]?._title || t("untitled"));
  const name = options.name ?? typedClassName.value ?? lastClassName.value;
  const fields = <StartFields {...options} lessonId={lessonId} name={name} />;
  const answer = await askForClass(title, fields, t("startClass"));
  if (answer) await startRun(lessonId, answer.code, answer.name, answer.column);
  return answer !== undefined;
}

/**
 * Resolves to the id of the column that a class goes on with, to "" for a new one, or to undefined
 * if the teacher cancels. It asks only if the class has had the lesson.
 */
async function chooseColumn(lessonId: string, name: string): Promise<string | undefined> {
  const had = findEarlierColumn(name, lessonId);
  if (!had) return "";
  let column: string | undefined;
  const choose = (form: FormData): string => (column = form.get("column") as string);
  await showDialog(<ColumnChoice had={had} />, t("startClass"), choose);
  return column;
}

/** Starts a class with the suggested join code, but asks while the one before has things open. */
async function replaceRun(lessonId: string, name: string, chosen?: string): Promise<boolean> {
  if (hasOpenItems.value) return startClass(lessonId, { name, column: chosen });
  const column = chosen ?? (await chooseColumn(lessonId, name));
  if (column === undefined) return false;
  const forSameClass = isSameClass(name, lastClassName.value) ? "same" : "keep";
  await startRun(lessonId, suggestCode(name, forSameClass), name, column);
  return true;
}

/** Files the run in progress under a class. Resolves to false if the teacher cancels. */
async function fileRunUnder(name: string, chosen?: string): Promise<boolean> {
  const [id, column] = [runId.value, chosen ?? (await chooseColumn(runLesson.value, name))];
  if (column === undefined) return false;
  if (column) await goOnWithColumn(id, column);
  await adoptRun(name);
  return true;
}

/**
 * Gives a lesson to a class, and asks only if a class under way would be archived. It goes on with
 * `column`, or begins one for "". Students who came before the start keep their names. Resolves to
 * whether the class has started.
 */
export async function startClassNow(
  lessonId: string,
  typed: string,
  column: string,
): Promise<boolean> {
  const name = checkClassName(typed);
  if (!runHasBegun.value || runIsOver.value) return replaceRun(lessonId, name, column);
  if (!name || runName.value || lessonId !== runLesson.value)
    return startClass(lessonId, { name, column });
  const intent = hasPolls(state.value) ? await askForIntent(name, ["file", "start"]) : "file";
  if (intent === "start") return replaceRun(lessonId, name, column);
  return intent !== undefined && fileRunUnder(name, column);
}

/** Whether the run may be another class's, or that class's phones may still be inside. */
const hasOtherOwner = (): boolean =>
  runName.value !== "" || hasPolls(state.value) || followsOtherClass(unstartedClassName.value);

const isTypedInDoubt = (): boolean =>
  unstartedClassName.value !== "" &&
  (hasOtherOwner() || !!findEarlierColumn(unstartedClassName.value, runLesson.value));

/** Whether the next question might go to another class or column than the teacher means. */
export const isClassInDoubt = (): boolean => isTypedInDoubt() || isTypedElsewhere();

/** Has the teacher's other pages ask too. Returns a function that stops this. */
export const shareDoubt = (): (() => void) => shareTypedClass(isTypedInDoubt);

/**
 * Asks whose lesson it is, if that is in doubt. Call it before asking the class anything. Resolves
 * to whether to go on, which a class that has yet to scan its code cannot.
 */
export async function confirmClass(): Promise<boolean> {
  if (!isTypedInDoubt()) return !isTypedElsewhere() || confirmTypedElsewhere();
  const name = checkClassName(unstartedClassName.value);
  if (!hasOtherOwner()) return fileRunUnder(name);
  const goingOn: Intent[] = runName.value ? ["stay"] : ["file", "stay"];
  // A hasty Enter must not archive a lesson that is under way.
  const isUnderWay = hasPolls(state.value) && !runIsOver.value;
  const intent = await askForIntent(
    name,
    isUnderWay ? [...goingOn, "start"] : ["start", ...goingOn],
  );
  if (intent === "stay") typedClassName.value = null;
  if (intent === "start" && (await replaceRun(viewedLessonId.value, name))) goTo("start");
  return intent === "stay" || (intent === "file" && (await fileRunUnder(name)));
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

/** Asks, and then lets an earlier class go on with its lesson. Resolves to whether it does. */
export async function goOnWithRun(id: string): Promise<boolean> {
  const sittings = listSittings(id);
  const [first, last] = [sittings[0], sittings.at(-1)];
  if (!first || !last) throw new Error(t("unknown_run"));
  // A run without a class has no column, and a paused one has not ended.
  if (!first.name || last.paused) return reopenClass(last);
  const fields = (
    <>
      <p>{t("goOnHow", formatDate(first.date))}</p>
      <ArchiveNote />
      <CodeField suggested={suggestCode(first.name, "same")} />
    </>
  );
  const answer = await askForClass(t("reopenTitle", describeRun(first)), fields, t("goOn"));
  if (!answer) return false;
  if (!state.value.lessons[first.lesson_id]) await restoreQuestions(first.id);
  await startRun(first.lesson_id, answer.code, first.name, first.id);
  chosenLesson.value = undefined;
  goTo("start");
  return true;
}

/** Asks, and then makes an earlier run the one in progress again. Resolves to whether it did. */
async function reopenClass(listed: RunSummary): Promise<boolean> {
  const run = await loadRun(listed.id);
  const title = t("reopenTitle", describeRun(listed));
  if (listed.paused) {
    if (!(await showDialog(<h2>{title}</h2>, t("goOn")))) return false;
    // Resuming shuts nobody out, so with another class inside the list waits for the teacher.
    const alone = suggestCode(run.name, "same") === "same";
    await collectTyped();
    await send("select_lesson", { lesson_id: run.lesson_id });
    if (alone) scheduleList(runId.value, run.name);
  } else {
    const fields = (
      <>
        <ArchiveNote />
        <CodeField suggested={suggestCode(run.name, "keep")} />
      </>
    );
    const answer = await askForClass(title, fields, t("goOn"));
    if (!answer) return false;
    // The phones that are to be shut out must be gone before another class's answers arrive.
    if (answer.code !== "same") await startRun(runLesson.value, answer.code);
    if (isShuttingOut()) throw new Error(t("reopenWaits"));
    await collectTyped();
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
