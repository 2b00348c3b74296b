// Finds runs wherever they are: in progress, paused, on their way to the archive, or in its files.

import { download } from "/ftweb/files.js";
import { t } from "../lib/words.js";
import { withoutMine } from "./parts.js";

/** A download waits for ever for a file that no bridge has whole. */
const STALLED_MS = 8000;

/** @typedef {ArchiveItem["about"] & {id: string, paused?: true}} Listed */

/** A lesson's run, if it is in progress or paused. @param {VotingState} state @param {string} lesson_id @returns {ArchivedRun | undefined} */
export function runOf(state, lesson_id) {
  const lesson = state.lessons[lesson_id];
  if (!lesson) return undefined;
  const { id, _name: name, _date: date } = state.run;
  const run = lesson_id === state.lesson ? { id, lesson_id, name, date, polls: state.polls, names: lesson.names } : state._paused[lesson_id];
  return run && { ...run, title: lesson._title, order: lesson._order };
}

/** @param {ArchivedRun} run @returns {Listed} */
export function about({ id, lesson_id, title, name, date, polls, names }) {
  const voters = Object.values(polls).map((poll) => poll.voters);
  return { id, lesson_id, title, name, date, students: Math.max(Object.keys(names._of).length, ...voters), questions: voters.length };
}

/** Whether anybody has given a name, or been asked something, in the run in progress. @param {VotingState} state */
export const hasBegun = (state) => Object.keys(state.polls).length + Object.keys(state.lessons[state.lesson]?.names._of ?? {}).length > 0;

/** The runs that are not in progress, the latest first. @param {VotingState} state @returns {Listed[]} */
export function earlierRuns(state) {
  const archived = Object.entries(state._archive).map(([id, item]) => ({ id, ...item.about }));
  const paused = Object.keys(state._paused).flatMap((id) => runOf(state, id) ?? []).map((run) => ({ ...about(run), paused: /** @type {const} */ (true) }));
  // A paused run may have a copy in the archive.
  return [...archived.filter(({ id }) => !paused.some((run) => run.id === id)), ...paused].reverse().sort((a, b) => (b.date ?? 0) - (a.date ?? 0));
}

/** The ids of the runs that no bridge has saved yet. @param {VotingState} state */
export const waitingRuns = (state) => Object.keys(state._archive).filter((id) => state._archive[id]?.waiting);

/** @param {number | null} date */
export function inWords(date) {
  return date === null ? t("noDate") : new Date(date * 1000).toLocaleString(locale(), { dateStyle: "medium", timeStyle: "short" });
}

/** The page's language with the user's region, which orders day and month. */
const locale = () => navigator.languages.find((tag) => tag.split("-")[0] === document.documentElement.lang) ?? document.documentElement.lang;

/** Lesson, class and date. @param {Pick<Listed, "title" | "name" | "date">} run */
export const caption = ({ title, name, date }) => [title || t("untitled"), name, inWords(date)].filter(Boolean).map((part) => `\u2068${part}\u2069`).join(" · ");

/** @param {VotingConnection} connection @param {string} id @returns {Promise<ArchivedRun>} */
export async function load(connection, id) {
  const { state } = connection;
  const present = state && [state.lesson, ...Object.keys(state._paused)].map((lesson) => runOf(state, lesson)).find((run) => run?.id === id);
  const item = state?._archive[id];
  if (present) return present;
  if (item?.waiting) return withoutMine(item.waiting);
  if (!item?.file) throw new Error(t("unknown_run"));
  const sealed = await fetchFile(connection, item.file);
  const run = Object(await connection.open(sealed).catch((error) => Promise.reject(error.code === "bad_seal" ? new Error(t("runUnreadable")) : error)));
  if (run.id !== id || !run.polls || !run.names || !run.order) throw new Error(t("runUnreadable"));
  return run;
}

/** @param {VotingConnection} connection @param {import("/ftweb/files.js").Manifest} manifest */
async function fetchFile(connection, manifest) {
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
    if (Object(error).code !== "closed") throw error;
    throw new Error(connection.status().bridges.length ? t("runMissing") : t("runNeedsLaptop"));
  } finally {
    clearInterval(watch);
  }
}
