// The buttons that run a lesson.

import type { VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { t } from "/lib/words.js";
import { actions, busySteps } from "../model/actions";
import { showResults } from "../model/results-tab";
import { covered, inFinale, shownPoll, toggleCover } from "../model/scene";
import { state } from "../model/server";
import { isPage } from "../model/steps";
import type { Step } from "../model/steps";
import { PacedButtons } from "../paced/running";
import { focusStage, setPresenting } from "./full-screen";
import { useHandle } from "./handles";
import { Turnout } from "./progress";
import { pressStep } from "./stepping";

/** The buttons' handles, by label. */
const HANDLES: Record<string, string> = {
  closeVoting: "close-poll",
  reopen: "reopen-poll",
  showPhones: "show-results",
  hidePhones: "hide-results",
  askAgain: "ask-again",
  undoReveal: "undo-reveal",
};

interface StepProps {
  step: Step;
  look?: string;
  /** The button's handle under a label that has none. */
  handle?: string;
}

export function StepButton({ step, look = "plain", handle: usual }: StepProps): VNode {
  const [button, handle] = [useRef<HTMLButtonElement>(null), useHandle()];
  const action = actions.value[step];
  const label = action?.label ?? step;
  const testId = HANDLES[label] ?? usual;
  const working = busySteps.value.includes(step) || undefined;
  // Next stays in the finale, or Back would move under the pointer.
  const stays = step === "next" && inFinale.value;
  const losesFocus = !action && document.activeElement === button.current;
  useLayoutEffect(() => {
    if (losesFocus) focusStage();
  }, [losesFocus]);
  return (
    <button
      ref={button}
      id={handle(step)}
      class={action ? look : "plain"}
      data-testid={testId && handle(testId)}
      data-repeat={isPage(state.value, action?.messages[0]?.poll_id) || undefined}
      hidden={!action && !stays}
      disabled={!action}
      aria-busy={working}
      aria-disabled={working}
      onClick={({ detail }) => void pressStep(step, detail === 0)}
    >
      {t(label)}
    </button>
  );
}

export function CoverButton(): VNode {
  const [poll, handle] = [shownPoll.value, useHandle()];
  return (
    <button
      class="quiet"
      data-testid={handle("cover")}
      hidden={!poll || poll.kind === "slide"}
      onClick={toggleCover}
    >
      {t(covered.value ? "uncover" : "cover")}
    </button>
  );
}

function leaveForResults(): void {
  setPresenting(false);
  showResults("lesson");
}

/**
 * Leads from the finale to the results. It is a button of its own, since one Next too many must not
 * put the marks on the projector.
 */
const ResultsButton = (): VNode | null =>
  inFinale.value || state.value.run.withheld ? (
    <button
      class={actions.value.next ? "plain" : "primary"}
      data-testid="finale-results"
      onClick={leaveForResults}
    >
      {t("toResults")}
    </button>
  ) : null;

export const Controls = (): VNode => (
  <>
    <div id="controls" class="controls">
      <Turnout />
      <ResultsButton />
      <StepButton step="skip" handle="skip" />
      <StepButton step="again" />
      <StepButton step="close" />
    </div>
    <div class="steps">
      <StepButton step="previous" handle="previous" />
      <StepButton step="next" handle="next" look="primary" />
      <PacedButtons />
    </div>
  </>
);
