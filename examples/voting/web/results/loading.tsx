// Loads what the results show, and loads it again when the state changes.

import type { ComponentChildren, VNode } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { explain, t } from "/lib/words.js";
import { lacksList, loadClass } from "../classes/class-store";
import { loadRun, addRightAnswers } from "../classes/runs";
import { normalizeName } from "../model/names";
import { connection, state } from "../model/server";
import { showNotice } from "../ui/notice";
import type { MarkedRun } from "./marks";
import { buildColumn, buildTerm } from "./term";
import type { Term } from "./term";

/** The pause between two loads, since every vote is a change. */
const RELOAD_PAUSE_MS = 300;

/** Loads a run with its right answers, and its students as they are called today. */
export async function loadMarkedRun(id: string): Promise<MarkedRun> {
  const run = await addRightAnswers(await loadRun(id));
  const { run: now, _archive } = state.peek();
  const isStranded = !connection.status().bridges.length && !_archive[id]?.file;
  if (!normalizeName(run.name) || isStranded || (id === now.id && !lacksList.peek())) return run;
  const { list, problems } = await loadClass(run.name);
  if (problems.length) showNotice(problems.join(" "));
  return { ...run, list };
}

export type ProgressCallback = (done: number, all: number) => void;

export async function loadTerm(
  name: string,
  onProgress: ProgressCallback,
): Promise<{ term: Term; problems: string[] }> {
  const { runs, list, problems } = await loadClass(name, onProgress);
  const columns = [];
  for (const run of runs) {
    // oxlint-disable-next-line no-await-in-loop -- the page reacts between two lessons
    const [ready] = await Promise.all([
      addRightAnswers(run),
      new Promise((resolve) => setTimeout(resolve)),
    ]);
    columns.push(buildColumn(ready, list));
  }
  return { term: buildTerm(columns, list), problems };
}

interface Props<Value> {
  /** For another job, give the component another key. */
  job: (onProgress: ProgressCallback) => Promise<Value>;
  children: (value: Value) => ComponentChildren;
}

export function Loader<Value>({ job, children }: Props<Value>): VNode {
  const [result, setResult] = useState<{ value?: Value; problem?: string }>({});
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
          (error: unknown) => ({ problem: explain(error) }),
        ),
      );
      first = false;
      await new Promise((resolve) => setTimeout(resolve, RELOAD_PAUSE_MS));
      working = false;
      if (due) again.current();
    }
    again.current = () => void work();
    return state.subscribe(again.current);
  }, []);

  if (result.value) return <>{children(result.value)}</>;
  if (!result.problem)
    return <progress value={share} aria-label={t("loadingResults")} data-testid="loading" />;
  return (
    <p class="problem" role="alert">
      {result.problem}{" "}
      <button type="button" class="quiet" onClick={again.current}>
        {t("loadAgain")}
      </button>
    </p>
  );
}
