// Puts a new or an existing question after a slide, and a copy after its original.

import { computed, signal } from "@preact/signals";
import { t } from "/lib/words.js";
import { findGiveaway } from "../model/giveaway";
import { abbreviateQuestion, listQuestions } from "../model/lessons";
import { send, state } from "../model/server";
import { showDialog } from "../ui/dialog";
import { changeFields, createBlankDraft, draft, openDraft, openedDraft } from "./editor";

/** By draft, the slide or question that it is to follow. */
const predecessors = signal<Record<string, string>>({});

/** The slide that the draft in the form is to follow. */
export const awaitingSlide = computed(() => predecessors.value[openedDraft.value.id]);

async function moveAfter(id: string, poll_id: string): Promise<void> {
  const lesson = Object.values(state.value.lessons).find(({ _order }) => _order.includes(id));
  const others = lesson?._order.filter((other) => other !== poll_id);
  if (others) await send("move_poll", { poll_id, to: others.indexOf(id) + 1 });
}

/**
 * Moves a question after the one that its draft was to follow. Call it when a draft has become a
 * question.
 */
export async function moveToPlannedPlace(draftId: string, pollId: string): Promise<void> {
  const before = predecessors.value[draftId];
  if (before) await moveAfter(before, pollId);
}

export async function offerQuestionAfter(slide: string, lesson: string): Promise<void> {
  const questions = listQuestions(state.value, lesson).filter(([, { page }]) => !page);
  const choice = (
    <label>
      {t("afterSlide", state.value._questions[slide]?.page?.number ?? "")}
      <select class="field" name="question" data-testid="question-after">
        <option value="">{t("aNewQuestion")}</option>
        {questions.map(([id, { question }]) => (
          <option value={id} dir="auto">
            {abbreviateQuestion(question)}
          </option>
        ))}
      </select>
    </label>
  );
  let chosen = "";
  const note = (form: FormData) => (chosen = form.get("question") as string);
  if (questions.length > 0 && !(await showDialog(choice, t("putThere"), note))) return;
  if (chosen) return moveAfter(slide, chosen);
  openDraftAfter(slide, createBlankDraft(lesson));
}

function openDraftAfter(id: string, content: ReturnType<typeof createBlankDraft>): void {
  predecessors.value = { ...predecessors.value, [content.id]: id };
  openDraft(content);
}

/**
 * Begins a new question with what the form has. Saving seals its key anew, so revealing one of the
 * two tells phones nothing about the other's.
 */
export function duplicateQuestion(): void {
  const { id, lesson } = openedDraft.value;
  const { strict, ...rest } = draft.value;
  // A tick that a giveaway explains must go when the copy gets another text.
  const copy = strict && findGiveaway(draft.value) ? rest : draft.value;
  openDraftAfter(id, { ...createBlankDraft(lesson), draft: copy });
  changeFields({}); // stores the draft
}
