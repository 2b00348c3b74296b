// Imports lessons. Files are read in this page, so right answers leave it only sealed.

/* oxlint-disable no-await-in-loop -- a connection may send only 100 requests a second */

import { signal, untracked } from "@preact/signals";
import type { VNode } from "preact";
import type { Columns, Report } from "/ftweb/questions.js";
import { explain, t } from "/lib/words.js";
import { correctedIds } from "../authoring/saving";
import { countVotes } from "../model/lessons";
import { chosenLesson, goTo, stageOnly, viewedLessonId } from "../model/place";
import { loadReader } from "../model/question-reader";
import type { Reader } from "../model/question-reader";
import { send, state } from "../model/server";
import { sendThrottled } from "../model/throttle";
import { Button, Problems } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { notice, showNotice } from "../ui/notice";
import { addLessons, readReports, waitForState } from "./add-lessons";
import type { ImportOutcome } from "./add-lessons";
import type { ReviewRow } from "./block-row";
import { ColumnPicker } from "./column-picker";
import { forgetLessonChoice, viewImportedLesson } from "./lesson-choice";
import { importPdf, isPdf } from "./pdf";
import { findReplaceableLessons, getCommonTitle, replaceLessons } from "./replace-lessons";
import { FileReport } from "./report";
import { Review } from "./review";

interface Import {
  files: File[];
  reader: Reader;
  outcomes: ImportOutcome[];
  /** What was wrong with PDFs among the files. */
  complaints: string[];
  /** The lessons that there were before, the one that the class was in, and the viewed one. */
  before: { lessons: string[]; lesson: string; viewed: string };
}

/** How often the progress is drawn. More would slow the import down. */
const PROGRESS_MS = 150;
const progress = signal({ done: 0, total: 0 });
/**
 * The latest import. Another notice may take the place of its report, and the teacher can come back
 * to it.
 */
const latestImport = signal<Import | undefined>(undefined);
let stopped = false;
let queue: Promise<unknown> = Promise.resolve();

/** Does the `work` once the earlier work is done, so that no import is lost. */
function enqueue<Result>(work: () => Promise<Result>): Promise<Result> {
  forgetLessonChoice();
  return (queue = queue.then(work, work));
}

/** Resolves once the imports that have begun are done. */
export const waitForImports = (): Promise<unknown> => queue;

function showError(error: unknown): false {
  showNotice(explain(error));
  return false;
}

/** Imports files and reports what happened. Resolves to whether any question was imported. */
export function importFiles(files: File[]): Promise<boolean> {
  if (!stageOnly.value) goTo("edit");
  return enqueue(() => runImport(files)).catch(showError);
}

async function runImport(given: File[]): Promise<boolean> {
  const files: File[] = [];
  const complaints: string[] = [];
  for (const file of given) {
    if (await isPdf(file)) {
      showNotice("");
      await importPdf(file);
      if (typeof notice.value === "string" && notice.value) complaints.push(notice.value);
    } else files.push(file);
  }
  if (files.length === 0) {
    showNotice(complaints.join(" "));
    return false;
  }
  const { lessons, lesson } = state.value;
  const before = { lessons: Object.keys(lessons), lesson, viewed: viewedLessonId.value };
  const outcomes = await readAndAddLessons(() => readReports(files));
  await showImport({ files, reader: await loadReader(), outcomes, complaints, before }, outcomes);
  return outcomes.some((one) => one.lessons.length > 0);
}

async function readAndAddLessons(read: () => Promise<Report[]>): Promise<ImportOutcome[]> {
  progress.value = { done: 0, total: 0 };
  stopped = false;
  showNotice(<Progress />);
  const reader = await loadReader();
  const reports = await read();
  const total = reports.reduce((sum, { questions }) => sum + questions.length, 0);
  let [done, drawn] = [0, 0];
  function advance(): boolean {
    done++;
    if (performance.now() > drawn + PROGRESS_MS)
      [progress.value, drawn] = [{ done, total }, performance.now()];
    return !stopped;
  }
  const outcomes: ImportOutcome[] = [];
  for (const report of reports) outcomes.push(await addLessons(report, reader, advance));
  return outcomes;
}

/** Turns to the first lesson of the `news`, and shows the import's report. */
async function showImport(made: Import, news: ImportOutcome[]): Promise<void> {
  const [first] = news.flatMap(({ lessons }) => lessons);
  const last = news.flatMap(({ blocks }) => blocks.value.flatMap(({ id }) => id ?? [])).pop();
  latestImport.value = made;
  if (first) await viewImportedLesson(first);
  if (last && !news[0]?.replaced) await waitForState((now) => last in now._questions);
  showLatestImport();
}

/** Shows the latest report. For a check, the flagged questions come before the samples. */
export const showLatestImport = (isCheck = false): void =>
  latestImport.value &&
  showNotice(<ImportReport key={latestImport.value} made={latestImport.value} isCheck={isCheck} />);

const replaceOutcome = (made: Import, old: ImportOutcome, now: ImportOutcome): Promise<void> =>
  showImport({ ...made, outcomes: made.outcomes.map((one) => (one === old ? now : one)) }, [now]);

async function deleteLessons({ before }: Import, lessons: string[]): Promise<void> {
  if (lessons.includes(state.value.lesson) && before.lesson in state.value.lessons) {
    await send("select_lesson", { lesson_id: before.lesson });
  }
  for (const lesson_id of lessons) {
    if (lesson_id in state.value.lessons) await sendThrottled("delete_lesson", { lesson_id });
  }
}

