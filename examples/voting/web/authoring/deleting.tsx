// Deletes lessons and their parts, and brings them back. Their votes cannot come back.

/* oxlint-disable no-await-in-loop -- what comes back keeps its order */

import { signal } from "@preact/signals";
import { createRef } from "preact";
import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { toMessageMembers } from "../model/drafts";
import {
  isLive,
  abbreviateQuestion,
  listQuestions,
  getLessonTitle,
  countVotes,
} from "../model/lessons";
import { chosenLesson, viewedLessonId } from "../model/place";
import { createTag, send, state } from "../model/server";
import { waitForTurn } from "../model/throttle";
import { confirmRemoval } from "../results/mark-changes";
import { Button } from "../ui/controls";
import { SLIDES_AT_ONCE } from "../slides/uploading";
import { openedDraft, switchToLesson } from "./editor";
import { findUnsavedDraft } from "./unsaved-drafts";

/**
 * How long a deletion can be undone. After an hour, the laptop deletes a file that no lesson has.
 */
const UNDO_MS = 1_800_000;

interface Deletion {
  name: string;
  votes: number;
  /** It can be repeated after a failure. */
  restore: () => Promise<void>;
}

/** What can be brought back, the latest first. */
const deletions = signal<Deletion[]>([]);
/** The list of lessons. It takes the focus from a button that goes. */
export const lessonSelect = createRef<HTMLSelectElement>();

/**
 * Returns the tag for something that comes back. It gets its old id if it can, since drafts and
 * archived classes know it by that.
 */
const reuseTag = (id: string): string => (/^.[a-z]{8}$/.test(id) ? id.slice(1) : createTag());

function offerUndo(one: Deletion): void {
  deletions.value = [one, ...deletions.value];
  setTimeout(() => withdrawUndo(one), UNDO_MS);
}

function withdrawUndo(one: Deletion): void {
  deletions.value = deletions.value.filter((other) => other !== one);
}

function confirmDeletion(
  name: string,
  live: boolean,
  votes: number,
  pollId = "",
): Promise<boolean> {
  const parts = [t("deleteNamed", name), live && t("isLive"), votes && t("deletesVotes", votes)];
  return confirmRemoval(pollId, parts.filter(Boolean).join(" "), t("delete"));
}

interface QuestionCopy {
  tag: string;
  question: Question;
  /** Its place in the lesson. */
  at: number;
}

function copyQuestions(
  lessonId: string,
  wanted: (question: Question, id: string) => boolean,
): QuestionCopy[] {
  const order = state.value.lessons[lessonId]?._order ?? [];
  return listQuestions(state.value, lessonId)
    .filter(([id, question]) => wanted(question, id))
    .map(([id, question]) => ({ tag: reuseTag(id), question, at: order.indexOf(id) }));
}

/**
 * Adds deleted questions again. Slides that follow one another go together. A question may fill a
 * message by itself.
 */
async function restoreQuestions(kept: QuestionCopy[], lesson_id: string): Promise<void> {
  const left = kept.filter(({ tag }) => !(`p${tag}` in state.value._questions));
  while (left[0]) {
    const { at } = left[0];
    const end = left.findIndex((one, step) => !one.question.page || one.at !== at + step);
    const questions = left
      .splice(0, Math.min(SLIDES_AT_ONCE, end < 0 ? left.length : end || 1))
      .map(({ tag, question }) => Object.assign(toMessageMembers(question), { tag }));
    await waitForTurn();
    await send("add_polls", { lesson_id, questions, at });
  }
}

/** Gives a lesson the PDFs and handouts that it had `before`, or `only` one of them. */
async function restoreMaterial(lesson_id: string, before?: Lesson, only?: string): Promise<void> {
  const now = state.value.lessons[lesson_id];
  async function add(type: string, tag: string, members: object): Promise<void> {
    const isThere = !!now?._decks?.[tag] || now?._handouts?.some((one) => one.tag === tag);
    if (isThere || tag !== (only ?? tag)) return;
    await send(type, { ...members, lesson_id, tag, manifest: before?._files?.[tag] ?? null });
  }
  for (const [tag, { name, key }] of Object.entries(before?._decks ?? {})) {
    await add("add_deck", tag, { name, key });
  }
  for (const { tag, name, url = "" } of before?._handouts ?? []) {
    await add("add_handout", tag, { name, url });
  }
}

