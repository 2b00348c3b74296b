// Tracks which draft is in the form. Every change is stored at once, so the teacher can turn to
// anything else, and come back.

import { computed, signal } from "@preact/signals";
import { createRef } from "preact";
import { same } from "/lib/polls.js";
import { explain } from "/lib/words.js";
import { toDraft } from "../model/drafts";
import { fieldsToDraft, draftToFields } from "../model/fields";
import type { EditedDraft, Fields } from "../model/fields";
import { applyStrictDefault } from "../model/giveaway";
import { readPicture } from "../model/pictures";
import { chosenLesson, goTo, place, viewedLessonId } from "../model/place";
import { createTag, state } from "../model/server";
import { deleteDraft, storeDraft, unsavedDrafts, findUnsavedDraft } from "./unsaved-drafts";
import type { UnsavedDraft } from "./unsaved-drafts";

/** A page that is opened this soon after a change goes on with that draft, in whichever lesson. */
const RECENT_MS = 3_600_000;

interface OpenedDraft {
  id: string;
  lesson: string;
  /** The saved question. While the form is the same, there is nothing to keep. */
  original?: EditedDraft;
}

export const openedDraft = signal<OpenedDraft>({ id: "", lesson: "" });
export const fields = signal(draftToFields({ kind: "single", question: "", options: [] }));
/** What the teacher herself has written and chosen. Only that is stored. */
const written = computed(() => fieldsToDraft(fields.value));
/** Whether the draft changes a question, and is no new one. */
export const editing = computed(() => openedDraft.value.id in state.value._questions);
/** The question as it would be saved. A stored one never becomes strict by itself. */
export const draft = computed(() =>
  editing.value ? written.value : applyStrictDefault(written.value),
);
/** Whether the teacher has confirmed that each of a One answer question's ticks earns the mark. */
export const acceptsEachTick = signal(false);
export const problem = signal("");
export const discarded = signal<UnsavedDraft | undefined>(undefined);
/** Whether a question is being saved. What is typed meanwhile would not be part of it. */
export const locked = signal(false);
export const questionField = createRef<HTMLTextAreaElement>();

/** Resolves once a picture that was just chosen is part of the draft. */
export let pictureTaken = Promise.resolve();
/** The picture that was chosen last, so that a slow one does not land in another draft. */
let latestPicture: File | undefined;

/** Whether two drafts are equal. A picture's text is long, so it is not turned into JSON. */
const isSameDraft = (a: EditedDraft, b: EditedDraft): boolean =>
  a.picture?.source === b.picture?.source &&
  same({ ...a, picture: a.picture?.alt }, { ...b, picture: b.picture?.alt });

const isBlank = ({ question, options, picture, accepted, explanation }: EditedDraft): boolean =>
  !question.trim() && options.length === 0 && !picture && !accepted?.length && !explanation;

/** Whether students can choose only one option, although several are ticked. */
export const hasRivalTicks = ({ kind, options }: EditedDraft): boolean =>
  kind === "single" && options.filter(({ right }) => right).length > 1;

export function changeFields(changes: Partial<Fields>): void {
  fields.value = { ...fields.value, ...changes };
  const { id, lesson, original } = openedDraft.value;
  if (original ? isSameDraft(original, written.value) : isBlank(written.value)) deleteDraft(id);
  else storeDraft({ id, lesson, at: Date.now(), draft: written.value });
  problem.value = "";
  discarded.value = undefined;
}

export function takePicture(file: File): void {
  async function take(): Promise<void> {
    const source = await readPicture(file);
    const alt = fields.value.picture?.alt ?? "";
    if (latestPicture === file) changeFields({ picture: { alt, source }, shared: undefined });
  }
  latestPicture = file;
  pictureTaken = take().catch((error) => void (problem.value = explain(error)));
}

type FormContent = OpenedDraft & { draft: EditedDraft };

function fillForm({ draft: content, ...which }: FormContent): void {
  openedDraft.value = which;
  fields.value = draftToFields(content);
  acceptsEachTick.value = !!which.original && hasRivalTicks(which.original);
  problem.value = "";
  locked.value = false;
  discarded.value = latestPicture = undefined;
}

export function createBlankDraft(lesson: string): FormContent {
  return { id: createTag(), lesson, draft: { kind: fields.value.kind, question: "", options: [] } };
}

/** Fills the form with a lesson's new question: the one that was begun, or a blank one. */
export function switchToLesson(lesson: string): void {
  const isNew = (one: UnsavedDraft) => one.lesson === lesson && !state.value._questions[one.id];
  fillForm(unsavedDrafts.value.find(isNew) ?? createBlankDraft(lesson));
}

function resumeDraft(one: FormContent): void {
  fillForm(one.lesson in state.value.lessons ? one : { ...one, lesson: viewedLessonId.value });
  chosenLesson.value = openedDraft.value.lesson;
}

export function openDraft(one: FormContent): void {
  resumeDraft(one);
  goTo("edit");
  questionField.current?.focus();
}

export async function openQuestion(id: string, lesson: string): Promise<void> {
  const question = state.value._questions[id];
  const content = findUnsavedDraft(id)?.draft ?? (question && (await toDraft(question)));
  if (!content) return openDraft(createBlankDraft(lesson));
  openDraft(
    findUnsavedDraft(id) ?? {
      id,
      lesson,
      draft: content,
      original: fieldsToDraft(draftToFields(content)),
    },
  );
}

/** Drops a draft. After an edit, the new question that it interrupted comes back. */
export function dropDraft({ id, lesson }: OpenedDraft, edited: boolean): void {
  deleteDraft(id);
  if (openedDraft.value.id !== id) return;
  if (edited) switchToLesson(lesson);
  else fillForm(createBlankDraft(lesson));
}

/** Opens the first draft, and from then on follows the lesson that the teacher looks at. */
export function startEditor(): void {
  const [newest] = unsavedDrafts.value;
  if (newest && Date.now() - newest.at < RECENT_MS) resumeDraft(newest);
  else switchToLesson(viewedLessonId.value);

  viewedLessonId.subscribe((lesson) => {
    if (openedDraft.value.lesson === lesson) return;
    // Another page may change the lesson. Nothing is taken from under the teacher's fingers.
    const focused = questionField.current?.form?.contains(document.activeElement);
    if (!(focused && document.hasFocus() && place.value === "edit")) switchToLesson(lesson);
    else if (!editing.value) {
      openedDraft.value = { ...openedDraft.value, lesson };
      changeFields({});
    }
  });

  // Whoever looks at the class's lesson goes along when the class moves on.
  let before = "";
  computed(() => state.value.lesson).subscribe((lesson) => {
    if (chosenLesson.value === before) chosenLesson.value = undefined;
    before = lesson;
  });
}
