// Takes a step through the lesson, once it is clear which class is being taught.

import { explain, t } from "/lib/words.js";
import { unstartedClassName } from "../handover/current-run";
import { confirmClass, isClassInDoubt } from "../handover/handover";
import { actions, stepError, takeStep } from "../model/actions";
import type { Step } from "../model/steps";
import { showNotice } from "../ui/notice";

/** The messages that ask the class something. */
const ASKING = new Set(["open_poll", "ask_again", "start_paced"]);

let isConfirming = false;

export async function pressStep(step: Step, byKey: boolean): Promise<void> {
  if (isConfirming) return;
  if (isClassInDoubt() && actions.value[step]?.messages.some(({ type }) => ASKING.has(type))) {
    isConfirming = true;
    // The dialog is on the main page, which the small window's user may not see.
    const typed = unstartedClassName.value;
    stepError.value = typed ? t("notStarted", typed) : t("typedElsewhere");
    const goesOn = await confirmClass().catch((error) => showNotice(explain(error)));
    [isConfirming, stepError.value] = [false, ""];
    if (!goesOn) return;
  }
  await takeStep(step, byKey);
}
