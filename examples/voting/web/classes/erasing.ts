// Deletes a student for good: rewrites each archive file and sealed edit that has something of hers.
// people/erasing.py puts them all in place at once.
//
// A rewritten run gets the roll that `loadRun` gives. So its amendments are in the file from then
// on, and the list of a class from which it was filed away is not.

/* oxlint-disable no-await-in-loop -- one file or message at a time keeps the page responsive */

import { download } from "/ftweb/files.js";
import type { Manifest } from "/ftweb/files.js";
import { same } from "/lib/polls.js";
import { explain, t } from "/lib/words.js";
import { stampRoll } from "../model/amendments";
import type { SealedAmendment } from "../model/amendments";
import { untieRun } from "../rules/anonymity";
import { createIdFinder, resolveMergedId } from "../rules/roll";
import { foldName } from "../rules/matching";
import { compareNames } from "../model/compare-names";
import { upgradeRoll } from "../rules/roll-upgrade";
import { connection, createTag, lesson, send, state } from "../model/server";
import { waitUntil } from "../ui/wait-until";
import { findClassId, loadClass } from "./class-store";
import type { LoadedClass } from "./class-store";
import {
  eraseFromList,
  eraseFromRun,
  filterEntries,
  findTraces,
  recallDeleted,
  translateTraces,
} from "./erase-traces";
import type { Traces } from "./erase-traces";
import { countHeads } from "./head-counts";
import { splitIntoParts } from "./reopen-parts";
import { describeRun, hasBegun, loadRun, unsealChange, uploadRun } from "./runs";

/** How long a bridge gets to save a run that has just ended. */
const SAVING_TRIES = 20;
const SAVING_PAUSE_MS = 500;

/** An archived run as it is stored, and with the roll that pages see. */
interface OpenedRun {
  saved: ArchivedRun;
  changes: SealedAmendment[];
  run: ArchivedRun;
  file: Manifest;
}

/** Returns the deleted students of a class, also those whose names only earlier lessons have. */
export function listErasable(group: LoadedClass): { id: string; name: string }[] {
  const list = group.id ? recallDeleted(group) : {};
  return Object.entries(list)
    .filter(([id, { deleted }]) => deleted && resolveMergedId(list, id) === id)
    .map(([id, { name }]) => ({ id, name: name || t("eraseNameless") }))
    .sort((a, b) => compareNames(a.name, b.name));
}

/** Returns how many of a class's lessons have a student's name, or something else of hers. */
export function countLessons(group: LoadedClass, id: string): number {
  const traces = findTraces(group, id);
  return group.runs.filter(
    (run) =>
      run.id !== state.peek().run.id &&
      !same(run, eraseFromRun(run, translateTraces(traces, run.names, group.list))),
  ).length;
}

/**
 * Returns what keeps a class's runs in the state: a "lesson" that is under way, or a class that is
 * only "waiting" and can be ended without disturbing anybody.
 */
export function findObstacle(classId: string): "lesson" | "waiting" | null {
  const now = state.peek();
  const runs = [
    { class_id: now.run._class, names: lesson.peek().names },
    ...Object.values(now._paused),
  ];
  if (!runs.some(({ class_id, names }) => [class_id, names._listed?.class].includes(classId)))
    return null;
  return hasBegun(now) ? "lesson" : "waiting";
}

/**
 * Deletes a deleted student for good, or rejects and deletes nothing. Resolves to the names of the
 * other classes that have a student of her name.
 */
export async function eraseStudent(
  className: string,
  id: string,
  onProgress?: (done: number) => void,
  cancelled?: AbortSignal,
): Promise<string[]> {
  onProgress?.(0);
  const tag = await beginErasing(findClassId(className) ?? "");
  // Runs that nobody used are not shown anywhere, and have only a list.
  const archive = filterEntries(state.peek()._archive, (_, { about }) => !about.unused);
  const group = await loadClass(className);
  if (group.problems[0]) throw new Error(t("eraseUnreadable", group.problems[0]));
  if (!listErasable(group).some((one) => one.id === id)) throw new Error(t("eraseNotDeleted"));
  const [traces, items] = [findTraces(group, id), Object.entries(archive)];
  // Any lesson may have been held with this class's list, and only its file can tell.
  for (const [done, [runId, item]] of items.entries()) {
    checkCancelled(cancelled);
    const opened = await openRun(runId, item);
    const rewritten = await rewriteRun(opened, group, traces);
    if (rewritten) {
      const {
        amendments: _,
        tied: __,
        ...about
      } = { ...item.about, students: countHeads(rewritten) };
      archive[runId] = { about, file: await uploadRun(rewritten, opened.file) };
    }
    onProgress?.((done + 1) / (items.length + 1));
  }
  const edits = await rewriteEdits(group, traces);
  for (const part of splitIntoParts({ archive, edits })) await send("erase_part", { tag, ...part });
  checkCancelled(cancelled);
  await send("finish_erasing", { tag });
  await waitUntil(() => !("_erasing" in state.value));
  return listClassesWith(traces, group.id);
}

