// Counts the students of earlier runs as their class has them today. The number in the archive is
// from the end of the run, before anybody was deleted, merged or given a phone's answers.

import { state } from "../model/server";
import { isUntied } from "../rules/anonymity";
import { attendees, isOwned } from "../rules/roll";
import type { StudentList } from "../rules/roll";
import { findClassId, loadClass, pastRuns } from "./class-store";
import type { ListEdit } from "./list";
import { unsealChange } from "./runs";

/** Returns the number of a run's students, or that of its voters where fewer gave a name. */
export function countHeads({ names, polls }: ArchivedRun, list?: StudentList): number {
  const came = attendees(names, list);
  const owners = new Map(came.flatMap(({ id, devices }) => devices.map((one) => [one, id])));
  const seats = Object.values(names._seats ?? {}).filter(({ late }) => !late);
  const gone = Math.max(0, new Set(seats.map(({ student }) => student)).size - came.length);
  const voters = Object.values(polls).map((poll) => {
    const devices = Object.keys(poll._of ?? {});
    // Nobody knows whether those who have been deleted or merged since are among these.
    if (devices.some(isUntied)) return devices.length - gone;
    const nameless = devices.filter((device) => !isOwned(names, device));
    return nameless.length + new Set(devices.flatMap((device) => owners.get(device) ?? [])).size;
  });
  return Math.max(came.length, ...voters);
}

/** Whether a class's numbers can have changed. This spares most classes the loading of all runs. */
async function mayHaveChanged(classId: string): Promise<boolean> {
  const { edits = [], erased_at } = state.peek()._classes[classId] ?? {};
  const runs = pastRuns.peek().filter(({ class_id }) => class_id === classId);
  if (erased_at || runs.some(({ amendments }) => amendments?.length)) return true;
  const opened = await Promise.all(edits.map(unsealChange<ListEdit>));
  return opened.flatMap(Object.values).some((change) => "deleted" in change || "into" in change);
}

/** Returns today's number by a run's id. A run that is missing has only its stored number. */
export async function countStudents(className: string): Promise<Map<string, number>> {
  const classId = findClassId(className);
  if (!classId || !(await mayHaveChanged(classId))) return new Map();
  const { runs, list, unread } = await loadClass(className);
  return new Map(unread.length > 0 ? [] : runs.map((run) => [run.id, countHeads(run, list)]));
}
