// The list of earlier lessons, a row for each column, with the buttons that act on them.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { classNames, pastRuns } from "../classes/class-store";
import { describeRun, formatDate } from "../classes/runs";
import type { RunSummary } from "../classes/runs";
import { GoOnButton } from "./go-on-button";
import { listSittingIds, listSittings } from "../classes/column-links";
import { send, state } from "../model/server";
import { TITLE_CHARS } from "../rules/generated";
import { Button } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { MoreButtons } from "../ui/more";
import { useSearch } from "../ui/search";
import { describeExcessLength } from "../ui/text";
import { CatchUpResults } from "./catch-up-results";
import { fileWithCatchUps, findOriginalId, listCatchUpIds } from "./catch-up-runs";
import { SaveButtons } from "./export";
import { showRun } from "./run-results";
import { VerdictLine } from "./verdict";

/** The first run of each column that has one which is not in progress, the latest first. */
export const pastColumns = computed(() =>
  pastRuns.value.filter(({ id }) => listSittingIds(id)[0] === id),
);

/** Draws the list. `saving` is the button that saves a term as a file. */
export function Archive({ saving }: { saving: VNode }): VNode {
  const [search, runs] = useSearch(t("findRun"), pastColumns.value, describeRun);
  return (
    <>
      <div class="row">
        <h2>{t("archive")}</h2>
        {search}
        {saving}
      </div>
      {pastRuns.value.length === 0 && <p class="soft">{t("archiveEmpty")}</p>}
      <ol class="records">
        {runs.map((run) => (
          <RunRow key={run.id} run={run} />
        ))}
      </ol>
    </>
  );
}

function showCatchUp(run: RunSummary): void {
  void showDialog(
    <div class="marking sheet">
      <h2>{describeRun(run)}</h2>
      <CatchUpResults id={run.id} />
    </div>,
  );
}

function askToDelete(run: RunSummary): Promise<boolean> {
  const ids = listSittingIds(run.id);
  if (ids.includes(state.peek().run.id)) throw new Error(t("deleteInProgress"));
  const texts = [t("deleteRunSure", describeRun(run))];
  if (ids.length > 1) texts.push(t("deleteSittings", ids.length));
  if (ids.flatMap(listCatchUpIds).length) texts.push(t("catchUpDeleteToo"));
  const remove = (): Promise<unknown> =>
    Promise.all(ids.map((run_id) => send("delete_run", { run_id })));
  return showDialog(texts.join(" "), t("delete"), remove);
}

function RunButtons({ run, isCatchUp }: { run: RunSummary; isCatchUp: boolean }): VNode {
  const row = describeRun(run);
  const view = (): void => (isCatchUp ? showCatchUp(run) : showRun(run));
  const move = (): Promise<boolean> =>
    askClassName(run.name, (name) => fileWithCatchUps(run.id, name));
  const first = (
    <>
      <Button class="quiet" data-testid="archive-view" row={row} onPress={view}>
        {t("viewResults")}
      </Button>
      {!isCatchUp && <GoOnButton id={run.id} row={row} />}
    </>
  );
  return (
    <MoreButtons first={first} row={row}>
      <SaveButtons id={run.id} handles="archive" row={row} />
      <Button class="quiet" data-testid="move-run" row={row} onPress={move}>
        {t("changeClass")}
      </Button>
      <Button class="quiet" data-testid="delete-run" row={row} onPress={() => askToDelete(run)}>
        {t("delete")}
      </Button>
    </MoreButtons>
  );
}

function RunRow({ run }: { run: RunSummary }): VNode {
  const isCatchUp = !!findOriginalId(run.id);
  // A sitting that has not begun has neither a date nor students.
  const sittings = listSittings(run.id).filter(({ date }) => date !== null);
  const facts =
    sittings.length > 1
      ? sittings.map(({ date, students }) => `${formatDate(date)} (${t("runStudents", students)})`)
      : [formatDate(run.date), t("runStudents", run.students), t("runQuestions", run.questions)];
  if (sittings.some(({ paused }) => paused)) facts.push(t("runPaused"));
  return (
    <li data-testid="archived-run" data-run-id={run.id}>
      <div>
        <h3>
          <bdi>{run.title || t("untitled")}</bdi>
          {run.name && " · "}
          <bdi>{run.name}</bdi>
          {isCatchUp && (
            <>
              {" "}
              <span class="remark" data-testid="catch-up-label">
                {t("catchUpLabel")}
              </span>
            </>
          )}
        </h3>
        <p class="soft small">{facts.join(" · ")}</p>
        <VerdictLine id={run.id} />
      </div>
      <RunButtons run={run} isCatchUp={isCatchUp} />
    </li>
  );
}

export function askClassName(now: string, use: (name: string) => unknown): Promise<boolean> {
  const field = (
    <label class="correction">
      {t("className")}
      <input
        class="field"
        name="name"
        data-testid="class-name"
        list="all-classes"
        dir="auto"
        autocomplete="off"
        defaultValue={now}
      />
      <datalist id="all-classes">
        {classNames.peek().map((name) => (
          <option value={name} />
        ))}
      </datalist>
    </label>
  );
  return showDialog(field, t("save"), (form) => {
    const name = (form.get("name") as string).trim();
    if (describeExcessLength(name, TITLE_CHARS))
      throw new Error(describeExcessLength(name, TITLE_CHARS));
    return use(name);
  });
}
