// Finds whose marks a change would alter, by marking a copy of the column that has the change.
// It also prepares the column's marks by hand for that change (hand-marks.ts).

import { listRounds } from "/lib/marks.js";
import { amendSitting } from "../classes/amending";
import {
  byDate,
  joinColumns,
  listSittingIds,
  planLinks,
  separateSitting,
} from "../classes/column-links";
import { describeRun, loadRun, summarizeRun } from "../classes/runs";
import { applyAmendment } from "../model/amendments";
import { compareNames } from "../model/compare-names";
import { state } from "../model/server";
import type { StudentList } from "../rules/roll";
import { upgradeCatchUps } from "./catch-up-upgrade";
import { planCovering } from "./hand-marks";
import { foldColumn, loadSittings } from "./loading";
import type { LoadedSittings } from "./loading";
import type { MarkedRun } from "./marks";
import { formatFraction } from "./table-parts";
import { buildColumn } from "./term";

/** The marks by hand of this many students fit into one message, even in the longest lesson. */
const STUDENTS_PER_MESSAGE = 10;

/** A student's marks in a lesson, such as "2/4", or "2/4 + 1/2" in two columns. */
export interface MarkChange {
  lesson: string;
  name: string;
  before: string;
  after: string;
  isByHand: boolean;
  /** Answers would count that she gave after she was shown their keys. */
  isAfterKey: boolean;
}

/** Returns a sitting as it would be after a change. It has its right answers, revealed or not. */
export type Rewrite = (sitting: ArchivedRun) => ArchivedRun | Promise<ArchivedRun>;

/** Counts the answers of a student that wait for the teacher, since she had seen their keys. */
const countHeld = (runs: MarkedRun[], id: string): number =>
  runs
    .flatMap(({ forewarned = [] }) => forewarned)
    .filter(({ student, counts }) => student === id && !counts).length;

function compareColumns(before: MarkedRun[], after: MarkedRun[], list: StudentList): MarkChange[] {
  const [old, made] = [before, after].map((runs) => runs.map((run) => buildColumn(run, list)));
  function describe(columns: typeof old = [], id: string): string {
    const cells = columns.flatMap(({ totals, possible }) => {
      const marks = totals.get(id)?.marks;
      if (!marks && !possible) return [];
      // A column that she has missed lowers her percentage of the term.
      return marks === undefined ? "–" : formatFraction(marks, possible);
    });
    return cells.every((cell) => cell === "–") ? "–" : cells.join(" + ");
  }
  const lesson = before[0] ? describeRun(before[0]) : "";
  return Object.entries(list)
    .map(([id, { name }]) => ({
      lesson,
      name,
      before: describe(old, id),
      after: describe(made, id),
      isByHand: !!old?.some(({ changes }) => typeof changes.get(id)?.hand === "number"),
      isAfterKey: after.length > before.length && countHeld(after, id) < countHeld(before, id),
    }))
    .filter((one) => one.before !== one.after)
    .sort((a, b) => Number(b.isByHand) - Number(a.isByHand) || compareNames(a.name, b.name));
}

/** A column before a change. Its `sittings` have the marks by hand of `plan`, which is not saved. */
interface Prepared extends LoadedSittings {
  column: MarkedRun;
  plan: ReturnType<typeof planCovering>;
}

async function prepareColumn(id: string, other?: MarkedRun): Promise<Prepared> {
  const { sittings, list } = await loadSittings(id);
  const column = await foldColumn(sittings, { list });
  const plan = planCovering(column, upgradeCatchUps(sittings, list), list, other);
  const covered = sittings.map((run) => {
    const marks = plan.get(run.id);
    return marks ? Object.assign({}, run, { names: applyAmendment(run.names, { marks }) }) : run;
  });
  return { column, plan, list, sittings: covered };
}

async function savePlan({ plan }: Prepared): Promise<void> {
  for (const [id, marks] of plan) {
    const left = Object.entries(marks);
    while (left.length > 0) {
      const part = Object.fromEntries(left.splice(0, STUDENTS_PER_MESSAGE));
      // Without a time of its own, this yields to a mark that was changed on another laptop.
      // oxlint-disable-next-line no-await-in-loop -- each may fill a state change
      await amendSitting(id, { marks: part }, 0);
    }
  }
}

