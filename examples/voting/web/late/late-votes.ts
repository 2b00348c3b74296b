// Works out what late requests add to one run, as if they had come in time.
//
// 1. A phone's last vote in a poll counts. Whether the poll is still open does not matter.
// 2. It replaces a stored ballot only if it is later than every vote that the poll has had.
// 3. A student who has answered on another phone keeps that answer.
// 4. No amendment is touched, so the teacher's marks and her choice of owners hold.

import { RULES } from "/lib/marks.js";
import { isWritten, same } from "/lib/polls.js";
import { copyJson } from "../model/copy";
import { attendees } from "../rules/roll";
import { compareNames } from "../model/compare-names";
import type { StudentList } from "../rules/roll";
import { numberQuestions } from "../model/rounds";
import { addBallot, checkChoice } from "../rules/ballots";
import { QuestionFinder } from "./late-questions";
import type { AskedQuestion } from "./late-questions";
import { readText } from "./late-requests";
import type { LateRequest } from "./late-requests";
import { SeatFinder } from "../rules/attending";

type TimedPoll = Poll & { _voted_at?: number; _closed_at?: number };

export interface LateBallot {
  choice: Choice;
  at: number;
  /** The share of the time that was left. */
  left?: number;
  /** The phone sent it by itself, so free text waits for approval. */
  unfinished?: true;
}

/** What one phone adds, for the teacher to see. */
export interface LatePhone {
  device: string;
  /** Empty if its answers are nobody's. */
  name: string;
  added: number;
  changed: number;
  /** The laptop did not know this phone as that student's, and it had no personal code. */
  isUnproven: boolean;
  /** She answered a question that the lesson had closed, so she may have seen its right answer. */
  isAfterClose: boolean;
}

/** What a run lacks. Ballots are by poll, and then by the key of their seat. */
export interface LateAddition {
  students: StudentList;
  seats: Record<string, Seat>;
  questions: Record<string, AskedQuestion>;
  ballots: Record<string, Record<string, LateBallot>>;
  phones: LatePhone[];
}

/** By device and then by poll. */
type LastVotes = Map<string, Map<string, LateBallot>>;

function readVote({ message, at }: LateRequest, question: AskedQuestion): LateBallot | undefined {
  const choice = checkChoice(question, message.choice);
  const { _asked, seconds, commitment } = question;
  if (choice === undefined) return undefined;
  if (message.unfinished === true && !commitment) return { choice, at, unfinished: true };
  if (!_asked || !seconds || !commitment) return { choice, at };
  const share = Math.max(0, 1 - Math.max(0, at - _asked) / seconds);
  return { choice, at, left: Math.round(1000 * share) / 1000 };
}

function followRequests(
  requests: LateRequest[],
  questions: QuestionFinder,
  seats: SeatFinder,
): LastVotes {
  const found: LastVotes = new Map();
  for (const request of requests) {
    const { type, device, presenter, message } = request;
    if (presenter) questions.follow(request);
    seats.follow(request);
    if (type === "withdraw_vote") found.get(device)?.delete(readText(message.poll_id));
    if (presenter && type !== "vote") continue;
    const votes = found.get(device) ?? new Map<string, LateBallot>();
    found.set(device, votes);
    const id = readText(message.poll_id);
    const question = type === "vote" ? questions.find(id) : undefined;
    const ballot = question && readVote(request, question);
    if (ballot) votes.set(id, ballot);
  }
  return found;
}

function replacesBallot(poll: TimedPoll, key: string, { choice, at }: LateBallot): boolean {
  return at > (poll._voted_at ?? Infinity) && !same(poll._of?.[key], choice);
}

/** Whether the run had closed a poll by then. Without a stored time, it may have. */
function isCastAfterClose(poll: TimedPoll | undefined, { at }: LateBallot): boolean {
  return poll !== undefined && at > (poll._closed_at ?? 0);
}

/**
 * Returns what the requests add to a run. They are those that name it, and all of presenters.
 * `list` is its class's.
 */
