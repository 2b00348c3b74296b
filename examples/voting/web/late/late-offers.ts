// Finds the runs that late requests belong to, and what they would add to each.

/* oxlint-disable no-await-in-loop -- one file at a time keeps the page responsive */

import { findClassId } from "../classes/class-store";
import { hashName } from "../rules/roll";
import { state } from "../model/server";
import { collectOwn, listRunLabels } from "../merge/collect";
import type { RunLabel } from "../merge/collect";
import type { Collection, RunDocument } from "../formats/collection";
import { getStem } from "../merge/ids";
import { getRunId, isReveal, listRunRequests, readText } from "./late-requests";
import type { LateRequest } from "./late-requests";
import { planLateAddition } from "./late-votes";
import type { LatePhone, LatePlan, UncountedQuestions } from "./late-votes";

/** What late requests would add to one run. */
export interface LateOffer {
  /** The run's id as the phones know it. */
  id: string;
  label: RunLabel;
  phones: LatePhone[];
  uncounted: UncountedQuestions;
}

/** Returns a run that only the phones have had. Its class is known if a remote has started it. */
function createRun(id: string, requests: LateRequest[], now: VotingState): ArchivedRun {
  const own = requests.filter(
    (request) => getRunId(request) === id && request.type !== "start_run",
  );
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
): Promise<{ collection: Collection; run: ArchivedRun; plan: LatePlan }> {
  const collection = await collectRun(id, requests);
  const [{ run }, now] = [collection.runs[0] as RunDocument, state.peek()];
  const isKnown = listRunLabels(now).some((one) => one.id === run.id) || now._archive[id];
  const own = listRunRequests(id, isKnown ? (run.date ?? 0) : Infinity, requests);
  const plan = planLateAddition(run, collection.classes[0]?.list ?? {}, own, now);
  return { collection, run, plan };
}

/** Lists what the requests would add, by run. Rejects if a run of their class cannot be read. */
export async function listLateOffers(requests: LateRequest[]): Promise<LateOffer[]> {
  const offers: LateOffer[] = [];
  const bearing = requests.filter((one) => !one.isDecided && (!one.presenter || isReveal(one)));
  for (const id of new Set(bearing.map(getRunId))) {
    if (!/^r\w{1,60}$/.test(id)) continue;
    const { run, plan } = await planRun(id, requests);
    const { phones, uncounted } = plan;
    if (phones.length || uncounted.hasDeleted) offers.push({ id, label: run, phones, uncounted });
  }
  return offers;
}

/** Adds to the run with this id the lines that are `ticked`. Doing it again changes nothing. */
export async function addLateVotes(
  id: string,
  requests: LateRequest[],
  ticked: Set<string>,
): Promise<void> {
  const { collection, plan } = await planRun(id, requests);
  const addition = plan.add(ticked);
  const isTicked = plan.phones.some(({ id: line }) => ticked.has(line));
  if (isTicked || (plan.phones.length > 0 && addition.hasQuestions()))
    await addition.save(collection);
}
