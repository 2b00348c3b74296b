// Works out what late requests add to one run. Their ballots join the run's by the union, so the
// teacher is asked only whom to believe. No amendment is touched, so her marks and owners hold.

import { same } from "/lib/polls.js";
import { compareNames } from "../model/compare-names";
import { attendees, isOwned } from "../rules/roll";
import type { StudentList } from "../rules/roll";
import { listBallotKeys, mayCount, readBallots } from "../rules/union";
import { findKey, describeStanding, listHeldKeys, listStudentKeys } from "../merge/place-ballots";
import type { Placement } from "../merge/place-ballots";
import { LateAddition } from "./late-addition";
import { listLateBallots } from "./late-ballots";
import type { LateBallot } from "./late-ballots";
import { QuestionFinder } from "./late-questions";
import { isReveal } from "./late-requests";
import type { LateRequest } from "./late-requests";
import { StudentFinder } from "./late-students";
import type { Holder } from "./late-students";

/**
 * Why answers are not ticked at first: they followed the reveal, or the closing of a poll whose reveal
 * has no time; or an unproven phone would override another, or lacks the code that the class needs; or
 * the name could be a theft.
 */
export type Doubt = "afterReveal" | "afterClose" | "overrides" | "lacksCode" | "needsConsent";

/** A line of the box: what one student's answers on one phone add. Doubted ones have their own. */
export interface LatePhone {
  id: string;
  device: string;
  /** Empty if its answers are nobody's. */
  name: string;
  added: number;
  changed: number;
  /** Its answers to another version of their question. They wait under Results. */
  waiting: number;
  /** The laptop did not know this phone as that student's, and it had no personal code. */
  isUnproven: boolean;
  doubt: Doubt | undefined;
  /** In the one line that is a remote's, how many stored answers its reveals would stop counting. */
  voided?: number;
}

/** The questions whose votes do not count by themselves. */
export interface UncountedQuestions {
  /** By id, the texts of those that have changed. */
  edited: Record<string, string>;
  hasDeleted: boolean;
}

/** The id of the box's line for a remote's reveals. */
export const REVEAL_LINE = "reveal";

export interface LatePlan {
  phones: LatePhone[];
  uncounted: UncountedQuestions;
  /** Returns the addition, with the lines whose ids are `ticked`. */
  add(ticked: Set<string>): LateAddition;
}

/** One thing that a phone brings: a ballot, the ballots that it had cast without a name, or itself. */
interface Step extends Pick<LateBallot, "untiedKey" | "ticket"> {
  device: string;
  holder: Holder;
  pollId?: string;
  ballot?: Ballot;
  doubt?: Doubt | undefined;
}

/** A poll that ftweb 1.4 has revealed knows only when it was closed. */
type ClosedPoll = Poll & { _closed_at?: number };

const identifyLine = ({ device, holder, doubt }: Step): string =>
  [device, holder.seat?.student, doubt].join(" ");

/** Returns the steps in order. A nameless device's stored ballots go to its first student. */
function listSteps(run: ArchivedRun, ballots: LateBallot[], named: Holder[]): Step[] {
  const holders = [...new Set([...ballots.map(({ holder }) => holder), ...named])];
  const seated = holders.filter(({ seat }) => seat);
  const brought = seated.flatMap((holder) => {
    const { device } = holder;
    const isFirst = seated.find((one) => one.device === device) === holder;
    if (!isFirst || isOwned(run.names, device)) return [];
    // One that came after she had left the device is nobody's, also once it has been added.
    const isNobodys = (id: string, { at }: Ballot): boolean =>
      ballots.some(
        (one) =>
          one.device === device && one.pollId === id && !one.holder.seat && one.ballot.at === at,
      );
    const polls = Object.entries(run.polls).filter(([id, poll]) => {
      const last = readBallots(poll, device).at(-1);
      return poll.named && last?.choice && !isNobodys(id, last);
    });
    return polls.map(([pollId]) => ({ device, holder, pollId }));
  });
  return [...brought, ...ballots, ...seated.map((holder) => ({ device: holder.device, holder }))];
}

