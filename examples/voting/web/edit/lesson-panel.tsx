// The lesson that the teacher looks at, and the drafts of all lessons.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { same } from "/lib/polls.js";
import { explain, t } from "/lib/words.js";
import { deleteLesson, lessonChoice, UndoDeleting } from "../authoring/deleting";
import { blank, open, opened, turnTo } from "../authoring/editor";
import { unsaved } from "../authoring/unsaved-drafts";
import { lookAt } from "../handover/handover";
import { Files } from "../import/file-controls";
import { MOST } from "../model/fields";
import { opening, titleOf } from "../model/lessons";
import { chosenLesson, viewedId } from "../model/place";
import { newTag, send, state } from "../model/server";
import { Button } from "../ui/controls";
import { warn } from "../ui/notice";
import { tooLong } from "../ui/text";
import { Material } from "./material";
import { Questions } from "./question-list";

let lastTitles: Record<string, string> = {};
/** By lesson. It is the same object until a title changes. */
const titles = computed(() => {
  const lessons = Object.entries(state.value.lessons);
  const now = Object.fromEntries(lessons.map(([id, one]) => [id, titleOf(one)]));
  return same(now, lastTitles) ? lastTitles : (lastTitles = now);
});
const inProgress = computed(() => state.value.lesson);
const savedTitle = computed(() => state.value.lessons[viewedId.value]?._title ?? "");

const complain = (error: unknown): void => warn(explain(error));

async function createLesson(): Promise<void> {
  const [tag, before] = [newTag(), viewedId.value];
  const made = Promise.all([send("create_lesson", { tag }), lookAt(`l${tag}`)]);
  turnTo(`l${tag}`); // at once, so that what is typed next belongs to that lesson
  await made.catch((error) => {
    chosenLesson.value = before;
    turnTo(before);
    throw error;
  });
}

function choose(id: string): void {
  turnTo(id);
  lookAt(id).catch(complain);
}

export const LessonPanel = (): VNode => (
  <section class="panel" aria-labelledby="lesson-heading">
    <h2 id="lesson-heading">{t("lesson")}</h2>
    <select
      id="lessons"
      class="field"
      data-testid="lessons"
      aria-labelledby="lesson-heading"
      ref={lessonChoice}
      value={viewedId.value}
      onChange={(event) => choose(event.currentTarget.value)}
    >
      {Object.entries(titles.value).map(([id, title]) => (
        <option key={id} value={id}>
          {title}
        </option>
      ))}
    </select>
    {viewedId.value !== inProgress.value && (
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
        <Title />
        <div class="row">
          <Button data-testid="new-lesson" onPress={createLesson}>
            {t("newLesson")}
          </Button>
          <Button id="delete-lesson" onPress={() => deleteLesson(viewedId.value)}>
            {t("delete")}
          </Button>
        </div>
        <Files />
      </div>
    </details>
    <Material />
    <UndoDeleting />
    <Questions />
    <Button id="add" data-testid="add-question" onPress={() => open(blank(opened.value.lesson))}>
      {t("addQuestion")}
    </Button>
  </section>
);

function rename(title: string): void {
  if (tooLong(title, MOST.title)) warn(tooLong(title, MOST.title));
  else send("rename_lesson", { lesson_id: viewedId.value, title }).catch(complain);
}

/** It follows the server, except while the teacher is in it. */
function Title(): VNode {
  const field = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    const input = field.current;
    if (input && input !== document.activeElement) input.value = savedTitle.value;
  }, [savedTitle.value, viewedId.value]);
  return (
    <label>
      {t("name")}
      <input
        class="field"
        data-testid="lesson-title"
        dir="auto"
        ref={field}
        onChange={(event) => rename(event.currentTarget.value)}
      />
    </label>
  );
}

/** It also lists those of a lesson that is gone. */
export const Drafts = (): VNode => (
  <section
    id="unsaved"
    class="panel"
    aria-labelledby="drafts-heading"
    hidden={unsaved.value.length === 0}
  >
    <h2 id="drafts-heading">{t("drafts")}</h2>
    <ul id="drafts" class="polls">
      {unsaved.value.map((one) => (
        <li key={one.id} data-opened={opened.value.id === one.id || undefined}>
          <button class="opening" data-testid="draft" dir="auto" onClick={() => open(one)}>
            {opening(one.draft.question).trim() || t(`${one.draft.kind}Kind`)}
          </button>
          {one.lesson !== viewedId.value && (
            <bdi class="soft small">{titles.value[one.lesson]}</bdi>
          )}
        </li>
      ))}
    </ul>
  </section>
);
