// Works out what late requests add to one run, as if they had come in time. No amendment is touched,
// so the teacher's marks and her choice of owners hold.

import { compareNames } from "../model/compare-names";
import { copyJson } from "../model/copy";
import { numberQuestions } from "../model/rounds";
import { checkChoice } from "../rules/ballots";
import { measureTimeLeft } from "../rules/casting";
import { hasAnsweredEarlier } from "../rules/earlier";
import { wantsAnswer } from "../rules/generated";
import { attendees, resolveMergedId } from "../rules/roll";
import type { Attendee, StudentList } from "../rules/roll";
import { createPoll } from "../rules/serving";
import { groupBy } from "../merge/ids";
import { castLateBallots, planLateBallots } from "./late-ballots";
import type { LateBallot, LateVote, StayKeys } from "./late-ballots";
import { EditFinder } from "./late-edits";
import { listPlaces } from "./late-places";
import type { LatePlace } from "./late-places";
import { QuestionFinder } from "./late-questions";
import type { AskedQuestion } from "./late-questions";
import { isVote, readText } from "./late-requests";
import type { DatedPoll, LateRequest } from "./late-requests";
import { SeatFinder } from "./late-seats";
import type { Stay } from "./late-seats";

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

/** What a run lacks. Seats are by key, and ballots by poll. */
export interface LateAddition {
  students: StudentList;
  seats: Record<string, Seat>;
  /** One that the run has already was opened again without votes, and is for practice. */
  questions: Record<string, AskedQuestion>;
  ballots: Record<string, LateBallot[]>;
  phones: LatePhone[];
  uncounted: UncountedQuestions;
}

/** The questions whose votes cannot count. */
export interface UncountedQuestions {
  /** By id, the texts of those whose options have changed, in a way that is not known. */
  edited: Record<string, string>;
  hasDeleted: boolean;
}

/** What the votes of one stay come to. */
type Gain = Pick<LatePhone, "added" | "changed" | "isAfterClose">;

/** Returns what a request does to a ballot, or undefined if the server would refuse it. */
function readVote(
  { type, message, at }: LateRequest,
  question: AskedQuestion,
  chosen: unknown,
): Omit<LateBallot, "key"> | undefined {
  if (type === "withdraw_vote") return { choice: null, at };
  const [choice, left] = [checkChoice(question, chosen), measureTimeLeft(question, at)];
  if (choice === undefined) return undefined;
  const unfinished = message.unfinished === true;
  return { choice, at, ...(left !== undefined && { left }), ...(unfinished && { unfinished }) };
}

/** Returns the votes by poll, in order, and the questions whose votes are missing there. */
function followRequests(
  { names }: ArchivedRun,
  requests: LateRequest[],
  questions: QuestionFinder,
  seats: SeatFinder,
  edits: EditFinder,
): [Map<string, LateVote[]>, UncountedQuestions] {
  const found = new Map<string, LateVote[]>();
  const uncounted: UncountedQuestions = { edited: {}, hasDeleted: false };
  for (const request of requests) {
    const { device, presenter, message } = request;
    if (presenter) for (const finder of [questions, edits]) finder.follow(request);
    seats.follow(request);
    const id = readText(message.poll_id);
    const question = isVote(request) ? questions.find(id) : undefined;
    uncounted.hasDeleted ||= request.type === "vote" && !question && edits.isDeleted(id);
    if (!question) continue;
    const chosen = request.type === "vote" ? edits.readChoice(request, id, question) : null;
    if (chosen === undefined) uncounted.edited[question.first ?? id] = question.question;
    const vote = readVote(request, question, chosen);
    if (!vote) continue;
    const student = seats.findStudent(device) ?? "";
    if (hasAnsweredEarlier(names, student, question.first ?? id)) continue;
    const stay = seats.noteVote(device, id, vote.choice !== null);
    questions.noteVote(id, device, vote.choice !== null);
    if (!found.has(id)) found.set(id, []);
    found.get(id)?.push({ ...vote, stay, student: stay.seat?.student });
  }
  return [found, uncounted];
}

/** Returns by key whose ballots it holds, and each stay's keys, once the run has these places. */
function findOwners(
  { names }: ArchivedRun,
  _students: StudentList,
  places: LatePlace[],
): { owners: Map<string, Attendee>; keys: StayKeys } {
  const added = places.flatMap(({ key, seat }) => (seat ? [[key, seat] as const] : []));
  const _seats = { ...names._seats, ...Object.fromEntries(added) };
  const all = attendees({ ...names, _students, _seats });
  const owners = new Map(all.flatMap((one) => one.devices.map((key) => [key, one] as const)));
  const findId = (key: string): unknown => names._amendments?.owners?.[key] ?? _seats[key]?.student;
  const keys: StayKeys = new Map();
  for (const { stay, key } of places) {
    // Merged students keep a ballot each, since the teacher can part them again.
    const isHers = (one: string): boolean => !!stay.isIntruder || findId(one) === findId(key);
    keys.set(stay, { key, all: owners.get(key)?.devices.filter(isHers) ?? [key] });
  }
  return { owners, keys };
}

