// The panel of the class in progress: its name, who has come, and the button that ends it.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { lacksList } from "../classes/class-store";
import { formatDate } from "../classes/runs";
import {
  runHasBegun,
  NAME_LENGTH,
  runIsOver,
  runDate,
  runId,
  runName,
} from "../handover/current-run";
import { endClass, offerList } from "../handover/handover";
import { isListPending, isShuttingOut } from "../handover/pending";
import { showResults } from "../model/results-tab";
import { lesson, onlineCount, send } from "../model/server";
import { Button, useAttempt } from "../ui/controls";
import { describeExcessLength } from "../ui/text";
import { AttendeeList } from "./attendees";

const title = computed(() => lesson.value._title || t("untitled"));
const listPending = computed(isListPending);

export const CurrentClass = (): VNode => (
  <section id="runs" class="panel current" aria-labelledby="class-heading">
    <h2 id="class-heading">{t(runIsOver.value ? "startLast" : "classNow")}</h2>
    <p class="soft small" data-testid="run-date">
      <bdi>{title}</bdi> · {runHasBegun.value ? formatDate(runDate.value) : t("notBegun")}
    </p>
    <ClassNameField key={runId.value} />
    <MissingListNote />
    <p class="attendance">
      {t("startOnline")}{" "}
      <b id="participants" data-testid="participants">
        {onlineCount}
      </b>
    </p>
    <AttendeeList />
    <div class="row">
      <Button class="quiet" data-testid="to-students" onPress={() => showResults("students")}>
        {t("startStudents")}
      </Button>
      <Button data-testid="end-class" hidden={!runHasBegun.value} onPress={endClass}>
        {t("endClass")}
      </Button>
    </div>
  </section>
);

function ClassNameField(): VNode {
  const [typed, setTyped] = useState<string | undefined>(undefined);
  const { busy, attempt } = useAttempt();

  async function rename(name: string): Promise<void> {
    if (describeExcessLength(name, NAME_LENGTH))
      throw new Error(describeExcessLength(name, NAME_LENGTH));
    await send("rename_run", { name: name.trim() });
    setTyped((now) => (now === name ? undefined : now));
  }

  const name = typed ?? runName.value;
  return (
    <label class="rename">
      <span class="soft small">{t("startRename")}</span>
      <input
        class="field"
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

function MissingListNote(): VNode | null {
  if (!lacksList.value || listPending.value || runIsOver.value) return null;
  return (
    <div class="fold lacking small">
      <p>{t("listLacking", runName.value)}</p>
      {isShuttingOut() ? (
        <p>{t("listAfterCode")}</p>
      ) : (
        <Button data-testid="use-list" onPress={offerList}>
          {t("listUse")}
        </Button>
      )}
    </div>
  );
}
