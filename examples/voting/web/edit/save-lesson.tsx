// The button that saves the lesson that the teacher looks at as one file.

import type { VNode } from "preact";
import { save } from "/ftweb/files.js";
import { t } from "/lib/words.js";
import { collectOwn } from "../merge/collect";
import { writeCollectionFile } from "../formats/files";
import { getLessonTitle } from "../model/lessons";
import { viewedLessonId } from "../model/place";
import { state } from "../model/server";
import { sanitizeFileName } from "../results/file-names";
import { Button } from "../ui/controls";

async function saveLesson(id: string): Promise<void> {
  const name = sanitizeFileName(getLessonTitle(state.value.lessons[id])) || t("untitled");
  const file = await writeCollectionFile("lesson", await collectOwn({ lessonIds: [id] }));
  save(file, `${name}.ftweb-lesson`);
}

export const SaveLessonButton = (): VNode => (
  <div>
    <Button
      data-testid="save-lesson-file"
      aria-describedby="save-lesson-hint"
      onPress={() => saveLesson(viewedLessonId.value)}
    >
      {t("saveLessonFile")}
    </Button>
    <p id="save-lesson-hint" class="soft small">
      {t("saveLessonHint")}
    </p>
  </div>
);
