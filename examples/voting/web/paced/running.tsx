// Interrupts or ends a self-paced lesson. Each asks first.

import type { VNode } from "preact";
import { explain, t } from "/lib/words.js";
import { sendStepMessage } from "../model/actions";
import { openSolution } from "../model/keys";
import { endedRunId, showResults } from "../model/results-tab";
import { send, sendInRun, state } from "../model/server";
import { isUnrevealed } from "../model/steps";
import { Button } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { showNotice } from "../ui/notice";
import { isCatchUp, paced, progress } from "./state";

/** The news has to reach thirty phones, and their answers have to come back. */
const COLLECTING_MS = 2000;

/**
 * Asks, and then interrupts a self-paced lesson. Call it before putting anything on the screen.
 * Resolves to false if the students are to go on. A catch-up can only be ended, and then leaves no
 * class to show anything to.
 */
export async function leavePaced(): Promise<boolean> {
  if (isCatchUp.value) {
    await endCatchUp();
    return false;
  }
  const run = state.value.run.id;
  return (
    !paced.value ||
    showDialog(t("pacedStopSure"), t("pacedStop"), () => send("stop_paced", { run }))
  );
}

const EndFields = (): VNode => (
  <>
    <h2>{t("pacedFinished", progress.value.finished, progress.value.students)}</h2>
    <p>{t(isCatchUp.value ? "catchUpEndSure" : "pacedEndSure")}</p>
  </>
);

/** Closes all questions, once the phones have had time to send what is filled in. */
async function collectAndEnd(run: string): Promise<void> {
  await send("collect_paced", { run });
  await new Promise((resolve) => setTimeout(resolve, COLLECTING_MS));
  await send("end_paced", { run });
}

async function endCatchUp(): Promise<void> {
  const run = state.value.run.id;
  if (!(await showDialog(<EndFields />, t("catchUpEnd"), () => collectAndEnd(run)))) return;
  endedRunId.value = run; // or Results would show the class that was ended before
  showResults("lesson");
}

async function endPaced(): Promise<void> {
  const run = state.value.run.id;
  if (!paced.value?.ended) {
    if (!(await showDialog(<EndFields />, t("pacedEnd")))) return;
    await collectAndEnd(run);
  }
  for (const id of paced.value?.order ?? []) {
    // oxlint-disable-next-line no-await-in-loop -- each may fill a state change
    if (isEnding(run)) await revealPoll(id);
  }
  if (isEnding(run)) await sendStepMessage({ type: "show_finale" });
}

/** Whether this run is still self-paced. Another presenter's page may have gone on meanwhile. */
const isEnding = (run: string): boolean => state.value.run.id === run && !!paced.value;

async function revealPoll(poll_id: string): Promise<void> {
  const poll = state.value.polls[poll_id];
  if (!poll || !isUnrevealed(poll)) return;
  // A key that was sealed for somebody else must not keep the others from being marked.
  const opened = await openSolution(poll).catch((error) => showNotice(explain(error)));
  if (opened) await sendInRun("reveal", { poll_id, ...opened });
}

/** The buttons that stand in place of Back and Next, which a clicker would press. */
export function PacedButtons(): VNode {
  if (isCatchUp.value) {
    return (
      <Button class="primary" data-testid="end-catch-up" onPress={endCatchUp}>
        {t("catchUpEnd")}
      </Button>
    );
  }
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
