// Decides what becomes of each lesson of a collection: it is here already, replaces an earlier
// version of itself, is joined with its version here, or is added. editing/versions.py says what a
// lesson's marks mean.

/* oxlint-disable no-await-in-loop -- one lesson at a time keeps the page responsive */

import { ownReader } from "../classes/runs";
import { describeLesson, isEmptyLesson } from "./collect";
import type { Collection, LessonDocument, Relation } from "../formats/collection";
import { follows, getLastMark } from "./edits";
import {
  claimId,
  findFreeLabel,
  getStem,
  groupBy,
  isRandomId,
  removeNumber,
  toCanonicalJson,
} from "./ids";
import { hasJustJoined, joinLessons } from "./join-lessons";
import type { JoinedLesson } from "./join-lessons";
import { describeQuestion, tidy } from "./join-questions";

export interface LessonPlan {
  given: LessonDocument;
  /** What it becomes together with `own`, if both were edited. */
  joined?: JoinedLesson;
  /** The later version of it that is here. Its results belong to that. */
  successor?: LessonDocument | undefined;
  relation: Relation | "same";
  /** The lesson here that it is, or replaces. */
  own: LessonDocument | undefined;
  /** Its id and its title here, and those of its questions by their ids there. */
  id: string;
  title: string;
  questionIds: Map<string, string>;
}

/** Returns all that is not sealed of a lesson, without ids. */
function describeContent(lesson: LessonDocument): string {
  const questions = lesson._order.map((id) => describeQuestion(lesson.questions[id] as Question));
  const handouts = (lesson._handouts ?? []).map(({ tag, name, url }) => [
    tidy(name),
    url ?? lesson._files?.[tag]?.sha256,
  ]);
  return toCanonicalJson([removeNumber(lesson._title), questions, handouts]);
}

async function haveSameExplanations(
  own: LessonDocument,
  theirs: LessonDocument,
  collection: Collection,
): Promise<boolean> {
  const answers = theirs._order.map(async (id, at) => {
    const mine = own.questions[own._order[at] ?? ""]?._explanation;
    const other = theirs.questions[id]?._explanation;
    if (!mine || !other || mine === other) return true;
    return (await ownReader.open(mine)) === (await collection.open(other));
  });
  return (await Promise.all(answers).catch(() => [false])).every(Boolean);
}

/** Whether two lessons with the same stem of an id were once one. */
export const areRelated = (one: LessonDocument, other: LessonDocument): boolean =>
  isRandomId(one.id) || one.versions.some((mark) => other.versions.includes(mark));

function wasDeleted(notes: string[], lesson: LessonDocument, hasRelative: boolean): boolean {
  return notes.some((note) => {
    const [, first = "", last = ""] = note.split("@");
    if (lesson.versions.includes(last)) return true;
    return !hasRelative && (isRandomId(lesson.id) || first === lesson.versions[0]);
  });
}

const isTaught = (now: VotingState, id: string): boolean =>
  Object.keys((id === now.lesson ? now : now._paused[id])?.polls ?? {}).length > 0;

/** Returns how a lesson relates to those here that have its id's stem, if none of them is it. */
function relate(
  now: VotingState,
  lesson: LessonDocument,
  namesakes: LessonDocument[],
  claimed: Set<string>,
  notes: string[],
): [Relation, LessonDocument?] {
  const free = namesakes.filter(({ id }) => !claimed.has(id));
  const rank = (one: LessonDocument): number => lesson.versions.indexOf(getLastMark(one));
  const [earlier] = free.filter((one) => follows(lesson, one)).sort((a, b) => rank(b) - rank(a));
  if (earlier) return [isTaught(now, earlier.id) ? "busy" : "newer", earlier];
  if (namesakes.some((one) => follows(one, lesson))) return ["older"];
  const isBlank = (one: LessonDocument): boolean =>
    !!now.lessons[one.id]?._unfinished || (one.versions.length === 0 && isEmptyLesson(one));
  const blank = free.find((one) => isBlank(one) && !isTaught(now, one.id));
  const hasRelative = namesakes.some((one) => !isBlank(one) && areRelated(one, lesson));
  const relation = wasDeleted(notes, lesson, hasRelative) ? "deleted" : hasRelative && "both";
  return blank ? [relation || "new", blank] : [relation || "new"];
}

/** Finds the lessons that are here already, by their ids in the collection. */
async function findSame(
  collection: Collection,
  own: LessonDocument[],
): Promise<Map<string, LessonDocument>> {
  const [byStem, byTitle] = [
    groupBy(own, ({ id }) => getStem(id)),
    groupBy(own, ({ _title }) => removeNumber(_title)),
  ];
  const found = new Map<string, LessonDocument>();
  for (const lesson of collection.lessons) {
    const namesakes = byStem.get(getStem(lesson.id)) ?? [];
    // A file may have been edited by hand, and still have its marks.
    const mark = collection.isDeliberate ? "" : getLastMark(lesson);
    let same = mark ? namesakes.find((one) => getLastMark(one) === mark) : undefined;
    const content = same ? "" : describeContent(lesson);
    const isUpdate = namesakes.some((one) => follows(lesson, one));
    const alike = isUpdate
      ? []
      : [...namesakes, ...(byTitle.get(removeNumber(lesson._title)) ?? [])];
    for (const one of same ? [] : alike)
      if (!same && describeContent(one) === content)
        if (await haveSameExplanations(one, lesson, collection)) same = one;
    if (same) found.set(lesson.id, same);
  }
  return found;
}

