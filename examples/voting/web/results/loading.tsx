// Loads what the results show, and loads it again when the state changes or files come.

import type { ComponentChildren, VNode } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { explain, t } from "/lib/words.js";
import {
  describeUnread,
  hasList,
  lacksList,
  loadClass,
  MissingLessonsError,
} from "../classes/class-store";
import type { LoadedClass } from "../classes/class-store";
import { loadRun, addRightAnswers } from "../classes/runs";
import { foldSittings } from "./column-fold";
import { listSittingIds } from "../classes/column-links";
import { normalizeName } from "../rules/roll";
import type { StudentList } from "../rules/roll";
import { connection, state } from "../model/server";
import { fileArrivals } from "../model/stored-files";
import { showNotice } from "../ui/notice";
import { upgradeCatchUps } from "./catch-up-upgrade";
import { settleHandMarks } from "./hand-marks";
import type { MarkedRun } from "./marks";
import { MissingLessons } from "./missing-lessons";
import { buildColumn, buildTerm } from "./term";
import type { Term } from "./term";

/** The pause between two loads, since every vote is a change. */
const RELOAD_PAUSE_MS = 300;

/**
 * Loads a run's class, unless it has none, or its list is out of reach. Rejects if marks would be
 * missing, since a sitting of the run cannot be read.
 */
async function tryLoadClass({ id, name }: Run): Promise<LoadedClass | undefined> {
  const isStranded = !connection.status().bridges.length && !state.peek()._archive[id]?.file;
  if (!normalizeName(name) || isStranded) return undefined;
  const group = await loadClass(name);
  const parts = new Set(listSittingIds(id));
  if (group.unread.some(({ run }) => parts.has(run.id)))
    throw new MissingLessonsError(group.unread);
  if (hasList(group) && (group.unread.length === 0 || id === state.peek().run.id)) return group;
  showNotice(`${t("namesAsThen")} ${describeUnread(group.unread)}`);
  return undefined;
}

/** Folds some runs of a class into one, with their right answers and their marks by hand. */
export async function foldColumn(
  sittings: ArchivedRun[],
  { list }: Pick<LoadedClass, "list">,
): Promise<MarkedRun> {
  const keyed = await Promise.all(sittings.map(addRightAnswers));
  const [first = keyed[0], ...later] = upgradeCatchUps(keyed, list);
  if (!first) throw new Error(t("unknown_run"));
  const folded = foldSittings([first, ...later], list);
  return { ...settleHandMarks(folded, [first, ...later], list), list };
}

/** Returns the sittings of a run's column, as its class has them. */
export const findSittings = ({ runs }: LoadedClass, id: string): ArchivedRun[] =>
  listSittingIds(id).flatMap((one) => runs.find((run) => run.id === one) ?? []);

export interface LoadedSittings {
  /** They have their right answers. */
  sittings: ArchivedRun[];
  list: StudentList;
  /** The column has others, which cannot be read now. */
  lacksSittings?: true;
}

/** Loads a column without its class. Without the laptop, today's sitting is better than none. */
async function loadWithoutClass(saved: ArchivedRun): Promise<LoadedSittings> {
  const ids = listSittingIds(saved.id);
  const all =
    ids.length === 1 ? [saved] : await Promise.all(ids.map(loadRun)).catch(() => undefined);
  const sittings = all ?? [saved];
  const students = sittings.flatMap(({ names }) => Object.entries(names._students ?? {}));
  return { sittings, list: Object.fromEntries(students), ...(!all && { lacksSittings: true }) };
}

/** Loads the sittings of a run's column, and its students as they are called today. */
export async function loadSittings(id: string): Promise<LoadedSittings> {
  const saved = await loadRun(id);
  const isWhole =
    id === state.peek().run.id && !lacksList.peek() && listSittingIds(id).length === 1;
  const group = isWhole ? undefined : await tryLoadClass(saved);
  const found = group ? findSittings(group, id) : [];
  const loaded = group
    ? { sittings: found.length > 0 ? found : [saved], list: group.list }
    : await loadWithoutClass(saved);
  return { ...loaded, sittings: await Promise.all(loaded.sittings.map(addRightAnswers)) };
}

/** Loads a run's column, ready to be marked. */
export async function loadMarkedRun(id: string): Promise<MarkedRun> {
  const { sittings, list, lacksSittings } = await loadSittings(id);
  return { ...(await foldColumn(sittings, { list })), ...(lacksSittings && { lacksSittings }) };
}

export type ProgressCallback = (done: number, all: number) => void;

/** Loads a class's term. Rejects while a lesson cannot be read, since all totals would be wrong. */
export async function loadTerm(
  name: string,
  onProgress: ProgressCallback,
): Promise<{ term: Term }> {
  const group = await loadClass(name, onProgress);
  const { runs, list, unread } = group;
  if (unread.length) throw new MissingLessonsError(unread);
  const columns = [];
  for (const run of runs) {
    const sittings = findSittings(group, run.id);
    if (sittings[0] && sittings[0] !== run) continue;
    if (upgradeCatchUps([run, ...sittings.slice(1)], list).length === 0) continue;
    // oxlint-disable-next-line no-await-in-loop -- the page reacts between two lessons
    const [folded] = await Promise.all([
      foldColumn([run, ...sittings.slice(1)], group),
      new Promise((resolve) => setTimeout(resolve)),
    ]);
    columns.push(buildColumn(folded, list));
  }
  return { term: buildTerm(columns, list) };
}

interface Props<Value> {
  /** For another job, give the component another key. */
  job: (onProgress: ProgressCallback) => Promise<Value>;
  children: (value: Value) => ComponentChildren;
}

export function Loader<Value>({ job, children }: Props<Value>): VNode {
  const [result, setResult] = useState<{ value?: Value; error?: unknown }>({});
  const [share, setShare] = useState(0);
  const again = useRef(() => {});
  useEffect(() => {
    let [due, working, first] = [false, false, true];
    async function work(): Promise<void> {
      due = working;
      if (working) return;
      working = true;
      const loading = job((done, all) => first && setShare(done / all));
      setResult(
        await loading.then(
          (value) => ({ value }),
          (error: unknown) => ({ error }),
        ),
      );
      first = false;
      await new Promise((resolve) => setTimeout(resolve, RELOAD_PAUSE_MS));
      working = false;
      if (due) again.current();
    }
    again.current = () => void work();
    const stops = [state.subscribe(again.current), fileArrivals.subscribe(again.current)];
    return () => stops.forEach((stop) => stop());
  }, []);

  if (result.value) return <>{children(result.value)}</>;
  if (result.error instanceof MissingLessonsError)
    return <MissingLessons lessons={result.error.lessons} />;
  if (!result.error)
    return <progress value={share} aria-label={t("loadingResults")} data-testid="loading" />;
  return (
    <p class="problem" role="alert">
      {explain(result.error)}{" "}
      <button type="button" class="quiet" onClick={again.current}>
        {t("loadAgain")}
      </button>
    </p>
  );
}
