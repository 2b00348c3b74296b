// Finds the runs that late requests belong to, and adds what they lack. A finished run gets a new
// sealed file, so no phone of the class in progress learns anything of it.

/* oxlint-disable no-await-in-loop -- one file or message at a time keeps the page responsive */

import { t } from "/lib/words.js";
import { findClassId } from "../classes/class-store";
import { hashName } from "../rules/roll";
import { connection, send, state } from "../model/server";
import { addOffers } from "../merge/add";
import { collectOwn, listRunLabels } from "../merge/collect";
import type { RunLabel } from "../merge/collect";
import type { Collection, RunDocument } from "../formats/collection";
import { compareCollection } from "../merge/compare";
import { getRunKey, getStem, groupBy } from "../merge/ids";
import type { LateBallot } from "./late-ballots";
import { getRunId, readText } from "./late-requests";
import type { LateRequest } from "./late-requests";
import { applyLateAddition, planLateAddition } from "./late-votes";
import type { LateAddition, LatePhone, UncountedQuestions } from "./late-votes";

/** What late requests would add to one run. */
export interface LateOffer {
  /** The run's id as the phones know it. */
  id: string;
  label: RunLabel;
  phones: LatePhone[];
  uncounted: UncountedQuestions;
}

/** This many of the longest ballots fit into one message. */
const BALLOTS_PER_MESSAGE = 5;
const SEATS_PER_MESSAGE = 50;

/** Returns a run that only the phones have had. Its class is known if a remote has started it. */
function createRun(id: string, requests: LateRequest[], now: VotingState): ArchivedRun {
  const own = requests.filter((request) => getRunId(request) === id);
  const start = requests.find((one) => one.presenter && `r${readText(one.message.tag)}` === id);
  const label = { ...now._archive[id]?.about, ...start?.message } as Partial<Run>;
  const hasAsked = (order: string[]): boolean =>
    own.some(({ message }) => order.includes(readText(message.poll_id)));
  const lessonId = Object.entries(now.lessons).find(([, { _order }]) => hasAsked(_order))?.[0];
  const lesson_id = lessonId ?? label.lesson_id ?? now.lesson;
  const name = start || now._archive[id]?.about.unused ? (label.name ?? "") : "";
  const [title, date] = [now.lessons[lesson_id]?._title ?? "", own[0]?.at ?? null];
  const class_id = findClassId(name) ?? hashName(name);
  return { id, lesson_id, title, name, class_id, date, polls: {}, order: [], names: { _of: {} } };
}

/** Returns a collection of the run that has this id on the phones, with its class. */
async function collectRun(id: string, requests: LateRequest[]): Promise<Collection> {
  const now = state.peek();
  const times = requests.flatMap((request) => (getRunId(request) === id ? request.at : []));
  // Counted ids recur, so a run that began after these requests is another one.
  const [label] = listRunLabels(now)
    .filter(({ isUsed, date }) => isUsed && times.some((at) => (date ?? Infinity) <= at))
    .filter((one) => getStem(one.id) === getStem(id))
    .sort((a, b) => (b.date ?? 0) - (a.date ?? 0));
  const run = label ? undefined : createRun(id, requests, now);
  const chosen = run ? { classIds: [run.class_id] } : { runIds: [label?.id ?? ""] };
  const collection = await collectOwn(chosen);
  if (collection.problems.length) throw new Error(collection.problems.join(" "));
  if (!run) return collection;
  const { class_id, name } = run;
  const group = { id: class_id, name, changedAt: 0, codesRequired: false, list: {} };
  const classes = collection.classes.length || !name ? collection.classes : [group];
  run.names._students = classes[0]?.list ?? {};
  return { ...collection, classes, runs: [{ run, corrections: {}, verdict: "missed" }] };
}

async function planRun(
  id: string,
  requests: LateRequest[],
): Promise<{ collection: Collection; run: ArchivedRun; addition: LateAddition }> {
  const collection = await collectRun(id, requests);
  const { run } = collection.runs[0] as RunDocument;
  const own = requests.filter((request) => request.presenter || getRunId(request) === id);
  const addition = planLateAddition(run, collection.classes[0]?.list ?? {}, own, state.peek());
  // A phone can name any id, but only a presenter can have asked a question there.
  if (!Object.keys({ ...run.polls, ...run.names._of, ...addition.questions }).length)
    addition.phones = [];
  return { collection, run, addition };
}

