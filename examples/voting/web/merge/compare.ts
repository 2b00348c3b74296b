// Compares a collection with this laptop's data, and lists what could be added.

import { isAwaitingList } from "../classes/awaited-list";
import { loadClass, pastRuns } from "../classes/class-store";
import { summarizeRun } from "../classes/runs";
import { numberQuestions } from "../model/rounds";
import { state } from "../model/server";
import type { Collection, Offer, Relation, ReportProgress } from "../formats/collection";
import { getRunKey } from "./ids";
import { planClasses } from "./plan-classes";
import type { ClassPlan } from "./plan-classes";
import { planCorrections } from "./plan-corrections";
import type { CorrectionPlan } from "./plan-corrections";
import { planLessons } from "./plan-lessons";
import type { LessonPlan } from "./plan-lessons";
import { planRuns } from "./plan-runs";
import type { RunPlan } from "./plan-runs";

export interface Comparison {
  /** What is new or differs: lessons, classes, runs, and then the corrections that runs lack. */
  offers: Offer[];
  /** How many things are here already. */
  same: number;
  problems: string[];
  collection: Collection;
  /** The state that it was compared with. The server refuses what has changed since. */
  basis: VotingState;
  /** What adding would do, by an offer's key. */
  lessons: Map<string, LessonPlan>;
  classes: Map<string, ClassPlan>;
  runs: Map<string, RunPlan>;
  corrections: Map<string, CorrectionPlan>;
}

type Details = Omit<Offer, "key" | "kind" | "relation" | "ticked">;

function describeLesson({ title, given, joined }: LessonPlan): Details {
  const { _order, questions } = joined?.lesson ?? given;
  const numbers = numberQuestions(_order, questions);
  const clashes = joined && { clashes: joined.clashes.flatMap((id) => numbers[id] ?? []) };
  return { title, className: "", questions: Object.keys(numbers).length, ...clashes };
}

function describeClass({ entry, own, list, edit }: ClassPlan): Details {
  const students = Object.values(list).filter(({ deleted, into }) => !deleted && !into).length;
  const details = { title: "", className: entry.name, students };
  if (!own) return details;
  const listChanges: NonNullable<Offer["listChanges"]> = { added: [], renamed: [], deleted: [] };
  for (const id of Object.keys(edit)) {
    const [before, after] = [own.list[id], list[id]].map((one) => !one?.deleted && one?.name);
    if (after && !before) listChanges.added.push(after);
    else if (before && !after) listChanges.deleted.push(before);
    else if (before && after && before !== after) listChanges.renamed.push([before, after]);
  }
  return { ...details, listChanges };
}

function describeRun({ theirs: { run } }: RunPlan): Details {
  const { title, name: className, date, students } = summarizeRun(run);
  const questions = new Set(Object.values(numberQuestions(run.order, run.polls))).size;
  return { title, className, date, students, questions };
}

/** Its key is the same in a later comparison, in which other corrections may have been made. */
function offerCorrection({ run, pollId, isDoubtful, isWanted }: CorrectionPlan): Offer {
  const number = run.numbers?.[pollId] ?? numberQuestions(run.order, run.polls)[pollId] ?? 0;
  return {
    key: `correction ${getRunKey(run)} ${pollId}`,
    kind: "correction",
    relation: "corrected",
    ticked: isWanted && !isDoubtful,
    title: run.title,
    className: run.name,
    date: run.date,
    correction: { number, isDoubtful },
  };
}

export async function compareCollection(
  collection: Collection,
  report: ReportProgress = () => {},
): Promise<Comparison> {
  // A backup may have brought the files that a class was waiting for. Loading it matches its runs.
  const awaiting = pastRuns.peek().filter(({ id }) => isAwaitingList(id));
  // oxlint-disable-next-line no-await-in-loop -- each may edit a list
  for (const name of new Set(awaiting.map((run) => run.name))) await loadClass(name);
  const now = state.peek();
  const lessons = await planLessons(now, collection);
  const classes = await planClasses(now, collection, (done) => report(0.9 * done));
  const runs = await planRuns(now, collection, lessons, classes.plans, (done) =>
    report(0.9 + 0.1 * done),
  );
  const offers: Offer[] = [];
  function offer<Plan extends { relation: Relation | "same" }>(
    kind: Offer["kind"],
    plans: Plan[],
    describe: (plan: Plan) => Details,
  ): Map<string, Plan> {
    const offered = new Map<string, Plan>();
    for (const [at, plan] of plans.entries()) {
      const [{ relation }, key] = [plan, `${kind} ${at}`];
      if (relation === "same") continue;
      const isDoubtful = relation === "older" || relation === "deleted";
      const ticked = relation !== "busy" && (collection.isDeliberate || !isDoubtful);
      offers.push({ key, kind, relation, ticked, ...describe(plan) });
      offered.set(key, plan);
    }
    return offered;
  }
  const planned = {
    lessons: offer("lesson", lessons, describeLesson),
    classes: offer("class", classes.plans, describeClass),
    runs: offer("run", runs.plans, describeRun),
  };
  const same = lessons.length + classes.plans.length + runs.plans.length - offers.length;
  const lacking = await planCorrections(now, collection, lessons, runs.plans);
  const corrections = new Map<string, CorrectionPlan>();
  for (const plan of lacking.plans) {
    const made = offerCorrection(plan);
    offers.push(made);
    corrections.set(made.key, plan);
  }
  const problems = [
    ...new Set([collection, classes, runs, lacking].flatMap((one) => one.problems)),
  ];
  return { offers, same, problems, collection, basis: now, ...planned, corrections };
}
