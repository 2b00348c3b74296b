// Starts a catch-up, in which absent students answer an earlier lesson's questions
// (records/catch_up.py). Teachers go on with the lesson instead, but released scripts press this
// button.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { listAskedSteps } from "../classes/asked-steps";
import { describeRun, hasBegun } from "../classes/runs";
import { CodeField, suggestCode } from "../handover/code-field";
import { scheduleCodeChange, scheduleList } from "../handover/pending";
import type { CodeChoice } from "../handover/pending";
import { collectTyped } from "../model/collecting";
import { chosenLesson, goTo } from "../model/place";
import { createTag, send, state } from "../model/server";
import { Button } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { loadOriginal, sendCatchUp } from "./catch-up-steps";

/** Archives the results so far, and gives the phones an earlier run's questions. */
async function startCatchUp(
  run: ArchivedRun,
  code: CodeChoice,
  withSlides: boolean,
): Promise<void> {
  const before = state.peek();
  await collectTyped();
  // This archives the original too, if it is still in the state.
  await send("start_run", { lesson_id: before.lesson, tag: createTag() });
  await scheduleCodeChange(code, before.run.id);
  scheduleList(await sendCatchUp(run, withSlides), run.name);
}

function CatchUpFields({ run }: { run: ArchivedRun }): VNode {
  const hasSlides = listAskedSteps(run, true).length > listAskedSteps(run, false).length;
  const endsClass = hasBegun(state.value) || Object.keys(state.value._paused).length > 0;
  return (
    <>
      <h2>{t("catchUpTitle", describeRun(run))}</h2>
      <p>{t("catchUpHow")}</p>
      {hasSlides && (
        <label class="switch">
          <input type="checkbox" name="slides" data-testid="catch-up-slides" />
          {t("catchUpSlides")}
        </label>
      )}
      {endsClass && <p>{t("toArchive")}</p>}
      <CodeField suggested={suggestCode(run.name, "same")} />
    </>
  );
}

async function askForCatchUp(id: string): Promise<void> {
  const run = await loadOriginal(id);
  const start = (form: FormData): Promise<void> =>
    startCatchUp(run, form.get("code") as CodeChoice, form.has("slides"));
  if (!(await showDialog(<CatchUpFields run={run} />, t("catchUpStart"), start))) return;
  // The button may be in a dialog, which would go on showing marks.
  for (const dialog of document.querySelectorAll("dialog")) dialog.close();
  chosenLesson.value = undefined;
  goTo("present");
}

/** The button with which a script asks, and then starts a catch-up on a run. */
export const CatchUpButton = ({ run }: { run: Pick<Run, "id"> }): VNode => (
  <Button class="quiet" data-testid="catch-up" tabIndex={-1} onPress={() => askForCatchUp(run.id)}>
    {t("catchUp")}
  </Button>
);
