// Hands the room to another class, a new or an archived one. It also guards the class in progress
// against what the teacher does while preparing.

import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { sendList } from "../classes/class-store";
import { describeRun, loadRun, reopenRun } from "../classes/runs";
import type { RunSummary } from "../classes/runs";
import { chosenLesson, place } from "../model/place";
import { showResults } from "../model/results-tab";
import { createTag, send, state } from "../model/server";
import { leavePaced } from "../paced/running";
import { showDialog } from "../ui/dialog";
import { describeExcessLength } from "../ui/text";
import { ClassField } from "./class-field";
import { CodeField, isAccessDecided, suggestCode } from "./code-field";
import {
  runHasBegun,
  lastClassName,
  NAME_LENGTH,
  plannedLesson,
  runId,
  runLesson,
  runName,
  typedClassName,
} from "./current-run";
import { isShuttingOut, scheduleCodeChange, scheduleList } from "./pending";
import type { CodeChoice } from "./pending";

interface ClassChoice {
  name: string;
  code: CodeChoice;
}

async function askForClass(
  title: string,
  fields: VNode,
  yes: string,
): Promise<ClassChoice | undefined> {
  let answer: ClassChoice | undefined;
  await showDialog([<h2>{title}</h2>, fields], yes, (form) => {
    const name = ((form.get("name") ?? "") as string).trim();
    if (describeExcessLength(name, NAME_LENGTH))
      throw new Error(describeExcessLength(name, NAME_LENGTH));
    answer = { name, code: form.get("code") as CodeChoice };
  });
  return answer;
}

/** Archives the results so far, begins a run, and waits for the new code if it can come. */
async function startRun(lesson_id: string, code: CodeChoice, name?: string): Promise<void> {
  const [after, tag] = [runId.value, createTag()];
  await send("start_run", { lesson_id, name: name ?? "", tag });
  if (name !== undefined) typedClassName.value = plannedLesson.value = undefined;
  const changed = scheduleCodeChange(code, after);
  if (name !== undefined) scheduleList(`r${tag}`, name);
  await changed;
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

/** Asks, and then archives the class in progress. The join code stays. */
export async function endClass(): Promise<void> {
  if (!(await showDialog(t("endSure"), t("endClass")))) return;
  const planned = place.value === "start" ? chosenLesson.value : undefined;
  chosenLesson.value = undefined;
  showResults("lesson");
  plannedLesson.value = planned;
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
  chosenLesson.value = undefined;
  return true;
}

/** Gives the class in progress its list. Asks first if another class's phones may be inside. */
export async function offerList(): Promise<void> {
  const [id, name] = [runId.value, runName.value];
  if (isAccessDecided()) return sendList();
  const fields = (
    <>
      <p>{t("listPrivate")}</p>
      <CodeField suggested={suggestCode(name, "same")} />
    </>
  );
  const answer = await askForClass(t("startStudents"), fields, t("listUse"));
  if (!answer) return;
  void scheduleCodeChange(answer.code);
  scheduleList(id, name);
}

/**
 * Whether the class can be moved to a lesson without asking: nothing would be lost, and the
 * students would not get an earlier class's names and answers.
 */
const canMoveClassSilently = (lessonId: string): boolean =>
  !runHasBegun.value && !runName.value && !(lessonId in state.value._paused);

/** Shows the teacher a lesson. A class that has not begun follows. */
export async function viewLesson(lessonId: string): Promise<void> {
  chosenLesson.value = lessonId;
  if (canMoveClassSilently(lessonId)) await send("select_lesson", { lesson_id: lessonId });
}

/**
 * Makes the class ready for a question of a lesson. Call it before showing one. Resolves to false
 * if the teacher keeps the class in progress.
 */
export const prepareClassFor = async (lessonId: string): Promise<boolean> =>
  runLesson.value === lessonId
    ? leavePaced()
    : canMoveClassSilently(lessonId) || startClass(lessonId);
