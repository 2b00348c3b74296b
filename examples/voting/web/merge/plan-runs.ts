// Decides what becomes of each run of a collection: it is here already, adds to its copy here, or is
// archived as a further one.

import { untieRun } from "../rules/anonymity";
import { hashName, createIdFinder } from "../rules/roll";
import { collectOwn, listRunLabels } from "./collect";
import type { Collection, Relation, ReportProgress, RunDocument } from "../formats/collection";
import { claimId, getRunKey, getStem, groupBy, isRandomId } from "./ids";
import { joinKeys } from "./join-keys";
import { describeResults, joinRuns } from "./join-runs";
import type { ClassPlan } from "./plan-classes";
import type { LessonPlan } from "./plan-lessons";
import { translatePolls, translateRuns, translateStudents } from "./translate-run";

export interface RunPlan {
  /** The run with this laptop's ids. What is sealed in it is still the collection's. */
  theirs: RunDocument;
  own: RunDocument | undefined;
  relation: Relation | "same";
  /** The class that it needs. */
  group: ClassPlan | undefined;
}

/** Returns a run under its class here. Its roll gives no list to that: the class's edits do. */
function fileRun({ run, corrections }: RunDocument, group: ClassPlan | undefined): RunDocument {
  const { _listed, cards: _, claims: __, offers: ___, earlier: ____, ...roll } = run.names;
  if (!group)
    return { run: { ...run, name: "", class_id: hashName(""), names: roll }, corrections };
  const find = createIdFinder(roll, group.theirs.list);
  const names = translateStudents(roll, (id) => group.ids.get(find(id)));
  return { run: { ...run, name: group.entry.name, class_id: group.entry.id, names }, corrections };
}

/** Whether two runs with one key are the same. A run need not have a date: then its questions tell. */
const isSameRun = ({ run: one }: RunDocument, { run: other }: RunDocument): boolean =>
  one.date !== null ||
  one.order.some((id) =>
    other.order.some(
      (key) =>
        getStem(key) === getStem(id) && other.polls[key]?.question === one.polls[id]?.question,
    ),
  );

/** Returns the ids that some questions have here, by those that they were asked with. */
function matchByStem(asked: string[], here: string[]): Map<string, string> {
  const left = groupBy(here, getStem);
  const pairs = asked.flatMap((one): [string, string][] => {
    const match = left.get(getStem(one))?.shift();
    return match ? [[one, match]] : [];
  });
  return new Map(pairs);
}

/** Returns the lesson here that a run belongs to, and its questions' ids here by those there. */
function findLesson(
  now: VotingState,
  { lesson_id: id, order, polls }: ArchivedRun,
  plan: LessonPlan | undefined,
): { id: string; questionIds: Map<string, string> } {
  if (plan?.successor)
    return { id: plan.successor.id, questionIds: matchByStem(order, plan.successor._order) };
  if (plan?.joined)
    return { id: plan.id, questionIds: matchByStem(order, [...plan.questionIds.values()]) };
  if (plan) return plan;
  const asked = (now.lessons[id]?._order ?? []).filter((one) => order.includes(one));
  const isIt =
    isRandomId(id) || asked.some((one) => polls[one]?.question === now._questions[one]?.question);
  if (isIt) return { id, questionIds: new Map(asked.map((one) => [one, one])) };
  return { id: claimId(id, new Set(Object.keys(now.lessons))), questionIds: new Map() };
}

/** Returns the ids here of a run's polls. Reopening it must not take another lesson's question. */
function placePolls(
  { order }: ArchivedRun,
  known: Map<string, string>,
  questionIds: Set<string>,
): Map<string, string> {
  const used = new Set(known.values());
  const ids = order.map((id): [string, string] => {
    let placed = known.get(id);
    while (!placed || (!known.has(id) && questionIds.has(placed))) placed = claimId(id, used);
    return [id, placed];
  });
  return new Map(ids);
}

