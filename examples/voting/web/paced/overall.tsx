// The progress bar of a self-paced lesson.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { paced, progress } from "./state";

/** Shows how far the class has got, without names. */
export function OverallProgress(): VNode {
  const { share, finished, students } = progress.value;
  return (
    <>
      <progress class="overall" value={share} aria-label={t("gridTitle")} />
      {paced.value?.ended ? t("ended") : t("pacedFinished", finished, students)}
    </>
  );
}
