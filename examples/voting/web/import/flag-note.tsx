// Says that the lesson has flagged questions, and leads to them.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { flags } from "../model/flags";
import { goTo } from "../model/place";
import { Button, Problems } from "../ui/controls";
import { warn } from "../ui/notice";
import { useSteady } from "../ui/stable-value";
import type { Row } from "./block-row";
import { isOfLatest, showLatest } from "./import-files";
import { Review } from "./review";

/** The source is there only until a reload or the next import. */
function review(): void {
  goTo("edit");
  if (Object.keys(flags.value).every(isOfLatest)) return showLatest();
  const rows = Object.entries(flags.value).map(([id, why]): Row => ({
    block: { id, why, line: 0, lines: [], fate: "question" },
  }));
  warn(
    <div class="report">
      <Problems>
        <Review rows={rows} />
      </Problems>
    </div>,
  );
}

export function FlagNote({ handle = "today-flags" }: { handle?: string }): VNode | null {
  const length = useSteady(Object.keys(flags.value).length);
  if (length === 0) return null;
  return (
    <p class="edit-note">
      {t("flagCount", length)}{" "}
      <Button class="quiet" data-testid={handle} onPress={review}>
        {t("flagReview")}
      </Button>
    </p>
  );
}
