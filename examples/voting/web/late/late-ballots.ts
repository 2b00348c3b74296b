// Reads the ballots in late requests, with the options that their phones showed.

import { getStem } from "../merge/ids";
import { isTicket, readTicket } from "../rules/anonymity";
import { checkChoice } from "../rules/ballots";
import { measureTimeLeft } from "../rules/casting";
import { hasAnsweredEarlier } from "../rules/earlier";
import { MEANING_SETTINGS } from "../rules/generated";
import { hashName, resolveMergedId } from "../rules/roll";
import { createPoll } from "../rules/serving";
import { carryOver, readBallots, readVersion } from "../rules/union";
import type { AskedQuestion, QuestionFinder } from "./late-questions";
import { isVote, readText, roundTime } from "./late-requests";
import type { LateRequest } from "./late-requests";
import type { Holder, StudentFinder } from "./late-students";

export interface LateBallot {
  /** The phone that has sent it. */
  device: string;
  holder: Holder;
  pollId: string;
  ballot: Ballot;
  /** In an anonymous poll whose ballot is untied, the key that it has in place of the device. */
  untiedKey?: string;
  /** In one whose ballot is yet to be untied, the ticket of this press. */
  ticket?: string;
}

/** The members of a question that give an option its place. */
const LAYOUT = ["kind", "options", "targets"];
/** No question and answer that a phone has shown are longer. Any other must fit into a message. */
const BALLOT_CHARS = 20_000;

const isTexts = (value: unknown): value is string[] =>
  Array.isArray(value) && value.every((one) => typeof one === "string");

/** Returns the version that a vote names, unless that is malformed. */
function readShown(value: unknown): QuestionVersion | undefined {
  const version = readVersion(Object(value) as QuestionVersion);
  const { kind, question = "", options = [], targets = [] } = version;
  const isWhole =
    !!kind &&
    isTexts([kind, question]) &&
    [options, targets].every(isTexts) &&
    MEANING_SETTINGS.every((name) => typeof version[name] !== "object");
  return isWhole ? version : undefined;
}

/** Returns a vote's choice for a question. If it meant something else, it keeps its `version`. */
function readChoice(
  { choice, version: named }: LateRequest["message"],
  question: AskedQuestion,
  wasEdited: boolean,
): Pick<Ballot, "choice" | "version"> | undefined {
  const version = named ? readShown(named) : readVersion(question);
  const chosen = version && checkChoice({ options: [], ...version } as Question, choice);
  if (chosen === undefined) return undefined;
  // A script's vote, or one that ftweb 1.4 has set aside, does not say what was shown.
  if (!named && wasEdited) return { choice: chosen, version: {} };
  const carried = checkChoice(question, carryOver(chosen, version ?? {}, question));
  return carried === undefined ? { choice: chosen, version: version ?? {} } : { choice: carried };
}

function readBallot(
  { type, message, at }: LateRequest,
  question: AskedQuestion,
  wasEdited: boolean,
): Ballot | undefined {
  if (type === "withdraw_vote") return { choice: null, at: roundTime(at) };
  const [chosen, left] = [readChoice(message, question, wasEdited), measureTimeLeft(question, at)];
  if (!chosen || JSON.stringify(chosen).length > BALLOT_CHARS) return undefined;
  const unfinished = message.unfinished === true;
  const details = { ...(left !== undefined && { left }), ...(unfinished && { unfinished }) };
  return { ...chosen, at: roundTime(at), ...details };
}

/** Finds a press's ticket. A press without one gets the same ticket each time it is read. */
class TicketFinder {
  readonly #last = new Map<string, [id: string, turn: number]>();
  /** How many devices have begun at each instant. An id must say nothing of its device. */
  readonly #begun = new Map<string, number>();

