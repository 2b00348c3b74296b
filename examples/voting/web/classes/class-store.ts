// Loads classes, and saves changes to their lists.

/* oxlint-disable no-await-in-loop -- one file or message at a time keeps the page responsive */

import { computed } from "@preact/signals";
import { newCode } from "/lib/codes.js";
import { explain, t } from "/lib/words.js";
import { classKey, look } from "../model/names";
import type { List } from "../model/names";
import { connection, lesson, send, state } from "../model/server";
import { lacking, listOf } from "./list";
import type { Edit } from "./list";
import { caption, earlierRuns, load, unseal } from "./runs";

/** This many students fit into one message, both sealed and plain. */
const PART = 50;

export interface Class {
  name: string;
  list: List;
  /** The oldest first. */
  runs: ArchivedRun[];
  edits: number;
  /** Why lessons are left out. */
  problems: string[];
}

const archive = computed(() => state.value._archive);
const paused = computed(() => state.value._paused);
const edited = computed(() => state.value._classes ?? {});
const nameNow = computed(() => state.value.run._name);

/** The runs that are not in progress, the latest first. Votes leave it as it is. */
export const earlier = computed(() =>
  earlierRuns({ ...state.peek(), _archive: archive.value, _paused: paused.value }),
);

/** The latest first. */
export const classNames = computed(() => {
  const all = [{ name: nameNow.value }, ...earlier.value, ...Object.values(edited.value)];
  const spellings = new Map<string, string>();
  for (const { name } of all)
    if (look(name) && !spellings.has(look(name))) spellings.set(look(name), name);
  return [...spellings.values()];
});

export const isInProgress = (name: string): boolean => look(name) === look(nameNow.value);

export const lacksList = computed(() => {
  const edits = edited.value[classKey(nameNow.value)]?.edits.length ?? 0;
  return !!look(nameNow.value) && lesson.value.names._listed?.edits !== edits;
});

const dateOf = ({ id, date }: Run): number => date ?? (id === state.peek().run.id ? Infinity : 0);

/** A class without a name has only the run in progress. */
export async function loadClass(
  name: string,
  onProgress?: (done: number, all: number) => void,
): Promise<Class> {
  const wanted = earlier.peek().filter((run) => look(name) && look(run.name) === look(name));
  const runs: ArchivedRun[] = [];
  const problems: string[] = [];
  for (const [done, listed] of wanted.entries()) {
    onProgress?.(done, wanted.length);
    try {
      runs.unshift(await load(listed.id));
    } catch (error) {
      if (!connection.status().bridges.length) throw error;
      problems.push(`${caption(listed)}: ${explain(error)}`);
    }
  }
  const edits: Edit[] = [];
  for (const sealed of edited.peek()[classKey(name)]?.edits ?? []) edits.push(await unseal(sealed));
  if (isInProgress(name)) runs.push(await load(state.peek().run.id));
  runs.sort((a, b) => dateOf(a) - dateOf(b));
  return { name, list: listOf(runs, edits), runs, edits: edits.length, problems };
}

function inParts(edit: Edit): Edit[] {
  const all = Object.entries(edit);
  return Array.from({ length: Math.ceil(all.length / PART) }, (_, at) =>
    Object.fromEntries(all.slice(at * PART, (at + 1) * PART)),
  );
}

/** Gives the run in progress its class's list. The phones of other classes must be gone by then. */
export async function sendList(): Promise<void> {
  const { id: run, _name: name } = state.peek().run;
  if (!look(name)) return;
  const { list, edits } = await loadClass(name);
  if (!isInProgress(name)) return;
  for (const changes of inParts(lacking(list, lesson.peek().names)))
    await send("put_students", { run, changes });
  await send("put_students", { run, changes: {}, edits });
  await putEdit(run, name, missingCodes(list));
}

/** An edit that gives everybody a personal code. */
export function missingCodes(list: List): Edit {
  const ids = Object.keys(list).filter((id) => !list[id]?.code && !list[id]?.deleted);
  return Object.fromEntries(ids.map((id) => [id, { code: newCode() }]));
}

/** The names stay sealed, unless the run in progress has this class's list anyway. */
export async function editClass({ name, list }: Class, edit: Edit): Promise<void> {
  const { _listed, _students = {} } = lesson.peek().names;
  if (isInProgress(name) && (_listed || !look(name))) {
    // Whoever came before the list has no entry in the run yet.
    const ids = Object.entries(edit).flatMap(([id, { into }]) => (into ? [id, into] : id));
    const whole = ids.map(
      (id) => [id, Object.assign({}, _students[id]?.name ? {} : list[id], edit[id])] as const,
    );
    return putEdit(state.peek().run.id, name, Object.fromEntries(whole));
  }
  if (!look(name)) throw new Error(t("unknown_run"));
  for (const part of inParts(edit))
    await send("edit_class", { name, sealed: await connection.seal(part) });
}

async function putEdit(run: string, name: string, edit: Edit): Promise<void> {
  for (const changes of inParts(edit)) {
    await send("put_students", {
      run,
      changes,
      sealed: look(name) ? await connection.seal(changes) : null,
    });
  }
}
