// Finds which runs are catch-ups without loading them, and keeps those in their original's class.

import { pastRuns } from "../classes/class-store";
import { fileRun } from "../classes/filing";
import { listSittingIds } from "../classes/column-links";
import { lesson, state } from "../model/server";

/** Returns the id of the run that a catch-up is for, or undefined for any other run. */
export function findOriginalId(id: string): string | undefined {
  const { run, _paused, _archive } = state.peek();
  if (id === run.id) return lesson.peek().names._catch_up;
  const paused = Object.values(_paused).find((one) => one.id === id);
  return paused ? paused.names._catch_up : _archive[id]?.about.catch_up;
}

/** Returns the ids of a run's catch-ups, wherever they are. */
export const listCatchUpIds = (id: string): string[] =>
  [...pastRuns.peek(), state.peek().run].flatMap((run) =>
    findOriginalId(run.id) === id ? run.id : [],
  );

/** Files all runs of a column under a class, given any of them. Apart, they would not count. */
export async function fileWithCatchUps(id: string, name: string): Promise<void> {
  const originalId = findOriginalId(id) ?? id;
  const original = [...pastRuns.peek(), state.peek().run].find((run) => run.id === originalId);
  const sittings = listSittingIds(originalId);
  for (const one of [...(original ? sittings : []), ...sittings.flatMap(listCatchUpIds)]) {
    // oxlint-disable-next-line no-await-in-loop -- each may add students to the class's list
    await fileRun(one, name);
  }
}
