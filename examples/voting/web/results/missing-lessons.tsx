// Says which of a class's lessons cannot be read, and what brings them back.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import type { UnreadLesson } from "../classes/class-store";
import { describeRun } from "../classes/runs";

export const MissingLessons = ({ lessons }: { lessons: UnreadLesson[] }): VNode => (
  <section class="fold lacking" role="status" data-testid="missing-lessons">
    <h3>{t("lessonsMissing", lessons.length)}</h3>
    {[...new Set(lessons.map(({ reason }) => reason))].map((reason) => (
      <div key={reason}>
        <p>{reason}</p>
        <ul class="scroller small" tabIndex={0}>
          {lessons.map(
            (one) => one.reason === reason && <li key={one.run.id}>{describeRun(one.run)}</li>,
          )}
        </ul>
      </div>
    ))}
    <p>{t("filesComeBack")}</p>
    <p class="soft small">{t("lessonsLost")}</p>
  </section>
);
