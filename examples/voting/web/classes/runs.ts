// Finds runs wherever they are: in progress, paused, on their way to the archive, or in its files.

import { download } from "/ftweb/files.js";
import type { Manifest } from "/ftweb/files.js";
import { t } from "/lib/words.js";
import { corrected, withAnswers } from "../model/corrections";
import type { Correction } from "../model/corrections";
import { classKey, present } from "../model/names";
import { connection, send, state } from "../model/server";
import { split, withoutMine } from "./reopen-parts";

/** A download waits for ever for a file that no bridge has whole. */
const STALLED_MS = 8000;

export type Listed = ArchiveItem["about"] & { id: string; paused?: true };

/** A lesson's run, if it is in progress or paused. */
function runOf(now: VotingState, lesson_id: string): ArchivedRun | undefined {
  const lesson = now.lessons[lesson_id];
  if (!lesson) return undefined;
  const { id, _name: name, _date: date } = now.run;
  const run =
    lesson_id === now.lesson
      ? { id, lesson_id, name, date, polls: now.polls, names: lesson.names }
      : now._paused[lesson_id];
  return run && { ...run, title: lesson._title, order: lesson._order };
}

export function about({ id, lesson_id, title, name, date, polls, names }: ArchivedRun): Listed {
  const all = Object.values(polls);
  const students = Math.max(present(names).length, ...all.map(({ voters }) => voters));
  return {
    id,
    lesson_id,
    title,
    name,
    date,
    students,
    questions: all.filter(({ first }) => !first).length,
  };
}

/** Whether anybody has given a name, or been asked something, in the run in progress. */
export const hasBegun = (now: VotingState): boolean =>
  Object.keys(now.polls).length > 0 ||
  Object.keys(now.lessons[now.lesson]?.names._of ?? {}).length > 0;

/** The runs that are not in progress, the latest first. */
export function earlierRuns(now: VotingState): Listed[] {
  const paused = Object.keys(now._paused)
    .flatMap((id) => runOf(now, id) ?? [])
    .map((run) => Object.assign(about(run), { paused: true as const }));
  // A paused run may have a copy in the archive.
  const archived = Object.entries(now._archive).flatMap(([id, item]) =>
    item.about.unused || paused.some((run) => run.id === id)
      ? []
      : Object.assign({ id }, item.about),
  );
  const all: Listed[] = [...archived, ...paused];
  all.reverse();
  return all.sort((a, b) => (b.date ?? 0) - (a.date ?? 0));
}

/** The ids of the runs that no bridge has saved yet. */
export const waitingRuns = (now: VotingState): string[] =>
  Object.keys(now._archive).filter((id) => now._archive[id]?.waiting);

export function inWords(
  date: number | null,
  style: Intl.DateTimeFormatOptions = { dateStyle: "medium", timeStyle: "short" },
): string {
  // The user's region orders day and month.
  const { lang } = document.documentElement;
  const locale = navigator.languages.find((tag) => tag.split("-")[0] === lang) ?? lang;
  return date === null ? t("noDate") : new Date(date * 1000).toLocaleString(locale, style);
}

/** Lesson, class and date. */
export const caption = ({ title, name, date }: Pick<Listed, "title" | "name" | "date">): string =>
  [title || t("untitled"), name, inWords(date)]
    .filter(Boolean)
    .map((part) => `\u2068${part}\u2069`)
    .join(" · ");

const loaded = new Map<string, Promise<unknown>>();

/** Files and sealed values never change, so each is opened once. */
function once(key: string, work: () => Promise<unknown>): Promise<unknown> {
  const result = loaded.get(key) ?? work();
  loaded.set(key, result);
  result.catch(() => loaded.delete(key));
  return result;
}

const codeOf = (error: unknown): unknown => (error as { code?: string }).code;

/** Resolves to undefined for what is damaged, or was sealed for another presenter's link. */
const tryOpen = (sealed: string): Promise<unknown> =>
  connection
    .open(sealed)
    .catch((error: unknown) => (codeOf(error) === "bad_seal" ? undefined : Promise.reject(error)));

/** Opens a correction or an edit. Skipping one would give wrong marks. */
export async function unseal<Value>(sealed: string): Promise<Value> {
  const value = await once(sealed, () => tryOpen(sealed));
  if (value === undefined) throw new Error(t("runUnreadable"));
  return value as Value;
}

/** A run with its corrections. */
export async function load(id: string): Promise<ArchivedRun> {
  const now = state.peek();
  const here = [now.lesson, ...Object.keys(now._paused)]
    .map((lesson) => runOf(now, lesson))
    .find((run) => run?.id === id);
  if (here) return here;
  const item = now._archive[id];
  if (!item) throw new Error(t("unknown_run"));
  const {
    file,
    waiting,
    about: { name, corrections = {} },
  } = item;
  const saved = waiting
    ? withoutMine(waiting)
    : file && (await once(JSON.stringify(file), async () => tryOpen(await fetchFile(file))));
  const run = { ...(saved as ArchivedRun), name };
  if (run.id !== id || !run.polls || !run.names || !run.order) throw new Error(t("runUnreadable"));
  if (run.names._listed && run.names._listed.class !== classKey(name))
    run.names = { ...run.names, _students: {} };
  const opened = Object.entries(corrections).map(
    async ([poll, sealed]): Promise<[string, Correction]> => [poll, await unseal(sealed)],
  );
  return corrected(run, await Promise.all(opened));
}

/** With the right answers of all its quiz questions, revealed or not. */
export const marked = (run: ArchivedRun): Promise<ArchivedRun> =>
  withAnswers({ ...run, title: run.title || t("untitled") }, (sealed) =>
    once(sealed, () => tryOpen(sealed)),
  );

async function fetchFile(manifest: Manifest): Promise<string> {
  let [most, moved] = [0, performance.now()];
  const task = download(manifest, {
    onProgress({ bytes }) {
      if (bytes > most) [most, moved] = [bytes, performance.now()];
    },
  });
  const watch = setInterval(() => performance.now() - moved > STALLED_MS && task.cancel(), 500);
  try {
    return await (await task.done).text();
  } catch (error) {
    if (codeOf(error) !== "closed") throw error;
    throw new Error(connection.status().bridges.length ? t("runMissing") : t("runNeedsLaptop"), {
      cause: error,
    });
  } finally {
    clearInterval(watch);
  }
}

/** Archives the results so far, and goes on with an archived run. */
export async function reopen(run: ArchivedRun): Promise<void> {
  // The server makes a large poll's `counts` again, so they need not take up room twice.
  const polls = Object.entries(run.polls).map(
    ([id, poll]) => [id, poll.digest ? { ...poll, counts: {} } : poll] as const,
  );
  const parts = split({ ...run, polls: Object.fromEntries(polls) });
  for (const [part, content] of parts.entries()) {
    // oxlint-disable-next-line no-await-in-loop -- each part builds on those before
    await send("reopen_part", { run_id: run.id, part, ...content });
  }
  await send("reopen_run", { run_id: run.id, parts: parts.length });
}
