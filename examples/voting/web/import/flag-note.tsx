// Says that the lesson has flagged questions, and leads to them.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { flags } from "../model/flags";
import { goTo } from "../model/place";
import { Button, Problems } from "../ui/controls";
import { showNotice } from "../ui/notice";
import { useStableDuringPress } from "../ui/stable-value";
import type { ReviewRow } from "./block-row";
import { isFromLatestImport, showLatestImport } from "./import-files";
import { Review } from "./review";

/** Shows the flagged questions. Their source is there only until a reload or the next import. */
function reviewFlags(): void {
  goTo("edit");
  if (Object.keys(flags.value).every(isFromLatestImport)) return showLatestImport();
  const rows = Object.entries(flags.value).map(([id, why]): ReviewRow => ({
    block: { id, why, line: 0, lines: [], fate: "question" },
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
  if (length === 0) return null;
  return (
    <p class="edit-note">
      {t("flagCount", length)}{" "}
      <Button class="quiet" data-testid={handle} onPress={reviewFlags}>
        {t("flagReview")}
      </Button>
    </p>
  );
}
