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
import { canShareBallots } from "../classes/column-sharing";
import { loadRun, addRightAnswers } from "../classes/runs";
import { foldSittings } from "./column-fold";
import { listSittingIds } from "../classes/column-links";
import { normalizeName } from "../rules/roll";
import { connection, state } from "../model/server";
import { fileArrivals } from "../model/stored-files";
import { showNotice } from "../ui/notice";
import { copyMarking, foldCatchUps, isCatchUpRun } from "./catch-up-marks";
import type { Ignored } from "./catch-up-marks";
import { findOriginalId, listCatchUpIds } from "./catch-up-runs";
import type { MarkedRun } from "./marks";
import { MissingLessons } from "./missing-lessons";
import { buildColumn, buildTerm } from "./term";
import type { Term } from "./term";

/** The pause between two loads, since every vote is a change. */
const RELOAD_PAUSE_MS = 300;

/**
 * Loads a run's class, unless it has none, or its list is out of reach. Rejects if marks would be
 * missing, since a sitting or a catch-up of the run cannot be read.
 */
async function tryLoadClass({ id, name }: Run): Promise<LoadedClass | undefined> {
  const isStranded = !connection.status().bridges.length && !state.peek()._archive[id]?.file;
  if (!normalizeName(name) || isStranded) return undefined;
  const group = await loadClass(name);
  const parts = new Set(listSittingIds(id).flatMap((one) => listCatchUpIds(one).concat(one)));
  if (group.unread.some(({ run }) => parts.has(run.id)))
    throw new MissingLessonsError(group.unread);
  if (hasList(group) && (group.unread.length === 0 || id === state.peek().run.id)) return group;
  showNotice(`${t("namesAsThen")} ${describeUnread(group.unread)}`);
  return undefined;
}

/** Returns a run as its class has it. Loading that may have matched its students with the list. */
const findLoaded = (group: LoadedClass | undefined, run: ArchivedRun): ArchivedRun =>
  group?.runs.find(({ id }) => id === run.id) ?? run;

/** Folds some runs of a class into one, with their right answers and their catch-ups. */
export async function foldColumn(
  sittings: ArchivedRun[],
  { runs, list }: Pick<LoadedClass, "runs" | "list">,
): Promise<MarkedRun> {
  const keyed = await Promise.all(sittings.map(addRightAnswers));
  const [first, ...later] = keyed.map((run) => foldCatchUps(run, runs, list).run);
  if (!first) throw new Error(t("unknown_run"));
  return { ...foldSittings([first, ...later], list), list };
}

/** Returns the sittings of a run's column, as its class has them. */
export const findSittings = ({ runs }: LoadedClass, id: string): ArchivedRun[] =>
  listSittingIds(id).flatMap((one) => runs.find((run) => run.id === one) ?? []);

/** Loads a column without its class. Without the laptop, today's sitting is better than none. */
async function loadWithoutClass(saved: ArchivedRun): Promise<MarkedRun> {
  const ids = listSittingIds(saved.id);
  if (ids.length === 1) return addRightAnswers(saved);
  const sittings = await Promise.all(ids.map(loadRun)).catch(() => undefined);
  if (!sittings) return { ...(await addRightAnswers(saved)), lacksSittings: true };
  const students = sittings.flatMap(({ names }) => Object.entries(names._students ?? {}));
  return foldColumn(sittings, { runs: [], list: Object.fromEntries(students) });
}

/** Loads a run's column with its right answers, and its students as they are called today. */
export async function loadMarkedRun(id: string): Promise<MarkedRun> {
  if (findOriginalId(id)) return (await loadCatchUp(id)).run;
  const saved = await loadRun(id);
  const isAlone = listSittingIds(id).length === 1 && !listCatchUpIds(id).length;
  const isWhole = id === state.peek().run.id && !lacksList.peek() && isAlone;
  const group = isWhole ? undefined : await tryLoadClass(saved);
  if (!group) return loadWithoutClass(saved);
  const sittings = findSittings(group, id);
  return foldColumn(sittings.length > 0 ? sittings : [saved], group);
}

export interface LoadedCatchUp {
  run: MarkedRun;
  /** Missing if the class does not have it. */
  original?: ArchivedRun;
  ignored: Ignored[];
  /** The questions whose ballots do not fit the original's. */
  changed: string[];
}

/** Loads a catch-up with its original's right answers, and finds what of it does not count. */
export async function loadCatchUp(id: string): Promise<LoadedCatchUp> {
  const saved = await loadRun(id);
  const group = await tryLoadClass(saved);
  const run = await addRightAnswers(findLoaded(group, saved));
  if (!group) return { run, ignored: [], changed: [] };
  const { runs, list } = group;
  const found = runs.find((one) => one.id === run.names._catch_up);
  if (!found) return { run: { ...run, list }, ignored: [], changed: [] };
  const original = await addRightAnswers(found);
  return {
    run: { ...copyMarking(run, original), list },
    original,
    ignored: foldCatchUps(original, runs, list).ignored.filter(({ catchUp }) => catchUp === id),
    changed: Object.entries(run.polls).flatMap(([pollId, asked]) => {
      const poll = original.polls[pollId];
      return !asked.voters || (poll && canShareBallots(asked, poll)) ? [] : asked.question;
    }),
  };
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
  for (const run of runs.filter((one) => !isCatchUpRun(one))) {
    const sittings = findSittings(group, run.id);
    if (sittings[0] && sittings[0] !== run) continue;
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
