// The panels for the lesson that the teacher looks at, and for the drafts of all lessons.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { same } from "/lib/polls.js";
import { explain, t } from "/lib/words.js";
import { deleteLesson, lessonSelect, UndoNote } from "../authoring/deleting";
import { createBlankDraft, openDraft, openedDraft, switchToLesson } from "../authoring/editor";
import { unsavedDrafts } from "../authoring/unsaved-drafts";
import { FileControls } from "../import/file-controls";
import { viewChosenLesson } from "../import/lesson-choice";
import { abbreviateQuestion, getLessonTitle } from "../model/lessons";
import { chosenLesson, viewedLessonId } from "../model/place";
import { createTag, send, state } from "../model/server";
import { TITLE_CHARS } from "../rules/generated";
import { Button } from "../ui/controls";
import { showNotice } from "../ui/notice";
import { describeExcessLength } from "../ui/text";
import { Material } from "./material";
import { QuestionList } from "./question-list";
import { SaveLessonButton } from "./save-lesson";

let lastTitles: Record<string, string> = {};
/** The titles, by lesson. It is the same object until a title changes. */
const titles = computed(() => {
  const lessons = Object.entries(state.value.lessons);
  const now = Object.fromEntries(lessons.map(([id, one]) => [id, getLessonTitle(one)]));
  return same(now, lastTitles) ? lastTitles : (lastTitles = now);
});
const inProgress = computed(() => state.value.lesson);
const savedTitle = computed(() => state.value.lessons[viewedLessonId.value]?._title ?? "");

const showError = (error: unknown): void => showNotice(explain(error));

async function createLesson(): Promise<void> {
  const [tag, before] = [createTag(), viewedLessonId.value];
  const made = Promise.all([send("create_lesson", { tag }), viewChosenLesson(`l${tag}`)]);
  switchToLesson(`l${tag}`); // at once, so that what is typed next belongs to that lesson
  await made.catch((error) => {
    chosenLesson.value = before;
    switchToLesson(before);
    throw error;
  });
}

function chooseLesson(id: string): void {
  switchToLesson(id);
  viewChosenLesson(id).catch(showError);
}

export const LessonPanel = (): VNode => (
  <section class="panel" aria-labelledby="lesson-heading">
    <h2 id="lesson-heading">{t("lesson")}</h2>
    <select
      id="lessons"
      class="field"
      data-testid="lessons"
      aria-labelledby="lesson-heading"
      ref={lessonSelect}
      value={viewedLessonId.value}
      onChange={(event) => chooseLesson(event.currentTarget.value)}
    >
      {Object.entries(titles.value).map(([id, title]) => (
        <option key={id} value={id} dir="auto">
          {title}
        </option>
      ))}
    </select>
    {viewedLessonId.value !== inProgress.value && (
      <p id="elsewhere" class="edit-note">
        {t("classIsIn")}{" "}
        <button class="quiet" dir="auto" onClick={() => (chosenLesson.value = undefined)}>
          {titles.value[inProgress.value]}
        </button>
      </p>
    )}
    <details data-testid="manage">
      <summary>{t("manage")}</summary>
      <div class="managing">
        {/* Below the title, "New lesson" would seem to take that for its own. */}
        <div class="row">
          <Button data-testid="new-lesson" onPress={createLesson}>
            {t("newLesson")}
          </Button>
          <Button id="delete-lesson" onPress={() => deleteLesson(viewedLessonId.value)}>
            {t("delete")}
          </Button>
        </div>
        <TitleField />
        <FileControls />
        <SaveLessonButton />
      </div>
    </details>
    <Material />
    <UndoNote />
    <QuestionList />
    <Button
      id="add"
      data-testid="add-question"
      onPress={() => openDraft(createBlankDraft(openedDraft.value.lesson))}
    >
      {t("addQuestion")}
    </Button>
  </section>
);

function renameLesson(title: string): void {
  if (describeExcessLength(title, TITLE_CHARS))
    showNotice(describeExcessLength(title, TITLE_CHARS));
  else send("rename_lesson", { lesson_id: viewedLessonId.value, title }).catch(showError);
}

/** The field for the title. It follows the server, except while the teacher is in it. */
function TitleField(): VNode {
  const field = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    const input = field.current;
    if (input && input !== document.activeElement) input.value = savedTitle.value;
  }, [savedTitle.value, viewedLessonId.value]);
  return (
    <label>
      {t("name")}
      <input
        class="field"
        data-testid="lesson-title"
        dir="auto"
        ref={field}
        onChange={(event) => renameLesson(event.currentTarget.value)}
      />
    </label>
  );
}

/** Lists the unsaved drafts, also those of a lesson that is gone. */
export const DraftsPanel = (): VNode => (
  <section
    id="unsaved"
    class="panel"
    aria-labelledby="drafts-heading"
    hidden={unsavedDrafts.value.length === 0}
  >
    <h2 id="drafts-heading">{t("drafts")}</h2>
    <ul id="drafts" class="polls">
      {unsavedDrafts.value.map((one) => (
        <li key={one.id} data-opened={openedDraft.value.id === one.id || undefined}>
          <button class="opening" data-testid="draft" dir="auto" onClick={() => openDraft(one)}>
            {abbreviateQuestion(one.draft.question).trim() || t(`${one.draft.kind}Kind`)}
          </button>
          {one.lesson !== viewedLessonId.value && (
            <bdi class="soft small">{titles.value[one.lesson]}</bdi>
          )}
        </li>
      ))}
    </ul>
  </section>
);
