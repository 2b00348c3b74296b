// Puts a new or an existing question after a slide.

import { computed, signal } from "@preact/signals";
import { t } from "/lib/words.js";
import { abbreviateQuestion, listQuestions } from "../model/lessons";
import { send, state } from "../model/server";
import { showDialog } from "../ui/dialog";
import { createBlankDraft, openDraft, openedDraft } from "./editor";

/** By draft, the slide that it is to follow. */
const slideByDraft = signal<Record<string, string>>({});

/** The slide that the draft in the form is to follow. */
export const awaitingSlide = computed(() => slideByDraft.value[openedDraft.value.id]);

async function moveAfter(slide: string, poll_id: string): Promise<void> {
  const lesson = Object.values(state.value.lessons).find(({ _order }) => _order.includes(slide));
  const others = lesson?._order.filter((id) => id !== poll_id);
  if (others) await send("move_poll", { poll_id, to: others.indexOf(slide) + 1 });
}

/**
 * Moves a question after the slide that its draft was to follow. Call it when a draft has become a
 * question.
 */
export async function moveToPlannedPlace(draftId: string, pollId: string): Promise<void> {
  const slide = slideByDraft.value[draftId];
  if (slide) await moveAfter(slide, pollId);
}

export async function offerQuestionAfter(slide: string, lesson: string): Promise<void> {
  const questions = listQuestions(state.value, lesson).filter(([, { page }]) => !page);
  const choice = (
    <label>
      {t("afterSlide", state.value._questions[slide]?.page?.number ?? "")}
      <select class="field" name="question" data-testid="question-after">
        <option value="">{t("aNewQuestion")}</option>
        {questions.map(([id, { question }]) => (
          <option value={id}>{abbreviateQuestion(question)}</option>
        ))}
      </select>
    </label>
  );
  let chosen = "";
  const note = (form: FormData) => (chosen = form.get("question") as string);
  if (questions.length > 0 && !(await showDialog(choice, t("putThere"), note))) return;
  if (chosen) return moveAfter(slide, chosen);
  const draft = createBlankDraft(lesson);
  slideByDraft.value = { ...slideByDraft.value, [draft.id]: slide };
  openDraft(draft);
}
