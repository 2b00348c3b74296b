// Computes a run's marks from its ballots. A poll that has `right` is a quiz question. Open answers
// have the marks that the teacher gave them (written-marks.ts).

import {
  credit as creditOf,
  findRow,
  getBallot,
  listMarkedRounds,
  listOwnAnswers,
  mark,
  wasGiven,
} from "/lib/marks.js";
import { byVotes, describe, letter, listOf, rows } from "/lib/polls.js";
import { listNamelessPhones } from "../classes/roll-call";
import { attendees, isOwned } from "../rules/roll";
import { compareNames } from "../model/compare-names";
import type { StudentList } from "../rules/roll";
import { numberQuestions, listRounds } from "../model/rounds";
import { isArranged, isTyped, isWritten } from "../rules/generated";
import type { Headings } from "./headings";
import { digestAnswer, findWrittenAnswer, isMarkedByHand, readWrittenMarks } from "./written-marks";
import type { WrittenMarks } from "./written-marks";

export { roundToHundredths } from "/lib/marks.js";

/** A run, and its class's list if that is newer than its own. */
export type MarkedRun = ArchivedRun & { list?: StudentList };

export const getList = (run: MarkedRun): StudentList => run.list ?? run.names._students ?? {};

export interface AskedQuestion {
  id: string;
  poll: Poll;
  /** The question's place in the lesson. */
  number: number;
  /** 0 unless it was asked several times. */
  round: number;
  /** Its weight adds to the possible marks. That holds for at most one round of a question. */
  counts: boolean;
  /** The question's rounds whose answers count, the earliest first. */
  marked: Poll[];
  /** Only a round whose answers the teacher marks has these. */
  written: WrittenMarks | undefined;
}

/**
 * Whether all left an open question blank in a lesson that has marks. It has no answer whose mark
 * could make it count.
 */
const isBlankInQuiz = ({ polls, names }: Run, marked: Poll[]): boolean =>
  marked.every(({ given, voters }) => given && !voters) &&
  (Object.values(polls).some(({ commitment }) => commitment) ||
    Object.keys(names._amendments?.answers ?? {}).length > 0);

export function listAskedQuestions(run: ArchivedRun): AskedQuestion[] {
  const { order, polls, names } = run;
  const numbers = run.numbers ?? numberQuestions(order, polls);
  return order.flatMap((id) => {
    const poll = polls[id];
    if (!poll || poll.kind === "slide") return [];
    const round = listRounds(polls, id).length > 1 ? (poll.round ?? 1) : 0;
    const marked = listMarkedRounds(polls, id, names._amendments?.rounds ?? {})
      .flatMap((one) => polls[one] ?? [])
      .filter((one) => isMarkedByHand(one) || (one.right && one.weight !== 0));
    const written = isMarkedByHand(poll) ? readWrittenMarks(names, poll.first ?? id) : undefined;
    const isMarked = written?.size !== 0 || isBlankInQuiz(run, marked);
    const counts = isMarked && poll === (marked.findLast(({ voters }) => voters) ?? marked[0]);
    return { id, poll, number: numbers[poll.first ?? id] ?? 0, round, counts, marked, written };
  });
}

/** Returns what `rows` does, but keeps apart the typed answers that may get different marks. */
export function tallyAnswers(poll: Poll): Row[] {
  if (!isTyped(poll)) return rows(poll);
  const found = new Map<string, Row>();
  // A strict poll counts each spelling by itself.
  for (const spelling of rows({ ...poll, strict: true })) {
    const key = findRow(poll, spelling.id);
    const row = found.get(key);
    if (row) row.votes += spelling.votes;
    else found.set(key, spelling);
  }
  return [...found.values()].sort(byVotes);
}

export type ResultRow = Row & { right?: boolean; hidden?: boolean; place?: number };

/**
 * Returns a poll's options, or its written answers with those that the class did not see at the
 * end. In a ranking `votes` are points, and equal points share a place.
 */
export function tallyResults(poll: Poll): ResultRow[] {
  if (isArranged(poll)) return tallyParts(poll);
  const all: ResultRow[] = tallyAnswers(poll);
  if (!isWritten(poll)) {
    const ranked = poll.kind === "ranking" && poll.voters ? [...all].sort(byVotes) : undefined;
    for (const row of all) {
      if (ranked) row.place = 1 + ranked.findIndex(({ votes }) => votes === row.votes);
      row.right = !!poll.right?.includes(row.id);
    }
    return all;
  }
  const unseen = new Map<string, number>();
  for (const text of Object.values(poll._of ?? {}).flatMap(listOf)) {
    const name = `=${text}`;
    unseen.set(
      name,
      (unseen.get(name) ?? -((poll._counts ?? poll._all ?? poll.counts)[name] ?? 0)) + 1,
    );
  }
  const counts = Object.fromEntries([...unseen].filter(([, votes]) => votes > 0));
  all.push(
    ...tallyAnswers({ ...poll, _counts: counts }).map((row) =>
      Object.assign(row, { hidden: true }),
    ),
  );
  if (!isTyped(poll) || !poll.right) return all;
  for (const row of all) row.right = creditOf(poll, row.id) === 1;
  if (all.some((row) => row.right)) return all;
  const own = listOwnAnswers(poll.right);
  return [...own.map((id) => ({ id, mark: "", label: id, votes: 0, right: true })), ...all];
}

