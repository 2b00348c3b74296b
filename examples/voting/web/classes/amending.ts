// Saves the teacher's corrections of a run, wherever that is.

import { listSittingIds } from "./column-links";
import { shareAmendments } from "./column-sharing";
import { createIdFinder, resolveMergedId } from "../rules/roll";
import { connection, send, state } from "../model/server";
import { loadClass } from "./class-store";
import { loadRun } from "./runs";

export { readAmendments } from "../model/amendments";

/** Whether a run is in progress or paused, and so has its roll in the state. */
export function isInState(runId: string): boolean {
  const { run, _paused } = state.peek();
  return [run, ...Object.values(_paused)].some(({ id }) => id === runId);
}

/** Saves corrections of a run's column, each with the sittings that it concerns. */
export async function amendRun(runId: string, changes: Amendments): Promise<void> {
  const ids = listSittingIds(runId);
  if (ids.length === 1) return amendSitting(runId, changes);
  const sittings = await Promise.all(ids.map(loadRun));
  for (const sitting of sittings) {
    const own = shareAmendments(changes, sitting, sittings);
    // oxlint-disable-next-line no-await-in-loop -- each reads the state that the last one left
    if (Object.keys(own).length > 0) await amendSitting(sitting.id, own);
  }
}

/**
 * Saves corrections that were made `at` a time. A mark replaces any other that counts for that
 * student, as after a merge.
 */
export async function amendSitting(
  runId: string,
  changes: Amendments,
  at = connection.time(),
): Promise<void> {
  const amendments = changes.marks
    ? {
        ...changes,
        marks: { ...(await undoMarks(runId, Object.keys(changes.marks))), ...changes.marks },
      }
    : changes;
  const content = isInState(runId)
    ? { amendments }
    : { sealed: await connection.seal({ ...amendments, at }) };
  await send("amend_run", { run_id: runId, ...content });
}

/** Returns the change that undoes the marks by hand of some students. */
async function undoMarks(runId: string, ids: string[]): Promise<Record<string, null>> {
  const { name, names } = await loadRun(runId);
  const marked = Object.keys(names._amendments?.marks ?? {});
  if (marked.length === 0) return {};
  const { list } = await loadClass(name);
  const find = createIdFinder(names, list);
  const theirs = marked.filter((id) => ids.includes(resolveMergedId(list, find(id))));
  return Object.fromEntries(theirs.map((id) => [id, null]));
}
