// The button that lets an earlier class go on with its lesson.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { goOnWithRun } from "../handover/handover";
import { Button } from "../ui/controls";

async function goOn(id: string): Promise<void> {
  if (!(await goOnWithRun(id))) return;
  // The button may be in a dialog, which would go on showing marks.
  for (const dialog of document.querySelectorAll("dialog")) dialog.close();
}

export const GoOnButton = ({ id, row }: { id: string; row?: string }): VNode => (
  <Button class="quiet" data-testid="go-on-with" row={row} onPress={() => goOn(id)}>
    {t(row ? "goOn" : "goOnLesson")}
  </Button>
);
