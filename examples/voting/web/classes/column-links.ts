// Finds the runs that share a column of the term, without loading them (records/sittings.py).

import { computed } from "@preact/signals";
import { pastRuns } from "./class-store";
import { findRunInState, summarizeRun } from "./runs";
import type { RunSummary } from "./runs";
import { lesson, send, state } from "../model/server";

/** A column's runs, the earliest first. The first gives the column its id and its date. */
export type Column = [RunSummary, ...RunSummary[]];

/** Returns the id at which a run's links end. That run may have been deleted. */
function followLinks(id: string, runs: Map<string, RunSummary>): string {
  const seen = new Set<string>();
  let last = id;
  for (let next: string | null | undefined = id; next; next = runs.get(next)?.column?.of) {
    // Two laptops may have linked two runs to each other.
    if (seen.has(next)) return [...seen].slice([...seen].indexOf(next)).sort()[0] ?? next;
    seen.add((last = next));
  }
  return last;
}

/** Returns each run's column. `runs` has the earliest first. */
function groupSittings(runs: RunSummary[]): Map<string, Column> {
  const byId = new Map(runs.map((run) => [run.id, run]));
  const [byEnd, byRun] = [new Map<string, Column>(), new Map<string, Column>()];
  for (const run of runs) {
    const end = `${run.class_id} ${followLinks(run.id, byId)}`;
    const column = byEnd.get(end);
    if (column) column.push(run);
    else byEnd.set(end, [run]);
    byRun.set(run.id, byEnd.get(end) ?? [run]);
  }
  return byRun;
}

/** Changes when the run in progress may belong to another column. A vote leaves it alone. */
const currentPlace = computed(() => {
  const { id, _name, _date } = state.value.run;
  return JSON.stringify([id, _name, _date, lesson.value.names._column]);
});

const columns = computed(() => {
  const now = currentPlace.value && findRunInState(state.peek(), state.peek().lesson);
  const runs = [...(now ? [summarizeRun(now)] : []), ...pastRuns.value];
  runs.reverse();
  return groupSittings(runs);
});

/** Returns the runs of a run's column, the earliest first. An unknown run has none. */
export const listSittings = (id: string): RunSummary[] => columns.value.get(id) ?? [];

export const listSittingIds = (id: string): string[] => {
  const ids = listSittings(id).map((run) => run.id);
  return ids.length > 0 ? ids : [id];
};

/** Returns the columns that a class has for a lesson, the latest first. */
export const listLessonColumns = (classId: string, lessonId: string): Column[] =>
  [...new Set(columns.value.values())]
    .filter(([first]) => first.class_id === classId && first.lesson_id === lessonId)
    .filter(([first]) => first.name)
    .sort(([a], [b]) => (b.date ?? Infinity) - (a.date ?? Infinity));

/** Compares runs so that the earliest is first, and one that has not begun is last. */
export const byDate = (a: Pick<Run, "date">, b: Pick<Run, "date">): number =>
  (a.date ?? Infinity) - (b.date ?? Infinity);

/**
 * Returns, by run, the new links that make one column of some runs, and of no others that were
 * linked through them. A link to an earlier one of them is as good as one to the first.
 */
export function planLinks(runs: RunSummary[]): Map<string, string | null> {
  const sorted = [...runs].sort(byDate);
  return new Map(
    sorted.flatMap(({ id, column }, at): [string, string | null][] => {
      const [of, wanted] = [column?.of ?? null, (at > 0 && sorted[0]?.id) || null];
      const isLinked = of === wanted || sorted.slice(0, at).some((run) => run.id === of);
      return isLinked ? [] : [[id, wanted]];
    }),
  );
}

async function linkRuns(runs: RunSummary[]): Promise<void> {
  for (const [run_id, column] of planLinks(runs)) {
    // oxlint-disable-next-line no-await-in-loop -- the first must be free before others follow it
    await send("join_run", { run_id, column });
  }
}

/** Joins the columns of two runs. */
export const joinColumns = (id: string, other: string): Promise<void> =>
  linkRuns([...listSittings(id), ...listSittings(other)]);

/** Gives a sitting a column of its own. */
export async function separateSitting(id: string): Promise<void> {
  const all = listSittings(id);
  await linkRuns(all.filter((run) => run.id !== id));
  await linkRuns(all.filter((run) => run.id === id));
}

/** Makes a run that has just begun a further sitting of another's column. */
export async function addSitting(id: string, earlier: string): Promise<void> {
  const [first] = listSittings(earlier);
  await send("join_run", { run_id: id, column: first?.column?.of ?? first?.id ?? earlier });
}
