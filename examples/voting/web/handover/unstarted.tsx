// Sees to it that a class which the teacher has named under Start gets its lesson, even if she never
// presses the button.
//
// A run without a class is filed under that name with its first question, whichever page asks it.
// Where the run has another class, or answers from before the name was typed, only the teacher
// knows whose lesson it is, so she is asked before the next question.

import type { VNode } from "preact";
import { explain, t } from "/lib/words.js";
import { lesson, state } from "../model/server";
import { showDialog } from "../ui/dialog";
import { notice, showNotice } from "../ui/notice";
import { waitUntil } from "../ui/wait-until";
import { Radio } from "../ui/controls";
import { isSameClass, runId, runName, typedClassName } from "./current-run";
import { hasEarlierStudents, nameRun, offerList } from "./naming";

export type Intent = "file" | "start" | "stay";

export const hasPolls = ({ polls }: VotingState): boolean => Object.keys(polls).length > 0;

/** Files the run in progress under a class, and asks about the join code if its list needs that. */
export async function adoptRun(name: string): Promise<void> {
  if (!(await nameRun(name))) await offerList();
}

async function fileUnderTypedName(name: string): Promise<void> {
  const hasStudents = hasEarlierStudents(name);
  if ((await nameRun(name)) || !hasStudents) return;
  const [text, id] = [t("filedWithoutList", name), runId.peek()];
  showNotice(text);
  await waitUntil(() => runId.value !== id || "_listed" in lesson.value.names);
  if (notice.peek() === text) showNotice("");
}

/** Follows the run in progress with the typed name. Returns a function that stops this. */
export function watchTypedClass(): () => void {
  let before = state.peek();
  return state.subscribe((now) => {
    const { run, _paused, _archive } = before;
    const isNewRun = now.run.id !== run.id;
    const isResumed = isNewRun && (now.lesson in _paused || now.run.id in _archive);
    const isFirstQuestion = hasPolls(now) && (isNewRun ? !isResumed : !hasPolls(before));
    before = now;
    const typed = typedClassName.peek()?.trim() ?? "";
    // Another page, or the field Rename, may have settled the class.
    const isSettled = isNewRun
      ? now.run._name !== "" || (isResumed && hasPolls(now))
      : now.run._name !== run._name && isSameClass(typed, now.run._name);
    if (isSettled) typedClassName.value = null;
    else if (typed && isFirstQuestion && !now.run._name)
      fileUnderTypedName(typed).catch((error) => showNotice(explain(error)));
  });
}

/** Asks what is to become of a class that has not started. The first intent is suggested. */
export async function askForIntent(name: string, intents: Intent[]): Promise<Intent | undefined> {
  const texts = {
    file: [t("intentFile", name), t("intentFileWhy")],
    start: [t("intentStart", name), t("toArchive")],
    stay: [runName.value ? t("intentStay", runName.value) : t("intentStayUnnamed")],
  };
  const fields: VNode = (
    <fieldset class="code-choice">
      <legend>{t("notStarted", name)}</legend>
      {intents.map((intent, at) => (
        <Radio
          name="intent"
          value={intent}
          data-testid="class-intent"
          defaultChecked={at === 0}
          label={texts[intent][0]}
          why={texts[intent][1]}
        />
      ))}
    </fieldset>
  );
  let chosen: Intent | undefined;
  await showDialog(fields, t("intentGo"), (form) => (chosen = form.get("intent") as Intent));
  return chosen;
}