/** Returns each right pair or place, with the number of students who have it. */
export function tallyParts({ options, targets, right = [], _of = {} }: Poll): ResultRow[] {
  const ballots = Object.values(_of);
  // An ordering may have equal items.
  const getText = (id = ""): string | undefined => (targets ?? options)[Number(id)];
  return right.map((id, at) => ({
    id: String(at),
    mark: targets ? letter(at) : String(at + 1),
    label: targets ? `${options[at]} = ${targets[Number(id)]}` : (options[Number(id)] ?? ""),
    votes: ballots.filter((ballot) => getText(ballot[at]) === getText(id)).length,
    right: true,
  }));
}

export interface Person {
  /** The student's id in the list. A phone that belongs to nobody has none. */
  id?: string;
  name: string;
  devices: string[];
  removed?: true;
}

/** Returns the devices that answered a named poll, but have no name. */
export const listNamelessDevices = ({ polls, names }: Run): string[] =>
  listNamelessPhones(names, polls).map(({ device }) => device);

/**
 * Returns everybody who has or had a name, then those without one. An anonymous poll adds nobody,
 * and neither does a phone that was shut out.
 */
export function listPeople(run: MarkedRun, w: Headings): Person[] {
  const { _former = {}, _shut_out = {} } = run.names;
  const removed = Object.entries(_former).flatMap(([device, name]): Person[] =>
    isOwned(run.names, device) || _shut_out[device]
      ? []
      : [{ name, devices: [device], removed: true }],
  );
  const others = listNamelessDevices(run).filter((device) => !(device in _former));
  return [
    ...[...attendees(run.names, run.list), ...removed].sort((a, b) => compareNames(a.name, b.name)),
    ...others.map((device, at) => ({ name: `(${w.cellNoName} ${at + 1})`, devices: [device] })),
  ];
}

/**
 * What a student has earned. A right answer earns the question's weight in marks. Only points
 * depend on speed.
 */
export interface Total {
  points: number;
  marks: number;
}

/** A student's result in one round. Without an answer or a key, there is no `credit`. */
export interface QuestionMark {
  credit: number | undefined;
  points: number;
  /** It is this round that adds to the student's totals. */
  counts: boolean;
  /** It is an open answer that the teacher has yet to mark. */
  waits: boolean;
}

/** Marks a student's answer in a round. Of the marked rounds, the last that she answered counts. */
export function markQuestion(
  { poll, counts, marked, written }: AskedQuestion,
  devices: string[],
): QuestionMark {
  const answered = marked.findLast((one) => mark(one, devices).device);
  const isCounted = answered ? answered === poll : counts;
  if (!written) {
    const { credit, points } = mark(poll, devices);
    return { credit, points, counts: isCounted, waits: false };
  }
  const text = findWrittenAnswer(poll, devices);
  const credit = text !== undefined && written.size ? written.get(digestAnswer(text)) : undefined;
  const waits = answered === poll && credit === undefined;
  // Phones and the podium have the points, and know nothing of these marks.
  return { credit, points: 0, counts: isCounted && (counts || written.size > 0), waits };
}

/** The answers in one round that wait to be marked. */
export interface WaitingAnswers {
  answers: number;
  /** Others have their marks, so the question adds to the possible ones. */
  counts: boolean;
}

/** Finds the answers that wait to be marked. In a lesson without marks, none is expected. */
export function listWaitingAnswers(run: MarkedRun, w: Headings): WaitingAnswers[] {
  const all = listAskedQuestions(run);
  const open = all.filter(({ written }) => written);
  if (!open.length || !all.some(({ poll, counts }) => counts || poll.commitment)) return [];
  const people = listPeople(run, w);
  return open.flatMap((question) => {
    const answers = people.filter(({ devices }) => markQuestion(question, devices).waits).length;
    return answers ? { answers, counts: !!question.written?.size } : [];
  });
}

export function sumMarks(questions: AskedQuestion[], devices: string[]): Total {
  const sum = { points: 0, marks: 0 };
  for (const question of questions) {
    const { credit = 0, points, counts } = markQuestion(question, devices);
    if (!counts) continue;
    sum.points += points;
    sum.marks += credit * (question.poll.weight ?? 1);
  }
  return sum;
}

/** Returns the weights of the questions that count, by the id of each one's first round. */
export const listWeights = (questions: AskedQuestion[]): Record<string, number> =>
  Object.fromEntries(
    questions.flatMap(({ id, poll, counts }) =>
      counts && wasGiven(poll) ? [[poll.first ?? id, poll.weight ?? 1]] : [],
    ),
  );

/** Adds up the marks that could be earned. */
export const sumPossibleMarks = (questions: AskedQuestion[]): number =>
  Object.values(listWeights(questions)).reduce((sum, weight) => sum + weight, 0);

export function describeCredit({ credit, waits }: QuestionMark, w: Headings): string {
  if (credit === undefined) return waits ? w.cellWaiting : "";
  return credit === 1 ? w.cellRight : credit ? w.cellPartly : w.cellWrong;
}

/** Returns a student's ballot in words. */
export function describeAnswer(poll: Poll, devices: string[], w: Headings): string {
  const { device } = mark(poll, devices);
  const upvoted = poll._upvoted?.[device];
  return describe(
    poll,
    listOf(getBallot(poll, device)).map((text, at) =>
      upvoted?.includes(at) ? `${text} (${w.cellUpvoted})` : text,
    ),
  );
}
