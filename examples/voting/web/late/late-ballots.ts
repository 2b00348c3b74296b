// Reads the ballots in late requests, with the options that their phones showed.

import { getStem } from "../merge/ids";
import { checkChoice } from "../rules/ballots";
import { measureTimeLeft } from "../rules/casting";
import { hasAnsweredEarlier } from "../rules/earlier";
import { MEANING_SETTINGS } from "../rules/generated";
import { resolveMergedId } from "../rules/roll";
import { carryOver, readVersion } from "../rules/union";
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
    // What a phone took back before it was hers takes nothing from her other phones.
    if (!ballot.choice && !polls[pollId]?._of?.[device] && students.wasNameless(request))
      found.ballots = found.ballots.filter((one) => one.device !== device || one.pollId !== pollId);
    else found.ballots.push({ device, holder, pollId, ballot });
  }
  return found;
}
