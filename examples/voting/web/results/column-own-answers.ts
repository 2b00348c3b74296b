// Sends a student's earlier answers to her device, once that has proved to be hers.
//
// 1. Her personal code, or the teacher's consent, shows all of them. A device that was recognised
//    gets those that were given on it. A typed name gets none.
// 2. Her phone marks an answer by today's key. Only if that would be wrong is it told the credit.
// 3. The answers of a class share a number of bytes. Drafts come first, then the shortest.

import { credit } from "/lib/marks.js";
import { describe, same } from "/lib/polls.js";
import { canShareBallots } from "../classes/column-sharing";
import { addRightAnswers, findRunInState } from "../classes/runs";
import { lesson, state } from "../model/server";
import { sendThrottled } from "../model/throttle";
import { PARKED, resolveMergedId } from "../rules/roll";
import { createPoll } from "../rules/serving";
import type { GivenAnswer } from "./column-answers";
import { readMarking } from "./column-fold";

/** Enough for 500 students with 50 short answers each. Every standby loads it. */
const CLASS_BYTES = 1536 * 1024;
/** One message, and so the most for one student. A request may have twice as much. */
const MESSAGE_BYTES = 32 * 1024;

type OwnAnswer = GivenAnswer & {
  first: string;
  /** Its right answer has been shown today. */
  isOver: boolean;
};

/** By student, her earlier answers that count. */
export type OwnAnswers = Map<string, OwnAnswer[]>;

interface ProvenSeat {
  device: string;
  student: string;
  hasCode: boolean;
}

const encoder = new TextEncoder();
const measure = (value: unknown): number => encoder.encode(JSON.stringify(value)).length;

/** Returns the devices that may show earlier answers, as people/cards.py does. */
export function listProvenSeats({ _seats = {}, _students = {}, _amendments }: Names): ProvenSeat[] {
  return Object.entries(_seats).flatMap(([device, { student: own, by, left }]) => {
    const student = resolveMergedId(_students, own);
    const isTaken = left ?? _amendments?.owners?.[device] ?? _students[student]?.deleted;
    const isProven = (by === "code" || by === "device") && !isTaken;
    return isProven ? { device, student, hasCode: by === "code" } : [];
  });
}

/** Returns questions as they are asked today, with their right answers. */
async function loadTodaysPolls(ids: string[]): Promise<Run["polls"]> {
  const now = state.peek();
  const run = findRunInState(now, now.lesson);
  if (!run) return {};
  const polls = ids.flatMap((id) => {
    const question = now._questions[id];
    return question ? [[id, run.polls[id] ?? createPoll(now, run, id, question)] as const] : [];
  });
  return (await addRightAnswers({ ...run, polls: Object.fromEntries(polls) })).polls;
}

function presentAnswer({ poll, ballot, isOver }: OwnAnswer, today: Poll): EarlierAnswer {
  const choice = ballot.choice ?? [];
  // A phone lists the class's questions of today, which her earlier ones are not among.
  const fits = canShareBallots(poll, today) && poll.kind !== "questions";
  if (fits && same(readMarking(poll), readMarking(today))) return { choice };
  return {
    // The letters are those of another order.
    ...(fits ? { choice } : { text: describe(poll, choice).replaceAll(/(^|, )[A-Z] · /g, "$1") }),
    credit: isOver && poll.right ? credit(poll, choice) : null,
  };
}

/** Returns as many of a student's answers as fit into so many bytes, by question. */
function fitAnswers(
  own: OwnAnswer[],
  today: Run["polls"],
  room: number,
): Record<string, EarlierAnswer> {
  const entries = own.flatMap((answer) => {
    const poll = today[answer.first];
    if (!poll) return [];
    const entry = [answer.first, presentAnswer(answer, poll)] as const;
    return { entry, size: measure(entry), isDraft: !!answer.ballot.unfinished };
  });
  entries.sort((a, b) => Number(b.isDraft) - Number(a.isDraft) || a.size - b.size);
  let used = 0;
  const fitting = entries.filter(({ size }) => (used += size) <= room);
  return Object.fromEntries(fitting.map(({ entry }) => entry));
}

/** Whether a ballot's key stands for a device. A parked one has a prefix. */
const isKeyOf = (key: string, device: string): boolean =>
  key.replace(new RegExp(`^${PARKED}+`), "") === device;

/** Sends each device the answers that it may show, unless it has them. */
export async function sendOwnAnswers(run: string, answers: OwnAnswers): Promise<void> {
  const today = await loadTodaysPolls(lesson.peek().names.earlier?.questions ?? []);
  const { names } = lesson.peek();
  const room = Math.min(MESSAGE_BYTES, CLASS_BYTES / answers.size);
  const has = names.earlier?.answers?._of ?? {};
  const messages: Record<string, unknown>[] = [];
  let free = 0;
  for (const { device, student, hasCode } of listProvenSeats(names)) {
    const own = (answers.get(student) ?? []).filter(({ key }) => hasCode || isKeyOf(key, device));
    const given = fitAnswers(own, today, room);
    if (same(given, has[device] ?? {})) continue;
    const content = Object.keys(given).length > 0 ? { student, given } : null;
    const size = measure([device, content]);
    if (size > free) messages.push({});
    free = (size > free ? MESSAGE_BYTES : free) - size;
    Object.assign(messages.at(-1) ?? {}, { [device]: content });
  }
  for (const part of messages)
    // oxlint-disable-next-line no-await-in-loop -- each may fill a request
    await sendThrottled("automatic:put_earlier_answers", { run, answers: part });
}
