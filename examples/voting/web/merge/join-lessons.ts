// Joins two versions of a lesson that was edited on both laptops. Each takes over what only the other
// has changed since they parted (editing/versions.py). Both laptops come to the same lesson and
// marks.
//
// No edit of a question is lost. If both changed the same part of it, the version that gives way
// follows it as a further question, with a flag. An edit outweighs a deletion.

/* oxlint-disable no-await-in-loop -- few questions are edited on both laptops */

import { sha256 } from "/ftweb/client.js";
import { t } from "/lib/words.js";
import { connection } from "../model/server";
import type { LessonDocument, LessonEdit } from "../formats/collection";
import { HANDOUTS, LESSON_PAGES, LESSON_QUESTIONS, LESSON_VERSIONS } from "../rules/generated";
import { getLastMark } from "./edits";
import type { LessonSource } from "./edits";
import { getStem } from "./ids";
import { describeQuestion, joinQuestions } from "./join-questions";
import type { EditedQuestion } from "./join-questions";

export interface JoinedLesson {
  /** Its questions have the stems of their ids. */
  lesson: LessonDocument;
  /** The sealed values in it that are this laptop's. The others are the collection's. */
  sealedHere: Set<string>;
  /** The questions whose changes contradict each other. */
  clashes: string[];
}

type MarkedEdit = [mark: string, LessonEdit];

interface Side extends LessonSource {
  /** Its edits that the other side lacks, the oldest first. */
  news: MarkedEdit[];
  /** By the stems of their ids, in their order. */
  questions: Map<string, Question>;
}

const isFull = ({ versions }: LessonDocument): boolean => versions.length >= LESSON_VERSIONS;

/** Returns the marks of `one` that `other` has never had, unless too many have been forgotten. */
function findNewMarks(one: LessonDocument, other: LessonDocument): string[] | undefined {
  const remembered = isFull(other) ? one.versions.indexOf(other.versions[1] ?? "") : 0;
  const hasForgottenMore = isFull(one) && other.versions.includes(one.versions[1] ?? "");
  if (one.versions[0] !== other.versions[0] || (remembered < 0 && !hasForgottenMore))
    return undefined;
  return one.versions.slice(Math.max(remembered, 0)).filter((at) => !other.versions.includes(at));
}

/** Returns a side, unless one of its edits is unknown, as one made in a file by hand is. */
function describeSide({ lesson, open }: LessonSource, other: LessonDocument): Side | undefined {
  const marks = findNewMarks(lesson, other) ?? [];
  const news = marks.flatMap((mark): MarkedEdit[] => {
    const edit = lesson.edits?.[mark];
    return edit ? [[mark, edit]] : [];
  });
  const questions = new Map(
    lesson._order.map((id) => [getStem(id), lesson.questions[id] as Question]),
  );
  const isKnown = news.length > 0 && news.length === marks.length;
  return isKnown && questions.size === lesson._order.length
    ? { lesson, open, news, questions }
    : undefined;
}

/** Lists a side's new edits of something. */
const listEdits = ({ news }: Side, name: string): MarkedEdit[] =>
  news.filter(([, { parts }]) => parts.some((part) => part.split(" ")[0] === name));

const findTime = (edits: MarkedEdit[]): number => edits[edits.length - 1]?.[1].at ?? -1;

/** Returns both sides, that which has last edited something at the end. */
const sortByEdit = ([one, other]: [Side, Side], name: string): [Side, Side] =>
  findTime(listEdits(one, name)) > findTime(listEdits(other, name)) ? [other, one] : [one, other];

/** Returns a list with the items that only `other` has, each behind the one that it follows there. */
function interleave(list: string[], other: string[]): string[] {
  const all = [...list];
  for (const [at, item] of other.entries())
    if (!all.includes(item)) all.splice(all.indexOf(other[at - 1] ?? "") + 1, 0, item);
  return all;
}

function joinMaterial(
  sides: [Side, Side],
  own: LessonDocument,
): Required<Pick<LessonDocument, "_decks" | "_files" | "_handouts">> {
  const [earlier, later] = [sides[0].lesson, sides[1].lesson];
  const isKept = (tag: string): boolean => sides.every((one) => listEdits(one, tag).length === 0);
  const pickKept = <Value>(all: Record<string, Value>): Record<string, Value> =>
    Object.fromEntries(Object.entries(all).filter(([tag]) => isKept(tag)));
  const handouts = [earlier, later].flatMap(({ _handouts = [] }) => _handouts);
  const byTag = pickKept(Object.fromEntries(handouts.map((one) => [one.tag, one])));
  return {
    _decks: pickKept({ ...earlier._decks, ...later._decks, ...own._decks }),
    _files: pickKept({ ...earlier._files, ...later._files, ...own._files }),
    _handouts: Object.values(byTag),
  };
}

/** Returns the marks of both with one more, which names the last of each, and their edits. */
async function joinMarks(
  [earlier, later]: [Side, Side],
  own: LessonDocument,
): Promise<Required<Pick<LessonDocument, "versions" | "edits">>> {
  const edits = { ...earlier.lesson.edits, ...later.lesson.edits, ...own.edits };
  const [first = "", ...rest] = new Set([...earlier.lesson.versions, ...later.lesson.versions]);
  rest.sort((a, b) => (edits[a]?.at ?? 0) - (edits[b]?.at ?? 0));
  const parts = [earlier, later].map(({ lesson }) => `+${getLastMark(lesson)}`);
  const mark = (await sha256(parts.join(""))).slice(0, 6);
  edits[mark] = { at: findTime(later.news), parts };
  return { versions: [first, ...[...rest, mark].slice(1 - LESSON_VERSIONS)], edits };
}