/** Returns the other classes that have a student of her name, as after a lesson was filed there. */
async function listClassesWith({ names }: Traces, classId: string): Promise<string[]> {
  const hers = new Set(Array.from(names, foldName));
  const found: string[] = [];
  for (const [id, { name }] of Object.entries(state.peek()._classes)) {
    const students = id === classId ? [] : Object.values((await loadClass(name)).list);
    if (students.some((one) => one.name && hers.has(foldName(one.name)))) found.push(name);
  }
  return found;
}

function checkCancelled(cancelled: AbortSignal | undefined): void {
  if (cancelled?.aborted) throw new DOMException("Cancelled.", "AbortError");
}

/** Ends a class that is only waiting, and begins an attempt. Resolves to its tag. */
async function beginErasing(classId: string): Promise<string> {
  if (!connection.status().bridges.length) throw new Error(t("runNeedsLaptop"));
  if (findObstacle(classId) === "waiting")
    await send("start_run", { lesson_id: state.peek().lesson, tag: createTag(), waiting: true });
  const tag = createTag();
  for (let tries = 1; ; tries++) {
    try {
      await send("begin_erasing", { class_id: classId, tag });
      return tag;
    } catch (error) {
      const { code } = error as { code?: string };
      if (code !== "archive_unsaved" || tries === SAVING_TRIES) throw error;
      await new Promise((resolve) => setTimeout(resolve, SAVING_PAUSE_MS));
    }
  }
}

async function openRun(id: string, { about, file }: ArchiveItem): Promise<OpenedRun> {
  try {
    const { names } = await loadRun(id);
    if (!file) throw new Error(t("archive_unsaved"));
    // The polls stay as they were saved, since a corrected key is stored beside them.
    const text = await (await download(file).done).text();
    const saved = (await connection.open(text)) as unknown as ArchivedRun;
    const changes = await Promise.all((about.amendments ?? []).map(unsealChange<SealedAmendment>));
    const run = { ...untieRun(saved), name: about.name, class_id: about.class_id, names };
    return { saved, changes, run, file };
  } catch (error) {
    const problem = `${describeRun(about)}: ${explain(error)}`;
    throw new Error(t("eraseUnreadable", problem), { cause: error });
  }
}

/** Returns a run without her, or null if it has nothing of hers. */
async function rewriteRun(
  opened: OpenedRun,
  group: LoadedClass,
  traces: Traces,
): Promise<ArchivedRun | null> {
  const { saved, changes, run } = opened;
  let erased = run;
  if (run.class_id === group.id) {
    erased = eraseFromRun(run, translateTraces(traces, run.names, group.list));
  } else {
    const ids = followFilings(opened, group.id, traces.ids);
    if (!ids) return null;
    if (!(await isStudentThere(run, ids))) erased = eraseFromRun(run, { ...traces, ids });
  }
  const stored = JSON.stringify([saved.names, changes]);
  const isNamed = [...traces.ids, ...traces.names].some((one) =>
    stored.includes(JSON.stringify(one)),
  );
  if (!isNamed && same(erased, run)) return null;
  return { ...erased, names: stampRoll(erased.names, ["erased"], connection.time()) };
}

/** Returns her ids in another class's run, or null if that has never been her class's. */
function followFilings(
  { saved, changes, run }: OpenedRun,
  classId: string,
  given: Set<string>,
): Set<string> | null {
  const filings = changes.flatMap(({ filed }) => filed ?? []);
  const left = filings.map(({ from }) => from).lastIndexOf(classId);
  if (left >= 0) {
    const translate = (id: string): string =>
      filings.slice(left).reduce((one, { ids }) => ids[one] ?? one, id);
    return new Set([...given].map(translate));
  }
  if (saved.names._listed?.class !== classId) return null;
  const seats = Object.entries(upgradeRoll(saved.names, saved.polls)._seats ?? {});
  return new Set(
    seats.flatMap(([device, { student }]) =>
      given.has(student) ? (run.names._seats?.[device]?.student ?? []) : [],
    ),
  );
}

/** Whether she has a place in a run, and its class knows her from more than that run. */
async function isStudentThere(run: ArchivedRun, ids: Set<string>): Promise<boolean> {
  const { _students = {}, _amendments } = run.names;
  const { marks = {}, owners = {} } = _amendments ?? {};
  const placed = [...Object.keys({ ..._students, ...marks }), ...Object.values(owners)];
  if (!placed.some((id) => ids.has(id ?? "")) || !findClassId(run.name)) return false;
  const { list, runs, edits } = await loadClass(run.name);
  const rolls = runs.filter(({ id }) => id !== run.id).map(({ names }) => names._students ?? {});
  const today = [...ids].map(createIdFinder(run.names, list));
  return [...rolls, ...edits].some((entries) => today.some((id) => id in entries));
}

/** Returns a class's sealed edits without her. An empty one stays, since rolls count them. */
async function rewriteEdits({ id, edits }: LoadedClass, { ids }: Traces): Promise<string[]> {
  const sealed = (state.peek()._classes[id]?.edits ?? []).slice(0, edits.length);
  for (const [at, edit] of edits.entries()) {
    const erased = eraseFromList(edit, ids);
    if (!same(erased, edit)) sealed[at] = await connection.seal(erased);
  }
  return sealed;
}
