// Finds the other classes that had a question, and repeats a correction there. Only what the
// correction changed is repeated, so each class keeps its own weight and accepted spellings.

import { listAccepted, wasGiven } from "/lib/marks.js";
import { same } from "/lib/polls.js";
import { explain, t } from "/lib/words.js";
import { addRightAnswers, describeRun, listPastRuns, loadRun } from "../classes/runs";
import type { RunSummary } from "../classes/runs";
import { parseRightAnswers } from "../model/corrections";
import { openKey } from "../model/keys";
import { state } from "../model/server";
import {
  canBeMarkedByHand,
  isChoice,
  isTyped,
  MARKING_SETTINGS,
  MEANING_SETTINGS,
} from "../rules/generated";
import { mapSettings, pickSettings, readSettings } from "../rules/settings";
import { isArchived, sendCorrection } from "./apply-correction";
import type { CorrectionTarget } from "./apply-correction";

/** What the list of other classes calls the lesson itself. No run has this id. */
const LESSON = "lesson";

export interface OtherClass {
  /** The run's id, or `LESSON`. */
  id: string;
  label: string;
  /** Missing if the correction cannot be repeated there. */
  target?: CorrectionTarget;
  /** What is different there, or why there is no `target`. Empty if the question is the same. */
  remark: string;
}

/** Returns a lesson's question as a poll without votes, with its right answer. */
export async function toKeyedPoll(question: Question): Promise<Poll> {
  const right = parseRightAnswers(await openKey(question));
  return { ...question, status: "ready", shown: false, counts: {}, voters: 0, named: true, right };
}

function findLessonId({ run, id }: CorrectionTarget): string | undefined {
  const { lessons } = state.peek();
  return run?.lesson_id ?? Object.keys(lessons).find((one) => lessons[one]?._order.includes(id));
}

/** Whether two ids are of one lesson. Adding it beside another version gives it a number. */
const isSameLesson = (one: string, other = ""): boolean =>
  one.split("_")[0] === other.split("_")[0];

function listArchivedRuns(source: CorrectionTarget): RunSummary[] {
  const [now, lessonId] = [state.peek(), findLessonId(source)];
  const own = new Set([now.run, source.run, ...(source.run?.sittings ?? [])].map((run) => run?.id));
  return listPastRuns(now).filter(
    ({ id, lesson_id, paused }) => isSameLesson(lesson_id, lessonId) && !paused && !own.has(id),
  );
}

/** Returns the lesson's question, unless correcting `source` corrects that anyway. */
const findStoredQuestion = ({ run, id, poll }: CorrectionTarget): Question | undefined =>
  run && isArchived(run) ? state.peek()._questions[poll.first ?? id] : undefined;

/** Whether another class may have had the question. This loads nothing. */
export const hasOtherClasses = (source: CorrectionTarget): boolean =>
  !!findStoredQuestion(source) || listArchivedRuns(source).length > 0;

/** Whether a ballot or a key of one question means the same in the other. */
export const hasSameBallots = (one: Question, other: Question): boolean =>
  one.kind === other.kind &&
  same(one.options, other.options) &&
  same(one.targets ?? [], other.targets ?? []) &&
  same(readSettings(one, MEANING_SETTINGS), readSettings(other, MEANING_SETTINGS));

function compareQuestion(poll: Poll, target: CorrectionTarget): Omit<OtherClass, "id" | "label"> {
  const theirs = target.poll;
  if (!hasSameBallots(poll, theirs)) return { remark: t("otherOptions") };
  if (theirs.question !== poll.question || theirs.picture?.id !== poll.picture?.id)
    return { target, remark: t("otherWording") };
  const isSameKey = isTyped(poll) || same(theirs.right ?? [], poll.right ?? []);
  return { target, remark: isSameKey ? "" : t("otherKey") };
}

/** Finds a question in a run. A lesson that was imported again has it under another id. */
function findPollId({ polls }: Run, { id, poll }: CorrectionTarget): string | undefined {
  const first = poll.first ?? id;
  if (first in polls) return first;
  const alike = Object.entries(polls).filter(
    ([, one]) =>
      !one.first && one.question === poll.question && one.picture?.id === poll.picture?.id,
  );
  return alike.length === 1 ? alike[0]?.[0] : undefined;
}

async function inspectRun(source: CorrectionTarget, summary: RunSummary): Promise<OtherClass[]> {
  const entry = { id: summary.id, label: describeRun(summary) };
  try {
    const run = await addRightAnswers(await loadRun(summary.id));
    const id = findPollId(run, source) ?? "";
    const poll = run.polls[id];
    const isGiven = Object.entries(run.polls).some(
      ([key, one]) => (one.first ?? key) === id && one.named && wasGiven(one),
    );
    if (!poll || !isGiven) return [];
    return [{ ...entry, ...compareQuestion(source.poll, { run, id, poll }) }];
  } catch (error) {
    return [{ ...entry, remark: explain(error) }];
  }
}

