// Finds each student's answers to a question in the sittings of a column, and whether she had been
// shown its right answer. rules/union.ts says which of them counts.

import { listMarkedRounds, listRounds } from "/lib/marks.js";
import { readAmendments } from "../model/amendments";
import { attendees } from "../rules/roll";
import type { Attendee, StudentList } from "../rules/roll";
import { chooseAcrossSittings, findStanding, readBallots } from "../rules/union";
import type { SittingAnswer } from "../rules/union";
import { isMarkedByHand } from "./written-marks";

/** A student's answer to a question in one sitting. */
export interface GivenAnswer extends SittingAnswer {
  /** The sitting's id. */
  run: string;
  /** The last of its marked rounds that she answered. */
  pollId: string;
  poll: Poll;
  /** The ballot's key in that poll. */
  key: string;
  student: string;
}

/** What a column's students have done with one question. */
export interface QuestionHistory {
  /** By student, the earliest first. */
  answers: Map<string, GivenAnswer[]>;
  /** The students who were there when its right answer was shown. */
  told: Set<string>;
}

/** By the id of each question's first round. */
export type ColumnHistory = Map<string, QuestionHistory>;

/**
 * Whether the class has seen a question's right answer, or the model of a written one. A finale
 * marks a skipped question without showing its key.
 */
const wasKeyShown = (polls: Run["polls"], first: string): boolean =>
  listRounds(polls, first).some((id) => {
    const poll = polls[id];
    if (!poll || poll._skipped) return false;
    return poll.right ? !poll.unrevealed : !!poll.explanation && isMarkedByHand(poll);
  });

/** Returns a student's last answer in some rounds, which come with their ids, the latest first. */
function findLastAnswer(
  rounds: [string, Poll][],
  { devices }: Attendee,
): Pick<GivenAnswer, "pollId" | "poll" | "key" | "ballot"> | undefined {
  for (const [pollId, poll] of rounds)
    for (const key of devices) {
      const ballot = findStanding(readBallots(poll, key), poll._revealed_at);
      if (ballot) return { pollId, poll, key, ballot };
    }
  return undefined;
}

function traceSitting(history: ColumnHistory, run: ArchivedRun, list: StudentList): void {
  const [{ marks, rounds }, came] = [readAmendments(run, list), attendees(run.names, list)];
  for (const first of Object.keys(run.polls).filter((id) => !run.polls[id]?.first)) {
    const question: QuestionHistory = history.get(first) ?? { answers: new Map(), told: new Set() };
    history.set(first, question);
    const named = listMarkedRounds(run.polls, first, rounds).flatMap((id): [string, Poll][] =>
      run.polls[id]?.named ? [[id, run.polls[id]]] : [],
    );
    named.reverse();
    const { answers, told } = question;
    for (const one of came) {
      const found = findLastAnswer(named, one);
      if (!found) continue;
      const answer = { ...found, run: run.id, student: one.id, isTold: told.has(one.id) };
      answers.set(one.id, [...(answers.get(one.id) ?? []), answer]);
    }
    // The teacher knows better than a recognised tablet who was there.
    if (wasKeyShown(run.polls, first))
      for (const { id } of came) if (marks[id] !== "absent") told.add(id);
  }
}

/** Collects the answers of a column's runs, the earliest first. */
export function traceAnswers(runs: ArchivedRun[], list: StudentList): ColumnHistory {
  const history: ColumnHistory = new Map();
  for (const run of runs) traceSitting(history, run, list);
  return history;
}

/** Whether a student has answers in a sitting, none of which may count since she had seen the keys. */
export function hasOnlyUncounted(history: ColumnHistory, run: string, student: string): boolean {
  const all = [...history.values()].flatMap(({ answers }) => answers.get(student) ?? []);
  const own = all.filter((answer) => answer.run === run);
  return own.length > 0 && !chooseAcrossSittings(own);
}
