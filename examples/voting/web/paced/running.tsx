// Interrupts or ends a self-paced lesson. Each asks first.

import type { VNode } from "preact";
import { explain, t } from "/lib/words.js";
import { openUnmarkedKeys } from "../model/actions";
import { collectTyped } from "../model/collecting";
import { openSolution } from "../model/keys";
import { send, sendInRun, state } from "../model/server";
import { isUnrevealed } from "../model/steps";
import { Button } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { showNotice } from "../ui/notice";
import { paced, progress } from "./state";

/**
 * Collects what is typed, and interrupts a self-paced lesson after asking. Call it before putting
 * anything on the screen. Resolves to false if the students are to go on.
 */
export async function leavePaced(): Promise<boolean> {
  const run = state.value.run.id;
  const stop = (): Promise<void> => collectAndSend("stop_paced", { run });
  if (paced.value && !paced.value.ended)
    return showDialog(t("pacedStopSure"), t("pacedStop"), stop);
  await (paced.value ? stop() : collectTyped());
  return state.value.run.id === run;
}

async function collectAndSend(type: string, members: object): Promise<void> {
  await collectTyped();
  await send(type, members);
}

const EndFields = (): VNode => (
  <>
    <h2>{t("pacedFinished", progress.value.finished, progress.value.students)}</h2>
    <p>{t("pacedEndSure")}</p>
  </>
);

const KeysField = (): VNode => (
  <>
    <label class="switch">
      <input type="checkbox" name="keys" data-testid="paced-keys" defaultChecked />
      {t("pacedShowKeys")}
    </label>
    <p class="soft">{t("pacedKeysLater")}</p>
  </>
);

async function endPaced(): Promise<void> {
  const run = state.value.run.id;
  let withhold = false;
  if (!paced.value?.ended) {
    const read = (form: FormData): unknown => (withhold = !form.has("keys"));
    if (!(await showDialog([<EndFields />, <KeysField />], t("pacedEnd"), read))) return;
    await collectAndSend("end_paced", { run, withhold });
  }
  // Another presenter's page may have gone on meanwhile.
  if (!withhold) await revealKeys(run, () => !!paced.value);
}

async function showWithheldKeys(): Promise<void> {
  const run = state.value.run.id;
  if (!(await showDialog(t("pacedKeysSure"), t("pacedShowKeys")))) return;
  await collectTyped();
  await revealKeys(run, () => !!state.value.run.withheld);
}

/** Reveals each step and shows the finale, for as long as that is due in this run. */
async function revealKeys(run: string, isDue: () => boolean): Promise<void> {
  const goesOn = (): boolean => state.value.run.id === run && isDue();
  for (const id of paced.value?.order ?? state.value.run.review ?? []) {
    // oxlint-disable-next-line no-await-in-loop -- each may fill a state change
    if (goesOn()) await revealPoll(id);
  }
  if (goesOn()) await send("show_finale", { run, keys: await openUnmarkedKeys() });
}

async function revealPoll(poll_id: string): Promise<void> {
  const poll = state.value.polls[poll_id];
  if (!poll || !isUnrevealed(poll)) return;
  // A key that was sealed for somebody else must not keep the others from being marked.
  const opened = await openSolution(poll).catch((error) => showNotice(explain(error)));
  if (opened) await sendInRun("reveal", { poll_id, ...opened });
}

/**
 * The buttons that stand in place of Back and Next, which a clicker would press. Keys that were
 * withheld can be shown until the class ends.
 */
export function PacedButtons(): VNode | null {
  if (state.value.run.withheld) {
    return (
      <Button data-testid="show-keys" onPress={showWithheldKeys}>
        {t("pacedShowKeys")}
      </Button>
    );
  }
  if (!paced.value) return null;
  const ended = paced.value?.ended;
  return (
    <>
      <Button data-testid="stop-paced" hidden={ended} onPress={leavePaced}>
        {t("pacedStop")}
      </Button>
      <Button class="primary" data-testid="end-paced" onPress={endPaced}>
        {t(ended ? "pacedFinish" : "pacedEnd")}
      </Button>
    </>
  );
}