function findDoubt({ names, polls }: ArchivedRun, step: Step, isRival: boolean): Doubt | undefined {
  const { holder, ballot, pollId = "" } = step;
  const poll: ClosedPoll | undefined = polls[pollId];
  if (poll && ballot && !ballot.version) {
    if (!mayCount(ballot, poll._revealed_at)) return "afterReveal";
    const isUndated = poll.right && !poll.given && !poll.practice && !poll._revealed_at;
    if (isUndated && ballot.at > (poll._closed_at ?? 0)) return "afterClose";
  }
  if (holder.isUnproven && names.codes_required) return "lacksCode";
  if (holder.needsConsent) return "needsConsent";
  return isRival ? "overrides" : undefined;
}

function takeStep(addition: LateAddition, step: Step): Placement | undefined {
  const { device, holder, pollId, ballot, doubt } = step;
  if (!pollId) return void addition.attend(holder);
  if (!ballot) return addition.place(pollId, holder, [], device);
  // The ruling is as old as the vote, so any that the teacher makes under Results overrules it.
  const ruling = doubt === "afterReveal" && { ruling: { at: ballot.at, counts: true } };
  const origin = addition.run.polls[pollId]?.named ? holder : { device: step.untiedKey ?? device };
  const placed = addition.place(pollId, origin, [{ ...ballot, ...ruling }]);
  if (placed && step.ticket) addition.noteTicket(pollId, placed.key, step.ticket);
  return placed;
}

/** What the steps of one line have done in a trial. */
interface Line {
  step: Step;
  /** By poll, her union before the line's first ballot and after its last. */
  polls: Map<string, Pick<Placement, "before" | "after">>;
  /** It makes a student present, or takes a second ballot of hers out of the totals. */
  isNews: boolean;
}

/** Takes all steps, and gives each its doubt. Returns the lines by their ids. */
function trySteps(trial: LateAddition, steps: Step[]): Map<string, Line> {
  const [{ names, polls }, lines] = [trial.run, new Map<string, Line>()];
  const rivals = new Set<string>();
  for (const step of steps) {
    const { device, holder, pollId = "", ballot } = step;
    const [poll, pair] = [polls[pollId], `${device} ${holder.seat?.student} ${pollId}`];
    if (poll?.named && holder.isUnproven) {
      const at = (ballot ?? readBallots(poll, device).at(-1))?.at ?? 0;
      const others = listHeldKeys(names, poll, holder).filter(
        (key) => key !== findKey(names, holder),
      );
      const theirs = others.flatMap((key) => readBallots(poll, key));
      if (theirs.length > 0 && theirs.every((one) => one.at <= at)) rivals.add(pair);
    }
    step.doubt = findDoubt(trial.run, step, rivals.has(pair));
    const wasAbsent = !!holder.seat && listStudentKeys(names, holder.seat.student).length === 0;
    const placed = takeStep(trial, step);
    const line: Line = lines.get(identifyLine(step)) ?? { step, polls: new Map(), isNews: false };
    lines.set(identifyLine(step), line);
    if (wasAbsent && !step.doubt && names._seats?.[findKey(names, holder)]) line.isNews = true;
    if (!placed) continue;
    line.isNews ||= !ballot;
    line.polls.set(pollId, { ...placed, ...line.polls.get(pollId), after: placed.after });
  }
  return lines;
}

function describeLine({ names, polls }: ArchivedRun, list: StudentList, line: Line): LatePhone {
  const { device, holder, doubt } = line.step;
  const key = findKey(names, holder);
  const owner = attendees(names, list).find(({ devices }) => devices.includes(key));
  const name = owner?.name ?? list[holder.seat?.student ?? ""]?.name ?? "";
  const gains = { added: 0, changed: 0, waiting: 0 };
  for (const [id, { before, after }] of line.polls) {
    const [old, now] = [before, after].map((one) => describeStanding(polls[id] as Poll, one));
    if (!same(old, now)) gains[old ? "changed" : "added"]++;
    const [known, other] = [before, after].map((one) => one.find(({ version }) => version));
    if (other && other.at !== known?.at) gains.waiting++;
  }
  const { isUnproven } = holder;
  return { id: identifyLine(line.step), device, name, ...gains, isUnproven, doubt };
}

/** Whether a remote has shown a key that the run takes for secret. */
const hasNewReveal = (run: ArchivedRun, dated: ArchivedRun): boolean =>
  Object.entries(dated.polls).some(
    ([id, poll]) => poll._revealed_at && !poll.right && !run.polls[id]?._revealed_at,
  );

