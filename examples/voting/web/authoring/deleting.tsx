// Deletes lessons and their parts, and brings them back. Their votes cannot come back.

/* oxlint-disable no-await-in-loop -- what comes back keeps its order */

import { signal } from "@preact/signals";
import { createRef } from "preact";
import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { membersOf } from "../model/drafts";
import { isLive, opening, questionsOf, titleOf, votesIn } from "../model/lessons";
import { chosenLesson, viewedId } from "../model/place";
import { newTag, send, state } from "../model/server";
import { pace } from "../model/throttle";
import { Button } from "../ui/controls";
import { dialog } from "../ui/dialog";
import { opened, turnTo } from "./editor";
import { unsavedOf } from "./unsaved-drafts";

/** After an hour, the laptop deletes a file that no lesson has. */
const OFFER_MS = 1_800_000;
const SLIDES_AT_ONCE = 50;

interface Deleted {
  name: string;
  votes: number;
  /** It can be repeated after a failure. */
  restore: () => Promise<void>;
}

/** The latest first. */
const deleted = signal<Deleted[]>([]);
/** It takes the focus from a button that goes. */
export const lessonChoice = createRef<HTMLSelectElement>();

/** What comes back gets its old id if it can, since drafts and archived classes know it by that. */
const tagOf = (id: string): string => (/^.[a-z]{8}$/.test(id) ? id.slice(1) : newTag());

function offer(one: Deleted): void {
  deleted.value = [one, ...deleted.value];
  setTimeout(() => withdraw(one), OFFER_MS);
}

function withdraw(one: Deleted): void {
  deleted.value = deleted.value.filter((other) => other !== one);
}

function agreed(name: string, live: boolean, votes: number): Promise<boolean> {
  const parts = [t("deleteNamed", name), live && t("isLive"), votes && t("deletesVotes", votes)];
  return dialog(parts.filter(Boolean).join(" "), t("delete"));
}

interface Kept {
  tag: string;
  question: Question;
  /** Its place in the lesson. */
  at: number;
}

function keep(lessonId: string, wanted: (question: Question, id: string) => boolean): Kept[] {
  const order = state.value.lessons[lessonId]?._order ?? [];
  return questionsOf(state.value, lessonId)
    .filter(([id, question]) => wanted(question, id))
    .map(([id, question]) => ({ tag: tagOf(id), question, at: order.indexOf(id) }));
}

/** Slides that follow one another go together. A question may fill a message by itself. */
async function recreate(kept: Kept[], lesson_id: string): Promise<void> {
  const left = kept.filter(({ tag }) => !(`p${tag}` in state.value._questions));
  while (left[0]) {
    const { at } = left[0];
    const end = left.findIndex((one, step) => !one.question.page || one.at !== at + step);
    const questions = left
      .splice(0, Math.min(SLIDES_AT_ONCE, end < 0 ? left.length : end || 1))
      .map(({ tag, question }) => Object.assign(membersOf(question), { tag }));
    await pace();
    await send("add_polls", { lesson_id, questions, at });
  }
}

/** Gives a lesson the PDFs and handouts that it had `before`, or `only` one of them. */
async function refill(lesson_id: string, before?: Lesson, only?: string): Promise<void> {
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
function returnTo(lessonId: string): string {
  if (lessonId in state.value.lessons) chosenLesson.value = lessonId;
  return viewedId.value;
}

export async function deleteQuestion(id: string, lessonId: string): Promise<void> {
  const question = state.value._questions[id];
  if (!question) return;
  const name = opening(question.question);
  if (!(await agreed(name, isLive(state.value, id), votesIn(state.value, lessonId, id)))) return;
  const votes = votesIn(state.value, lessonId, id);
  const kept = keep(lessonId, (_, own) => own === id);
  lessonChoice.current?.focus();
  await send("delete_poll", { poll_id: id });
  if (opened.value.id === id && !unsavedOf(id)) turnTo(lessonId);
  offer({ name, votes, restore: () => recreate(kept, returnTo(lessonId)) });
}

export async function deleteDeck(tag: string, name: string, lesson_id: string): Promise<void> {
  const live = state.value._questions[state.value.current ?? ""]?.page?.deck === tag;
  if (!(await agreed(name, live, 0))) return;
  const before = state.value.lessons[lesson_id];
  const kept = keep(lesson_id, ({ page }) => page?.deck === tag);
  lessonChoice.current?.focus();
  await send("remove_deck", { lesson_id, tag });
  const restore = async () => {
    const into = returnTo(lesson_id);
    await refill(into, before, tag);
    await recreate(kept, into);
  };
  offer({ name, votes: 0, restore });
}

export async function deleteHandout({ tag, name }: Handout, lesson_id: string): Promise<void> {
  const before = state.value.lessons[lesson_id];
  lessonChoice.current?.focus();
  await send("remove_handout", { lesson_id, tag });
  offer({ name, votes: 0, restore: () => refill(returnTo(lesson_id), before, tag) });
}

export async function deleteLesson(id: string): Promise<void> {
  const { lessons, lesson, current } = state.value;
  const [name, tag, votes] = [titleOf(lessons[id]), tagOf(id), votesIn(state.value, id)];
  if (!(await agreed(name, id === lesson && !!current, votes))) return;
  const [before, kept] = [state.value.lessons[id], keep(id, ({ quick }) => !quick)];
  await send("delete_lesson", { lesson_id: id });
  const restore = async () => {
    const [made, title] = [`l${tag}`, before?._title];
    if (!(made in state.value.lessons)) await send("create_lesson", { tag, title });
    chosenLesson.value = made;
    await refill(made, before);
    await recreate(kept, made);
    if (before?._on_phones) await send("slides_on_phones", { lesson_id: made, on: true });
  };
  offer({ name, votes, restore });
}

async function undo(one: Deleted): Promise<void> {
  lessonChoice.current?.focus();
  await one.restore();
  withdraw(one);
}

export function UndoDeleting(): VNode {
  const [last] = deleted.value;
  return (
    <p class="edit-note" role="status">
      {last && (
        <>
          <span class="deleted-name">{t("deletedNamed", last.name)}</span>
          <Button class="quiet" data-testid="undo-delete" onPress={() => undo(last)}>
            {t(last.votes ? "bringBackBare" : "bringBack")}
          </Button>
        </>
      )}
    </p>
  );
}