/** Turns to the lesson that something comes back to: its own, unless that is gone. */
function returnToLesson(lessonId: string): string {
  if (lessonId in state.value.lessons) chosenLesson.value = lessonId;
  return viewedLessonId.value;
}

export async function deleteQuestion(id: string, lessonId: string): Promise<void> {
  const question = state.value._questions[id];
  if (!question) return;
  const name = abbreviateQuestion(question.question);
  if (
    !(await confirmDeletion(
      name,
      isLive(state.value, id),
      countVotes(state.value, lessonId, id),
      id,
    ))
  )
    return;
  const votes = countVotes(state.value, lessonId, id);
  const kept = copyQuestions(lessonId, (_, own) => own === id);
  lessonSelect.current?.focus();
  await send("delete_poll", { poll_id: id });
  if (openedDraft.value.id === id && !findUnsavedDraft(id)) switchToLesson(lessonId);
  offerUndo({ name, votes, restore: () => restoreQuestions(kept, returnToLesson(lessonId)) });
}

export async function deleteDeck(tag: string, name: string, lesson_id: string): Promise<void> {
  const live = state.value._questions[state.value.current ?? ""]?.page?.deck === tag;
  if (!(await confirmDeletion(name, live, 0))) return;
  const before = state.value.lessons[lesson_id];
  const kept = copyQuestions(lesson_id, ({ page }) => page?.deck === tag);
  lessonSelect.current?.focus();
  await send("remove_deck", { lesson_id, tag });
  const restore = async () => {
    const into = returnToLesson(lesson_id);
    await restoreMaterial(into, before, tag);
    await restoreQuestions(kept, into);
  };
  offerUndo({ name, votes: 0, restore });
}

export async function deleteHandout({ tag, name }: Handout, lesson_id: string): Promise<void> {
  const before = state.value.lessons[lesson_id];
  lessonSelect.current?.focus();
  await send("remove_handout", { lesson_id, tag });
  offerUndo({
    name,
    votes: 0,
    restore: () => restoreMaterial(returnToLesson(lesson_id), before, tag),
  });
}

export async function deleteLesson(id: string): Promise<void> {
  const { lessons, lesson, current } = state.value;
  const [name, tag, votes] = [
    getLessonTitle(lessons[id]),
    reuseTag(id),
    countVotes(state.value, id),
  ];
  if (!(await confirmDeletion(name, id === lesson && !!current, votes))) return;
  const [before, kept] = [state.value.lessons[id], copyQuestions(id, ({ quick }) => !quick)];
  await send("delete_lesson", { lesson_id: id });
  const restore = async () => {
    const [made, title] = [`l${tag}`, before?._title];
    if (!(made in state.value.lessons)) await send("create_lesson", { tag, title });
    chosenLesson.value = made;
    await restoreMaterial(made, before);
    await restoreQuestions(kept, made);
    if (before?._on_phones) await send("slides_on_phones", { lesson_id: made, on: true });
  };
  offerUndo({ name, votes, restore });
}

async function undoDeletion(one: Deletion): Promise<void> {
  lessonSelect.current?.focus();
  await one.restore();
  withdrawUndo(one);
}

export function UndoNote(): VNode {
  const [last] = deletions.value;
  return (
    <p class="edit-note" role="status">
      {last && (
        <>
          <span class="deleted-name">{t("deletedNamed", last.name)}</span>
          <Button class="quiet" data-testid="undo-delete" onPress={() => undoDeletion(last)}>
            {t(last.votes ? "bringBackBare" : "bringBack")}
          </Button>
        </>
      )}
    </p>
  );
}
