// Gives a class and its list to a run that began without them. Its names and answers stay.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { isAwaitingList } from "../classes/awaited-list";
import { lacksList, pastRuns, sendList } from "../classes/class-store";
import { normalizeName } from "../rules/roll";
import { lesson, send, state } from "../model/server";
import { Button } from "../ui/controls";
import { waitUntil } from "../ui/wait-until";
import { askForClass, checkClassName } from "./class-dialog";
import { CodeField, followsOtherClass, isAccessDecided, suggestCode } from "./code-field";
import { isSameClass, runId, runName } from "./current-run";
import { isListPending, isShuttingOut, scheduleCodeChange, scheduleList } from "./pending";

/** Whether the class in progress is without its latest list, and none is on its way. */
export const needsList = computed(() => lacksList.value && !isListPending());

/** Whether a class has students from outside the run in progress. */
export const hasEarlierStudents = (name: string): boolean =>
  normalizeName(name) !== "" &&
  [
    ...pastRuns.value,
    ...Object.values(state.value._classes ?? {}).filter(({ edits }) => edits.length > 0),
  ].some((one) => isSameClass(one.name, name));

/**
 * Files the run in progress under a class. Resolves to whether its list follows: it is held back
 * while the phones of another class may be inside.
 */
export async function nameRun(typed: string): Promise<boolean> {
  const [run_id, name] = [runId.value, checkClassName(typed)];
  const isSafe = !followsOtherClass(name);
  await send("rename_run", { name, run_id });
  await waitUntil(() => runId.value !== run_id || runName.value !== "");
  if (isSafe) scheduleList(run_id, runName.value);
  return isSafe;
}

/** Gives the class in progress its list. Asks first if another class's phones may be inside. */
export async function offerList(): Promise<void> {
  const [id, name] = [runId.value, runName.value];
  if (isAccessDecided()) return sendList();
  const fields = (
    <>
      <p>{t("listPrivate")}</p>
      <CodeField suggested={suggestCode(name, "same")} />
    </>
  );
  const answer = await askForClass(t("startStudents"), fields, t("listUse"));
  if (!answer) return;
  void scheduleCodeChange(answer.code);
  scheduleList(id, name);
}

const admitByName = () => send("await_list", { run: runId.value, by_name: true });

/** Says how students get in while the list's files are missing. Only the teacher waives codes. */
function AwaitedList(): VNode {
  const { codes_required } = lesson.value.names;
  return (
    <>
      <p data-testid="list-awaited">
        {t(codes_required ? "codesAwaited" : "listAwaited", runName.value)}
      </p>
      {codes_required && (
        <Button data-testid="admit-by-name" onPress={admitByName}>
          {t("admitByName")}
        </Button>
      )}
      <p>{t("filesComeBack")}</p>
    </>
  );
}

export const MissingListNote = (): VNode => (
  <div class="fold lacking small">
    {isAwaitingList(runId.value) ? <AwaitedList /> : <p>{t("listLacking", runName.value)}</p>}
    {isShuttingOut() ? (
      <p>{t("listAfterCode")}</p>
    ) : (
      <Button data-testid="use-list" onPress={offerList}>
        {t("listUse")}
      </Button>
    )}
  </div>
);