/** The lesson's question and the poll of its class in progress can only be corrected together. */
async function inspectLesson(source: CorrectionTarget): Promise<OtherClass[]> {
  const stored = findStoredQuestion(source);
  if (!stored) return [];
  const [now, id] = [state.peek(), source.poll.first ?? source.id];
  const paused = now._paused[findLessonId(source) ?? ""];
  const asked = now.polls[id] ?? paused?.polls[id];
  const name = now.polls[id] ? now.run._name : paused?.name;
  const label = !asked
    ? t("correctLesson")
    : name
      ? t("correctLessonAnd", `\u2068${name}\u2069`)
      : t("correctLessonAndClass");
  if (asked && !hasSameBallots(source.poll, asked))
    return [{ id: LESSON, label, remark: t("otherOptions") }];
  try {
    const poll = await toKeyedPoll(stored);
    return [{ id: LESSON, label, ...compareQuestion(source.poll, { id, poll }) }];
  } catch (error) {
    return [{ id: LESSON, label, remark: explain(error) }];
  }
}

/** Returns the other classes that had the question of `source`, which is not yet corrected. */
export async function listOtherClasses(source: CorrectionTarget): Promise<OtherClass[]> {
  const runs = source.poll.named ? listArchivedRuns(source) : [];
  const found = [inspectLesson(source), ...runs.map((run) => inspectRun(source, run))];
  return (await Promise.all(found)).flat();
}

const readMarking = (poll: Poll) => ({
  right: poll.right ?? [],
  ...readSettings(poll, MARKING_SETTINGS),
});

/** Whether a weight means anything: the question has a key, or is marked by hand. */
export const hasMarking = ({ kind, right = [] }: Poll): boolean =>
  right.length > 0 || canBeMarkedByHand({ kind });

export const hasSameMarking = (one: Poll, other: Poll): boolean =>
  same(readMarking(one), readMarking(other));

/** Returns a class's own value, unless the correction has changed it. */
const repeatChange = <Value>(before: Value, after: Value, theirs: Value): Value =>
  same(before, after) ? theirs : after;

/** Returns a class's accepted answers, with those added and removed that the correction has. */
function repeatAccepted(before: string[], after: string[], theirs: string[]): string[] {
  const kept = theirs.filter((one) => after.includes(one) || !before.includes(one));
  const added = after.filter((one) => !before.includes(one) && !theirs.includes(one));
  // The first is the teacher's own answer, which "Don't accept" never removes.
  const all = added[0] === after[0] ? [...added, ...kept] : [...kept, ...added];
  return listAccepted(all).length > 0 ? all : after;
}

/** Returns a class's question as it is after the change from `before` to `after`. */
export function repeatCorrection(before: Poll, after: Poll, theirs: Poll): Poll {
  const [was, is, own] = [readMarking(before), readMarking(after), readMarking(theirs)];
  const settings = mapSettings(MARKING_SETTINGS, (name) =>
    repeatChange(was[name], is[name], own[name]),
  );
  return {
    ...theirs,
    question: repeatChange(before.question, after.question, theirs.question),
    options: after.options,
    right: (isTyped(theirs) ? repeatAccepted : repeatChange)(was.right, is.right, own.right),
    ...pickSettings(settings),
  };
}

/** Gives a class the wording and the marking of `made`, unless it has them. */
export async function sendMarking(target: CorrectionTarget, made: Poll): Promise<void> {
  const { question, options, kind } = made;
  const isReworded = question !== target.poll.question || !same(options, target.poll.options);
  if (!isReworded && hasSameMarking(made, target.poll)) return;
  const { right, ...marking } = readMarking(made);
  const key = isChoice({ kind }) ? options.map((_, at) => right.includes(String(at))) : right;
  await sendCorrection(target, { question, options, ...(hasMarking(made) && marking) }, key);
}

/** Returns the `ticked` classes, each with its question as `correctOtherClasses` would leave it. */
export const planOtherClasses = (
  others: OtherClass[],
  ticked: unknown[],
  before: Poll,
  after: Poll,
): [CorrectionTarget, Poll][] =>
  others.flatMap(({ id, target }) =>
    target && ticked.includes(id) ? [[target, repeatCorrection(before, after, target.poll)]] : [],
  );

/** Repeats the change from `before` to `after` in the classes whose ids are `ticked`. */
export async function correctOtherClasses(
  others: OtherClass[],
  ticked: unknown[],
  before: Poll,
  after: Poll,
): Promise<void> {
  const plan = planOtherClasses(others, ticked, before, after);
  await Promise.all(plan.map(([target, made]) => sendMarking(target, made)));
  const missed = others.filter(({ id, target }) => ticked.includes(id) && !target);
  if (missed.length > 0)
    throw new Error(missed.map(({ label, remark }) => `${label}: ${remark}`).join("\n"));
}
