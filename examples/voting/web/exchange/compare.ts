// Compares a collection with this laptop's data, and lists what could be added.

import { isAwaitingList } from "../classes/awaited-list";
import { loadClass, pastRuns } from "../classes/class-store";
import { summarizeRun } from "../classes/runs";
import { numberQuestions } from "../model/rounds";
import { state } from "../model/server";
import type { Collection, Offer, Relation, ReportProgress } from "./collection";
import { planClasses } from "./plan-classes";
import type { ClassPlan } from "./plan-classes";
import { planLessons } from "./plan-lessons";
import type { LessonPlan } from "./plan-lessons";
import { planRuns } from "./plan-runs";
import type { RunPlan } from "./plan-runs";

export interface Comparison {
  /** What is new or differs: lessons, then classes, then runs. */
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
}

type Details = Omit<Offer, "key" | "kind" | "relation" | "ticked">;

function describeLesson({ title, lesson }: LessonPlan): Details {
  const questions = Object.keys(numberQuestions(lesson._order, lesson.questions)).length;
  return { title, className: "", questions };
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
  const problems = [...new Set([...collection.problems, ...classes.problems, ...runs.problems])];
  return { offers, same, problems, collection, basis: now, ...planned };
}