/** Adds the ballots and their questions to a plan. Returns what each stay gains by them. */
function planBallots(
  plan: LateAddition,
  { run, now, requests }: { run: ArchivedRun; now: VotingState; requests: LateRequest[] },
  votes: Map<string, LateVote[]>,
  questions: QuestionFinder,
  keys: StayKeys,
): Map<Stay, Gain> {
  const gains = new Map<Stay, Gain>();
  const refused = requests.filter(({ isRefused }) => isRefused);
  for (const [id, cast] of votes) {
    const [stored, question] = [run.polls[id], questions.find(id) as AskedQuestion];
    const poll: DatedPoll = stored ?? createPoll(now, run, id, question);
    const { ballots, changes } = planLateBallots(poll, cast, keys);
    if (!changes.length) continue;
    plan.ballots[id] = ballots;
    if (!stored || (question.practice && !stored.practice && !stored.voters))
      plan.questions[id] = question;
    const devices = new Set(
      refused.flatMap((one) => (one.message.poll_id === id ? one.device : [])),
    );
    // Without a stored time, the poll may have been closed by then.
    const afterClose = cast.filter(({ at }) => stored && at > (poll._closed_at ?? 0));
    for (const [key, stay] of changes) {
      const gain = gains.get(stay) ?? { added: 0, changed: 0, isAfterClose: false };
      gains.set(stay, gain);
      gain[poll._of?.[key] ? "changed" : "added"]++;
      gain.isAfterClose ||= devices.has(stay.device) && afterClose.some((one) => one.stay === stay);
    }
  }
  return gains;
}

/**
 * Plans to take a phone's ballots out of those polls that its student has answered on another phone,
 * whose answer stands. The totals would count her twice. Returns how many there are.
 */
function planWithdrawals(
  plan: LateAddition,
  run: ArchivedRun,
  pollIds: string[],
  key: string,
  devices: string[],
): number {
  // Two phones that are both seated only now must not take out each other's ballots.
  const seated = devices.filter((one) => one !== key && run.names._seats?.[one]);
  const doubled = pollIds.filter((id) => {
    const poll = run.polls[id] as Poll;
    return wantsAnswer(poll) && seated.some((one) => poll._of?.[one]);
  });
  for (const id of doubled) {
    const at = (run.polls[id] as DatedPoll)._voted_at ?? 0;
    const others = (plan.ballots[id] ?? []).filter((one) => one.key !== key);
    plan.ballots[id] = [...others, { key, choice: null, at }];
  }
  return doubled.length;
}

/** Returns one line for a phone that several have held in turn. */
const joinPhones = (stays: LatePhone[]): LatePhone =>
  stays.reduce((one, other) => ({
    device: one.device,
    name: [...new Set([one.name, other.name])].filter(Boolean).join(", "),
    added: one.added + other.added,
    changed: one.changed + other.changed,
    isUnproven: one.isUnproven || other.isUnproven,
    isAfterClose: one.isAfterClose || other.isAfterClose,
  }));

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
  const questions = new QuestionFinder(run, now);
  const seats = new SeatFinder(run, list, requests, now.settings.moderated);
  const edits = new EditFinder(run, now);
  const [votes, uncounted] = followRequests(run, requests, questions, seats, edits);
  const places = listPlaces(run, seats);
  const { owners, keys } = findOwners(run, seats.list, places);
  const plan: LateAddition = {
    students: {},
    seats: {},
    questions: {},
    ballots: {},
    phones: [],
    uncounted,
  };
  const gains = planBallots(plan, { run, now, requests }, votes, questions, keys);
  const phones: LatePhone[] = [];
  for (const { stay, key, seat, student } of places) {
    const { name = "", devices = [] } = owners.get(key) ?? {};
    const { added = 0, changed = 0, isAfterClose = false } = gains.get(stay) ?? {};
    // A name also brings her the ballots that the phone had cast without one.
    const nameless = seat ? run.order.filter((id) => run.polls[id]?._of?.[key]) : [];
    const doubled = stay.isIntruder ? planWithdrawals(plan, run, nameless, key, devices) : 0;
    const brought = nameless.length - doubled;
    const isKnown = stay.isIntruder || devices.some((one) => run.names._seats?.[one]);
    if (!added && !changed && !nameless.length && (!seat || isKnown)) continue;
    if (seat) plan.seats[key] = seat;
    if (seat && student) plan.students[seat.student] ??= student;
    const isUnproven = seat?.by === "name" || seat?.by === "new";
    const gain = { added: added + brought, changed, isAfterClose };
    phones.push({ device: stay.device, name, ...gain, isUnproven });
  }
  addFirstRounds(plan, run, questions);
  plan.phones = [...groupBy(phones, ({ device }) => device).values()].map(joinPhones);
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
  run.polls[id] = createPoll(now, run, id, question);
  const prepared = now.lessons[run.lesson_id]?._order ?? [];
  const getPlace = (one: string): number => prepared.indexOf(run.polls[one]?.first ?? one);
  const next = getPlace(id) < 0 ? -1 : run.order.findIndex((one) => getPlace(one) > getPlace(id));
  run.order.splice(next < 0 ? run.order.length : next, 0, id);
  const number = numberQuestions(prepared, now._questions)[question.first ?? id];
  if (run.numbers) run.numbers[id] = number ?? Math.max(0, ...Object.values(run.numbers)) + 1;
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
    if (!left) roll._of[key] = roll._students[resolveMergedId(roll._students, student)]?.name ?? "";
  // As after a reopening, this copy's ballots count when it meets an earlier one (join-runs.ts).
  roll._sitting = (roll._sitting ?? 0) + 1;
  const byRound = Object.entries(questions).sort(([, a], [, b]) => (a.round ?? 1) - (b.round ?? 1));
  for (const [id, question] of byRound)
    if (run.polls[id]) run.polls[id].practice = true;
    else insertPoll(run, id, question, now);
  for (const [id, cast] of Object.entries(ballots)) {
    castLateBallots(run.polls[id] as Poll, cast);
    for (const seat of cast.flatMap(({ key }) => roll._seats?.[key] ?? [])) seat.answered = true;
  }
  return run;
}
