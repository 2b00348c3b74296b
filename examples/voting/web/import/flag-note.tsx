// Says that the lesson has flagged questions, and leads to them.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { flags, getFlag, getOwnFlag, hasFileQuestion, openFlags } from "../model/flags";
import { getLessonTitle } from "../model/lessons";
import { goTo, viewedLessonId } from "../model/place";
import { state } from "../model/server";
import { Button, Problems } from "../ui/controls";
import { showNotice } from "../ui/notice";
import { useStableDuringPress } from "../ui/stable-value";
import type { ReviewRow } from "./block-row";
import { isFromLatestImport, showLatestImport } from "./import-files";
import { groupLessonParts } from "./pairing";
import { Review } from "./review";

/** Returns the questions of the viewed lesson, and of the other lessons that its file became. */
function listFileIds(): string[] {
  const { lessons } = state.value;
  const titles = Object.entries(lessons).map(([id, one]): [string, string] => [
    id,
    getLessonTitle(one),
  ]);
  const parts = groupLessonParts(titles).find((ids) => ids.includes(viewedLessonId.value)) ?? [];
  return parts.flatMap((id) => lessons[id]?._order ?? []);
}

/** Shows the flagged questions. Their source is there only until a reload or the next import. */
async function reviewFlags(): Promise<void> {
  goTo("edit");
  const waiting = (state.value.lessons[viewedLessonId.value]?._order ?? []).filter(getFlag);
  if (waiting.every(isFromLatestImport)) return showLatestImport(true);
  const ids = hasFileQuestion.value ? listFileIds() : waiting;
  await openFlags(ids);
  const rows = ids.filter(getFlag).map((id): ReviewRow => ({
    block: { id, why: getOwnFlag(id), line: 0, lines: [], fate: "question" },
  }));
  showNotice(
    <div class="report">
      <Problems>
        <Review rows={rows} />
      </Problems>
    </div>,
  );
}

export function FlagNote({ handle = "today-flags" }: { handle?: string }): VNode | null {
  const length = useStableDuringPress(Object.keys(flags.value).length);
  const asksOfFile = useStableDuringPress(hasFileQuestion.value);
  if (length === 0 && !asksOfFile) return null;
  return (
    <p class="edit-note">
      {asksOfFile && `${t("flagFile")} `}
      {length > 0 && `${t("flagCount", length)} `}
      <Button class="quiet" data-testid={handle} onPress={reviewFlags}>
        {t("flagReview")}
      </Button>
    </p>
  );
}