/** Whether a lesson has had a class, or has more than a file of questions gives it. */
function isUsed(lesson: string): boolean {
  const { lessons, polls, _paused, _questions } = state.value;
  const hasMore = lessons[lesson]?._order.some((id) => id in polls || _questions[id]?.page);
  return lesson in _paused || !!hasMore || Object.keys(lessons[lesson]?._handouts ?? {}).length > 0;
}

/**
 * Resolves to whether imported lessons may be deleted. It asks if one has been used or changed
 * since.
 */
async function confirmRemoval(outcomes: ImportOutcome[]): Promise<boolean> {
  const [now, lessons] = [state.value, outcomes.flatMap((one) => one.lessons)];
  const ids = new Set(outcomes.flatMap(({ blocks }) => blocks.value).map(({ id }) => id));
  const touched = (id: string) => !ids.has(id) || correctedIds.has(id);
  if (!lessons.some((id) => isUsed(id) || now.lessons[id]?._order.some(touched))) return true;
  const votes = lessons.reduce((sum, id) => sum + countVotes(now, id), 0);
  return showDialog(`${t("undoUsed")} ${votes > 0 ? t("deletesVotes", votes) : ""}`, t("delete"));
}

const listUndoable = ({ outcomes }: Import): ImportOutcome[] =>
  outcomes.filter(({ lessons, replaced }) => lessons.length > 0 && !replaced);

async function undoImport(made: Import): Promise<void> {
  if (!(await confirmRemoval(listUndoable(made)))) return;
  await deleteLessons(
    made,
    listUndoable(made).flatMap(({ lessons }) => lessons),
  );
  chosenLesson.value = latestImport.value = undefined;
  showNotice(<p class="report">{t("undone")}</p>);
}

async function importWithColumns(
  made: Import,
  old: ImportOutcome,
  columns: Columns,
): Promise<void> {
  const [{ file }, sheet] = [old.report, old.report.table?.sheet ?? ""];
  const reports = await readReports(made.files, [{ ...columns, file, sheet }]);
  const report = reports.find((one) => one.file === file && one.table?.sheet === sheet);
  if (!report?.questions.length) throw new Error(t("columnsNone"));
  if (!(await confirmRemoval([old]))) return;
  await deleteLessons(made, old.lessons);
  const [now = old] = await readAndAddLessons(() => Promise.resolve([report]));
  await replaceOutcome(made, old, now).catch(showError);
}

async function replaceWithCopy(made: Import, copy: ImportOutcome, family: string[]): Promise<void> {
  const now = await replaceLessons(copy, family);
  if (!now) return;
  await deleteLessons(
    made,
    copy.lessons.filter((id) => !isUsed(id)),
  );
  await replaceOutcome(made, copy, now);
}

function Progress(): VNode {
  const { done, total } = progress.value;
  return (
    <div class="report row">
      <Button data-testid="stop-import" onPress={() => (stopped = true)}>
        {t("cancel")}
      </Button>
      {t("importing")}
      <progress aria-label={t("importing")} {...(total > 0 && { value: done, max: total })} />
      <span aria-hidden="true">{total > 0 && `${done} / ${total}`}</span>
    </div>
  );
}

const listReviewRows = ({ outcomes }: Import): ReviewRow[] =>
  outcomes
    .filter(({ report }) => report.table?.sure !== false)
    .flatMap((outcome) => outcome.blocks.value.map((block) => ({ block, outcome })));

export const isFromLatestImport = (id: string): boolean =>
  !!latestImport.value?.outcomes.some(({ blocks }) =>
    blocks.value.some((one) => one.id === id && (one.why || one.facts?.length)),
  );

function ImportReport({ made, isCheck }: { made: Import; isCheck: boolean }): VNode {
  const rows = listReviewRows(made);
  return (
    <div class="report">
      {listUndoable(made).length > 0 && (
        <Button data-testid="undo-import" onPress={() => enqueue(() => undoImport(made))}>
          {t("undoImport")}
        </Button>
      )}
      {made.complaints.map((said) => (
        <p class="problem">{said}</p>
      ))}
      {made.outcomes.map((outcome) => (
        <Problems>
          <FileReport outcome={outcome} codes={made.reader} />
          <ImportOffers made={made} outcome={outcome} />
        </Problems>
      ))}
      {rows.length > 0 && <Review rows={rows} isCheck={isCheck} />}
    </div>
  );
}

/**
 * Offers to replace an older lesson, or to pick a table's columns. It does not follow the state:
 * the search for lessons would run at every vote.
 */
function ImportOffers({ made, outcome }: { made: Import; outcome: ImportOutcome }): VNode {
  const [{ table }, { lessons, viewed }] = [outcome.report, made.before];
  if (outcome.replaced) return <p>{t("replaceDone", getCommonTitle(outcome.lessons))}</p>;
  const buttons = untracked(() =>
    findReplaceableLessons(outcome, lessons, viewed).map((family) => (
      <Button
        class="quiet"
        data-testid="replace-lesson"
        onPress={() => enqueue(() => replaceWithCopy(made, outcome, family))}
      >
        {t("replaceLesson", getCommonTitle(family))}
      </Button>
    )),
  );
  return (
    <>
      <div class="row">{buttons}</div>
      {table && (
        <details open={!table.sure}>
          <summary class="small" data-testid="pick-columns">
            {t("columnsPick")}
          </summary>
          <ColumnPicker
            table={table}
            known={made.reader.ROLES}
            onPick={(columns) => enqueue(() => importWithColumns(made, outcome, columns))}
          />
        </details>
      )}
    </>
  );
}

export const LatestImportButton = (): VNode => (
  <Button
    class="quiet"
    data-testid="last-import"
    hidden={!latestImport.value}
    onPress={() => showLatestImport()}
  >
    {t("reviewLatest")}
  </Button>
);