/** Whether the last thing that happened to a lesson is that it was joined with this version. */
export const hasJustJoined = (lesson: LessonDocument, version: LessonDocument): boolean =>
  !!lesson.edits?.[getLastMark(lesson)]?.parts.includes(`+${getLastMark(version)}`);

interface Outcome {
  /** Missing if it is deleted. */
  question: Question | undefined;
  overruled?: EditedQuestion[];
  isClash?: boolean;
}

/** Decides what becomes of a question. Resolves to undefined if the edits do not explain its versions. */
async function settleQuestion(
  sides: [Side, Side],
  stem: string,
  sealedHere: Set<string>,
): Promise<Outcome | undefined> {
  const [first, last] = sortByEdit(sides, stem).map((side) => ({
    stem,
    question: side.questions.get(stem),
    edits: listEdits(side, stem),
    open: side.open,
  })) as [EditedQuestion, EditedQuestion];
  if (!first.question || !last.question) {
    const [kept, other] = first.question ? [first, last] : [last, first];
    const isDeleted = other.edits.length > 0;
    if (isDeleted && kept.edits.length === 0) return { question: undefined };
    return { question: kept.question, isClash: isDeleted };
  }
  const isAlike = describeQuestion(first.question) === describeQuestion(last.question);
  // Two scripts have counted to the same id.
  const isAdded = [...first.edits, ...last.edits].some(([, { parts }]) => parts.includes(stem));
  const mayBeForgotten = last.edits.length === 0 && sides.some(({ lesson }) => isFull(lesson));
  if (!isAlike && (isAdded || mayBeForgotten)) return undefined;
  if (first.edits.length === 0) return { question: last.question };
  const joined = await joinQuestions(first, last, sealedHere);
  return { ...joined, isClash: joined.overruled.length > 0 };
}

async function joinAllQuestions(
  sides: [Side, Side],
  decks: object,
  sealedHere: Set<string>,
): Promise<{ questions: Map<string, Question>; clashes: string[] } | undefined> {
  const [other, leading] = sortByEdit(sides, "order");
  const stems = interleave([...leading.questions.keys()], [...other.questions.keys()]);
  const [questions, clashes] = [new Map<string, Question>(), [] as string[]];
  for (const stem of stems) {
    const outcome = await settleQuestion(sides, stem, sealedHere);
    if (!outcome) return undefined;
    const { question, overruled = [], isClash } = outcome;
    if (!question || (question.page && !(question.page.deck in decks))) continue;
    questions.set(stem, question);
    if (isClash) clashes.push(stem);
    for (const { question: version, edits } of overruled) {
      const id = `pc${(await sha256(`${stem} ${edits[edits.length - 1]?.[0]}`)).slice(0, 12)}`;
      const _flag = await connection.seal(t("flagClash"));
      sealedHere.add(_flag);
      if (!stems.includes(id)) questions.set(id, { ...version, _flag });
    }
  }
  return { questions, clashes };
}

function isWithinLimits({ questions, _handouts = [] }: LessonDocument): boolean {
  const all = Object.values(questions);
  const pages = all.filter(({ page }) => page).length;
  return (
    pages <= LESSON_PAGES && all.length - pages <= LESSON_QUESTIONS && _handouts.length <= HANDOUTS
  );
}

/** Joins two versions of a lesson. Resolves to undefined if they have to stay two lessons. */
export async function joinLessons(
  own: LessonSource,
  theirs: LessonSource,
): Promise<JoinedLesson | undefined> {
  const [mine, other] = [describeSide(own, theirs.lesson), describeSide(theirs, own.lesson)];
  if (!mine || !other) return undefined;
  const lead = findTime(mine.news) - findTime(other.news);
  const isLater = lead ? lead > 0 : getLastMark(mine.lesson) > getLastMark(other.lesson);
  const sides: [Side, Side] = isLater ? [other, mine] : [mine, other];
  const sealedHere = new Set(
    [...mine.questions.values()].flatMap(({ _sealed, _explanation, _flag }) =>
      [_sealed, _explanation, _flag].flatMap((one) => one ?? []),
    ),
  );
  const material = joinMaterial(sides, own.lesson);
  const joined = await joinAllQuestions(sides, material._decks, sealedHere);
  if (!joined) return undefined;
  const lesson: LessonDocument = {
    id: theirs.lesson.id,
    _title: sortByEdit(sides, "title")[1].lesson._title,
    _on_phones: !!own.lesson._on_phones,
    _order: [...joined.questions.keys()],
    questions: Object.fromEntries(joined.questions),
    ...material,
    ...(await joinMarks(sides, own.lesson)),
  };
  const followsBoth = sides.every((one) => lesson.versions.includes(getLastMark(one.lesson)));
  if (!followsBoth || !isWithinLimits(lesson)) return undefined;
  return { lesson, sealedHere, clashes: joined.clashes };
}
