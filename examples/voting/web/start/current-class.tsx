// The panel of the class in progress: its name, who has come, and the button that ends it.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { formatDate } from "../classes/runs";
import { listSittings } from "../classes/column-links";
import { checkClassName } from "../handover/class-dialog";
import {
  runHasBegun,
  runIsOver,
  runDate,
  runId,
  runLesson,
  runName,
} from "../handover/current-run";
import { endClass } from "../handover/handover";
import { MissingListNote, needsList } from "../handover/naming";
import { isAdmitted } from "../handover/pending";
import { endedRunId, showResults } from "../model/results-tab";
import { lesson, onlineCount, send } from "../model/server";
import { MissingMaterial } from "../slides/missing-material";
import { Button, useAttempt } from "../ui/controls";
import { AttendeeList } from "./attendees";

const title = computed(() => lesson.value._title);
const hasJustEnded = computed(
  () =>
    !!endedRunId.value && endedRunId.value !== runId.value && !runName.value && !runHasBegun.value,
);
const firstSitting = computed(() => listSittings(runId.value).slice(0, -1)[0]);
const heading = computed(() => {
  if (runIsOver.value) return t("startLast");
  return t(runName.value || isAdmitted() ? "classNow" : "classNone");
});

export const CurrentClass = (): VNode => (
  <section id="runs" class="panel current" aria-labelledby="class-heading">
    <h2 id="class-heading">{heading}</h2>
    <ClassNameField key={runId.value} />
    <p class="soft small" data-testid="run-date">
      <bdi>{title}</bdi>
      {title.value && " · "}
      {runHasBegun.value ? formatDate(runDate.value) : t("notBegun")}
    </p>
    {firstSitting.value && (
      <p class="small" data-testid="goes-on">
        {t("goesOnFrom", formatDate(firstSitting.value.date))}
      </p>
    )}
    {hasJustEnded.value && <p role="status">{t("classSaved")}</p>}
    {needsList.value && !runIsOver.value && <MissingListNote />}
    <MissingMaterial lesson={runLesson.value} />
    <p class="attendance">
      {t("startOnline")}{" "}
      <b id="participants" data-testid="participants">
        {onlineCount}
      </b>
    </p>
    <div class="row">
      <Button class="quiet" data-testid="to-students" onPress={() => showResults("students")}>
        {t("startStudents")}
      </Button>
      <Button data-testid="end-class" hidden={!runHasBegun.value} onPress={endClass}>
        {t("endClass")}
      </Button>
    </div>
    <AttendeeList />
  </section>
);

/**
 * The class's name as a title that can be corrected in place. Before a class there is nothing to
 * correct, so it is hidden.
 */
function ClassNameField(): VNode {
  const [typed, setTyped] = useState<string | undefined>(undefined);
  const { busy, attempt } = useAttempt();

  async function rename(name: string): Promise<void> {
    await send("rename_run", { name: checkClassName(name) });
    setTyped((now) => (now === name ? undefined : now));
  }

  const name = typed ?? runName.value;
  return (
    <label
      class="rename"
      title={t("renameClass")}
      hidden={typed === undefined && !name && !runHasBegun.value}
    >
      <span class="soft" aria-hidden="true">
        ✎
      </span>
      <input
        aria-label={t("renameClass")}
        data-testid="run-name"
        dir={name ? "auto" : undefined}
        placeholder={t("startUnnamed")}
        value={name}
        {...busy}
        onInput={(event) => setTyped(event.currentTarget.value)}
        onChange={({ currentTarget }) => attempt(() => rename(currentTarget.value))}
      />
    </label>
  );
}