/** Gives a lesson's questions their ids here. Those of a second copy all get a number. */
function placeQuestions(
  lesson: LessonDocument,
  own: LessonDocument | undefined,
  isCopy: boolean,
  taken: Set<string>,
): Map<string, string> {
  const left = groupBy(own?._order ?? [], getStem);
  const placed = lesson._order.map((id): [string, string] => [
    id,
    left.get(getStem(id))?.shift() ?? claimId(id, taken, isCopy ? 2 : 1),
  ]);
  return new Map(placed);
}

/** Joins a lesson with its version here. Once either laptop has two versions, they stay apart. */
async function planJoining(
  now: VotingState,
  collection: Collection,
  given: LessonDocument,
  namesakes: LessonDocument[],
  taken: Set<string>,
): Promise<LessonPlan | undefined> {
  const isRelative = (one: LessonDocument): boolean =>
    getStem(one.id) === getStem(given.id) && areRelated(one, given);
  const [own, ...further] = namesakes.filter(isRelative);
  if (!own || further.length > 0 || collection.lessons.filter(isRelative).length > 1)
    return undefined;
  const joined = await joinLessons(
    { lesson: own, open: (sealed) => ownReader.open(sealed) },
    { lesson: given, open: (sealed) => collection.open(sealed) },
  );
  if (!joined) return undefined;
  const { lesson } = joined;
  const relation = isTaught(now, own.id) ? "busy" : "both";
  const questionIds = placeQuestions(lesson, own, own.id !== getStem(own.id), taken);
  return { given, joined, relation, own, id: own.id, title: lesson._title, questionIds };
}

export async function planLessons(now: VotingState, collection: Collection): Promise<LessonPlan[]> {
  const all = Object.keys(now.lessons).flatMap((id) => describeLesson(now, id) ?? []);
  const whole = all.filter(({ id }) => !now.lessons[id]?._unfinished);
  const same = await findSame(collection, whole);
  const byStem = groupBy(all, ({ id }) => getStem(id));
  const notes = groupBy(now._deleted ?? [], (note) => note.split("@")[0] ?? "");
  const claimed = new Set(Array.from(same.values(), ({ id }) => id));
  const taken = new Set(Object.keys({ ...now.lessons, ...now._questions }));
  const titles = new Map(whole.map(({ id, _title }) => [id, _title]));
  async function planLesson(lesson: LessonDocument): Promise<LessonPlan> {
    const [twin, stem] = [same.get(lesson.id), getStem(lesson.id)];
    const namesakes = byStem.get(stem) ?? [];
    const join = (): Promise<LessonPlan | undefined> =>
      planJoining(now, collection, lesson, namesakes, taken);
    if (twin) {
      // Equal content may come from different edits, which later comparisons must know of.
      const joining = !isTaught(now, twin.id) && (await join());
      if (joining) return joining;
      const ids = lesson._order.map((id, at): [string, string] => [id, twin._order[at] ?? id]);
      const { id, _title: title } = twin;
      return { given: lesson, relation: "same", own: twin, id, title, questionIds: new Map(ids) };
    }
    const successor = namesakes.find((one) => follows(one, lesson));
    if (successor && hasJustJoined(successor, lesson)) {
      const { id, _title: title } = successor;
      return {
        given: lesson,
        successor,
        relation: "same",
        own: successor,
        id,
        title,
        questionIds: new Map(),
      };
    }
    const [relation, own] = relate(now, lesson, namesakes, claimed, notes.get(stem) ?? []);
    const joining = relation === "both" && !own && (await join());
    if (joining) return joining;
    const id = own?.id ?? claimId(lesson.id, taken);
    claimed.add(id);
    const others = new Set(namesakes.flatMap((one) => (one.id === id ? [] : titles.get(one.id))));
    const title = findFreeLabel(lesson._title, (one) => others.has(one));
    titles.set(id, title);
    if (!own) byStem.set(stem, [...namesakes, { ...lesson, id, versions: [] }]);
    const questionIds = placeQuestions(lesson, own, id !== stem, taken);
    return {
      given: lesson,
      successor: own ? undefined : successor,
      relation,
      own,
      id,
      title,
      questionIds,
    };
  }
  const plans: LessonPlan[] = [];
  for (const lesson of collection.lessons) plans.push(await planLesson(lesson));
  return plans;
}
