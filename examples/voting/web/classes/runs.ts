// Lists and loads runs, wherever they are: in progress, paused, on their way to the archive, or in
// its files. A run is one class's pass through a lesson.

import { share } from "/ftweb/files.js";
import type { Manifest } from "/ftweb/files.js";
import { t } from "/lib/words.js";
import { applyCorrections, addUnrevealedAnswers } from "../model/corrections";
import type { Correction } from "../model/corrections";
import { applyAmendment, stampRoll } from "../model/amendments";
import type { SealedAmendment } from "../model/amendments";
import { untieRun } from "../rules/anonymity";
import { joinCodes } from "../rules/codes";
import { attendees } from "../rules/roll";
import { detachRoll, upgradeRoll } from "../rules/roll-upgrade";
import { needsOwnDevices } from "../model/hosting";
import { connection, send, state } from "../model/server";
import { readStoredFile } from "../model/stored-files";
import { splitIntoParts, removeMine } from "./reopen-parts";

export type RunSummary = ArchiveItem["about"] & {
  id: string;
  paused?: true;
  column?: ColumnLink;
};

/** Returns a lesson's run, if it is in progress or paused. */
export function findRunInState(now: VotingState, lesson_id: string): ArchivedRun | undefined {
  const lesson = now.lessons[lesson_id];
  if (!lesson) return undefined;
  const { id, _name: name, _class: class_id, _date: date } = now.run;
  const run =
    lesson_id === now.lesson
      ? { id, lesson_id, name, class_id, date, polls: now.polls, names: lesson.names }
      : now._paused[lesson_id];
  if (!run) return undefined;
  // Until a run is archived, its order has the pages that were not shown, too.
  const order = lesson._order.filter((one) => one in run.polls || !now._questions[one]?.page);
  return { ...run, names: joinCodes(run.names), title: lesson._title, order };
}

export function summarizeRun({
  id,
  lesson_id,
  title,
  name,
  class_id,
  date,
  polls,
  names,
}: ArchivedRun): RunSummary {
  const all = Object.values(polls);
  const students = Math.max(attendees(names).length, ...all.map(({ voters }) => voters));
  return {
    id,
    lesson_id,
    title,
    name,
    class_id,
    date,
    students,
    questions: all.filter(({ first }) => !first).length,
    ...(names._column && { column: names._column }),
  };
}

/** Whether anybody has given a name, or been asked something, in the run in progress. */
export const hasBegun = (now: VotingState): boolean =>
  Object.keys(now.polls).length > 0 ||
  Object.keys(now.lessons[now.lesson]?.names._of ?? {}).length > 0;

/** Returns the runs that are not in progress, the latest first. */
export function listPastRuns(now: VotingState): RunSummary[] {
  const paused = Object.keys(now._paused)
    .flatMap((id) => findRunInState(now, id) ?? [])
    .map((run) => Object.assign(summarizeRun(run), { paused: true as const }));
  const archived = Object.entries(now._archive).flatMap(([id, item]) =>
    item.about.unused ? [] : Object.assign({ id }, item.about),
  );
  const all: RunSummary[] = [...archived, ...paused];
  all.reverse();
  return all.sort((a, b) => (b.date ?? 0) - (a.date ?? 0));
}

/** Returns the ids of the runs that no bridge has saved yet. */
export const listUnsavedRuns = (now: VotingState): string[] =>
  Object.keys(now._archive).filter((id) => now._archive[id]?.waiting);

export function formatDate(
  date: number | null,
  style: Intl.DateTimeFormatOptions = { dateStyle: "medium", timeStyle: "short" },
): string {
  // The user's region orders day and month.
  const { lang } = document.documentElement;
  const locale = navigator.languages.find((tag) => tag.split("-")[0] === lang) ?? lang;
  return date === null ? t("noDate") : new Date(date * 1000).toLocaleString(locale, style);
}

/** Returns a run's lesson, class and date in one line. */
export const describeRun = ({
  title,
  name,
  date,
}: Pick<RunSummary, "title" | "name" | "date">): string =>
  [title || t("untitled"), name, formatDate(date)]
    .filter(Boolean)
    .map((part) => `\u2068${part}\u2069`)
    .join(" · ");

const cache = new Map<string, Promise<unknown>>();

/** Does the `work` once for each key, unless it fails. Files and sealed values never change. */
function cacheResult(key: string, work: () => Promise<unknown>): Promise<unknown> {
  const result = cache.get(key) ?? work();
  cache.set(key, result);
  result.catch(() => cache.delete(key));
  return result;
}

const getErrorCode = (error: unknown): unknown => (error as { code?: string }).code;

/**
 * Opens a sealed value. Resolves to undefined if it is damaged, or was sealed for another
 * presenter's link.
 */
const tryUnseal = (sealed: string): Promise<unknown> =>
  connection
    .open(sealed)
    .catch((error: unknown) =>
      getErrorCode(error) === "bad_seal" ? undefined : Promise.reject(error),
    );

/**
 * Opens a correction or an edit. It rejects if it cannot, since skipping one would give wrong
 * marks.
 */
