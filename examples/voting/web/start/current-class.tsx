// The panel of the class in progress.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { lacksList } from "../classes/class-store";
import { inWords } from "../classes/runs";
import { begun, NAME_LENGTH, over, runDate, runId, runName } from "../handover/current-run";
import { endClass, giveList } from "../handover/handover";
import { isListDue, isShuttingOut } from "../handover/pending";
import { showResults } from "../model/results-tab";
import { lesson, online, send } from "../model/server";
import { Button, useAttempt } from "../ui/controls";
import { tooLong } from "../ui/text";
import { NameList } from "./attendees";

const title = computed(() => lesson.value._title || t("untitled"));
const listDue = computed(isListDue);

export const Current = (): VNode => (
  <section id="runs" class="panel current" aria-labelledby="class-heading">
    <h2 id="class-heading">{t(over.value ? "startLast" : "classNow")}</h2>
    <p class="soft small" data-testid="run-date">
      <bdi>{title}</bdi> · {begun.value ? inWords(runDate.value) : t("notBegun")}
    </p>
    <Rename key={runId.value} />
    <LackingList />
    <p class="attendance">
      {t("startOnline")}{" "}
      <b id="participants" data-testid="participants">
        {online}
      </b>
    </p>
    <NameList />
    <div class="row">
      <Button class="quiet" data-testid="to-students" onPress={() => showResults("students")}>
        {t("startStudents")}
      </Button>
      <Button data-testid="end-class" hidden={!begun.value} onPress={endClass}>
        {t("endClass")}
      </Button>
    </div>
  </section>
);

function Rename(): VNode {
  const [typed, setTyped] = useState<string | undefined>(undefined);
  const { busy, attempt } = useAttempt();

  async function rename(name: string): Promise<void> {
    if (tooLong(name, NAME_LENGTH)) throw new Error(tooLong(name, NAME_LENGTH));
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

function LackingList(): VNode | null {
  if (!lacksList.value || listDue.value || over.value) return null;
  return (
    <div class="fold lacking small">
      <p>{t("listLacking", runName.value)}</p>
      {isShuttingOut() ? (
        <p>{t("listAfterCode")}</p>
      ) : (
        <Button data-testid="use-list" onPress={giveList}>
          {t("listUse")}
        </Button>
      )}
    </div>
  );
}