/** Returns the id of the run in progress, or of the paused one, that has asked a question. */
export function findAskingRun(pollId: string): string | undefined {
  const { run, polls, _paused } = state.peek();
  return pollId in polls ? run.id : Object.values(_paused).find((one) => pollId in one.polls)?.id;
}

/** Call this before a question of a run gets another weight, or goes. */
export async function coverHandMarks(runId: string | undefined): Promise<void> {
  if (!runId) return;
  const { names } = await loadRun(runId);
  const hasPlain = Object.values(names._amendments?.marks ?? {}).some(
    (marks) => typeof marks === "number",
  );
  if (hasPlain || listSittingIds(runId).length > 1) await savePlan(await prepareColumn(runId));
}

/** Returns whose marks in a run's column would change. */
export async function previewChange(runId: string, rewrite: Rewrite): Promise<MarkChange[]> {
  const { column, sittings, list } = await prepareColumn(runId);
  const changed = await Promise.all(sittings.map(async (run) => rewrite(run)));
  return compareColumns([column], [await foldColumn(changed, { list })], list);
}

/** Returns a run in which each round of a question is changed, or is gone if that gives none. */
export function rewriteQuestion(
  run: ArchivedRun,
  first: string,
  change: (poll: Poll) => Poll | undefined,
): ArchivedRun {
  const rounds = listRounds(run.polls, first);
  const polls = Object.entries(run.polls).flatMap(([id, poll]) => {
    const made = rounds.includes(id) ? change(poll) : poll;
    return made ? [[id, made] as const] : [];
  });
  return { ...run, polls: Object.fromEntries(polls) };
}

/** Returns whose marks would change if a question were deleted from its lesson. */
export async function previewDeletion(pollId: string): Promise<MarkChange[]> {
  const runId = findAskingRun(pollId);
  if (!runId) return [];
  return previewChange(runId, (run) =>
    run.id === runId ? rewriteQuestion(run, pollId, () => undefined) : run,
  );
}

async function prepareJoin(id: string, other: string): Promise<[Prepared, Prepared]> {
  const [own, theirs] = await Promise.all([prepareColumn(id), prepareColumn(other)]);
  return Promise.all([prepareColumn(id, theirs.column), prepareColumn(other, own.column)]);
}

/** Returns runs as they are once they have been made one column. */
function relink(runs: ArchivedRun[]): ArchivedRun[] {
  const links = planLinks(runs.map(summarizeRun));
  return [...runs].sort(byDate).map((run) => {
    const of = links.get(run.id);
    if (of === undefined) return run;
    return Object.assign({}, run, { names: { ...run.names, _column: { of, at: Infinity } } });
  });
}

/** Returns the column that joining two would give, and whose marks that would change. */
export async function previewJoin(
  id: string,
  other: string,
): Promise<{ joined: MarkedRun; changes: MarkChange[] }> {
  const both = await prepareJoin(id, other);
  const list = { ...both[1].list, ...both[0].list };
  const joined = await foldColumn(relink(both.flatMap(({ sittings }) => sittings)), { list });
  const before = both.map(({ column }) => column).sort(byDate);
  return { joined, changes: compareColumns(before, [joined], list) };
}

/** Joins the columns of two runs, with their marks by hand. */
export async function joinMarkedColumns(id: string, other: string): Promise<void> {
  await Promise.all((await prepareJoin(id, other)).map(savePlan));
  await joinColumns(id, other);
}

/** Returns whose marks would change if a sitting got a column of its own. */
export async function previewSeparation(id: string): Promise<MarkChange[]> {
  const { column, sittings, list } = await prepareColumn(id);
  const parts = [false, true].map((isIt) => sittings.filter((run) => (run.id === id) === isIt));
  const after = await Promise.all(parts.map((part) => foldColumn(relink(part), { list })));
  after.sort(byDate);
  return compareColumns([column], after, list);
}

/** Gives a sitting a column of its own, with its share of the marks by hand. */
export async function separateMarkedSitting(id: string): Promise<void> {
  await coverHandMarks(id);
  await separateSitting(id);
}