/** Lists what the requests would add, by run. Rejects if a run of their class cannot be read. */
export async function listLateOffers(requests: LateRequest[]): Promise<LateOffer[]> {
  const offers: LateOffer[] = [];
  const ofPresenters = requests.filter(({ presenter }) => presenter);
  const ofStudents = requests.filter(({ presenter }) => !presenter);
  for (const [id, own] of groupBy(ofStudents, getRunId)) {
    if (!/^r\w{1,60}$/.test(id)) continue;
    const both = [...ofPresenters, ...own].sort((a, b) => a.at - b.at);
    const { run, addition } = await planRun(id, both);
    const { phones, uncounted } = addition;
    if (phones.length || uncounted.hasDeleted || Object.keys(uncounted.edited).length)
      offers.push({ id, label: run, phones, uncounted });
  }
  return offers;
}

function splitEntries<Value>(all: [string, Value][], size: number): Record<string, Value>[] {
  return Array.from({ length: Math.ceil(all.length / size) }, (_, at) =>
    Object.fromEntries(all.slice(at * size, (at + 1) * size)),
  );
}

/**
 * Returns the `cast` of each message for a poll. A key stands in one only once, and names the ballot
 * of an earlier one that it `replaces`.
 */
function splitBallots(ballots: LateBallot[]): Record<string, object>[] {
  const [messages, sent] = [[] as Record<string, object>[], new Map<string, Choice | null>()];
  let cast: Record<string, object> | undefined;
  for (const { key, ...ballot } of ballots) {
    if (!cast || key in cast || Object.keys(cast).length >= BALLOTS_PER_MESSAGE)
      messages.push((cast = {}));
    const replaces = sent.get(key);
    cast[key] = { ...ballot, ...(replaces && { replaces }) };
    sent.set(key, ballot.choice);
  }
  return messages;
}

/** Adds to a run that is in progress or paused, which standbys have anyway (records/late_votes.py). */
async function addToUnfinishedRun(run_id: string, addition: LateAddition): Promise<void> {
  for (const seats of splitEntries(Object.entries(addition.seats), SEATS_PER_MESSAGE)) {
    const needed = new Set(Object.values(seats).map(({ student }) => student));
    const students = Object.entries(addition.students).filter(([id]) => needed.has(id));
    await send("add_late_seats", { run_id, seats, students: Object.fromEntries(students) });
  }
  const asked = Object.entries(addition.questions);
  asked.sort(([, a], [, b]) => (a.round ?? 1) - (b.round ?? 1));
  for (const [poll_id, question] of asked)
    await send("add_late_poll", { run_id, poll_id, question });
  for (const [poll_id, ballots] of Object.entries(addition.ballots))
    for (const cast of splitBallots(ballots))
      await send("add_late_ballots", { run_id, poll_id, cast });
}

/**
 * Adds what the requests have for the run with this id. Doing it again changes nothing. A phone that
 * is not `ticked` gains nothing, but its requests may explain those of the others.
 */
export async function addLateVotes(
  id: string,
  requests: LateRequest[],
  ticked: Set<string>,
): Promise<void> {
  const { collection, run, addition } = await planRun(id, requests);
  const unwanted = new Set(
    addition.phones.map(({ device }) => device).filter((one) => !ticked.has(one)),
  );
  const wanted = requests.filter(({ presenter, device }) => presenter || !unwanted.has(device));
  if (wanted.length < requests.length) return addLateVotes(id, wanted, ticked);
  if (!addition.phones.length) return;
  const now = state.peek();
  const unfinished = [{ id: now.run.id, date: now.run._date }, ...Object.values(now._paused)];
  if (unfinished.map(getRunKey).includes(getRunKey(run)))
    return addToUnfinishedRun(run.id, addition);
  const enrolled = Object.entries(addition.students).map(
    ([key, one]) =>
      [key, Object.assign({}, one, { changed: { name: connection.time() } })] as const,
  );
  const classes = collection.classes.map((one) =>
    Object.assign({}, one, { list: { ...Object.fromEntries(enrolled), ...one.list } }),
  );
  const changed = { run: applyLateAddition(run, addition, now), isRewritten: true };
  const runs = [{ ...collection.runs[0], ...changed } as RunDocument];
  const comparison = await compareCollection({ ...collection, classes, runs });
  const keys = comparison.offers.flatMap(({ kind, key }) => (kind === "run" ? key : []));
  // She is not shown the corrections, so leaving them out must not count as her decision.
  const onlyRuns = { ...comparison, corrections: new Map() };
  const { added, problems } = await addOffers(onlyRuns, new Set(keys));
  if (problems.length || !added)
    throw new Error([...comparison.problems, ...problems].join(" ") || t("lateNotAdded"));
}