  findTicket({ device, at, message }: LateRequest, pollId: string): string {
    if (isTicket(message.ticket)) return message.ticket;
    const [place, instant] = [`${device} ${pollId}`, `${at} ${pollId}`];
    const number = this.#begun.get(instant) ?? 0;
    if (!this.#last.has(place)) this.#begun.set(instant, number + 1);
    const [id, turn] = this.#last.get(place) ?? [hashName(`${number} ${at}`).slice(-10), 0];
    this.#last.set(place, [id, turn + 1]);
    return `${id}.${turn + 1}`;
  }
}

/**
 * Returns a ballot as an anonymous poll takes it. Only in the run in progress is it its device's,
 * whose phone then shows it (rules/anonymity.py).
 */
function fitAnonymous(
  late: LateBallot,
  ticket: string,
  poll: Poll,
  isInProgress: boolean,
): Partial<LateBallot> {
  const { key, turn } = readTicket(ticket);
  const hasBallots = (one: string): boolean => readBallots(poll, one).length > 0;
  if (!hasBallots(key) && (isInProgress || hasBallots(late.device))) return { ticket };
  return { untiedKey: key, ballot: { ...late.ballot, at: turn } };
}

/** Only the run in progress knows its earlier sittings. In any other, the fold decides later. */
const findRollWithEarlier = ({ id, lesson_id, names }: ArchivedRun, now: VotingState): Names =>
  (id === now.run.id ? now.lessons[lesson_id]?.names : undefined) ?? names;

/**
 * Returns the ballots of a run's requests, in order, and whether others were for a question that has
 * been deleted. `questions` follows the presenters' requests meanwhile.
 */
export function listLateBallots(
  run: ArchivedRun,
  requests: LateRequest[],
  now: VotingState,
  questions: QuestionFinder,
  students: StudentFinder,
): { ballots: LateBallot[]; hasDeleted: boolean } {
  const [{ names, polls, lesson_id }, roll] = [run, findRollWithEarlier(run, now)];
  const edits = Object.values(now.lessons[lesson_id]?._edits ?? {});
  const hasEdit = (parts: string[], since = 0): boolean =>
    edits.some((edit) => edit.at > since && edit.parts.some((part) => parts.includes(part)));
  const [editedThere, lastTimes] = [new Set<string>(), new Map<string, number>()];
  const found = { ballots: [] as LateBallot[], hasDeleted: false };
  const tickets = new TicketFinder();
  for (const request of requests) {
    const { type, device, presenter, message, at } = request;
    const pollId = readText(message.poll_id);
    if (presenter) questions.follow(request);
    if (presenter && type === "edit_poll") editedThere.add(pollId);
    if (!isVote(request) || request.isDecided) continue;
    const question = questions.find(pollId);
    if (!question) {
      found.hasDeleted ||= !now._questions[pollId] && hasEdit([getStem(pollId)]);
      continue;
    }
    const first = question.first ?? pollId;
    const parts = LAYOUT.map((member) => `${getStem(first)} ${member}`);
    const ballot = readBallot(request, question, editedThere.has(first) || hasEdit(parts, at));
    const holder = ballot && students.findHolder(request);
    if (!ballot || !holder) continue;
    const student = names._amendments?.owners?.[device] ?? holder.seat?.student ?? "";
    if (hasAnsweredEarlier(roll, resolveMergedId(students.list, student), first)) continue;
    // Presses within one millisecond keep their order, as in asking/casting.py.
    const last = lastTimes.get(`${device} ${pollId}`) ?? 0;
    ballot.at = Math.max(ballot.at, roundTime(last + 0.001));
    lastTimes.set(`${device} ${pollId}`, ballot.at);
    questions.noteVote(pollId, device, ballot.choice !== null);
    const late: LateBallot = { device, holder, pollId, ballot };
    const poll = polls[pollId] ?? createPoll(now, run, pollId, question);
    if (!poll.named) {
      const ticket = tickets.findTicket(request, pollId);
      found.ballots.push({ ...late, ...fitAnonymous(late, ticket, poll, run.id === now.run.id) });
    }
    // What a phone took back before it was hers takes nothing from her other phones.
    else if (!ballot.choice && !poll._of?.[device] && students.wasNameless(request))
      found.ballots = found.ballots.filter((one) => one.device !== device || one.pollId !== pollId);
    else found.ballots.push(late);
  }
  return found;
}
