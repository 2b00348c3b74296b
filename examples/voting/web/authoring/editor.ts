// Which draft is in the form. Every change is kept at once, so the teacher can turn to anything
// else, and come back.

import { computed, signal } from "@preact/signals";
import { createRef } from "preact";
import { same } from "/lib/polls.js";
import { explain } from "/lib/words.js";
import { toDraft } from "../model/drafts";
import { draftOf, fieldsOf } from "../model/fields";
import type { Edited, Fields } from "../model/fields";
import { readPicture } from "../model/pictures";
import { chosenLesson, goTo, place, viewedId } from "../model/place";
import { newTag, state } from "../model/server";
import { forget, keep, unsaved, unsavedOf } from "./unsaved-drafts";
import type { Unsaved } from "./unsaved-drafts";

/** A page that is opened this soon after a change goes on with that draft, in whichever lesson. */
const RECENT_MS = 3_600_000;

interface Opened {
  id: string;
  lesson: string;
  /** The saved question. While the form is the same, there is nothing to keep. */
  original?: Edited;
}

export const opened = signal<Opened>({ id: "", lesson: "" });
export const fields = signal(fieldsOf({ kind: "single", question: "", options: [] }));
export const draft = computed(() => draftOf(fields.value));
/** Whether the draft changes a question, and is no new one. */
export const editing = computed(() => opened.value.id in state.value._questions);
export const problem = signal("");
export const discarded = signal<Unsaved | undefined>(undefined);
/** What is typed while a question is being saved would not be part of it. */
export const locked = signal(false);
export const questionField = createRef<HTMLTextAreaElement>();

/** Resolves once a picture that was just chosen is part of the draft. */
export let pictureTaken = Promise.resolve();
/** So that a slow picture does not land in another draft. */
let awaited: File | undefined;

/** A picture's text is long, so it is not turned into JSON. */
const isSame = (a: Edited, b: Edited): boolean =>
  a.picture?.source === b.picture?.source &&
  same({ ...a, picture: a.picture?.alt }, { ...b, picture: b.picture?.alt });

const isBlank = ({ question, options, picture, accepted, explanation }: Edited): boolean =>
  !question.trim() && options.length === 0 && !picture && !accepted?.length && !explanation;

export function change(changes: Partial<Fields>): void {
  fields.value = { ...fields.value, ...changes };
  const { id, lesson, original } = opened.value;
  if (original ? isSame(original, draft.value) : isBlank(draft.value)) forget(id);
  else keep({ id, lesson, at: Date.now(), draft: draft.value });
  problem.value = "";
  discarded.value = undefined;
}

export function takePicture(file: File): void {
  async function take(): Promise<void> {
    const source = await readPicture(file);
    const alt = fields.value.picture?.alt ?? "";
    if (awaited === file) change({ picture: { alt, source }, shared: undefined });
  }
  awaited = file;
  pictureTaken = take().catch((error) => void (problem.value = explain(error)));
}

type Filling = Opened & { draft: Edited };

function fill({ draft: content, ...which }: Filling): void {
  opened.value = which;
  fields.value = fieldsOf(content);
  problem.value = "";
  locked.value = false;
  discarded.value = awaited = undefined;
}

export function blank(lesson: string): Filling {
  return { id: newTag(), lesson, draft: { kind: fields.value.kind, question: "", options: [] } };
}

/** Goes on with a lesson's new question. */
export function turnTo(lesson: string): void {
  const isNew = (one: Unsaved) => one.lesson === lesson && !state.value._questions[one.id];
  fill(unsaved.value.find(isNew) ?? blank(lesson));
}

function resume(one: Filling): void {
  fill(one.lesson in state.value.lessons ? one : { ...one, lesson: viewedId.value });
  chosenLesson.value = opened.value.lesson;
}

export function open(one: Filling): void {
  resume(one);
  goTo("edit");
  questionField.current?.focus();
}

export async function openQuestion(id: string, lesson: string): Promise<void> {
  const question = state.value._questions[id];
  const content = unsavedOf(id)?.draft ?? (question && (await toDraft(question)));
  if (!content) return open(blank(lesson));
  open(unsavedOf(id) ?? { id, lesson, draft: content, original: draftOf(fieldsOf(content)) });
}

/** Drops a draft. After an edit, the new question that it interrupted comes back. */
export function leave({ id, lesson }: Opened, edited: boolean): void {
  forget(id);
  if (opened.value.id !== id) return;
  if (edited) turnTo(lesson);
  else fill(blank(lesson));
}

/** Opens the first draft, and from then on follows the lesson that the teacher looks at. */
export function begin(): void {
  const [newest] = unsaved.value;
  if (newest && Date.now() - newest.at < RECENT_MS) resume(newest);
  else turnTo(viewedId.value);

  viewedId.subscribe((lesson) => {
    if (opened.value.lesson === lesson) return;
    // Another page may change the lesson. Nothing is taken from under the teacher's fingers.
    const focused = questionField.current?.form?.contains(document.activeElement);
    if (!(focused && document.hasFocus() && place.value === "edit")) turnTo(lesson);
    else if (!editing.value) {
      opened.value = { ...opened.value, lesson };
      change({});
    }
  });

  // Whoever looks at the class's lesson goes along when the class moves on.
  let before = "";
  computed(() => state.value.lesson).subscribe((lesson) => {
    if (chosenLesson.value === before) chosenLesson.value = undefined;
    before = lesson;
  });
}