export async function unsealChange<Value>(sealed: string): Promise<Value> {
  const value = await cacheResult(sealed, () => tryUnseal(sealed));
  if (value === undefined) throw new Error(t("runUnreadable"));
  return value as Value;
}

/** Opens what is sealed, in this laptop's data or in a backup. */
export interface ArchiveReader {
  open(sealed: string): Promise<unknown>;
  /** Resolves to what an archive's file holds. */
  openFile(file: Manifest): Promise<unknown>;
}

export const ownReader: ArchiveReader = {
  open: unsealChange,
  openFile: (file) =>
    cacheResult(JSON.stringify(file), async () => tryUnseal(await fetchFile(file))),
};

/** Reads an archived run, untied and with its amendments, but without the corrections of its keys. */
export async function readArchivedRun(
  id: string,
  { file, waiting, about }: ArchiveItem,
  reader: ArchiveReader,
): Promise<ArchivedRun> {
  const { name, class_id, amendments = [], column } = about as Omit<RunSummary, "id">;
  const saved = waiting ? removeMine(waiting) : file && (await reader.openFile(file));
  const stored = { ...(saved as ArchivedRun), name, class_id };
  if (stored.id !== id || !stored.polls || !stored.names || !stored.order)
    throw new Error(t("runUnreadable"));
  const run = untieRun(stored);
  const opened = await Promise.all(amendments.map((sealed) => reader.open(sealed)));
  const changes = opened as SealedAmendment[];
  const names = changes.reduce(applyAmendment, readRoll(run, changes));
  return { ...run, names: { ...names, ...(column && { _column: column }) } };
}

/** Loads a run, and applies its corrections. */
export const loadRun = (id: string): Promise<ArchivedRun> => loadUncorrected(id, "");

/** Loads a run as it would be without the correction of one question. */
export async function loadUncorrected(id: string, pollId: string): Promise<ArchivedRun> {
  const now = state.peek();
  const here = [now.lesson, ...Object.keys(now._paused)]
    .map((lesson) => findRunInState(now, lesson))
    .find((run) => run?.id === id);
  if (here) return here;
  const item = now._archive[id];
  if (!item) throw new Error(t("unknown_run"));
  const run = await readArchivedRun(id, item, ownReader);
  const opened = Object.entries(item.about.corrections ?? {})
    .filter(([poll]) => poll !== pollId)
    .map(async ([poll, sealed]): Promise<[string, Correction]> => [
      poll,
      await unsealChange(sealed),
    ]);
  return applyCorrections(run, await Promise.all(opened));
}

/** Returns a file's roll in today's form, with the ids that its first amendment goes by. */
function readRoll({ names, polls, class_id }: ArchivedRun, changes: SealedAmendment[]): Names {
  const roll = upgradeRoll(joinCodes(names), polls);
  const filedUnder = changes.find(({ filed }) => filed)?.filed?.from ?? class_id;
  return roll._listed && roll._listed.class !== filedUnder ? detachRoll(roll) : roll;
}

/** Gives a run the right answers of all its quiz questions, revealed or not. */
export const addRightAnswers = (run: ArchivedRun): Promise<ArchivedRun> =>
  addUnrevealedAnswers({ ...run, title: run.title || t("untitled") }, (sealed) =>
    cacheResult(sealed, () => tryUnseal(sealed)),
  );

const fetchFile = async (file: Manifest): Promise<string> => (await readStoredFile(file)).text();

/** Seals a run and gives it to a bridge. Under the old file's name, the bridge flushes it. */
export async function uploadRun(
  run: ArchivedRun,
  { name, media_type }: Manifest,
): Promise<Manifest> {
  const sharing = share(new File([await connection.seal(run)], name, { type: media_type }));
  await sharing.done;
  return (await sharing.described).manifest;
}

/** Archives the results so far, and goes on with an archived run. */
export async function reopenRun(run: ArchivedRun): Promise<void> {
  // The server makes `counts` again from `_all`, so they need not take up room twice.
  const polls = Object.entries(run.polls).map(
    ([id, poll]) => [id, poll._all ? { ...poll, counts: {} } : poll] as const,
  );
  const { corrections = {}, corrected_at = {} } = state.peek()._archive[run.id]?.about ?? {};
  const { _partial, ...saved } = run.names;
  if (needsOwnDevices(run)) saved._own_devices = true;
  const names = Object.keys(corrections).reduce<Names>(
    (roll, id) => stampRoll(roll, [`key ${id}`], corrected_at[id]),
    saved,
  );
  const parts = splitIntoParts({ ...run, names, polls: Object.fromEntries(polls) });
  // The further parts then wait until no student's phone stands by (hosting.py).
  if (names._own_devices) parts.unshift({ path: [], value: { names: { _own_devices: true } } });
  for (const [part, content] of parts.entries()) {
    // oxlint-disable-next-line no-await-in-loop -- each part builds on those before
    await send("reopen_part", { run_id: run.id, part, ...content });
  }
  await send("reopen_run", { run_id: run.id, parts: parts.length });
}
