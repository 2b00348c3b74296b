// Sends the open draft to the server.

import { explain, t } from "/lib/words.js";
import { prepareClassFor } from "../handover/handover";
import { sealDraft } from "../model/drafts";
import type { SealedDraft } from "../model/drafts";
import { isLive, abbreviateQuestion, countVotes } from "../model/lessons";
import { goTo, place } from "../model/place";
import { isRevealed } from "../model/rounds";
import { createTag, send, state } from "../model/server";
import { confirmRemoval } from "../results/mark-changes";
import { confirmEdit, offerEditedKey } from "../results/offer-correction";
import { showNotice } from "../ui/notice";
import { moveToPlannedPlace } from "./after-slide";
import {
  acceptsEachTick,
  draft,
  dropDraft,
  hasRivalTicks,
  locked,
  openedDraft,
  pictureTaken,
  questionField,
} from "./editor";

/** The questions that this page has changed. */
export const correctedIds = new Set<string>();

/**
 * Goes to the Present place. The stage gets the focus, and not "Next": a second Enter would reveal
 * the answer.
 */
export function goToStage(): void {
  goTo("present");
  document.getElementById("stage")?.focus({ preventScroll: true });
}

/**
 * Saves the open draft, and drops it only once its question exists. With `ask`, a new one is asked
 * at once.
 */
export async function saveDraft(ask: boolean): Promise<void> {
  if (hasRivalTicks(draft.value) && !acceptsEachTick.value) throw new Error(t("oneAnswerTicks"));
  locked.value = true;
  try {
    await pictureTaken;
    const { id, lesson } = openedDraft.value;
    const stored = state.value._questions[id];
    const sealed = await sealDraft(draft.value, stored);
    if (
      !(await (stored ? updateQuestion(id, lesson, sealed) : createQuestion(lesson, sealed, ask)))
    )
      return;
    const stayed = openedDraft.value.id === id;
    dropDraft({ id, lesson }, !!stored);
    if (stayed && ask) goToStage();
    else if (stayed && place.value === "edit") questionField.current?.focus();
  } finally {
    locked.value = false;
  }
}

/** Creates a question. Resolves to false if the teacher cancels. */
async function createQuestion(
  lesson_id: string,
  { members }: SealedDraft,
  open: boolean,
): Promise<boolean> {
  const [draftId, tag] = [openedDraft.value.id, createTag()];
  if (open && !(await prepareClassFor(lesson_id))) return false;
  await send("create_poll", { ...members, lesson_id, open, tag });
  await moveToPlannedPlace(draftId, `p${tag}`);
  return true;
}

/**
 * Changes a question. Resolves to the id that it has afterwards, or to "" if the teacher cancels.
 */
export async function updateQuestion(
  poll_id: string,
  lesson: string,
  sealed: SealedDraft,
): Promise<string> {
  // A student's phone may be the host, so it gets no key that the class has not seen.
  const key = sealed.opened && isRevealed(state.value, poll_id) ? { opened: sealed.opened } : {};
  const before = state.value._questions[poll_id];
  if (!(await confirmEdit(poll_id, before, sealed))) return "";
  try {
    await send("edit_poll", { ...sealed.members, ...key, poll_id });
    correctedIds.add(poll_id);
    // The question is saved, however long the archive takes.
    offerEditedKey(poll_id, before, sealed).catch((error: unknown) => showNotice(explain(error)));
    return poll_id;
  } catch (error) {
    if ((error as { code?: string }).code !== "ballots_differ") throw error;
    return replaceQuestion(poll_id, lesson, sealed);
  }
}

async function replaceQuestion(
  id: string,
  lesson: string,
  { members }: SealedDraft,
): Promise<string> {
  const name = abbreviateQuestion(state.value._questions[id]?.question ?? "");
  const live = isLive(state.value, id) ? `${t("isLive")} ` : "";
  const votes = countVotes(state.value, lesson, id);
  const warning = `“${name}” ${live}${t("votesMisfit")} ${t("deletesVotes", votes)}`;
  if (votes > 0 && !(await confirmRemoval(id, warning, t("saveWithoutVotes")))) return "";
  const { current, polls } = state.value;
  const shown = id === (polls[current ?? ""]?.first ?? current);
  const tag = createTag();
  await send("create_poll", { ...members, replaces: id, open: false, tag });
  // The class should not be left with the join screen.
  if (shown && !("flag" in members && members.flag))
    await send("select_poll", { poll_id: `p${tag}` });
  return `p${tag}`;
}