export function planLateAddition(
  run: ArchivedRun,
  list: StudentList,
  requests: LateRequest[],
  now: VotingState,
): LateAddition {
  const [questions, seats] = [new QuestionFinder(run, now), new SeatFinder(run.names, list)];
  const plan: LateAddition = { students: {}, seats: {}, questions: {}, ballots: {}, phones: [] };
  const hasBallot = (id: string, key: string): boolean =>
    !!(run.polls[id]?._of?.[key] ?? plan.ballots[id]?.[key]);
  for (const [device, votes] of followRequests(requests, questions, seats)) {
    const { key, seat, student } = seats.place(device, plan.seats) ?? {};
    if (!key) continue;
    if (seat) plan.seats[key] = seat;
    if (seat && student) plan.students[seat.student] ??= student;
    const _students = { ...plan.students, ...run.names._students, ...list };
    const roll = { ...run.names, _students, _seats: { ...run.names._seats, ...plan.seats } };
    const owner = attendees(roll).find(({ devices }) => devices.includes(key));
    const others = owner?.devices.filter((one) => one !== key) ?? [];
    const isUnproven = seat?.by === "name" || seat?.by === "new";
    const phone = {
      device,
      name: owner?.name ?? "",
      added: 0,
      changed: 0,
      isUnproven,
      isAfterClose: false,
    };
    // A name also brings her the ballots that the phone had cast without one.
    if (seat) phone.added = run.order.filter((id) => hasBallot(id, key)).length;
    for (const [id, ballot] of votes) {
      const [poll, isChange] = [run.polls[id], hasBallot(id, key)];
      if (others.some((other) => hasBallot(id, other))) continue;
      if (isChange && !(poll && replacesBallot(poll, key, ballot))) continue;
      phone[isChange ? "changed" : "added"]++;
      const isRefused = requests.some(
        (one) => one.isRefused && one.device === device && one.message.poll_id === id,
      );
      phone.isAfterClose ||= isRefused && isCastAfterClose(poll, ballot);
      (plan.ballots[id] ??= {})[key] = ballot;
      if (!poll) plan.questions[id] = questions.find(id) as AskedQuestion;
    }
    if (phone.added || phone.changed || (seat && !others.length)) plan.phones.push(phone);
    else Reflect.deleteProperty(plan.seats, key);
  }
  addFirstRounds(plan, run, questions);
  plan.phones.sort((a, b) => compareNames(a.name, b.name));
  return plan;
}

/** Adds the first round of each planned question, with which it is marked, if the run lacks it. */
function addFirstRounds(plan: LateAddition, run: ArchivedRun, questions: QuestionFinder): void {
  for (const { first } of Object.values(plan.questions)) {
    const question = first && !run.polls[first] && questions.find(first);
    if (question) plan.questions[first] = question;
  }
}

function insertPoll(run: ArchivedRun, id: string, question: AskedQuestion, now: VotingState): void {
  const named = now.settings.names || !!question.commitment;
  const moderated = now.settings.moderated && question.kind !== "number";
  const box = { status: "closed", shown: false, counts: {}, voters: 0, _of: {}, named } as const;
  const rules = RULES.kinds.includes(question.kind) && { rules: RULES.version };
  run.polls[id] = {
    ...question,
    ...box,
    ...rules,
    ...(moderated && isWritten(question) && { moderated }),
  };
  const prepared = now.lessons[run.lesson_id]?._order ?? [];
  const getPlace = (one: string): number => prepared.indexOf(run.polls[one]?.first ?? one);
  const next = getPlace(id) < 0 ? -1 : run.order.findIndex((one) => getPlace(one) > getPlace(id));
  run.order.splice(next < 0 ? run.order.length : next, 0, id);
  const number = numberQuestions(prepared, now._questions)[question.first ?? id];
  if (run.numbers) run.numbers[id] = number ?? Math.max(0, ...Object.values(run.numbers)) + 1;
}

/** Puts ballots into a poll, in place of those with the same keys, and counts all again. */
function castBallots(poll: TimedPoll, ballots: Record<string, LateBallot>): void {
  const box = { ...poll._of };
  for (const [key, { choice, at, left }] of Object.entries(ballots)) {
    box[key] = choice;
    poll._voted_at = Math.max(poll._voted_at ?? 0, at);
    if (left !== undefined) (poll._left ??= {})[key] = left;
  }
  Object.assign(poll, { _of: {}, counts: {} });
  if (poll._all) poll._all = {};
  if (poll._counts) poll._counts = {};
  if (poll._bytes) poll._bytes = 0;
  for (const [key, choice] of Object.entries(box)) addBallot(poll, key, choice);
}

/** Returns a copy of a finished run with an addition. */
export function applyLateAddition(
  given: ArchivedRun,
  { students, seats, questions, ballots }: LateAddition,
  now: VotingState,
): ArchivedRun {
  const run = copyJson(given);
  const roll: Names = run.names;
  roll._students = { ...students, ...roll._students };
  roll._seats = { ...roll._seats, ...seats };
  for (const [key, { student, left }] of Object.entries(seats))
    if (!left) roll._of[key] = roll._students[student]?.name ?? "";
  // As after a reopening, this copy's ballots count when it meets an earlier one (join-runs.ts).
  roll._sitting = (roll._sitting ?? 0) + 1;
  const byRound = Object.entries(questions).sort(([, a], [, b]) => (a.round ?? 1) - (b.round ?? 1));
  for (const [id, question] of byRound) insertPoll(run, id, question, now);
  for (const [id, cast] of Object.entries(ballots)) {
    castBallots(run.polls[id] as Poll, cast);
    for (const seat of Object.keys(cast).flatMap((key) => roll._seats?.[key] ?? []))
      seat.answered = true;
  }
  return run;
}
