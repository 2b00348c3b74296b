// Works out what the marks are worth that a teacher gave to a student by hand.
//
// 1. They stand for the questions that counted when she gave them, each with the same share. So 6 of
//    8 becomes 3.75 of 5 if questions are left out. In any other question the student's answer counts.
// 2. Joining two columns takes nothing away: the student has the best of her results.
// 3. A plain number, which earlier releases stored, stands for the whole column. It is told its
//    questions just before those change.

import { readAmendments } from "../model/amendments";
import { attendees } from "../rules/roll";
import type { StudentList } from "../rules/roll";
import { chooseAcrossSittings } from "../rules/union";
import { traceAnswers } from "./column-answers";
import { foldSittings } from "./column-fold";
import { listAskedQuestions, listWeights, markQuestion } from "./marks";

/** By a question's first round, a share of its weight. */
type Credits = Record<string, number>;

const sum = (values: number[]): number => values.reduce((all, value) => all + value, 0);

function listCredits(run: ArchivedRun, list: StudentList, student: string): Credits {
  const devices = attendees(run.names, list).find(({ id }) => id === student)?.devices ?? [];
  return Object.fromEntries(
    listAskedQuestions(run).flatMap((question) => {
      const { credit = 0, counts } = markQuestion(question, devices);
      return counts ? [[question.poll.first ?? question.id, credit]] : [];
    }),
  );
}

/**
 * Returns what a student has earned in the `joined` sittings alone, if there are any. An answer to a
 * key that another sitting had shown her earns nothing here either.
 */
function listJoinedCredits(
  sittings: ArchivedRun[],
  joined: Set<string>,
  list: StudentList,
  student: string,
): Credits[] {
  const [first, ...later] = sittings.filter(({ id }) => joined.has(id));
  if (!first) return [];
  const credits = listCredits(foldSittings([first, ...later], list), list, student);
  for (const [id, { answers }] of traceAnswers(sittings, list)) {
    const own = answers.get(student)?.filter(({ run }) => joined.has(run)) ?? [];
    if (!chooseAcrossSittings(own)) delete credits[id];
  }
  return [credits];
}

function spreadMarks({ marks, of }: GivenMarks): Credits {
  const possible = sum(Object.values(of));
  return Object.fromEntries(Object.keys(of).map((id) => [id, possible && marks / possible]));
}

/** Returns a column whose marks by hand are the plain numbers that count in it. */
export function settleHandMarks(
  column: ArchivedRun,
  sittings: ArchivedRun[],
  list: StudentList,
): ArchivedRun {
  const stored = sittings.flatMap((run) => Object.entries(readAmendments(run, list).given));
  if (stored.length === 0) return column;
  const weights = Object.entries(listWeights(listAskedQuestions(column)));
  const weigh = (credits: Credits): number =>
    sum(weights.map(([id, weight]) => weight * (credits[id] ?? 0)));
  const { marks } = readAmendments(column, list);
  for (const student of new Set(stored.map(([id]) => id))) {
    const given = stored.flatMap(([id, one]) => (id === student ? one : []));
    const credits = listCredits(column, list, student);
    for (const one of given) Object.assign(credits, spreadMarks(one));
    // Marks in a lesson that had none to earn are a bonus.
    const bonus = sum(given.map((one) => (sum(Object.values(one.of)) ? 0 : one.marks)));
    const results = given.map((one) => weigh({ ...credits, ...spreadMarks(one) }));
    const joined = new Set(given.flatMap(({ beside = [] }) => beside));
    results.push(...listJoinedCredits(sittings, joined, list, student).map(weigh));
    marks[student] = bonus + Math.max(...results);
  }
  return {
    ...column,
    names: { ...column.names, _amendments: { ...column.names._amendments, marks } },
  };
}

/**
 * Returns, by sitting and student, the marks by hand that must be saved anew before a column's
 * questions change, or before it is joined to `other`.
 */
export function planCovering(
  column: ArchivedRun,
  sittings: ArchivedRun[],
  list: StudentList,
  other?: ArchivedRun,
): Map<string, Record<string, GivenMarks>> {
  const of = listWeights(listAskedQuestions(column));
  const read = sittings.map((run) => Object.assign({ id: run.id }, readAmendments(run, list)));
  const theirs = other && readAmendments(other, list).marks;
  const plan = new Map<string, Record<string, GivenMarks>>();
  for (const [student, marks] of Object.entries(readAmendments(column, list).marks)) {
    if (typeof marks !== "number") continue;
    // Answers that marks by hand have replaced do not come back.
    const joined = theirs && !(student in theirs) ? (other.sittings ?? [other]) : [];
    const covered = read.filter(({ given }) => student in given);
    if (covered.length > 0 && joined.length === 0) continue;
    const plain = read.filter((one) => typeof one.marks[student] === "number").slice(-1);
    for (const { id, given } of covered.length > 0 ? covered : plain) {
      const old = given[student] ?? { marks, of };
      const beside = [...new Set([...(old.beside ?? []), ...joined.map((run) => run.id)])];
      plan.set(id, { ...plan.get(id), [student]: { ...old, ...(joined[0] && { beside }) } });
    }
  }
  return plan;
}
