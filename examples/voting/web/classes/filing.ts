// Files a lesson under another class. Its students go along as they are today: renamed, merged or
// deleted.

import { t } from "/lib/words.js";
import type { Filing } from "../model/amendments";
import { createIdFinder, normalizeName, resolveMergedId, findFreeId } from "../rules/roll";
import { matchName } from "../rules/matching";
import type { StudentList } from "../rules/roll";
import { connection, send } from "../model/server";
import { isInState } from "./amending";
import { editClass, loadClass } from "./class-store";
import type { LoadedClass } from "./class-store";
import { listSittingIds } from "./column-links";
import type { ListEdit } from "./list";
import { loadRun } from "./runs";

/** Files all sittings of a run's column under a class. Apart, they would be two columns. */
export async function fileColumn(runId: string, name: string): Promise<void> {
  for (const id of listSittingIds(runId)) {
    // oxlint-disable-next-line no-await-in-loop -- each may add students to the class's list
    await fileRun(id, name);
  }
}

/** Files a run under the class with this name, which may be new or blank. */
export async function fileRun(runId: string, name: string): Promise<void> {
  const run = await loadRun(runId);
  if (isInState(runId) || normalizeName(run.name) === normalizeName(name)) {
    await send("rename_run", { run_id: runId, name });
    return;
  }
  const origin = normalizeName(run.name) ? await loadWholeClass(run.name) : undefined;
  const target = normalizeName(name) ? await loadWholeClass(name) : undefined;
  if (origin) await editClass(origin, pinEntries(origin.list, run.names));
  const { filed, added } = planFiling(run, origin?.list, target?.list ?? {});
  // An interruption leaves at most students without a lesson, whom the next try finds.
  if (target) await editClass(target, added);
  else filed.students = listDifferences(added, run.names);
  const sealed = await connection.seal({ filed, at: connection.time() });
  await send("rename_run", { run_id: runId, name, sealed });
}

/** Returns the entries that say more than a roll's seats do. All might not fit into a message. */
function listDifferences(list: StudentList, { _seats = {}, _students = {} }: Names): StudentList {
  const seated = new Set(Object.values(_seats).map(({ student }) => student));
  return Object.fromEntries(
    Object.entries(list).flatMap(([id, { name, into = null, deleted = false }]) => {
      const isPlain = seated.has(id) && name === _students[id]?.name && !into && !deleted;
      return isPlain ? [] : [[id, { name, into, deleted }]];
    }),
  );
}

/** Loads a class, or rejects if a lesson is missing, since that may have its list. */
async function loadWholeClass(name: string): Promise<LoadedClass> {
  const group = await loadClass(name);
  if (group.problems[0]) throw new Error(t("termLacks", group.problems[0]));
  return group;
}

/**
 * Returns the edit that keeps what a list may know only from a run that leaves: those into whom
 * others are merged, and when its students enrolled.
 */
function pinEntries(list: StudentList, { _seats = {} }: Names): ListEdit {
  const edit: ListEdit = {};
  for (const { student } of Object.values(_seats))
    if (list[student]?.enrolled) edit[student] = { enrolled: list[student].enrolled };
  for (const { into } of Object.values(list))
    if (into && list[into]) edit[into] = { ...edit[into], name: list[into].name };
  return edit;
}

/** Returns the ids in a roll that have answers or corrections. */
const listUsedIds = ({ _seats = {}, _amendments }: Names): string[] => [
  ...Object.values(_seats).flatMap(({ student, late }) => (late ? [] : student)),
  ...Object.values(_amendments?.owners ?? {}).flatMap((id) => id ?? []),
  ...Object.keys(_amendments?.marks ?? {}),
];

/** Finds each student of a run in the target's list, or else adds her to it. */
function planFiling(
  { names, class_id }: Run,
  classList: StudentList | undefined,
  target: StudentList,
): { filed: Filing; added: StudentList } {
  const origin = { ...names._students, ...classList };
  const find = createIdFinder(names, classList ?? origin);
  const used = new Set(listUsedIds(names).map(find));
  const findKept = (id: string): string => (origin[id]?.deleted ? id : resolveMergedId(origin, id));
  const kept = [...new Set(Array.from(used, findKept))].flatMap((id): [string, Student][] =>
    origin[id] ? [[id, origin[id]]] : [],
  );
  const placed = matchStudents(kept, target);
  const added: StudentList = {};
  function add(id: string, student: Student): void {
    const free =
      id in target || id in added ? findFreeId({ ...target, ...added }, student.name) : id;
    added[free] = student.deleted ? { name: "", deleted: true } : student;
    placed.set(id, free);
  }

  // A class that is only being put together from this one's lessons has no list of its own.
  const listed = Object.values(classList ?? {}).filter(({ unlisted }) => !unlisted);
  const known = new Set(listed.map(({ name }) => normalizeName(name)));
  const unlisted = Object.values(target).some(
    ({ name, deleted }) => !deleted && !known.has(normalizeName(name)),
  );
  for (const [id, student] of kept) {
    // Her code stays behind, or the other class's slips would let somebody into hers.
    const { code: _, ...entry } = student;
    if (!placed.has(id)) add(id, { ...entry, unlisted });
  }
  for (const id of used) {
    const [name, into] = [origin[id]?.name ?? "", placed.get(findKept(id))];
    if (placed.has(id) || !into) continue;
    const alias = matchName(target, name);
    const isMergedThere = alias && resolveMergedId(target, alias) === resolveMergedId(target, into);
    if (isMergedThere && alias !== into) placed.set(id, alias);
    else add(id, { name, into });
  }
  const ids = listUsedIds(names).map((id) => [id, placed.get(find(id)) ?? id] as const);
  const changed = Object.fromEntries(ids.filter(([id, there]) => id !== there));
  return { filed: { from: class_id, ids: changed }, added };
}

/** Returns the ids in a list of those students whom it has. No two of them get the same. */
function matchStudents(students: [string, Student][], list: StudentList): Map<string, string> {
  const matches = students.flatMap(([id, { name, deleted }]) => {
    const match = deleted ? list[id]?.deleted && id : matchName(list, name);
    const isExact = !!match && normalizeName(list[match]?.name ?? "") === normalizeName(name);
    return match ? { id, match, isExact } : [];
  });
  const [placed, taken] = [new Map<string, string>(), new Set<string>()];
  for (const { id, match, isExact } of matches.sort(
    (a, b) => Number(b.isExact) - Number(a.isExact),
  )) {
    // "Zoe" and "Zoë" of one lesson stay two students.
    if (isExact || !taken.has(resolveMergedId(list, match))) placed.set(id, match);
    taken.add(resolveMergedId(list, match));
  }
  return placed;
}
