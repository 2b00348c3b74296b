// Finds who is who in a run that had to do without its class's list. records/awaiting.py has the
// rules.

import { attendees, hashName, normalizeName, resolveMergedId, findFreeId } from "../rules/roll";
import { foldName, matchName } from "../rules/matching";
import type { StudentList } from "../rules/roll";
import { state } from "../model/server";
import type { ListEdit } from "./list";

declare global {
  interface VotingState {
    /** The ids of the runs whose students are still to be matched with their class's list. */
    _awaiting?: string[];
  }
}

export const isAwaitingList = (runId: string): boolean => !!state.value._awaiting?.includes(runId);

export interface Matching {
  /** By id in the roll, the id in the list, where that differs. */
  ids: Record<string, string>;
  /** The students whom the list lacks. */
  added: StudentList;
}

/** Returns, by each name that students have ever had, the ids of those who had it. */
function indexFormerNames(history: ListEdit[]): Map<string, string[]> {
  const index = new Map<string, string[]>();
  for (const [id, { name }] of history.flatMap((entries) => Object.entries(entries))) {
    if (name) index.set(foldName(name), [...new Set(index.get(foldName(name))).add(id)]);
  }
  return index;
}

/**
 * Finds each student of a roll in a list: by her exact name, else by a spelling of it, else by a
 * name that she has had in `history`. Only an exact name finds somebody who has been found already,
 * so two students never become one. Whoever is left, or has a deleted student's name, is new.
 */
export function matchRoll({ names, date }: Run, list: StudentList, history: ListEdit[]): Matching {
  const former = indexFormerNames(history);
  const findSpelled = (name: string): string | undefined => matchName(list, name);
  function findExact(name: string): string | undefined {
    const id = findSpelled(name);
    return normalizeName(list[id ?? ""]?.name ?? "") === normalizeName(name) ? id : undefined;
  }
  function findFormer(name: string): string | undefined {
    // An id is made from the first name that a student had, whose lesson may have been deleted.
    const ids = (former.get(foldName(name)) ?? [hashName(name)]).filter(
      (id) => list[id] && !list[id].deleted,
    );
    return new Set(ids.map((id) => resolveMergedId(list, id))).size === 1 ? ids[0] : undefined;
  }

  const typed = Object.entries(names._students ?? {});
  const [placed, taken] = [new Map<string, string>(), new Set<string>()];
  for (const find of [findExact, findSpelled, findFormer]) {
    for (const [id, { name }] of typed) {
      const match = placed.has(id) ? undefined : find(name);
      if (!match || (find !== findExact && taken.has(resolveMergedId(list, match)))) continue;
      placed.set(id, match);
      taken.add(resolveMergedId(list, match));
    }
  }

  const came = new Set(attendees(names).map(({ id }) => id));
  const unlisted = Object.values(list).some(({ deleted }) => !deleted);
  const added: StudentList = {};
  for (const [id, student] of typed) {
    if (placed.has(id)) continue;
    const free = findFreeId(list, student.name);
    placed.set(id, free);
    if (came.has(id)) added[free] = { ...student, unlisted, ...(date && { enrolled: date }) };
  }
  return { ids: Object.fromEntries([...placed].filter(([id, there]) => id !== there)), added };
}
