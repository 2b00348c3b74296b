// Starts a self-paced lesson, in which each student goes through the questions alone. It asks
// first.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { isHostedByOtherTab, isHostingRestricted, isRestrictedByRun } from "../model/hosting";
import { chosenLesson, goTo } from "../model/place";
import { lesson, send, state } from "../model/server";
import { wantsAnswer } from "../rules/generated";
import { SlidesOnPhonesSwitch } from "../slides/phones-switch";
import { Switch } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { flaggedIds, hasMarkedStep, questionNumbers, steps } from "./state";

export const describeFlagged = (): string =>
  t("pacedFlagged", flaggedIds.value.map((id) => questionNumbers.value[id]).join(", "));

/** Says where marked work runs and what that needs, and offers the students' phones instead. */
const HostingFields = (): VNode => (
  <>
    <p data-testid="paced-hosting">{t("pacedOwnDevices", t("remote"))}</p>
    {(isRestrictedByRun.value || !isHostingRestricted.value) && (
      <label class="switch">
        <input type="checkbox" name="phones" data-testid="paced-phones" />
        <span>
          {t("pacedPhones")}
          <small class="soft">{t("pacedPhonesHow")}</small>
        </span>
      </label>
    )}
  </>
);

function StartFields(): VNode {
  const { _questions: questions, polls, settings } = state.value;
  const { _title, _order, _on_phones } = lesson.value;
  const hasOpinions = steps.value.some((id) => {
    const question = questions[id];
    return question && wantsAnswer(question) && !question.commitment && !polls[id];
  });
  return (
    <>
      <h2>{t("pacedTitle", _title || t("untitled"))}</h2>
      <p>{t("pacedHow")}</p>
      {hasOpinions && (
        <Switch
          data-testid="paced-names"
          on={settings.names}
          onSwitch={(names) => send("settings", { names })}
        >
          {t("pacedNames")}
        </Switch>
      )}
      <SlidesOnPhonesSwitch lesson={state.value.lesson} />
      {!_on_phones && _order.some((id) => questions[id]?.page) && <p>{t("pacedNoPages")}</p>}
      {hasMarkedStep.value && <HostingFields />}
    </>
  );
}

async function sendStart(run: string, form: FormData): Promise<void> {
  const phones_host = form.has("phones");
  const mayPhoneHost = isHostedByOtherTab.value && !isHostingRestricted.value;
  if (hasMarkedStep.value && mayPhoneHost && !phones_host) throw new Error(t("pacedNeedsLaptop"));
  await send("start_paced", { run, phones_host });
}

export async function startPaced(): Promise<void> {
  const run = state.value.run.id;
  if (flaggedIds.value.length > 0) {
    if (!(await showDialog(describeFlagged(), t("pacedToEdit")))) return;
    chosenLesson.value = undefined;
    goTo("edit");
  } else if (await showDialog(<StartFields />, t("pacedStart"), (form) => sendStart(run, form))) {
    goTo("present");
  }
}