/** Returns the line for a remote's reveals, with how many of the run's answers they change. */
function describeReveals(run: ArchivedRun, dated: ArchivedRun): LatePhone {
  const voided = Object.entries(run.polls).flatMap(([id, poll]) =>
    listBallotKeys(poll).filter((key) => !same(poll._of?.[key], dated.polls[id]?._of?.[key])),
  ).length;
  const nothing = { device: "", name: "", added: 0, changed: 0, waiting: 0, isUnproven: false };
  return { ...nothing, id: REVEAL_LINE, doubt: undefined, voided };
}

/** Returns what a run's requests add to it. `list` is its class's. */
export function planLateAddition(
  run: ArchivedRun,
  list: StudentList,
  requests: LateRequest[],
  now: VotingState,
): LatePlan {
  const questions = new QuestionFinder(run, now);
  const students = new StudentFinder(run, list, requests, now.settings.moderated);
  const { ballots, hasDeleted } = listLateBallots(run, requests, now, questions, students);
  const steps = listSteps(run, ballots, students.listNamed());

  /** Returns an addition with the questions that were given or that some steps answer. */
  function begin(taken: Step[], takesReveals = true): LateAddition {
    const addition = new LateAddition(run, (id) => students.describeStudent(id));
    const given = [...questions.given].filter((id) => questions.find(id)?.kind !== "slide");
    const ids = [...Object.keys(run.polls), ...given, ...taken.flatMap((one) => one.pollId ?? [])];
    // A further round is marked with its first.
    for (const id of ids.flatMap((one) => [questions.find(one)?.first ?? one, one])) {
      const question = questions.find(id);
      if (question && (takesReveals || !run.polls[id])) addition.ask(id, question, now);
    }
    return addition;
  }

  const trial = begin(steps);
  const reveals = describeReveals(run, trial.run);
  const lines = trySteps(trial, steps);
  const phones = [...lines.values()].flatMap((line) => {
    const phone = describeLine(trial.run, students.list, line);
    return line.isNews || phone.added || phone.changed || phone.waiting ? phone : [];
  });
  phones.sort((a, b) => compareNames(a.name, b.name) || Number(!!a.doubt) - Number(!!b.doubt));
  const edited = ballots.flatMap(({ pollId, ballot }) => {
    const poll = trial.run.polls[pollId] as Poll;
    const isNew = phones.some(({ id, waiting }) => waiting && lines.get(id)?.polls.has(pollId));
    return ballot.version && isNew ? [[poll.first ?? pollId, poll.question] as const] : [];
  });

  const answerLines = new Set(phones.map(({ id }) => id));
  // Reveals that change no answer go along with the answers' lines, if there are any.
  const hasRevealLine =
    !!reveals.voided || (answerLines.size === 0 && hasNewReveal(run, trial.run));
  if (hasRevealLine && requests.some((one) => isReveal(one) && !one.isDecided))
    phones.push(reveals);

  /** Returns an addition with only the reveals. Students saw them, whichever answers are left out. */
  function addOnlyReveals(): LateAddition {
    const addition = new LateAddition(run);
    for (const id of Object.keys(trial.run.polls)) {
      const question = questions.find(id);
      const isShown = question?._revealed_at && !question.quick;
      if (question && (run.polls[id] || isShown)) addition.ask(id, question, now, false);
    }
    return addition;
  }

  function add(ticked: Set<string>): LateAddition {
    const takesReveals = !hasRevealLine || ticked.has(REVEAL_LINE);
    const takesAnswers = [...answerLines].some((id) => ticked.has(id));
    if (!takesAnswers && !takesReveals) return new LateAddition(run);
    if (!takesAnswers && answerLines.size > 0) return addOnlyReveals();
    const believed = new Set(
      phones.flatMap(({ id }) => (ticked.has(id) ? (lines.get(id)?.step.holder ?? []) : [])),
    );
    // A ballot that changes nothing today has no line, but its time may matter when others come.
    const isTaken = (step: Step): boolean =>
      answerLines.has(identifyLine(step))
        ? ticked.has(identifyLine(step))
        : !step.doubt && (believed.has(step.holder) || (!step.holder.isUnproven && !!step.pollId));
    const taken = steps.filter(isTaken);
    const addition = begin(taken, takesReveals);
    for (const step of taken) takeStep(addition, step);
    return addition;
  }

  // A phone can name any run, but only a presenter can have asked a question there.
  const isReal = Object.keys({ ...trial.run.polls, ...run.names._of }).length > 0;
  const uncounted = { edited: Object.fromEntries(edited), hasDeleted };
  return { phones: isReal ? phones : [], uncounted, add };
}
