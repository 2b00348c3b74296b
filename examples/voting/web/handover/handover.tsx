// Hands the room to another class, a new or an archived one. And guards the class in progress
// against what the teacher does while preparing.

import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { sendList } from "../classes/class-store";
import { caption, load, reopen } from "../classes/runs";
import type { Listed } from "../classes/runs";
import { chosenLesson, place } from "../model/place";
import { showResults } from "../model/results-tab";
import { newTag, send, state } from "../model/server";
import { leavePaced } from "../paced/running";
import { dialog } from "../ui/dialog";
import { tooLong } from "../ui/text";
import { ClassField } from "./class-field";
import { CodeField, isVouchedFor, suggestCode } from "./code-field";
import {
  begun,
  lastName,
  NAME_LENGTH,
  plannedLesson,
  runId,
  runLesson,
  runName,
  typedName,
} from "./current-run";
import { isShuttingOut, oweCode, oweList } from "./pending";
import type { CodeChoice } from "./pending";

interface Answer {
  name: string;
  code: CodeChoice;
}

async function ask(title: string, fields: VNode, yes: string): Promise<Answer | undefined> {
  let answer: Answer | undefined;
  await dialog([<h2>{title}</h2>, fields], yes, (form) => {
    const name = ((form.get("name") ?? "") as string).trim();
    if (tooLong(name, NAME_LENGTH)) throw new Error(tooLong(name, NAME_LENGTH));
    answer = { name, code: form.get("code") as CodeChoice };
  });
  return answer;
}

/** Archives the results so far, begins a run, and waits for the new code if it can come. */
async function begin(lesson_id: string, code: CodeChoice, name?: string): Promise<void> {
  const [after, tag] = [runId.value, newTag()];
  await send("start_run", { lesson_id, name: name ?? "", tag });
  if (name !== undefined) typedName.value = plannedLesson.value = undefined;
  const changed = oweCode(code, after);
  if (name !== undefined) oweList(`r${tag}`, name);
  await changed;
}

const ArchiveNote = (): VNode | null =>
  begun.value || Object.keys(state.value._paused).length > 0 ? <p>{t("toArchive")}</p> : null;

function StartFields({ proposed }: { proposed: string }): VNode {
  const [typed, setTyped] = useState<string | undefined>(undefined);
  const name = typed ?? proposed;
  const goesOn = typed === undefined && proposed === lastName.value;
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
  name = typedName.value ?? lastName.value,
): Promise<boolean> {
  const title = t("startTitle", state.value.lessons[lessonId]?._title || t("untitled"));
  const answer = await ask(title, <StartFields proposed={name} />, t("startClass"));
  if (answer) await begin(lessonId, answer.code, answer.name);
  return answer !== undefined;
}

/** Asks, and then archives the class in progress. The join code stays. */
export async function endClass(): Promise<void> {
  if (!(await dialog(t("endSure"), t("endClass")))) return;
  const planned = place.value === "start" ? chosenLesson.value : undefined;
  chosenLesson.value = undefined;
  showResults("lesson");
  plannedLesson.value = planned;
  await begin(runLesson.value, "same");
}

/** Asks, and then goes on with an earlier class. Resolves to whether it did. */
export async function reopenClass(listed: Listed): Promise<boolean> {
  const run = await load(listed.id);
  const title = t("reopenTitle", caption(listed));
  if (listed.paused) {
    if (!(await dialog(<h2>{title}</h2>, t("reopenClass")))) return false;
    // Resuming shuts nobody out, so with another class inside the list waits for the teacher.
    const alone = suggestCode(run.name, "same") === "same";
    await send("select_lesson", { lesson_id: run.lesson_id });
    if (alone) oweList(runId.value, run.name);
  } else {
    const fields = (
      <>
        <ArchiveNote />
        <CodeField suggested={suggestCode(run.name, "keep")} />
      </>
    );
    const answer = await ask(title, fields, t("reopenClass"));
    if (!answer) return false;
    // The phones that are to be shut out must be gone before another class's answers arrive.
    if (answer.code !== "same") await begin(runLesson.value, answer.code);
    if (isShuttingOut()) throw new Error(t("reopenWaits"));
    await reopen(run);
    oweList(run.id, run.name);
  }
  chosenLesson.value = undefined;
  return true;
}

/** Gives the class in progress its list. Asks first if another class's phones may be inside. */
export async function giveList(): Promise<void> {
  const [id, name] = [runId.value, runName.value];
  if (isVouchedFor()) return sendList();
  const fields = (
    <>
      <p>{t("listPrivate")}</p>
      <CodeField suggested={suggestCode(name, "same")} />
    </>
  );
  const answer = await ask(t("startStudents"), fields, t("listUse"));
  if (!answer) return;
  void oweCode(answer.code);
  oweList(id, name);
}

/**
 * Whether the class can be moved to a lesson without asking: nothing would be lost, and the students
 * would not get an earlier class's names and answers.
 */
const mayFollow = (lessonId: string): boolean =>
  !begun.value && !runName.value && !(lessonId in state.value._paused);

/** Looks at a lesson. A class that has not begun follows. */
export async function lookAt(lessonId: string): Promise<void> {
  chosenLesson.value = lessonId;
  if (mayFollow(lessonId)) await send("select_lesson", { lesson_id: lessonId });
}

/** Call it before showing a lesson's question. Resolves to false if the teacher keeps the class in progress. */
export const bringClass = async (lessonId: string): Promise<boolean> =>
  runLesson.value === lessonId ? leavePaced() : mayFollow(lessonId) || startClass(lessonId);