/** Returns the ids that a run's polls have in its copy here, or else in its lesson. */
function matchPolls(
  { order }: ArchivedRun,
  own: RunDocument | undefined,
  inLesson: Map<string, string>,
): Map<string, string> {
  const inCopy = matchByStem(order, own?.run.order ?? []);
  return new Map([...[...inLesson].filter(([id]) => order.includes(id)), ...inCopy]);
}

/** Finds what a run adds to its copy here, if it has one. */
async function relateToOwn(
  plan: RunPlan,
  collection: Collection,
  unfinished: Set<string>,
): Promise<void> {
  if (!plan.own) return;
  // One that is in progress is compared as it would be saved.
  const [own, { theirs }] = [{ ...plan.own, run: untieRun(plan.own.run) }, plan];
  theirs.corrections = await joinKeys(own, theirs, collection);
  const isSame =
    !theirs.isRewritten && describeResults(joinRuns(own, theirs)) === describeResults(own);
  plan.relation = isSame ? "same" : unfinished.has(own.run.id) ? "busy" : "newer";
}

export async function planRuns(
  now: VotingState,
  collection: Collection,
  lessonPlans: LessonPlan[],
  classPlans: ClassPlan[],
  report: ReportProgress,
): Promise<{ plans: RunPlan[]; problems: string[] }> {
  const keys = new Set(collection.runs.map(({ run }) => getRunKey(run)));
  const labels = listRunLabels(now).filter((run) => run.isUsed && keys.has(getRunKey(run)));
  const loaded = await collectOwn({ runIds: labels.map(({ id }) => id) }, report);
  const [listed, copies] = [
    groupBy(labels, getRunKey),
    groupBy(loaded.runs, (one) => getRunKey(one.run)),
  ];
  const lessons = new Map(lessonPlans.map((plan) => [plan.given.id, plan]));
  const groups = new Map(classPlans.map((plan) => [plan.theirs.id, plan]));
  const unfinished = new Set([now.run, ...Object.values(now._paused)].map(({ id }) => id));
  const taken = new Set([...Object.keys(now._archive), ...unfinished]);
  const planned = lessonPlans.flatMap(({ questionIds }) => [...questionIds.values()]);
  const questionIds = new Set([...Object.keys(now._questions), ...planned]);
  const [deleted, runIds] = [new Set(now._deleted), new Map<string, string>()];

  const plans = collection.runs.flatMap((given): RunPlan[] => {
    const [key, group] = [getRunKey(given.run), groups.get(given.run.class_id)];
    const isUnreadable = (listed.get(key)?.length ?? 0) > (copies.get(key)?.length ?? 0);
    if (isUnreadable || (given.run.name && !group)) return [];
    const own = copies.get(key)?.find((one) => isSameRun(one, given));
    const lesson = findLesson(now, given.run, lessons.get(given.run.lesson_id));
    const ids = placePolls(given.run, matchPolls(given.run, own, lesson.questionIds), questionIds);
    const theirs = translatePolls(
      fileRun({ ...given, run: untieRun(given.run) }, group),
      (id) => ids.get(id) ?? lesson.questionIds.get(id) ?? id,
    );
    theirs.run.lesson_id = lesson.id;
    theirs.verdict = given.verdict;
    theirs.isRewritten = given.isRewritten;
    runIds.set(given.run.id, (theirs.run.id = own?.run.id ?? claimId(given.run.id, taken)));
    return [{ theirs, own, group, relation: deleted.has(key) ? "deleted" : "new" }];
  });
  for (const { run } of plans.map(({ theirs }) => theirs))
    run.names = translateRuns(run.names, (id) => runIds.get(id) ?? id);
  // oxlint-disable-next-line no-await-in-loop -- one run at a time keeps the page responsive
  for (const plan of plans) await relateToOwn(plan, collection, unfinished);
  return { plans, problems: loaded.problems };
}
