// What the teacher needs now and then: beside the stage, or in a line below it in full screen.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { confirmClass } from "../handover/handover";
import { stageOnly } from "../model/place";
import { covered, keptOpenId, shownId, shownPoll } from "../model/scene";
import { lesson, createTag, send, sendInRun, state } from "../model/server";
import { startPaced } from "../paced/starting";
import { paced } from "../paced/state";
import { listCountedRounds, listOfferedAnswers } from "../results/counted-answers";
import { tallyAnswers } from "../results/marks";
import { NearMissList } from "../results/near-miss-list";
import { Button, Switch } from "../ui/controls";
import { CoverButton, StepButton } from "./controls";
import { setPresenting } from "./full-screen";
import { Moderation } from "./moderation";
import { NotAnswered } from "./not-answered";
import { QuickPolls } from "./quick-polls";
import { openSmallWindow } from "./small-window";

const hasSteps = computed(() => lesson.value._order.length > 0);

export function Tools(): VNode {
  const only = stageOnly.value;
  return (
    <div class="stage-tools">
      <div class="row windows">
        <button
          id="full-screen"
          class="plain"
          data-testid="full-screen"
          aria-pressed={only}
          onClick={() => setPresenting(!only)}
        >
          {t(only ? "stopPresenting" : "fullScreen")}
        </button>
        {/* Opening a window would end full screen. */}
        <Button id="float" data-testid="small-window" hidden={only} onPress={openSmallWindow}>
          {t("smallWindow")}
        </Button>
      </div>
      <div class="row asking">
        <h2>{t("quick")}</h2>
        <QuickPolls />
      </div>
      <Button
        data-testid="start-paced"
        hidden={only || !!paced.value}
        disabled={!hasSteps.value}
        onPress={async () => (await confirmClass()) && startPaced()}
      >
        {t("pacedStart")}
      </Button>
      <div hidden={only}>
        <Switch data-testid="take-questions" on={!!keptOpenId.value} onSwitch={takeQuestions}>
          {t("keepOpen")}
        </Switch>
      </div>
      <div class="showing">
        <CoverButton />
        <StepButton step="show" look="quiet" />
        <StepButton step="undo" look="quiet" />
      </div>
      {/* The key folds it when the stage goes on the projector. */}
      <NotAnswered key={only} />
      {!only && <Moderation />}
      {!only && <NearMisses />}
    </div>
  );
}

/** Offers to accept or refuse the answers that count or are on the screen, after the reveal. */
function NearMisses(): VNode | null {
  const [id, poll] = [shownId.value, shownPoll.value];
  if (!id || !poll?.right || covered.value) return null;
  const { right } = poll;
  // All rounds have one key, but an earlier one may not have been revealed.
  const others = listCountedRounds({ polls: state.value.polls, names: lesson.value.names }, id)
    .filter((one) => one.id !== id)
    .map((one) => ({ id: one.id, poll: { ...one.poll, right } }));
  return <NearMissList {...listOfferedAnswers([{ id, poll }, ...others], tallyAnswers)} />;
}

async function takeQuestions(on: boolean): Promise<void> {
  await sendInRun("keep_open", { poll_id: on ? await findOrCreateQuestionsPoll() : null });
}

/** Resolves to the id of the lesson's Q&A. A lesson without one gets one. */
async function findOrCreateQuestionsPoll(): Promise<string> {
  const { current, lesson: lesson_id, _questions: questions } = state.value;
  const found = [current ?? "", ...lesson.value._order].find(
    (id) => questions[id]?.kind === "questions",
  );
  const made = {
    tag: createTag(),
    kind: "questions",
    question: t("anyQuestions"),
    open: false,
    lesson_id,
  };
  return found ?? (await send<{ poll_id: string }>("create_poll", made)).poll_id;
}
