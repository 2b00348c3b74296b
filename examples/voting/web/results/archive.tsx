// The list of earlier lessons, a row for each column, with the buttons that act on them.

import { computed, useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useEffect } from "preact/hooks";
import { t } from "/lib/words.js";
import { classNames, pastRuns } from "../classes/class-store";
import { fileColumn } from "../classes/filing";
import { countStudents } from "../classes/head-counts";
import { describeRun, formatDate } from "../classes/runs";
import type { RunSummary } from "../classes/runs";
import { GoOnButton } from "./go-on-button";
import { listSittingIds, listSittings } from "../classes/column-links";
import { send, state } from "../model/server";
import { fileArrivals } from "../model/stored-files";
import { TITLE_CHARS } from "../rules/generated";
import { Button } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { MoreButtons } from "../ui/more";
import { useSearch } from "../ui/search";
import { describeExcessLength } from "../ui/text";
import { SaveButtons } from "./export";
import { showRun } from "./run-results";
import { VerdictLine } from "./verdict";

/** The first run of each column that has one which is not in progress, the latest first. */
export const pastColumns = computed(() =>
  pastRuns.value.filter(({ id }) => listSittingIds(id)[0] === id),
);

const classes = computed(() => state.value._classes);

/** Returns today's numbers of students by run, which come in class by class, the latest first. */
function useHeadCounts(): Map<string, number> {
  const counts = useSignal(new Map<string, number>());
  useEffect(() => {
    let isOutdated = false;
    async function count(): Promise<void> {
      for (const name of classNames.peek()) {
        // The stored numbers will do while the laptop is away.
        // oxlint-disable-next-line no-await-in-loop -- the page reacts between two classes
        const found = await countStudents(name).catch(() => new Map<string, number>());
        if (isOutdated) return;
        if (found.size > 0) counts.value = new Map([...counts.peek(), ...found]);
      }
    }
    void count();
    return () => void (isOutdated = true);
  }, [pastRuns.value, classes.value, fileArrivals.value]);
  return counts.value;
}

/** Draws the list. `saving` is the button that saves a term as a file. */
export function Archive({ saving }: { saving: VNode }): VNode {
  const [search, runs] = useSearch(t("findRun"), pastColumns.value, describeRun);
  const counts = useHeadCounts();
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
          <RunRow key={run.id} run={run} counts={counts} />
        ))}
      </ol>
    </>
  );
}

function askToDelete(run: RunSummary): Promise<boolean> {
  const ids = listSittingIds(run.id);
  if (ids.includes(state.peek().run.id)) throw new Error(t("deleteInProgress"));
  const texts = [t("deleteRunSure", describeRun(run))];
  if (ids.length > 1) texts.push(t("deleteSittings", ids.length));
  const remove = (): Promise<unknown> =>
    Promise.all(ids.map((run_id) => send("delete_run", { run_id })));
  return showDialog(texts.join(" "), t("delete"), remove);
}

function RunButtons({ run }: { run: RunSummary }): VNode {
  const row = describeRun(run);
  const view = (): void => showRun(run);
  const move = (): Promise<boolean> => askClassName(run.name, (name) => fileColumn(run.id, name));
  const first = (
    <>
      <Button class="quiet" data-testid="archive-view" row={row} onPress={view}>
        {t("viewResults")}
      </Button>
      <GoOnButton id={run.id} row={row} />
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

function RunRow({ run, counts }: { run: RunSummary; counts: Map<string, number> }): VNode {
  const describeStudents = ({ id, students }: RunSummary): string =>
    t("runStudents", counts.get(id) ?? students);
  // A sitting that has not begun has neither a date nor students.
  const sittings = listSittings(run.id).filter(({ date }) => date !== null);
  const facts =
    sittings.length > 1
      ? sittings.map((one) => `${formatDate(one.date)} (${describeStudents(one)})`)
      : [formatDate(run.date), describeStudents(run), t("runQuestions", run.questions)];
  if (sittings.some(({ paused }) => paused)) facts.push(t("runPaused"));
  return (
    <li data-testid="archived-run" data-run-id={run.id}>
      <div>
        <h3>
          <bdi>{run.title || t("untitled")}</bdi>
          {run.name && " · "}
          <bdi>{run.name}</bdi>
        </h3>
        <p class="soft small">{facts.join(" · ")}</p>
        <VerdictLine id={run.id} />
      </div>
      <RunButtons run={run} />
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
